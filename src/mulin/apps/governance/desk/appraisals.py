"""Staff pages of a committee's appraisal: its ballot, and entering the votes."""

from __future__ import annotations

from functools import partial

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import paper, rules
from mulin.apps.governance.actions import appraisals
from mulin.apps.governance.forms import CommitteeVotesForm
from mulin.apps.governance.models import Rating, Review
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.groups.office_holders import ServingMember
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.meetings.views.record import build_meeting_subject
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


def _list_committee_members(request: Request, meeting: Meeting) -> list[Listed]:
    roll = meeting.roll.filter(capacity=Capacity.COMMITTEE).select_related("person").order_by("pk")
    return list(gate.filter_visible(roll, request.viewer, "list"))


def _read_recorded_votes(meeting: Meeting, members: list[Listed]) -> dict[str, int]:
    """Return a meeting's recorded appraisal votes by form field; namesakes are matched in list order."""
    unmatched_ratings = list(Rating.objects.filter(review__meeting=meeting))
    votes = {}
    for roll_entry in members:
        member = ServingMember(roll_entry.person, roll_entry.name)
        own_rating = next(
            (rating for rating in unmatched_ratings if member.is_same_person(rating.person_id, rating.name)), None
        )
        if own_rating:
            unmatched_ratings.remove(own_rating)
            votes.update({f"{roll_entry.uuid}-{grade}": getattr(own_rating, grade) for grade in rules.GRADES})

    return votes


@declare_page_access(verb="meeting.call", post=True)
def edit_committee_ratings(request: Request, number: str) -> HttpResponse:
    """Show and process the form for entering or correcting a committee appraisal's votes."""
    meeting = get_managed_meeting_or_404(request, number)
    members = _list_committee_members(request, meeting)
    initial = _read_recorded_votes(meeting, members)
    if not members and request.method != "POST":
        messages.warning(request, _("居（村）委会成员也是代表会议的组成人员，请将其加入名单。"))
        return redirect("meetings:roll", number)

    def save_ratings(form: CommitteeVotesForm) -> str:
        data = form.cleaned_data
        by = request.viewer
        try:
            appraisals.record_committee_ratings(
                number=number,
                votes=form.votes(),
                confirmed=data["confirmed"],
                key=data["key"],
                by=by,
                now=timezone.now(),
            )
        # A dismissal cannot be corrected afterwards, so the form comes back with a checkbox to confirm the count.
        except appraisals.EndsOffice:
            form.fields["confirmed"].widget = forms.CheckboxInput()
            raise

        review = gate.get_visible_or_404(Review.objects.all(), by, "read", meeting=meeting)
        return reverse("governance:rating", args=[review.thread.number])

    action = Action(
        _("民主评议计票"),
        save_ratings,
        partial(CommitteeVotesForm, members=members, initial=initial),
        note=_("每位成员的票数和评议等次会立即公开。"),
        button=_("保存并公布"),
        fields="governance/rate_fields.html",
        edits=True,
    )

    context = {"provisions": rules.APPRAISALS.get(meeting.place.kind)}
    subject = build_meeting_subject(meeting, lambda: context, facts="governance/meeting_facts.html")
    return serve_action(request, subject, action)


@declare_page_access(verb="meeting.call")
def download_appraisal_ballot(request: Request, number: str) -> HttpResponse:
    """Return the committee appraisal ballot as PDF, to be printed once per voter."""
    meeting = get_managed_meeting_or_404(request, number)
    names = [member.name for member in _list_committee_members(request, meeting)]
    if not names:
        raise Http404

    ballot = paper.build_appraisal_ballot(meeting, names, to_local_date(timezone.now()))
    return render_pdf_response(
        "record", ballot, file=f"{number}-ballot", place_path=meeting.place_path, discloses=NOBODY
    )
