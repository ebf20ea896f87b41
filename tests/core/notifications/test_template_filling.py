"""Nothing is cut: a message fits a template whole, or a worker passes it on.

The SMS and WeChat providers send only templates with short variables. An SMS variable holds at most 35 characters, and
no web address or mobile number; a WeChat "thing" holds at most 20 characters. `provider` is a local fake of both.

`at(10)` is 10:00 on 2 March 2026. `list_call_rows` returns the worker's call list, with one row for each recipient.
A row's `texts` are the notifications still to be passed on, and its `words` are their texts joined together.

`Course(world, day)` announces the course 剪纸, with one lesson from 15:00 to 16:00 on that day of March, and signs up
`world.wang`. Its `move` gives the reason 有事, and its `cancel` the reason 停电.
"""

from __future__ import annotations

import json
import re
from datetime import timedelta
from typing import Any

import pytest
from django.test import Client

from mulin.apps.mediation import actions as mediation
from mulin.apps.voice.actions import unit_actions
from mulin.core.notifications import actions, backends, delivery_records, kinds, links, private_notices
from mulin.core.notifications.gateways.aliyun import AliyunSms
from mulin.core.notifications.gateways.wechat import OfficialAccount
from mulin.core.notifications.message import VARIABLES
from mulin.core.notifications.models import Channel, Notification, Pace
from mulin.core.notifications.template_fields import TemplateKind
from mulin.core.records.models import Entry
from mulin.operations import gateway_check
from mulin.operations.upkeep import alerts
from mulin.project import cli
from tests.child_processes import ROOT
from tests.core.notifications.test_date_changes import Course, list_call_rows
from tests.core.notifications.test_delivery import at, run_delivery
from tests.core.notifications.test_gateways import OPENID, Provider, deliver_matter_news, provider, world  # noqa: F401 - fixtures
from tests.world import World

# ruff: noqa: F811
LIFT = "换线，那天上午停电两小时，请不要坐电梯，有急事请打物业的电话"


def choose_channel(world: World, way: str) -> None:
    actions.set_notification_preference(
        person=world.wang, way=way, address=OPENID, pace=Pace.ONCE, by=world.worker, now=at(9)
    )


def read_template_values(message: dict[str, Any]) -> dict[str, str]:
    if "TemplateParam" in message:
        return json.loads(message["TemplateParam"])
    return {name: field["value"] for name, field in message["data"].items()}


def send_personal_note(world: World, text: str) -> None:
    private_notices.queue_personal_notes([private_notices.PersonalNote(world.wang, "JY-1", text)], now=at(10))
    run_delivery(at(10))


def test_overlong_message_links_to_a_page_and_stays_on_the_call_list_until_read(
    world: World, provider: Provider, settings: Any, client: Client
) -> None:
    # Each pair is the provider's name for a variable and then Mulin's name for the value that fills it.
    settings.MULIN_GATEWAYS["MULIN_WECHAT_VARIABLES"] = "character_string1:number,thing2:news,time3:time"
    # The matter is called 楼道灯, and `world.unit` works for 桂花新村物业.
    number = deliver_matter_news(world, Channel.WECHAT)
    unit_actions.report_matter_progress(number=number, text=LIFT, by=world.unit, now=at(11))
    run_delivery(at(11))

    assert read_template_values(provider.sent[-1])["thing2"] == "楼道灯：有新进展，另有说明"
    assert [line.words for line in list_call_rows(world, at(11))] == [
        f"您反映的“楼道灯”，桂花新村物业反馈了进展：{LIFT}。"
    ]

    # The linked page shows the whole text. Opening it does not count as reading, so the row stays on the call list.
    path = provider.sent[-1]["url"].removeprefix("http://127.0.0.1:8000")
    page = client.get(path)
    assert LIFT in page.text
    assert len(list_call_rows(world, at(11))) == 1

    # The next report fits the template and is sent. It joins the call list all the same: if the worker passed on only
    # the older report, the outdated news would be the last that the resident hears.
    unit_actions.report_matter_progress(number=number, text="改到下午", by=world.unit, now=at(12))
    run_delivery(at(12))
    assert [len(line.texts) for line in list_call_rows(world, at(12))] == [2]

    # "said" holds the ids of the messages that the page showed. Posting it marks just those as read.
    response = client.post(path, {"said": page.context["said"]})
    assert response.status_code == 302
    assert [line.words for line in list_call_rows(world, at(12))] == [
        "您反映的“楼道灯”，桂花新村物业反馈了进展：改到下午。"
    ]


def test_a_link_opens_nothing_when_altered_old_or_somebody_elses(
    world: World, client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    send_personal_note(world, "书到了")
    private_notices.queue_personal_notes([private_notices.PersonalNote(world.wang, "JY-2", "别的事")], now=at(10))
    path = links.build_message_path(Notification.objects.get(about="JY-1"))

    assert "书到了" in client.get(path).text
    assert "别的事" not in client.get(path).text
    assert "书到了" not in client.get(f"{path}x").text

    Notification.objects.update(person=world.li)
    assert "书到了" not in client.get(path).text

    Notification.objects.update(person=world.wang)
    monkeypatch.setattr(links, "LINK_LIFETIME", timedelta(seconds=-1))
    assert "已过期" in client.get(path).text


def test_a_template_of_its_own_gets_typed_fields(world: World, provider: Provider, settings: Any) -> None:
    settings.MULIN_GATEWAYS |= {
        "MULIN_WECHAT_TEMPLATE_MOVED": "moved",
        "MULIN_WECHAT_VARIABLES_MOVED": "thing1:title,time2:was,time3:when,thing4:place,thing5:note,phrase6:event",
    }
    choose_channel(world, Channel.WECHAT)
    lesson_day = 10
    course = Course(world, lesson_day)
    course.move(starts=9, ends=10, spot="西门")
    run_delivery(course.now)
    (message,) = provider.sent

    assert message["template_id"] == "moved"
    assert list_call_rows(world, course.now) == []
    assert read_template_values(message) == {
        "thing1": "剪纸",
        "time2": "2026-03-10 15:00",
        "time3": "2026-03-10 09:00~10:00",
        "thing4": "西门",
        "thing5": "有事",
        "phrase6": "时间变更",
    }


def test_the_general_template_names_the_course(world: World, provider: Provider) -> None:
    choose_channel(world, Channel.SMS)
    lesson_day = 10
    course = Course(world, lesson_day)
    course.cancel(1)  # the first lesson
    run_delivery(course.now)

    assert read_template_values(provider.sent[0])["news"] == "剪纸：3月10日15:00已取消。停电"
    assert list_call_rows(world, course.now) == []


@pytest.mark.parametrize(
    "text", ["请看 https://a.example/x", "请看qinghe.gov.cn", "请看10.0.0.1", "请打13800000001", "长" * 36]
)
def test_what_an_sms_variable_may_not_hold_goes_to_a_worker(world: World, provider: Provider, text: str) -> None:
    choose_channel(world, Channel.SMS)
    send_personal_note(world, text)

    assert read_template_values(provider.sent[0]) == {"no": "JY-1", "news": "有新消息，社区会联系您"}
    assert [line.words for line in list_call_rows(world, at(10))] == [text]


@pytest.mark.parametrize(
    ("name", "longest", "wrong"),
    [
        ("thing2", "长" * 20, "长" * 21),
        ("character_string1", "A-" * 16, "编号"),
        ("phrase3", "改时间了啊", "3点"),
        ("short_thing4", "12345", "123456"),
        ("time5", "2026-03-10 09:00~10:00", "-"),
        ("phone_number6", "0512-00000000", "无"),
    ],
)
def test_wechat_fields_accept_only_values_of_their_type(name: str, longest: str, wrong: str) -> None:
    assert OfficialAccount.accepts(name, "news", longest) is True
    assert OfficialAccount.accepts(name, "news", wrong) is False


@pytest.mark.parametrize("back_end", ["aliyun", "console"])
def test_nothing_of_a_mediation_goes_by_sms(
    world: World, provider: Provider, settings: Any, capfd: pytest.CaptureFixture[str], back_end: str
) -> None:
    settings.MULIN_SMS = back_end
    choose_channel(world, Channel.SMS)
    parties = {"first": world.wang, "second": "老周", "mediator": "吴调解"}
    case = mediation.open_mediation_case(place=world.gh, text="漏水", by=world.clerk, now=at(10), **parties)
    run_delivery(at(10))
    sent_text = str([read_template_values(message) for message in provider.sent]) + capfd.readouterr().err

    assert "社区会联系您" in sent_text
    assert not [word for word in ("调解", "纠纷", case.thread.number) if word in sent_text]
    assert "调解" in list_call_rows(world, at(10))[0].words


@kinds._kinds.override(clear=True)
def test_on_told_hook_runs_once_and_only_after_the_message_is_told(world: World) -> None:
    padding = "长" * 40  # too long for an SMS, so a worker has to call
    hook_calls = []
    kind = kinds.NotificationKind(
        "test.offer",
        reword=lambda rows, now: {row.pk: kinds.MessageWording(f"{padding}{now:%H}点") for row in rows},
        on_told=lambda row, now: hook_calls.append((row.text.removeprefix(padding), now)),
    )
    kinds.register(kind)
    choose_channel(world, Channel.SMS)
    private_notices.queue_personal_notes(
        [private_notices.PersonalNote(world.wang, "BM-1", "轮到您了", kind=kind.name)], now=at(10)
    )
    run_delivery(at(10))

    assert hook_calls == []
    assert find_first_delivery_time("BM-1", world.wang) is None

    (line,) = list_call_rows(world, at(14))
    actions.record_contact_attempt(numbers=[line.number], reached=True, by=world.worker, now=at(15))
    private_notices.mark_notifications_told_in_person(["BM-1"], by=world.worker, now=at(16))
    assert hook_calls == [("15点", at(15))]
    assert find_first_delivery_time("BM-1", world.wang) == at(15)


@pytest.mark.django_db
@pytest.mark.parametrize(("variables", "text_variable"), [("count,number,news", "news"), ("title,time", "title")])
def test_the_alarm_goes_out_whole_and_without_an_address(
    provider: Provider, settings: Any, monkeypatch: pytest.MonkeyPatch, variables: str, text_variable: str
) -> None:
    settings.ALLOWED_HOSTS = ["mulin.example.cn"]
    settings.MULIN_GATEWAYS["MULIN_SMS_VARIABLES"] = variables
    monkeypatch.setenv("MULIN_ALERT_TO", "13800000001")
    trouble = "后台停了：十分钟以上没有动静。时限、校验码和每夜的备份都靠它。连不上 db.example.cn，请看。"
    monkeypatch.setattr(alerts, "list_grave_problems", lambda _now: [trouble])
    sender = alerts.AlertSender()
    # The sender takes each call for one minute, and looks for problems only on the last call of each interval.
    for _minute in range(alerts.CHECK_INTERVAL_MINUTES):
        sender.send_due_alerts(at(12))

    # The alarm is longer than the 35 characters of a variable. Its first two sentences fit into one message, and the
    # third goes into another. The host name may not be sent, so it is replaced with （略）, "omitted".
    assert [read_template_values(message)[text_variable] for message in provider.sent] == [
        "后台停了：十分钟以上没有动静。时限、校验码和每夜的备份都靠它",
        "连不上 （略），请看",
    ]


def test_a_test_message_leaves_no_trace(
    world: World, provider: Provider, settings: Any, capsys: pytest.CaptureFixture[str]
) -> None:
    """The command exits with 0 if the provider accepts the message, 1 if not, and 2 if the channel is not set up."""
    entry_count = Entry.objects.count()

    exit_code = cli.main(["send-test", "13800000001"])
    assert exit_code == 0
    assert read_template_values(provider.sent[0])["news"] == "测试消息，请忽略"

    provider.answers = [{"errcode": 43004}]
    exit_code = cli.main(["send-test", OPENID, "--form", "moved"])
    assert exit_code == 1
    assert "43004" in capsys.readouterr().err

    settings.MULIN_EMAIL = "smtp"
    exit_code = cli.main(["send-test", "li@example.org"])
    assert exit_code == 2
    assert "MULIN_EMAIL_HOST" in capsys.readouterr().err

    assert Entry.objects.count() == entry_count
    assert Notification.objects.count() == 0
    assert set(gateway_check.FORMS) == set(TemplateKind)
    assert set(gateway_check.CHANNELS) == set(backends.GATEWAY_SETTINGS)


def test_the_suggested_sms_templates_keep_the_providers_rules_and_carry_their_form(settings: Any) -> None:
    manual = (ROOT / "docs/gateways.md").read_text(encoding="utf-8")
    # The table rows "| `form` | … | `a text with ${variables}` |".
    suggested_templates = dict(re.findall(r"^\| `([a-z]+)` \|[^|]*\| `([^`]*\$\{[^`]*)` \|", manual, re.MULTILINE))

    assert set(suggested_templates) == set(TemplateKind)

    for form, text in suggested_templates.items():
        names = re.findall(r"\$\{(\w+)\}", text)
        assert set(names) <= set(VARIABLES)
        assert len(names) == len(set(names))

        _before, *between_variables, _after = re.split(r"\$\{\w+\}", text)
        assert all(re.search(r"\w", between) for between in between_variables), "adjacent variables"

        suffix = "" if form == TemplateKind.NEWS else f"_{form.upper()}"
        settings.MULIN_GATEWAYS |= {
            f"MULIN_SMS_TEMPLATE{suffix}": form,
            f"MULIN_SMS_VARIABLES{suffix}": ",".join(names),
        }

    for form in TemplateKind:
        test_message = gateway_check.build_test_message("13800000001", form, at(10))
        fitted_message = AliyunSms(Channel.SMS).fit(test_message)
        assert (fitted_message.form, fitted_message.whole) == (form, True)


def find_first_delivery_time(about, person):
    rows = delivery_records.list_delivered_notifications([about]).filter(person=person)
    return rows.values_list("done_at", flat=True).first()
