"""Resident marks and custom columns as facts: `mark.<code>`, its `.detail`, and all of them as `mark`.

A `Mark` is something that workers record about a resident. Its `MarkKind` is either a flag, such as 低保 (on minimum
income support), which may carry a detail text, or a custom column with a value, such as the emergency contact.

A `Fact` declares an attribute of residents for imports, filters and forms. Its `headings` are what spreadsheets call
it, `load` reads its values, and `criterion` filters residents by it. `verb` is the permission needed to read it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import partial
from urllib.parse import quote, unquote

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.people.facts.catalogue import YES, ConditionMatch, Criterion, Fact, FactContext, FactType, Value
from mulin.core.people.facts.criteria import build_flag_criterion
from mulin.core.people.models import SENSITIVE, Mark, MarkKind
from mulin.core.people.past.roll import annotate_entry_days
from mulin.core.people.queries import find_people_refusing_calls, mark_kinds
from mulin.core.people.rules.phone import parse_imported_phone

PREFIX = "mark"
LOGGED_AS = "marks"
HEADINGS = {
    mark_kinds.ALONE: ("独居老人", "独居老年人", "独居人员"),
    mark_kinds.DIBAO: (
        "低保户",
        "低保对象",
        "低保人员",
        "低保人口",
        "低保家庭",
        "享受低保",
        "最低生活保障",
        "最低生活保障对象",
    ),
    mark_kinds.DISABLED: ("残疾人", "残疾人员", "残障", "残障人士", "持证残疾人"),
    mark_kinds.VETERAN: ("退伍军人", "复退军人", "复员军人", "退役士兵"),
    mark_kinds.LANDLESS: ("被征地农民", "失地人员", "被征地人员"),
    mark_kinds.CONTACT: ("紧急联系人姓名", "应急联系人", "紧急联络人", "紧急联系人及电话", "紧急联系人及关系"),
    mark_kinds.CONTACT_PHONE: (
        "紧急联系人电话",
        "紧急联系人联系电话",
        "紧急联系人联系方式",
        "紧急联系人手机",
        "紧急联系方式",
        "应急联系电话",
        "应急联系人电话",
    ),
    mark_kinds.SECOND_PHONE: (
        "电话2",
        "电话二",
        "联系电话2",
        "联系方式2",
        "手机2",
        "第二电话",
        "第二联系电话",
        "其他电话",
        "其他联系方式",
        "备用号码",
        "备用手机",
        "固定电话",
        "家庭电话",
        "座机",
    ),
    mark_kinds.REMARK: ("备注信息", "备注说明"),
}
_TEXT = "is:"  # a condition's value that names a text of a custom column
_MOST_OFFERED_TEXTS = 30  # a column with more holds free text
DISABILITY_GRADE = f"{PREFIX}.{mark_kinds.DISABLED}.detail"
DISABILITY_GRADES = ("一级", "二级", "三级", "四级")
DETAIL_HEADINGS = {
    mark_kinds.DISABLED: ("残疾等级", "残疾级别", "残疾程度", "残疾类别及等级", "残疾类别和等级", "残疾情况")
}


def _select_visible_marks(context: FactContext) -> QuerySet[Mark]:
    """Return the marks that the viewer may list, and for a past day those of people who have moved away since."""
    marks = gate.filter_visible(Mark.objects.in_use(), context.viewer, "list")
    if context.past is None:
        return marks

    from_here = context.past.build_moved_from_filter(context.viewer, SENSITIVE, "person")
    # An undated mark that the new community entered says nothing about her time here.
    former_marks = annotate_entry_days(Mark.objects.filter(from_here)).filter(
        Q(starts_on__isnull=False) | Q(entered_on=None) | Q(entered_on__lte=context.day)
    )
    return marks | Mark.objects.filter(pk__in=former_marks.values("pk"))


def _load_resident_marks_by_kind(context: FactContext) -> dict[str, dict[int, Mark]]:
    """Return, by kind and person, the resident's mark in force on the day, or else one that has ended."""
    marks = _select_visible_marks(context).filter(context.build_people_filter())
    marks_by_kind = defaultdict[str, dict[int, Mark]](dict)
    begun = marks.exclude(starts_on__gt=context.day).order_by("checked_on", "pk")
    # Marks in force sort last, so they overwrite those that have ended.
    for mark in sorted(begun, key=partial(_is_resident_mark_in_force, context)):
        marks_by_kind[mark.kind][mark.person_id] = mark
    return marks_by_kind


def _is_resident_mark_in_force(context: FactContext, mark: Mark) -> bool:
    return mark.ends_on is None or mark.ends_on >= context.day


def _load_whether_residents_have_mark(code: str, context: FactContext) -> dict[int, Value]:
    """Return by person whether a mark is in force: unknown if never recorded, no only if it has ended."""
    return {
        pk: _is_resident_mark_in_force(context, mark)
        for pk, mark in context.load_once(_load_resident_marks_by_kind)[code].items()
    }


def _load_resident_mark_detail_texts(code: str, context: FactContext) -> dict[int, Value]:
    return {
        pk: mark.value or None
        for pk, mark in context.load_once(_load_resident_marks_by_kind)[code].items()
        if _is_resident_mark_in_force(context, mark)
    }


def _load_second_phones(context: FactContext) -> dict[int, Value]:
    """Return the residents' further numbers, which a refusal of calls covers as it does the first."""
    phones = _load_resident_mark_detail_texts(mark_kinds.SECOND_PHONE, context)
    refusing = find_people_refusing_calls(context.build_people_filter(), now=context.now)
    return {pk: phone for pk, phone in phones.items() if pk not in refusing}


def load_visible_resident_mark_kinds(reading: FactContext) -> dict[str, MarkKind]:
    """Return the kinds of resident mark that the viewer may see, by code."""
    return {kind.code: kind for kind in mark_kinds.list_visible_resident_mark_kinds(reading.viewer)}


def _load_mark_names_per_resident(context: FactContext) -> dict[int, Value]:
    """Return the joined names of the yes/no marks in force, for each person with any mark; None if there are none."""
    names: dict[int, list[str]] = {}
    for code, kind in context.load_once(load_visible_resident_mark_kinds).items():
        for pk, in_force in _load_whether_residents_have_mark(code, context).items():
            names.setdefault(pk, [])
            if in_force and kind.is_flag:
                names[pk].append(kind.name)
    return {pk: "、".join(mark_names) or None for pk, mark_names in names.items()}


def _build_residents_with_mark_filter(code: str, context: FactContext) -> ConditionMatch:
    in_force = Mark.objects.in_force_on(context.day).filter(kind=code) & _select_visible_marks(context)
    return ConditionMatch(Q(pk__in=in_force.values("person")))


def _build_community_mark_filter(kind: MarkKind, context: FactContext) -> ConditionMatch:
    """Match the residents who have a mark; outside the community that defined its kind, it is unknown."""
    marked = _build_residents_with_mark_filter(kind.code, context)
    if not kind.place_path:
        return marked
    return ConditionMatch(yes=marked.yes, unknown=~Q(place_path__startswith=kind.place_path))


def _build_disability_grade_filter(grade: str, context: FactContext) -> ConditionMatch:
    """Match a grade within the tag's text, as in 肢体二级 or 2级; a text that names none leaves it unknown."""
    marks = Mark.objects.in_force_on(context.day).filter(kind=mark_kinds.DISABLED) & _select_visible_marks(context)
    of_grade = marks.filter(value__regex=f"{grade}|{DISABILITY_GRADES.index(grade) + 1}级")
    ungraded = marks.exclude(value__regex="[一二三四1-4]级")
    return ConditionMatch(yes=Q(pk__in=of_grade.values("person")), unknown=Q(pk__in=ungraded.values("person")))


def _describe_disability_grade(grade: str, _context: FactContext) -> str:
    labels = (_("一级残疾"), _("二级残疾"), _("三级残疾"), _("四级残疾"))
    return dict(zip(DISABILITY_GRADES, labels, strict=True)).get(grade, "")


_GRADE_CRITERION = Criterion(_build_disability_grade_filter, _describe_disability_grade, DISABILITY_GRADES)


def _load_column_texts(context: FactContext) -> dict[str, list[str]]:
    """Return by code the texts that occur in the communities' own columns."""
    kinds = context.load_once(load_visible_resident_mark_kinds).values()
    codes = [kind.code for kind in kinds if kind.type == MarkKind.Type.TEXT and not kind.is_shipped]
    marks = Mark.objects.in_force_on(context.day).filter(kind__in=codes) & _select_visible_marks(context)
    texts = defaultdict(list)
    for code, text in marks.exclude(value="").order_by("value").values_list("kind", "value").distinct():
        texts[code].append(text)
    return texts


def _build_text_criterion(kind: MarkKind, is_filled: Criterion) -> Criterion:
    """Build the filter of a custom column: whether it is filled, or which text it holds."""

    def read_text(value: str) -> str:
        return unquote(value.removeprefix(_TEXT)).replace("\0", "") if value.startswith(_TEXT) else ""

    def match_text(value: str, context: FactContext) -> ConditionMatch:
        if not read_text(value):
            return is_filled.match(value, context)
        marks = Mark.objects.in_force_on(context.day).filter(kind=kind.code) & _select_visible_marks(context)
        has_text = Q(pk__in=marks.filter(value=read_text(value)).values("person"))
        return ConditionMatch(yes=has_text, unknown=~Q(pk__in=marks.values("person")))

    def offer_texts(context: FactContext, _list_ticked: object) -> list[str]:
        texts = context.load_once(_load_column_texts)[kind.code]
        return [_TEXT + quote(text, safe="") for text in texts] if len(texts) <= _MOST_OFFERED_TEXTS else []

    def describe_text(value: str, context: FactContext) -> str:
        return _("已填写") if value == YES else read_text(value) or str(is_filled.describe(value, context))

    return Criterion(match_text, describe_text, is_filled.offered, offer=offer_texts)


def _get_resident_mark_kind_title(code: str, context: FactContext) -> str:
    if code in mark_kinds.BUILTIN_KINDS and context.viewer.can_somewhere(SENSITIVE):
        return mark_kinds.BUILTIN_KINDS[code].title

    kind = context.load_once(load_visible_resident_mark_kinds).get(code)
    return kind.title if kind else ""


def _read_phone(text: str) -> str | None:
    return parse_imported_phone(text) or None


def _list_mark_headings(kind: MarkKind) -> tuple[str, ...]:
    """Return the headings under which lists and forms have a kind of mark: its name and any known synonyms."""
    if kind.code in HEADINGS:
        return (kind.name, *HEADINGS[kind.code])

    # A kind that a community created has a random code. If it has the name of a column that Mulin offers ready-made,
    # such as 工作单位 (employer), it gets that column's synonyms.
    offered_column = mark_kinds.OFFERED_COLUMNS.get(kind.name)
    return (kind.name, *offered_column.headings) if offered_column else (kind.name,)


def build_mark_facts(kind: MarkKind) -> Iterator[Fact]:
    """Yield a custom column's one fact, or a flag's two: whether it applies, and its detail text."""
    key = f"{PREFIX}.{kind.code}"
    headings = _list_mark_headings(kind)

    build_fact = partial(Fact, verb=SENSITIVE, logged_as=LOGGED_AS, place_path=kind.place_path)
    has_mark_criterion = build_flag_criterion(partial(_build_community_mark_filter, kind))
    load_details = partial(_load_resident_mark_detail_texts, kind.code)

    if not kind.is_flag:
        has_own_texts = kind.type == MarkKind.Type.TEXT and not kind.is_shipped
        yield build_fact(
            key=key,
            label=kind.title,
            type=FactType.TEXT,
            headings=headings,
            load=_load_second_phones if kind.code == mark_kinds.SECOND_PHONE else load_details,
            criterion=_build_text_criterion(kind, has_mark_criterion) if has_own_texts else has_mark_criterion,
            read=_read_phone if kind.type == MarkKind.Type.PHONE else None,  # parses an imported cell
            internal=kind.code == mark_kinds.REMARK,  # never offered for another body's form
        )
        return

    questions = tuple(f"{lead}{heading}" for heading in headings for lead in ("是否", "是否为", "是否是"))
    yield build_fact(
        key=key,
        label=kind.title,
        type=FactType.YES_NO,
        headings=(*headings, *questions),
        load=partial(_load_whether_residents_have_mark, kind.code),
        criterion=has_mark_criterion,
    )

    yield build_fact(
        key=f"{key}.detail",
        label=_("%(mark)s：具体情况") % {"mark": kind.title},
        type=FactType.TEXT,
        headings=DETAIL_HEADINGS.get(kind.code, (f"{kind.name}情况", f"{kind.name}类别")),
        load=load_details,
        criterion=_GRADE_CRITERION if kind.code == mark_kinds.DISABLED else None,
    )


def list_mark_facts() -> list[Fact]:
    """Return the filterable resident attributes for every kind of mark in use, with one query."""
    kinds = mark_kinds.list_mark_kinds_for_places([""])  # the empty path lies above every place
    return [fact for kind in kinds for fact in build_mark_facts(kind)]


FACTS = (
    Fact(
        PREFIX,
        gettext_lazy("标签"),
        FactType.TEXT,
        ("人员类别", "人员类型", "对象类别", "困难类别", "困难类型", "人员标签", "特殊身份", "标签", "标记"),
        _load_mark_names_per_resident,
        Criterion(_build_residents_with_mark_filter, _get_resident_mark_kind_title),
        verb=SENSITIVE,
        logged_as=LOGGED_AS,
    ),
)
