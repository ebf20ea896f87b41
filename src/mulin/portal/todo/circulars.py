"""What the to-do page (待办) shows of the answers that a community owes the office."""

from __future__ import annotations

from collections.abc import Sequence
from uuid import UUID

from mulin.core import gate
from mulin.core.circulars.models import Answer
from mulin.core.circulars.tasks import ANSWER_TASK
from mulin.core.gate import Viewer
from mulin.portal.todo.rows import TaskItem


def add_answers_to_tasks(items: Sequence[TaskItem], viewer: Viewer) -> None:
    """Add to each task about a circular the community's answer, in one query."""
    items_by_uuid = {UUID(item.task.key): item for item in items if item.task.kind.name == ANSWER_TASK}
    if not items_by_uuid:
        return

    answers = Answer.objects.filter(uuid__in=items_by_uuid).select_related("circular")
    for answer in gate.filter_visible(answers, viewer, "list"):
        items_by_uuid[answer.uuid].answer = answer
