"""Pending messages that a later step makes untrue.

`create_matter` records the given words and opens a matter titled 楼道灯 from them. In `deliver_matter`, the property
company 桂花新村物业 promises 换灯, and on day 5 reports the work done with the text 换了.
"""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.apps.election.actions import scheduling
from mulin.apps.timebank.actions import helping, skills
from mulin.apps.timebank.models import Skill
from mulin.apps.voice.actions import verdicts
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.gate import SYSTEM
from mulin.core.notifications import backends
from mulin.core.notifications.models import Notification, Wish
from tests.apps.election.election_setup import Poll
from tests.apps.reports.briefs import create_matter, deliver_matter
from tests.pending_notifications import list_pending_texts
from tests.world import NOON, build_world, later


@pytest.fixture
def world(db):
    return build_world()


def test_pending_report_drops_its_request_for_evaluation_once_the_matter_closes(world):
    deliver_matter(world, create_matter(world, "灯不亮", Speaker(person=world.wang)))

    *_earlier_texts, report = list_pending_texts(world.wang, later(days=5))
    assert report == "您反映的“楼道灯”，桂花新村物业说已办好：换了。请问解决了吗？期待您的评价。"

    closed_count = verdicts.close_evaluation_windows(now=later(days=25))

    assert closed_count == 1
    report = list_pending_texts(world.wang, later(days=25))[-3]  # two more texts have followed it
    assert report == "您反映的“楼道灯”，桂花新村物业说已办好：换了。"
    # `short` is the short form of the same message, and it drops the request too.
    assert Notification.objects.get(text__contains="换了").short["news"] == "单位说已办好"


def test_a_request_to_assess_does_not_wait_for_the_weekly_digest(world, monkeypatch):
    # Without a backend for e-mail, a worker would call her instead. Nothing is sent here, so any object will do.
    monkeypatch.setattr(backends, "find_channel_backend", lambda _way: object())
    Wish.objects.create(person=world.wang, way="email", address="a@example.org", pace="week", set_at=NOON)
    deliver_matter(world, create_matter(world, "灯不亮", Speaker(person=world.wang)))
    commitment_notification = Notification.objects.get(text__contains="换灯")
    completion_notification = Notification.objects.get(text__contains="换了")

    assert commitment_notification.ready_at > commitment_notification.at + timedelta(hours=1)
    assert completion_notification.ready_at == completion_notification.at


def test_a_candidate_is_not_told_of_her_nomination_once_the_election_is_cancelled(world):
    poll = Poll(world.committee, "residents", days=30).nominate(world.li)
    assert "您已被提名为候选人" in list_pending_texts(world.li, poll.now)[0]

    scheduling.cancel_election(reason="社区合并", **poll.how | {"by": SYSTEM})
    (pending_text,) = list_pending_texts(world.li, poll.now)
    assert "已取消" in pending_text


def test_a_helper_is_not_promised_a_call_once_the_time_is_agreed(world, monkeypatch):
    monkeypatch.setattr(helping, "describe_missing_time_bank_rules", lambda _at: "")
    by_and_now = {"by": world.worker, "now": NOON}
    skills.publish_skill(person=world.li, called="李师傅", service="visit", words="修家电", agreed=True, **by_and_now)
    help_request = skills.request_skill(skill=Skill.objects.get(), person=world.wang, words="电扇坏了", **by_and_now)

    assert "社区会和您约时间" in list_pending_texts(world.li, NOON)[0]

    plan = helping.HelpPlan("visit", world.li, world.wang, later(hours=30), later(hours=31))
    helping.schedule_help_session(plan=plan, row=help_request, place_path=world.gh.path, **by_and_now)
    (pending_text,) = list_pending_texts(world.li, NOON)
    assert pending_text.startswith("已约好")
