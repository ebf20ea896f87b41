"""The voice app's personal data and its erasure: voices, supplements, evaluations and call notes.

Erasure shreds a person's words (the hash chain keeps their seal), unlinks the voices from the person, and
withdraws those that could no longer be answered. A matter's history, in a worker's words and without
names, is public and stays.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime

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
from mulin.apps.voice.retention import (
    TEN_YEARS,
    THIRTY_YEARS,
    list_expired_mistaken_voices,
    list_expired_voices,
    list_expired_wechat_messages,
)
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES, REPLACED_PHOTO, RESIDENT_PHOTO_ROLES
from mulin.apps.voice.rules.corrections import CORRECTION_EVENT_TYPES
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.petition import LETTERS
from mulin.apps.voice.wechat.links import delete_merged_wechat_links, list_person_wechat_links
from mulin.core.gate import Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules, RecordFigure
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, PersonalDataRow
from mulin.core.people.personal_models import DormantLink, Link, PersonalModel, Retention
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.records.models import Entry, Sealed, Thread
from mulin.core.records.retention import delete_rows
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
VOICES = DataSection("voices", gettext_lazy("反映和评价记录"), rank=20)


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


def _describe_evaluation(evaluation: Evaluation) -> str:
    answers = [_("已解决") if evaluation.solved else _("未解决")]
    if evaluation.heard is not None:
        answers.append(_("意见得到认真听取") if evaluation.heard else _("意见未得到认真听取"))
    if evaluation.satisfied is not None:
        answers.append(_("满意度 %(n)s 分") % {"n": evaluation.satisfied})
    return " · ".join(answers)


def _list_attachment_rows(voice: Voice, number: str) -> Iterator[PersonalDataRow]:
    """Yield a row for each photo, recording and transcript of a voice, and for its Open311 data."""
    attachments = sorted(voice.thread.attachments.all(), key=lambda attachment: attachment.pk)
    for attachment in attachments:
        if attachment.role in {*RESIDENT_PHOTO_ROLES, REPLACED_PHOTO}:
            yield PersonalDataRow(attachment.at, _("随附照片"), attachment.caption or attachment.content_type, number)

    for attachment in attachments:
        if attachment.role in RECORDING_ROLES:
            yield PersonalDataRow(attachment.at, _("录音"), _("凭回执或邻里卡打开该记录，即可收听或下载"), number)

    for transcript in voice.transcripts.all():
        if text := transcript.confirmed_text or transcript.draft:
            yield PersonalDataRow(transcript.confirmed_at or transcript.asked_at, transcript.standing, text, number)

    posted: Posted | None = getattr(voice, "posted", None)
    if posted is not None:
        details = " · ".join(
            part for part in (posted.address, posted.email, posted.media_url, posted.attributes) if part
        )
        if details:
            yield PersonalDataRow(voice.heard_at, _("随附信息"), details, number)


def register_voice_erasure_hook(model: str, untie: Callable[[Voice], None]) -> None:
    """Register how another app's model unlinks itself from an erased report, so that erasure covers that model."""
    _unlink_hooks.add(model, untie)
    VOICES.include(model)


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
        voice.photos_public = False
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


def _count_person_voices(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("反映记录"), person.voices.count())


@VOICES.declare
class VoiceData(PersonalModel[Voice]):
    model = Voice
    links = (
        DormantLink("speaker", "her words stay and her case goes on; she is not rung up to assess it"),
        Link("spoken_by", "it says who brought the words"),
    )
    # A matter is included for what a unit typed beyond the public text.
    includes = (
        "voice.Posted",
        "voice.Petition",
        "voice.Correction",
        "voice.Transcript",
        "voice.Matter",
        "records.Sealed",
    )
    about = ("speaker",)
    holds_record_when = Q(words__shredded_at=None)
    retention = (
        Retention(
            "voice.words",
            gettext_lazy("已结案事项的原话"),
            THIRTY_YEARS,
            gettext_lazy("有处理结果的来信来访保存三十年（机关文件材料归档范围和文书档案保管期限规定 9.13）"),
            floor=TEN_YEARS,
            floor_source=gettext_lazy("村级档案管理办法附表：无处理结果的也须保存十年"),
            archive=True,
            exempt=gettext_lazy("信访事项和村级有处理结果的事项，仍保存 30 年。"),
            due=list_expired_voices,
        ),
        Retention(
            "voice.mistakes",
            gettext_lazy("误录反映的原话"),
            30,
            gettext_lazy("属于误录，无需保存（个人信息保护法第四十七条）"),
            due=list_expired_mistaken_voices,
        ),
    )
    on_merge = MergeRules(figures=_count_person_voices)

    def select(self, person: Person) -> QuerySet[Voice]:
        return list_person_voices(person)

    def describe(self, rows: QuerySet[Voice], person: Person) -> Iterator[PersonalDataRow]:
        voices = list(rows.prefetch_related("thread__attachments", "transcripts"))
        labels = _get_text_type_labels()
        texts = group_sealed_texts_by_voice(voices)

        for voice in voices:
            number = voice.thread.number
            facts = [str(voice.get_kind_display()), voice.get_channel_display(), str(voice.get_state_display())]
            if voice.words_public:
                facts.append(_("同意公开原话"))
            if voice.photos_public:
                facts.append(_("同意公开照片"))
            optional_facts = (voice.speaker_name, voice.speaker_phone, voice.address, voice.where, voice.ticket)
            facts += [fact for fact in optional_facts if fact]
            yield PersonalDataRow(voice.heard_at, _("反映的事"), " · ".join(facts), number)
            if voice.slip_printed_at:
                yield PersonalDataRow(voice.slip_printed_at, _("回执"), _("查询码加密保存，无法还原"), number)
            yield from _list_attachment_rows(voice, number)
            for text in texts[voice.pk]:
                if text.row.text:
                    yield PersonalDataRow(text.at, labels[text.verb], text.row.text, text.thread.number)

    def list_lines(self, person: Person, today: date) -> Iterator[PersonalDataRow]:
        """Yield the person's own voices, then those brought for somebody else, whose words are not theirs to read."""
        yield from super().list_lines(person, today)
        for voice in Voice.objects.filter(spoken_by=person).select_related("thread").order_by("pk"):
            yield PersonalDataRow(voice.heard_at, _("代他人反映"), voice.get_kind_display(), voice.thread.number)

    def list_outcomes(self, person: Person, today: date) -> Iterator[ErasureOutcome]:
        """Yield the person's own voices, and those brought for somebody else, which lose only their link."""
        yield from super().list_outcomes(person, today)
        yield ErasureOutcome(Voice.objects.filter(spoken_by=person))

    def remove(self, rows: QuerySet[Voice], by: Viewer, now: datetime) -> None:
        for voice in rows.select_related("thread", "words", "speaker", "place"):
            erase_voice(voice, by=by, now=now)

    def erase(self, rows: QuerySet[Voice], person: Person, by: Viewer, now: datetime) -> None:
        request_review_of_matters(list(rows), now=now)
        self.remove(rows, by, now)


@VOICES.declare
class EvaluationData(PersonalModel[Evaluation]):
    model = Evaluation
    kept_because = gettext_lazy("评价已计入事项结果，只保留次数和分数，不保留评价人")

    def select(self, person: Person) -> QuerySet[Evaluation]:
        return Evaluation.objects.filter(voice__in=list_person_voices(person))

    def describe(self, rows: QuerySet[Evaluation], person: Person) -> Iterator[PersonalDataRow]:
        for evaluation in rows.select_related("matter__thread"):
            answers = _describe_evaluation(evaluation)
            yield PersonalDataRow(evaluation.at, _("评价"), answers, evaluation.matter.thread.number)


@VOICES.declare
class WeChatLinkData(PersonalModel[WeChatLink]):
    model = WeChatLink
    includes = ("voice.WeChatMessage",)
    on_merge = MergeRules(settle=delete_merged_wechat_links, apart=delete_merged_wechat_links)
    retention = (
        Retention(
            "voice.wechat",
            gettext_lazy("公众号消息记录"),
            365,
            gettext_lazy("仅用于记录发信人所在社区；保存一年为本地规定"),
            due=list_expired_wechat_messages,
            remove=delete_rows,
        ),
    )

    def select(self, person: Person) -> QuerySet[WeChatLink]:
        return list_person_wechat_links(person)

    def describe(self, rows: QuerySet[WeChatLink], person: Person) -> Iterator[PersonalDataRow]:
        for link in rows.select_related("voice__thread"):
            subject = link.voice.thread.number if link.voice else _("邻里卡")
            yield PersonalDataRow(link.linked_at, _("用微信登录"), _("已绑定微信"), subject)


@VOICES.declare
class CallRequestData(PersonalModel[CallRequest]):
    model = CallRequest
    blanked = {"text": "", "outcome": ""}
    kept_because = gettext_lazy("该联系记录还涉及其他居民，无法单独删除")

    def select(self, person: Person) -> QuerySet[CallRequest]:
        links = VoiceLink.objects.filter(voice__in=list_person_voices(person), undone_at=None)
        return CallRequest.objects.filter(matter__in=links.values("matter")).exclude(**self.blanked)

    def select_kept(self, rows: QuerySet[CallRequest], person: Person, today: date) -> QuerySet[CallRequest]:
        links = VoiceLink.objects.filter(matter=OuterRef("matter"), undone_at=None)
        return rows.filter(Exists(links.exclude(voice__in=list_person_voices(person))))

    def describe(self, rows: QuerySet[CallRequest], person: Person) -> Iterator[PersonalDataRow]:
        for call in rows.select_related("matter__thread"):
            notes = "　".join(part for part in (call.text, call.outcome) if part)
            yield PersonalDataRow(call.asked_at, _("代单位联系"), notes, call.matter.thread.number)
