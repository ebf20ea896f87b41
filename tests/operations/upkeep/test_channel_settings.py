"""Gateways and robots are set, tested, changed and removed on a page, against stand-ins on loopback."""

from __future__ import annotations

import base64
import json

import pytest
from django.db import OperationalError

from mulin.apps.voice.actions.unit_contacts import encrypt_former_unit_robots
from mulin.apps.voice.models import UnitContact
from mulin.apps.voice.queries.dispatches import get_unit_reach
from mulin.core.notifications import channel_settings
from mulin.core.notifications.gateways import group_robot
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.models import SavedChannel
from mulin.core.notifications.sending import get_unit_robot, send_message
from mulin.core.practices import state
from mulin.core.records.models import Entry
from mulin.operations.upkeep.channel_forms import AlertsForm, MailForm, RobotForm, SmsForm, WeChatForm
from tests.browsing import Page
from tests.core.notifications.test_email import server  # noqa: F401 - a fixture
from tests.core.notifications.test_gateways import OPENID, provider  # noqa: F401 - a fixture
from tests.operations.upkeep.test_channels import TASK, check_for_alerts, operator, world  # noqa: F401 - fixtures
from tests.operations.upkeep.test_group_robot import NIGHT, group  # noqa: F401 - a fixture

# ruff: noqa: F811

PAGE = "/desk/upkeep/channels/"
SMS = {
    "sms_id": "id",
    "sms_secret": "mistyped-key",
    "sms_sign": "【桂花街道】",
    "sms_template": "SMS_1",
    "sms_variables": "关于${title}，社区通知您：${news}。",
}
WECHAT = {"wechat_id": "id", "wechat_secret": "secret"}
MAIL = {"email_host": "smtp.example.cn", "email_security": "ssl", "email_from": "a@example.cn"}


@pytest.fixture
def webhook(group, settings, monkeypatch):
    """The stand-in's address, which the page takes for a provider's; the settings name no channel."""
    url = settings.MULIN_GATEWAYS.pop("MULIN_ROBOT_URL")
    settings.MULIN_SMS = settings.MULIN_WECHAT = ""
    monkeypatch.setattr(group_robot, "_PROVIDER_PREFIXES", (url,))
    return f"{url}made-up"


@pytest.mark.parametrize(
    ("channel", "typed"),
    [
        ("sms", SMS | {"sms_sign": "", "sms_secret": "typed-secret"}),
        ("email", MAIL | {"email_port": "80", "email_password": "typed-secret"}),
        ("wechat", WECHAT | {"wechat_token": "typed-secret", "wechat_aes_key": "typed-secret"}),
    ],
)
def test_a_refused_form_asks_for_its_secrets_again(webhook, operator, channel, typed):
    form = Page(operator, f"{PAGE}{channel}/?do=set")

    refusal = form.send(**typed)

    assert not SavedChannel.objects.exists()
    assert "typed-secret" not in refusal.response.text
    assert "也不再显示，请重新填写" in refusal.text
    assert "也不再显示" not in form.text


def test_sms_is_set_refused_mended_and_removed(provider, webhook, operator, caplog):
    assert TASK not in operator.get("/desk/tasks/").text

    test_page = Page(operator, PAGE).follow("设置 短信").submit(**SMS)
    refusal = test_page.send(to="13800000001")
    assert "测试消息未发出：账号、密钥或权限有误（错误码 SignatureDoesNotMatch）。请向服务商核对" in refusal.text
    assert TASK in operator.get("/desk/tasks/").text

    form = refusal.follow("修改设置")
    stored_bytes = base64.b64decode(SavedChannel.objects.get().ciphertext)
    assert "mistyped" not in f"{form.response.text} {stored_bytes} {list(Entry.objects.values())} {caplog.text}"

    form.submit(sms_secret="secret")
    test_page = form.submit(sms_template_alarm="SMS_2", sms_variables_alarm="what : news")  # the secret stays
    overview = test_page.submit(to="13800000001", form="alarm")
    assert "服务商已接收" in overview.response.text
    (sms,) = provider.sent
    assert (sms["SignName"], sms["TemplateCode"]) == ("桂花街道", "SMS_2")
    assert json.loads(sms["TemplateParam"]) == {"what": "测试消息，请忽略"}

    assert "短信 未开通" in overview.follow("停用 短信").submit().text
    assert not SavedChannel.objects.exists()
    verbs = Entry.objects.filter(thread__kind="channels").order_by("seq").values_list("verb", flat=True)
    assert list(verbs) == ["channels.set", "channels.set", "channels.set", "channels.removed"]


def test_the_page_overrides_the_settings_file_until_that_is_chosen_again(operator):
    overview = Page(operator, PAGE)
    assert "来自设置文件" in overview.text
    assert "MULIN_" not in overview.response.text
    assert "本次未发送消息" in Page(operator, f"{PAGE}wechat/").submit().response.text

    # The token that the right secret has just fetched must not hide a wrong one.
    test_page = Page(operator, f"{PAGE}wechat/?do=set").submit(wechat_secret="wrong")
    assert "错误码 40001" in test_page.send(to=OPENID).text

    overview = Page(operator, f"{PAGE}wechat/?do=remove").submit()
    assert channel_settings.get_gateway_setting("MULIN_WECHAT") == ""

    overview.follow("改用设置文件").submit()
    assert "服务商已接收" in test_page.submit(to=OPENID).response.text


def test_the_internal_mail_server_of_the_settings_file_stays_usable_from_the_page(server, operator):
    test_page = Page(operator, f"{PAGE}email/?do=set").submit(email_from="new@example.org")
    test_page.submit(to="a@example.org")

    assert [mail["From"] for mail in server.mails] == ["new@example.org"]


@pytest.mark.both_databases
def test_a_saved_robot_outlasts_a_new_key_and_a_failed_database(group, webhook, operator, settings, monkeypatch):
    Page(operator, f"{PAGE}robot/?do=set").submit(robot_url=webhook)

    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "a new key"
    channel_settings.reencrypt_saved_channels()
    settings.SECRET_KEY_FALLBACKS = []
    state.broadcast_feature_switch_change()
    assert group_robot.find_group_robot().url == webhook

    def fail(*_args, **_kwargs):
        raise OperationalError

    state.broadcast_feature_switch_change()
    with monkeypatch.context() as outage:
        outage.setattr("django.db.backends.utils.CursorWrapper.execute", fail)
        outage.setattr("mulin.operations.upkeep.alerts.connections.close_all", lambda: None)
        check_for_alerts()
    assert group.texts == ["【睦邻】无法连接数据库。"]


def test_settings_under_a_lost_key_are_an_alarm(webhook, operator, settings):
    own_key = settings.SECRET_KEY
    settings.SECRET_KEY = "lost"
    ciphertext = channel_settings.encrypt_channel_settings({"MULIN_ROBOT_URL": webhook})
    settings.SECRET_KEY = own_key
    SavedChannel.objects.create(channel="robot", ciphertext=ciphertext)
    state.broadcast_feature_switch_change()

    assert "群机器人无法发送" in operator.get("/desk/upkeep/").text
    assert "原设置无法读取" in operator.get(PAGE).text


def test_a_units_robot_of_an_older_release_is_encrypted_tested_and_removed(group, webhook, world, operator):
    UnitContact.objects.create(unit=world.property, robot_url=webhook, robot_secret="SECabc")
    encrypt_former_unit_robots()
    assert UnitContact.objects.values_list("robot_url", "robot_secret").get() == ("", "")

    overview = Page(operator, PAGE).follow("测试").submit()
    assert group.texts == ["【睦邻】这是睦邻的测试消息，请忽略。"]
    assert "sign" in group.query

    overview.follow("停用").submit()
    assert get_unit_reach(world.property).robot_url == ""


def test_the_demo_saves_no_account_and_posts_to_no_unit(group, webhook, world, operator, settings):
    Page(operator, f"{PAGE}robot/?do=set&unit={world.property.uuid}").submit(robot_url=webhook)
    settings.MULIN_MODE = "demo"

    assert Page(operator, f"{PAGE}robot/?do=set").send(robot_url=webhook).status == 422
    robot = get_unit_robot(world.property.uuid)
    result = send_message("robot", build_text_message("", "新派单", "k", NIGHT), now=NIGHT, robot=robot)
    assert (result.failure, group.request_count, SavedChannel.objects.count()) == ("demo", 0, 1)


@pytest.mark.parametrize(
    ("form_class", "typed", "wrong_field"),
    [
        (SmsForm, SMS | {"sms_variables": "您好${name}"}, "sms_variables"),
        (SmsForm, SMS | {"sms_template_due": "SMS_3"}, "sms_variables_due"),
        (SmsForm, SMS | {"sms_id": "ＬＴＡＩ"}, "sms_id"),
        (WeChatForm, WECHAT, "wechat_template"),
        (WeChatForm, WECHAT | {"wechat_token": "t", "wechat_aes_key": "short"}, "wechat_aes_key"),
        (MailForm, MAIL | {"email_password": "p", "email_host": "127.0.0.1"}, "email_host"),
        (MailForm, MAIL | {"email_password": "p", "email_port": "5432"}, "email_port"),
        (MailForm, MAIL | {"email_password": "p", "email_security": "none"}, "email_security"),
        (RobotForm, {"robot_url": "http://127.0.0.1/send?key=a"}, "robot_url"),
        (AlertsForm, {"alert_to": "13800000001，0571-88001234"}, "alert_to"),
    ],
)
def test_a_wrong_value_is_named_and_what_was_typed_is_kept(form_class, typed, wrong_field):
    form = form_class(typed, stored={})

    assert list(form.errors) == [wrong_field]
    secrets = {"sms_secret", "wechat_secret", "wechat_token", "wechat_aes_key", "email_password", "robot_url"}
    kept_names = {name for name, value in typed.items() if f'value="{value}"' in str(form[name])}
    assert kept_names - {"email_security"} == typed.keys() - secrets - {"email_security"}


@pytest.mark.parametrize(
    "change", [{"email_host": "b.example.cn"}, {"email_port": "25"}, {"email_security": "starttls"}]
)
def test_a_password_does_not_follow_to_another_mail_server(change):
    stored = {"MULIN_EMAIL": "smtp", "MULIN_EMAIL_HOST": "smtp.example.cn", "MULIN_EMAIL_PASSWORD": "old"}
    unchanged_form = MailForm(MAIL, stored=stored)

    assert list(MailForm(MAIL | change, stored=stored).errors) == ["email_password"]
    assert unchanged_form.is_valid()
    assert unchanged_form.build_settings()["MULIN_EMAIL_PASSWORD"] == "old"


def test_a_signing_secret_does_not_follow_to_another_robot(webhook):
    form = RobotForm({"robot_url": webhook}, stored={"MULIN_ROBOT_URL": f"{webhook}2", "MULIN_ROBOT_SECRET": "old"})

    assert form.is_valid()
    assert form.build_settings() == {"MULIN_ROBOT_URL": webhook, "MULIN_ROBOT_SECRET": ""}
