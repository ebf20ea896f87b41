"""The server address takes only what WeChat signed, and does not exist without its settings.

An autouse fixture sets up the official account for every test: `MULIN_WECHAT` is "official", with all credentials.
"""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.core.notifications import backends
from mulin.core.notifications.wechat_messages import WeChatEnvelope
from tests.apps.voice.wechat.fake_wechat import KEY, TOKEN, Phone, compute_signature, encrypt

EXAMPLE = (
    "+qdx1OKCy+5JPCBFWw70tm0fJGb2Jmeia4FCB7kao+/Q5c/ohsOzQHi8khUOb05JCpj0JB4RvQMkUyus8TPxLKJGQqcvZqzDpVzazhZv6JsXUnnR8X"
    "GT740XgXZUXQ7vJVnAG+tE8NUd4yFyjPy7GgiaviNrlCTj+l5kdfMuFUPpRSrfMZuMcp3Fn2Pede2IuQrKEYwKSqFIZoNqJ4M8EajAsjLY2km32IIj"
    "df8YL/P50F7mStwntrA2cPDrM1kb6mOcfBgRtWygb3VIYnSeOBrebufAlr7F9mFUPAJGj04="
)


@pytest.fixture(params=["plain", "safe"])
def phone(request, settings, world):
    if request.param == "safe":
        settings.MULIN_GATEWAYS["MULIN_WECHAT_AES_KEY"] = KEY
    return Phone(safe=request.param == "safe")


def test_wechats_published_examples():
    envelope = WeChatEnvelope("wxba5fad812f8e6fb9", "AAAAA", "A" * 43)

    plain_query = {
        "signature": "f464b24fc39322e44b38aa78f5edd27bd1441696",
        "timestamp": "1714036504",
        "nonce": "1514711492",
    }
    envelope.verify_signature(plain_query, datetime.fromtimestamp(1714036504, UTC))

    encrypted_query = {
        "msg_signature": "046e02f8204d34f8ba5fa3b1db94908f3df2e9b3",
        "timestamp": "1714112445",
        "nonce": "415670741",
    }
    envelope.verify_signature(encrypted_query, datetime.fromtimestamp(1714112445, UTC), EXAMPLE)

    assert envelope.decrypt(EXAMPLE).endswith(b'"Event":"debug_demo","debug_str":"hello world"}')


def test_the_address_is_verified_by_an_echo(phone):
    query = {"timestamp": str(int(timezone.now().timestamp())), "nonce": "7", "echostr": "4375120948345356249"}
    signature = compute_signature(TOKEN, query["timestamp"], query["nonce"])
    response = Client().get("/wechat/", {**query, "signature": signature})

    assert (response.content, response["Content-Type"]) == (b"4375120948345356249", "text/plain; charset=utf-8")

    for invalid_query in ({**query, "signature": "签"}, {**query, "timestamp": "²"}, query, {}):
        response = Client().get("/wechat/", invalid_query)
        assert (response.status_code, response.content) == (403, b"")


def test_only_a_fresh_signature_with_our_token_counts(phone):
    body = phone.compose("text", Content="路灯坏了")

    # `age` is how many seconds ago the message was signed. A signature holds for 300 seconds, in either direction.
    for flaw in ({"token": "other"}, {"age": 310}, {"age": -310}):
        response = phone.post(body, **flaw)
        assert response.status_code == 403, flaw
    assert not Voice.objects.exists()

    response = phone.post(body, age=290)
    assert response.status_code == 200

    # Sent again, the message makes no second report. `deliver` returns the reply, which has the report's number.
    reply = phone.deliver(body)
    assert "BG-" in reply  # the number begins with the sub-district's code
    assert Voice.objects.get().words.text == "路灯坏了"


def test_safe_mode_refuses_plain_messages_and_those_of_another_account(world, settings):
    settings.MULIN_GATEWAYS["MULIN_WECHAT_AES_KEY"] = KEY
    body = Phone().compose("text", Content="路灯坏了")

    plain_response = Phone().post(body)
    assert plain_response.status_code == 403

    other_account_response = Phone(safe=True).post(body, app="wxother")
    assert other_account_response.status_code == 403

    # A plain post signs only the token, the timestamp and the nonce. In safe mode a second signature must cover the
    # encrypted body, so a correctly encrypted message without that signature is refused.
    encrypted_body = f"<xml><Encrypt>{encrypt(body)}</Encrypt></xml>".encode()
    unsigned_body_response = Phone().post(encrypted_body)
    assert unsigned_body_response.status_code == 403

    settings.MULIN_GATEWAYS["MULIN_WECHAT_AES_KEY"] = "B" * 43
    other_key_response = Phone(safe=True).post(body)
    assert other_key_response.status_code in {400, 403}
    assert not Voice.objects.exists()


def test_a_body_that_is_no_message_is_refused(phone, tmp_path):
    (tmp_path / "note").write_text("private")
    body = phone.compose("text", Content="x")
    entity = body.replace(b"<![CDATA[x]]>", b"&a;")

    for invalid_body in (
        b"",
        b"{}",
        body[:-3],
        b"<xml/>",
        body.replace(b"MsgId", b"Other"),
        b'<!DOCTYPE xml [<!ENTITY a "aaaa">]>' + entity,
        f'<!DOCTYPE xml [<!ENTITY a SYSTEM "{(tmp_path / "note").as_uri()}">]>'.encode() + entity,
    ):
        response = phone.post(invalid_body)
        assert response.status_code == 400, invalid_body

    oversized_response = phone.post(phone.compose("text", Content="x" * 256 * 1024))
    assert oversized_response.status_code == 413
    assert not Voice.objects.exists()


# No gateway, one that only writes outgoing messages to files, and the real one without its token.
@pytest.mark.parametrize("gateway", ["", "file", "official"])
def test_without_settings_nothing_is_there(world, settings, gateway):
    for page in ("/in/", "/slip/"):
        assert "用微信登录" in Client().get(page).text

    settings.MULIN_WECHAT = gateway
    if gateway == "official":
        del settings.MULIN_GATEWAYS["MULIN_WECHAT_TOKEN"]

    for page in ("/wechat/", "/in/wechat/", "/me/wechat/"):
        assert Client().get(page).status_code == 404
    for page in ("/in/", "/slip/"):
        assert "微信" not in Client().get(page).text

    phone = Phone()
    response = phone.post(phone.compose("text", Content="路灯坏了"))
    assert response.status_code == 404


def test_a_wrong_key_is_named(settings):
    settings.MULIN_GATEWAYS["MULIN_WECHAT_AES_KEY"] = "short"

    _chinese, english = backends.find_gateway_setting_error("wechat")

    assert english == "MULIN_WECHAT_AES_KEY must be 43 letters and digits."
