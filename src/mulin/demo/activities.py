"""Demo activities: six courses, a campaign and a festival ending today in one community; a course in eight others.

Days are numbered from the start of the demo year, and today is day `YEAR`.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from datetime import datetime, time, timedelta
from pathlib import Path
from typing import Any

from mulin.apps.care.models import Helper
from mulin.apps.culture.actions import attendance, dates, lottery, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan, PlaceSettings
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.rules.money import KINDS
from mulin.core.dates import ZONE, start_of_day
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.records import money
from mulin.core.records.writing import write_to_register
from mulin.demo import stories
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date

# A timeline yields the moment of its next step, and takes that step when the demo's clock has reached it.
Timeline = Iterator[datetime]
HOME = "GH"
READING_ROOM = "桂花图书室"
PARK = "桂花小游园"
GUEST = GuestDetails("欧阳惠芬", "000-9000-0001")
MIN_OLDER_RESIDENTS = 12  # a demo with fewer has no classes
SMARTPHONE_COURSE_TEXT = "从接电话、发语音学到挂号、打车。带上自己的手机和老花镜，学不会可以一遍一遍问。"
# Community, days from today to its second lesson, hour, title and description.
OTHER_COMMUNITY_COURSES = (
    ("YX", 0, 14, "坐着也能做的八段锦", "腿脚不便的坐着练，动作慢，跟不上就歇一歇。穿宽松的衣服来。"),
    ("XZ", 0, 15, "阳台上种点菜", "种了一辈子地的邻居来教：一只泡沫箱，能收一季小青菜。"),
    ("ZT", 1, 9, "剪窗花，贴楼道", "红纸和剪刀这里有。剪好的一半带回家，一半贴在自家楼道。"),
    ("WT", 2, 14, "家里的急救十分钟", "噎住了、摔倒了、胸口疼，救护车来以前做什么。每人上手练一遍。"),
    ("LP", 3, 19, "学说本地话", "给新搬来的邻居开的：买菜、看病、问路，老住户一句一句带着说。"),
    ("CP", 4, 9, "手机上卖自家的茶", "怎么拍照、怎么定价、怎么寄出去。带一小包自家的茶来。"),
    ("ZW", 5, 9, "编一只竹篮", "篾匠师傅带着做，从劈篾到收口。竹子村里出。"),
    ("HB", 6, 14, "老街的老照片", "把家里的老照片带来，一起认地方、认人，翻拍以后当场还给您。"),
)


def _parse_hour(clock_text: str) -> float:
    """Return a time of day in hours: 9.5 for "09:30"."""
    clock = time.fromisoformat(clock_text)
    return clock.hour + clock.minute / 60


class ActivitySeeder:
    """The seeder of one community's activities, with older residents to attend and young ones to help."""

    def __init__(self, stage: DemoContext, code: str = HOME) -> None:
        self.stage = stage
        self.place = stage.places.communities[code]
        self.worker = stage.staff.get_worker(code, turn=0)
        self.chance = random.Random("activities")

        residents = [
            person
            for person in stage.people.values()
            if person.place_path.startswith(self.place.path) and person.birth_year
        ]
        residents_with_ages = [(TODAY.year - (person.birth_year or 0), person) for person in residents]
        self.old = [person for age, person in residents_with_ages if 58 <= age <= 84]
        self.young = [person for age, person in residents_with_ages if 18 <= age <= 30]

        # `stage.cards` has a viewer for each resident who was given a neighbour card, by community code and name.
        # `holder` is one such resident of this community, or None.
        card_holder_uuids = {viewer.person for (community, _name), viewer in stage.cards.items() if community == code}
        self.holder = next((person for person in residents if str(person.uuid) in card_holder_uuids), None)
        # The oldest facility comes last, so it is the one that stays if several have the same name.
        self.rooms = {
            facility.name: facility
            for facility in Facility.objects.filter(name__in=(READING_ROOM, PARK)).order_by("-pk")
        }
        self._next_helper_index = 0  # among the young residents
        self._available_helpers_by_time = dict[datetime, list[Person]]()  # by the time of asking

    def get_demo_datetime(self, day: int, hour: float = 0) -> datetime:
        """Return the datetime of an hour on a numbered day of the demo year."""
        return start_of_day(get_demo_date(day)) + timedelta(hours=hour)

    def build_action_kwargs(self, activity: Activity, now: datetime) -> dict[str, Any]:
        """Return the keyword arguments common to all activity actions, and add one to the demo's action count."""
        self.stage.action_count += 1
        return {"number": activity.number, "by": self.worker, "now": now}

    def build_session(
        self, day: int, starts: float, ends: float, room: str, helpers: int = 0, *, spot: str = ""
    ) -> OccasionPlan:
        """Build an activity's session in a facility on the map, or at a named spot if there is no such facility."""
        facility = self.rooms.get(room)
        return OccasionPlan(
            starts=self.get_demo_datetime(day, starts),
            ends=self.get_demo_datetime(day, ends),
            room=facility,
            spot=spot if facility else f"{room}{spot}",
            helpers=helpers,
        )

    def announce_activity(
        self, kind: str, words: ActivityDescription, when: Sequence[OccasionPlan], now: datetime, **extra: Any
    ) -> Activity:
        """Announce an activity as the community's worker."""
        self.stage.action_count += 1
        return planning.announce_activity(
            kind=kind, words=words, place=self.place, when=when, by=self.worker, now=now, **extra
        )

    def filter_current_residents(self, people: Sequence[Person]) -> list[Person]:
        """Return the given people who have not moved away, ordered by primary key."""
        departed_ids = set(Person.objects.filter(left_on__isnull=False).values_list("pk", flat=True))
        return sorted((person for person in people if person.pk not in departed_ids), key=lambda person: person.pk)

    def assign_helpers(self, activity: Activity, order: int, count: int, now: datetime) -> list[Person]:
        """Sign up the next young residents as helpers; return an empty list if the action refuses."""
        if now not in self._available_helpers_by_time:
            care_helper_ids = set(Helper.objects.values_list("person", flat=True))
            candidates = [person for person in self.young if person.pk not in care_helper_ids]
            self._available_helpers_by_time[now] = self.filter_current_residents(candidates)
        available = self._available_helpers_by_time[now]

        # Take them in turn, starting over at the end of the list.
        positions = range(self._next_helper_index, self._next_helper_index + min(count, len(available)))
        helpers = [available[position % len(available)] for position in positions]
        self._next_helper_index += count
        if not helpers:
            return []

        with self.stage.skip_if_refused():
            sign_ups.sign_up_helpers(order=order, people=helpers, **self.build_action_kwargs(activity, now))
            return helpers
        return []

    def _confirm_shifts_as_second_worker(self, activity: Activity, now: datetime) -> None:
        second_worker = self.stage.staff.get_worker(HOME, turn=1)
        second_worker_kwargs: dict[str, Any] = self.build_action_kwargs(activity, now) | {"by": second_worker}
        attendance.confirm_helper_shifts(order=1, **second_worker_kwargs)

    def seed_course(
        self,
        words: ActivityDescription,
        day: int,
        weeks: int,
        seats: int,
        applicants: Sequence[Person],
        *,
        hour: float = 9,
    ) -> Timeline:
        """Seed a weekly course: announced on `day`, sign-ups closed 7 days later, first lesson 10 days later."""
        teacher = self.old[-1]
        lesson_days = [day + 10 + 7 * week for week in range(weeks)]

        yield (now := self.get_demo_datetime(day, 9))
        sessions = []
        for lesson_day in lesson_days:
            helper_count = 1 if lesson_day == lesson_days[0] else 0
            sessions.append(self.build_session(lesson_day, hour, hour + 2, READING_ROOM, helper_count))
        closes_at = self.get_demo_datetime(day + 7, 17)
        place_settings = PlaceSettings(places=seats + 2, kept=2, closes_at=closes_at, words="活到老学到老")
        course = self.announce_activity("course", words, sessions, now, leader=teacher, seats=place_settings)

        yield (now := self.get_demo_datetime(day + 2, 10))
        sign_ups.sign_up_parties(
            parties=[[person] for person in self.filter_current_residents(applicants) if person != teacher],
            **self.build_action_kwargs(course, now),
        )
        helpers_by_lesson = {}
        if day + 10 < YEAR:  # the first lesson takes place before today
            helpers_by_lesson[1] = self.assign_helpers(course, order=1, count=1, now=now)

        # The demo does not run the scheduler at these times, so the lottery is advanced here. The first call closes the
        # sign-up. The draw needs a code from that day's sealed register, so it takes a second call on the next morning.
        yield (now := closes_at)
        lottery.advance_due_lotteries(now=now)
        yield (now := self.get_demo_datetime(day + 8, 8))
        lottery.advance_due_lotteries(now=now)
        was_drawn = course.sign_ups.filter(rank__isnull=False).exists()
        if was_drawn:
            lottery.record_lottery_result_posted(**self.build_action_kwargs(course, now))

        for order, lesson_day in enumerate(lesson_days, 1):
            # Attendance is recorded on the morning after a lesson. This leaves yesterday's for the demo's visitor.
            yield (now := self.get_demo_datetime(lesson_day + 1, 9))
            enrolled = list(course.sign_ups.filter(state=SignUp.State.IN, occasion=None).order_by("pk"))
            absent = [sign_up for sign_up in enrolled if self.chance.random() < 0.12]
            present = [sign_up for sign_up in enrolled if sign_up not in absent]
            attendees = [*present, *helpers_by_lesson.get(order, ())]
            attendance.record_attendance(
                order=order, came=attendees, excused=absent[:1], signed=True, **self.build_action_kwargs(course, now)
            )

    def seed_running_course(self, words: ActivityDescription, ahead: int, hour: int) -> Timeline:
        """Seed a four-lesson course whose first lesson is over and whose second is in `ahead` days."""
        first_day = YEAR + ahead - 7
        room = Facility.objects.filter(need="activity", place_path__startswith=self.place.path).order_by("pk").first()

        yield (now := self.get_demo_datetime(first_day - 8, 10))
        spot = room.name if room else self.place.name
        sessions = [self.build_session(first_day + 7 * week, hour, hour + 1.5, spot) for week in range(4)]
        course = self.announce_activity("course", words, sessions, now, seats=PlaceSettings(places=16))
        sign_ups.sign_up_parties(
            parties=[[person] for person in self.filter_current_residents(self.old[: 6 + ahead])],
            **self.build_action_kwargs(course, now),
        )
        if not Person.with_guests.filter(guest=True).exists():  # somebody's sister from the next town
            sign_ups.sign_up_party(party=[GUEST], **self.build_action_kwargs(course, now))

        yield (now := self.get_demo_datetime(first_day, hour + 2))
        lottery.advance_due_lotteries(now=now)  # the demo does not run the scheduler at this time
        enrolled = list(course.sign_ups.filter(state=SignUp.State.IN).order_by("pk"))
        attendees = enrolled[1:]  # one person stays away
        attendance.record_attendance(order=1, came=attendees, signed=True, **self.build_action_kwargs(course, now))

    def seed_smartphone_course(self) -> Timeline:
        """Seed three terms of an oversubscribed smartphone course.

        Residents who lose a draw apply again next term. The last draw took place last night.
        """
        unlucky_applicants = list[Person]()
        rotation = self.old[:-1]  # the last one is the teacher
        for term, day, seats, applicant_count in (("一", 60, 20, 27), ("二", 170, 12, 30), ("三", YEAR - 8, 20, 27)):
            name = f"学用智能手机（第{term}期）"
            newcomer_count = applicant_count - len(unlucky_applicants)
            newcomers = rotation[:newcomer_count]
            rotation = [*rotation[newcomer_count:], *newcomers]
            applicants = list(dict.fromkeys([*unlucky_applicants, *newcomers]))

            weeks = 2 if day < 200 else 4
            oversubscribed_seats = min(seats, len(applicants) * 3 // 4)
            description = ActivityDescription(name, SMARTPHONE_COURSE_TEXT)
            yield from self.seed_course(description, day, weeks, oversubscribed_seats, applicants)

            lost_sign_ups = (
                SignUp.objects.filter(activity__title=name, lost=True).select_related("person").order_by("pk")
            )
            unlucky_applicants = [sign_up.person for sign_up in lost_sign_ups if sign_up.person]

    def record_activity_money(
        self, row: Activity, lines: Sequence[Sequence[Any]], now: datetime, *, planned: bool
    ) -> None:
        """Record an activity's planned or actual sums from rows of (kind, text, planned, actual) in yuan."""
        today = now.astimezone(ZONE).date()
        sums = []
        for kind, description, planned_yuan, actual_yuan in lines:
            yuan = planned_yuan if planned else actual_yuan
            sums.append(
                money.MoneyLineInput(
                    kind, fen=100 * yuan, day=today, incoming=KINDS[kind].incoming, what=description, planned=planned
                )
            )
        planning.record_activity_money(sums=sums, **self.build_action_kwargs(row, now))

    def seed_flower_campaign(self) -> Timeline:
        """Seed a campaign of flowers for housebound residents, with a report that admits low turnout."""
        lines = [("gift", "花店捐的钱", 500, 500), ("things", "花苗八十盆", 480, 452)]
        yield (now := self.get_demo_datetime(110, 10))

        words = ActivityDescription(
            "阳光+鲜花", "一起把花苗装盆，送到不大出门的邻居家里。", hope="每位独居老人窗台上有一盆花", hoped=60
        )
        session = self.build_session(day=120, starts=9, ends=11, room=PARK, helpers=4)
        campaign = self.announce_activity("campaign", words, [session], now)
        self.record_activity_money(campaign, lines, now, planned=True)
        helpers = self.assign_helpers(campaign, order=1, count=4, now=now)

        yield (now := self.get_demo_datetime(120, 14))
        attendance.record_attendance(
            order=1,
            came=[*helpers, *self.filter_current_residents(self.old[:9])],
            guests=31,
            **self.build_action_kwargs(campaign, now),
        )
        self._confirm_shifts_as_second_worker(campaign, now)
        self.record_activity_money(campaign, lines, now, planned=False)
        planning.report_activity_outcome(
            outcome="花都送到了。来的人比想的少，下回避开接孩子的钟点，早一个星期贴通知。",
            **self.build_action_kwargs(campaign, now),
        )

    def seed_festival(self) -> Timeline:
        """Seed a three-day festival led by the resident who holds the community's neighbour card."""
        plan = stories.read_toml_file(Path(__file__).with_name("festival.toml"))
        first_day = YEAR - 2

        yield (now := self.get_demo_datetime(YEAR - 20, 10))
        words = ActivityDescription(
            "桂花新村睦邻节",
            "三天，三十个节目和摊位，都是邻居自己张罗的。带上板凳，带上要磨的刀。",
            rain_plan="小雨搭棚照常；大雨当天的不办，头天晚上通知。",
            hope="让新搬来的和老住户搭上话",
            hoped=900,
        )
        sessions = [self.build_session(first_day + offset, starts=9, ends=17, room=PARK) for offset in range(3)]
        festival = self.announce_activity("festival", words, sessions, now, leader=self.holder)

        items = []
        with write_to_register(by=self.worker, now=now):
            for day, kind, title, starts, ends, spot, helper_count, needs in plan["items"]:
                session = self.build_session(
                    first_day + day, _parse_hour(starts), _parse_hour(ends), PARK, helper_count, spot=spot
                )
                description = ActivityDescription(title, needs=needs)
                activity = self.announce_activity(kind, description, [session], now, parent=festival)
                items.append((day, helper_count, activity))

            self.record_activity_money(festival, plan["money"], now, planned=True)

        yield (now := self.get_demo_datetime(YEAR - 5, 15))
        helpers_by_activity = {}
        for _day, helper_count, activity in items:
            if helper_count:
                recruited_count = helper_count - 1 if helper_count > 2 else helper_count  # larger items stay one short
                helpers_by_activity[activity.pk] = self.assign_helpers(
                    activity, order=1, count=recruited_count, now=now
                )

        yield (now := self.get_demo_datetime(first_day, 18))
        first_day_activities = [activity for day, _helper_count, activity in items if day == 0]
        with write_to_register(by=self.worker, now=now):
            for activity in first_day_activities:
                helpers = helpers_by_activity.get(activity.pk, ())
                guest_count = self.chance.randint(18, 70)
                attendance.record_attendance(
                    order=1, came=helpers, guests=guest_count, **self.build_action_kwargs(activity, now)
                )
                if helpers:
                    self._confirm_shifts_as_second_worker(activity, now)

            self.record_activity_money(festival, plan["money"], now, planned=False)

        yield (now := self.get_demo_datetime(first_day, 19))
        dates.move_or_cancel_activity_day(
            day=get_demo_date(first_day + 1),
            why="预报全天大雨",
            **self.build_action_kwargs(festival, now),
        )


def seed_activities(stage: DemoContext, communities: set[str]) -> Iterator[Timeline]:
    """Yield one timeline for each demo course, campaign and festival in the given communities."""
    for code, days_ahead, hour, title, text in OTHER_COMMUNITY_COURSES:
        if code not in communities:
            continue
        seeder = ActivitySeeder(stage, code)
        if len(seeder.old) >= MIN_OLDER_RESIDENTS:
            yield seeder.seed_running_course(ActivityDescription(title, text), days_ahead, hour)

    if HOME not in communities:
        return
    home_seeder = ActivitySeeder(stage)
    if len(home_seeder.old) < MIN_OLDER_RESIDENTS:
        return

    yield home_seeder.seed_smartphone_course()
    fraud = ActivityDescription("骗子是怎么说话的", "片警讲本街道遇到过的骗法，大家一起练怎么挂电话。")
    yield home_seeder.seed_course(fraud, day=280, weeks=2, seats=20, applicants=home_seeder.old[5:21], hour=14)
    pills = ActivityDescription("血压和吃药", "社区医院的医生来讲。把家里正在吃的药带来，一盒一盒看。")
    yield home_seeder.seed_course(pills, day=YEAR - 18, weeks=6, seats=20, applicants=home_seeder.old[10:28], hour=14)
    brush = ActivityDescription("从头学写毛笔字", "没拿过毛笔也能来，纸和墨这里有。")
    yield home_seeder.seed_course(brush, day=YEAR - 4, weeks=6, seats=12, applicants=home_seeder.old[-15:-1])
    yield home_seeder.seed_flower_campaign()
    yield home_seeder.seed_festival()
