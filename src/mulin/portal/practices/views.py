"""The feature switches page (功能开关) for the sub-district or one community."""

from __future__ import annotations

from collections import Counter
from datetime import datetime
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.care.models import Pair
from mulin.apps.sharing.models import Loan
from mulin.core.access.capabilities import PERMISSIONS
from mulin.core.gate import Grant, Viewer
from mulin.core.people.entry_text import get_actor_names
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.practices import requests
from mulin.core.practices.actions import (
    VERB,
    decline_feature_request,
    list_features_switched_together,
    request_feature,
    switch_feature,
    withdraw_feature_request,
)
from mulin.core.practices.registry import Practice, find_feature, find_owning_feature, list_switchable_features
from mulin.core.practices.state import get_feature_switches
from mulin.core.records import tasks
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.portal.search.hits import LONGEST_SEARCH


def _count_open_work_of_features(practices: list[Practice], place: Place, by: Viewer, now: datetime) -> dict[str, Any]:
    """Count the given features' unfinished work: all open tasks by type, active care pairs and loans."""
    # A stand-in with every permission at the place sees everybody's tasks; only counts are shown.
    stand_in = Viewer(ref=by.ref, grants=tuple(Grant(verb, place.path) for verb in PERMISSIONS))
    counts = Counter(task.kind.name for task in tasks.list_open_tasks(stand_in, now=now, suggestions=False))
    kinds = [
        kind for kind in tasks.list_task_types() if counts[kind.name] and find_owning_feature(kind.name) in practices
    ]
    codes = {practice.code for practice in practices}

    loans = Loan.objects.filter(station__place_path__startswith=place.path, state="out")
    pairs = Pair.objects.filter(person__place_path__startswith=place.path, state=Pair.State.ACTIVE)
    pair_count = pairs.count() if "care" in codes else 0
    loan_count = loans.count() if "sharing" in codes else 0
    task_rows = [(kind.title, counts[kind.name], tasks.is_always_listed_task(kind)) for kind in kinds]
    return {"pairs": pair_count, "tasks": task_rows, "loans": loan_count}


def _serve_feature_switch_form(request: Request, place: Place, url: str, action_name: str) -> HttpResponse:
    practice = find_feature(request.GET.get("practice", ""))
    is_switching_on = action_name == "on"
    now = timezone.now()
    if practice is None or practice.always or action_name not in {"on", "off"}:
        raise Http404

    affected_features = list_features_switched_together(practice, on=is_switching_on)
    switch = partial(switch_feature, code=practice.code, place=place, on=is_switching_on, by=request.viewer, now=now)

    open_request = requests.find_open_request(practice.code, place.path) if is_switching_on else None
    if "decline" in request.POST:
        with refusal_as_message(request):
            decline_feature_request(code=practice.code, place=place, by=request.viewer, now=now)
            messages.success(request, _("已答复暂不启用。"))
        return redirect("desk")

    title = _("启用“%(name)s”") if is_switching_on else _("停用“%(name)s”")
    action = Action(
        title % {"name": practice.title},
        lambda _form: switch(),
        intro="portal/practice_switch.html",
        buttons="portal/practice_request_buttons.html" if open_request else "",
        note=_("设置立即生效并记入公开台账，以后可随时更改。已有记录不受影响，原有链接仍可打开。"),
    )

    def build_feature_switch_context() -> dict[str, Any]:
        open_work: dict[str, Any] = {}
        if not is_switching_on:
            open_work = _count_open_work_of_features(affected_features, place, request.viewer, now)
        asker = get_actor_names([open_request.actor]).get(open_request.actor) if open_request else ""
        _practice, *other_features = affected_features
        return {
            "practice": practice,
            "others": other_features,
            "on": is_switching_on,
            "place": place,
            "asker": asker,
            **open_work,
        }

    if searched_words := request.GET.get("q", "")[:LONGEST_SEARCH]:  # she goes on with what she was looking for
        url = reverse("search", query={"q": searched_words})

    subject = ActionSubject(
        title=pgettext("menu", "功能开关"), url=url, number=place.title, context=build_feature_switch_context
    )
    return serve_action(request, subject, action, action_name)


def _open_feature_request(request: Request, places: list[Place]) -> HttpResponse:
    """Lead from a task to the form that switches its feature on."""
    codes_by_path = {place.path: place.code for place in places}
    open_requests = requests.select_open_requests().filter(thread__place_path__in=codes_by_path)
    for seq, path, payload in open_requests.values_list("seq", requests.PLACE, "payload"):
        if str(seq) == request.GET["request"]:
            query = {"place": codes_by_path[path], "do": "on", "practice": requests.parse_requested_code(payload)}
            return redirect(reverse("practices", query=query))

    messages.info(request, _("该申请已处理或已撤回。"))
    return redirect("practices")


@declare_page_access(verb=requests.ASKING_VERB, get=False, post=True)
def submit_feature_request(request: Request) -> HttpResponse:
    """Ask for a feature that the search found switched off, or take that back, and return to the search."""
    viewer = request.viewer
    code = request.POST.get("practice", "")
    place = list_permitted_places(viewer, requests.ASKING_VERB).first()
    if place is None:
        raise Http404

    with refusal_as_message(request):
        if get_requested_action(request) == "withdraw":
            withdraw_feature_request(code=code, place=place, by=viewer, now=timezone.now())
            messages.success(request, _("申请已撤回。"))
        else:
            request_feature(code=code, place=place, by=viewer, now=timezone.now())
            messages.success(request, _("已申请，将列入书记的待办。"))
    return redirect(reverse("search", query={"q": request.POST.get("q", "")[:LONGEST_SEARCH]}))


@declare_page_access(verb=VERB, post=True)
def show_feature_switches(request: Request) -> HttpResponse:
    """Show every switchable feature with its purpose, prerequisites and where it is on."""
    places = list(list_permitted_places(request.viewer, VERB))
    if "request" in request.GET:
        return _open_feature_request(request, places)

    requested_code = request.GET.get("place", "")
    candidates = places
    if requested_code:
        candidates = [candidate for candidate in places if candidate.code == requested_code]
    if not candidates:
        raise Http404
    place = candidates[0]

    url = reverse("practices", query={"place": place.code})
    action_name = get_requested_action(request)
    if action_name or request.method == "POST":
        return _serve_feature_switch_form(request, place, url, action_name)

    switches = get_feature_switches()
    child_places = [child for child in places if child.parent_id == place.pk]
    rows = []
    for practice in list_switchable_features():
        on = switches.is_on(practice.code, place.path)
        differing_places = [child.title for child in child_places if switches.is_on(practice.code, child.path) != on]
        rows.append((practice, on, differing_places))

    return render(request, "portal/practices.html", {"places": places, "place": place, "rows": rows, "url": url})
