"""The buttons of a facility's staff page: close, mark as checked, add or remove an errand or a photo."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import errands, facilities, reports
from mulin.apps.nearby.actions.facilities import VERB
from mulin.apps.nearby.desk.facilities import row_of, show
from mulin.apps.nearby.forms.desk import ErrandForm, PictureForm
from mulin.apps.nearby.models import Errand, Picture
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.models import Facility
from mulin.core.submit import WRONG, press

Act = Callable[[Viewer, datetime], object]


def _done(request: Request, row: Facility, act: Act) -> HttpResponse:
    with press(request):
        act(request.viewer, timezone.now())
        messages.success(request, _("记下了。"))
    return redirect("nearby:keep", row.uuid)


@page(verb=VERB, get=False, post=True)
def close(request: Request, uuid: UUID) -> HttpResponse:
    """It is no longer there."""
    row = row_of(request, uuid)
    return _done(request, row, lambda by, now: facilities.close_facility(facility=row, by=by, now=now))


@page(verb=VERB, get=False, post=True)
def looked(request: Request, uuid: UUID) -> HttpResponse:
    """Somebody went to see whether what residents noticed is so."""
    row, right = row_of(request, uuid), request.POST.get("right") == "1"
    return _done(request, row, lambda by, now: reports.looked(facility=row, right=right, by=by, now=now))


@page(verb=VERB, get=False, post=True)
def add_errand(request: Request, uuid: UUID) -> HttpResponse:
    """Something to have done there."""
    row, form = row_of(request, uuid), ErrandForm(request.POST, auto_id="errand-%s")
    if not form.is_valid():
        return show(request, row, WRONG, errand_form=form)
    data = form.cleaned_data
    return _done(request, row, lambda by, now: errands.add_errand(facility=row, by=by, now=now, **data))


@page(verb=VERB, get=False, post=True)
def drop_errand(request: Request, uuid: UUID, errand: UUID) -> HttpResponse:
    """It is no longer done there."""
    row = row_of(request, uuid)
    found = Errand.objects.filter(facility=row, uuid=errand).select_related("facility").first()
    if found is None:
        raise Http404
    return _done(request, row, lambda by, now: errands.drop_errand(errand=found, by=by, now=now))


@page(verb=VERB, get=False, post=True)
def add_picture(request: Request, uuid: UUID) -> HttpResponse:
    """How it looks."""
    row, form = row_of(request, uuid), PictureForm(request.POST, request.FILES, auto_id="picture-%s")
    if not form.is_valid():
        return show(request, row, WRONG, picture_form=form)
    data, caption = form.cleaned_data["photo"].read(), form.cleaned_data["caption"]
    return _done(
        request, row, lambda by, now: errands.add_picture(facility=row, data=data, caption=caption, by=by, now=now)
    )


@page(verb=VERB, get=False, post=True)
def drop_picture(request: Request, uuid: UUID, picture: UUID) -> HttpResponse:
    """A photo less."""
    row = row_of(request, uuid)
    found = Picture.objects.filter(facility=row, file__uuid=picture).select_related("facility", "file__thread").first()
    if found is None:
        raise Http404
    return _done(request, row, lambda by, now: errands.drop_picture(picture=found, by=by, now=now))
