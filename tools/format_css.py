"""Format the style sheets with cssbeautifier; with `--check`, only name those that are not formatted."""

from __future__ import annotations

import sys
from pathlib import Path

import cssbeautifier

SOURCE = Path(__file__).resolve().parent.parent / "src"
OPTIONS = {
    "indent_size": 2,
    "end_with_newline": True,
    "selector_separator_newline": False,
    "space_around_combinator": True,
}


def main() -> int:
    only_checks = "--check" in sys.argv
    status = 0
    for path in sorted(SOURCE.rglob("*.css")):
        text = path.read_text(encoding="utf-8")
        formatted = cssbeautifier.beautify(text, OPTIONS)
        if "vendor" in path.parts or formatted == text:
            continue

        if only_checks:
            print(f"{path} is not formatted; run `make format`")
            status = 1
        else:
            path.write_text(formatted, encoding="utf-8")
    return status


if __name__ == "__main__":
    sys.exit(main())
