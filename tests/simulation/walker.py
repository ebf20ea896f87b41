"""Choosing the next step: towards what has not been stored yet, and on along the record that is open."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from random import Random
from urllib.parse import urlsplit

from mulin.core.web.routes import resolve_route
from tests.simulation.browser import Exchange
from tests.simulation.community import LINK_HOLDER, Community
from tests.simulation.pages import RECORD, Page, name_page, name_route
from tests.simulation.steps import Outcome, Step

# These change the language that the recipes read, or end the session.
AVOIDED = re.compile(r"set-language|set-size|set-place|access:sign_out|gallery")
# These take away staff, places or features, so they wait for the last days of a life.
LAST_DAYS_ONLY = re.compile(
    r"access:(login|disable|end_role|reset_second|first_password|change_password|verification|slips|revoke_card)\b"
    r"|(portal:)?(practices|place-changes|group-end|office-end)|places:place\b|checklist:|imports:(one )?undo"
    r"|people:left|access:answer|access:request erase|people:same"
)
TAKES_BACK = re.compile(r"撤|取消|删除|作废|驳回|终止|停用|移除|解散|退回|丢弃|放弃|不予|隐去")
SENT_LINK = re.compile(r"http://testserver(/[\w/?=&.%:-]+)")
STAY_CHANCE = 0.85
FAVOURITE_COUNT = 4
REMEMBERED_URLS = 6


def _takes_posts(url: str) -> bool:
    return "POST" in resolve_route(url).view.admission.methods


class Walker:
    """Remembers what each user was offered and what has been tried. Each seed favours a few apps, to get deep."""

    def __init__(self, community: Community, dice: Random) -> None:
        self.community = community
        self.dice = dice
        self.is_last_days = False
        self._has_just_arrived = False
        self.offers: dict[str, list[tuple[str, str]]] = defaultdict(list)  # users and addresses, by kind of page
        self.opened_pages = Counter[str]()
        self.opened_urls = Counter[tuple[str, str]]()
        self.tries = Counter[str]()
        self.successes = Counter[str]()
        self.successes_by_route = Counter[str]()
        self.presses_by_page: dict[str, dict[str, str]] = defaultdict(dict)  # the label of each
        self.refusals: dict[str, str] = {}  # the last one of each press

        apps = "voice care culture sharing timebank deliberation meetings election collective press surveys nearby"
        more_apps = "rounds sheets diary people governance reports mediation worklog"
        self.favourites = set(dice.sample(f"{apps} {more_apps}".split(), FAVOURITE_COUNT))

    def choose_step(self, page: Page | None) -> Step:
        on_page = self._weigh_page(page) if page and page.status == 200 else {}
        presses = {step: weight for step, weight in on_page.items() if step.press}
        if self._has_just_arrived and self.dice.random() < sum(presses.values()) / (sum(presses.values()) + 3):
            return self._draw(presses)

        # A page that offers nothing new is soon left.
        interest = sum(on_page.values())
        if on_page and self.dice.random() < STAY_CHANCE * interest / (interest + 3):
            return self._draw(on_page)
        return self._choose_jump()

    def learn(self, step: Step, outcome: Outcome, exchanges: list[Exchange]) -> None:
        self._has_just_arrived = not step.press
        if step.press:
            self.tries[step.press] += 1
            self.refusals[step.press] = outcome.refusal
            if any(exchange.method == "POST" and exchange.writes for exchange in exchanges):
                self.successes[step.press] += 1
                self.successes_by_route[step.press.partition(" ")[0]] += 1
        elif step.label:
            self.tries[f"{name_page(step.url)} {step.label}"] += 1
        elif not step.event:
            self.opened_pages[name_page(step.link or step.url)] += 1
            self.opened_urls[step.user, step.link or step.url] += 1

        if outcome.page:
            self._note_offers(outcome.page)
        if step.event:
            for exchange in exchanges:
                if exchange.method == "GET" and exchange.response.status_code == 200:
                    self._note_offer(exchange.user, exchange.url)

    def _note_offers(self, page: Page) -> None:
        if page.status != 200:
            return

        if not page.answers_form:
            self._note_offer(page.user, page.url)
            for form, button in page.list_presses():
                self.presses_by_page[name_page(page.url)][form.name_press(button)] = button.label
        for link in page.list_links(page.tree):
            self._note_offer(page.user, link.url)
        if page.user in self.community.logins:
            for url in SENT_LINK.findall(page.html):
                self._note_offer(LINK_HOLDER, url)

    def _note_offer(self, user: str, url: str) -> None:
        page_name = name_page(url)
        offers = self.offers[page_name]
        if page_name and not AVOIDED.match(page_name) and (user, url) not in offers:
            offers.append((user, url))
            same_users = [offer for offer in offers if offer[0] == user]
            if len(same_users) > REMEMBERED_URLS:
                offers.remove(same_users[0])

    def _draw(self, weights: dict[Step, float]) -> Step:
        return self.dice.choices(list(weights), list(weights.values()))[0]

    def _favour(self, name: str) -> float:
        app, _colon, _rest = name.partition(":")
        return 3 if app in self.favourites else 1

    def _weigh_press(self, name: str, label: str) -> float:
        if AVOIDED.match(name) or (LAST_DAYS_ONLY.match(name) and not self.is_last_days):
            return 0

        failures = self.tries[name] - self.successes[name]
        weight = 4 / (1 + self.tries[name]) if self.successes[name] else 40 / (1 + failures) ** 2
        weight /= self._count_successes_of_route(name) ** 0.5
        return weight / 4 if TAKES_BACK.search(label) else weight

    def _count_successes_of_route(self, name: str) -> int:
        """Return one more than the forms that a page's route has stored; a route with many actions is left in time."""
        route, _space, _action = name.partition(" ")
        return 1 + self.successes_by_route[route]

    def _weigh_kind_of_page(self, page_name: str, url: str) -> float:
        if AVOIDED.match(page_name) or (LAST_DAYS_ONLY.match(page_name) and not self.is_last_days):
            return 0

        visits = self.opened_pages[page_name]
        if not visits:
            return 20 / self._count_successes_of_route(page_name) ** 0.5 if _takes_posts(url) else 5

        presses = self.presses_by_page[page_name]
        best_press = max((self._weigh_press(name, label) for name, label in presses.items()), default=0)
        return best_press / (1 + visits / 6) + 0.5 / visits

    def _weigh_page(self, page: Page) -> dict[Step, float]:
        weights: dict[Step, float] = {}
        is_form_page = len(page.list_presses()) == 1

        if not page.answers_form and not self._is_left_to_events(page.url):
            for form, button in page.list_presses():
                name = form.name_press(button)
                weight = self._weigh_press(name, button.label)
                if weight and (is_form_page or button.is_main):
                    weight += 12 / (1 + self.tries[name] - self.successes[name])
                if not button.is_main and any(other.is_main for other in form.buttons):
                    weight /= 6
                if not self._is_left_to_events(button.url):
                    weights[Step(page.user, page.url, press=name, label=button.label)] = weight

            for form in page.forms:
                for button in form.buttons if form.method == "get" else []:
                    tries = self.tries[f"{name_page(page.url)} {button.label}"]
                    weights[Step(page.user, page.url, label=button.label)] = (8 if button.values else 1) / (
                        1 + tries
                    ) ** 2

        links = [link for link in page.list_links(page.main) if name_route(link.url)]
        same_kind = Counter(name_page(link.url) for link in links)
        for link in links:
            page_name = name_page(link.url)
            weight = self._weigh_kind_of_page(page_name, link.url)
            if weight:
                visits = self.opened_urls[page.user, link.url]
                weight += (2 if RECORD.search(link.url) else 0.2) / (1 + visits) ** 2
                weight += 10 / (1 + visits) ** 2 if link.is_main and RECORD.search(link.url) else 0
                weight /= 4 if TAKES_BACK.search(link.label) else 1
            step = Step(page.user, link.url) if page.answers_form else Step(page.user, page.url, link=link.url)
            weights[step] = weight / same_kind[page_name]

        return {step: weight for step, weight in weights.items() if weight}

    def _is_left_to_events(self, url: str) -> bool:
        """The account says what is true of the spare residents, so nothing else may change their records."""
        return any(record_url in url for record_url in self.community.account.record_urls.values())

    def _choose_jump(self) -> Step:
        if self.dice.random() < 0.15 or not self.offers:
            user = self.dice.choice(self.community.users)
            is_worker = user in self.community.list_users("staff") + self.community.list_users("unit")
            return Step(user, self.dice.choice(["/desk/tasks/", "/desk/"] if is_worker else ["/", "/me/"]))

        weights = {}
        for page_name, offers in self.offers.items():
            if offers:
                _user, url = offers[-1]
                weight = self._weigh_kind_of_page(page_name, url)
                # A record's page offers other actions as the record goes on, so it is worth coming back to.
                is_record = (
                    RECORD.search(urlsplit(url).path) and " " not in page_name and not self.presses_by_page[page_name]
                )
                if weight and is_record and _takes_posts(url):
                    weight += 12 / (1 + self.opened_pages[page_name] / 6)
                weights[page_name] = weight * self._favour(page_name)

        (page_name,) = self.dice.choices(list(weights), list(weights.values()))
        offers = self.offers[page_name]
        user, url = self.dice.choice(offers[-3:] if self.dice.random() < 0.5 else offers)
        return Step(user, url)
