"""Writing diary entries, recording how their issues were resolved, and creating voices from them.

Only `create_voice_from_diary_entry` and `save_note_as_voice` write a register entry: the diary is private and
erasable, it has no thread, and a public line saying when a worker wrote about whom would expose both. A voice
created from it is like any other, and is in the register.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from uuid import UUID, uuid4

from django.db import IntegrityError, transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary import rules
from mulin.apps.diary.actions.recordings import store_diary_recording
from mulin.apps.diary.actions.visit_contacts import tag_visited_people, update_entry_contacts
from mulin.apps.diary.models import (
    DiaryAddition,
    DiaryEntry,
    DiaryPhoto,
    DiaryRecording,
    DiaryThing,
    DiaryVoice,
    VisitResult,
    Way,
    format_stored_result,
)
from mulin.apps.diary.search import DIARY
from mulin.apps.diary.visit_results import MISSED_RESULTS
from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import ANONYMOUS, Speaker
from mulin.apps.voice.actions.location import NOWHERE, ProblemLocation, parse_problem_location
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.models import Channel, Voice, VoiceKind
from mulin.apps.voice.rules.attachment_roles import REPORT_RECORDING
from mulin.apps.voice.rules.text_cleaning import RECORDING_PLACEHOLDER
from mulin.core import gate
from mulin.core.access.past_places import locate_place_on
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Household, Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.act_places import locate_permitted_act
from mulin.core.places.mentions import find_leading_door
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.past_addresses import require_unchanged_address
from mulin.core.places.queries import find_place_by_address, find_successor_on, get_community_path
from mulin.core.records import attachments, idempotency, search
from mulin.core.records.act_days import compute_act_moment
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Refusal, Unconfirmed, require

_MAX_DOOR_LENGTH = 60
_MAX_ISSUE_LENGTH = 300
_MAX_WHOM_LENGTH = 120
_NO_VISIT = "非走访"
_FOUND_BY_WORKER = Speaker(name="社工发现")


@dataclass(frozen=True)
class Resolution:
    """How an issue was resolved, with or by whom, and by when; an empty `what` means the whole entry."""

    way: str
    what: str = ""
    whom: str = ""
    due_on: date | None = None


@dataclass(frozen=True)
class DiaryInput:
    """The submitted content of a diary entry; `replaces` lists the earlier versions that its writer had seen.

    It is about the `people` whom its writer named. Without them, a visit (`is_visit`) is to `visited`, or else to those
    at its door; its result may still be open.
    """

    text: str
    community: Place
    heard_at: datetime
    written_at: datetime
    door: str = ""
    follow_on: date | None = None
    settled: Resolution | None = None
    replaces: tuple[datetime, ...] = ()
    uuid: UUID = field(default_factory=uuid4)
    photos: tuple[bytes, ...] = ()
    recording: ValidatedRecording | None = None
    is_visit: bool = False
    visit_result: str = ""
    visited: Person | None = None
    people: tuple[Person, ...] = ()
    is_shared: bool = False


def _clean_note_text(note: DiaryInput) -> str:
    """Return a note's text; with a recording, photos or a result it need not have any."""
    typed_text = note.text.strip()
    if not typed_text and note.recording:
        return rules.clean_entry_text(RECORDING_PLACEHOLDER)
    if not typed_text and note.photos:
        return ""
    return rules.clean_entry_text(typed_text or format_stored_result(note.visit_result))


def save_diary_entry(*, note: DiaryInput, by: Viewer, now: datetime) -> DiaryEntry:
    """Store a diary entry; sending the same uuid again stores nothing twice.

    A different text under the same uuid (a draft edited after it was sent, or kept on two devices) replaces
    the version it was written over, within the first day. A stored version that the writer had not seen is
    never overwritten: the new text becomes an addition instead. Writes no register entry.
    """
    text = _clean_note_text(note)
    pictures = _clean_photos(note.photos)
    rules.validate_diary_entry_time(note.heard_at, now)
    if note.settled:
        rules.validate_diary_issue_resolution(note.settled.way, note.settled.whom, note.settled.due_on)
    if not by.can("voice.record", note.community.path):
        raise Http404

    door, place = _resolve_sent_address(note, text, by)
    with transaction.atomic():
        try:
            with transaction.atomic():
                entry = DiaryEntry.objects.create(
                    uuid=note.uuid,
                    author=by.ref,
                    text=text,
                    door=door,
                    place=place,
                    heard_at=note.heard_at,
                    written_at=min(note.written_at, now),
                    versions=" ".join(_list_diary_entry_version_ids(note)),
                    received_at=now,
                    follow_on=note.follow_on,
                    visit_result=note.visit_result,
                    is_shared=note.is_shared,
                )
        # The uuid has arrived before; the inner savepoint keeps the outer transaction usable.
        except IntegrityError:
            return _merge_resubmitted_diary_entry(note, text, by=by, now=now)

        DiaryPhoto.objects.bulk_create(DiaryPhoto(entry=entry, picture=picture) for picture in pictures)
        if note.recording:
            store_diary_recording(entry, note.recording, now)
        if note.settled:
            _create_diary_issue_resolution(entry, note.settled, entry.heard_at, now)
        if note.is_visit:
            _link_people(entry, note, now)

        search.refresh_search_index(DIARY, [entry.pk])

    return entry


def _link_people(entry: DiaryEntry, note: DiaryInput, now: datetime) -> None:
    entry.people.set(note.people)
    if not note.people:
        tag_visited_people(entry, note.visited)
    update_entry_contacts(entry, now, note.people)


def _locate_named_people(note: DiaryInput, by: Viewer) -> tuple[str, Place]:
    """Return the address and the place of a note about people: their home of that day, or else their community."""
    day = to_local_date(note.heard_at)
    homes = {locate_permitted_act(person, day, "voice.record", by) for person in note.people}
    community_paths = {get_community_path(home.path) for home in homes}
    require(len(community_paths) == 1, _("这几位居民不在同一社区，请分别记录。"))

    place = homes.pop() if len(homes) == 1 else Place.objects.get(path=community_paths.pop())
    own_door = place.exported_address if place.kind == PlaceKind.DOOR else ""
    return (note.door or own_door)[:_MAX_DOOR_LENGTH], place


def _clean_photos(photos: Sequence[bytes]) -> list[bytes]:
    sanitized_uploads = [attachments.sanitize_upload(photo) for photo in photos]
    if any(content_type != "image/jpeg" for _picture, content_type, _width, _height in sanitized_uploads):
        # Every photo has been re-encoded as JPEG, so this upload is a PDF.
        raise attachments.BadFile(_("请上传 JPG、PNG 或 WebP 格式的照片。"))
    return [picture for picture, _content_type, _width, _height in sanitized_uploads]


def _resolve_diary_entry_address(
    community: Place, door: str, text: str, heard_at: datetime, by: Viewer
) -> tuple[str, Place]:
    """Return the address as typed, and its place of that day if known; a private note never creates a place.

    Without an address, a known one at the start of the text counts (`3-201 王奶奶 水管漏`).
    """
    day = to_local_date(heard_at)
    community = find_successor_on(community, day)
    typed_door = door.strip()[:_MAX_DOOR_LENGTH]
    if typed_door:
        place = find_place_by_address(community.path, typed_door, on=day) or community
    elif leading_door := find_leading_door(text, community.path, on=day):
        typed_door, place = leading_door.text[:_MAX_DOOR_LENGTH], leading_door.places[0]
    else:
        place = community

    if typed_door:
        require_unchanged_address(community.path, [typed_door], day, by)
    return typed_door, locate_place_on(place, day, "voice.record", by)


def _resolve_sent_address(note: DiaryInput, text: str, by: Viewer) -> tuple[str, Place]:
    """Resolve the address of a note that may have waited on a phone, where nobody could answer a question.

    An address that has been renumbered since the note's day stays text, until the writer edits the entry and is asked.
    """
    if note.people:
        return _locate_named_people(note, by)

    try:
        return _resolve_diary_entry_address(note.community, note.door, text, note.heard_at, by)
    except Unconfirmed:
        place = locate_place_on(note.community, to_local_date(note.heard_at), "voice.record", by)
        return note.door.strip()[:_MAX_DOOR_LENGTH], place


def _create_diary_issue_resolution(
    entry: DiaryEntry, resolution: Resolution, done_at: datetime, now: datetime
) -> DiaryThing:
    is_watched = resolution.way == Way.WATCHED  # any other way settles the issue at once
    return DiaryThing.objects.create(
        entry=entry,
        way=resolution.way,
        what=resolution.what.strip()[:_MAX_ISSUE_LENGTH],
        whom=resolution.whom.strip()[:_MAX_WHOM_LENGTH],
        due_on=resolution.due_on if is_watched else None,
        at=now,
        done_at=None if is_watched else done_at,
    )


def _list_stored_version_ids(entry: DiaryEntry) -> list[str]:
    """Return the ids of an entry's versions, the latest last; an id is the time at which the version was written."""
    return entry.versions.split() or [rules.format_diary_version_id(entry.written_at)]


def _create_resolution_unless_stored(entry: DiaryEntry, resolution: Resolution, now: datetime) -> None:
    same_resolutions = entry.things.filter(way=resolution.way, whom=resolution.whom.strip(), due_on=resolution.due_on)
    if not same_resolutions.exists():
        _create_diary_issue_resolution(entry, resolution, entry.heard_at, now)


def _merge_resubmitted_diary_entry(note: DiaryInput, text: str, *, by: Viewer, now: datetime) -> DiaryEntry:
    """Merge a note into the entry that is already stored under its uuid.

    Both carry a list of the versions that they are based on, with their own version last. If [A, B] is stored:

    - [A] or [A, B] is a repeat of something that has arrived before, and is ignored.
    - [A, B, C] was written over the stored text, and replaces it if the entry may still be edited.
    - [A, C] was written on another device without seeing B. It becomes an addition, so that neither text is lost.
    """
    entry = lock_own_diary_entry(note.uuid, by=by)
    stored_versions = _list_stored_version_ids(entry)
    submitted_versions = _list_diary_entry_version_ids(note)
    is_already_stored = submitted_versions[-1] in stored_versions
    if is_already_stored:
        return entry

    has_writer_seen_stored_text = stored_versions[-1] in submitted_versions
    if has_writer_seen_stored_text and rules.can_edit_entry_text(entry.received_at, now):
        entry.text = text
        entry.door, entry.place = _resolve_sent_address(note, text, by)
        entry.heard_at = note.heard_at
        entry.written_at = min(note.written_at, now)
        entry.versions = " ".join(dict.fromkeys([*stored_versions, *submitted_versions]))
        entry.is_shared = note.is_shared
        if note.is_visit:
            entry.visit_result = note.visit_result
            _link_people(entry, note, now)
    else:
        if text != entry.text and not entry.additions.filter(text=text).exists():
            DiaryAddition.objects.create(entry=entry, text=text, at=now)
        entry.is_shared = entry.is_shared and note.is_shared
        # The stored text stays the latest version.
        entry.versions = " ".join(dict.fromkeys([*submitted_versions, *stored_versions]))

    entry.follow_on = note.follow_on or entry.follow_on
    entry.save()

    if note.settled:
        _create_resolution_unless_stored(entry, note.settled, now)

    search.refresh_search_index(DIARY, [entry.pk])
    return entry


def _list_diary_entry_version_ids(note: DiaryInput) -> list[str]:
    return [rules.format_diary_version_id(at) for at in (*note.replaces, note.written_at)]


def lock_own_diary_entry(uuid: UUID, *, by: Viewer) -> DiaryEntry:
    """Lock one of the actor's own diary entries."""
    entry = lock_row_or_404(DiaryEntry, "place", uuid=uuid)
    gate.require_permission(by, "own", entry)
    return entry


def require_entry_editable(entry: DiaryEntry, now: datetime) -> None:
    """Refuse to edit a diary entry that is over a day old."""
    if not rules.can_edit_entry_text(entry.received_at, now):
        raise Refusal(_("保存已超过一天，不能再修改，请使用补记。"))


def update_diary_entry(
    *, uuid: UUID, text: str, community: Place, door: str, heard_at: datetime, by: Viewer, now: datetime, seen: str = ""
) -> None:
    """Correct a diary entry's text, address or time within its first day.

    `seen` is the digest of the text that the form was opened with. Writes no register entry.
    """
    cleaned_text = rules.clean_entry_text(text)
    rules.validate_diary_entry_time(heard_at, now)

    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        require_entry_editable(entry, now)
        if seen and seen != rules.compute_text_digest(entry.text):
            raise Refusal(_("该日记刚在其他设备上修改过，本次未保存。请打开查看后再修改。"))

        earlier_versions = _list_stored_version_ids(entry)
        former_place = entry.place
        if heard_at != entry.heard_at.replace(second=0, microsecond=0):  # the form shows minutes
            record_date_correction(entry, gettext_noop("时间"), entry.heard_at, heard_at, ref=by.ref, now=now)

        entry.text = cleaned_text
        entry.heard_at = heard_at
        entry.written_at = now
        entry.versions = " ".join([*earlier_versions, rules.format_diary_version_id(now)])
        is_same_address = (door, community.path) == (entry.door, get_community_path(former_place.path))
        entry.door, entry.place = _resolve_diary_entry_address(community, door, cleaned_text, heard_at, by)
        if is_same_address and former_place.path.startswith(entry.place.path):  # a named resident, met elsewhere
            entry.place = former_place
        entry.save(update_fields=["text", "door", "place", "heard_at", "written_at", "versions"])

        if entry.visit_result or entry.is_shared or entry.people.exists():
            _follow_changed_door(entry, former_place)
            update_entry_contacts(entry, now)

        search.refresh_search_index(DIARY, [entry.pk])


def _follow_changed_door(entry: DiaryEntry, former_place: Place) -> None:
    """If a visit's door was corrected, tag the residents of the new door instead of those of the old one."""
    if entry.place != former_place:
        lived_there = PastRoll(to_local_date(entry.heard_at)).rewrite(Q(place=former_place.pk))
        entry.people.remove(*entry.people.filter(lived_there))
        tag_visited_people(entry, person=None)
        if entry.visit_result:  # a mistyped door would take its contact and its alarm away
            require(entry.people.exists(), _("无法确定走访对象，请先填写正确的门牌或关联居民。"))


def set_visit_result(*, uuid: UUID, result: str, by: Viewer, now: datetime) -> None:
    """Mark a diary entry as a visit with this result, or with an empty one as no visit. Writes no register entry."""
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        require(result in {"", *VisitResult.values}, _("请选择结果。"))
        if entry.text and not entry.has_words:
            entry.text = format_stored_result(result) or _NO_VISIT
        entry.visit_result = result
        entry.save(update_fields=["visit_result", "text"])
        search.refresh_search_index(DIARY, [entry.pk])

        if result and not entry.people.exists():
            tag_visited_people(entry, person=None)
            require(entry.people.exists(), _("无法确定走访对象，请先填写正确的门牌或关联居民。"))
        update_entry_contacts(entry, now)


def append_to_diary_entry(*, uuid: UUID, text: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Append a later addition to a diary entry, at any time. Writes no register entry."""
    cleaned_text = rules.clean_entry_text(text)
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        if idempotency.claim_form_token(key, now=now) is None:
            DiaryAddition.objects.create(entry=entry, text=cleaned_text, at=now)
            search.refresh_search_index(DIARY, [entry.pk])


def tag_diary_entry(*, uuid: UUID, people: Iterable[str], household: str, by: Viewer, now: datetime) -> None:
    """Link a diary entry to the people and household it is about, if visible. Writes no register entry."""
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        person_uuids = set(people)
        residents = list_current_residents().filter(uuid__in=person_uuids)
        visible_people = list(gate.filter_visible(residents, by, "read"))
        if len(visible_people) != len(person_uuids):
            raise Http404

        # The form does not offer those who have left since, so it cannot mean to take them out.
        offered = gate.filter_visible(list_current_residents(), by, "read")
        entry.people.set([*visible_people, *entry.people.exclude(pk__in=offered.values("pk"))])
        if household:
            entry.household = gate.get_visible_or_404(Household.objects.all(), by, "read", uuid=household)
        else:
            entry.household = None
        entry.save(update_fields=["household"])
        if entry.visit_result:
            update_entry_contacts(entry, now)


def record_diary_issue_resolution(
    *, uuid: UUID, settled: Resolution, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> None:
    """Record how one issue of a diary entry was resolved. Writes no register entry."""
    rules.validate_diary_issue_resolution(settled.way, settled.whom, settled.due_on)
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        if idempotency.claim_form_token(key, now=now) is None:
            _create_diary_issue_resolution(entry, settled, compute_act_moment(on, since=entry.heard_at, now=now), now)
            search.refresh_search_index(DIARY, [entry.pk])


def mark_diary_item_done(*, uuid: UUID, thing: UUID | None, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Mark a diary's tracked issue as done or, if none is given, the diary entry as followed up.

    The colleague to whom the diary was handed may do this too. Writes no register entry.
    """
    with transaction.atomic():
        entry = lock_row_or_404(DiaryEntry, "place", uuid=uuid)
        gate.require_permission(by, "list", entry)
        done_at = compute_act_moment(on, since=entry.heard_at, now=now)
        if thing is None:
            entry.followed_at = entry.followed_at or done_at
            entry.save(update_fields=["followed_at"])
        elif not entry.things.filter(uuid=thing).exists():
            raise Http404
        else:
            entry.things.filter(uuid=thing, done_at=None).update(done_at=done_at)

        if done_at < now:  # so that the page shows when it was typed
            record_date_correction(entry, gettext_noop("办结日期"), now, done_at, ref=by.ref, now=now)


def set_follow_up_date(*, uuid: UUID, on: date | None, by: Viewer, now: datetime) -> None:
    """Set or clear the day on which to follow a diary entry up. Writes no register entry."""
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        entry.follow_on = on
        entry.followed_at = None
        entry.save(update_fields=["follow_on", "followed_at"])


def create_voice_from_diary_entry(
    *,
    uuid: UUID,
    words: str,
    place: Place,
    person: Person | None,
    unnamed_speaker: Speaker = ANONYMOUS,
    kind: str = VoiceKind.COMPLAINT,
    where: ProblemLocation = NOWHERE,
    with_photos: bool = False,
    with_recording: bool = False,
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Receipt:
    """Create a resident's report (voice) from a diary entry, with the chosen words and the entry's time.

    The diary links to the voice, but the voice not to the diary. The same key creates it only once.
    """
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        recordings = DiaryRecording.objects.filter(entry=entry)
        recording = recordings.first() if with_recording else None
        sound = ValidatedRecording(bytes(recording.sound), recording.content_type) if recording else None
        photos: Sequence[Photo] = ()
        if with_photos:
            photos = [Photo(bytes(photo.picture)) for photo in entry.photos.order_by("pk")]
        if words.strip() == RECORDING_PLACEHOLDER:
            words = ""

        receipt = intake.record_voice(
            by=by,
            now=now,
            words=words,
            recording=sound,
            channel=Channel.DIARY,
            kind=kind,
            place=place,
            speaker=Speaker(person=person) if person else unnamed_speaker,
            where=where,
            photos=photos,
            heard_at=entry.heard_at,
            with_slip=False,
            key=key,
        )
        # `drawn_as` links the recording to its copy on the voice, so that erasing the copy erases it too.
        if recording and recording.drawn_as_id is None:
            recordings.update(drawn_as=receipt.voice.thread.attachments.filter(role=REPORT_RECORDING).first())

        DiaryVoice.objects.get_or_create(voice=receipt.voice, defaults={"entry": entry, "at": now})

    return receipt


def save_note_as_voice(*, note: DiaryInput, by: Viewer, now: datetime) -> Voice:
    """Store a diary note and file it as a report (voice) with place, photos and recording; once per uuid."""
    is_recording_only = note.recording and not note.text.strip()
    words = "" if is_recording_only else rules.clean_entry_text(note.text)

    with transaction.atomic():
        saved_entry = save_diary_entry(note=note, by=by, now=now)
        entry = lock_own_diary_entry(saved_entry.uuid, by=by)
        earlier_link = entry.drawn.select_related("voice__thread").order_by("pk").first()  # to a voice made from it
        if earlier_link:
            return earlier_link.voice

        # Somebody who was not reached has asked for nothing, and a door does not say who spoke.
        is_missed = entry.visit_result in MISSED_RESULTS.values()
        met_people = list(entry.people.all()) if entry.visit_result else []
        speakers = note.people or (met_people if len(met_people) == 1 else [])
        speaker = Person.objects.get(pk=speakers[0].pk) if speakers and not is_missed else None

        location = parse_problem_location(entry.door, home=entry.place)
        receipt = create_voice_from_diary_entry(
            uuid=entry.uuid,
            words=words,
            place=entry.place,
            person=speaker,
            unnamed_speaker=_FOUND_BY_WORKER,
            where=location,
            with_photos=True,
            with_recording=True,
            by=by,
            now=now,
        )
        return receipt.voice
