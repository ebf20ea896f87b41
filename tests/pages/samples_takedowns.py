"""The page on which staff take down public texts, with one take-down made and a check after an erasure open."""

from __future__ import annotations

from django.utils import timezone

from mulin.core.gate import Grant, Viewer
from mulin.core.records.models import Thread
from mulin.core.takedowns import actions
from mulin.core.takedowns.models import Ground, Takedown
from tests.pages import samples_voice
from tests.pages.samples import page


def hide_words_of_a_matter() -> dict[str, str]:
    number = samples_voice.NUMBERS["done"]
    if not Takedown.objects.exists():
        now = timezone.now()
        staff = Viewer(ref="system", grants=(Grant("matter.open"),))
        actions.take_down(number=number, ground=Ground.PERSONAL_DATA, words=["住户"], by=staff, now=now)
        actions.request_text_review(Thread.objects.filter(number=number), now=now)
    return {"number": number}


page("takedown", hide_words_of_a_matter, sign_in=samples_voice.as_worker, desk=True)
page("takedown-directories", sign_in=samples_voice.as_worker, desk=True)
