"""The keeper's page of one loan, from the request to the return."""

from __future__ import annotations

from datetime import date, datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.actions import lending, renewals, reservations, waiting_list
from mulin.apps.sharing.desk.loan_list import build_loan_state_cell
from mulin.apps.sharing.forms import (
    DeclineReasonForm,
    HandOverForm,
    LossForm,
    RenewalForm,
    ReturnConditionForm,
    ReturnForm,
)
from mulin.apps.sharing.models import Copy, ItemKind, Loan
from mulin.apps.sharing.queries import loans, scanning
from mulin.apps.sharing.rules.lending_terms import get_requested_loan_period
from mulin.core import gate, storage
from mulin.core.dates import drop_unknown_time, to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids, mark_as_download
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Link,
    Record,
    TimelineItem,
    build_due_cell,
    choose_base_template,
    get_posted_action,
    serve_button,
    serve_record,
)

State = Loan.State
# The key of the action that comes next in each state; the keys are posted as `do`.
NEXT_STEPS: dict[str, str] = {State.ASKED: "agree", State.READY: "hand", State.OUT: "look"}


def _format_loan_days(requested_dates: list[Loan]) -> dict[str, str]:
    periods = map(get_requested_loan_period, requested_dates)
    days = [format_short_date(to_local_date(starts_at)) for starts_at, _ends_at in periods]
    return {"days": _("、").join(days)}


def _approve_and_flash_result(request: Request, loan: Loan, now: datetime) -> None:
    approval = reservations.approve_reservation(loan=loan, by=request.viewer, now=now)
    if approval.approved:
        messages.success(request, _("已同意：%(days)s。") % _format_loan_days(approval.approved))
    if approval.unavailable:
        messages.warning(request, _("%(days)s已被占用，未能预约。") % _format_loan_days(approval.unavailable))
    if approval.behind_other_request:
        messages.warning(
            request,
            _("%(days)s另有优先级更高的申请，请先审核那份申请。") % _format_loan_days(approval.behind_other_request),
        )


def _build_borrower_buttons(request: Request, loan: Loan, now: datetime) -> dict[str, Action]:
    """Build the actions of the borrower's own page: renew, collect, cancel and confirm."""
    arguments: dict[str, Any] = {"loan": loan, "by": request.viewer, "now": now}

    def renew_loan(_form: object, *, override: bool) -> None:
        due_on = renewals.renew_loan(override=override, **arguments).due_on
        messages.success(request, _("已续借至%(day)s。") % {"day": format_short_date(due_on)})

    def cancel_request(_form: object, *, whole_series: bool) -> None:
        waiting_list.cancel_loan_request(whole_series=whole_series, **arguments)

    def confirm_reservation(_form: object) -> None:
        confirm_by = reservations.confirm_weekly_reservation(**arguments)
        messages.success(request, _("已确认。请在%(day)s前再次确认。") % {"day": format_short_date(confirm_by)})

    return {
        "renew": Action(_("续借"), partial(renew_loan, override=False), success=""),
        "renew_anyway": Action(_("续借"), partial(renew_loan, override=True), success=""),
        "fetch": Action(
            _("请邻居上门取书"),
            lambda _form: waiting_list.request_book_pickup_from_home(**arguments),
            success=_("已收到，社区将请邻居上门取书。"),
        ),
        "give_up": Action(_("取消本次"), partial(cancel_request, whole_series=False), success=_("已取消。")),
        "give_up_all": Action(_("全部取消"), partial(cancel_request, whole_series=True), success=_("已取消。")),
        "confirm": Action(_("确认继续"), confirm_reservation, success=""),
    }


def _serve_borrower_button(request: Request, loan: Loan, now: datetime) -> HttpResponse:
    buttons = _build_borrower_buttons(request, loan, now)
    if get_posted_action(request) not in buttons:
        messages.error(request, _("请选择操作。"))
        return redirect("sharing:mine")
    return serve_button(request, buttons, reverse("sharing:mine"))


def _rank_competing_requests(loan: Loan, now: datetime) -> list[tuple[Loan, int]]:
    """Return this and competing loan requests by precedence, each with its borrower's uses this year."""
    if loan.state != State.ASKED or loan.item.is_book:
        return []

    open_loans = loans.list_open_loans(loan.item)
    own_dates = [request for request in open_loans if request.series == loan.series and request.state == State.ASKED]
    competitors_by_series = {}
    # Reversed, so that a series that competes for several dates keeps its request for the first of them.
    for own_date in reversed(own_dates):
        for other in loans.list_competing_requests(own_date, open_loans, now):
            competitors_by_series[other.series] = other
    if not competitors_by_series:
        return []

    use_counts = loans.count_item_uses_per_borrower(loan.item, to_local_date(now).year)
    ranked_requests = sorted(
        [loan, *competitors_by_series.values()],
        key=lambda request: loans.compute_request_priority(request, use_counts),
    )
    return [(request, use_counts[request.taker]) for request in ranked_requests]


def _list_reservations_of_unusable_item(loan: Loan) -> list[tuple[Loan, int]]:
    """Return the item's approved reservations if this loan's copy is now unusable, as when broken or lost.

    Each request is given by its first loan and its number of dates. Books are queued for and not reserved by date.
    """
    if loan.item.is_book or loan.copy is None:
        return []
    is_copy_usable = loan.copy.state == Copy.State.KEPT  # in good order, whether on the shelf or on loan
    if is_copy_usable:
        return []
    return loans.group_loans_by_request(
        other for other in loans.list_open_loans(loan.item) if other.state == State.READY
    )


def _list_loan_history(loan: Loan) -> list[TimelineItem]:
    """Return a loan's steps, newest first; `look_out` and `look_back` are its condition on leaving and on return."""
    timeline = []
    was_reserved_first = loan.asked_at != loan.out_at
    if was_reserved_first:
        timeline.append(TimelineItem(loan.asked_at, _("提交预约"), quote=loan.words, icon="inbox"))
    if loan.out_at:
        timeline.append(TimelineItem(loan.out_at, _("借出"), text=loan.look_out, icon="log-out"))

    if loan.closed_at:
        text = " ".join(filter(None, (loan.get_why_display(), loan.answer, loan.look_back)))
        photos = ((reverse("sharing:photo", args=[loan.uuid]), _("归还时的照片")),) if loan.photo_id else ()
        icon = "check" if loan.state == State.BACK else "circle-x"
        title = str(build_loan_state_cell(loan).text)
        timeline.append(TimelineItem(drop_unknown_time(loan.closed_at), title, text=text, icon=icon, photos=photos))

    return timeline[::-1]


def _build_hand_over_form(loan: Loan, *form_args: Any) -> HandOverForm:
    form = HandOverForm(*form_args)
    if loan.quantity > 1:
        del form.fields["copy"]
        form.fields["count"].initial = loan.quantity
        return form

    del form.fields["count"]
    copies = Copy.objects.filter(item=loan.item, station=loan.station, state=Copy.State.KEPT).select_related("item")
    if loan.copy_id:
        form.set_queryset("copy", copies.filter(pk=loan.copy_id))
    else:
        form.set_queryset("copy", copies.filter(~scanning.is_out))
    return form


def _build_request_actions(request: Request, loan: Loan, now: datetime, *, weekly: bool) -> dict[str, Action]:
    """Build the actions available on a loan before the item is handed over."""
    action_kwargs: dict[str, Any] = {"loan": loan, "by": request.viewer, "now": now}
    require_waiting = partial(waiting_list.require_request_waiting, loan)
    is_reserved_by_date = not loan.item.is_book
    on_behalf_group = _("代借用人办理")

    def hand_over_reserved_item(form: HandOverForm) -> None:
        values = form.cleaned_data
        lending.hand_over_reservation(
            copy=values.get("copy"),
            count=values.get("count", 1),
            condition_note=values["look"],
            on=values["on"],
            **action_kwargs,
        )

    def confirm_reservation(_form: object) -> None:
        day = format_short_date(reservations.confirm_weekly_reservation(**action_kwargs))
        messages.success(request, _("已确认，下次确认不晚于%(day)s。") % {"day": day})

    return {
        "agree": Action(
            _("同意借用"),
            lambda _form: _approve_and_flash_result(request, loan, now),
            guard=partial(reservations.require_not_own_request, loan, request.viewer),
            offered=loan.state == State.ASKED and is_reserved_by_date,
            note=_("同意后将通知借用人。多人申请同一天时，今年借用次数少的优先。"),
            success="",
            icon="check",
        ),
        "hand": Action(
            _("办理借出"),
            hand_over_reserved_item,
            partial(_build_hand_over_form, loan),
            guard=partial(lending.require_loan_ready, loan),
            note=_("交接记录仅借用点管理员可见。"),
            icon="log-out",
        ),
        "decline": Action(
            _("不同意借用"),
            lambda form: reservations.decline_reservation(**form.cleaned_data, **action_kwargs),
            DeclineReasonForm,
            guard=partial(reservations.require_reservation_declinable, loan),
            note=_("将通知借用人并告知原因。"),
            icon="circle-x",
        ),
        "confirm": Action(
            _("确认继续使用"),
            confirm_reservation,
            guard=partial(reservations.require_weekly_dates, loan),
            offered=weekly,
            success="",
            icon="check",
            group=on_behalf_group,
            note=_("请先向借用人核实。确认后，之后的预约将继续保留。"),
        ),
        "give_up": Action(
            _("取消本次预约"),
            lambda _form: waiting_list.cancel_loan_request(whole_series=False, **action_kwargs),
            guard=require_waiting,
            icon="x",
            group=on_behalf_group,
            note=_("取消后不能恢复，该预约将让给下一位申请人。"),
        ),
        "give_up_all": Action(
            _("取消全部预约"),
            lambda _form: waiting_list.cancel_loan_request(whole_series=True, **action_kwargs),
            guard=require_waiting,
            offered=weekly,
            icon="x",
            group=on_behalf_group,
            note=_("后续预约将全部取消，不能恢复。"),
        ),
    }


def _build_loan_actions(request: Request, loan: Loan, now: datetime) -> dict[str, Action]:
    """Build the actions available on a loan once the item is out."""
    action_kwargs: dict[str, Any] = {"loan": loan, "by": request.viewer, "now": now}
    is_out = loan.state == State.OUT
    piece_count = loan.piece_count

    def renew_and_flash_due_date(*, override: bool, on: date | None = None) -> None:
        day = format_short_date(renewals.renew_loan(override=override, on=on, **action_kwargs).due_on)
        messages.success(request, _("%(thing)s已续借至%(day)s。") % {"thing": loan.item, "day": day})

    def record_returned_item_condition(form: ReturnConditionForm) -> None:
        values = form.cleaned_data
        lending.record_return_condition(
            condition_note=values["look"],
            photo=values["photo"],
            broken=values["broken"],
            count=values.get("count"),
            on=values.get("on"),
            **action_kwargs,
        )

    return {
        "look": Action(
            _("办理归还") if is_out else _("登记验收情况"),
            record_returned_item_condition,
            partial(ReturnForm, piece_count=piece_count) if is_out else ReturnConditionForm,
            guard=partial(lending.require_copy_handed_over, loan),
            note=_("验收记录和照片仅借用点管理员可见。"),
            icon="log-in",
        ),
        "renew": Action(
            _("续借"),
            lambda form: renew_and_flash_due_date(override=form.cleaned_data["anyway"], on=form.cleaned_data["on"]),
            RenewalForm,
            guard=partial(renewals.require_loan_out, loan),
            offered=loan.item.kind != ItemKind.ROOM,
            success="",
            icon="history",
            note=_("到期日将按借用规则顺延。如破例续借，会在借用记录中注明。"),
        ),
        "renew_anyway": Action(
            _("续借"), lambda _form: renew_and_flash_due_date(override=True), offered=False, success=""
        ),  # older pages post it
        "fetch": Action(
            _("安排上门取书"),
            lambda _form: waiting_list.request_book_pickup_from_home(**action_kwargs),
            guard=partial(waiting_list.require_pickup_possible, loan),
            icon="house",
            note=_("将生成一条互助需求，由社区安排志愿者上门。"),
        ),
        "lose": Action(
            _("登记遗失"),
            lambda form: lending.mark_loan_lost(**action_kwargs, **form.cleaned_data),
            partial(LossForm, piece_count=piece_count),
            guard=partial(lending.require_loan_losable, loan),
            icon="circle-help",
            note=_("登记遗失仅用于统计，不要求赔偿。找回后扫码即可恢复。"),
        ),
    }


@declare_page_access(signed_in=True, post=True)
def show_loan(request: Request, uuid: UUID) -> HttpResponse:
    """Show one loan with the keeper's next actions; the borrower's own buttons also post here."""
    viewer = request.viewer
    now = timezone.now()
    from_borrower = "own" in request.POST
    purpose = "own" if from_borrower else "desk"
    loan = gate.get_visible_or_404(Loan.objects.select_related(*loans.JOINS), viewer, purpose, uuid=uuid)
    if from_borrower:
        return _serve_borrower_button(request, loan, now)

    series: list[Loan] = []
    if not loan.item.is_book:
        series = list(Loan.objects.filter(series=loan.series).select_related("item").order_by("starts_at", "pk"))
    if loan.state == State.OUT:
        loan.piece_count = max(1, sum(piece.state == State.OUT and piece.due_on == loan.due_on for piece in series))

    # The pieces that were handed over share the series too, without making it weekly.
    requested_date_count = sum(other.copy_id is None for other in series)
    is_weekly = requested_date_count > 1 or any(other.confirm_by for other in series)
    actions = _build_request_actions(request, loan, now, weekly=is_weekly)
    actions |= _build_loan_actions(request, loan, now)

    # Renewing an item, losing it or finding it broken on return ("look") can leave other people's reservations without
    # a copy. These actions therefore list the item's reservations first, and afterwards warn of any that they broke.
    for name in ("renew", "lose", "look"):
        actions[name] = add_dependency_check(request, actions[name], loan.item)

    # `serve_record` runs a posted action even if it is no longer offered, as after a double click, and leaves it to
    # the action to refuse. For these three, the page is just reloaded instead.
    posted_name = get_posted_action(request)
    if posted_name in {"hand", "decline", "look"} and not actions[posted_name].is_offered:
        return redirect(request.path)

    record = Record(
        title=loan.item.title,
        url=request.path,
        parent=Link(_("借用记录"), reverse("sharing:loans", args=[loan.station.uuid])),
        layout=choose_base_template(viewer),
        template="sharing/loan.html",
        facts="sharing/loan_facts.html",
        dated=loan,
        context=lambda: {
            "loan": loan,
            "state": build_loan_state_cell(loan),
            "due": None if loan.closed_at else build_due_cell(loan.due_on, to_local_date(now)),
            "home": get_community_title(loan.to_path),
            "series": [(series_loan, build_loan_state_cell(series_loan)) for series_loan in loans.merge_pieces(series)],
            "weekly": is_weekly,
            "group_phone": loans.get_group_phone(loan) if loan.group and not loan.person else "",
            "rivals": _rank_competing_requests(loan, now),
            "stranded": _list_reservations_of_unusable_item(loan),
            "history": _list_loan_history(loan),
        },
    )
    next_step = NEXT_STEPS.get(loan.state, "")
    links = [Link(_("预览公开页面"), reverse("sharing:item", args=[loan.item.uuid]), "eye")]
    return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(signed_in=True)
def download_damage_photo(request: Request, uuid: UUID) -> HttpResponse:
    """Serve the photo taken when an item was returned, to the station's keepers.

    The upload may also have been a PDF. An image is shown in the page, whereas a PDF is served as a download. Every
    download must declare whose personal data it holds, for the access log.
    """
    loan = gate.get_visible_or_404(Loan.objects.select_related("photo"), request.viewer, "desk", uuid=uuid)
    photo = loan.photo
    content = storage.read_file(photo.path) if photo else None
    if photo is None or content is None:
        raise Http404

    response = HttpResponse(content, content_type=photo.content_type)
    is_pdf = photo.width is None  # only an image has a width
    if is_pdf:
        borrower_uuids = iter_column_uuids(Loan.objects.filter(uuid=uuid), "person__uuid")
        disclosure = Disclosure(borrower_uuids, field="loans", purpose=gettext_noop("下载交来的文件"))
        mark_as_download(response, f"{photo.uuid}.pdf", discloses=disclosure)

    return response
