"""Notifying speakers of each step, with the unit's text; never with a resident's words."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import timeline
from mulin.apps.voice.queries.conflicts_of_interest import map_voices_to_people
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients, following, kinds
from mulin.core.notifications.actions import Addressee, MessageDetails
from mulin.core.notifications.contacts import Contact
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key
from mulin.core.records.writing import EntryData, RegisterWriter

APP = "voice"
ASSESSMENT = kinds.NotificationKind("voice.assessment", at_once=True)  # a weekly digest would use up her days to answer
OPENS_ASSESSMENT, ENDS_ASSESSMENT = frozenset({"delivered", "explained"}), frozenset({"settled", "reopened"})
REQUEST = "，请反映人评一评"
SILENT_EVENT_TYPES = frozenset(
    {
        "acceptance_taken_back",  # told only to who heard of the yes
        "judged",
        "edited",
        "linked",
        "unlinked",
        "speakers_marked",
        "asked",
        "call_wanted",
        "called",
        "late_told",
        "missed",
        "ticket_due_set",
        "split",
        "recategorised",
    }
)

EVENT_TYPES_WITHOUT_DETAIL = frozenset(
    {"opened", "settled", "recounted", "reopened"}
)  # what stands with these is the title, or a count
ACTIVE_VOICES = (
    Voice.objects.exclude(state__in=Voice.GONE)
    .select_related("thread", "speaker")
    .only("place_path", "speaker_name", "speaker_phone", "confidential", "thread__number", "speaker__id")
)


def _describe_step_parts(line: EntryData) -> tuple[str, str]:
    """Return an entry's headline and detail text; "reports progress" alone tells a resident nothing."""
    what, text = timeline.describe_voice_entry(line)
    return what, "" if line.verb in EVENT_TYPES_WITHOUT_DETAIL else " ".join(text.split())


def _join_sentences(parts: Iterable[str]) -> str:
    return "".join(part if part[-1] in "。！？…" else f"{part}。" for part in parts if part)


def _describe_step(line: EntryData) -> str:
    return _join_sentences(_describe_step_parts(line))


def _build_details(lines: Sequence[EntryData], title: str, link: str) -> MessageDetails:
    """Build a notification's short form from the entries' headlines, with their detail texts as its note."""
    steps = [_describe_step_parts(line) for line in lines]
    news, note = (_join_sentences(parts).removesuffix("。") for parts in zip(*steps, strict=True))
    return MessageDetails(short=ShortMessage(news.replace(" ", ""), title=title, note=note), link=link)


def build_speaker_drafts(voices: Iterable[Voice]) -> list[Addressee]:
    """Build one notification draft per speaker, under that speaker's first voice, so nobody is notified twice."""
    rows = sorted(voices, key=lambda voice: voice.pk)
    known = map_voices_to_people(rows)
    first: dict[object, Addressee] = {}
    for voice in rows:
        person = known[voice.pk][0] if len(known[voice.pk]) == 1 and not voice.confidential else None
        nameless = (
            (extract_phone_digits(voice.speaker_phone), build_name_key(voice.speaker_name))
            if voice.speaker_phone
            else voice.pk
        )
        draft = Addressee(voice.thread.number, person, voice.place_path, phone=bool(voice.speaker_phone))
        first.setdefault(person or nameless, draft)
    return list(first.values())


def _list_matter_voices(matter: int) -> list[Voice]:
    """Return a matter's active voices, with the columns that `build_speaker_drafts` reads."""
    return list(ACTIVE_VOICES.filter(links__matter_id=matter, links__undone_at=None))


def _remove_request_to_assess(number: str) -> None:
    """Take the request to assess out of the waiting messages of a matter; what the unit reported is still news."""
    rows = list(Notification.objects.filter(about=number, done_at=None, text__contains=REQUEST))
    for row in rows:
        row.text = row.text.replace(REQUEST, "")
        if "news" in row.short:
            row.short["news"] = row.short["news"].replace(REQUEST, "")
    Notification.objects.bulk_update(rows, ["text", "short"])


def notify_matter_speakers(matter: Matter, said: Sequence[EntryData], writer: RegisterWriter) -> None:
    """Notify a matter's speakers and followers of its new entries, in Chinese."""
    told = [line for line in said if line.verb not in SILENT_EVENT_TYPES]
    if not told:
        return
    verbs = {line.verb for line in told}
    if verbs & ENDS_ASSESSMENT:
        _remove_request_to_assess(matter.thread.number)
    voices = _list_matter_voices(matter.pk)
    followers = following.list_thread_followers(matter.thread.number) if matter.thread.public else []
    if not voices and not followers:
        return
    with translation.override("zh-hans"):
        text = _("“%(title)s”：%(steps)s") % {"title": matter.title, "steps": "".join(map(_describe_step, told))}
        link = reverse("voice:thread", args=[matter.thread.number]) if matter.thread.public else ""
        details = _build_details(told, matter.title, link)
    speakers = build_speaker_drafts(voices)
    hers = replace(details, kind=ASSESSMENT.name) if verbs & OPENS_ASSESSMENT else details
    notifications.queue_notifications(
        app=APP, about=matter.thread.number, text=text, drafts=speakers, now=writer.now, details=hers
    )
    spoke = {draft.person for draft in speakers}
    others = [direct_recipients.build_person_addressee(one) for one in followers if one not in spoke]
    notifications.queue_notifications(
        app=direct_recipients.APP, about=matter.thread.number, text=text, drafts=others, now=writer.now, details=details
    )


def notify_voice_speaker(voice: Voice, line: EntryData, writer: RegisterWriter) -> None:
    """Notify one speaker of a new entry on the voice itself."""
    with translation.override("zh-hans"):
        text = _("您说的事：%(step)s凭回执能看全部。") % {"step": _describe_step(line)}
        details = _build_details([line], "", reverse("voice:slip", args=[voice.thread.number]))
    number = voice.thread.number
    notifications.queue_notifications(
        app=APP, about=number, text=text, drafts=build_speaker_drafts([voice]), now=writer.now, details=details
    )


def get_speaker_contacts(numbers: Iterable[str]) -> dict[str, Contact]:
    """Return the name, address and phone number of each voice's speaker, by voice number."""
    rows = Voice.objects.filter(thread__number__in=list(numbers)).select_related("thread", "speaker", "place")
    return {
        row.thread.number: Contact(
            name=row.listed_name or _("不留名"),
            door=(row.speaker or row).place.title,
            phone=row.telephone,
            subject=row.speaker.uuid if row.speaker else row.uuid,
        )
        for row in rows.select_related("speaker__place")
    }
