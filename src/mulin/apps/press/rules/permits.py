"""The legal rules for printing a community newspaper: names, permits and deadlines."""

from __future__ import annotations

import re
from datetime import date, timedelta

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.laws import Provision

SAMPLE_COPY_DEADLINE = timedelta(days=10)
RENEWAL_LEAD_TIME = timedelta(days=30)
# 报 or 刊 that ends a name or a word of it (also 报纸, 报社), and the other words of the registered press.
RESERVED_NAME_PATTERN = re.compile(r"[报報刊](?:$|[\W\d纸社])|杂志|记者|期刊|刊号")
SELF_REFERENCE_PATTERN = re.compile("本报(?![告名销到警])|本刊")  # but not 本报告, 本报名 and the like
SERIAL = re.compile(r"CN ?\d{2}-\d{4}(/\S+)?")  # a national serial number, such as CN 33-0001
PROVISIONS = (
    Provision(_("介绍本单位基本情况的宣传资料，无需准印证。"), laws.INTERNAL_PUBLICATIONS, (9,)),
    Provision(
        _("内部资料须取得准印证，有效期 1 年，应在到期 30 天前申请延续。"), laws.INTERNAL_PUBLICATIONS, (3, 11, 21)
    ),
    Provision(
        _("封面须印准印证号和“内部资料，免费交流”；不得称“××报”“××刊”“××杂志”，不得自称“本报”“本刊”。"),
        laws.INTERNAL_PUBLICATIONS,
        (14,),
    ),
    Provision(_("内部资料不得向社会公众发放，不得摆放在公共场所。"), laws.INTERNAL_PUBLICATIONS, (15,)),
    Provision(_("内部资料印刷完成后 10 天内，须向发证部门送交样本。"), laws.INTERNAL_PUBLICATIONS, (18,)),
    Provision(_("公开发行的报纸须有国内统一连续出版物号，每期刊载版本记录。"), checked=False),
)


def is_reserved_newspaper_name(name: str) -> bool:
    """Return whether only a registered newspaper may use a name.

    >>> [is_reserved_newspaper_name(name) for name in ("桂花报", "《桂花周刊》", "桂花通讯", "报春花")]
    [True, True, False, False]
    """
    return bool(RESERVED_NAME_PATTERN.search(name))


def is_within_one_year(first: date, last: date) -> bool:
    """Return whether `last` lies between `first` and the same day of the following year."""
    # Compared as tuples, because 29 February has no date in the following year.
    return first <= last and (last.year - 1, last.month, last.day) <= (first.year, first.month, first.day)
