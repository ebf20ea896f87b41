"""Joining a matter without words (我也遇到了)."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.intake import Speaker, record_voice
from mulin.apps.voice.actions.linking import SELF_LINK_REASON, attach_voices_to_matter
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Channel, Matter, Voice
from mulin.apps.voice.queries.me_too import can_be_joined, map_matters_to_own_voices
from mulin.apps.voice.queries.speaker_choices import can_receive_sms
from mulin.apps.voice.rules.text_cleaning import format_me_too_placeholder
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.people.models import Person
from mulin.core.places.paths import get_community_path
from mulin.core.places.queries import find_community_of_path
from mulin.core.records import idempotency
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require


def find_joining_resident(viewer: Viewer, matter: Matter) -> Person | None:
    """Return the signed-in resident, if she lives in the matter's community and so may rate it once she has joined."""
    if not viewer.person:
        return None

    neighbours = Person.objects.filter(place_path__below=get_community_path(matter.place_path))
    return neighbours.select_related("place").filter(uuid=viewer.person).first()


def require_me_too_offered(matter: Matter) -> None:
    """Refuse to join a matter that is private, or on which work has ended."""
    require(can_be_joined(matter), _("这件事现在不能加入。如果您还遇到这个问题，请写一句话告诉社区。"))


def join_matter(*, number: str, by: Viewer, now: datetime, phone: str = "", key: str = "") -> Receipt:
    """Record that a neighbour has the same problem, as a report without words that is in the matter at once.

    Somebody who is in the matter already gets that report back, without its secret.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter(writer, number)
        matter = locked.matter
        is_replay = idempotency.is_form_token_used(key)
        if not is_replay:
            if own_number := map_matters_to_own_voices(by).get(number):
                return Receipt(Voice.objects.select_related("thread").get(thread__number=own_number), "")
            require_me_too_offered(matter)

        resident = find_joining_resident(by, matter)
        receipt = record_voice(
            by=by if resident else ANONYMOUS,  # any other account would pass for a worker who has met the speaker
            now=now,
            words="",
            name_file=lambda _own_number: format_me_too_placeholder(number),
            channel=Channel.WEB,
            place=resident.place if resident else find_community_of_path(matter.place_path) or matter.place,
            speaker=Speaker(person=resident, phone=phone),
            wants_sms=can_receive_sms(phone),
            source_key=f"{Voice.ME_TOO_SOURCE}{number}",
            key=key,
        )
        if not is_replay:
            attach_voices_to_matter(writer, locked, [receipt.voice], SELF_LINK_REASON, herself=True)
    return receipt
