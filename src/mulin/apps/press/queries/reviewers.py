"""Who reviews what is to be published: the secretary, and any colleague where the secretary had a hand in it."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q

from mulin.apps.press.models import Article, Issue, Photo, Revision, Slot, State
from mulin.core.access.second_person import match_secretarys_step
from mulin.core.gate import Viewer


def _match_secretarys_articles() -> Q:
    by_secretary = match_secretarys_step("by", "article__place_path")
    wrote = Exists(Revision.objects.filter(by_secretary, article=OuterRef("pk")))
    added_photo = Exists(Photo.objects.filter(by_secretary, article=OuterRef("pk")))
    return Q(match_secretarys_step("unreviewed_by", "place_path")) | Q(wrote | added_photo, state=State.REVIEW)


def _match_secretarys_proofs() -> Q:
    placed_slots = Slot.objects.filter(issue=OuterRef("pk"), stands__isnull=False)
    rewrote = Exists(placed_slots.filter(match_secretarys_step("written_by", "issue__place_path")))
    return Q(rewrote, state=Issue.State.PROOF)


def _match_secretarys_work(model: type[Article | Issue]) -> Q:
    return _match_secretarys_articles() if model is Article else _match_secretarys_proofs()


def match_review_scope(model: type[Article | Issue], viewer: Viewer) -> Q:
    """Return the condition for the articles or issues that the viewer may review, unless she is an author."""
    if viewer.can("press.publish", ""):
        return Q()

    as_colleague = viewer.build_scope_filter("press.write") & _match_secretarys_work(model)
    return viewer.build_scope_filter("press.publish") | as_colleague


def choose_review_permission(row: Article | Issue, viewer: Viewer) -> str:
    """Return the permission under which the viewer would review an article or issue."""
    if viewer.can("press.publish", row.place_path):
        return "press.publish"

    model = type(row)
    is_secretarys = model.objects.filter(_match_secretarys_work(model), pk=row.pk).exists()
    return "press.write" if is_secretarys else "press.publish"
