"""The time bank's models about a person; the ledger itself holds references, never names."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank import life_events, merging
from mulin.apps.timebank.actions import helping, notices
from mulin.apps.timebank.models import Application, Help, Holder, Posting, Signature, Skill
from mulin.apps.timebank.queries.statement import EFFECTIVE_PHASES, build_card_statement
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, DormantLink, EndingLink, Link, PersonalModel, Retention
from mulin.core.records.retention import compute_retention_cutoff

State = Help.State
LEDGER_KEPT_REASON = gettext_lazy("账本只记账号，不记姓名；改动任何一笔都会影响全部账目的核对")
# The states of help that is still in progress. GIVEN help waits for confirmation, and CONFIRMED help for a review.
WAITING = (State.ASKED, State.OFFERED, State.PLANNED, State.GIVEN, State.CONFIRMED)
HALF_A_YEAR = 184  # days
_GROUND = gettext_lazy("服务完成后不再需要保存（个人信息保护法第十九条），具体天数由本地设定")
TIMEBANK = DataSection("timebank", gettext_lazy("爱心储蓄卡"), rank=55)


@TIMEBANK.declare
class HolderData(PersonalModel[Holder]):
    model = Holder
    links = (DormantLink("person", "the card cannot be used, and settling its hours is a task"),)
    includes = ("timebank.LostCard",)
    on_merge = MergeRules(
        settle=merging.merge_timebank_cards,
        apart=merging.undo_timebank_card_merge,
        figures=merging.list_merge_preview_counts,
    )

    def describe(self, rows: QuerySet[Holder], person: Person) -> Iterator[PersonalDataRow]:
        for holder in rows:
            yield PersonalDataRow(holder.opened_at, _("爱心储蓄卡"), str(holder.number), holder.place_path)
            for lost_card in holder.lost.order_by("pk"):
                yield PersonalDataRow(lost_card.reported_at, _("已挂失的卡"), str(lost_card.number), holder.place_path)

            for line in build_card_statement(holder.account).lines:
                text = f"{line.what} {format_minutes(line.minutes)}"
                yield PersonalDataRow(line.at, _("账本"), text, str(holder.account), stays=str(LEDGER_KEPT_REASON))

    def list_outcomes(self, person: Person, today: date) -> Iterator[ErasureOutcome]:
        """Yield the card, which is deleted, and its rows in the ledger, which stay."""
        yield from super().list_outcomes(person, today)
        accounts = self.select(person).values("account")
        postings = Posting.objects.filter(Q(src__in=accounts) | Q(dst__in=accounts), phase__in=EFFECTIVE_PHASES)
        yield ErasureOutcome(postings, str(LEDGER_KEPT_REASON))


@TIMEBANK.declare
class SignatureData(PersonalModel[Signature]):
    model = Signature
    about = ("signer__person",)
    blanked = {"signer": None}

    def describe(self, rows: QuerySet[Signature], person: Person) -> Iterator[PersonalDataRow]:
        for signature in rows.select_related("clearing", "place"):
            text = signature.objection or _("已签字")
            yield PersonalDataRow(signature.clearing.drawn_at, _("社区间结算单"), text, signature.place.path)


@TIMEBANK.declare
class ApplicationData(PersonalModel[Application]):
    model = Application
    links = (
        Link("person", "a worker decides it; closing her card is withdrawn after a mistake"),
        Link("to", "it cannot be granted while she is gone"),
    )
    about = ("person",)
    retention = (
        Retention(
            "timebank.applications",
            gettext_lazy("储蓄卡申请（申请公益时长、转赠亲属等）"),
            HALF_A_YEAR,
            _GROUND,
            since="decided_at",
        ),
    )

    def describe(self, rows: QuerySet[Application], person: Person) -> Iterator[PersonalDataRow]:
        for application in rows:
            duration = format_minutes(application.minutes)
            text = f"{application.get_kind_display()} {duration} {application.get_state_display()} {application.words}"
            yield PersonalDataRow(application.asked_at, _("储蓄卡申请"), text.strip(), application.place_path)


@TIMEBANK.declare
class SkillData(PersonalModel[Skill]):
    model = Skill
    links = (DormantLink("person", "it is not offered"),)

    def describe(self, rows: QuerySet[Skill], person: Person) -> Iterator[PersonalDataRow]:
        for skill in rows:
            yield PersonalDataRow(skill.agreed_at, _("邻里技能"), f"{skill.called} {skill.words}", person.place_path)


def _select_help_with_expired_text(now: datetime, days: int) -> QuerySet[Help]:
    return (
        Help.objects.filter(decided_at__lt=compute_retention_cutoff(now, days), objected_at=None)
        .exclude(words="", objection_words="")
        .order_by("pk")
    )


def _erase_help_record_texts(rows: Sequence[Help], now: datetime) -> int:
    return Help.objects.filter(pk__in=[help_session.pk for help_session in rows]).update(words="", objection_words="")


def _call_off_help_of_erased_person(help_session: Help, person: Person, by: Viewer, now: datetime) -> None:
    """Cancel planned help in which a person who is being erased takes part, and save it without that person."""
    erased_side = "helper" if help_session.helper_id == person.pk else "served"
    # Remove the erased side first, so that the notices of the cancellation neither reach nor name that person.
    setattr(help_session, erased_side, None)

    # `requested` means that the recipient asked for the help. If only the helper is erased, the request waits for
    # another helper, and keeps its `words`, which the recipient wrote.
    is_request_of_other_side = erased_side == "helper" and help_session.requested
    if not is_request_of_other_side:
        help_session.words = ""
    help_session.insurance = ""

    # This saves the row. It reopens the request if that is `still_wanted` and has a recipient, and otherwise drops it.
    helping.call_off_help(help_session, still_wanted=help_session.requested, by=by, now=now)


@TIMEBANK.declare
class HelpData(PersonalModel[Help]):
    model = Help
    links = (
        EndingLink(
            "helper",
            "the other side is told, and a request waits for another helper",
            running=life_events.select_upcoming_help,
            open_to_guests=True,
        ),
        EndingLink("served", "her helper is told", running=life_events.select_upcoming_help, open_to_guests=True),
    )
    uuid_fields = ("arranger", "recorder", "confirmer", "approver")
    blanked = {"work": "", "words": "", "objection_words": "", "objected_at": None, "answer": "", "late_why": ""}
    retention = (
        Retention(
            "timebank.words",
            gettext_lazy("求助时填写的说明"),
            HALF_A_YEAR,
            _GROUND,
            due=_select_help_with_expired_text,
            remove=_erase_help_record_texts,
        ),
    )
    on_departure = DepartureHooks(
        "timebank",
        end=life_events.save_appointments_for_undo,
        undo=life_events.restore_help_appointments,
        preview=life_events.preview_help_lost_on_departure,
    )

    def describe(self, rows: QuerySet[Help], person: Person) -> Iterator[PersonalDataRow]:
        for help_session in rows:
            is_helper = help_session.helper_id == person.pk
            side = _("帮助他人") if is_helper else _("请人帮忙")
            own_note = help_session.insurance if is_helper else help_session.objection_words
            service = help_session.get_service_display()
            parts = (service, help_session.status_label, help_session.words, own_note, help_session.answer)
            text = " ".join(part for part in parts if part)
            yield PersonalDataRow(help_session.asked_at, side, text, help_session.place_path)

    def select_notices(self, rows: QuerySet[Help]) -> QuerySet[Notification]:
        return Notification.objects.filter(about__in=list(map(notices.build_notice_reference, rows)))

    def erase(self, rows: QuerySet[Help], person: Person, by: Viewer, now: datetime) -> None:
        for help_session in rows.filter(state=State.PLANNED):
            _call_off_help_of_erased_person(help_session, person, by, now)

        # Somebody else's request no longer refers to the person now, so it is left to wait for another helper.
        remaining_help = self.select(person)
        remaining_help.filter(state__in=WAITING).update(state=State.DROPPED, decided_at=now)
        remaining_help.filter(helper=person).update(insurance="")
        self.remove(remaining_help, by, now)
