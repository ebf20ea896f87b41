"""The facts stored on a resident's own record, and the date of the last visit.

A `Fact` declares an attribute of residents for imports, filters and forms. Its positional arguments are the key, the
label, the type, the headings that spreadsheets use for it, the function that loads its values, and the `Criterion` that
filters residents by it. The options used here are:

- `read` parses an imported cell.
- `verb` is the permission needed to see the value, and `logged_as` its name in the access log.
- `on_walls` masks the value on a list that is posted in public. By default it is hidden.
- `of_anybody` means that a column with this heading may also be about a relative named in the row.
- `verbatim` means that a form gets the text as stored, without matching it with the form's choices.
- `erasable` means that a value emptied since a backup is emptied again when that backup is restored.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from itertools import compress
from typing import NamedTuple, cast

from django.db.models import BooleanField, ExpressionWrapper, Q, TextChoices
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import start_of_day, to_local_date
from mulin.core.parsing.identity_numbers import parse_identity_number
from mulin.core.people import encryption, profile
from mulin.core.people.facts import masks
from mulin.core.people.facts.catalogue import ConditionMatch, Criterion, Fact, FactChoice, FactContext, FactType, Value
from mulin.core.people.facts.criteria import build_flag_criterion
from mulin.core.people.facts.details import build_column_loader, build_detail_fact
from mulin.core.people.facts.roll import build_on_roll_filter
from mulin.core.people.models import SENSITIVE, Departure, IdentityNumber, Person
from mulin.core.people.past.roll import build_absence_filter
from mulin.core.people.queries import find_people_refusing_calls
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules import phone
from mulin.core.people.rules.choices import ETHNICITIES, OTHER_ETHNICITIES, HukouArea, HukouKind, Relation, Sex
from mulin.core.people.rules.presence import build_presence_filter, has_departed
from mulin.core.places.models import Kind
from mulin.core.places.normalization import clean_typed_name
from mulin.core.spreadsheet import vocabulary
from mulin.core.workbench.action_pages import Text

NEVER = "never"
LIVING = "living"  # as a condition on the hukou: everybody but those who are only registered here
_BEFORE_RELATION = re.compile("^(?:户主)?之|^[大小二四五六](?=[子女儿])")  # 之妻, 二女
_LAST_VISIT_VALUE = re.compile(r"(within|over)-([1-9][0-9]{0,3})")  # a number of days, as in "over-90"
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
    "local": "本地户籍 本地 户籍人口 本地户口 人户一致 人在户在 户在人在",
    "rural": "农业户口 农业 农村 农村户口 农业户籍 农村户籍 农业家庭户口",
    "urban": "非农业户口 非农业 非农 城镇 城镇户口 非农户口 城镇户籍 非农业家庭户口",
    "separated": "人户分离 人在户不在",
    "away": "户在人不在 空挂户 空挂",
    "newcomer": "流动人口 外来人口 流动 外来 外地户籍 暂住人口 非本地户籍",
    "overseas": "境外人员 境外 外籍",
}


class _MissingField(NamedTuple):
    label: Text
    condition: Q


def _build_choices(labels: type[TextChoices], spellings: Mapping[str, str]) -> tuple[FactChoice, ...]:
    return tuple(FactChoice(choice.value, choice.label, tuple(spellings[choice.value].split())) for choice in labels)


def load_phones(context: FactContext) -> dict[int, Value]:
    """Return telephone numbers by person, leaving out those who withdrew their consent to be called."""
    refusing = find_people_refusing_calls(context.build_people_filter(), now=context.now)
    return {person.pk: person.phone for person in context.people if person.phone and person.pk not in refusing}


def _load_identity_numbers(context: FactContext) -> dict[int, Value]:
    numbers = IdentityNumber.objects.filter(
        context.build_people_filter(), context.viewer.build_scope_filter(SENSITIVE, "person__place_path")
    )
    person_ids = {person.pk for person in context.people}
    return {
        number.person_id: encryption.decrypt_identity_number(number)
        for number in numbers
        if number.person_id in person_ids
    }


def _load_migrant_flags(context: FactContext) -> dict[int, Value]:
    return {person.pk: person.hukou_kind == HukouKind.NEWCOMER for person in context.people if person.hukou_kind}


def _load_last_visits(context: FactContext) -> dict[int, Value]:
    last_visits: dict[int, Value] = {}
    for batch in split_into_batches(context.people):
        visits = profile.find_last_visits(batch, context.viewer, context.now)
        last_visits |= {pk: to_local_date(visited_at) for pk, visited_at in visits.items()}
    return last_visits


def _build_last_visit_filter(value: str, context: FactContext) -> ConditionMatch:
    """Match people by their last visit; `value` is `NEVER`, or a period such as "within-30" or "over-90".

    A selection can ask for the roll as it was on another day (`context.named_day`). The period is nevertheless counted
    back from today.
    """
    if match := _LAST_VISIT_VALUE.fullmatch(value):
        comparison, days = match.groups()
        since = start_of_day(to_local_date(context.now) - timedelta(days=int(days)))
        must_be_visited = comparison == "within"
    else:  # `NEVER`: not visited at any time
        since = None
        must_be_visited = False

    visits_visible = profile.build_visits_visible_filter(context.viewer)
    visited = profile.build_visited_since_filter(context.viewer, since)
    meets_condition = visited if must_be_visited else ~visited
    return ConditionMatch(yes=visits_visible & meets_condition, unknown=~visits_visible)


def _describe_last_visit(value: str, _context: FactContext) -> str:
    if not (match := _LAST_VISIT_VALUE.fullmatch(value)):
        return _("无走访记录") if value == NEVER else ""

    comparison, days = match.groups()
    template = _("%(n)s 天内走访过") if comparison == "within" else _("%(n)s 天内未走访")
    return template % {"n": days}


def _build_resident_or_departed_filter(value: str, context: FactContext) -> ConditionMatch:
    """Match residents by one of the states `HERE`, `LEFT`, `MOVED` and `DIED`.

    `LEFT` is everybody who is not `HERE`, so it includes `MOVED` and `DIED`. `context.named_day` is the day that the
    user asked about, or None; somebody who left after that day was still here.
    """
    here = build_on_roll_filter(context)
    came_back = build_presence_filter(context.named_day) & ~here
    deaths = Departure.objects.filter(died=True).exclude(died_on__gt=context.day)
    has_died = Q(pk__in=deaths.values("person")) & ~came_back
    has_moved = (Q(pk__in=Departure.objects.values("person")) | came_back) & ~has_died
    conditions = {HERE.code: here, LEFT.code: ~here, MOVED.code: ~here & has_moved, DIED.code: ~here & has_died}
    return ConditionMatch(conditions[value])


def _load_residence_states(context: FactContext) -> dict[int, Value]:
    """Return each person's state on `context.day`, which is the day asked about or else today.

    As a value, `LEFT` is only for a person who has left without a `Departure` that says why.
    """
    # Deaths come last, so that they replace a move of the same person in `states`.
    departures = Departure.objects.filter(context.build_people_filter()).exclude(died_on__gt=context.day)
    departures = departures.order_by("died")
    states = {person_id: DIED if died else MOVED for person_id, died in departures.values_list("person", "died")}
    came_back = set()
    if context.past:
        came_back = set(Person.objects.filter(build_absence_filter(context.day)).values_list("pk", flat=True))

    def get_state(person: Person) -> FactChoice:
        if not has_departed(person, context.day):
            return HERE
        if person.pk in came_back:
            return MOVED
        return states.get(person.pk, LEFT)

    return {person.pk: get_state(person).code for person in context.people}


def _load_missing_fields_per_resident(context: FactContext) -> dict[int, Value]:
    """Return for each person the labels of the missing fields, such as "缺电话、缺性别"."""
    people = Person.objects.filter(context.build_people_filter("pk"))
    flags = {
        f"lacks_{code}": ExpressionWrapper(field.condition, BooleanField()) for code, field in _MISSING_FIELDS.items()
    }
    labels = [str(field.label) for field in _MISSING_FIELDS.values()]

    missing_by_person: dict[int, Value] = {}
    for pk, *is_missing in people.annotate(**flags).values_list("pk", *flags):  # one flag for each label
        missing_by_person[pk] = _("、").join(compress(labels, is_missing))
    return missing_by_person


HERE = FactChoice("here", gettext_lazy("在住"), ("在住", "在本社区居住", "在册"))
LEFT = FactChoice("left", gettext_lazy("迁出或去世"), ("迁出或去世",))
MOVED = FactChoice("moved", gettext_lazy("已迁出"), ("迁出", "已迁出"))
DIED = FactChoice("died", gettext_lazy("已去世"), ("去世", "已去世", "死亡"))
_STATE_LABELS = {state.code: state.label for state in (HERE, LEFT, MOVED, DIED)}
_MISSING_FIELDS = {
    "phone": _MissingField(gettext_lazy("缺电话"), Q(phone="")),
    "door": _MissingField(gettext_lazy("缺门牌"), ~Q(place__kind=Kind.DOOR)),
    "year": _MissingField(gettext_lazy("缺出生年份"), Q(birth_year=None)),
    "date": _MissingField(gettext_lazy("缺出生日期"), Q(birth_date=None)),
    "sex": _MissingField(gettext_lazy("缺性别"), Q(sex="")),
}
_NAME = (*vocabulary.NAME, "老人姓名", "老年人姓名", "申请人", "申请人姓名", "对象姓名")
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
_ETHNICITIES = tuple(
    FactChoice(name, name, (name, name.removesuffix("族"))) for name in (*ETHNICITIES, *OTHER_ETHNICITIES)
)
_RELATION = build_detail_fact(
    "relation",
    gettext_lazy("与户主关系"),
    vocabulary.RELATION,
    choices=_build_choices(Relation, _RELATIONS),
    erasable=False,
    on_walls=masks.show_value,
)
_HUKOU_KIND = build_detail_fact(
    "hukou_kind",
    gettext_lazy("户籍类别"),
    ("户籍类别", "户籍类型", "人口类型", "人口类别", "人户状态", "人户一致标识"),
    key="hukou",
    choices=_build_choices(HukouKind, _HUKOUS),
    erasable=False,
    on_walls=masks.show_value,
)
_HUKOU_AREA = build_detail_fact(
    "hukou_area",
    gettext_lazy("户口性质"),
    ("户口性质", "户籍性质", "户口类别", "户口类型", "城乡分类"),
    choices=_build_choices(HukouArea, _HUKOUS),
    erasable=False,
    on_walls=masks.show_value,
)


def _build_hukou_criterion() -> Criterion:
    """Build the filter by 户籍类别, which also takes rural and urban, as older links name them there."""
    kinds = cast("Criterion", _HUKOU_KIND.criterion)
    areas = cast("Criterion", _HUKOU_AREA.criterion)
    living = Criterion(
        lambda _value, _context: ConditionMatch(~Q(hukou_kind=HukouKind.AWAY)),
        lambda _value, _context: _("常住（不含户在人不在）"),
    )

    def get_criterion(value: str) -> Criterion:
        if value == LIVING:
            return living
        return areas if value in HukouArea.values else kinds

    return Criterion(
        lambda value, context: get_criterion(value).match(value, context),
        lambda value, context: get_criterion(value).describe(value, context),
        (*kinds.offered, LIVING),
    )


FACTS = (
    Fact(
        "name",
        gettext_lazy("姓名"),
        FactType.TEXT,
        _NAME,
        build_column_loader("name"),
        read=clean_typed_name,
        on_walls=masks.show_value,
        of_anybody=True,
        verbatim=True,
    ),
    build_detail_fact(
        "sex",
        gettext_lazy("性别"),
        vocabulary.SEX,
        choices=_build_choices(Sex, _SEXES),
        erasable=False,
        on_walls=masks.show_value,
    ),
    Fact(
        "id_number",
        gettext_lazy("身份证号"),
        FactType.TEXT,
        vocabulary.IDENTITY_NUMBER,
        _load_identity_numbers,
        read=parse_identity_number,
        verb=SENSITIVE,
        logged_as="identity",
        on_walls=masks.mask_identity_number,
        of_anybody=True,
        verbatim=True,
    ),
    Fact(
        "phone",
        gettext_lazy("电话"),
        FactType.TEXT,
        vocabulary.PHONE,
        load_phones,
        read=lambda text: phone.parse_imported_phone(text) or None,
        verb="people.edit",
        logged_as="phone",
        on_walls=masks.mask_phone,
        of_anybody=True,
        verbatim=True,
    ),
    replace(_RELATION, read=lambda text: _RELATION.parse(_BEFORE_RELATION.sub("", text))),
    build_detail_fact(
        "ethnicity", gettext_lazy("民族"), ("民族", "族别"), choices=_ETHNICITIES, verb=SENSITIVE, logged_as="ethnicity"
    ),
    replace(_HUKOU_KIND, criterion=_build_hukou_criterion()),
    _HUKOU_AREA,
    build_detail_fact("hukou_address", gettext_lazy("户籍地址"), _HUKOU_ADDRESS, on_walls=masks.mask_house_number),
    Fact(
        "newcomer",
        HukouKind.NEWCOMER.label,
        FactType.YES_NO,
        ("流动人口", "外来人口", "是否流动人口", "是否外来人口", "是否为流动人口"),
        _load_migrant_flags,
        build_flag_criterion(
            lambda _context: ConditionMatch(yes=Q(hukou_kind=HukouKind.NEWCOMER), unknown=Q(hukou_kind=""))
        ),
        on_walls=masks.show_value,
    ),
    Fact(
        "state",
        gettext_lazy("状态"),
        FactType.CHOICE,
        ("居住状态",),
        _load_residence_states,
        Criterion(
            _build_resident_or_departed_filter,
            lambda value, _context: _STATE_LABELS.get(value, ""),
            offered=tuple(_STATE_LABELS),
        ),
        choices=(HERE, LEFT, MOVED, DIED),
        on_walls=masks.show_value,
    ),
    Fact(
        "lacks",
        gettext_lazy("待补全"),
        FactType.TEXT,
        headings=(),
        load=_load_missing_fields_per_resident,
        criterion=Criterion(
            lambda value, _context: ConditionMatch(_MISSING_FIELDS[value].condition),
            lambda value, _context: _MISSING_FIELDS[value].label if value in _MISSING_FIELDS else "",
            offered=tuple(_MISSING_FIELDS),
        ),
        on_walls=masks.show_value,
    ),
    Fact(
        "last_visit",
        gettext_lazy("上次走访"),
        FactType.DAY,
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
        Criterion(
            _build_last_visit_filter, _describe_last_visit, ("within-30", "within-90", "over-30", "over-90", NEVER)
        ),
        on_walls=masks.show_value,
    ),
)
