"""Every figure of the four distances counted a second time: row by row and day by day, with none of their code."""

from __future__ import annotations

import json
from collections import defaultdict
from datetime import date, timedelta

import numpy as np

from mulin.apps.care.models import Ask, Assessment, Contact, Pair, Visit
from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.apps.sharing.models import Loan
from mulin.apps.surveys.models import Survey
from mulin.apps.timebank.models import Help
from mulin.apps.voice.models import Round, Voice
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.meetings.models import Attendance
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.walking_network import load_walking_map
from mulin.engines import reach

DAY = timedelta(days=1)


class Recount:
    """`sums[key, place]` is (good, n), and for a median (median, n)."""

    def __init__(self, month: date) -> None:
        self.first = month
        self.last = (month + 32 * DAY).replace(day=1) - DAY
        self.values = defaultdict(list)
        self.people = {person.pk: person for person in Person.objects.all()}
        self.doors = [place.path for place in Place.objects.all() if place.kind == "door"]
        for count_part in (
            self.voices,
            self.care,
            self.contacts,
            self.nearby,
            self.residents,
            self.places,
            self.survey,
        ):
            count_part()

        self.sums = {
            (key, place): (sorted(some)[len(some) // 2] if key == "walk" else sum(some), len(some))
            for (key, place), some in self.values.items()
        }

    def add(self, key, path, value):
        codes = path.split("/")
        for place in {f"{codes[0]}/", "/".join(codes[:2]).rstrip("/") + "/"}:
            self.values[key, place].append(int(value))

    def within(self, at, months=1):
        day = to_local_date(at) if at else date.min
        return 0 <= (self.first.year - day.year) * 12 + self.first.month - day.month < months

    def by_the_end(self, at):
        return at is not None and to_local_date(at) <= self.last

    def here(self, person):
        left = self.people[person].left_on
        return left is None or left > self.last

    def voices(self):
        month = int(f"{self.first:%Y%m}")
        for one in Round.objects.all():
            if one.due_month == month and one.result != "merged":
                self.add("answered", one.place_path, bool(one.answered_at) and one.answered_at < one.answer_due)
            if one.end_month == month and one.result not in {"merged", "unjudged", "withdrawn", ""}:
                self.add("solved", one.place_path, one.result == "solved")

        for one in Voice.objects.all():
            if self.within(one.heard_at) and one.state != "mistake":
                self.add("closed-at-once", one.place_path, one.state not in {"waiting", "linked"})
            if self.within(one.recorded_at + DAY) and one.state != "mistake":
                self.add("left-waiting", one.place_path, one.state == "waiting")

    def care(self):
        pairs = [one for one in Pair.objects.order_by("pk") if self.by_the_end(one.began_at)]
        going = [
            one for one in pairs if not self.by_the_end(one.ended_at) and not one.covers_id and self.here(one.person_id)
        ]
        needs = {
            one.person_id: one
            for one in Assessment.objects.order_by("pk")
            if one.assessed_on <= self.last and not self.by_the_end(one.ended_at) and self.here(one.person_id)
        }
        helped = {one.person_id for one in going}
        visits = defaultdict(dict)
        for person, one in needs.items():
            if one.risk > 2:
                self.add("helped", self.people[person].place_path, person in helped)

        for one in going:
            if not one.walk_guessed:
                self.add("walk", self.people[one.person_id].place_path, max(1, (one.walk + 59) // 60))

        for one in Visit.objects.select_related("pair").order_by("-state"):
            if (
                one.state in {"ended", "confirmed"}
                and self.first - 30 * DAY <= to_local_date(one.ended_at) <= self.last
            ):
                visits[one.pair.person_id][to_local_date(one.ended_at)] = one.state == "confirmed"

        for person in helped:
            every = needs[person].every if person in needs else 7
            began = min(to_local_date(one.began_at) for one in pairs if one.person_id == person)
            due = began + min(every, 7) * DAY
            seen = visits[person]
            if due > self.last and not seen:
                continue

            late = not any(seen.values())
            for day in (self.first + n * DAY for n in range(-30, self.last.day)):
                late |= day >= self.first and (day > due or (day == due and not seen.get(day)))
                due = day + every * DAY if seen.get(day) else due

            self.add("visited", self.people[person].place_path, not late)

    def contacts(self):
        end = start_of_day(self.last + DAY)
        named = [
            one.place_path for one in Contact.objects.all() if one.starts_on <= self.last < (one.ends_on or date.max)
        ]
        unasked = set(self.doors)
        for door in {one.place_path for one in self.people.values()}:
            asks = [it for it in Ask.objects.filter(person__place_path=door) if end - 90 * DAY <= it.asked_at <= end]
            if waits := [
                (it.answered_at or end) - it.asked_at for it in asks if it.answered_at or end - it.asked_at > DAY
            ]:
                self.add("contact-asked", door, max(waits) <= DAY)
                self.add("contact", door, max(waits) <= DAY)
                unasked.discard(door)

        for door in unasked:
            if not any(door.startswith(path) for path in named):
                self.add("contact", door, False)

    def nearby(self):
        walking_map = load_walking_map(start_of_day(self.last))
        if walking_map is None:
            return

        held = [one for one in Occasion.objects.all() if self.within(one.starts_at, 3) and not one.cancelled]
        points = np.array(list({(one.room.lon_e7, one.room.lat_e7) for one in held if one.came and one.room}))
        seconds = np.full((len(walking_map.buildings), 1), -1)
        if len(points):
            cost = reach.costs(walking_map.net, reach.walkers()["old"])
            rooms = reach.snap(walking_map.net, *points.T)
            seconds = reach.many_to_many(cost, walking_map.doors, rooms, 600).dense()

        for door in self.doors:
            building_index = walking_map.number.get("/".join(door.split("/")[:-2]) + "/")
            if building_index is not None and walking_map.doors.edge[building_index] >= 0:
                self.add("nearby", door, seconds[building_index].max() >= 0)

    def residents(self):
        attendee_ids = {
            presence.person_id
            for presence in Presence.objects.select_related("occasion")
            if self.within(presence.occasion.starts_at, 12) and not presence.occasion.cancelled
        }
        deeds = [
            *((voice.speaker_id, voice.heard_at) for voice in Voice.objects.all() if voice.state != "mistake"),
            *((attendance.person_id, attendance.came_at) for attendance in Attendance.objects.all()),
            *((session.helper_id, session.ended) for session in Help.objects.all() if session.state == "credited"),
            *Visit.objects.filter(state="confirmed").values_list("pair__helper__person", "ended_at"),
            *Loan.objects.exclude(out_at=None).values_list("person", "out_at"),
        ]
        active_ids = attendee_ids | {person for person, at in deeds if self.within(at, 12)}
        for person_id, one in self.people.items():
            if self.by_the_end(one.added_at) and self.here(person_id):
                self.add("came", one.place_path, person_id in attendee_ids)
                self.add("took-part", one.place_path, person_id in active_ids)
                # without a birth date, she is only sure to be 75 once that year is over
                born = one.birth_date.timetuple()[:3] if one.birth_date else ((one.birth_year or 9999) + 1, 1, 1)
                if (born[0] + 75, *born[1:]) <= self.last.timetuple()[:3]:
                    self.add("came-old", one.place_path, person_id in attendee_ids)

    def places(self):
        for one in SignUp.objects.select_related("activity", "person"):
            asked = one.activity.places is not None and not one.occasion_id and self.within(one.activity.closes_at)
            if asked and (one.state in {"in", "lapsed", "waiting", "full"} or (one.state == "gone" and one.lost)):
                self.add("places", (one.person or one.activity).place_path, one.state == "in")

    def survey(self):
        for one in Survey.objects.filter(yearly=1).exclude(opened_at=None):
            if (
                self.first
                <= min(one.closes_on, to_local_date(one.closed_at) if one.closed_at else date.max)
                <= self.last
            ):
                for drawn in (it for it in one.invitations.all() if it.stratum and it.outcome != "empty"):
                    self.add("not-asked", drawn.place_path, drawn.outcome not in {"answered", "refused"})
                for form in (it for it in one.answers.all() if it.stratum and not it.replaced_at):
                    for n, key in enumerate(("recognition", "participation", "respect", "happiness"), 1):
                        if said := json.loads(form.values).get(f"q{n}"):
                            self.add(key, form.place_path, said == [1])


def of(rows):
    """Put the product's figures into the form of `Recount.sums`."""
    return {
        (row.key, row.place): (row.value if row.key == "walk" else row.good, row.n)
        for row in rows
        if row.n and row.place.endswith("/") and row.key != "residents"
    }
