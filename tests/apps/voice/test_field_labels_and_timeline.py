"""A matter shows when it was heard, and every text box says what it is for and who reads it."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.core.i18n.date_formats import format_short_date
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.django_db


def test_boxes_have_names_and_the_first_step_has_the_day_it_was_heard() -> None:
    world = build_world()
    now = timezone.now()
    heard_at = now - timedelta(days=3)
    receipt = intake.record_voice(
        by=world.worker, now=now, heard_at=heard_at, words="楼道灯坏了", channel="counter", place=world.door
    )
    number = receipt.voice.thread.number
    worker = signed_in("gh-worker", "worker", world.gh)

    # The forms for answering and for referring a report each label their box differently, and say that it is public.
    answer_page = worker.get(f"/desk/voice/{number}/?do=answer").text
    refer_page = worker.get(f"/desk/voice/{number}/?do=refer").text
    labels = re.findall(r'for="id_text">([^<]*)', answer_page + refer_page)
    assert len(set(labels)) == 2
    assert all("公开" in label for label in labels)

    # The report is opened as a matter, three days after it was heard.
    fields = {"title": "楼道灯坏了", "category": "shared", "klass": "ordinary", "ask": "routed"}
    response = worker.post(f"/desk/voice/{number}/open/", fields, follow=True)
    desk_steps_newest_first = response.context["timeline"]
    assert desk_steps_newest_first[-1].at == heard_at

    public_steps_oldest_first = worker.get(f"/t/{number}/large/").context["matter_page"].steps
    assert public_steps_oldest_first[0].note == format_short_date(timezone.localdate(heard_at))

    # A text box that is given no label of its own is labelled 补充内容 ("addition"), which would not describe a reply.
    default_label = ">补充内容<"
    reply_page = worker.get(f"/desk/matter/{number}/?do=reply").text
    assert default_label not in reply_page
