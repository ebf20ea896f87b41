"""Residents read a neighbour's words: the staff's 诉求, 工单 and 派单 stay in the staff area."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.voice.actions import unit_actions
from tests.apps.voice.test_matter_list import deliver_promise, open_matter
from tests.browsers import signed_in
from tests.pages import samples
from tests.world import NOON, World

pytestmark = pytest.mark.django_db
STAFF_WORDS = re.compile(r".{0,10}(?:诉求|工单|派单).{0,10}")


def test_public_pages_never_use_the_words_of_the_staff(world: World, client: Client) -> None:
    number = open_matter(world, "楼道灯坏了", NOON, world.property)
    unit_actions.make_commitment(
        number=number, what="换灯", due=NOON.date() + timedelta(days=1), by=world.unit, now=NOON
    )
    deliver_promise(world, number, "换灯", NOON)
    staff_page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/matter/{number}/").text
    assert STAFF_WORDS.search(staff_page)

    urls = set()
    for page in samples.PAGES:
        is_public = not page.desk and not page.sign_in
        takes_no_arguments = page.arguments is samples.Sample.arguments  # the field's default
        if is_public and takes_no_arguments and not page.name.startswith("gallery"):
            urls.add(page.url())
    urls |= {reverse("voice:thread", args=[number]), reverse("voice:rates")}
    urls.remove(reverse("voice:job_code"))  # for units, whose SMS says 派单码

    responses = {url: client.get(url) for url in urls}
    pages = {url: response.text for url, response in responses.items() if response.status_code == 200}
    assert {"/", "/privacy/", "/rates/"} <= pages.keys()
    assert len(pages) > 20

    staff_words_by_url = {url: STAFF_WORDS.findall(text) for url, text in pages.items()}
    assert {url: matches for url, matches in staff_words_by_url.items() if matches} == {}
