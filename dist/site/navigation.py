"""Reads the site's navigation from the tables in docs/README.md."""

import re
from collections.abc import Mapping
from pathlib import Path

from pages import ManualError, contributors_pages, location, manual_pages, resolve

ROW = re.compile(r"^\|([^|\n]*)\|([^|\n]*)\|", re.MULTILINE)
LINK = re.compile(r"\[([^]]+)\]\(([^):#]+)\)")

Entry = Mapping[str, str | list[dict[str, str]]]


def navigation(root: Path) -> list[Entry]:
    """Fails for a page that is listed neither there nor for contributors."""
    index = root / "docs/README.md"
    unlisted = set(manual_pages(root)) - {index} - contributors_pages(root)
    groups: dict[str, list[dict[str, str]]] = {}
    group = ""
    for first_cell, second_cell in ROW.findall(index.read_text("utf-8")):
        group = first_cell.strip(" *") or group
        for title, link in LINK.findall(second_cell):
            page = resolve(root, index, link)
            unlisted.discard(page)
            groups.setdefault(group, []).append({title.replace("`", ""): location(root, page).as_posix()})
    if unlisted:
        names = ", ".join(str(page.relative_to(root)) for page in sorted(unlisted))
        raise ManualError(f"the tables in docs/README.md do not list {names}")
    return [{"Home": "README.md"}, *({name: entries} for name, entries in groups.items())]
