"""Staff pages that find, compare, merge and unmerge duplicate records of one person."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext

from mulin.core.exports.disclosure import Disclosure
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people import actions, merging, queries
from mulin.core.people.actions.merging import HOME, get_selectable_fields
from mulin.core.people.desk.resident_list import list_more_resident_views, list_resident_tabs
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.models import Merge, Person
from mulin.core.people.queries.duplicates import list_likely_duplicate_people
from mulin.core.people.queries.personal_details import describe_detail, read_recorded_details
from mulin.core.people.rules.phone import extract_phone_digits, mask_phone
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import format_full_address, get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, Cell, Column, Export, Link, Listing, SearchFilter, serve_action, serve_list

MAX_CANDIDATES = 20
MIN_PHONE_DIGITS = 7  # digits of a telephone number
OTHER = "other"
BOTH = "both"


def _parse_duplicate_person_uuid(request: Request) -> UUID | None:
    return parse_uuid(request.POST.get(OTHER) or request.GET.get(OTHER, ""))


def _build_duplicate_pair_url(url_name: str, person: Person, other: Person) -> str:
    return reverse(f"people:{url_name}", args=[person.uuid], query={OTHER: other.uuid})


def _build_person_details_cell(person: Person) -> Cell:
    """Return a table cell with the address, birth year and masked phone that tell namesakes apart."""
    door = person.place.title if person.place.kind == Kind.DOOR else ""
    born = _("%(year)s 年生") % {"year": person.birth_year} if person.birth_year else ""

    tags: tuple[tuple[str, str], ...] = ()
    if person.left_on:
        tags = ((_("迁出或去世"), ""),)
    elif person.guest:
        tags = ((pgettext("one person", "来宾"), ""),)

    return Cell(
        f"{get_community_title(person.place_path)} {door}".strip(),
        href=reverse("people:person", args=[person.uuid]),
        note=" · ".join(part for part in (born, mask_phone(person.phone)) if part),
        tags=tags,
    )


def _build_pairs_disclosure(pairs: list[tuple[Person, Person]]) -> Disclosure:
    return Disclosure([person.uuid for pair in pairs for person in pair], "resident", gettext_noop("导出居民名单"))


def _build_name_cell(pair: tuple[Person, Person]) -> str:
    older, _newer = pair
    return older.name


def _build_older_record_cell(pair: tuple[Person, Person]) -> Cell:
    older, _newer = pair
    return _build_person_details_cell(older)


def _build_newer_record_cell(pair: tuple[Person, Person]) -> Cell:
    _older, newer = pair
    return _build_person_details_cell(newer)


@declare_page_access(verb="people.edit")
def list_duplicate_records(request: Request) -> HttpResponse:
    """List pairs of records that are probably one person."""
    listing = Listing(
        title=gettext_lazy("疑似重复"),
        subtitle=_("身份证号相同，或姓名相同且出生年份或电话相同"),
        rows=list_likely_duplicate_people(request.viewer),
        views=list_resident_tabs(request.viewer),
        more_views=list_more_resident_views(request.viewer),
        columns=[
            Column(gettext_lazy("姓名"), _build_name_cell),
            Column(gettext_lazy("较早的档案"), _build_older_record_cell),
            Column(gettext_lazy("较新的档案"), _build_newer_record_cell),
            Column(
                _("是同一人"),
                lambda pair: Cell(_("比对合并"), href=_build_duplicate_pair_url("same", *pair), style="button"),
                exported=False,
            ),
            Column(
                _("是两个人"),
                lambda pair: Cell(_("排除重复"), post=_build_duplicate_pair_url("different", *pair)),
                exported=False,
            ),
        ],
        export=Export(_build_pairs_disclosure),
        empty=_("暂无疑似重复的档案"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="people.edit", get=False, post=True)
def dismiss_duplicate_pair(request: Request, uuid: UUID) -> HttpResponse:
    """Record that two records are different people, so that the pair is not shown again."""
    other_uuid = _parse_duplicate_person_uuid(request)
    person = get_person_or_404(request.viewer, uuid, "people.edit", guests=True)
    other = get_person_or_404(request.viewer, other_uuid, "people.edit", guests=True)

    with refusal_as_message(request, messages.WARNING):
        actions.record_not_duplicates(one=person, other=other, by=request.viewer, now=timezone.now())
        messages.success(request, _("已排除重复，不再提示。"))
    return redirect("people:person", person.uuid) if person.guest else redirect("people:doubles")


@declare_page_access(verb="people.edit", post=True)
def compare_and_merge_people(request: Request, uuid: UUID) -> HttpResponse:
    """Search for a person's duplicate record; once one is chosen, compare and merge the two."""
    viewer = request.viewer
    person = get_person_or_404(request.viewer, uuid, "people.edit", guests=True)
    other_uuid = _parse_duplicate_person_uuid(request)
    if other_uuid is None:
        return _serve_merge_candidates(request, person)

    other = get_person_or_404(viewer, other_uuid, "people.edit", guests=True)
    if person.guest and not other.guest:  # the resident's record is the one that stays
        person, other = other, person

    def merge_people_from_form(_form: object) -> None:
        taken_fields = [name for name in get_selectable_fields() if request.POST.get(name) == OTHER]
        has_two_homes = request.POST.get(HOME) == BOTH
        actions.merge_people(
            keep=person, other=other, taken=taken_fields, two_homes=has_two_homes, by=viewer, now=timezone.now()
        )

    action = Action(
        _("合并重复档案"),
        merge_people_from_form,
        fields="people/merge.html",
        note=_(
            "两份档案将合并为一份。两张邻里卡都能继续使用，爱心储蓄卡时长相加，参会按一人计算。如合并有误，可以撤销。"
        ),
        success=_("已合并。如有误，可在“已合并的档案”中撤销。"),
    )
    facts = _build_comparison_rows(person, other, request.POST or request.GET, viewer)
    figures = _build_count_comparison_rows(person, other)
    subject = build_person_action_page_header(person, other=other, facts=facts, figures=figures)
    return serve_action(request, subject, action)


def _serve_merge_candidates(request: Request, person: Person) -> HttpResponse:
    viewer = request.viewer
    listing = Listing(
        title=_("合并重复档案"),
        subtitle=_("请查找%(name)s的另一份档案（含已迁出居民）") % {"name": person.name},
        parent=Link(person.name, reverse("people:person", args=[person.uuid])),
        rows=_find_merge_candidates(person, person.name, viewer),
        filters=[
            SearchFilter(
                _("姓名、首字母、门牌、电话或卡号"),
                apply=lambda _rows, text: _find_merge_candidates(person, text, viewer),
            )
        ],
        columns=[
            Column(_("姓名"), "name"),
            Column(_("档案"), _build_person_details_cell),
            Column(
                _("是同一人"),
                lambda candidate: Cell(
                    _("比对合并"), href=_build_duplicate_pair_url("same", person, candidate), style="button"
                ),
            ),
        ],
        export=None,
        empty=_("未找到同名档案。如姓名写法不同，请在上方搜索。"),
    )
    return serve_list(request, listing)


def _find_merge_candidates(person: Person, text: str, viewer: Viewer) -> list[Person]:
    """Return the other records that match a typed name, door, card or telephone."""
    editable = Person.with_guests.filter(viewer.build_scope_filter("people.edit")).exclude(pk=person.pk)
    digits = extract_phone_digits(text)
    if len(digits) >= MIN_PHONE_DIGITS:
        by_phone = editable.filter(phone__in={text.strip(), digits}).select_related("place").order_by("pk")
    else:
        by_phone = editable.none()

    residents = (
        queries.search_people(text, viewer=viewer, include_departed=True)
        .filter(viewer.build_scope_filter("people.edit"))
        .exclude(pk=person.pk)
    )
    guests = editable.filter(guest=True, name_key=build_name_key(text)).select_related("place").order_by("pk")

    phone_matches = list(by_phone[:MAX_CANDIDATES])
    if phone_matches:
        return phone_matches
    return [*residents[:MAX_CANDIDATES], *guests[:MAX_CANDIDATES]]


def _build_comparison_rows(person: Person, other: Person, parameters: Any, viewer: Viewer) -> list[dict[str, Any]]:
    """Return the values of two records side by side; `parameters` holds the choices already sent, by field name."""
    titles = {"name": _("姓名"), HOME: _("住址"), "phone": _("电话"), "birth_year": _("出生年份")}
    if person.birth_date or other.birth_date:
        titles["birth_year"] = _("出生日期")

    purpose = gettext_noop("比对重复的档案")
    recorded = read_recorded_details([person, other], viewer=viewer, purpose=purpose, now=timezone.now())
    # The birth date is shown in the row of the birth year.
    details = {fact.column: fact for fact in recorded if fact.column != "birth_date"}
    titles |= {column: str(fact.label) for column, fact in details.items()}

    rows = []
    for name, title in titles.items():
        if name in details:
            own = describe_detail(details[name], person)
            theirs = describe_detail(details[name], other)
        else:
            own = _format_person_field(person, name)
            theirs = _format_person_field(other, name)

        choice = _build_field_choice(person, other, name, own=own, theirs=theirs, parameters=parameters)
        rows.append({"name": name, "title": title, "own": own, "theirs": theirs, **choice})
    return rows


def _build_field_choice(
    person: Person, other: Person, name: str, *, own: str, theirs: str, parameters: Any
) -> dict[str, Any]:
    """Return the state of one field's radio buttons in the template `people/merge.html`.

    `own` and `theirs` are the field's displayed texts in `person`, the record that stays, and in `other`.
    The buttons are shown if `choose` is true, and `taken` checks the one for the other record's value.
    `both` describes a third button, which keeps both homes: whether it is `offered`, and whether it is checked.
    """
    # The person left and was later registered anew, so the other record has the present home.
    came_back = person.left_on is not None and other.left_on is None
    if name in parameters:
        takes_theirs = parameters[name] == OTHER
    elif name == HOME and came_back:
        takes_theirs = bool(theirs)
    else:
        takes_theirs = bool(theirs) and not own

    # Neither comparison is enough alone: two telephones can look alike once masked, and two birth dates can
    # differ within the one `birth_year`.
    stored_values_differ = _get_comparable_value(person, name) != _get_comparable_value(other, name)
    values_differ = stored_values_differ or own != theirs
    needs_choice = values_differ and bool(own and theirs)

    both_live_here = person.left_on is None and other.left_on is None
    offers_both_homes = needs_choice and name == HOME and both_live_here
    keeps_both_homes = offers_both_homes and parameters.get(name) == BOTH
    return {
        "choose": needs_choice,
        "taken": takes_theirs,
        "both": {"offered": offers_both_homes, "taken": keeps_both_homes},
    }


def _get_comparable_value(person: Person, name: str) -> Any:
    if name == "phone":
        return extract_phone_digits(person.phone)
    main_column, *_other_columns = get_selectable_fields()[name]
    return getattr(person, main_column)


def _format_person_field(person: Person, name: str) -> str:
    if name == HOME:
        home = "" if person.guest else format_full_address(person.place)
        return _("%(home)s（已迁出）") % {"home": home} if person.left_on else home

    if name == "phone":
        value = mask_phone(person.phone)
    elif name == "birth_year" and person.birth_date:
        value = str(person.birth_date)
    else:
        value = getattr(person, name)
    return str(value or "")


def _build_count_comparison_rows(person: Person, other: Person) -> list[tuple[Any, Any, Any]]:
    own = {str(figure.title): figure.value for figure in merging.list_record_figures(person)}
    theirs = {str(figure.title): figure.value for figure in merging.list_record_figures(other)}
    rows = [(title, own.get(title, 0), theirs.get(title, 0)) for title in own | theirs]
    return [(title, own_value, their_value) for title, own_value, their_value in rows if own_value or their_value]


@declare_page_access(verb="people.edit", post=True)
def undo_person_merge(request: Request, uuid: UUID) -> HttpResponse:
    """Undo a merge of two records of a person, or on request (`left`) only remove the person's second home."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit", guests=True)

    other_uuid = _parse_duplicate_person_uuid(request)
    merges = Merge.objects.filter(other__merged_into=person).select_related("other__place").order_by("-pk")
    if other_uuid:
        merges = merges.filter(other__uuid=other_uuid)
    elif request.method == "POST":  # a post must name the merge; only a page may fall back on the latest
        merges = merges.none()
    merge = merges.first()
    if merge is None:
        messages.warning(request, _("这两份档案已撤销合并。"))
        return redirect("people:person", uuid)

    names = {"name": person.name, "other": merge.other.name, "home": format_full_address(merge.other.place)}
    if "left" in request.POST or "left" in request.GET:
        action = Action(
            _("注销第二住址"),
            lambda _form: actions.remove_second_home(merge=merge, by=viewer, now=now),
            note=_("将注销%(name)s在%(home)s的住址，该社区的社工将无法再查看此档案。") % names,
            fields="people/merge_chosen.html",
        )
    else:
        unmerge = partial(
            actions.unmerge_people, merge=merge, by=viewer, now=now, report=partial(messages.warning, request)
        )
        action = Action(
            _("撤销合并"),
            lambda _form: redirect("people:person", unmerge().uuid),
            note=_("“%(other)s，%(home)s”将恢复为独立档案。合并后新增的记录保留在%(name)s的档案中。") % names,
            success=_("已撤销合并。"),
            fields="people/merge_chosen.html",
        )
    return serve_action(request, build_person_action_page_header(person, other=merge.other), action)
