"""The page of the one form (补记), for a new event and for a stored one."""

from __future__ import annotations

import re
from functools import partial
from typing import Any

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.people.forms.person_field import require_typed_names_present
from mulin.core.places.queries import find_latest_successor
from mulin.core.records.idempotency import is_form_token_used
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import render_action
from mulin.core.worklog import actions, queries
from mulin.core.worklog.files import hold_uploads
from mulin.core.worklog.forms import WriteupForm
from mulin.core.worklog.sources import PHOTO, SHEET, Event

TITLE = gettext_lazy("工作台账")
LIST_MEMBERS = "list_members"


def _read_token(request: Request) -> str:
    token = request.POST.get("key", "")
    return token if re.fullmatch(r"[\w-]{1,80}", token) else ""


def hold_posted_uploads(request: Request) -> None:
    """Store a posted form's photos and sheets under its token, and warn of those that cannot be used."""
    token = _read_token(request)
    if not token:
        return

    uploads = {role: request.FILES.getlist(role) for role in (PHOTO, SHEET)}
    for problem in hold_uploads(uploads, token, request.viewer, timezone.now()):
        messages.warning(request, problem)


def _report_unmatched_names(request: Request, form: WriteupForm) -> None:
    names = [entry.label for entry, person in form.pasted_people if person is None]
    if names:
        messages.info(request, _("以下人员无居民档案，仅记录姓名：%(names)s") % {"names": _("、").join(names)})


@transaction.atomic
def _save_writeup_form(request: Request, form: WriteupForm) -> str:
    """Save the valid form and return the event's address, unless the same event seems to be recorded already."""
    viewer = request.viewer
    cleaned_data = form.cleaned_data
    facts = form.build_facts()

    # With `is_new`, the user has answered that this is none of the similar events.
    may_be_duplicate = form.event is None and not cleaned_data["is_new"]
    if may_be_duplicate and not is_form_token_used(cleaned_data["key"]):
        form.duplicates = queries.list_likely_duplicates(facts, viewer)
        require(not form.duplicates, _("已有相似记录，请先确认是否为同一场。"))

    roll_path = find_latest_successor(facts.place).path  # the roll has followed any merger
    is_new_day = "day" in form.changed_data
    require_typed_names_present(form, viewer, within=roll_path, on=cleaned_data["day"], is_new_day=is_new_day)

    event_key = actions.write_up_event(
        facts=facts,
        content=form.build_content(),
        event_key=form.event.key if form.event else "",
        based_on=cleaned_data["based_on"],
        key=cleaned_data["key"],
        by=viewer,
        now=timezone.now(),
    )
    _report_unmatched_names(request, form)
    if form.event and facts.outcome and not (form.event.is_held or facts.headcount):
        return form.event.own_url  # where the roll call is still asked for

    number, order = event_key.split("/")
    if form.event and form.event.key != event_key:
        messages.info(request, _("该记录的编号已改为 %(number)s。") % {"number": number})
    return reverse("worklog:event", args=[number, order])


def serve_writeup_form(request: Request, subject: ActionSubject, *, name: str = "", **form_kwargs: Any) -> HttpResponse:
    """Show or save the form; its button for listing a group's members only shows it again."""
    event: Event | None = form_kwargs.get("event")
    if event and LIST_MEMBERS not in request.POST and is_form_token_used(_read_token(request)):
        # Checked again, the form would take its own first sending for a colleague's change.
        messages.info(request, _("该表单已保存过，未重复保存。如需修改，请点击“编辑”。"))
        return redirect(event.url)

    build_form = partial(WriteupForm, viewer=request.viewer, today=timezone.localdate(), **form_kwargs)
    label = _("编辑") if event and event.is_held else _("补记")
    action = Action(
        label,
        partial(_save_writeup_form, request),
        build_form,
        button=_("保存记录"),
        fields="worklog/writeup_fields.html",
        edits=event is not None,
    )
    hold_posted_uploads(request)

    if LIST_MEMBERS not in request.POST:
        return serve_action(request, subject, action, name)

    form = build_form(request.POST)
    form.errors.clear()  # the user has not asked to save yet
    if request.headers.get("HX-Request") == "true":
        return render(request, "worklog/attendee_choices.html", {"form": form})
    return render_action(request, subject, action, name, form)


@declare_page_access(verb=queries.PERMISSION, post=True)
def add_writeup(request: Request) -> HttpResponse:
    """Write up an event that was not planned in Mulin; `category`, `group` or `like` in the query fill the form."""
    copied_key = request.GET.get("like", "").replace("\x00", "")
    copied_event = queries.get_event_or_404(copied_key, request.viewer) if copied_key else None
    initial = {name: request.GET[name] for name in ("category", "group") if name in request.GET}

    subject = ActionSubject(title=TITLE, url=reverse("worklog:list"))
    return serve_writeup_form(request, subject, copied=copied_event, initial=initial)
