"""What a chat group wrote is read without needless questions, and its results come back in its own words.

The fixtures are those of `test_pasting`. The residents include 何秀英 (door 5-302, telephone 13900000001) and 高明
(6-202). 马兰 and 李四 are no residents, so they are signed up as guests.

`Preview` pastes a text and holds the page on which the worker checks it; `send` confirms that page. A field's name ends
in the index of its pasted line or message, from 0.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.culture.actions import sign_ups
from mulin.apps.culture.personal_data import SignUpData
from mulin.apps.voice.actions import intake, linking, matters
from mulin.apps.voice.models import Voice
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.sign_ups import match_sign_up_lines
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Place
from tests.apps.culture.activity_setup import Class, at_day_hour
from tests.browsers import signed_in
from tests.portal import sign_up_line_samples as samples
from tests.portal.test_group_posts import read_posts, record_report
from tests.portal.test_pasting import Preview, build_paste_url, list_names, worker, world  # noqa: F401 - fixtures
from tests.world import World

# ruff: noqa: F811 - the imported fixtures are named as parameters


@pytest.fixture
def tao(world: World) -> Person:
    now = timezone.now()
    building = {"name": "10 幢", "name_key": "10幢", "path": f"{world.gh.path}10/"}
    Place.objects.create(kind="building", code="10", parent=world.gh, **building)
    home = get_or_create_door(community=world.gh, text="10-102", by=world.worker, now=now)
    at_home = {"place": home, "place_path": home.path, "added_at": now}
    Person.objects.create(name="金秀英", name_key="金秀英", sex="female", **at_home)
    return Person.objects.create(name="陶根发", name_key="陶根发", sex="male", **at_home)


def read_sizes(world: World, lines: list[str], person: Person) -> dict[str, int | None]:
    """Return for each line the size of the person's party, or None where the worker is asked."""
    matches = match_sign_up_lines(lines, Scope(world.worker, world.gh.path), on=timezone.localdate())
    sizes: dict[str, int | None] = {}
    for line, match in zip(lines, matches, strict=True):
        is_certain = match.resident == person and not match.party.doubt
        sizes[line] = match.party.size if is_certain else None
    return sizes


def test_a_remark_beside_name_and_door_raises_no_question(world: World, tao: Person) -> None:
    assert read_sizes(world, samples.ALONE, tao) == dict.fromkeys(samples.ALONE, 1)


def test_a_count_beside_name_and_door_is_read(world: World, tao: Person) -> None:
    sizes = {f"10-102 陶根发 {words}": size for words, size in samples.COUNTED.items()}
    assert read_sizes(world, list(sizes), tao) == sizes


def test_another_person_or_a_change_of_mind_is_asked_about(world: World, tao: Person) -> None:
    assert read_sizes(world, samples.DOUBTFUL, tao) == dict.fromkeys(samples.DOUBTFUL, None)


@pytest.mark.usefixtures("tao")
def test_a_remark_does_not_become_a_companions_name(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=20)
    preview = Preview(worker, build_paste_url(course), "10一102 陶根发 楼道长 2人")

    assert "“楼道长”已视为备注或昵称。" in preview.form.text_content()

    preview.send()
    assert list_names(course) == ["陶根发", "陶根发的同行人1"]


def read_results(course: Class, client: Client) -> dict[str, list[str]]:
    """Return the lines of the first post under each of its labels; those before the first label are dropped.

    A label ends in a colon. For example, the lines "有名额：", "1. 高明" and "2. 李四" give
    {"有名额": ["1. 高明", "2. 李四"]}. Text behind the colon counts as the label's first line.
    """
    results: dict[str, list[str]] = {}
    current_label = None
    for line in read_posts(course.number, client)[0].splitlines():
        label, colon, value = line.partition("：")
        if colon:
            current_label = label
            results.setdefault(label, [])
        text = value if colon else line
        if text and current_label is not None:
            results[current_label].append(text)
    return results


def test_the_draw_names_lines_as_they_were_written(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=2)
    text = "1. 何阿姨 5幢302 13900000001\n2. 6-202高明坐轮椅\n3. 马兰 9-909 13700000009"
    Preview(worker, build_paste_url(course), text).send()
    (code,) = course.sign_up(world.wang)
    course.draw()

    # Each sign-up's stored name, and how the post names it: by its line's number and the name as written there.
    labels = {
        "何秀英": "1. 何阿姨",  # "Auntie He" with her door and telephone is matched to that resident
        "高明": "2. 高明",  # 坐轮椅 ("uses a wheelchair") is a remark, and no part of his name
        "马兰 9-909": "3. 马兰",  # a guest is stored with the door, to tell namesakes apart
        world.wang.name: f"报名号 {code}",  # she was not on the pasted list, so only her sign-up's code is given
    }
    results = read_results(course, worker)
    assert results["中签名单"] == sorted(labels[sign_up.who] for sign_up in course.list_sign_ups("in"))
    assert results["候补名单（按顺序）"] == [labels[sign_up.who] for sign_up in course.list_sign_ups("waiting")]
    assert len(results["中签名单"]) == 2
    assert len(results["候补名单（按顺序）"]) == 2

    for outsider in (Client(), signed_in("yx-worker", "worker", world.yx)):
        public_text = "".join(read_posts(course.number, outsider))
        assert code in public_text
        assert not [name for name in ("何阿姨", "高明", "马兰") if name in public_text]


def test_the_result_follows_the_latest_numbering(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=9)
    Preview(worker, build_paste_url(course), "1. 马兰\n2. 高明 2人\n3. 李四").send()
    Preview(worker, build_paste_url(course), "1. 高明 2人\n2. 李四 13700000009").send()
    course.close()

    # 马兰 is missing from the second paste. Nobody cancelled her sign-up, so she stays, last and without a number.
    assert read_results(course, worker)["有名额"] == ["1. 高明（2 位）", "2. 李四", "马兰"]


def test_who_left_after_the_draw_gives_way_to_the_next(world: World, worker: Client, time_machine) -> None:
    course = Class(world.gh, seats=1)
    Preview(worker, build_paste_url(course), "1. 马兰\n2. 李四").send()
    (winner,) = course.draw().list_sign_ups("in")
    sign_ups.cancel_sign_up(code=winner.code, **course.build_arguments(days=2, hour=9))  # on the day of the draw
    time_machine.move_to(at_day_hour(2, 10))

    # The session of `worker` has expired by now.
    results = read_results(course, signed_in("gh-colleague", "worker", world.gh))
    assert "中签名单" not in results
    runner_up_line = "2. 李四" if winner.who == "马兰" else "1. 马兰"
    assert results["已轮到递补，请答复社区"] == [runner_up_line]


def test_an_erased_name_leaves_the_line_that_it_shared(world: World, worker: Client) -> None:
    course = Class(world.gh, seats=9)
    Preview(worker, build_paste_url(course), "1. 马兰、李四").send(rest_as_guests="on")
    assert set(course.row.sign_ups.values_list("line_name", flat=True)) == {"马兰、李四"}

    # Both sign-ups store the line's names, so erasing 李四 empties the text of both.
    SignUpData().remove(course.row.sign_ups.filter(person__name="李四"), SYSTEM, timezone.now())
    # The group's list still has the line, but pasting it again must not bring the names back.
    Preview(worker, build_paste_url(course), "1. 马兰、李四").send()
    course.close()
    assert read_results(course, worker)["有名额"] == ["接龙第 1 行（2 位）"]


def paste_report(world: World, client: Client, nickname: str, words: str, **choices: str) -> str:
    """Paste one chat message, record it as a report (`take0`), and return the report's number.

    `choices` pick options of the preview by their text: `person0="何秀英"` makes that resident the message's speaker.
    """
    day = to_local_date(timezone.now() - timedelta(days=1))
    preview = Preview(client, "/desk/say/chat/", f"{nickname}\n{day} 09:12\n{words}", community=world.gh.path)
    chosen_options = {field: preview.find_option(field, name) for field, name in choices.items()}
    preview.send(take0="on", **chosen_options)
    return Voice.objects.latest("pk").thread.number


def test_an_answer_goes_back_to_the_group_but_not_on_the_web(world: World, worker: Client) -> None:
    number = paste_report(world, worker, "5-302 何阿姨 13900000001", "医保什么时候交")
    response = worker.post(f"/desk/voice/{number}/?do=answer", {"do": "answer", "text": "十二月底以前"})
    assert response["Location"] == f"/post/{number}/"

    (reply,) = read_posts(number, worker)
    lines = reply.splitlines()
    assert lines[:2] == ["【桂花新村社区 · 答复】", "回复 @何阿姨"]
    assert lines[2].endswith("09:12 在群里说：“医保什么时候交”")
    assert lines[3] == "社区答复：十二月底以前"

    for outsider in (Client(), signed_in("yx-worker", "worker", world.yx)):
        (public_post,) = read_posts(number, outsider)
        assert "09:12 · 微信群 · 反映问题" in public_post
        assert not [words for words in ("何阿姨", "医保", "十二月底") if words in public_post]


def test_a_referral_names_nobody_from_the_roll(world: World, worker: Client) -> None:
    number = paste_report(world, worker, "开心果 13900000001", "公司欠薪", person0="何秀英")
    intake.refer_voice_elsewhere(number=number, where="区劳动监察大队", by=world.worker, now=timezone.now())
    (reply,) = read_posts(number, worker)

    assert "已转交：区劳动监察大队" in reply
    assert "何秀英" not in reply


def test_a_linked_report_gets_its_matters_progress_until_it_is_withdrawn(world: World, worker: Client) -> None:
    acting = {"by": world.worker, "now": timezone.now()}
    matter_number = record_report(world).voice.thread.number
    matters.open_matter(
        number=matter_number, title="修楼道灯", description="修楼道灯", category="shared", klass="ordinary", **acting
    )
    number = paste_report(world, worker, "老张", "灯又不亮了")
    linking.link_voice_to_matter(voice=number, matter=matter_number, reason="", **acting)

    for reply in (read_posts(number, worker)[0], read_posts(matter_number, worker)[0]):
        assert "回复 @老张" in reply
        assert "“灯又不亮了”\n办理事项：修楼道灯\n当前进度：" in reply

    visitor = Client()
    assert read_posts(matter_number, visitor)[0].count("修楼道灯") == 1, "the matter's title is not repeated"
    assert "办理事项：修楼道灯" in read_posts(number, visitor)[0]

    intake.withdraw_voice(number=number, **acting)
    assert "灯又不亮了" not in "".join(read_posts(number, worker) + read_posts(matter_number, worker))
