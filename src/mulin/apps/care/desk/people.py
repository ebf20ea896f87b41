"""The staff page of one resident's care record: the needs, and the households that the resident helps."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care import paper
from mulin.apps.care.actions import assessments, follow_up_outcomes, pair_ending
from mulin.apps.care.desk.absence import build_absence_actions
from mulin.apps.care.desk.action_subjects import build_care_overview_link, format_pair_title, log_care_access
from mulin.apps.care.desk.existing_pairs import build_existing_pair_action
from mulin.apps.care.desk.mistaken_ends import build_undo_end_actions
from mulin.apps.care.forms.assessments import CONSENT_WORDING, AssessmentForm, HelperOfferForm, build_form_initial
from mulin.apps.care.forms.visits import EndDayForm, PauseVisitsForm, ResumeVisitsForm
from mulin.apps.care.models import OPEN, Assessment, Ban, Helper, Pair
from mulin.apps.care.queries.contacts import list_nearest_contacts
from mulin.apps.care.queries.my_care import list_current_helpers
from mulin.apps.care.rules.codes import NEEDS, SLOTS, TIPS, list_code_labels
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_action, serve_record

CARE_PERMISSION = assessments.CARE_PERMISSION


def _get_viewer_and_person(request: Request, uuid: UUID) -> tuple[Viewer, Person]:
    viewer = request.viewer
    # More people may read a person's record than the needs, so the permission must hold at the person's place.
    people = Person.with_guests.filter(viewer.build_scope_filter(CARE_PERMISSION)).select_related("place", "helper")
    return viewer, gate.get_visible_or_404(people, viewer, "read", uuid=uuid)


def build_visit_pause_actions(request: Request, person: Person, assessment: Assessment | None) -> dict[str, Action]:
    """Build the staff actions that pause and resume a resident's visits during an absence from home."""
    by = request.viewer
    now = timezone.now()
    is_registered = person.left_on is None
    is_paused = is_registered and bool(assessment and assessment.paused_until)
    return {
        "pause": Action(
            _("延长暂停") if is_paused else _("暂停走访"),
            lambda form: follow_up_outcomes.pause_visits(person=person, by=by, now=now, **form.cleaned_data),
            partial(PauseVisitsForm, initial={"until": to_local_date(now) + timedelta(days=7)}),
            guard=partial(follow_up_outcomes.require_care_recipient, person, assessment),
            note=_("走访将暂停，已安排的走访将取消。帮扶人只会得知居民不在家。到期后，系统会提醒您确认是否恢复走访。"),
        ),
        "resume": Action(
            _("恢复走访"),
            lambda form: follow_up_outcomes.resume_visits(person=person, by=by, now=now, **form.cleaned_data),
            ResumeVisitsForm,
            guard=partial(follow_up_outcomes.require_visits_paused, person, assessment),
            note=_("双方都会收到通知，三天内须走访一次。如情况有变，请重新评估。"),
            success=_("已恢复走访。"),
        ),
    }


def build_care_recipient_actions(request: Request, person: Person, assessment: Assessment | None) -> dict[str, Action]:
    """Build the staff actions that assess a resident's needs, pause the visits and end the care."""
    by = request.viewer
    now = timezone.now()
    initial = {}
    if assessment:
        # The old expiry date is left out, so that the form offers its own default.
        stored_values = build_form_initial(assessment, codes=("needs", "tips", "slots"))
        initial = {name: value for name, value in stored_values.items() if value is not None and name != "expires_on"}
        if assessment.expires_on is None:
            del initial["risk"]

    def build_form(*form_args: Any) -> AssessmentForm:
        return AssessmentForm(
            *form_args, initial=initial, today=to_local_date(now), agreed=has_consented(person, Purpose.CARE, now=now)
        )

    def save_assessment(form: AssessmentForm) -> None:
        wording = str(CONSENT_WORDING) if form.cleaned_data.get("agreed") else ""
        assessments.record_assessment(
            person=person, said=form.to_assessment_input(), wording=wording, on=form.cleaned_data["on"], by=by, now=now
        )

    return {
        "assess": Action(
            _("重新评估") if assessment and assessment.expires_on else _("登记帮扶需求"),
            save_assessment,
            build_form,
            guard=partial(assessments.require_present_resident, person),
            note=_("仅负责帮扶的工作人员、本人及其帮扶人可见。"),
            success=_("已保存。如尚无帮扶人，请生成结对方案。"),
            button=_("保存评估"),
            intro="care/must_report.html",
            edits=True,
        ),
        **build_visit_pause_actions(request, person, assessment),
        "manages": Action(
            _("结束帮扶"),
            lambda form: pair_ending.record_help_not_needed(person=person, by=by, now=now, **form.cleaned_data),
            EndDayForm,
            offered=assessment is not None and person.left_on is None,
            note=_("所有结对将结束，已安排的走访取消，并通知双方。如登记有误，可以撤销。"),
        ),
    }


def _build_helper_actions(request: Request, person: Person, helper: Helper | None) -> dict[str, Action]:
    by = request.viewer
    now = timezone.now()

    def retire_and_redirect(form: EndDayForm) -> str:
        current_helper = gate.get_visible_or_404(Helper.objects.all(), by, "read", person=person)
        replacement_run = pair_ending.retire_helper(helper=current_helper, by=by, now=now, **form.cleaned_data)
        if not replacement_run:
            messages.success(request, _("已保存。"))
            return ""

        messages.success(request, _("已退出帮扶，以下为接替方案。"))
        return reverse("care:run", args=[replacement_run.uuid])

    initial = build_form_initial(helper, codes=("skills", "dialects", "slots")) if helper else {}
    absence_actions = build_absence_actions(request, helper) if helper else {}
    return {
        "enlist": Action(
            _("编辑帮扶人") if helper else _("登记为帮扶人"),
            lambda form: assessments.enlist_helper(
                person=person, said=form.to_helper_offer(), by=by, now=now, **form.get_photo_kwargs()
            ),
            partial(HelperOfferForm, initial=initial),
            guard=partial(require_not_departed, helper=person),
            note=_("照片仅结对居民可见。"),
            button=_("保存登记"),
            group=_("帮扶人"),
            edits=True,
        ),
        **absence_actions,
        "leave": Action(
            _("退出帮扶"),
            retire_and_redirect,
            EndDayForm,
            offered=helper is not None,
            note=_(
                "将结束该帮扶人的全部结对，删除其照片，并通知相关住户。撤销后照片须重新上传。如只是暂时无法上门，请登记请假。"
            ),
            success="",
            group=_("帮扶人"),
        ),
    }


def describe_pair_end(pair: Pair) -> str:
    """Say why a pair ended, and when that was typed if it was on a later day."""
    title = _("结对结束：%(why)s") % {"why": pair.get_end_display()}
    return mark_late_entry(title, pair.ended_at, pair.end_recorded_at) if pair.ended_at else title


def _list_care_history(person: Person, pairs: list[Pair]) -> Iterator[TimelineItem]:
    # A renewal, a merge and a single visit also end a row. Only an end that somebody recorded has a time of typing.
    helper: Helper | None = getattr(person, "helper", None)
    if helper and helper.left_at and helper.end_recorded_at:
        title = mark_late_entry(_("退出帮扶"), helper.left_at, helper.end_recorded_at)
        yield TimelineItem(to_local_date(helper.left_at), title, icon="x")

    for assessment in person.assessments.order_by("-pk"):
        if assessment.ended_at and assessment.end_recorded_at:
            title = mark_late_entry(_("结束帮扶"), assessment.ended_at, assessment.end_recorded_at)
            yield TimelineItem(to_local_date(assessment.ended_at), title, icon="x")

        if assessment.expires_on:
            title = mark_late_entry(_("评估"), assessment.assessed_on, assessment.recorded_at)
            yield TimelineItem(assessment.assessed_on, title, assessment.risk_label, icon="clipboard-list")

    for pair in pairs:
        href = reverse("care:pair", args=[pair.uuid])
        if pair.began_at and pair.ended_at:
            title = describe_pair_end(pair)
            yield TimelineItem(to_local_date(pair.ended_at), title, format_pair_title(pair), href=href, icon="x")
        if pair.began_at:
            yield TimelineItem(pair.start, _("开始结对"), format_pair_title(pair), href=href, icon="handshake")


def _find_current_helper(person: Person) -> Helper | None:
    """Return a person's `Helper` row, or None if the person has never been a helper or has retired."""
    helper: Helper | None = getattr(person, "helper", None)
    has_retired = helper is not None and helper.left_at is not None
    return None if has_retired else helper


def _build_care_record_context(
    viewer: Viewer, person: Person, assessment: Assessment | None, helper: Helper | None, today: date
) -> dict[str, Any]:
    """Log that the viewer reads a person's care record, and return the record's template context."""
    log_care_access([person], viewer)
    involves_person = Q(person=person) | Q(helper__person=person)
    pairs = gate.filter_visible(Pair.objects.filter(involves_person), viewer, "list").select_related(
        "person", "helper__person"
    )
    bans = gate.filter_visible(Ban.objects.filter(involves_person), viewer, "read")
    history = _list_care_history(person, list(pairs.order_by("-pk")))
    return {
        "person": person,
        "today": today,
        "stands": assessment,  # the assessment that currently stands, if any
        "needs": list_code_labels(assessment.needs, NEEDS) if assessment else [],
        "tips": list_code_labels(assessment.tips, TIPS) if assessment else [],
        "slots": list_code_labels(assessment.slots, SLOTS) if assessment else [],
        "helper": helper,
        "skills": list_code_labels(helper.skills, NEEDS) if helper else [],
        # A `parted` pair was ended or declined by one side. It stays listed because the two are not paired again
        # until a worker allows it on the pair's page.
        "pairs": pairs.filter(Q(state__in=OPEN) | Q(parted=True)).order_by("pk"),
        # Every item has a date; the fallback is for the type, in which `at` is optional.
        "history": sorted(history, key=lambda item: item.at or today, reverse=True),
        "contacts": [] if person.guest else list_nearest_contacts(person.place_path),
        "bans": bans.select_related("person", "helper__person", "reason"),
    }


def _build_care_record_actions(
    request: Request, person: Person, assessment: Assessment | None, helper: Helper | None
) -> dict[str, Action]:
    actions = build_care_recipient_actions(request, person, assessment) | _build_helper_actions(request, person, helper)

    # "pair" enters a pair that exists already. The keyword says which side of it this person is: `person` is the side
    # that is helped, and `helper` the side that helps. Both take a `Person`.
    if person.left_on is None and assessment:
        actions["pair"] = build_existing_pair_action(request, person=person)
    elif helper and not person.has_stopped_taking_part:
        actions["pair"] = build_existing_pair_action(request, helper=person)
    return actions


def _serve_care_action(request: Request, record: Record, action: Action) -> HttpResponse:
    # The rounds app lists residents who may need a helper, and links to "assess" with its own path in `?back=`.
    # A saved action redirects to `record.url`, so the worker returns to that list.
    back_url = request.GET.get("back", "")
    if back_url.startswith("/desk/") and back_url.isprintable():
        record = replace(record, url=back_url)
    return serve_action(request, record, action)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def show_care_record(request: Request, uuid: UUID, action: str = "") -> HttpResponse:
    """Show a resident's care record, as recipient and as helper; `action` serves one action at its own URL."""
    viewer, person = _get_viewer_and_person(request, uuid)
    today = to_local_date(timezone.now())
    assessment = Assessment.objects.filter(person=person, ended_at=None).first()
    helper = _find_current_helper(person)
    last_assessment = assessment or Assessment.objects.filter(person=person).order_by("pk").last()

    record = Record(
        title=person.name,
        url=reverse("care:person", args=[uuid]),
        parent=build_care_overview_link(),
        template="care/person.html",
        facts="care/person_facts.html",
        dated=last_assessment,
        context=lambda: _build_care_record_context(viewer, person, assessment, helper, today),
    )
    actions = _build_care_record_actions(request, person, assessment, helper)
    actions |= build_undo_end_actions(request, person, last_assessment)

    # A retired helper keeps the `Helper` row, so "leave" is still served; `retire_helper` refuses it with a message.
    if action == "leave" and not hasattr(person, "helper"):
        raise Http404
    if action:
        return _serve_care_action(request, record, actions[action])

    if assessment and assessment.paused_until:
        next_step = "resume"
    elif person.guest or (helper and not assessment):
        next_step = "enlist"
    else:
        next_step = "assess"

    links = [Link(_("设置回避"), reverse("care:apart_from", args=[uuid]))]
    if not person.guest:
        links.append(Link(_("打印门卡"), reverse("care:door", args=[uuid]), "printer", _("打印")))
    return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(verb=CARE_PERMISSION)
def download_door_card(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a resident's door card, which names the contacts and helpers."""
    _viewer, person = _get_viewer_and_person(request, uuid)
    if person.guest:
        raise Http404

    now = timezone.now()
    return paper.render_door_card(
        request,
        person,
        list_nearest_contacts(person.place_path),
        list_current_helpers(person),
        today=to_local_date(now),
    )
