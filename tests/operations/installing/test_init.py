"""From `mulin init` to the first report."""

from __future__ import annotations

import base64
import io
import os
import re
import subprocess
import sys
import urllib.request
from datetime import timedelta
from pathlib import Path

import lxml.html
import pytest
from django.test import Client
from django.test.client import BOUNDARY, MULTIPART_CONTENT, encode_multipart
from django.utils import timezone
from django_otp.oath import totp

from mulin.core.access.actions.first_admin import create_first_admin_link
from mulin.core.access.models import Login, SecondFactor
from mulin.core.records.models import Once
from mulin.operations import create_admin, settings_file
from mulin.operations.django_setup import NotReady
from mulin.operations.installing.address import parse_site_address
from mulin.operations.installing.service_files import render_caddyfile
from tests.core.access.sign_in_steps import generate_totp_code
from tests.live_server import PATIENCE, start_server
from tests.ports import find_free_port

ADMIN_FIELDS = {
    "name": "周敏",
    "username": "zhoumin",
    "password": "桂花开了满院香 2026",
    "again": "桂花开了满院香 2026",
}


@pytest.mark.parametrize(
    ("typed", "origin", "bind"),
    [
        ("Mulin.example.cn/", "https://mulin.example.cn", "127.0.0.1:8000"),
        # HTTPS is served by a proxy. Here the proxy needs port 8000 itself, so Mulin listens behind it on the next.
        ("https://mulin.example.cn:8000", "https://mulin.example.cn:8000", "127.0.0.1:8001"),
        ("192。168。1。20：8080", "http://192.168.1.20:8080", "192.168.1.20:8080"),
        ("localhost", "http://localhost:8000", "127.0.0.1:8000"),
    ],
)
def test_an_address_is_read_as_typed(typed: str, origin: str, bind: str) -> None:
    address = parse_site_address(typed)
    assert (address.origin, address.bind) == (origin, bind)


@pytest.mark.parametrize("typed", ["", "*", "192.168.1", "a.cn:99999", "ftp://a.cn", "a.cn b.cn"])
def test_invalid_address_is_refused(typed: str) -> None:
    with pytest.raises(NotReady):
        parse_site_address(typed)


def test_caddy_certifies_a_private_address_itself() -> None:
    assert "https://mulin.lan {\n\ttls internal\n" in render_caddyfile(parse_site_address("https://mulin.lan"))


def test_settings_keep_other_lines_and_odd_values(tmp_path: Path) -> None:
    settings_file.update_settings_file(tmp_path / "a.env", {"PORT": "8001", "A": "1"})
    settings_file.update_settings_file(tmp_path / "a.env", {"A": 'x "y" $z\\'})
    assert settings_file.read_settings_file(tmp_path / "a.env") == {"PORT": "8001", "A": 'x "y" $z\\'}


@pytest.mark.django_db
def test_the_link_survives_a_preview_and_a_weak_password_and_works_once(client: Client) -> None:
    now = timezone.now()
    create_admin.get_or_create_street("百果街道", "BG", now)

    # A link that a newer one has replaced is refused, and so is an old one.
    replaced_token = create_first_admin_link(now=now)
    expired_token = create_first_admin_link(now=now - timedelta(hours=72))
    for invalid_token in (replaced_token, expired_token):
        client.get("/in/first/", {"t": invalid_token})
        response = client.post("/in/first/", ADMIN_FIELDS)
        assert response.status_code == 422

    token = create_first_admin_link(now=now)
    other_browser = Client()

    assert token not in str(list(Once.objects.values()))

    # Neither a preview in another browser nor a weak password uses the link up.
    for browser in (other_browser, client):
        browser.get("/in/first/", {"t": token}, follow=True)
    response = client.post("/in/first/", ADMIN_FIELDS | {"password": "123", "again": "123"})
    assert response.status_code == 422

    response = client.post("/in/first/", ADMIN_FIELDS)
    assert response["Location"] == "/in/second/"

    code = generate_totp_code(SecondFactor.objects.get())
    response = client.post("/in/second/", {"code": code})
    assert response["Location"] == "/desk/setup/"
    assert client.get("/desk/setup/").status_code == 200

    # After that it opens no second login, and no new link is made.
    response = other_browser.post("/in/first/", ADMIN_FIELDS | {"username": "other"})
    assert response.status_code == 422
    assert [login.username for login in Login.objects.all()] == ["zhoumin"]
    another_token = create_first_admin_link(now=now)
    assert another_token == ""


class Browser:
    """Opens pages of a running server and sends their forms."""

    def __init__(self) -> None:
        self.opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())

    def open(self, request: str | urllib.request.Request) -> Browser:
        with self.opener.open(request, timeout=PATIENCE) as response:
            self.url = response.url
            self.page = lxml.html.fromstring(response.read().decode())
        return self

    def press(self, **typed: object) -> Browser:
        """Send the page's first form with the values that it shows, and these typed over them."""
        form = self.page.xpath("//main//form[@method='post']")[0]
        body = encode_multipart(BOUNDARY, dict(form.form_values()) | typed)
        return self.open(urllib.request.Request(self.url, body, {"Content-Type": MULTIPART_CONTENT}))  # noqa: S310


@pytest.mark.full
@pytest.mark.once
def test_init_then_serve_needs_no_edited_file(tmp_path: Path) -> None:
    own_prefixes = ("MULIN_", "DJANGO_", "XDG_", "DATABASE_URL")
    env = {
        key: text
        for key, text in os.environ.items()
        if key.startswith("MULIN_TEST") or not key.startswith(own_prefixes)
    }
    env |= {"XDG_CONFIG_HOME": str(tmp_path / "config"), "XDG_DATA_HOME": str(tmp_path / "data")}
    port = find_free_port()
    file = tmp_path / "config/mulin/mulin.env"

    def run_init(*words: str) -> str:
        command = [sys.executable, "-m", "mulin", "init", *words]
        return subprocess.check_output(command, env=env, cwd=tmp_path, stdin=subprocess.DEVNULL, text=True)

    output = run_init("--street", "百果街道", "--address", f"127.0.0.1:{port}")
    assert "百果街道（BG）" in output

    # A second run leaves the settings as they are.
    settings_text = file.read_text(encoding="utf-8")
    output = run_init("--service")
    [link] = re.findall(r"http://\S+\?t=\S+", output)
    assert file.read_text(encoding="utf-8") == settings_text
    assert file.stat().st_mode & 0o777 == 0o600
    assert f"EnvironmentFile={file}\n" in (tmp_path / "data/mulin/deploy/mulin.service").read_text(encoding="utf-8")

    file.rename(tmp_path / "aside")
    with pytest.raises(subprocess.CalledProcessError, match="status 2"):  # the data is there, its key is not
        run_init("--street", "百果街道")
    assert not file.exists()
    (tmp_path / "aside").rename(file)

    with start_server(env, port, tmp_path / "log") as server:
        server.answers()
        admin = Browser()
        site = f"http://127.0.0.1:{port}"
        admin.open(link).press(**ADMIN_FIELDS)
        shown_secret = admin.page.xpath("string(//p[@class='number']/b)")
        secret = base64.b32decode(shown_secret.replace(" ", ""))
        admin.press(code=f"{totp(secret):06d}")
        assert admin.url == f"{site}/desk/setup/"

        # Adding a community takes two steps: its name is typed, and the preview is confirmed.
        admin.open(f"{site}/desk/setup/communities/").press(lines="桂花社区").press()
        # The form for the sub-district's office is accepted as it is, and `then` leads on to the import of residents.
        admin.open(f"{site}/desk/setup/office/?then=imports:people").press()
        sheet = io.BytesIO("姓名,社区\n赵春兰,桂花社区\n".encode())
        sheet.name = "list.csv"
        # The list has no doors, so the preview asks what to do. The answer "none" imports it without them.
        [door_question] = admin.press(file=sheet).page.xpath("//input[@type='radio'][@value='none']/@name")
        admin.press(do="check", **{door_question: "none"}).press(do="store")
        assert "赵春兰" in admin.open(f"{site}/desk/people/").page.text_content()

        resident = Browser().open(f"{site}/say/")
        community = resident.page.xpath("//*[@name='community']/descendant-or-self::*/@value[. != '']")[0]
        resident.press(community=community, kind="complaint", words="楼道灯不亮")
        assert "/said/GH-" in resident.url  # the community's code was made from the initials of 桂花 (Gui Hua)
