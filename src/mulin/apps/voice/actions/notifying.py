"""Notifying speakers of each step, with the unit's text; never with a resident's words."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.assessment_deadlines import (
    ASK_IF_ACCEPTED,
    ASK_IF_SOLVED,
    ASKS_TO_EVALUATE,
    KEPT_SAY_KIND,
    REQUESTS,
    SHORT_REQUEST,
    OwnDeadline,
    map_voices_to_evaluation_deadlines,
)
from mulin.apps.voice.queries.conflicts_of_interest import is_speaker_in_responsible_unit, map_voices_to_people
from mulin.apps.voice.queries.receipt_tags import build_speaker_link
from mulin.apps.voice.queries.resident_news import ANY_UNIT, ResidentNews, join_sentences, tell_entry_to_resident
from mulin.apps.voice.queries.speaker_choices import can_receive_sms
from mulin.apps.voice.rules.matter import LIVE, compute_matter_state_from_entries
from mulin.apps.voice.rules.rounds import WINDOW_DAYS
from mulin.apps.voice.rules.state import MatterState
from mulin.core.dates import to_deadline_day
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_date
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import delivery_records, direct_recipients, following, kinds
from mulin.core.notifications.actions import Addressee, MessageDetails
from mulin.core.notifications.contacts import Contact
from mulin.core.notifications.models import Notification
from mulin.core.notifications.rules import MAX_PENDING_AGE
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key
from mulin.core.records.writing import EntryData, RegisterWriter

APP = "voice"
ASSESSMENT = kinds.NotificationKind("voice.assessment", at_once=True)  # a weekly digest would use up the days to answer
OPENS_ASSESSMENT = frozenset({"delivered", "explained"})
ENDS_ASSESSMENT = frozenset({"settled", "reopened"})
# Tells a speaker who was notified late, or never, that a closed matter can still be evaluated.
KEPT_SAY = kinds.NotificationKind(KEPT_SAY_KIND, at_once=True)
# That a report was taken in, by itself or with a neighbour's, is worth a text but no call or visit.
TAKEN_IN = kinds.NotificationKind("voice.taken_in", is_gateway_only=True)
# Nobody rings or visits a neighbour who only pressed 我也遇到了, except to ask for a rating that she may give.
ME_TOO_NEWS = kinds.NotificationKind("voice.me_too_news", is_gateway_only=True)
_TAKING_IN_EVENT_TYPES = frozenset({"opened", "linked_to", "merged"})
SILENT_EVENT_TYPES = frozenset(
    {
        "acceptance_taken_back",  # sent only to those notified of the acceptance
        "judged",
        "judgement_completed",
        "judgement_taken_back",  # sent only to those notified of the verdict
        "edited",
        "linked",
        "unlinked",
        "speakers_marked",
        "speakers_left",
        "kept_after_withdrawal",
        "asked",
        "call_wanted",
        "called",
        "visit_arranged",  # the worker has just spoken to the resident
        "late_told",
        "missed",
        "holiday_skipped",
        "reply_recounted",
        "ticket_due_set",
        "split",
        "recategorised",
        "assistance_asked",
        "assistance_ended",
    }
)
_ADDRESSEE_COLUMNS = ("place_path", "speaker_name", "speaker_phone", "confidential", "slip_mac", "wants_sms")
ACTIVE_VOICES = (
    Voice.objects.exclude(state__in=Voice.GONE)
    .select_related("thread", "speaker")
    .only(*_ADDRESSEE_COLUMNS, "source_key", "thread__number", "speaker__id", "speaker__phone")
)


def _name_acting_unit(matter: Matter, entry: EntryData, writer: RegisterWriter) -> str:
    """Return the unit's name if the entry was made by or for the unit that holds the matter.

    Another unit may owe a part of the work, so any other entry gets `ANY_UNIT`, the general words "the unit in charge".
    """
    holder = str(matter.holder.uuid)
    is_own = holder in writer.by.groups or entry.on_behalf_of == f"unit:{holder}"  # `groups`: the actor's units
    return matter.holder.name if is_own else ANY_UNIT


def _write_notification_text(subject: str, steps: Sequence[ResidentNews]) -> str:
    """Write a notification that names its subject, then tells each step with what was written to it."""
    return f"{subject}，" + "".join(step.text for step in steps)


def _build_notification_details(
    steps: Sequence[ResidentNews], title: str, link: str, request: str = ""
) -> MessageDetails:
    """Build a notification's short form from its steps, with what was written to them as its note."""
    news = join_sentences(step.short or step.sentence for step in steps).removesuffix("。")
    note = join_sentences(step.note for step in steps).removesuffix("。")
    return MessageDetails(short=ShortMessage(news + request, title=title, note=note), link=link)


def _takes_sms(voice: Voice) -> bool:
    return voice.wants_sms and can_receive_sms(voice.telephone)


def build_speaker_notification_drafts(voices: Iterable[Voice]) -> list[Addressee]:
    """Build one notification draft per speaker, under that speaker's first voice, so nobody is notified twice.

    A voice for which the speaker asked for text messages comes before their others, and then one with words.
    """
    ordered_voices = sorted(voices, key=lambda voice: (not voice.wants_sms, voice.is_me_too, voice.pk))
    people_by_voice = map_voices_to_people(ordered_voices)
    drafts: dict[object, Addressee] = {}
    for voice in ordered_voices:
        people = people_by_voice[voice.pk]
        is_identified = len(people) == 1 and not voice.confidential
        person = people[0] if is_identified else None
        draft = Addressee(
            voice.thread.number, person, voice.place_path, phone=bool(voice.speaker_phone), sms=_takes_sms(voice)
        )
        drafts.setdefault(person or _build_unidentified_speaker_key(voice), draft)
    return list(drafts.values())


def _build_unidentified_speaker_key(voice: Voice) -> object:
    """Return a key that two voices share if they give the same telephone and name; without a telephone, none do."""
    if voice.speaker_phone:
        return extract_phone_digits(voice.speaker_phone), build_name_key(voice.speaker_name)
    return voice.pk


def _map_voices_to_links(voices: Iterable[Voice]) -> dict[str, str]:
    return {voice.thread.number: build_speaker_link(voice) for voice in voices}


def _ask_speakers_to_evaluate(
    matter: Matter, voices: Sequence[Voice], text: str, details: MessageDetails, now: datetime
) -> None:
    """Queue the request to evaluate, for each speaker with the link that opens their own list."""
    links = _map_voices_to_links(voices)
    messages = []
    for draft in build_speaker_notification_drafts(voices):
        own_details = replace(details, kind=ASSESSMENT.name, link=links[draft.number])
        messages.append((draft, notifications.build_notification(APP, draft, matter.thread.number, text, own_details)))
    notifications.save_deliverable_notifications(messages, now)


def _list_matter_voices(matter: Matter, writer: RegisterWriter) -> list[Voice]:
    """Return a matter's active reports (voices), with the columns needed to notify their authors."""
    if not matter.merged_into:
        return list(ACTIVE_VOICES.filter(links__matter_id=matter.pk, links__undone_at=None))

    # They have moved on already, and only its state still lists them.
    state = compute_matter_state_from_entries(writer.list_thread_entries(matter.thread))
    return list(ACTIVE_VOICES.filter(thread__number__in=state.voices if state else ()))


def _mark_if_only_taken_in(details: MessageDetails, event_types: set[str]) -> MessageDetails:
    return replace(details, kind=TAKEN_IN.name) if event_types <= _TAKING_IN_EVENT_TYPES else details


def remove_evaluation_requests(rows: Sequence[Notification]) -> None:
    """Remove the request to evaluate from unsent notifications, keeping the unit's report in them."""
    for notification in rows:
        for request in REQUESTS:
            notification.text = notification.text.replace(request, "")
        if "news" in notification.short:
            for request in (SHORT_REQUEST, *REQUESTS):
                notification.short["news"] = notification.short["news"].replace(request, "")
    Notification.objects.bulk_update(rows, ["text", "short"])


def _list_late_evaluation_invitations(matter: Matter) -> QuerySet[Notification]:
    return Notification.objects.filter(about=matter.thread.number, kind=KEPT_SAY.name)


def cancel_late_evaluation_invitation(matter: Matter, state: MatterState, voice: str, now: datetime) -> None:
    """Cancel pending messages inviting a resident to evaluate a closed matter, under any of their reports."""
    own_voices = [number for number in state.voices if state.get_speaker_key(number) == state.get_speaker_key(voice)]
    delivery_records.expire_pending_notifications(
        _list_late_evaluation_invitations(matter).filter(number__in=own_voices), now
    )


def _plan_late_invitation(deadline: OwnDeadline, now: datetime) -> tuple[str, datetime]:
    """Return the words that tell a speaker how long they can evaluate, and until when the message may be sent."""
    # A speaker's time to evaluate starts when they are notified of the result. If it has, the message names its end.
    if deadline.is_notified:
        return f"{format_brief_time(to_deadline_day(deadline.ends))}前", deadline.ends

    # Otherwise it starts when this message arrives. The message promises all the `WINDOW_DAYS`, so it must be sent
    # while they still fit.
    latest_possible_end = deadline.ends
    last_start_of_window = latest_possible_end - timedelta(days=WINDOW_DAYS)
    too_old_at = now + MAX_PENDING_AGE  # that start may be far off, and a message this old is no longer news
    return f"{WINDOW_DAYS}天内", min(last_start_of_window, too_old_at)


def send_late_evaluation_invitations(matter: Matter, state: MatterState, now: datetime) -> None:
    """Tell residents whose own evaluation deadline has not passed that they may evaluate the closed matter."""
    deadlines = {
        number: deadline
        for number, deadline in map_voices_to_evaluation_deadlines(matter).items()
        if now < deadline.ends and state.get_speaker_key(number) not in state.evaluations_by_speaker
    }
    # `defer(None)` loads all columns, as the check for a conflict of interest needs more than `ACTIVE_VOICES` has.
    voices = ACTIVE_VOICES.filter(thread__number__in=deadlines).defer(None)
    links = _map_voices_to_links(voices)

    messages = []
    evaluators = (voice for voice in voices if not is_speaker_in_responsible_unit(voice, matter, state))
    for draft in build_speaker_notification_drafts(evaluators):
        time_limit_text, send_until = _plan_late_invitation(deadlines[draft.number], now)
        details = MessageDetails(
            kind=KEPT_SAY.name,
            short=ShortMessage(f"{time_limit_text}仍可评价", title=matter.title),
            link=links[draft.number],
            until=send_until,
        )
        text = f"您反映的“{matter.title}”，{time_limit_text}仍可评价，结果会重新统计。请凭回执评价，或直接告诉社区。"
        messages.append((draft, notifications.build_notification(APP, draft, matter.thread.number, text, details)))
    notifications.save_deliverable_notifications(messages, now)


def _find_answer_behind_verdict(verdict: EntryData, entries: Sequence[EntryData]) -> EntryData | None:
    """Return the speaker's answer that settled or reopened the matter, or None if no answer did.

    A speaker answers by evaluating ("judged") or by saying that the problem is back ("said_again"). The entries of one
    action share their time, so an answer with the verdict's time is the one that led to it.
    """
    answers = [entry for entry in entries if entry.verb in {"judged", "said_again"} and entry.at == verdict.at]
    return answers[-1] if answers else None


def _does_verdict_match_answer(verdict: EntryData, answer: EntryData) -> bool:
    says_solved = answer.payload.get("solved")  # a "said_again" entry has no such key, and means unsolved
    expected_verb = "settled" if says_solved else "reopened"
    return verdict.verb == expected_verb


def _find_speakers_who_said_so(matter: Matter, announced: Sequence[EntryData], writer: RegisterWriter) -> set[str]:
    """Return the numbers of the voices whose speaker already knows everything in `announced`.

    For example, a speaker answers "solved", and that settles the matter at once. If there is no other news, this
    speaker is not told that the matter was settled.
    """
    verdict = announced[-1]
    has_other_news = len(announced) > 1
    if has_other_news or verdict.verb not in ENDS_ASSESSMENT:
        return set()

    entries = list(writer.list_thread_entries(matter.thread))
    answer = _find_answer_behind_verdict(verdict, entries)
    if answer is None or not _does_verdict_match_answer(verdict, answer):
        return set()

    state = compute_matter_state_from_entries(entries)
    assert state is not None  # noqa: S101  a matter with a verdict has been opened
    speaker = state.get_speaker_key(answer.payload["voice"])
    return {number for number in state.voices if state.get_speaker_key(number) == speaker}


def _withdraw_outdated_invitations(matter: Matter, event_types: set[str], now: datetime) -> None:
    """Stop unsent notifications from asking for an evaluation, once these events have decided the round."""
    if event_types & ENDS_ASSESSMENT:
        unsent = Notification.objects.filter(ASKS_TO_EVALUATE, about=matter.thread.number, done_at=None)
        remove_evaluation_requests(list(unsent))
    if "reopened" in event_types:
        delivery_records.expire_pending_notifications(_list_late_evaluation_invitations(matter), now)


def _find_me_too_followers(matter: Matter, voices: Sequence[Voice]) -> set[str]:
    """Return the numbers of the voices whose speakers only pressed 我也遇到了, and may not evaluate."""
    me_too_ids = [voice.pk for voice in voices if voice.is_me_too]
    links = matter.links.filter(voice__in=me_too_ids, undone_at=None, judges=False)
    return set(links.values_list("voice__thread__number", flat=True))


def _tell_speakers(
    matter: Matter,
    voices: Sequence[Voice],
    drafts: Sequence[Addressee],
    text: str,
    details: MessageDetails,
    *,
    now: datetime,
) -> None:
    me_too_numbers = {voice.thread.number for voice in voices if voice.is_me_too}
    messages = []
    for draft in drafts:
        own_details = replace(details, kind=ME_TOO_NEWS.name) if draft.number in me_too_numbers else details
        messages.append((draft, notifications.build_notification(APP, draft, matter.thread.number, text, own_details)))
    notifications.save_deliverable_notifications(messages, now)


def notify_matter_speakers(matter: Matter, entries: Sequence[EntryData], writer: RegisterWriter) -> None:
    """Notify a matter's speakers and followers of its new entries, in Chinese."""
    # A new unit is no news until it answers, unless she would wait in vain for the former one.
    announced = [
        entry for entry in entries if entry.verb not in SILENT_EVENT_TYPES or "date_cancelled" in entry.payload
    ]
    if not announced:
        return

    event_types = {entry.verb for entry in announced}
    _withdraw_outdated_invitations(matter, event_types, writer.now)

    voices = _list_matter_voices(matter, writer)
    followers = following.list_thread_followers(matter.thread.number) if matter.thread.public else []
    if not voices and not followers:
        return

    has_open_work = matter.phase in LIVE
    with translation.override("zh-hans"):
        steps = [
            tell_entry_to_resident(entry, _name_acting_unit(matter, entry, writer), has_open_work=has_open_work)
            for entry in announced
        ]
        link = reverse("voice:thread", args=[matter.thread.number]) if matter.thread.public else ""
    text = _write_notification_text(f"您反映的“{matter.title}”", steps)
    details = _mark_if_only_taken_in(_build_notification_details(steps, matter.title, link), event_types)

    speakers = build_speaker_notification_drafts(voices)
    is_ready_for_evaluation = event_types & OPENS_ASSESSMENT and not has_open_work
    if is_ready_for_evaluation:
        question = ASK_IF_ACCEPTED if "explained" in event_types else ASK_IF_SOLVED
        request_details = _build_notification_details(steps, matter.title, link, request=SHORT_REQUEST)
        onlookers = _find_me_too_followers(matter, voices)
        asked = [voice for voice in voices if voice.thread.number not in onlookers]
        _ask_speakers_to_evaluate(matter, asked, text + question, request_details, writer.now)
        uninformed = [draft for draft in speakers if draft.number in onlookers]
    else:
        informed = _find_speakers_who_said_so(matter, announced, writer)
        uninformed = [draft for draft in speakers if draft.number not in informed]
    _tell_speakers(matter, voices, uninformed, text, details, now=writer.now)

    speaker_people = {draft.person for draft in speakers}
    follower_drafts = [
        direct_recipients.build_person_addressee(follower) for follower in followers if follower not in speaker_people
    ]
    notifications.queue_notifications(
        app=direct_recipients.APP,
        about=matter.thread.number,
        text=_write_notification_text(f"您关注的“{matter.title}”", steps),
        drafts=follower_drafts,
        now=writer.now,
        details=details,
    )


def notify_voice_speaker(voice: Voice, entry: EntryData, writer: RegisterWriter) -> None:
    """Notify the author of a report (voice) of a new register entry on that report itself."""
    with translation.override("zh-hans"):
        steps = [tell_entry_to_resident(entry)]
        details = _build_notification_details(steps, title="", link=build_speaker_link(voice))
    text = _write_notification_text(f"您{format_chinese_date(voice.heard_at)}反映的事", steps)
    number = voice.thread.number
    notifications.queue_notifications(
        app=APP,
        about=number,
        text=text,
        drafts=build_speaker_notification_drafts([voice]),
        now=writer.now,
        details=_mark_if_only_taken_in(details, {entry.verb}),
    )


def _get_phone_for_news(voice: Voice) -> str:
    """Return the number for a voice's messages; the outbox heeds a speaker's refusal, but knows no representative."""
    representative = voice.representative_to_call
    return representative.callable_phone if representative else voice.telephone


def get_speaker_contacts(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return the name, address and phone number of each voice's speaker, by voice number."""
    voices = Voice.objects.filter(thread__number__in=list(numbers)).select_related("thread", "speaker", "place")
    return {
        voice.thread.number: Contact(
            name=voice.listed_name or _("匿名"),
            door=(voice.speaker or voice).place.title,
            phone=_get_phone_for_news(voice),
            subject=voice.speaker.uuid if voice.speaker else voice.uuid,
            wants_sms=voice.wants_sms,
        )
        for voice in voices.select_related("speaker__place")
    }
