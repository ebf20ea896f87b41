"""The page of a task to review a resident's record after a change."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.people.access_log import log_person_access
from mulin.core.people.actions.households import close_record_review
from mulin.core.people.changes.households import list_households_at_door
from mulin.core.people.changes.reviews import list_open_reviews
from mulin.core.people.desk.households import build_household_edit_action, build_move_action
from mulin.core.people.desk.marks import REVIEW_PURPOSE
from mulin.core.people.desk.resident_record import build_person_action_page_header
from mulin.core.people.models.residence import RecordReview
from mulin.core.places.queries import find_community_of_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action

Reason = RecordReview.Reason


def _build_arrival_action(request: Request, review: RecordReview) -> Action:
    """Build the action that records the door of a resident from another community, or leaves it unknown."""
    move = build_move_action(request, [review.person])

    def build_form(*form_args: Any) -> forms.BaseForm:
        form = move.form(*form_args)
        form.fields["people"].widget = forms.MultipleHiddenInput()  # there is only this resident to choose
        return form

    return replace(move, label=_("核对转入档案"), form=build_form, note=_("门牌不详的可暂不填写。"))


def _build_review_action(request: Request, review: RecordReview) -> Action:
    """Build the action that settles a review, according to its reason.

    ARRIVED means that another community handed the record over, and CLAIMED that another community says the resident
    now lives there. The other reasons concern the household: one member is left, one has joined, or it has no head.
    """
    viewer = request.viewer
    person = review.person
    if review.reason == Reason.ARRIVED:
        return _build_arrival_action(request, review)

    is_about_household = review.reason != Reason.CLAIMED
    if is_about_household and person.household:
        members = list_households_at_door(person.place)[person.household]
        return replace(build_household_edit_action(person.household, members, viewer), label=_("核实家庭情况"))

    # The reason is CLAIMED, or there is no household to edit. The worker can confirm that the resident lives here.
    return Action(
        _("核实居民去向"),
        lambda _form: close_record_review(review=review, by=viewer, now=timezone.now()),
        button=_("仍在此居住"),
        success=_("待办已完成。"),
    )


@declare_page_access(verb="people.edit", post=True)
@never_cache
def answer_record_review(request: Request, uuid: UUID) -> HttpResponse:
    """Show what is in doubt about a resident's record, with the form that settles it."""
    viewer = request.viewer
    reviews = list_open_reviews(viewer).select_related("person__place__parent", "person__household")
    review = gate.get_visible_or_404(reviews, viewer, "read", uuid=uuid)
    person = review.person
    log_person_access([person.uuid], field="address", purpose=REVIEW_PURPOSE, viewer=viewer, now=timezone.now())

    other_community = find_community_of_path(review.other_path) if review.other_path else None
    subject = build_person_action_page_header(person, review=review, other_community=other_community)
    action = replace(_build_review_action(request, review), intro="people/review.html")
    return serve_action(request, subject, action)
