"""工作法 at the desk: written, taken over from others, shown, brought in a file."""

from __future__ import annotations

from collections.abc import Callable

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import methods as actions
from mulin.apps.press.actions.writing import PUBLISH, WRITE
from mulin.apps.press.forms.methods import CardForm, FileForm, NewCardForm, PlaceForm
from mulin.apps.press.queries import methods as queries
from mulin.apps.press.views.methods import method_of
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.places.queries import places_for
from mulin.core.submit import press, status, submit

ROWS = 20


@page(verb=WRITE, post=True)
def method_list(request: Request) -> HttpResponse:
    """What we wrote and took over; a POST brings a card in a file."""
    viewer, form = request.viewer, None
    if viewer.can_somewhere(PUBLISH):
        form = FileForm(request.POST or None, request.FILES or None, places=places_for(viewer, PUBLISH))
        if form.is_valid():
            said = form.cleaned_data
            with submit(form, "file"):
                row = actions.bring(data=said["file"], place=said["place"], by=viewer, now=timezone.now())
                messages.success(request, _("读进来了。看看有没有能学的。"))
                return redirect("press:method", row.thread.number)
    elif request.method == "POST":
        raise Http404
    context = {"page": Paginator(queries.own(viewer), ROWS).get_page(request.GET.get("page")), "form": form}
    return render(request, "press/methods_desk.html", context, status=status(request))


@page(verb=WRITE, post=True)
def new(request: Request) -> HttpResponse:
    """Write one down."""
    viewer = request.viewer
    form = NewCardForm(request.POST or None, places=places_for(viewer, WRITE))
    if form.is_valid():
        said = form.cleaned_data
        with submit(form):
            row = actions.write(card=form.card(), place=said["place"], by=viewer, now=timezone.now(), key=said["key"])
            return redirect("press:method_desk", row.thread.number)
    return render(request, "press/method_new.html", {"form": form}, status=status(request))


@page(verb=WRITE, post=True)
def method(request: Request, number: str) -> HttpResponse:
    """One of ours: a POST writes it differently."""
    viewer, row = request.viewer, method_of(request, number, "desk")
    first = CardForm.written(row.card, row.revision)
    form = CardForm(request.POST or None, initial=first, copied=bool(row.copied))
    if form.is_valid():
        based_on = form.cleaned_data["based_on"] or 0
        with submit(form):
            actions.change(number=number, card=form.card(), based_on=based_on, by=viewer, now=timezone.now())
            if "show" in request.POST:
                actions.show(number=number, by=viewer, now=timezone.now())
            messages.success(request, _("大家看得到了。") if "show" in request.POST else _("存好了。"))
            return redirect("press:method_desk", number)
    context = {"method": row, "form": None if row.home else form, "may_publish": gate.may(viewer, PUBLISH, row)}
    return render(request, "press/method_desk.html", context, status=status(request))


@page(verb=WRITE, get=False, post=True)
def copy(request: Request, number: str) -> HttpResponse:
    """Take somebody's card over, to change it."""
    viewer = request.viewer
    form = PlaceForm(request.POST, places=places_for(viewer, WRITE))
    if not form.is_valid():
        messages.error(request, _("请选学到哪里。"))
        return redirect("press:method", number)
    with press(request):
        row = actions.copy(number=number, place=form.cleaned_data["place"], by=viewer, now=timezone.now())
        messages.success(request, _("学过来了。改成适合这里的，写上为什么改，再给大家看。"))
        return redirect("press:method_desk", row.thread.number)
    return redirect("press:method", number)


ACTS: dict[str, Callable[..., object]] = {"show": actions.show, "withdraw": actions.withdraw}


@page(verb=PUBLISH, get=False, post=True)
def act(request: Request, number: str, what: str) -> HttpResponse:
    """Show it to everybody, or take it back."""
    if what not in ACTS:
        raise Http404
    with press(request):
        ACTS[what](number=number, by=request.viewer, now=timezone.now())
        messages.success(request, _("大家看得到了。") if what == "show" else _("收回了。"))
    return redirect("press:method_desk", number)
