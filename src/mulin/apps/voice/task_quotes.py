"""A resident's words as the text of a task, without a confidential caller's name and telephone.

A task's text is read from a single column, but masking needs Python: a telephone may be written with spaces. So a type
of task gives `select_quote(...)` as its `text`, and `mask_task_quote` as its `refine`, which turns that into the words.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date

from django.db.models.functions import JSONObject
from django.utils.translation import gettext as _

from mulin.apps.voice.rules.tickets import hide_confidential_caller
from mulin.core.records.tasks import Column, Task


def select_quote(words: Column) -> JSONObject:
    """Select some words of a voice together with the caller's details that may have to be masked in them."""
    return JSONObject(
        words=words, confidential="confidential", name="speaker_name", phone="speaker_phone", left_on="speaker__left_on"
    )


def mask_task_quote(task: Task, _today: date) -> Task:
    """Return a task whose text came from `select_quote`, with only the words that staff may read as its text."""
    quote = json.loads(task.text)
    words = hide_confidential_caller(
        quote["words"], confidential=quote["confidential"], name=quote["name"], phone=quote["phone"]
    )
    # The task stays, as the problem may. A departure could identify a confidential caller.
    if quote["left_on"] and not quote["confidential"]:
        words = _("（反映人已迁出或去世）%(words)s") % {"words": words}
    return replace(task, text=words)
