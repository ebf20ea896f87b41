"""The installation in which a seed lives: its users, its clock and its source of chance."""

from __future__ import annotations

import random
import re
import traceback
from collections import Counter
from contextlib import ExitStack
from datetime import date, datetime, time, timedelta
from typing import Any
from urllib.parse import urljoin

from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.core.access.models import Login
from mulin.core.access.sessions import CARD, PASSWORD
from mulin.core.dates import ZONE
from mulin.operations.tick import run_minute_tick
from tests import browsing
from tests.core.access.sign_in_steps import sign_in
from tests.mission.installation import Installation, run_jobs
from tests.queries import find_repeats
from tests.simulation.account import Account
from tests.simulation.browser import Browser, Exchange
from tests.simulation.faults import Fault, Promise
from tests.simulation.pages import REFERENCE_NUMBER, Page, name_page, name_route

FIRST_DAY = datetime(2026, 11, 16, 9, tzinfo=ZONE)
PASSER_BY = "路人"
LINK_HOLDER = "持链接的人"  # opens the links that staff send out, and so may read more than a passer-by
# The hotline as a duty telephone, a placeholder date, or Python's None
INVENTED = re.compile(r"值班电话\s+12345|2000年1月1日|>\s*None\s*<")
MOST_COLD_REPEATS = 12  # a first request also fills caches, so this is more than a page's budget
REQUEST_TIME = timedelta(seconds=2)


class Community(Installation):
    """An installation whose every request is watched. The stories of `tests/mission` can be told in it."""

    def __init__(self, account: Account, logins: dict[str, int], clock: TimeMachineFixture) -> None:
        super().__init__()
        self.account = account
        self.logins = logins  # the id of each user's login
        self.clock = clock
        self.dice = random.Random(0)
        self.faults: list[Fault] = []
        self.exchanges: list[Exchange] = []  # of the present step
        self.story: list[str] = []  # the present step in words
        self.stored_routes = Counter[str]()
        self.request_count = 0
        self.cleanup = ExitStack()  # closed when the life ends
        self._signed_in_users: set[str] = set()

    @property
    def users(self) -> list[str]:
        return [*self.logins, PASSER_BY]

    @property
    def today(self) -> date:
        return timezone.localdate()

    def list_users(self, kind: str) -> list[str]:
        """Return the users with a kind of login that still works."""
        active_ids = set(Login.objects.filter(kind=kind, is_active=True).values_list("pk", flat=True))
        return [user for user, login_id in self.logins.items() if login_id in active_ids]

    def report(self, promise: Promise, where: str, detail: str) -> None:
        self.faults.append(Fault(promise, where, detail))

    def get_browser(self, user: str) -> Browser:
        """Return a user's browser, signed in if she has a login that works."""
        if user not in self._browsers:
            self._browsers[user] = Browser(user, self._watch)
        browser = self._browsers[user]

        if user in self.logins and user not in self._signed_in_users:
            self._signed_in_users.add(user)
            for login in Login.objects.filter(pk=self.logins[user], is_active=True):
                sign_in(browser, login, how=CARD if login.kind == Login.Kind.RESIDENT else PASSWORD)
        return browser

    def sign_everybody_out(self) -> None:
        self._signed_in_users.clear()

    def open(self, url: str, user: str) -> browsing.Page:
        """Open a page for a recipe, which knows its words."""
        return browsing.Page(self.get_browser(user), url)

    def request(self, user: str, url: str, values: dict[str, Any] | None = None, *, follow: bool = True) -> Page:
        """Open a page for the walker, or post values to it."""
        browser = self.get_browser(user)
        response = browser.get(url, follow=follow) if values is None else browser.post(url, values, follow=follow)
        redirects = response.redirect_chain if follow else []
        for target, _status in redirects:
            url = urljoin(url, target).partition("#")[0]

        if name_route(url) == "access:door":
            self._signed_in_users.discard(user)

        is_html = response.headers.get("Content-Type", "").startswith("text/html")
        html = self.exchanges[-1].text if is_html else ""
        answers_form = values is not None and not redirects
        return Page(user, url, response.status_code, html, answers_form=answers_form)

    def wait(self, days: int) -> None:
        """Go on to a later morning, with the timed work of its night."""
        hour = time(self.dice.choice([9, 10, 15]))
        self.clock.move_to(datetime.combine(self.today + timedelta(days=days), hour, ZONE), tick=False)
        run_minute_tick(timezone.now())
        run_jobs()
        self.sign_everybody_out()

    def _watch(self, exchange: Exchange) -> None:
        self.clock.shift(REQUEST_TIME)
        self.exchanges.append(exchange)
        self.request_count += 1
        if exchange.method == "POST" and exchange.writes:
            self.stored_routes[exchange.response.resolver_match.route] += 1

        page_name = name_page(exchange.url)
        if exchange.response.status_code >= 500:
            self.report(Promise.WORKS, page_name, _describe_failure(exchange))
        if exchange.shows_page:
            self._check_page(exchange, page_name)

        for secret in self.account.secrets:
            if secret.text in exchange.text and not secret.may_read(exchange.user, page_name):
                detail = f"{exchange.user} reads {secret.text} at {exchange.url}"
                self.report(Promise.PRIVATE, f"{secret.kind} on {page_name}", detail)

        numbers = dict.fromkeys(self.account.numbers + REFERENCE_NUMBER.findall(exchange.url))
        self.account.numbers = list(numbers)

    def _check_page(self, exchange: Exchange, page_name: str) -> None:
        if invented := INVENTED.search(exchange.text):
            self.report(Promise.TRUE, page_name, f"{invented[0]} at {exchange.url}")
        for sql, times in find_repeats(exchange.statements, MOST_COLD_REPEATS).items():
            self.report(Promise.FEW_QUERIES, page_name, f"{times} times …{sql[-160:]}")


def describe_exception(error: BaseException) -> str:
    """Return an exception with the last lines of Mulin's own code that led to it."""
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if "/mulin/" in frame.filename]
    places = [f"{frame.filename.rpartition('/mulin/')[2]}:{frame.lineno}" for frame in frames[-3:]]
    return f"{error!r:.300} at {' > '.join(places)}"


def _describe_failure(exchange: Exchange) -> str:
    if not exchange.response.exc_info:
        return f"{exchange.url} answers {exchange.response.status_code}"
    _kind, error, _traceback = exchange.response.exc_info
    return describe_exception(error)
