"""The rules of elections in the table, pages and form of the procedures.

Mulin comes with rules for each kind of election (`SHIPPED`). The sub-district office may change them for the whole
street, and a community's secretary for that community (GH or YX). Each change names its authority in "source".

The shipped rules for "residents" post the voter list 20 days ahead (`list_days`) and allow 5 days for objections
(`objection_days`), both under article 17 (第 17 条) of the law. They let one voter hold 3 `proxies`.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.test import Client
from django.utils import timezone

from mulin import canon
from mulin.apps.election.actions import candidates, scheduling
from mulin.apps.election.rules import ballots
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.core.meetings import procedure_upgrade, rule_kinds
from mulin.core.meetings.models import ProcedureVersion
from mulin.core.meetings.queries.procedures import (
    get_procedure_in_force,
    get_rules_in_force,
    list_app_rules_in_force,
    list_procedures_in_force,
    list_rule_versions,
)
from mulin.core.refusals import Refusal
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in

STREET_RULES_URL = "/desk/procedures/residents/"
COMMUNITY_RULES_URL = "/desk/procedures/residents/GH/"


@pytest.fixture
def office(world):
    return signed_in("office-1", "office", world.street)


def post_rule_change(client, address, source="省选举办法", **figures):
    form = client.get(address).context["form"]
    return client.post(address, {field.name: field.value() for field in form} | {"source": source} | figures)


def test_a_running_election_keeps_its_copy_and_the_next_takes_the_new_rules(world, office):
    running_poll = Poll(world.committee, "residents")
    secretary = signed_in("gh-worker", "secretary", world.gh)

    street_response = post_rule_change(office, STREET_RULES_URL, proxies=2, void="whole")
    community_response = post_rule_change(secretary, COMMUNITY_RULES_URL, "居民会议", list_days=25, margin="each")

    assert street_response.status_code == 302
    assert community_response.status_code == 302
    assert running_poll.state.rules == SHIPPED["residents"]
    assert "省选举办法" not in Client().get(f"/elections/{running_poll.number}/").text

    scheduling.cancel_election(reason="改期", **running_poll.how)
    rules = Poll(world.committee, "residents").state.rules
    assert (rules.proxies, rules.void, rules.list_days, rules.margin) == (2, "whole", 25, "each")
    assert get_rules_in_force("residents", running_poll.today, world.yx.path).list_days == 20

    page = Client().get("/procedures/residents/?place=GH").text
    # The community's `list_days` is shown with its own source, followed by the article that still sets the minimum.
    assert "居民会议 · 《城市居民委员会组织法》第 17 条" in page
    # It keeps that law's start date too, so the page does not say "date of effect not checked".
    assert "施行日期未核对" not in page


def test_a_second_change_by_a_community_keeps_its_first(world):
    secretary = signed_in("gh-worker", "secretary", world.gh)
    post_rule_change(secretary, COMMUNITY_RULES_URL, "居民会议", list_days=25)

    response = post_rule_change(secretary, COMMUNITY_RULES_URL, "居民公约", proxies=2)

    assert response.status_code == 302
    rules = get_rules_in_force("residents", timezone.localdate(), world.gh.path)
    assert (rules.list_days, rules.proxies) == (25, 2)
    assert (rules.sources["list_days"], rules.sources["proxies"]) == ("居民会议", "居民公约")


def test_what_the_office_has_set_binds_a_community(world, office):
    """A rule binds a community if the law or the office has set it, and the community may then only tighten it.

    `two_posts` says what counts when a ballot chooses one person for two posts. Its choices have no order of
    strictness, so any value other than a binding one counts as looser.
    """
    secretary = signed_in("gh-worker", "secretary", world.gh)
    post_rule_change(secretary, COMMUNITY_RULES_URL, two_posts="down")
    post_rule_change(office, STREET_RULES_URL, proxies=2, two_posts="void")

    # A community's value lapses once it is looser than a binding one, even if the community set it first.
    assert get_rules_in_force("residents", timezone.localdate(), world.gh.path).two_posts == "void"

    looser_figures = (
        {"proxies": 3},  # more than the office's 2
        {"two_posts": "higher"},  # not the office's "void"
        {"objection_days": 4},  # fewer than the law's 5
    )
    for figures in looser_figures:
        response = post_rule_change(secretary, COMMUNITY_RULES_URL, **figures)
        assert "不得放宽" in response.text

    forbidden_urls = (
        STREET_RULES_URL,
        "/desk/procedures/residents/YX/",  # another community's rules
        "/desk/procedures/villagers/GH/",  # these rules are only for villages, and GH is an urban community
    )
    assert {secretary.get(address).status_code for address in forbidden_urls} == {404}


def test_no_meeting_follows_the_rules_of_an_election(office):
    """The rules of elections and the procedures of meetings are stored in one table, but must not be mixed up."""
    today = timezone.localdate()
    procedures_before = list_procedures_in_force(today)
    post_rule_change(office, STREET_RULES_URL, proxies=2)
    # This runs after every migration to update the meetings' procedures, and must leave the changed rules alone.
    procedure_upgrade.install_shipped_procedures(using="default")

    assert list_procedures_in_force(today) == procedures_before
    assert get_rules_in_force("residents", today).proxies == 2
    assert not SHIPPED.keys() & rule_kinds.MEETING_RULE_KIND.shipped.keys()

    with pytest.raises(Refusal, match="该议事规程不存在"):
        get_procedure_in_force("residents", today)
    assert 'href="/procedures/residents/"' in Client().get("/procedures/").text
    # A meeting procedure's page links to a new meeting under it, with "?way=<code>". These rules have no such link.
    assert "?way=" not in office.get("/procedures/residents/").text


def test_former_addresses_redirect(office):
    public_response = office.get("/elections/rules/party/?version=2026-01-01")
    desk_response = office.get("/desk/elections/rules/party/?version=2026-01-01")

    assert public_response["Location"] == "/procedures/party/?version=2026-01-01"
    assert desk_response["Location"] == "/desk/procedures/party/"


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_stored_versions_move_to_the_procedures_and_back():
    now = timezone.now()
    shipped = SHIPPED["villagers"]
    first_version = replace(
        shipped, starts_on=date(2026, 5, 1), proxies=2, sources={**shipped.sources, "proxies": "省选举办法"}
    )
    second_version = replace(first_version, starts_on=date(2026, 6, 1), void="whole")
    rows = [
        {
            "code": version.code,
            "starts_on": version.starts_on,
            "facts": canon.to_canonical_json(version.facts()),
            "set_by": "x",
            "set_at": now,
        }
        for version in (first_version, second_version)
    ]

    executor = MigrationExecutor(connection)
    other_version_count = ProcedureVersion.objects.count()
    migration = executor.loader.get_migration("election", "0003_rules_among_procedures")
    state_before = executor.loader.project_state(migration.dependencies)
    old_versions = state_before.apps.get_model("election", "RuleVersion").objects

    def run(step):
        with connection.schema_editor() as editor:
            step(state_before.clone(), editor)

    run(migration.unapply)
    old_versions.bulk_create(old_versions.model(**row) for row in rows)
    run(migration.apply)
    expected_facts = [version.facts() for version in (second_version, first_version, shipped)]
    assert [version.facts() for version in list_rule_versions("villagers")] == expected_facts
    assert first_version in list_app_rules_in_force(rule_kinds.get_rule_kind("villagers"), date(2026, 5, 31))

    first_row = ProcedureVersion.objects.get(starts_on=first_version.starts_on, code="villagers")
    assert first_row.ends_on == date(2026, 5, 31)

    run(migration.unapply)
    column_names = list(rows[0])
    restored_rows = list(old_versions.order_by("starts_on").values(*column_names))
    remaining_count = ProcedureVersion.objects.count()
    run(migration.apply)

    assert restored_rows == rows
    assert remaining_count == other_version_count


@pytest.mark.parametrize(("margin", "is_blocked"), [("total", False), ("each", True)])
def test_a_province_says_whether_every_post_needs_a_rival(world, office, margin, is_blocked):
    """Six stand for five seats, but only one for head. With the margin "each", every post needs a spare candidate."""
    post_rule_change(office, "/desk/procedures/representatives/", margin=margin)
    poll = Poll(world.committee).nominate("丁一", "head")
    for name in ("王二", "冯三", "刘四", "李五", "陈六"):
        poll.nominate(name)

    problems = list(ballots.list_candidate_problems_blocking_vote(poll.state))
    assert bool(problems) is is_blocked


def test_where_relatives_have_to_agree_the_offices_wait(world, office):
    post_rule_change(office, "/desk/procedures/representatives/", relatives="agree")
    poll = Poll(world.committee).list_representatives(listed=3, came=3).nominate_seven()
    # Candidates are numbered as nominated: 丁一 and 王二 for head, then 冯三, 刘四, 李五, 陈六 and 黄七 for member.
    candidates.update_candidate_profile(order=4, woman=False, kin=[1], **poll.how)  # 刘四 is related to 丁一
    # A ballot has a mark for each of them in that order: "o" is a vote in favour and "-" a blank.
    poll.vote(["o-oooo-"] * 3)

    assert {"丁一", "刘四"} < set(poll.elected)

    with pytest.raises(Refusal, match="近亲属"):
        poll.conclude()
