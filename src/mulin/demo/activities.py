"""Demo activities: six courses, a campaign and a festival ending today in one community; a course in eight others."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from contextlib import suppress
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
from mulin.core.refusals import Refusal
from mulin.demo import stories
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date

Timeline = Iterator[datetime]
HOME = "GH"
READING_ROOM = "桂花图书室"
PARK = "桂花小游园"
GUEST = GuestDetails("欧阳惠芬", "000-9000-0001")
MIN_OLDER_RESIDENTS = 12  # old neighbours; a demo with fewer has no classes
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


class ActivitySeeder:
    """The seeder of one community's activities, with older residents to attend and young ones to help."""

    def __init__(self, stage: DemoContext, code: str = HOME) -> None:
        self.stage = stage
        self.place = stage.ground.communities[code]
        self.worker = stage.cast.get_worker(code, 0)
        self.chance = random.Random("activities")  # noqa: S311
        here = [one for one in stage.people.values() if one.place_path.startswith(self.place.path) and one.birth_year]
        aged = [(stage.today.year - (one.birth_year or 0), one) for one in here]
        self.old = [one for age, one in aged if 58 <= age <= 84]
        self.young = [one for age, one in aged if 18 <= age <= 30]
        cards = {viewer.person for (community, _name), viewer in stage.cards.items() if community == code}
        self.holder = next((one for one in here if str(one.uuid) in cards), None)
        self.rooms = {one.name: one for one in Facility.objects.filter(name__in=(READING_ROOM, PARK)).order_by("-pk")}
        self.turn = 0
        self.free = dict[datetime, list[Person]]()

    def get_demo_datetime(self, day: int, hour: float = 0) -> datetime:
        """Return the datetime of an hour on a numbered day of the demo year."""
        return start_of_day(get_demo_date(self.stage.today, day)) + timedelta(hours=hour)

    def build_action_kwargs(self, row: Activity, now: datetime) -> dict[str, Any]:
        """Return the keyword arguments common to all activity actions, and add one to the demo's action count."""
        self.stage.done += 1
        return {"number": row.number, "by": self.worker, "now": now}

    def build_session(
        self, day: int, starts: float, ends: float, room: str, helpers: int = 0, *, spot: str = ""
    ) -> OccasionPlan:
        """Build an activity's session in a facility on the map, or at a named spot if there is no such facility."""
        found = self.rooms.get(room)
        return OccasionPlan(
            self.get_demo_datetime(day, starts),
            self.get_demo_datetime(day, ends),
            found,
            spot if found else f"{room}{spot}",
            helpers,
        )

    def announce_activity(
        self, kind: str, words: ActivityDescription, when: Sequence[OccasionPlan], now: datetime, **more: Any
    ) -> Activity:
        """Announce an activity as the community's worker."""
        self.stage.done += 1
        return planning.announce_activity(
            kind=kind, words=words, place=self.place, when=when, by=self.worker, now=now, **more
        )

    def filter_current_residents(self, people: Sequence[Person]) -> list[Person]:
        """Return the given people who have not moved away, ordered by primary key."""
        left = set(Person.objects.filter(left_on__isnull=False).values_list("pk", flat=True))
        return sorted((one for one in people if one.pk not in left), key=lambda one: one.pk)

    def assign_helpers(self, row: Activity, order: int, many: int, now: datetime) -> list[Person]:
        """Sign up the next young residents as helpers; return an empty list if the action refuses."""
        if now not in self.free:
            paired = set(Helper.objects.values_list("person", flat=True))
            self.free[now] = self.filter_current_residents([one for one in self.young if one.pk not in paired])
        free = self.free[now]
        some = [free[(self.turn + n) % len(free)] for n in range(min(many, len(free)))]
        self.turn += many
        with suppress(Refusal):
            if some:
                sign_ups.sign_up_helpers(order=order, people=some, **self.build_action_kwargs(row, now))
            return some
        return []

    def seed_course(
        self,
        words: ActivityDescription,
        day: int,
        weeks: int,
        seats: int,
        wanting: Sequence[Person],
        *,
        hour: float = 9,
    ) -> Timeline:
        """Seed a weekly course: announced on `day`, sign-ups closed on day 7, first lesson on day 10."""
        teacher = self.old[-1]
        days = [day + 10 + 7 * week for week in range(weeks)]
        yield (now := self.get_demo_datetime(day, 9))
        when = [self.build_session(one, hour, hour + 2, READING_ROOM, helpers=int(one == days[0])) for one in days]
        window = PlaceSettings(seats + 2, 2, self.get_demo_datetime(day + 7, 17), "活到老学到老")
        row = self.announce_activity("course", words, when, now, leader=teacher, seats=window)
        yield (now := self.get_demo_datetime(day + 2, 10))
        sign_ups.sign_up_parties(
            parties=[[one] for one in self.filter_current_residents(wanting) if one != teacher],
            **self.build_action_kwargs(row, now),
        )
        tea = {1: self.assign_helpers(row, 1, 1, now)} if day + 10 < YEAR else {}
        yield (now := self.get_demo_datetime(day + 7, 17))
        lottery.advance_due_lotteries(now=now)
        yield (now := self.get_demo_datetime(day + 8, 8))
        lottery.advance_due_lotteries(now=now)  # most nights of the demo only seal the day
        if row.sign_ups.filter(rank__isnull=False).exists():
            lottery.record_lottery_result_posted(**self.build_action_kwargs(row, now))
        for order, one in enumerate(days, 1):
            yield (now := self.get_demo_datetime(one + 1, 9))  # so yesterday's roll is still to be typed
            listed = list(row.sign_ups.filter(state=SignUp.State.IN, occasion=None).order_by("pk"))
            away = [who for who in listed if self.chance.random() < 0.12]
            came = [*(who for who in listed if who not in away), *tea.get(order, ())]
            attendance.record_attendance(
                order=order, came=came, excused=away[:1], signed=True, **self.build_action_kwargs(row, now)
            )

    def seed_running_course(self, words: ActivityDescription, ahead: int, hour: int) -> Timeline:
        """Seed a four-lesson course whose first lesson is over and whose second is in `ahead` days."""
        first = YEAR + ahead - 7
        room = Facility.objects.filter(need="activity", place_path__startswith=self.place.path).order_by("pk").first()
        yield (now := self.get_demo_datetime(first - 8, 10))
        spot = room.name if room else self.place.name
        when = [self.build_session(first + 7 * week, hour, hour + 1.5, spot) for week in range(4)]
        row = self.announce_activity("course", words, when, now, seats=PlaceSettings(16))
        sign_ups.sign_up_parties(
            parties=[[one] for one in self.filter_current_residents(self.old[: 6 + ahead])],
            **self.build_action_kwargs(row, now),
        )
        if not Person.with_guests.filter(guest=True).exists():  # somebody's sister from the next town
            sign_ups.sign_up_party(party=[GUEST], **self.build_action_kwargs(row, now))
        yield (now := self.get_demo_datetime(first, hour + 2))
        lottery.advance_due_lotteries(now=now)  # most nights of the demo only seal the day
        came = list(row.sign_ups.filter(state=SignUp.State.IN).order_by("pk"))[1:]
        attendance.record_attendance(order=1, came=came, signed=True, **self.build_action_kwargs(row, now))

    def seed_smartphone_course(self) -> Timeline:
        """Seed three terms of an oversubscribed smartphone course.

        Residents who lose a draw apply again next term. The last draw took place last night.
        """
        waiting = list[Person]()
        fresh = self.old[:-1]
        for title, day, seats, many in (("一", 60, 20, 27), ("二", 170, 12, 30), ("三", YEAR - 8, 20, 27)):
            name = f"学用智能手机（第{title}期）"
            new = many - len(waiting)
            wanting = [*waiting, *fresh[:new]]
            fresh = [*fresh[new:], *fresh[:new]]
            wanting = list(dict.fromkeys(wanting))
            yield from self.seed_course(
                ActivityDescription(name, SMARTPHONE_COURSE_TEXT),
                day,
                2 if day < 200 else 4,
                min(seats, len(wanting) * 3 // 4),
                wanting,
            )
            lost = SignUp.objects.filter(activity__title=name, lost=True).select_related("person").order_by("pk")
            waiting = [one.person for one in lost if one.person]

    def record_activity_money(
        self, row: Activity, lines: Sequence[Sequence[Any]], now: datetime, *, planned: bool
    ) -> None:
        """Record an activity's planned or actual sums from rows of (kind, text, planned, actual) in yuan."""
        sums = [
            money.MoneyLineInput(
                kind,
                100 * (plan if planned else real),
                now.astimezone(ZONE).date(),
                KINDS[kind].incoming,
                what,
                planned,
            )
            for kind, what, plan, real in lines
        ]
        planning.record_activity_money(sums=sums, **self.build_action_kwargs(row, now))

    def seed_flower_campaign(self) -> Timeline:
        """Seed a campaign of flowers for housebound residents, with a report that admits low turnout."""
        lines = [("gift", "花店捐的钱", 500, 500), ("things", "花苗八十盆", 480, 452)]
        yield (now := self.get_demo_datetime(110, 10))
        words = ActivityDescription(
            "阳光+鲜花", "一起把花苗装盆，送到不大出门的邻居家里。", hope="每位独居老人窗台上有一盆花", hoped=60
        )
        row = self.announce_activity("campaign", words, [self.build_session(120, 9, 11, PARK, 4)], now)
        self.record_activity_money(row, lines, now, planned=True)
        helping = self.assign_helpers(row, 1, 4, now)
        yield (now := self.get_demo_datetime(120, 14))
        attendance.record_attendance(
            order=1,
            came=[*helping, *self.filter_current_residents(self.old[:9])],
            guests=31,
            **self.build_action_kwargs(row, now),
        )
        attendance.confirm_helper_shifts(
            order=1, **self.build_action_kwargs(row, now) | {"by": self.stage.cast.get_worker(HOME, 1)}
        )
        self.record_activity_money(row, lines, now, planned=False)
        planning.report_activity_outcome(
            outcome="花都送到了。来的人比想的少，下回避开接孩子的钟点，早一个星期贴通知。",
            **self.build_action_kwargs(row, now),
        )

    def seed_festival(self) -> Timeline:
        """Seed a three-day festival led by the resident who holds the community's neighbour card."""
        plan = stories.read_toml_file(Path(__file__).with_name("festival.toml"))
        first = YEAR - 2
        yield (now := self.get_demo_datetime(YEAR - 20, 10))
        words = ActivityDescription(
            "桂花新村睦邻节",
            "三天，三十个节目和摊位，都是邻居自己张罗的。带上板凳，带上要磨的刀。",
            rain_plan="小雨搭棚照常；大雨当天的不办，头天晚上通知。",
            hope="让新搬来的和老住户搭上话",
            hoped=900,
        )
        days = [self.build_session(first + n, 9, 17, PARK) for n in range(3)]
        whole = self.announce_activity("festival", words, days, now, leader=self.holder)
        items = []
        with write_to_register(by=self.worker, now=now):
            for day, kind, title, starts, ends, spot, wanted, needs in plan["items"]:
                hours = [(clock := time.fromisoformat(one)).hour + clock.minute / 60 for one in (starts, ends)]
                when = self.build_session(first + day, hours[0], hours[1], PARK, wanted, spot=spot)
                items.append(
                    (
                        day,
                        wanted,
                        self.announce_activity(
                            kind, ActivityDescription(title, needs=needs), [when], now, parent=whole
                        ),
                    )
                )
            self.record_activity_money(whole, plan["money"], now, planned=True)
        yield (now := self.get_demo_datetime(YEAR - 5, 15))
        helping = {
            row.pk: self.assign_helpers(row, 1, wanted - (wanted > 2), now) for _day, wanted, row in items if wanted
        }
        yield (now := self.get_demo_datetime(first, 18))
        with write_to_register(by=self.worker, now=now):
            for row in (row for day, _wanted, row in items if day == 0):
                guests = self.chance.randint(18, 70)
                attendance.record_attendance(
                    order=1, came=helping.get(row.pk, ()), guests=guests, **self.build_action_kwargs(row, now)
                )
                if helping.get(row.pk):
                    attendance.confirm_helper_shifts(
                        order=1, **self.build_action_kwargs(row, now) | {"by": self.stage.cast.get_worker(HOME, 1)}
                    )
            self.record_activity_money(whole, plan["money"], now, planned=False)
        yield (now := self.get_demo_datetime(first, 19))
        dates.move_or_cancel_activity_day(
            day=get_demo_date(self.stage.today, first + 1), why="预报全天大雨", **self.build_action_kwargs(whole, now)
        )


def seed_activities(stage: DemoContext, communities: set[str]) -> Iterator[Timeline]:
    """Yield one timeline for each demo course, campaign and festival in the given communities."""
    for code, ahead, hour, title, text in OTHER_COMMUNITY_COURSES:
        if code in communities and len((there := ActivitySeeder(stage, code)).old) >= MIN_OLDER_RESIDENTS:
            yield there.seed_running_course(ActivityDescription(title, text), ahead, hour)
    if HOME not in communities or len((here := ActivitySeeder(stage)).old) < MIN_OLDER_RESIDENTS:
        return
    yield here.seed_smartphone_course()
    fraud = ActivityDescription("骗子是怎么说话的", "片警讲本街道遇到过的骗法，大家一起练怎么挂电话。")
    yield here.seed_course(fraud, 280, 2, 20, here.old[5:21], hour=14)
    pills = ActivityDescription("血压和吃药", "社区医院的医生来讲。把家里正在吃的药带来，一盒一盒看。")
    yield here.seed_course(pills, YEAR - 18, 6, 20, here.old[10:28], hour=14)
    brush = ActivityDescription("从头学写毛笔字", "没拿过毛笔也能来，纸和墨这里有。")
    yield here.seed_course(brush, YEAR - 4, 6, 12, here.old[-15:-1])
    yield here.seed_flower_campaign()
    yield here.seed_festival()
