"""The workbench pages of an election: the next step, the lists and their exports.

A `Poll` drives an election through its actions. `register` registers twelve voters, named 选民00 to 选民11, and the
fixture `town` is a `Poll` that has done so. A page offers the next step on its one filled (primary) button.
"""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest
from django.urls import reverse

from mulin.apps.election.actions import ballot_boxes, results, scheduling, voters
from mulin.core.access.models import Look
from mulin.core.people.models import Person
from mulin.core.records.writing import parse_entry_rows
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in
from tests.browsing import Page
from tests.staff_pages import read_filled_button, read_offered_actions, read_rows


@pytest.fixture
def office(world):
    return signed_in("office-1", "office", world.street)


def get_election_url(poll, name):
    """The page named "keep" is the election's record on the workbench."""
    return reverse(f"election:{name}", args=[poll.number])


def test_the_record_names_the_next_step_from_the_empty_list_to_the_handover(world, office):
    poll = Poll(world.committee, "residents")

    def read_next_step():
        page = office.get(get_election_url(poll, "keep")).text
        label, href = read_filled_button(page)

        assert "下一步：" in page
        assert office.get(href).status_code == 200

        return label

    assert read_next_step() == "编制选民名单"
    poll.register(hung=21)  # the list was posted 21 days ago

    assert read_next_step() == "确定候选人"
    poll.nominate_seven()

    assert read_next_step() == "新增投票站或流动票箱"
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)

    assert read_next_step() == "确定选票"
    poll.print_ballots(printed=12)

    assert read_next_step() == "登记封箱或交接"
    ballot_boxes.record_ballot_box_custody(box=1, seal="7", keepers="甲一、乙二", **poll.how)

    assert read_next_step() == "登记开箱票数"
    poll.open(issued=12, seal="7")

    assert read_next_step() == "确认票数"
    ballot_boxes.begin_ballot_count(mixed=True, **poll.how)  # `mixed` confirms that the ballots were shuffled

    assert read_next_step() == "设置计票桌"
    # A ballot has a mark for each of the seven candidates, "o" in favour and "-" blank. These fill all five seats.
    poll.count(["o-oooo-"] * 12)

    assert read_next_step() == "公布票数"
    results.announce_vote_result(**poll.how)

    assert read_next_step() == "确认新班子上任"
    poll.conclude()

    assert read_next_step() == "登记工作移交"
    results.record_committee_handover(on=poll.today, **poll.how)

    page = office.get(get_election_url(poll, "keep")).text
    assert read_filled_button(page) is None
    assert "无待办步骤" in page


def test_a_cancelled_election_gives_its_reason_and_offers_nothing(town, office):
    scheduling.cancel_election(reason="台风", **town.how)
    page = office.get(get_election_url(town, "keep")).text

    assert "台风" in page
    assert "?do=" not in page

    preparing_page = office.get(reverse("election:desk"), {"phase": "preparing"}).text
    cancelled_page = office.get(reverse("election:desk"), {"phase": "cancelled"}).text
    assert read_rows(preparing_page) == []
    assert len(read_rows(cancelled_page)) == 1


def test_an_objection_is_read_beside_its_ruling(town, world, office):
    posted_on = town.state.find_first_posting_date("list")
    voters.object_to_voter_list(person=world.wang, text="漏了我家", on=posted_on, **town.how)
    record_page = office.get(get_election_url(town, "keep")).text
    label, href = read_filled_button(record_page)

    assert label == "处理申诉"
    assert "漏了我家" in office.get(href).text

    ruling = {"do": "ruling", "key": uuid4().hex, "order": 1, "upheld": "no", "text": "户籍不在这里"}
    response = office.post(href, ruling, follow=True)

    (row,) = read_rows(response.text)
    verdict, reason = row[3:5]
    assert verdict == "不成立"
    assert reason == "户籍不在这里"


def test_voters_are_registered_one_after_another_or_by_building(world, office):
    poll = Poll(world.committee, "residents", days=30)
    register_url = get_election_url(poll, "register")
    buildings_url = get_election_url(poll, "many")
    building = world.door.parent

    def count_unregistered():
        rows = office.get(buildings_url).context["listing"].rows
        return next(part.unregistered for part in rows if part.path == building.path)

    # After one voter the form opens again for the next.
    form_values = {"do": "voter", "key": uuid4().hex, "who": "外来客 不在册", "ground": "resident"}
    response = office.post(register_url, form_values)
    assert response.url == f"{register_url}?do=voter"

    # A resident is ticked in the list of her building.
    unregistered_before = count_unregistered()
    form_values = {"do": "voters", "key": uuid4().hex, "ground": "hukou", "chosen": [world.wang.uuid]}
    response = office.post(f"{buildings_url}?place={building.path}", form_values)
    assert response.status_code == 302
    assert count_unregistered() == unregistered_before - 1

    entitled, _present = poll.file.headcount
    assert entitled == 2


def test_the_export_follows_the_filter_and_is_logged_for_giver_and_holder(town, office):
    posted_on = town.state.find_first_posting_date("list")
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=posted_on, **town.how)

    response = office.get(get_election_url(town, "register"), {"way": "proxy", "save": "csv"})

    _headings, only_line = response.text.splitlines()
    name, _door, _ground, way_of_voting = only_line.split(",")
    assert name == "选民00"
    assert way_of_voting == "由选民01代投"
    assert set(Look.objects.values_list("subject", flat=True)) == {person.uuid for person in town.people[:2]}


def test_nominees_take_the_sex_on_their_records(hall, world):
    Person.objects.filter(pk=world.wang.pk).update(sex="female")
    Person.objects.filter(pk=world.li.pk).update(sex="male")
    nominees = {"do": "several", "proposer": "party", "head1": "王桂芳", "head2": "李志强"}

    signed_in("office-1", "office", world.street).post(f"/desk/elections/{hall.number}/candidates/", nominees)

    assert [candidate.woman for candidate in hall.state.candidates.values()] == [True, False]


@pytest.mark.parametrize(
    ("nominee", "message"),
    [
        ({"do": "nominate", "who": "李志强", "posts": "head", "woman": "yes"}, "李志强的性别与居民档案不符"),
        ({"do": "several", "head1": "李志强", "head1_woman": "yes"}, "李志强的性别与居民档案不符"),
        ({"do": "several", "head1": "王桂芳"}, "请选择王桂芳的性别"),
        ({"do": "several", "head1": "丁一 不在册"}, "请选择丁一的性别"),
    ],
    ids=["one_contradicted", "several_contradicted", "not_recorded", "no_record"],
)
def test_a_nominees_sex_must_be_known_and_agree_with_the_record(hall, world, nominee, message):
    Person.objects.filter(pk=world.li.pk).update(sex="male")
    office = signed_in("office-1", "office", world.street)

    response = office.post(f"/desk/elections/{hall.number}/candidates/", nominee | {"proposer": "party"})

    assert message in response.text
    assert hall.state.candidates == {}


def test_changes_of_the_posted_list_and_a_check_are_typed_late_and_show_as_such(town, office):
    def days_ago(count):
        return (town.today - timedelta(days=count)).isoformat()

    form = Page(office, f"{get_election_url(town, 'register')}?do=voter")
    assert "日期须在" in form.send(who="赵新 不在册", ground="hukou", on=days_ago(21)).text  # posted 20 days ago
    form.submit(who="赵新 不在册", ground="hukou", on=days_ago(5))
    Page(office, f"{get_election_url(town, 'register')}?q=选民03").open_first_row().follow("从名单删除").submit(
        on=days_ago(4)
    )
    town.nominate("丁一", checker="")
    candidate = Page(office, get_election_url(town, "candidates")).open_first_row()
    candidate.open("?do=check").submit(checker="选举委员会", on=days_ago(3))

    entries = town.row.thread.entries.filter(verb__in=["voters_changed", "candidate_checked"]).order_by("seq")
    assert [line.payload["on"] for line in parse_entry_rows(entries)] == [days_ago(5), days_ago(4), days_ago(3)]
    assert Page(office, get_election_url(town, "keep")).text.count("日补记") == 4  # with the posting of the list


def test_the_count_is_not_offered_on_a_list_that_has_changed_since_it_was_posted(world, office):
    poll = Poll(world.committee, "residents", days=1).register()
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)
    poll.nominate_seven().print_ballots(printed=12)
    voters.remove_voter(voter=poll.lines[11], **poll.how)

    poll.how["now"] += timedelta(days=1)
    ballot_boxes.record_ballot_box_custody(box=1, keepers="甲一、乙二", seal="A1", **poll.how)
    poll.open(issued=10, seal="A1")
    page = office.get(get_election_url(poll, "keep")).text

    assert "名单公布后有改动，请重新张贴。" in page
    assert read_offered_actions(page) & {"begin", "papers"} == {"papers"}
