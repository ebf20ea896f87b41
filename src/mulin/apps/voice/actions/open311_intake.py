"""Recording a voice that another program sent through Open311."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH, ProblemLocation
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.models import Channel, Posted, Voice, VoiceKind
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.service_requests import get_open311_service
from mulin.apps.voice.rules.open311_services import describe_service_attributes
from mulin.core.access.models import ApiKey
from mulin.core.gate import Viewer
from mulin.core.places.geometry import Point
from mulin.core.places.models import Place
from mulin.core.places.queries import coarsen_place_to_building, get_community_path
from mulin.core.records.writing import write_to_register

DUPLICATE_WINDOW = timedelta(days=1)  # the same post of the same program within a day is the same voice
# The lengths of the columns of `Posted`
_MAX_ADDRESS_LENGTH = 400
_MAX_EMAIL_LENGTH = 254
_MAX_MEDIA_URL_LENGTH = 1000


@dataclass(frozen=True)
class Open311Request:
    """A validated service request received through Open311."""

    service_code: str
    words: str
    place: Place
    point: Point | None = None
    address: str = ""
    name: str = ""
    phone: str = ""
    email: str = ""
    media_url: str = ""
    answers: Mapping[str, Sequence[str]] = field(default_factory=dict)
    print: str = ""  # hash over everything that was sent

    @property
    def text(self) -> str:
        """Return the request's text or, if it has none, the service name and the answers to its questions."""
        if self.words.strip():
            return self.words
        lines = [
            f"{question}：{answer}"
            for question, answer in describe_service_attributes(get_open311_service(self.service_code), self.answers)
        ]
        return "\n".join([categories.get_category_name(self.service_code), *lines])


def compute_request_fingerprint(fields: Mapping[str, Sequence[str]]) -> str:
    """Return a hash of all submitted fields other than the API key."""
    return hashlib.sha256(json.dumps(sorted((name, list(fields[name])) for name in fields)).encode()).hexdigest()


def validate_open311_request(*, service_request: Open311Request, now: datetime) -> None:
    """Raise the refusal that recording an Open311 request would raise, without writing anything."""
    intake.clean_voice_text_and_time(service_request.text, heard_at=None, now=now)


def record_open311_request(*, service_request: Open311Request, key: ApiKey, now: datetime) -> tuple[Receipt, bool]:
    """Record an Open311 request as a voice and return its receipt and whether the voice is new.

    An identical request from the same client within a day (a retry) gets the first voice and its receipt
    again. The register records the client with the voice.
    """
    api_key = key
    by = Viewer(ref=api_key.ref, name=api_key.name)
    request_hash = hashlib.sha256(f"{api_key.uuid} {service_request.print}".encode()).hexdigest()

    # `record_voice` records nothing for a token that it has seen before, and returns the first receipt. The token
    # includes the number of identical requests that are older than the window. So a retry within the window has the
    # same token, while the same request after it has a new one.
    earlier_count = Voice.objects.filter(source_key=request_hash, recorded_at__lte=now - DUPLICATE_WINDOW).count()
    duplicate_token = f"311:{request_hash}:{earlier_count}"

    place = service_request.place
    is_whole_community = place.path == get_community_path(place.path)
    spot = None if is_whole_community else place
    lon_e7, lat_e7 = service_request.point or (None, None)
    attributes = json.dumps(service_request.answers, ensure_ascii=False) if service_request.answers else ""

    with write_to_register(by=by, now=now):
        receipt = intake.record_voice(
            by=by,
            now=now,
            words=service_request.text,
            channel=Channel.OPEN311,
            place=coarsen_place_to_building(place),  # decides who works on the voice; `where` has the exact place
            where=ProblemLocation(
                words=service_request.address[:MAX_LOCATION_LENGTH],
                place=spot,
                point=service_request.point,
                for_unit=True,  # the unit that is sent to solve the problem may read the location
            ),
            kind=VoiceKind.COMPLAINT,
            speaker=Speaker(name=service_request.name, phone=service_request.phone),
            source_key=request_hash,
            key=duplicate_token,
        )
        _posted, created = Posted.objects.get_or_create(
            voice=receipt.voice,
            defaults={
                "key": api_key,
                "service_code": service_request.service_code,
                "address": service_request.address[:_MAX_ADDRESS_LENGTH],
                "lat_e7": lat_e7,
                "lon_e7": lon_e7,
                "email": service_request.email[:_MAX_EMAIL_LENGTH],
                "media_url": service_request.media_url[:_MAX_MEDIA_URL_LENGTH],
                "attributes": attributes,
            },
        )
    return receipt, created
