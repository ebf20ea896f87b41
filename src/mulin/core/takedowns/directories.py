"""Public rows that have no register number, such as facilities and catalogue items, as texts of a place's threads."""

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
    """Lock and return the directory texts that belong to these threads. Needs a transaction.

    A place's take-down thread has every directory at that place; an app's thread has the one that it writes about.
    """
    columns = []
    for directory in registry.list_directories():
        # `KIND` is the kind of a take-down thread, and `directory.place` the lookup of a row's place path.
        owning_threads = [thread for thread in threads if thread.kind in {KIND, directory.thread_kind}]
        if not owning_threads:
            continue

        place_filter = Q()
        for thread in owning_threads:
            place_filter |= Q(**{f"{directory.place}__startswith": thread.place_path})

        model = apps.get_model(directory.model)
        fields: list[Any] = [model._meta.get_field(name) for name in directory.fields]
        rows = model._default_manager.filter(place_filter).only(*directory.fields)
        for row in rows.select_for_update(of=["self"], no_key=True).order_by("pk"):
            columns += [StoredText(owning_threads[0].pk, row, field) for field in fields]

    return columns
