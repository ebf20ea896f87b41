"""Lets a take-down reach directories: public lists at a place, such as its facilities or its library's catalogue.

A take-down replaces words by a placeholder in the texts of a thread, the public record of one numbered item. A
directory's rows have no number and no thread. So a thread at the same place stands in for them, and a take-down on
that thread treats their texts as its own.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from django.apps import apps
from django.db.models import Q

from mulin.core.records.models import Thread
from mulin.core.takedowns import registry
from mulin.core.takedowns.models import KIND
from mulin.core.takedowns.texts import StoredText


def lock_directory_columns(threads: Collection[Thread]) -> list[StoredText]:
    """Lock the directory rows that these threads stand in for; return a `StoredText` for each text field of each row.

    Two kinds of thread stand in for a directory at their place: the one on which the place logs its take-downs
    (`KIND`), and the one on which an app logs changes to that directory (`directory.thread_kind`). Needs a transaction.
    """
    columns = []
    for directory in registry.list_directories():
        standing_in_threads = [thread for thread in threads if thread.kind in {KIND, directory.thread_kind}]
        if not standing_in_threads:
            continue

        # `directory.place` is the lookup of a row's place path, such as "facility__place_path".
        place_filter = Q()
        for thread in standing_in_threads:
            place_filter |= Q(**{f"{directory.place}__startswith": thread.place_path})

        model = apps.get_model(directory.model)
        fields: list[Any] = [model._meta.get_field(name) for name in directory.fields]
        rows = model._default_manager.filter(place_filter).only(*directory.fields)
        # A `StoredText` must name the thread that it belongs to. A row has none, so it gets the first stand-in.
        thread_id = standing_in_threads[0].pk
        for row in rows.select_for_update(of=["self"], no_key=True).order_by("pk"):
            columns += [StoredText(thread_id, row, field) for field in fields]

    return columns
