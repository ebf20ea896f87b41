"""Pages of associations and of the classroom in the air.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.culture import recording_storage
from mulin.apps.culture.actions import associations, lessons
from mulin.apps.culture.actions.finished_lessons import mark_lesson_finished
from mulin.apps.culture.models import Lesson
from mulin.apps.culture.rules import associations as associations_rules
from mulin.core.gate import Grant, Viewer
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import money
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_access import as_resident
from tests.pages.samples_voice import as_office, as_worker
from tests.pages.samples_voice_activities import sign_in_neighbour

VERBS = ("activity.run", "association.file", "press.write", "press.publish")
GRANTS = tuple(Grant(verb, "BG/") for verb in VERBS)
AUTHOR = Viewer(ref="login:c", grants=GRANTS)
REVIEWER = Viewer(ref="login:d", grants=GRANTS)
CHOIR = associations.AssociationProfile(
    name="夕阳红合唱团", kind="culture", field="leisure", purpose="唱老歌，也学新歌。", meets="每周二上午九点，活动室"
)
NUMBERS: dict[str, str] = {}


@world
def create_associations_and_lessons() -> None:
    now = timezone.now()
    place = Place.objects.get(path="BG/GH/")
    today = timezone.localdate()
    common_kwargs: dict[str, Any] = {"by": AUTHOR, "now": now}
    leader = Person.objects.create(name="周雅琴", name_key="周雅琴", place=place, place_path=place.path, added_at=now)
    search.index_person(leader)

    # By default an association needs more members than its leader to be filed, so the requirement is lowered.
    terms = replace(associations_rules.DEFAULT_REQUIREMENTS[associations_rules.FILED], starts_on=today, members=1)
    associations.set_filing_requirements(step=associations_rules.FILED, terms=terms, **common_kwargs)
    filed_association = associations.found_association(about=CHOIR, place=place, leader=leader, **common_kwargs)
    associations.record_association_filing(
        number=filed_association.number, step=associations_rules.FILED, papers=terms.papers, **common_kwargs
    )
    money.record_money_lines(
        filed_association.thread,
        [money.MoneyLineInput("grant", 1000_00, today, incoming=True, what="街道的扶持金")],
        **common_kwargs,
    )
    associations.post_annual_account(number=filed_association.number, year=today.year, **common_kwargs)

    unfiled_association = associations.found_association(
        about=replace(CHOIR, name="楼下象棋社"), place=place, leader=leader, **common_kwargs
    )
    associations.request_association_filing(number=unfiled_association.number, **common_kwargs)

    content = lessons.LessonContent(
        title="在家量血压", text="先坐下歇五分钟。\n# 怎么坐\n背靠着椅子，两脚放平。", teacher="社区医生"
    )
    published_lesson = lessons.create_lesson(words=content, place=place, **common_kwargs)
    draft_lesson = lessons.create_lesson(words=content, place=place, **common_kwargs)

    # A recording is stored under its SHA-256 hash. This stand-in has a made-up hash, and only an MP3's first bytes.
    recording_name = f"{'0' * 64}.mp3"
    recordings_folder = recording_storage.get_recordings_folder()
    recordings_folder.mkdir(parents=True, exist_ok=True)
    (recordings_folder / recording_name).write_bytes(b"ID3")
    Lesson.objects.filter(pk__in=[published_lesson.pk, draft_lesson.pk]).update(sound=recording_name)

    lessons.submit_lesson_for_review(number=published_lesson.number, **common_kwargs)
    lessons.publish_lesson(number=published_lesson.number, by=REVIEWER, now=now)
    NUMBERS.update(
        filed=filed_association.number,
        unfiled=unfiled_association.number,
        published=published_lesson.number,
        draft=draft_lesson.number,
    )


def number_arguments_for(key: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"number": NUMBERS[key]}


def as_club_leader(client: Client) -> None:
    sign_in_neighbour(client, "周雅琴")


def name_finished_lesson() -> Mapping[str, Any]:
    lesson = Lesson.objects.get(thread__number=NUMBERS["published"])
    mark_lesson_finished(lesson=lesson, person=Person.objects.get(name="周雅琴"), by=AUTHOR, now=timezone.now())
    return {"number": lesson.number}


page("culture:associations")
page("culture:association", number_arguments_for("filed"))
page("culture:associations_desk", sign_in=as_office, desk=True)
page("culture:associations_desk", query="?do=sheet", sign_in=as_worker, desk=True)
page("culture:association_keep", number_arguments_for("filed"), sign_in=as_worker, desk=True)
# A sample is named by its URL name and its query, so "?idea", which the view ignores, tells it from the one above.
page("culture:association_keep", number_arguments_for("unfiled"), query="?idea", sign_in=as_office, desk=True)
page("culture:association_keep", number_arguments_for("unfiled"), query="?do=file", sign_in=as_office, desk=True)
for query in ("?leader", "?do=admit"):
    page("culture:association_keep", number_arguments_for("filed"), query=query, sign_in=as_club_leader)
not_a_page("culture:association_pdf", "a PDF")
page("culture:lessons")
page("culture:lesson", number_arguments_for("published"))
page("culture:lesson", number_arguments_for("published"), query="?unfinished", sign_in=as_resident)
page("culture:lesson", name_finished_lesson, query="?finished", sign_in=as_club_leader)
page("culture:lesson_note", number_arguments_for("published"), sign_in=as_worker, desk=True)
page("culture:lessons_desk", sign_in=as_worker, desk=True)
page("culture:lesson_keep", number_arguments_for("draft"), sign_in=as_worker, desk=True)
page("culture:lesson_keep", number_arguments_for("draft"), query="?do=upload", sign_in=as_worker, desk=True)
not_a_page("culture:lesson_file", "a PDF, captions or a recording")
