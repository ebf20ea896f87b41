"""The address of a shared office computer: how it is found and followed, and what colleagues are given."""

from __future__ import annotations

import struct
from ipaddress import IPv4Address

import pytest
from django.contrib.auth.hashers import make_password
from django.test import Client, RequestFactory
from django.urls import reverse
from django.utils import timezone

from mulin import operating_system
from mulin.core.access.models import Login, RoleGrant
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.public_links import has_public_address, to_public_url
from mulin.operations.desktop import sharing
from mulin.operations.serving import one_process

NETWORK = "/desk/setup/network/"
LOCAL_ONLY = "其他电脑目前无法访问本机"


@pytest.fixture
def cards(settings, tmp_path, monkeypatch):
    """The addresses of the office computer's network cards, which a test may change."""
    addresses = ["127.0.0.1", "172.17.0.1", "192.168.1.23"]
    settings.MULIN_DESKTOP = True
    settings.MULIN_SHARED_HOSTS = []
    monkeypatch.setenv("MULIN_SETTINGS", str(tmp_path / "mulin.env"))
    monkeypatch.setattr(one_process, "stop_server_soon", lambda: None)
    monkeypatch.setattr("socket.gethostname", lambda: "Shequ-PC")
    monkeypatch.setattr(operating_system, "list_interface_addresses", lambda: list(map(IPv4Address, addresses)))
    return addresses


def open_sign_in_page(host):
    return Client(headers={"host": f"{host}:8000"}, REMOTE_ADDR="192.168.1.40").get("/in/staff/").status_code


def print_password_slip(secretary, username):
    grant = RoleGrant.objects.earliest("pk")
    login = Login.objects.create(
        username=username,
        display_name="陆小满",
        kind=Login.Kind.STAFF,
        place=grant.place,
        password=make_password(None),
        created_at=timezone.now(),
    )
    RoleGrant.objects.create(login=login, role="worker", place=grant.place, starts_on=grant.starts_on)

    url = reverse("access:slips")
    return secretary.post(url, {"key": secretary.get(url).context["form"]["key"].value()}).text


def test_the_real_cards_include_the_loopback():
    assert IPv4Address("127.0.0.1") in operating_system.list_interface_addresses()


def test_windows_leaves_out_a_card_without_a_cable():
    rows = [("192.168.1.23", 0x05), ("10.0.0.7", 0x0C), ("127.0.0.1", 0x01)]
    table = struct.pack("<I", 3) + b"".join(
        IPv4Address(address).packed + struct.pack("<IIIIHH", 7, 0x00FFFFFF, 1, 65535, 0, state)
        for address, state in rows
    )

    addresses = operating_system.parse_windows_address_table(table + bytes(48))

    assert list(map(str, addresses)) == ["192.168.1.23", "127.0.0.1"]


@pytest.mark.parametrize(
    ("found", "offered"),
    [
        (["127.0.1.1", "192.168.56.1", "169.254.3.4", "10.8.2.31", "8.8.4.4"], ["10.8.2.31", "192.168.56.1"]),
        (["127.0.0.1", "169.254.3.4"], ["169.254.3.4"]),
        (["127.0.0.1", sharing.ALL_INTERFACES], []),
    ],
)
def test_the_office_network_comes_first(cards, found, offered):
    cards[:] = found

    assert sharing.list_network_addresses() == offered


def test_sharing_follows_the_router_and_tells_the_secretary(secretary, cards):
    assert open_sign_in_page("192.168.1.23") == 400

    assert "http://192.168.1.23:8000/" in secretary.post(NETWORK, {"understood": "on"}, follow=True).text
    assert [open_sign_in_page(host) for host in ("192.168.1.23", "shequ-pc", "192.168.1.57")] == [200, 200, 400]
    assert "请告知同事" not in secretary.get("/desk/").text

    cards[:] = ["10.0.0.5", "192.168.1.57"]

    assert [open_sign_in_page(host) for host in ("192.168.1.57", "192.168.1.23", "other.example")] == [200, 400, 400]
    assert "网址现为 http://192.168.1.57:8000/" in secretary.get("/desk/").text
    assert not has_public_address()
    assert to_public_url("http://192.168.1.57:8000/slip/") == ""

    colleague = Client(enforce_csrf_checks=True, headers={"host": "192.168.1.57:8000"})
    fields = {"csrfmiddlewaretoken": str(colleague.get("/in/staff/").context["csrf_token"])}
    assert colleague.post("/in/staff/", fields, headers={"origin": "http://192.168.1.57:8000"}).status_code != 403
    assert colleague.post("/in/staff/", fields, headers={"origin": "http://192.168.1.23:8000"}).status_code == 403

    assert secretary.post(f"{NETWORK}?do=address", {"origin": "http://other.example"}).status_code == 422
    assert (
        "http://10.0.0.5:8000/"
        in secretary.post(f"{NETWORK}?do=address", {"origin": "http://10.0.0.5:8000"}, follow=True).text
    )
    assert "请告知同事" not in secretary.get("/desk/").text

    cards.clear()
    assert "本机未连接局域网" in secretary.get(NETWORK).text

    cards.append("10.0.0.5")
    secretary.post(NETWORK)
    assert open_sign_in_page("10.0.0.5") == 400


@pytest.mark.usefixtures("cards")
def test_a_password_slip_names_the_shared_address_or_none(secretary):
    assert LOCAL_ONLY in secretary.get(reverse("access:slips")).text
    slip = print_password_slip(secretary, "xiaoman")
    assert "请在安装睦邻的电脑上登录" in slip
    assert "127.0.0.1:8000/in/staff/" not in slip

    secretary.post(NETWORK, {"understood": "on"})

    assert LOCAL_ONLY not in secretary.get(reverse("access:slips")).text
    assert "http://192.168.1.23:8000/in/staff/" in print_password_slip(secretary, "guyu")


@pytest.mark.parametrize(
    ("host", "shared_origin", "site_origin", "url"),
    [
        ("localhost:8000", "", "http://127.0.0.1:8000", ""),
        ("[::1]:8000", "", "http://192.168.1.5:8000", "http://192.168.1.5:8000/in/"),
        ("shequ-pc:8000", "http://192.168.1.23:8000", "http://127.0.0.1:8000", "http://192.168.1.23:8000/in/"),
        ("10.0.0.5:8000", "http://192.168.1.23:8000", "http://127.0.0.1:8000", "http://10.0.0.5:8000/in/"),
    ],
)
def test_a_link_for_a_colleague(settings, host, shared_origin, site_origin, url):
    settings.PRODUCTION = True
    settings.ALLOWED_HOSTS = ["*"]
    settings.MULIN_ORIGIN = site_origin
    request = RequestFactory().get("/", headers={"host": host})
    request.find_shared_origin = lambda: shared_origin

    assert build_colleague_url(request, "/in/") == url
