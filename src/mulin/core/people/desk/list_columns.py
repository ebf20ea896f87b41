"""The columns of the residents' list, and the data that a page of it loads for those that are shown."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.people import facts, profile
from mulin.core.people.desk.badges import Badge, list_resident_badges
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.desk.cell_editors import build_detail_editor, build_door_use_editor, build_mark_editor
from mulin.core.people.desk.cells import build_age_cell, build_last_visit_cell, get_home_url
from mulin.core.people.facts.marks import load_visible_resident_mark_kinds
from mulin.core.people.facts.selection import DEPARTED
from mulin.core.people.models import MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.past.dwellings import load_dwellings
from mulin.core.people.past.roll import is_out_of_sight
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.list_query import ResidentQuery
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.queries.personal_details import describe_detail
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.queries import get_community_path, list_communities, list_permitted_communities
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.columns import Cell, Column
from mulin.core.workbench.list_request import select_columns

BASICS = gettext_lazy("基本信息")
HOME = gettext_lazy("居住与联系")
OWN = gettext_lazy("标签")
DEFAULT_KINDS = (mark_kinds.CONTACT, mark_kinds.REMARK)
DEFAULT_COLUMN_NAMES = ("door", "sex", "age", "use", *(f"mark.{code}" for code in DEFAULT_KINDS))


@dataclass(frozen=True)
class ResidentRow:
    """One row of the residents' list, with the data that is loaded for the whole page at once."""

    person: Person
    community: str
    visit: Cell
    badges: list[Badge]  # the coloured tags that share the one column named "marks"
    marks: dict[str, str]  # by the code of each kind of mark, the value for its own column "mark.<code>"
    dwelling: Dwelling | None
    is_out_of_sight: bool  # in the list of a past day: she has since moved out of the viewer's place


def _build_name_cell(row: ResidentRow) -> Cell:
    person = row.person
    if row.is_out_of_sight:
        return Cell(person.name, tags=((_("已迁出"), ""),))
    tags = ((person.departure_label, ""),) if person.left_on else ()
    return Cell(person.name, href=reverse("people:person", args=[person.uuid]), tags=tags)


def _build_mark_cell(kind: MarkKind, row: ResidentRow) -> str:
    value = row.marks.get(kind.code)
    if value is None:
        return ""
    if kind.is_flag:
        return _("是")
    return mask_phone(value) if kind.type == MarkKind.Type.PHONE else value


class ResidentColumns:
    """The columns that one request to the residents' list can show, and the loader of their rows."""

    def __init__(self, query: ResidentQuery) -> None:
        self.query = query
        self.viewer = query.viewer
        self.today = to_local_date(query.now)
        self.may_edit = self.viewer.can_somewhere("people.edit") and query.reading.past is None
        self.kinds = list(query.reading.load_once(load_visible_resident_mark_kinds).values())  # the kinds of mark

        self.parameters = query.request.GET
        # A worker who searches for somebody gets other default columns, such as the buttons to edit the record.
        self.is_lookup = self.may_edit and bool(self.parameters.get("q"))
        self.columns = [*self._build_basic_columns(), *self._build_home_columns(), *self._build_mark_columns()]
        self.columns += self._build_button_columns()
        self.shown_names = {column.name for column in select_columns(self.columns, self.parameters)}

    def _build_door_cell(self, row: ResidentRow) -> Cell:
        person = row.person
        url = get_home_url(person.place)
        if not url:
            return Cell(_("门牌不详"), style="soft", value="")
        return Cell(person.place, href=url if self.viewer.can("people.read", person.place_path) else "")

    def _build_detail_column(self, key: str, group: Text, *, shown: bool = False) -> Column:
        fact = facts.get_facts([key])[key]
        return Column(
            fact.label,
            lambda row: describe_detail(fact, row.person),
            name=key,
            group=group,
            shown=shown,
            editor=build_detail_editor(fact, self.viewer) if self.may_edit else None,
        )

    def _build_basic_columns(self) -> list[Column]:
        selection = self.query.selection
        day = selection.day or self.today
        basic_column = partial(Column, group=BASICS)
        has_communities = list_permitted_communities(self.viewer, "people.read").count() > 1
        states_of_departure = set(self.parameters.getlist("state")) - {"", "here"}
        shows_departures = bool(states_of_departure or selection.list_values(DEPARTED))
        # Showing a resident's badges is logged as an access to their data. Workers open the unfiltered list before
        # each search, so by default the badges appear only once there is a filter or a search text.
        shows_badges = bool(selection.conditions or self.parameters.get("q"))
        shows_grid = self.is_lookup or "grid" in self.parameters
        grid_column = self.query.grids.build_column(lambda row: row.person.place_path)

        return [
            Column(_("姓名"), _build_name_cell),
            basic_column(_("门牌"), self._build_door_cell, sort=self.query.home_column, name="door"),
            self._build_detail_column("sex", BASICS, shown=True),
            basic_column(_("年龄"), lambda row: build_age_cell(row.person, day), sort="birth_year", name="age"),
            basic_column(
                _("出生日期"),
                lambda row: str(row.person.birth_date or row.person.birth_year or ""),
                name="birth",
                shown=self.is_lookup or shows_departures or "birthday" in self.parameters,
            ),
            basic_column(_("社区"), "community", name="community", shown=has_communities),
            replace(grid_column, name="grid", group=BASICS, exported=True, shown=grid_column.shown and shows_grid),
            basic_column(
                _("标签"),
                lambda row: Cell(tags=tuple((badge.title, badge.tone) for badge in row.badges)),
                name="marks",
                shown=shows_badges,
            ),
            self._build_detail_column("hukou", BASICS),
            self._build_detail_column("hukou_area", BASICS),
            basic_column(
                _("迁出或去世"), self._build_departure_cell, sort="left_on", name="left", shown=shows_departures
            ),
        ]

    @staticmethod
    def _build_departure_cell(row: ResidentRow) -> str:
        day = row.person.known_left_on
        day_text = day.isoformat() if day else ""
        return f"{day_text} {row.person.departure_label}".strip()

    def _build_home_columns(self) -> list[Column]:
        home_column = partial(Column, group=HOME, shown=False)
        use_editor = build_door_use_editor(lambda person: None if person.left_on else person.place, self.viewer)
        shows_visits = self.may_edit and (self.is_lookup or bool(self.parameters.get("last_visit")))

        return [
            self._build_detail_column("relation", HOME),
            home_column(_("户号"), "person__household__number", sort="household__number", name="household"),
            home_column(
                _("房屋使用"),
                lambda row: row.dwelling.get_use_display() if row.dwelling else "",
                name="use",
                shown=not self.is_lookup,
                editor=use_editor if self.may_edit else None,
            ),
            home_column(_("房东"), "dwelling__owner__name", name="owner"),
            home_column(
                _("房东电话"),
                lambda row: build_call_cell(row.dwelling.owner if row.dwelling else None, self.viewer),
                name="owner_phone",
                exported=False,
            ),
            home_column(_("上次走访"), lambda row: replace(row.visit, note=""), name="visit", shown=shows_visits),
        ]

    def _build_mark_columns(self) -> list[Column]:
        columns = []
        # Kinds with a value come before yes-or-no kinds; within each, the built-in ones come first.
        for kind in sorted(self.kinds, key=lambda kind: (kind.is_flag, not kind.is_shipped)):
            is_editable = self.may_edit and kind.type != MarkKind.Type.PHONE  # a list never shows a number
            editor = build_mark_editor(kind, self.viewer)
            if kind.is_flag:  # a column of 是 and 否 can then be pasted
                editor = replace(editor, blank_label=_("否"))

            column = Column(
                kind.title,
                partial(_build_mark_cell, kind),
                name=f"mark.{kind.code}",
                group=OWN,
                shown=kind.code in DEFAULT_KINDS and not self.is_lookup,
                editor=editor if is_editable else None,
            )
            columns.append(column)
        return columns

    def _build_button_column(self, heading: str, label: str, url_name: str) -> Column:
        def build_cell(row: ResidentRow) -> Cell:
            if row.person.left_on or not self.viewer.can("people.edit", row.person.place_path):
                return Cell()
            return Cell(label, href=reverse(url_name, args=[row.person.uuid]), style="button")

        return Column(heading, build_cell, shown=self.is_lookup, exported=False)

    def _build_button_columns(self) -> list[Column]:
        return [
            Column(
                _("电话"), lambda row: build_call_cell(row.person, self.viewer), shown=self.may_edit, exported=False
            ),
            self._build_button_column(_("档案"), _("编辑"), "people:edit"),
            self._build_button_column(_("迁出或去世"), _("迁出登记"), "people:left"),
        ]

    def _load_visit_cells(self, people: list[Person]) -> dict[int, Cell]:
        if "visit" not in self.shown_names:
            return {}
        visits = profile.find_last_visits(people, self.viewer, self.query.now)
        return {
            person.pk: build_last_visit_cell(visits.get(person.pk), self.today)
            for person in people
            if profile.may_see_visits(self.viewer, person.place_path)
        }

    def build_rows(self, people: list[Person]) -> list[ResidentRow]:
        """Load what the shown columns need, so that nothing is logged as seen that is not on the screen."""
        viewer = self.viewer
        now = self.query.now
        reading = self.query.reading
        people = reading.rewind(people)
        communities = {place.path: place.title for place in list_communities(ended=True)}
        visits = self._load_visit_cells(people)
        badges = {}
        if "marks" in self.shown_names:
            badges = list_resident_badges(people, viewer, now, reading.named_day)
        kinds = [kind for kind in self.kinds if f"mark.{kind.code}" in self.shown_names]
        marks = read_column_values(people, kinds, viewer=viewer, now=now, on=reading.named_day)

        dwellings = {}
        if self.shown_names & {"use", "owner", "owner_phone"}:
            door_ids = {person.place_id for person in people if viewer.can("people.read", person.place_path)}
            dwellings = load_dwellings(door_ids, reading.past)

        return [
            ResidentRow(
                person=person,
                community=communities.get(get_community_path(person.place_path), ""),
                visit=visits.get(person.pk, Cell()),
                badges=badges.get(person.pk, []),
                marks=marks[person.pk],
                dwelling=None if person.left_on and person.left_on <= reading.day else dwellings.get(person.place_id),
                is_out_of_sight=is_out_of_sight(person, viewer),
            )
            for person in people
        ]
