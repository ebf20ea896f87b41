"""Staff pages for a meeting's roll, the list of people entitled to vote (应到名单)."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.groups import queries as groups
from mulin.core.meetings import actions, queries, rules
from mulin.core.meetings.actions.eligibility import require_removable_from_roll
from mulin.core.meetings.forms.preparation import AddToRollForm, PublishNameForm
from mulin.core.meetings.models import ERASED_NAME, Capacity, Listed, Meeting
from mulin.core.meetings.queries.preparation import list_previous_meeting_roll
from mulin.core.meetings.rules.preconditions import require_meeting_not_over
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.meetings.table import build_roll_export_rows
from mulin.core.meetings.views.page_context import (
    get_managed_meeting_or_404,
    list_groups_in_meeting_area,
)
from mulin.core.meetings.views.record import build_meeting_link, build_meeting_subject
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.matching.name_lists import (
    MAX_ROLL_NAMES,
    ListedName,
    ask_about_names,
    match_name_list,
)
from mulin.core.people.matching.pieces import UNREGISTERED
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_current_community_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)
from mulin.core.workbench.action_pages import get_requested_action

TITLE = gettext_lazy("应到名单")
EDITABLE_STATES = frozenset({Meeting.State.WANTED, Meeting.State.NOTICED, Meeting.State.INQUORATE})
_MAX_SEARCH_LENGTH = 120
_ROLL_VIOLATION_CODES = {"representatives", "affected"}  # too few or the wrong people; changing the roll mends these


def _format_name_without_record(entry: ListedName) -> str:
    """Return the roll's name for somebody who is no resident, marked 不在册 if it could be taken for a resident's."""
    has_namesake = any(person.name_key == build_name_key(entry.name) for person in entry.candidates)
    return f"{entry.name} {UNREGISTERED}" if entry.is_unregistered or has_namesake else entry.label


def _collect_people_to_add_to_roll(
    form: AddToRollForm, meeting: Meeting, previous_roll: list[Listed], by: Viewer, now: datetime
) -> list[actions.NewRollLine]:
    """List everybody to add to a meeting's roll: picked, typed, in the chosen group or on the previous roll."""
    cleaned_data = form.cleaned_data
    # The form's options hold for every person added. `affected`: the agenda affects them. `named`: they agreed to be
    # named publicly. `of_age`: a worker checked that they are adults, where the year of birth leaves that open.
    line_options = {name: cleaned_data[name] for name in ("capacity", "affected", "named", "of_age")}
    people = [form.candidates[uuid] for uuid in cleaned_data.get("people", ())]
    if cleaned_data["group"]:
        memberships = groups.list_group_memberships(cleaned_data["group"], to_local_date(now), viewer=by)
        people += [membership.person for membership in memberships]

    lines = [actions.NewRollLine(person=person, **line_options) for person in people]
    day = to_local_date(meeting.starts_at or now)
    entries = match_name_list(
        cleaned_data["names"], by, within=get_current_community_path(meeting.place_path), on=day, most=MAX_ROLL_NAMES
    )
    for entry, person in ask_about_names(form, "names", entries):
        name = person.name if person else _format_name_without_record(entry)
        lines.append(actions.NewRollLine(person=person, name=name, phone=entry.phone, **line_options))

    if cleaned_data.get("last"):  # the box "use the previous roll" is ticked
        for line in previous_roll:
            has_left = line.person and line.person.left_on
            if line.name != ERASED_NAME and not has_left:
                copied_line = actions.NewRollLine(
                    capacity=line.capacity,
                    person=line.person,
                    name=line.name,
                    affected=line.affected,
                    named=line.named,
                    of_age=True,  # taken as checked, as the person was on the previous roll
                )
                lines.append(copied_line)

    return lines


def _build_roll_page_header(
    meeting: Meeting, context: Callable[[], Mapping[str, Any]], facts: str = ""
) -> ActionSubject:
    url = reverse("meetings:roll", args=[meeting.thread.number])
    subject = build_meeting_subject(meeting, context, facts=facts)
    return replace(subject, title=TITLE, url=url, parent=build_meeting_link(meeting))


def _serve_add_people_form(request: Request, meeting: Meeting, state: rules.MeetingState) -> HttpResponse:
    """Serve the form that adds people to a roll: by search, pasted, a whole group or the previous roll."""
    by = request.viewer
    now = timezone.now()
    search_text = request.GET.get("q", "")[:_MAX_SEARCH_LENGTH]
    previous_roll = list_previous_meeting_roll(meeting) if meeting.procedure else []

    def add_people(form: AddToRollForm) -> str:
        lines = _collect_people_to_add_to_roll(form, meeting, previous_roll, by, now)
        actions.add_to_meeting_roll(number=meeting.thread.number, lines=lines, by=by, now=now)
        # After a search, reopen the form for the next name.
        return f"{request.path}?do=add" if search_text else request.path

    form_class = partial(
        AddToRollForm,
        candidates=queries.search_possible_attendees(search_text, meeting, by),
        groups=list_groups_in_meeting_area(meeting).filter(memberships__isnull=False).distinct(),
        last=len(previous_roll),  # offers to reuse the previous roll, if there is one
        adults=bool(state.procedure and state.procedure.least_age),  # asks whether ages were checked
        capacities=ELIGIBLE[state.procedure.eligible] if state.procedure else (),
    )
    action = Action(
        _("新增人员"),
        add_people,
        form_class,
        note=_("公开页面只显示人数，以及本人同意公布的姓名。"),
        success=_("已加入名单。"),
        button=_("加入名单"),
        intro="meetings/roll_search.html",
    )
    subject = _build_roll_page_header(meeting, lambda: {"words": search_text}, "meetings/roll_facts.html")
    return serve_action(request, subject, action)


def _build_remove_from_roll_action(request: Request, number: str, lines: Sequence[Listed]) -> Action:
    def remove_people(_form: object) -> None:
        by = request.viewer
        now = timezone.now()
        with actions.batch_meeting_actions(number, by=by, now=now):
            for line in lines:
                actions.remove_from_meeting_roll(number=number, listed=line.uuid, by=by, now=now)

    meeting = get_managed_meeting_or_404(request, number)

    def require_removable() -> None:
        state = queries.load_meeting_state(meeting)
        require_meeting_not_over(state)
        for line in lines:
            require_removable_from_roll(state, line, timezone.now())

    return Action(
        _("移出名单"),
        remove_people,
        guard=require_removable,
        note=_("应到人数和法定人数会重新计算。"),
        success=_("已移出名单。"),
    )


def _build_publish_names_action(request: Request, number: str, lines: Sequence[Listed]) -> Action:
    def save_name_visibility(form: PublishNameForm) -> None:
        by = request.viewer
        now = timezone.now()
        with actions.batch_meeting_actions(number, by=by, now=now):
            for line in lines:
                actions.set_roll_name_public(number=number, listed=line.uuid, by=by, now=now, **form.cleaned_data)

    initial = {"named": "yes" if all(line.named for line in lines) else "no"}
    return Action(
        _("公布姓名设置"),
        save_name_visibility,
        partial(PublishNameForm, initial=initial),
        note=_("须先征得本人同意。姓名会出现在公开页面和通知上，本人可以随时撤回。"),
        button=_("保存"),
    )


def _build_roll_member_name_cell(line: Listed) -> Cell:
    if line.person is None:
        return Cell(line.name, note=_("未关联居民档案，请另行通知"))
    tags = ((_("已迁出或去世"), "warm"),) if line.person.left_on else ()
    note = _("来宾") if line.person.guest else line.person.place
    return Cell(line.name, note=note, tags=tags)


def _build_roll_columns(meeting: Meeting, viewer: Viewer) -> list[Column]:
    def build_roll_line_url(url_name: str, line: Listed) -> str:
        return reverse(url_name, args=[meeting.thread.number, line.uuid])

    def build_capacity_cell(line: Listed) -> Cell:
        tags = ((_("利害相关"), "gold"),) if line.affected else ()
        return Cell(line.get_capacity_display(), tags=tags)

    def build_publish_name_cell(line: Listed) -> Cell:
        text = _("公布") if line.named else _("不公布")
        return Cell(text, href=build_roll_line_url("meetings:publish_name", line))

    return [
        Column(_("姓名"), _build_roll_member_name_cell, sort="name"),
        Column(_("身份"), build_capacity_cell, sort="capacity"),
        Column(_("公布姓名"), build_publish_name_cell, sort="named"),
        Column(_("电话"), lambda line: build_call_cell(line.person, viewer)),
        Column(
            _("操作"),
            lambda line: Cell(_("移出名单"), href=build_roll_line_url("meetings:strike_off", line)),
            shown=meeting.state in EDITABLE_STATES,
        ),
    ]


@declare_page_access(verb="meeting.call", post=True)
def list_meeting_roll(request: Request, number: str) -> HttpResponse:
    """Show a meeting's roll of voters or representatives; `?q=` searches residents to add."""
    meeting = get_managed_meeting_or_404(request, number)
    action_name = get_requested_action(request)
    state = queries.load_meeting_state(meeting)
    is_editable = meeting.state in EDITABLE_STATES

    # The add form may be posted without an action name. It is served even if the roll is no longer editable, so that
    # the action decides, and any refusal is shown beside what was typed.
    if request.method == "POST" and action_name in {"", "add"}:
        return _serve_add_people_form(request, meeting, state)

    # `?q=` is the add form's search for residents, unless the request is for the list's export (`?save=xlsx`).
    is_exporting = "save" in request.GET
    is_searching_residents = not action_name and "q" in request.GET and not is_exporting
    if action_name == "add" or is_searching_residents:
        if not is_editable:
            return redirect("meetings:roll", number)
        return _serve_add_people_form(request, meeting, state)

    bulk_actions = {
        "name": BulkAction(_("公布姓名设置"), partial(_build_publish_names_action, request, number), icon="eye")
    }
    if is_editable:
        bulk_actions["strike"] = BulkAction(
            _("移出名单"), partial(_build_remove_from_roll_action, request, number), icon="trash-2"
        )

    capacities = {line.capacity for line in state.roll.values()}
    capacity_choices = [(code, label) for code, label in Capacity.choices if code in capacities]
    paste_link = Link(_("粘贴接龙"), reverse("meetings:paste_roll", args=[number]), "clipboard-list")
    listing = Listing(
        title=TITLE,
        subtitle=number,
        parent=build_meeting_link(meeting),
        rows=queries.list_visible_meeting_roll(meeting, request.viewer),
        columns=_build_roll_columns(meeting, request.viewer),
        filters=[
            SearchFilter(_("姓名"), ["name"], name="name"),
            ChoiceFilter("capacity", _("身份"), capacity_choices),
        ],
        key="uuid",
        bulk=bulk_actions,
        primary=Link(_("新增人员"), f"{request.path}?do=add", "plus") if is_editable else "",
        links=[paste_link] if is_editable else [],
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "person__uuid"), "address", gettext_noop("导出会议的应到名单")
            ),
            build_roll_export_rows,
        ),
        empty=_("暂无名单。也可以在安排会议时直接填写应到人数。"),
    )

    violations = queries.list_procedure_violations(state, "notice", timezone.now())
    roll_violations = [violation for violation in violations if violation.code in _ROLL_VIOLATION_CODES]
    return serve_list(request, listing, "meetings/roll.html", {"against": roll_violations})


def _serve_action_on_roll_member(
    request: Request, number: str, listed: UUID, build_action: Callable[[Request, str, list[Listed]], Action]
) -> HttpResponse:
    meeting = get_managed_meeting_or_404(request, number)
    line = queries.list_visible_meeting_roll(meeting, request.viewer).filter(uuid=listed).first()
    if line is None:  # a colleague removed the line, or the button was pressed twice
        messages.warning(request, _("名单中没有此人。"))
        return redirect("meetings:roll", number)

    action = replace(build_action(request, number, [line]), intro="meetings/roll_line.html")
    return serve_action(request, _build_roll_page_header(meeting, lambda: {"line": line}), action)


@declare_page_access(verb="meeting.call", post=True)
def confirm_roll_removal(request: Request, number: str, listed: UUID) -> HttpResponse:
    """Show and handle the form that removes a person from a meeting's roll."""
    return _serve_action_on_roll_member(request, number, listed, _build_remove_from_roll_action)


@declare_page_access(verb="meeting.call", post=True)
def edit_roll_name_visibility(request: Request, number: str, listed: UUID) -> HttpResponse:
    """Show and handle the form that sets whether a name on a meeting's roll is public."""
    return _serve_action_on_roll_member(request, number, listed, _build_publish_names_action)
