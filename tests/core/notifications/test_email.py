"""E-mail through SMTP, against a mail server on this machine."""

from __future__ import annotations

from collections.abc import Iterator
from email import message_from_bytes, policy
from pathlib import Path
from socketserver import StreamRequestHandler, TCPServer
from threading import Thread
from typing import Any

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.notifications import actions, backends, private_notices
from mulin.core.notifications.channel_changes import edit_channel_settings
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.models import Channel, Notification, Pace
from mulin.core.notifications.sending import send_message
from tests.core.notifications.test_delivery import at, run_delivery
from tests.core.notifications.test_provider_requests import build_server_context
from tests.world import World, build_world


class MailServer(TCPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Session)
        self.mails: list[Any] = []
        self.recipient_answer = b"250 ok"
        self.sign_in_answer = b"235 ok"
        self.security = "none"
        self.tls: Any = None
        self.commands: list[bytes] = []


class Session(StreamRequestHandler):
    server: MailServer

    def start_tls(self) -> None:
        self.finish()
        self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        self.setup()

    def handle(self) -> None:
        if self.server.security == "ssl":
            self.start_tls()
        self.wfile.write(b"220 ready\r\n")
        while line := self.rfile.readline():
            self.server.commands.append(line.strip())
            verb = line[:4].upper()
            if verb == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                data = b"".join(iter(self.rfile.readline, b".\r\n"))  # a lone dot ends the mail
                self.server.mails.append(message_from_bytes(data, policy=policy.default))

            answers = {
                b"RCPT": self.server.recipient_answer,
                b"QUIT": b"221 bye",
                b"EHLO": b"250-hello\r\n250-STARTTLS\r\n250 AUTH PLAIN LOGIN",
                b"STAR": b"220 go on",
                b"AUTH": self.server.sign_in_answer,
            }
            self.wfile.write(answers.get(verb, b"250 ok") + b"\r\n")
            if verb == b"STAR":
                self.start_tls()
            if verb == b"AUTH" and self.server.sign_in_answer.startswith(b"5"):
                break
        self.request.close()


@pytest.fixture
def server(settings: Any, monkeypatch: pytest.MonkeyPatch) -> Iterator[MailServer]:
    monkeypatch.setattr("socket.getfqdn", lambda *_: "社区电脑".encode("gbk").decode())  # fails as on Windows
    with MailServer() as mail_server:
        settings.MULIN_EMAIL = "smtp"
        settings.MULIN_GATEWAYS = {
            "MULIN_EMAIL_HOST": "127.0.0.1",
            "MULIN_EMAIL_PORT": str(mail_server.server_address[1]),
            "MULIN_EMAIL_SECURITY": "none",
            "MULIN_EMAIL_FROM": "mulin@example.org",
        }

        Thread(target=mail_server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        yield mail_server
        mail_server.shutdown()


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def send_note_by_email(world: World, text: str, address: str = "wang@example.org") -> tuple[str, str]:
    """Queue and deliver a note to Wang; return the way and the outcome that her notification then has."""
    actions.set_notification_preference(
        person=world.wang, way=Channel.EMAIL, address=address, pace=Pace.ONCE, by=world.worker, now=at(9)
    )
    private_notices.queue_personal_notes([private_notices.PersonalNote(world.wang, "JY-1", text)], now=at(10))
    run_delivery(at(10))
    return Notification.objects.values_list("way", "outcome").get()


def test_the_whole_text_arrives_with_its_link(world: World, server: MailServer) -> None:
    text = "请不要坐电梯。" * 100

    way, outcome = send_note_by_email(world, text)

    assert (way, outcome) == (Channel.EMAIL, "sent")
    (mail,) = server.mails
    assert (mail["To"], mail["From"], mail["Subject"]) == (
        "wang@example.org",
        "mulin@example.org",
        "桂花新村社区的消息",
    )
    assert mail.get_content().startswith(text)
    assert "http://127.0.0.1:8000/me/told/message/?t=" in mail.get_content()


def test_chinese_domains_and_a_senders_name_are_sent_in_ascii(world: World, server: MailServer, settings: Any) -> None:
    settings.MULIN_GATEWAYS["MULIN_EMAIL_FROM"] = "桂花社区 <mulin@例子.example>"

    assert send_note_by_email(world, "你好", "wang@例子.example") == (Channel.EMAIL, "sent")

    (mail,) = server.mails
    assert (mail["To"], mail["From"]) == ("wang@xn--fsqu00a.example", "桂花社区 <mulin@xn--fsqu00a.example>")


@pytest.mark.parametrize(
    ("answer", "expected_way"),
    [
        (b"550 no such user", Channel.CALL),
        (b"451 try later", Channel.EMAIL),
        (b"550 Sender frequency limited", Channel.EMAIL),
    ],
)
def test_refused_mail_falls_back_to_a_call_or_is_retried(
    world: World, server: MailServer, answer: bytes, expected_way: str
) -> None:
    server.recipient_answer = answer

    way, outcome = send_note_by_email(world, "书到了")

    assert (way, outcome) == (expected_way, "")


def test_invalid_address_falls_back_to_a_call(world: World, server: MailServer) -> None:
    way, outcome = send_note_by_email(world, "书到了", address="wang1950")

    assert (way, outcome) == (Channel.CALL, "")
    assert server.mails == []


@pytest.mark.usefixtures("server")
@pytest.mark.parametrize(("name", "value"), [("FROM", ""), ("PORT", "smtp"), ("SECURITY", "yes")])
def test_a_wrong_setting_is_named(settings: Any, name: str, value: str) -> None:
    settings.MULIN_GATEWAYS[f"MULIN_EMAIL_{name}"] = value

    _chinese, english = backends.find_gateway_setting_error(Channel.EMAIL)

    assert f"MULIN_EMAIL_{name}" in english


def try_mail() -> str | None:
    """Send a mail and return the cause of its failure, if any."""
    return send_message(Channel.EMAIL, build_text_message("a@example.org", "你好", "k", at(10)), now=at(10)).failure


@pytest.mark.django_db
@pytest.mark.parametrize("security", ["ssl", "starttls"])
def test_only_a_trusted_server_gets_the_password(
    server: MailServer, settings: Any, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, security: str
) -> None:
    server.security = security
    server.tls = build_server_context(tmp_path / "root.pem")
    settings.MULIN_GATEWAYS |= {"MULIN_EMAIL_SECURITY": security, "MULIN_EMAIL_USER": "u", "MULIN_EMAIL_PASSWORD": "p"}
    assert try_mail() == "certificate"
    assert b"AUTH PLAIN AHUAcA==" not in server.commands

    monkeypatch.setattr("certifi.where", lambda: str(tmp_path / "root.pem"))
    assert try_mail() is None
    assert b"AUTH PLAIN AHUAcA==" in server.commands
    assert [mail["Message-ID"] for mail in server.mails] == ["<k@mulin.invalid>"]

    server.sign_in_answer = b"535 wrong password"
    assert try_mail() == "account"


@pytest.mark.usefixtures("world")
def test_a_saved_name_that_leads_to_this_machine_is_not_called(server: MailServer) -> None:
    with edit_channel_settings("email", by=SYSTEM, now=at(9)) as values:
        values["MULIN_EMAIL_HOST"] = "localhost"

    assert (try_mail(), server.commands) == ("internal_host", [])
