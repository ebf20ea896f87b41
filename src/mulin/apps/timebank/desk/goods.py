"""Staff pages for goods: a community's list, and handing them over at the counter."""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from django.db import transaction
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, require_uninvolved_worker
from mulin.apps.timebank.actions.goods import offer_goods, redeem_goods, withdraw_goods
from mulin.apps.timebank.forms.goods import GoodsListForm, PurchaseForm
from mulin.apps.timebank.models import Account, Goods, Holder
from mulin.apps.timebank.queries.goods import count_goods_handed_out, select_goods
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.places.queries import list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, BulkAction, Column, Listing, ListTab, paper_sheet, serve_list

_LATE_ENTRY_PERIOD = timedelta(days=31)  # how long withdrawn goods can still be chosen, for an earlier day


def build_purchase_action(request: Request, holder: Holder, account: Account) -> Action:
    """Return the action that pays for goods with a card."""
    offered_goods = list(select_goods(holder.place_path, since=timezone.localdate() - _LATE_ENTRY_PERIOD))
    return Action(
        _("兑换物品"),
        lambda form: redeem_goods(holder=holder, by=request.viewer, now=timezone.now(), **form.cleaned_data),
        partial(PurchaseForm, offered_goods=offered_goods),
        guard=partial(require_uninvolved_worker, request.viewer, holder.place_path, holder.person),
        offered=bool(offered_goods) and account.status == "open",
        note=_("立即扣除时长，请当面告知持卡人后再保存。登记有误的，由同事在收支明细中冲正。"),
        icon="ticket",
        group=_("代持卡人办理"),
        frequent=any(goods.withdrawn_on is None for goods in offered_goods),
    )


def _build_offer_action(request: Request) -> Action:
    def save_goods(form: GoodsListForm) -> None:
        offer_goods(
            community=form.cleaned_data["community"],
            prices=form.prices,
            source=form.cleaned_data["source"],
            by=request.viewer,
            now=timezone.now(),
        )

    return Action(
        _("上架物品"),
        save_goods,
        partial(GoodsListForm, communities=list_permitted_communities(request.viewer, MANAGE_HOURS_PERMISSION)),
        note=_("有的地方规定时长只能兑换服务，请先核实。物品和所需时长对本社区居民公开；同名物品再次上架即为调价。"),
        icon="plus",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )


def _build_withdrawal_action(request: Request, ticked: list[Goods]) -> Action:
    @transaction.atomic
    def withdraw_ticked_goods(_form: object) -> None:
        for goods in ticked:
            withdraw_goods(row=goods, by=request.viewer, now=timezone.now())

    return Action(_("下架物品"), withdraw_ticked_goods, note=_("今天起不能再兑换，已有的兑换记录不变。"))


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_goods(request: Request) -> HttpResponse:
    """List the goods on offer, or the withdrawn ones, with how many of each were handed out."""
    shows_withdrawn = bool(request.GET.get("past"))
    visible_goods = gate.filter_visible(Goods.objects.select_related("place"), request.viewer, "desk")
    quantities = count_goods_handed_out()

    listing = Listing(
        title=gettext_lazy("可兑换物品"),
        subtitle=_("未上架物品的社区，时长只能兑换服务。兑换在持卡人的储蓄卡页面办理。"),
        rows=visible_goods.exclude(withdrawn_on__isnull=shows_withdrawn).order_by("place__path", "minutes", "pk"),
        views=[ListTab(_("可兑换"), "?"), ListTab(_("已停止兑换"), "?past=1")],
        columns=[
            Column(_("物品名称"), lambda goods: goods.name, sort="name"),
            Column(_("每份所需时长"), lambda goods: format_minutes(goods.minutes), sort="minutes"),
            Column(_("已兑换份数"), lambda goods: str(quantities[goods.uuid])),
            Column(_("社区"), lambda goods: goods.place.title),
            Column(_("依据"), lambda goods: goods.source),
        ],
        key="" if shows_withdrawn else "uuid",
        bulk={"withdraw": BulkAction(_("下架物品"), partial(_build_withdrawal_action, request), icon="minus")},
        actions={"offer": _build_offer_action(request)},
        primary="offer",
        export=None,
    )
    return serve_list(request, listing, "timebank/list.html", {"section": "goods"})
