"""The handling of voices when duplicate records of a person are merged."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.apps.voice.wechat.links import delete_merged_wechat_links
from mulin.core.people import merging
from mulin.core.people.merging import MergeRules, RecordFigure
from mulin.core.people.models import Person


def _count_person_voices(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("反映记录"), person.voices.count())


def register_merging() -> None:
    moves = ("voice.Voice.speaker", "voice.Voice.spoken_by")
    merging.register(
        "voice",
        MergeRules(
            moves=moves,
            figures=_count_person_voices,
            settle=delete_merged_wechat_links,  # before a merge
            apart=delete_merged_wechat_links,  # before a merge is undone
        ),
    )
