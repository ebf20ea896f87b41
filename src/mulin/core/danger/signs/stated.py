"""Regular expressions for the signs of an emergency that the writer states without saying what it is.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english

SIGNS = (
    # Cries for help: 救命, 出大事了
    match_any(
        "救命 救人 [要快会]出人命 要死人了 出大事了 情况(?:很|非常|十分)?危急 快.{0,3}(?:报警|打120|打119|打110) 人命关天.{0,4}快 十万火急 有生命危险"
    ),
    match_english("sos (?:is|it.?s)_an_emergency ^help(?=\\W*$)"),
)
