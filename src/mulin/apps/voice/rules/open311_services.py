"""The default categories as Open311 (GeoReport) services: description, group and extra questions.

A category that a sub-district added is a service too, described by its name and without extra questions.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

SINGLE = "singlevaluelist"
MULTI = "multivaluelist"
STRING = "string"
MOMENT = "datetime"
MAX_ANSWER_LENGTH = 200  # characters of one answer

Text = str | Promise


@dataclass(frozen=True)
class ServiceAttribute:
    """An extra question of an Open311 service, with its allowed values if it has any."""

    code: str
    datatype: str
    ask: Text
    required: bool = False
    hint: Text = ""
    values: Mapping[str, Text] | None = None


@dataclass(frozen=True)
class Open311Service:
    """A matter category as an Open311 service."""

    code: str
    group: Text
    description: Text
    attributes: tuple[ServiceAttribute, ...] = ()


LOCAL_SERVICE_GROUP = gettext_lazy("本地新增")
_HOME = gettext_lazy("房屋与设施")
_AROUND = gettext_lazy("环境与出行")
_CARE = gettext_lazy("照护与办事")
_COMMON = gettext_lazy("公共资产与活动")
_SINCE = ServiceAttribute(
    "since", MOMENT, gettext_lazy("问题出现时间"), hint=gettext_lazy("例如 2026-11-24T08:00:00+08:00")
)
_PARTS = {
    "light": gettext_lazy("楼道灯"),
    "lamp": gettext_lazy("路灯"),
    "lift": gettext_lazy("电梯"),
    "door": gettext_lazy("门禁"),
    "roof": gettext_lazy("屋顶和外墙"),
    "stairs": gettext_lazy("台阶和扶手"),
    "other": gettext_lazy("其他"),
}
_SUPPLY = {
    "water": gettext_lazy("水"),
    "power": gettext_lazy("电"),
    "gas": gettext_lazy("燃气"),
    "drain": gettext_lazy("排水"),
}

SERVICES: dict[str, Open311Service] = {
    service.code: service
    for service in (
        Open311Service(
            "shared",
            _HOME,
            gettext_lazy("楼道、路灯、电梯、门禁损坏或有安全隐患"),
            (ServiceAttribute("parts", MULTI, gettext_lazy("损坏的设施"), values=_PARTS),),
        ),
        Open311Service(
            "utilities",
            _HOME,
            gettext_lazy("停水停电、漏水、燃气异味、下水道堵塞"),
            (ServiceAttribute("supply", SINGLE, gettext_lazy("哪一样"), required=True, values=_SUPPLY), _SINCE),
        ),
        Open311Service("clean", _AROUND, gettext_lazy("垃圾、污水、异味、乱堆乱放")),
        Open311Service("parking", _AROUND, gettext_lazy("停车、道路堵塞、公交、过街设施")),
        Open311Service(
            "noise",
            _HOME,
            gettext_lazy("噪音、楼上漏水、邻里纠纷"),
            (ServiceAttribute("hours", STRING, gettext_lazy("噪音时段"), hint=gettext_lazy("例如：晚上十点以后")),),
        ),
        Open311Service("care", _CARE, gettext_lazy("老人、残疾人、困难家庭需要帮助")),
        Open311Service("health", _CARE, gettext_lazy("就医、配药、防疫、心理健康")),
        Open311Service("school", _CARE, gettext_lazy("入学、课后托管、儿童安全")),
        Open311Service("papers", _CARE, gettext_lazy("证件、证明、社保、办事难")),
        Open311Service("safety", _AROUND, gettext_lazy("治安、消防通道、飞线充电")),
        Open311Service("green", _AROUND, gettext_lazy("树木、绿地、河道")),
        Open311Service("property", _HOME, gettext_lazy("物业服务不到位、物业费")),
        Open311Service("resettlement", _COMMON, gettext_lazy("拆迁、安置、失地")),
        Open311Service("culture", _COMMON, gettext_lazy("活动、场地、社团")),
        Open311Service("assets", _COMMON, gettext_lazy("集体资产、分红、租约")),
        Open311Service("other", _COMMON, gettext_lazy("不确定类别时请选此项")),
    )
}


def _is_aware_datetime(text: str) -> bool:
    try:
        return datetime.fromisoformat(text).tzinfo is not None
    except ValueError:
        return False


def _find_attribute_error(attribute: ServiceAttribute, answers: Sequence[str]) -> str:
    """Return the error message for the answers to one service attribute, or "" if they are valid."""
    if attribute.required and not answers:
        return _("attribute[%(code)s] 为必填项：%(ask)s") % {"code": attribute.code, "ask": attribute.ask}
    if len(answers) > 1 and attribute.datatype != MULTI:
        return _("attribute[%(code)s] 只能有一个值。") % {"code": attribute.code}
    if attribute.values is not None and not set(answers) <= set(attribute.values):
        return _("attribute[%(code)s] 只能是：%(values)s") % {
            "code": attribute.code,
            "values": "、".join(attribute.values),
        }
    if any(len(answer) > MAX_ANSWER_LENGTH for answer in answers):
        return _("attribute[%(code)s] 过长。") % {"code": attribute.code}
    if attribute.datatype == MOMENT and not all(map(_is_aware_datetime, answers)):
        return _("attribute[%(code)s] 的格式应为 2026-11-24T08:00:00+08:00。") % {"code": attribute.code}
    return ""


def clean_service_attributes(
    service: Open311Service, submitted_values: Mapping[str, Sequence[str]]
) -> tuple[dict[str, list[str]], list[str]]:
    """Return the valid answers to a service's attributes, and the error messages for the others.

    Attributes that the service does not define are dropped, since they may hold anything.
    """
    valid_answers: dict[str, list[str]] = {}
    errors = []
    for attribute in service.attributes:
        answers = [text for text in map(str.strip, submitted_values.get(attribute.code, ())) if text]
        error = _find_attribute_error(attribute, answers)
        if error:
            errors.append(error)
        elif answers:
            valid_answers[attribute.code] = answers
    return valid_answers, errors


def describe_service_attributes(
    service: Open311Service, stored_answers: Mapping[str, Sequence[str]]
) -> list[tuple[str, str]]:
    """Return a request's attribute answers as readable (question, answer) pairs."""
    lines = []
    for attribute in service.attributes:
        labels = attribute.values or {}
        answers = [str(labels.get(value, value)) for value in stored_answers.get(attribute.code, ())]
        if answers:
            lines.append((str(attribute.ask), "、".join(answers)))
    return lines
