"""Lets a take-down reach directories: public lists at a place, such as its facilities or its library's catalogue.

A take-down always works on a thread, the public record of one numbered item. A directory's rows have no number and no
thread, so their texts are treated as those of a thread at the same place.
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
    """Lock the directory rows that these threads stand for; return one `StoredText` for each text field of each row.

    The thread on which a place logs its take-downs (of kind `KIND`) stands for every directory at that place. A thread
    on which an app logs changes to a directory (of kind `directory.thread_kind`) stands for that one only.
    Needs a transaction.
    """
    columns = []
    for directory in registry.list_directories():
        owning_threads = [thread for thread in threads if thread.kind in {KIND, directory.thread_kind}]
        if not owning_threads:
            continue

        # `directory.place` is the lookup of a row's place path, such as "facility__place_path".
        place_filter = Q()
        for thread in owning_threads:
            place_filter |= Q(**{f"{directory.place}__startswith": thread.place_path})

        model = apps.get_model(directory.model)
        fields: list[Any] = [model._meta.get_field(name) for name in directory.fields]
        rows = model._default_manager.filter(place_filter).only(*directory.fields)
        # A `StoredText` needs a thread, which decides how it is rewritten. Callers pass only threads that are all
        # rewritten alike, so the first one serves for every row.
        thread_id = owning_threads[0].pk
        for row in rows.select_for_update(of=["self"], no_key=True).order_by("pk"):
            columns += [StoredText(thread_id, row, field) for field in fields]

    return columns
