"""The staff list of residents (居民档案)."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext

from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.badges import Badge, list_resident_badges
from mulin.core.people.call_button import build_call_cell
from mulin.core.people.cells import build_last_visit_cell, describe_age, get_home_url
from mulin.core.people.list_query import ResidentQuery
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.people.table import build_resident_export_rows
from mulin.core.places.queries import get_community_path, list_communities, list_permitted_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import BulkAction, Cell, Column, Export, Link, Listing, ListTab, serve_list

ROWS = 25
LEFT = "left"
VISIT_ROUND_KINDS = {  # what a list can become; the pages are those of care
    "visit": (gettext_lazy("安排走访"), "calendar-days"),
    "call": (gettext_lazy("逐个打电话"), "phone"),
    "pairing": (gettext_lazy("列为结对候选"), "hand-heart"),
}


@dataclass(frozen=True)
class ResidentRow:
    """One row of the residents' list, with the data that is loaded for the whole page at once."""

    person: Person
    community: str
    visit: Cell
    badges: list[Badge]


def list_resident_tabs(viewer: Viewer) -> list[ListTab]:
    """Return the tabs shared by the residents' list and its related lists."""
    url = reverse("people:list")
    views = [
        ListTab(_("全部"), url),
        ListTab(_("60 岁及以上"), f"{url}?age=60&age=70&age=80"),
        ListTab(_("80 岁及以上"), f"{url}?age=80"),
        ListTab(_("下月满 80 岁"), f"{url}?birthday=80-next"),
        *([ListTab(_("独居"), f"{url}?mark=alone")] if viewer.can_somewhere(SENSITIVE) else []),
        ListTab(_("迁出或去世"), f"{url}?state={LEFT}"),
    ]
    if viewer.can_somewhere("people.edit"):
        views += [
            ListTab(_("来宾"), reverse("people:guests")),
            ListTab(_("疑似重复"), reverse("people:doubles")),
            ListTab(_("资料申请"), reverse("access:requests")),
        ]
    return views


def _build_name_cell(row: ResidentRow) -> Cell:
    tags = ((_("迁出或去世"), ""),) if row.person.left_on else ()
    return Cell(row.person.name, href=reverse("people:person", args=[row.person.uuid]), tags=tags)


def _describe_age_and_birth(person: Person, today: date) -> str:
    age = describe_age(person, today)
    born = person.birth_date or person.birth_year
    return _("%(age)s（%(year)s）") % {"age": age, "year": born} if age else str(born or "")


def _build_home_cell(person: Person, viewer: Viewer) -> Cell:
    if not (url := get_home_url(person.place)):
        return Cell(_("门牌不详"), style="soft")
    return Cell(person.place, href=url if viewer.can("people.read", person.place_path) else "")


def _build_edit_button_column(heading: str, label: str, url_name: str, viewer: Viewer, *, shown: bool) -> Column:
    def build_cell(row: ResidentRow) -> Cell:
        if row.person.left_on or not viewer.can("people.edit", row.person.place_path):
            return Cell()
        return Cell(label, href=reverse(url_name, args=[row.person.uuid]), style="button")

    return Column(heading, build_cell, shown=shown, exported=False)


def _build_resident_bulk_actions(viewer: Viewer) -> dict[str, BulkAction]:
    if not viewer.can_somewhere("care.work") or not get_feature_switches().is_enabled_for("care:new_round", viewer):
        return {}
    return {
        kind: BulkAction(label, href=reverse("care:new_round", args=[kind]), icon=icon)
        for kind, (label, icon) in VISIT_ROUND_KINDS.items()
    }


def _list_toolbar_links(viewer: Viewer) -> list[Link]:
    links = {
        "people.edit": Link(pgettext("button", "导入"), reverse("imports:people"), "upload"),
        SENSITIVE: Link(_("标签设置"), reverse("people:mark_kinds"), "wrench"),
    }
    return [link for verb, link in links.items() if viewer.can_somewhere(verb)]


@declare_page_access(verb="people.read")
def list_residents(request: Request) -> HttpResponse:
    """List the residents, without telephone numbers; the call button (拨打) logs each view of one."""
    viewer = request.viewer
    now = timezone.now()
    asked = ResidentQuery(request, now)
    today = to_local_date(now)
    day = asked.selection.day
    may_edit = viewer.can_somewhere("people.edit")
    by_door = any(request.GET.get(name) for name in ("building", "grid"))
    # Marks are logged as seen, so the first page of everybody, which is opened before each search, has none.
    with_marks = bool(asked.selection.conditions or request.GET.get("q"))
    is_lookup = may_edit and bool(request.GET.get("q"))

    def build_resident_rows(people: list[Person]) -> list[ResidentRow]:
        names = {place.path: place.title for place in list_communities()}
        visits = profile.find_last_visits(people, viewer, now)
        badges = list_resident_badges(people, viewer, now, day) if with_marks else {}
        return [
            ResidentRow(
                one,
                names.get(get_community_path(one.place_path), ""),
                build_last_visit_cell(visits.get(one.pk), today)
                if profile.may_see_visits(viewer, one.place_path)
                else Cell(),
                badges.get(one.pk, []),
            )
            for one in people
        ]

    listing = Listing(
        title=gettext_lazy("居民档案"),
        rows=asked.rows.select_related("place").order_by(*(() if by_door else ("name_key",)), "place_path", "pk"),
        views=list_resident_tabs(viewer),
        filters=asked.filters,
        prepare=build_resident_rows,
        columns=[
            Column(_("姓名"), _build_name_cell),
            Column(_("性别"), lambda row: row.person.get_sex_display()),
            Column(_("年龄（出生）"), lambda row: _describe_age_and_birth(row.person, day or today), sort="birth_year"),
            Column(_("门牌"), lambda row: _build_home_cell(row.person, viewer), sort="place_path"),
            Column(_("社区"), "community", shown=list_permitted_communities(viewer, "people.read").count() > 1),
            asked.grids.build_column(lambda row: row.person.place_path),
            Column(
                _("标签"), lambda row: Cell(tags=tuple((one.title, one.tone) for one in row.badges)), shown=with_marks
            ),
            Column(_("上次走访"), lambda row: replace(row.visit, note=""), shown=may_edit),
            Column(_("电话"), lambda row: build_call_cell(row.person, viewer), shown=may_edit),
            _build_edit_button_column(_("档案"), _("编辑"), "people:edit", viewer, shown=is_lookup),
            _build_edit_button_column(_("迁出或去世"), _("迁出登记"), "people:left", viewer, shown=is_lookup),
        ],
        key="uuid",
        bulk=_build_resident_bulk_actions(viewer),
        links=_list_toolbar_links(viewer),
        primary=Link(_("新增居民"), reverse("people:add"), "plus") if may_edit else "",
        export=None
        if asked.refusal
        else Export(
            lambda found: Disclosure(iter_column_uuids(found, "uuid"), "resident", gettext_noop("导出居民名单")),
            build_resident_export_rows,
        ),
        empty=_("还没有居民档案。可以导入名单，也可以逐个新增。"),
        per_page=ROWS,
    )
    context = {"refusal": asked.refusal, "uncounted": asked.count_with_missing_data()}
    return serve_list(request, listing, "people/list.html", context)
