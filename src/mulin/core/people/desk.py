"""The desk's pages about people: search, add, edit, consent, delegation."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django import forms as django_forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people import actions, consent, queries, which
from mulin.core.people.actions.delegations import ENTRUSTABLE
from mulin.core.people.forms import (
    BackForm,
    ConsentForm,
    DelegationForm,
    EditPersonForm,
    LeftForm,
    NewPersonForm,
    PersonForm,
)
from mulin.core.people.merging_desk import merges
from mulin.core.people.models import Consent, Delegation, Person
from mulin.core.people.phone import digits, mask
from mulin.core.people.table import people_table
from mulin.core.places.actions import door
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    communities,
    communities_for,
    community_path,
    community_title,
    full_address,
)
from mulin.core.records.days import local_day
from mulin.core.refusals import Changed, need
from mulin.core.saving import saved
from mulin.core.submit import WRONG, press, rebase, status, submit

ROWS = 25


@page(verb="people.read")
def people(request: Request) -> HttpResponse:
    """Search by name or door; telephone numbers are masked."""
    viewer, words = request.viewer, request.GET.get("q", "")[:120]
    found = queries.search(words, viewer=viewer)
    discloses = Disclosure(uuids_in(found, "uuid"), "resident", gettext_noop("导出居民名单"))
    if file := saved(request, "居民名单", lambda: people_table(found), discloses=discloses):
        return file
    page = Paginator(found, ROWS).get_page(request.GET.get("page"))
    names = {place.path: place.title for place in communities()}
    rows = [
        (person, names.get(community_path(person.place_path), ""), queries.candidate(person).door, mask(person.phone))
        for person in page
    ]
    context = {"page": page, "rows": rows, "words": words, "may_add": viewer.can_somewhere("people.edit")}
    return render(request, "people/list.html", context)


def _home(form: PersonForm | BackForm, viewer: Viewer) -> Place | None:
    """The door (or community) that was typed; None when it is wrong, which the form then says."""
    community: Place = form.cleaned_data["community"]
    text = form.cleaned_data["door"].strip()
    with submit(form, "door"):
        return door(community=community, text=text, by=viewer, now=timezone.now()) if text else community
    return None


@page(verb="people.edit", post=True)
def add(request: Request) -> HttpResponse:
    """Register somebody; of those of her name who may be her one is chosen, or none, before anybody is added."""
    viewer, found = request.viewer, None
    mine = communities_for(viewer, "people.edit")
    form = NewPersonForm(request.POST or None, communities=mine, initial={"community": mine.first()})
    if form.is_valid() and (place := _home(form, viewer)) is not None:
        data = form.cleaned_data
        with submit(form):
            found = actions.find_or_add(
                name=data["name"],
                place=place,
                phone=data["phone"],
                birth_year=data["birth_year"],
                another=data["another"] or which.is_another(data["person"], data["name"], data["door"]),
                key=data["key"],
                by=viewer,
                now=timezone.now(),
            )
    if found is not None:
        hers = found.person or which.chosen(data["person"], found.candidates)
        if hers is not None:
            said = _("已登记：%(name)s。") if found.added else _("%(name)s 已经登记过，就是这一位。")
            messages.success(request, said % {"name": hers.name})
            if data["phone"] and digits(hers.phone) != digits(data["phone"]):
                said = _("登记的电话是另一个，刚才写的 %(phone)s 没有存。换了电话，请按“改登记”。")
                messages.warning(request, said % {"phone": data["phone"]})
            return redirect("people:person", hers.uuid)
        which.ask(form, "person", found.candidates, other=which.another(data["name"], data["door"]))
        form.order_fields(["person"])
    return render(request, "people/add.html", {"form": form}, status=status(request))


def _get(request: Request, uuid: UUID, verb: str = "read") -> Person:
    rows = Person.objects.select_related("place")
    person = gate.get(rows, request.viewer, "read", uuid=uuid)
    gate.need(request.viewer, verb, person)
    return person


def _delegates(person: Person) -> list[tuple[str, str]]:
    rows = person.delegations_given.select_related("delegate").order_by("pk")
    return [(str(row.delegate.uuid), row.delegate.name) for row in rows]


def _show(request: Request, person: Person, status: int = 200, **forms: django_forms.Form) -> HttpResponse:
    viewer, today = request.viewer, local_day(timezone.now())
    consents = list(gate.visible(Consent.objects.filter(person=person), viewer, "read").select_related("given_by"))
    names = dict(ENTRUSTABLE)
    merged, home = merges(person), queries.candidate(person)
    second = [full_address(one["row"].other.place) for one in merged if one["row"].two_homes]
    delegations = gate.visible(Delegation.objects.filter(principal=person), viewer, "read").select_related("delegate")
    context = {
        "person": person,
        "home": home,
        "address": full_address(person.place) if second else home.door or person.place.title,
        "household": queries.household_of(person, viewer=viewer),
        "consents": sorted(consents, key=lambda row: (row.withdrawn_at is not None, -row.pk)),
        "delegations": [
            (row, [names[code] for code in row.purposes.split(",") if code in names], _over(row, today))
            for row in delegations.order_by("-pk")
        ],
        "may_edit": gate.may(viewer, "people.edit", person),
        "child": consent.is_child(person.birth_year, today),
        "consent_form": ConsentForm(delegates=_delegates(person)),
        "delegation_form": DelegationForm(initial={"starts_on": today}),
        "left_form": LeftForm(initial={"on": today, "based_on": actions.person_version(person)}),
        "back_form": _back_form(person) if person.left_on else None,
        "merges": merged,
        "second_homes": second,
        **forms,
    }
    return render(request, "people/person.html", context, status=status)


def _back_form(person: Person) -> BackForm:
    initial = {
        "community": communities().filter(path=community_path(person.place_path)).first(),
        "door": person.place.name if person.place.kind == Kind.DOOR else "",
        "based_on": actions.person_version(person),
    }
    return BackForm(initial=initial)


def _over(row: Delegation, today: Any) -> bool:
    return row.ends_on is not None and row.ends_on < today


@page(verb="people.read")
def person(request: Request, uuid: UUID) -> HttpResponse:
    """What is known of somebody: her door, her household, what she agreed to, who acts for her."""
    merged = Person.records.filter(uuid=uuid).values_list("merged_into__uuid", flat=True).first()
    if merged is not None:
        return redirect("people:person", merged)
    return _show(request, _get(request, uuid))


@page(verb="people.edit", post=True)
def edit(request: Request, uuid: UUID) -> HttpResponse:
    """Correct what is written down; when somebody was faster both versions are shown and what was typed stays."""
    viewer, row = request.viewer, _get(request, uuid, "people.edit")
    home = row.place.name if row.place.kind == Kind.DOOR else ""
    initial = {
        "name": row.name,
        "community": communities().filter(path=community_path(row.place_path)).first(),
        "door": home,
        "birth_year": row.birth_year,
        "based_on": actions.person_version(row),
    }
    form = EditPersonForm(request.POST or None, communities=communities_for(viewer, "people.edit"), initial=initial)
    theirs = None
    if form.is_valid():
        data = form.cleaned_data
        stays = data["door"].strip() == home and data["community"].path == community_path(row.place_path)
        place = row.place if stays else _home(form, viewer)
        if place is not None:
            with submit(form) as tried:
                actions.edit_person(
                    person=row,
                    name=data["name"],
                    phone="" if data["no_phone"] else data["phone"] or None,
                    birth_year=data["birth_year"],
                    place=place,
                    based_on=data["based_on"],
                    by=viewer,
                    now=timezone.now(),
                )
                messages.success(request, _("改好了。"))
                return redirect("people:person", uuid)
            if isinstance(tried.refusal, Changed):
                theirs = row
                rebase(form, actions.person_version(row))
    context = {"form": form, "person": row, "theirs": theirs, "phone_now": mask(row.phone)}
    return render(request, "people/edit.html", context, status=status(request))


@page(verb="people.edit", get=False, post=True)
def left(request: Request, uuid: UUID) -> HttpResponse:
    """Write down that she does not live here any more, and to which community she moved if it is known."""
    viewer, now = request.viewer, timezone.now()
    row, form = _get(request, uuid, "people.edit"), LeftForm(request.POST)
    if form.is_valid():
        to, day, based_on = (form.cleaned_data[name] for name in ("to", "on", "based_on"))
        with submit(form):
            if to is not None and to.path != community_path(row.place_path):
                return _moved(request, actions.move(person=row, to=to, based_on=based_on, by=viewer, now=now))
            need(to is None, _("这位登记的就是这个社区。换门牌请用“改登记”。"))
            actions.mark_left(person=row, on=day, based_on=based_on, by=viewer, now=now)
            messages.success(
                request,
                _(
                    "记下了，说过的话和办过的事都还在。人去世了的，请把邻里卡作废、爱心储蓄卡注销。记错了，在这一页可以改回来。"
                ),
            )
            return redirect("people:person", uuid)
    return _show(request, row, WRONG, left_form=form)


def _moved(request: Request, row: Person) -> HttpResponse:
    """Say where somebody lives now; whoever does not register people there has no more to do with her record."""
    said = _("%(name)s转到%(home)s了，原来的卡、时间和说过的话都跟着走。")
    messages.success(request, said % {"name": row.name, "home": community_title(row.place_path)})
    return redirect("people:person", row.uuid) if gate.may(request.viewer, "read", row) else redirect("people:list")


@page(verb="people.edit", get=False, post=True)
def back(request: Request, uuid: UUID) -> HttpResponse:
    """She never left, which was typed by mistake; or she lives in the sub-district again."""
    viewer, now = request.viewer, timezone.now()
    row, form = _get(request, uuid, "people.edit"), BackForm(request.POST)
    with submit(form):
        if request.POST.get("do") == "mistake":
            actions.stay(person=row, by=viewer, now=now)
            messages.success(
                request, _("改回来了：一直住在这里。结对、走访和帮忙，能接上的都接上了；要重新找人的，列在“今天”。")
            )
            return redirect("people:person", uuid)
        if form.is_valid():
            to, based_on = form.cleaned_data["community"], form.cleaned_data["based_on"]
            if not viewer.can("people.edit", to.path):
                return _moved(request, actions.move(person=row, to=to, based_on=based_on, by=viewer, now=now))
            if (place := _home(form, viewer)) is not None:
                actions.move(person=row, to=place, based_on=based_on, by=viewer, now=now)
                messages.success(
                    request, _("欢迎回来。原来的卡、时间和说过的话都还在；要人帮扶的，请重新登记需要什么。")
                )
                return redirect("people:person", uuid)
    return _show(request, row, WRONG, back_form=form)


@page(verb="people.edit", get=False, post=True)
def agree(request: Request, uuid: UUID) -> HttpResponse:
    """Write down a yes."""
    row = _get(request, uuid, "people.edit")
    form = ConsentForm(request.POST, delegates=_delegates(row))
    if form.is_valid():
        data = form.cleaned_data
        with submit(form):
            actions.give_consent(
                person=row,
                purpose=data["purpose"],
                wording=data["wording"],
                subject=data["subject"],
                given_by=Person.objects.get(uuid=data["given_by"]) if data["given_by"] else None,
                by=request.viewer,
                now=timezone.now(),
            )
            messages.success(request, _("记下了。什么时候都可以收回。"))
            return redirect("people:person", uuid)
    return _show(request, row, WRONG, consent_form=form)


@page(verb="people.edit", get=False, post=True)
def withdraw(request: Request, uuid: UUID) -> HttpResponse:
    """Take back a yes: to one thing, or to a purpose altogether where it was said of no thing."""
    row = _get(request, uuid, "people.edit")
    purpose, subject = request.POST.get("purpose", ""), request.POST.get("subject") or None
    actions.withdraw_consent(person=row, purpose=purpose, subject=subject, by=request.viewer, now=timezone.now())
    messages.success(request, _("已收回，从现在起不再用。"))
    return redirect("people:person", uuid)


@page(verb="people.edit", get=False, post=True)
def entrust(request: Request, uuid: UUID) -> HttpResponse:
    """Write down who acts for her."""
    viewer, row = request.viewer, _get(request, uuid, "people.edit")
    form = DelegationForm(request.POST)
    if form.is_valid():
        data = form.cleaned_data
        typed = f"{data['delegate']} {data['delegate_door']}".strip()
        with submit(form, "delegate"):
            named = queries.written(typed, viewer)[1]
            like = named or list(queries.search(typed, viewer=viewer)[: which.MOST + 1])
            delegate = which.settle(form, "delegate", like, sure=bool(named)) if like else queries.meant(typed, viewer)
            actions.delegate(
                principal=row,
                delegate=delegate,
                purposes=data["purposes"],
                starts_on=data["starts_on"],
                ends_on=data["ends_on"],
                by=viewer,
                now=timezone.now(),
            )
            messages.success(request, _("委托记下了。"))
            return redirect("people:person", uuid)
    return _show(request, row, WRONG, delegation_form=form)


@page(verb="people.edit", get=False, post=True)
def end_trust(request: Request, uuid: UUID) -> HttpResponse:
    """End a delegation today."""
    rows = Delegation.objects.select_related("principal")
    row = gate.get(rows, request.viewer, "read", uuid=uuid)
    gate.need(request.viewer, "people.edit", row.principal)
    with press(request, messages.WARNING):
        actions.end_delegation(delegation=row, by=request.viewer, now=timezone.now())
        messages.success(request, _("委托到今天为止。"))
    return redirect("people:person", row.principal.uuid)
