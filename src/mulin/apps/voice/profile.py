"""Open voices and matters on the pages of a resident, a household and a building."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice, VoiceLink
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.models import Person
from mulin.core.people.profile import OpenCase
from mulin.core.workbench import Link


def _find_open_cases(people: Sequence[Person], viewer: Viewer) -> Iterator[OpenCase]:
    """Yield these people's waiting voices, and the unclosed matters of their linked voices."""
    their_voices = Voice.objects.filter(viewer.build_scope_filter("voice.read"), speaker__in=people)
    voices = gate.filter_visible(their_voices, viewer, "list")

    # Asked for one state, SQLite may go through everybody's voices in that state.
    linked_ids = []
    for voice_id, state, person, number in voices.order_by("pk").values_list(
        "pk", "state", "speaker", "thread__number"
    ):
        if state == Voice.State.WAITING:
            yield OpenCase(person, _("待受理诉求"), number, reverse("voice:voice_desk", args=[number]))
        elif state == Voice.State.LINKED:
            linked_ids.append(voice_id)

    links = VoiceLink.objects.filter(voice__in=linked_ids, undone_at=None)
    links = links.exclude(matter__phase__in=[Phase.CLOSED, Phase.MERGED]).order_by("matter")
    rows = links.values_list("voice__speaker", "matter__title", "matter__thread__number")
    for person, title, number in dict.fromkeys(rows):  # one person may have several voices in a matter
        yield OpenCase(person, title, number, reverse("voice:matter_desk", args=[number]))


def _build_voice_profile(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    if person.left_on or not viewer.can("voice.record", person.place_path):
        return profile.ProfileSection()
    url = reverse("voice:intake", query={"person": person.uuid})
    return profile.ProfileSection(links=[Link(_("代本人登记诉求"), url, "inbox", _("服务"), frequent=True)])


def register_profile() -> None:
    profile.register("voice", _build_voice_profile)
    profile.register_open_case_source("voice", _find_open_cases)
