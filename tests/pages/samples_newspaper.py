"""Pages of the newspaper: one issue that is printed, and the next one on its way."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from typing import Any

from django.utils import timezone

from mulin.apps.press.actions import issue_publishing, issues
from mulin.apps.press.actions.issues import IssueSettings
from mulin.apps.press.models import Issue, Permit, Slot
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office


@world
def create_two_issues() -> None:
    now = timezone.now()
    shape = IssueSettings(name="桂花报", day=to_local_date(now), pages=2)
    for place, is_published in (("BG/GH/", True), ("BG/", False)):
        issue = issues.create_newspaper_issue(place=Place.objects.get(path=place), shape=shape, by=SYSTEM, now=now)
        issues.lay_out_newspaper_issue(uuid=issue.uuid, version=issue.version, now=now)
        if is_published:
            issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=SYSTEM, now=now)


@world
def create_expired_permit() -> None:
    """One of long ago, so that no issue of the samples is printed under it."""
    Permit.objects.create(
        place=Place.objects.get(path="BG/YX/"), kind="internal", name="银杏简讯", number="内资第 12 号",
        starts_on=date(2020, 1, 1), ends_on=date(2020, 12, 31), printer="镇印刷厂", set_at=timezone.now(),
    )  # fmt: skip


def get_printed_issue_arguments() -> Mapping[str, Any]:
    return {"code": "GH", "number": 1}


def get_draft_issue_arguments() -> Mapping[str, Any]:
    return {"uuid": Issue.objects.get(printed_at=None).uuid}


def get_slot_arguments() -> Mapping[str, Any]:
    slot = Slot.objects.filter(issue__printed_at=None).order_by("pk").first()
    assert slot is not None
    return {"uuid": slot.issue.uuid, "slot": slot.uuid}


page("press:issues")
page("press:issue", get_printed_issue_arguments)
page("press:issues_desk", sign_in=as_office, desk=True)
page("press:permits", sign_in=as_office, desk=True)
page("press:retire_permit", lambda: {"uuid": Permit.objects.get().uuid}, sign_in=as_office, desk=True)
page("press:issue_new", sign_in=as_office, desk=True)
page("press:issue_desk", get_draft_issue_arguments, sign_in=as_office, desk=True)
page("press:issue_desk", lambda: {"uuid": Issue.objects.exclude(printed_at=None)[0].uuid}, sign_in=as_office, desk=True)
page("press:issue_slot", get_slot_arguments, sign_in=as_office, desk=True)
not_a_page("press:issues_feed", "an Atom feed")
not_a_page("press:issue_picture", "a picture")
not_a_page("press:issue_desk_picture", "a picture")
not_a_page("press:issue_aloud", "plain text")
not_a_page("press:issue_letter", "plain text")
not_a_page("press:issue_mail", "an e-mail")
page("press:issue_act", lambda: {**get_draft_issue_arguments(), "what": "shape"}, sign_in=as_office, desk=True)
