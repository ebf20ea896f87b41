"""A resident's phone for tests: it follows links and presses buttons as the page offers them, and counts that."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.test import Client
from django.utils import timezone
from lxml import html

from mulin.apps.voice.actions import finishing, matters
from mulin.apps.voice.actions.photos import Photo
from tests.world import World, build_jpeg

WORDS = "楼上老刘家天天半夜剁肉"
TITLE = "3 幢夜间噪声"


class Phone:
    def __init__(self, client: Client | None = None) -> None:
        self.client = client or Client()
        self.presses = 0

    def open(self, url: str) -> Phone:
        self._show(self.client.get(url, follow=True), url)
        return self

    def _show(self, response: Any, url: str) -> None:
        self.status = response.status_code
        final_url = url
        if response.redirect_chain:
            final_url, _status = response.redirect_chain[-1]
        self.url, _hash, _fragment = final_url.partition("#")
        self.source = response.text
        self.page = html.fromstring(self.source).find(".//main")

    @property
    def text(self) -> str:
        return " ".join(self.page.text_content().split())

    def follow(self, label: str) -> None:
        link = next(link for link in self.page.iter("a") if label in link.text_content())
        self.presses += 1
        self.open(link.get("href"))

    def press(self, label: str, **typed: str) -> None:
        button = next(button for button in self.page.iter("button") if button.text_content().strip() == label)
        if button.get("form"):
            form = self.page.get_element_by_id(button.get("form"))
        else:
            form = next(button.iterancestors("form"))

        values = dict(form.form_values()) | typed
        if button.get("name"):
            values[button.get("name")] = button.get("value")

        self.presses += 1
        url = form.get("action") or self.url
        self._show(self.client.post(url, values, follow=True), url)

    def report(self, world: World, words: str = WORDS, **typed: str) -> str:
        """Send words to the community, and return the number in the address of the page that follows."""
        self.open("/say/").press("发给社区", words=words, community=str(world.gh.pk), **typed)
        return self.url.split("/")[-2]

    def lose_session(self) -> None:
        del self.client.cookies[settings.SESSION_COOKIE_NAME]


def accept_and_assign(world: World, number: str) -> None:
    matters.open_matter(
        number=number,
        title=TITLE,
        description="夜里有敲击声",
        category="shared",
        klass="ordinary",
        by=world.worker,
        now=timezone.now(),
    )
    matters.assign_matter_to_unit(number=number, unit=world.property, by=world.worker, now=timezone.now())


def finish_with_photo(world: World, number: str) -> None:
    finishing.finish_matter(
        number=number, text="已上门劝说", photos=[Photo(build_jpeg())], by=world.unit, now=timezone.now()
    )
