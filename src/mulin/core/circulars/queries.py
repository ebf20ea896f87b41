"""Queries for circulars and answers, and the figures of what the office has asked."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.circulars import rules
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import list_own_community_paths
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.calendar import get_cached_calendar

PLACE_ORDER = ("place__kind", "place_path")
SUBMITTED = Q(state=Answer.State.SUBMITTED)
# A merged community is answered for by its successor, unless the circular did not go to that one.
_SUCCESSOR_IS_ASKED = Exists(Answer.objects.filter(circular=OuterRef("circular"), place=OuterRef("place__successor")))
_STILL_ASKED = Q(place__ended_on=None) | Q(~_SUCCESSOR_IS_ASKED, place__successor__isnull=False)
COUNTED = SUBMITTED | _STILL_ASKED
MISSING = ~SUBMITTED & _STILL_ASKED


def build_running_filter(today: date, prefix: str = "") -> Q:
    """Return a `Q` for the circulars that have not ended, or with the prefix "circular__" for their answers."""
    return Q((f"{prefix}ended_at", None), (f"{prefix}last_day__gte", today))


def select_owed_answers(today: date) -> QuerySet[Answer]:
    """Return the answers that running tasks, forms and tables still wait for."""
    answers = Answer.objects.filter(MISSING, build_running_filter(today, "circular__"))
    return answers.exclude(circular__kind=Circular.Kind.NOTICE)


def keep_own_answers(answers: QuerySet[Answer], viewer: Viewer) -> QuerySet[Answer]:
    """Narrow answers to those of the communities to whose staff the viewer belongs."""
    return gate.filter_visible(answers.filter(place_path__in=list_own_community_paths(viewer)), viewer, "list")


def list_counted_answers(circular: Circular) -> list[Answer]:
    """Return a circular's answers in the order of the places, without those that a merger has made needless."""
    return list(circular.answers.filter(COUNTED).select_related("place").order_by(*PLACE_ORDER))


def find_answer_of_community(circular: Circular, path: str) -> Answer | None:
    """Return the answer that a community gives: its own, or else that of one which was merged into it."""
    answers = circular.answers.select_related("place")
    merged_answers = answers.filter(place__successor__isnull=False)
    own_answer = answers.filter(place_path=path).first()
    return own_answer or next((answer for answer in merged_answers if answer.community.path == path), None)


def list_reminded_answers(circular: Circular, answers: Sequence[Answer], today: date) -> list[Answer]:
    """Return those of a circular's counted answers that a reminder would reach now."""
    if not circular.is_running(today) or circular.reminded_on == today:
        return []

    calendar = get_cached_calendar()
    return [answer for answer in answers if rules.can_be_reminded(answer, today, calendar)]


def describe_missing_communities(circular: Circular) -> str:
    """Return the sentence by which a joined file says who is not in it, or ""."""
    answers = circular.answers.filter(MISSING).select_related("place").order_by(*PLACE_ORDER)
    names = _("、").join(answer.place.title for answer in answers)
    return _("以下社区尚未报送，未计入汇总表：%(names)s。") % {"names": names} if names else ""


def list_shown_notices(viewer: Viewer, now: datetime) -> list[Answer]:
    """Return the viewer's answers to what stands under 街道通知, the latest first.

    That is a notice for a week, or for longer while it is unread. For a week it is also a correction of what the
    community has answered, and any withdrawal: a row of 待办 may have been acted on without being opened.
    """
    if not list_own_community_paths(viewer):
        return []

    week_ago = now - rules.NOTICE_SHOWN
    is_unread = Q(state=Answer.State.UNREAD)
    is_recent = Q(news_at__gte=week_ago)
    is_running = build_running_filter(to_local_date(now), "circular__")
    is_notice = is_running & Q(circular__kind=Circular.Kind.NOTICE) & (is_unread | is_recent)
    is_corrected = is_running & SUBMITTED & Q(circular__corrected_at__gt=F("changed_at")) & is_recent
    is_withdrawn = Q(circular__is_withdrawn=True) & is_recent

    answers = Answer.objects.annotate(
        news_at=Coalesce("circular__ended_at", "circular__corrected_at", "circular__sent_at")
    ).filter(_STILL_ASKED, is_notice | is_corrected | is_withdrawn)
    return list(keep_own_answers(answers.order_by("-news_at", "-pk"), viewer).select_related("circular"))


def list_awaited_circulars(viewer: Viewer, today: date) -> list[Circular]:
    """Return what the office has asked for and not yet got from everybody, the earliest deadline first."""
    circulars = Circular.objects.filter(pk__in=select_owed_answers(today).values("circular"))
    return list(gate.filter_visible(circulars, viewer, "list").order_by(Coalesce("due_on", "last_day"), "pk"))


class OfficeRequests(NamedTuple):
    """How much the office `sent`, how much of it was `asking` for an answer, and how much of that was `rushed`."""

    sent: int
    asking: int
    rushed: int


def count_office_requests(first: date, last: date) -> OfficeRequests:
    """Count what the office sent between two days, both included. What it withdrew does not count."""
    circulars = Circular.objects.filter(sent_at__gte=start_of_day(first), sent_at__lt=end_of_day(last))
    rows = list(circulars.filter(is_withdrawn=False).values_list("kind", "sent_at", "due_on"))

    calendar = get_cached_calendar()
    given_days = [
        rules.count_given_days(to_local_date(sent_at), due_on, calendar) for _kind, sent_at, due_on in rows if due_on
    ]
    return OfficeRequests(
        sent=len(rows),
        asking=sum(kind != Circular.Kind.NOTICE for kind, _sent_at, _due_on in rows),
        rushed=sum(days < rules.SHORT_WORKING_DAYS for days in given_days),
    )


def count_most_owed(today: date) -> int:
    """Count what the community with the most open circulars owes; which one that is, nobody is told."""
    counts = select_owed_answers(today).order_by().values("place").annotate(owed=Count("pk"))
    return max((count["owed"] for count in counts), default=0)
