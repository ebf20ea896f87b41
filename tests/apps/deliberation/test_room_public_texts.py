"""Personal details in what the meeting room publishes are removed or confirmed."""

from __future__ import annotations

import re

import pytest

from mulin.apps.deliberation.models import Motion
from tests.apps.deliberation.meeting_setup import create_evening

pytestmark = pytest.mark.django_db


def test_details_in_a_speech_or_motion_are_removed_or_confirmed() -> None:
    evening = create_evening()
    for name_query in ("lcm", "沈国", "gx", "范建平", "汤玉兰"):
        evening.submit_form("come", who=name_query)
    evening.submit_form("open")
    assert "含门牌“201”" in evening.submit_form("say", item=1, who="2", words="3幢201总占道", usual="speech")

    motion = {"item": 1, "who": "1", "text": "钥匙交王桂芳保管"}

    question = evening.submit_form("move", **motion)
    assert "含居民姓名“王桂芳”，公开后人人可见。" in question
    assert "钥匙交某居民保管</textarea>" in evening.submit_form("move", pick="remove", **motion)
    assert not Motion.objects.exists()

    _remove, confirmation = re.findall(r'name="pick" value="(\w+)"', question)
    evening.submit_form("move", pick=confirmation, **motion)
    assert Motion.objects.get().text == "钥匙交王桂芳保管"
