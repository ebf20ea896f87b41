"""Benchmark of recognising repeated complaints, through the query that a worker's page uses.

A trial is a `RepeatSet`. Each of its `complaints` is opened as a matter from its `first` report, and its later
`repeats` should be offered that matter. `other_matters` are opened as well, as distractions. The `unrelated` messages
should be offered no matter at all.
"""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

from mulin.bench import Figure, Options, repeat_data, text_data
from mulin.bench.cluster import provide_database_url
from mulin.bench.pages import town
from mulin.bench.repeat_data import RepeatSet
from mulin.operations.installing.schema_dump import migrate_database

TITLE = "repeats: how often a worker is offered the open matter for a later report of it, and any matter for others"
MANY_OTHER_MATTERS = 200
UNRELATED_MESSAGES = 300


def _load_repeat_sets(options: Options, everyday: RepeatSet) -> dict[str, RepeatSet]:
    """Return the sets of long messages, real or generated, each under the prefix of its trials' names.

    The settings of the comparison were chosen on the "tuning_" complaints, so their figures may flatter it. The set
    without a prefix holds complaints that played no part in that choice.
    """
    if options.data:
        file = text_data.get_benchmark_messages_folder(options) / "messages_hot_topics.xlsx"
        messages = text_data.read_topic_test_messages_xlsx(file)
        return {
            "": repeat_data.find_repeated_complaints(messages, repeat_data.FRESH_COMPLAINTS),
            "tuning_": repeat_data.find_repeated_complaints(messages, repeat_data.TUNING_COMPLAINTS),
        }

    generated = text_data.generate_topic_messages()
    planted = repeat_data.find_repeated_complaints(generated, text_data.SYNTHETIC_PATTERNS)
    # The other generated messages repeat each other's subjects, so they cannot serve as unrelated ones.
    return {"": replace(planted, unrelated=[complaint.first for complaint in everyday.complaints])}


def _build_trials(options: Options) -> dict[str, RepeatSet]:
    """Return the trials by name: long messages with few and with many open matters, and short everyday ones."""
    everyday = repeat_data.build_everyday_set()
    other_count = MANY_OTHER_MATTERS // 10 if options.quick else MANY_OTHER_MATTERS
    trials = {}
    for prefix, repeat_set in _load_repeat_sets(options, everyday).items():
        unrelated = _take_evenly(repeat_set.unrelated, UNRELATED_MESSAGES)
        trials[f"{prefix}few"] = RepeatSet(repeat_set.complaints, other_matters=[], unrelated=unrelated)
        other_matters = _take_evenly(repeat_set.other_matters, other_count)
        trials[f"{prefix}many"] = RepeatSet(
            repeat_set.complaints, other_matters, repeat_data.drop_repeats_of(other_matters, unrelated)
        )

    # Every second complaint is open; the repeats of the others serve as unrelated messages.
    unopened_complaints = everyday.complaints[::2]
    open_complaints = everyday.complaints[1::2]
    about_other_things = [text for complaint in unopened_complaints for text in complaint.repeats]
    trials["short"] = RepeatSet(open_complaints, other_matters=[], unrelated=[*everyday.unrelated, *about_other_things])
    return trials


def _take_evenly[Row](rows: Sequence[Row], count: int) -> Sequence[Row]:
    step = max(len(rows) // count, 1)
    return rows[::step][:count]


def run(options: Options) -> Iterator[Figure]:
    """Run every trial in a temporary database."""
    trials = _build_trials(options)
    with ExitStack() as stack:
        url = stack.enter_context(provide_database_url(options, os.environ.get("DATABASE_URL", "")))
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="mulin-bench-"))
        town.set_up_django_in_folder(Path(folder), url)
        stack.callback(town.close_database_connections)
        # These modules import models, so they can only be loaded once Django is set up.
        from mulin.bench.voice.repeat_offers import bench_repeat_offers

        migrate_database()
        for name, trial in trials.items():
            yield from bench_repeat_offers(name, trial)
