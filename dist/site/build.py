"""Prepares a Zensical project from the manual, and builds it. bin/site runs this file."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

from navigation import navigation
from pages import ManualError, write_pages

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TARGET = HERE / "target"
MERMAID = TARGET / "tools/node_modules/@mermaid-js/tiny"


def build(root: Path, target: Path) -> None:
    """Builds the manual of the repository `root` into the folder html of `target`."""
    for folder in ("pages", "theme", "html"):
        shutil.rmtree(target / folder, ignore_errors=True)
    write_pages(root, target / "pages")
    shutil.copytree(HERE / "theme", target / "theme")
    (target / "pages/mermaid").mkdir()
    for file in ("dist/mermaid.tiny.js", "LICENSE"):
        shutil.copy(MERMAID / file, target / "pages/mermaid")
    config = target / "zensical.yml"
    config.write_text(f"{(HERE / config.name).read_text()}nav: {json.dumps(navigation(root))}\n")

    command = [sys.executable, "-m", "zensical", "build", "--strict", "--clean", "--config-file", config.name]
    if subprocess.run(command, cwd=target).returncode != 0:
        raise ManualError("the build has failed: see Zensical's messages above")
    # This page alone has absolute links, which break under a sub-path.
    (target / "html/404.html").unlink()


if __name__ == "__main__":
    try:
        build(ROOT, TARGET)
    except ManualError as error:
        sys.exit(f"site: {error}")
