"""The numbers and days that forms, pages and printouts compute themselves.

Today, `DAY`, is 20 December 2026. It is also election day, unless a `Poll` is given `days` until then. A `Poll` elects
one head and four members. `nominate_seven` puts up two candidates for head and five for member. A marked ballot has
one character for each of them, "o" for and "-" blank, so "o-ooo--" is for one head and three members.
"""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.election.actions import ballot_boxes, results
from mulin.apps.election.forms.election_day import PrintBallotsForm
from mulin.apps.election.forms.people import ProxyForm
from mulin.apps.election.forms.scheduling import AnnounceResultForm
from mulin.apps.election.paper import notices, voting
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.core.gate import SYSTEM
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import Poll
from tests.apps.election.states import DAY, build_opened_state, iso, moment


@pytest.fixture(autouse=True)
def _election_day(time_machine):
    time_machine.move_to(moment(DAY), tick=False)


def build_letterhead(poll):
    return ElectionLetterhead(poll.file, link="http://testserver/", counting_url="", day=iso(DAY), day_code="")


@pytest.mark.parametrize(("listed", "printed"), [(19, 21), (20, 23), (200, 212)])
def test_two_spare_ballots_are_suggested_and_one_more_for_every_twenty_voters(listed, printed):
    file = SimpleNamespace(headcount=(listed, None), state=build_opened_state())
    assert PrintBallotsForm(file=file, viewer=SYSTEM).initial["printed"] == printed


def test_the_form_of_a_proxy_names_its_last_day():
    form = ProxyForm(file=SimpleNamespace(state=build_opened_state(proxy_days=3)), viewer=SYSTEM)
    assert form.fields["on"].help_text == "最迟 12月17日"  # three days before election day


def test_the_stubs_run_from_one_to_the_number_printed_in_files_of_two_hundred(town):
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    letterhead = build_letterhead(town.nominate_seven().print_ballots(201))

    def list_stubs(first_number):
        return [ballot.stub for ballot in voting.build_election_ballots(letterhead, first_number)]

    assert list_stubs(first_number=0) == []
    assert list_stubs(first_number=201) == ["存根 第 0201 号"]
    assert list_stubs(first_number=202) == []
    assert len(list_stubs(first_number=1)) == 200


def test_the_posted_list_names_its_length_and_the_last_day_for_objections(world):
    # Objections are taken for five days after the list is posted. With `hung=None` it is not posted yet, and the
    # days are counted from today.
    poll = Poll(world.committee, "residents", days=30).register(many=3, hung=None)
    sheet = repr(notices.build_posted_voter_list(build_letterhead(poll)))
    assert "共 3 人" in sheet
    assert "2026年12月25日前" in sheet

    poll.post_notice("list", days_ago=2)
    sheet = repr(notices.build_posted_voter_list(build_letterhead(poll)))
    assert "2026年12月23日前" in sheet


def test_the_published_figures_of_a_vote(world):
    poll = Poll(world.committee).list_representatives(listed=9, came=8).nominate_seven().print_ballots(12)
    ballot_boxes.record_ballot_box_opened(issued=8, spoiled=1, left=3, returned=7, **poll.how)
    poll.count(["o-ooo--"] * 6 + ["void"])
    results.announce_vote_result(**poll.how)
    (vote,) = Client().get(reverse("election:sums", args=[poll.number])).json()["votes"]
    figures = {
        "entitled": 9,
        "present": 8,
        "printed": 12,
        "issued": 8,
        "spoiled": 1,
        "left": 3,
        "returned": 7,
        "needed": 4,  # to be elected: more than half of the 7 returned
    }

    assert {name: vote[name] for name in figures} == figures

    sheet = repr(notices.build_election_result_notice(build_letterhead(poll)))
    for words in (
        "有选举权的 9 人；印制 12 张，发出 8 张，写错换回 1 张，剩余 3 张；收回 7 张。",
        "整张无效 1 张",
        "任期 5 年。尚有 1 个缺额。",  # three members were elected to the four seats
    ):
        assert words in sheet


@pytest.mark.parametrize(("returned", "is_asked"), [(10, True), (11, False)])
def test_a_name_written_in_on_a_tenth_of_the_ballots_is_asked_about(world, returned, is_asked):
    papers = ["o-ooo--"] * (returned - 1) + [Reading("o-ooo--", written=(("member", "赵九"),))]
    poll = Poll(world.committee).list_representatives(listed=11, came=11).nominate_seven()
    poll.print_ballots().open(returned).count(papers)

    form = AnnounceResultForm(file=poll.file, viewer=SYSTEM)

    # The form asks which written-in names are women's, and has that field only if there is a name to ask about.
    asks_about_write_ins = "women" in form.fields
    assert asks_about_write_ins is is_asked
