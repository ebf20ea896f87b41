"""Staff pages for the contacts of households, requests for a call, and emergency access."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.care.actions import emergency
from mulin.apps.care.actions import near as actions
from mulin.apps.care.actions.needing import VERB
from mulin.apps.care.forms.near import ContactForm, GlassForm
from mulin.apps.care.models import Ask, Contact, Emergency
from mulin.apps.care.queries import near as queries
from mulin.apps.care.queries.mine import helpers_of
from mulin.apps.care.queries.pairs import needs_of
from mulin.apps.care.rules.codes import NEEDS, TIPS, told
from mulin.apps.care.table import ask_table, contact_table
from mulin.core import gate
from mulin.core.access.actions.looks import look
from mulin.core.access.naming import names
from mulin.core.exports import NOBODY, Disclosure, uuids_in
from mulin.core.pages import Request, page
from mulin.core.people import which
from mulin.core.people.models import Person
from mulin.core.people.queries import Candidate, same_name
from mulin.core.places.models import Kind
from mulin.core.places.queries import by_address, communities, communities_for
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit

ROWS = 20


@page(verb=VERB, post=True)
def contacts(request: Request) -> HttpResponse:
    """Everybody who is there for doors of one's place; name another, or end one."""
    viewer, now = request.viewer, timezone.now()
    mine = communities_for(viewer, VERB)
    form = ContactForm(request.POST or None, request.FILES or None, communities=mine)
    if form.is_valid():
        data = form.cleaned_data
        photo = data.pop("photo")
        home, written = data.pop("community"), data.pop("building").strip()
        place = by_address(home.path, written) if written else home
        if place is None or place.kind == Kind.DOOR:
            form.add_error("building", _("没有找到这一幢。"))
        else:
            with submit(form):
                actions.name_contact(place=place, photo=photo.read() if photo else b"", by=viewer, now=now, **data)
                messages.success(request, _("写好了，居民和门卡上都看得到。"))
                return redirect("care:contacts")
    rows = Contact.objects.filter(viewer.scope(VERB), ends_on=None).select_related("place", "photo")
    rows = rows.order_by("place_path", "role", "pk")
    if file := saved(request, "有事找谁", lambda: contact_table(rows), discloses=NOBODY):
        return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    return render(request, "care/contacts.html", {"form": form, "page": shown}, status=status(request))


@page(verb=VERB, get=False, post=True)
def end_contact(request: Request, uuid: UUID) -> HttpResponse:
    """Not any more; or only her photo goes."""
    viewer = request.viewer
    row = gate.get(Contact.objects.select_related("photo"), viewer, "read", uuid=uuid)
    if request.POST.get("only") == "photo":
        actions.drop_photo(contact=row, by=viewer, now=timezone.now())
    else:
        actions.end_contact(contact=row, by=viewer, now=timezone.now())
    messages.success(request, _("去掉了。"))
    return redirect("care:contacts")


@page(verb=VERB, post=True)
def asks(request: Request) -> HttpResponse:
    """Who waits for somebody to get in touch: the public measure counts how long."""
    viewer, now = request.viewer, timezone.now()
    if request.method == "POST":
        uuid = request.POST.get("ask", "")
        row = next((one for one in queries.open_asks(viewer) if str(one.uuid) == uuid), None)
        if row is not None:
            actions.answered(asked=row, by=viewer, now=now)
            messages.success(request, _("记下了：联系过了。"))
        return redirect("care:asks")
    waiting = queries.open_asks(viewer)
    discloses = Disclosure(uuids_in(waiting, "person__uuid"), "address", gettext_noop("导出等回音的名单"))
    if file := saved(request, "等回音的", lambda: ask_table(waiting), discloses=discloses):
        return file
    shown = Paginator(waiting, ROWS).get_page(request.GET.get("page"))
    rows: list[Ask] = list(shown)
    people = [row.person.uuid for row in rows]
    with look(subjects=people, field="phone", purpose=gettext_noop("回电话"), by=viewer, now=now):
        return render(request, "care/asks.html", {"page": shown, "rows": rows, "now": now})


@page(verb=VERB, get=False, post=True)
def ask_for(request: Request, uuid: UUID, contact: UUID) -> HttpResponse:
    """She asked at the counter that a contact gets in touch."""
    viewer = request.viewer
    person = gate.get(Person.objects.all(), viewer, "read", uuid=uuid)
    row = gate.get(Contact.objects.all(), viewer, "read", uuid=contact)
    with press(request, messages.WARNING):
        actions.ask(contact=row, person=person, by=viewer, now=timezone.now())
        messages.success(request, _("记下了，一天之内联系。"))
    return redirect("care:person", uuid)


@page(verb=emergency.EMERGENCY, post=True)
def glass(request: Request) -> HttpResponse:
    """Somebody is in danger and lives where one does not work: door, telephone and needs for a day."""
    viewer, now = request.viewer, timezone.now()
    form = GlassForm(request.POST or None, communities=communities())
    if form.is_valid():
        data = form.cleaned_data
        place = by_address(data["community"].path, data["door"])
        here = list(same_name(data["name"], place.path)) if place and place.kind == Kind.DOOR else []
        people = [Candidate(one, one.place.title, one.birth_year, "") for one in here]
        person = here[0] if len(here) == 1 else which.chosen(data["person"], people)
        if person is None and here:
            which.ask(form, "person", people)  # two of one name behind one door
        elif person is None:
            form.add_error("name", _("这个门牌没有登记这一位。请再核对，或者打 110、120。"))
        else:
            row = emergency.break_glass(person=person, reason=data["reason"], by=viewer, now=now)
            return redirect("care:opened", row.uuid)
    shown = Paginator(queries.opened(viewer), ROWS).get_page(request.GET.get("page"))
    waiting = set(queries.to_look_at(viewer).values_list("pk", flat=True))
    who = names(row.opened_by for row in shown)
    rows = [(row, who.get(row.opened_by, "")) for row in shown]
    context = {"form": form, "page": shown, "rows": rows, "waiting": waiting}
    return render(request, "care/glass.html", context, status=status(request))


@page(verb=emergency.EMERGENCY, post=True)
def opened(request: Request, uuid: UUID) -> HttpResponse:
    """What was opened, for a day; a second person says that she looked at it."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(Emergency.objects.select_related("person__place"), viewer, "read", uuid=uuid)
    if request.method == "POST":
        with press(request, messages.WARNING):
            emergency.look_at(emergency=row, by=viewer, now=now)
            messages.success(request, _("记下了：看过了。"))
        return redirect("care:glass")
    helpers, why = helpers_of(row.person), gettext_noop("紧急查看")
    with (
        look(subjects=[row.person.uuid], field="care", purpose=why, by=viewer, now=now),
        look(subjects=[one.person.uuid for one in helpers], field="phone", purpose=why, by=viewer, now=now),
    ):
        stands = needs_of([row.person_id]).get(row.person_id)
        context = {
            "row": row,
            "needs": told(stands.needs, NEEDS) if stands else [],
            "tips": told(stands.tips, TIPS) if stands else [],
            "helpers": helpers,
            "who": names([row.opened_by]).get(row.opened_by, ""),
            "to_look_at": queries.to_look_at(viewer).filter(pk=row.pk).exists(),
        }
        return render(request, "care/opened.html", context)
