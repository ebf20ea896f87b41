"""Actions on a mediation case. Each raises `Refusal` if the rules forbid it, `Http404` without permission."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import QuerySet
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.mediation import rules
from mulin.apps.mediation.models import Case, Note, Party
from mulin.apps.mediation.notices import build_party_addressees, delete_notices_to_wrong_party
from mulin.apps.mediation.policies import WORKER_PERMISSION
from mulin.core import gate
from mulin.core.access.past_places import locate_place_on
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import audience, queries
from mulin.core.meetings.actions.conditions import record_mediation_consent
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.meetings.models import ERASED_NAME, Meeting
from mulin.core.notifications import delivery_records, direct_recipients, retracting
from mulin.core.notifications.models import Notification
from mulin.core.people.guests import GuestDetails, get_or_create_guest
from mulin.core.people.models import Person
from mulin.core.people.named_people import require_named_people_present
from mulin.core.people.rules.presence import require_present
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.references import find_referenced_rows
from mulin.core.records.sealed_texts import redact_sealed_texts, store_sealed_text
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import require

MAX_NOTE_LENGTH = 4000
_MEDIATOR_ACTS = ("mediation_opened", "mediator_changed", "session_noted")
Who = Person | GuestDetails | str  # a text is the name of a firm, or of somebody who left no telephone
PHASE_NOTIFICATIONS = {
    "asking": "社区拟为您调解一起纠纷，请告知我们您是否同意。",
    "talking": "各方均已同意调解，调解员将与您约定时间。",
    "signed": "调解协议已生效，请妥善保管您的协议书。{court}",
    "ended": "调解已终止。{other_ways}",
    "broken": "调解协议未履行。如有争议，您可以向法院起诉。",
}


@dataclass
class _CaseTransaction(FoldedTransaction[rules.MediationState]):
    """A locked mediation case with its state; a resubmitted form writes no entries or notes."""

    case: Case

    @property
    def thread(self) -> Thread:
        return self.case.thread

    def apply_entry(
        self, event_type: str, payload: dict[str, Any], *, on_behalf_of: str | None = None
    ) -> rules.MediationState:
        """Write a register entry and return the case's new state; a resubmitted form writes nothing."""
        if self.is_replay:
            return self.state
        return super().apply_entry(event_type, payload, on_behalf_of=on_behalf_of)

    def check_entry(self, entry: EntryData) -> rules.MediationState:
        """Return the mediation's state after an entry, refusing an entry that the rules forbid."""
        return rules.apply_mediation_entry(self.state, entry)

    def project_entry(self, entry: EntryData, _before: rules.MediationState, /) -> None:
        """Save the case, and bring its meeting and notifications up to date.

        The base class's `apply_entry` calls this after each entry, when `self.state` is already the new state.
        """
        case = self.case
        old_phase = case.phase
        case.phase = self.state.phase
        case.due_on = self.state.due_on
        case.save()  # this also stores a mediator set by `appoint_mediator`
        self.writer.update_thread(case.thread, state=case.phase)
        self.update_meeting()

        if entry.verb == "step_undone" and case.phase != "asking":
            return  # the parties have heard of this phase before

        may_void_consent = entry.verb in ("party_added", "party_corrected", "mediator_changed", "step_undone")
        if case.phase != old_phase or (may_void_consent and case.phase == "asking"):
            self._replace_notifications(old_phase)
        else:
            self._cancel_fulfilled_notifications()

    def record_note(self, verb: str, kind: str, text: str, on: date | None = None, **extra_payload: Any) -> None:
        """Store an erasable private text of the mediation case and write its register entry."""
        if self.is_replay:
            return

        words = clean_long_text(text, MAX_NOTE_LENGTH)
        day = on or to_local_date(self.writer.now)
        require(words, _("请填写内容。"))
        if verb in _MEDIATOR_ACTS:
            self.require_mediator_present(day)

        sealed_text, sealed_payload = store_sealed_text(words)
        self.case.notes.create(kind=kind, text=sealed_text, on=day)
        self.apply_entry(verb, {"text": sealed_payload, "on": day.isoformat(), **extra_payload})

    def require_parties_present(self, orders: Sequence[int] | None = None, on: date | None = None) -> None:
        """Ask about the parties, or those numbered `orders`, who had died or moved away by a day; by default today."""
        if self.is_replay:
            return

        parties = self.case.parties.select_related("person")
        people = [party.person for party in parties if orders is None or party.order in orders]
        require_present(*people, on=on or to_local_date(self.writer.now), by=self.writer.by)

    def require_mediator_present(self, on: date) -> None:
        """Ask if the mediator's name is that of somebody who had died or moved away by a day."""
        if not self.is_replay:
            require_named_people_present(self.case.mediator, place_path=self.case.place.path, on=on, by=self.writer.by)

    def create_party(self, party_identity: Who, order: int, on: date | None = None) -> None:
        if isinstance(party_identity, GuestDetails):
            path = self.case.place.path
            party_identity = get_or_create_guest(
                name=party_identity.name,
                phone=party_identity.phone,
                place_path=path,
                by=self.writer.by,
                now=self.writer.now,
            )

        if isinstance(party_identity, Person):
            person = party_identity
            name = party_identity.name
        else:
            person = None
            name = clean_place_name(party_identity, 120)

        require_present(person, on=on or to_local_date(self.writer.now), by=self.writer.by)
        parties = self.case.parties
        require(not parties.filter(person=person, name=name).exists(), _("%(name)s已是当事人。") % {"name": name})
        parties.create(order=order, person=person, name=name)

        # Checked after adding: the new party may be the worker, a namesake or a member of the worker's household.
        require_second_person(
            self.writer.by,
            WORKER_PERMISSION,
            self.case.place.path,
            is_barred=lambda viewer: not gate.has_permission(viewer, "work", self.case),
            why=_("涉及本人或家庭成员的纠纷，请由其他同事办理。"),
        )

    def appoint_mediator(self, mediator: str) -> None:
        """Set the case's mediator, refusing a party or a party's household; the next entry saves it."""
        self.case.mediator = clean_required_line(mediator, 40, _("请填写调解员姓名。"))
        family = Person.objects.filter(household__in=self.case.parties.values("person__household"))
        names = [*self.case.parties.values_list("name", flat=True), *family.values_list("name", flat=True)]

        # The field may name several mediators, so the whole text and each part of it are compared.
        typed_names = (mediator, *mediator.replace("、", " ").replace("，", " ").split())
        mediator_keys = {build_name_key(name) for name in typed_names}
        require(mediator_keys.isdisjoint(map(build_name_key, names)), _("当事人及其同户成员不能担任调解员。"))

    def update_meeting(self) -> None:
        """Pass the parties' consent on to the public meeting, and cancel the meeting if consent is withdrawn."""
        meeting = self.case.meeting
        if meeting is None or meeting.state in (*queries.HELD_STATES, Meeting.State.CANCELLED):
            return

        action_arguments: dict[str, Any] = {"number": meeting.thread.number, "by": SYSTEM, "now": self.writer.now}
        record_mediation_consent(given=self.state.public, **action_arguments)

        # `agreed` is the set of parties who consent to mediation, and `agreed_to_public` those of them who also
        # consent to a public meeting.
        has_private_only_consent = self.state.agreed != self.state.agreed_to_public
        is_declined = self.state.outcome == "ended" or has_private_only_consent
        # A meeting that is already in session is not cancelled. It has only been told, above, that consent is gone.
        is_in_session = meeting.state == Meeting.State.OPEN
        if is_declined and not is_in_session:
            meetings.cancel_meeting(reason="不公开调解", **action_arguments)

    def _replace_notifications(self, old_phase: str) -> None:
        """Cancel the old phase's request for consent or promise of a session, and announce the current phase."""
        if old_phase in ("asking", "talking", "ended"):
            self._cancel_pending_notifications(phase=old_phase)
        if self.case.phase in PHASE_NOTIFICATIONS:
            self._notify_parties()

    def _cancel_fulfilled_notifications(self) -> None:
        """Cancel the current phase's notifications where what they ask for or promise has happened."""
        parties = self.case.parties
        if self.case.phase == "asking":
            # The notification asks for consent, so a party who has agreed no longer needs it.
            self._cancel_pending_notifications(phase="asking", only_to=parties.filter(order__in=self.state.agreed))
        elif self.case.phase == "talking" and self.state.session_on:
            # The notification promises a session, and one has been held.
            self._cancel_pending_notifications(phase="talking", only_to=parties.all())

    def _cancel_pending_notifications(self, *, phase: str, only_to: QuerySet[Party] | None = None) -> None:
        opening, _brace, _placeholder = PHASE_NOTIFICATIONS[phase].partition("{")
        notifications = Notification.objects.filter(about=self.case.thread.number, text__startswith=opening)
        if only_to is not None:
            notifications = notifications.filter(person__in=only_to.values("person"))
        delivery_records.expire_pending_notifications(notifications, self.writer.now)

    def _notify_parties(self) -> None:
        with translation.override("zh-hans"):
            text = PHASE_NOTIFICATIONS[self.case.phase].format(court=rules.COURT, other_ways=rules.OTHER_WAYS)

        # While consent is being sought, only the parties who have not yet agreed are notified.
        skipped_orders = self.state.agreed if self.case.phase == "asking" else ()
        parties = self.case.parties.exclude(order__in=skipped_orders)
        recipients = [
            audience.Recipient(direct_recipients.build_person_addressee(party.person))
            for party in parties
            if party.person
        ]
        audience.notify_recipients(recipients, about=self.case.thread.number, text=text, now=self.writer.now)


@contextmanager
def _case_transaction(
    number: str, *, by: Viewer, now: datetime, key: str, party: int = 0
) -> Iterator[_CaseTransaction]:
    """Lock a mediation case and load its state, for one of its workers or for the party numbered `party`."""

    def lock_case(writer: RegisterWriter) -> _CaseTransaction:
        case = lock_row_or_404(Case, "thread", "place", thread__number=number)
        state = rules.compute_mediation_state(writer.list_thread_entries(case.thread))
        return _CaseTransaction(writer, state, case)

    def require_case_permission(locked: _CaseTransaction) -> None:
        is_that_party = by.person and locked.case.parties.filter(order=party, person__uuid=by.person).exists()
        if not is_that_party:
            gate.require_permission(by, "work", locked.case)

    with action_transaction(lock_case, require_case_permission, by=by, now=now, key=key) as locked:
        yield locked


def _notify_unregistered_parties_of_end(locked: _CaseTransaction) -> None:
    """Have a worker tell parties known only by name that a mediation ended, as the mediator's task is gone."""
    if locked.case.phase == "ended" and not locked.is_replay:
        with translation.override("zh-hans"):
            text = PHASE_NOTIFICATIONS["ended"].format(other_ways=rules.OTHER_WAYS)
        recipients = map(audience.Recipient, build_party_addressees(locked.case.parties.filter(person=None)))
        audience.notify_recipients(recipients, about=locked.case.thread.number, text=text, now=locked.writer.now)


def open_mediation_case(
    *,
    place: Place,
    first: Who,
    second: Who,
    text: str,
    mediator: str,
    by: Viewer,
    now: datetime,
    meeting: Meeting | None = None,
    on: date | None = None,
    key: str = "",
) -> Case:
    """Register a dispute for mediation. `meeting` is an existing public meeting that awaits consent."""
    require_permission_at(by, WORKER_PERMISSION, place.path)
    if on and meeting is None:
        place = locate_place_on(place, on, WORKER_PERMISSION, by)

    with write_to_register(by=by, now=now) as writer:
        if (earlier_number := idempotency.claim_form_token(key, now=now)) is not None:
            return gate.get_visible_or_404(Case.objects.all(), by, "work", thread__number=earlier_number)

        thread = writer.open_thread(
            kind="mediation", place_code=place.code, place_path=place.path, state="asking", year=to_local_date(now).year
        )
        writer.update_thread(thread, opened_at=to_act_moment(on, now))
        case = Case.objects.create(thread=thread, place=place, meeting=meeting)
        locked = _CaseTransaction(writer, rules.MediationState(), case)
        locked.create_party(first, 1, on)
        locked.create_party(second, 2, on)
        locked.appoint_mediator(mediator)
        locked.record_note("mediation_opened", Note.Kind.DISPUTE, text, on)
        idempotency.store_form_token_result(key, thread.number)

    return locked.case


def record_party_consent(
    *, number: str, party: int, answer: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record a party's consent to the mediator, for a private or public session; a refusal ends the case."""
    with _case_transaction(number, by=by, now=now, key=key, party=party) as locked:
        locked.require_parties_present([party], on)
        facts = {"party": party, "answer": answer, "on": str(on or to_local_date(now))}
        if not gate.has_permission(by, "work", locked.case):
            facts["own"] = True  # no worker can undo it
        locked.apply_entry("party_answered", facts)
        _notify_unregistered_parties_of_end(locked)


def add_mediation_party(
    *, number: str, who: Who, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Add a party to a case; the new party must consent too, and any drafted agreement lapses."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            locked.create_party(who, locked.state.last_party + 1, on)
            # Check the mediator again: the new party or that party's household may include the mediator.
            locked.appoint_mediator(locked.case.mediator)
            locked.apply_entry("party_added", build_day_fact(on, now))


def change_mediator(
    *, number: str, mediator: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Replace a case's mediator; every party must then consent again."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        old_mediator = locked.case.mediator
        locked.appoint_mediator(mediator)
        locked.record_note(
            "mediator_changed", Note.Kind.SESSION, f"调解员由{old_mediator}更换为{locked.case.mediator}。", on
        )


def open_public_mediation_meeting(*, number: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Open a public meeting for a case whose parties all consent; its title names nobody."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        case = locked.case
        rules.require_public_meeting_possible(locked.state)
        if case.meeting is None or case.meeting.state in (*queries.HELD_STATES, Meeting.State.CANCELLED):
            case.meeting = meetings.create_meeting(
                title="协调会", place=case.place, procedure="mediation", by=by, now=now
            )
            case.save()
            locked.update_meeting()


def record_mediation_session(*, number: str, on: date, text: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record the minutes of one mediation session."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.require_parties_present(on=on)
        locked.record_note("session_noted", Note.Kind.SESSION, text, on)


def draft_mediation_agreement(
    *, number: str, text: str, perform_by: date, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record the first or next draft of a mediation agreement."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.record_note("agreement_drafted", Note.Kind.TERMS, text, on, perform_by=perform_by.isoformat())


def record_agreement_signing(
    *,
    number: str,
    draft: int,
    parties: Sequence[int],
    mediator: bool,
    stamped: bool,
    on: date,
    by: Viewer,
    now: datetime,
    key: str = "",
) -> None:
    """Record the signing of an agreement's draft, which requires every signature and the seal."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.require_parties_present(parties, on)
        locked.require_mediator_present(on)
        locked.apply_entry(
            "agreement_signed",
            {"draft": draft, "parties": sorted(parties), "mediator": mediator, "stamped": stamped, "on": str(on)},
        )


def record_agreement_delivery(
    *, number: str, parties: Sequence[int], by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record the parties who have received their copy of the agreement."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.require_parties_present(parties, on)
        locked.apply_entry("copies_given", {"parties": sorted(parties), "on": str(on or to_local_date(now))})


def record_court_application(
    *, number: str, parties: Sequence[int], on: date, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record that the parties asked a court to confirm the agreement."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.require_parties_present(parties, on)
        locked.apply_entry("court_asked", {"parties": sorted(parties), "on": str(on)})


def record_agreement_follow_up(
    *, number: str, kept: bool, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record whether the agreement was performed, and close the case."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.require_parties_present(on=on)
        locked.record_note("agreement_followed", Note.Kind.OUTCOME, text, on, kept=kept)


def end_mediation(*, number: str, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = "") -> None:
    """End a mediation without an agreement."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        locked.record_note("mediation_ended", Note.Kind.OUTCOME, text, on)
        _notify_unregistered_parties_of_end(locked)


def _require_not_erased(case: Case) -> None:
    require(not case.parties.filter(person=None, name=ERASED_NAME).exists(), _("卷宗内容已删除，不能再更正。"))


def _redact_notes(locked: _CaseTransaction, notes: QuerySet[Note]) -> None:
    texts = [(locked.thread, note.text) for note in notes.select_related("text")]
    redact_sealed_texts(texts, by=locked.writer.by, now=locked.writer.now)


def _delete_guest_made_for_case(locked: _CaseTransaction, person: Person | None) -> None:
    step_times = {entry.at for entry in locked.writer.list_thread_entries(locked.thread)}
    if person and person.guest and person.added_at in step_times and not find_referenced_rows([person]):
        person.delete()


def correct_mediation_party(
    *, number: str, party: int, who: Who | None, by: Viewer, now: datetime, text: str = "", key: str = ""
) -> None:
    """Put the right person in a wrongly named party's place, or with None remove that party.

    `text` replaces the account of the dispute, which may name the wrong person too.
    """
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        case = locked.case
        _require_not_erased(case)
        require(party in locked.state.parties, _("名单中没有此人。"))
        wrong_party = case.parties.get(order=party)
        require(who != (wrong_party.person or wrong_party.name), _("内容没有变化。"))

        delete_notices_to_wrong_party(wrong_party, now)
        wrong_party.delete()
        if who:
            locked.create_party(who, party, to_local_date(case.thread.opened_at))
            locked.appoint_mediator(case.mediator)
        _delete_guest_made_for_case(locked, wrong_party.person)

        verb = "party_corrected" if who else "party_removed"
        accounts = case.notes.filter(kind=Note.Kind.DISPUTE)
        if text and text.split() != accounts.latest("pk").text.text.split():
            require(not locked.state.signed_on, _("协议已生效，其中的主要事实和争议不能再修改。"))
            _redact_notes(locked, accounts)
            locked.record_note(verb, Note.Kind.DISPUTE, text, party=party)
        else:
            locked.apply_entry(verb, {"party": party})


def require_last_step_undoable(case: Case, state: rules.MediationState, last_step: EntryData) -> None:
    """Refuse to take back a step of an erased case, or an answer that a party gave herself."""
    rules.require_undoable_step(state)
    require(
        not last_step.payload.get("own") and last_step.actor.startswith("login:"),
        _("这是当事人本人作出的答复，不能由社区撤销。"),
    )
    _require_not_erased(case)


def undo_last_mediation_step(*, number: str, step: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Take back a wrongly recorded last step and erase its text; `step` is its `rules.format_step_key`."""
    with _case_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        entries = rules.list_standing_entries(locked.writer.list_thread_entries(locked.thread))
        last_step = rules.find_last_step(entries)
        require(step == rules.format_step_key(entries), _("无法撤回：该操作已撤回，或已有后续操作。"))
        require_last_step_undoable(locked.case, locked.state, last_step)

        wrong_notifications = retracting.list_notifications_created_at(number, last_step.at)
        retracting.retract_notifications(
            wrong_notifications, text="抱歉，上一条调解通知有误，请以调解员的说明为准。", now=now
        )
        locked.apply_entry("step_undone", {"verb": last_step.verb})
        if "text" in last_step.payload:
            notes = locked.case.notes.filter(text__uuid=last_step.payload["text"]["sealed"])
            _redact_notes(locked, notes)
            notes.delete()
