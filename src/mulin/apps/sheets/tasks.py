"""Tasks of form collections: a community's submission, and the office's merging of the answers."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.sheets.models import Answer, Collection
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks


def list_unsubmitted_community_forms(viewer: Viewer, now: datetime) -> QuerySet[Answer]:
    """Return the requested forms that the viewer's communities have yet to submit; none for office staff."""
    answers = gate.filter_visible(Answer.objects.filter(fill=None, collection__closed_at=None), viewer, "list")
    return answers.none() if viewer.can_somewhere(COLLECT_PERMISSION) else answers


def _list_collections_ready_to_merge(viewer: Viewer, now: datetime) -> QuerySet[Collection]:
    has_missing_answer = Exists(Answer.objects.filter(collection=OuterRef("pk"), fill=None))
    open_collections = Collection.objects.filter(viewer.build_scope_filter(COLLECT_PERMISSION), closed_at=None)
    return open_collections.filter(~Q(has_missing_answer) | Q(due_on__lte=to_local_date(now)))


def _build_form_collection_url(key: str) -> str:
    return reverse("sheets:collection", args=[UUID(key)])


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="sheets.answer",
            title=_("填报街道下发的表"),
            verb=FILL_PERMISSION,
            rows=list_unsubmitted_community_forms,
            day="collection__due_on",
            text="collection__title",
            key="uuid",
            url=lambda key: reverse("sheets:answer", args=[UUID(key)]),
            icon="file-text",
            covers=("sheets.Collection.due_on",),
        ),
        tasks.TaskType(
            name="sheets.join",
            title=_("汇总各社区报表"),
            verb=COLLECT_PERMISSION,
            rows=_list_collections_ready_to_merge,
            day="due_on",
            text="title",
            key="uuid",
            url=_build_form_collection_url,
            icon="file-text",
        ),
    )
