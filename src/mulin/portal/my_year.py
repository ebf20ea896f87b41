"""A party member's or volunteer's private yearly summary (党员、义工的一年): duties, learning and service.

All of it comes from existing records; nothing is scored, and nobody is compared with anybody.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime
from typing import Any
from uuid import UUID

from django.db.models import Count, Q, Sum
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext
from django.views.decorators.cache import never_cache

from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.culture.queries import attendance
from mulin.apps.sharing.models import Loan
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.paper import build_letterhead
from mulin.apps.timebank.queries.helps import parse_year
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core import gate
from mulin.core.dates import choose_default_year, end_of_day, get_precision, start_of_day, to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.groups.models import Membership, Office
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.i18n.date_formats import format_full_date, format_short_date
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.models import Person, Proof
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset

_PARTS_THAT_BEGIN_ANEW = ("courses", "activities", "visits_made", "visits_had", "loans", "service", "party", "meetings")


def build_resident_yearly_summary(person: Person, today: date, year: int | None = None) -> dict[str, Any]:
    """Collect a person's activity in a year; for this year (the default), offices and care pairs are today's."""
    year = year or today.year
    year_start = start_of_day(date(year, 1, 1))
    year_end = end_of_day(date(year, 12, 31))

    is_this_year = year == today.year
    if is_this_year:
        since = until = today
    else:
        since = date(year, 1, 1)
        until = date(year, 12, 31)
    held_in_period = Q(person=person, starts_on__lte=until) & (Q(ends_on=None) | Q(ends_on__gte=since))

    pairs = Pair.objects.filter(helper__person=person)
    if is_this_year:
        pairs = pairs.filter(state=Pair.State.ACTIVE)
    else:
        pairs = pairs.filter(Q(ended_at=None) | Q(ended_at__gte=year_start), began_at__lt=year_end)

    visits = Visit.objects.filter(state=Visit.State.CONFIRMED, ended_at__gte=year_start, ended_at__lt=year_end)
    loans = Loan.objects.filter(person=person, out_at__gte=year_start, out_at__lt=year_end).select_related("item")
    helps = Help.objects.filter(helper=person, state=Help.State.CREDITED, began__gte=year_start, began__lt=year_end)
    service_totals = helps.order_by("service").values_list("service").annotate(times=Count("pk"), all=Sum("minutes"))
    attendances = Attendance.objects.filter(
        person=person, meeting__starts_at__gte=year_start, meeting__starts_at__lt=year_end
    )
    attendances = attendances.select_related("meeting__thread").order_by("-meeting__starts_at")
    attended_activities = attendance.list_attended_activities(person, year_start, year_end)
    proofs = Proof.objects.filter(person=person, last_on__year=year).select_related("thread")
    helper = (
        Helper.objects.filter(person=person, left_at=None).exclude(trained_until=None).first() if is_this_year else None
    )

    return {
        "courses": [attended for attended in attended_activities if attended.activity.traits.learning],
        "activities": [attended for attended in attended_activities if not attended.activity.traits.learning],
        "year": year,
        "title": mark_begun_year(_("我的 %(year)s 年") % {"year": year}, year, today),
        "ended": year < today.year,
        "visits_made": visits.filter(pair__helper__person=person).count(),
        "visits_had": visits.filter(pair__person=person).count(),
        "loans": loans.order_by("-out_at", "-pk"),
        "proofs": proofs.order_by("-issued_at", "-pk"),
        "duties": Office.objects.filter(held_in_period).select_related("group").order_by("starts_on", "pk"),
        "groups": Membership.objects.filter(held_in_period).select_related("group").order_by("starts_on", "pk"),
        "helper": helper,
        "homes": pairs.values("person").distinct().count(),
        "service": [(Service(code).label, times, minutes) for code, times, minutes in service_totals],
        "party": attendances.filter(meeting__kind=Meeting.Kind.PARTY),
        "meetings": attendances.exclude(meeting__kind=Meeting.Kind.PARTY),
    }


def _format_attended_activities(attended_activities: list[attendance.AttendedActivity]) -> list[tuple[str, str]]:
    lines = []
    for attended in attended_activities:
        template = ngettext("%(what)s %(times)s 次", "%(what)s %(times)s 次", attended.times)
        text = template % {"what": attended.activity.title, "times": attended.times}
        lines.append((text, format_minutes(attended.minutes)))
    return lines


def _format_attended_meetings(attendances: Iterable[Any]) -> list[tuple[str, str]]:
    return [(attended.meeting.title, format_full_date(attended.meeting.starts_at)) for attended in attendances]


def _list_visits_made_and_received(summary: dict[str, Any]) -> list[tuple[str, str]]:
    counts = ((_("我走访他人"), summary["visits_made"]), (_("上门看望我"), summary["visits_had"]))
    return [(label, ngettext("%(n)d 次", "%(n)d 次", count) % {"n": count}) for label, count in counts if count]


def _format_start(day: date) -> str:
    return format_short_date(day) if get_precision(day) else format_full_date(day)


def _list_role_lines(summary: dict[str, Any]) -> list[tuple[str, str]]:
    lines = [(f"{office.group.title} {office.title}", _format_start(office.start)) for office in summary["duties"]]
    for membership in summary["groups"]:
        joined_on = membership.known_starts_on
        lines.append((membership.group.title, _format_start(joined_on) if joined_on else ""))
    if home_count := summary["homes"]:
        lines.append((_("结对帮扶"), ngettext("%(n)s 户", "%(n)s 户", home_count) % {"n": home_count}))
    return lines


def _list_learning_lines(summary: dict[str, Any]) -> list[tuple[str, str]]:
    lines: list[tuple[str, str]] = []
    if helper := summary["helper"]:
        lines.append((_("帮扶培训，有效期至"), format_full_date(helper.trained_until)))
    return lines + _format_attended_activities(summary["courses"]) + _format_attended_meetings(summary["party"])


def _list_service_lines(summary: dict[str, Any]) -> list[tuple[str, str]]:
    lines = []
    for name, times, minutes in summary["service"]:
        template = ngettext("%(what)s %(times)s 次", "%(what)s %(times)s 次", times)
        lines.append((template % {"what": name, "times": times}, format_minutes(minutes)))
    return lines


def _render_yearly_summary_pdf(request: Request, person: Person, now: datetime) -> HttpResponse:
    """Render a person's yearly summary as a large-print PDF."""
    today = to_local_date(now)
    summary = build_resident_yearly_summary(person, today, parse_year(request.GET.get("year", ""), today))

    # Each part has a heading and lines, and each line a text and a date or amount.
    parts: list[tuple[str, list[tuple[str, str]]]] = [
        (_("我的组织和职务"), _list_role_lines(summary)),
        (_("我的学习"), _list_learning_lines(summary)),
        (_("我的志愿服务"), _list_service_lines(summary)),
        (_("走访"), _list_visits_made_and_received(summary)),
        (_("我参加的活动"), _format_attended_activities(summary["activities"])),
        (_("我参加的会议"), _format_attended_meetings(summary["meetings"])),
    ]
    blocks: list[Any] = [typeset.Paragraph(_("%(name)s。本记录不评分、不排名。") % {"name": person.name})]
    for heading, lines in parts:
        if lines:
            steps = [typeset.Step(text, when, "line") for text, when in lines]
            blocks += [typeset.Heading(heading), typeset.Steps(steps)]

    document = typeset.LargePrint(
        title=summary["title"], blocks=blocks, printed=to_local_date(now), **build_letterhead(person.place_path)
    )
    discloses = Disclosure([person.uuid], "hours", gettext_noop("打印给本人"))
    return render_pdf_response("large_print", document, file="year", place_path=person.place_path, discloses=discloses)


@declare_page_access(signed_in=True)
@never_cache
def show_my_yearly_summary(request: Request) -> HttpResponse:
    """Show the signed-in resident's own duties, learning and service in a year."""
    person = get_signed_in_resident(request.viewer)
    today = to_local_date(timezone.now())

    def has_records(year: int) -> bool:
        summary = build_resident_yearly_summary(person, today, year)
        return any(summary[part] for part in _PARTS_THAT_BEGIN_ANEW)

    requested_year = request.GET.get("year", "")
    year = parse_year(requested_year, today) if requested_year else choose_default_year(today, has_records)
    summary = build_resident_yearly_summary(person, today, year)

    # A duplicate that was merged into the resident's record may be older than the record that was kept.
    duplicates_added_at = Person.records.filter(merged_into=person).values_list("added_at", flat=True)
    first_added_at = min([person.added_at, *duplicates_added_at])
    first_year = min(to_local_date(first_added_at).year, today.year - 1, summary["year"])

    context = {"years": range(today.year, first_year - 1, -1), "visits": _list_visits_made_and_received(summary)}
    return render(request, "portal/my_year.html", summary | context)


@declare_page_access(signed_in=True)
@never_cache
def download_my_yearly_summary(request: Request) -> HttpResponse:
    """Return the signed-in resident's yearly summary as a large-print PDF."""
    return _render_yearly_summary_pdf(request, get_signed_in_resident(request.viewer), timezone.now())


@declare_page_access(verb="hours.keep")
def print_resident_yearly_summary(request: Request, uuid: UUID) -> HttpResponse:
    """Return a resident's yearly summary for printing at the counter; the resident can see who printed it."""
    viewer = request.viewer
    now = timezone.now()
    person = gate.get_visible_or_404(Person.with_guests.all(), viewer, "read", uuid=uuid)
    if not viewer.can("hours.keep", person.place_path):
        raise Http404
    return _render_yearly_summary_pdf(request, person, now)
