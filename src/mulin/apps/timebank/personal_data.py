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
WAITING = (State.ASKED, State.OFFERED, State.PLANNED, State.GIVEN, State.CONFIRMED)


def _select_help_involving_person(person: Person) -> QuerySet[Help]:
    return Help.objects.filter(Q(helper=person) | Q(served=person))


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    holder = Holder.objects.filter(person=person).first()
    if holder is not None:
        yield PersonalDataRow(holder.opened_at, _("爱心储蓄卡"), str(holder.number), holder.place_path)
        for lost in holder.lost.order_by("pk"):
            yield PersonalDataRow(lost.reported_at, _("已挂失的卡"), str(lost.number), holder.place_path)
        for line in build_card_statement(holder.account).lines:
            yield PersonalDataRow(
                line.at,
                _("账本"),
                f"{line.what} {format_minutes(line.minutes)}",
                str(holder.account),
                str(LEDGER_KEPT_REASON),
            )
    for proof in Proof.objects.filter(person=person, thread=None).order_by("pk"):
        yield PersonalDataRow(
            proof.issued_at, _("时长证明"), f"{proof.number} {format_minutes(proof.minutes)}", proof.place_path
        )
    for signed in Signature.objects.filter(signer__person=person).select_related("clearing", "place").order_by("pk"):
        yield PersonalDataRow(
            signed.clearing.drawn_at, _("社区间结算单"), signed.objection or _("已签字"), signed.place.path
        )
    for asked in Application.objects.filter(person=person).order_by("pk"):
        duration = format_minutes(asked.minutes)
        text = f"{asked.get_kind_display()} {duration} {asked.get_state_display()} {asked.words}".strip()
        yield PersonalDataRow(asked.asked_at, _("储蓄卡申请"), text, asked.place_path)
    for skill in Skill.objects.filter(person=person).order_by("pk"):
        yield PersonalDataRow(skill.agreed_at, _("邻里技能"), f"{skill.called} {skill.words}", person.place_path)
    for row in _select_help_involving_person(person).order_by("pk"):
        side = _("帮助他人") if row.helper_id == person.pk else _("请人帮忙")
        hers = row.insurance if row.helper_id == person.pk else row.objection_words
        text = " ".join(filter(None, (row.get_service_display(), row.status_label, row.words, hers, row.answer)))
        yield PersonalDataRow(row.asked_at, side, text, row.place_path)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    accounts = Holder.objects.filter(person=person)
    yield ErasureOutcome(accounts)
    yield ErasureOutcome(accounts, str(LEDGER_KEPT_REASON))
    yield ErasureOutcome(_select_help_involving_person(person))
    yield ErasureOutcome(Skill.objects.filter(person=person))
    yield ErasureOutcome(Application.objects.filter(person=person))
    yield ErasureOutcome(Proof.objects.filter(person=person, thread=None))


def _erase_timebank_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Unlink a person from the ledger account, cancel help in progress, and remove the person from past help."""
    holder = Holder.objects.filter(person=person).first()
    kept = len(build_card_statement(holder.account).lines) if holder else 0
    helps = _select_help_involving_person(person)
    gone = helps.count() + (1 if holder else 0) + Proof.objects.filter(person=person, thread=None).delete()[0]
    gone += Application.objects.filter(person=person).delete()[0]
    gone += Skill.objects.filter(person=person).delete()[0]
    Signature.objects.filter(signer__person=person).update(signer=None)
    private_notices.delete_notifications_about(
        [notices.build_notice_reference(row) for row in helps]
    )  # the other side was told her name
    for row in helps.filter(state=State.PLANNED):
        hers = "helper" if row.helper_id == person.pk else "served"
        # Remove the erased side first, so that the notices of the cancellation neither reach nor name that
        # person.
        setattr(row, hers, None)
        row.words = row.words if hers == "helper" and row.requested else ""
        row.insurance = ""
        helping.call_off_help(row, still_wanted=row.requested, by=by, now=now)
    helps.filter(state__in=WAITING).update(state=State.DROPPED, decided_at=now)
    helps.update(words="", objection_words="", objected_at=None, answer="", late_why="")
    helps.filter(helper=person).update(helper=None, insurance="")
    helps.filter(served=person).update(served=None)
    if holder is not None:
        holder.delete()
    return ErasureResult(gone, ((kept, str(LEDGER_KEPT_REASON)),) if kept else ())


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
