"""查找: results and their pages, and that nobody finds or can infer a record that they may not see."""

from __future__ import annotations

import re
from datetime import date
from urllib.parse import quote

import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin.apps.nearby.models import Errand, HomeService
from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Matter, Voice
from mulin.core.people import actions as people
from mulin.core.people import queries
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.records.search import build_column_search_filter, contains_all_search_words
from mulin.portal.search import RESULTS_PER_PAGE, RESULTS_PER_SECTION
from tests import world
from tests.browsers import signed_in
from tests.markup import compact_markup

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]


@pytest.fixture
def town() -> world.World:
    cache.clear()
    return world.build_world()


@pytest.fixture
def worker(town: world.World) -> Client:
    return signed_in("gh-worker", "worker", town.gh)


def fetch_search_page(client: Client, words: str, **parameters: object) -> str:
    extra_query = "".join(f"&{name}={value}" for name, value in parameters.items())
    response = client.get(f"/search/?q={quote(words)}{extra_query}")

    assert response.status_code == 200

    return str(response.content.decode())


def extract_results(page: str) -> str:
    """What a page found, without the words that were typed."""
    _head, _tag, from_main = compact_markup(page).partition("<main")
    main, _tag, _footer = from_main.partition("</main>")
    without_heading = re.sub(r"<h1>.*?</(header|div)>", "", main, count=1)
    without_new_table = re.sub(r'\?title=[^"]*|新建登记表“.*?”', "", without_heading)
    return re.sub(r"<form.*?</form>", "", without_new_table, flags=re.DOTALL)


def record_voice(town: world.World, words: str, **fields: object) -> Voice:
    return intake.record_voice(
        by=town.worker,
        now=timezone.now(),
        words=words,
        channel="counter",
        place=town.door,
        **fields,  # type: ignore[arg-type]
    ).voice


def open_matter(town: world.World, voice: Voice, title: str) -> Matter:
    return matters.open_matter(
        number=voice.thread.number,
        title=title,
        description="说明里写着𠮷字",
        category="shared",
        klass="ordinary",
        by=town.worker,
        now=timezone.now(),
    )


def test_matters_voices_and_people_are_found_with_the_words_marked(town: world.World, worker: Client) -> None:
    voice = record_voice(town, "井盖翘起来了，会绊人", speaker=Speaker(person=town.wang))
    matter = open_matter(town, voice, "井盖要修")
    page = fetch_search_page(worker, "井盖")

    assert page.count("<mark>井盖</mark>") == 2
    assert f"/desk/matter/{matter.thread.number}/" in page
    assert f"/desk/voice/{voice.thread.number}/" in page
    assert "<mark>𠮷</mark>" in fetch_search_page(worker, "𠮷")
    assert "<mark>桂</mark>" in fetch_search_page(worker, "桂")
    assert fetch_search_page(worker, "没人说过").count("没有找到相关的居民、记录或功能") == 1
    assert "<mark>" not in fetch_search_page(worker, "<script>")


def test_results_of_one_kind_are_paged_without_repeats(town: world.World, worker: Client) -> None:
    voice_numbers = [record_voice(town, f"第{turn}次说井盖").thread.number for turn in range(RESULTS_PER_PAGE + 3)]
    overview = fetch_search_page(worker, "井盖")

    assert len(re.findall(r"<mark>井盖</mark>", overview)) == RESULTS_PER_SECTION
    assert "kind=voices" in overview

    first_page = fetch_search_page(worker, "井盖", kind="voices")
    second_page = fetch_search_page(worker, "井盖", kind="voices", page=2)
    first_numbers = re.findall(r"/desk/voice/([^/]+)/", first_page)
    second_numbers = re.findall(r"/desk/voice/([^/]+)/", second_page)
    assert first_numbers + second_numbers == list(reversed(voice_numbers))
    assert len(first_numbers) == RESULTS_PER_PAGE
    assert "page=2" in first_page
    assert "page=3" not in second_page

    for invalid_page in ("0", "-1", "x", "²", "99999", ""):
        fetch_search_page(worker, "井盖", kind="voices", page=quote(invalid_page))  # asserts the status 200
    assert "kind=voices" in fetch_search_page(worker, "井盖", kind="no"), "an unknown kind is none"


def test_hidden_records_cannot_be_found_or_inferred(town: world.World, worker: Client) -> None:
    voice = record_voice(town, "丁卯年的井盖", speaker=Speaker(person=town.wang))
    open_matter(town, record_voice(town, "戊辰"), "戊辰井盖")
    other_worker = signed_in("yx-worker", "worker", town.yx)
    empty_results = extract_results(fetch_search_page(other_worker, "壬申无此话"))

    assert empty_results.count("没有找到相关的居民、记录或功能") == 1

    for words in ("丁卯", "丁卯年的", town.wang.name):
        page = fetch_search_page(other_worker, words)
        assert voice.thread.number not in page
        assert extract_results(page) == empty_results

    matter_page = fetch_search_page(other_worker, "戊辰")
    assert not re.search("/desk/(voice|matter)/", matter_page), "the matter is public, the words are not"
    assert voice.thread.number in fetch_search_page(worker, "丁卯")

    visitor_page = fetch_search_page(Client(), "丁卯")
    assert voice.thread.number not in visitor_page
    empty_visitor_page = fetch_search_page(Client(), "壬申无此话")
    assert extract_results(visitor_page) == extract_results(empty_visitor_page)

    unit = signed_in("unit-gh-property", None, town.gh)
    unit_page = fetch_search_page(unit, "丁卯")
    assert extract_results(unit_page) == extract_results(visitor_page)

    public_list = Client().get("/matters/?q=丁卯").content.decode()
    assert "0 件事" in public_list


def test_the_public_list_is_narrowed_by_words_and_numbers(town: world.World) -> None:
    manhole = open_matter(town, record_voice(town, "甲"), "井盖要修").thread.number
    lamp = open_matter(town, record_voice(town, "乙"), "路灯要修").thread.number

    def list_numbers(words: str) -> list[str]:
        page = Client().get("/matters/", {"q": words}).content.decode()
        return re.findall(r'/t/([^/]+)/"', page)

    assert list_numbers("要修") == [lamp, manhole]
    assert list_numbers("修 井") == [manhole]
    assert list_numbers(manhole) == [manhole]
    number_start = lamp[:9]
    assert list_numbers(f"{number_start} 路灯") == [lamp]
    assert list_numbers("门") == []


def test_people_are_found_by_their_present_names(town: world.World, worker: Client) -> None:
    now = timezone.now()
    person = people.add_person(name="阿依𠮷 · 买买提", place=town.door, by=town.worker, now=now)

    def find_names(words: str) -> list[str]:
        return [match.name for match in queries.search_people(words, viewer=town.worker, newest=True)]

    assert find_names("𠮷买") == find_names("阿依𠮷.买买提") == [person.name]

    people.update_person(person=person, name="改名芳", by=town.worker, now=now)
    assert find_names("𠮷") == []
    assert find_names("名芳") == ["改名芳"]

    person.delete()
    assert find_names("名芳") == []
    assert [match.name for match in queries.search_people("3-201", viewer=town.worker)] == [town.wang.name]


def test_search_accepts_full_width_characters_and_punctuation(town: world.World, worker: Client) -> None:
    voice = record_voice(town, "三幢门口的路灯不亮", speaker=Speaker(person=town.wang))
    number = voice.thread.number
    # The full-width form of each printable ASCII character lies 0xFEE0 above it.
    full_width_number = number.translate({code: code + 0xFEE0 for code in range(0x21, 0x7F)})

    for typed in (full_width_number, f"{number}。", number.replace("-", " ").lower()):
        assert worker.get(f"/search/?q={quote(typed)}")["Location"].endswith(f"/{number}/"), typed
    for typed in ("路灯不亮。", "“路灯不亮”"):
        assert number in fetch_search_page(worker, typed), typed

    Person.objects.filter(pk=town.wang.pk).update(phone="0571-88 00 12 34")
    for typed in ("０５７１ ８８００１２３４", "88001234", "(0571)8800-1234。"):
        assert str(town.wang.uuid) in fetch_search_page(worker, typed), typed
    assert str(town.wang.uuid) not in fetch_search_page(worker, "88001235")

    door = town.wang.place.title
    for typed in (f"{town.wang.name} {door}", f"{door}。", door.replace("幢", "号楼")):
        assert str(town.wang.uuid) in fetch_search_page(worker, typed), typed


def test_what_somebody_said_is_found_by_the_name_and_the_door_she_gave(town: world.World, worker: Client) -> None:
    # Both voices are recorded at the door 3幢201 (`town.door`), but the first speaker gives 6-201 as her home.
    named_voice = record_voice(town, "铁门夜里响", speaker=Speaker(name="欧阳小雨", home="6-201"))
    unnamed_voice = record_voice(town, "水压低")
    for typed, finds_unnamed in (("欧阳小雨", False), ("６－２０１。", False), ("3幢201", True)):
        page = fetch_search_page(worker, typed)
        assert named_voice.thread.number in page
        assert (unnamed_voice.thread.number in page) is finds_unnamed

    record_voice(town, "欧阳小雨家门口灯不亮")

    assert "灯不亮" in fetch_search_page(worker, "欧阳小雨"), "whoever speaks of her is found as before"

    stranger = signed_in("yx-worker", "worker", town.yx)
    assert named_voice.thread.number not in fetch_search_page(stranger, "欧阳小雨")


def test_errands_and_who_comes_are_found_by_word_and_telephone(town: world.World, worker: Client) -> None:
    """A `HomeService` is somebody who comes to the home, such as a barber; the search calls that kind "coming"."""
    location = {"place_path": town.gh.path, "source": "走访", "starts_on": date(2020, 1, 1)}
    hall = Facility.objects.create(name="便民中心", need="office", lat_e7=0, lon_e7=0, **location)
    Errand.objects.create(facility=hall, name="办居住证", papers="身份证\n租房合同")
    for turn in range(RESULTS_PER_PAGE + 1):
        HomeService.objects.create(name=f"理发{turn}号", does="上门理发", phone=f"0571-8800 12{turn:02}", **location)

    HomeService.objects.create(name="理发关门了", does="上门理发", ends_on=date(2020, 2, 1), **location)
    other_hall = Facility.objects.create(
        name="便民点", need="office", lat_e7=0, lon_e7=0, **location | {"place_path": town.yx.path}
    )
    for client, first, second in (
        (worker, hall, other_hall),
        (signed_in("yx-worker", "worker", town.yx), other_hall, hall),
    ):
        page = fetch_search_page(client, "便民")
        assert page.index(str(first.uuid)) < page.index(str(second.uuid)), "her own community first"

    for client in (worker, Client()):
        assert "身份证、租房合同" in fetch_search_page(client, "居住证")
        assert "理发7号" in fetch_search_page(client, "（0571）88001207")
        assert "kind=coming" in fetch_search_page(client, "理发")

        # The newest come first and the ended one is left out, so only the oldest spills onto the second page.
        second_page = fetch_search_page(client, "理发", kind="coming", page=2)
        assert re.findall(r"</mark>(\w+)</b>", second_page) == ["0号"]


def test_colleagues_and_numbers_are_found_by_staff_alone(town: world.World, worker: Client) -> None:
    number = record_voice(town, "水压低", ticket="RX20260007").thread.number
    _place_code, _year, serial, *_rest = number.split("-")
    stranger = signed_in("yx-worker", "worker", town.yx)

    for typed in ("RX20260007", serial):
        assert number in fetch_search_page(worker, typed), typed
        assert number not in fetch_search_page(stranger, typed)
    assert "found-staff" in fetch_search_page(worker, town.callback.name)
    assert "found-staff" not in fetch_search_page(Client(), town.callback.name)


@pytest.mark.parametrize("typed", ["电梯，加装", "7号楼", "7栋电梯", "加装电梯怎么办？", "电梯加装"])
def test_a_matter_is_found_as_people_ask(town: world.World, worker: Client, typed: str) -> None:
    is_split_into_words = typed == "电梯加装"
    number = open_matter(town, record_voice(town, "上楼太累"), "七号楼加装电梯").thread.number
    for visitor in (worker, Client(), signed_in("yx-worker", "worker", town.yx)):
        page = fetch_search_page(visitor, typed)
        assert number in page
        assert "<mark>" in page
        assert ("以下是“电梯 加装”的搜索结果" in page) is is_split_into_words


@pytest.mark.parametrize("typed", ["桂花新村物业", "桂花物业", "桂花新村物业有限公司"])
def test_a_firm_is_found_with_its_matters(town: world.World, worker: Client, typed: str) -> None:
    matter = open_matter(town, record_voice(town, "上楼太累"), "加装电梯")
    Matter.objects.filter(pk=matter.pk).update(holder=town.property)
    page = fetch_search_page(worker, typed)

    assert f"/desk/groups/{town.property.uuid}/" in page
    assert f"/desk/matter/{matter.thread.number}/" in page

    public_page = fetch_search_page(Client(), typed)
    assert matter.thread.number in public_page
    assert "/desk/groups/" not in public_page


def test_staff_reach_the_public_page_of_another_communitys_matter(town: world.World) -> None:
    number = open_matter(town, record_voice(town, "上楼太累"), "加装电梯").thread.number
    other_worker = signed_in("yx-worker", "worker", town.yx)
    public_url = Client().get("/search/", {"q": number})["Location"]

    assert other_worker.get("/search/", {"q": number})["Location"] == public_url
    assert f'href="{public_url}"' in fetch_search_page(other_worker, "电梯")
    assert other_worker.get(public_url).status_code == 200


@pytest.mark.parametrize("typed", ["7号楼", "七幢 漏水"])
def test_a_building_is_not_found_in_a_longer_number(town: world.World, worker: Client, typed: str) -> None:
    expected = {
        "七号楼漏水": True,
        "17号楼漏水": False,
        "二十七栋漏水": False,
        "17幢和7幢漏水": True,
        "７号楼漏水": True,
    }
    numbers = {title: open_matter(town, record_voice(town, title), title).thread.number for title in expected}

    for page in (
        fetch_search_page(worker, typed),
        fetch_search_page(Client(), typed),
        worker.get("/desk/matters/", {"q": typed}).text,
    ):
        assert {title: number in page for title, number in numbers.items()} == expected
    assert {title: contains_all_search_words(typed, [title]) for title in expected} == expected

    # Unlike the searches above, this filter compares a column as it is stored, so it misses the full-width ７.
    in_columns = Matter.objects.filter(build_column_search_filter(typed, ["title"])).values_list("title", flat=True)
    assert set(in_columns) == {"七号楼漏水", "17幢和7幢漏水"}
