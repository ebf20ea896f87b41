"""Elections, held through the real actions."""

from __future__ import annotations

import io
from datetime import timedelta

from django.utils import timezone
from PIL import Image

from mulin.apps.election.actions import ballot_boxes, candidates, counting, results, scheduling, voters
from mulin.apps.election.models import Seat
from mulin.apps.election.queries.election_file import get_election_file_or_404
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.people.actions import add_person
from mulin.engines.tally import Reading

SEVEN = {
    "丁一": "head",
    "王二": "head",
    "冯三": "member",
    "刘四": "member",
    "李五": "member",
    "陈六": "member",
    "黄七": "member",
}
WOMEN = {"冯三", "黄七"}
CREW = ("唱票老周", "小录", "小记", "监票老严")
# A ballot has one mark for each of SEVEN, in that order: "o" is for, "x" against and "-" blank. There is one seat for
# a head and there are four for members, and a winner needs more than half of these 41 ballots, which is 21 votes.
# 丁一, 冯三, 刘四 and 李五 get 30 each and are elected. 陈六 gets 20, and 王二 and 黄七 get 10 each.
FOUR_WIN = ["o-ooo--"] * 20 + ["ox-ooo-"] * 10 + ["-oo--oo"] * 10 + ["void"]


def make_photo():
    photo = io.BytesIO()
    Image.new("RGB", (40, 30), "white").save(photo, "PNG")
    return photo.getvalue()


def to_reading(text):
    if isinstance(text, Reading):
        return text
    return Reading(void=True) if text == "void" else Reading(text)


class Poll:
    """An election held today, whose voter list was posted in time."""

    def __init__(self, group: Group, code="representatives", *, by=SYSTEM, deputies=0, members=4, days=0):
        self.now = timezone.now()
        self.today = timezone.localdate()
        self.row = scheduling.open_election(
            group=group,
            code=code,
            starts_at=self.now + timedelta(days=days),
            room="议事厅",
            deputies=deputies,
            members=members,
            by=by,
            now=self.now,
        )
        self.number = self.row.thread.number
        self.how = {"number": self.number, "by": by, "now": self.now}

    @property
    def file(self):
        return get_election_file_or_404(self.number, ANONYMOUS)

    @property
    def state(self):
        return self.file.state

    @property
    def elected(self):
        file = self.file
        return [file.get_candidate_name(key) for keys in file.state.seated.values() for key in keys]

    def post_notice(self, kind, days_ago=0, **overrides):
        scheduling.post_election_notices(
            kind=kind, on=self.today - timedelta(days=days_ago), where="公告栏", **overrides, **self.how
        )
        return self

    def list_representatives(self, listed=41, came=41):
        """Put `listed` representatives on the meeting's roll, sign in the first `came` of them, and post the list."""
        meeting_args = self.how | {"number": self.row.meeting.thread.number}
        # A name on a roll is looked up among the residents, unless it ends in 不在册 ("not on the register").
        names = (f"代表{index:02} 不在册" for index in range(listed))
        lines = meetings.add_to_meeting_roll(
            lines=[meetings.NewRollLine("representative", name=name) for name in names], **meeting_args
        )
        meetings.record_sign_in_sheet(
            lines=[meetings.SignInLine(listed=line.uuid) for line in lines[:came]], **meeting_args
        )
        return self.post_notice("list", days_ago=20)

    def register(self, many=12, ground="hukou", hung=20):
        """Register new residents as voters and post their list `hung` days ago; with None it is not posted."""
        self.people = [
            add_person(name=f"选民{index:02}", place=self.row.place, birth_year=1960, by=SYSTEM, now=self.now)
            for index in range(many)
        ]
        voters.register_voters(people=self.people, ground=ground, **self.how)
        self.lines = list(self.row.voters.order_by("pk").values_list("uuid", flat=True))
        if hung is None:
            return self
        return self.post_notice("list", days_ago=hung)

    def nominate(self, who, post="member", **overrides):
        facts = {"woman": who in WOMEN, "proposer": "party", "checker": "选举委员会"} | overrides
        candidates.nominate_candidate(who=who, posts=post.split(), **facts, **self.how)
        return self

    def nominate_seven(self, **overrides):
        for name, post in SEVEN.items():
            self.nominate(name, post, **overrides)
        return self

    def print_ballots(self, printed=45):
        ballot_boxes.record_ballots_printed(printed=printed, **self.how)
        return self

    def open(self, issued, returned=None, **overrides):
        left = self.state.running_vote.printed - issued
        ballot_boxes.record_ballot_box_opened(
            issued=issued,
            spoiled=0,
            left=left,
            returned=issued if returned is None else returned,
            **overrides,
            **self.how,
        )
        return self

    def create_table(self, crew=CREW, **overrides):
        crew_by_role = dict(zip(Seat.Role.values, crew, strict=True))
        counting.create_counting_table(**crew_by_role, declared=True, **overrides, **self.how)
        self.seats = {seat.role: seat for seat in self.row.tables.last().seats.all()}
        return self

    def type(self, role, papers, first=1):
        """Type in papers as one of the two typists, numbered from `first`."""
        readings = {number: to_reading(paper) for number, paper in enumerate(papers, start=first)}
        counting.record_typed_ballots(seat=self.seats[role], readings=readings, now=self.now)
        return self

    def count(self, papers, crew=CREW):
        self.create_table(crew).type("first", papers).type("second", papers)
        counting.close_counting_table(seat=self.seats["scrutineer"], now=self.now)
        return self

    def add_up(self, sums, crew=CREW):
        self.create_table(crew, on_paper=True)
        for role in counting.TYPISTS:
            counting.enter_tally_sheet_totals(seat=self.seats[role], sums=sums, now=self.now)
        return self

    def vote(self, papers, **overrides):
        self.print_ballots().open(len(papers)).count(papers)
        results.announce_vote_result(**overrides, **self.how)
        return self

    def conclude(self, **overrides):
        results.install_elected_officers(where="公告栏", **overrides, **self.how)
        return self
