"""Sample pages of working methods (工作法): an original, and another community's adaptation of it.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from django.utils import timezone

from mulin.apps.press.actions import working_methods
from mulin.apps.press.rules.working_methods import MethodCard
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office

CARD = MethodCard(
    title="居民听证会",
    problem="改造图纸贴出来，大家才知道要动哪里。有意见的堵在办公室门口。",
    steps=("图纸先在楼下贴十天，旁边放一支笔", "每幢楼推一位代表", "一条一条过，每条都答复"),
    people="十五位楼代表",
    cost="一个晚上，茶水不到两百元",
    result="贴图纸的那面墙现在天天有人看。",
    figures=("meetings", "solved", "hours"),
)
NUMBERS: dict[str, str] = {}  # the cards' register numbers, which are known only once `create_method_cards` has run


@world
def create_method_cards() -> None:
    now = timezone.now()
    by = Viewer(ref="login:press", grants=(Grant("press.write"), Grant("press.publish")))
    guihua = Place.objects.get(path="BG/GH/")
    yinxing = Place.objects.get(path="BG/YX/")

    original_number = working_methods.create_working_method(card=CARD, place=guihua, by=by, now=now).thread.number
    working_methods.publish_working_method(number=original_number, by=by, now=now)

    copied_method = working_methods.copy_working_method(number=original_number, place=yinxing, by=by, now=now)
    copy_number = copied_method.thread.number
    adapted_card = replace(
        CARD, title="党务公开三会", steps=(*CARD.steps[:2], "请能做主的人到场"), why="要有人当场答应"
    )
    working_methods.update_working_method(number=copy_number, card=adapted_card, based_on=1, by=by, now=now)
    working_methods.publish_working_method(number=copy_number, by=by, now=now)
    NUMBERS.update(first=original_number, second=copy_number)


def number_arguments_for(key: str) -> Any:
    def arguments() -> Mapping[str, Any]:
        return {"number": NUMBERS[key]}

    return arguments


page("press:methods")
page("press:method", number_arguments_for("first"), sign_in=as_office)
page("press:method", number_arguments_for("second"))
page("press:methods_desk", sign_in=as_office, desk=True)
page("press:method_new", sign_in=as_office, desk=True)
page("press:method_desk", number_arguments_for("second"), sign_in=as_office, desk=True)
not_a_page("press:method_pdf", "a PDF")
not_a_page("press:method_file", "a file for another installation")
page("press:method_do", lambda: {"number": NUMBERS["first"], "what": "withdraw"}, sign_in=as_office, desk=True)
