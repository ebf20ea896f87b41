"""The filing numbers at the foot of the pages."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from django.test import Client, RequestFactory

import mulin
from mulin.portal import errors
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.django_db


def test_numbers_are_linked_on_every_kind_of_page(settings: Any, rf: RequestFactory) -> None:
    settings.MULIN_ICP = "苏ICP备00000000号-1"
    settings.MULIN_POLICE = "苏公网安备 ３２000000000001号"
    client = signed_in("gh-worker", "worker", build_world().gh)
    responses = [client.get(path) for path in ("/", "/desk/", "/not-there/")]

    for response in (*responses, errors.handle_server_error(rf.get("/"))):
        assert '<a href="https://beian.miit.gov.cn/" rel="noreferrer">苏ICP备00000000号-1</a>' in response.text
        assert 'https://beian.mps.gov.cn/#/query/webSearch?code=32000000000001"' in response.text


NOT_ON_THE_SITE = ("/letter.html", "/desktop/page.html")  # an e-mail, and the launcher's own pages on the office PC


def test_every_frame_includes_them() -> None:
    package = Path(mulin.__file__).parent
    texts = {file.relative_to(package).as_posix(): file.read_text(encoding="utf-8") for file in package.rglob("*.html")}
    frames = {name for name, text in texts.items() if "<html" in text and not name.endswith(NOT_ON_THE_SITE)}
    missing = [name for name in frames if "frame/filing" not in texts[name] and "frame/footer" not in texts[name]]
    assert not missing


def test_nothing_is_shown_without_numbers(client: Client) -> None:
    assert "beian" not in client.get("/").text
