"""A resident's record page: details, history, household, and the call button (拨打)."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime
from typing import Any
from uuid import UUID, uuid4

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import entry_text, history, profile, queries
from mulin.core.people.access_log import deduplicate_access_log, log_person_access
from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES
from mulin.core.people.actions.registration import compute_person_version
from mulin.core.people.changes.contacts import CONTACT_PERMISSION
from mulin.core.people.desk.call_button import may_call_person, reveal_phone
from mulin.core.people.desk.cells import build_last_visit_cell, describe_age, get_home_url
from mulin.core.people.desk.details_section import build_personal_details_context
from mulin.core.people.forms import disambiguation
from mulin.core.people.guests import list_resident_namesakes
from mulin.core.people.history import Topic
from mulin.core.people.models import Consent, Delegation, Merge, Person, Purpose
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.note_parts import build_note_url
from mulin.core.people.queries.absences import describe_absences
from mulin.core.people.rules import consent
from mulin.core.people.rules.phone import mask_phone
from mulin.core.places.models import Place
from mulin.core.places.queries import format_full_address
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import ActionSubject, Cell, Link, Record, render_record

ROWS = 20  # lines of one page of the timeline
MAX_TIMELINE_PAGES = 50


def get_person_or_404(viewer: Viewer, uuid: UUID | None, verb: str = "read", *, guests: bool = False) -> Person:
    """Return a resident (with `guests`, also a guest) for whom the viewer has this permission, or raise 404."""
    people = Person.with_guests if guests else Person.objects
    person = gate.get_visible_or_404(people.select_related("place__parent", "household"), viewer, "read", uuid=uuid)
    gate.require_permission(viewer, verb, person)
    return person


def build_person_action_page_header(person: Person, **context: object) -> ActionSubject:
    """Build the header and sidebar (`ActionSubject`) of an action page about a person."""
    parent = Link(_("来宾"), reverse("people:guests")) if person.guest else Link(_("居民档案"), reverse("people:list"))

    return ActionSubject(
        title=person.name,
        url=reverse("people:person", args=[person.uuid]),
        parent=parent,
        facts="people/guest_facts.html" if person.guest else "people/person_facts.html",
        context=lambda: {
            "person": person,
            "address": format_full_address(person.place),
            "masked_phone": mask_phone(person.phone),
            **context,
        },
    )


def list_person_merges(person: Person) -> list[dict[str, Any]]:
    """Return the merges into a record with their time and author; the last one can be undone.

    If A was merged into B and then B into C, both A and B have `merged_into` C, so C lists both merges. But the first
    merge still has B as `kept`, and only a merge that kept this very record can be undone from it.
    """
    merges = list(Merge.objects.filter(other__merged_into=person).select_related("other__place").order_by("-pk"))
    names = entry_text.get_actor_names(merge.made_by for merge in merges)
    last_merge = next((merge for merge in merges if merge.kept_id == person.pk), None)
    return [{"row": merge, "by": names.get(merge.made_by, ""), "last": merge is last_merge} for merge in merges]


def _list_death_links(person: Person, group: str = "") -> list[Link]:
    death_url = reverse("people:left", args=[person.uuid])
    if not person.died:
        return [Link(_("去世登记"), death_url, "calendar-days", group)]

    undo_url = reverse("people:back", args=[person.uuid], query={"do": "mistake"})
    return [
        Link(_("更正去世日期"), death_url, "calendar-days", group),
        Link(_("撤销去世登记"), undo_url, "undo-2", group),
    ]


def _build_taking_part_link(person: Person, group: str) -> Link:
    if person.takes_part_after_move:
        url = reverse("people:withdraw", args=[person.uuid], query={"purpose": Purpose.TAKING_PART})
        return Link(_("不再继续参加"), url, "x", group)

    url = reverse("people:back", args=[person.uuid], query={"do": "take_part"})
    return Link(_("迁出后继续参加"), url, "handshake", group)


def _list_record_action_links(person: Person) -> list[Link]:
    record_group = _("档案")
    rights_group = _("授权与权利")

    def build_action_link(
        label: str, name: str, icon: str, group: str, query: str = "", *, frequent: bool = False
    ) -> Link:
        return Link(label, reverse(f"people:{name}", args=[person.uuid]) + query, icon, group, frequent)

    if person.died:
        move_links = _list_death_links(person, record_group)
    elif person.left_on:
        move_links = [
            build_action_link(_("更正迁出或去世日期"), "left", "calendar-days", record_group),
            build_action_link(_("迁回登记"), "back", "door-open", record_group, frequent=True),
            _build_taking_part_link(person, record_group),
            build_action_link(_("撤销迁出或去世登记"), "back", "undo-2", record_group, query="?do=mistake"),
        ]
    else:
        move_links = [build_action_link(_("迁出或去世登记"), "left", "door-open", record_group, frequent=True)]
        if person.household:
            query = {"at": str(person.place.uuid), "household": str(person.household.uuid)}
            move_links.append(Link(_("新增家庭成员"), reverse("people:add", query=query), "plus", record_group))
            birth_url = reverse("people:add", query={**query, "arrival": "born"})
            move_links.append(Link(_("登记新生儿"), birth_url, "plus", record_group))

    return [
        build_action_link(_("编辑档案"), "edit", "pencil-line", record_group, frequent=True),
        build_action_link(_("合并重复档案"), "same", "merge", record_group),
        *move_links,
        build_action_link(_("登记授权同意"), "agree", "shield-check", rights_group),
        build_action_link(_("登记委托代办"), "entrust", "handshake", rights_group),
    ]


def _build_timeline(request: Request, person: Person) -> dict[str, Any]:
    page = 1
    page_text = request.GET.get("page", "")
    if page_text.isdecimal() and len(page_text) < 4:
        page = min(max(int(page_text), 1), MAX_TIMELINE_PAGES)

    topic = request.GET.get("topic", "")
    if topic not in Topic.values:
        topic = ""

    start = (page - 1) * ROWS
    end = start + ROWS
    # One event more than the page needs shows whether there is an earlier page.
    events = history.list_person_history(person, request.viewer, end + 1, topic)
    page_events = events[start:end]
    has_earlier_page = len(events) > end and page < MAX_TIMELINE_PAGES

    return {
        "timeline": page_events,
        "topic": topic,
        "topics": [("", _("全部")), *Topic.choices],
        "earlier": page + 1 if has_earlier_page else None,
        "later": page - 1,
        "has_slips": any(event.slip for event in page_events),
        "key": uuid4().hex,
    }


def _list_delegations(person: Person, viewer: Viewer, today: date) -> list[tuple[Delegation, list[Any], bool]]:
    """Return a person's delegations, newest first, each with its purposes' labels and whether it has ended."""
    purpose_labels = dict(DELEGABLE_PURPOSES)
    delegations = gate.filter_visible(Delegation.objects.filter(principal=person), viewer, "read")

    entries: list[tuple[Delegation, list[Any], bool]] = []
    for delegation in delegations.select_related("delegate").order_by("-pk"):
        purposes = [purpose_labels[code] for code in delegation.purposes.split(",") if code in purpose_labels]
        # A delegate's departure gives their delegations an `ends_on`, but that day may not have passed yet.
        has_ended = False
        if delegation.ends_on:
            has_ended = delegation.ends_on < today or delegation.delegate.left_on is not None
        entries.append((delegation, purposes, has_ended))
    return entries


def _list_visit_and_case_summaries(person: Person, viewer: Viewer, now: datetime) -> list[tuple[Any, Cell]]:
    glances = []
    if absence := describe_absences([person], viewer, now).get(person.pk):
        glances.append((_("不在家"), Cell(absence, href=reverse("people:away", args=[person.uuid]))))

    if profile.may_see_visits(viewer, person.place_path):
        visited_at = profile.find_last_visits([person], viewer, now).get(person.pk)
        glances.append((_("上次走访"), build_last_visit_cell(visited_at, to_local_date(now))))

    if matters := profile.find_open_cases([person], viewer).get(person.pk):
        if len(matters) == 1:
            url = matters[0].url
        else:
            url = reverse("people:person", args=[person.uuid], query={"topic": "requests"})
        glances.append((_("在办诉求"), Cell(_("共 %(n)s 件") % {"n": len(matters)}, href=url)))
    return glances


def _list_owned_doors(person: Person, viewer: Viewer) -> list[Place]:
    dwellings = gate.filter_visible(Dwelling.objects.filter(owner=person), viewer, "list")
    return [dwelling.door for dwelling in dwellings.select_related("door").order_by("pk")]


def _describe_resident_namesakes(guest: Person, viewer: Viewer) -> list[tuple[Person, object]]:
    namesakes = gate.filter_visible(list_resident_namesakes(guest), viewer, "search").select_related("place")
    return [
        (namesake, disambiguation.describe_person_among_namesakes(queries.build_namesake_details(namesake)))
        for namesake in namesakes
    ]


def _build_record(person: Person, context: dict[str, Any], *, template: str, dated: Person | None = None) -> Record:
    """Build a person's detail page. A `Record` is an `ActionSubject` with a template, so it takes the same fields.

    `dated` is the row whose recorded dates can be corrected on the page, and whose corrections the page shows.
    """
    header = build_person_action_page_header(person, **context)
    return Record(**vars(header), template=template, dated=dated)


def _render_guest_record(request: Request, guest: Person, call: dict[str, str]) -> HttpResponse:
    viewer = request.viewer
    log_person_access(
        [guest.uuid], field="dealings", purpose=gettext_noop("查看居民档案"), viewer=viewer, now=timezone.now()
    )

    may_edit = gate.has_permission(viewer, "people.edit", guest)
    rights_url = reverse("access:rights", args=[guest.uuid])
    namesakes = _describe_resident_namesakes(guest, viewer) if may_edit else []
    sections = profile.build_resident_profile(guest, viewer, timezone.now())
    context = {
        **sections.context,
        "folds": sections.folds,
        **_build_timeline(request, guest),
        "namesakes": namesakes,
        "merges": list_person_merges(guest),
        "may_edit": may_edit,
        "may_call": may_call_person(viewer, guest),
        "owned_doors": _list_owned_doors(guest, viewer),
        "call": call,
    }

    links = [
        Link(_("编辑档案"), reverse("people:edit_guest", args=[guest.uuid]), "pencil-line"),
        Link(_("合并到居民档案"), reverse("people:same", args=[guest.uuid]), "merge"),
        Link(_("通知方式"), reverse("notifications:hers", args=[guest.uuid]), "bell"),
        Link(_("申请资料副本"), f"{rights_url}?kind=copy", "shield-check"),
        Link(_("申请删除资料"), f"{rights_url}?kind=erasure", "shield-check"),
        *_list_death_links(guest),
    ]
    record = _build_record(guest, context, template="people/guest.html", dated=guest if guest.left_on else None)
    return render_record(request, record, links=[*links, *sections.links] if may_edit else sections.links)


def _describe_household_member(person: Person, today: date) -> str:
    return " · ".join(filter(None, (person.get_relation_display(), describe_age(person, today))))


def _build_consent_context(person: Person, viewer: Viewer, today: date) -> dict[str, Any]:
    """Return the template context for what a person has consented to and who may act for them."""
    consents = gate.filter_visible(Consent.objects.filter(person=person), viewer, "read").select_related("given_by")
    newest_first = sorted(consents, key=lambda given: given.pk, reverse=True)
    held_consents = [given for given in newest_first if given.withdrawn_at is None]
    withdrawn_consents = [given for given in newest_first if given.withdrawn_at is not None]

    delegations = _list_delegations(person, viewer, today)
    proxy_names = [delegation.delegate.name for delegation, _purposes, has_ended in delegations if not has_ended]
    return {
        "consents": held_consents + withdrawn_consents,
        "consents_held": len(held_consents),
        "delegations": delegations,
        "proxies": list(dict.fromkeys(proxy_names)),
        "child": consent.may_be_under_14(person.birth_year, today, person.birth_date),
    }


@deduplicate_access_log()
def render_person_record(request: Request, person: Person, identity_number: str = "", **call: str) -> HttpResponse:
    """Render a person's record and log the access, optionally with a revealed identity or phone number.

    Only `reveal_phone_number` passes further keywords, which the template gets as `call`: the phone `number`, the
    URL that follows the note (`after_note`), and the URL to go `back` to.
    """
    if person.guest:
        return _render_guest_record(request, person, call)

    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)
    may_edit = gate.has_permission(viewer, "people.edit", person)
    log_person_access([person.uuid], field="dealings", purpose=gettext_noop("查看居民档案"), viewer=viewer, now=now)

    # `sections` is what the apps show about the resident, with their own context and links.
    sections = profile.build_resident_profile(person, viewer, now)
    merges = list_person_merges(person)
    consent_context = _build_consent_context(person, viewer, today)
    housemates = [member for member in queries.list_household_members(person, viewer=viewer) if member.pk != person.pk]
    details_context = build_personal_details_context(person, viewer, now)

    context = {
        **sections.context,
        **details_context,
        "identity_number": identity_number,
        **_build_timeline(request, person),
        "profile": replace(sections, glances=[*_list_visit_and_case_summaries(person, viewer, now), *sections.glances]),
        "age": describe_age(person, today),
        "home_url": get_home_url(person.place) if viewer.can("people.read", person.place_path) else "",
        "household": [(member, _describe_household_member(member, today)) for member in housemates],
        **consent_context,
        "merges": merges,
        "second_homes": [format_full_address(merge["row"].other.place) for merge in merges if merge["row"].two_homes],
        "may_edit": may_edit,
        "version": compute_person_version(person) if may_edit else "",
        "may_call": may_call_person(viewer, person),
        "refuses_calls": person.has_refused_calls(now=now),
        "owned_doors": _list_owned_doors(person, viewer),
        "call": call,
    }

    record = _build_record(person, context, template="people/person.html", dated=person)
    links = _list_record_action_links(person) if may_edit else []
    if viewer.can(CONTACT_PERMISSION, person.place_path):
        links.append(Link(_("补记电话"), build_note_url(person, how="call"), "phone", _("档案")))
        if person.left_on is None:
            away_url = reverse("people:away", args=[person.uuid])
            links.append(Link(_("登记外出或住院"), away_url, "calendar-days", _("档案")))
    return render_record(request, record, links=[*links, *sections.links])


@declare_page_access(verb="people.read")
@never_cache
def show_person(request: Request, uuid: UUID) -> HttpResponse:
    """Show a person's record and log the access; a merged record redirects to the one that was kept."""
    kept_uuid = Person.records.filter(uuid=uuid).values_list("merged_into__uuid", flat=True).first()
    if kept_uuid is not None:
        return redirect("people:person", kept_uuid)
    return render_person_record(request, get_person_or_404(request.viewer, uuid, guests=True))


@declare_page_access(verb="people.edit", get=False, post=True)
def reveal_phone_number(request: Request, uuid: UUID) -> HttpResponse:
    """Show a person's record with the phone number as a dial link, and a link back to the previous page.

    The posted `back` is that page's URL, and `kind` is the code of a telephone column, such as a relative's number.
    """
    person = get_person_or_404(request.viewer, uuid, guests=True)
    back = request.POST.get("back", "")
    if not may_call_person(request.viewer, person):
        raise Http404

    url = reverse("people:person", args=[uuid])
    is_elsewhere = back.startswith("/") and url_has_allowed_host_and_scheme(back, None) and not back.startswith(url)
    # The previous page may be another record with a revealed phone or identity number. Those URLs, which end in
    # "call/" and "number/show/", accept only POST, so the link leads to that record's own URL instead.
    back_url = back.removesuffix("call/").removesuffix("number/show/") if is_elsewhere else ""

    phone_column = request.POST.get("kind", "")  # "" for the resident's own number
    # A call to another number does not tell whether she answered, so it opens no note.
    note_back = "" if phone_column else back_url or url
    with refusal_as_message(request, messages.WARNING):
        number = reveal_phone(person, request.viewer, timezone.now(), phone_column)
        return render_person_record(request, person, number=number, after_note=note_back, back=back_url)
    return redirect(url)
