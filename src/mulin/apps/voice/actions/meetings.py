"""Handlers that apply meeting and election events to voices and matters: remarks, resolutions, pledges."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet
from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, notifying
from mulin.apps.voice.actions.commitments import create_commitment
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.intake import Speaker, lock_voice, record_voice
from mulin.apps.voice.actions.linking import attach_voices_to_matter
from mulin.apps.voice.actions.matters import open_matter
from mulin.apps.voice.actions.transition import MatterTransaction, forbid_publishing_speaker_addresses, lock_matter
from mulin.apps.voice.models import Channel, Commitment, Evaluation, Matter, Voice, VoiceKind
from mulin.apps.voice.queries.conflicts_of_interest import is_person_in_responsible_unit, is_speaker_in_responsible_unit
from mulin.apps.voice.queries.routes import build_meeting_assignment_reason
from mulin.apps.voice.queries.withdrawals import PLEDGE_SOURCE
from mulin.apps.voice.rules.act_times import place_on_day
from mulin.apps.voice.rules.matter import ANSWERING, JUDGING, LIVE, Phase
from mulin.core import events
from mulin.core.access.second_person import require_second_person
from mulin.core.events import (
    CommitmentAppraised,
    MeetingDecided,
    PledgeMade,
    PledgeTaken,
    RemarkHeard,
    RemarkNoted,
    ResolutionInForce,
    ResolutionRevoked,
    publish_event,
)
from mulin.core.gate import Grant, Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import get_community_committee
from mulin.core.meetings import audience
from mulin.core.meetings.audience import AgendaTopics, Recipient
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

MEETING_LINK_REASON = "会上说到这件事"


def on_meeting_decided(event: MeetingDecided) -> None:
    """Record a meeting's decision on a matter; one awaiting a meeting returns to the office with a new deadline."""
    number = _resolve_matter_number_after_merges(event.number)
    if not number:
        return
    with write_to_register(by=Viewer(ref=event.by), now=event.at) as writer:
        locked = lock_matter(writer, number)
        locked.done_at = place_on_day(event.on, after=locked.state.clock_start, now=event.at)

        payload = {"meeting": event.meeting, "text": event.disposition}
        if locked.state.phase is Phase.MEETING:
            due = compute_response_deadline(get_matter_response_class(locked), locked.acted_at)
            locked.apply_entry("met", {**payload, "due": due.isoformat()})
        else:
            locked.apply_entry("discussed", payload)
        locked.save_and_notify()


def _resolve_matter_number_after_merges(number: str) -> str:
    """Return the number under which a matter continues after any merges, or "" if there is no such matter."""
    merged_into = Matter.objects.filter(thread__number=number).values_list("merged_into", flat=True).first()
    if merged_into is None:
        return ""
    if merged_into:
        return _resolve_matter_number_after_merges(merged_into)
    return number


def on_meeting_remark_recorded(event: RemarkNoted) -> None:
    """Record a remark at a meeting as a voice, linked to the agenda item's matter if that is in progress."""
    # Whoever keeps a meeting's minutes may record what is said there.
    keeper = Viewer(ref=event.by, grants=(Grant("voice.record", event.place_path),))
    with write_to_register(by=keeper, now=event.at) as writer:
        person = Person.objects.filter(uuid=event.person).first() if event.person else None
        kind = event.kind if event.kind in VoiceKind.values else VoiceKind.COMPLAINT
        receipt = record_voice(
            by=keeper,
            now=event.at,
            words=event.words,
            channel=Channel.TALK,
            kind=kind,
            place=Place.objects.get(path=event.place_path),
            speaker=Speaker(person=person, name=event.name),
            heard_at=event.heard_at,
            with_slip=False,
            source_key=f"meeting:{event.act}",
        )

        number = receipt.voice.thread.number
        matter_number = _resolve_matter_number_after_merges(event.about) if event.about else ""
        if matter_number and Matter.objects.filter(thread__number=matter_number, phase__in=LIVE).exists():
            attach_voices_to_matter(
                writer, lock_matter(writer, matter_number), [lock_voice(number)], MEETING_LINK_REASON
            )
        publish_event(RemarkHeard(event.act, number, str(receipt.voice.words.uuid), event.at))


def on_resolution_in_force(event: ResolutionInForce) -> None:
    """Turn a resolution about a matter into a commitment of the responsible unit.

    A matter that is no longer in progress gets no commitment: the duty then stands alone.
    """
    number = _resolve_matter_number_after_merges(event.matter)
    if not number:
        return
    with write_to_register(by=Viewer(ref=event.by), now=event.at, on_behalf_of=f"unit:{event.unit}") as writer:
        locked = lock_matter(writer, number)
        unit = Group.objects.get(uuid=event.unit)
        if locked.state.phase not in ANSWERING:
            return

        _assign_unit_named_in_resolution(locked, unit, event)
        what = _redact_address_in_resolution_duty(event, locked.matter)
        create_commitment(locked, name=event.duty, owner=unit, what=what, due=event.due, resolution=event.number)
        locked.save_and_notify()


def _redact_address_in_resolution_duty(event: ResolutionInForce, matter: Matter) -> str:
    """Return the text of a resolution's task, or only a reference if it names a reporting resident's door."""
    try:
        forbid_publishing_speaker_addresses(
            {"what": event.what}, Voice.objects.filter(links__matter=matter, links__undone_at=None)
        )
    except Refusal:
        # A posted duty cannot be reworded, so it is referred to instead of quoted.
        return f"决议 {event.number} 定下的一项"
    return event.what


def on_resolution_revoked(event: ResolutionRevoked) -> None:
    """Release the undelivered commitments of a revoked resolution and note the revocation on its matters."""
    matter_numbers = {_resolve_matter_number_after_merges(number) for number in event.matters}
    for number in sorted(filter(None, matter_numbers)):
        with write_to_register(by=Viewer(ref=event.by), now=event.at) as writer:
            locked = lock_matter(writer, number)
            locked.apply_entry("discussed", {"meeting": event.meeting, "text": f"会议决议已撤销：{event.reason}"})
            locked.save_and_notify()

    for commitment in _list_open_commitments(event).select_related("matter__thread").order_by("matter", "pk"):
        with write_to_register(by=Viewer(ref=event.by), now=event.at) as writer:
            _release_commitment(writer, commitment, event)


def _release_commitment(writer: RegisterWriter, commitment: Commitment, event: ResolutionRevoked) -> None:
    """Drop a revoked resolution's commitment, if its matter still has it open."""
    locked = lock_matter(writer, commitment.matter.thread.number)
    commitment_id = str(commitment.uuid)
    open_ids = {promise.id for promise in locked.state.open_commitments}
    if locked.state.phase is not Phase.PROMISED or commitment_id not in open_ids:
        return

    due = compute_response_deadline(get_matter_response_class(locked), event.at).isoformat()
    locked.apply_entry(
        "released", {"id": commitment_id, "what": commitment.what, "resolution": event.number, "due": due}
    )
    _list_open_commitments(event).filter(pk=commitment.pk).update(dropped_at=event.at)
    locked.save_and_notify()


def _list_open_commitments(event: ResolutionRevoked) -> QuerySet[Commitment]:
    return Commitment.objects.filter(uuid__in=event.duties, delivered_at=None, dropped_at=None)


def list_reporters_of_agenda_matters(topics: AgendaTopics) -> Iterator[Recipient]:
    """Yield, as notification recipients, the residents whose reports or matters are on a meeting's agenda."""
    matter_by_topic = {topic: _resolve_matter_number_after_merges(topic) for topic in topics.numbers}
    matter_numbers = [matter_number for matter_number in matter_by_topic.values() if matter_number]
    if matter_numbers:
        linked_voices = notifying.ACTIVE_VOICES.filter(
            links__matter__thread__number__in=matter_numbers, links__undone_at=None
        )
        for draft in notifying.build_speaker_notification_drafts(linked_voices):
            yield Recipient(draft, notifying.APP, follows_matter=True)

    voice_numbers = [topic for topic, matter_number in matter_by_topic.items() if not matter_number]
    if voice_numbers:
        unlinked_voices = notifying.ACTIVE_VOICES.filter(thread__number__in=voice_numbers)
        for draft in notifying.build_speaker_notification_drafts(unlinked_voices):
            yield Recipient(draft, notifying.APP)


def _assign_unit_named_in_resolution(locked: MatterTransaction, unit: Group, event: ResolutionInForce) -> None:
    """Assign a matter to the unit named in a resolution, unless the matter already has commitments."""
    if locked.state.phase is Phase.PROMISED or locked.state.holder == event.unit:
        return
    payload = {
        "to": event.unit,
        "to_name": unit.name,
        "level": unit.level,
        "text": "",
        "why": build_meeting_assignment_reason(event.number),
    }
    locked.apply_entry("asked", payload)


def on_commitment_appraised(event: CommitmentAppraised) -> None:
    """Record an appraisal at a meeting as the appraiser's evaluation of the matter.

    `event.person` is the appraiser, and `event.by` is the worker who enters the appraisal. It counts for each voice of
    which the appraiser is the speaker, as far as `_may_record_appraisal` allows.
    """
    matter_number = _resolve_matter_number_after_merges(event.number)
    if not matter_number:
        return

    # `lock_matter` needs a writer even where nothing is written. The lock outlasts the block, because the event is
    # published inside the meeting's transaction.
    with write_to_register(by=Viewer(ref=event.by), now=event.at) as writer:
        locked = lock_matter(writer, matter_number)
        _forbid_appraisal_of_own_work(event, locked)

    if event.person:
        _evaluate_voices_of_appraiser(event, matter_number, locked)


def _forbid_appraisal_of_own_work(event: CommitmentAppraised, locked: MatterTransaction) -> None:
    """Refuse if the worker or the appraiser recorded the unit's answer, or the appraiser works for a responsible unit.

    The refusal also undoes the appraisal at the meeting.
    """
    require_second_person(
        Viewer(ref=event.by),
        "meeting.call",
        locked.matter.place_path,
        is_barred=lambda viewer: viewer.ref in locked.state.answer_authors,
        why=_("您曾代单位录入该事项的签收、承诺或办结，请由其他同事登记评议。"),
    )

    # `event.logins` are the appraiser's own logins.
    appraiser_wrote_answer = any(ref in locked.state.answer_authors for ref in event.logins)
    if appraiser_wrote_answer or is_person_in_responsible_unit(event.person, locked.matter, locked.state):
        raise Refusal(_("此人在承办单位工作，或曾代该单位登记答复，不能参加评议。"))


def _evaluate_voices_of_appraiser(event: CommitmentAppraised, matter_number: str, locked: MatterTransaction) -> None:
    voices = Voice.objects.filter(
        speaker__uuid=event.person,
        state=Voice.State.LINKED,
        links__undone_at=None,
        links__matter__thread__number=matter_number,
    )
    for index, voice in enumerate(voices.select_related("thread", "speaker").order_by("pk")):
        # `locked.state` is a snapshot, which does not show an evaluation recorded for the previous voice.
        may_be_stale = index > 0
        if may_be_stale:
            with write_to_register(by=Viewer(ref=event.by), now=event.at) as writer:
                locked = lock_matter(writer, matter_number)

        if not _may_record_appraisal(event, voice, locked):
            continue

        grant = Grant("voice.judge", voice.place_path)
        evaluations.record_evaluation(
            voice=voice.thread.number,
            heard=event.heard,
            solved=event.solved,
            satisfied=event.satisfied,
            how=Evaluation.How.MEETING,
            by=Viewer(ref=event.by, grants=(grant,), groups=frozenset(event.groups)),
            now=event.at,
        )


def _may_record_appraisal(event: CommitmentAppraised, voice: Voice, locked: MatterTransaction) -> bool:
    """Return whether an appraisal counts as this voice's evaluation; if not, it still stands at the meeting."""
    state = locked.state
    number = voice.thread.number
    is_window_over = state.window_ends is None or event.at >= state.window_ends
    has_evaluated = (
        number in state.evaluations_by_voice or state.get_speaker_key(number) in state.evaluations_by_speaker
    )
    if state.phase not in JUDGING or is_window_over or has_evaluated:
        return False

    recorder_took_down_voice = voice.recorded_by == event.by
    recorder_is_in_responsible_unit = state.involved_units & set(event.groups)
    if recorder_took_down_voice or recorder_is_in_responsible_unit:
        return False
    return not is_speaker_in_responsible_unit(voice, locked.matter, state)


def subscribe_to_meeting_events() -> None:
    """Subscribe to meeting, resolution and election events, and register speakers as a meeting's audience."""
    events.subscribe(MeetingDecided, on_meeting_decided)
    events.subscribe(RemarkNoted, on_meeting_remark_recorded)
    events.subscribe(ResolutionInForce, on_resolution_in_force)
    events.subscribe(CommitmentAppraised, on_commitment_appraised)
    events.subscribe(ResolutionRevoked, on_resolution_revoked)
    events.subscribe(PledgeMade, on_election_pledge_made)
    audience.register("voice", list_reporters_of_agenda_matters)


def on_election_pledge_made(event: PledgeMade) -> None:
    """Turn an election pledge into a matter with a commitment.

    The voice has no speaker, so the pledger cannot evaluate it; neighbours who join the matter can. If the
    group takes no matters, the commitment falls to the committee.
    """
    group = Group.objects.get(uuid=event.group)
    takes_matters = group.answers
    owner = group if takes_matters else get_community_committee(group.place_path)
    by = Viewer(
        ref=event.by,
        grants=tuple(Grant(verb, group.place_path) for verb in ("voice.record", "voice.read", "matter.open")),
    )

    with write_to_register(by=by, now=event.at) as writer:
        receipt = record_voice(
            by=by,
            now=event.at,
            words=event.what,
            channel=Channel.TALK,
            kind=VoiceKind.IDEA,
            place=group.place,
            with_slip=False,
            source_key=f"{PLEDGE_SOURCE}{event.pledge}",
        )

        number = receipt.voice.thread.number
        # A new matter is held by the community's committee, so only another owner has to be asked to take it on.
        is_other_unit = takes_matters and owner != get_community_committee(group.place_path)
        open_matter(
            number=number,
            title=str(Truncator(event.what).chars(60)),
            description=f"{event.holder}在选举（{event.election}）时的承诺：{event.what}",
            category="other",
            klass="complex",
            ask=owner if is_other_unit else None,
            by=by,
            now=event.at,
        )

        locked = lock_matter(writer, number)
        create_commitment(locked, name=event.pledge, owner=owner, what=event.what, due=event.due)
        locked.save_and_notify()
        publish_event(PledgeTaken(event.pledge, number, event.at))
