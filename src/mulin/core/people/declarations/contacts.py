"""The contact record in permissions, a resident's history, the work summary, data copies, merges and retention."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import history, profile
from mulin.core.people.changes import contacts
from mulin.core.people.changes.contacts import CALL_SOURCE, CONTACT_PERMISSION, MADE, Channel
from mulin.core.people.data_sections import DataSection
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import ContactRecord, Person, TimeAway
from mulin.core.people.past.erased_counts import keep_past_figures, register_count_source
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DormantLink, Link, PersonalModel, Retention
from mulin.core.people.queries import contact_counts
from mulin.core.people.queries.absences import describe_absence
from mulin.core.publications import results
from mulin.core.publications.results import MIN_CARE_FIGURE, Heading, Result, ResultScope, build_total
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.day_corrections import mark_late_entry

ONE_YEAR = 366
TEN_YEARS = 3653
CONTACTS = DataSection("contacts", gettext_lazy("走访记录"), rank=57)


class ContactRecordPolicy:
    """Access to contact records: the care workers of the resident's place, and a private one only for its author.

    With the purpose `made`, those of the place where the contact was made see it too.
    """

    def visible(self, rows: QuerySet[ContactRecord], viewer: Viewer, purpose: str) -> QuerySet[ContactRecord]:
        in_scope = viewer.build_scope_filter(CONTACT_PERMISSION, "person__place_path")
        if purpose == MADE:
            in_scope |= viewer.build_scope_filter(CONTACT_PERMISSION, "place__path")
        return rows.filter(in_scope, Q(private=False) | Q(actor=viewer.ref))

    def may(self, viewer: Viewer, verb: str, row: ContactRecord) -> bool:
        """Allow reading whatever `visible` returns; the actions check everything else."""
        return verb == "read" and self.visible(ContactRecord.objects.filter(pk=row.pk), viewer, verb).exists()


def _select_workers_contacts(person: Person) -> QuerySet[ContactRecord]:
    """Return a person's contacts without helpers' visits and private notes, which are listed elsewhere."""
    return ContactRecord.objects.filter(person=person, private=False).exclude(channel=Channel.HELPER)


def _list_contact_history(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    records = list(gate.filter_visible(_select_workers_contacts(person), viewer, "list").order_by("-at", "-pk")[:limit])
    names = get_actor_names({record.actor for record in records})
    for record in records:
        url = reverse("people:undo_call", args=[record.uuid]) if record.source == CALL_SOURCE else ""
        if record.source == "diary" and record.actor == viewer.ref:
            url = reverse("diary:entry", args=[record.source_uuid])
        yield HistoryItem(
            at=record.at,
            what=record.get_channel_display(),
            text=mark_late_entry(record.finding_text, record.at, record.recorded_at),
            stands=names.get(record.actor, ""),  # the item's status line shows who made the contact
            url=url,
            icon="phone" if record.channel == Channel.CALL else "door-open",
        )


def _list_returns_home(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    absences = gate.filter_visible(TimeAway.objects.filter(person=person).exclude(ended_at=None), viewer, "list")
    for absence in absences.order_by("-ended_at", "-pk")[:limit]:
        if absence.ended_at:
            text = mark_late_entry("", absence.ended_at, absence.end_recorded_at)
            yield HistoryItem(at=absence.ended_at, what=_("已回家"), text=text, icon="house")


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public:
        return

    visit_count = contact_counts.count_contacts(contact_counts.VISITS, scope).total()
    call_count = contact_counts.count_contacts(contact_counts.CALLS, scope).total()

    opening = "" if scope.own_work else "社区工作人员"
    clauses = [(visit_count, "入户走访{}户次"), (call_count, "电话联系{}人次")]
    sentences = join_counted_clauses(*clauses, opening=opening)
    material = join_counted_clauses(
        *((count, text) for count, text in clauses if count >= MIN_CARE_FIGURE), opening=opening
    )
    total = build_total("contacts", Heading.SERVICES, sentences, "走访记录", reverse("people:list"))
    yield replace(total, material="".join(material))


@CONTACTS.declare
class ContactRecordData(PersonalModel[ContactRecord]):
    model = ContactRecord
    links = (Link("person", "it says who looked after her"),)
    uuid_fields = ("actor",)
    retention = (
        Retention(
            "people.contacts",
            gettext_lazy("走访记录"),
            TEN_YEARS,
            gettext_lazy("本地设定为两届居委会任期（个人信息保护法第十九条要求尽量缩短）"),
            since="at",
        ),
    )

    def select(self, person: Person) -> QuerySet[ContactRecord]:
        return _select_workers_contacts(person)

    def describe(self, rows: QuerySet[ContactRecord], person: Person) -> Iterator[PersonalDataRow]:
        for record in rows.order_by("at", "pk"):
            yield PersonalDataRow(record.at, record.get_channel_display(), record.finding_text, _("走访记录"))

    def remove(self, rows: QuerySet[ContactRecord], by: Viewer, now: datetime) -> None:
        with keep_past_figures(rows.values_list("person", flat=True), only="contacts"):
            rows.delete()

    def erase(self, rows: QuerySet[ContactRecord], person: Person, by: Viewer, now: datetime) -> None:
        """Delete all contacts with a person, listed here or not, and take them out of those made as a helper."""
        ContactRecord.objects.filter(person=person).delete()
        ContactRecord.objects.filter(actor=str(person.uuid)).update(actor="")


@CONTACTS.declare
class TimeAwayData(PersonalModel[TimeAway]):
    model = TimeAway
    links = (DormantLink("person", "it is shown only for current residents"),)
    retention = (
        Retention(
            "people.absences",
            gettext_lazy("外出和住院登记"),
            ONE_YEAR,
            gettext_lazy("处理目的实现后不再保存（个人信息保护法第十九条），具体天数由本地设定"),
            since="ends_on",
        ),
    )

    def describe(self, rows: QuerySet[TimeAway], person: Person) -> Iterator[PersonalDataRow]:
        for absence in rows:
            text = describe_absence(absence, absence.recorded_at)
            yield PersonalDataRow(absence.recorded_at, _("不在家"), text, _("外出和住院登记"))


def register_contact_record() -> None:
    """Register the contact record with everything in core that reads it."""
    gate.register(ContactRecord, ContactRecordPolicy())
    gate.register(TimeAway, gate.PermissionPolicy(CONTACT_PERMISSION, "person__place_path"))
    profile.register_visit_source(
        "contacts",
        contacts.find_last_visits,
        verb=CONTACT_PERMISSION,
        since=contacts.build_visited_filter,  # builds the `Q` for "visited since a given time"
    )
    history.register("contacts", _list_contact_history, history.Topic.VISITS)
    history.register("returns", _list_returns_home, history.Topic.VISITS)
    results.register("contacts", _list_results)
    register_count_source("contacts", contact_counts.prepare_contact_count)
