"""Builds small manuals."""

from pathlib import Path

import pytest

from build import build
from navigation import navigation
from pages import ManualError

INDEX = "# Manual\n\n| Group | Page |\n|---|---|\n| **Start** | [First](first.md) |\n"


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def build_page(root: Path, text: str) -> str:
    write(root / "docs", {"README.md": INDEX, "first.md": f"# First\n\n{text}\n"})
    build(root, root / "target")
    return (root / "target/html/first/index.html").read_text()


@pytest.mark.parametrize("link", ["gone.md", "gone.png", "../gone.yaml", "../.."])
def test_broken_link_fails(tmp_path: Path, link: str) -> None:
    with pytest.raises(ManualError, match=f"first.md links to {link},"):
        build_page(tmp_path, f"[text]({link})")


@pytest.mark.parametrize("page", ["", "README.md", "../NOTES.md"])
def test_broken_anchor_fails(tmp_path: Path, capfd: pytest.CaptureFixture[str], page: str) -> None:
    write(tmp_path, {"NOTES.md": "# Notes\n"})
    with pytest.raises(ManualError):
        build_page(tmp_path, f"[text]({page}#gone)")
    assert "anchor does not exist" in capfd.readouterr().err


def test_unlisted_page_fails(tmp_path: Path) -> None:
    write(tmp_path / "docs", {"new.md": "# New\n", ".pytest_cache/README.md": ""})
    with pytest.raises(ManualError, match=r"do not list docs.new\.md$"):
        build_page(tmp_path, "[New](new.md)")


def test_navigation_follows_the_table(tmp_path: Path) -> None:
    index = INDEX + "| | [`More`](more) |\n| **End** | [Last](last.md) |\n"
    write(tmp_path / "docs", {"README.md": index, "first.md": "", "more/README.md": "", "last.md": ""})
    assert navigation(tmp_path)[1:] == [
        {"Start": [{"First": "first.md"}, {"More": "more/README.md"}]},
        {"End": [{"Last": "last.md"}]},
    ]


def test_contributors_pages_are_not_in_the_navigation_or_the_search(tmp_path: Path) -> None:
    internals = {"README.md": "# Inside\n\n| Page |\n|---|\n| [Deep](deep.md) |\n", "deep.md": "# Deep\n\nQuokka\n"}
    write(tmp_path / "docs/internals", internals)
    index = INDEX + "| | [Inside](internals/README.md) |\n"
    write(tmp_path / "docs", {"README.md": index, "first.md": "# First\n\nWombat\n"})
    build(tmp_path, tmp_path / "target")
    html = tmp_path / "target/html"
    assert "Quokka" in (html / "internals/deep/index.html").read_text()
    assert "internals/deep" not in (html / "first/index.html").read_text()
    search = (html / "search.json").read_text()
    assert "Wombat" in search
    assert "Quokka" not in search


def test_explicit_anchors_can_be_linked(tmp_path: Path) -> None:
    names = ["above", "beside", "in-heading", "in-text", "in-cell"]
    above, beside, in_heading, in_text, in_cell = (f'<a id="{name}"></a>' for name in names)
    links = " ".join(f"[link](first.md#{name}) [link](#{name})" for name in [*names, "one", "two"])
    text = f"{above}{beside}\n\n## One\n\n## {in_heading}Two\n\n{in_text}{links}\n\n| A |\n|---|\n| {in_cell}b |"
    html = build_page(tmp_path, text)
    for name in names:
        assert f'id="{name}"' in html


def test_linked_files_outside_the_manual_become_pages(tmp_path: Path) -> None:
    write(tmp_path, {"NOTES.md": "# A `--flag`\n\n[run](.ci/run) [all](.ci)\n", ".ci/run": "```\n<b>[a](b.md)\n"})
    assert 'href="../repository/NOTES/#a---flag"' in build_page(tmp_path, "[notes](../NOTES.md#a---flag)")
    folder = tmp_path / "target/html/repository/dot-ci"
    assert "```\n&lt;b&gt;[a](b.md)" in (folder / "run/index.html").read_text()
    assert "<code>run" in (folder / "index.html").read_text()


def test_code_stays_as_written(tmp_path: Path) -> None:
    html = build_page(tmp_path, "`[a](gone.md)`\n\n```\n[b](gone.md)\n```\n\n| Cell |\n|---|\n| `c \\| d` |")
    for code in ("[a](gone.md)", "[b](gone.md)", "c | d"):
        assert f"<code>{code}" in html
