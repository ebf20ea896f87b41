"""One count: compared with who was there, corrected, or set aside."""

from __future__ import annotations

from uuid import UUID, uuid4

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.desk.sent import Choices
from mulin.apps.deliberation.forms.room import NUMBERS, CorrectionForm
from mulin.apps.deliberation.models import Count, Motion
from mulin.apps.deliberation.queries.meeting import record
from mulin.apps.deliberation.rules import counting
from mulin.core import gate
from mulin.core.meetings.queries import OVER
from mulin.core.meetings.views.asked import kept
from mulin.core.pages import Request, page
from mulin.core.records.writing import writing
from mulin.core.refusals import attempt
from mulin.core.submit import status


def ask_about_missing(motion: Motion, answer: str) -> None:
    """Ask about those who were there and gave no vote, unless the answer is about exactly so many.

    Raises
    ------
    Choices
        Votes are missing.
    """
    votes = sum(one.yes + one.no + one.abstain + one.invalid for one in motion.counts.all())
    facts = {"present": motion.counted, "votes": votes, "n": motion.counted - votes}
    key = f"missing:{facts['n']}"
    if facts["n"] and answer != key:
        said = _(
            "在场能投票的有 %(present)s 位，只数到 %(votes)s 票，还差 %(n)s 位。请再数一遍；有人走了，先记“走了”。"
        )
        raise Choices(said % facts, [(key, _("数过了，这 %(n)s 位没有表决") % facts, "")])


def _correct(request: Request, number: str, motion: UUID, form: CorrectionForm) -> None:
    data, by, now = form.cleaned_data, request.viewer, timezone.now()
    with writing(by=by, now=now):
        facts = {name: data[name] for name in ("counts", "reason", "based_on", "act")}
        ask_about_missing(actions.correct_count(number=number, motion=motion, by=by, now=now, **facts), data["pick"])
    messages.success(request, _("更正了，两次的票数大家都看得到。已经公布的纪要和贴出的结果，请跟着改。"))


@page(verb="meeting.call", post=True)
def count(request: Request, number: str, motion: UUID) -> HttpResponse:
    """Correct the figures of a motion, or open it again where the vote did not count."""
    meeting = kept(request, number)
    gate.get(meeting.motions.all(), request.viewer, "read", uuid=motion)
    read = record(meeting)
    moved, again = read.said.motions[str(motion)], "reopen" in request.POST
    counts = moved.vote.counts if moved.vote else ()
    initial = {f"{one.channel}_{name}": getattr(one, name) for one in counts for name in NUMBERS}
    initial |= {name: sum(getattr(one, name) for one in counts) for name in ("area", "area_yes")}
    form = CorrectionForm(None if again else request.POST or None, initial=initial)
    back = "deliberation:keep_minutes" if meeting.state in OVER else "deliberation:room"
    with attempt() as tried:
        if again:
            actions.reopen(number=number, motion=motion, by=request.viewer, now=timezone.now())
            messages.success(request, _("这次表决不算，重新来议。"))
            return redirect(back, number)
        if form.is_valid():
            _correct(request, number, motion, form)
            return redirect(back, number)
    channels = [
        (
            Count.Channel(code).label,
            [form[f"{code}_{name}"] for name in (("yes", "no", "abstain") if code == "hand" else NUMBERS)],
            any(one.channel == code for one in counts),
        )
        for code in counting.procedure_of(read.held).channels
    ]
    context = {
        "meeting": meeting,
        "motion": moved,
        "account": counting.account(read.held, moved),
        "doubt": counting.questioned(read.held, moved),
        "form": form,
        "channels": channels,
        "by_area": counting.procedure_of(read.held).by_area,
        "refused": tried.refusal,
        "act": uuid4(),
        "back": back,
    }
    return render(request, "deliberation/count.html", context, status=status(request))
