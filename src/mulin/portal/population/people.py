"""The list of the residents behind a figure of population change."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache, partial

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext

from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.gate import Viewer
from mulin.core.people.access_log import log_person_access
from mulin.core.people.facts.selection import PURPOSE
from mulin.core.people.models import Change, Person
from mulin.core.people.population import READ, Balance
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.population import Entry, Stage, Step, Term
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.queries import get_community_path, list_communities, list_permitted_communities
from mulin.core.workbench import Cell, Column, Export, Listing


@dataclass(frozen=True)
class _Row:
    entry: Entry
    person: Person
    home: Place
    community: str
    typist: str
    typed_at: datetime | None


def _load_people(entries: Sequence[Entry]) -> dict[int, Person]:
    return Person.objects.in_bulk({entry.person for entry in entries})


def _load_changes(entries: Sequence[Entry]) -> dict[tuple[int, str], list[Change]]:
    """Return by person and field the journal's changes that may have recorded these entries, earliest first."""
    fields = {entry.step.field for entry in entries if entry.step}
    changes = defaultdict[tuple[int, str], list[Change]](list)
    for person_ids in split_into_batches(sorted({entry.person for entry in entries if entry.step})):
        rows = Change.objects.standing().filter(person__in=person_ids, field__in=fields).select_related("edit")
        for change in rows.order_by("pk"):
            changes[change.person_id, change.field].append(change)
    return changes


def _find_recording_change(step: Step, changes: Sequence[Change]) -> Change | None:
    """Return the change of the step's day, or else the only one; of several, none is guessed."""
    on_the_day = [change for change in changes if change.on == step.day]
    if on_the_day:
        return on_the_day[-1]
    return changes[0] if len(changes) == 1 and step.stage != Stage.LOSS else None


def _build_rows(entries: list[Entry], *, balance: Balance, viewer: Viewer, now: datetime) -> list[_Row]:
    people = _load_people(entries)
    homes = Place.objects.in_bulk({entry.path for entry in entries}, field_name="path")
    communities = {place.path: place.title for place in list_communities(ended=True)}
    changes = _load_changes(entries)
    names = get_public_actor_names(change.edit.by for own_changes in changes.values() for change in own_changes)
    if any(condition.key.startswith("mark") for condition in balance.group):  # being listed discloses the tag
        uuids = [person.uuid for person in people.values()]
        log_person_access(uuids, field="marks", purpose=PURPOSE, viewer=viewer, now=now)

    rows = []
    for entry in entries:
        step = entry.step
        change = _find_recording_change(step, changes[entry.person, step.field]) if step else None
        rows.append(
            _Row(
                entry=entry,
                person=people[entry.person],
                home=homes[entry.path],
                community=communities.get(get_community_path(entry.path), ""),
                typist=names.get(change.edit.by, "") if change else "",
                typed_at=change.edit.at if change else None,
            )
        )
    return rows


def _build_name_cell(viewer: Viewer, row: _Row) -> Cell:
    """Return a resident's name; her record is no longer open to a community that she has left."""
    may_open = viewer.can(READ, row.person.place_path)
    return Cell(row.person.name, href=reverse("people:person", args=[row.person.uuid]) if may_open else "")


def _build_day_cell(row: _Row) -> Cell:
    if row.entry.step is None or row.entry.term in {Term.ENTERED, Term.REMOVED}:
        return Cell(_("不详"), style="soft", value="")
    return Cell(row.entry.step.day)


def _build_typing_cell(row: _Row) -> Cell:
    if row.typed_at is None or row.entry.step is None:
        return Cell()
    # Typed in a later month, it has changed figures that may have been handed in.
    is_late = to_local_date(row.typed_at).replace(day=1) > row.entry.step.day
    return Cell(row.typed_at, tags=((pgettext("population", "补记"), "gold"),) if is_late else ())


def _list_columns(viewer: Viewer, terms: Sequence[Term]) -> list[Column]:
    columns = [Column(gettext_lazy("姓名"), partial(_build_name_cell, viewer))]
    if list_permitted_communities(viewer, READ).count() > 1:
        columns.append(Column(gettext_lazy("社区"), "community"))
    columns.append(Column(gettext_lazy("住址"), "home"))
    if len(terms) > 1:
        columns.append(Column(gettext_lazy("类型"), "entry__term__label"))
    if {Term.OPENING, Term.CLOSING}.isdisjoint(terms):
        columns += [
            Column(gettext_lazy("发生日期"), _build_day_cell),
            Column(gettext_lazy("登记人"), "typist"),
            Column(gettext_lazy("登记时间"), _build_typing_cell),
        ]
    return columns


def _disclose(entries: Sequence[Entry]) -> Disclosure:
    uuids = [person.uuid for person in _load_people(entries).values()]
    return Disclosure(uuids, "address", gettext_noop("导出居民名单"))


def build_resident_listing(
    title: str, balance: Balance, terms: Sequence[Term], viewer: Viewer, now: datetime
) -> Listing:
    """Build the list of the residents in some figures, by day and door."""
    get_door_order = cache(build_natural_sort_key)
    entries = [entry for term in terms for entry in balance.entries[term]]
    entries.sort(
        key=lambda entry: (entry.step.day if entry.step else date.min, get_door_order(entry.path), entry.person)
    )
    return Listing(
        title=title,
        rows=entries,
        columns=_list_columns(viewer, terms),
        prepare=partial(_build_rows, balance=balance, viewer=viewer, now=now),
        export=Export(_disclose),
    )
