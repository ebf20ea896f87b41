"""Staff pages for fieldwork: the sampled households, visit outcomes, and printing their questionnaires."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.surveys.actions import sampling
from mulin.apps.surveys.desk.record import OUTCOMES, build_survey_link, get_staff_survey_or_404
from mulin.apps.surveys.models import Invitation, Survey
from mulin.apps.surveys.paper import render_questionnaires_pdf
from mulin.apps.surveys.queries import sampling_frame
from mulin.apps.surveys.queries.surveys import list_fieldwork_communities
from mulin.apps.surveys.table import build_sample_export_rows
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import WholeNumberField
from mulin.core.places.list_filters import build_door_search, build_place_filter
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_title
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    serve_action,
    serve_list,
)
from mulin.core.workbench.action_pages import get_requested_action

PRINT_BATCH_SIZE = 30  # questionnaires in one batch of the list
MAX_PRINT_RUN = 60  # questionnaires in any one print run
ANSWERED = Invitation.Outcome.ANSWERED
NO_ANSWER = (Invitation.Outcome.REFUSED, Invitation.Outcome.AWAY, Invitation.Outcome.EMPTY)


class PrintSizeForm(forms.Form):
    """The type size of printed questionnaires."""

    paper = forms.ChoiceField(label=_("字号"), choices=(("", _("普通")), ("large", _("大字"))), required=False)


class PrintBatchForm(PrintSizeForm):
    """The form that chooses which batch of sampled households' questionnaires to print."""

    page = forms.CharField(label=_("批次"), max_length=10, required=False)

    def __init__(self, *form_args: Any, households: int) -> None:
        super().__init__(*form_args)

        choices = []
        for number, first in enumerate(range(1, households + 1, PRINT_BATCH_SIZE), 1):
            last = min(first + PRINT_BATCH_SIZE - 1, households)
            choices.append((number, _("第 %(first)s–%(last)s 户") % {"first": first, "last": last}))
        self.fields["page"].widget = forms.Select(choices=choices)


class ExtraCopiesForm(PrintSizeForm):
    """The form for how many questionnaires with new codes to print, and for which community."""

    what = forms.CharField(widget=forms.HiddenInput(), max_length=20, initial="counter")
    place = forms.CharField(label=_("社区"), max_length=120)
    copies = WholeNumberField(label=_("份数"), required=False, min_value=1, max_value=MAX_PRINT_RUN, initial=1)

    def __init__(self, *form_args: Any, places: Sequence[Place]) -> None:
        super().__init__(*form_args)
        self.fields["place"].widget = forms.Select(choices=[(place.path, place.title) for place in places])


def _print_questionnaires(
    request: Request, survey: Survey, invitations: Sequence[Invitation], form: forms.Form
) -> HttpResponse:
    unanswered = [invitation for invitation in invitations if invitation.outcome != ANSWERED]
    require(unanswered, str(_("这些住户的问卷均已回收，无需打印。")))
    require(len(unanswered) <= MAX_PRINT_RUN, _("一次最多打印 %(n)s 份。") % {"n": MAX_PRINT_RUN})

    is_large = form.cleaned_data["paper"] == "large"
    return render_questionnaires_pdf(request, survey, unanswered, large=is_large, today=to_local_date(timezone.now()))


def _record_visit(request: Request, invitations: QuerySet[Invitation]) -> HttpResponse:
    """Record the outcome of a survey visit to a household, sent by a table row's button or the older form."""
    # A row's button puts `household` and `result` in the URL; the older form posts `door` and `outcome`.
    lookup = {"pk": request.POST["door"]} if "door" in request.POST else {"uuid": request.GET.get("household", "")}
    try:
        invitation = invitations.get(**lookup)
    except (Invitation.DoesNotExist, ValidationError, ValueError, OverflowError) as error:
        raise Http404 from error

    outcome = request.POST.get("outcome") or request.GET.get("result", "")
    with refusal_as_message(request):
        sampling.record_visit_outcome(pk=invitation.pk, outcome=outcome, by=request.viewer, now=timezone.now())

    back_url = request.POST.get("back", request.get_full_path())
    # Follow `back` only to this same page, so that it cannot be used as an open redirect.
    back_path, _mark, _query = back_url.partition("?")
    return redirect(back_url if back_path == request.path else request.path)


def _build_visit_outcome_button_column(path: str, outcome: str) -> Column:
    def build_outcome_button(invitation: Invitation) -> Cell:
        url = f"{path}?household={invitation.uuid}&result={outcome}"
        return Cell() if invitation.outcome == ANSWERED else Cell(OUTCOMES[outcome], post=url)

    return Column(_("记为%(outcome)s") % {"outcome": OUTCOMES[outcome]}, build_outcome_button)


@declare_page_access(verb="voice.record", post=True)
def list_sampled_households(request: Request, number: str) -> HttpResponse:
    """List a survey's sampled households, with buttons that record each visit's outcome."""
    viewer = request.viewer
    survey = get_staff_survey_or_404(request, number)
    invitations = sampling_frame.list_sample_invitations(viewer, survey)
    places = list_fieldwork_communities(viewer, survey)
    is_open = survey.state == Survey.State.OPEN
    if request.method == "POST" and not get_requested_action(request):  # the outcome buttons name no action
        return _record_visit(request, invitations)

    def build_door_cell(invitation: Invitation) -> Cell:
        door = invitation.place_path
        if invitation.household and invitation.household.door:
            door = invitation.household.door.title

        community = get_community_title(invitation.place_path) if len(places) > 1 else ""
        return Cell(door, note=community)

    def build_print_action(ticked: list[Invitation]) -> Action:
        return Action(_("打印问卷"), partial(_print_questionnaires, request, survey, ticked), PrintSizeForm, success="")

    columns = [
        Column(_("门牌"), build_door_cell, sort="place_path"),
        Column(_("回收情况"), lambda invitation: OUTCOMES[invitation.outcome], sort="outcome"),
        Column(_("上门次数"), "visits", sort="visits", numeric=True),
    ]
    bulk_actions = {}
    links = []
    primary: Link | str = ""
    if is_open:
        print_url = reverse("surveys:forms", args=[number])
        columns += [_build_visit_outcome_button_column(request.path, outcome) for outcome in NO_ANSWER]
        bulk_actions["print"] = BulkAction(_("打印问卷"), build_print_action, icon="printer")
        links.append(Link(_("打印样本外问卷"), f"{print_url}?what=counter"))
        if survey.frame_counts:  # empty until the sample is drawn
            primary = Link(_("打印问卷"), print_url)

    listing = Listing(
        title=_("样本户"),
        parent=build_survey_link(survey),
        rows=invitations,
        views=[ListTab(_("全部")), *(ListTab(label, f"?outcome={code}") for code, label in OUTCOMES.items())],
        filters=[
            build_door_search(_("门牌"), [], doors=["household__door"]),
            ChoiceFilter("outcome", _("回收情况"), OUTCOMES.items()),
            build_place_filter(places),
        ],
        columns=columns,
        key="uuid",
        bulk=bulk_actions,
        links=links,
        primary=primary,
        export=Export(sampling_frame.build_household_disclosure, table=build_sample_export_rows),
        empty=_("尚未抽样"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="voice.record", post=True)
def print_survey_forms(request: Request, number: str) -> HttpResponse:
    """Print a batch of the sample's questionnaires, or copies with new codes for a counter or meeting."""
    viewer = request.viewer
    survey = get_staff_survey_or_404(request, number)
    subject = ActionSubject(
        title=_("样本户"), url=reverse("surveys:doors", args=[number]), parent=build_survey_link(survey)
    )
    if survey.state != Survey.State.OPEN:
        if request.method == "POST":
            raise Http404
        return redirect(subject.url)

    invitations = sampling_frame.list_sample_invitations(viewer, survey).exclude(outcome=ANSWERED)
    places = list_fieldwork_communities(viewer, survey)

    def print_batch(form: forms.Form) -> HttpResponse:
        batch = Paginator(invitations, PRINT_BATCH_SIZE).get_page(form.cleaned_data["page"])
        return _print_questionnaires(request, survey, list(batch), form)

    def print_copies(form: forms.Form) -> HttpResponse:
        place = next((place for place in places if place.path == form.cleaned_data["place"]), None)
        if place is None:
            raise Http404

        new_invitations = []
        for _copy in range(form.cleaned_data["copies"] or 1):
            invitation, _code = sampling.issue_walk_in_survey_code(number=number, place=place, by=viewer)
            new_invitations.append(invitation)
        return _print_questionnaires(request, survey, new_invitations, form)

    requested_kind = request.POST.get("what") or request.GET.get("what")
    if requested_kind == "counter":
        note = _("供窗口或恳谈会使用，每份有单独的问卷码。答卷另行统计，不计入正式结果。")
        action = Action(
            _("打印样本外问卷"), print_copies, partial(ExtraCopiesForm, places=places), note=note, success=""
        )
    else:
        note = _("每户一份，印有该户的问卷码；已回收的不再打印。")
        action = Action(
            _("打印问卷"), print_batch, partial(PrintBatchForm, households=invitations.count()), note=note, success=""
        )
    return serve_action(request, subject, action)
