"""The simulated street, with residents who read messages. `find_faults` compares their belief with the database.

The base class `Street` runs stories, which are generators of actions (here those of `plan_change_stories`). Its
`_calendar` holds the stories that go on each day, and `tell_stories` lets today's take their next step. `do` runs an
action, and raises `StuckError` if it is refused. The stories also fill `meanwhile` and `owed_apologies`.
Its `staff` are five viewers: two secretaries, two workers and a clerk of the office, in that order.

A `Listener` holds what one resident believes from her messages. By the title of an activity, meeting or thing, she has
its `dates`, the rooms that she takes to be `closed`, and in `answer_by` the deadline for accepting an offered place.
`fetch_by` is the last day on which she can fetch a reserved book.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, time, timedelta
from itertools import cycle
from typing import Any

from mulin.apps.sharing.actions import cataloguing, stations
from mulin.apps.sharing.models import Copy
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.jobs import running
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import delivery, queries
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.records import calendar
from mulin.operations.tick import run_minute_tick
from tests.apps.care.town import build_card_viewer
from tests.apps.sharing.station_setup import create_facility
from tests.project.year.delivery_channels import Network
from tests.project.year.notified_resident import Date, Listener
from tests.project.year.street import Street, StuckError
from tests.project.year.table_auditor import rows

LISTENERS = 14
FRIDAY = 4
# By which way and at which pace each listener in turn wants her messages.
WISHES = (("call", "once"), ("sms", "once"), ("email", "once"), ("visit", "once"), ("sms", "day"), ("email", "week"))
REASONS = ("老师有事", "修路", "场地那天另有用处，请大家互相转告一声，带好自己的东西，给各位添麻烦了，实在抱歉")


def _to_naive_local(at: datetime) -> datetime:
    return at.astimezone(ZONE).replace(tzinfo=None)


def _is_coming(occasion: Date, now: datetime) -> bool:
    """Return whether a date has not ended yet. A meeting has no end, so its start counts."""
    last_moment = occasion.ends or occasion.starts
    return last_moment > now


class ListeningStreet(Street):
    """On a `clear` day every gateway works and everybody answers the telephone; on others little gets through."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        self.titles: list[str] = []
        self.understood: Counter[str] = Counter()  # the kinds of sentence that the listeners have read
        self.fates: Counter[str] = Counter()  # how the gateways' sendings ended
        self.clear = False
        self.meanwhile: list[Callable[[], None]] = []  # changes of plan that may happen during a telephone call
        self.owed_apologies: list[tuple[Person, str]] = []  # each person, and the title of the place that she lost
        self.faults: list[str] = []
        self._lost: set[tuple[str, int]] = set()  # the lapsed turns noted so far: "place" or "book", and the row's id
        self._second_sign_ups: set[tuple[str, str]] = set()  # made under a second record: the telephone and the title

        self.rooms = [create_facility(name, self.world.gh, "activity") for name in ("礼堂", "棋牌室", "书画室")]
        library = create_facility("图书室", self.world.gh)
        self.station = stations.open_lending_station(
            facility=library, group=self.world.committee, by=SYSTEM, now=self.now
        )

        self._listeners: dict[str, Listener] = {}  # by telephone number
        self._weekly: set[str] = set()  # the telephone numbers of those who get a weekly digest
        self._people = [person.pk for person in self.list_residents(self.world.gh)[-LISTENERS:]]
        wishes = cycle(WISHES)
        for index, person_id in enumerate(self._people):
            way, pace = next(wishes)
            self._add_listener(person_id, phone=f"139000000{index:02}", way=way, pace=pace)

        # The gateways ask this street how each sending ends, and hand it the messages that arrive.
        Network.fate = self._fate
        Network.arrive = lambda to, messages: self._listeners[to].hear(messages)

    def _add_listener(self, person_id: int, *, phone: str, way: str, pace: str) -> None:
        Person.objects.filter(pk=person_id).update(phone=phone)
        self._listeners[phone] = Listener(self.titles, self.understood)
        if pace == "week":
            self._weekly.add(phone)

        person = Person.objects.get(pk=person_id)
        self.do(notifications.set_notification_preference, person=person, way=way, address=phone, pace=pace)

    def _fate(self) -> str:
        """Draw and count how a gateway's next sending ends. Only "works" and "unconfirmed" reach the resident."""
        fate = "works" if self.clear else self.dice.choice(("works", "refused", "lost", "unconfirmed"))
        self.fates[fate] += 1
        return fate

    def at(self, later: int, hour: int, minute: int = 0) -> datetime:
        """Return this time of day, `later` days from today."""
        return datetime.combine(self.day(later), time(hour, minute), ZONE)

    def name(self, kind: str) -> str:
        """Make up a new title, and add it to those that the listeners recognise."""
        self.titles.append(f"第{len(self.titles):03}号{kind}")
        return self.titles[-1]

    def some_reason(self) -> str:
        return self.dice.choice(REASONS)

    def some_people(self, many: int, *, busy: bool = False) -> list[Person]:
        """Draw `many` listeners; with `busy`, from those who take part in something, if anybody does."""
        residents = list(Person.objects.filter(pk__in=self._people, left_on=None).order_by("pk"))
        if busy:
            busy_phones = {phone for phone, _title in self._find_truth()}
            busy_residents = [person for person in residents if person.phone in busy_phones]
            if busy_residents:
                return self.dice.sample(busy_residents, many)
        return self.dice.sample(residents, many)

    def listener(self, person: Person) -> Listener:
        return self._listeners[person.phone]

    def add_double(self, person: Person) -> Person:
        """Add a second record of the same person."""
        return self.do(add_person, name=person.name, place=person.place, phone=person.phone)

    def add_thing(self, *, room: bool = False, kind: str = "tool") -> Copy:
        title = self.name("物")
        if room:
            facility = create_facility(title, self.world.gh, "activity")
            details = cataloguing.ItemDetails(title, kind="room", facility=facility)
        else:
            details = cataloguing.ItemDetails(title, kind=kind)
        return self.do(cataloguing.add_catalogue_item, facts=details, station=self.station)

    @contextmanager
    def shown_to(self, person: Person, title: str) -> Iterator[None]:
        """Wrap a sign-up, at which the person sees the current plan of `title` unless she took part already.

        This is the only way in which a listener learns anything without a message. Her second record has not taken
        part, so she sees the plan then.
        """
        is_second_record = person.pk not in self._people
        took_part_before = (person.phone, title) in self._find_truth()
        yield
        if is_second_record:
            self._second_sign_ups.add((person.phone, title))
        if is_second_record or not took_part_before:
            listener = self.listener(person)
            listener.dates[title] = self._find_truth()[person.phone, title]
            # She sees which rooms have reopened, but must still be told of a closure, so the set can only shrink.
            listener.closed[title] &= self._find_closed_rooms()

    def _find_closed_rooms(self) -> set[str]:
        return set(rows("places.Facility", ends_on__lt=self.day()).values_list("name", flat=True))

    def _find_truth(self) -> dict[tuple[str, str], set[Date]]:
        """Return the coming dates that each resident should know, by her telephone number and the title.

        A title without coming dates, such as that of a cancelled loan, gets an empty set: she should expect nothing.
        """
        dates = self._find_coming_dates()
        # `rows` filters the model with that label. These sign-ups have a place, are offered one, are on the waiting
        # list, or wait for signing up to close.
        sign_ups = rows("culture.SignUp", state__in=("in", "offered", "waiting", "entered"), person__left_on=None)
        led_activities = rows("culture.Activity", leader__left_on=None).exclude(leader=None)
        follows = rows("notifications.Follow", person__left_on=None)  # the stories let residents follow meetings
        loans = rows("sharing.Loan", person__left_on=None)
        phones_and_titles = [
            *sign_ups.values_list("person__phone", "activity__title"),
            *led_activities.values_list("leader__phone", "title"),
            *follows.values_list("person__phone", "thread__title"),
            *loans.values_list("person__phone", "item__title"),
        ]
        return {(phone, title): set(dates[title]) for phone, title in phones_and_titles if phone}

    def _find_coming_dates(self) -> dict[str, set[Date]]:
        """By title, the coming dates of every activity, meeting and reservation."""
        dates: dict[str, set[Date]] = defaultdict(set)
        occasions = rows("culture.Occasion", cancelled=False, ends_at__gt=self.now)
        for title, starts, ends, room, spot in occasions.values_list(
            "activity__title", "starts_at", "ends_at", "room__name", "spot"
        ):
            dates[title].add(Date(_to_naive_local(starts), _to_naive_local(ends), f"{room or ''}{spot}"))

        called_meetings = rows("meetings.Meeting", state="noticed", starts_at__gt=self.now)
        for title, starts, room in called_meetings.values_list("title", "starts_at", "room"):
            dates[title].add(Date(_to_naive_local(starts), ends=None, place=room))

        ready_loans = rows("sharing.Loan", state="ready", ends_at__gt=self.now)
        for title, starts, ends in ready_loans.values_list("item__title", "starts_at", "ends_at"):
            dates[title].add(Date(_to_naive_local(starts), _to_naive_local(ends), "图书室"))

        return dates

    def _list_last_messages(self, phone: str, title: str, count: int) -> list[str]:
        messages = [message for message in self._listeners[phone].log if title in message]
        return messages[-count:]

    def find_faults(self) -> Iterator[str]:
        """Yield each difference between a resident's belief and the truth. Weekly digests are checked on Fridays."""
        now = _to_naive_local(self.now)
        checked_phones = {phone for phone in self._listeners if phone not in self._weekly or now.weekday() == FRIDAY}
        yield from self._find_wrong_beliefs(checked_phones, now)
        yield from self._find_missing_apologies(checked_phones, now)

        # An apology is looked for only once.
        self.owed_apologies = [
            (person, title) for person, title in self.owed_apologies if person.phone not in checked_phones
        ]

    def _find_wrong_beliefs(self, checked_phones: set[str], now: datetime) -> Iterator[str]:
        """Yield a fault for each title whose coming dates or closed rooms a listener has wrong."""
        closed_rooms = self._find_closed_rooms()
        for (phone, title), true_dates in sorted(self._find_truth().items()):
            if phone not in checked_phones:
                continue

            listener = self._listeners[phone]
            believed_dates = {occasion for occasion in listener.dates[title] if _is_coming(occasion, now)}
            believed_closed = listener.closed[title]
            if (phone, title) in self._second_sign_ups:
                # Mulin takes her for two people, and owes no all-clear if the one that it warned has dropped out.
                believed_closed = believed_closed & closed_rooms
            rooms_in_use = {occasion.place for occasion in true_dates}

            has_wrong_dates = believed_dates != true_dates
            has_wrong_closures = (believed_closed & rooms_in_use) != (closed_rooms & rooms_in_use)
            if has_wrong_dates or has_wrong_closures:
                stale_dates = believed_dates - true_dates
                unknown_dates = true_dates - believed_dates
                difference = f"{stale_dates} for {unknown_dates}, closed {believed_closed} for {closed_rooms}"
                messages = self._list_last_messages(phone, title, count=5)
                yield f"{now} {phone} {title}: {difference}; {messages}"

    def _find_missing_apologies(self, checked_phones: set[str], now: datetime) -> Iterator[str]:
        """Yield a fault for each person who lost a place and got neither an apology nor a new offer."""
        for person, title in self.owed_apologies:
            listener = self.listener(person)
            was_told = title in listener.apologies or title in listener.answer_by
            if person.phone in checked_phones and not was_told:
                messages = self._list_last_messages(person.phone, title, count=5)
                yield f"{now} {person.phone} lost {title} untold; {messages}"

    def _note_lost_turns(self) -> None:
        """Record a fault for each turn that lapsed before the deadline that the resident was told."""
        self._note_lapsed_offers()
        self._note_unfetched_books()

    def _note_lapsed_offers(self) -> None:
        lapsed_sign_ups = rows("culture.SignUp", state="lapsed").values_list("pk", "person__phone", "activity__title")
        for sign_up_id, phone, title in lapsed_sign_ups:
            if ("place", sign_up_id) in self._lost:
                continue

            self._lost.add(("place", sign_up_id))
            listener = self._listeners[phone]
            deadline = listener.answer_by.pop(title, None)
            if (phone, title) in self._second_sign_ups and listener.deadlines_heard[title]:
                deadline = listener.deadlines_heard[title].pop(0)  # each of her records has an offer of its own

            # An offer may lapse only if she was told a deadline and that has passed.
            if deadline is None or deadline > _to_naive_local(self.now):
                messages = self._list_last_messages(phone, title, count=4)
                occasions = rows("culture.Occasion", activity__title=title, cancelled=False, starts_at__gt=self.now)
                self.faults.append(
                    f"{self.now} {phone} lost her turn, {occasions.count()} dates left: {deadline} {messages}"
                )

    def _note_unfetched_books(self) -> None:
        lapsed_loans = rows("sharing.Loan", state="dropped", why="lapsed", item__kind="book")
        for loan_id, phone in lapsed_loans.values_list("pk", "person__phone"):
            if ("book", loan_id) in self._lost:
                continue

            self._lost.add(("book", loan_id))
            listener = self._listeners[phone]
            # A reservation may lapse only if she was told a last day for fetching the book and that is over.
            if listener.fetch_by is None or listener.fetch_by >= self.day():
                self.faults.append(f"{self.now} {phone} lost her book untold")
            listener.fetch_by = None

    def count_lost_turns(self) -> Counter[str]:
        return Counter(kind for kind, _key in self._lost)

    def _run_clock(self, hour: int, minute: int = 0) -> None:
        """Move to this time of the day, run the tick, and send the messages that are due."""
        self.now = self.at(later=0, hour=hour, minute=minute)
        run_minute_tick(self.now)
        self._note_lost_turns()

        self.now += timedelta(minutes=1)
        delivery.schedule_delivery_if_due(self.now)  # as the next minute's tick would
        rows("jobs.Job").exclude(kind=delivery.JOB_NAME).delete()  # the night's backup is not what is tried here
        while running.run_next_job(lambda: self.now):
            pass

    def _ring(self) -> None:
        """The worker reads out her list; now and then a plan changes while she is on the telephone."""
        worker = self.staff[2]  # the first of the two workers
        recipients = list(queries.list_recipients_to_call_or_visit(worker))
        lines = queries.build_recipient_rows(recipients, worker, self.now)
        # A call may draw from the dice, so the order of the calls decides how the run goes on. It is by phone number.
        for line in sorted(lines, key=self._order_calls):
            reached = self.clear or self.happens_by_chance(0.3)
            if reached:
                self._listeners[line.contact.phone].hear(message.text for message in line.texts)
                self._change_a_plan_by_chance()

            # Only the messages that were read out are recorded, so one that came during the call stays pending.
            register_number = line.number
            read_out_ids = line.said
            with suppress(StuckError):  # if recording is refused, the worker goes on to the next call
                self.do(
                    notifications.record_contact_attempt,
                    worker,
                    numbers=[register_number],
                    reached=reached,
                    said=read_out_ids,
                )

    def _change_a_plan_by_chance(self) -> None:
        plans_may_change = bool(self.meanwhile) and not self.clear
        if plans_may_change and self.happens_by_chance(0.5):
            change_plan = self.dice.choice(self.meanwhile)
            with suppress(StuckError):
                change_plan()

    @staticmethod
    def _order_calls(line: queries.RecipientRow) -> tuple[Any, ...]:
        return line.contact.phone, line.texts[0].pk

    def _read_own_page(self) -> None:
        (person,) = self.some_people(1)
        unread = queries.list_unread_notifications(queries.list_person_notifications(person), self.now)
        self.listener(person).hear(message.text for message in unread)
        self.do(
            notifications.mark_notifications_read,
            build_card_viewer(person),
            person=person,
            said=notifications.encode_shown_message_ids(unread),
        )

    def live_a_day(self) -> None:
        """Live one day. On a day off no plan changes and nobody rings.

        Gateways send in the morning and in the evening. A clear day has further rounds, so that every message gets
        through, and only then are the listeners' beliefs checked.
        """
        is_working_day = calendar.get_cached_calendar().is_working_day(self.day())
        is_friday = self.day().weekday() == FRIDAY
        self.clear = is_working_day and (is_friday or self.happens_by_chance(0.2))
        self._run_clock(hour=8, minute=30)
        if is_working_day:
            self.meanwhile.clear()
            self.tell_stories()
        else:
            # Today's stories wait until tomorrow.
            self._calendar[self.day(1)] += self._calendar.pop(self.day(), [])

        if self.clear:
            self._run_clock(hour=17)  # what the tick finds is in time for the day's digest

        self._run_clock(hour=18)
        if is_working_day:
            self._ring()

        self._read_own_page()
        if self.clear:
            self._run_clock(hour=19)
            self._ring()
            self.faults += self.find_faults()

        self.now = self.at(later=1, hour=8)
