"""The facts stored on a resident's own record, and the date of the last visit."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import timedelta
from itertools import compress

from django.db.models import BooleanField, ExpressionWrapper, Q, TextChoices
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people import encryption, phone, profile
from mulin.core.people.choices import ETHNICITIES, OTHER_ETHNICITIES, HukouKind, Relation, Sex
from mulin.core.people.facts.catalogue import Choice, Criterion, Fact, Match, Reading, Type, Value
from mulin.core.people.facts.criteria import build_choice_criterion, build_listed_criterion
from mulin.core.people.models import SENSITIVE, Consent, IdentityNumber, Person, Purpose
from mulin.core.people.sensitive import in_batches
from mulin.core.places.models import Kind
from mulin.core.places.normal import joined_name
from mulin.core.records.days import local_day, midnight
from mulin.core.typed.identity_numbers import read_identity_number
from mulin.core.workbench.action_pages import Text

NEVER = "never"
_VISITED = re.compile(r"(within|over)-([1-9][0-9]{0,3})")
_SEXES = {"male": "男 男性 m male", "female": "女 女性 f female"}
_RELATIONS = {
    "head": "户主 本人 户主本人",
    "spouse": "配偶 妻 夫 妻子 丈夫 夫妻 老伴",
    "son": "子 儿子 长子 次子 三子 独生子 养子 继子",
    "daughter": "女 女儿 长女 次女 三女 独生女 养女 继女",
    "sons_wife": "儿媳 媳 媳妇 儿媳妇",
    "daughters_husband": "女婿 婿",
    "sons_son": "孙子 孙",
    "sons_daughter": "孙女",
    "daughters_son": "外孙子 外孙",
    "daughters_daughter": "外孙女",
    "father": "父亲 父 爸爸",
    "mother": "母亲 母 妈妈",
    "husbands_father": "公公",
    "husbands_mother": "婆婆",
    "wifes_father": "岳父",
    "wifes_mother": "岳母",
    "grandparent": "祖父母或外祖父母 祖父母 外祖父母 祖父 祖母 外祖父 外祖母",
    "sibling": "兄弟姐妹 兄 弟 姐 妹 哥哥 弟弟 姐姐 妹妹",
    "other_kin": "其他亲属",
    "not_kin": "非亲属 租客 保姆",
}
_HUKOUS = {
    "local": "本地户籍 本地 户籍人口 本地户口 人户一致",
    "rural": "农业户口 农业 农村 农村户口 农业户籍 农村户籍 农业家庭户口",
    "urban": "非农业户口 非农业 非农 城镇 城镇户口 非农户口 城镇户籍 非农业家庭户口",
    "separated": "人户分离 人在户不在 户在人不在",
    "newcomer": "流动人口 外来人口 流动 外来 外地户籍 暂住人口 非本地户籍",
    "overseas": "境外人员 境外 外籍",
}


def _load_column(column: str) -> Callable[[Reading], dict[int, Value]]:
    return lambda reading: {person.pk: getattr(person, column) or None for person in reading.people}


def _build_choice_fact(
    key: str, label: Text, headings: str, labels: type[TextChoices], spellings: Mapping[str, str]
) -> Fact:
    column = "hukou_kind" if key == "hukou" else key
    choices = tuple(Choice(one.value, one.label, tuple(spellings[one.value].split())) for one in labels)
    criterion = build_choice_criterion(column, choices)
    return Fact(key, label, Type.CHOICE, tuple(headings.split()), _load_column(column), criterion, choices)


def _load_phones(reading: Reading) -> dict[int, Value]:
    """Return telephone numbers by person, leaving out those who withdrew their consent to be called."""
    consents = Consent.objects.filter(reading.build_people_filter(), purpose=Purpose.CONTACT, subject="")
    rows = list(consents.values_list("person", "withdrawn_at"))
    barred = {pk for pk, withdrawn in rows if withdrawn} - {pk for pk, withdrawn in rows if not withdrawn}
    return {person.pk: person.phone for person in reading.people if person.phone and person.pk not in barred}


def _load_numbers(reading: Reading) -> dict[int, Value]:
    rows = IdentityNumber.objects.filter(
        reading.build_people_filter(), reading.viewer.build_scope_filter(SENSITIVE, "person__place_path")
    )
    wanted = {person.pk for person in reading.people}
    return {row.person_id: encryption.decrypt(row) for row in rows if row.person_id in wanted}


def _load_newcomers(reading: Reading) -> dict[int, Value]:
    return {one.pk: one.hukou_kind == HukouKind.NEWCOMER for one in reading.people if one.hukou_kind}


def _load_last_visits(reading: Reading) -> dict[int, Value]:
    return {
        pk: local_day(at)
        for some in in_batches(reading.people)
        for pk, at in profile.find_last_visits(some, reading.viewer, reading.now).items()
    }


def _match_last_visit(value: str, reading: Reading) -> Match:
    """Match people by their last visit, counted back from today whatever day the selection names."""
    found, seen = _VISITED.fullmatch(value), profile.match_seen_visits(reading.viewer)
    since = midnight(local_day(reading.now) - timedelta(days=int(found[2]))) if found else None
    visited = profile.match_visited(reading.viewer, since)
    return Match(seen & (visited if found and found[1] == "within" else ~visited), ~seen)


def _describe_last_visit(value: str, _reading: Reading) -> str:
    if not (found := _VISITED.fullmatch(value)):
        return _("无走访记录") if value == NEVER else ""
    return (_("%(n)s 天内走访过") if found[1] == "within" else _("%(n)s 天内没有走访")) % {"n": found[2]}


def _match_state(value: str, reading: Reading) -> Match:
    here = Q(left_on=None) | Q(left_on__gt=reading.named_day) if reading.named_day else Q(left_on=None)
    return Match(here if value == HERE.code else ~here)


def _load_states(reading: Reading) -> dict[int, Value]:
    return {one.pk: (LEFT if one.left_on and one.left_on <= reading.day else HERE).code for one in reading.people}


def _load_gaps(reading: Reading) -> dict[int, Value]:
    rows = Person.objects.filter(reading.build_people_filter("pk"))
    flags = {f"lacks_{code}": ExpressionWrapper(gap, BooleanField()) for code, (_label, gap) in _GAPS.items()}
    labels = [str(label) for label, _gap in _GAPS.values()]
    return {
        pk: _("、").join(compress(labels, lacks)) for pk, *lacks in rows.annotate(**flags).values_list("pk", *flags)
    }


HERE = Choice("here", gettext_lazy("在住"), ("在住", "在本社区居住", "在册"))
LEFT = Choice("left", gettext_lazy("迁出或去世"), ("迁出或去世",))
_GAPS = {
    "phone": (gettext_lazy("没有电话"), Q(phone="")),
    "door": (gettext_lazy("没有门牌"), ~Q(place__kind=Kind.DOOR)),
    "year": (gettext_lazy("没有出生年份"), Q(birth_year=None)),
    "date": (gettext_lazy("没有出生日期"), Q(birth_date=None)),
    "sex": (gettext_lazy("没有性别"), Q(sex="")),
}
_NAME = (
    "姓名", "居民姓名", "成员姓名", "家庭成员姓名", "人员姓名", "本人姓名", "名字", "老人姓名", "老年人姓名", "申请人",
    "申请人姓名", "对象姓名",
)  # fmt: skip
_NUMBER = (
    "身份证号", "身份证号码", "公民身份号码", "公民身份证号", "公民身份证号码", "居民身份证号", "居民身份证号码",
    "身份证", "证件号码", "证件号", "身份证件号码", "身份号码",
)  # fmt: skip
_PHONE = (
    "联系电话",
    "电话",
    "手机",
    "手机号",
    "手机号码",
    "电话号码",
    "联系方式",
    "本人电话",
    "本人联系电话",
    "联系号码",
)
_HUKOU_ADDRESS = (
    "户籍地址",
    "户籍地",
    "户籍所在地",
    "户口所在地",
    "户口地址",
    "户籍地详址",
    "户籍详细地址",
    "户籍住址",
)
_ETHNICITIES = tuple(Choice(name, name, (name, name.removesuffix("族"))) for name in (*ETHNICITIES, *OTHER_ETHNICITIES))
FACTS = (
    Fact("name", gettext_lazy("姓名"), Type.TEXT, _NAME, _load_column("name"), read=joined_name),
    _build_choice_fact("sex", gettext_lazy("性别"), "性别 男女", Sex, _SEXES),
    Fact(
        "id_number",
        gettext_lazy("身份证号"),
        Type.TEXT,
        _NUMBER,
        _load_numbers,
        read=read_identity_number,
        verb=SENSITIVE,
        logged_as="identity",
    ),
    Fact(
        "phone",
        gettext_lazy("电话"),
        Type.TEXT,
        _PHONE,
        _load_phones,
        read=lambda text: phone.listed(text) or None,
        verb="people.edit",
        logged_as="phone",
    ),
    _build_choice_fact(
        "relation",
        gettext_lazy("与户主关系"),
        "与户主关系 与户主的关系 户主关系 家庭关系 关系",
        Relation,
        _RELATIONS,
    ),
    Fact(
        "ethnicity",
        gettext_lazy("民族"),
        Type.CHOICE,
        ("民族", "族别"),
        _load_column("ethnicity"),
        build_choice_criterion("ethnicity", _ETHNICITIES),
        _ETHNICITIES,
        verb=SENSITIVE,
        logged_as="ethnicity",
    ),
    _build_choice_fact(
        "hukou",
        gettext_lazy("户籍类别"),
        "户籍类别 户籍类型 户籍性质 户口性质 户口类别 户口类型 人口类型 人口类别",
        HukouKind,
        _HUKOUS,
    ),
    Fact("hukou_address", gettext_lazy("户籍地址"), Type.TEXT, _HUKOU_ADDRESS, _load_column("hukou_address")),
    Fact(
        "newcomer",
        HukouKind.NEWCOMER.label,
        Type.YES_NO,
        ("流动人口", "外来人口", "是否流动人口", "是否外来人口", "是否为流动人口"),
        _load_newcomers,
        build_listed_criterion(lambda _reading: Match(Q(hukou_kind=HukouKind.NEWCOMER), Q(hukou_kind=""))),
    ),
    Fact(
        "state",
        gettext_lazy("状态"),
        Type.CHOICE,
        ("居住状态",),
        _load_states,
        Criterion(
            _match_state,
            lambda value, _reading: {HERE.code: HERE.label, LEFT.code: LEFT.label}.get(value, ""),
            (HERE.code, LEFT.code),
        ),
        (HERE, LEFT),
    ),
    Fact(
        "lacks",
        gettext_lazy("待补全"),
        Type.TEXT,
        (),
        _load_gaps,
        Criterion(
            lambda value, _reading: Match(_GAPS[value][1]),
            lambda value, _reading: _GAPS[value][0] if value in _GAPS else "",
            tuple(_GAPS),
        ),
    ),
    Fact(
        "last_visit",
        gettext_lazy("上次走访"),
        Type.DAY,
        (
            "上次走访",
            "上次走访时间",
            "上次走访日期",
            "最近走访时间",
            "最近走访日期",
            "最近一次走访时间",
            "最近探访时间",
        ),
        _load_last_visits,
        Criterion(_match_last_visit, _describe_last_visit, ("within-30", "within-90", "over-30", "over-90", NEVER)),
    ),
)
