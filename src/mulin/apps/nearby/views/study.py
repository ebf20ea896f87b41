"""The public page of a siting study, with its proof."""

from __future__ import annotations

from django.http import HttpResponse
from django.utils import timezone

from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.study import build_siting_study_context, is_stored_siting_study_verified
from mulin.apps.nearby.rules.siting import ROOMS
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(everybody=True)
def show_siting_study_report(request: Request, number: str) -> HttpResponse:
    """Show a study's printable report with all its inputs; `?check=1` verifies the proof again."""
    viewer = request.viewer
    studies = Study.objects.exclude(answer="").select_related("thread", "place")
    study = gate.get_visible_or_404(studies, viewer, "read", thread__number=number)
    context = build_siting_study_context(study, timezone.now(), everybody=True)
    if request.GET.get("check") == "1" and not context["estimated"]:
        context["checked"] = is_stored_siting_study_verified(study)

    if study.thread.kind == ROOMS:
        return render_printout(request, "nearby/centre_sheet.html", context, discloses=NOBODY)
    return render_printout(request, "nearby/dossier.html", context, discloses=NOBODY)
