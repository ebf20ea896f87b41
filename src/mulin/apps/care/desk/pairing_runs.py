"""Staff pages for pairing runs: listing, computing and reviewing them."""

from __future__ import annotations

from functools import cache, partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.actions import pairing, pairing_job
from mulin.apps.care.desk.action_subjects import PURPOSE, build_care_overview_link
from mulin.apps.care.forms.visits import PairingRunForm
from mulin.apps.care.models import Run
from mulin.apps.care.queries import pairs
from mulin.apps.care.queries.proposals import build_pairing_run_context, list_people_in_pairing_run
from mulin.core import gate
from mulin.core.access.actions.access_log import write_access_log_rows
from mulin.core.forms.fields import TickedKeysField
from mulin.core.places.queries import get_community_title, list_permitted_places
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Link,
    Listing,
    Record,
    serve_list,
    serve_record,
)


class AdoptRunForm(forms.Form):
    """A form for excluding new pairs from a pairing run before it is adopted."""

    without = TickedKeysField(required=False)

    def __init__(self, *args: Any, choices: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["without"].label = _("勾选不合适的结对，将其排除")
        self.fields["without"].widget.choices = choices


@declare_page_access(verb=pairs.CARE_PERMISSION, post=True)
def list_pairing_runs(request: Request) -> HttpResponse:
    """List the pairing runs so far, with a form to compute a new one."""
    viewer = request.viewer
    now = timezone.now()
    places = list_permitted_places(viewer, pairs.CARE_PERMISSION)

    def start_pairing_run(form: PairingRunForm) -> str:
        place = places.filter(code=form.cleaned_data["place"]).first() or places.first()
        path = place.path if place else ""
        if pairing_job.needs_background_pairing(path):
            job = pairing_job.enqueue_pairing_job(path=path, by=viewer, now=now)
            return reverse("jobs:progress", args=[job.uuid])

        new_run = pairing.create_pairing_run(path=path, by=viewer, now=now)
        return reverse("care:run", args=[new_run.uuid])

    action = Action(
        _("生成结对方案"),
        start_pairing_run,
        partial(PairingRunForm, places=places),
        note=_("先安排关注等级高的居民，再就近配对。步行十分钟以内的现有结对不变。方案经您审核后，才会征求双方意见。"),
        success="",
        icon="hand-heart",
    )
    listing = Listing(
        title=_("结对方案"),
        parent=build_care_overview_link(),
        rows=gate.filter_visible(Run.objects.defer("found"), viewer, "list").order_by("-made_at", "-pk"),
        filters=[ChoiceFilter("state", _("状态"), Run.State.choices), DateFilter(_("日期"), "made_at__date")],
        columns=[
            Column(
                _("生成时间"), lambda run: Cell(run.made_at, href=reverse("care:run", args=[run.uuid])), sort="made_at"
            ),
            Column(_("范围"), lambda run: get_community_title(run.place_path), sort="place_path"),
            Column(_("状态"), lambda run: run.get_state_display(), sort="state"),
        ],
        actions={"propose": action},
        primary="propose",
        default_post="propose",
        export=None,  # the pairs that came of a proposal are exported from the list of pairs
        empty=_("暂无结对方案"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=pairs.CARE_PERMISSION, post=True)
def review_pairing_run(request: Request, uuid: UUID) -> HttpResponse:
    """Show a pairing run, where staff exclude unsuitable pairs and adopt or discard the rest."""
    viewer = request.viewer
    now = timezone.now()
    run = gate.get_visible_or_404(Run.objects.select_related("left__person"), viewer, "read", uuid=uuid)
    # Both the form's choices and the page need the description; compute it once per request.
    describe_run = cache(lambda: build_pairing_run_context(run, pairing.load_pairing_proposal(run)))

    def build_context() -> dict[str, Any]:
        write_access_log_rows(
            subjects=list_people_in_pairing_run(describe_run()), field="care", purpose=PURPOSE, by=viewer, now=now
        )
        return describe_run()

    def adopt_run(form: AdoptRunForm) -> str:
        new_pairs = pairing.adopt_pairing_run(run=run, without=form.cleaned_data["without"] or (), by=viewer, now=now)
        count = len(new_pairs)
        messages.success(
            request, ngettext("已采用，%(n)s 对待双方确认。", "已采用，%(n)s 对待双方确认。", count) % {"n": count}
        )
        return reverse("care:desk", query={"show": pairs.ASKED})

    def discard_run(_form: forms.Form) -> str:
        pairing.discard_pairing_run(run=run, by=viewer, now=now)
        return reverse("care:runs")

    # A choice is the key of a newly paired household, with both names.
    pair_choices = [
        (new_row.line.home, f"{new_row.home.person.name} · {new_row.helper.person.name}")
        for new_row in describe_run()["new"]
        if new_row.home and new_row.helper
    ]
    require_undecided = partial(pairing.require_run_undecided, run)
    actions = {
        "adopt": Action(
            _("采用方案"),
            adopt_run,
            partial(AdoptRunForm, choices=pair_choices),
            guard=require_undecided,
            offered=bool(describe_run()["new"]),
            note=_("采用后将征求双方意见，双方同意后开始结对。"),
            success="",
            icon="check",
        ),
        "drop": Action(_("不采用"), discard_run, guard=require_undecided, note=_("现有结对保持不变。"), icon="x"),
    }
    record = Record(
        title=_("%(place)s结对方案") % {"place": get_community_title(run.place_path)},
        url=request.path,
        parent=Link(_("结对方案"), reverse("care:runs")),
        template="care/run.html",
        context=build_context,
        default_post="adopt",
    )
    return serve_record(request, record, actions, next_step="adopt")
