"""A village with open books, and its meetings, made by the real actions."""

from __future__ import annotations

import io
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any

from django.utils import timezone

from mulin.apps.collective import motions
from mulin.apps.collective.actions import books, contracts, members, resolutions
from mulin.apps.collective.models import Contract, Stake
from mulin.apps.collective.rules import rent
from mulin.apps.deliberation import actions as floor
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions import CallDetails
from mulin.core.meetings.rules import ChannelCount
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.records import money
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import make_group

PAPER = b"%PDF-1.4 %%EOF"
# The floor area of all owners together, in hundredths of a square metre. The procedure "owners_major" is an owners'
# meeting, which counts votes by floor area as well as by head.
_OWNERS_AREA = 300
ASSETS = """资产编号,资产名称,资产类别,面积（㎡）,原值（万元）,坐落,使用情况,保管人
Z01,老厂房,房屋,1200,36,村口,出租,老会计
Z02,一号店面,商铺,50,9,村口,出租,老会计
Z03,二号店面,商铺,50,9,村口,出租,老会计
Z04,三号店面,商铺,50,9.25,村口,闲置,老会计
Z05,东鱼塘,坑塘水面,8000,,村东,发包,老会计
Z06,机动地,耕地,20000,,村北,发包,老会计
Z07,粮食仓库,经营性资产,380,12,村北,闲置,老会计
Z08,插秧机,机器设备,,6.8,仓库,自用,小农机
Z09,强村公司股份,长期投资,,20,,,老会计
Z10,老小学,房屋,640,15,村西,闲置,老会计
"""


def as_system(ago: int = 0) -> dict[str, Any]:
    return {"by": SYSTEM, "now": timezone.now() - timedelta(days=ago)}


def day(ago: int = 0) -> date:
    return timezone.localdate() - timedelta(days=ago)


def build_named_file(data, name):
    upload = io.BytesIO(data)
    upload.name = name
    return upload


class Village:
    """Books that began 200 days ago with ten assets and 100,000 yuan; three adults and a child behind two doors."""

    def __init__(self, code: str = "HT", name: str = "荷塘村", place: Place | None = None) -> None:
        arguments = as_system(ago=200)
        street = Place.objects.get(path="BG/")
        self.place = place or add_place(parent=street, kind="village", code=code, name=name, **arguments)
        building = add_place(parent=self.place, kind="building", code="1", name="1 组", **arguments)
        self.doors = [
            add_place(parent=building, kind="door", code=str(number), name=f"1-{number}", **arguments)
            for number in (1, 2)
        ]
        self.doer = make_group(self.place, f"{code}:company", "unit", f"{name}实业公司")
        self.books = books.open_account_books(place=self.place, kind="collective", name=f"{name}合作社", **arguments)
        self.import_list("assets", ASSETS, ago=200)
        books.record_income_and_spending(
            books=self.books,
            sums=[money.MoneyLineInput("opening", 100_000_00, day(ago=200), incoming=True)],
            **arguments,
        )

        first_door, second_door = self.doors
        self.people = {}
        self.stakes = {}
        for member_name, birth_year, door, shares in (  # shares are counted in hundredths
            ("荷大", 1950, first_door, 1000),
            ("荷二", 1955, first_door, 750),
            ("塘三", 1960, second_door, 1300),
            ("塘小", day().year - 9, second_door, 500),
        ):
            person = add_person(name=member_name, place=door, birth_year=birth_year, **arguments)
            self.people[member_name] = person
            self.stakes[member_name] = Stake(
                person=person, name=member_name, shares=shares, starts_on=day(ago=900), why="股改"
            )
        members.admit_members(books=self.books, rows=list(self.stakes.values()), **arguments)

    def import_list(self, kind: str, data: str | bytes, ago: int = 0):
        data = data.encode() if isinstance(data, str) else data
        sheet = read_spreadsheet(data)
        arguments = as_system(ago)
        self.source = history.create_import_record(kind=kind, name="表", data=data, **arguments)
        mapped = guess_column_mapping(IMPORT_TYPES[kind].fields, sheet.head)
        plan = import_list(
            IMPORT_TYPES[kind], sheet, mapped, community=self.place, leave_out=True, source=self.source, **arguments
        )
        history.mark_import_done(self.source)
        return plan

    def create_lease(self, asset: str, ago: int = 150, years: int = 3, **terms: Any) -> Contract:
        terms = {"tenant": "荷香商店", "starts_on": day(ago=100), "yearly": 12_000_00, "months": 3, **terms}
        terms.setdefault("ends_on", rent.compute_term_end(terms["starts_on"], years))
        let_assets = [self.books.assets.get(code=asset)]
        (contract,) = contracts.create_contracts(
            books=self.books, contracts=[(Contract(**terms), let_assets)], **as_system(ago)
        )
        return contract

    def record_earlier_lease(self, asset: str, **terms: Any) -> Contract:
        """Enter a lease that began 400 days ago, before the books were opened.

        `ground="before"` says that it was signed in the past with no resolution on record. Rent is tracked from
        `counts_from`, which is today unless `terms` gives another day.
        """
        terms = {"starts_on": day(ago=400), "counts_from": day(), **terms}
        return self.create_lease(asset, ground="before", **terms)

    def open_meeting(self, row: Any, procedure: str = "member_assembly", ago: int = 140) -> dict[str, Any]:
        """Call a meeting to vote on `row`, which is a draft `Contract`, `Amendment` or `Payout`.

        The meeting is ready for signing in. Return the keyword arguments that the actions on it take.
        """
        arguments = as_system(ago + 16)  # called and posted 16 days before it sits
        number = resolutions.propose_draft_to_meeting(row=row, procedure=procedure, **arguments).thread.number
        starts_at: datetime = as_system(ago)["now"]
        is_owners_meeting = procedure == "owners_major"
        owner_details = CallDetails(part=row.books.group.place, area=_OWNERS_AREA) if is_owners_meeting else None
        meetings.call_meeting(number=number, starts_at=starts_at, room="礼堂", particulars=owner_details, **arguments)
        if owner_details:
            meetings.add_to_meeting_roll(
                number=number,
                lines=[meetings.NewRollLine("owner", name=owner_name) for owner_name in "甲乙丙"],
                **arguments,
            )

        meetings.record_notice_posted(number=number, posted_at=arguments["now"], where="公开栏", **arguments)
        return {"number": number, "by": SYSTEM, "now": starts_at}

    def pass_resolution(
        self,
        row: Any,
        procedure: str = "member_assembly",
        aside: str = "",
        text: str = "",
        duties: Sequence[dict[str, Any]] = (),
    ) -> str:
        """Pass a resolution about the row, unanimously, 140 days ago, and return its number.

        It is put in force 20 days later. `aside` is the name of an attendee who has a personal interest in the matter
        and does not vote. `text` replaces the motion that is otherwise worded from the row; `duties` are typed ones.
        """
        arguments = self.open_meeting(row, procedure)
        roll = row.books.group.meetings.get(thread__number=arguments["number"]).roll.order_by("pk")
        seats = {line.name: meetings.sign_in_attendee(listed=line.uuid, **arguments).uuid for line in roll}
        meetings.open_meeting_sitting(**arguments)
        if aside:
            meetings.record_attendee_recusal(seat=seats.pop(aside), order=1, **arguments)
        area = {"area": _OWNERS_AREA, "area_yes": _OWNERS_AREA} if procedure == "owners_major" else {}
        text = text or motions.format_draft_motion(row)
        return self.vote_on_resolution(arguments, list(seats.values()), text, duties, **area)

    def vote_on_resolution(
        self, how: dict[str, Any], seats: list[Any], text: str, duties: Sequence[dict[str, Any]] = (), **area: int
    ) -> str:
        motion = floor.propose_motion(item=1, text=text, mover=seats[0], **how).uuid
        floor.second_motion(motion=motion, seat=seats[1], **how)
        floor.close_debate(motion=motion, **how)
        all_in_favour = ChannelCount("hand", yes=len(seats), no=0, abstain=0, **area)
        floor.record_vote_count(motion=motion, counts=[all_in_favour], **how)
        resolution = floor.create_resolution(motion=motion, **how)
        number = resolution.thread.number
        meetings.record_agenda_item_result(order=1, text="通过", **how)
        meetings.close_meeting(**how)
        resolution_arguments = how | {"number": number}
        if not duties and not resolution.duties.exists():  # a draft's own motion brings its duty
            duties = [{"owner": self.doer, "what": "照办"}]
        for duty in duties:
            typed_duty = {"due": to_local_date(how["now"]) + timedelta(days=300), **duty}
            floor.add_resolution_duty(**typed_duty, **resolution_arguments)
        floor.post_resolution(where="公开栏", **resolution_arguments)
        floor.put_resolution_in_force(**resolution_arguments | {"now": how["now"] + timedelta(days=20)})
        return number


def sign_village_contract(row: Contract, **more: Any) -> None:
    arguments = {"signed_on": day(ago=110), "starts_on": row.starts_on, "paper": PAPER, **as_system(), **more}
    contracts.sign_contract(contract=row, **arguments)
