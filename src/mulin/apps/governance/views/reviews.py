"""The committee's appraisal: ballots, typing in the votes, the public result."""

from __future__ import annotations

from typing import Any

from django import forms
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone

from mulin.apps.governance import paper, rules
from mulin.apps.governance.actions import reviews
from mulin.apps.governance.forms import VotesForm
from mulin.apps.governance.models import Rating, Review
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.meetings.views.asked import done, kept
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.records.days import local_day
from mulin.core.submit import status


def _members(request: Request, meeting: Meeting) -> list[Listed]:
    lines = meeting.roll.filter(capacity=Capacity.COMMITTEE).select_related("person").order_by("pk")
    return list(gate.visible(lines, request.viewer, "list"))


def _review_of(request: Request, number: str) -> Review:
    rows = Review.objects.select_related("thread", "place", "meeting__thread")
    return gate.get(rows, request.viewer, "read", thread__number=number)


@page(verb="meeting.call", post=True)
def rate(request: Request, number: str) -> HttpResponse:
    """Type in or correct the votes."""
    meeting = kept(request, number)
    members = _members(request, meeting)
    before = zip(members, Rating.objects.filter(review__meeting=meeting), strict=False)
    initial = {f"{line.uuid}-{grade}": getattr(one, grade) for line, one in before for grade in rules.GRADES}
    form = VotesForm(request.POST or None, members=members, initial=initial)

    def act(data: dict[str, Any]) -> None:
        try:
            reviews.rate(
                number=number,
                votes=form.votes(),
                confirmed=data["confirmed"],
                key=data["key"],
                by=request.viewer,
                now=timezone.now(),
            )
        except reviews.EndsOffice:
            form.fields["confirmed"].widget = forms.CheckboxInput()
            raise

    if done(form, act):
        review = gate.get(Review.objects.all(), request.viewer, "read", meeting=meeting)
        return redirect("governance:rating", review.thread.number)
    context = {"meeting": meeting, "form": form, "provisions": rules.APPRAISALS.get(meeting.place.kind)}
    return render(request, "governance/rate.html", context, status=status(request))


@page(verb="meeting.call")
def ballot(request: Request, number: str) -> HttpResponse:
    """The ballot, to be printed once for each voter."""
    meeting = kept(request, number)
    if not (names := [line.name for line in _members(request, meeting)]):
        raise Http404
    made = paper.ballot(meeting, names, local_day(timezone.now()))
    return as_pdf("record", made, file=f"{number}-ballot", place_path=meeting.place_path, discloses=NOBODY)


@page(everybody=True)
def result(request: Request, number: str) -> HttpResponse:
    """The votes and the grade of each member."""
    review = _review_of(request, number)
    return render(
        request, "governance/rating.html", {"review": review, "provisions": rules.APPRAISALS[review.place.kind]}
    )


@page(everybody=True)
def result_pdf(request: Request, number: str) -> HttpResponse:
    """The same for the notice board."""
    review, link = _review_of(request, number), request.build_absolute_uri(reverse("governance:rating", args=[number]))
    made = paper.result(review, local_day(timezone.now()), link)
    return as_pdf("record", made, file=number, place_path=review.place.path, discloses=NOBODY)
