"""Demo lending data: four reading rooms, things and rooms to borrow, a year of loans, a book box and thirty skills.

`seed_lending` is a timeline: it yields the time of its next step, and acts when the demo year reaches that time.
"""

from __future__ import annotations

import random
import tomllib
from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from mulin.apps.nearby.actions import facilities
from mulin.apps.sharing.actions import boxes, cataloguing, reservations, stations, waiting_list
from mulin.apps.sharing.actions.cataloguing import ItemDetails, NewCopy
from mulin.apps.sharing.actions.reservations import RequestedPeriod
from mulin.apps.sharing.models import Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.personal_data import RETENTION_DAYS
from mulin.apps.sharing.rules.lending_terms import select_lending_terms
from mulin.apps.timebank.actions import skills
from mulin.core.access.actions.cards import get_or_create_resident_login, issue_neighbour_card
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.open_days import OpenDays
from mulin.core.places.queries import get_community_path
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.names import MEN, NameGenerator
from mulin.demo.schedule import get_demo_date

DATA = Path(__file__).with_suffix(".toml")
KEEPERS = "ZW:readers"
KEEPER_PIN = "583920"
OPENED = 6  # the day of the demo year on which the stations open
NEW = 24  # copies that arrive in the last days
PAST = 490  # closed loans
OUT = 30  # open loans
DAY = timedelta(days=1)


class _Reservation(NamedTuple):
    title: str  # of the item
    community: str  # the code of the borrower's community
    period: RequestedPeriod
    words: str
    is_approved: bool
    group: Group | None = None


def _get_community_code(path: str) -> str:
    _street_code, community_code, *_rest = path.split("/")
    return community_code


def _build_open_loan(copy: Copy, person: Person, at: datetime, due: date) -> Loan:
    """Build an unsaved open loan for bulk insertion; five hundred single actions would be too slow."""
    loan = waiting_list.build_loan_request(copy.item, person, copy.station, at)
    loan.state = Loan.State.OUT
    loan.copy = copy
    loan.out_at = at
    loan.due_on = due
    return loan


class LendingSeeder:
    """The seeder of the demo's lending stations, stock and loans."""

    def __init__(self, stage: DemoContext) -> None:
        self.stage = stage
        self.chance = random.Random("borrowing")
        self.data: dict[str, Any] = tomllib.loads(DATA.read_text(encoding="utf-8"))
        self.stations: dict[str, Station] = {}
        self.adults: dict[str, list[Person]] = {}
        for person in stage.people.values():
            if person.birth_year and 25 < TODAY.year - person.birth_year < 85:
                self.adults.setdefault(_get_community_code(person.place_path), []).append(person)

    def pick_adult(self, code: str) -> Person:
        """Pick a random adult of a community, or of another community if that one has none."""
        return self.chance.choice(self.adults.get(code) or self.adults[min(self.adults)])

    def get_station_worker(self, station: Station) -> Viewer:
        """Return a worker of the station's community."""
        return self.stage.staff.get_worker(_get_community_code(station.place_path), 0)

    def open_stations(self, now: datetime) -> None:
        """Open the lending stations, adding the villages' reading rooms to the map first."""
        for code, name, hours, _share in self.data["stations"]:
            by = self.stage.staff.get_worker(code, 0)
            place = self.stage.places.communities[code]
            if hours:  # only a reading room that is not on the map yet has hours here
                service_point = Facility.objects.filter(need="service", place_path=place.path).earliest("pk")
                lat_e7 = service_point.lat_e7
                if lat_e7:
                    lat_e7 += 900  # ten metres north of the service point
                details = facilities.FacilityDetails(
                    need="library",
                    name=name,
                    place_path=place.path,
                    lat_e7=lat_e7,
                    lon_e7=service_point.lon_e7,
                    source="去看过",
                    hours=hours,
                )
                facilities.add_facility(said=details, by=by, now=now)

            group = self._create_keeper_team(now) if code == "ZW" else self.stage.staff.groups[f"{code}:committee"]
            facility = Facility.objects.get(name=name)
            self.stations[code] = stations.open_lending_station(facility=facility, group=group, by=by, now=now)

    def _create_keeper_team(self, now: datetime) -> Group:
        """Create the team that runs the 竹湾 reading room, led by a retired resident with a login."""
        place = self.stage.places.communities["ZW"]
        male_given_names = MEN[1950].split()
        group = create_group(key=KEEPERS, kind="team", name="竹湾书屋管理小组", place=place, by=SYSTEM, now=now)

        retirees = []
        for adult in self.adults.get("ZW", []):
            given_name = adult.name[1:]  # after a surname of one character
            if given_name in male_given_names and (adult.birth_year or 0) < now.year - 62:
                retirees.append(adult)
        person = retirees[0] if retirees else self.pick_adult("ZW")
        appoint_to_office(group=group, title="组长", person=person, starts_on=to_local_date(now), by=SYSTEM, now=now)
        issue_neighbour_card(person, by=SYSTEM, now=now, pin=KEEPER_PIN)
        get_or_create_resident_login(person, now=now)
        return group

    def build_book_lines(self) -> list[NewCopy]:
        """Build shuffled catalogue lines for six hundred titles, with two copies of every tenth."""
        names = NameGenerator(self.chance)
        lines = []
        weighted_stations = [
            self.stations[code] for code, _name, _hours, share in self.data["stations"] for _ in range(share)
        ]
        for shelf_number, subjects, titles in self.data["shelves"]:
            shelf_titles = [title.format(subject) for subject in subjects.split() for title in titles.split()]
            for order, title in enumerate(shelf_titles, 1):
                author = names.pick_full_name(1960, woman=order % 2 == 0)
                year = TODAY.year - self.chance.randint(1, 25)
                details = ItemDetails(
                    title, author=author, publisher="百果书社", year=year, call_number=f"{shelf_number}/{order}"
                )
                copy_count = 2 if order % 10 == 0 else 1
                lines += [NewCopy(details, self.chance.choice(weighted_stations)) for _ in range(copy_count)]

        self.chance.shuffle(lines)
        return lines

    def build_equipment_lines(self) -> Iterator[NewCopy]:
        """Yield catalogue lines for the tools, vehicles and rooms."""
        for code, kind, title, about, count in self.data["things"]:
            yield from [NewCopy(ItemDetails(title, kind, about=about), self.stations[code])] * count
        for room in Facility.objects.filter(name__in=self.data["rooms"]).order_by("pk"):
            about = f"能坐 {room.capacity} 人。用完请扫地、关灯。" if room.capacity else "露天的，下雨不能用。"
            station = self.stations[_get_community_code(room.place_path)]
            yield NewCopy(ItemDetails(room.name, ItemKind.ROOM, about=about, facility=room), station)

    def _pick_borrower(self, copy: Copy) -> Person:
        """Pick a borrower for a past loan; half of the loans cross between town and village."""
        villages = ("ZW", "HT", "LJ", "CP")
        code = _get_community_code(copy.place_path)
        far_side = ("GH", "ZT", "XZ", "SL", "YX") if code in villages else villages
        borrower_code = code if self.chance.random() < 0.5 else self.chance.choice(far_side)
        return self.pick_adult(borrower_code)

    def _build_closed_loan(self, copy: Copy, now: datetime) -> Loan:
        """Build an unsaved returned loan, without the borrower where retention would have erased it."""
        person = self._pick_borrower(copy)
        out_at = now - self.chance.randint(25, 340) * DAY + timedelta(hours=7)
        duration = self.chance.randint(5, 22) * DAY if copy.item.is_book else timedelta(hours=5)
        back_at = out_at + duration

        loan = _build_open_loan(copy, person, out_at, to_local_date(back_at))
        loan.state = Loan.State.BACK
        loan.closed_at = back_at
        loan.person = person if now - back_at < RETENTION_DAYS * DAY else None
        if not copy.item.is_book:
            loan.starts_at = out_at
            loan.ends_at = end_of_day(loan.due_on)
        return loan

    def _turn_into_missed_request(self, loan: Loan) -> None:
        """Make a loan a request that missed out because the item was taken."""
        loan.state = Loan.State.MISSED
        loan.why = Loan.Why.TAKEN
        loan.copy = None
        loan.out_at = None
        loan.to_path = get_community_path(self.pick_adult("LJ").place_path)

    def seed_closed_loans(self, copies: list[Copy], now: datetime) -> None:
        """Bulk-create the year's closed loans; one in nine of those of things and rooms is a missed request."""
        weighted_kinds = [*[ItemKind.BOOK] * 6, ItemKind.TOOL, ItemKind.TOOL, ItemKind.VEHICLE, ItemKind.ROOM]
        copies_by_kind = {kind: [candidate for candidate in copies if candidate.item.kind == kind] for kind in ItemKind}

        loans = []
        for index in range(PAST):
            kind = weighted_kinds[index % len(weighted_kinds)]
            copy = self.chance.choice(copies_by_kind[kind])
            loan = self._build_closed_loan(copy, now)
            if not copy.item.is_book and index % 9 == 4:
                self._turn_into_missed_request(loan)
            loans.append(loan)

        Loan.objects.bulk_create(loans)

    def seed_open_loans(self, books: list[Copy], now: datetime) -> None:
        """Seed the current book loans, some overdue, plus one hold and one home delivery request."""
        # A resident of GH who has a neighbour card gets two of the loans and the hold.
        card_viewer = next((viewer for (code, _name), viewer in self.stage.cards.items() if code == "GH"), None)
        card_holder = Person.objects.get(uuid=card_viewer.person) if card_viewer else self.pick_adult("GH")

        loans = []
        terms = select_lending_terms([], ItemKind.BOOK)
        open_days = OpenDays()
        for index, copy in enumerate(books[:OUT]):
            is_card_holders = index in (3, 5)  # two of the recent loans, so that neither is overdue
            person = card_holder if is_card_holders else self.pick_adult(_get_community_code(copy.place_path))
            # A book is lent for 30 days. Every third loan is old: 40, 37, 34, 31, 28 ... days, so the first four have
            # run past that period. The others are 2 to 16 days old.
            is_old_loan = index % 3 == 1
            days_ago = 41 - index if is_old_loan else 2 + index // 2
            out_at = now - days_ago * DAY + timedelta(hours=7)
            last_day = terms.compute_last_day(to_local_date(out_at))
            due_on = open_days.find_next_open_day(copy.station.facility, last_day) or last_day
            loans.append(_build_open_loan(copy, person, out_at, due_on))

        Loan.objects.bulk_create(loans)

        village_copy = next(book for book in books[OUT:] if book.station == self.stations["ZW"])
        villager = self.pick_adult("ZW")
        self._request_book(books[0], card_holder, to_door=False, now=now)  # lent out above, so it is a hold
        self._request_book(village_copy, villager, to_door=True, now=now)

    def _request_book(self, copy: Copy, person: Person, *, to_door: bool, now: datetime) -> None:
        by = self.get_station_worker(copy.station)
        waiting_list.request_book(item=copy.item, person=person, station=copy.station, to_door=to_door, by=by, now=now)

    def seed_reservations(self, now: datetime) -> None:
        """Seed two approved reservations between town and village, and two competing for a tricycle."""
        saturday = TODAY + 3 * DAY
        choir = Group.objects.filter(kind="association", name__contains="合唱").order_by("pk").first()

        rehearsals = RequestedPeriod(saturday, saturday, begins=time(14), ends=time(16), weeks=20)
        next_weekend = RequestedPeriod(saturday + 7 * DAY, saturday + 8 * DAY)
        whole_saturday = RequestedPeriod(saturday, saturday)
        for reservation in (
            _Reservation("荷塘祠堂活动室", "GH", rehearsals, "合唱排练", is_approved=True, group=choir),
            _Reservation("圆桌十张（带凳子）", "ZW", next_weekend, "儿子结婚", is_approved=True),
            _Reservation("电动三轮车", "ZW", whole_saturday, "拉冬笋去集市", is_approved=False),
            _Reservation("电动三轮车", "XZ", whole_saturday, "给老人搬一张床", is_approved=False),
        ):
            item = Item.objects.get(title=reservation.title)
            action_kwargs: dict[str, Any] = {"by": self.get_station_worker(item.station), "now": now}
            loans = reservations.reserve_item(
                item=item,
                person=self.pick_adult(reservation.community),
                wish=reservation.period,
                group=reservation.group,
                words=reservation.words,
                **action_kwargs,
            )
            if reservation.is_approved:
                reservations.approve_reservation(loan=loans[0], **action_kwargs)

    def seed_current_state(self, copies: list[Copy], new: list[NewCopy], now: datetime) -> None:
        """Seed new books, loans, reservations, a book box and skill offers as of the demo's last morning."""
        departed_ids = set(Person.objects.exclude(left_on=None).values_list("pk", flat=True))
        self.adults = {
            code: [adult for adult in adults if adult.pk not in departed_ids] for code, adults in self.adults.items()
        }

        cataloguing.add_copies_to_catalogue(lines=new, by=SYSTEM, now=now - 3 * DAY)
        self.seed_closed_loans(copies, now)
        self.seed_open_loans([copy for copy in copies if copy.item.is_book], now)
        self.seed_reservations(now)

        city_station = self.stations["ZT"]
        worker = self.get_station_worker(city_station)
        box = boxes.create_book_box(
            station=city_station, target=self.stations["ZW"], fill=boxes.DEFAULT_BOX_SIZE, by=worker, now=now
        )
        boxes.send_or_receive_book_box(box=box, station=city_station, by=worker, now=now)

        for code, service, words in self.data["skills"]:
            person = self.pick_adult(code)
            called = f"老{person.name[0]}"
            skills.publish_skill(
                person=person, called=called, service=service, words=words, agreed=True, by=SYSTEM, now=now
            )

        self.stage.action_count += OUT + len(self.data["skills"]) + 10  # the demo's count of actions run


def seed_lending(stage: DemoContext, communities: set[str]) -> Iterator[datetime]:
    """Seed lending from the first week of the demo year, unless community GH or ZW is left out."""
    if not {"GH", "ZW"} <= communities:
        return

    seeder = LendingSeeder(stage)
    yield (now := start_of_day(get_demo_date(OPENED)) + timedelta(hours=9))
    seeder.open_stations(now)
    books = seeder.build_book_lines()
    _items, copies = cataloguing.add_copies_to_catalogue(
        lines=[*books[NEW:], *seeder.build_equipment_lines()], by=SYSTEM, now=now
    )

    yield (now := start_of_day(TODAY) + timedelta(hours=7))
    seeder.seed_current_state(copies, books[:NEW], now)
