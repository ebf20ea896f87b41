"""Staff pages for requesting, viewing, varying and publishing siting studies."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime
from functools import partial
from typing import Any, NamedTuple

from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.actions.siting import JOB, MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import (
    build_coverage_overview_link,
    handle_map_click,
    list_facility_category_choices,
)
from mulin.apps.nearby.desk.map_picker import MapPicker, build_drawn_map_picker, build_map_picker, compute_map_centre
from mulin.apps.nearby.forms.siting import AgendaForm, StudyConstraintForm, StudyForm
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.site_moves import evaluate_moved_site
from mulin.apps.nearby.queries.study import attach_siting_study_titles, build_siting_study_context
from mulin.apps.nearby.queries.study_basis import is_on_todays_map
from mulin.apps.nearby.queries.timetable import convert_walking_times_to_minutes
from mulin.apps.nearby.rules import siting as rules
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.fields import TokenField
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.meetings.actions import add_agenda_item
from mulin.core.meetings.models import Meeting
from mulin.core.places.address import LONGEST
from mulin.core.places.models import Place
from mulin.core.places.queries import geocode_address, list_permitted_places
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from mulin.core.refusals import Refusal, catch_refusal, find_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error, refusal_as_message
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.register_history import build_register_timeline

OVERVIEW_HALF_WIDTH = 1500  # metres
MAX_MEETINGS = 20
# The label and icon of each step in a study's history, by register verb ("siting_asked", "rooms_found" and so on).
STEPS = {
    f"{kind}_{verb}": step
    for kind in ("siting", "rooms")
    for verb, step in (
        ("asked", (gettext_lazy("发起测算"), "plus")),
        ("found", (gettext_lazy("测算完成"), "check")),
        ("shown", (pgettext_lazy("history", "公开结果"), "megaphone")),
    )
}
STYLES = {rules.ASKED: "state state--waiting", rules.FOUND: "state state--doing", rules.SHOWN: "state state--done"}


def build_siting_study_list_link() -> Link:
    return Link(_("选址测算"), reverse("nearby:studies"))


class _TitledStudy(NamedTuple):
    study: Study
    title: str


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_siting_studies(request: Request) -> HttpResponse:
    """List the siting studies and room plans, newest first."""
    studies = gate.filter_visible(Study.objects.order_by("-pk"), request.viewer, "desk").select_related(
        "thread", "place"
    )

    def attach_titles(rows: Iterable[Study]) -> list[_TitledStudy]:
        return [_TitledStudy(study, title) for study, title in attach_siting_study_titles(rows)]

    def build_title_cell(row: _TitledStudy) -> Cell:
        return Cell(row.title, reverse("nearby:study", args=[row.study.thread.number]))

    def build_state_cell(row: _TitledStudy) -> Cell:
        state = row.study.thread.state
        return Cell(rules.STATES[state], style=STYLES[state])

    listing = Listing(
        title=gettext_lazy("选址测算"),
        subtitle=_("测算新设施的选址和服务中心的功能配置"),
        parent=build_coverage_overview_link(),
        rows=studies.defer("proof", "answer"),
        prepare=attach_titles,
        views=[
            ListTab(_("全部")),
            ListTab(_("设施选址"), f"?kind={rules.SITING}"),
            ListTab(_("中心功能配置"), f"?kind={rules.ROOMS}"),
        ],
        filters=[
            SearchFilter(_("名称或编号"), ["thread__title", "thread__number"], storable=True),
            ChoiceFilter(
                "kind", _("类别"), [(rules.SITING, _("设施选址")), (rules.ROOMS, _("中心功能配置"))], "thread__kind"
            ),
            ChoiceFilter("state", _("状态"), rules.STATES.items(), "thread__state"),
            DateFilter(_("发起日期"), "asked_at__date"),
        ],
        columns=[
            Column(gettext_lazy("名称"), build_title_cell),
            Column(gettext_lazy("编号"), lambda row: row.study.thread.number, sort="thread__number"),
            Column(gettext_lazy("服务范围"), lambda row: row.study.place.title, sort="place_path"),
            Column(gettext_lazy("状态"), build_state_cell),
            Column(gettext_lazy("发起日期"), lambda row: to_local_date(row.study.asked_at), sort="asked_at"),
        ],
        export=Export(NOBODY),
        links=[Link(_("测算中心功能"), reverse("nearby:new_centre"), "building-2")],
        primary=Link(_("新建选址测算"), reverse("nearby:new_study"), "plus"),
    )
    return serve_list(request, listing)


def _find_siting_study_job(number: str) -> Job | None:
    return Job.objects.filter(key=f"{JOB}:{number}").first()


def redirect_to_siting_study_progress(request: Request, study: Study) -> HttpResponse:
    """Redirect to the progress page of a study's job if the viewer may see it, else to the study."""
    job = _find_siting_study_job(study.thread.number)
    if job and gate.has_permission(request.viewer, "read", job):
        return redirect("jobs:progress", job.uuid)
    return redirect("nearby:study", study.thread.number)


def build_wide_map_picker(request: Request, walking_map: WalkingMap, place: Place | None, *, many: bool) -> MapPicker:
    """Build a map picker that starts zoomed out to 3 km across, or on a drawing to the place's buildings."""
    if walking_map.is_drawn:
        chosen_code = request.POST.get("place", "").replace("\x00", "")
        chosen_place = list_permitted_places(request.viewer, MAP_EDIT_PERMISSION).filter(code=chosen_code).first()
        return build_drawn_map_picker(walking_map, request.POST.dict(), chosen_place or place, many=many)

    # The picker's field `half` is the zoom: the metres from the centre to the edge. A posted value replaces this one.
    picker_data = {"half": str(OVERVIEW_HALF_WIDTH), **request.POST.dict()}
    return build_map_picker(
        walking_map,
        picker_data,
        start=compute_map_centre(walking_map, place),
        points=[],
        many=many,
    )


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def start_siting_study(request: Request) -> HttpResponse:
    """Show the form for a siting study (what, for whom, by which objective) and start it."""
    viewer = request.viewer
    now = timezone.now()
    walking_map = load_walking_map(now)
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    places = list_permitted_places(viewer, MAP_EDIT_PERMISSION)
    first_place = places.first()
    picker = build_wide_map_picker(request, walking_map, first_place, many=True)
    initial = {"need": request.GET.get("need", ""), "place": first_place.code if first_place else ""}
    form = StudyForm(request.POST or None, needs=list_facility_category_choices(), places=places, initial=initial)

    status = 200
    is_map_click = handle_map_click(request, form, picker)
    if request.method == "POST" and not is_map_click:
        status = INVALID_FORM_STATUS
        if form.is_valid():
            data = form.cleaned_data
            with refusal_as_form_error(form):
                study = siting.request_siting_study(
                    asked=form.to_siting_question(), place=data["place"], by=viewer, now=now, key=data["key"]
                )
                return redirect_to_siting_study_progress(request, study)

    context = {
        "form": form,
        "placing": picker,
        "title": _("新建选址测算"),
        "button": _("开始测算"),
        "parent": build_siting_study_list_link(),
    }
    return render(request, "nearby/study_new.html", context, status=status)


def _get_staff_siting_study_or_404(request: Request, number: str) -> Study:
    studies = Study.objects.select_related("thread", "place").defer("proof")
    return gate.get_visible_or_404(studies, request.viewer, "desk", thread__number=number)


def _get_form_token_maker() -> Any:
    """Return the function that makes a new form token; a template calls it for each form that it writes out."""
    return TokenField().initial


def _build_staff_study_context(study: Study, now: datetime) -> dict[str, Any]:
    """Return a study's template context for an audience of staff.

    `everybody` says who reads the page. True means the general public, from whom communities with very few people are
    hidden. Staff see those communities too.
    """
    return build_siting_study_context(study, now, everybody=False)


def _find_rerun_refusal(question: rules.SitingQuestion, constraint: str, site: str) -> Refusal | None:
    changed_question = rules.add_constraint(question, constraint, site)
    return find_refusal(partial(rules.require_valid_siting_study_input, changed_question))


def _require_study_variable(study: Study, question: rules.SitingQuestion, now: datetime) -> None:
    """Refuse to vary a study that cannot be computed today, or whose sites no longer lie where they did."""
    siting.require_study_computable(question, now)
    walking_map = load_walking_map(now)
    if walking_map and study.answer:
        answer = json.loads(study.answer)
        is_unmoved = is_on_todays_map(tuple(answer["sites"][0]["at"]), walking_map)
        require(is_unmoved, _("测算后地图已更换，原有位置不再显示。如需调整，请新建测算。"))


def _build_rerun_context(study: Study, now: datetime) -> dict[str, Any]:
    """Return why a study cannot be computed again, or else the sites that can be excluded, and those to require."""
    if study.thread.kind == rules.ROOMS or not study.answer:
        return {}

    question = rules.parse_siting_study_input(json.loads(study.asked))
    if refusal := find_refusal(partial(_require_study_variable, study, question, now)):
        return {"rerun_refusal": refusal}

    answer = json.loads(study.answer)
    chosen_sites = [site["key"] for site in answer["sites"]]
    other_sites = [site["key"] for site in answer["others"]]
    return {
        "excludable": [site for site in chosen_sites if not _find_rerun_refusal(question, "never", site)],
        "requirable": [site for site in other_sites if not _find_rerun_refusal(question, "must", site)],
    }


def _build_siting_study_staff_page(study: Study) -> Record:
    number = study.thread.number

    def build_context() -> dict[str, Any]:
        return _build_staff_study_context(study, timezone.now()) | {
            "job": None if study.answer else _find_siting_study_job(number),
            **_build_rerun_context(study, timezone.now()),
            "publishing_refusal": find_refusal(partial(siting.require_fit_for_residents, study)),
            "key": _get_form_token_maker(),
            "state": rules.STATES[study.thread.state],
            "history": partial(build_register_timeline, study.thread, STEPS),
        }

    [(_study, title)] = attach_siting_study_titles([study])
    is_room_plan = study.thread.kind == rules.ROOMS
    return Record(
        title=title,
        number=number,
        url=reverse("nearby:study", args=[number]),
        parent=build_siting_study_list_link(),
        template="nearby/centre.html" if is_room_plan else "nearby/study.html",
        facts="nearby/centre_facts.html" if is_room_plan else "nearby/study_facts.html",
        context=build_context,
    )


def _build_siting_study_actions(viewer: Viewer, study: Study) -> dict[str, Action]:
    number = study.thread.number
    now = timezone.now()
    meetings = _list_meetings_to_discuss_siting(viewer, study) if study.thread.public else Meeting.objects.none()
    return {
        "show": Action(
            _("公开结果"),
            lambda _form: siting.publish_siting_study(number=number, by=viewer, now=now),
            guard=partial(siting.require_study_publishable, study),
            offered=gate.has_permission(viewer, "show", study),
            note=_("公开后所有人均可查看，并记入公开台账，不能撤回。"),
            success=_("已公开。"),
            icon="megaphone",
        ),
        "agenda": Action(
            _("列入会议议题"),
            lambda form: add_agenda_item(
                number=form.cleaned_data["meeting"],
                title=study.thread.title,
                about=number,
                by=viewer,
                now=now,
                key=form.cleaned_data["key"],
            ),
            partial(AgendaForm, meetings=meetings),
            offered=meetings.exists(),
            note=_("议题将附带测算编号，供参会人员查看结果。"),
            success=_("已列入议题。"),
            icon="calendar-days",
        ),
    }


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def show_siting_study_staff_page(request: Request, number: str) -> HttpResponse:
    """Show a facility siting study's result and its actions to staff."""
    viewer = request.viewer
    study = _get_staff_siting_study_or_404(request, number)
    actions = _build_siting_study_actions(viewer, study) if viewer.can_somewhere(siting.PUBLISH_PERMISSION) else {}
    links = [Link(_("打印测算报告"), reverse("nearby:dossier", args=[number]), "printer")] if study.answer else []
    # The next step is the first action on offer, or else printing.
    possible_steps: list[str | Link] = [name for name, action in actions.items() if action.is_offered]
    possible_steps += links
    next_step = possible_steps[0] if possible_steps else ""
    return serve_record(request, _build_siting_study_staff_page(study), actions, next_step=next_step, links=links)


def _list_meetings_to_discuss_siting(viewer: Viewer, study: Study) -> QuerySet[Meeting]:
    """Return the upcoming meetings of a siting study's place that do not have the study on their agenda."""
    meetings = Meeting.objects.filter(
        viewer.build_scope_filter(siting.PUBLISH_PERMISSION), place_path__startswith=study.place_path
    )
    meetings = meetings.filter(state__in=[Meeting.State.WANTED, Meeting.State.NOTICED])
    return (
        meetings.exclude(agenda__about=study.thread.number)
        .select_related("thread")
        .order_by("starts_at", "pk")[:MAX_MEETINGS]
    )


@declare_page_access(verb=siting.PUBLISH_PERMISSION, post=True)
def serve_siting_study_action(request: Request, number: str, name: str) -> HttpResponse:
    """Serve one action of a siting study's staff page at its own URL."""
    study = _get_staff_siting_study_or_404(request, number)
    return serve_action(
        request, _build_siting_study_staff_page(study), _build_siting_study_actions(request.viewer, study)[name]
    )


@declare_page_access(verb=MAP_EDIT_PERMISSION, get=False, post=True)
def rerun_siting_study_with_constraint(request: Request, number: str) -> HttpResponse:
    """Start a new study of the same question with a site required or excluded, or a facility removed."""
    viewer = request.viewer
    old_study = _get_staff_siting_study_or_404(request, number)
    form = StudyConstraintForm(request.POST)
    if not form.is_valid():
        messages.error(request, _("无法识别要调整的内容，请重试。"))
        return redirect("nearby:study", number)

    question = rules.parse_siting_study_input(json.loads(old_study.asked))
    chosen = form.cleaned_data
    question = rules.add_constraint(question, chosen["change"], chosen["site"], chosen["instead"])
    with refusal_as_message(request):
        _require_study_variable(old_study, question, timezone.now())
        key = form.cleaned_data["key"]
        study = siting.request_siting_study(
            asked=question, place=old_study.place, by=viewer, now=timezone.now(), key=key
        )
        return redirect_to_siting_study_progress(request, study)

    return redirect("nearby:study", number)


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def try_alternative_site(request: Request, number: str, site: int) -> HttpResponse:
    """Show how walking times change when one of a study's sites is moved to a clicked point or a typed address."""
    study = _get_staff_siting_study_or_404(request, number)
    now = timezone.now()
    walking_map = load_walking_map(now)
    answer = json.loads(study.answer or '{"sites":[]}')
    if not 1 <= site <= len(answer["sites"]):
        raise Http404
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    site_index = site - 1  # the URL counts from 1
    original_point = tuple(answer["sites"][site_index]["at"])
    # Figures of a drawing and of a street map would not compare.
    if not is_on_todays_map(original_point, walking_map) or answer.get("estimated", False) != walking_map.is_drawn:
        return redirect("nearby:study", number)

    picker = build_map_picker(walking_map, request.GET, start=original_point, points=[original_point])
    typed_address = request.GET.get("door", "").replace("\x00", "")[:LONGEST]
    was_map_used = picker.apply_map_input(request.GET)  # applies a click, zoom or undo to `picker`
    with catch_refusal() as address_search:
        if typed_address.strip() and not was_map_used:
            picker.points = [geocode_address(study.place.path, typed_address)]
            picker.centre = picker.points[0]

    lon, lat = picker.points[0] if picker.points else original_point
    spot = f"{lon},{lat}"
    moved_site = answer["sites"][site_index]["key"]
    question = rules.parse_siting_study_input(json.loads(study.asked))
    question_with_spot = rules.add_constraint(question, "must", spot, moved_site)

    context = _build_staff_study_context(study, now) | {
        "placing": picker,
        "number": site,  # the site's number within the study
        "door": typed_address if address_search.refusal else "",  # an address that was not found stays in its field
        "wrong": address_search.why,  # the error message of the address field
        "spot": spot,
        "moved_site": moved_site,
        "rerun_refusal": find_refusal(partial(siting.require_study_computable, question_with_spot, now)),
        "tried": convert_walking_times_to_minutes(evaluate_moved_site(walking_map, study, site_index, (lon, lat), now)),
        "key": _get_form_token_maker(),
    }
    return render(request, "nearby/study_tried.html", context)
