"""工作法: written, published, copied by another community, and carried to another installation.

A `Method` has a `card` with its text. For a copy, `came_from` is the method that was copied, and `original` is that
method's card on the day of copying. `whose` names the community that a method belongs to. `based_on` is the revision
that an edit starts from; it begins at 1 and rises with each edit.

`world.gh` is 桂花新村社区 and `world.yx` is 银杏里社区, where `world.stranger` works. Both are in 百果街道.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from importlib import import_module

import pytest
from django.apps import apps as django_apps
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import Http404
from django.test import Client

from mulin.apps.press.actions import working_methods
from mulin.apps.press.models import Method
from mulin.apps.press.queries import working_methods as queries
from mulin.apps.press.rules.working_methods import MethodCard
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import Meeting
from mulin.core.records import checks
from mulin.core.records.models import Entry, Thread
from mulin.core.refusals import Changed, Refusal
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import NOON, World

pytestmark = pytest.mark.django_db

TODAY = to_local_date(NOON)
CARD = MethodCard(
    title="居民听证会",
    problem="没有人听",
    steps=("贴图纸", "一条一条听"),
    people="十五人",
    cost="一个晚上",
    result="有回音",
    figures=("meetings",),
)


@pytest.fixture(autouse=True)
def _empty_cache() -> Iterator[None]:
    cache.clear()
    yield
    cache.clear()


def publish_method(world: World, card: MethodCard = CARD) -> Method:
    method = working_methods.create_working_method(card=card, place=world.gh, by=world.worker, now=NOON)
    return working_methods.publish_working_method(number=method.thread.number, by=world.clerk, now=NOON)


def copy_and_adapt(world: World, original: Method) -> Method:
    """Copy a method to the other community, change it and publish it."""
    copy = working_methods.copy_working_method(
        number=original.thread.number, place=world.yx, by=world.stranger, now=NOON
    )
    number = copy.thread.number
    adapted_card = replace(CARD, title="三会", steps=("贴图纸", "请做主的人来"), why="要当场定")
    working_methods.update_working_method(number=number, card=adapted_card, based_on=1, by=world.stranger, now=NOON)
    return working_methods.publish_working_method(number=number, by=world.clerk, now=NOON)


def list_findings() -> list[str]:
    return [finding.where for finding in checks.run_integrity_checks() if "工作法" in finding.what]


def list_statistic_values(method: Method) -> list[str]:
    return [statistic.value for statistic in queries.list_working_method_statistics(method, TODAY)]


def create_held_meeting(world: World, days_ago: int) -> None:
    number = f"GH-2026-{days_ago:06}-0"
    held_at = NOON - timedelta(days=days_ago)
    thread = Thread.objects.create(number=number, kind="meeting", state="held", opened_at=held_at, changed_at=held_at)
    Meeting.objects.create(
        thread=thread, kind="talk", title="x", place=world.gh, place_path=world.gh.path, starts_at=held_at, state="held"
    )


def test_nobody_reads_a_card_before_it_is_shown_by_who_may_publish(world: World) -> None:
    method = working_methods.create_working_method(card=CARD, place=world.gh, by=world.worker, now=NOON, key="a")
    repeated = working_methods.create_working_method(card=CARD, place=world.gh, by=world.worker, now=NOON, key="a")

    assert repeated == method

    number = method.thread.number
    assert Client().get(f"/methods/{number}/").status_code == 404

    with pytest.raises(Http404):
        working_methods.publish_working_method(number=number, by=world.worker, now=NOON)

    with pytest.raises(Http404):
        working_methods.update_working_method(number=number, card=CARD, based_on=1, by=world.stranger, now=NOON)

    working_methods.publish_working_method(number=number, by=world.clerk, now=NOON)
    assert "一条一条听" in Client().get(f"/methods/{number}/").content.decode()

    working_methods.withdraw_working_method(number=number, by=world.clerk, now=NOON)
    assert Client().get(f"/methods/{number}/").status_code == 404
    assert not list_findings()


def test_a_figure_is_counted_when_it_is_read(world: World) -> None:
    method = publish_method(world)
    create_held_meeting(world, days_ago=3)
    create_held_meeting(world, days_ago=400)

    # CARD cites one figure, the number of meetings held. It covers the 365 days up to yesterday, and is cached.
    assert list_statistic_values(method) == ["1"]

    cache.clear()
    create_held_meeting(world, days_ago=5)
    assert list_statistic_values(method) == ["2"]


def test_a_copy_says_what_it_changed_and_stands_beside_its_original(world: World) -> None:
    original = publish_method(world)
    create_held_meeting(world, days_ago=3)
    copy = copy_and_adapt(world, original)
    working_methods.update_working_method(
        number=original.thread.number, card=replace(CARD, cost="两个晚上"), based_on=1, by=world.clerk, now=NOON
    )

    # Only the steps, the people and the cost are compared, so the copy's new title and its `why` do not appear.
    # The comparison is with the card as it was copied, so the original's new cost does not appear either.
    differences = [(change.before, change.after) for change in queries.list_changes_from_original(copy)]

    assert differences == [("一条一条听", "请做主的人来")], "what it was copied from does not change"

    related_methods = [method for _depth, method in queries.list_related_working_methods(copy)]
    table = queries.build_statistics_comparison_table(related_methods, TODAY)
    assert [(method.whose, cells) for method, cells in table.rows] == [("桂花新村社区", ["1"]), ("银杏里社区", ["0"])]

    page = Client().get(f"/methods/{copy.thread.number}/").content.decode()
    assert "要当场定" in page
    assert f"/methods/{original.thread.number}/" in page
    assert not list_findings()


def test_method_is_copied_once_and_not_from_the_own_community(world: World) -> None:
    original = publish_method(world)
    first_copy = copy_and_adapt(world, original)
    repeated_copy = working_methods.copy_working_method(
        number=original.thread.number, place=world.yx, by=world.stranger, now=NOON
    )

    assert repeated_copy == first_copy

    with pytest.raises(Refusal, match="属于本单位"):
        working_methods.copy_working_method(number=original.thread.number, place=world.gh, by=world.worker, now=NOON)


def test_the_second_of_two_writers_is_told(world: World) -> None:
    number = working_methods.create_working_method(card=CARD, place=world.gh, by=world.worker, now=NOON).thread.number
    working_methods.update_working_method(
        number=number, card=replace(CARD, cost="她的"), based_on=1, by=world.colleague, now=NOON
    )
    with pytest.raises(Changed):
        working_methods.update_working_method(
            number=number, card=replace(CARD, cost="我的"), based_on=1, by=world.worker, now=NOON
        )


def test_verify_detects_a_changed_card(world: World) -> None:
    publish_method(world)
    Method.objects.update(content=Method.objects.get().content.replace("一个晚上", "一分钟"))
    assert list_findings()


def delete_all_methods() -> None:
    """Forget every card, as if this were another installation."""
    Method.objects.update(came_from=None)
    Method.objects.all().delete()


def test_a_file_brings_the_card_with_all_it_came_from(world: World) -> None:
    create_held_meeting(world, days_ago=3)
    original = publish_method(world)
    copy = copy_and_adapt(world, original)
    method_file = queries.export_working_method_file(copy, TODAY)
    with pytest.raises(Refusal, match="已存在"):
        working_methods.import_working_method_file(data=method_file, place=world.gh, by=world.clerk, now=NOON)

    delete_all_methods()
    imported_method = working_methods.import_working_method_file(
        data=method_file, place=world.gh, by=world.clerk, now=NOON
    )

    assert imported_method.card == copy.card
    assert imported_method.original == copy.original
    assert imported_method.whose == "百果街道银杏里社区"
    assert imported_method.came_from is not None
    # An imported method's figures are not counted here; they are the values that the file brought.
    assert list_statistic_values(imported_method.came_from) == ["1"]

    # It is at revision 2, after one adaptation. An imported method cannot be edited, only copied.
    with pytest.raises(Refusal, match="其他单位的工作法"):
        working_methods.update_working_method(
            number=imported_method.thread.number, card=CARD, based_on=2, by=world.clerk, now=NOON
        )

    local_copy = working_methods.copy_working_method(
        number=imported_method.thread.number, place=world.gh, by=world.worker, now=NOON
    )
    assert local_copy.state == "draft"
    assert not list_findings()


def test_a_file_that_cannot_be_used_leaves_nothing(world: World) -> None:
    copy = copy_and_adapt(world, publish_method(world))
    method_file = queries.export_working_method_file(copy, TODAY)
    delete_all_methods()
    browser = signed_in("gh-colleague", "secretary", world.gh)
    entry_count = Entry.objects.count()

    edited_file = method_file.replace("贴图纸".encode(), b"")
    truncated_file = method_file[:-40]
    for broken_file in (edited_file, truncated_file, b" "):
        form_values = {"file": SimpleUploadedFile("method.json", broken_file), "place": "GH"}
        response = browser.post("/desk/methods/", form_values)
        assert response.status_code == 422

    assert Method.objects.count() == 0
    assert Entry.objects.count() == entry_count

    response = browser.post("/desk/methods/", {"file": SimpleUploadedFile("method.json", method_file), "place": "GH"})
    assert response.status_code == 302
    assert Method.objects.count() == 2


def test_method_is_written_published_and_copied_through_the_pages(world: World) -> None:
    browser = signed_in("gh-colleague", "secretary", world.gh)
    form_values = {**CARD.to_dict(), "steps": "贴图纸\n\n一条一条听", "place": "GH"}

    without_problem = browser.post("/desk/methods/new/", form_values | {"problem": ""})
    assert without_problem.status_code == 422

    desk_url = browser.post("/desk/methods/new/", form_values)["Location"]
    published = browser.post(desk_url, form_values | {"cost": "两个晚上", "based_on": "1", "show": "1"})
    assert published.status_code == 302

    number = desk_url.split("/")[-2]  # /desk/methods/<number>/
    other_worker = signed_in("yx-worker", "worker", world.yx)
    copy_url = other_worker.post(f"/desk/methods/{number}/copy/", {"place": "YX"})["Location"]
    public_copy_url = copy_url.replace("/desk/", "/")
    assert "借鉴后的调整" not in other_worker.get(public_copy_url).content.decode()

    without_reason = other_worker.post(copy_url, form_values)
    assert without_reason.status_code == 422, "a copy says why it differs"

    with_reason = other_worker.post(copy_url, form_values | {"why": "人少", "based_on": "1"})
    assert with_reason.status_code == 302

    with no_query_per_row():
        assert "两个晚上" in Client().get(f"/methods/{number}/").content.decode()
    assert Client().get(f"/methods/{number}/sheet.pdf").content.startswith(b"%PDF-")
    assert Client().get(f"/methods/{number}/method.json")["Content-Type"] == "application/json"
    assert number in Client().get("/methods/").content.decode()


def test_a_copy_starts_without_the_others_result_and_is_published_only_with_its_own(world: World) -> None:
    original = working_methods.create_working_method(card=CARD, place=world.gh, by=world.worker, now=NOON)
    working_methods.publish_working_method(number=original.thread.number, by=world.clerk, now=NOON)
    how = {"by": world.clerk, "now": NOON}
    copy = working_methods.copy_working_method(number=original.thread.number, place=world.yx, **how)
    number = copy.thread.number
    assert (copy.card.result, copy.card.steps) == ("", CARD.steps)

    # As a copy was stored by earlier releases.
    migration = import_module("mulin.apps.press.migrations.0011_copies_without_results")
    migration.restore_copied_results(django_apps, None)
    assert Method.objects.get(pk=copy.pk).card.result == CARD.result
    migration.drop_copied_results(django_apps, None)
    assert Method.objects.get(pk=copy.pk).content == copy.content

    on_trial = replace(copy.card, why="先试半年")
    working_methods.update_working_method(number=number, card=on_trial, based_on=1, **how)
    with pytest.raises(Refusal, match="本地取得的成效"):
        working_methods.publish_working_method(number=number, **how)

    working_methods.update_working_method(number=number, card=replace(on_trial, result="办成两件"), based_on=2, **how)
    assert working_methods.publish_working_method(number=number, **how).state == "shown"
    with pytest.raises(Refusal, match="取得的成效"):
        working_methods.update_working_method(number=number, card=on_trial, based_on=3, **how)
