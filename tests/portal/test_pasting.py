"""Pasting from a chat group, through the pages: a 接龙 onto three kinds of list, and messages into reports."""

from __future__ import annotations

import io
from datetime import timedelta

import lxml.html
import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.culture.actions import sign_ups
from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.records import checks
from mulin.core.records.models import Attachment, Sealed
from tests.apps.culture.activity_setup import Class
from tests.browsers import signed_in
from tests.world import World, build_jpeg, build_world

PEOPLE = [
    ("何秀英", "5-302", "13900000001"),
    ("罗建国", "5-302", ""),
    ("孙小梅", "5-101", "13900000002"),
    ("孙小梅", "6-101", ""),
    ("高明", "6-202", ""),
]


@pytest.fixture
def world(db: None) -> World:
    town = build_world()
    now = timezone.now()
    for code in "56":
        house = {"name": f"{code} 幢", "name_key": f"{code}幢", "path": f"{town.gh.path}{code}/"}
        Place.objects.create(kind="building", code=code, parent=town.gh, **house)

    for name, door_text, phone in PEOPLE:
        home = get_or_create_door(community=town.gh, text=door_text, by=town.worker, now=now)
        person = Person.objects.create(
            name=name, name_key=build_name_key(name), phone=phone, place=home, place_path=home.path, added_at=now
        )
        search.index_person(person)

    Person.objects.filter(name="何秀英").update(sex="female")
    return town


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


class Preview:
    """The page after the first press, as a browser would send it again.

    A field's name ends in the index of its pasted line or message, from 0: `who1` is the choice for the second line.
    """

    def __init__(self, client: Client, url: str, text: str, **extra_fields: str) -> None:
        self.client = client
        self.url = url
        response = client.post(url, {"text": text, **extra_fields})

        assert response.status_code == 200, response.content.decode()

        page = lxml.html.fromstring(response.content.decode())
        self.form = page.xpath("//main//form[@method='post']")[0]

    def read_answers(self) -> list[str]:
        """Return what each line's select shows: its selected option, or else its first."""
        return [
            select.xpath("(option[@selected] | option[1])[last()]/text()")[0]
            for select in self.form.xpath(".//li//select")
        ]

    def find_option(self, field: str, words: str) -> str:
        xpath = ".//select[@name=$field]/option[contains(., $words)]/@value"
        return self.form.xpath(xpath, field=field, words=words)[0]

    def send(self, **changes: object):
        return self.client.post(self.url, dict(self.form.form_values()) | changes)


def build_paste_url(course: Class) -> str:
    return f"/desk/activities/{course.number}/sign-ups/paste/"


def list_names(course: Class) -> list[str]:
    return [sign_up.who for sign_up in course.row.sign_ups.exclude(state="gone").order_by("pk")]


def read_short_answers(preview: Preview) -> list[str]:
    """Return the preselected answers without the details that follow a resident's name."""
    return [answer.split(" · ")[0] for answer in preview.read_answers()]


def list_remove_fields(preview: Preview) -> list[str]:
    """Return the names of the boxes that offer to cancel a sign-up."""
    return preview.form.xpath(".//input[starts-with(@name, 'remove')]/@name")


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        # A full name is enough if only one resident has it, or if the door or the telephone tells namesakes apart.
        ("何秀英", "居民：何秀英"),
        ("孙小梅 6-101", "居民：孙小梅 · 6"),
        ("孙小梅 13900000002", "居民：孙小梅 · 5"),
        ("高明 202", "居民：高明"),
        ("孙小梅", "请选择"),
        # The door and the telephone must not contradict the record. 13900000001 is the telephone of 何秀英.
        ("何秀英 6-202", "请选择"),
        ("何秀英 13700000009", "请选择"),
        ("高明 13900000001", "请选择"),  # he lives at another door than she does
        ("罗建国 13900000001", "居民：罗建国"),  # he lives with her
        # A chat nickname may stand before the name, but no word that suggests an outsider or another person.
        ("幸福一家🌹 5幢302 罗建国", "居民：罗建国"),
        ("岁月静好 何秀英", "居民：何秀英"),
        ("隔壁小区 何秀英", "请选择"),  # "the estate next door"
        ("罗建国奶奶 何秀英 5-302", "请选择"),
        ("何秀英 5-302 张小宝", "请选择"),
        ("何秀英 5-302 和马兰一起", "请选择"),
        ("何秀英的妈妈", "请选择"),
        ("何秀英 高明", "全部加入：何秀英、高明"),
        ("何秀英、高明", "全部加入：何秀英、高明"),
        # A form of address with the resident's surname, such as Auntie He, needs both her door and her telephone.
        ("何阿姨 5幢302 13900000001", "居民：何秀英"),
        ("何阿姨 5幢302", "请选择"),
        ("小何 5幢302 13900000001", "请选择"),  # "young He" may be her child
        # The worker is also asked about a longer name, a nickname alone, a withdrawal and a line without a name.
        ("高明亮 6-202", "请选择"),
        ("开心果 13900000001", "请选择"),
        ("何秀英 不去了", "请选择"),
        ("🌸", "请选择"),
        # An unknown name is a guest (来宾), and of two with a blank between, one may be the writer.
        ("高明亮", "来宾：高明亮"),
        ("马兰 9-909", "来宾：马兰 9-909"),
        ("马兰 李四", "全部加入：马兰、李四"),
        ("马兰、李四", "全部加入：马兰、李四"),
        # A first line that names a social worker (社工) is taken for the organiser's, and left out.
        ("社工小白", "不加入"),
    ],
)
def test_resident_is_preselected_only_for_an_unambiguous_line(world: World, worker: Client, line, answer):
    course = Class(world.gh)
    preview = Preview(worker, build_paste_url(course), f"#接龙\n1. {line}")

    (preselected,) = preview.read_answers()
    assert preselected.startswith(answer)


def test_a_list_is_taken_in_its_order_and_a_grown_one_adds_only_new_lines(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=20)
    preview = Preview(worker, build_paste_url(course), "#接龙\n1. 马兰 13700000009 2人\n2. 何阿姨 5幢302\n3. 高明")
    assert list_names(course) == []

    response = preview.send()
    assert response.status_code == 422, "line 2 is a question"

    for _press in range(2):
        response = preview.send(who1=preview.find_option("who1", "何秀英"))
        assert response.status_code == 302
    assert list_names(course) == ["马兰", "马兰的同行人1", "何秀英", "高明"]
    assert Person.with_guests.get(name="马兰", guest=True).phone == "13700000009"

    # The list has gained two lines and lost 何秀英's.
    grown_text = "#接龙\n1. 马兰 13700000009 2人\n2. 高明\n3. 孙小梅\n4. 罗建国"
    preview = Preview(worker, build_paste_url(course), grown_text)
    assert len(preview.read_answers()) == 2
    assert "取消 何秀英 的报名" in preview.form.text_content()

    response = preview.send(rest_as_guests="on")
    assert response.status_code == 302
    assert list_names(course) == ["马兰", "马兰的同行人1", "何秀英", "高明", "孙小梅", "罗建国"]
    assert course.row.sign_ups.get(person__name="孙小梅").person.guest

    # She is taken off only when the worker ticks her box.
    preview = Preview(worker, build_paste_url(course), grown_text)
    (remove_field,) = list_remove_fields(preview)
    preview.send(**{remove_field: "on"})
    assert "何秀英" not in list_names(course)
    assert list(checks.run_integrity_checks()) == []


def test_cancelled_sign_up_is_not_restored_by_its_old_line(world: World, worker: Client) -> None:
    course = Class(world.gh)
    Preview(worker, build_paste_url(course), "1. 高明").send()
    sign_ups.cancel_sign_up(code=course.row.sign_ups.get().code, **course.build_arguments())
    preview = Preview(worker, build_paste_url(course), "1. 高明\n2. 何秀英\n3. 何秀英 5-302")

    # Line 1 was pasted before, so it has no select. Line 3 repeats the resident of line 2 and is left out.
    _line_2_answer, line_3_answer = preview.read_answers()
    assert line_3_answer == "不加入"

    preview.send()
    assert list_names(course) == ["何秀英"]


@pytest.mark.parametrize(("sex", "aunt_answer"), [("female", "居民：何秀英"), ("", "请选择")])
def test_a_title_must_fit_the_recorded_sex(world: World, worker: Client, sex: str, aunt_answer: str) -> None:
    Person.objects.filter(name="何秀英").update(sex=sex)
    text = "1. 何叔叔 5幢302 13900000001\n2. 何阿姨 5幢302 13900000001"
    preview = Preview(worker, build_paste_url(Class(world.gh)), text)

    assert read_short_answers(preview) == ["请选择", aunt_answer]


def test_everybody_on_a_shared_line_is_signed_up_by_name(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=20)
    preview = Preview(worker, build_paste_url(course), "1. 高明 马兰\n2. 李四、王五\n3. 赵六和何秀英")
    # Only 高明 and 何秀英 are residents. Line 1 is answered with "add all", and line 2 is left to `rest_as_guests`.
    # For line 3 the resident (居民) is chosen. She is signed up first, and the other name follows as a guest.
    choices = {"who0": preview.find_option("who0", "全部加入：高明、马兰"), "who2": preview.find_option("who2", "居民")}
    response = preview.send(rest_as_guests="on", who1="", **choices)

    assert response.status_code == 302
    assert list_names(course) == ["高明", "马兰", "李四", "王五", "何秀英", "赵六"]

    resident_names = [sign_up.who for sign_up in course.row.sign_ups.order_by("pk") if not sign_up.person.guest]
    assert resident_names == ["高明", "何秀英"]


def test_an_edited_line_keeps_its_place_unless_it_means_other_people(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=20)
    Preview(worker, build_paste_url(course), "1. 马兰\n2. 高明\n3. 李四\n4. 何秀英 5-302").send()
    edited_text = "1. 马兰 13700000009\n2. 高明🌹 6-202\n3. 李四 2人\n4. 罗建国 5-302"
    preview = Preview(worker, build_paste_url(course), edited_text)

    # Lines 1 and 2 still mean the same people, so they need no answer. Lines 3 and 4 count as new.
    assert read_short_answers(preview) == [
        "请选择",  # line 3 now means two people; the worker is asked, because a 李四 is on the list already
        "居民：罗建国",  # line 4 now means another resident
    ]

    # Their old versions count as gone, and the worker may cancel those sign-ups. She cancels only that of 李四.
    remove_fields = list_remove_fields(preview)
    assert len(remove_fields) == 2

    remove_li_si, _remove_he_xiuying = remove_fields
    preview.send(who2="guest", **{remove_li_si: "on"})  # `who2` answers line 3
    assert list_names(course) == ["马兰", "高明", "何秀英", "李四", "李四的同行人1", "罗建国"]


def test_a_line_that_was_left_out_stays_out_of_that_list_until_the_worker_takes_it(world: World, worker: Client):
    course = Class(world.gh)
    Preview(worker, build_paste_url(course), "1. 马兰\n2. 高明").send(who0="skip")

    other_course = Class(world.gh)
    other_preview = Preview(worker, build_paste_url(other_course), "1. 马兰")
    assert other_preview.read_answers() == ["来宾：马兰"]

    grown_text = "1. 马兰\n2. 高明\n3. 何秀英"
    Preview(worker, build_paste_url(course), grown_text).send()
    assert list_names(course) == ["高明", "何秀英"]

    Preview(worker, build_paste_url(course), grown_text).send(who0="guest")
    assert list_names(course) == ["高明", "何秀英", "马兰"]


def test_line_with_an_excuse_offers_to_cancel_the_sign_up(world: World, worker: Client) -> None:
    course = Class(world.gh)
    text = "1. 何秀英\n2. 罗建国"
    Preview(worker, build_paste_url(course), text).send()
    preview = Preview(worker, build_paste_url(course), f"{text}\n3. 何秀英 5-302 请假")
    (remove_field,) = list_remove_fields(preview)
    response = preview.send(who2="skip", **{remove_field: "on"})

    assert response.status_code == 302
    assert list_names(course) == ["罗建国"]

    Preview(worker, build_paste_url(course), f"{text}\n3. 何秀英 5-302 请假\n4. 高明").send()
    assert list_names(course) == ["罗建国", "高明"]


def test_a_second_list_in_the_paste_is_a_question(world: World, worker: Client) -> None:
    preview = Preview(worker, build_paste_url(Class(world.gh)), "手机课\n1. 高明\n\n书法课\n1. 何秀英")
    assert "序号从此处重新开始" in preview.form.text_content()

    response = preview.send(rest_as_guests="on")
    assert response.status_code == 422


def test_answers_do_not_apply_to_a_text_that_was_edited_after_the_preview(world: World, worker: Client) -> None:
    course = Class(world.gh)
    preview = Preview(worker, build_paste_url(course), "1. 高明")
    response = preview.send(text="1. 马兰")

    assert response.status_code == 200
    assert list_names(course) == []


def test_helpers_beyond_those_wanted_are_named_and_the_others_stay(world: World, worker: Client) -> None:
    course = Class(world.gh, helpers=2)
    response = Preview(worker, f"/desk/activities/{course.number}/1/paste/", "1. 高明\n2. 马兰\n3. 何秀英").send()

    assert list_names(course) == ["高明", "马兰"]
    assert "何秀英：该场次志愿者已招满" in response.content.decode()


def test_another_communitys_worker_gets_no_page(world: World) -> None:
    stranger = signed_in("yx-worker", "worker", world.yx)
    course = Class(world.gh)
    response = stranger.post(build_paste_url(course), {"text": "1. 高明"})

    assert response.status_code == 404


def open_meeting(world: World, procedure: str) -> Meeting:
    common = {"place": world.gh, "convenor": world.committee, "by": SYSTEM, "now": timezone.now()}
    return meetings.create_meeting(procedure=procedure, title="停车", **common)


def test_a_talk_takes_a_list_and_an_assembly_without_a_roll_does_not(world: World) -> None:
    worker = signed_in("gh-worker", "secretary", world.gh)
    talk = open_meeting(world, "talk")
    assembly = open_meeting(world, "assembly")
    preview = Preview(worker, f"/desk/meetings/{talk.thread.number}/roll/paste/", "1. 高明+1\n2. 孙小梅")
    preview.send(rest_as_guests="on")

    assert [(attendee.name, attendee.capacity, attendee.person.guest) for attendee in talk.roll.order_by("pk")] == [
        ("高明", "resident", False),
        ("高明的同行人1", "guest", True),
        ("孙小梅", "guest", True),
    ]

    response = worker.get(f"/desk/meetings/{assembly.thread.number}/roll/paste/", follow=True)
    assert "请先登记应到名单" in response.content.decode()
    assert list(checks.run_integrity_checks()) == []


def test_only_ticked_messages_are_stored_with_speaker_time_and_screenshot(world: World, worker: Client) -> None:
    day = (timezone.now() - timedelta(days=2)).astimezone(ZONE).date()
    chat_messages = [
        ("何秀英", "09:12", "楼道灯坏了"),
        ("何秀英", "09:13", "三天了"),
        ("小李", "09:20", "早上好"),
        ("老张", "21:00", "垃圾没人收"),
    ]
    text = "\n\n".join(f"{name}\n{day} {clock}\n{words}" for name, clock, words in chat_messages)
    preview = Preview(worker, "/desk/say/chat/", text, community=world.gh.path)
    response = preview.send()
    assert response.status_code == 422, "nothing is ticked"

    # `take` records a message as a report, and `join` adds it to the message above.
    for _press in range(2):
        screenshot = io.BytesIO(build_jpeg())
        screenshot.name = "截图.jpg"
        response = preview.send(take0="on", join1="on", take3="on", photos=screenshot)
        assert response.status_code == 302

    voices = list(Voice.objects.order_by("pk"))
    assert [(voice.speaker, voice.speaker_name, voice.words.text, voice.channel) for voice in voices] == [
        (None, "何秀英", "楼道灯坏了\n三天了", "group"),
        (None, "老张", "垃圾没人收", "group"),
    ]
    assert f"{voices[1].heard_at.astimezone(ZONE):%Y-%m-%d %H:%M}" == f"{day} 21:00"
    assert Attachment.objects.filter(thread=voices[0].thread).count() == 1
    assert not Sealed.objects.filter(text__contains="早上好").exists()

    # Pasted again, a stored message shows its number. That is only a hint, so the joined message can still be taken as
    # a report of its own, here with a resident as its speaker.
    second_preview = Preview(worker, "/desk/say/chat/", text, community=world.gh.path)
    assert f"已登记：{voices[0].thread.number}" in second_preview.form.text_content()
    second_preview.send(take1="on", person1=second_preview.find_option("person1", "何秀英"))
    assert Voice.objects.latest("pk").speaker.name == "何秀英"


def test_every_joined_message_shows_its_number_when_pasted_again(world: World, worker: Client) -> None:
    text = "何秀英：楼道灯坏了\n何秀英：三天了\n何秀英：在吗\n何秀英：灯坏了\n老张：三天了"
    Preview(worker, "/desk/say/chat/", text, community=world.gh.path).send(take0="on", join1="on")
    mark = f"已登记：{Voice.objects.get().thread.number}"

    second_preview = Preview(worker, "/desk/say/chat/", text, community=world.gh.path)

    legends = second_preview.form.xpath(".//ol[@class='pasted']//legend")
    assert [mark in legend.text_content() for legend in legends] == [True, True, False, False, False]


def test_a_chats_screenshot_is_shown_to_workers_and_not_to_the_unit(world: World, worker: Client) -> None:
    now = timezone.now()
    screenshot = io.BytesIO(build_jpeg())
    screenshot.name = "截图.jpg"
    text = f"何秀英\n{now - timedelta(days=2):%Y年%m月%d日} 20:00\n楼道灯坏了"
    Preview(worker, "/desk/say/chat/", text, community=world.gh.path).send(take0="on", photos=screenshot)
    screenshot_uuid = Attachment.objects.get().uuid

    number = Voice.objects.get().thread.number
    wording = {"title": "灯不亮", "description": "灯不亮", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=now, **wording)
    intake.add_voice_supplement(
        number=number, words="还没修", photos=[Photo(build_jpeg())], by=world.worker, now=now + timedelta(minutes=1)
    )
    added_photo_url = reverse("voice:her_photo", args=[Attachment.objects.get(role="added").uuid])
    screenshot_url = reverse("voice:her_photo", args=[screenshot_uuid])
    unit = signed_in("unit-gh-property", None, world.gh)

    unit_page = unit.get(reverse("voice:unit_matter", args=[number])).text
    assert added_photo_url in unit_page
    assert screenshot_url not in unit_page
    assert unit.get(added_photo_url).status_code == 200
    assert unit.get(screenshot_url).status_code == 404
    assert unit.get(reverse("photo", args=[screenshot_uuid])).status_code == 404

    assert screenshot_url in worker.get(reverse("voice:matter_desk", args=[number], query={"show": "photos"})).text
    assert worker.get(screenshot_url).status_code == 200
