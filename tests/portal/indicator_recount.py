"""Every figure of the four distances counted a second time: row by row and day by day, with none of their code."""

from __future__ import annotations

import json
import math
from collections import defaultdict
from datetime import date, datetime, timedelta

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
from mulin.core.records.writing import load_thread_entries
from mulin.engines import reach

DAY = timedelta(days=1)
HIGH_RISK = 3  # an assessment's `risk` runs from 1 to 4, and those from 3 on are the most in need
DEFAULT_VISIT_INTERVAL_DAYS = 7  # for somebody who has no assessment in force
LONGEST_VISIT_INTERVAL_DAYS = 30  # so an older visit cannot keep anybody on time in the month


class Recount:
    """Count one month when it is created. `sums[key, place]` is (good cases, all cases), for "walk" (median, cases).

    A key names an indicator. Each `_count_` method hands every case of its indicators to `add`.
    """

    def __init__(self, month: date) -> None:
        self.first = month
        next_month = (month + 32 * DAY).replace(day=1)
        self.last = next_month - DAY
        self.values = defaultdict(list)
        self.people = {person.pk: person for person in Person.objects.all()}
        self.doors = [place.path for place in Place.objects.all() if place.kind == "door"]

        self._count_voices()
        self._count_care()
        self._count_contacts()
        self._count_nearby_activities()
        self._count_participation()
        self._count_activity_places()
        self._count_surveys()

        self.sums = {}
        for (key, place), values in self.values.items():
            figure = sorted(values)[len(values) // 2] if key == "walk" else sum(values)
            self.sums[key, place] = (figure, len(values))

    def add(self, key, path, value):
        """Count one case for the street and the community that contain `path`.

        A true `value` adds to the indicator's numerator. Such a case is called "good", although some indicators count
        what is undesirable, such as "left-waiting". For "walk", `value` is a number of minutes.
        """
        codes = path.split("/")
        street_path = f"{codes[0]}/"
        community_path = "/".join(codes[:2]).rstrip("/") + "/"
        for place in {street_path, community_path}:
            self.values[key, place].append(int(value))

    def is_within(self, at, months=1):
        """Whether `at` falls in the last `months` months, up to and including the one that is counted."""
        day = to_local_date(at) if at else date.min
        months_ago = (self.first.year - day.year) * 12 + self.first.month - day.month
        return 0 <= months_ago < months

    def by_the_end(self, at):
        """Whether `at` is set and lies no later than the month's last day."""
        return at is not None and to_local_date(at) <= self.last

    def is_resident(self, person_id):
        """Whether the person was still a resident at the end of the month."""
        left_on = self.people[person_id].left_on
        return left_on is None or left_on > self.last

    def _count_voices(self):
        month = int(f"{self.first:%Y%m}")  # as a round stores it: 202603
        for round_ in Round.objects.all():
            if round_.due_month == month and round_.result != "merged":
                answered_in_time = bool(round_.answered_at) and round_.answered_at < round_.answer_due
                self.add("answered", round_.place_path, answered_in_time)
            if round_.end_month == month and round_.result not in {"merged", "unjudged", "withdrawn", ""}:
                self.add("solved", round_.place_path, round_.result == "solved")

        # A voice is a resident's report. "closed-at-once" is the share that was answered, referred or withdrawn without
        # being linked to a matter. "left-waiting" is the share that nobody has dealt with. A voice gets a day for that,
        # so it belongs to the month in which it became a day old.
        for voice in Voice.objects.all():
            if self.is_within(voice.heard_at) and voice.state != "mistake":
                self.add("closed-at-once", voice.place_path, voice.state not in {"waiting", "linked"})
            if self.is_within(voice.heard_at + DAY) and voice.state != "mistake":
                self.add("left-waiting", voice.place_path, self._was_left_waiting(voice))

    def _was_left_waiting(self, voice):
        is_waiting = True
        for entry in load_thread_entries(voice.thread):
            done_at = datetime.fromisoformat(entry.payload["done_at"]) if "done_at" in entry.payload else entry.at
            if to_local_date(done_at) > self.last and "elsewhere" not in entry.payload:
                continue
            if entry.verb in {"opened", "linked_to", "answered", "referred", "withdrawn", "petition_received"}:
                is_waiting = False
            elif entry.verb in {"back_to_waiting", "unlinked_from"}:
                is_waiting = True
        return is_waiting

    def _count_care(self):
        """Count the indicators of pairs, in which a helper regularly visits a person who needs care.

        "helped" is the share of the people most in need who have a running pair. "walk" is the helper's walk to the
        person's door, in minutes.
        """
        pairs = [pair for pair in Pair.objects.order_by("pk") if self.by_the_end(pair.began_at)]
        running_pairs = []
        for pair in pairs:
            is_stand_in = bool(pair.covers_id)
            if not self.by_the_end(pair.ended_at) and not is_stand_in and self.is_resident(pair.person_id):
                running_pairs.append(pair)

        assessments = {}  # the latest that is in force, for each person
        for assessment in Assessment.objects.order_by("pk"):
            is_in_force = assessment.assessed_on <= self.last and not self.by_the_end(assessment.ended_at)
            if is_in_force and self.is_resident(assessment.person_id):
                assessments[assessment.person_id] = assessment

        helped_ids = {pair.person_id for pair in running_pairs}
        for person_id, assessment in assessments.items():
            if assessment.risk >= HIGH_RISK:
                self.add("helped", self.people[person_id].place_path, person_id in helped_ids)

        for pair in running_pairs:
            if not pair.walk_guessed:  # it is only a guess if one of the two buildings is not on the map
                walk_seconds = pair.walk
                minutes = max(1, math.ceil(walk_seconds / 60))
                self.add("walk", self.people[pair.person_id].place_path, minutes)

        self._count_visited(helped_ids, pairs, assessments)

    def _list_visit_days(self):
        """Return by person the days of visits in the month and the 30 days before, and whether each is confirmed."""
        # In descending order "ended" (not yet confirmed) comes before "confirmed". A confirmed visit therefore
        # overwrites an unconfirmed one of the same day.
        visits = defaultdict(dict)
        for visit in Visit.objects.select_related("pair").order_by("-state"):
            if visit.state not in {"ended", "confirmed"}:
                continue
            ended_on = to_local_date(visit.ended_at)
            if self.first - LONGEST_VISIT_INTERVAL_DAYS * DAY <= ended_on <= self.last:
                visits[visit.pair.person_id][ended_on] = visit.state == "confirmed"
        return visits

    def _count_visited(self, helped_ids, pairs, assessments):
        """Count "visited", the share of the helped people who were visited on time all month.

        A visit is first reported and later confirmed, and only confirmed ones keep a person on time.
        """
        visits = self._list_visit_days()
        for person_id in helped_ids:
            interval_days = assessments[person_id].every if person_id in assessments else DEFAULT_VISIT_INTERVAL_DAYS
            # The schedule starts with the person's first pair ever, so a new helper does not restart it.
            began_on = min(to_local_date(pair.began_at) for pair in pairs if pair.person_id == person_id)
            first_due_on = began_on + min(interval_days, 7) * DAY  # the first visit is due within a week

            # A person is a case as soon as the first visit is due or any visit is reported, even an unconfirmed one.
            confirmed_by_day = visits[person_id]
            has_reported_visit = bool(confirmed_by_day)
            if first_due_on <= self.last or has_reported_visit:
                is_late = self._was_visited_late(confirmed_by_day, first_due_on, interval_days)
                self.add("visited", self.people[person_id].place_path, not is_late)

    def _was_visited_late(self, confirmed_by_day, first_due_on, interval_days):
        """Whether no visit was confirmed at all, or one was overdue on some day of the month.

        Each confirmed visit makes the next one due `interval_days` later, and a visit on the due day is in time. For
        example, after a visit on the 1st with an interval of 7, the next is late unless it happens by the 8th.
        """
        if not any(confirmed_by_day.values()):
            return True

        # The days before the month only serve to find the first due day; being overdue then does not count.
        due_on = first_due_on
        for offset in range(-LONGEST_VISIT_INTERVAL_DAYS, self.last.day):
            day = self.first + offset * DAY
            is_visited = confirmed_by_day.get(day)
            is_overdue = day > due_on if is_visited else day >= due_on  # as judged at the end of the day
            if day >= self.first and is_overdue:
                return True
            if is_visited:
                due_on = day + interval_days * DAY
        return False

    def _list_waits(self, door):
        """Return how long each request from this door in the last 90 days waited for its contact's answer."""
        end = start_of_day(self.last + DAY)
        waits = []
        for ask in Ask.objects.filter(person__place_path=door):
            if not end - 90 * DAY <= ask.asked_at <= end:
                continue
            if ask.answered_at:
                waits.append(ask.answered_at - ask.asked_at)
            elif end - ask.asked_at > DAY:  # until then it can still be answered in time
                waits.append(end - ask.asked_at)
        return waits

    def _count_contacts(self):
        """Count two indicators of whether households are called back within a day by their contact person.

        A `Contact` is the contact person for all households of a place, and an `Ask` is a request to be contacted.
        The two indicators differ in which doors are their cases:

            the door                               "contact-asked"  "contact"
            asked, always answered within a day    good             good
            asked, and once waited longer          bad              bad
            did not ask, has no contact person     no case          bad
            did not ask, has a contact person      no case          no case
        """
        unasked_doors = set(self.doors)
        for door in {person.place_path for person in self.people.values()}:
            waits = self._list_waits(door)
            if waits:
                always_answered_in_time = max(waits) <= DAY
                self.add("contact-asked", door, always_answered_in_time)
                self.add("contact", door, always_answered_in_time)
                unasked_doors.discard(door)

        covered_paths = [
            contact.place_path
            for contact in Contact.objects.all()
            if contact.starts_on <= self.last < (contact.ends_on or date.max)
        ]
        for door in unasked_doors:
            has_contact_person = any(door.startswith(path) for path in covered_paths)
            if not has_contact_person:
                self.add("contact", door, False)

    def _count_nearby_activities(self):
        """A door is a good case if an old person walks in ten minutes to a room in use in the last three months."""
        walking_map = load_walking_map(start_of_day(self.last))
        if walking_map is None:
            return

        occasions = [
            occasion
            for occasion in Occasion.objects.all()
            if self.is_within(occasion.starts_at, months=3) and not occasion.cancelled
        ]
        room_positions = {
            (occasion.room.lon_e7, occasion.room.lat_e7) for occasion in occasions if occasion.came and occasion.room
        }
        # A venue that is only typed in words may be next door to anybody in its community.
        unsure_communities = {
            tuple(occasion.activity.place_path.split("/")[:2])
            for occasion in occasions
            if occasion.came and not occasion.room
        }
        points = np.array(list(room_positions))
        entrances = walking_map.doors  # one for each building, as a point on the network of ways

        # The seconds from each building (row) to each room (column), or -1 for a walk of more than 600 seconds.
        if len(points):
            segment_times = reach.costs(walking_map.net, reach.walkers()["old"])
            longitudes, latitudes = points.T
            rooms_on_network = reach.snap(walking_map.net, longitudes, latitudes)
            seconds = reach.many_to_many(segment_times, entrances, rooms_on_network, limit_s=600).dense()
        else:  # without any room, one column says that no building reaches one
            seconds = np.full((len(walking_map.buildings), 1), -1)

        for door in self.doors:
            *building_codes, _door_code = door.removesuffix("/").split("/")
            building_path = "/".join(building_codes) + "/"
            building_index = walking_map.number.get(building_path)
            # `edge` is the way that an entrance is attached to, or a negative number if there is none.
            is_on_the_network = building_index is not None and entrances.edge[building_index] >= 0
            if is_on_the_network:
                reaches_a_room = seconds[building_index].max() >= 0  # at least one walk is not -1
                if reaches_a_room or tuple(building_codes[:2]) not in unsure_communities:
                    self.add("nearby", door, reaches_a_room)

    def _count_participation(self):
        attendee_ids = {
            presence.person_id
            for presence in Presence.objects.select_related("occasion")
            if self.is_within(presence.occasion.starts_at, months=12) and not presence.occasion.cancelled
        }
        deeds = [  # (person, moment)
            *((voice.speaker_id, voice.heard_at) for voice in Voice.objects.all() if voice.state != "mistake"),
            *((attendance.person_id, attendance.came_at) for attendance in Attendance.objects.all()),
            *((session.helper_id, session.ended) for session in Help.objects.all() if session.state == "credited"),
            *Visit.objects.filter(state="confirmed").values_list("pair__helper__person", "ended_at"),
            *Loan.objects.exclude(out_at=None).values_list("person", "out_at"),
        ]
        active_ids = attendee_ids | {person_id for person_id, at in deeds if self.is_within(at, months=12)}

        for person_id, person in self.people.items():
            first_day = person.arrived_on or to_local_date(person.added_at)
            if first_day > self.last or not self.is_resident(person_id):
                continue

            self.add("came", person.place_path, person_id in attendee_ids)
            self.add("took-part", person.place_path, person_id in active_ids)
            if self._is_75_or_older(person):
                self.add("came-old", person.place_path, person_id in attendee_ids)

    def _is_75_or_older(self, person):
        if born := person.birth_date:
            return (born.year + 75, born.month, born.day) <= (self.last.year, self.last.month, self.last.day)
        if person.birth_year:
            # Without a birth date, a person is only sure to be 75 once that year is over.
            return person.birth_year + 75 < self.last.year
        return False

    def _count_activity_places(self):
        """Count who got a place, in activities with a limit whose sign-up closed in the month.

        The cases are the people who got a place ("in") and those who wanted one and went without. These are on the
        waiting list ("waiting"), were turned away ("full"), did not confirm a later offer in time ("lapsed"), or
        withdrew ("gone") after they had `lost` the draw. Somebody who gave up a place that they had is no case.
        """
        for sign_up in SignUp.objects.select_related("activity", "person"):
            activity = sign_up.activity
            is_helper = bool(sign_up.occasion_id)  # a helper signs up for one occasion
            if activity.places is None or is_helper or not self.is_within(activity.closes_at):
                continue
            left_after_losing = sign_up.state == "gone" and sign_up.lost
            if sign_up.state in {"in", "lapsed", "waiting", "full"} or left_after_losing:
                place_path = sign_up.person.place_path if sign_up.person else activity.place_path
                self.add("places", place_path, sign_up.state == "in")

    def _count_surveys(self):
        """Count the surveys that ended in the month and ask the first edition of the yearly questions (`yearly=1`).

        Only the drawn sample counts, and only its invitations and answers have a `stratum`. "not-asked" is the share of
        the sample that was never reached, leaving out the dwellings in which nobody lives ("empty").
        """
        for survey in Survey.objects.filter(yearly=1).exclude(opened_at=None):
            closed_on = to_local_date(survey.closed_at) if survey.closed_at else date.max
            if not self.first <= min(survey.closes_on, closed_on) <= self.last:
                continue

            for invitation in survey.invitations.all():
                if invitation.stratum and invitation.outcome != "empty":
                    self.add("not-asked", invitation.place_path, invitation.outcome not in {"answered", "refused"})

            forms = [form for form in survey.answers.all() if form.stratum and not form.replaced_at]
            for form in forms:
                for number, key in enumerate(("recognition", "participation", "respect", "happiness"), start=1):
                    choices = json.loads(form.values).get(f"q{number}")
                    if choices:
                        self.add(key, form.place_path, choices == [1])  # 1 is yes


def convert_to_sums(rows):
    """Put the product's figures into the form of `Recount.sums`."""
    sums = {}
    for row in rows:
        # A row's `place` is a path, which ends in "/", or else a kind of estate or a group of respondents. The rows
        # "residents" hold a place's population, which is stored beside the indicators. Only indicators of places are
        # recounted.
        if row.n and row.place.endswith("/") and row.key != "residents":
            figure = row.value if row.key == "walk" else row.good
            sums[row.key, row.place] = (figure, row.n)
    return sums
