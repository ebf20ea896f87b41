"""While the demo is built, every address shows the tour. These tests have no database, and so the page needs none."""

from __future__ import annotations

import re

import lxml.html
import pytest
from django.test import Client

from mulin.demo.early_tour import BUILD_STATE, BuildState


def build_visitor(state: BuildState) -> Client:
    return Client(enforce_csrf_checks=True, **{BUILD_STATE: state})


@pytest.mark.parametrize("path", ["/", "/tour/", "/desk/", "/t/GH-2026-000123-7/", "/api/v1/", "/nowhere"])
def test_every_address_shows_the_tour_and_tells_a_script_to_wait(path: str) -> None:
    response = build_visitor(BuildState("单位和账号 · units and accounts", 8)).get(path)

    assert (response.status_code, response["Retry-After"]) == (503, "5")
    assert "no-store" in response["Cache-Control"]
    assert "script-src 'self'" in response["Content-Security-Policy"]

    page = lxml.html.fromstring(response.text)
    stops = page.xpath("//form[@action='/tour/']//li//button/@value")
    assert stops == ["remark", "talk", "vote", "plan", "judge", "helper", "circle", "table", "newspaper", "tamper"]
    assert page.xpath("//progress/@value") == ["8"]
    assert page.xpath("//progress/following-sibling::p/text()") == ["8% · 单位和账号"]
    assert page.xpath("//meta[@http-equiv]") == []


def test_button_pressed_too_early_shows_the_progress() -> None:
    response = build_visitor(BuildState(hundredths=40)).post("/tour/", {"stop": "vote"})

    assert response.status_code == 503
    assert "正在生成演示数据" in response.text


def test_language_and_text_size_can_be_chosen() -> None:
    visitor = build_visitor(BuildState("单位和账号 · units and accounts", 8))
    assert visitor.get("/size/xl/?next=/tour/")["Location"] == "/tour/"
    page = lxml.html.fromstring(visitor.get("/language/en/?next=/tour/", follow=True).text)

    assert (page.get("lang"), page.get("data-size")) == ("en", "xl")
    text = page.xpath("//main")[0].text_content()
    assert "8% · units and accounts" in text
    assert not re.search("[\u3400-\u9fff]", text)


def test_foreign_host_name_is_refused() -> None:
    response = build_visitor(BuildState()).get("/", headers={"host": "other.example"})

    assert response.status_code == 400
