"""Validation of a resident's birth date, ethnicity (民族) and registered address (户籍)."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.parsing import identity_numbers
from mulin.core.people.choices import ETHNICITIES, OTHER_ETHNICITIES, Sex
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import require, require_max_length

PARTICULARS = ("birth_date", "sex", "relation", "ethnicity", "hukou_kind", "hukou_address")  # columns of `Person`
OLDEST = 125  # years


def clean_birth_date(day: date | None, now: datetime) -> date | None:
    """Return a birth date, refusing one that is in the future or implausibly early."""
    today = to_local_date(now)
    if day is not None:
        require(day <= today, _("出生日期不能在今天以后。"))
        require(day.year >= today.year - OLDEST, _("请核对出生日期的年份：%(year)s 年太早了。") % {"year": day.year})
    return day


def clean_ethnicity(text: str) -> str:
    """Return an ethnicity, refusing one that is not on the official list."""
    require(text in {"", *ETHNICITIES, *OTHER_ETHNICITIES}, _("没有“%(text)s”这个民族，请核对。") % {"text": text[:10]})
    return text


def clean_unencrypted_text(text: str, most: int) -> str:
    """Normalise a text that is stored unencrypted, refusing one that contains an identity number."""
    kept = require_max_length(collapse_whitespace(text), most)
    require(
        identity_numbers.mask_identity_numbers_in_text(kept) == kept,
        _("这里不加密，不能写身份证号。请把号码登记在“身份证号”里。"),
    )
    return kept


def parse_sex_from_identity_number(number: str) -> str:
    """Return the sex encoded in an identity number."""
    return Sex.MALE.value if identity_numbers.is_male_identity_number(number) else Sex.FEMALE.value
