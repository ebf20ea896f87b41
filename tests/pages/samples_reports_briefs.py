"""Pages of briefs: one in writing, one published."""

from __future__ import annotations

from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.reports.actions import brief
from mulin.apps.reports.actions.brief import BriefText
from mulin.apps.voice.models import Matter
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world

NUMBERS: dict[str, str] = {}


def as_office(client: Client) -> None:
    client.cookies.update(signed_in("office-1", "office", Place.objects.get(path="BG/")).cookies)


@world
def create_briefs() -> None:
    """Create a draft brief and a published one, both based on the same matters."""
    clerk = Viewer(ref="login:made-up", grants=tuple(Grant(verb, "BG/") for verb in ROLES["office"].verbs))
    now = timezone.now()
    matter_numbers = list(Matter.objects.values_list("thread__number", flat=True)[:9])
    for state in ("draft", "public"):
        text = BriefText(
            title="老小区的楼道灯", asked="区住房和建设局", ask="请把没有物业的老小区列入明年的改造。\n先装四楼以上的。"
        )
        new_brief = brief.create_brief(asking=text, place=Place.objects.get(path="BG/"), by=clerk, now=now)
        NUMBERS[state] = new_brief.thread.number
        brief.add_matters_to_brief(number=new_brief.thread.number, matters=matter_numbers, by=clerk)

    brief.publish_brief(number=NUMBERS["public"], by=clerk, now=now)


def get_draft_arguments() -> dict[str, Any]:
    return {"number": NUMBERS["draft"]}


def get_public_arguments() -> dict[str, Any]:
    return {"number": NUMBERS["public"]}


page("reports:briefs")
page("reports:brief", get_public_arguments)
page("reports:brief_rows", lambda: get_public_arguments() | {"what": "voices"})
page("reports:briefs_desk", sign_in=as_office, desk=True)
page("reports:brief_desk", get_draft_arguments, sign_in=as_office, desk=True)
page("reports:brief_choose", get_draft_arguments, sign_in=as_office, desk=True)
not_a_page("reports:brief_pdf", "a PDF")
page("reports:brief_desk", get_public_arguments, sign_in=as_office, desk=True, query="?do=answer")
page("reports:briefs_desk", sign_in=as_office, desk=True, query="?do=new")
page("reports:brief_do", lambda: get_draft_arguments() | {"what": "publish"}, sign_in=as_office, desk=True)
