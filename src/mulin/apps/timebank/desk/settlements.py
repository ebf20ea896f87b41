"""Staff pages for the balances of hours between communities, and for their settlements."""

from __future__ import annotations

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
from mulin.apps.timebank.rules.participants import is_viewer_among_participants
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.language import format_short_date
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


def _build_settlement_state_cell(row: Clearing) -> Cell:
    return (
        Cell(_("已结清"), style="state state--done")
        if row.agreed_at
        else Cell(_("待核对"), style="state state--waiting")
    )


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_settlements(request: Request) -> HttpResponse:
    """List the settlements, with the hours that each community gave and received."""
    viewer = request.viewer
    every = community_balances.compute_community_balances()
    if "row" in request.POST:  # a form of the page on which all settlements stood
        if (uuid := parse_uuid(request.POST["row"])) and _select_visible_settlements(viewer).filter(uuid=uuid).exists():
            return _serve_settlement(request, uuid)
        messages.error(request, _("该结算单已作废，请查看最新的结算单。"))
        return redirect("timebank:clearings")
    titles = {one.path: one.title for one in every}
    owing = [
        (titles[who], titles[to], minutes)
        for who, to, minutes in community_balances.compute_debts_from_balances({one.path: one.open for one in every})
        if viewer.can(MANAGE_HOURS_PERMISSION, who) or viewer.can(MANAGE_HOURS_PERMISSION, to)
    ]
    draw = Action(
        _("生成结算单"),
        lambda _form: reverse(
            "timebank:clearing", args=[settlements.create_settlement(by=viewer, now=timezone.now()).uuid]
        ),
        offered=bool(owing) and not Clearing.objects.filter(agreed_at=None).exists(),
        note=_("按当前往来生成，暂不记账。各社区签字后，由其他同事结清。"),
        icon="plus",
    )
    listing = Listing(
        title=gettext_lazy("社区结算"),
        subtitle=_("跨社区服务的时长往来"),
        rows=_select_visible_settlements(viewer).order_by("-pk"),
        columns=[
            Column(
                gettext_lazy("制单日期"),
                lambda row: Cell(to_local_date(row.drawn_at), reverse("timebank:clearing", args=[row.uuid])),
                sort="drawn_at",
            ),
            Column(
                gettext_lazy("往来"),
                lambda row: Cell(
                    _("；").join(
                        f"{who} → {to} {format_minutes(time)}"
                        for who, to, time in community_balances.list_settlement_debts(row, titles)
                    ),
                    style="wraps",
                ),
            ),
            Column(gettext_lazy("状态"), _build_settlement_state_cell),
            Column(gettext_lazy("结清时间"), "agreed_at", sort="agreed_at"),
        ],
        export=Export(NOBODY),
        actions={"draw": draw} if settlements.may_manage_whole_time_bank(viewer) else {},
        primary="draw",
        empty=_("暂无结算单"),
    )
    context = {
        "section": "clearings",
        "columns": [_("社区"), _("提供时长"), _("接受时长"), _("已结清")],
        "table": [
            (one.title, format_minutes(one.gave), format_minutes(one.got), format_minutes(one.settled))
            for one in every
            if (one.gave or one.got or one.settled) and viewer.can(MANAGE_HOURS_PERMISSION, one.path)
        ],
        "owing": owing,
    }
    return serve_list(request, listing, "timebank/clearings.html", context)


def _list_settlement_history(row: Clearing, lines: list[Signature]) -> list[TimelineItem]:
    who = actor_names.get_public_actor_names(f"login:{ref}" for ref in (row.drawn_by, row.agreed_by))
    signed = [
        TimelineItem(line.signed_at, _("%(place)s签字") % {"place": line.place.title}, str(line.signer or ""))
        for line in lines
        if line.signed_at
    ]
    items = [
        TimelineItem(
            row.drawn_at, pgettext("history", "生成结算单"), who.get(f"login:{row.drawn_by}", ""), icon="file-text"
        ),
        *sorted(signed, key=attrgetter("at")),
    ]
    if row.agreed_at:
        items.append(TimelineItem(row.agreed_at, _("已结清"), who.get(f"login:{row.agreed_by}", "")))
    return items[::-1]


def _serve_settlement(request: Request, uuid: UUID) -> HttpResponse:
    viewer = request.viewer
    listed = reverse("timebank:clearings")
    row = get_object_or_404(_select_visible_settlements(viewer), uuid=uuid)
    how: dict[str, Any] = {"row": row, "by": viewer, "now": timezone.now()}
    lines = list(row.signatures.select_related("place", "signer").order_by("place__path"))
    own = [line for line in lines if line.place.path in settlements.list_places_viewer_signs_for(viewer)]
    waits = row.agreed_at is None
    drew = is_viewer_among_participants(viewer, {row.drawn_by})
    actions = {}

    def discard_and_redirect(_form: object) -> str:
        settlements.discard_settlement(**how)
        return listed

    if own:
        actions["sign"] = Action(
            _("核对签字"),
            lambda form: settlements.sign_settlement(**form.cleaned_data, **how),
            partial(SignatureForm, lines=own, objecting=False),
            offered=waits and not drew and not all(line.signed_at for line in own),
            icon="pencil-line",
            note=_("代表本社区确认结算单上的时长。"),
        )
        actions["object"] = Action(
            _("提出异议"),
            lambda form: settlements.sign_settlement(**form.cleaned_data, **how),
            partial(SignatureForm, lines=own, objecting=True),
            offered=waits and not drew,
            icon="triangle-alert",
            note=_("街道和有关社区均可见。本社区签字前不能结清。"),
        )
    if settlements.may_manage_whole_time_bank(viewer):
        actions["agree"] = Action(
            _("结清"),
            lambda _form: settlements.post_settlement_to_ledger(**how),
            icon="check",
            note=_("结算单上的时长将立即在各社区账户之间划转。"),
            offered=waits
            and all(line.signed_at for line in lines)
            and not is_viewer_among_participants(viewer, {row.drawn_by, *(line.signed_by for line in lines)}),
        )
        actions["discard"] = Action(
            _("作废"),
            discard_and_redirect,
            offered=waits,
            icon="trash-2",
            note=_("结算单及已有签字将一并删除，之后可重新生成。"),
        )
    record = Record(
        title=_("%(day)s的结算单") % {"day": format_short_date(to_local_date(row.drawn_at))},
        url=reverse("timebank:clearing", args=[uuid]),
        parent=Link(_("社区结算"), listed),
        template="timebank/clearing.html",
        facts="timebank/clearing_facts.html",
        context=lambda: {
            "row": row,
            "state": _build_settlement_state_cell(row),
            "lines": lines,
            "unsigned": [line.place.title for line in lines if not line.signed_at],
            "owing": community_balances.list_settlement_debts(
                row, {line.place.path: line.place.title for line in lines}
            ),
            "history": partial(_list_settlement_history, row, lines),
        },
    )
    next_step = next((name for name in ("sign", "agree") if name in actions and actions[name].offered), "")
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
