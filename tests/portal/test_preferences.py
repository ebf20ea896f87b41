"""Text size and language: in a cookie, else as the browser asks, and back to the same page."""

from __future__ import annotations

from urllib.parse import unquote

import pytest
from django.core.cache import cache
from django.test import Client

from mulin.core.records import fragment_cache

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("size", ["m", "l", "xl"])
def test_size_is_remembered_and_leads_back(client: Client, size: str) -> None:
    response = client.get(f"/size/{size}/", {"next": "/gallery/?q=路灯"})
    assert response.status_code == 302
    assert unquote(response.headers["Location"]) == "/gallery/?q=路灯"
    assert response.cookies["size"].value == size
    assert "no-store" in response.headers["Cache-Control"]
    assert f'data-size="{size}"' in client.get("/gallery/").content.decode()


@pytest.mark.parametrize("next_url", ["https://evil.example/", "//evil.example", "javascript:alert(1)", ""])
def test_foreign_next_url_leads_to_the_home_page(client: Client, next_url: str) -> None:
    assert client.get("/size/xl/", {"next": next_url}).headers["Location"] == "/"


def test_unknown_size_is_404_and_ignored_in_the_cookie(client: Client) -> None:
    assert client.get("/size/xxl/").status_code == 404

    client.cookies["size"] = 'm" onload="x'
    assert 'data-size="m"' in client.get("/gallery/").content.decode()


@pytest.mark.parametrize(
    ("asked", "chosen", "spoken"),
    [
        ("en-GB,en;q=0.9", "", "en"),
        ("de,en;q=0.7,zh;q=0.3", "", "en"),
        ("zh-CN,zh;q=0.9,en;q=0.8", "", "zh-hans"),
        ("zh-TW,en;q=0.5", "", "zh-hans"),
        ("fr", "", "zh-hans"),
        ("", "", "zh-hans"),
        (";;q=x", "", "zh-hans"),
        ("en-US", "zh-hans", "zh-hans"),
        ("zh-CN", "en", "en"),
    ],
)
def test_language_follows_the_browser_until_one_is_chosen(client: Client, asked: str, chosen: str, spoken: str) -> None:
    if chosen:
        client.get(f"/language/{chosen}/")
    response = client.get("/privacy/", headers={"Accept-Language": asked})

    assert f'<html lang="{spoken}"' in response.text.lower()
    assert response.headers["Content-Language"] == spoken
    assert {"Cookie", "Accept-Language"} <= set(response.headers["Vary"].split(", "))


def test_a_cached_page_is_not_served_in_another_language(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    cache.clear()

    assert "All services" in Client().get("/", headers={"Accept-Language": "en"}).text
    assert "全部服务" in Client().get("/").text

    cache.clear()


def test_english_on_request_and_back(client: Client) -> None:
    client.get("/language/en/", {"next": "/gallery/"})
    response = client.get("/gallery/")

    assert '<html lang="en"' in response.content.decode()
    assert response.headers["Content-Language"] == "en"

    client.get("/language/zh-hans/")
    assert '<html lang="zh-Hans"' in client.get("/gallery/").content.decode()
