"""Pages: the worker's list of whom to tell, on the screen and on paper; how somebody wants to be told."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import qr
from mulin.core.access.actions import look
from mulin.core.exports import Disclosure
from mulin.core.language import in_english
from mulin.core.notifications import actions, following, linking, ports, queries
from mulin.core.notifications.forms import WishForm
from mulin.core.notifications.models import Way, Wish
from mulin.core.notifications.policies import not_withheld
from mulin.core.notifications.table import waiting_table
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.people.models import Person
from mulin.core.people.queries import herself
from mulin.core.places.queries import community_of, duty_phone, street
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import status, submit
from mulin.engines import typeset

ROWS = 20
ON_PAPER = 200


@page(verb="people.edit")
def waiting(request: Request) -> HttpResponse:
    """Whom to tell what: by telephone, or at the door."""
    way = request.GET.get("way", "")
    way = way if way in actions.LISTED else ""
    rows = queries.waiting(request.viewer, way)
    if "save" in request.GET:
        found = queries.lines(list(rows), request.viewer)
        discloses = Disclosure([line.contact.subject for line in found], "door", gettext_noop("告诉他们进展"))
        if file := saved(request, "告诉他们进展", lambda: waiting_table(found), discloses=discloses):
            return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "lines": queries.lines(list(shown), request.viewer),
        "way": way,
        "ways": [(str(one), str(one.label)) for one in actions.LISTED],
    }
    return render(request, "notifications/waiting.html", context)


@page(verb="people.edit")
def waiting_pdf(request: Request) -> HttpResponse:
    """The list of doors for those without a telephone, to take along."""
    viewer, today = request.viewer, local_day(timezone.now())
    lines = queries.lines(list(queries.waiting(viewer, Way.VISIT)[:ON_PAPER]), viewer)
    if not lines:
        messages.info(request, _("现在没有要上门去说的，不用印。"))
        return redirect("notifications:waiting")
    path = next((grant.path for grant in viewer.grants if grant.verb == "people.edit"), "")
    home = community_of(path) or street()
    sheet = typeset.ListSheet(
        title=_("上门说一声"),
        community=home.name if home else _("睦邻"),
        phone=duty_phone(home),
        day=today,
        columns=[
            typeset.Column(_("门牌"), 3),
            typeset.Column(_("姓名"), 3),
            typeset.Column(_("说什么"), 12),
            typeset.Column(_("说到了"), 3),
        ],
        rows=[
            (line.contact.door, line.contact.name, "".join(text.text for text in line.texts)[:1000], "□")
            for line in lines
        ],
        intro=[_("家里没有电话的邻居，路过时敲敲门说一声。回来在电脑上勾掉。")],
        row_mm=12,
        english=in_english(),
    )
    discloses = Disclosure([line.contact.subject for line in lines], "door", gettext_noop("上门说一声"))
    return as_pdf("list", sheet, file="doors", place_path=path, discloses=discloses)


@page(verb="people.edit", get=False, post=True)
def told(request: Request, number: str) -> HttpResponse:
    """She was told, or nobody answered."""
    reached = request.POST.get("outcome") == "told"
    actions.told(numbers=[number], reached=reached, by=request.viewer, now=timezone.now())
    messages.success(request, _("记下了：说到了。") if reached else _("记下了：没找到人，下次再试。"))
    way = request.POST.get("way", "")
    return redirect(reverse("notifications:waiting") + (f"?way={way}" if way in actions.LISTED else ""))


@page(verb="people.edit", get=False, post=True)
def phone(request: Request, number: str) -> HttpResponse:
    """The number to ring; that it was looked at is written down for her."""
    hers = {"first": number}
    row = queries.waiting(request.viewer, Way.CALL).filter(**hers).first()
    line = next(iter(queries.lines([row] if row else [], request.viewer)), None)
    if line is None:
        raise Http404
    with look(
        subjects=[line.contact.subject], field="phone", purpose=line.shown_number, by=request.viewer, now=timezone.now()
    ):
        digits = line.contact.phone
    response = render(request, "notifications/phone.html", {"line": line, "digits": digits})
    response["Cache-Control"] = "no-store"
    return response


def _wish(request: Request, person: Person, template: str, back: str) -> HttpResponse:
    row = Wish.objects.filter(person=person).first()
    initial = {"way": row.way, "address": row.address, "pace": row.pace} if row else {"way": Way.CALL}
    link = linking.link_for(request, person)
    linked = bool(link and row and row.way == Way.WECHAT and ports.OPENID.fullmatch(row.address))
    form = WishForm(request.POST or None, initial={**initial, "address": ""} if linked else initial)
    if request.method == "POST" and form.is_valid():
        with submit(form):
            actions.wish(person=person, by=request.viewer, now=timezone.now(), **form.cleaned_data)
            messages.success(request, _("记下了，以后就这样告诉您。"))
            return redirect(back)
    rows = queries.of_person(person).filter(not_withheld(request.viewer))
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {"form": form, "person": person, "page": shown, "link": link, "linked": linked}
    if str(person.uuid) == request.viewer.person:
        context["followed"] = following.hers(request.viewer)
    if link:
        context["qr"] = qr.svg(link, _("绑定微信"))
    return render(request, template, context, status=status(request))


@page(signed_in=True, post=True)
@never_cache
def mine(request: Request) -> HttpResponse:
    """How I want to be told, and what I was told."""
    person = herself(request.viewer)
    return _wish(request, person, "notifications/mine.html", "notifications:mine")


@page(verb="people.edit", post=True)
def hers(request: Request, uuid: UUID) -> HttpResponse:
    """The same at the counter, for her."""
    person = gate.get(Person.objects.select_related("place"), request.viewer, "read", uuid=uuid)
    gate.need(request.viewer, "people.edit", person)
    return _wish(request, person, "notifications/hers.html", request.path)
