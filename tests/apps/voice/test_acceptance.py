"""Accepting a report: its kind, its standard title, the unit of its place, and a job inside a flat."""

from __future__ import annotations

from datetime import UTC, date, datetime
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import categories, intake, linking, matter_merging, matters
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.speaker_choices import set_speaker_choice
from mulin.apps.voice.dispatch_links import get_dispatch_token
from mulin.apps.voice.models import Dispatch, Matter, ProblemKind, Route, Voice
from mulin.apps.voice.queries.dispatch_messages import compose_dispatch_text
from mulin.apps.voice.queries.home_visits import should_ask_for_door
from mulin.apps.voice.queries.kinds import is_matter_private, suggest_kinds
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice
from mulin.core.dates import to_deadline_day
from mulin.core.groups.models import Group, GroupKind
from mulin.core.people.models import Person
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.places.models import Kind, Place
from mulin.core.refusals import Refusal
from tests.apps.voice.estates import NORTH, SOUTH, create_estates, create_place
from tests.apps.voice.test_matter_workflow import is_register_intact, record_sample_voice
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World

NORTH_THREE = f"{NORTH}3/"
SOUTH_THREE = f"{SOUTH}3/"


@pytest.fixture(autouse=True)
def estates_with_own_firms(world: World) -> None:
    """Give 桂花北院 and 桂花南院 a firm each for their repairs; all else is the committee's."""
    create_estates(world)
    rule = {"source": "物业合同", "starts_on": NOON.date(), "set_by": "system", "set_at": NOON}
    Route.objects.create(place=world.gh, place_path=world.gh.path, unit=world.committee, **rule)

    for path, name in ((NORTH, "北院物业"), (SOUTH, "南院物业")):
        located = {"place": Place.objects.get(path=path), "place_path": path}
        firm = Group.objects.create(
            key=path, kind=GroupKind.PROPERTY, name=name, name_key=name, answers=True, level=0, **located
        )
        for category in ("shared", "utilities", "clean", "parking", "green"):
            Route.objects.create(category=category, unit=firm, **located, **rule)


def report(world: World, words: str, path: str = "", **more: Any) -> str:
    """Record a passer-by's report with a picked place, and return its number."""
    place = Place.objects.filter(path=path).first()
    location = ProblemLocation(place=place, for_unit=True, at_home=more.pop("at_home", False))
    arguments = {"place": world.gh, "speaker": Speaker(phone="13800000108"), "now": timezone.now(), **more}
    return record_sample_voice(world, words, where=location, **arguments).voice.thread.number


def open_desk(world: World, url: str) -> Page:
    return Page(signed_in("gh-worker", "worker", world.gh), url)


def open_form(world: World, number: str) -> Page:
    return open_desk(world, f"/desk/voice/{number}/?do=open")


def open_action(world: World, number: str, name: str) -> Page:
    return open_desk(world, f"/desk/matter/{number}/?do={name}")


def accept(world: World, words: str, path: str = "", **changes: Any) -> str:
    number = report(world, words, path)
    open_form(world, number).submit(**changes)
    return number


def get_matter(number: str) -> Matter:
    return Matter.objects.get(thread__number=number)


def read_outcome(number: str) -> tuple[str, str, str]:
    matter = get_matter(number)
    return matter.title, matter.where, matter.holder.name


def read_job_sheet(number: str) -> str:
    dispatch = Dispatch.objects.get(matter__thread__number=number, ended_at=None)
    return Page(Client(), f"/j/{get_dispatch_token(dispatch)}").text


def list_tasks(number: str) -> list[str]:
    return list(get_matter(number).next_steps.values_list("task", flat=True))


def test_everyday_reports_get_a_title_and_their_unit_with_one_press(world: World) -> None:
    expected = {
        ("我们这个单元上楼黑咕隆咚的，跺脚也不亮", NORTH_THREE): ("桂花北院3幢 楼道灯不亮", "北院物业"),
        ("麻烦你们了，电梯今天又把人关里头了", SOUTH_THREE): ("桂花南院3幢 电梯故障", "南院物业"),
        ("浙A8K362天天堵在门口，我们车都出不去", SOUTH): ("桂花南院 车辆乱停", "南院物业"),
        ("5幢二单元的井又往外冒脏水", NORTH): ("桂花北院5幢二单元 下水道堵塞", "北院物业"),
        ("从昨晚起龙头就不出水了", NORTH_THREE): ("桂花北院3幢 停水或水压低", "北院物业"),
        ("The street light by the gate is out", NORTH): ("桂花北院 路灯不亮", "北院物业"),
        ("这里的环境太脏", NORTH): ("桂花北院 环境卫生问题", "北院物业"),
        ("那帮跳舞的音响开得震天响", ""): ("桂花新村社区 公共场所噪音", "桂花新村居委会"),
        ("我妈一个人住，腿不好", NORTH_THREE): ("桂花北院 住户家中的事", "桂花新村居委会"),
        ("楼上小孩半夜跑来跑去咚咚响", SOUTH_THREE): ("桂花南院 住户家中的事", "桂花新村居委会"),
        ("居住证跑了几趟都没办成", SOUTH_THREE): ("桂花南院 办事与证件问题", "桂花新村居委会"),
    }

    accepted = {reported: get_matter(accept(world, *reported)) for reported in expected}

    assert {reported: (matter.title, matter.holder.name) for reported, matter in accepted.items()} == expected
    assert [matter.where for matter in accepted.values() if is_matter_private(matter)] == [
        "桂花北院",
        *["桂花南院"] * 2,
    ]
    assert is_register_intact()


@pytest.mark.parametrize(
    ("changes", "outcome"),
    [
        ({}, ("3幢 电梯故障", "3幢", "桂花新村居委会")),
        ({"where": "桂花南院3幢"}, ("桂花南院3幢 电梯故障", "桂花南院3幢", "南院物业")),
        ({"place_area": SOUTH}, ("桂花南院3幢 电梯故障", "桂花南院3幢", "南院物业")),
        ({"place_area": NORTH, "place_building": f"{NORTH}5/"}, ("桂花北院5幢 电梯故障", "桂花北院5幢", "北院物业")),
        ({"place_area": NORTH, "where": "车库入口"}, ("桂花北院车库入口 电梯故障", "桂花北院车库入口", "北院物业")),
        ({"place_area": SOUTH, "title": "南院电梯停运"}, ("南院电梯停运", "桂花南院3幢", "南院物业")),
    ],
)
def test_title_and_unit_follow_the_place_that_the_worker_gives(
    world: World, changes: dict[str, str], outcome: tuple[str, str, str]
) -> None:
    assert read_outcome(accept(world, "3幢电梯坏了", **changes)) == outcome


def test_a_picked_and_a_typed_place_that_disagree_are_refused(world: World) -> None:
    page = open_form(world, report(world, "电梯坏了")).send(place_area=NORTH, where="桂花南院3幢")

    assert "位置写的是“桂花南院3幢”，选的却是桂花北院，请改正其中一处。" in page.text
    assert not Matter.objects.exists()


def test_elsewhere_takes_its_words_only_from_the_checked_field(world: World) -> None:
    number = accept(world, "路灯不亮", NORTH, place_area="elsewhere", place_words="王桂芳家门口", where="菜场东门")

    assert read_outcome(number) == ("菜场东门 路灯不亮", "菜场东门", "桂花新村居委会")


def test_the_unit_does_not_read_the_place_that_the_worker_overruled(world: World) -> None:
    number = accept(world, "电梯坏了", NORTH_THREE, place_area=SOUTH, place_building=SOUTH_THREE)

    assert "桂花南院3幢" in read_job_sheet(number)
    assert "北院" not in read_job_sheet(number)


@pytest.mark.parametrize(
    ("changes", "outcome"),
    [
        ({"problem_kind": "pipe"}, ("桂花北院3幢 水管漏水", "桂花北院3幢", "北院物业")),
        ({"problem_kind": "neighbour-leak"}, ("桂花北院 住户家中的事", "桂花北院", "桂花新村居委会")),
        ({"problem_kind": "none"}, ("桂花北院3幢 楼道与公共设施问题", "桂花北院3幢", "北院物业")),
        ({"category": "property"}, ("桂花北院3幢 物业服务问题", "桂花北院3幢", "桂花新村居委会")),
        ({"in_home": "on"}, ("桂花北院 住户家中的事", "桂花北院", "北院物业")),
    ],
)
def test_title_and_unit_follow_the_kind_that_the_worker_chooses(
    world: World, changes: dict[str, str], outcome: tuple[str, str, str]
) -> None:
    assert read_outcome(accept(world, "顶楼往下滴水", NORTH_THREE, **changes)) == outcome


def test_a_private_proposal_that_is_made_public_gets_its_building_back(world: World) -> None:
    number = accept(world, "楼上半夜咚咚响", NORTH_THREE, problem_kind="pipe")

    assert read_outcome(number) == ("桂花北院3幢 水管漏水", "桂花北院3幢", "北院物业")


def test_words_that_suggest_nothing_ask_for_a_kind_or_a_category(world: World) -> None:
    refused = open_form(world, number := report(world, "哎", NORTH)).send()
    assert "请选择小类或类别。" in refused.text

    refused.submit(problem_kind="street-light")
    assert read_outcome(number) == ("桂花北院 路灯不亮", "桂花北院", "北院物业")


def test_a_place_corrected_later_moves_the_title_and_names_the_other_unit(world: World) -> None:
    number = accept(world, "电梯坏了", NORTH_THREE)

    page = open_action(world, number, "edit").submit(place_area=SOUTH, place_building=SOUTH_THREE)

    assert read_outcome(number) == ("桂花南院3幢 电梯故障", "桂花南院3幢", "北院物业")
    assert "按分工表应由南院物业承办，现仍由北院物业办理。" in page.text
    open_action(world, number, "ask").submit()
    assert get_matter(number).holder.name == "南院物业"
    assert is_register_intact()


def test_a_written_title_stays_until_it_is_emptied(world: World) -> None:
    number = accept(world, "电梯坏了", NORTH_THREE, title="西侧电梯停运")

    open_action(world, number, "edit").submit(where="桂花北院5幢")
    open_action(world, number, "category").submit(problem_kind="lighting", reason="是灯")
    assert get_matter(number).title == "西侧电梯停运"

    open_action(world, number, "edit").submit(title="")
    assert get_matter(number).title == "桂花北院5幢 照明故障"


def test_a_kind_corrected_to_a_private_one_takes_the_building_off_the_public_page(world: World) -> None:
    number = accept(world, "顶楼往下滴水", NORTH_THREE)

    open_action(world, number, "category").submit(problem_kind="neighbour-leak", reason="是两家之间的事")

    assert read_outcome(number)[:2] == ("桂花北院 住户家中的事", "桂花北院")
    assert "3幢" not in Page(Client(), f"/t/{number}/").text
    assert is_register_intact()


def test_the_edit_form_of_a_private_matter_says_that_it_keeps_only_the_estate(world: World) -> None:
    number = accept(world, "顶楼往下滴水", NORTH_THREE)
    assert "写到楼栋或常见地标即可" in open_action(world, number, "edit").text

    open_action(world, number, "category").submit(problem_kind="neighbour-leak", reason="是两家之间的事")
    form = open_action(world, number, "edit")
    assert "公开位置只保留小区名称" in form.text
    assert "写到楼栋或常见地标即可" not in form.text

    form.submit(where="桂花北院3幢楼道")
    assert get_matter(number).where == "桂花北院"


def test_a_split_off_report_gets_its_own_standard_title(world: World) -> None:
    number = accept(world, "电梯坏了", NORTH_THREE)
    other = report(world, "垃圾桶满了没人收", SOUTH)
    by_worker: dict[str, Any] = {"by": world.worker, "now": timezone.now()}
    linking.link_voice_to_matter(voice=other, matter=number, **by_worker)

    wording = {"title": "", "description": "", "category": "", "klass": "ordinary", "reason": "两件事"}
    split_off = matter_merging.split_matter(number=number, voices=[other], **wording, **by_worker)

    assert (split_off.title, split_off.category) == ("桂花南院 垃圾未清运", "clean")


def test_equal_titles_are_told_apart_in_messages_and_lists(world: World) -> None:
    drain = accept(world, "厨房下水反水", NORTH_THREE)
    pipe = accept(world, "卫生间水管漏水", f"{NORTH}5/")

    texts = [compose_dispatch_text(dispatch, timezone.now()) for dispatch in Dispatch.objects.order_by("pk")]
    assert texts[0].startswith("新派单：桂花北院 住户家中的事（下水道堵塞，第1号）。地点：桂花新村社区 桂花北院3幢。")
    assert texts[1].startswith("新派单：桂花北院 住户家中的事（水管漏水，第2号）。地点：桂花新村社区 桂花北院5幢。")

    listed = open_desk(world, "/desk/matters/").text
    assert f"{drain} · 水电气 · 下水道堵塞 · 桂花北院3幢" in listed
    assert f"{pipe} · 水电气 · 水管漏水 · 桂花北院5幢" in listed
    assert f"住户家中的事 · 水管漏水 · {pipe[-8:]}" in open_desk(world, "/desk/tasks/").text


def test_a_worker_arranges_the_visit_when_the_door_is_only_in_the_words(world: World) -> None:
    number = report(world, "我是租户，住3幢1203，厨房下水反水", SOUTH)
    voice = Voice.objects.get()
    assert should_ask_for_door(voice, None)

    page = open_form(world, number).submit()
    assert "voice.arrange_visit" in list_tasks(number)
    assert "问题在住户家中，南院物业看不到门牌和电话，须由社区安排上门。" in page.text
    assert should_ask_for_door(voice, get_matter(number))
    assert "由社区和住户约时间" in read_job_sheet(number)
    assert "1203" not in read_job_sheet(number)

    open_action(world, number, "arrange").submit()
    assert "voice.arrange_visit" not in list_tasks(number)
    assert "社区已和住户约好" in read_job_sheet(number)
    assert not should_ask_for_door(voice, get_matter(number))

    matters.assign_matter_to_unit(number=number, unit=world.water, by=world.worker, now=timezone.now())
    assert "voice.arrange_visit" in list_tasks(number)
    assert is_register_intact()


def test_the_step_follows_the_residents_choice(world: World) -> None:
    door = Place.objects.get(path=f"{NORTH}5/2-302/")
    number = report(world, "水管漏水", f"{NORTH}5/", place=door, at_home=True)
    open_form(world, number).submit()
    choice: dict[str, Any] = {"number": number, "choice": SpeakerChoice.CONTACT, "by": world.worker}

    set_speaker_choice(**choice, is_on=True, now=timezone.now())
    assert "voice.arrange_visit" not in list_tasks(number)
    assert "2单元302" in read_job_sheet(number)
    assert "打给居民" in read_job_sheet(number)

    set_speaker_choice(**choice, is_on=False, now=timezone.now())
    assert "voice.arrange_visit" in list_tasks(number)
    assert "302" not in read_job_sheet(number)

    intake.withdraw_voice(number=number, by=world.worker, now=timezone.now())
    assert "voice.arrange_visit" not in list_tasks(number)


def test_the_committee_arranges_no_visit_for_itself(world: World) -> None:
    number = accept(world, "厨房下水反水", NORTH_THREE, ask=str(world.committee.uuid))

    assert list_tasks(number) == ["voice.handle"]


def test_the_office_adds_a_kind_and_retires_one_while_titles_stay(world: World) -> None:
    number = accept(world, "电梯坏了", NORTH_THREE)
    page = Page(signed_in("office-1", "office", world.street), "/desk/categories/")

    page.follow("新增小类").submit(name="渡口停航", category="parking", words="渡船／摆渡 ＋ 不开")
    page.follow("电梯故障").submit(name="电梯停运", in_use=[])

    assert get_matter(accept(world, "摆渡的今天又不开", NORTH)).title == "桂花北院 渡口停航"
    assert suggest_kinds("电梯坏了") == []
    assert get_matter(number).title == "桂花北院3幢 电梯故障"


@pytest.mark.parametrize(("name", "words"), [("精神障碍", ""), ("需要关心", "上访 刑满"), ("电梯故障", "")])
def test_a_kind_is_no_tag_on_people_and_stands_once(world: World, name: str, words: str) -> None:
    flags = {"is_private": True, "in_use": True}
    with pytest.raises(Refusal, match=r"不能用来标记|已存在"):
        categories.create_or_reword_kind(
            code="", category="other", name=name, name_en="", words=words, **flags, by=world.clerk, now=NOON
        )


def test_the_default_kinds_have_english_names_and_mark_nobody() -> None:
    kinds = list(ProblemKind.objects.all())

    assert len(kinds) > 50
    assert [kind.code for kind in kinds if not kind.name_en or find_forbidden_topic(f"{kind.name} {kind.words}")] == []
    assert [kind.code for kind in kinds if kind not in suggest_kinds(kind.name)] == []


def test_a_letter_gets_no_kind_from_a_word_in_passing() -> None:
    background = "我们小区建于九十年代，住户多是老人。" * 6

    assert suggest_kinds(f"那天我坐电梯下楼。{background}") == []
    assert suggest_kinds(f"电梯又坏了。{background}")[0].code == "lift"


def test_a_report_on_saturday_is_promised_an_answer_by_monday(world: World) -> None:
    voice = record_sample_voice(world, now=datetime(2026, 3, 7, 2, tzinfo=UTC)).voice

    assert voice.reply_promised_by is not None
    assert to_deadline_day(voice.reply_promised_by) == date(2026, 3, 9)


def test_the_counter_finds_a_door_of_two_estates_by_the_residents_name(world: World) -> None:
    door = create_place(Place.objects.get(path=SOUTH_THREE), Kind.DOOR, "2-402", "3幢2单元402")
    Person.objects.filter(pk=world.wang.pk).update(place=door, place_path=door.path)
    counter = open_desk(world, "/desk/say/")
    (form,) = counter.main.xpath(".//form[@data-draft]")
    typed = {**dict(form.form_values()), "door": "3幢402", "words": "楼道灯不亮"}

    assert "有多个地点相符" in Page(counter.client, counter.url, {**typed, "name": "赵春兰"}).text
    Page(counter.client, counter.url, {**typed, "name": "王桂芳"})
    assert Voice.objects.values_list("place", "speaker").get() == (door.pk, world.wang.pk)
