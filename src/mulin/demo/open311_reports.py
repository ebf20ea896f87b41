"""Demo reports submitted through Open311 by an invented hotline app, and one revoked API key."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import NamedTuple

from mulin.apps.voice.actions import intake, open311_intake
from mulin.apps.voice.actions.open311_intake import Open311Request, compute_request_fingerprint
from mulin.apps.voice.queries.location import resolve_location
from mulin.core.access.actions import create_api_key, revoke_api_key
from mulin.core.access.models import ApiKey
from mulin.core.dates import start_of_day
from mulin.core.places.geometry import Point
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.demo.clock import END, TODAY
from mulin.demo.context import DemoContext
from mulin.demo.staff import STEWARD

HOTLINE = "百果市民热线 · 小程序"
REVOKED_KEY_NAME = "随手拍 · 试用"


class Open311ReportSpec(NamedTuple):
    """A demo Open311 report, `days` old; `answers` are its replies to the form's questions, `answer` the worker's."""

    days: int
    community: str
    service_code: str
    words: str
    answers: dict[str, list[str]]
    answer: str = ""


REPORTS = (
    Open311ReportSpec(
        days=96,
        community="GH",
        service_code="clean",
        words="菜场后门的泔水桶没有盖，苍蝇一团一团。",
        answers={},
        answer="当天盖好了，环卫所以后每天傍晚来收一次。",
    ),
    Open311ReportSpec(
        days=31,
        community="XZ",
        service_code="utilities",
        words="二期单元门口闻得到一股煤气味。",
        answers={"supply": ["gas"]},
        answer="燃气公司一小时内到了，换了调压箱的垫圈。",
    ),
    Open311ReportSpec(
        days=0,
        community="GH",
        service_code="shared",
        words="新村北门进来第二盏路灯一闪一闪。",
        answers={"parts": ["lamp"]},
    ),
)


def _get_place_point(place: Place) -> Point | None:
    if place.lat_e7 is None or place.lon_e7 is None:
        return None
    return place.lon_e7, place.lat_e7


def seed_open311_reports(stage: DemoContext, start: datetime, communities: set[str]) -> Iterator[datetime]:
    """Issue two API keys, revoke one, and submit the hotline app's reports with the other.

    This generator is a timeline: it yields the time of each report or answer before recording it. The demo's clock
    runs all timelines in time order, and resumes this one when it reaches that time.
    """
    subdistrict = find_subdistrict()
    steward = stage.staff.viewers[STEWARD]
    if subdistrict is None:
        return

    hotline = create_api_key(subdistrict, name=HOTLINE, scope=ApiKey.Scope.POST, by=steward, now=start)
    trial = create_api_key(subdistrict, name=REVOKED_KEY_NAME, scope=ApiKey.Scope.TEST, by=steward, now=start)
    revoke_api_key(trial.row, subdistrict, by=steward, now=start)
    stage.action_count += 3  # two keys issued, one revoked

    for report in REPORTS:
        if report.community not in communities:
            continue

        home = stage.places.communities[report.community]
        if report.days:
            sent_at = start_of_day(TODAY) - timedelta(days=report.days, hours=7, minutes=14)
        else:
            sent_at = END - timedelta(minutes=105)
        yield sent_at

        place, _is_certain = resolve_location(
            subdistrict, point=_get_place_point(home), address=home.name, address_id=""
        )
        open311_request = Open311Request(
            service_code=report.service_code,
            words=report.words,
            place=place,
            point=_get_place_point(home),
            address=home.name,
            answers=report.answers,
            print=compute_request_fingerprint({"description": [report.words]}),
        )
        receipt, _is_new = open311_intake.record_open311_request(
            service_request=open311_request, key=hotline.row, now=sent_at
        )
        stage.action_count += 1
        if report.answer:
            answered_at = sent_at + timedelta(minutes=50)
            yield answered_at
            worker = stage.staff.get_worker(report.community, 0)
            number = receipt.voice.thread.number
            intake.answer_voice_directly(number=number, text=report.answer, by=worker, now=answered_at)
            stage.action_count += 1
