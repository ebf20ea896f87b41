"""The staff list of help between neighbours, with a tab for each step, and the page that arranges new help."""

from __future__ import annotations

from collections import Counter, defaultdict
from functools import partial
from typing import Any

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext

from mulin.apps.timebank.actions import claims, helping
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.desk.hours_sheet import build_hours_sheet_action
from mulin.apps.timebank.desk.labels import HELP_STATES, build_help_state_cell, build_timebank_link, with_staff_labels
from mulin.apps.timebank.desk.past_help import build_past_help_action
from mulin.apps.timebank.forms.helps import HelpTimesForm, PlanHelpForm, RejectHelpForm
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.queries import helps
from mulin.apps.timebank.queries.cards import select_cards_to_close
from mulin.apps.timebank.queries.rules import find_rules_end_date
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.apps.timebank.table import export_help_rows
from mulin.core import gate
from mulin.core.access.participants import resolve_participant_field
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_action,
    serve_list,
)

State = Help.State
EVERYTHING = "all"


def format_helper_and_recipient(help_session: Help) -> str:
    """Return "helper → recipient" for a session of help, with a placeholder for a missing side."""
    placeholder = _("待安排")
    if help_session.served:
        recipient_name = help_session.served.name
    elif help_session.state == State.OFFERED:
        recipient_name = placeholder
    else:
        recipient_name = _("社区")

    helper_name = help_session.helper.name if help_session.helper else placeholder
    return f"{helper_name} → {recipient_name}"


def _build_help_start_time_cell(help_session: Help) -> Cell:
    if help_session.known_start:
        return Cell(help_session.known_start, note=format_minutes(help_session.served_minutes))
    return Cell(help_session.planned_from or "")


def approve_and_report(request: Request, help_sessions: list[Help]) -> None:
    """Confirm and approve help in one step, and tell the user what became of it."""
    uuids = [help_session.uuid for help_session in help_sessions]
    refusals = claims.approve_help_batch(uuids=uuids, by=request.viewer, now=timezone.now(), confirms=True)
    sides_by_reason = defaultdict(list)
    for help_session, reason in refusals:
        sides_by_reason[reason].append(format_helper_and_recipient(help_session))
    for reason, sides in sides_by_reason.items():
        messages.warning(request, _("%(name)s：%(why)s") % {"name": _("、").join(sides), "why": reason})

    state_counts = Counter(Help.objects.filter(uuid__in=uuids).values_list("state", flat=True))
    if credited_count := state_counts[State.CREDITED]:
        message = ngettext("已审核通过并入账 %(n)s 条。", "已审核通过并入账 %(n)s 条。", credited_count)
        messages.success(request, message % {"n": credited_count})

    if held_count := state_counts[State.HELD]:
        message = ngettext("%(n)s 条须由其他同事复核。", "%(n)s 条须由其他同事复核。", held_count)
        messages.warning(request, message % {"n": held_count})


def _build_bulk_approval_action(request: Request, ticked: list[Help]) -> Action:
    note = _("您将以本人名义确认所选服务属实，时长随即入账。您本人登记、提供或接受的服务会被跳过。")
    return Action(_("批量审核通过"), lambda _form: approve_and_report(request, ticked), note=note, success="")


def _build_bulk_audit_action(viewer: Viewer, ticked: list[Help]) -> Action:
    @transaction.atomic
    def accept_held_hours(_form: object) -> None:
        for help_session in ticked:
            claims.review_help_on_hold(row=help_session, accept=True, by=viewer, now=timezone.now())

    return Action(_("复核通过"), accept_held_hours, note=_("时长将记入志愿者的储蓄卡。入账后如发现有误，须办理更正。"))


def _build_bulk_rejection_action(viewer: Viewer, ticked: list[Help]) -> Action:
    @transaction.atomic
    def reject_selected_help(form: RejectHelpForm) -> None:
        for help_session in ticked:
            claims.reject_help(row=help_session, reason=form.cleaned_data["why"], by=viewer, now=timezone.now())

    note = _("本次服务不计时长，并通知志愿者。")
    return Action(_("审核不通过"), reject_selected_help, with_staff_labels(RejectHelpForm), note=note)


def _build_bulk_actions(request: Request, state: str) -> dict[str, BulkAction]:
    if state == State.HELD:
        return {"right": BulkAction(_("复核通过"), partial(_build_bulk_audit_action, request.viewer), icon="check")}
    return {
        "approve": BulkAction(_("批量审核通过"), partial(_build_bulk_approval_action, request), icon="check"),
        "refuse": BulkAction(_("审核不通过"), partial(_build_bulk_rejection_action, request.viewer), icon="circle-x"),
    }


def _list_state_tabs(viewer: Viewer, requested_state: str) -> list[ListTab]:
    """Return a counted tab for each queue, then the tabs of finished help and of everything."""
    counts = helps.count_help_records_by_queue(viewer)
    counts[State.CONFIRMED] += counts.pop(State.GIVEN)

    tabs = []
    for code, count in counts.items():
        if code == helps.DISPUTED and not count:
            continue
        label, _style = HELP_STATES[code]
        # A tab is highlighted only if its query equals the request's. The default queue (CONFIRMED) is shown both
        # at "?" and at "?state=confirmed", so its tab takes whichever form the request used.
        has_bare_url = code == State.CONFIRMED and requested_state != code
        href = "?" if has_bare_url else f"?state={code}"
        tabs.append(ListTab(label, href, count))

    for code in (State.CREDITED, State.REFUSED):
        label, _style = HELP_STATES[code]
        tabs.append(ListTab(label, f"?state={code}"))

    return [*tabs, ListTab(_("全部"), f"?state={EVERYTHING}")]


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_help_records(request: Request) -> HttpResponse:
    """List the time bank's help records in one state, by default those awaiting approval."""
    viewer = request.viewer
    requested_state = request.GET.get("state", "")
    state = requested_state if requested_state in {*HELP_STATES, EVERYTHING} else str(State.CONFIRMED)
    visible_sessions = gate.filter_visible(Help.objects.select_related("helper", "served"), viewer, "desk")
    tabs = _list_state_tabs(viewer, requested_state)
    if state == EVERYTHING:
        listed_sessions = visible_sessions.order_by("-asked_at", "-pk")
    elif state == State.CONFIRMED:
        unapproved_sessions = visible_sessions.filter(state__in=helps.UNAPPROVED_STATES, objected_at=None)
        listed_sessions = unapproved_sessions.order_by("planned_from", "asked_at", "pk")
    else:
        listed_sessions = helps.select_help_records_in_state(viewer, state)

    listing = Listing(
        title=gettext_lazy("爱心储蓄卡"),
        rows=listed_sessions,
        views=tabs,
        filters=[
            SearchFilter(_("志愿者或服务对象"), ["helper__name", "served__name"]),
            ChoiceFilter("service", _("服务内容"), Service.choices),
            build_community_filter(viewer, MANAGE_HOURS_PERMISSION),
            DateFilter(_("服务日期"), "planned_from__date"),
        ],
        columns=[
            Column(
                _("志愿者 → 服务对象"),
                lambda help_session: Cell(
                    format_helper_and_recipient(help_session),
                    href=reverse("timebank:help", args=[help_session.uuid]),
                    note=help_session.words,
                ),
            ),
            Column(_("服务内容"), lambda help_session: help_session.get_service_display(), sort="service"),
            Column(_("社区"), lambda help_session: get_community_title(help_session.place_path), sort="place_path"),
            Column(_("服务时间"), _build_help_start_time_cell, sort="planned_from"),
            Column(
                _("记入时长"),
                lambda help_session: format_minutes(help_session.minutes) if help_session.minutes else "",
                sort="minutes",
                shown=state in {State.CREDITED, State.HELD, EVERYTHING},
            ),
            Column(_("状态"), build_help_state_cell),
        ],
        key="uuid" if state in {*helps.UNAPPROVED_STATES, State.HELD} else "",  # without a key, no row can be ticked
        tick_name="row",
        bulk=_build_bulk_actions(request, state),
        default_post="approve",
        urgent=lambda help_session: help_session.objected_at is not None,
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "helper__uuid", "served__uuid"),
                field="hours",
                purpose=gettext_noop("导出帮忙的记录"),
            ),
            export_help_rows,
        ),
        actions={"past": build_past_help_action(request), "sheet": build_hours_sheet_action(request)},
        primary=Link(_("安排服务"), reverse("timebank:plan"), "plus"),
    )

    context = {"section": "desk", "rules_end": find_rules_end_date(), "to_close": select_cards_to_close(viewer).count()}
    return serve_list(request, listing, "timebank/list.html", context)


def _find_help_request_or_offer(request: Request) -> Help | None:
    uuid = parse_uuid(request.GET.get("for", ""))
    visible_sessions = gate.filter_visible(Help.objects.select_related("helper", "served"), request.viewer, "desk")
    if not uuid:
        return None
    return visible_sessions.filter(uuid=uuid, state__in=[State.ASKED, State.OFFERED, State.PLANNED]).first()


def _build_initial_plan(source_help: Help | None) -> dict[str, Any]:
    initial: dict[str, Any] = {"day": timezone.localdate()}
    if source_help is None:
        return initial

    initial |= {name: getattr(source_help, name) for name in ("service", "work", "from_card", "risky", "insurance")}
    if source_help.helper:
        initial["helper"] = source_help.helper.name
    if source_help.served:
        initial["served"] = source_help.served.name
    initial |= HelpTimesForm.for_help(source_help, None).initial
    return initial


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def schedule_help_session(request: Request) -> HttpResponse:
    """Let staff schedule a session of help; the `for` parameter names the request or offer that it fulfils."""
    viewer = request.viewer
    source_help = _find_help_request_or_offer(request)
    initial = _build_initial_plan(source_help)

    def build_form(data: Any = None, files: Any = None) -> PlanHelpForm:
        form = PlanHelpForm(data, files, initial=initial)
        for side in ("helper", "served"):
            if side in initial:
                form.fields[side].disabled = True
                form.fields[side].help_text = _("此处不能更换人员")
        return form

    @transaction.atomic
    def save_help_plan(form: PlanHelpForm) -> str:
        cleaned = form.cleaned_data
        recipient: Person | None = None
        if source_help and source_help.served:
            recipient = source_help.served
        elif cleaned["served"]:
            recipient = resolve_person_field(form, "served", viewer)

        if recipient:
            path = recipient.place_path
        else:
            # Help for the community itself has no recipient, so it belongs to the worker's own place.
            path = next(grant.path for grant in viewer.grants if grant.verb == MANAGE_HOURS_PERMISSION)

        if source_help and source_help.helper:
            helper = source_help.helper
        else:
            helper = resolve_participant_field(form, "helper", viewer, place_path=path)

        starts, ends = form.get_start_and_end()
        plan = helping.HelpPlan(
            service=cleaned["service"],
            work=cleaned["work"],
            helper=helper,
            recipient=recipient,
            starts=starts,
            ends=ends,
            from_card=cleaned["from_card"],
            risky=cleaned["risky"],
            insurance=cleaned["insurance"],
        )

        help_session = helping.schedule_help_session(
            plan=plan, place_path=path, row=source_help, by=viewer, now=timezone.now(), key=cleaned["key"]
        )
        return reverse("timebank:help", args=[help_session.uuid])

    action = Action(
        _("安排服务"),
        save_help_plan,
        with_staff_labels(build_form),
        note=_("双方都会收到通知。已完成的服务请使用“补记时长”。"),
        success=_("已安排。可打印服务单，服务结束后请服务对象签名。"),
    )

    subject = ActionSubject(title=_("爱心储蓄卡"), url=reverse("timebank:desk"))
    if source_help is not None:
        subject = ActionSubject(
            title=source_help.get_service_display(),
            url=reverse("timebank:help", args=[source_help.uuid]),
            parent=build_timebank_link(),
            facts="timebank/help_facts.html",
            context=lambda: {"row": source_help, "where": get_community_title(source_help.place_path)},
        )
    return serve_action(request, subject, action)
