"""Staff pages for the balances of hours between communities, and for their settlements."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from operator import attrgetter
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.timebank import group_paper
from mulin.apps.timebank.actions import settlements
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.models import Clearing, Signature
from mulin.apps.timebank.queries import community_balances
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing import parse_uuid
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    Record,
    TimelineItem,
    serve_list,
    serve_record,
)


def _select_visible_settlements(viewer: Viewer) -> QuerySet[Clearing]:
    """Return all settlements for the sub-district, and for a community those that include it."""
    if settlements.may_manage_whole_time_bank(viewer):
        return Clearing.objects.all()
    return Clearing.objects.filter(
        pk__in=gate.filter_visible(Signature.objects.all(), viewer, "read").values("clearing")
    )


class SignatureForm(forms.Form):
    """A form for the community that signs a settlement and, with `objecting`, its objection."""

    path = forms.ChoiceField(label=gettext_lazy("社区"))
    objection = forms.CharField(label=gettext_lazy("异议内容"), max_length=200)

    def __init__(self, *args: Any, lines: list[Signature], objecting: bool) -> None:
        super().__init__(*args)
        self.fields["path"].choices = [(line.place.path, line.place.title) for line in lines]  # type: ignore[attr-defined]
        if not objecting:
            del self.fields["objection"]


def _build_settlement_state_cell(settlement: Clearing) -> Cell:
    if settlement.agreed_at:
        return Cell(_("已结清"), style="state state--done")
    return Cell(_("待核对"), style="state state--waiting")


def _build_balance_rows(balances: list[community_balances.CommunityBalance], viewer: Viewer) -> list[tuple[str, ...]]:
    """Return the hours given, received and settled by each of the viewer's communities that has any."""
    rows = []
    for balance in balances:
        figures = (balance.minutes_given, balance.minutes_received, balance.minutes_settled)
        if any(figures) and viewer.can(MANAGE_HOURS_PERMISSION, balance.path):
            rows.append((balance.title, *(format_minutes(minutes) for minutes in figures)))
    return rows


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_settlements(request: Request) -> HttpResponse:
    """List the settlements, with the hours that each community gave and received."""
    viewer = request.viewer
    balances = community_balances.compute_community_balances()
    if "row" in request.POST:  # posted by the former page that showed all settlements
        uuid = parse_uuid(request.POST["row"])
        if uuid and _select_visible_settlements(viewer).filter(uuid=uuid).exists():
            return _serve_settlement(request, uuid)
        messages.error(request, _("该结算单已作废，请查看最新的结算单。"))
        return redirect("timebank:clearings")

    titles = {balance.path: balance.title for balance in balances}
    open_minutes = {balance.path: balance.open for balance in balances}
    debts = [
        (titles[debtor], titles[creditor], minutes)
        for debtor, creditor, minutes in community_balances.compute_debts_from_balances(open_minutes)
        if viewer.can(MANAGE_HOURS_PERMISSION, debtor) or viewer.can(MANAGE_HOURS_PERMISSION, creditor)
    ]

    def draw_up_settlement(_form: object) -> str:
        settlement = settlements.create_settlement(by=viewer, now=timezone.now())
        return reverse("timebank:clearing", args=[settlement.uuid])

    def build_debts_cell(settlement: Clearing) -> Cell:
        debt_texts = (
            f"{debtor} → {creditor} {format_minutes(minutes)}"
            for debtor, creditor, minutes in community_balances.list_settlement_debts(settlement, titles)
        )
        return Cell(_("；").join(debt_texts), style="wraps")

    draw_action = Action(
        _("生成结算单"),
        draw_up_settlement,
        guard=partial(settlements.require_no_open_settlement, Clearing.objects.all()),
        offered=bool(debts),
        note=_("按各社区目前互欠的时长生成结算单。各社区签字、街道结清后才会记账。"),
        icon="plus",
    )
    listing = Listing(
        title=gettext_lazy("社区结算"),
        subtitle=_("跨社区服务的时长往来"),
        rows=_select_visible_settlements(viewer).order_by("-pk"),
        columns=[
            Column(
                gettext_lazy("制单日期"),
                lambda settlement: Cell(
                    to_local_date(settlement.drawn_at), reverse("timebank:clearing", args=[settlement.uuid])
                ),
                sort="drawn_at",
            ),
            Column(gettext_lazy("往来"), build_debts_cell),
            Column(gettext_lazy("状态"), _build_settlement_state_cell),
            Column(gettext_lazy("结清时间"), "agreed_at", sort="agreed_at"),
        ],
        export=Export(NOBODY),
        actions={"draw": draw_action} if settlements.may_manage_whole_time_bank(viewer) else {},
        primary="draw",
        empty=_("暂无结算单"),
    )

    context = {
        "section": "clearings",
        "columns": [_("社区"), _("提供时长"), _("接受时长"), _("已结清")],
        "table": _build_balance_rows(balances, viewer),
        "owing": debts,
    }
    return serve_list(request, listing, "timebank/clearings.html", context)


def _list_settlement_history(settlement: Clearing, signatures: list[Signature]) -> list[TimelineItem]:
    names = actor_names.get_public_actor_names(f"login:{ref}" for ref in (settlement.drawn_by, settlement.agreed_by))
    signature_items = [
        TimelineItem(
            signature.signed_at, _("%(place)s签字") % {"place": signature.place.title}, str(signature.signer or "")
        )
        for signature in signatures
        if signature.signed_at
    ]
    items = [
        TimelineItem(
            settlement.drawn_at,
            pgettext("history", "生成结算单"),
            names.get(f"login:{settlement.drawn_by}", ""),
            icon="file-text",
        ),
        *sorted(signature_items, key=attrgetter("at")),
    ]
    if settlement.agreed_at:
        items.append(TimelineItem(settlement.agreed_at, _("已结清"), names.get(f"login:{settlement.agreed_by}", "")))

    return items[::-1]  # latest first


def _build_settlement_actions(
    settlement: Clearing, signatures: list[Signature], viewer: Viewer, now: datetime
) -> dict[str, Action]:
    """Return a settlement's actions: a community signs or objects, and the sub-district posts or discards it."""
    action_kwargs: dict[str, Any] = {"row": settlement, "by": viewer, "now": now}
    own_paths = settlements.list_places_viewer_signs_for(viewer)
    own_signatures = [signature for signature in signatures if signature.place.path in own_paths]
    actions = {}

    def discard_and_redirect(_form: object) -> str:
        settlements.discard_settlement(**action_kwargs)
        return reverse("timebank:clearings")

    if own_signatures:
        signable_lines = [
            line for line in own_signatures if not settlements.is_barred_from_signing(line, signatures, viewer)
        ]
        actions["sign"] = Action(
            _("核对签字"),
            lambda form: settlements.sign_settlement(**form.cleaned_data, **action_kwargs),
            partial(SignatureForm, lines=own_signatures, objecting=False),
            guard=partial(settlements.require_settlement_open, settlement),
            offered=any(not line.signed_at for line in signable_lines),
            icon="pencil-line",
            note=_("代表本社区确认结算单上的时长。"),
        )
        actions["object"] = Action(
            _("提出异议"),
            lambda form: settlements.sign_settlement(**form.cleaned_data, **action_kwargs),
            partial(SignatureForm, lines=own_signatures, objecting=True),
            guard=partial(settlements.require_settlement_open, settlement),
            offered=bool(signable_lines),
            icon="triangle-alert",
            note=_("街道和有关社区都能看到异议内容。本社区签字前，结算单不能结清。"),
        )

    if settlements.may_manage_whole_time_bank(viewer):
        actions["agree"] = Action(
            _("结清"),
            lambda _form: settlements.post_settlement_to_ledger(**action_kwargs),
            icon="check",
            note=_("结算单上的时长将立即在各社区账户之间划转。"),
            guard=partial(settlements.require_settlement_postable, signatures, viewer),
            offered=settlement.agreed_at is None,
        )
        actions["discard"] = Action(
            _("作废"),
            discard_and_redirect,
            guard=partial(settlements.require_settlement_discardable, settlement),
            icon="trash-2",
            note=_("结算单及已有签字将一并删除，之后可重新生成。"),
        )

    return actions


def _describe_next_actor(signatures: list[Signature], viewer: Viewer) -> str:
    """Name who can sign for the viewer's community or, once all have signed, who can post."""
    unsigned_lines = [line for line in signatures if not line.signed_at]
    if not unsigned_lines:
        return settlements.describe_poster(signatures)

    own_paths = settlements.list_places_viewer_signs_for(viewer)
    own_line = next((line for line in unsigned_lines if line.place.path in own_paths), None)
    return settlements.describe_signer(own_line, signatures) if own_line else ""


def _serve_settlement(request: Request, uuid: UUID) -> HttpResponse:
    settlement = get_object_or_404(_select_visible_settlements(request.viewer), uuid=uuid)
    now = timezone.now()
    # A community's row exists before it signs; `signed_at` tells whether it has.
    signatures = list(settlement.signatures.select_related("place", "signer").order_by("place__path"))
    actions = _build_settlement_actions(settlement, signatures, request.viewer, now)

    def build_context() -> dict[str, Any]:
        titles = {signature.place.path: signature.place.title for signature in signatures}
        return {
            "row": settlement,
            "state": _build_settlement_state_cell(settlement),
            "lines": signatures,
            "unsigned": [signature.place.title for signature in signatures if not signature.signed_at],
            "second_person": partial(_describe_next_actor, signatures, request.viewer),
            "owing": community_balances.list_settlement_debts(settlement, titles),
            "history": partial(_list_settlement_history, settlement, signatures),
        }

    record = Record(
        title=_("%(day)s的结算单") % {"day": format_short_date(to_local_date(settlement.drawn_at))},
        url=reverse("timebank:clearing", args=[uuid]),
        parent=Link(_("社区结算"), reverse("timebank:clearings")),
        template="timebank/clearing.html",
        facts="timebank/clearing_facts.html",
        context=build_context,
    )

    offered_steps = [name for name in ("sign", "agree") if name in actions and actions[name].is_offered]
    next_step = offered_steps[0] if offered_steps else ""
    return serve_record(
        request,
        record,
        actions,
        next_step=next_step,
        links=[Link(_("打印"), reverse("timebank:clearing_pdf", args=[uuid]), "printer")],
    )


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def show_settlement(request: Request, uuid: UUID) -> HttpResponse:
    """Show a settlement between communities, with its signatures."""
    return _serve_settlement(request, uuid)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def download_settlement(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a settlement, for the communities to sign."""
    return group_paper.render_settlement_pdf(get_object_or_404(_select_visible_settlements(request.viewer), uuid=uuid))
