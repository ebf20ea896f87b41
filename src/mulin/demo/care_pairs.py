"""Demo pairs of 百名党员助百老，千名义工助千困: 100 party members and 1,000 volunteers who each help somebody.

Three communities began a year ago with their older residents; their volunteers joined a month ago. The
others followed twelve days later, the most urgent households first. Everything is done as at a counter:
lists come in, signed forms are typed in, and the visits of `rounds` follow.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from datetime import date, datetime, time, timedelta
from functools import partial

from django.db.models import Q

from mulin.apps.care.actions import assessments, contacts, notices, pair_ending, pairing, portraits
from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer
from mulin.apps.care.models import Contact, Helper, Pair, Run
from mulin.apps.care.queries import contacts as contacts_queries
from mulin.apps.care.rules.codes import NEEDS, SLOTS, TIPS
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member, create_group
from mulin.core.groups.models import GroupKind
from mulin.core.notifications import private_notices
from mulin.core.people.models import Person
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.portraits import render_portrait
from mulin.demo.rounds import FIRST_ROUND, LAST_ROUND, LAST_ROUND_DUE, ROUND_INTERVAL_DAYS, VisitScheduler
from mulin.demo.schedule import YEAR, get_demo_date
from mulin.demo.staff import WORKERS

PARTY_HELPER_COUNT = 100
VOLUNTEER_COUNT = 1000
PILOT_COMMUNITIES = ("GH", "YX", "XZ")  # the communities that began first
CONTACTS_APPOINTED_DAY = 12  # like the days below, counted from the beginning of the demo's year
PILOT_PARTY_ENROLMENT_DAY = FIRST_ROUND - 7
PILOT_VOLUNTEER_ENROLMENT_DAY = YEAR - 30
OTHERS_ENROLMENT_DAY = YEAR - 18  # the communities that are no pilots begin
DAYS_UNTIL_ANSWERS = 3  # until the letters are back
DAYS_UNTIL_FIRST_VISITS = 4  # from then until the first visits are agreed on
HELPER_LEAVING_DAY = 150  # 15 May
CONTACT_REQUEST_DAY = YEAR - 60  # residents ask a contact to get in touch
SLOW_COMMUNITIES = {"HT", "PP"}  # where a contact request took three days to answer
OLD_AGE = 75
RETIREMENT_AGE = 66
HELPER_AGES = range(20, 72)
RESIDENTS_PER_HELPER = 3  # at most one resident in so many helps, and one is helped
PAIRS_PER_URGENT_PAIR = 5  # one new pair in so many began at once and has had a visit; the others began yesterday
PORTRAITS_PER_BRANCH = 1  # helpers with a portrait, besides those paired with a card holder
PARTY_PAIRS = Q(helper__kind="party")
CONSENT_WORDING = "为了结对帮扶，社区登记我需要什么帮助，告诉来帮我的人；我随时可以收回。"


def seed_care_pairs(stage: DemoContext, communities: set[str]) -> Iterator[Iterator[datetime]]:
    """Yield a care pairing timeline for each community, sized by its population, and one for the office."""
    people_by_community: dict[str, list[Person]] = {}
    for (home, _name), person in stage.people.items():
        if person.birth_year:
            code, _space, _door = home.partition(" ")  # a home is a community's code and a door
            people_by_community.setdefault(code, []).append(person)

    codes = sorted(people_by_community)
    sizes = [len(people_by_community[code]) for code in codes]
    party_counts = apportion_total(PARTY_HELPER_COUNT, sizes)
    volunteer_counts = apportion_total(VOLUNTEER_COUNT, sizes)
    for index, code in enumerate(codes):
        if code in communities:
            people = people_by_community[code]
            limit = len(people) // RESIDENTS_PER_HELPER
            helper_counts = {"party": min(party_counts[index], limit), "volunteer": min(volunteer_counts[index], limit)}
            seeder = PairingSeeder(stage, community=code, turn=index, people=people, helper_counts=helper_counts)
            yield seeder.run_scheduled_actions()

    yield seed_office_care_tasks(stage)


def apportion_total(total: int, sizes: Sequence[int]) -> list[int]:
    """Split a total in proportion to the sizes, so that the parts add up exactly.

    >>> apportion_total(10, [1, 1, 1])
    [3, 4, 3]
    """
    parts = []
    apportioned = 0
    cumulative_size = 0

    for size in sizes:
        cumulative_size += size
        # total * cumulative_size / sum(sizes), rounded half up in whole numbers
        cumulative_share = (2 * total * cumulative_size + sum(sizes)) // (2 * sum(sizes))
        parts.append(cumulative_share - apportioned)
        apportioned = cumulative_share

    return parts


def accept_proposed_pairs(scheduler: VisitScheduler, pairs: Sequence[Pair], now: datetime) -> None:
    """Record that helper and recipient agree to each proposed care pair, and were told who the other is."""
    agreeing_sides = {str(pair.uuid): [pairing.HELPER, pairing.HOME] for pair in pairs}
    pairing.record_pair_agreements(willing=agreeing_sides, by=scheduler.worker, now=now)
    private_notices.mark_notifications_told_in_person(
        [notices.build_notice_reference(pair) for pair in pairs], by=scheduler.worker, now=now
    )
    scheduler.stage.action_count += 2


def seed_office_care_tasks(stage: DemoContext) -> Iterator[datetime]:
    """Return the office's demo care work: arranging party members' visits, recording pairs' last agreements."""
    office = VisitScheduler(stage, stage.places.street.path, stage.staff.get_office_member(0))
    for day in range(FIRST_ROUND + ROUND_INTERVAL_DAYS, LAST_ROUND_DUE, ROUND_INTERVAL_DAYS):
        office.schedule_on_day(day, time(9), partial(office.arrange_visit_round, PARTY_PAIRS))
    office.schedule_on_day(YEAR - 1, time(16), partial(_start_remaining_pairs, office))
    return office.run_scheduled_actions()


def _start_remaining_pairs(office: VisitScheduler, now: datetime) -> None:
    """Record the agreement of all pairs that are still proposed; each community's worker plans the first visits."""
    proposed_pairs = list(Pair.objects.filter(state=Pair.State.PROPOSED).only("uuid"))
    accept_proposed_pairs(office, proposed_pairs, now)

    stage = office.stage
    new_pairs = Q(pk__in=[pair.pk for pair in proposed_pairs])
    for code, community in stage.places.communities.items():
        # Arranging visits also queues the typing in of their paper receipts. These visits are still to come, so this
        # scheduler's queue is never run.
        scheduler = VisitScheduler(stage, community.path, stage.staff.get_worker(code, 0))
        scheduler.arrange_visit_round(new_pairs, now)


class PairingSeeder(VisitScheduler):
    """The seeder of one community's helpers, people in need and pairs."""

    def __init__(
        self, stage: DemoContext, community: str, turn: int, people: list[Person], helper_counts: dict[str, int]
    ) -> None:
        """Schedule the community's year; `turn` is its number, which staggers its times against the others'."""
        super().__init__(stage, stage.places.communities[community].path, stage.staff.get_worker(community, 0))
        self.community = community
        self.helper_counts = helper_counts  # by kind of helper
        self.colleague = stage.staff.get_other_colleague(community, self.worker.ref)
        self.unassigned = self.chance.sample(people, len(people))  # those who neither help nor are helped yet, shuffled

        self.schedule_on_day(CONTACTS_APPOINTED_DAY, time(9, turn), self._appoint_resident_contact_staff)
        self.schedule_on_day(CONTACT_REQUEST_DAY + turn, time(10), self._seed_contact_request)
        if community in PILOT_COMMUNITIES:
            self._schedule_enrolment(PILOT_PARTY_ENROLMENT_DAY, turn, kinds=["party"])
            self._schedule_enrolment(PILOT_VOLUNTEER_ENROLMENT_DAY, turn, kinds=["volunteer"])
            # Only the first pilot, which the demo's visitor sees, has findings that are still to be followed up.
            last_round = partial(
                self.arrange_visit_round, PARTY_PAIRS, last=True, findings=community == PILOT_COMMUNITIES[0]
            )
            self.schedule_on_day(LAST_ROUND, time(9, turn), last_round)
        else:
            self._schedule_enrolment(OTHERS_ENROLMENT_DAY + turn % 2, turn, kinds=["party", "volunteer"])

        if community == PILOT_COMMUNITIES[0]:
            self.schedule_on_day(HELPER_LEAVING_DAY, time(8), self._seed_helper_leaving)
        else:
            self.schedule_on_day(YEAR - 1, time(17, turn), self.finish_follow_ups)

    def _schedule_enrolment(self, day: int, turn: int, kinds: Sequence[str]) -> None:
        self.schedule_on_day(day, time(14, turn), partial(self._enrol_participants, kinds))

    def _appoint_resident_contact_staff(self, now: datetime) -> None:
        """Appoint the community worker and grid worker whom residents can contact; some of the latter get no photo."""
        place = self.stage.places.communities[self.community]
        names = WORKERS[self.community]
        for role, name in ((Contact.Role.WORKER, names[0]), (Contact.Role.GRID, names[-1])):
            hours = "周一到周五 8:30-17:00"
            has_photo = self.community in PILOT_COMMUNITIES or role == Contact.Role.WORKER
            contacts.appoint_contact(
                place=place,
                role=role,
                name=name,
                phone=place.phone,
                hours=hours,
                photo=render_portrait(name) if has_photo else b"",
                agreed=True,
                by=self.worker,
                now=now,
            )
            self.stage.action_count += 1

    def _seed_contact_request(self, now: datetime) -> None:
        """Seed a resident's request for a call, answered after five hours or, in slow communities, three days."""
        retired_people = (person for person in self.unassigned if self._compute_age(person) > RETIREMENT_AGE)
        person = next(retired_people, None)
        if person is None:  # a small town, where everybody old has a helper
            return

        contact = contacts_queries.list_nearest_contacts(person.place_path)[person.pk % 2]  # either of the two
        contact_request = contacts.create_contact_request(contact=contact, person=person, by=self.worker, now=now)
        wait = timedelta(days=3) if self.community in SLOW_COMMUNITIES else timedelta(hours=5)
        self.stage.action_count += 2
        self.schedule_at(
            now + wait,
            lambda answered_at: contacts.mark_contact_request_answered(
                asked=contact_request, by=self.worker, now=answered_at
            ),
        )

    def _compute_age(self, person: Person) -> int:
        return TODAY.year - (person.birth_year or TODAY.year)

    def _take_people_by_age(self, count: int, *age_conditions: Callable[[int], bool]) -> list[Person]:
        """Take up to `count` unassigned people, trying the age conditions in order."""
        taken: dict[int, Person] = {}
        for age_condition in age_conditions:
            candidates = [person for person in self.unassigned if age_condition(self._compute_age(person))]
            missing_count = count - len(taken)
            taken |= {person.pk: person for person in candidates[:missing_count]}
            self.unassigned = [person for person in self.unassigned if person.pk not in taken]
        return list(taken.values())

    def _choose_helpers_and_recipients(self, kind: str) -> tuple[list[Person], list[Person]]:
        """Return the people who will help and the people who will be helped."""
        # The first pilot gets one party helper more than it has recipients, because one leaves in May.
        has_spare_helper = kind == "party" and self.community == PILOT_COMMUNITIES[0]
        spare_count = 1 if has_spare_helper else 0
        card_holder_uuids = {
            viewer.person for (community, _name), viewer in self.stage.cards.items() if community == self.community
        }
        # Card holders come first: they can see their pair online.
        self.unassigned.sort(key=lambda person: str(person.uuid) not in card_holder_uuids)

        helpers = self._take_people_by_age(self.helper_counts[kind] + spare_count, lambda age: age in HELPER_AGES)
        recipient_count = len(helpers) - spare_count
        if kind == "party":
            recipients = self._take_people_by_age(
                recipient_count, lambda age: age >= OLD_AGE, lambda age: age >= RETIREMENT_AGE
            )
            # A card holder both helps and is helped, in the place of one of the first recipients.
            card_holders = [person for person in helpers if str(person.uuid) in card_holder_uuids]
            recipients[: len(card_holders)] = card_holders
        else:
            recipients = self._take_people_by_age(
                recipient_count, lambda age: age >= RETIREMENT_AGE, lambda age: age > 16
            )

        return helpers, recipients

    def _enrol_participants(self, kinds: Sequence[str], now: datetime) -> None:
        """Enrol the helpers, assess the people in need, and schedule a pairing run."""
        today = to_local_date(now)
        offers: list[tuple[Person, HelperOffer]] = []
        needs: list[tuple[Person, AssessmentInput]] = []
        for kind in kinds:
            helpers, recipients = self._choose_helpers_and_recipients(kind)
            offers += [(person, self._build_helper_offer(kind, today)) for person in helpers]
            needs += [(person, self._build_needs_assessment(person, today)) for person in recipients]

        enlisted_helpers = assessments.enlist_helpers(listed=offers, by=self.worker, now=now)
        # Only a pilot enrols its party members by themselves, so only the pilots get a party branch in the demo.
        are_all_party_members = "volunteer" not in kinds
        if are_all_party_members:
            self._create_party_branch(enlisted_helpers, now)

        assessments.record_assessments(listed=needs, wording=CONSENT_WORDING, by=self.worker, now=now)
        self.stage.action_count += 2
        self.schedule_at(now + timedelta(hours=1), self._propose_care_pairs)

    def _build_helper_offer(self, kind: str, today: date) -> HelperOffer:
        return HelperOffer(
            kind=kind,
            trained_until=today + timedelta(days=366),
            skills=self.chance.sample(list(NEEDS), 4),
            dialects=["local", "mandarin"],
            slots=self.chance.choice([(), (), ("week-pm", "weekend"), ("evening", "weekend", "week-am")]),
        )

    def _create_party_branch(self, helpers: Sequence[Helper], now: datetime) -> None:
        """Create the community's party branch with the given helpers as members."""
        place = self.stage.places.communities[self.community]
        name = f"{place.name}党支部"
        name_en = f"{place.name_en} Party Branch"
        branch = create_group(
            key=f"{self.community}:branch",
            kind=GroupKind.BRANCH,
            name=name,
            name_en=name_en,
            place=place,
            by=SYSTEM,
            now=now,
        )
        for helper in helpers:
            add_group_member(group=branch, person=helper.person, by=SYSTEM, now=now)

        self.stage.action_count += 1 + len(helpers)

    def _propose_care_pairs(self, now: datetime) -> None:
        """Propose the best pairs among everybody enrolled, and schedule the review."""
        run = pairing.create_pairing_run(path=self.path, by=self.worker, now=now)
        self._schedule_pairing_review(run, now)

    def _build_needs_assessment(self, person: Person, today: date) -> AssessmentInput:
        """Build random needs: company and daily help for older people, lessons and paperwork for others."""
        rng = self.chance
        is_retired = self._compute_age(person) >= RETIREMENT_AGE
        usual_needs = (
            ["company", "errands", "clinic", "phone", "cleaning", "washing"] if is_retired else ["lessons", "papers"]
        )
        risk_levels = [2, 2, 3, 3, 4] if self._compute_age(person) >= OLD_AGE else [1, 1, 2]
        return AssessmentInput(
            needs=rng.sample(usual_needs, 2),
            risk=rng.choice(risk_levels),
            every=30,  # days between visits
            expires_on=today + timedelta(days=rng.randint(350, 366)),
            tips=rng.sample(list(TIPS), rng.randint(0, 2)) if is_retired else (),
            slots=rng.choice([(), (), (), tuple(SLOTS)[:2]]),
        )

    def _schedule_pairing_review(self, run: Run, now: datetime) -> None:
        """Schedule a colleague's review of the proposed care pairs before any resident is asked to agree."""
        self.schedule_at(now + timedelta(minutes=20), partial(self._adopt_proposed_care_pairs, run))

    def _adopt_proposed_care_pairs(self, run: Run, now: datetime) -> None:
        """Adopt a run's proposed care pairs; schedule the answers of all, or a first batch, three days later."""
        pairs = pairing.adopt_pairing_run(run=run, by=self.colleague, now=now)
        self.stage.action_count += 2

        # Outside the first pilot, only the urgent few of the recent pairs begin now; the office starts the rest.
        is_recent = to_local_date(now) >= get_demo_date(PILOT_VOLUNTEER_ENROLMENT_DAY)
        if is_recent and self.community != PILOT_COMMUNITIES[0]:
            pairs = pairs[: math.ceil(len(pairs) / PAIRS_PER_URGENT_PAIR)]
        self.schedule_at(now + timedelta(days=DAYS_UNTIL_ANSWERS), partial(self._start_agreed_care_pairs, run, pairs))

    def _start_agreed_care_pairs(self, run: Run, pairs: Sequence[Pair], now: datetime) -> None:
        """Record the pairs' agreement and schedule their first visits."""
        accept_proposed_pairs(self, pairs, now)
        if self.community in PILOT_COMMUNITIES:
            self._add_helper_photos(run, now)
            # A new pair may replace an earlier one, and a pair that ends leaves a follow-up for the worker.
            self.schedule_at(now + timedelta(hours=1), self.finish_follow_ups)
        self.schedule_at(now + timedelta(days=DAYS_UNTIL_FIRST_VISITS), partial(self.arrange_visit_round, Q(run=run)))

    def _add_helper_photos(self, run: Run, now: datetime) -> None:
        """Add photos of some party helpers, who agree to show them to the people they visit."""
        card_holder_uuids = {viewer.person for viewer in self.stage.cards.values()}
        pairs = run.pairs.filter(PARTY_PAIRS, helper__photo=None).select_related("person", "helper__person")
        for index, pair in enumerate(pairs.order_by("pk")):
            has_card_holder = card_holder_uuids & {str(pair.person.uuid), str(pair.helper.person.uuid)}
            if index < PORTRAITS_PER_BRANCH or has_card_holder:
                portraits.set_portrait(
                    row=pair.helper,
                    photo=render_portrait(pair.helper.person.name),
                    agreed=True,
                    by=self.worker,
                    now=now,
                )
                self.stage.action_count += 1

    def _seed_helper_leaving(self, now: datetime) -> None:
        """Make one active helper leave, and schedule the review of the proposed replacement."""
        card_holder_uuids = {viewer.person for viewer in self.stage.cards.values()}
        active_helpers = Helper.objects.filter(pairs__state=Pair.State.ACTIVE, person__place_path__startswith=self.path)
        helper = next(
            candidate
            for candidate in active_helpers.select_related("person").order_by("pk")
            if str(candidate.person.uuid) not in card_holder_uuids
        )
        run = pair_ending.retire_helper(helper=helper, by=self.worker, now=now)
        self.stage.action_count += 1
        self.schedule_at(now + timedelta(hours=1), self.finish_follow_ups)
        if run is not None:
            self._schedule_pairing_review(run, now)
