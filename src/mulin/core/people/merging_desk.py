"""The desk's pages for records of one person: found, compared, merged, and taken apart again."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people import actions, entry_text, merging, queries
from mulin.core.people.actions.merging import CHOSEN, HOME
from mulin.core.people.doubles import doubles
from mulin.core.people.models import Merge, Person
from mulin.core.people.phone import digits, mask
from mulin.core.places.models import Kind
from mulin.core.places.queries import communities, community_path, full_address
from mulin.core.refusals import attempt
from mulin.core.submit import press, status
from mulin.core.typed import as_uuid

FOUND = 20
SHORTEST = 7  # digits of a telephone number
OTHER, BOTH = "other", "both"


def _editable(viewer: Viewer, uuid: Any) -> Person:
    person = gate.get(Person.objects.select_related("place"), viewer, "read", uuid=uuid)
    gate.need(viewer, "people.edit", person)
    return person


@page(verb="people.edit")
def alike(request: Request) -> HttpResponse:
    """Records that are probably one person, each pair to be compared or called different."""
    homes = _homes()
    rows = [(_told(one, homes), _told(other, homes)) for one, other in doubles(request.viewer)]
    return render(request, "people/doubles.html", {"rows": rows})


@page(verb="people.edit", get=False, post=True)
def different(request: Request, uuid: UUID) -> HttpResponse:
    """Two people, not one: they are not shown again."""
    one, other = _editable(request.viewer, uuid), _editable(request.viewer, as_uuid(request.POST.get(OTHER, "")))
    with press(request, messages.WARNING):
        actions.say_different(one=one, other=other, by=request.viewer, now=timezone.now())
        messages.success(request, _("记下了，这是两个人，以后不再问。"))
    return redirect("people:doubles")


@page(verb="people.edit", post=True)
def same(request: Request, uuid: UUID) -> HttpResponse:
    """Find the second record of somebody, compare the two, and merge them with one press."""
    viewer, person = request.viewer, _editable(request.viewer, uuid)
    asked = request.POST if request.method == "POST" else request.GET
    chosen, words = as_uuid(asked.get(OTHER, "")), request.GET.get("q", "")[:120]
    if chosen is None:
        context = {"person": person, "words": words, "found": _found(person, words, viewer)}
        return render(request, "people/same.html", context)
    other = _editable(viewer, chosen)
    with attempt() as tried:
        if request.method == "POST":
            taken = [name for name in CHOSEN if request.POST.get(name) == OTHER]
            two = request.POST.get(HOME) == BOTH
            actions.merge_people(keep=person, other=other, taken=taken, two_homes=two, by=viewer, now=timezone.now())
            messages.success(request, _("并成一份了。并错了，可以在这一页下面分开。"))
            return redirect("people:person", person.uuid)
    context = {
        "person": person,
        "other": other,
        "refused": tried.why,
        "facts": _facts(person, other, asked),
        "figures": _figures(person, other),
    }
    return render(request, "people/merge.html", context, status=status(request))


def _found(person: Person, words: str, viewer: Viewer) -> list[dict[str, Any]]:
    """Who is meant by the name, door, card or telephone that was typed; with nothing typed, those of her name."""
    mine, homes = Person.objects.filter(viewer.scope("people.edit")).exclude(pk=person.pk), _homes()
    number = digits(words)
    called = mine.filter(phone__in={words.strip(), number}) if len(number) >= SHORTEST else mine.none()
    rows = queries.search(words or person.name, viewer=viewer, gone=True)
    found = called.select_related("place") or rows.filter(viewer.scope("people.edit")).exclude(pk=person.pk)
    return [_told(row, homes) for row in found[:FOUND]]


def _homes() -> dict[str, str]:
    return {place.path: place.title for place in communities()}


def _told(person: Person, homes: dict[str, str]) -> dict[str, Any]:
    home = homes.get(community_path(person.place_path), "")
    door = person.place.title if person.place.kind == Kind.DOOR else ""
    return {"person": person, "door": f"{home} {door}".strip(), "phone": mask(person.phone)}


def _facts(person: Person, other: Person, asked: Any) -> list[dict[str, Any]]:
    """What the two say of her, and which of it is kept unless the worker says otherwise."""
    came_back = person.left_on is not None and other.left_on is None
    titles = {"name": _("姓名"), HOME: _("住址"), "phone": _("电话"), "birth_year": _("出生年份")}
    rows = []
    for name, title in titles.items():
        own, theirs = (_fact(row, name) for row in (person, other))
        taken = asked[name] == OTHER if name in asked else bool(theirs and (not own or (name == HOME and came_back)))
        differ = _compared(person, name) != _compared(other, name) or own != theirs
        choose = differ and bool(own and theirs)
        two = choose and name == HOME and person.left_on is None and other.left_on is None
        both = {"offered": two, "taken": two and asked.get(name) == BOTH}
        rows.append(
            {"name": name, "title": title, "own": own, "theirs": theirs, "choose": choose, "taken": taken, "both": both}
        )
    return rows


def _compared(person: Person, name: str) -> Any:
    return digits(person.phone) if name == "phone" else getattr(person, CHOSEN[name][0])


def _fact(person: Person, name: str) -> str:
    if name == HOME:
        home = full_address(person.place)
        return _("%(home)s（已经搬走）") % {"home": home} if person.left_on else home
    return mask(person.phone) if name == "phone" else str(getattr(person, name) or "")


def _figures(person: Person, other: Person) -> list[tuple[Any, Any, Any]]:
    own, theirs = ({str(one.title): one.value for one in merging.figures(row)} for row in (person, other))
    rows = [(title, own.get(title, 0), theirs.get(title, 0)) for title in own | theirs]
    return [row for row in rows if row[1] or row[2]]


def merges(person: Person) -> list[dict[str, Any]]:
    """What was merged into somebody's record, when and by whom; the last one can be taken apart."""
    rows = list(Merge.objects.filter(other__merged_into=person).select_related("other__place").order_by("-pk"))
    told = entry_text.names(row.made_by for row in rows)
    last = next((row for row in rows if row.kept_id == person.pk), None)
    return [{"row": row, "by": told.get(row.made_by, ""), "last": row is last} for row in rows]


@page(verb="people.edit", get=False, post=True)
def apart(request: Request, uuid: UUID) -> HttpResponse:
    """Undo the last merge of somebody's record, or only write down that she has left her second home."""
    person, chosen = _editable(request.viewer, uuid), as_uuid(request.POST.get(OTHER, ""))
    merge = Merge.objects.filter(other__uuid=chosen, other__merged_into=person).first() if chosen else None
    if merge is None:
        messages.warning(request, _("这两份登记已经分开了。"))
        return redirect("people:person", uuid)
    if "left" in request.POST:
        actions.leave_second_home(merge=merge, by=request.viewer, now=timezone.now())
        messages.success(request, _("记下了，那边不再住了。"))
        return redirect("people:person", uuid)
    with press(request, messages.WARNING):
        other = actions.take_apart(merge=merge, by=request.viewer, now=timezone.now())
        messages.success(request, _("分开了。并起来以后新添的，留在%(name)s这份登记里。") % {"name": person.name})
        return redirect("people:person", other.uuid)
    return redirect("people:person", uuid)
