"""The pages that the page benchmark measures, each with its visitor and its baseline view."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import cycle
from urllib.parse import quote

from django.urls import reverse

from mulin.apps.election.actions.counting import compute_seat_code, unbind_seat_from_device
from mulin.apps.election.models import Seat
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.access.models import Login
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Place
from mulin.core.records.days import to_local_date
from mulin.project.bench.pages import activities, bare, elections
from mulin.project.bench.pages.visits import Browser, signed_in, with_slip

WORKER, UNIT, OFFICE = "gh-worker", "gh-property", "office-1"
ORDINARY, COMBINED = 4, 10  # Today, search and the overview combine what many apps hold
MANY = 12  # different matters that are opened in turn


@dataclass(frozen=True)
class Route:
    """A page and its baseline as callables; uncached, it may cost `most_ratio` times the public matter list."""

    name: str
    ours: Callable[[], bytes]
    bare: Callable[[], bytes]
    most_ratio: int | None = ORDINARY


def _resident() -> Browser:
    login = Login.objects.filter(kind=Login.Kind.RESIDENT).order_by("pk").first()
    return signed_in(login, how="card") if login else Browser()


def _turns(rows: list[str]) -> Iterator[str]:
    return cycle(rows)


def _some(rows: list[str]) -> list[str]:
    step = max(1, len(rows) // MANY)
    return rows[::step][:MANY]


def routes(now_day: str) -> list[Route]:
    """Return every page to measure; the first seven are required in each release's figures."""
    gh = Place.objects.get(code="GH", kind__in=["community", "village"])
    worker, unit, office, resident = (
        signed_in(Login.objects.get(username=WORKER), how="password"),
        signed_in(Login.objects.get(username=UNIT), how="password"),
        signed_in(Login.objects.get(username=OFFICE), how="password"),
        _resident(),
    )
    here = Matter.objects.filter(place_path__startswith=gh.path).order_by("pk")
    numbers = _some(list(here.values_list("thread__number", flat=True)))
    holder = str(Login.objects.select_related("group").get(username=UNIT).group.uuid)  # type: ignore[union-attr]
    meeting = Meeting.objects.select_related("thread").order_by("-pk").first()
    slip = _some(list(Voice.objects.filter(links__matter__phase__in=[*LIVE]).values_list("thread__number", flat=True)))[
        0
    ]
    last = min(500, max(2, Matter.objects.count() // 20))
    found = [
        _page("home", resident, reverse("home"), bare.five),
        _page("matter_list", resident, reverse("voice:matters"), bare.matters),
        _each("matter_detail", worker, "voice:matter_desk", numbers),
        _each("thread_public", resident, "voice:thread", numbers),
        _page("desk", worker, reverse("desk"), bare.waiting(gh.path), COMBINED),
        _intake(worker, gh, now_day),
        _page("register", resident, reverse("register"), bare.register),
        _page("office", office, reverse("reports:office"), bare.returned, COMBINED),
        _page("search", worker, f"{reverse('search')}?q={quote('楼道')}", bare.search(gh.path, "楼道"), COMBINED),
        _page("unit", unit, reverse("voice:unit"), bare.held(holder)),
        _page("slip", with_slip(slip), reverse("voice:slip", args=[slip]), bare.matter(_matter_of(slip))),
        _page("matter_list_deep", resident, f"{reverse('voice:matters')}?page={last}", bare.matters),
        _page(
            "matter_list_filter",
            resident,
            f"{reverse('voice:matters')}?state=running&place={gh.path}",
            bare.matters,
        ),
        _page("community", Browser(), reverse("community", args=[gh.code]), bare.five),
        _page("calendar", Browser(), reverse("calendar"), bare.five),
        _page("distances", Browser(), reverse("distances"), bare.distances),
        _page("register_deep", resident, f"{reverse('register')}?page=500", bare.register),
    ]
    if meeting is not None:
        number = meeting.thread.number
        path = reverse("deliberation:meeting", args=[number])
        found.append(_page("meeting_detail", resident, path, bare.meeting(number)))
    return found + _election(office, resident) + _activities(resident)


def _activities(resident: Browser) -> list[Route]:
    """Return the pages of a thirty-item festival and of a month in a year of 3,000 sessions."""
    row = activities.year()
    pages = (
        ("activity", resident, reverse("culture:activity", args=[row.number]), partial(activities.bare_activity, row)),
        ("calendar_3000", resident, f"{reverse('calendar')}?month={activities.next_month()}", activities.bare_month),
    )
    return [_page(*one) for one in pages]


def _election(office: Browser, resident: Browser) -> list[Route]:
    """Return the pages of an election with nine tenths of its ballots counted at one table."""
    row = elections.counted("YX", elections.VOTERS)
    elections.typed(row, elections.VOTERS * 9 // 10)
    seat, typist, number = Seat.objects.get(table__election=row, role="first"), Browser(), row.thread.number
    unbind_seat_from_device(seat=seat)
    typist.send_request(reverse("election:door"), {"code": compute_seat_code(seat)})
    table = partial(elections.bare_table, row)
    pages = (
        ("election", resident, reverse("election:election", args=[number]), table),
        (
            "election_register",
            office,
            reverse("election:register", args=[number]),
            partial(elections.bare_register, row),
        ),
        ("election_table", typist, reverse("election:seat", args=[seat.uuid]), table),
    )
    return [_page(*one) for one in pages]


def _matter_of(voice: str) -> str:
    rows = Matter.objects.filter(links__voice__thread__number=voice)
    return rows.values_list("thread__number", flat=True)[0]


def _page(name: str, browser: Browser, path: str, view: bare.View, most_ratio: int = ORDINARY) -> Route:
    return Route(name, lambda: browser.send_request(path), lambda: bare.ask(view, path), most_ratio)


def _each(name: str, browser: Browser, url: str, numbers: list[str]) -> Route:
    ours = _turns([reverse(url, args=[number]) for number in numbers])
    views = cycle([bare.matter(number) for number in numbers])
    return Route(name, lambda: browser.send_request(next(ours)), lambda: bare.ask(next(views), "/"))


def _intake(browser: Browser, gh: Place, day: str) -> Route:
    doors = cycle(list(Place.objects.filter(path__startswith=gh.path, kind="door").order_by("pk")[:50]))

    def line() -> dict[str, str]:
        door = next(doors)
        building, code = door.path.strip("/").split("/")[-2:]
        return {
            "community": gh.path,
            "heard_on": day,
            "channel": "counter",
            "door": f"{building}-{code}",
            "name": "",
            "words": f"{building} 幢的楼道灯又不亮了，晚上老人上下楼看不见，请来看看。",
            "key": uuid.uuid4().hex,
        }

    path = reverse("voice:intake")
    return Route(
        "intake_post",
        lambda: browser.send_request(path, line()),
        lambda: bare.ask(bare.save(gh), path, line()),
        most_ratio=None,
    )


def today() -> str:
    """Return today's local date in ISO format, for filling in forms."""
    from django.utils import timezone  # noqa: PLC0415

    return to_local_date(timezone.now()).isoformat()
