"""The staff page of a mediation case, and its actions."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from django.forms import Form
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation import actions, forms, paper, rules
from mulin.apps.mediation.desk.listing import TITLE, build_case_status_cell
from mulin.apps.mediation.models import Case, Note
from mulin.apps.mediation.policies import WORKER_PERMISSION
from mulin.apps.mediation.queries import CaseFile
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings.views.page_context import get_managed_meeting_or_404
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.places.queries import list_permitted_places
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Link,
    Record,
    TimelineItem,
    build_due_cell,
    serve_action,
    serve_record,
)
from mulin.core.workbench.action_pages import Text


class CaseAction(NamedTuple):
    """An action on a mediation case: its label, form, function, icon and help note."""

    label: Text
    form: type[forms.StepForm]
    run: Callable[..., None]
    icon: str
    note: Text


STEPS = {
    "party_answered": CaseAction(
        _("登记答复"),
        forms.PartyAnswerForm,
        actions.record_party_consent,
        "inbox",
        _("任何一方不同意，调解即终止。"),
    ),
    "session_noted": CaseAction(
        _("登记调解经过"),
        forms.SessionForm,
        actions.record_mediation_session,
        "users-round",
        _("调解记录仅工作人员可见。"),
    ),
    "agreement_drafted": CaseAction(
        _("起草协议"),
        forms.DraftAgreementForm,
        actions.draft_mediation_agreement,
        "file-text",
        _("当事人可查看协议内容。修改后须重新打印再签字。"),
    ),
    "agreement_signed": CaseAction(
        _("登记签字盖章"),
        forms.SignAgreementForm,
        actions.record_agreement_signing,
        "shield-check",
        _("签字盖章齐全后，协议当天生效，不能再修改。"),
    ),
    "copies_given": CaseAction(
        _("登记送达"),
        forms.CopiesForm,
        actions.record_agreement_delivery,
        "send",
        _("各方都领取协议书后，将按履行期限安排回访。"),
    ),
    "agreement_followed": CaseAction(
        _("登记回访"),
        forms.FollowUpForm,
        actions.record_agreement_follow_up,
        "phone",
        _("保存后卷宗归档。回访情况仅工作人员可见。"),
    ),
    "court_asked": CaseAction(
        _("登记司法确认申请"), forms.CourtForm, actions.record_court_application, "scale", rules.COURT
    ),
    "party_added": CaseAction(
        _("追加当事人"),
        forms.PartyForm,
        actions.add_mediation_party,
        "plus",
        _("新增当事人也须同意调解，已起草的协议作废。"),
    ),
    "party_corrected": CaseAction(
        _("更正当事人"),
        forms.CorrectPartyForm,
        actions.correct_mediation_party,
        "pencil-line",
        _(
            "登记错的人将不能再查看卷宗。协议尚未签订的，其答复和已起草的协议作废。多登记了一方的，“更正为”留空即可移除。"
        ),
    ),
    "mediator_changed": CaseAction(
        _("更换调解员"),
        forms.MediatorForm,
        actions.change_mediator,
        "user-round",
        _("各方须重新同意，已起草的协议作废。"),
    ),
    "public": CaseAction(
        _("召开公开协调会"),
        forms.StepForm,
        actions.open_public_mediation_meeting,
        "calendar-days",
        _("将新建一场公开会议，会议名称不含当事人信息。"),
    ),
    "mediation_ended": CaseAction(
        _("终止调解"),
        forms.EndMediationForm,
        actions.end_mediation,
        "circle-x",
        _("各方将收到通知，可打印告知书。"),
    ),
    "step_undone": CaseAction(
        _("撤销上一步"),
        forms.UndoStepForm,
        actions.undo_last_mediation_step,
        "undo-2",
        _("将撤销“%(step)s”并删除其文字，仅用于登记有误的情况。已收到通知的当事人会收到更正通知。"),
    ),
}
NEXT_STEP_BY_PHASE: dict[str, tuple[str, Text]] = {
    "asking": ("party_answered", _("征询各方是否同意调解，并登记答复。")),
    "talking": ("agreement_drafted", _("如各方已达成一致，请起草协议；否则请继续登记调解经过。")),
    "drafted": ("agreement_signed", _("打印协议书，请各方和调解员签字并盖章。")),
    "signed": ("copies_given", _("将协议书送达各方，并登记送达。")),
    "performing": ("agreement_followed", _("回访各方，确认协议是否履行。")),
}
FIRST_SESSION: tuple[str, Text] = ("session_noted", _("各方均已同意，请组织调解并登记经过。"))
STAGES = (_("征询"), _("调解"), _("签订协议"), _("送达"), _("履行回访"))  # in the order of NEXT_STEP_BY_PHASE


def _resolve_typed_mediation_party(form: Form, name: str, by: Viewer) -> actions.Who:
    """Resolve a typed party to a resident, to a guest if an outsider's telephone is given, or else to a name."""
    party = resolve_person_or_guest(form, name, by)
    return party.name if isinstance(party, GuestDetails) and not party.phone else party


def _build_action_arguments(form: Form, by: Viewer) -> dict[str, Any]:
    """Return a form's cleaned data as action arguments, with typed party names resolved to residents."""
    data = form.cleaned_data
    parties = {
        name: _resolve_typed_mediation_party(form, name, by) for name in ("first", "second", "who") if data.get(name)
    }
    return data | parties | {"by": by, "now": timezone.now()}


@declare_page_access(verb=WORKER_PERMISSION, post=True)
def create_mediation_case(request: Request) -> HttpResponse:
    """Serve the form to register a dispute, optionally for a meeting that needs the parties' consent."""
    by = request.viewer
    meeting = None
    places = list_permitted_places(by, WORKER_PERMISSION, ended=True)

    if number := request.GET.get("meeting", "").replace("\x00", ""):
        meeting = get_managed_meeting_or_404(request, number)
        places = places.filter(pk=meeting.place_id)
        if existing_case := Case.objects.filter(meeting=meeting).first():
            return redirect("mediation:case", existing_case.thread.number)

    def open_case_from_form(form: Form) -> str:
        case = actions.open_mediation_case(meeting=meeting, **_build_action_arguments(form, by))
        return reverse("mediation:case", args=[case.thread.number])

    action = Action(
        _("登记纠纷"),
        open_case_from_form,
        partial(forms.CaseForm, places=places, initial={"mediator": by.name}),
        note=_("卷宗不公开。登记后，先征询各方是否同意调解。"),
        intro="mediation/new_intro.html",
    )
    return serve_action(request, ActionSubject(title=TITLE, url=reverse("mediation:cases")), action)


def _build_case_actions(file: CaseFile, by: Viewer) -> dict[str, Action]:
    state = file.state
    number = file.case.thread.number
    may_call_meeting = by.can("meeting.call", file.case.place.path)

    parties = [
        (party.order, format_name_with_departure(file.format_party_label(party), party.person))
        for party in file.parties
    ]
    agreement_initial: dict[str, Any] = {"text": file.get_latest_note(Note.Kind.TERMS), "perform_by": state.perform_by}
    default_initial: dict[str, Any] = {"on": timezone.localdate(), "draft": state.draft_number}
    initials: dict[str, dict[str, Any]] = {
        "agreement_drafted": agreement_initial,
        "party_corrected": {"text": file.get_latest_note(Note.Kind.DISPUTE)},
        "step_undone": {"step": rules.format_step_key(file.lines)},
    }
    last_step = rules.find_last_step(file.lines)
    _day, description, party_names = list(file.history())[file.lines.index(last_step)]
    undo_note = str(STEPS["step_undone"].note) % {"step": f"{party_names} {description}".strip()}

    own_guards = {
        "step_undone": partial(actions.require_last_step_undoable, file.case, state, last_step),
        "public": partial(rules.require_public_meeting_possible, state),
    }

    def run_case_action(step: CaseAction, form: Form) -> None:
        step.run(number=number, **_build_action_arguments(form, by))

    case_actions = {}
    for name, step in STEPS.items():
        initial = initials.get(name, default_initial)
        case_actions[name] = Action(
            step.label,
            partial(run_case_action, step),
            partial(step.form, parties=parties, initial=dict(initial)),
            guard=own_guards.get(name, partial(rules.require_step_possible, state, name)),
            offered=name != "public" or may_call_meeting,
            note=undo_note if name == "step_undone" else step.note,
            icon=step.icon,
            group=_("办理"),
            fields="mediation/shown_parties.html" if name == "party_corrected" else "",
            edits=name in {"agreement_drafted", "party_corrected"},
        )

    return case_actions


def _list_mediation_progress_stages(state: rules.MediationState) -> list[tuple[Text, str, str]]:
    open_phases = list(NEXT_STEP_BY_PHASE)
    # A closed case is past every stage.
    current_index = open_phases.index(state.phase) if state.phase in open_phases else len(STAGES)
    days = (None, state.session_on, state.signed_on, None, state.perform_by)  # one for each of STAGES

    stages: list[tuple[Text, str, str]] = []
    for index, (name, day) in enumerate(zip(STAGES, days, strict=True)):
        if index < current_index:
            mark = "done"
        elif index == current_index:
            mark = "now"
        else:
            mark = "todo"
        stages.append((name, format_short_date(day) if day else "", mark))

    return stages


def _build_case_timeline(file: CaseFile) -> list[TimelineItem]:
    """Return a case's history, latest first, with one item for each of its register entries (`file.lines`)."""
    actor_names = get_public_actor_names({entry.actor for entry in file.lines})
    # An entry holds only the UUID of its confidential text, under "sealed".
    texts_by_uuid = {str(note.text.uuid): note.text.text or str(_("部分原话已删除")) for note in file.notes}

    items = []
    for entry, (day, description, party_names) in zip(file.lines, file.history(), strict=True):
        step = STEPS.get(entry.verb)
        if entry.verb == "mediation_opened":
            title: Text = _("登记纠纷")
        elif step:
            title = step.label
        else:
            title = description

        payload = entry.payload
        detail = party_names
        if "answer" in payload:  # the description is then the party's answer
            detail = _("%(line)s：%(why)s") % {"line": party_names, "why": description}
        elif entry.verb == "step_undone":
            detail = str(STEPS[payload["verb"]].label)

        # A step entered on a later day shows the day it happened, without a time.
        at: date = entry.at if day == to_local_date(entry.at) else day
        detail = mark_late_entry(detail, day, entry.at)
        quote = texts_by_uuid.get(payload["text"]["sealed"], "") if "text" in payload else ""
        icon = step.icon if step else "flag"
        items.append(TimelineItem(at, title, who=actor_names.get(entry.actor, ""), text=detail, quote=quote, icon=icon))

    return items[::-1]


def serve_staff_case_page(request: Request, file: CaseFile) -> HttpResponse:
    """Show a mediation case to one of its workers, or serve the action that the request names."""
    case = file.case
    state = file.state
    number = file.case.thread.number

    if state.phase == "talking" and not state.session_on:
        next_step, instruction = FIRST_SESSION
    else:
        next_step, instruction = NEXT_STEP_BY_PHASE.get(state.phase, ("", ""))

    record = Record(
        title=" · ".join(party.name for party in file.parties),
        url=request.path,
        number=number,
        parent=Link(TITLE, reverse("mediation:cases")),
        template="mediation/record.html",
        facts="mediation/facts.html",
        dated=case,
        context=lambda: {
            "file": file,
            "dispute": file.get_latest_note(Note.Kind.DISPUTE),
            "status": build_case_status_cell(case),
            "steps": _list_mediation_progress_stages(state),
            "due": build_due_cell(case.due_on, timezone.localdate()),
            "turn": instruction,
            "history": _build_case_timeline(file),
            "provisions": rules.PROVISIONS,
        },
    )
    print_links = [
        Link(title, reverse("mediation:paper", args=[number, name]), "printer", _("打印"))
        for name, title in paper.list_printable_documents(file).items()
    ]
    return serve_record(
        request, record, _build_case_actions(file, request.viewer), next_step=next_step, links=print_links
    )
