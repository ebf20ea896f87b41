"""Parsers of accountants' terms for an asset's kind and use, and for a contract's payment terms."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.collective.models import Asset, Contract
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal

Kind = Asset.Kind
State = Asset.State
Found = Contract.Found

_KIND_KEYWORDS = {  # the first match wins, so 商铺用房 is a shop
    Kind.SHOP: "店|铺|门面|摊位",
    Kind.PARKING: "车位|停车",
    Kind.ADVERT: "广告",
    Kind.POND: "塘|水面|水库|水域",
    Kind.INVESTMENT: "投资|股权|入股",
    Kind.MACHINE: "机[器械具电]|农机|设备|车辆|器具",
    Kind.BUILDING: "房|楼|仓库|建筑",
    Kind.LAND: "[土耕林草园荒场用基]地|农田|[果茶菜桑竹]园",
    Kind.OTHER: "其他|其它|设施|无形",
}
_KIND_ENDINGS = {  # by the last word, first match wins: 机动地 is land, 地磅 a machine, 机耕路 a road
    Kind.OTHER: "[路桥渠井灯网道墙坝闸沟亭畜牛羊]|[林苗树]木|公园|球场|广场|设施|家具|桌椅|软件",
    Kind.PARKING: "车库|车位|停车场",
    Kind.BUILDING: "机[房库]|幼儿园|[酒饭]店|学校|小学|[敬养]老院|卫生[室院站]|[礼食祠]堂|[宾场]馆|中心|车间|宿舍|厂",
    Kind.MACHINE: "[机器车泵磅仪]|设备|电站|电脑|空调|工具|机械",
    Kind.LAND: "(?<!场)[地田]|[山林滩]|[果茶菜桑竹]园",
}
_TRAILING_FILLER = re.compile(r"[(（].*|(?:类|资产|资源|等)+$")  # a bracketed remark, or 类资产 in 土地类资产
_ACCOUNTING_CLASS = "(?:非?经营性|资源性|固定|公益性)(?:资产)?"  # these do not reveal an asset's kind
USES = {  # the words for an asset that is gone are in `columns.py`
    State.IDLE: "闲置|空置|空闲|未出租|待租|未使用",
    State.LET: "已?(?:出租|发包|承包|租赁|租出)中?|在租",
    State.USED: "自用|在用|使用中?|自营|正常(?:使用)?",
}
_PAYMENT_WORDS = "(?:一?(?:交|付|缴|结|支付|缴纳|交纳|收取))?(?:一次)?"
_MONTHS = {
    6: f"(?:每|按)?(?:半年|[6六]个月){_PAYMENT_WORDS}",
    3: f"(?:每|按|一)?(?:季度?|[3三]个月){_PAYMENT_WORDS}",
    1: f"(?:每|按|一)?月{_PAYMENT_WORDS}",
    12: f"(?:每|按|一)?(?:年度?|12个月){_PAYMENT_WORDS}",
    0: "一次性?(?:[交付缴结]清|支付|缴纳|交纳)?",
}
_NO_DENIAL = "(?!.*[非未不没无])"  # rules out negations such as 未经招标
_FOUND = {
    Found.PLATFORM: f"{_NO_DENIAL}.*(?:平台|交易中心|交易所).*",
    Found.TENDER: f"{_NO_DENIAL}.*(?:招标|招租|竞价|竞标|竞拍|拍卖|招投标).*",
    Found.RENEWED: "续租|续签|续包",
    Found.AGREED: ".*(?:协商|协议|议价).*",
}


def _match_text_to_choice_code[Code](
    text: str, patterns: Mapping[Any, str], choices: Sequence[tuple[Code, object]]
) -> Code:
    """Return the first choice whose label, code or pattern is the whole text, or refuse with the list of labels."""
    text_key = build_name_key(text)
    for code, label in choices:
        if text_key in {build_name_key(str(label)), code} or (
            code in patterns and re.fullmatch(patterns[code], text_key)
        ):
            return code

    offered_labels = _("；").join(str(label) for _code, label in choices)
    raise Refusal(_("无法识别“%(text)s”，请填写以下选项之一：%(words)s") % {"text": text[:40], "words": offered_labels})


def parse_asset_kind(text: str, name: str) -> str:
    """Parse an asset's kind; if the sheet gives only an accounting class, infer it from the asset's name."""
    kind_words = build_name_key(text)
    if re.fullmatch(_ACCOUNTING_CLASS, kind_words):
        kind_words = build_name_key(name)[-3:]  # a Chinese name ends with the word for what the thing is
    # The last word decides if it is known. `stem` lacks what may follow that word: 水泵（两台） gives 水泵.
    stem = _TRAILING_FILLER.sub("", kind_words[:40])
    for kind, pattern in _KIND_ENDINGS.items():
        if re.search(f"(?:{pattern})$", stem):
            return kind.value

    # Next, a keyword anywhere decides, even one in brackets.
    for kind, pattern in _KIND_KEYWORDS.items():
        if re.search(pattern, kind_words):
            return kind.value

    # Last, the cell may hold a kind's own label or code; otherwise it is refused.
    return _match_text_to_choice_code(text, {}, Kind.choices)


@lru_cache(maxsize=64)
def parse_asset_state(text: str) -> str:
    """Parse an asset's state of use: idle, let or self-used."""
    return _match_text_to_choice_code(text, USES, State.choices)


@lru_cache(maxsize=64)  # a column repeats a few words
def parse_payment_interval(text: str) -> int:
    """Parse how often rent is paid, as a number of months; 0 means a single payment."""
    return _match_text_to_choice_code(text, _MONTHS, Contract.MONTHS)


@lru_cache(maxsize=64)
def parse_tenant_selection(text: str) -> str:
    """Parse how the tenant was selected: trading platform, tender, renewal or negotiation."""
    return _match_text_to_choice_code(text, _FOUND, Found.choices)


def is_household_land_contract(text: str) -> bool:
    """Return whether a contract type means land contracted to households rather than a lease."""
    # 家庭 or "household", but not 非家庭, "non-household" or a family farm (家庭农场).
    return re.search("(?<!非)家庭(?!农场)|(?<!non-)household", text.lower()) is not None
