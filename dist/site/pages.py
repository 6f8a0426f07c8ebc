"""Collects the site's pages: the manual, and every file of the repository to which it links.

The repository has no fixed address, so a linked source file or folder becomes a page too.
"""

import re
import shutil
from functools import partial
from os.path import relpath
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

from dialect import translate

COPIED_SUFFIXES = {".csv", ".gif", ".jpeg", ".jpg", ".pdf", ".png", ".svg", ".webp"}
NOT_IN_SEARCH = "---\nsearch: {exclude: true}\n---\n"


class ManualError(Exception):
    """A mistake in the manual, which the message tells its author."""


def manual_pages(root: Path) -> list[Path]:
    """Skips what the builds and tests of the examples leave behind."""
    return [
        page
        for page in sorted((root / "docs").rglob("*.md"))
        if not any(part == "target" or part.startswith(".") for part in page.relative_to(root).parts)
    ]


def resolve(root: Path, page: Path, link: str) -> Path:
    """Returns the file or folder that GitHub shows for a relative link."""
    target = (page.parent / unquote(urlsplit(link).path)).resolve()
    if not target.is_relative_to(root) or not target.exists():
        raise ManualError(f"{page.relative_to(root)} links to {link}, which is not in the repository")
    return target / "README.md" if (target / "README.md").is_file() else target


def contributors_pages(root: Path) -> set[Path]:
    """Returns the pages in the table of docs/internals/README.md, which users neither browse nor search."""
    index = root / "docs/internals/README.md"
    text = index.read_text("utf-8") if index.is_file() else ""
    return {resolve(root, index, link) for link in re.findall(r"^\| \[[^]]+\]\(([^)]+)\)", text, re.MULTILINE)}


def location(root: Path, source: Path) -> Path:
    """Returns the place of a file or folder among the site's pages."""
    # Zensical skips hidden files.
    parts = [re.sub(r"^\.", "dot-", part) for part in source.relative_to(root).parts]
    path = Path(*parts[1:]) if source.is_relative_to(root / "docs") else Path("repository", *parts)
    if source == root / "README.md":
        return path.with_name("about.md")  # a README would be the page of its whole group
    return path if path.suffix in {".md", *COPIED_SUFFIXES} else path.with_name(path.name + ".md")


def write_pages(root: Path, folder: Path) -> None:
    sources = manual_pages(root)
    unsearched = contributors_pages(root) | {root / "CONTRIBUTING.md"}

    def relink(page: Path, link: str) -> str:
        url = urlsplit(link)
        if url.scheme or url.netloc or not url.path:
            return link
        target = resolve(root, page, link)
        if target not in sources:
            sources.append(target)  # the loop below reaches it
        return url._replace(path=quote(relpath(location(root, target), location(root, page).parent))).geturl()

    for source in sources:
        file = folder / location(root, source)
        file.parent.mkdir(parents=True, exist_ok=True)
        if source.suffix in COPIED_SUFFIXES:
            shutil.copyfile(source, file)
        elif source.suffix == ".md":
            text = translate(source.read_text("utf-8"), partial(relink, source))
            file.write_text(NOT_IN_SEARCH + text if source in unsearched else text, "utf-8")
        else:
            file.write_text(_listing(root, source), "utf-8")


def _listing(root: Path, source: Path) -> str:
    if source.is_dir():
        kind, text = "folder", "\n".join(sorted(child.name for child in source.iterdir()))
    else:
        kind, text = "file", source.read_text("utf-8", errors="replace").rstrip("\n")
    fence = "```" + max(re.findall("`+", text), default="")
    return (
        f"{NOT_IN_SEARCH}# {source.name}\n\n"
        f"The {kind} `{source.relative_to(root)}` of the repository contains:\n\n"
        f"{fence}{source.suffix[1:]}\n{text}\n{fence}\n"
    )
