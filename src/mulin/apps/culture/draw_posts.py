"""The chat-group post that tells those who signed up in the group (接龙) whether they have a place."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import F
from django.utils.translation import gettext as _

from mulin.apps.culture import policies
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ACTIVE, ActivityDetails
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.publications.group_posts import GroupPost
from mulin.core.records.models import Thread

Party = Sequence[SignUp]  # the people of one sign-up; the first stands for them all
State = SignUp.State


def _describe_party(party: Party) -> str:
    """Return what the people of one sign-up know it by: their line of the pasted list, else their code."""
    head = party[0]
    if head.line_name and head.line_number is not None:
        label = f"{head.line_number}. {head.line_name}"
    elif head.line_number is not None:
        label = _("接龙第 %(n)s 行") % {"n": head.line_number}
    else:
        label = head.line_name or _("报名号 %(code)s") % {"code": head.code}

    if len(party) == 1:
        return label
    return _("%(who)s（%(n)s 位）") % {"who": label, "n": len(party)}


def _is_known_by_line(party: Party) -> bool:
    head = party[0]
    return bool(head.line_name) or head.line_number is not None


def _rank_by_line_number(party: Party) -> tuple[bool, int]:
    """Sort parties by their line's number, and those without one last."""
    line_number = party[0].line_number
    return line_number is None, line_number or 0


def _describe_in_list_order(parties: Sequence[Party]) -> str:
    """Return the pasted lines in the order of the list, then the codes of everybody else on one line."""
    pasted_parties = [party for party in parties if _is_known_by_line(party)]
    pasted_parties.sort(key=_rank_by_line_number)
    lines = [_describe_party(party) for party in pasted_parties]

    if codes := sorted(party[0].code for party in parties if not _is_known_by_line(party)):
        lines.append(_("报名号 %(code)s") % {"code": _("、").join(codes)})
    return "\n".join(lines)


def _list_result_facts(activity: Activity, parties: Sequence[Party]) -> list[tuple[str, str]]:
    """Return who stands where today, so that the post can be sent again after somebody has left."""
    placed = [party for party in parties if party[0].state == State.IN]
    offered = [party for party in parties if party[0].state == State.OFFERED]
    waiting = [party for party in parties if party[0].state == State.WAITING]

    if activity.day_code:  # lots were drawn, with this day's check code as the seed
        lots = sign_up_lists.compute_lottery_result(activity, sign_up_lists.list_lottery_tickets(activity))
        won_codes = {lot.ticket.code for lot in lots if lot.placed}
        facts = [
            (_("中签名单"), _describe_in_list_order([party for party in placed if party[0].code in won_codes])),
            (_("递补名单"), _describe_in_list_order([party for party in placed if party[0].code not in won_codes])),
        ]
    else:
        facts = [(_("有名额"), _describe_in_list_order(placed))]

    facts.append((_("已轮到递补，请答复社区"), _describe_in_list_order(offered)))
    facts.append((_("候补名单（按顺序）"), "\n".join(_describe_party(party) for party in waiting)))
    return [(label, value) for label, value in facts if value]


def build_result_posts_for_group(thread: Thread, viewer: Viewer, now: datetime) -> Iterator[GroupPost]:
    """Yield, for an organiser, the allotted places by the numbers and names that people wrote in the group."""
    activity = Activity.objects.select_related("thread", "leader", "parent__leader").get(thread=thread)
    # Sign-up ended on `closed_on`. The places are allotted after that, except while the stage CLOSED awaits the draw.
    is_allotted = bool(activity.closed_on) and activity.stage != Activity.Stage.CLOSED
    if not (is_allotted and policies.may_run_activity(viewer, activity, to_local_date(now))):
        return

    # Who was given a reserved place is nobody else's business.
    sign_ups = activity.sign_ups.filter(occasion=None, kept=False, state__in=ACTIVE).select_related("person")
    parties = sign_up_lists.group_sign_ups_into_parties(sign_ups.order_by(F("rank").asc(nulls_last=True), "pk"))
    pasted_parties = [party for party in parties if _is_known_by_line(party)]
    if not pasted_parties:
        return

    has_dates_to_come = ActivityDetails(activity, now).open
    if not has_dates_to_come:
        return

    was_drawn = bool(activity.day_code)  # the lottery's seed, which is stored when lots are drawn
    if was_drawn:
        entrant_count = activity.sign_ups.filter(slips__gt=0).count()  # those who had a slip in the draw
        counts = {"n": entrant_count, "places": activity.drawn_for}
        summary = _("共 %(n)s 人报名，抽取 %(places)s 个名额。") % counts
    else:
        summary = _("报名截止时名额充足，无需抽签。")
    lines = [summary, _("姓名前的数字为接龙序号。")]
    if len(pasted_parties) < len(parties):
        lines.append(_("如果您不是接龙报名，请核对报名条上的报名号。"))

    yield GroupPost(
        name="draw",
        kind=_("抽签结果") if was_drawn else _("报名结果"),
        title=activity.title,
        text="\n".join(lines),
        facts=_list_result_facts(activity, parties),
        call=_("查看详情"),
        people=[sign_up.person.uuid for party in pasted_parties for sign_up in party if sign_up.person],
    )
