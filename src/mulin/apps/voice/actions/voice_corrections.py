"""Correcting a voice: the answer or referral that ended it, and its speaker's telephone and photos.

A voice is one resident's report, and its speaker is that resident. `voice.links` tie it to matters, the cases on which
units work. `voice.words.shredded_at` is set once the speaker's personal data has been erased.

A voice's history is a list of entries, which are never edited: a correction is a further entry. A `Step` is an entry
as it reads after its corrections. `based_on` is the version of the history that the submitted form was opened with,
and a correction is refused if somebody has changed the record since.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import correcting, notifying, speakers
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.actions.photos import Photo, store_later_photos
from mulin.apps.voice.actions.reopening import return_voice_to_waiting
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.conflicts_of_interest import is_viewer_in_responsible_unit
from mulin.apps.voice.queries.corrections import find_voice_ending, list_voice_photos, read_voice_ending
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.apps.voice.rules import corrections
from mulin.apps.voice.rules.attachment_roles import REPLACED_PHOTO
from mulin.apps.voice.rules.corrections import VOICE_CORRECTED, Corrected, Step
from mulin.apps.voice.rules.state import JUDGING
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications import delivery_records, retracting
from mulin.core.notifications.models import Notification
from mulin.core.parsing.phones import clean_phone_number
from mulin.core.people.actions import update_person
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.records import idempotency
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import RegisterWriter, load_thread_entries, write_to_register
from mulin.core.refusals import Refusal, require
from mulin.core.takedowns.actions import keep_words_hidden


def correct_voice_ending(
    *,
    number: str,
    text: str,
    reason: str,
    by: Viewer,
    now: datetime,
    back: bool = False,
    based_on: str = "",
    key: str = "",
) -> Voice:
    """Correct a voice's ending, which is the answer or referral with which a worker closed it.

    The ending is replaced with `text`. If `back` is true, it is instead taken back, and the voice waits to be handled
    again. The speaker is always told, having usually heard the wrong answer on the spot.
    """
    correcting.require_reason(reason)
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        is_already_submitted = idempotency.claim_form_token(key, now=now) is not None
        if is_already_submitted:
            return voice
        entries = writer.list_thread_entries(voice.thread)
        correcting.require_unchanged(entries, based_on)
        wrong_ending = find_voice_ending(voice, entries)
        if wrong_ending is None:
            raise Refusal(_("该诉求没有可更正的答复或转办记录。"))

        old_text = read_voice_ending(wrong_ending)
        # Words that were taken down from the old text are replaced by their placeholders if they are typed again.
        new_text = keep_words_hidden(clean_limited_text(text), [old_text])
        require(back or new_text, _("请填写更正后的内容。"))
        require(back or new_text != old_text, _("内容没有变化。"))

        undo_payload = _build_undo_payload(wrong_ending, reason, old_text=old_text, returns_to_waiting=back)
        undo_entry = writer.add_entry(voice.thread, VOICE_CORRECTED, undo_payload)
        outdated_messages = correcting.list_notifications_of_step(number, wrong_ending, entries)
        delivery_records.expire_pending_notifications(outdated_messages, now)

        if back:
            return_voice_to_waiting(writer, voice, payload={})
            notifying.notify_voice_speaker(voice, undo_entry, writer)
        else:
            _add_new_ending(writer, voice, verb=wrong_ending.entry.verb, text=new_text)
    return voice


def _build_undo_payload(wrong_ending: Step, reason: str, *, old_text: str, returns_to_waiting: bool) -> dict[str, Any]:
    """Build the payload of the entry that declares an ending void."""
    what = Corrected.ANSWER if wrong_ending.entry.verb == "answered" else Corrected.REFERRAL
    payload = correcting.build_correction_payload(what, reason, step=wrong_ending, was=old_text) | {"undone": True}
    if returns_to_waiting:
        payload["back"] = True  # selects the wording of the history and of the speaker's message
    return payload


def _add_new_ending(writer: RegisterWriter, voice: Voice, *, verb: str, text: str) -> None:
    """Record the right answer or referral, and tell the speaker."""
    entry = writer.add_entry(voice.thread, verb, _store_new_ending_text(verb, text))
    writer.update_thread(voice.thread)  # sets only `changed_at`
    notifying.notify_voice_speaker(voice, entry, writer)


def _store_new_ending_text(verb: str, text: str) -> dict[str, Any]:
    """Return the payload of a replacement answer or referral; "anew" has it worded as a correction wherever shown."""
    if verb == "answered":
        _sealed_row, text_reference = store_sealed_text(text)
        return {"text": text_reference, "anew": True}
    return {"where": text, "anew": True}


def _require_reason_of_staff(by: Viewer, voice: Voice, reason: str) -> None:
    require_speaker_or_worker(by, voice)
    require_active_voice(voice)
    if not gate.has_permission(by, "own", voice):
        correcting.require_reason(reason)


def _forbid_redirecting_own_evaluation(by: Viewer, voice: Voice, locked: MatterTransaction | None) -> None:
    """Refuse to let whoever did the work send the follow-up call about it to another number."""
    if locked is None or locked.state.phase not in JUDGING or gate.has_permission(by, "own", voice):
        return
    if is_viewer_in_responsible_unit(by, locked.matter, locked.state):
        raise Refusal(_("该事项正在回访，参与办理的人员不能修改反映人的电话。请由本人凭回执修改，或请街道更正。"))


def _list_replaced_entry_times(thread: Thread) -> list[datetime]:
    """Return the times of a thread's entries that a later entry has corrected."""
    entries = load_thread_entries(thread)
    times = []
    for step in corrections.list_steps(entries):
        # `versions` holds the indexes in `entries` of an entry and of each of its corrections. The last is in force.
        times += [entries[index].at for index in step.versions[:-1]]
    return times


def _list_messages_for_new_phone(voice: Voice) -> list[Notification]:
    """Return the messages to a voice's speaker that may have to go to a corrected number.

    Every unsent message is included, since it has to be readdressed. One that is already done is left out if it
    reported something that has been corrected since, so that the wrong news is not sent again.
    """
    # A message's `number` names the voice whose speaker gets it. Its `about` names the thread that it reports on.
    messages = list(Notification.objects.filter(app=notifying.APP, number=voice.thread.number).order_by("pk"))
    threads = Thread.objects.filter(number__in={message.about for message in messages})

    # A message is matched to the entry that it reports by the thread's number and the entry's time.
    outdated_entries = {(thread.number, at) for thread in threads for at in _list_replaced_entry_times(thread)}
    messages_to_send = []
    for message in messages:
        is_unsent = message.done_at is None
        is_still_true = (message.about, message.at) not in outdated_entries
        if is_unsent or is_still_true:
            messages_to_send.append(message)
    return messages_to_send


def correct_voice_phone(
    *,
    number: str,
    phone: str,
    by: Viewer,
    now: datetime,
    reason: str = "",
    on_roll: bool = False,
    based_on: str = "",
    key: str = "",
) -> Voice:
    """Change the number at which a voice's speaker is reached, and send again what went to the wrong one.

    Only staff must give a reason. `on_roll` corrects the number in the speaker's resident record too.
    """
    with voice_transaction(number, by=by, now=now) as writer:
        locked_matter = speakers.lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        _require_reason_of_staff(by, voice, reason)
        is_already_submitted = idempotency.claim_form_token(key, now=now) is not None
        if is_already_submitted:
            return voice
        correcting.require_unchanged(writer.list_thread_entries(voice.thread), based_on)
        require(voice.words.shredded_at is None, _("相关个人信息已删除，不能再添加电话。"))
        _forbid_redirecting_own_evaluation(by, voice, locked_matter)

        old_phone = voice.telephone  # `speaker_phone` if set, and otherwise a number from the resident records
        new_phone = clean_phone_number(phone)
        require(new_phone, _("请填写正确的电话。"))
        require(extract_phone_digits(new_phone) != extract_phone_digits(old_phone), _("该号码与现有号码相同。"))

        person = voice.speaker
        if on_roll and person is not None:
            person = update_person(
                person=person, name=person.name, birth_year=person.birth_year, phone=new_phone, by=by, now=now
            )
            voice.speaker = person
        # The voice keeps a number of its own only if the resident record does not have it.
        new_digits = extract_phone_digits(new_phone)
        record_has_new_phone = person is not None and extract_phone_digits(person.phone) == new_digits
        voice.speaker_phone = "" if record_has_new_phone else new_phone
        voice.save(update_fields=["speaker_phone"])

        payload = correcting.build_correction_payload(Corrected.PHONE, reason, was=old_phone, right=new_phone)
        writer.add_entry(voice.thread, VOICE_CORRECTED, payload, on_behalf_of=get_represented_speaker(by, voice))
        _reset_follow_up_calls(voice)
        # Text messages go to the number in the resident record, or where they were asked for. Else a worker calls.
        _tell_again_at_new_phone(voice, by_text_message=record_has_new_phone or voice.wants_sms, now=now)
        # Who may evaluate a matter depends on who its speakers are, so that is worked out again.
        speakers.refresh_matter_evaluators([voice], writer)
    return voice


def _reset_follow_up_calls(voice: Voice) -> None:
    """Forget the calls that asked the speaker for an evaluation, since they went to the wrong number."""
    voice.links.update(
        rung_round=None,  # the matter's round of work in which the calls were made
        tries=None,
        rung_at=None,  # the last call
        rung_recorded_at=None,
        ring_at=None,  # when to call again
        declined_at=None,
    )


def _tell_again_at_new_phone(voice: Voice, *, by_text_message: bool, now: datetime) -> None:
    (addressee,) = notifying.build_speaker_notification_drafts([voice])
    messages = _list_messages_for_new_phone(voice)
    queued = retracting.resend_to_corrected_phone(messages, addressee, by_text_message=by_text_message, now=now)
    if not build_speaker_page(voice, now=now).may_judge:
        notifying.remove_evaluation_requests(queued)


def correct_voice_photos(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    remove: Collection[str] = (),
    photos: Sequence[Photo] = (),
    reason: str = "",
    based_on: str = "",
    key: str = "",
) -> Voice:
    """Remove a speaker's photos by their uuids, and add the right ones; only local staff still see the removed.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        _require_reason_of_staff(by, voice, reason)
        is_already_submitted = idempotency.claim_form_token(key, now=now) is not None
        if is_already_submitted:
            return voice
        correcting.require_unchanged(writer.list_thread_entries(voice.thread), based_on)
        require(voice.words.shredded_at is None, _("相关个人信息已删除，不能再添加照片。"))

        wrong_photos = [photo for photo in list_voice_photos(voice) if str(photo.uuid) in remove]
        require(wrong_photos or photos, _("请勾选要移除的照片，或上传新照片。"))
        Attachment.objects.filter(pk__in=[photo.pk for photo in wrong_photos]).update(
            role=REPLACED_PHOTO,
            audience=Attachment.WORDS,  # shown only to those who may read the speaker's own words, so not to the unit
        )

        payload = correcting.build_correction_payload(Corrected.PHOTOS, reason)
        payload["removed"] = [photo.sha256 for photo in wrong_photos]
        payload |= store_later_photos(voice, photos, role="said", by=by, now=now)
        writer.add_entry(voice.thread, VOICE_CORRECTED, payload, on_behalf_of=get_represented_speaker(by, voice))
    return voice
