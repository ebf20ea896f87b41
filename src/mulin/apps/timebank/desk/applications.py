"""Staff pages for applications to change a card: one person enters, another decides."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any
from uuid import UUID

from django.db import transaction
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.timebank.actions import applications
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, get_account_balance
from mulin.apps.timebank.desk.labels import (
    APPLICATION_STATES,
    CARD_USE_LABELS,
    build_state_label_cell,
    with_staff_labels,
)
from mulin.apps.timebank.forms.helps import DeclineApplicationForm
from mulin.apps.timebank.models import Application, Holder
from mulin.apps.timebank.queries import totals
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.apps.timebank.table import export_application_rows
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import drop_unknown_time, to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    TimelineItem,
    serve_list,
    serve_record,
)

State = Application.State


def _build_bulk_approval_action(request: Request, ticked: list[Application]) -> Action:
    def run_for_each(step: Callable[[Application], object]) -> None:
        for application in ticked:
            with catch_refusal() as attempt:
                step(application)
            require(not attempt.refusal, _("%(name)s：%(why)s") % {"name": application.person.name, "why": attempt.why})

    def require_approvable(application: Application) -> None:
        if application.state != State.DONE:  # a colleague was faster, which does no harm
            applications.require_application_approvable(application, request.viewer, timezone.now())

    @transaction.atomic
    def approve_applications(_form: object) -> None:
        run_for_each(lambda row: applications.approve_card_application(row=row, by=request.viewer, now=timezone.now()))

    total = format_minutes(sum(application.minutes for application in ticked))
    note = _("所选各项合计 %(time)s。") % {"time": total}
    return Action(_("批量审核通过"), approve_applications, guard=partial(run_for_each, require_approvable), note=note)


def _build_bulk_decline_action(request: Request, ticked: list[Application]) -> Action:
    @transaction.atomic
    def decline_applications(form: DeclineApplicationForm) -> None:
        why = form.cleaned_data["why"]
        for application in ticked:
            with catch_refusal() as attempt:
                applications.decline_card_application(row=application, why=why, by=request.viewer, now=timezone.now())
            require(not attempt.refusal, _("%(name)s：%(why)s") % {"name": application.person.name, "why": attempt.why})

    return Action(_("批量退回"), decline_applications, with_staff_labels(DeclineApplicationForm))


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_card_applications(request: Request) -> HttpResponse:
    """List the pending card applications, oldest first, or the decided ones, latest first."""
    viewer = request.viewer
    visible_applications = gate.filter_visible(Application.objects.select_related("person"), request.viewer, "desk")
    open_applications = visible_applications.filter(state=State.ASKED)
    shows_decided = "past" in request.GET
    if shows_decided and not request.GET["past"]:  # links and filters drop a parameter without a value
        query = request.GET.copy()
        query["past"] = "1"
        request.GET = query  # type: ignore[assignment]

    if shows_decided:
        listed_applications = visible_applications.exclude(state=State.ASKED).order_by("-decided_at", "-pk")
    else:
        listed_applications = open_applications.order_by("pk")

    listing = Listing(
        title=gettext_lazy("申请审核"),
        subtitle=_("公益时间池余额：%(time)s") % {"time": format_minutes(totals.get_public_pool_balance())},
        rows=listed_applications,
        views=[ListTab(_("待审核"), "?", open_applications.count()), ListTab(_("已审核"), "?past=1")],
        filters=[
            SearchFilter(_("持卡人"), ["person__name"]),
            ChoiceFilter("kind", _("类别"), [(kind, CARD_USE_LABELS[kind]) for kind in Application.Kind.values]),
            build_community_filter(viewer, MANAGE_HOURS_PERMISSION),
            DateFilter(_("申请日期"), "asked_at__date"),
        ],
        columns=[
            Column(
                _("持卡人"),
                lambda application: Cell(
                    application.person.name,
                    href=reverse("timebank:application", args=[application.uuid]),
                    note=application.words,
                ),
                sort="person__name",
            ),
            Column(_("类别"), lambda application: CARD_USE_LABELS[application.kind], sort="kind"),
            Column(
                _("时长"),
                lambda application: format_minutes(application.minutes) if application.minutes else "",
                sort="minutes",
            ),
            Column(_("社区"), lambda application: get_community_title(application.place_path)),
            Column(_("申请日期"), lambda application: to_local_date(application.asked_at), sort="asked_at"),
            Column(_("状态"), lambda application: build_state_label_cell(APPLICATION_STATES, application.state)),
        ],
        key="" if shows_decided else "uuid",
        bulk={
            "agree": BulkAction(_("批量审核通过"), partial(_build_bulk_approval_action, request), icon="check"),
            "decline": BulkAction(_("批量退回"), partial(_build_bulk_decline_action, request), icon="circle-x"),
        },
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "person__uuid"), field="hours", purpose=gettext_noop("导出卡上的申请")
            ),
            export_application_rows,
        ),
    )
    return serve_list(request, listing, "timebank/list.html", {"section": "applications"})


def _list_application_history(application: Application) -> list[TimelineItem]:
    # `entered_by` and `decided_by` hold a bare uuid: that of the actor's resident record if there is one, and otherwise
    # that of the login. A name is found for a staff login and for the card's holder, and is "" for anybody else.
    staff_names = actor_names.get_public_actor_names(
        (f"login:{application.entered_by}", f"login:{application.decided_by}")
    )

    def get_actor_name(actor_uuid: str) -> str:
        if actor_uuid == str(application.person.uuid):
            return application.person.name
        return staff_names.get(f"login:{actor_uuid}", "")

    applicant = get_actor_name(application.entered_by)
    title = mark_late_entry(_("提交申请"), application.asked_at, application.ask_recorded_at)
    submission = TimelineItem(
        drop_unknown_time(application.asked_at), title, who=applicant, quote=application.words, icon="inbox"
    )
    if not application.decided_at:
        return [submission]

    state_label, _style = APPLICATION_STATES[application.state]
    decider = get_actor_name(application.decided_by)
    return [TimelineItem(application.decided_at, state_label, who=decider, text=application.why), submission]


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def show_card_application(request: Request, uuid: UUID) -> HttpResponse:
    """Show a card application with the card's balance; whoever entered it cannot decide it."""
    viewer = request.viewer
    now = timezone.now()
    list_url = reverse("timebank:applications")
    application = gate.get_visible_or_404(Application.objects.select_related("person", "to"), viewer, "desk", uuid=uuid)
    is_involved = applications.is_involved_in_application(application, viewer)
    is_redemption = application.kind == Application.Kind.REDEEM
    is_old_balance = application.kind == Application.Kind.CARRY

    def approve_application(_form: object) -> str:
        applications.approve_card_application(row=application, by=viewer, now=now)
        if is_redemption:
            return f"{reverse('timebank:desk')}?state=asked"
        return list_url

    def decline_application(form: DeclineApplicationForm) -> str:
        applications.decline_card_application(row=application, why=form.cleaned_data["why"], by=viewer, now=now)
        return list_url

    def build_context() -> dict[str, Any]:
        holder = Holder.objects.filter(person=application.person).first()
        return {
            "row": application,
            "state": build_state_label_cell(APPLICATION_STATES, application.state),
            "had_part": is_involved,
            "approval": actions["agree"],
            "left": get_account_balance(holder.account) if holder else 0,
            "pool": totals.get_public_pool_balance(),
            "history": partial(_list_application_history, application),
        }

    record = Record(
        title=CARD_USE_LABELS[application.kind],
        url=request.path,
        parent=Link(_("申请审核"), list_url),
        template="timebank/application.html",
        may_hand_over=application.state == State.ASKED and is_involved,
        facts="timebank/application_facts.html",
        dated=application,
        default_post="decline" if "why" in request.POST else "agree",
        context=build_context,
    )

    note = _("通过后转为待安排的服务，服务完成后才扣时长。") if is_redemption else _("通过后立即记账，并通知持卡人。")
    if is_old_balance:
        note = _("请对照原卡或原台账核对余额。")

    actions = {
        "agree": Action(
            _("审核通过"),
            approve_application,
            guard=partial(applications.require_application_approvable, application, viewer, now),
            note=note,
            icon="check",
        ),
        "decline": Action(
            _("审核不通过"),
            decline_application,
            with_staff_labels(DeclineApplicationForm),
            guard=partial(applications.require_application_declinable, application, viewer),
            note="" if is_old_balance else _("将通知持卡人并告知原因。"),
            icon="circle-x",
        ),
    }
    return serve_record(request, record, actions, next_step="agree")
