"""Export and erasure of the time bank's personal data; the ledger itself holds references, never names."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.actions import helping, notices
from mulin.apps.timebank.models import Application, Help, Holder, Proof, Signature, Skill
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.gate import Viewer
from mulin.core.notifications import private_notices
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow

State = Help.State
LEDGER_KEPT_REASON = gettext_lazy("账本只记账号，不记姓名；改动任何一笔都会影响全部账目的核对")
# The states of help that is still in progress. GIVEN help waits for confirmation, and CONFIRMED help for a review.
WAITING = (State.ASKED, State.OFFERED, State.PLANNED, State.GIVEN, State.CONFIRMED)


def _select_help_involving_person(person: Person) -> QuerySet[Help]:
    return Help.objects.filter(Q(helper=person) | Q(served=person))


def _select_hours_certificates(person: Person) -> QuerySet[Proof]:
    """Return a person's certificates of hours; one with a `thread` certifies attendance there instead."""
    return Proof.objects.filter(person=person, thread=None)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    holder = Holder.objects.filter(person=person).first()
    if holder is not None:
        yield PersonalDataRow(holder.opened_at, _("爱心储蓄卡"), str(holder.number), holder.place_path)
        for lost_card in holder.lost.order_by("pk"):
            yield PersonalDataRow(lost_card.reported_at, _("已挂失的卡"), str(lost_card.number), holder.place_path)

        for line in build_card_statement(holder.account).lines:
            yield PersonalDataRow(
                when=line.at,
                what=_("账本"),
                text=f"{line.what} {format_minutes(line.minutes)}",
                where=str(holder.account),
                stays=str(LEDGER_KEPT_REASON),
            )

    for proof in _select_hours_certificates(person).order_by("pk"):
        yield PersonalDataRow(
            proof.issued_at, _("时长证明"), f"{proof.number} {format_minutes(proof.minutes)}", proof.place_path
        )

    for signature in Signature.objects.filter(signer__person=person).select_related("clearing", "place").order_by("pk"):
        yield PersonalDataRow(
            signature.clearing.drawn_at, _("社区间结算单"), signature.objection or _("已签字"), signature.place.path
        )

    for application in Application.objects.filter(person=person).order_by("pk"):
        duration = format_minutes(application.minutes)
        text = (
            f"{application.get_kind_display()} {duration} {application.get_state_display()} {application.words}".strip()
        )
        yield PersonalDataRow(application.asked_at, _("储蓄卡申请"), text, application.place_path)

    for skill in Skill.objects.filter(person=person).order_by("pk"):
        yield PersonalDataRow(skill.agreed_at, _("邻里技能"), f"{skill.called} {skill.words}", person.place_path)

    for help_session in _select_help_involving_person(person).order_by("pk"):
        is_helper = help_session.helper_id == person.pk
        side = _("帮助他人") if is_helper else _("请人帮忙")
        own_note = help_session.insurance if is_helper else help_session.objection_words
        parts = (
            help_session.get_service_display(),
            help_session.status_label,
            help_session.words,
            own_note,
            help_session.answer,
        )
        text = " ".join(part for part in parts if part)
        yield PersonalDataRow(help_session.asked_at, side, text, help_session.place_path)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    cards = Holder.objects.filter(person=person)
    yield ErasureOutcome(cards)  # the card is deleted
    # Its rows in the ledger stay. They are not queried here: having a card stands for having such rows.
    yield ErasureOutcome(cards, stays=str(LEDGER_KEPT_REASON))
    yield ErasureOutcome(_select_help_involving_person(person))
    yield ErasureOutcome(Skill.objects.filter(person=person))
    yield ErasureOutcome(Application.objects.filter(person=person))
    yield ErasureOutcome(_select_hours_certificates(person))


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


def _call_off_planned_help(person: Person, by: Viewer, now: datetime) -> None:
    """Cancel each planned session of a person, and remove the person from it."""
    for help_session in _select_help_involving_person(person).filter(state=State.PLANNED):
        _call_off_help_of_erased_person(help_session, person, by, now)


def _remove_person_from_remaining_help(person: Person, now: datetime) -> None:
    """Drop the unfinished help that still refers to a person, and clear the texts and the person from all of it."""
    helps = _select_help_involving_person(person)
    helps.filter(state__in=WAITING).update(state=State.DROPPED, decided_at=now)
    helps.update(words="", objection_words="", objected_at=None, answer="", late_why="")

    # These come last, because `helps` finds its rows by these two columns.
    helps.filter(helper=person).update(helper=None, insurance="")
    helps.filter(served=person).update(served=None)


def _erase_timebank_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Unlink a person from the ledger account, cancel help in progress, and remove the person from past help."""
    holder = Holder.objects.filter(person=person).first()
    kept_count = len(build_card_statement(holder.account).lines) if holder else 0
    helps = _select_help_involving_person(person)

    erased_count = helps.count()
    if holder:
        erased_count += 1
    for owned_records in (
        _select_hours_certificates(person),
        Application.objects.filter(person=person),
        Skill.objects.filter(person=person),
    ):
        deleted_count, _counts_by_model = owned_records.delete()
        erased_count += deleted_count
    Signature.objects.filter(signer__person=person).update(signer=None)

    # The notices to the other side contain the erased person's name.
    private_notices.delete_notifications_about([notices.build_notice_reference(help_session) for help_session in helps])

    # Planned help goes first. Somebody else's request then no longer refers to the person, so the second step leaves
    # it alone and it can wait for another helper.
    _call_off_planned_help(person, by, now)
    _remove_person_from_remaining_help(person, now)
    if holder is not None:
        holder.delete()

    kept_counts = ((kept_count, str(LEDGER_KEPT_REASON)),) if kept_count else ()
    return ErasureResult(gone=erased_count, kept=kept_counts)


def register_personal_data() -> None:
    personal_data.register(
        "timebank",
        gettext_lazy("爱心储蓄卡"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_timebank_data,
        covers=[
            "people.Proof",
            "timebank.Application",
            "timebank.Help",
            "timebank.Holder",
            "timebank.LostCard",
            "timebank.Signature",
            "timebank.Skill",
        ],
        rank=55,
    )
