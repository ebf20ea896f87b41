"""The actions under a round's 更多操作, and the page of its link for the group."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions import rounds as actions
from mulin.apps.rounds.forms.rounds import OfferedQuestion, RoundChoices, RoundForm, TargetForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core import gate
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.access.qr import render_qr_svg
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.language import format_short_date
from mulin.core.people.facts import list_facts
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address, get_community_title
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import has_public_address, to_public_url
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, get_posted_action


def is_round_of_places(round_: Round) -> bool:
    """Return whether a round's targets are named by an address rather than by a resident."""
    return round_.target not in {Round.Target.PEOPLE, Round.Target.HOUSEHOLDS}


def resolve_target(round_: Round, form: TargetForm, viewer: Viewer) -> Target:
    """Return the target that a worker typed; if that is uncertain, the form asks."""
    if is_round_of_places(round_):
        kind = Kind.BUILDING if round_.target == Round.Target.BUILDINGS else Kind.DOOR
        place = find_place_by_address(round_.place_path, form.cleaned_data["target"])
        if place is None or place.kind != kind:
            raise Refusal(_("未找到该地点。请核对，或先登记门牌。"))
        return Target(place.path, place_id=place.pk)

    person = resolve_person_field(form, "target", viewer)
    if round_.target == Round.Target.PEOPLE:
        return Target(person.place_path, person_id=person.pk)
    require(person.place.kind == Kind.DOOR, _("请先登记门牌。"))
    return Target(person.place_path, place_id=person.place_id, household_id=person.household_id)


def _build_edit_form(round_: Round, viewer: Viewer, now: datetime, *form_data: Any) -> RoundForm:
    offers = None
    if round_.kind != Round.Kind.PAIRING:
        offers = [OfferedQuestion(question) for question in round_.questions]

    candidates_by_place = list_grid_worker_candidates([round_.place_path], to_local_date(now))
    choices = RoundChoices(
        handlers=candidates_by_place[round_.place_path],
        offers=offers,
        facts=list_facts(viewer, round_.place_path, internal=True),
    )
    initial = {name: getattr(round_, name) for name in ("title", "due_on", "handler", "keep_months")}
    initial["purpose"] = round_.purpose or TEMPLATES[round_.kind].purpose
    return RoundForm(*form_data, choices=choices, initial=initial)


def build_round_actions(round_: Round, viewer: Viewer, now: datetime, *, waiting: int, tried: int) -> dict[str, Action]:
    """Return the actions on a round; `waiting` stops are open, and `tried` ones have a result."""
    action_kwargs: dict[str, Any] = {"round_": round_, "by": viewer}
    is_running = round_.closed_at is None and waiting > 0

    def delete_round(_form: object) -> str:
        actions.delete_round(**action_kwargs)
        return reverse("rounds:list")

    edit = Action(
        _("编辑任务"),
        lambda form: actions.update_round(terms=form.read_terms(), now=now, **action_kwargs),
        partial(_build_edit_form, round_, viewer, now),
        note=_("添加问题后，已完成的对象需要补问。"),
        button=_("保存"),
        fields="rounds/round_fields.html",
        edits=True,
    )
    round_actions = {
        "edit": edit,
        "add": Action(
            _("添加对象"),
            lambda form: actions.add_stop(target=resolve_target(round_, form, viewer), **action_kwargs),
            partial(TargetForm, is_place=is_round_of_places(round_)),
            note=_("可添加遗漏的或临时前来领取的对象。"),
        ),
        "visit": replace(
            edit,
            label=_("未接通的改为上门"),
            run=lambda form: actions.turn_calls_into_visits(terms=form.read_terms(), now=now, **action_kwargs),
            offered=is_running and round_.kind == Round.Kind.CALL,
            note=_("未接通的 %(n)s 人将改为上门，电话记录保留。") % {"n": waiting},
        ),
        "close": Action(
            _("提前结束"),
            lambda _form: actions.set_round_closed(closed=True, now=now, **action_kwargs),
            offered=is_running,
            note=_("结束后，尚未登记结果的对象不再列入待办。任务可以重新开启。"),
        ),
        "reopen": Action(
            _("重新开启"),
            lambda _form: actions.set_round_closed(closed=False, now=now, **action_kwargs),
            offered=round_.closed_at is not None,
        ),
        "remove": Action(
            _("删除任务"),
            delete_round,
            offered=not tried,
            note=_("仅删除本任务，不影响居民档案。"),
            success=_("已删除。"),
        ),
    }
    return {name: replace(action, in_menu=False) for name, action in round_actions.items()}


def _write_group_message(round_: Round, link: str) -> str:
    with translation.override("zh-hans"):
        community = get_community_title(round_.place_path)
        day = format_short_date(round_.due_on)
        invitation = f"{community}请您在{day}前点击链接回答几个问题，填写后我们就不再上门打扰。"
        return f"{invitation}\n用途：{round_.purpose_text}。\n{link}"


@declare_page_access(verb=ROUND_PERMISSION, post=True)
def show_group_link(request: Request, uuid: UUID) -> HttpResponse:
    """Show the text and link through which residents answer, or on POST make or end that link."""
    round_ = gate.get_visible_or_404(Round.objects.all(), request.viewer, "read", uuid=uuid)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            actions.set_round_link(round_=round_, enabled=get_posted_action(request) != "end", by=request.viewer)
        return redirect("rounds:link", uuid)

    if not has_public_address() or not to_public_url(request.build_absolute_uri()):
        messages.warning(request, _("系统未设置对外网址，居民无法打开链接。请上门或电话询问。"))
        return redirect("rounds:round", uuid)

    context: dict[str, object] = {"round": round_}
    if round_.link_code:
        link = to_public_url(request.build_absolute_uri(reverse("rounds:reply_by_link", args=[round_.link_code])))
        context |= {"text": _write_group_message(round_, link), "qr": render_qr_svg(link, _("二维码"))}
    return render(request, "rounds/link.html", context)
