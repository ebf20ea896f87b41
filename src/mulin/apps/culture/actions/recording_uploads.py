"""Chunked upload of a lesson's recording, the jobs that check or convert it, and copying it to the proxy.

Recordings are kept in the file store, which may be remote. If a folder is configured for the reverse proxy, published
recordings are also copied there, so that the proxy can serve them itself.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from functools import partial
from itertools import chain
from pathlib import Path

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.culture import ffmpeg, recording_storage, upload_parts
from mulin.apps.culture.actions import lessons
from mulin.apps.culture.models import Lesson, Upload
from mulin.apps.culture.rules import recordings
from mulin.core import jobs, storage
from mulin.core.db import servers
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.work import ForAnotherServer, JobRun
from mulin.core.records.locking import lock_row
from mulin.core.refusals import require

CONVERT = "culture.convert"
MAX_GIGABYTES = 4
CHUNK_BYTES = 2 * 2**20  # what a browser sends at once: little is lost when a phone's connection breaks
SPARE_DISK_BYTES = 2**30  # always left free for the database
UPLOAD_EXPIRY = timedelta(days=7)
Problem = Lesson.Problem


def receive_upload_chunk(
    *, number: str, size: int, mark: str, offset: int, data: Iterable[bytes], by: Viewer, now: datetime
) -> int:
    """Append a chunk to an upload; return the bytes received so far, which is where the sender resumes.

    A chunk is added only if it begins where the file ends, so a repeated or empty chunk changes nothing.
    `size` and `mark` identify the file, and the first chunk of another file replaces the unfinished upload.
    """
    require(size > 0, _("文件为空。"))
    require(size <= MAX_GIGABYTES * 2**30, _("文件不能超过 %(n)s GB，请拆分为多个课时。") % {"n": MAX_GIGABYTES})

    pieces = iter(data)
    first_piece = next(pieces, b"")
    with transaction.atomic():
        lesson = lessons.lock_draft_for_editing(number, by)
        upload = Upload.objects.filter(lesson=lesson, size=size, mark=mark).first()
        if upload is None:
            if offset or not first_piece:
                return 0
            upload = _start_upload(lesson, size, mark, first_piece, now)

        if upload.whole:  # every byte has been received
            return size
        if first_piece and offset == upload_parts.count_received_bytes(upload.uuid):
            upload_parts.append_chunks(upload.uuid, chain([first_piece], pieces), offset=offset, size=size)

        received_bytes = upload_parts.count_received_bytes(upload.uuid)
        upload.whole = received_bytes == size
        upload.touched_at = now
        upload.save()
        lesson.save()  # locking the draft added `by` to its `writers`, and a new upload has cleared its `problem`
        if upload.whole:
            jobs.enqueue_job(CONVERT, by=by, now=now, facts={"upload": str(upload.uuid), "step": 0})

    return received_bytes


def _start_upload(lesson: Lesson, size: int, mark: str, head: bytes, now: datetime) -> Upload:
    """Replace the lesson's unfinished upload with a new one and clear its last `problem`; the caller saves the lesson.

    `head` is the beginning of the file, from which its format is detected.
    """
    kind = recordings.detect_container_format(head)
    require(kind, _("请选择录像或录音文件。"))
    require(kind != recordings.OTHER or ffmpeg.is_ffmpeg_installed(), Problem.FORMAT.label)
    # During conversion the disk holds the upload, its converted segments and the joined video at the same time.
    conversion_bytes = 3 * size
    require(
        upload_parts.count_free_bytes() > conversion_bytes + SPARE_DISK_BYTES, _("磁盘空间不足，请联系系统管理员。")
    )
    lessons.discard_lesson_uploads(lesson)
    lesson.problem = ""
    return Upload.objects.create(lesson=lesson, size=size, mark=mark, touched_at=now)


def _store_without_conversion(source: Path) -> dict[str, str]:
    """Store a playable upload without ffmpeg; return the lesson's new field values, or the problem found."""
    with source.open("r+b") as file:
        kind = recordings.detect_container_format(file.read(16))
        if kind == recordings.MP3:
            return {"sound": recording_storage.store_recording(source, "mp3")}

        if kind == recordings.MP4:
            codecs = recordings.read_mp4_codecs(file)
        else:
            codecs = recordings.Mp4Codecs(film=frozenset(), sound=frozenset())

        if codecs.film & recordings.HEVC:
            return {"problem": Problem.HEVC}
        has_playable_video = bool(codecs.film & recordings.PLAYABLE)
        has_unplayable_sound = codecs.sound and b"mp4a" not in codecs.sound
        if not has_playable_video or has_unplayable_sound:
            return {"problem": Problem.FORMAT}

        recordings.blank_mp4_metadata(file)

    return {"film": recording_storage.store_recording(source, "mp4")}


def _has_video_track(path: Path) -> bool:
    with path.open("rb") as file:
        return bool(recordings.read_mp4_codecs(file).film)


def _run_conversion_step(upload: Upload, step: int) -> dict[str, str] | None:
    """Run one ffmpeg step of an upload: a video segment, the audio, or the final join.

    The last step returns the lesson's new field values; the others return None. The progress is set on `upload`,
    for the caller to save.
    """
    temp_path = partial(upload_parts.get_upload_temp_file_path, upload.uuid)
    source = temp_path(upload_parts.SOURCE)
    probe = ffmpeg.probe_recording(source)
    segment_count = probe.spans
    upload.done = step + 1
    upload.steps = segment_count + 2  # the video segments, the audio and the join
    if step < segment_count:
        ffmpeg.convert_video_segment(source, temp_path(str(step)), step, last=step == segment_count - 1)
        upload_parts.store_conversion_step_output(upload.uuid, str(step))
        return None

    if step == segment_count:
        if probe.sound:
            ffmpeg.convert_audio_to_mp3(source, temp_path("sound"))
            upload_parts.store_conversion_step_output(upload.uuid, "sound")
        return None

    return _store_converted_recording(upload, segment_count, has_sound=bool(probe.sound))


def _store_converted_recording(upload: Upload, segment_count: int, *, has_sound: bool) -> dict[str, str]:
    """Store the converted audio and the joined video segments; return the lesson's new field values."""
    temp_path = partial(upload_parts.get_upload_temp_file_path, upload.uuid)
    # Returns the local path of an earlier step's output, after downloading it if the file store is remote.
    fetch_output = partial(upload_parts.fetch_conversion_step_output, upload.uuid)
    lesson_fields = {}
    if has_sound:
        lesson_fields["sound"] = recording_storage.store_recording(fetch_output("sound"), "mp3")

    all_segments = [fetch_output(str(index)) for index in range(segment_count)]
    # Segments cover the whole duration of the file, so if the sound runs longer, the last ones have no picture.
    segments = [segment for segment in all_segments if _has_video_track(segment)]
    if segments:
        joined_film = temp_path("film")
        # `store_recording` hard-links the file into a local store. If an interrupted run got that far, writing to
        # the same file again would overwrite the stored recording.
        joined_film.unlink(missing_ok=True)
        ffmpeg.join_video_segments(
            segments, source=temp_path(upload_parts.SOURCE), listing=temp_path("list"), target=joined_film
        )
        lesson_fields["film"] = recording_storage.store_recording(joined_film, "mp4")

    return lesson_fields or {"problem": Problem.BROKEN}


def _run_conversion_job(work: JobRun) -> None:
    """Run one conversion step as a job and queue the next.

    Each step is a job of its own so that scheduled work and messages can run in between.
    """
    step = work.facts["step"]
    upload = Upload.objects.filter(uuid=work.facts["upload"], done=step).first()
    if upload is None:
        return

    with work.keep_lease_alive():
        try:
            source = upload_parts.fetch_upload_source(upload.uuid, upload.size)
            if ffmpeg.is_ffmpeg_installed():
                lesson_fields = _run_conversion_step(upload, step)
            else:
                lesson_fields = _store_without_conversion(source)
        except recordings.Broken, FileNotFoundError:
            lesson_fields = {"problem": Problem.BROKEN}

    with work.step():
        # The lesson is locked only now, after the slow conversion, so the upload may be gone by this time.
        lesson = lock_row(Lesson, pk=upload.lesson_id)
        now = work.now()
        upload_exists = Upload.objects.filter(pk=upload.pk).update(done=upload.done, steps=upload.steps, touched_at=now)
        if lesson is None or not upload_exists:  # abandoned meanwhile; the sweep deletes its files
            return
        if lesson_fields is None:  # this was not the last step
            jobs.enqueue_job(CONVERT, by=SYSTEM, now=now, facts={**work.facts, "step": step + 1})
            return

        # The previous files are deleted only if no lesson refers to them after the update. So they stay when
        # `lesson_fields` holds nothing but a problem.
        previous_names = (lesson.film, lesson.sound)
        transaction.on_commit(partial(lessons.delete_unused_recordings, *previous_names), robust=True)
        Lesson.objects.filter(pk=lesson.pk).update(**lesson_fields)
        lessons.discard_lesson_uploads(lesson)


def _run_proxy_copy_job(work: JobRun) -> None:
    """Copy published recordings into the folder of this server's proxy.

    Each server fills its own folder. A job meant for another server is left to it for an hour and then
    dropped; that server asks again itself.
    """
    this_server = servers.get_server_id()
    target_server = work.facts.get("server", this_server)  # a job that names none is for any server
    if target_server != this_server:
        if work.now() - work.job.asked_at < timedelta(hours=1):
            raise ForAnotherServer
        return

    with work.keep_lease_alive():
        recording_storage.copy_recordings_to_proxy(lessons.list_recording_names(published=True))
    lessons.withdraw_unpublished_recordings()


def _is_missing_from_proxy(name: str) -> bool:
    """Return whether a recording is in the file store but has no copy in the proxy's folder."""
    is_served_by_proxy = bool(recording_storage.get_recording_url(name))
    if is_served_by_proxy:
        return False
    return recording_storage.get_recording_size(name) > 0  # the size is 0 if the store has no such file


def sweep_recordings(*, now: datetime) -> None:
    """Delete abandoned uploads and stray files, and bring the proxy's folder up to date, also after a restore."""
    published_names: set[str] = set()
    if recording_storage.get_proxy_recordings_folder():
        published_names = lessons.list_recording_names(published=True)

    # First, because it works even if the file store is unavailable.
    recording_storage.prune_proxy_folder(published_names)
    _delete_abandoned_uploads_and_stray_files(now)

    missing_from_proxy = [name for name in published_names if _is_missing_from_proxy(name)]
    if missing_from_proxy:
        _enqueue_proxy_copy_job(missing_from_proxy, now)


def _delete_abandoned_uploads_and_stray_files(now: datetime) -> None:
    """Clean up the recordings' folder in the file store, and this server's working folder for uploads.

    The store's folder holds finished recordings and also the temporary files of uploads, whose names begin with the
    upload's uuid. So a file there is stray only if it belongs to neither a recording nor an upload.
    """
    files = storage.list_files(recording_storage.get_recording_storage_name(""))  # the whole folder
    if not files and not upload_parts.get_working_folder().is_dir():
        return  # nothing to clean up, so the periodic sweep is spared the queries

    Upload.objects.filter(touched_at__lt=now - UPLOAD_EXPIRY).delete()
    upload_names = {uuid.hex for uuid in Upload.objects.values_list("uuid", flat=True)}
    upload_parts.clear_working_folder(upload_names)
    all_recording_names = lessons.list_recording_names(published=False)  # False means published or not
    names_in_use = upload_names | all_recording_names
    recording_storage.remove_stray_files(files, known=names_in_use, before=now - timedelta(hours=1))


def _enqueue_proxy_copy_job(missing_names: list[str], now: datetime) -> None:
    """Queue `_run_proxy_copy_job`, which is registered under the name `lessons.OFFER`, for this server."""
    server = servers.get_server_id()
    # The key allows one job an hour for each server and first missing file.
    key = f"{lessons.OFFER}:{now:%Y-%m-%dT%H}:{server}:{min(missing_names)[:16]}"
    jobs.enqueue_job(lessons.OFFER, by=SYSTEM, now=now, key=key, facts={"server": server})


def register_recording_jobs() -> None:
    jobs.register(CONVERT, _run_conversion_job, title=gettext_lazy("转换空中课堂的录像和录音"))
    jobs.register(lessons.OFFER, _run_proxy_copy_job, title=gettext_lazy("发布空中课堂的录像"))
