"""Actions on a new voice: record, correct, consent, answer on the spot, refer, withdraw."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import attention, notifying, receipts, recordings, speakers
from mulin.apps.voice.actions.closing_places import move_voice_to_closing_place
from mulin.apps.voice.actions.consent import require_guardian_consent, set_voice_publication_consent
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.dispatch_texts import list_sealed_dispatch_texts
from mulin.apps.voice.actions.former_places import follow_merged_place, record_places_since_heard
from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH, NOWHERE, ProblemLocation, erase_voice_location
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
    require_voice_waiting,
)
from mulin.apps.voice.actions.photos import (
    Photo,
    delete_resident_attachments,
    store_later_photos,
    store_resident_photos,
    withhold_new_photos,
)
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.released_words import list_sealed_shortened_words
from mulin.apps.voice.models import Channel, Correction, Posted, Voice, VoiceKind, WeChatLink
from mulin.apps.voice.public_texts import request_review_of_matters
from mulin.apps.voice.queries.corrections import list_sealed_correction_texts
from mulin.apps.voice.queries.petitions import list_sealed_letter_texts
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, REPORT_RECORDING
from mulin.apps.voice.rules.deadlines import FIRST_RESPONSE_TIME
from mulin.apps.voice.rules.text_cleaning import (
    RECORDING_PLACEHOLDER,
    clean_limited_text,
    format_photo_placeholder,
    format_recording_placeholder,
    strip_unstorable_characters,
)
from mulin.apps.voice.rules.tickets import redact_caller_details
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.events import VoiceHeard, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.delivery_records import expire_pending_notifications
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.people.rules import phone
from mulin.core.places.models import Place
from mulin.core.places.queries import find_community_of_path, get_community_path
from mulin.core.records import idempotency
from mulin.core.records import search as search_index
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

MAX_VOICE_AGE = timedelta(days=365 * 60)  # catches a mistyped year
# The lengths of `Voice.speaker_name` and `Voice.speaker_phone`
_MAX_NAME_LENGTH = 120
_MAX_PHONE_LENGTH = 40


@dataclass(frozen=True)
class Speaker:
    """The source of a voice: a registered person, a unit, or a passer-by's own details (all may be empty).

    `phone` is the contact number for this voice; for a registered person it is stored only if it differs.
    `through` is the person who spoke on the speaker's behalf, as a mother for her son.
    `home` is the speaker's address as written, where it matches no known door.
    """

    person: Person | None = None
    group: Group | None = None
    name: str = ""
    phone: str = ""
    through: Person | None = None
    home: str = ""

    def get_contact_for_voice(self) -> tuple[str, str]:
        """Return the name and phone number to store on the voice because no person record holds them.

        A phone number in the name field is moved, since an API client or a file cannot be asked again.
        """
        name = self.name
        telephone = self.phone
        if self.person:
            name = ""
            if phone.extract_phone_digits(telephone) == phone.extract_phone_digits(self.person.phone):
                telephone = ""
        elif phone.looks_like_phone_number(name) and not telephone:
            telephone = name
            name = ""

        stored_name = strip_unstorable_characters(name)[:_MAX_NAME_LENGTH]
        stored_telephone = strip_unstorable_characters(telephone)[:_MAX_PHONE_LENGTH]
        return stored_name, stored_telephone


ANONYMOUS = Speaker()


def _get_community_code(path: str) -> str:
    """Return the community's code in a place path, or the sub-district's if the path has no community."""
    subdistrict_code, *lower_codes = path.strip("/").split("/")
    return lower_codes[0] if lower_codes else subdistrict_code


def clean_voice_text(words: str) -> str:
    """Return a voice's text as it may be stored; refuse an empty one."""
    text = clean_limited_text(words)
    if not text:
        raise Refusal(_("请填写反映的内容。"))
    return text


def clean_voice_text_and_time(words: str, heard_at: datetime | None, now: datetime) -> tuple[str, datetime]:
    """Return the text of a resident's report (voice) and the time it was received, both cleaned for storing."""
    return clean_voice_text(words), clean_voice_received_time(heard_at, now)


def clean_voice_received_time(heard_at: datetime | None, now: datetime) -> datetime:
    """Return when a resident's report was received, by default now; refuse the future or over 60 years ago."""
    heard = heard_at or now
    if heard > now + timedelta(minutes=5):
        raise Refusal(_("时间不能晚于当前时间。"))
    if heard < now - MAX_VOICE_AGE:
        raise Refusal(_("时间过早，请核对年份。"))
    return heard


def _detach_speaker_from_record(speaker: Speaker) -> Speaker:
    """Return a speaker with only a name and telephone in place of a person's record, and without a home."""
    if speaker.person:
        return Speaker(name=speaker.person.name, phone=speaker.phone or speaker.person.phone)
    return replace(speaker, home="")


def _load_earlier_receipt(number: str, key: str, *, with_slip: bool) -> Receipt:
    voice = Voice.objects.select_related("thread", "place", "words").get(thread__number=number)
    # The secret is derived from the form token, so a repeated submission gets the same receipt.
    secret = receipts.derive_receipt_secret(number, key) if with_slip else ""
    return Receipt(voice, secret)


def _build_speaker_payload(speaker: Speaker, *, words_public: bool) -> dict[str, object]:
    payload: dict[str, object] = {
        "unit": str(speaker.group.uuid) if speaker.group else "",
        "words_public": words_public,
    }
    if speaker.through:
        payload["spoken_by"] = str(speaker.through.uuid)
    return payload


def _clean_first_words(words: str, heard_at: datetime | None, now: datetime, *, has_file: bool) -> tuple[str, datetime]:
    """Return a new voice's text and the time it was received; the text may be empty if a file stands in for it."""
    if has_file:
        return clean_limited_text(words), clean_voice_received_time(heard_at, now)
    return clean_voice_text_and_time(words, heard_at, now)


def compute_first_response_time(start: datetime, *, is_danger: bool = False) -> datetime:
    """Return by when a report that waits from `start` is to be answered: on a holiday only if it is a danger."""
    deadline = start + FIRST_RESPONSE_TIME
    return deadline if is_danger else get_cached_calendar().postpone_deadline(deadline)


def _compute_first_response_deadline(ticket_due_at: datetime | None, now: datetime) -> datetime:
    response_due = compute_first_response_time(now)
    return min(response_due, ticket_due_at) if ticket_due_at else response_due


def _get_person_acted_for(by: Viewer, speaker: Speaker) -> str:
    """Return the uuid of the registered speaker for whom a staff member records a voice, or ""."""
    person_ref = str(speaker.person.uuid) if speaker.person else ""
    is_staff = bool(by.grants)  # a resident has no granted permissions
    return person_ref if is_staff and by.person != person_ref else ""


class _Report(NamedTuple):
    """The values of a new voice that can reveal who spoke."""

    speaker: Speaker
    text: str
    place: Place
    words_public: bool


def _make_report_confidential(report: _Report) -> _Report:
    """Return the report without its link to the person's record and home, and with a text that names no caller."""
    speaker = _detach_speaker_from_record(report.speaker)
    return _Report(
        speaker=speaker,
        text=redact_caller_details(report.text, *speaker.get_contact_for_voice()),
        place=find_community_of_path(report.place.path) or report.place,
        words_public=False,
    )


def _store_first_words(
    text: str, voice_number: str, build_placeholder: Callable[[str], str] | None
) -> tuple[Sealed, dict[str, Any]]:
    """Store a new voice's text, or a placeholder if it has none; return the row and the reference for an entry."""
    build_placeholder = build_placeholder or format_recording_placeholder
    return store_sealed_text(text or build_placeholder(voice_number))


def record_voice(
    *,
    by: Viewer,
    now: datetime,
    words: str,
    channel: str,
    place: Place,
    kind: str = VoiceKind.COMPLAINT,
    speaker: Speaker = ANONYMOUS,
    heard_at: datetime | None = None,
    words_public: bool = False,
    words_for_unit: bool = False,
    unit_may_call: bool = False,
    wants_sms: bool = False,
    with_slip: bool = True,
    stack: uuid.UUID | None = None,
    where: ProblemLocation | str = NOWHERE,
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    name_file: Callable[[str], str] | None = None,
    ticket: str = "",
    ticket_due_at: datetime | None = None,
    handed_at: datetime | None = None,
    confidential: bool = False,
    category: str = "",
    source_key: str = "",
    urgent: bool = False,
    has_ended: bool = False,
    key: str = "",
) -> Receipt:
    """Record a new voice under a new register number and, with `with_slip`, issue its receipt secret.

    The response time runs from `now`, not from `heard_at`. Repeating a `key` records nothing and returns the same
    receipt.

    - `words` may be empty if there is a `recording` or a photo, or if one will arrive later. For the latter the
      caller passes `name_file`, a function that makes a placeholder text from the voice's number.
    - `place` is the speaker's door or community, and decides who works on the voice. `where` locates the problem.
    - `words_for_unit` means the speaker was told that the unit reads the words without names, doors and telephones.
      `unit_may_call` and `wants_sms` are the speaker's own choices. A `confidential` voice has none of the three.
    - `stack` is shared by the paper notes that a worker enters as one batch.
    - For a voice from a hotline, `ticket` is its number there and `handed_at` when the hotline handed it over.
      `ticket_due_at` is the hotline's deadline, which shortens the response time if it is earlier.
    - `source_key` identifies the voice at its source, so that it is recognised if it arrives again.
    - Words of danger make the voice urgent, and so does `urgent`; not so for an imported ticket that `has_ended`.

    Raises
    ------
    BadFile
        A photo is invalid.
    BadSound
        The recording is invalid.
    """
    checked_recording = recordings.validate_optional_audio_recording(recording)
    if photos and not checked_recording:
        name_file = name_file or format_photo_placeholder
    has_file = bool(checked_recording) or name_file is not None
    text, heard_time = _clean_first_words(words, heard_at, now, has_file=has_file)
    report = _Report(
        speaker=speaker, text=text, place=follow_merged_place(place), words_public=words_public and bool(text)
    )

    location = ProblemLocation(where) if isinstance(where, str) else where
    location_fields = location.to_voice_fields()
    location_fields["spot"] = location.place and follow_merged_place(location.place)
    due = _compute_first_response_deadline(ticket_due_at, now)

    if confidential:
        report = _make_report_confidential(report)
        location_fields["for_unit"] = False  # `for_unit` lets the responsible unit read the location and see the photos
    address = report.speaker.home or ("" if confidential else location.address)

    name, telephone = report.speaker.get_contact_for_voice()
    if report.words_public:
        require_guardian_consent(report.speaker.person, now)

    place_path = report.place.path
    with write_to_register(by=by, now=now, on_behalf_of=_get_person_acted_for(by, report.speaker)) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return _load_earlier_receipt(earlier_number, key, with_slip=with_slip)

        thread = writer.open_thread(
            kind="voice",
            place_code=_get_community_code(place_path),
            place_path=place_path,
            state=Voice.State.WAITING,
            year=to_local_date(now).year,
            due=due,
        )

        sealed, words_ref = _store_first_words(report.text, thread.number, build_placeholder=name_file)
        voice = Voice.objects.create(
            thread=thread,
            words=sealed,
            kind=kind,
            channel=channel,
            place=report.place,
            place_path=place_path,
            address=clean_limited_text(address, MAX_LOCATION_LENGTH),
            **location_fields,
            speaker=report.speaker.person,
            speaker_group=report.speaker.group,
            spoken_by=report.speaker.through,
            speaker_name=name,
            speaker_phone=telephone,
            recorded_by=by.ref,
            heard_at=heard_time,
            recorded_at=now,
            due_at=due,
            words_public=report.words_public,
            words_released_at=now if report.words_public else None,
            words_review=Voice.WordsReview.WAITING if report.words_public else Voice.WordsReview.PASSED,
            words_for_unit=words_for_unit and not confidential,
            unit_may_call=unit_may_call and not confidential,
            wants_sms=wants_sms and not confidential,
            stack=stack,
            ticket=ticket,
            ticket_due_at=ticket_due_at,
            handed_at=handed_at,
            confidential=confidential,
            category=category,
            source_key=source_key,
        )
        withhold_new_photos(voice, photos)
        is_only_community = place.path == get_community_path(place.path)
        record_places_since_heard(voice, (location.place or place) if is_only_community else place, by)

        writer.add_entry(
            thread,
            "heard",
            {
                "words": words_ref,
                "channel": channel,
                "kind": kind,
                "place": get_community_path(place_path),
                "heard_at": heard_time.isoformat(),
                **_build_speaker_payload(report.speaker, words_public=report.words_public),
                **store_resident_photos(thread, photos, role="said", now=now),
                **recordings.build_recording_payload(checked_recording),
            },
        )

        search_text = search.join_search_text(sealed.text, location_fields["where"])
        search_index.index_search_text(
            search.VOICE, voice.pk, search_text, marks=search.build_community_search_tags(place_path)
        )
        if not has_ended:
            has_recording_placeholder = voice.only_aloud  # also true while the recording has yet to arrive
            has_recording = checked_recording is not None or has_recording_placeholder
            words_and_place = f"{report.text}。{location_fields['where']}"
            attention.note_first_words(voice, words_and_place, recording=has_recording, urgent=urgent, now=now)

        receipt = receipts.issue_receipt(writer, voice, key=key) if with_slip else Receipt(voice, "")
        idempotency.store_form_token_result(key, thread.number)
        publish_event(VoiceHeard(thread.number, place_path, channel, now))
        recordings.store_audio_recording(thread, checked_recording, role=REPORT_RECORDING, now=now)
    return receipt


def _date_speakers_step(voice: Voice, day: date | None, writer: RegisterWriter) -> datetime | None:
    """Return the moment of an earlier day's step that a worker enters for a speaker, or None if it happens now."""
    if day is None or not gate.has_permission(writer.by, "voice.record", voice):
        return None
    return act_times.date_step_on_voice(day, heard_at=voice.heard_at, now=writer.now)


def add_voice_supplement(
    *,
    number: str,
    words: str,
    by: Viewer,
    now: datetime,
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    for_unit: bool = False,
    urgent: bool = False,
    was_asked: bool = False,
    key: str = "",
    on: date | None = None,
) -> Correction | None:
    """Add a supplement to one's own voice, keeping the original; return None if the form token was already used.

    Every supplement becomes a worker's task, in any state of the voice. Words of danger, or `urgent`, make the task
    urgent. `for_unit` means the speaker was told beforehand that the unit reads the supplement, and `was_asked` that
    the speaker has been asked about danger for its recording already.

    Despite their names, the model `Correction` and the verb "corrected" stand for such a supplement. The corrections
    that staff make to a record are entries with other verbs.

    Raises
    ------
    BadFile
        A photo is invalid.
    BadSound
        The recording is invalid.
    """
    checked_recording = recordings.validate_optional_audio_recording(recording)
    text = clean_limited_text(words) if checked_recording else clean_voice_text(words)
    if not text:  # allowed only with a recording
        text = RECORDING_PLACEHOLDER

    with voice_transaction(number, by=by, now=now) as writer:
        if idempotency.claim_form_token(key, now=now) is not None:
            return None
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)

        sealed, words_ref = store_sealed_text(text)
        payload: dict[str, object] = {
            "words": words_ref,
            **store_later_photos(voice, photos, role="added", by=by, now=now),
        }
        payload |= recordings.build_recording_payload(checked_recording)
        payload |= act_times.build_act_payload(_date_speakers_step(voice, on, writer))
        writer.add_entry(voice.thread, "corrected", payload, on_behalf_of=get_represented_speaker(by, voice))
        idempotency.store_form_token_result(key, number)

        supplement = Correction.objects.create(voice=voice, words=sealed, at=now, by=by.ref, for_unit=for_unit)
        has_recording = checked_recording is not None
        attention.note_later_words(voice, text, recording=has_recording, urgent=urgent, was_asked=was_asked, now=now)
        search_index.refresh_search_index(search.VOICE, [voice.pk])
        recordings.store_audio_recording(voice.thread, checked_recording, role=ADDITION_RECORDING, now=now)
        return supplement


def confirm_transcribed_voice_text(*, number: str, by: Viewer, now: datetime, on: date | None = None) -> Voice:
    """Confirm that the words somebody else recorded are the speaker's; confirming again changes nothing."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        if not voice.by_another_hand:
            raise Refusal(_("该内容由本人提交，无需确认。"))
        require_active_voice(voice)
        is_recorder = by.ref and by.ref == voice.recorded_by
        if is_recorder and not gate.has_permission(by, "own", voice):
            raise Refusal(_("该诉求由您登记，您不能代反映人确认，请交由其他同事办理。"))

        if voice.confirmed_at is None:
            done_at = _date_speakers_step(voice, on, writer)
            voice.confirmed_at = done_at or now
            voice.save(update_fields=["confirmed_at"])
            payload = act_times.build_act_payload(done_at)
            writer.add_entry(voice.thread, "confirmed", payload, on_behalf_of=get_represented_speaker(by, voice))
    return voice


def close_waiting_voice(
    writer: RegisterWriter,
    voice: Voice,
    state: str,
    event_type: str,
    payload: dict[str, object],
    *,
    on: date | None = None,
) -> Voice:
    """Move an already locked, unhandled report (voice) to its final state and write the register entry."""
    require_voice_waiting(voice)

    done_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=writer.now)

    voice.state = state
    voice.due_at = None
    voice.save(update_fields=["state", "due_at"])
    attention.end_tasks_on_triage(voice)

    entry = writer.add_entry(voice.thread, event_type, payload | act_times.build_act_payload(done_at))
    writer.update_thread(voice.thread, state=state, due=None)
    move_voice_to_closing_place(writer, voice)
    notifying.notify_voice_speaker(voice, entry, writer)
    return voice


def answer_voice_directly(
    *, number: str, text: str, by: Viewer, now: datetime, in_bulk: bool = False, on: date | None = None
) -> Voice:
    """Answer a resident's report at once, opening no matter; the resident reads the answer with the receipt."""
    if not text.strip():
        raise Refusal(_("请填写答复内容，反映人可凭回执查看。"))

    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        if in_bulk:
            attention.require_nothing_to_attend(voice)
        _sealed, text_ref = store_sealed_text(text.strip())
        return close_waiting_voice(writer, voice, Voice.State.ANSWERED, "answered", {"text": text_ref}, on=on)


def refer_voice_elsewhere(*, number: str, where: str, by: Viewer, now: datetime, on: date | None = None) -> Voice:
    """Refer a voice to a body outside the sub-district (a court, another city) and record where."""
    if not where.strip():
        raise Refusal(_("请填写转办部门、联系人和电话。"))
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        return close_waiting_voice(writer, voice, Voice.State.REFERRED, "referred", {"where": where.strip()}, on=on)


def _erase_withdrawn_voice(writer: RegisterWriter, voice: Voice, *, by: Viewer, now: datetime) -> None:
    """Erase a voice's contact details, location, texts and files."""
    erased_columns = ["speaker_name", "speaker_phone", "ticket", "danger", "possible_danger", "danger_question"]
    for column in erased_columns:
        setattr(voice, column, "")
    voice.save(update_fields=erased_columns)
    erase_voice_location(voice)

    # Despite its name, `voice.corrections` holds the speaker's own supplements. The corrections that staff made to the
    # record are entries of the thread.
    supplement_texts = [supplement.words for supplement in voice.corrections.select_related("words")]
    evaluations = voice.evaluations.select_related("comment")
    comment_texts = [evaluation.comment for evaluation in evaluations if evaluation.comment is not None]
    letter_texts = list(list_sealed_letter_texts(writer.list_thread_entries(voice.thread)))
    staff_correction_texts = list_sealed_correction_texts(writer.list_thread_entries(voice.thread))
    sealed_texts = [voice.words, *supplement_texts, *comment_texts, *letter_texts, *staff_correction_texts]
    sealed_texts += list_sealed_dispatch_texts(writer.list_thread_entries(voice.thread))
    sealed_texts += list_sealed_shortened_words(writer.list_thread_entries(voice.thread))
    writer.add_entry(voice.thread, "redacted", {"sealed": [str(sealed_text.uuid) for sealed_text in sealed_texts]})
    for sealed_text in sealed_texts:
        erase_sealed_text(sealed_text, now=now)

    WeChatLink.erase_for_voice(voice)
    Posted.erase_for_voice(voice)
    request_review_of_matters([voice], now=now)
    delete_resident_attachments(voice, by=by, now=now)


def withdraw_voice(*, number: str, by: Viewer, now: datetime, forget: bool = False, on: date | None = None) -> Voice:
    """Withdraw one's own report (voice); after the last, its matter awaits a decision. `forget` erases the text."""
    with voice_transaction(number, by=by, now=now) as writer:
        locked_matter = speakers.lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)
        speakers.forbid_withdrawal_by_interested_staff(by, voice, locked_matter)

        done_at = _date_speakers_step(voice, on, writer)

        voice.state = Voice.State.WITHDRAWN
        voice.due_at = None
        voice.save(update_fields=["state", "due_at"])
        payload = act_times.build_act_payload(done_at)
        writer.add_entry(voice.thread, "withdrawn", payload, on_behalf_of=get_represented_speaker(by, voice))
        if voice.thread.kind == "voice":  # a thread that has become a matter's keeps the matter's state
            writer.update_thread(voice.thread, state=Voice.State.WITHDRAWN, due=None)
            move_voice_to_closing_place(writer, voice)

        expire_pending_notifications(Notification.objects.filter(app=notifying.APP, number=number), now)

        # This comes before the erasure, after which a danger or a hotline ticket would look like any other report.
        speakers.refresh_matter_evaluators([voice], writer, done_at=done_at)
        if forget:
            _erase_withdrawn_voice(writer, voice, by=by, now=now)
            speakers.refresh_matter_evaluators([voice], writer, done_at=done_at)
    return voice


__all__ = [
    "ANONYMOUS",
    "Channel",
    "Speaker",
    "add_voice_supplement",
    "answer_voice_directly",
    "close_waiting_voice",
    "confirm_transcribed_voice_text",
    "get_represented_speaker",
    "lock_voice",
    "record_voice",
    "refer_voice_elsewhere",
    "set_voice_publication_consent",
    "withdraw_voice",
]
