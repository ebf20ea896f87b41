"""Objecting to a posted resolution: oneself on the web, or taken down from paper and at the counter."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.forms.objections import CounterObjectionForm, OwnObjectionForm, VisitorObjectionForm
from mulin.apps.deliberation.models import ResolutionObjection
from mulin.apps.deliberation.views.resolutions import resolution_of
from mulin.core.access import limits, person_lookup
from mulin.core.language import short_day
from mulin.core.meetings.views.asked import done
from mulin.core.pages import Request, page
from mulin.core.refusals import Refusal
from mulin.core.submit import WRONG

A_DAY = 30  # from one sender; the Wi-Fi of a hall gives many neighbours one address


@page(everybody=True, post=True)
def object_to(request: Request, number: str) -> HttpResponse:
    """The form; a worker of the place writes for somebody else."""
    row, by, now = resolution_of(request, number), request.viewer, timezone.now()
    worker = by.can("voice.record", row.place_path)
    kind = CounterObjectionForm if worker else OwnObjectionForm if by.person else VisitorObjectionForm
    form = kind(request.POST or None)

    def act(data: dict[str, Any]) -> None:
        sender = by.ref or limits.address_of(request)
        if not worker and not limits.hit(f"object:{sender}", limit=A_DAY, window=timedelta(days=1), now=now):
            raise Refusal(_("今天从这里说的太多了。请明天再说，或者打值班电话，我们替您记。"))
        made = actions.object_to(
            number=number,
            text=data["text"],
            channel=data.get("channel", ResolutionObjection.Channel.WEB.value),
            person=person_lookup.named(form, "who", by) if data.get("who") else None,
            name=data.get("name", ""),
            phone=data.get("phone", ""),
            key=data["key"],
            by=by,
            now=now,
        )
        said = _("记下了，是第 %(n)s 条异议。%(day)s以前答复，写在这一页上；答复以前，决议不会生效。")
        messages.success(request, said % {"n": made.order, "day": short_day(made.due_on)})

    if done(form, act):
        return redirect("deliberation:resolution", number)
    context = {"resolution": row, "form": form, "worker": worker}
    return render(request, "deliberation/object.html", context, status=WRONG if form.is_bound else 200)
