"""Actions on an online lesson, from draft to publication.

As with articles, a lesson must be published by somebody who did not write it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.culture import recording_storage, upload_parts
from mulin.apps.culture.models import Activity, Lesson, Upload
from mulin.apps.culture.rules import captions
from mulin.core import gate, jobs, storage
from mulin.core.access.second_person import match_secretarys_step
from mulin.core.dates import to_local_date
from mulin.core.events import ConsentWithdrawn
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions.consents import record_consent
from mulin.core.people.models import Person, Purpose
from mulin.core.people.named_people import require_named_people_present
from mulin.core.people.queries import has_consented, needs_guardian_consent
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, require

THREAD = "lesson"
WRITE = "press.write"
PUBLISH = "press.publish"
OFFER = "culture.films"
State = Lesson.State
STEPS = {  # verb: (the states that allow it, the state that follows)
    "lesson_begun": ((State.DRAFT,), State.DRAFT),
    "lesson_sent": ((State.DRAFT,), State.REVIEW),
    "lesson_published": ((State.REVIEW,), State.PUBLISHED),
    "lesson_returned": ((State.REVIEW, State.PUBLISHED), State.DRAFT),
    "lesson_muted": ((State.PUBLISHED,), State.PUBLISHED),
    "lesson_dropped": ((State.DRAFT,), State.DROPPED),
}


@dataclass(frozen=True)
class LessonContent:
    """The typed fields of a lesson: title, text, teacher and course."""

    title: str
    text: str
    teacher: str = ""
    course: Activity | None = None


def lock_lesson(number: str, by: Viewer, verb: str = WRITE) -> Lesson:
    """Lock and return a lesson, or raise 404 if the actor lacks the permission."""
    lesson = lock_row_or_404(Lesson, "thread", "place", thread__number=number)
    gate.require_permission(by, verb, lesson)
    return lesson


def require_draft_lesson(lesson: Lesson) -> None:
    """Refuse to edit a lesson that is not a draft."""
    require(lesson.state == State.DRAFT, _("该课时已提交审核，如需编辑请先退回修改。"))


def lock_draft_for_editing(number: str, by: Viewer) -> Lesson:
    """Lock a draft lesson and add the actor to its writers; the caller saves the row."""
    lesson = lock_lesson(number, by)
    require_draft_lesson(lesson)
    lesson.writers = " ".join(sorted({*lesson.writers.split(), by.ref}))
    return lesson


def require_lesson_step(lesson: Lesson, verb: str) -> None:
    """Refuse a type of entry that a lesson's state does not allow."""
    allowed_states, _new_state = STEPS[verb]
    require(lesson.state in allowed_states, _("课时状态已变化，无法执行此操作，请刷新页面。"))


def _apply_lesson_transition(writer: RegisterWriter, lesson: Lesson, verb: str, **facts: Any) -> None:
    require_lesson_step(lesson, verb)
    _allowed_states, new_state = STEPS[verb]
    lesson.state = new_state
    lesson.save()
    writer.add_entry(lesson.thread, verb, facts)
    writer.update_thread(lesson.thread, state=new_state, public=new_state == State.PUBLISHED, title=lesson.title)


def _set_lesson_content(lesson: Lesson, content: LessonContent, by: Viewer, now: datetime) -> None:
    teacher = collapse_whitespace(content.teacher)
    if teacher != lesson.teacher:
        require_named_people_present(teacher, place_path=lesson.place.path, on=to_local_date(now), by=by)

    lesson.title = collapse_whitespace(content.title)
    lesson.teacher = teacher
    lesson.course = content.course
    lesson.text = "\n".join(content.text.strip().splitlines())
    require(lesson.title, _("请填写标题。"))
    require(lesson.parts, _("请填写正文。"))


def create_lesson(*, words: LessonContent, place: Place, by: Viewer, now: datetime, key: str = "") -> Lesson:
    """Create a lesson as a draft that is not yet public."""
    require_permission_at(by, WRITE, place.path)
    lesson = Lesson(place=place, writers=by.ref)
    _set_lesson_content(lesson, words, by, now)

    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Lesson.objects.select_related("thread").get(thread__number=earlier_number)

        lesson.thread = writer.open_thread(
            kind=THREAD, place_code=place.code, place_path=place.path, state=State.DRAFT, year=to_local_date(now).year
        )
        _apply_lesson_transition(writer, lesson, "lesson_begun")
        idempotency.store_form_token_result(key, lesson.number)

    return lesson


def compute_lesson_version(lesson: Lesson) -> str:
    """Return a fingerprint of a lesson's editable fields, to detect concurrent edits."""
    return compute_row_fingerprint(lesson, "title", "teacher", "text", "course_id")


def update_lesson_draft(*, number: str, words: LessonContent, by: Viewer, now: datetime, based_on: str = "") -> None:
    """Update a draft lesson; refuse if somebody else has changed it meanwhile."""
    with write_to_register(by=by, now=now) as writer:
        lesson = lock_draft_for_editing(number, by)
        if based_on and based_on != compute_lesson_version(lesson):
            raise Changed(_("内容已被他人修改。您填写的内容仍保留，请对照最新内容后重新保存。"))
        _set_lesson_content(lesson, words, by, now)
        lesson.save()
        writer.update_thread(lesson.thread, title=lesson.title)


def set_lesson_captions(*, number: str, data: bytes, by: Viewer) -> None:
    """Store uploaded captions for a draft lesson's video, converted to WebVTT."""
    with transaction.atomic():
        lesson = lock_draft_for_editing(number, by)
        lesson.captions = captions.convert_to_webvtt(data)
        lesson.save()


def discard_lesson_uploads(lesson: Lesson) -> None:
    """Delete a locked lesson's unfinished uploads, and their files after the commit."""
    for upload in Upload.objects.filter(lesson=lesson):
        transaction.on_commit(partial(upload_parts.discard_upload_files, upload.uuid), robust=True)
        upload.delete()


def _clear_recordings(lesson: Lesson) -> None:
    # Files go only after the commit, because a rollback could not bring them back.
    transaction.on_commit(partial(delete_unused_recordings, lesson.film, lesson.sound), robust=True)
    lesson.film = ""
    lesson.sound = ""
    lesson.captions = ""
    lesson.problem = ""
    lesson.shown.clear()
    discard_lesson_uploads(lesson)


def remove_draft_recordings(*, number: str, by: Viewer) -> None:
    """Remove the video, audio and captions from a draft lesson."""
    with transaction.atomic():
        lesson = lock_draft_for_editing(number, by)
        _clear_recordings(lesson)
        lesson.save()


def require_lesson_submittable(lesson: Lesson, *, has_pending_upload: bool) -> None:
    """Refuse to submit a lesson that is not a draft, or whose recording is not ready."""
    require_lesson_step(lesson, "lesson_sent")
    require(not has_pending_upload, _("录像或录音尚未上传或转换完成，请稍候，或将其删除。"))


def submit_lesson_for_review(*, number: str, by: Viewer, now: datetime, shown: Sequence[Person] = ()) -> None:
    """Submit a lesson for review, naming the consenting residents who are recognisable in its recording."""
    with write_to_register(by=by, now=now) as writer:
        lesson = lock_lesson(number, by)
        require_lesson_submittable(lesson, has_pending_upload=Upload.objects.filter(lesson=lesson).exists())
        for person in shown:
            # A child under 14 cannot consent: the guardian's consent must already be on record.
            if needs_guardian_consent(person, now=now):
                message = _("%(name)s未满十四周岁，请先在其档案中登记监护人对使用照片的同意。") % {"name": person.name}
                require(has_consented(person, Purpose.PHOTO, subject=number, now=now), message)
            else:
                wording = _("同意在空中课堂播放含有本人的录像和录音。")
                record_consent(person=person, purpose=Purpose.PHOTO, subject=number, wording=wording, by=by, now=now)

        lesson.shown.add(*shown)
        lesson.note = ""
        lesson.problem = ""
        _apply_lesson_transition(writer, lesson, "lesson_sent")


def match_lessons_in_review_scope(viewer: Viewer) -> Q:
    """Return the condition for the lessons that a viewer reviews: all as a secretary, the secretary's as a worker."""
    if viewer.can(PUBLISH, ""):
        return Q()
    return viewer.build_scope_filter(PUBLISH, "place__path") | Q(match_secretarys_step("writers", "place__path"))


def get_lesson_review_permission(lesson: Lesson) -> str:
    """Return the permission that a lesson's reviewer needs."""
    is_secretarys = Lesson.objects.filter(match_secretarys_step("writers", "place__path"), pk=lesson.pk).exists()
    return WRITE if is_secretarys else PUBLISH


def require_lesson_publishable(lesson: Lesson, by: Viewer) -> None:
    """Refuse publication by one of a lesson's writers, or of a lesson that is not under review."""
    require(by.ref not in lesson.writers.split(), _("您参与过该课时的编写，须由他人审核发布。"))
    require_lesson_step(lesson, "lesson_published")


def publish_lesson(*, number: str, by: Viewer, now: datetime) -> None:
    """Publish a reviewed lesson and queue the job that copies its recordings to the proxy."""
    with write_to_register(by=by, now=now) as writer:
        lesson = lock_row_or_404(Lesson, "thread", "place", thread__number=number)
        gate.require_permission(by, get_lesson_review_permission(lesson), lesson)
        require_lesson_publishable(lesson, by)
        lesson.published_at = lesson.published_at or now
        _apply_lesson_transition(writer, lesson, "lesson_published", content=lesson.digest)
        if recording_storage.get_proxy_recordings_folder() and (lesson.film or lesson.sound):
            jobs.enqueue_job(OFFER, by=by, now=now)


def return_lesson_to_draft(*, number: str, note: str, by: Viewer, now: datetime) -> None:
    """Return a lesson under review, or a published one, to draft with a note."""
    require(note.strip(), _("请填写修改意见。"))
    with write_to_register(by=by, now=now) as writer:
        lesson = lock_lesson(number, by)
        if lesson.state == State.PUBLISHED:
            lesson.writers = by.ref  # it stays on the actor's Today page, and the earlier writers may now review it
        lesson.note = collapse_whitespace(note)
        _apply_lesson_transition(writer, lesson, "lesson_returned")
        transaction.on_commit(withdraw_unpublished_recordings, robust=True)


def discard_lesson_draft(*, number: str, by: Viewer, now: datetime) -> None:
    """Discard a draft lesson and its recordings."""
    with write_to_register(by=by, now=now) as writer:
        lesson = lock_lesson(number, by)
        _clear_recordings(lesson)
        _apply_lesson_transition(writer, lesson, "lesson_dropped")


def withdraw_lesson_recordings(lessons: QuerySet[Lesson], *, now: datetime) -> int:
    """Remove the recordings of lessons after a person in them withdrew consent; the texts stay."""
    numbers = list(lessons.order_by("pk").values_list("thread__number", flat=True))
    for number in numbers:
        with write_to_register(by=SYSTEM, now=now) as writer:
            lesson = lock_lesson(number, SYSTEM)
            _clear_recordings(lesson)
            lesson.save()
            if lesson.state == State.PUBLISHED:
                _apply_lesson_transition(writer, lesson, "lesson_muted", content=lesson.digest)

    return len(numbers)


def on_consent_withdrawn(event: ConsentWithdrawn) -> bool:
    """Remove the lesson recordings that show a person who withdrew consent to photos."""
    if event.purpose != Purpose.PHOTO:
        return False

    lessons = Lesson.objects.filter(shown__uuid=event.person)
    if event.subject:
        lessons = lessons.filter(thread__number=event.subject)
    return withdraw_lesson_recordings(lessons, now=event.at) > 0


def list_recording_names(*, published: bool) -> set[str]:
    """Return the file names of the recordings of all lessons, or only of the published ones."""
    lessons = Lesson.objects.filter(state=State.PUBLISHED) if published else Lesson.objects.all()
    names: set[str] = set()
    for film, sound in lessons.values_list("film", "sound"):
        names.update((film, sound))
    return names - {""}


def withdraw_unpublished_recordings() -> None:
    """Remove from the web proxy's folder every recording that no published lesson uses."""
    recording_storage.prune_proxy_folder(list_recording_names(published=True))


def delete_unused_recordings(*names: str) -> None:
    """Delete the named recordings unless a lesson still uses them; the sweep deletes any that fail here."""
    withdraw_unpublished_recordings()
    for name in set(names) - list_recording_names(published=False) - {""}:
        storage.delete_file(recording_storage.get_recording_storage_name(name))
