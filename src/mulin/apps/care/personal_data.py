"""Care's models about a person: needs, helpers, pairs, visits and contacts."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care import erased_visits, merging
from mulin.apps.care.actions import notices, portraits
from mulin.apps.care.actions.care_thread import KIND
from mulin.apps.care.actions.contact_notices import format_request_reference
from mulin.apps.care.actions.contacts import delete_contact_photo
from mulin.apps.care.erased_pairs import prepare_pair_count
from mulin.apps.care.models import (
    OPEN,
    Ask,
    Assessment,
    Ban,
    Contact,
    Emergency,
    FollowUp,
    Helper,
    Pair,
    Visit,
    VisitReport,
)
from mulin.apps.care.retention import LEGAL_BASIS, TWO_YEARS
from mulin.apps.care.rules.codes import NEEDS, TIPS, list_code_labels
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.notifications.private_notices import delete_notifications_about
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.past.erased_counts import keep_counts, keep_past_figures
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import (
    ALL_ROWS,
    DepartureHooks,
    DormantLink,
    EndingLink,
    Link,
    PersonalModel,
    Retention,
)
from mulin.core.places.queries import build_village_filter, get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.retention import compute_retention_cutoff
from mulin.core.records.retention_laws import VILLAGES_EXEMPT
from mulin.core.records.sealed_texts import redact_sealed_texts

YEAR = 366
THIRTY_YEARS = 10_958
_WELFARE_BASIS = gettext_lazy("帮困救助材料保存三十年（村级档案管理办法附表）")
CARE = DataSection("care", gettext_lazy("帮扶"), rank=54)


def _build_ended_before_filter(cutoff: datetime) -> Q:
    return Q(ended_at__lt=cutoff) | Q(person__left_on__lt=to_local_date(cutoff))


def _select_expired_assessments(now: datetime, days: int) -> QuerySet[Assessment]:
    # Villages must keep welfare records for thirty years, whatever period is configured.
    village_cutoff = compute_retention_cutoff(now, THIRTY_YEARS)
    may_be_deleted = ~build_village_filter("person__place_path") | _build_ended_before_filter(village_cutoff)
    has_expired = _build_ended_before_filter(compute_retention_cutoff(now, days))
    return Assessment.objects.filter(has_expired, may_be_deleted).order_by("pk")


@CARE.declare
class AssessmentData(PersonalModel[Assessment]):
    model = Assessment
    links = (DormantLink("person", "nobody is matched to her and no review falls due"),)
    holds_record_when = ALL_ROWS
    retention = (
        Retention(
            "care.assessments",
            gettext_lazy("历史帮扶评估"),
            THIRTY_YEARS,
            _WELFARE_BASIS,
            due=_select_expired_assessments,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )
    on_merge = MergeRules(settle=merging.keep_latest_assessment)

    def describe(self, rows: QuerySet[Assessment], person: Person) -> Iterator[PersonalDataRow]:
        for assessment in rows:
            labels = [*list_code_labels(assessment.needs, NEEDS), *list_code_labels(assessment.tips, TIPS)]
            words = _("、").join(map(str, labels))
            text = "：".join(filter(None, (assessment.risk_label, words)))
            yield PersonalDataRow(assessment.known_assessed_on, _("帮扶需求"), text, _("帮扶"))


@CARE.declare
class HelperData(PersonalModel[Helper]):
    model = Helper
    links = (DormantLink("person", "her pairs end, and their households wait for another helper"),)

    def describe(self, rows: QuerySet[Helper], person: Person) -> Iterator[PersonalDataRow]:
        for helper in rows:
            yield PersonalDataRow(helper.added_at, _("担任帮扶人"), helper.get_kind_display(), _("帮扶"))

    def remove(self, rows: QuerySet[Helper], by: Viewer, now: datetime) -> None:
        for helper in rows.select_related("photo", "person"):
            portraits.delete_portrait(row=helper, by=SYSTEM, now=now)
        rows.delete()


def _select_open_pairs(_now: datetime) -> QuerySet[Pair]:
    return Pair.objects.filter(state__in=OPEN)


def _describe_roles_ended_by_departure(person: Person, now: datetime) -> Iterator[str]:
    """Yield how many households a person helps; being helped is shown only on pages that log the access."""
    if pair_count := _select_open_pairs(now).filter(helper__person=person).count():
        yield _("担任帮扶人：%(n)s 户") % {"n": pair_count}


def _select_expired_pairs(now: datetime, days: int) -> QuerySet[Pair]:
    ended_pairs = Pair.objects.filter(state=Pair.State.ENDED, ended_at__lt=compute_retention_cutoff(now, days))
    # Villages must keep welfare records for thirty years, whatever period is configured.
    village_cutoff = compute_retention_cutoff(now, THIRTY_YEARS)
    return ended_pairs.exclude(build_village_filter("person__place_path"), ended_at__gte=village_cutoff).order_by("pk")


def _describe_pair_for_person(pair: Pair, person: Person) -> tuple[str, str]:
    """Return the label and the text of a pair, as one of its sides sees it."""
    state = pair.get_state_display()
    if pair.helper.person_id != person.pk:
        return _("我的帮扶人"), f"{pair.helper.person.name} {state}"

    # A helper is shown the resident's name only while the pair is active.
    name_prefix = f"{pair.person.name} " if pair.state == Pair.State.ACTIVE else ""
    return _("我帮扶的人"), f"{name_prefix}{state}"


@CARE.declare
class PairData(PersonalModel[Pair]):
    model = Pair
    links = (
        EndingLink(
            "person", "her helper is told, and visits are cancelled", running=_select_open_pairs, once=("helper",)
        ),
    )
    about = ("person", "helper__person")
    holds_record_when = ALL_ROWS
    retention = (
        Retention(
            "care.pairs",
            gettext_lazy("已结束的结对和走访"),
            THIRTY_YEARS,
            _WELFARE_BASIS,
            due=_select_expired_pairs,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )
    on_merge = MergeRules(
        settle=merging.merge_care_records,
        parted=merging.update_contacts_after_unmerge,
        figures=merging.list_merge_preview_counts,
    )
    # `actions/pair_ending.py` ends and restores the pairs.
    on_departure = DepartureHooks("care", preview=_describe_roles_ended_by_departure)

    def describe(self, rows: QuerySet[Pair], person: Person) -> Iterator[PersonalDataRow]:
        for pair in rows.select_related("person", "helper__person"):
            label, text = _describe_pair_for_person(pair, person)
            began_at = None if pair.start_precision else pair.began_at
            yield PersonalDataRow(began_at if pair.is_entered else pair.made_at, label, text, _("帮扶"))

    def select_notices(self, rows: QuerySet[Pair]) -> QuerySet[Notification]:
        return Notification.objects.filter(about__in=list(map(notices.build_notice_reference, rows)))

    def remove(self, rows: QuerySet[Pair], by: Viewer, now: datetime) -> None:
        with keep_past_figures(rows.values_list("person", flat=True), only=erased_visits.SOURCE):
            rows.delete()

    def erase(self, rows: QuerySet[Pair], person: Person, by: Viewer, now: datetime) -> None:
        for pair in rows.filter(state=Pair.State.ACTIVE):
            notices.notify_partner_erased(pair, person.pk, now)

        with keep_counts([prepare_pair_count(rows, to_local_date(now))]):
            rows.delete()


@CARE.declare
class VisitData(PersonalModel[Visit]):
    model = Visit
    about = ("pair__person", "pair__helper__person")
    uuid_fields = ("began_by", "recorder", "confirmer")

    def describe(self, rows: QuerySet[Visit], person: Person) -> Iterator[PersonalDataRow]:
        for visit in rows:
            text = f"{visit.get_service_display()} · {visit.get_state_display()}"
            yield PersonalDataRow(visit.starts_at, _("走访"), text, _("帮扶"))

    def select_notices(self, rows: QuerySet[Visit]) -> QuerySet[Notification]:
        return Notification.objects.filter(about__in=list(map(notices.build_notice_reference, rows)))

    def erase(self, rows: QuerySet[Visit], person: Person, by: Viewer, now: datetime) -> None:
        """Do nothing, as the visits go with their pairs."""


@CARE.declare
class VisitReportData(PersonalModel[VisitReport]):
    model = VisitReport
    about = ("visit__pair__person", "visit__pair__helper__person")
    uuid_fields = ("sender",)
    retention = (
        Retention("care.reports", gettext_lazy("帮扶人反映的文字和录音"), TWO_YEARS, LEGAL_BASIS, since="sent_at"),
    )

    def describe(self, rows: QuerySet[VisitReport], person: Person) -> Iterator[PersonalDataRow]:
        for report in rows.defer("sound"):
            recording_label = _("录音") if report.content_type else ""
            withdrawn_label = _("已撤回") if report.withdrawn_at else ""
            parts = (report.get_outcome_display(), report.words, recording_label, withdrawn_label)
            yield PersonalDataRow(report.sent_at, _("帮扶人反映"), " · ".join(filter(None, parts)), _("帮扶"))


@CARE.declare
class FollowUpData(PersonalModel[FollowUp]):
    model = FollowUp
    about = ("pair__person", "contact__person")

    def describe(self, rows: QuerySet[FollowUp], person: Person) -> Iterator[PersonalDataRow]:
        for follow_up in rows:
            yield PersonalDataRow(
                follow_up.raised_at, follow_up.get_kind_display(), follow_up.get_result_display(), _("帮扶")
            )


@CARE.declare
class BanData(PersonalModel[Ban]):
    model = Ban
    links = (Link("person", "it holds again if she returns"),)
    about = ("person", "helper__person")

    def describe(self, rows: QuerySet[Ban], person: Person) -> Iterator[PersonalDataRow]:
        for ban in rows:
            yield PersonalDataRow(ban.set_at, _("结对回避"), _("理由保密"), _("帮扶"))

    def remove(self, rows: QuerySet[Ban], by: Viewer, now: datetime) -> None:
        threads = {thread.place_path: thread for thread in Thread.objects.filter(kind=KIND)}
        bans = rows.select_related("reason", "person")
        reasons = [(threads[get_community_path(ban.person.place_path)], ban.reason) for ban in bans]
        redact_sealed_texts(reasons, by=by, now=now)
        rows.delete()


@CARE.declare
class AskData(PersonalModel[Ask]):
    model = Ask
    links = (DormantLink("person", "it leaves the list of those who wait for an answer"),)
    retention = (Retention("care.asks", gettext_lazy("回电申请记录"), YEAR, LEGAL_BASIS, since="asked_at"),)

    def describe(self, rows: QuerySet[Ask], person: Person) -> Iterator[PersonalDataRow]:
        for ask in rows.select_related("contact"):
            yield PersonalDataRow(ask.asked_at, _("回电申请"), ask.contact.name, _("帮扶"))

    def remove(self, rows: QuerySet[Ask], by: Viewer, now: datetime) -> None:
        delete_notifications_about([format_request_reference(ask) for ask in rows])  # they may name her
        rows.delete()


@CARE.declare
class EmergencyData(PersonalModel[Emergency]):
    model = Emergency
    links = (Link("person", "the look at her details must still be reviewed"),)
    retention = (Retention("care.emergencies", gettext_lazy("紧急调阅记录"), YEAR, LEGAL_BASIS, since="opened_at"),)

    def describe(self, rows: QuerySet[Emergency], person: Person) -> Iterator[PersonalDataRow]:
        for emergency in rows:
            yield PersonalDataRow(emergency.opened_at, _("紧急查看"), emergency.get_reason_display(), _("帮扶"))


@CARE.declare
class ContactData(PersonalModel[Contact]):
    model = Contact

    def select(self, person: Person) -> QuerySet[Contact]:
        """Return a person's contact rows, matched by phone number because a contact has no link to a person."""
        return Contact.objects.filter(phone=person.phone) if person.phone else Contact.objects.none()

    def describe(self, rows: QuerySet[Contact], person: Person) -> Iterator[PersonalDataRow]:
        for contact in rows:
            text = f"{contact.name} {contact.get_role_display()}"
            yield PersonalDataRow(contact.starts_on, _("有事找谁"), text, contact.place_path)

    def remove(self, rows: QuerySet[Contact], by: Viewer, now: datetime) -> None:
        for contact in rows.select_related("photo"):
            delete_contact_photo(contact=contact, by=SYSTEM, now=now)
        rows.delete()
