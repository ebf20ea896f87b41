"""Management pages for an activity's sign-ups: the lists of attendees and helpers, and one party's page."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import F, QuerySet
from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop, pgettext_lazy

from mulin.apps.culture.actions import sign_ups, waiting_list_offers
from mulin.apps.culture.desk.activity_desk import DOING, DONE, ENDED, WAITING, ActivityDesk
from mulin.apps.culture.desk.contact_columns import build_contact_columns
from mulin.apps.culture.forms.sign_ups import CancelSignUpForm, CounterSignUpForm
from mulin.apps.culture.models import SignUp
from mulin.apps.culture.queries import activities, sign_up_lists
from mulin.apps.culture.rules.codes import parse_sign_up_code
from mulin.core import gate
from mulin.core.dates import drop_unknown_time
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    choose_base_template,
    serve_list,
    serve_record,
)

STATES = {
    "entered": (_("待抽签"), WAITING),
    "in": (_("已录取"), DONE),
    "offered": (_("递补待确认"), WAITING),
    "waiting": (pgettext_lazy("sign-up", "候补"), DOING),
    "gone": (_("已退出"), ENDED),
    "lapsed": (_("逾期未确认"), ENDED),
    "pending": (_("核对后计入"), WAITING),
    "declined": (_("不予报名"), ENDED),
    "double": (_("重复报名"), ENDED),
    "full": (_("已满，未计入"), ENDED),
}
TITLE = _("报名名单")


def _build_sign_up_time_cell(sign_up: SignUp) -> Cell:
    return Cell(drop_unknown_time(sign_up.signed_at), note=mark_late_entry("", sign_up.signed_at, sign_up.recorded_at))


def _build_sign_up_state_cell(sign_up: SignUp) -> Cell:
    # An attendee signs up for the whole activity, so only a helper's sign-up has an occasion.
    is_confirmed_helper = sign_up.occasion_id and sign_up.state == "in"
    label, style = (_("志愿者"), DONE) if is_confirmed_helper else STATES[sign_up.state]
    has_reserved_seat = sign_up.kept
    note = _("预留名额") if has_reserved_seat else ""
    return Cell(label, style=style, note=note)


def _find_party_by_code(desk: ActivityDesk, typed: str) -> sign_up_lists.SignUpParty | None:
    activity = desk.file.row
    code = parse_sign_up_code(typed)
    if not code:
        return None

    # The viewer's own parties are returned too, so pick the one that was asked for.
    for party in sign_up_lists.find_sign_up_parties_for_viewer(activity, desk.request.viewer, code):
        if party.head.code == code and party.head.activity_id == activity.pk:
            return party
    return None


def _serve_party_sign_up_page(desk: ActivityDesk, party: sign_up_lists.SignUpParty) -> HttpResponse:
    """Serve the page of a party: the people who signed up together and share one sign-up code."""
    request = desk.request
    details = desk.file
    activity = details.row
    head = party.head  # the sign-up whose state stands for the whole party
    has_seat_offer = head.state == SignUp.State.OFFERED  # a seat has become free for the party on the waiting list
    arguments: dict[str, Any] = {
        "number": activity.number,
        "code": head.code,
        "by": request.viewer,
        "now": details.now,
    }
    # An action without a `form` only asks for confirmation.
    actions = {
        "accept": Action(
            _("确认递补"),
            lambda _form: sign_ups.accept_offered_seat(**arguments),
            guard=partial(sign_ups.require_seat_offered, party.active),
            note=_("请在本人答复参加后再确认。"),
            icon="check",
        ),
        "told": Action(
            _("已通知，待答复"),
            lambda _form: waiting_list_offers.record_seat_offer_notified(**arguments),
            offered=has_seat_offer and head.untold,  # `untold`: nobody has told the party of the offer yet
            note=_(
                "请告知本人在下一个工作日下班前答复；如活动先开始，须在开始前答复。逾期未答复，名额将顺延给下一位。"
            ),
            icon="phone",
        ),
        "give_back": Action(
            _("退出报名"),
            lambda form: sign_ups.cancel_sign_up(only=form.cleaned_data.get("only", ""), **arguments),
            form=lambda *args: CancelSignUpForm(*args, party=party.active),
            guard=partial(sign_ups.require_sign_up_cancellable, activity, head, details.now),
            offered=bool(party.active),
            note=_("空出的名额将按候补顺序递补。此操作不可撤销。"),
            intro="culture/withdraw_intro.html",
            icon="log-out",
        ),
    }
    parent = Link(TITLE, desk.build_page_url("sign_ups"))
    if head.occasion:
        parent = Link(activity.title, desk.build_page_url("occasion", head.occasion.order))

    members = [(sign_up, _build_sign_up_state_cell(sign_up)) for sign_up in party.visible_sign_ups]
    party_context = {
        "head": head,
        "status": _build_sign_up_state_cell(head),
        "members": members,
        "active_names": [sign_up.who for sign_up in party.visible_sign_ups if sign_up in party.active],
    }
    record = Record(
        title=_("报名号 %(code)s") % {"code": head.code},
        url=desk.build_page_url("sign_ups", code=head.code),
        parent=parent,
        template="culture/sign_up.html",
        facts="culture/activity_facts.html",
        context=lambda: desk.build_context() | party_context,
        layout=choose_base_template(request.viewer),
    )
    return serve_record(request, record, actions, next_step="accept")


def _build_sign_up_export(viewer: Viewer) -> Export | None:
    field = "contact" if viewer.can_somewhere("people.edit") else "name"

    def build_export_disclosure(rows: QuerySet[SignUp]) -> Disclosure:
        return Disclosure(iter_column_uuids(rows, "person__uuid"), field, gettext_noop("导出活动的报名名单"))

    return Export(build_export_disclosure) if viewer.grants else None


def _build_sign_up_columns(desk: ActivityDesk, own_column: Column) -> list[Column]:
    """Build the columns shared by the attendee and helper lists, plus `own_column`: the lottery rank or the shift."""
    viewer = desk.request.viewer
    # A party's page is the attendee list's address with `?code=`, so on that list the query string is enough.
    attendee_list_url = desk.build_page_url("sign_ups")
    base_url = "" if desk.request.path == attendee_list_url else attendee_list_url

    def build_name_cell(sign_up: SignUp) -> Cell:
        is_guest = sign_up.person and sign_up.person.guest and not sign_up.unchecked
        tags: list[tuple[Any, str]] = []
        if not sign_up.first:
            tags.append((_("同行"), ""))
        if is_guest:
            tags.append((pgettext_lazy("one person", "来宾"), ""))
        if sign_up.unchecked:
            tags.append((_("未核对"), ""))
        return Cell(sign_up.who, href=f"{base_url}?code={sign_up.code}", tags=tuple(tags))

    columns = [
        Column(_("姓名"), build_name_cell),
        Column(_("报名号"), "code", sort="code"),
        Column(_("状态"), _build_sign_up_state_cell, sort="state"),
        own_column,
        Column(_("报名时间"), _build_sign_up_time_cell, sort="signed_at"),
    ]
    if viewer.can_somewhere("people.edit"):
        columns.append(Column(_("电话"), lambda sign_up: build_call_cell(sign_up.person, viewer), exported=False))
        columns += build_contact_columns(desk.file.row, viewer, desk.file.now)
        columns.append(Column(_("核对情况"), lambda sign_up: _("未核对") if sign_up.unchecked else "", shown=False))
    return columns


def _build_sign_up_filters() -> list[SearchFilter | ChoiceFilter]:
    return [
        SearchFilter(_("姓名或报名号"), ["person__name", "name", "code"]),
        ChoiceFilter("state", _("状态"), [(name, label) for name, (label, _style) in STATES.items()]),
    ]


@declare_page_access(signed_in=True)
def list_activity_helpers(request: Request, number: str) -> HttpResponse:
    """List who took which shift of an activity, in order of time."""
    viewer = request.viewer
    desk = ActivityDesk(request, activities.get_activity_or_404(number, viewer, timezone.now(), "run"))
    helpers = gate.filter_visible(desk.file.row.sign_ups.exclude(occasion=None), viewer, "list")
    listing = Listing(
        title=_("志愿者名单"),
        parent=desk.parent,
        rows=helpers.select_related("person__place", "occasion").order_by("occasion__starts_at", "pk"),
        columns=_build_sign_up_columns(desk, Column(_("场次"), "occasion__starts_at", sort="occasion__starts_at")),
        filters=_build_sign_up_filters(),
        export=_build_sign_up_export(viewer),
        links=desk.list_sign_up_check_links(),
        layout=choose_base_template(viewer),
    )
    return serve_list(request, listing, "culture/sign_ups.html", desk.build_context("helpers"))


@declare_page_access(signed_in=True, post=True)
def list_activity_sign_ups(request: Request, number: str) -> HttpResponse:
    """List an activity's sign-ups in lottery order; `?code=` opens the people who share one sign-up code."""
    viewer = request.viewer
    details = activities.get_activity_or_404(number, viewer, timezone.now(), "run")
    desk = ActivityDesk(request, details)
    activity = details.row
    if "code" in request.GET:
        party = _find_party_by_code(desk, request.GET["code"])
        if party is None:
            raise Http404
        return _serve_party_sign_up_page(desk, party)

    sign_up_action = desk.build_action(
        _("登记报名"),
        CounterSignUpForm,
        sign_ups.sign_up_party,
        then=lambda code: desk.build_page_url("sign_ups", do="come", last=code),
        guard=partial(sign_ups.require_sign_ups_taken, activity),
        offered=details.open,
        note=_("只公开报名号，不公开姓名。"),
        intro="culture/come_intro.html",
        icon="plus",
    )
    attendees = gate.filter_visible(activity.sign_ups.filter(occasion=None), viewer, "list").select_related(
        "person__place"
    )
    totals = sign_up_lists.compute_sign_up_totals(activity)
    tabs = [ListTab(_("全部"))]
    for state in ("in", "offered", "waiting"):
        label, _style = STATES[state]
        tabs.append(ListTab(label, f"?state={state}"))
    paste_links = desk.list_paste_links() if sign_up_action.is_offered else []

    listing = Listing(
        title=TITLE,
        subtitle=_("报名 %(all)s 人，录取 %(placed)s 人，候补 %(waiting)s 人。") % totals._asdict(),
        parent=desk.parent,
        rows=attendees.order_by(F("rank").asc(nulls_last=True), "pk"),
        columns=_build_sign_up_columns(desk, Column(_("抽签顺序"), "rank", sort="rank", numeric=True)),
        views=tabs,
        filters=_build_sign_up_filters(),
        export=_build_sign_up_export(viewer),
        actions={"come": sign_up_action},
        primary="come",
        links=[*paste_links, *desk.list_sign_up_check_links()],
        layout=choose_base_template(request.viewer),
    )
    # After a sign-up, `?last=` carries its code.
    just_signed_up = _find_party_by_code(desk, request.GET.get("last", ""))
    context = desk.build_context("sign_ups") | {"last": just_signed_up}
    return serve_list(request, listing, "culture/sign_ups.html", context)
