"""Who may call each action of voice.

The assertions are in `s.do`. It first calls the action as other people, and checks that exactly those whom the
action's line in the `who_may` table allows get through. Then it calls the action for real as `by`. `allowed` replaces
the table's line for one call.

In a line, a word with a dot is a permission, and any other name is a party: somebody whom `s.party` has given that
name. Every party tries every later call, until the name is given to somebody else. "and" binds closer than "or", and
the parties after "but not" are refused whatever permissions they hold. For example, "a.x and b.y or caller but not
unit" admits the holder of both permissions and admits the caller, but never the unit. The party "other unit" is there
from the start; it works for the water works, `s.world.water`.

A voice is a resident's report, and its slip is the receipt that lets the holder act on it. A matter is opened from a
voice, keeps its number, and is answered by a unit.

`UNCHECKED` lists the actions that check nobody. `Open` gives the reason why everybody may call one, and `Step` names an
action that checks first and then calls it.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from unittest.mock import patch
from uuid import uuid4

from mulin.apps.voice import personal_data
from mulin.apps.voice.actions import (
    assistance,
    attention,
    bulk,
    call_attempts,
    categories,
    commitments,
    consequences,
    danger_answers,
    danger_question,
    deadlines,
    dispatches,
    emergency_phones,
    evaluations,
    finishing,
    imported,
    intake,
    link_revocation,
    linking,
    location,
    lost_receipts,
    matter_corrections,
    matter_creation,
    matter_merging,
    matters,
    me_too,
    nudges,
    paper_forms,
    petitions,
    photos,
    receipts,
    referrals,
    released_words,
    reminders,
    reopening,
    routes,
    rules,
    second_thoughts,
    speaker_actions,
    speaker_choices,
    speaker_corrections,
    speakers,
    tickets,
    transcripts,
    unit_actions,
    unit_contacts,
    voice_corrections,
    voiding,
    withdrawals,
    withheld_texts,
)
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Commitment, Dispatch, Learnt, Matter, Sheet, Voice
from mulin.apps.voice.queries.job_sheet import load_job_sheet
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice
from mulin.apps.voice.rules import petition
from mulin.core.gate import Viewer
from mulin.core.groups.actions import appoint_to_office
from mulin.core.notifications.gateways import speech
from mulin.core.people.actions import grant_erasure_request
from mulin.core.people.models import Person
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.models import Place
from mulin.core.records.models import Attachment, Restore
from mulin.core.records.writing import write_to_register
from tests.actions.permission_lines import Open, Step
from tests.actions.scenarios import Scene, who_may
from tests.world import build_jpeg

OWN = "voice.record or speaker or slip"
OPENER = "matter.open"
HOLDER = "matter.open or unit"
WORDING = {"title": "楼道灯", "description": "灯不亮", "category": "shared", "klass": "ordinary"}
UNCHECKED = {
    intake.record_voice: Open("anybody may speak, also without an account"),
    linking.record_voice_about_matter: Open("anybody may speak, and only the voice that she records is linked"),
    me_too.join_matter: Open("anybody may say that she has a public matter's problem too"),
    bulk.run_bulk_action: Open("it only repeats the action it is given, which checks"),
    consequences.derive_consequences: Step(attention.raise_voice_urgency, through=consequences),
    require_named_people_present: Step(tickets.record_hotline_ticket),
    categories.record_category_decision: Step(matters.open_matter),
    matter_creation.create_voice_links: Step(linking.link_voice_to_matter),
    photos.delete_resident_attachments: Step(intake.withdraw_voice),
    photos.store_later_photos: Step(intake.add_voice_supplement),
    personal_data.erase_voice: Step(grant_erasure_request, through=personal_data),
    personal_data.shred_texts: Step(grant_erasure_request, through=personal_data),
}


def record_voice(s: Scene, speaker: Person | None = None, by: Viewer | None = None) -> Receipt:
    return intake.record_voice(
        words="楼道的灯坏了",
        channel="counter",
        place=s.world.door,
        speaker=Speaker(person=speaker or s.world.wang),
        by=by or s.worker,
        now=s.now,
    )


def record_voice_at(s: Scene, place: Place) -> str:
    receipt = intake.record_voice(words="路灯坏了", channel="counter", place=place, **s.system)
    return receipt.voice.thread.number


def record_voice_with_parties(s: Scene, speaker: Person | None = None) -> str:
    """Record a voice and return its number.

    From now on the parties "speaker" and "slip" belong to this voice; the slip opens no earlier one.
    """
    number = record_voice(s, speaker).voice.thread.number
    s.party("speaker", speaker or s.world.wang)
    s.party("slip", Viewer(slips=frozenset({number})))
    return number


def open_matter(s: Scene, speaker: Person | None = None) -> str:
    """Return the number of a new matter that the property unit ("unit") has to answer; its voice is a new one too."""
    number = record_voice_with_parties(s, speaker)
    s.party("unit", s.world.unit)
    matters.open_matter(number=number, ask=s.world.property, by=s.worker, now=s.now, **WORDING)
    return number


@who_may(
    {
        intake.add_voice_supplement: OWN,
        intake.set_voice_publication_consent: OWN,
        released_words.review_released_words: OPENER,
        intake.confirm_transcribed_voice_text: f"{OWN} but not recorder",
        intake.withdraw_voice: OWN,
        withdrawals.undo_voice_withdrawal: OWN,
        speaker_actions.run_action_on_own_voice: OWN,
        location.set_voice_location: "voice.record",
        location.transfer_voice_to_community: OPENER,
        speaker_corrections.reassign_voice_speaker: "voice.record and people.read",
        speakers.promote_follower_to_evaluator: "voice.record or voice.judge or speaker",
        receipts.issue_receipts_for_printing: "voice.record",
        intake.answer_voice_directly: OPENER,
        intake.refer_voice_elsewhere: OPENER,
        imported.close_imported_voice: OPENER,
        lost_receipts.link_lost_receipt: "voice.record",
        lost_receipts.unlink_lost_receipt: "voice.record",
        voiding.void_mistaken_voice: "voice.record",
        voiding.replace_mistyped_voice: "recorder",
        paper_forms.create_coded_paper_forms: "voice.record",
        paper_forms.process_paper_form_once: "voice.record",
        tickets.record_hotline_ticket: "voice.record",
        tickets.correct_hotline_ticket: OPENER,
        tickets.save_ticket_reply: OPENER,
        tickets.mark_ticket_replied: OPENER,
    }
)
def test_who_may_act_on_a_voice(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    s.party("recorder", s.worker)

    number = record_voice_with_parties(s)
    do(intake.add_voice_supplement, number=number, words="是三楼的灯")
    do(intake.set_voice_publication_consent, number=number, public=True)
    do(released_words.review_released_words, number=number, text="")
    do(speaker_actions.run_action_on_own_voice, number=number, what="hide", text="")
    do(intake.confirm_transcribed_voice_text, number=number, by=s.colleague)
    do(location.set_voice_location, number=number, text="三楼", at_home=False)
    do(speakers.promote_follower_to_evaluator, number=number)
    # This action leaves out what it refuses, so success is a list that is not empty.
    do(receipts.issue_receipts_for_printing, numbers=[number], succeeded=bool)
    do(intake.withdraw_voice, number=number)
    do(withdrawals.undo_voice_withdrawal, number=number)

    # The following actions get a new voice each.
    do(speaker_corrections.reassign_voice_speaker, number=record_voice_with_parties(s), person=s.world.li)
    do(intake.answer_voice_directly, number=record_voice_with_parties(s), text="明天就换")
    do(intake.refer_voice_elsewhere, number=record_voice_with_parties(s), where="供电所")
    do(imported.close_imported_voice, voice=record_voice(s).voice, state=Voice.State.ANSWERED, reply="换好了")
    do(
        location.transfer_voice_to_community,
        number=record_voice_with_parties(s),
        community=s.world.yx,
        text="是银杏里的楼",
    )
    do(voiding.void_mistaken_voice, number=record_voice_with_parties(s))

    Restore.objects.create(backed_up_at=s.now, restored_at=s.now, seq=0, skipped=500, last_year=2026)
    reentered_number = record_voice_with_parties(s)
    do(lost_receipts.link_lost_receipt, number=reentered_number, lost_number="GH-2026-000123-4", secret="8K3Q7M2D")
    do(lost_receipts.unlink_lost_receipt, number=reentered_number)

    ticket_voice = do(
        tickets.record_hotline_ticket, ticket=tickets.HotlineTicket("DH01"), words="井盖响", community=s.world.gh
    )
    ticket_number = ticket_voice.thread.number
    do(tickets.correct_hotline_ticket, number=ticket_number, ticket=tickets.HotlineTicket("DH02"))
    do(tickets.save_ticket_reply, number=ticket_number, text="已修好")
    do(tickets.mark_ticket_replied, number=ticket_number)

    # A voice can be replaced only until its slip is printed. The action calls `record` to record the corrected voice.
    mistyped_number = record_voice_with_parties(s)
    Voice.objects.filter(thread__number=mistyped_number).update(slip_printed_at=None)
    do(voiding.replace_mistyped_voice, number=mistyped_number, record=lambda: record_voice(s))

    # `act` stands for typing in the form and must return a register number; which one does not matter here.
    (sheet,) = do(paper_forms.create_coded_paper_forms, form=Sheet.Form.values[0], place=s.world.gh, copies=1)
    do(paper_forms.process_paper_form_once, code=sheet.code, act=lambda _sheet: mistyped_number)


@who_may(
    {
        dispatches.record_unit_told: OPENER,
        dispatches.undo_unit_told: OPENER,
        dispatches.resend_dispatch: OPENER,
        unit_contacts.set_unit_contact: "matter.open or places.edit",
    }
)
def test_who_may_tell_a_unit_and_set_where_it_is_reached(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    number = open_matter(s)
    dispatch = Dispatch.objects.get().uuid
    do(dispatches.record_unit_told, number=number, dispatch=dispatch)
    do(dispatches.undo_unit_told, number=number, dispatch=dispatch)

    robot = {"robot_url": "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=made-up"}
    do(unit_contacts.set_unit_contact, unit=s.world.property, addresses=robot)
    do(dispatches.resend_dispatch, number=number, dispatch=dispatch)


@who_may({speaker_choices.answer_door_question: "speaker or slip"})
def test_who_may_answer_the_door_question(s: Scene) -> None:
    number = record_voice_with_parties(s)
    her = Viewer(slips=frozenset({number}))
    s.do(speaker_choices.answer_door_question, number=number, may_see=True, door="", phone="", by=her)


@who_may({nudges.nudge_own_matter: OWN})
def test_who_may_nudge(s: Scene) -> None:
    s.do(nudges.nudge_own_matter, number=open_matter(s), by=s.worker)


@who_may({danger_answers.report_going_at_once: HOLDER, danger_answers.report_unable_to_go: HOLDER})
def test_who_may_answer_a_danger(s: Scene) -> None:
    open_matter(s)
    s.do(danger_answers.report_going_at_once, job=load_job_sheet(Dispatch.objects.get()), by=s.world.unit)
    s.do(danger_answers.report_unable_to_go, job=load_job_sheet(Dispatch.objects.get()), text="", by=s.world.unit)


@who_may(
    {
        attention.raise_voice_urgency: OPENER,
        attention.lower_voice_urgency: OPENER,
        attention.record_danger_attended: OPENER,
        attention.record_later_words_handled: OPENER,
        attention.send_held_photos: OPENER,
        attention.record_recordings_heard: OPENER,
        attention.record_recording_played: OPENER,
        transcripts.confirm_transcripts: OPENER,
        transcripts.retry_transcriptions: OPENER,
        danger_question.confirm_danger: OWN,
        danger_question.deny_danger: OWN,
        speaker_choices.set_speaker_choice: OWN,
        reopening.disagree_with_answer: OWN,
        emergency_phones.set_emergency_phones: "places.edit",
    }
)
def test_who_may_set_urgency_and_handle_later_words(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    number = record_voice_with_parties(s)
    do(attention.raise_voice_urgency, number=number)
    do(attention.record_danger_attended, number=number)
    do(attention.lower_voice_urgency, number=number)
    do(attention.record_later_words_handled, number=number)
    do(attention.send_held_photos, number=number, uuids=[])
    do(attention.record_recordings_heard, number=number)
    do(danger_question.deny_danger, number=number)
    do(danger_question.confirm_danger, number=number)
    do(speaker_choices.set_speaker_choice, number=number, choice=SpeakerChoice.SMS, is_on=False)
    do(attention.record_recording_played, number=number, recording=Attachment())
    do(transcripts.confirm_transcripts, number=number, texts={})
    with patch.object(speech, "is_transcription_on", return_value=True):
        do(transcripts.retry_transcriptions, number=number)

    intake.answer_voice_directly(number=number, text="请找物业", by=s.worker, now=s.now)
    do(reopening.disagree_with_answer, number=number)
    do(emergency_phones.set_emergency_phones, place=s.world.gh, phones={"gas": "96777"}, by=s.clerk)


@who_may(
    {
        matters.open_matter: OPENER,
        matters.edit_matter_text: OPENER,
        matters.record_visit_arranged: OPENER,
        matters.edit_dispatch_texts: OPENER,
        withheld_texts.confirm_withheld_text_read: OPENER,
        matters.assign_matter_to_unit: OPENER,
        categories.recategorise_matter: OPENER,
        linking.link_voice_to_matter: OPENER,
        linking.lock_voices_to_link_together: OPENER,
        linking.link_own_voice_to_matter: "speaker or slip",
        linking.unlink_voice_from_matter: OPENER,
        matter_merging.split_matter: OPENER,
        matter_merging.merge_matters: OPENER,
        matter_merging.unmerge_matter: OPENER,
    }
)
def test_who_may_open_link_and_merge_matters(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    number = record_voice_with_parties(s)
    matter = do(matters.open_matter, number=number, **WORDING)
    version = Matter.objects.get().version
    do(matters.edit_matter_text, number=number, title="楼道的灯", description="不亮", based_on=version)
    do(matters.edit_dispatch_texts, number=number, contents={number: ReleasedContent("二楼的灯不亮")})
    do(matters.assign_matter_to_unit, number=number, unit=s.world.property)
    s.party("unit", s.world.unit)
    do(withheld_texts.confirm_withheld_text_read, number=number, seen="")
    do(categories.recategorise_matter, number=number, category="other", in_home=True, reason="分错了")
    do(matters.record_visit_arranged, number=number)

    second_number = record_voice_with_parties(s, s.world.li)
    do(linking.lock_voices_to_link_together, matter.thread.voice, together=[second_number])
    do(linking.link_voice_to_matter, voice=second_number, matter=number)
    do(linking.unlink_voice_from_matter, voice=second_number, matter=number, reason="不是一件事")
    second_speaker = s.party("speaker", s.world.li)
    do(linking.link_own_voice_to_matter, voice=second_number, matter=number, by=second_speaker)
    do(matter_merging.split_matter, number=number, voices=[second_number], reason="两件事", **WORDING)
    do(matter_merging.merge_matters, number=second_number, into=number, reason="还是一件事")
    do(matter_merging.unmerge_matter, number=second_number, reason="并错了")

    # Between two communities, the permission is needed in both.
    remote_number = record_voice_at(s, s.world.yx)
    matters.open_matter(number=remote_number, by=s.clerk, now=s.now, **WORDING)
    cross_community = {"reason": "一件事", "allowed": "matter.open and matter.open elsewhere", "by": s.clerk}
    do(matter_merging.merge_matters, number=remote_number, into=number, **cross_community)
    do(linking.link_voice_to_matter, voice=record_voice_at(s, s.world.yx), matter=number, **cross_community)


@who_may(
    {
        unit_actions.accept_matter: HOLDER,
        unit_actions.undo_matter_acceptance: HOLDER,
        unit_actions.request_call_to_reporting_resident: HOLDER,
        unit_actions.set_next_milestone: HOLDER,
        unit_actions.make_commitment: HOLDER,
        unit_actions.propose_commitment_date: HOLDER,
        unit_actions.report_matter_progress: HOLDER,
        unit_actions.deliver_commitment: HOLDER,
        finishing.finish_matter: HOLDER,
        unit_actions.reply_to_evaluation: HOLDER,
        unit_actions.explain_why_matter_unsolvable: HOLDER,
        unit_actions.decline_matter: HOLDER,
        referrals.refer_matter_outside: OPENER,
        unit_actions.propose_matter_handover: HOLDER,
        unit_actions.accept_or_refuse_handover: "matter.open or next unit but not unit",
        matters.record_call_outcome: "voice.record",
        matters.decide_extension_request: "matter.open but not unit",
        deadlines.pause_matter_clock: "matter.open but not unit",
        deadlines.resume_matter_clock: OPENER,
        withdrawals.keep_withdrawn_matter: OPENER,
        withdrawals.end_withdrawn_matter: OPENER,
        withdrawals.take_up_withdrawn_matter: OPENER,
        reminders.remind_responsible_unit: OPENER,
        reminders.supervise_matter: "matter.steer",
        reminders.end_matter_supervision: "matter.steer",
    }
)
def test_who_may_answer_a_matter(s: Scene) -> None:
    number = open_matter(s)
    unit = s.world.unit
    day = s.today + timedelta(days=3)
    do = partial(s.do, number=number, by=unit)

    # A worker may undo an acceptance that a worker entered for the unit. The unit's own is undone only by the unit.
    do(unit_actions.accept_matter, by=s.worker)
    do(unit_actions.undo_matter_acceptance)
    unit_actions.accept_matter(number=number, by=unit, now=s.now)
    do(unit_actions.undo_matter_acceptance, allowed="unit")

    do(reminders.remind_responsible_unit, text="请快一点", due=day, by=s.clerk)
    do(reminders.supervise_matter, text="街道盯着", due=day, by=s.clerk)
    do(reminders.end_matter_supervision, text="不盯了", by=s.clerk)
    any_pause_reason = next(iter(deadlines.PAUSE_REASONS))
    do(deadlines.pause_matter_clock, reason=any_pause_reason, until=day, text="等配件", by=s.worker)
    do(deadlines.resume_matter_clock, by=s.worker)

    call_request = do(unit_actions.request_call_to_reporting_resident, text="几楼？")
    s.do(matters.record_call_outcome, request=call_request, outcome="三楼", by=s.worker)

    do(unit_actions.set_next_milestone, text="先买灯", due=day)
    do(unit_actions.make_commitment, what="换灯", due=day)
    do(unit_actions.propose_commitment_date, due=day + timedelta(days=2), text="灯没到")
    do(matters.decide_extension_request, agreed=False, by=s.worker)

    # A colleague who enters a request for the unit may not decide on it. As a party she belongs to no group, so that
    # only having entered the request can be the cause of her refusal.
    unit_actions.propose_commitment_date(
        number=number, due=day + timedelta(days=2), text="来电话说灯没到", by=s.colleague, now=s.now
    )
    s.party("proposer", replace(s.colleague, groups=frozenset()))
    do(matters.decide_extension_request, agreed=True, allowed="matter.open but not unit or proposer", by=s.worker)

    do(unit_actions.report_matter_progress, text="灯到了")
    do(
        unit_actions.deliver_commitment,
        commitment=Commitment.objects.get().uuid,
        text="换了",
        photos=[photos.Photo(build_jpeg())],
    )
    do(unit_actions.reply_to_evaluation, text="再坏请告诉我们")

    # A second unit with a promise of its own does not answer for that of the first.
    shared_number = open_matter(s)
    unit_actions.make_commitment(number=shared_number, what="换灯", due=day, by=unit, now=s.now)
    with write_to_register(**s.system) as writer:
        locked = lock_matter(writer, shared_number)
        commitments.create_commitment(locked, name=str(uuid4()), owner=s.world.water, what="修水管", due=day)
        locked.save_and_notify()
    first_units_commitment = Commitment.objects.get(delivered_at=None, what="换灯")
    first_promise = {"number": shared_number, "commitment": first_units_commitment.uuid}
    do(unit_actions.propose_commitment_date, **first_promise, due=day + timedelta(days=2), text="灯没到")
    do(unit_actions.deliver_commitment, **first_promise, text="换了", photos=[photos.Photo(build_jpeg())])

    # Each of these two actions gives its matter a result, so each gets a new one.
    do(finishing.finish_matter, number=open_matter(s), text="换了", photos=[], without_photo=True)
    do(unit_actions.explain_why_matter_unsolvable, number=open_matter(s), text="不归我们管", ground="物业合同")

    withdrawn_number = open_matter(s)
    intake.withdraw_voice(number=withdrawn_number, by=s.worker, now=s.now)
    do(withdrawals.keep_withdrawn_matter, number=withdrawn_number, by=s.worker)
    do(withdrawals.end_withdrawn_matter, number=withdrawn_number, by=s.worker)
    do(withdrawals.take_up_withdrawn_matter, number=withdrawn_number, by=s.worker)

    returned_number = open_matter(s)
    do(unit_actions.decline_matter, number=returned_number, reason="不是我们的灯")
    matters.assign_matter_to_unit(number=returned_number, unit=s.world.property, by=s.worker, now=s.now)
    unit_actions.accept_matter(number=returned_number, by=unit, now=s.now)

    referred_number = open_matter(s)
    matters.assign_matter_to_unit(number=referred_number, unit=s.world.committee, by=s.clerk, now=s.now)
    do(referrals.refer_matter_outside, number=referred_number, where="区城管局", due=day, by=s.worker)

    # The unit hands the matter that it declined and then accepted over to the water works.
    do(unit_actions.propose_matter_handover, number=returned_number, unit=s.world.water, text="是水管")
    # "other unit" works for the water works, which is now asked to take over and so is no outsider any more.
    s.dismiss("other unit")
    do(
        unit_actions.accept_or_refuse_handover,
        number=returned_number,
        agreed=True,
        text="",
        by=s.party("next unit", s.world.water_unit),
    )


@who_may(
    {
        call_attempts.record_call_attempt: "voice.judge",
        evaluations.record_evaluation: "voice.judge but not unit or unit's officer or recorder",
        speaker_corrections.remove_misattributed_evaluation: (
            "voice.judge and matter.steer or caller and voice.judge but not unit"
        ),
        evaluations.reopen_closed_matter: OWN,
        second_thoughts.complete_own_evaluation: "speaker or slip",
        second_thoughts.undo_own_evaluation: "speaker or slip",
    }
)
def test_who_may_evaluate_a_matter(s: Scene) -> None:
    """While a matter is being evaluated, its unit may not change who evaluates it.

    Nor may the unit or the recorder withdraw a voice for its speaker. The `allowed` lines with "but not unit" are
    therefore stricter than the lines of the same actions in `test_who_may_act_on_a_voice`.

    "speaker" is Wang, "recorder" is the worker who recorded the voices, and "caller" makes the follow-up calls.
    """
    # `number` is recorded last, so "speaker" (Wang) and "slip" belong to it, and not to Li's `other_number`.
    other_number = record_voice_with_parties(s, s.world.li)
    number = open_matter(s)
    callback = s.world.callback
    linking.link_voice_to_matter(voice=other_number, matter=number, by=s.worker, now=s.now)
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="不归我们管", ground="物业合同", by=s.world.unit, now=s.now
    )

    # The worker recorded the voices. As a party she belongs to no group, so that nothing else can cause her refusal.
    s.party("recorder", replace(s.worker, groups=frozenset()))
    s.party("caller", callback)
    officer = s.person("物业经理")
    s.party("unit's officer", officer)
    appoint_to_office(group=s.world.property, title="经理", person=officer, starts_on=date(2024, 1, 1), **s.system)

    do = partial(s.do, by=callback)
    judge = partial(do, evaluations.record_evaluation, heard=True, solved=True, satisfied=5)
    do(
        speaker_corrections.reassign_voice_speaker,
        number=other_number,
        person=s.person("赵春兰"),
        allowed="voice.record and people.read but not unit",
        by=s.secretary,
    )
    do(speakers.promote_follower_to_evaluator, number=other_number, allowed="voice.record or voice.judge but not unit")
    do(call_attempts.record_call_attempt, voice=Voice.objects.get(thread__number=number), declined=False, again_at=None)
    judge(voice=number, how="phone")
    do(speaker_corrections.remove_misattributed_evaluation, number=number)

    # From here on, Wang evaluates with her own card.
    speaker = s.party("speaker", s.world.wang)
    judge(voice=number, how="card", allowed="speaker or slip", by=speaker)
    do(second_thoughts.undo_own_evaluation, voice=number, by=speaker)
    judge(voice=number, how="card", satisfied=None, allowed="speaker or slip", by=speaker)
    do(second_thoughts.complete_own_evaluation, voice=number, satisfied=5, by=speaker)
    do(intake.withdraw_voice, number=other_number, allowed="voice.record but not unit or recorder", by=s.secretary)
    do(evaluations.reopen_closed_matter, voice=number, text="又坏了", by=s.secretary)


@who_may(
    {
        petitions.receive_petition: OPENER,
        petitions.issue_petition_letter: "matter.steer",
        petitions.record_petition_letter_delivery: "matter.steer",
        petitions.recuse_petition_staff: "matter.steer",
        petitions.set_petition_time_limits: "rules.set anywhere",
        rules.add_response_class_version: "rules.set anywhere",
        rules.set_minimum_sample_size: "rules.set anywhere",
        routes.add_assignment_route: "rules.set",
        routes.end_assignment_route: "rules.set",
        categories.create_or_reword_category: "rules.set anywhere",
        categories.create_or_reword_kind: "rules.set anywhere",
        categories.activate_classifier_version: "system.run anywhere",
    }
)
def test_who_may_handle_petitions_and_set_local_rules(s: Scene) -> None:
    do = partial(s.do, by=s.clerk)
    number = record_voice_with_parties(s)
    do(petitions.receive_petition, number=number, by=s.worker)
    concerned_colleague = s.party("concerned", s.colleague)
    do(petitions.recuse_petition_staff, number=number, aside=[concerned_colleague.ref])
    do(petitions.issue_petition_letter, number=number, verb=petition.ACCEPTED, allowed="matter.steer but not concerned")
    any_service_method = next(iter(petition.SERVICE_METHODS))
    do(petitions.record_petition_letter_delivery, number=number, on=s.today, way=any_service_method)
    do(petitions.issue_petition_letter, number=number, verb=petition.ANSWERED, text="答复", authority="区政府")

    validity = {"starts_on": s.today + timedelta(days=1), "source": "街道的办法"}
    do(petitions.set_petition_time_limits, limits=petition.STATUTORY, **validity)
    class_values = rules.ResponseClassValues(
        name="一般",
        name_en="Ordinary",
        hours=0,
        days=5,
        working_days=0,
        pause_days=10,
        tell_community=1,
        tell_office=2,
        tell_leaders=3,
    )
    do(rules.add_response_class_version, code="ordinary", version=class_values, **validity)
    do(rules.set_minimum_sample_size, least=5, **validity)

    route = do(routes.add_assignment_route, place=s.world.gh, category="shared", unit=s.world.water, **validity)
    do(routes.end_assignment_route, route=route)

    do(categories.create_or_reword_category, code="pets", name="养犬", name_en="Dogs", words="狗", order=99)
    kind = {"name": "犬只扰民", "name_en": "Dogs", "words": "狗", "is_private": False, "in_use": True}
    do(categories.create_or_reword_kind, code="", category="shared", **kind)
    Learnt.objects.create(version=1, made_at=s.now, examples=20, last_decision=0, sha256="", data=b"")
    do(categories.activate_classifier_version, version=1, by=s.steward)


@who_may(
    {
        link_revocation.revoke_dispatch_link: OPENER,
        link_revocation.renew_dispatch_link: OPENER,
        matter_corrections.take_back_unit_answer: "unit",
    }
)
def test_who_may_change_a_link_or_take_back_an_answer(s: Scene) -> None:
    number = open_matter(s)
    s.do(link_revocation.revoke_dispatch_link, number=number, unit=s.world.property, by=s.worker)
    s.do(link_revocation.renew_dispatch_link, number=number, unit=s.world.property, by=s.worker)

    unit_actions.decline_matter(number=number, reason="是市政管道", by=s.world.unit, now=s.now)
    s.do(matter_corrections.take_back_unit_answer, number=number, by=s.world.unit)


@who_may(
    {
        voice_corrections.correct_voice_ending: OPENER,
        voice_corrections.correct_voice_phone: OWN,
        voice_corrections.correct_voice_photos: OWN,
        matter_corrections.correct_matter_urgency: OPENER,
        matter_corrections.correct_unit_report: HOLDER,
        matter_corrections.take_back_unit_result: HOLDER,
        assistance.add_assisting_unit: OPENER,
        assistance.report_assistance: "matter.open or second unit or other unit",
        assistance.remove_assisting_unit: OPENER,
    }
)
def test_who_may_correct_voices_and_matters(s: Scene) -> None:
    voice_number = record_voice_with_parties(s)
    do_on_voice = partial(s.do, number=voice_number, reason="记错了", by=s.worker)
    intake.answer_voice_directly(number=voice_number, text="周三换", by=s.worker, now=s.now)
    do_on_voice(voice_corrections.correct_voice_ending, text="周四换")
    do_on_voice(voice_corrections.correct_voice_phone, phone="13800000002")
    do_on_voice(voice_corrections.correct_voice_photos, photos=[photos.Photo(build_jpeg())])

    matter_number = open_matter(s)
    do_on_matter = partial(s.do, number=matter_number, by=s.worker)
    do_on_matter(matter_corrections.correct_matter_urgency, klass="danger", reason="漏电")
    finishing.finish_matter(
        number=matter_number, text="好了", photos=[], without_photo=True, by=s.world.unit, now=s.now
    )
    first_result = "delivered_0"  # a report is named by its verb and its position among those with that verb, from 0
    do_on_matter(matter_corrections.correct_unit_report, report=first_result, text="换好了", reason="写错了")
    do_on_matter(matter_corrections.take_back_unit_result, report=first_result, reason="报错了")

    do_on_matter(assistance.add_assisting_unit, unit=s.world.water, text="查水管")
    second_unit = s.party("second unit", s.world.water_unit)
    do_on_matter(assistance.report_assistance, unit=s.world.water, text="不漏", by=second_unit)
    do_on_matter(assistance.remove_assisting_unit, unit=s.world.water, text="办完了")
