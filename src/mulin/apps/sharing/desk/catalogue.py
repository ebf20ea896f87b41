"""Listing a book or a thing, and putting it right."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import cataloguing
from mulin.apps.sharing.actions.cataloguing import Facts, facts_of
from mulin.apps.sharing.forms import CopyForm, ItemForm, LabelsForm, ScanForm
from mulin.apps.sharing.models import Copy, Item, Loan, Station
from mulin.apps.sharing.queries import catalogue, scanning, stations
from mulin.apps.sharing.rules import codes
from mulin.apps.sharing.rules.classes import CLASSES
from mulin.core import gate
from mulin.core.fields import TokenField
from mulin.core.pages import Request, page
from mulin.core.places import bookings
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal, need
from mulin.core.submit import status, submit

LATEST = 5


def _listed(request: Request, copy: Copy) -> None:
    count = copy.item.copies.filter(home=copy.home_id).count()
    facts = {"thing": copy.item, "code": copy.barcode, "count": count}
    messages.success(request, _("登记了%(thing)s，条码 %(code)s。这里一共有 %(count)s 件。") % facts)
    _warn_of_twin(request, copy.pk)


def _warn_of_twin(request: Request, copy: int) -> None:
    same = Copy.objects.filter(barcode__in=Copy.objects.filter(pk=copy).values("barcode")).exclude(pk=copy)
    if twin := same.select_related("item").first():
        said = _("%(thing)s也是这个条码。扫到时两件都会列出来；最好给其中一件换个新条码。")
        messages.warning(request, said % {"thing": twin.item})


def _scanned(request: Request, station: Station, form: ScanForm, now: datetime) -> dict[str, Any] | None:
    """A known ISBN is one more copy, and gives None. Anything else gives what the five fields begin with."""
    scans = form.cleaned_data["scans"]
    text = next((scan for scan in scans if codes.isbn(scan)), scans[0] if scans else "")
    isbn = codes.isbn(text)
    known = list(Item.objects.filter(isbn=isbn)[:2]) if isbn else []
    if len(known) == 1:
        key = form.cleaned_data["key"]
        _listed(
            request, cataloguing.add(facts=facts_of(known[0]), station=station, by=request.viewer, now=now, key=key)
        )
        return None
    if known:
        messages.info(request, _("有几种书用这个书号，请照书把书名写全。"))
        return vars(facts_of(known[0]))
    if text and not isbn:
        need(not scanning.card_holder(text), _("这是一张邻里卡。借书请到“借和还”。"))
        if found := scanning.copies(text, station):
            raise Refusal(_("这是%(thing)s的条码，已经登记过了。") % {"thing": found[0].item})
        messages.warning(request, _("“%(text)s”不是书号，或者最后一位对不上。请照书填下面几项。") % {"text": text[:40]})
    return {"isbn": isbn}


@page(signed_in=True, post=True)
def add(request: Request, uuid: UUID) -> HttpResponse:
    """Scan an ISBN, or fill in the fields of a book (`?what=book`) or of anything else (`?what=thing`)."""
    viewer, now, what = request.viewer, timezone.now(), request.GET.get("what", "")
    station, sent = stations.kept(viewer, uuid, now), (request.POST or None, request.FILES or None)
    form: ScanForm | ItemForm
    if what in ("book", "thing"):
        rooms = (
            None if what == "book" else bookings.rooms(local_day(now)).filter(place_path__startswith=station.place_path)
        )
        form = ItemForm(*sent, book=what == "book", rooms=rooms, new=True)
        if form.is_valid():
            with submit(form, files="picture"):
                more = {
                    name: form.cleaned_data[name]
                    for name in ("barcode", "count", "picture", "key")
                    if name in form.fields
                }
                _listed(
                    request, cataloguing.add(facts=Facts(**form.facts()), station=station, by=viewer, now=now, **more)
                )
                return redirect("sharing:add", uuid)
    else:
        what, form = "", ScanForm(*sent, label=_("扫书背面的书号（ISBN）"))
        form.fields["key"] = TokenField(required=False)
        if form.is_valid():
            with submit(form):
                initial = _scanned(request, station, form, now)
                if initial is None:
                    return redirect("sharing:add", uuid)
                context = {"form": ItemForm(book=True, new=True, initial=initial), "what": "book"}
                return render(request, "sharing/add.html", {"station": station, "classes": CLASSES, **context})
    latest = gate.visible(Copy.objects.filter(home=station), viewer, "list").select_related("item").order_by("-pk")
    context = {"form": form, "what": what, "latest": latest[:LATEST], "classes": CLASSES}
    context |= {"station": station, "labels": LabelsForm(initial={"since": local_day(now)})}
    context["may_import"] = viewer.can(stations.VERB, station.place_path)
    return render(request, "sharing/add.html", context, status=status(request))


@page(signed_in=True, post=True)
def edit(request: Request, uuid: UUID) -> HttpResponse:
    """Put right what is said of an item, or how one of her station's copies stands."""
    viewer, now, do = request.viewer, timezone.now(), request.POST.get("do")
    item = gate.get(Item.objects.select_related("facility"), viewer, "read", uuid=uuid)
    hers = (
        catalogue.copies([item])
        .filter(home__in=stations.kept_by(viewer, local_day(now)).values("pk"))
        .select_related("item", "home__facility")
    )
    copies = list(hers)
    if not copies:
        raise Http404
    sent = (request.POST, request.FILES) if do == "item" else ()
    form = ItemForm(*sent, book=item.is_book, new=False, initial=vars(facts_of(item)))
    one = CopyForm(request.POST if do == "copy" else None)
    one.offer("copy", hers)
    if form.is_valid():
        with submit(form, files="picture"):
            facts = replace(facts_of(item), **form.facts())
            cataloguing.change(item=item, facts=facts, picture=form.cleaned_data["picture"], by=viewer, now=now)
            messages.success(request, _("记好了。"))
            return redirect("sharing:item", uuid)
    if one.is_valid():
        with submit(one):
            data, copy = one.cleaned_data, one.cleaned_data["copy"]
            barcode = "" if data["relabel"] else data["barcode"] or copy.barcode
            cataloguing.change_copy(copy=copy, state=data["state"] or copy.state, barcode=barcode, by=viewer, now=now)
            messages.success(request, _("记好了。"))
            _warn_of_twin(request, copy.pk)
            unusable = data["state"] not in ("", Copy.State.KEPT) and not item.is_book
            if unusable and item.loans.filter(state=Loan.State.READY).exists():
                messages.warning(request, _("后面还有人约好了。到时候借不成的话，请按“不能借”告诉本人。"))
                return redirect(f"{reverse('sharing:loans', args=[copy.home.uuid])}?pile=agreed")
            return redirect("sharing:edit", uuid)
    context = {"station": copies[0].home, "item": item, "form": form, "one": one, "copies": copies, "classes": CLASSES}
    return render(request, "sharing/edit.html", context, status=status(request))
