"""The parts of a person's year, read from the records that staff and her card count. Page and paper show the same."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import Count, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.erased_visits import MADE_STATES
from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.culture.models import FinishedLesson, Presence
from mulin.apps.culture.queries.attendance import AttendedActivity, list_attended_activities
from mulin.apps.sharing.models import Loan
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.queries.helps import UNAPPROVED_STATES
from mulin.apps.timebank.queries.totals import HoursTotal, compute_totals_by_service
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import UNKNOWN_DAY, end_of_day, get_precision, start_of_day
from mulin.core.groups.models import Membership, Office
from mulin.core.groups.queries import NAMES
from mulin.core.i18n.date_formats import format_full_date, format_short_date
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.models import Person, Proof

UNCREDITED_STATES = (*UNAPPROVED_STATES, Help.State.HELD)


@dataclass(frozen=True)
class YearLine:
    """One line of a person's year. `withdrawn_lesson` is the number of a finished lesson that has no page any more."""

    title: str
    detail: str = ""
    url: str = ""
    withdrawn_lesson: str = ""


@dataclass(frozen=True)
class YearPart:
    """One section of a person's year; with `is_figures` its lines are counts, and otherwise things that she did."""

    name: str
    title: str
    lines: list[YearLine]
    note: str = ""
    is_figures: bool = False


def _select_visits(person: Person) -> QuerySet[Visit]:
    return Visit.objects.filter(Q(pair__helper__person=person) | Q(pair__person=person), state__in=MADE_STATES)


def _select_meetings(person: Person) -> QuerySet[Meeting]:
    meetings = Meeting.objects.filter(pk__in=Attendance.objects.filter(person=person).values("meeting"))
    return meetings.exclude(state=Meeting.State.CANCELLED)


def list_years_with_records(person: Person) -> set[int]:
    """Return the years in which a person did anything, however late it was entered."""
    given_help = Help.objects.filter(helper=person, state__in=[*UNCREDITED_STATES, Help.State.CREDITED])
    sources: list[tuple[QuerySet[Any], str]] = [
        (_select_visits(person), "began_at"),
        (given_help, "began"),
        (_select_meetings(person), "starts_at"),
        (Presence.objects.filter(person=person, helped=False), "occasion__starts_at"),
        (FinishedLesson.objects.filter(person=person), "finished_on"),
        (Loan.objects.filter(person=person), "out_at"),
    ]
    years: set[int] = set()
    for rows, column in sources:
        years.update(rows.order_by().values_list(f"{column}__year", flat=True).distinct())
    return set(filter(None, years))


def _format_times(times: int) -> str:
    return ngettext("%(n)d 次", "%(n)d 次", times) % {"n": times}


def _format_times_and_minutes(times: int, minutes: int) -> str:
    text = ngettext("%(times)s 次，%(time)s", "%(times)s 次，%(time)s", times)
    return text % {"times": times, "time": format_minutes(minutes)}


def _count_paired_neighbours(person: Person, start: datetime, end: datetime) -> int:
    pairs = Pair.objects.filter(Q(ended_at=None) | Q(ended_at__gte=start), helper__person=person, began_at__lt=end)
    return pairs.filter(covers=None).exclude(end=Pair.End.ONCE).values("person").distinct().count()


def _build_visits_part(person: Person, start: datetime, end: datetime) -> YearPart:
    """Count visits without naming anybody: a helper may know her neighbour's name only while they are paired."""
    is_made = Q(pair__helper__person=person)
    visits = _select_visits(person).filter(began_at__gte=start, began_at__lt=end)
    counts = visits.aggregate(
        made=Count("pk", filter=is_made),
        unconfirmed=Count("pk", filter=is_made & Q(state=Visit.State.ENDED)),
        received=Count("pk", filter=Q(pair__person=person, state=Visit.State.CONFIRMED)),
    )

    lines = []
    if neighbour_count := _count_paired_neighbours(person, start, end):
        households = ngettext("%(n)s 户", "%(n)s 户", neighbour_count) % {"n": neighbour_count}
        lines.append(YearLine(_("结对帮扶"), households))
    if counts["made"]:
        detail = _format_times(counts["made"])
        if counts["unconfirmed"]:
            detail = _("%(times)s，其中 %(n)s 次待核实") % {"times": detail, "n": counts["unconfirmed"]}
        lines.append(YearLine(_("我走访他人"), detail))
    if counts["received"]:
        lines.append(YearLine(_("上门看望我"), _format_times(counts["received"])))
    return YearPart("visits", _("走访"), lines, is_figures=True)


def _build_hours_part(person: Person, year: int) -> YearPart:
    totals = compute_totals_by_service(person, year)
    lines = [
        YearLine(str(Service(service).label), _format_times_and_minutes(total.times, total.minutes))
        for service, total in totals.items()
    ]
    if len(totals) > 1:
        whole = sum(totals.values(), HoursTotal())
        lines.append(YearLine(_("合计"), _format_times_and_minutes(whole.times, whole.minutes)))
    return YearPart("hours", _("我的志愿服务"), lines, note=_describe_uncredited_help(person, year), is_figures=True)


def _describe_uncredited_help(person: Person, year: int) -> str:
    count = Help.objects.filter(helper=person, state__in=UNCREDITED_STATES, began__year=year).count()
    if not count:
        return ""
    text = ngettext("有 %(n)s 次服务还在核实，时长暂未计入。", "有 %(n)s 次服务还在核实，时长暂未计入。", count)
    return text % {"n": count}


def _build_meetings_part(person: Person, start: datetime, end: datetime) -> YearPart:
    meetings = _select_meetings(person).filter(starts_at__gte=start, starts_at__lt=end).select_related("thread")
    lines = []
    for meeting in meetings.order_by("-starts_at", "-pk"):
        url = reverse("deliberation:meeting", args=[meeting.thread.number]) if meeting.thread.public else ""
        day = format_full_date(meeting.starts_at) if meeting.starts_at else ""
        lines.append(YearLine(translate_stored_text(meeting.title, NAMES.translate_name), day, url))
    return YearPart("meetings", _("我参加的会议"), lines)


def _build_activity_line(attended: AttendedActivity) -> YearLine:
    activity = attended.activity
    url = reverse("culture:activity", args=[activity.number]) if activity.thread.public else ""
    return YearLine(activity.title, _format_times_and_minutes(attended.times, attended.minutes), url)


def _list_finished_lesson_lines(person: Person, year: int) -> list[YearLine]:
    statements = FinishedLesson.objects.filter(person=person, finished_on__year=year).select_related("lesson__thread")
    statements = statements.order_by("-finished_on", "-pk")
    worker_names = get_public_actor_names(statement.noted_by for statement in statements)

    lines = []
    for statement in statements:
        lesson = statement.lesson
        detail = _("空中课堂，本人自述%(day)s学完") % {"day": format_full_date(statement.finished_on)}
        if worker_name := worker_names.get(statement.noted_by):
            detail = _("%(statement)s（%(name)s代记）") % {"statement": detail, "name": worker_name}

        if lesson.is_published:
            lines.append(YearLine(lesson.public_title, detail, reverse("culture:lesson", args=[lesson.number])))
        else:
            lines.append(YearLine(lesson.public_title, detail, withdrawn_lesson=lesson.number))
    return lines


def _list_training_lines(person: Person, today: date) -> list[YearLine]:
    last_days = Helper.objects.filter(person=person, left_at=None, trained_until__gte=today)
    return [
        YearLine(_("帮扶培训"), _("有效期至 %(day)s") % {"day": format_full_date(last_day)})
        for last_day in last_days.values_list("trained_until", flat=True)[:1]
        if last_day
    ]


def _format_rough_day(day: date) -> str:
    return format_short_date(day) if get_precision(day) else format_full_date(day)


def _describe_term(start: date | None, end: date | None) -> str:
    days = []
    if start and start != UNKNOWN_DAY:
        days.append(_("%(day)s起") % {"day": _format_rough_day(start)})
    if end:
        days.append(_("至%(day)s") % {"day": _format_rough_day(end)})
    return " ".join(days)


def _build_roles_part(person: Person, year: int) -> YearPart:
    is_in_year = Q(person=person, starts_on__year__lte=year) & (Q(ends_on=None) | Q(ends_on__year__gte=year))
    offices = Office.objects.filter(is_in_year).select_related("group").order_by("starts_on", "pk")
    memberships = Membership.objects.filter(is_in_year).select_related("group").order_by("starts_on", "pk")

    lines = [
        YearLine(f"{office.group.title} {_(office.title)}", _describe_term(office.start, office.end))
        for office in offices
    ]
    lines += [
        YearLine(membership.group.title, _describe_term(membership.known_starts_on, membership.ends_on))
        for membership in memberships
    ]
    return YearPart("roles", _("我的组织和职务"), lines)


def _build_certificates_part(person: Person, year: int) -> YearPart:
    proofs = Proof.objects.filter(person=person, last_on__year=year).select_related("thread")
    lines = []
    for proof in proofs.order_by("-issued_at", "-pk"):
        period = f"{format_full_date(proof.first_on)} – {format_full_date(proof.last_on)}"
        detail = f"{proof.number} · {period} · {format_minutes(proof.minutes)}"
        if proof.thread:
            url = reverse("culture:activity", args=[proof.thread.number]) if proof.thread.public else ""
            lines.append(YearLine(proof.thread.title, detail, url))
        else:
            lines.append(YearLine(_("时长证明"), detail, reverse("timebank:proof_pdf", args=[proof.uuid])))
    return YearPart("certificates", _("我的证明"), lines)


def build_loans_part(person: Person, year: int) -> YearPart:
    """Return what a person borrowed in a year. The titles are for her eyes, and go on no paper that staff print."""
    loans = Loan.objects.filter(person=person, out_at__year=year).select_related("item").order_by("-out_at", "-pk")
    lines = [YearLine(loan.item.title, format_full_date(loan.out_at)) for loan in loans if loan.out_at]
    note = _("借用记录在归还后不久即删除，较早的记录不再显示。") if lines else ""
    return YearPart("loans", _("我的借用记录"), lines, note)


def list_year_parts(person: Person, year: int, today: date) -> list[YearPart]:
    """Return the parts of a person's year in which she has anything."""
    start = start_of_day(date(year, 1, 1))
    end = end_of_day(date(year, 12, 31))
    attended_activities = list_attended_activities(person, start, end)
    courses = [attended for attended in attended_activities if attended.activity.traits.learning]
    other_activities = [attended for attended in attended_activities if not attended.activity.traits.learning]

    learning_lines = [*map(_build_activity_line, courses), *_list_finished_lesson_lines(person, year)]
    if year == today.year:  # only the present validity of a training is stored
        learning_lines += _list_training_lines(person, today)

    parts = [
        _build_visits_part(person, start, end),
        _build_hours_part(person, year),
        _build_meetings_part(person, start, end),
        YearPart("learning", _("我的学习"), learning_lines),
        YearPart("activities", _("我参加的活动"), [*map(_build_activity_line, other_activities)]),
        _build_roles_part(person, year),
        _build_certificates_part(person, year),
    ]
    return [part for part in parts if part.lines or part.note]
