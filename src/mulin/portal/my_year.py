"""The members' page (党员、义工的一年): duties, learning and service in one place, seen by herself.

Everything in it was written down where it happened; nothing is scored, and nobody is compared with anybody.
"""

from __future__ import annotations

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

from mulin.apps.care.models import Helper, Pair
from mulin.apps.culture.queries import rolls
from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.paper import day_text, frame, short
from mulin.apps.timebank.rules.sentences import spoken
from mulin.core import gate
from mulin.core.exports import Disclosure
from mulin.core.groups.models import Membership, Office
from mulin.core.groups.queries import in_office
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.people.models import Person
from mulin.core.people.queries import herself
from mulin.core.records.days import end_of, local_day, midnight
from mulin.engines import typeset

ROWS = 20


def year_of(person: Person, today: date) -> dict[str, Any]:
    """Offices, groups and pairs of today; help that was credited and meetings of this year."""
    first, last = midnight(date(today.year, 1, 1)), end_of(date(today.year, 12, 31))
    helps = Help.objects.filter(helper=person, state=Help.State.CREDITED, began__gte=first, began__lt=last)
    service = helps.order_by("service").values_list("service").annotate(times=Count("pk"), all=Sum("minutes"))
    belongs = Membership.objects.filter(person=person, starts_on__lte=today)
    came = Attendance.objects.filter(person=person, meeting__starts_at__gte=first, meeting__starts_at__lt=last)
    came = came.select_related("meeting__thread").order_by("-meeting__starts_at")
    taken = rolls.year_of(person, first, last)
    return {
        "courses": [one for one in taken if one.activity.traits.learning],
        "activities": [one for one in taken if not one.activity.traits.learning][:ROWS],
        "year": today.year,
        "duties": in_office(Office.objects.filter(person=person), today).select_related("group"),
        "groups": belongs.filter(Q(ends_on=None) | Q(ends_on__gte=today)).select_related("group"),
        "helper": Helper.objects.filter(person=person, left_at=None).first(),
        "homes": Pair.objects.filter(helper__person=person, state=Pair.State.ACTIVE).count(),
        "service": [(Service(code).label, times, minutes) for code, times, minutes in service],
        "party": came.filter(meeting__kind=Meeting.Kind.PARTY)[:ROWS],
        "meetings": came.exclude(meeting__kind=Meeting.Kind.PARTY)[:ROWS],
    }


def _taken(rows: list[rolls.Taken]) -> list[tuple[str, str]]:
    said = [ngettext("%(what)s %(times)s 次", "%(what)s %(times)s 次", one.times) for one in rows]
    return [
        (text % {"what": one.activity.title, "times": one.times}, spoken(one.minutes))
        for text, one in zip(said, rows, strict=True)
    ]


def _sheet(person: Person, now: datetime) -> HttpResponse:
    """The same in large print."""
    found = year_of(person, local_day(now))
    helper, homes = found["helper"], found["homes"]
    parts: list[tuple[str, list[tuple[str, str]]]] = [
        (
            _("我的组织和职务"),
            [(f"{row.group.title} {row.title}", day_text(row.starts_on)) for row in found["duties"]]
            + [(row.group.title, day_text(row.starts_on)) for row in found["groups"]]
            + ([(_("结对帮扶"), ngettext("%(n)s 户", "%(n)s 户", homes) % {"n": homes})] if homes else []),
        ),
        (
            _("我的学习"),
            ([(_("帮扶培训，有效到"), day_text(helper.trained_until))] if helper else [])
            + _taken(found["courses"])
            + [(row.meeting.title, short(row.meeting.starts_at)) for row in found["party"]],
        ),
        (
            _("我帮过的"),
            [
                (
                    ngettext("%(what)s %(times)s 次", "%(what)s %(times)s 次", times) % {"what": name, "times": times},
                    spoken(minutes),
                )
                for name, times, minutes in found["service"]
            ],
        ),
        (_("我参加过的活动"), _taken(found["activities"])),
        (_("我到过的会"), [(row.meeting.title, short(row.meeting.starts_at)) for row in found["meetings"]]),
    ]
    blocks: list[Any] = [typeset.Paragraph(_("%(name)s。不打分，不排名。") % {"name": person.name})]
    for title, lines in parts:
        if lines:
            steps = [typeset.Step(text, when, "line") for text, when in lines]
            blocks += [typeset.Heading(title), typeset.Steps(steps)]
    title = _("我的 %(year)s 年") % {"year": found["year"]}
    piece = typeset.LargePrint(title=title, blocks=blocks, printed=local_day(now), **frame(person.place_path))
    discloses = Disclosure([person.uuid], "hours", gettext_noop("打印给本人"))
    return as_pdf("large_print", piece, file="year", place_path=person.place_path, discloses=discloses)


@page(signed_in=True)
@never_cache
def my_year(request: Request) -> HttpResponse:
    """Her duties, learning and service: seen by herself, and by nobody else on a page like this."""
    return render(request, "portal/my_year.html", year_of(herself(request.viewer), local_day(timezone.now())))


@page(signed_in=True)
@never_cache
def my_year_pdf(request: Request) -> HttpResponse:
    """The same in large print."""
    return _sheet(herself(request.viewer), timezone.now())


@page(verb="hours.keep")
def year_for_her(request: Request, uuid: UUID) -> HttpResponse:
    """The sheet for somebody without a phone, printed at the counter; she can read who printed it."""
    viewer, now = request.viewer, timezone.now()
    person = gate.get(Person.objects.all(), viewer, "read", uuid=uuid)
    if not viewer.can("hours.keep", person.place_path):
        raise Http404
    return _sheet(person, now)
