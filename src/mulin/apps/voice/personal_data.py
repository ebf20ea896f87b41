"""The voice app's personal data and its erasure: voices, supplements, evaluations and call notes.

Erasure shreds a person's words (the hash chain keeps their seal), unlinks the voices from the person, and
withdraws those that could no longer be answered. A matter's history, in a worker's words and without
names, is public and stays.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import speakers
from mulin.apps.voice.actions.dispatch_texts import DISPATCH_TEXT_SAVED
from mulin.apps.voice.actions.location import erase_voice_location
from mulin.apps.voice.actions.photos import delete_resident_attachments
from mulin.apps.voice.actions.released_words import WORDS_REVIEWED
from mulin.apps.voice.models import CallRequest, Evaluation, Petition, Posted, Voice, VoiceLink, WeChatLink
from mulin.apps.voice.public_texts import request_review_of_matters
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES, REPLACED_PHOTO, RESIDENT_PHOTO_ROLES
from mulin.apps.voice.rules.corrections import CORRECTION_EVENT_TYPES
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.petition import LETTERS
from mulin.apps.voice.wechat.links import list_person_wechat_links, list_wechat_data_rows
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.records.models import Entry, Sealed, Thread
from mulin.core.records.sealed_texts import erase_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.registry import Registry

_FINISHED_PHASES = (Phase.CLOSED, Phase.MERGED)
# These are sealed on the voice's own thread; later events are on the matter's thread and name the voice.
_VOICE_THREAD_EVENT_TYPES = (
    "heard",
    "corrected",
    "answered",
    "ticket_reply_saved",
    DISPATCH_TEXT_SAVED,
    WORDS_REVIEWED,
    *CORRECTION_EVENT_TYPES,
    *LETTERS,
)


@dataclass(frozen=True)
class SealedVoiceText:
    """A sealed text of one voice, with its thread, entry type and time."""

    thread: Thread
    verb: str
    at: datetime
    row: Sealed


# By model label, the functions with which other apps unlink their rows from an erased voice.
_unlink_hooks: Registry[str, Callable[[Voice], None]] = Registry()


def list_person_voices(person: Person) -> QuerySet[Voice]:
    """Return the voices linked to a person, and the unlinked ones with that person's name and phone number."""
    is_own = Q(speaker=person)
    if extract_phone_digits(person.phone):
        is_own |= Q(speaker=None, speaker_name=person.name, speaker_phone=person.phone)
    voices = Voice.objects.filter(is_own).select_related("thread", "words", "speaker", "place", "posted")
    return voices.order_by("pk")


def group_sealed_texts_by_voice(voices: Sequence[Voice]) -> dict[int, list[SealedVoiceText]]:
    """Return each voice's sealed texts: words, supplements, answers, evaluation comments and recurrence reports."""
    by_number = {voice.thread.number: voice for voice in voices}
    by_thread = {voice.thread_id: voice for voice in voices}
    matter_threads = VoiceLink.objects.filter(voice__in=by_thread.values()).values("matter__thread")
    entries = Entry.objects.filter(
        Q(thread__in=list(by_thread), verb__in=_VOICE_THREAD_EVENT_TYPES)
        | Q(thread__in=matter_threads, verb__in=["judged", "said_again"])
    )

    source_by_seal: dict[str, tuple[Voice, Entry]] = {}
    for entry in entries.select_related("thread").order_by("seq"):
        payload = json.loads(entry.payload)
        if entry.verb in _VOICE_THREAD_EVENT_TYPES:
            voice = by_thread.get(entry.thread_id)
        else:
            voice = by_number.get(payload["voice"])
        if voice is not None:
            # A payload refers to a sealed text by a value such as {"sealed": "<uuid>"}.
            seals = [value["sealed"] for value in payload.values() if isinstance(value, dict) and "sealed" in value]
            source_by_seal |= dict.fromkeys(seals, (voice, entry))

    sealed_by_uuid = {str(row.uuid): row for row in Sealed.objects.filter(uuid__in=source_by_seal)}
    texts: dict[int, list[SealedVoiceText]] = {voice.pk: [] for voice in voices}
    for seal_uuid, (voice, entry) in source_by_seal.items():
        if seal_uuid in sealed_by_uuid:
            texts[voice.pk].append(SealedVoiceText(entry.thread, entry.verb, entry.at, sealed_by_uuid[seal_uuid]))
    return texts


def shred_texts(texts: Sequence[SealedVoiceText], *, by: Viewer, now: datetime) -> int:
    """Shred the texts not yet shredded, writing one `redacted` entry per thread, and return how many."""
    open_texts = [text for text in texts if text.row.shredded_at is None]
    threads = {text.thread.pk: text.thread for text in open_texts}
    with write_to_register(by=by, now=now) as writer:
        for thread_id, thread in sorted(threads.items()):
            to_erase = [text.row for text in open_texts if text.thread.pk == thread_id]
            writer.add_entry(thread, "redacted", {"sealed": [str(sealed.uuid) for sealed in to_erase]}, on_behalf_of="")
            for sealed in to_erase:
                erase_sealed_text(sealed, now=now)
    return len(open_texts)


def _list_calls_with_sole_speaker_flag(voices: Sequence[Voice]) -> list[tuple[CallRequest, bool]]:
    """Return the call requests in these reports' matters, each with whether the matter has no other reports."""
    voice_ids = [voice.pk for voice in voices]
    calls = (
        _list_call_requests(voice_ids)
        .annotate(shared=_match_matter_with_other_voices(voice_ids))
        .select_related("matter__thread", "unit")
    )
    return [(call, not call.shared) for call in calls.order_by("pk")]


def _list_call_requests(voices: Sequence[int] | QuerySet[Voice, Any]) -> QuerySet[CallRequest]:
    linked = VoiceLink.objects.filter(voice__in=voices, undone_at=None)
    return CallRequest.objects.filter(matter__in=linked.values("matter"))


def _match_matter_with_other_voices(voices: Sequence[int] | QuerySet[Voice, Any]) -> Exists:
    links = VoiceLink.objects.filter(matter=OuterRef("matter"), undone_at=None)
    return Exists(links.exclude(voice__in=voices))


def _get_text_type_labels() -> dict[str, str]:
    return {
        "heard": _("反映记录"),
        "corrected": _("补充内容"),
        "answered": _("社区答复"),
        "ticket_reply_saved": _("热线回复"),
        DISPATCH_TEXT_SAVED: _("派单内容"),
        WORDS_REVIEWED: _("公开的原话"),
        **{verb: str(title) for verb, title in LETTERS.items()},
        **dict.fromkeys(CORRECTION_EVENT_TYPES, _("更正记录")),
        "judged": _("评价意见"),
        "said_again": _("问题再次出现时的说明"),
    }


def _explain_why_evaluation_not_erased() -> str:
    return _("评价已计入事项结果，只保留次数和分数，不保留评价人")


def _explain_why_call_not_erased() -> str:
    return _("该联系记录还涉及其他居民，无法单独删除")


def _list_erasure_effects(person: Person) -> Iterator[ErasureOutcome]:
    """Yield the rows that erasure removes or keeps; a voice's texts, receipt and files go with the voice."""
    voices = list_person_voices(person)
    voice_ids = voices.order_by().values("pk")
    has_notes = ~Q(text="", outcome="")
    yield ErasureOutcome(person.spoke_for.all())
    yield ErasureOutcome(voices)
    yield ErasureOutcome(list_person_wechat_links(person))
    yield ErasureOutcome(Evaluation.objects.filter(voice__in=voice_ids), stays=_explain_why_evaluation_not_erased())
    yield ErasureOutcome(
        _list_call_requests(voice_ids).filter(has_notes, _match_matter_with_other_voices(voice_ids)),
        stays=_explain_why_call_not_erased(),
    )


def _describe_evaluation(evaluation: Evaluation) -> str:
    answers = [_("已解决") if evaluation.solved else _("未解决")]
    if evaluation.heard is not None:
        answers.append(_("意见得到认真听取") if evaluation.heard else _("意见未得到认真听取"))
    if evaluation.satisfied is not None:
        answers.append(_("满意度 %(n)s 分") % {"n": evaluation.satisfied})
    return " · ".join(answers)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    voices = list(list_person_voices(person).prefetch_related("thread__attachments"))
    labels = _get_text_type_labels()
    texts = group_sealed_texts_by_voice(voices)

    for voice in voices:
        number = voice.thread.number
        facts = [str(voice.get_kind_display()), voice.get_channel_display(), str(voice.get_state_display())]
        if voice.words_public:
            facts.append(_("同意公开原话"))
        optional_facts = (voice.speaker_name, voice.speaker_phone, voice.address, voice.where, voice.ticket)
        facts += [fact for fact in optional_facts if fact]
        yield PersonalDataRow(voice.heard_at, _("反映的事"), " · ".join(facts), number)
        if voice.slip_printed_at:
            yield PersonalDataRow(voice.slip_printed_at, _("回执"), _("查询码加密保存，无法还原"), number)
        yield from _list_attachment_rows(voice, number)
        for text in texts[voice.pk]:
            if text.row.text:
                yield PersonalDataRow(text.at, labels[text.verb], text.row.text, text.thread.number)

    evaluations = Evaluation.objects.filter(voice__in=[voice.pk for voice in voices]).select_related("matter__thread")
    for evaluation in evaluations.order_by("pk"):
        answers = _describe_evaluation(evaluation)
        yield PersonalDataRow(
            evaluation.at,
            _("评价"),
            answers,
            evaluation.matter.thread.number,
            stays=_explain_why_evaluation_not_erased(),
        )

    for spoken in person.spoke_for.select_related("thread").order_by("pk"):
        yield PersonalDataRow(spoken.heard_at, _("代他人反映"), str(spoken.get_kind_display()), spoken.thread.number)
    yield from list_wechat_data_rows(person)

    for call, is_sole_speaker in _list_calls_with_sole_speaker_flag(voices):
        notes = "　".join(part for part in (call.text, call.outcome) if part)
        if notes:
            stays = "" if is_sole_speaker else _explain_why_call_not_erased()
            yield PersonalDataRow(call.asked_at, _("代单位联系"), notes, call.matter.thread.number, stays)


def _list_attachment_rows(voice: Voice, number: str) -> Iterator[PersonalDataRow]:
    """Yield a row for each photo and recording sent with a voice, and for its Open311 data."""
    attachments = sorted(voice.thread.attachments.all(), key=lambda attachment: attachment.pk)
    for attachment in attachments:
        if attachment.role in {*RESIDENT_PHOTO_ROLES, REPLACED_PHOTO}:
            yield PersonalDataRow(attachment.at, _("随附照片"), attachment.caption or attachment.content_type, number)

    for attachment in attachments:
        if attachment.role in RECORDING_ROLES:
            yield PersonalDataRow(attachment.at, _("录音"), _("凭回执或邻里卡打开该记录，即可收听或下载"), number)

    posted: Posted | None = getattr(voice, "posted", None)
    if posted is not None:
        details = " · ".join(
            part for part in (posted.address, posted.email, posted.media_url, posted.attributes) if part
        )
        if details:
            yield PersonalDataRow(voice.heard_at, _("随附信息"), details, number)


def _erase_person_voices(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    voices = list(list_person_voices(person))
    data_rows = list(_list_personal_data_rows(person))

    # Notes of a call that also concerned other speakers cannot be separated, so they stay.
    calls = [call for call, is_sole_speaker in _list_calls_with_sole_speaker_flag(voices) if is_sole_speaker]
    for call in calls:
        call.text = ""
        call.outcome = ""
        call.save(update_fields=["text", "outcome"])

    request_review_of_matters(voices, now=now)
    for voice in voices:
        erase_voice(voice, by=by, now=now)
    list_person_wechat_links(person).delete()
    person.spoke_for.update(spoken_by=None)

    return ErasureResult(
        gone=sum(not row.stays for row in data_rows),
        kept=tuple(personal_data.count_retention_reasons(row.stays for row in data_rows)),
    )


def register_voice_erasure_hook(model: str, untie: Callable[[Voice], None]) -> None:
    """Register how another app's model unlinks itself from an erased report, so that erasure covers that model."""
    _unlink_hooks.add(model, untie)
    register_personal_data()  # again, so that `covers` includes the new model


def _is_still_being_handled(voice: Voice) -> bool:
    has_running_matter = voice.links.filter(undone_at=None).exclude(matter__phase__in=_FINISHED_PHASES).exists()
    if voice.state == Voice.State.LINKED:
        return has_running_matter
    if voice.state == Voice.State.REFERRED:
        open_petitions = Petition.objects.filter(voice=voice).exclude(due_on=None)
        return open_petitions.exists()
    return voice.state == Voice.State.WAITING


def erase_voice(voice: Voice, *, by: Viewer, now: datetime) -> None:
    """Shred a voice's texts and unlink it from its speaker, withdrawing it if it is still being handled."""
    with write_to_register(by=by, now=now) as writer:
        voice.ticket = ""  # the hotline's own number for this voice
        voice.save(update_fields=["ticket"])
        # Shredding a text indexes the voice for search again, with its location, so the location is erased first.
        erase_voice_location(voice)
        shred_texts(group_sealed_texts_by_voice([voice])[voice.pk], by=by, now=now)

        if _is_still_being_handled(voice):
            writer.add_entry(voice.thread, "withdrawn", {}, on_behalf_of="")
            voice.state = Voice.State.WITHDRAWN
            voice.due_at = None
            # A voice's thread may have become the thread of a matter, and then it shows the matter's state.
            if voice.thread.kind == "voice":
                writer.update_thread(voice.thread, state=Voice.State.WITHDRAWN, due=None)

        voice.speaker = None
        voice.speaker_name = ""
        voice.speaker_phone = ""
        voice.spoken_by = None
        voice.words_public = False
        voice.slip_mac = ""
        voice.danger = ""  # the kind of danger, such as a gas leak, would reveal what the erased words were about
        voice.danger_since = voice.escalates_at = None
        voice.possible_danger = voice.danger_question = ""
        voice.unit_warning = ""
        voice.unit_warned_at = None
        voice.unit_may_call = voice.wants_sms = False

        for unlink in _unlink_hooks.values():
            unlink(voice)
        WeChatLink.erase_for_voice(voice)
        voice.save()
        Posted.erase_for_voice(voice)
        delete_resident_attachments(voice, by=by, now=now)
        speakers.refresh_matter_evaluators([voice], writer)


def _list_speakers_with_retained_texts() -> QuerySet[Any, Any]:
    """Return the people whose words are still kept, as archives or because their matter is unfinished."""
    return Voice.objects.filter(words__shredded_at=None, speaker__isnull=False).values("speaker")


def register_personal_data() -> None:
    personal_data.register(
        "voices",
        gettext_lazy("反映和评价记录"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_effects,  # what an erasure would remove or keep
        erase=_erase_person_voices,
        covers=[
            "voice.Voice",
            "voice.Posted",
            "voice.Petition",
            "voice.Correction",
            "voice.Evaluation",
            "voice.CallRequest",
            "voice.Matter",  # for what a unit typed beyond the public text
            "voice.WeChatLink",
            "voice.WeChatMessage",
            "records.Sealed",
            *_unlink_hooks,
        ],
        rank=20,
        busy=_list_speakers_with_retained_texts,  # who is not erased merely because a retention period has passed
    )
