"""The progress of the duties in resolutions, with the counts of their appraisals."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db.models import Count, Exists, OuterRef, Q, Subquery, Value
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.deliberation.models import Appraisal, Duty, Resolution, ResolvedMatter
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import Meeting
from mulin.core.records.models import Thread

SATISFIED = 4  # of 5
# A meeting may rate finished work before staff record it as done. A rating made up to this long before the duty's
# `done_at` therefore still counts as a rating of the result. An earlier one is a rating of work in progress.
REPORTING_DELAY = timedelta(days=1)
IS_ON_MATTER = Exists(Thread.objects.filter(number=OuterRef("number"), kind="matter"))
_DRAFT_PAGES = {"contract": "collective:contract", "payout": "collective:payout"}  # by the kind of thread


@dataclass(frozen=True)
class DutyProgress:
    """A duty with its progress and the counts of its appraisals."""

    duty: Duty
    standing: str  # waiting, now, late, done, again or closed
    label: str
    judged: int  # appraisals of its result
    solved: int  # appraisals that say it is solved
    draft_url: str = ""  # of the lease or payout with which it ends


def find_draft_url(kind: str, number: str) -> str:
    """Return the address of a thread that is a lease or a payout, else ""."""
    return reverse(_DRAFT_PAGES[kind], args=[number]) if kind in _DRAFT_PAGES else ""


def list_duty_progress(duties: Iterable[Duty], today: date) -> list[DutyProgress]:
    """Return the progress of each duty; `duties` must come from `list_duties_with_appraisals`."""
    return [_compute_duty_progress(duty, today) for duty in duties]


def _compute_duty_progress(duty: Duty, today: date) -> DutyProgress:
    resolution_state = duty.resolution.state
    # These are annotations of the query, not fields of the model.
    matter_state, kind, judged, solved = (getattr(duty, name) for name in ("matter_state", "kind", "judged", "solved"))
    if resolution_state == Resolution.State.REVOKED:
        standing = "closed"
        label = _("决议已撤销")
    elif matter_state == "reopened":
        standing = "again"
        label = _("未解决，重新办理")
    elif duty.done_at:
        days_late = (to_local_date(duty.done_at) - duty.due_on).days
        standing = "done"
        label = _("已办结")
        if days_late > 0:
            label = ngettext("已办结，逾期 %(n)s 天", "已办结，逾期 %(n)s 天", days_late) % {"n": days_late}
    elif matter_state == "explained":
        standing = "closed"
        label = _("无法办理，已说明原因")
    elif resolution_state in {Resolution.State.PASSED, Resolution.State.POSTED}:
        standing = "waiting"
        label = _("公示期满后办理")
    elif duty.due_on < today:
        standing = "late"
        label = _("已逾期")
    else:
        standing = "now"
        label = _("办理中")

    return DutyProgress(duty, standing, label, judged, solved, find_draft_url(kind, duty.number))


def list_duties_with_appraisals(condition: Q) -> list[Duty]:
    """Return duties annotated with their matter's kind and state, and the number of appraisals of their result.

    `judged` counts those appraisals, and `solved` those of them that say it is solved. Both are 0 for a duty that is
    not done.
    """
    result_appraisals = Appraisal.objects.filter(duty=OuterRef("uuid"), at__gte=OuterRef("done_at") - REPORTING_DELAY)
    appraisals = result_appraisals.order_by().values("duty")  # grouped by duty, so that a count is one row
    matter = ResolvedMatter.objects.filter(resolution=OuterRef("resolution"), number=OuterRef("number"))
    duties = Duty.objects.filter(condition).annotate(
        judged=Coalesce(Subquery(appraisals.annotate(n=Count("pk")).values("n")), 0),
        solved=Coalesce(Subquery(appraisals.filter(solved=True).annotate(n=Count("pk")).values("n")), 0),
        matter_state=Coalesce(Subquery(matter.values("state")[:1]), Value("")),
        kind=Subquery(Thread.objects.filter(number=OuterRef("number")).values("kind")[:1]),
    )
    return list(duties.select_related("resolution__thread", "resolution__motion", "owner").order_by("due_on", "pk"))


def was_duty_done_at(duty: Duty, moment: datetime) -> bool:
    """Return whether a rating at this moment is of a duty's result rather than of its progress."""
    return duty.done_at is not None and duty.done_at - REPORTING_DELAY <= moment


def list_rating_sentences(meeting: Meeting) -> list[str]:
    """Return a Chinese sentence on each duty that a meeting rated, with totals and no names."""
    ratings_by_duty = defaultdict(list)
    for appraisal in Appraisal.objects.filter(meeting=meeting):
        ratings_by_duty[appraisal.duty].append(appraisal)

    sentences = []
    for duty in Duty.objects.filter(uuid__in=ratings_by_duty).order_by("pk"):
        ratings = ratings_by_duty[duty.uuid]
        satisfied = sum(rating.satisfied >= SATISFIED for rating in ratings)
        solved = sum(rating.solved for rating in ratings)
        was_done = was_duty_done_at(duty, ratings[0].at)
        verdict = f"，{solved}人认为已解决" if was_done else ""
        subject = f"“{duty.what}”" if was_done else f"“{duty.what}”的进展"
        sentences.append(f"{subject}：{len(ratings)}人参加评议，{satisfied}人满意{verdict}。")
    return sentences
