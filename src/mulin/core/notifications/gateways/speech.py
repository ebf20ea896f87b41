"""The channel 语音转写: a server that turns a recording into text at `/v1/audio/transcriptions`."""

from __future__ import annotations

import json
import logging
import re
import secrets
import socket
import time
from dataclasses import dataclass
from datetime import datetime
from http import HTTPStatus
from http.client import HTTPException, HTTPResponse
from ipaddress import IPv4Address, IPv6Address, ip_address
from urllib.parse import urlsplit
from urllib.request import Request

from django.utils.translation import gettext as _

from mulin.core.notifications import health
from mulin.core.notifications.channel_settings import SPEECH, Values, get_channel_settings, read_file_settings
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.gateways.provider import build_provider_opener
from mulin.core.notifications.message import RefusedError
from mulin.core.records import audio
from mulin.core.records.audio import ValidatedRecording
from mulin.core.refusals import Refusal
from mulin.core.tls import is_certificate_error

URL = "MULIN_SPEECH_URL"
MODEL = "MULIN_SPEECH_MODEL"
SECRET = "MULIN_SPEECH_SECRET"  # noqa: S105 - a name
LANGUAGE = "MULIN_SPEECH_LANGUAGE"
PROVIDER = "MULIN_SPEECH_PROVIDER"

TIMEOUT_SECONDS = 60
MAX_ANSWER_BYTES = 64 * 1024
MAX_TEXT_LENGTH = 2000  # several times what anybody says in the minute that a recording may last
_PATH = "/audio/transcriptions"
_SERVER_URL = re.compile(
    r"https?://(?:[a-z0-9.-]+|\[[0-9a-f:]+\])(?::[0-9]{1,5})?(?:/[\w./~-]*)?", re.ASCII | re.IGNORECASE
)
_MODEL_TAG = re.compile(r"<\|[^|<>]*\|>")  # such as SenseVoice's <|zh|><|NEUTRAL|>
_FAILURES_BY_STATUS: dict[int, Failure] = {
    HTTPStatus.UNAUTHORIZED: Failure.ACCOUNT,
    HTTPStatus.PAYMENT_REQUIRED: Failure.NO_MONEY,
    HTTPStatus.FORBIDDEN: Failure.ACCOUNT,
    HTTPStatus.NOT_FOUND: Failure.WRONG_SERVICE,
    HTTPStatus.METHOD_NOT_ALLOWED: Failure.WRONG_SERVICE,
    HTTPStatus.TOO_MANY_REQUESTS: Failure.SERVER_FAULT,
}
log = logging.getLogger(__name__)


@dataclass(frozen=True)
class Transcription:
    """The text that the server heard, or why there is none; `code` is the HTTP status of a refusal."""

    text: str = ""
    failure: Failure | None = None
    code: str = ""


def is_transcription_on() -> bool:
    """Return whether the settings name a server, whether or not it works."""
    return URL in get_channel_settings(SPEECH)


def build_transcription_url(address: str) -> str:
    """Return where recordings are posted, given a server's address in any of the forms that manuals print.

    >>> build_transcription_url("http://asr.example:8000"), build_transcription_url("https://asr.example/api/v1/")
    ('http://asr.example:8000/v1/audio/transcriptions', 'https://asr.example/api/v1/audio/transcriptions')
    """
    base = address.rstrip("/").removesuffix(_PATH)
    if not _SERVER_URL.fullmatch(base) or not _has_valid_port(base):
        raise Refusal(_("请填写以 http:// 或 https:// 开头的服务地址，其中不要包含账号、密钥或问号。"))
    return base + (_PATH if urlsplit(base).path else f"/v1{_PATH}")


def _has_valid_port(url: str) -> bool:
    try:
        return urlsplit(url).port != 0
    except ValueError:
        return False


def resolve_server_addresses(url: str) -> list[IPv4Address | IPv6Address]:
    """Return the IP addresses of a URL's host."""
    answers = socket.getaddrinfo(urlsplit(url).hostname, None, type=socket.SOCK_STREAM)
    addresses = [ip_address(answer[4][0]) for answer in answers]
    return [getattr(address, "ipv4_mapped", None) or address for address in addresses]


def _is_server_local(url: str) -> bool:
    """Return whether a server is on this computer or the office's network; a cloud host's own services are not."""
    return all(address.is_private and not address.is_link_local for address in resolve_server_addresses(url))


def _build_request(url: str, values: Values, recording: ValidatedRecording) -> Request:
    boundary = secrets.token_hex(16)
    fields = {"model": values.get(MODEL), "language": values.get(LANGUAGE), "response_format": "json"}
    head = "".join(
        f'--{boundary}\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
        for name, value in fields.items()
        if value
    )

    # Servers take the format from the file's suffix. The name says nothing of the report.
    file_name = f"recording{audio.SUFFIXES[recording.content_type]}"
    head += f'--{boundary}\r\nContent-Disposition: form-data; name="file"; filename="{file_name}"\r\n'
    head += f"Content-Type: {recording.content_type}\r\n\r\n"
    body = head.encode() + recording.data + f"\r\n--{boundary}--\r\n".encode()

    headers = {"Content-Type": f"multipart/form-data; boundary={boundary}"}
    if SECRET in values:
        headers["Authorization"] = f"Bearer {values[SECRET]}"
    return Request(url, body, headers)  # noqa: S310 - `build_transcription_url` allows only HTTP


def _classify_status(status: int) -> Failure:
    if status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return Failure.SERVER_FAULT
    if status < HTTPStatus.BAD_REQUEST:  # a redirect, which a recording must not follow
        return Failure.WRONG_SERVICE
    return _FAILURES_BY_STATUS.get(status, Failure.MODEL_OR_FORMAT)


def _read_answer(response: HTTPResponse, deadline: float) -> bytes:
    """Return an answer's body, unless it is too large or trickles in past the deadline."""
    body = b""
    while piece := response.read1(MAX_ANSWER_BYTES):
        body += piece
        if len(body) > MAX_ANSWER_BYTES:
            raise RefusedError.because(Failure.UNREADABLE_ANSWER)
        if time.monotonic() > deadline:
            raise TimeoutError
    return body


def _post_recording(values: Values, recording: ValidatedRecording) -> bytes:
    url = build_transcription_url(values.get(URL, ""))
    is_local = _is_server_local(url)
    is_named_in_file = values[URL] == read_file_settings(SPEECH).get(URL)
    if not (is_local or is_named_in_file or urlsplit(url).scheme == "https"):
        raise RefusedError.because(Failure.NOT_ENCRYPTED)

    deadline = time.monotonic() + TIMEOUT_SECONDS
    opener = build_provider_opener(url, uses_proxy=not is_local)
    with opener.open(_build_request(url, values, recording), timeout=TIMEOUT_SECONDS) as response:
        if response.status != HTTPStatus.OK:
            raise RefusedError.because(_classify_status(response.status), str(response.status))
        return _read_answer(response, deadline)


def _parse_answer(body: bytes) -> Transcription:
    """Return the text in an answer as one line, without a model's tags and without unprintable characters."""
    try:
        raw_text = json.loads(body)["text"]
        pieces = _MODEL_TAG.sub("", raw_text).split()
    except ValueError, TypeError, KeyError, RecursionError:
        return Transcription(failure=Failure.UNREADABLE_ANSWER)

    text = "".join(filter(str.isprintable, " ".join(pieces)))
    if len(text) > MAX_TEXT_LENGTH:
        return Transcription(failure=Failure.UNREADABLE_ANSWER)
    if not any(character.isalnum() for character in text):
        return Transcription(failure=Failure.NO_SPEECH)
    return Transcription(text)


def _ask_server(recording: ValidatedRecording) -> Transcription:
    try:
        return _parse_answer(_post_recording(get_channel_settings(SPEECH), recording))
    except RefusedError as refusal:
        return Transcription(failure=refusal.failure, code=refusal.code)
    except Refusal, ValueError:  # an address or a key that cannot be sent
        return Transcription(failure=Failure.NOT_SET_UP)
    except TimeoutError:  # while connecting, it would be wrapped in a `URLError`
        return Transcription(failure=Failure.TOO_SLOW)
    except OSError as error:
        return Transcription(failure=Failure.CERTIFICATE if is_certificate_error(error) else Failure.NO_ANSWER)
    except HTTPException:
        return Transcription(failure=Failure.UNREADABLE_ANSWER)


def transcribe_recording(recording: ValidatedRecording, *, now: datetime) -> Transcription:
    """Send a recording to the server and record the channel's health; a failure is not raised."""
    if not is_transcription_on():
        return Transcription(failure=Failure.NOT_SET_UP)

    transcription = _ask_server(audio.convert_to_wav(recording) or recording)

    if transcription.failure is None or transcription.failure is Failure.NO_SPEECH:
        health.record_channel_success(SPEECH, now)
    else:
        # The server's own words are not logged: they may quote the recording.
        log.warning(
            "a recording was not transcribed: %s", transcription.failure.value, extra={"event": "speech.failed"}
        )
        health.record_channel_failure(SPEECH, transcription.failure, transcription.code, now)
    return transcription
