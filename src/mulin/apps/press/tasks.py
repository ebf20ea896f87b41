"""Tasks of the press: reviews, returned drafts, sample copies and permits that run out."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.models import Article, Issue, Kind, Permit, Review, Slot, State
from mulin.apps.press.queries.reviewers import match_review_scope
from mulin.apps.press.rules.permits import RENEWAL_LEAD_TIME, SAMPLE_COPY_DEADLINE
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

REVIEW_PERIOD = timedelta(days=3)  # to review or rework an article; a local custom
RENEWAL_NOTICE_PERIOD = timedelta(days=30)  # how long before its last day a renewal is listed


def _list_reviewable_articles(viewer: Viewer, state: str) -> QuerySet[Article]:
    articles = gate.filter_visible(
        Article.objects.filter(match_review_scope(Article, viewer), state=state), viewer, "desk"
    )
    # Those in `unreviewed_by` wrote or published the unreviewed content, so a colleague must review it.
    return articles.exclude(unreviewed_by__contains=viewer.ref)


def _list_submitted_articles(viewer: Viewer, _now: datetime) -> QuerySet[Article]:
    # Nobody may approve an article they changed last or are praised in; see `list_barred_reviewers`.
    articles = _list_reviewable_articles(viewer, State.REVIEW)
    if viewer.person:
        articles = articles.exclude(praise__person__uuid=viewer.person)
    return articles.exclude(Q(revisions__by=viewer.ref) | Q(photos__by=viewer.ref), unreviewed_by="")


def _list_published_unreviewed_articles(viewer: Viewer, _now: datetime) -> QuerySet[Article]:
    return _list_reviewable_articles(viewer, State.PUBLISHED).exclude(unreviewed_at=None)


def _list_returned_drafts(viewer: Viewer, _now: datetime) -> QuerySet[Article]:
    reviews = Review.objects.filter(article=OuterRef("pk"))
    return gate.filter_visible(
        Article.objects.filter(Exists(reviews), state=State.DRAFT, made_by=viewer.ref), viewer, "desk"
    )


def _list_praise_awaiting_consent(viewer: Viewer, _now: datetime) -> QuerySet[Article]:
    articles = Article.objects.filter(state=State.DRAFT, kind=Kind.PRAISE, praise__agreed_at=None)
    return gate.filter_visible(articles, viewer, "desk")


def _list_proofs_to_approve(viewer: Viewer, _now: datetime) -> QuerySet[Issue]:
    # `stands` is the page that a piece is on; it is null for a piece that is on none.
    rewritten_slots = Slot.objects.filter(issue=OuterRef("pk"), stands__isnull=False).exclude(written_by="")
    # A rewritten piece needs a second reader, so the task goes to those who rewrote none.
    issues = Issue.objects.filter(
        Exists(rewritten_slots), ~Exists(rewritten_slots.filter(written_by=viewer.ref)), state=Issue.State.PROOF
    )
    return gate.filter_visible(issues, viewer, "desk")


def _list_issues_needing_deposit_copy(viewer: Viewer, _now: datetime) -> QuerySet[Issue]:
    rows = Issue.objects.filter(permit__kind=Permit.Kind.INTERNAL, state=Issue.State.PRINTED, sample_on=None)
    return gate.filter_visible(rows, viewer, "desk")


def _list_expiring_permits(viewer: Viewer, now: datetime) -> QuerySet[Permit]:
    permits = Permit.objects.filter(retired_at=None)
    # A permit that already has a successor needs no renewal.
    successors = permits.filter(place=OuterRef("place"), ends_on__gt=OuterRef("ends_on"))
    latest_end = to_local_date(now) + RENEWAL_LEAD_TIME + RENEWAL_NOTICE_PERIOD
    return gate.filter_visible(permits.filter(~Exists(successors), ends_on__lte=latest_end), viewer, "desk")


def _make_action_url_builder(name: str) -> Callable[[str], str]:
    return lambda key: f"{reverse('press:write', args=[key])}?do={name}"


def register_tasks() -> None:
    article_task = partial(tasks.TaskType, text="title", key="thread__number")
    draft_task = partial(article_task, day="thread__changed_at", due=lambda day: day + REVIEW_PERIOD)
    issue_task = partial(
        tasks.TaskType,
        verb=PUBLISH,
        text="name",
        key="uuid",
        url=lambda key: reverse("press:issue_desk", args=[UUID(key)]),
    )

    tasks.register(
        article_task(
            name="press.unreviewed",
            title=_("补审稿件"),
            verb=WRITE,
            rows=_list_published_unreviewed_articles,
            url=_make_action_url_builder("confirm"),
            day="unreviewed_at",
        ),
        draft_task(
            name="press.review",
            title=_("审核稿件"),
            verb=WRITE,
            rows=_list_submitted_articles,
            url=lambda key: reverse("press:write", args=[key]),  # the reviewer reads it before deciding
            pile_url=lambda: f"{reverse('press:desk')}?state=review",
        ),
        draft_task(
            name="press.returned",
            title=_("修改退稿"),
            verb=WRITE,
            rows=_list_returned_drafts,
            url=_make_action_url_builder("edit"),
            whose="viewer",
        ),
        draft_task(
            name="press.praise",
            title=_("征求刊登同意"),
            verb=WRITE,
            rows=_list_praise_awaiting_consent,
            url=_make_action_url_builder("agree"),
            suggestion=True,
        ),
        issue_task(
            name="press.proof",
            title=_("审定版面"),
            verb=WRITE,
            rows=_list_proofs_to_approve,
            day="day",
        ),
        issue_task(
            name="press.sample",
            title=_("送交样报"),
            rows=_list_issues_needing_deposit_copy,
            url=lambda key: reverse("press:issue_act", args=[UUID(key), "sample"]),
            day="printed_at",
            due=lambda day: day + SAMPLE_COPY_DEADLINE,
            keeps_due=True,
        ),
        tasks.TaskType(
            name="press.permit",
            title=_("申请延续出版许可"),
            verb=PUBLISH,
            rows=_list_expiring_permits,
            day="ends_on",
            text="name",
            key="uuid",
            url=lambda _key: reverse("press:permits"),
            due=lambda day: day - RENEWAL_LEAD_TIME,
            keeps_due=True,
            covers=("press.Permit.ends_on",),
            place="place__path",
        ),
    )
