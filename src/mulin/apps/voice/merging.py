"""The handling of voices when duplicate records of a person are merged."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.apps.voice.wechat.links import end_merged_links
from mulin.core.people import merging
from mulin.core.people.merging import MergeRules, RecordFigure
from mulin.core.people.models import Person


def _figures(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("说过的话"), person.voices.count())


def register() -> None:
    moves = ("voice.Voice.speaker", "voice.Voice.spoken_by")
    merging.register(
        "voice", MergeRules(moves=moves, figures=_figures, settle=end_merged_links, apart=end_merged_links)
    )
