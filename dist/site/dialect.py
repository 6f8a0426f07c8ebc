"""Translates GitHub's Markdown, in which the manual is written, into that of Zensical."""

import re
from collections.abc import Callable
from itertools import groupby

from markdown_it import MarkdownIt

GITHUB = MarkdownIt().enable("table")
CODE = r"(?P<ticks>`+)(?:.|\n(?!\n))+?(?P=ticks)"
CODE_OR_LINK = re.compile(CODE + r"|(?P<before>\]\(|^\[[^]\n]+\]: +)(?P<link>[^)\s]+)", re.MULTILINE)


def translate(text: str, relink: Callable[[str], str]) -> str:
    """Also replaces the target of each link by the result of `relink`."""
    lines = [line + "\n" for line in text.split("\n")]
    code_lines: set[int] = set()
    for token in GITHUB.parse(text):
        start, end = token.map or (0, 0)
        if token.type in ("fence", "code_block"):
            code_lines.update(range(start, end))
        elif token.type == "list_item_open":
            # An item's content needs four spaces, whatever the width of its marker.
            padding = " " * (4 - len(f"{token.info}{token.markup} "))
            lines[start + 1 : end] = [padding + line for line in lines[start + 1 : end]]
            if any(line.isspace() for line in lines[start:end]):
                lines[end - 1] += "\n"  # or the next item would continue the last paragraph of this one
        elif token.type == "tr_open":
            # In a cell's code, Zensical would show the backslash.
            lines[start] = re.sub(CODE, lambda code: code[0].replace(r"\|", "|"), lines[start])

    def replace(match: re.Match[str]) -> str:
        return match["before"] + relink(match["link"]) if match["link"] else match[0]

    result = ""
    for is_code, numbers in groupby(range(len(lines)), code_lines.__contains__):
        block = "".join(lines[number] for number in numbers)
        result += block if is_code else CODE_OR_LINK.sub(replace, block)
    return result
