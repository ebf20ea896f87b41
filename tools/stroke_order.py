"""Write `engines/text/strokes.txt`: python tools/stroke_order.py Unihan_IRGSources.txt.bz2 stroke.table.txt

The two files are in the Debian packages `unicode-data` and `rime-data-stroke`.
"""

import bz2
import sys
from collections import defaultdict
from pathlib import Path

TARGET = Path(__file__).parent.parent / "src/mulin/engines/text/strokes.txt"
HEAD = """\
# Chinese characters by number of strokes (one line each, from 1), then by the kinds of their strokes: 一丨丿丶乛.
# Numbers: kTotalStrokes of Unihan 15.0, (c) Unicode, Inc., Unicode licence (https://www.unicode.org/license.txt).
# Kinds: rime-stroke (https://github.com/rime/rime-stroke), LGPL-3.0, from CNS 11643 (https://www.cns11643.gov.tw).
"""
KINDS = str.maketrans("hspnz", "12345")


def main(unihan: str, rime: str) -> None:
    spellings = defaultdict(list)
    for row in Path(rime).read_text(encoding="utf-8").splitlines():
        if "\t" in row and not row.startswith("#"):
            character, strokes, *_weight = row.split("\t")
            spellings[character].append(strokes.translate(KINDS))

    characters_by_count = defaultdict(list)
    with bz2.open(unihan, "rt", encoding="utf-8") as rows:
        for row in rows:
            if "\tkTotalStrokes\t" in row and row.startswith("U+"):
                code, _field, count, *_traditional = row.split()
                character = chr(int(code.replace("U+", ""), 16))
                # Of several ways to write it, the mainland's is the one with the mainland's number of strokes.
                candidates = sorted(
                    spellings[character], key=lambda spelling: (abs(len(spelling) - int(count)), spelling)
                )
                # "6" sorts after every kind of stroke, so a character without a known spelling comes last.
                spelling = candidates[0] if candidates else "6"
                characters_by_count[int(count)].append((spelling, character))

    lines = []
    for stroke_count in range(1, max(characters_by_count) + 1):
        characters = [character for _spelling, character in sorted(characters_by_count[stroke_count])]
        lines.append("".join(characters) + "\n")
    TARGET.write_text(HEAD + "".join(lines), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
