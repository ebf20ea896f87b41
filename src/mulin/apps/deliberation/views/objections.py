"""The page for objecting to a posted resolution, online or through a worker at the counter."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.objections import CounterObjectionForm, OwnObjectionForm, VisitorObjectionForm
from mulin.apps.deliberation.models import Resolution, ResolutionObjection
from mulin.apps.deliberation.views.resolutions import get_resolution_or_404
from mulin.core import gate
from mulin.core.access import rate_limits
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, serve_action

MAX_OBJECTIONS_PER_DAY = 30  # from one sender; the Wi-Fi of a hall gives many neighbours one address


def _require_within_daily_objection_limit(request: Request, now: datetime) -> None:
    sender = request.viewer.ref or rate_limits.get_client_ip(request)
    is_allowed = rate_limits.consume_rate_limit_attempt(
        f"object:{sender}", limit=MAX_OBJECTIONS_PER_DAY, window=timedelta(days=1), now=now
    )
    if not is_allowed:
        raise Refusal(_("今日提交次数已达上限。请明天再试，或拨打值班电话，由我们为您登记。"))


@declare_page_access(everybody=True, post=True)
def submit_resolution_objection(request: Request, number: str) -> HttpResponse:
    """Show and process the form for objecting to a resolution; a local worker fills it in for somebody else."""
    resolution = get_resolution_or_404(request, number)
    by = request.viewer
    now = timezone.now()
    is_worker = by.can("voice.record", resolution.place_path)
    form_class: type[OwnObjectionForm]
    if is_worker:
        form_class = CounterObjectionForm
    elif by.person:
        form_class = OwnObjectionForm
    else:
        form_class = VisitorObjectionForm

    def save_objection(form: OwnObjectionForm) -> None:
        data = form.cleaned_data
        if not is_worker:
            _require_within_daily_objection_limit(request, now)

        person = resolve_person_field(form, "who", by) if data.get("who") else None
        objection = actions.object_to_resolution(
            number=number,
            text=data["text"],
            channel=data.get("channel", ResolutionObjection.Channel.WEB.value),
            person=person,
            name=data.get("name", ""),
            phone=data.get("phone", ""),
            on=data.get("on"),
            key=data["key"],
            by=by,
            now=now,
        )

        message = _("已收到，这是第 %(n)s 条异议。我们将在%(day)s前在本页答复，答复前决议不会生效。")
        messages.success(request, message % {"n": objection.order, "day": format_short_date(objection.due_on)})

    # Once the resolution is no longer open to objections, a worker who opens the page gets the public one.
    is_open_to_objections = resolution.state == Resolution.State.POSTED
    if is_worker and (is_open_to_objections or request.method == "POST"):
        is_organiser = gate.has_permission(by, "keep", resolution)
        back_url_name = "deliberation:resolution_desk" if is_organiser else "deliberation:resolution"
        subject = ActionSubject(
            title=Truncator(resolution.text).chars(40), url=reverse(back_url_name, args=[number]), number=number
        )
        note = _("异议原文和姓名不公开，答复公开。答复前决议不能生效。")
        return serve_action(request, subject, Action(_("登记异议"), save_objection, form_class, note=note, success=""))

    form = form_class(request.POST or None)
    if form.is_valid():
        with refusal_as_form_error(form):
            save_objection(form)
            return redirect("deliberation:resolution", number)

    context = {"resolution": resolution, "form": form}
    status = INVALID_FORM_STATUS if form.is_bound else 200
    return render(request, "deliberation/object.html", context, status=status)
