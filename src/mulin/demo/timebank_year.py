"""A demo year of the time bank: neighbours help each other, and one attempt to forge hours fails."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from mulin.apps.timebank.actions import applications, claims, helping, settlements, transfers, volunteer_system
from mulin.apps.timebank.actions.goods import offer_goods
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Application, Help, Holder
from mulin.apps.timebank.queries import community_balances
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups import actions as groups
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.rounds import FIRST_ROUND, ROUND_INTERVAL_DAYS
from mulin.demo.schedule import YEAR, get_demo_date

Timeline = Iterator[datetime]
HOUR = timedelta(hours=1)
HELP_DURATION = 1.5 * HOUR
KINDS = ("company", "errands", "clinic", "phone", "repairs", "visit", "papers")
# Days are numbered from the start of the demo year: day `YEAR` (365) is today, on which the demo ends.
EVERY = 54  # days between two sessions of regular help
FIRST = 40  # the day of the first session; the last then falls on yesterday
FORGED = 300  # the forged claim overlaps the last session up to this day
APPROVED = (*range(FIRST_ROUND + 5, YEAR - 27, ROUND_INTERVAL_DAYS), YEAR - 14, YEAR - 3)  # when slips were typed in
EXTRA_RECIPIENTS = 2  # more neighbours in a community who are helped now and then
_REGULAR_APPROVAL_DELAY = 20 * HOUR  # from the start of a session of regular help
_HELPER_COUNT = 3
# Indexes for `get_staff_member`
_WORKER = 0
_SECOND_WORKER = 1
_SECRETARY = 2


class TimebankSeeder:
    """The seeder of time bank activity between one recipient and three helpers of a community.

    `served` is the recipient. `turn` is 0 for the community's main recipient, and counts the extra ones from 1.
    Each `seed_` method yields the time of its next step, and takes that step when it is resumed.
    """

    def __init__(self, stage: DemoContext, community: str, served: Person, turn: int = 0) -> None:
        self.stage = stage
        self.community = community
        self.served = served
        self.turn = turn
        self.path = stage.places.communities[community].path

        this_year = TODAY.year
        candidates = [
            person
            for person in stage.people.values()
            if person.place_path.startswith(self.path)
            and person.pk != served.pk
            and person.birth_year
            and this_year - 70 < person.birth_year < this_year - 30
        ]
        # Spread evenly over the candidates; another `turn` gets other helpers.
        spacing = len(candidates) // _HELPER_COUNT
        self.helpers = candidates[turn::spacing][:_HELPER_COUNT]

    def get_staff_member(self, index: int) -> Viewer:
        """Return one of the community's staff by index: its workers first, then its secretary."""
        viewers = self.stage.staff.viewers
        names = (f"{self.community.lower()}-{role}" for role in ("worker", "worker2", "secretary"))
        staff_names = [name for name in names if name in viewers]
        return viewers[staff_names[index]]

    def plan_help(
        self, helper: Person, served: Person, kind: str, starts_at: datetime, now: datetime, *, from_card: bool = False
    ) -> Help:
        """Arrange a ninety-minute session of help, earlier in the day if the helper is already booked."""
        self.stage.action_count += 1
        for sessions_earlier in range(4):
            start = starts_at - sessions_earlier * HELP_DURATION
            plan = HelpPlan(kind, helper, served, starts=start, ends=start + HELP_DURATION, from_card=from_card)
            with suppress(Refusal):
                return helping.schedule_help_session(
                    plan=plan, place_path=served.place_path, by=self.get_staff_member(_WORKER), now=now
                )
        raise Refusal(f"{helper.name} has no hour left on {starts_at:%d %B}")

    def record_help_given(self, row: Help, now: datetime) -> Help:
        """Record that a planned session of help took place, with a signed receipt."""
        self.stage.action_count += 1
        began = row.planned_from or now
        ended = row.planned_until or now
        return helping.record_help_given(
            row=row, began=began, ended=ended, signed=True, by=self.get_staff_member(_WORKER), now=now
        )

    def approve_help(self, row: Help, now: datetime) -> Help:
        """Approve a helper's claimed time bank hours, acting as a second community worker."""
        self.stage.action_count += 1
        return claims.approve_help(row=row, by=self.get_staff_member(_SECOND_WORKER), now=now)

    def _get_regular_start(self, day: int) -> datetime:
        return start_of_day(get_demo_date(day)) + 14 * HOUR

    def _get_regular_helper(self, session_index: int) -> Person:
        return self.helpers[session_index % len(self.helpers)]

    def seed_regular_help(self) -> Timeline:
        """Seed a session of help about every two months, from plan to credit; the last claims stay unapproved."""
        # The main recipient is helped on days 40, 94, 148 and so on. An extra recipient is helped a quarter as often,
        # and always on the day after one of those sessions: on days 149 and 365 for `turn` 1, and 257 for `turn` 2.
        is_extra_recipient = self.turn != 0
        if is_extra_recipient:
            first_day = FIRST + 2 * self.turn * EVERY + 1
            interval = 4 * EVERY
        else:
            first_day = FIRST
            interval = EVERY

        # The range reaches a little past today. Steps after the demo's end never run, so such a session stays planned.
        for index, day in enumerate(range(first_day, YEAR + 3, interval)):
            starts_at = self._get_regular_start(day)
            helper = self._get_regular_helper(index)
            kind = KINDS[index % len(KINDS)]

            now = starts_at - 28 * HOUR
            yield now
            session = self.plan_help(helper, self.served, kind, starts_at, now)

            now = starts_at + 3 * HOUR
            yield now
            session = self.record_help_given(session, now)
            if is_extra_recipient:
                continue  # `seed_timebank_batch_approvals` approves these claims

            is_last_session = day > YEAR - EVERY
            if is_last_session:
                continue  # yesterday's claim is left for a visitor of the demo to approve

            now = starts_at + _REGULAR_APPROVAL_DELAY
            yield now
            session = self.approve_help(session, now)
            if session.state == Help.State.HELD:  # the two help each other
                now += HOUR
                yield now
                claims.review_help_on_hold(row=session, accept=True, by=self.get_staff_member(_SECRETARY), now=now)

    def seed_returned_help(self) -> Timeline:
        """Seed help from the recipient to one of the helpers, which is held for a second review."""
        for day, is_reviewed in ((220, True), (YEAR - 4, False)):
            starts_at = start_of_day(get_demo_date(day)) + 9 * HOUR
            now = starts_at - 20 * HOUR
            yield now
            session = self.plan_help(
                helper=self.served, served=self.helpers[0], kind="company", starts_at=starts_at, now=now
            )

            now = starts_at + 4 * HOUR
            yield now
            session = self.record_help_given(session, now)

            now = starts_at + 25 * HOUR
            yield now
            session = self.approve_help(session, now)
            if is_reviewed and session.state == Help.State.HELD:
                now += HOUR
                yield now
                claims.review_help_on_hold(row=session, accept=True, by=self.get_staff_member(_SECRETARY), now=now)

    def seed_forged_claim(self) -> Timeline:
        """Seed a claim that overlaps another visit, and its refusal by the ledger and by the secretary.

        The helper of a regular session has a second one planned for the same day, and claims the time of both for it.
        The real session is credited first, so the ledger finds the overlap.
        """
        session_index = (FORGED - FIRST) // EVERY  # the last session of `seed_regular_help` up to day `FORGED`
        starts_at = self._get_regular_start(FIRST + session_index * EVERY)
        real_approved_at = starts_at + _REGULAR_APPROVAL_DELAY
        helper = self._get_regular_helper(session_index)
        other_recipient = next(person for person in self.helpers if person.pk != helper.pk)

        now = starts_at - 7 * HOUR
        yield now
        forged_session = self.plan_help(helper, other_recipient, "visit", starts_at + HELP_DURATION, now)

        now = real_approved_at + HOUR
        yield now
        earlier_sessions = Help.objects.filter(helper=helper, served=self.served, planned_from__lte=starts_at)
        real_session = earlier_sessions.latest("planned_from")
        planned_times: list[datetime] = []
        for session in (real_session, forged_session):
            planned_times += filter(None, (session.planned_from, session.planned_until))
        forged_session = helping.record_help_given(
            row=forged_session,
            began=min(planned_times),
            ended=max(planned_times),
            signed=True,
            by=self.get_staff_member(_WORKER),
            now=now,
        )
        with suppress(Refusal):
            self.approve_help(forged_session, now)
            # Reached only if the forged claim was accepted, which must stop the demo build.
            raise RuntimeError("hours were made up and credited")

        now = real_approved_at + 2 * HOUR
        yield now
        reason = "那个时候他在别家帮忙，有签过名的条子。"
        secretary = self.get_staff_member(_SECRETARY)
        claims.reject_help(row=forged_session, reason=reason, by=secretary, now=now)

    def apply_for_hour(self, person: Person, kind: str, words: str, now: datetime, service: str = "") -> Application:
        """File a resident's one-hour time bank application for them, as staff at the service desk."""
        self.stage.action_count += 1
        worker = self.get_staff_member(_WORKER)
        return applications.create_card_application(
            person=person, kind=kind, minutes=60, words=words, service=service, by=worker, now=now
        )

    def seed_hour_spending(self) -> Timeline:
        """Seed a donation, a grant from the pool, help paid from saved hours, and a pending redemption."""
        now = start_of_day(get_demo_date(YEAR - 60)) + 10 * HOUR
        yield now
        holder = Holder.objects.select_related("person").get(person=self.helpers[0])
        key = f"demo-{self.community}"
        transfers.donate_minutes_to_public_pool(
            holder=holder, minutes=90, by=self.get_staff_member(_WORKER), now=now, key=key
        )

        now += 48 * HOUR
        yield now
        application = self.apply_for_hour(self.served, "grant", "出院回家，头一个星期要人买菜。", now)
        applications.approve_card_application(row=application, by=self.get_staff_member(_SECOND_WORKER), now=now + HOUR)

        starts_at = start_of_day(get_demo_date(YEAR - 30)) + 9 * HOUR
        now = starts_at - 20 * HOUR
        yield now
        paid_session = self.plan_help(self.helpers[1], self.served, "errands", starts_at, now, from_card=True)
        now = starts_at + 2 * HOUR
        yield now
        paid_session = self.record_help_given(paid_session, now)
        now = starts_at + 25 * HOUR
        yield now
        self.approve_help(paid_session, now)

        now = start_of_day(TODAY) - 7 * HOUR
        yield now
        self.apply_for_hour(self.helpers[0], "redeem", "想请社区安排一次理发。", now, service="hair")
        self.stage.action_count += 2  # the donation and the grant's approval

    def seed_goods(self) -> Timeline:
        """Seed the goods that the community hands out for saved hours."""
        now = start_of_day(get_demo_date(YEAR - 20)) + 10 * HOUR
        yield now
        offer_goods(
            community=self.stage.places.communities[self.community],
            prices={"抽纸一提": 60, "洗衣液一瓶": 120, "大米五斤": 180},
            source="居民代表会议决定",
            by=self.get_staff_member(_WORKER),
            now=now,
        )
        self.stage.action_count += 1

    def seed_request_and_offer(self) -> Timeline:
        """Seed one request for help and one offer of help, both made yesterday."""
        now = start_of_day(TODAY) - 8 * HOUR
        yield now
        by = self.get_staff_member(_WORKER)
        words = "星期四上午要去社区医院，想请人陪一下。"
        helping.request_or_offer_help(person=self.served, service="clinic", words=words, is_offer=False, by=by, now=now)

        words = "周末有空，水龙头、灯泡都会修。"
        helping.request_or_offer_help(
            person=self.helpers[1], service="repairs", words=words, is_offer=True, by=by, now=now
        )
        self.stage.action_count += 2


def seed_volunteer_team(stage: DemoContext, seeder: TimebankSeeder, members: list[Person]) -> Timeline:
    """Create a community's volunteer team with its time bank helpers as members."""
    now = start_of_day(get_demo_date(FIRST - 20)) + 10 * HOUR
    yield now

    place = stage.places.communities[seeder.community]
    by = stage.staff.get_office_member(turn=0)
    name = f"{place.name.removesuffix('社区')}义工队"
    name_en = f"{place.name_en} volunteers" if place.name_en else ""
    key = f"{seeder.community}:team"

    team = groups.create_group(key=key, kind="team", name=name, name_en=name_en, place=place, by=by, now=now)
    for person in members:
        groups.add_group_member(group=team, person=person, by=by, now=now)

    stage.action_count += 1 + len(members)


def seed_timebank_batch_approvals(stage: DemoContext) -> Timeline:
    """Seed the office's batch approvals of confirmed hours, leaving the last few days pending.

    Two plans for the same afternoon are not a forgery, but only one of them is credited.
    """
    by = stage.staff.get_office_member(turn=1)
    for day in APPROVED:
        now = start_of_day(get_demo_date(day)) + 16 * HOUR
        yield now
        confirmed_uuids = Help.objects.filter(state=Help.State.CONFIRMED, ended__lt=now).values_list("uuid", flat=True)
        refused_claims = claims.approve_help_batch(uuids=list(confirmed_uuids), by=by, now=now)
        for session, reason in refused_claims:
            claims.reject_help(row=session, reason=reason, by=by, now=now)
            stage.action_count += 1
        volunteer_system.mark_hours_reported(before=to_local_date(now), by=by, now=now)
        stage.action_count += 1


def seed_cross_community_help(helpers_seeder: TimebankSeeder, recipient_seeder: TimebankSeeder) -> Timeline:
    """Seed help given in another community, once before the settlement and once after it."""
    for day in (YEAR - 100, YEAR - 40):
        starts_at = start_of_day(get_demo_date(day)) + 18 * HOUR
        now = starts_at - 20 * HOUR
        yield now
        helper = helpers_seeder.helpers[2]
        session = recipient_seeder.plan_help(helper, recipient_seeder.served, "repairs", starts_at, now)

        now = starts_at + 15 * HOUR
        yield now
        session = recipient_seeder.record_help_given(session, now)

        now = starts_at + 16 * HOUR
        yield now
        recipient_seeder.approve_help(session, now)


def seed_timebank_hours_settlement(stage: DemoContext) -> Timeline:
    """Seed one settlement of the time bank hours that the communities owe each other."""
    now = start_of_day(get_demo_date(YEAR - 80)) + 15 * HOUR
    yield now
    if not any(balance.open for balance in community_balances.compute_community_balances()):
        return  # a street of one community

    settlement = settlements.create_settlement(by=stage.staff.get_office_member(turn=0), now=now)
    for code, place in stage.places.communities.items():
        if place.path in community_balances.parse_settlement_lines(settlement):
            worker = stage.staff.get_worker(code, turn=0)
            settlements.sign_settlement(row=settlement, path=place.path, by=worker, now=now)

    settlements.post_settlement_to_ledger(row=settlement, by=stage.staff.get_office_member(turn=1), now=now + HOUR)
    stage.action_count += 2


def _build_extra_seeders(main_seeder: TimebankSeeder) -> list[TimebankSeeder]:
    """Return a seeder for each of a few other residents of the community who are over 75."""
    stage = main_seeder.stage
    elderly_residents = [
        person
        for person in stage.people.values()
        if person.place_path.startswith(main_seeder.path)
        and person.pk != main_seeder.served.pk
        and person.birth_year
        and person.birth_year < TODAY.year - 75
    ]
    return [
        TimebankSeeder(stage, main_seeder.community, person, turn)
        for turn, person in enumerate(elderly_residents[:EXTRA_RECIPIENTS], start=1)
    ]


def seed_timebank(stage: DemoContext) -> Iterator[Timeline]:
    """Yield the time bank timelines of every community in which a story's resident has a neighbour card."""
    yield seed_timebank_batch_approvals(stage)
    yield seed_timebank_hours_settlement(stage)

    previous_seeder: TimebankSeeder | None = None
    # `stage.cards` is keyed by (community code, name). `stage.people` is keyed by (home, name), where a home is the
    # community's code and the door, as in "GH 6-301".
    for (community, name), viewer in stage.cards.items():
        served = next(
            person
            for (home, person_name), person in stage.people.items()
            if person_name == name and home.startswith(f"{community} ") and str(person.uuid) == viewer.person
        )
        seeder = TimebankSeeder(stage, community, served)
        yield seeder.seed_regular_help()
        yield seeder.seed_returned_help()
        yield seeder.seed_request_and_offer()
        yield seeder.seed_hour_spending()
        if previous_seeder is not None:
            yield seed_cross_community_help(previous_seeder, seeder)

        previous_seeder = seeder

        extra_seeders = _build_extra_seeders(seeder)
        for extra_seeder in extra_seeders:
            yield extra_seeder.seed_regular_help()

        helpers: dict[int, Person] = {}
        for team_seeder in (seeder, *extra_seeders):
            helpers.update((person.pk, person) for person in team_seeder.helpers)
        yield seed_volunteer_team(stage, seeder, list(helpers.values()))
        if community == "GH":
            yield seeder.seed_forged_claim()
            yield seeder.seed_goods()
