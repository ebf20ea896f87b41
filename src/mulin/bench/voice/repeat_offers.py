"""One trial of the benchmark of repeats: matters opened by the real actions, then each later message looked up."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.models import Channel
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.apps.voice.queries.similarity_index import build_full_similarity_index, keeper
from mulin.apps.voice.rules.titles import LONGEST_TITLE
from mulin.bench import Figure
from mulin.bench.repeat_data import Complaint, RepeatSet
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Kind, Place

VERBS = ("voice.record", "voice.read", "matter.open")
WORKER = Viewer(ref="login:bench", name="窗口", grants=tuple(Grant(verb, "CL/") for verb in VERBS))


def _create_community() -> Place:
    street = Place.objects.create(kind=Kind.STREET, code="CL", path="CL/", name="测量街道", name_key="测量街道")
    community = Place.objects.create(
        kind=Kind.COMMUNITY, code="CF", path="CL/CF/", name="重复社区", name_key="重复社区", parent=street
    )
    Group.objects.create(
        kind=GroupKind.COMMITTEE, name="居委会", name_key="居委会", place=community, place_path=community.path
    )
    return community


def _open_with_title_only(complaint: Complaint, community: Place, now: datetime) -> str:
    receipt = intake.record_voice(by=WORKER, now=now, words=complaint.first, channel=Channel.COUNTER, place=community)
    number = receipt.voice.thread.number
    title = complaint.title[:LONGEST_TITLE]
    matters.open_matter(
        number=number, title=title, description="", category="other", klass="ordinary", by=WORKER, now=now
    )
    return number


def bench_repeat_offers(name: str, trial: RepeatSet) -> list[Figure]:
    """Return the share of repeats that are offered their matter, and of unrelated messages that are offered any."""
    now = timezone.now()
    with transaction.atomic():
        community = _create_community()
        numbers = [_open_with_title_only(complaint, community, now) for complaint in trial.complaints]
        for complaint in trial.other_matters:
            _open_with_title_only(complaint, community, now)
        keeper.replace_snapshot(build_full_similarity_index(to_local_date(now)))

        def list_offered_numbers(text: str) -> list[str]:
            return [item.number for item in find_similar_items(text, viewer=WORKER, path=community.path, now=now)]

        repeats_offered = []
        for number, complaint in zip(numbers, trial.complaints, strict=True):
            repeats_offered += [number in list_offered_numbers(text) for text in complaint.repeats]
        unrelated_offered = [bool(list_offered_numbers(text)) for text in trial.unrelated]
        transaction.set_rollback(True)  # the next trial begins with no matters

    open_count = len(numbers) + len(trial.other_matters)
    return [
        Figure(
            f"{name}.repeats_offered",
            round(100 * sum(repeats_offered) / len(repeats_offered), 1),
            "%",
            target=80,
            at_most=False,
            note=f"{sum(repeats_offered)} of {len(repeats_offered)} later reports of {len(numbers)} complaints",
        ),
        Figure(
            f"{name}.unrelated_offered",
            round(100 * sum(unrelated_offered) / len(unrelated_offered), 1),
            "%",
            target=10,
            note=f"{sum(unrelated_offered)} of {len(unrelated_offered)} were offered any of {open_count} open matters",
        ),
    ]
