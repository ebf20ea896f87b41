"""Staff pages for street signs: which are outdated, which are to be made, and what each says today."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions import street_signs
from mulin.apps.press.actions.street_signs import MAP_EDIT_PERMISSION
from mulin.apps.press.desk.articles import LAYOUT
from mulin.apps.press.forms.street_signs import SignForm
from mulin.apps.press.models import Sign, SignKind, SignState
from mulin.apps.press.paper.branding import build_drawing_page
from mulin.apps.press.paper.street_signs import draw_sign_panel
from mulin.apps.press.queries.street_signs import (
    DEFAULT_DESTINATIONS,
    SignPosition,
    can_make_signs,
    list_outdated_signs,
)
from mulin.apps.press.table import build_sign_export_rows
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import build_pdf_unavailable_response, render_pdf_response
from mulin.core.forms.act_day import ActDayForm
from mulin.core.gate import Viewer
from mulin.core.places.drawn_map import is_estimated
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.models import Need
from mulin.core.places.queries import get_community_title, list_permitted_communities
from mulin.core.places.walking_network import build_in_force_filter, has_walking_network
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.models import Entry
from mulin.core.records.writing import parse_entry_rows
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    TimelineItem,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text
from mulin.engines import typeset

STATES: dict[str, tuple[Text, str]] = {
    SignState.PLANNED: (gettext_lazy("待安装"), "state state--waiting"),
    SignState.STANDING: (gettext_lazy("在用"), "state state--done"),
    SignState.GONE: (gettext_lazy("已拆除"), "state"),
}
STEPS = {
    "sign_planned": gettext_lazy("新增标牌"),
    "sign_put_up": gettext_lazy("登记安装"),
    "sign_renewed": gettext_lazy("登记更换"),
    "sign_taken_down": gettext_lazy("登记拆除"),
}


def _build_sign_list_link() -> Link:
    return Link(_("指路牌和导览图"), reverse("press:signs"))


def _build_sign_state_cell(sign: Sign) -> Cell:
    label, style = STATES.get(sign.state, ("", ""))
    return Cell(label, style=style)


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_street_signs(request: Request) -> HttpResponse:
    """List the street signs, marking the outdated ones with the reasons."""
    viewer = request.viewer
    signs = gate.filter_visible(Sign.objects.all(), request.viewer, "desk")
    outdated_reasons = {outdated.sign.pk: outdated.reasons for outdated in list_outdated_signs(signs, timezone.now())}
    signs_by_view = {
        "wrong": signs.filter(pk__in=outdated_reasons),
        "planned": signs.filter(state=SignState.PLANNED),
        "gone": signs.filter(state=SignState.GONE),
    }
    listed_signs = signs_by_view.get(request.GET.get("view", ""), signs.exclude(state=SignState.GONE))

    def build_name_cell(sign: Sign) -> Cell:
        reasons = outdated_reasons.get(sign.pk, ())
        tags = ((_("需更换"), "warm"),) if reasons else ()
        return Cell(sign.name, href=reverse("press:sign", args=[sign.uuid]), note=" ".join(reasons), tags=tags)

    listing = Listing(
        title=gettext_lazy("指路牌和导览图"),
        rows=listed_signs.order_by("place_path", "state", "pk"),
        views=[
            ListTab(_("全部")),
            ListTab(_("需更换"), "?view=wrong", len(outdated_reasons)),
            ListTab(_("待安装"), "?view=planned"),
            ListTab(_("已拆除"), "?view=gone"),
        ],
        filters=[
            SearchFilter(_("位置"), ["name"], storable=True),
            ChoiceFilter("kind", _("类别"), SignKind.choices),
            build_community_filter(viewer, MAP_EDIT_PERMISSION),
        ],
        columns=[
            Column(_("位置"), build_name_cell, sort="name"),
            Column(_("社区"), lambda sign: get_community_title(sign.place_path), sort="place_path"),
            Column(_("类别"), lambda sign: sign.get_kind_display(), sort="kind"),
            Column(_("状态"), _build_sign_state_cell),
            Column(_("安装日期"), "installed_on", sort="installed_on"),
        ],
        export=Export(NOBODY, build_sign_export_rows),
        primary=Link(_("新增标牌"), reverse("press:sign_new"), "plus"),
    )
    return serve_list(request, listing)


def _describe_how_signs_are_computed() -> str:
    if is_estimated():
        return _(
            "方向和步行时间按底图上的标注估计。底图未对齐到经纬度的，选观看方向时请把图的上方当作北。制作前请到现场核对箭头方向。"
        )
    return _("方向、步行时间（按老年人步速）和沿途有无台阶由系统自动计算。道路或设施有变化时，列表中会提示更换标牌。")


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def add_street_sign(request: Request) -> HttpResponse:
    """Show the form for a new street sign's position; its arrows are computed."""
    viewer = request.viewer
    now = timezone.now()
    needs = [
        (need.code, need.title)
        for need in Need.objects.filter(build_in_force_filter(to_local_date(now))).order_by("order")
    ]
    initial = {"kind": "post", "needs": [code for code, _name in needs if code in DEFAULT_DESTINATIONS], "heading": 0}

    def save_planned_sign(form: SignForm) -> str:
        cleaned = form.cleaned_data
        (lon, lat) = cleaned["point"]
        sign_fields = {name: cleaned[name] for name in ("kind", "name", "needs", "key")}
        sign = street_signs.plan_street_sign(
            place=cleaned["community"],
            spot=SignPosition(lon, lat, cleaned["heading"]),
            by=viewer,
            now=now,
            **sign_fields,
        )
        return reverse("press:sign", args=[sign.uuid])

    action = Action(
        _("新增标牌"),
        save_planned_sign,
        partial(
            SignForm, communities=list_permitted_communities(viewer, MAP_EDIT_PERMISSION), needs=needs, initial=initial
        ),
        button=_("生成标牌"),
        note=_describe_how_signs_are_computed(),
        intro="" if has_walking_network() else "press/sign_without_map.html",
    )
    return serve_action(request, ActionSubject(title=_("指路牌和导览图"), url=reverse("press:signs")), action)


def _get_sign_or_404(request: Request, uuid: UUID) -> Sign:
    viewer = request.viewer
    return gate.get_visible_or_404(Sign.objects.select_related("place"), viewer, "desk", uuid=uuid)


def _build_sign_timeline(sign: Sign) -> list[TimelineItem]:
    entries = parse_entry_rows(Entry.objects.filter(verb__in=STEPS, payload__contains=str(sign.uuid)).order_by("-seq"))
    actor_names_by_ref = actor_names.get_public_actor_names(entry.actor for entry in entries)
    return [
        TimelineItem(entry.at, STEPS[entry.verb], actor_names_by_ref.get(entry.actor, ""), describe_late_entry(entry))
        for entry in entries
    ]


def _list_outdated_reasons(sign: Sign) -> list[str]:
    outdated_signs = list_outdated_signs(Sign.objects.filter(pk=sign.pk), timezone.now())
    return [reason for outdated in outdated_signs for reason in outdated.reasons]


def _build_sign_record(sign: Sign) -> Record:
    return Record(
        title=sign.name,
        url=reverse("press:sign", args=[sign.uuid]),
        parent=_build_sign_list_link(),
        layout=LAYOUT,
        template="press/sign.html",
        facts="press/sign_facts.html",
        context=lambda: {
            "sign": sign,
            "mapped": can_make_signs(sign.place_path),
            "state": _build_sign_state_cell(sign),
            "community": get_community_title(sign.place_path),
            "reasons": _list_outdated_reasons(sign),
            "history": partial(_build_sign_timeline, sign),
        },
    )


def _build_sign_actions(viewer: Viewer, sign: Sign) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"sign": sign, "by": viewer, "now": timezone.now()}
    installing_verb = "sign_renewed" if sign.state == SignState.STANDING else "sign_put_up"
    return {
        "up": Action(
            STEPS[installing_verb],
            lambda form: street_signs.record_sign_installed(**action_kwargs, **form.cleaned_data),
            ActDayForm,
            guard=partial(street_signs.require_sign_in_use, sign),
            icon="check",
            note=_("将存档当前牌面上的方向和步行时间。"),
        ),
        "down": Action(
            STEPS["sign_taken_down"],
            lambda form: street_signs.record_sign_removed(**action_kwargs, **form.cleaned_data),
            ActDayForm,
            offered=sign.state != SignState.GONE,
            icon="trash-2",
            note=_("该标牌将记为已拆除。如需重新安装，须重新登记。"),
        ),
    }


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def show_street_sign(request: Request, uuid: UUID) -> HttpResponse:
    """Show a street sign as it would be made today, and what is outdated on the installed one."""
    sign = _get_sign_or_404(request, uuid)
    download_link = Link(_("下载印刷文件"), f"{reverse('press:sign_picture', args=[uuid])}?pdf=1", "printer")
    links = [download_link]
    next_step: str | Link = "up" if sign.state == SignState.PLANNED else download_link
    if not can_make_signs(sign.place_path):  # the map has been withdrawn
        links = []
        next_step = ""

    return serve_record(
        request, _build_sign_record(sign), _build_sign_actions(request.viewer, sign), next_step=next_step, links=links
    )


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def download_sign_panel(request: Request, uuid: UUID) -> HttpResponse:
    """Serve a sign's panel as SVG, or with `?pdf` as a PDF with bleed and crop marks."""
    sign = _get_sign_or_404(request, uuid)
    try:
        panel = draw_sign_panel(sign, timezone.now())
    except (typeset.NoFont, Refusal) as reason:
        return build_pdf_unavailable_response(reason)

    if "pdf" in request.GET:
        return render_pdf_response(
            "drawn", build_drawing_page(panel, cut=True), file=f"sign-{sign.kind}-{sign.pk}", discloses=NOBODY
        )

    return HttpResponse(panel.svg(), content_type="image/svg+xml")


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def serve_sign_action(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Serve one action of a street sign's staff page at its own URL."""
    sign = _get_sign_or_404(request, uuid)
    if (action := _build_sign_actions(request.viewer, sign).get(what)) is None:
        raise Http404
    return serve_action(request, _build_sign_record(sign), action)
