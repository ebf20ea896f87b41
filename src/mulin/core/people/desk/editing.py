"""The staff page that edits a resident."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db import transaction
from django.db.models import Q
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core.dates import to_local_date
from mulin.core.forms.concurrent_edits import SNAPSHOT
from mulin.core.gate import Viewer
from mulin.core.people import actions, journal
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.personal_details import (
    Disagreement,
    compute_personal_details_version,
    update_personal_details,
)
from mulin.core.people.actions.registration import EDITED
from mulin.core.people.desk.identity_numbers import save_typed_number
from mulin.core.people.desk.journal import report_overtaken_edit
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.facts import list_detail_columns, list_detail_facts
from mulin.core.people.forms.move_questions import (
    Destination,
    ask_about_destination,
    report_open_reviews,
    resolve_typed_address,
)
from mulin.core.people.forms.record import EditPersonForm
from mulin.core.people.forms.tag_fields import load_running_marks, save_changed_tags
from mulin.core.people.models import SENSITIVE, Edit, IdentityNumber, Person
from mulin.core.people.queries.mark_kinds import list_mark_kinds_for_places
from mulin.core.people.queries.personal_details import may_see_detail, read_recorded_details
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read, may_see_sensitive_data
from mulin.core.places.models import Kind, Place
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import (
    find_community_of_path,
    get_community_path,
    list_permitted_communities,
)
from mulin.core.refusals import Changed
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

_PURPOSE = gettext_noop("更正居民档案")


def build_initial_address(place: Place) -> dict[str, object]:
    """Return a place as the initial values of a form's `community` and `door`."""
    door = place.title if place.kind == Kind.DOOR else ""
    return {"community": find_community_of_path(place.path), "door": door}


def _compute_record_version(person: Person) -> str:
    return compute_row_fingerprint(person, *EDITED, *list_detail_columns())


def _require_unchanged_record(person: Person, based_on: str) -> None:
    """Refuse an outdated version of a locked record; older forms send that of their part of the record."""
    current = Person.objects.filter(pk=person.pk).first()
    if current is None:
        raise Changed(_("该档案已合并或删除，请刷新页面。"))

    part_versions = (actions.compute_person_version(current), compute_personal_details_version(current))
    if based_on not in {"", _compute_record_version(current), *part_versions}:
        raise Changed(_("该档案已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))


def _ask_about_move(form: EditPersonForm, place: Place) -> Destination | None:
    """Return the answers about the household at a new door, or None if there is nothing to ask."""
    person = form.person
    # Only the page sends `SNAPSHOT`. A program could not answer a question, so its resident joins the door's household.
    if place == person.place or SNAPSHOT not in form.data or person.left_on:
        return None

    question_name = f"relation-{person.uuid}"
    if "relation" in form.changed_data:
        form.data.setdefault(question_name, form.cleaned_data["relation"])  # type: ignore[attr-defined]
    try:
        return ask_about_destination(form, [person], place)
    finally:
        if question_name in form.fields:  # it takes the place of the form's own field
            form.fields["relation"].widget = forms.HiddenInput()


def _save_details(form: EditPersonForm, viewer: Viewer, now: datetime) -> None:
    """Store the changed details, except the relation, which must wait for a move."""
    data = form.cleaned_data
    values = {name: data[name] for name in form.detail_names if name in form.changed_data and name != "relation"}
    if "birth_year" in form.changed_data:
        values["birth_date"] = data["birth_date"]
    if not values:
        return

    ignores_stored_number = any(data.get(name) for name in ("despite_number", "number", "no_number"))
    try:
        update_personal_details(
            person=form.person, values=values, despite_number=ignores_stored_number, by=viewer, now=now
        )
    except Disagreement:
        form.fields["despite_number"].widget = forms.CheckboxInput()
        raise


def _save_name_and_home(
    form: EditPersonForm, place: Place, destination: Destination | None, viewer: Viewer, now: datetime
) -> None:
    data = form.cleaned_data
    person = form.person
    if {"name", "birth_year", "phone", "no_phone", "community", "door"} & set(form.changed_data):
        new_phone = data["phone"] or None  # None keeps the stored number
        person = actions.update_person(
            person=person,
            name=data["name"],
            phone="" if data.get("no_phone") else new_phone,
            birth_year=data["birth_year"],
            place=None if destination else place,
            by=viewer,
            now=now,
        )

    if destination:
        household, relations = destination
        move_household_members(people=[person], to=place, joins=household, relations=relations, by=viewer, now=now)

    is_relation_answered = destination and destination.relations
    if "relation" in form.changed_data and not is_relation_answered:
        update_personal_details(person=person, values={"relation": data["relation"]}, by=viewer, now=now)


def _save_record(request: Request, form: EditPersonForm) -> None:
    """Store what the user changed, all of it or nothing."""
    viewer = request.viewer
    now = timezone.now()
    data = form.cleaned_data
    person = form.person

    has_new_address = {"community", "door"} & set(form.changed_data)
    place = resolve_typed_address(form, viewer, on=data["on"]) if has_new_address else person.place
    destination = _ask_about_move(form, place)

    with transaction.atomic():
        with journal.record_edit(Edit.Source.FORM, [person], by=viewer, now=now, on=data["on"]) as edit:
            _require_unchanged_record(person, data["based_on"])
            save_changed_tags(form.tags, person, data["on"], viewer, now)
            if "kind" in data:
                tag = {name: data[name] for name in ("kind", "value", "starts_on", "ends_on")}
                add_resident_mark(person=person, by=viewer, now=now, **tag)
            _save_details(form, viewer, now)
            _save_name_and_home(form, place, destination, viewer, now)
            number_report = "" if form.has_stored_number else save_typed_number(form, person, viewer, now)

        # A replaced number cannot be brought back. As an act of its own, it leaves the rest undoable.
        if form.has_stored_number:
            number_report = save_typed_number(form, person, viewer, now)

    messages.success(request, " ".join(filter(None, (_("已保存。"), number_report))))
    if edit.is_overtaken:
        report_overtaken_edit(request)
    if place != person.place:
        report_open_reviews(request, [person.household_id, Person.objects.get(pk=person.pk).household_id])


def _read_sensitive_options(person: Person, viewer: Viewer, now: datetime) -> dict[str, Any]:
    """Return the form's arguments about tags and the identity number, and log the look at any tags."""
    if not may_see_sensitive_data(viewer, person):
        return {"kinds": [], "marks": {}, "stored_number": None}

    marks = load_running_marks(person, to_local_date(now))
    if marks:
        authorize_sensitive_read([person], field="marks", purpose=_PURPOSE, viewer=viewer, now=now)
    return {
        "kinds": list_mark_kinds_for_places([person.place_path]),
        "marks": marks,
        "stored_number": IdentityNumber.objects.filter(person=person).only("uuid").first(),
    }


def _serve_record_form(request: Request, person: Person, unfolded: str) -> HttpResponse:
    viewer = request.viewer
    now = timezone.now()
    recorded_details = read_recorded_details([person], viewer=viewer, purpose=_PURPOSE, now=now)
    initial = {
        **{fact.column: getattr(person, fact.column) for fact in recorded_details},
        **build_initial_address(person.place),
        "name": person.name,
        "birth_year": str(person.birth_date or person.birth_year or ""),
        "no_number": unfolded == "number" and get_requested_action(request) == "remove",
        "based_on": _compute_record_version(person),
    }

    # A former resident's own community may have been merged away since.
    is_permitted = Q(pk__in=list_permitted_communities(viewer, "people.edit"))
    communities = Place.objects.filter(is_permitted | Q(path=get_community_path(person.place_path)))
    form = partial(
        EditPersonForm,
        person=person,
        communities=communities.order_by("kind", "path"),
        details=[fact for fact in list_detail_facts() if may_see_detail(fact, person, viewer)],
        unfolded=[unfolded],
        initial=initial,
        **_read_sensitive_options(person, viewer, now),
    )
    action = Action(
        _("编辑档案"),
        partial(_save_record, request),
        form,
        note=_("档案不公开。此处仅修改本人的门牌；整户搬迁请在门牌页面办理。"),
        button=_("保存"),
        success="",
        fields="people/record_fields.html",
        edits=True,
    )
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb="people.edit", post=True)
@never_cache
def edit_resident(request: Request, uuid: UUID, unfolded: str = "") -> HttpResponse:
    """Edit all of a resident's record that the viewer may see; `unfolded` names a field whose fold is open."""
    return _serve_record_form(request, get_person_or_404(request.viewer, uuid, "people.edit"), unfolded)


@declare_page_access(verb=SENSITIVE, post=True)
@never_cache
def edit_sensitive_facts(request: Request, uuid: UUID, unfolded: str) -> HttpResponse:
    """Open the same form at the identity number or at the tags."""
    person = get_person_or_404(request.viewer, uuid, "people.edit")
    require_permission_at(request.viewer, SENSITIVE, person.place_path)
    return _serve_record_form(request, person, unfolded)
