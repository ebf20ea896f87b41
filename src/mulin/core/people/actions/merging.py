"""Actions that merge two records of one person and undo such a merge.

The register entry holds both references and no names.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from datetime import date, datetime

from django.db import transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.events import PeopleMoved, PersonLeft, PersonStayed, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import facts, journal, merging, search
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import is_second_head, step_down_as_second_head
from mulin.core.people.entry_text import LIST_KIND, LIST_TITLE
from mulin.core.people.merging import MergeContext
from mulin.core.people.models import Change, Departure, Different, Edit, Merge, Person
from mulin.core.people.past.roll import list_dated_changes
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import Refusal, require

HOME = "home"
_WHEREABOUTS = (Change.PLACE, Change.HOUSEHOLD, Change.RETURN)


def get_selectable_fields() -> dict[str, tuple[str, ...]]:
    """Return the values that a merge can take from either record, each with its columns."""
    return {
        "name": ("name", "name_key"),
        HOME: ("place", "place_path", "household", "left_on", "left_noted_at", "left_day_unknown"),
        "phone": ("phone",),
        "birth_year": ("birth_year", "birth_date"),
        **{column: (column,) for column in facts.list_detail_columns() if column != "birth_date"},
    }


@contextmanager
def _open_community_register_writer(person: Person, by: Viewer, now: datetime) -> Iterator[PlaceEntryWriter]:
    path = get_community_path(person.place_path) or person.place_path
    with write_place_register_entries(path, kind=LIST_KIND, title=LIST_TITLE, by=by, now=now) as writer:
        yield writer


def _lock_both_people(first: Person, second: Person, by: Viewer) -> tuple[Person, Person]:
    """Lock and reload two people; raise 404 if either is gone or the actor may not edit them."""
    # Locked in primary key order, so that two concurrent merges cannot deadlock.
    people = Person.records.select_for_update().select_related(None).filter(pk__in=[first.pk, second.pk]).order_by("pk")
    people_by_id = {person.pk: person for person in people}
    if first.pk not in people_by_id or second.pk not in people_by_id:
        raise Http404

    for person in people_by_id.values():
        require_permission_at(by, "people.edit", person.place_path)
    return people_by_id[first.pk], people_by_id[second.pk]


def _store_merge(context: MergeContext, taken: Collection[str], *, two_homes: bool) -> None:
    """Move the other record's rows and values to the kept one, and store the steps that undo this."""
    merging.apply_merge_rules(context)
    _copy_values_to_kept_record(context, taken)
    context.update_rows(Person.records.filter(pk=context.other.pk), merged_into=context.kept)
    if is_second_head(Person.records.get(pk=context.kept.pk)):
        context.update_rows(Person.records.filter(pk=context.kept.pk), relation="")
    Merge.objects.create(
        other=context.other,
        kept=context.kept,
        # The integrity checks read this. It is False only on the merges of older versions, which could leave a person
        # with two of a row that may exist only once.
        one_of_each=True,
        made_at=context.now,
        made_by=context.by.ref,
        steps=context.dump_undo_steps(),
        two_homes=two_homes,
    )


def _merge_and_settle_residence(context: MergeContext, taken: Collection[str], *, two_homes: bool) -> None:
    """Store a merge, and make the merged person either live here or have left.

    A record's `left_on` is None while the person lives here, and the two records may disagree. The one whose home is
    chosen decides. A departure ends things in other apps, so those have to follow the decision.
    """
    kept_record = context.kept
    other = context.other
    either_lived_here = kept_record.left_on is None or other.left_on is None
    record_with_home = other if HOME in taken else kept_record
    household_ids = {person.household_id for person in (kept_record, other) if not has_departed(person)}
    were_in_one_household = kept_record.household_id == other.household_id

    # The person lives here, so a departure on either record is treated as over.
    if record_with_home.left_on is None:
        departures.record_return_of_departed_people((kept_record, other), by=context.by, now=context.now)

    _store_merge(context, taken, two_homes=two_homes)
    kept_record.refresh_from_db()

    # The person has left, so whatever was still running for a record that lived here ends now.
    if kept_record.left_on and either_lived_here:
        _apply_person_departure(kept_record, departures.has_died(kept_record), context.by, context.now)

    # Only the household that has lost a record is reviewed; with two homes, none has.
    if not were_in_one_household:
        household_ids.discard(kept_record.household_id)
    if not two_homes:
        reviews.review_households(household_ids, context.now)


def merge_people(
    *,
    keep: Person,
    other: Person,
    by: Viewer,
    now: datetime,
    taken: Collection[str] = (),
    two_homes: bool = False,
) -> Person:
    """Merge two records of the same person and return the record that is kept.

    `taken` lists the keys of `get_selectable_fields` whose values come from the other record. Values that the kept
    record lacks are always taken from the other. With `two_homes` the person lives at both addresses.
    When a resident and a guest are merged, the resident's record is kept.
    """
    if keep.guest and not other.guest:
        # The caller chose values from `other`. That record is now the kept one, so there is nothing left to take.
        keep, other = other, keep
        taken = ()
    if other.guest:  # a guest's record gives the person no home
        taken = [name for name in taken if name != HOME]
        two_homes = False
    require(keep.pk != other.pk, _("不能与同一份档案合并。"))

    with (
        _open_community_register_writer(keep, by, now) as writer,
        journal.record_edit(Edit.Source.MERGE, by=by, now=now) as edit,
    ):
        kept_person, absorbed = _lock_both_people(keep, other, by)
        edit.watch([kept_person.pk])
        if kept_person.merged_into_id or absorbed.merged_into_id:
            raise Refusal(_("其中一份档案已与其他档案合并，请刷新页面。"))
        # The kept record would decide, and so end a death or backdate it without a word.
        if absorbed.guest and absorbed.died and not kept_person.died:
            raise Refusal(_("该来宾已登记去世，另一份档案没有。请先补登去世，或撤销有误的登记，再合并。"))

        if not two_homes:
            _join_pasts(kept_person, absorbed, taken)
        _merge_and_settle_residence(MergeContext(kept_person, absorbed, by, now), taken, two_homes=two_homes)

        search.index_person(kept_person)
        search.remove_person_from_index(absorbed)
        publish_event(PeopleMoved((str(kept_person.uuid),), now))
        writer.add_entry("people.merged", kept=str(kept_person.uuid), other=str(absorbed.uuid))
    return kept_person


def _join_pasts(kept: Person, absorbed: Person, taken: Collection[str]) -> None:
    """Give somebody who was registered anew one past: the earlier record's until the later one's first day."""
    later, earlier = (absorbed, kept) if HOME in taken else (kept, absorbed)
    moved_on = _get_first_known_day(later)
    if earlier.guest or moved_on <= _get_first_known_day(earlier):
        return

    # An earlier record that was still being moved about after that day does not say where she came from.
    if list_dated_changes(Change.PLACE).filter(person=earlier, on__gt=moved_on).exists():
        return

    edit = journal.get_open_edit()
    own_days = Q(on__lte=moved_on) if absorbed == earlier else Q(on__gt=moved_on)
    edit.copy_changes_of_merged_record(kept.pk, list_dated_changes(*_WHEREABOUTS).filter(own_days, person=absorbed))

    # A death on the earlier record was a mistake, so there was no absence.
    if earlier.left_on and earlier.left_on < moved_on and not departures.has_died(earlier):
        edit.note_absence_between_records(kept.pk, earlier, later)
    if earlier.place_id != later.place_id:
        edit.note_move_between_records(kept.pk, earlier, later)


def _copy_values_to_kept_record(context: MergeContext, taken: Collection[str]) -> None:
    """Give the kept record the values that were chosen from the other one, and those that it lacks."""
    kept_person = context.kept
    absorbed = context.other
    kept_row = Person.records.filter(pk=kept_person.pk)
    for name, fields in get_selectable_fields().items():
        fills_gap = name != HOME and not getattr(kept_person, name) and getattr(absorbed, name)
        if name in taken or fills_gap:
            context.update_rows(kept_row, **{field: getattr(absorbed, field) for field in fields})

    # A full date is more exact than the same year alone.
    only_one_has_full_date = bool(kept_person.birth_date) != bool(absorbed.birth_date)
    if kept_person.birth_year == absorbed.birth_year and only_one_has_full_date:
        context.update_rows(kept_row, birth_date=kept_person.birth_date or absorbed.birth_date)

    if not absorbed.guest and _get_first_known_day(absorbed) < _get_first_known_day(kept_person):
        context.update_rows(kept_row, arrival=absorbed.arrival, arrived_on=absorbed.arrived_on)
    if not absorbed.guest and absorbed.added_at < kept_person.added_at:
        context.update_rows(kept_row, added_at=absorbed.added_at)

    if not kept_person.source_key and absorbed.source_key:
        context.update_rows(kept_row, source_key=absorbed.source_key, source_list=absorbed.source_list)


def _get_first_known_day(person: Person) -> date:
    return person.arrived_on or to_local_date(person.added_at)


def _apply_person_departure(person: Person, died: bool, by: Viewer, now: datetime) -> None:  # noqa: FBT001
    departures.run_departure_handlers(person, died=died, by=by, now=now)
    publish_event(PersonLeft(str(person.uuid), now))


def _reassign_departures_after_unmerge(context: MergeContext, since: datetime) -> None:
    """After an unmerge, restore what a departure ended for the person who stays, and end it for one who left.

    A `Departure` row records what was ended when a person left. One noted since the merge is on the kept record, but
    ended things that belonged to both. It is therefore undone as a whole. Each separated record's own `left_on` then
    says whether that person has left, in which case the departure is applied anew to that record alone.
    """
    later_departures = Departure.objects.filter(person=context.kept, noted_at__gte=since)
    # Undoing the departures deletes their rows, so these two are read first.
    noted_times = sorted(set(later_departures.values_list("noted_at", flat=True)))
    kept_died = later_departures.filter(died=True).exists()

    warnings = departures.undo_departures(later_departures, by=context.by, now=context.now)
    context.said += warnings  # for the worker: what could not be restored

    for person in (context.kept, context.other):
        if person.left_on:
            is_death = (kept_died and person == context.kept) or departures.has_died(person)
            _apply_person_departure(person, is_death, context.by, context.now)
        else:
            # The event names a departure by the time when it was noted, so there is one for each departure.
            for noted_at in noted_times:
                publish_event(PersonStayed(str(person.uuid), noted_at, context.now))


def unmerge_people(*, merge: Merge, by: Viewer, now: datetime, report: Callable[[str], object] | None = None) -> Person:
    """Undo a merge, giving each record back its own data, and return the restored record.

    Data added since the merge stays with the kept record. `report` is called with a sentence for each
    thing that could not be restored.
    """
    with (
        _open_community_register_writer(merge.kept, by, now) as writer,
        journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit,
    ):
        kept_person, absorbed = _lock_both_people(merge.kept, merge.other, by)
        edit.watch([kept_person.pk])
        current_merge = Merge.objects.filter(pk=merge.pk).first()
        if current_merge is None:
            raise Http404
        if find_undoable_merge(kept_person) != current_merge:
            raise Refusal(_("该档案后来又合并过其他档案，请先撤销最近一次合并。"))

        context = MergeContext(kept_person, absorbed, by, now, since=current_merge.made_at)
        # An app's rules have two hooks: `apart` undoes what the stored steps cannot, and `parted` runs last.
        for rules in merging.list_merge_rules():
            if rules.apart is not None:
                rules.apart(context)
        merging.undo_stored_steps(current_merge.steps)
        moves = list_dated_changes(*_WHEREABOUTS).filter(person=kept_person)
        edit.note_undone(moves.filter(edit__source=Edit.Source.MERGE, edit__at=current_merge.made_at))
        current_merge.delete()

        edit.watch([absorbed.pk])
        for person in (absorbed, kept_person):
            person.refresh_from_db()
            step_down_as_second_head(person)  # the household may have got another since the merge
            search.index_person(person)
        _reassign_departures_after_unmerge(context, current_merge.made_at)
        reviews.review_households_of_newcomers([kept_person.household_id, absorbed.household_id], now)
        for rules in merging.list_merge_rules():
            if rules.parted is not None:
                rules.parted(context)

        publish_event(PeopleMoved((str(kept_person.uuid), str(absorbed.uuid)), now))
        writer.add_entry("people.parted", kept=str(kept_person.uuid), other=str(absorbed.uuid))

    if report is not None:
        for sentence in dict.fromkeys(context.said):
            report(sentence)
    return absorbed


def remove_second_home(*, merge: Merge, by: Viewer, now: datetime) -> None:
    """Remove the second address that a merge gave a person."""
    current = merge.other.merged_into or merge.kept  # the record that was kept may have been merged since
    require_permission_at(by, "people.edit", current.place_path)
    Merge.objects.filter(pk=merge.pk).update(two_homes=False)


def find_undoable_merge(person: Person) -> Merge | None:
    """Return the last merge into this record, or None if there is none or the record is itself merged."""
    if person.merged_into_id:
        return None
    return Merge.objects.filter(kept=person).order_by("-pk").first()


def record_not_duplicates(*, one: Person, other: Person, by: Viewer, now: datetime) -> None:
    """Record that two similar records are different people."""
    require(one.pk != other.pk, _("不能与同一份档案合并。"))
    with transaction.atomic():
        _lock_both_people(one, other, by)
        first, last = sorted([one.pk, other.pk])
        Different.objects.get_or_create(one_id=first, other_id=last, defaults={"said_at": now, "said_by": by.ref})
