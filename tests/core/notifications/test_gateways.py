"""The SMS and WeChat gateways against a stand-in for their providers on this machine.

`create_promised_matter` opens a matter titled 楼道灯 (it is 2 March 2026), for which a unit promises 换灯 by 4 March.
Its speaker is notified of both steps. `at(10)` is 10:00 on that day.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.apps.voice.actions.intake import Speaker
from mulin.core.notifications import actions, backends, wechat_linking
from mulin.core.notifications.gateways import aliyun, wechat
from mulin.core.notifications.models import Channel, Notification, Pace, Wish
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.core.notifications.test_delivery import at, create_promised_matter, run_delivery
from tests.world import World, build_world

# WeChat addresses a person by an openid, which has at least 28 characters. A user's own WeChat ID has at most 20.
OPENID = "o" + "A1_-" * 6 + "xyz"
ACCOUNTS = {
    "MULIN_SMS_ID": "id",
    "MULIN_SMS_SECRET": "secret",
    "MULIN_SMS_TEMPLATE": "template",
    "MULIN_WECHAT_ID": "id",
    "MULIN_WECHAT_SECRET": "secret",
    "MULIN_WECHAT_TEMPLATE": "template",
    "MULIN_SMS_SIGN": "桂花街道",
    "MULIN_SMS_VARIABLES": "no:number， news",
    "MULIN_WECHAT_VARIABLES": "character_string1:number,thing2:title,time3:time",
}


class Provider(HTTPServer):
    """Checks the signature or token and records each message; `answers` override its next replies to a message."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.sent: list[dict[str, Any]] = []
        self.answers: list[object] = []
        self.token = "first"
        self.receipt: dict[str, object] = {"SendStatus": 3}  # delivered

    def take(self, message: dict[str, Any], usual: object) -> object:
        self.sent.append(message)
        return self.answers.pop(0) if self.answers else usual

    def sms(self, query: dict[str, str], headers: Any) -> object:
        signed_headers = re.search(r"SignedHeaders=([^,]*)", headers["Authorization"])[1]
        signed_values = {name: headers[name] for name in signed_headers.split(";")}
        if headers["Authorization"] != aliyun.build_authorization_header("id", "secret", query, signed_values):
            return {"Code": "SignatureDoesNotMatch"}

        if headers["x-acs-action"] == "SendSms":
            return self.take(query, {"Code": "OK"})

        # Anything else asks what became of the messages.
        rows = [{"OutId": message["OutId"], **self.receipt} for message in self.sent]
        return {"Code": "OK", "SmsSendDetailDTOs": {"SmsSendDetailDTO": rows}}

    def wechat(self, path: str, query: dict[str, str], body: dict[str, Any]) -> object:
        if path == "/cgi-bin/stable_token" and body["secret"] == "secret":
            return {"access_token": self.token, "expires_in": 7200}
        if path == "/sns/oauth2/access_token":
            return {"openid": OPENID} if query["code"] == "good" else {"errcode": 40029}
        if path == "/cgi-bin/message/template/send" and query["access_token"] == self.token:
            return self.take(body, {"errcode": 0, "msgid": 7001 + len(self.sent)})
        return {"errcode": 40001}


class Handler(BaseHTTPRequestHandler):
    server: Provider

    def do_POST(self) -> None:
        path, _mark, query_string = self.path.partition("?")
        query = dict(parse_qsl(query_string))
        length = int(self.headers.get("Content-Length", 0))
        body = json.loads(self.rfile.read(length) or "{}")
        is_sms = path == "/"
        answer = self.server.sms(query, self.headers) if is_sms else self.server.wechat(path, query, body)

        if answer is not None:  # None: the connection breaks
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

    def do_GET(self) -> None:
        self.do_POST()


@pytest.fixture(autouse=True)
def provider(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[Provider]:
    settings.MULIN_SMS = "aliyun"
    settings.MULIN_WECHAT = "official"
    settings.MULIN_GATEWAYS = dict(ACCOUNTS)
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    cache.clear()
    with Provider() as server:
        for module in (aliyun, wechat):
            monkeypatch.setattr(module, "API", f"http://127.0.0.1:{server.server_port}")
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def world(db: None) -> World:
    town = build_world()
    town.wang.phone = "13900000000"
    town.wang.save()
    return town


def deliver_matter_news(world: World, way: str, hour: int = 10) -> str:
    """Set Wang's preferred channel, create a matter of hers, and send all that is pending. Return its number."""
    actions.set_notification_preference(
        person=world.wang, way=way, address=OPENID, pace=Pace.ONCE, by=world.worker, now=at(9)
    )
    number = create_promised_matter(world, Speaker(person=world.wang), now=at(hour))
    run_delivery(at(hour))
    return number


def read_delivery_states() -> set[tuple[str, str]]:
    """Return each notification's channel and outcome. The outcome is "" while it is still pending."""
    lapsed_acceptance = {"kind": "voice.taken_in", "outcome": "lapsed"}  # which never becomes a call
    return set(Notification.objects.exclude(**lapsed_acceptance).values_list("way", "outcome"))


def test_signature_of_the_providers_worked_example() -> None:
    query = {"RegionId": "cn-shanghai", "ImageId": "win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd"}
    headers = {
        "host": "ecs.cn-shanghai.aliyuncs.com",
        "x-acs-action": "RunInstances",
        "x-acs-content-sha256": aliyun.EMPTY_BODY,
        "x-acs-date": "2023-10-26T10:22:32Z",
        "x-acs-signature-nonce": "3156853299f313e23d1673dc12e1703d",
        "x-acs-version": "2014-05-26",
    }
    authorization = aliyun.build_authorization_header("YourAccessKeyId", "YourAccessKeySecret", query, headers)

    assert authorization.endswith("=06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0")


def test_sms_fills_the_template(world: World, provider: Provider) -> None:
    number = deliver_matter_news(world, Channel.SMS)
    (message,) = provider.sent

    assert message["PhoneNumbers"] == world.wang.phone
    assert message["SignName"] == "桂花街道"
    assert message["TemplateCode"] == "template"
    assert json.loads(message["TemplateParam"]) == {"no": number, "news": "楼道灯：社区已受理。承诺3月4日前办好。换灯"}
    assert read_delivery_states() == {(Channel.SMS, "sent")}


def test_each_matter_gets_a_message_of_its_own(world: World, provider: Provider) -> None:
    # The first matter's news waits until the delivery for the second sends both.
    first_number = create_promised_matter(world, Speaker(person=world.wang), now=at(8))
    second_number = deliver_matter_news(world, Channel.SMS)

    assert [json.loads(message["TemplateParam"])["no"] for message in provider.sent] == [first_number, second_number]


def test_free_text_goes_in_as_many_messages_as_it_needs(provider: Provider) -> None:
    backends.find_channel_backend(Channel.SMS).send(to="+86 139-0000-0000", text="长" * 99, key="k")

    parameters = [json.loads(message["TemplateParam"]) for message in provider.sent]
    # A template's variable holds at most 35 characters, and 99 = 35 + 35 + 29. Free text has no matter's number, and
    # the provider refuses an empty variable, so "no" is filled with "-".
    assert parameters == [{"no": "-", "news": "长" * length} for length in (35, 35, 29)]


@pytest.mark.parametrize("answer", [None, "Bad Gateway"])
def test_sms_whose_answer_was_lost_is_sent_once(world: World, provider: Provider, answer: object) -> None:
    provider.answers = [answer]
    deliver_matter_news(world, Channel.SMS)

    assert read_delivery_states() == {(Channel.SMS, "")}

    run_delivery(at(10, 2))
    assert len(provider.sent) == 1
    assert read_delivery_states() == {(Channel.SMS, "sent")}


def test_refusal_is_logged_without_the_number(world: World, settings: Any, caplog: pytest.LogCaptureFixture) -> None:
    settings.MULIN_GATEWAYS["MULIN_SMS_SECRET"] = "mistyped"
    deliver_matter_news(world, Channel.SMS)

    assert read_delivery_states() == {(Channel.CALL, "")}
    assert "SignatureDoesNotMatch" in caplog.text
    assert world.wang.phone not in caplog.text


def test_a_landline_is_called_instead(world: World, provider: Provider) -> None:
    Wish.objects.create(person=world.wang, way=Channel.SMS, set_at=at(9))
    create_promised_matter(world, Speaker(person=world.wang), now=at(10))
    Person.objects.filter(pk=world.wang.pk).update(phone="051200000000")
    run_delivery(at(10))

    assert provider.sent == []
    assert read_delivery_states() == {(Channel.CALL, "")}


def test_wechat_fills_the_template_and_renews_its_token(world: World, provider: Provider) -> None:
    deliver_matter_news(world, Channel.WECHAT)
    provider.token = "second"
    number = deliver_matter_news(world, Channel.WECHAT, hour=11)
    _first_message, second_message = provider.sent

    assert second_message["touser"] == OPENID
    assert second_message["data"] == {
        "character_string1": {"value": number},
        "thing2": {"value": "楼道灯"},
        "time3": {"value": "2026-03-02 11:00"},
    }


def test_person_who_does_not_follow_the_account_is_called(world: World, provider: Provider) -> None:
    provider.answers = [{"errcode": 43004}]
    deliver_matter_news(world, Channel.WECHAT)
    assert read_delivery_states() == {(Channel.CALL, "")}


def get_wechat_link(world: World) -> str:
    client = signed_in("gh-worker", "worker", world.gh)
    return client.get(reverse("notifications:hers", args=[world.wang.uuid])).context["link"]


def test_linking_works_once(world: World, client: Client) -> None:
    link = get_wechat_link(world)

    authorization_url = client.get(link)["Location"]
    authorization_query = dict(parse_qsl(urlsplit(authorization_url).query))
    assert authorization_query["redirect_uri"] == link

    # WeChat sends her back with a code; the stand-in accepts only "good".
    assert world.wang.name not in client.get(f"{link}&code=good").text
    stale_response = client.post(f"{link}&code=stale")
    assert stale_response.status_code == 422
    assert not Wish.objects.exists()

    first_response = client.post(f"{link}&code=good")
    second_response = client.post(f"{link}&code=good")
    assert "绑定成功" in first_response.text
    assert "已使用" in second_response.text

    # Saving the preference again without an address keeps the openid that she linked.
    preference = actions.set_notification_preference(
        person=world.wang, way=Channel.WECHAT, address="", pace=Pace.DAY, by=world.worker, now=at(9)
    )
    assert preference.address == OPENID


def test_an_old_or_altered_link_links_nobody(world: World, client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    link = get_wechat_link(world)
    client.post(f"{link}x&code=good")
    monkeypatch.setattr(wechat_linking, "LINK_LIFETIME", timedelta(seconds=-1))
    client.post(f"{link}&code=good")

    assert not Wish.objects.exists()


def test_a_wechat_id_is_not_taken_for_an_openid(world: World) -> None:
    with pytest.raises(Refusal, match="绑定"):
        actions.set_notification_preference(
            person=world.wang, way=Channel.WECHAT, address="wang1950", pace=Pace.ONCE, by=world.worker, now=at(9)
        )


@pytest.mark.parametrize(("name", "value"), [("MULIN_SMS_SIGN", ""), ("MULIN_SMS_VARIABLES", "no:nummer")])
def test_a_wrong_setting_is_named_and_the_way_is_not_offered(settings: Any, name: str, value: str) -> None:
    settings.MULIN_GATEWAYS[name] = value

    _chinese, english = backends.find_gateway_setting_error(Channel.SMS)
    assert name in english
    assert Channel.SMS not in dict(backends.list_available_channels())
