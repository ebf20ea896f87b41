"""The job that fetches a WeChat message's photo or audio and adds it to the voice."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Voice, WeChatMessage
from mulin.core import jobs
from mulin.core.gate import Viewer
from mulin.core.jobs.work import JobRun
from mulin.core.notifications.message import UndeliverableError
from mulin.core.notifications.official_account import find_official_account
from mulin.core.records import audio
from mulin.core.records.audio import BadSound, ValidatedRecording
from mulin.core.refusals import catch_refusal

JOB = "voice.wechat_media"
MAX_ATTEMPTS = 5  # over 36 minutes; WeChat keeps a file for three days
# These are stored among the words of a report, and so are not translated.
PHOTO = "（照片）"
MEDIA_LOST_NOTE = "（系统提示：从公众号发来的{what}没有收到，需要反映人重发或另行说明。{why}）"
MEDIA_TYPE_NAMES = {"image": "照片", "voice": "语音"}
FILE_GONE_MESSAGE = "微信没有给出这个文件。"
UNREACHABLE = "几次都没能从微信取回。"


def _download_media(work: JobRun, message: WeChatMessage) -> Photo | ValidatedRecording | str:
    """Return a message's file, or a sentence saying why there is none; raise `OSError` to be retried."""
    account = find_official_account()
    if account is None:
        return UNREACHABLE

    try:
        with work.keep_lease_alive():
            data = account.fetch_media(message.media_key)
            return Photo(data) if message.media_type == "image" else audio.validate_audio_upload(data)
    except BadSound as refusal:
        return str(refusal)
    except UndeliverableError:
        return FILE_GONE_MESSAGE
    except OSError:
        if work.job.failures + 1 < MAX_ATTEMPTS:
            raise
        return UNREACHABLE


def _attach_media_file(number: str, file: Photo | ValidatedRecording, by: Viewer, now: datetime) -> None:
    if isinstance(file, Photo):
        intake.add_voice_supplement(number=number, words=PHOTO, photos=[file], by=by, now=now)
    else:
        intake.add_voice_supplement(number=number, words="", recording=file, was_asked=True, by=by, now=now)


def _add_media_to_voice(number: str, media_type: str, file: Photo | ValidatedRecording | str, now: datetime) -> None:
    """Add a file to a voice as a supplement or, if it cannot be kept, a note saying so for worker and sender.

    A text in place of the file says why it could not be fetched.
    """
    by = Viewer(slips=frozenset([number]))  # whoever holds the voice's receipt
    if isinstance(file, str):
        failure_reason = file
    else:
        with catch_refusal() as attempt, transaction.atomic():
            _attach_media_file(number, file, by, now)
        failure_reason = attempt.why

    if failure_reason:
        note = MEDIA_LOST_NOTE.format(what=MEDIA_TYPE_NAMES[media_type], why=failure_reason)
        intake.add_voice_supplement(number=number, words=note, by=by, now=now)


def fetch_wechat_media(work: JobRun) -> None:
    """Fetch one message's file from WeChat, unless its voice was withdrawn or erased meanwhile."""
    waiting = WeChatMessage.objects.filter(pk=work.facts["message"]).exclude(media_key="")
    wanted = waiting.exclude(voice__state__in=Voice.GONE).select_related("voice__thread")
    message = wanted.first()
    file = _download_media(work, message) if message else ""

    with work.step():
        # Asked again, because the voice may have been withdrawn or erased during the download.
        if message and message.voice and wanted.exists():
            _add_media_to_voice(message.voice.thread.number, message.media_type, file, work.now())
        waiting.update(media_key="")


def register_media_job() -> None:
    """Register the media job, with one extra attempt that is reserved for writing the failure note."""
    jobs.register(JOB, fetch_wechat_media, title=_("下载公众号收到的照片和语音"), attempts=MAX_ATTEMPTS + 1)
