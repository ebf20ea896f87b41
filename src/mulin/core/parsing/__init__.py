"""The one parser for each kind of value that people type, dictate, paste or export.

Lists, forms, search and codes all use these functions, so the same text means the same everywhere. Each
parser consumes the whole text. Ambiguous text is refused with a message that quotes it and shows how to
write it. Telephone numbers are parsed in `phones`, addresses and opening hours in `core.places`.
"""

from __future__ import annotations

from mulin.core.parsing.days import YEARS, parse_birth_year, parse_date_range, parse_typed_date, parse_typed_datetime
from mulin.core.parsing.numerals import convert_chinese_numerals, parse_int
from mulin.core.parsing.quantities import (
    AREA_UNITS,
    LARGEST,
    MONEY_UNITS,
    Quantity,
    find_area_unit,
    parse_area,
    parse_counted_quantity,
    parse_money,
    parse_percent,
)
from mulin.core.parsing.text import (
    LONGEST,
    build_invalid_input_refusal,
    normalize_for_parsing,
    normalize_input,
    parse_uuid,
)
from mulin.core.parsing.times import DAY_PART_PATTERN, ParsedTime, match_time_of_day, parse_time_of_day

__all__ = [
    "AREA_UNITS",
    "DAY_PART_PATTERN",
    "LARGEST",
    "LONGEST",
    "MONEY_UNITS",
    "YEARS",
    "ParsedTime",
    "Quantity",
    "build_invalid_input_refusal",
    "convert_chinese_numerals",
    "find_area_unit",
    "match_time_of_day",
    "normalize_for_parsing",
    "normalize_input",
    "parse_area",
    "parse_birth_year",
    "parse_counted_quantity",
    "parse_date_range",
    "parse_int",
    "parse_money",
    "parse_percent",
    "parse_time_of_day",
    "parse_typed_date",
    "parse_typed_datetime",
    "parse_uuid",
]
