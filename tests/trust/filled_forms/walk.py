"""Finding the forms of one app: on its sampled pages, behind their links, and behind the forms that were stored."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import partial
from urllib.parse import urlencode, urlsplit

from mulin.core.web.routes import resolve_route
from tests.pages import samples
from tests.simulation.pages import RECORD, Button, Form, Page, name_page, name_route
from tests.trust.filled_forms.filling import Sending, list_fillable_fields, name_column
from tests.trust.filled_forms.states import STATES, Visit
from tests.trust.filled_forms.town import Town
from tests.trust.filled_forms.trial import Trial

# These call another server, change the machine or its files, or end the process.
NEVER_PRESSED = re.compile(
    r"upkeep-channel|confirm-date|checklist:(backup close|second_place|check_key|network)"
    r"|district:(streets|street (move|token))"
)
# One form serves every kind of table, and one every kind of retained data.
SAME_AGAIN = re.compile(r"rounds:new (?!welfare)|records:kept (?!access\.looks)")
REDRAWING_BUTTONS = {"extend", "zoom", "list_members"}  # these only show the form again
FILE_LINK = re.compile(r"[?&](save|sort|print)\b|do=print|\.\w{3,4}(\?|$)")
MOST_TRIALS = 2  # of one press, on different records
MOST_RECORDS = 3  # that are opened of a kind of page whose forms have stored nothing
MOST_DEPTH = 8


def name_app(route: str) -> str:
    namespace, colon, _name = route.partition(":")
    return namespace if colon else "portal"


def _takes_posts(url: str) -> bool:
    return "POST" in resolve_route(url).view.admission.methods


def _list_ticked_row_urls(page: Page) -> Iterator[str]:
    """Yield the addresses of a list's actions on its first row."""
    for form in page.forms:
        boxes = [field for field in form.visible_fields if field.kind == "checkbox"]
        ticks = {field.name: list(field.options)[:1] for field in boxes}
        for button in form.buttons if form.method == "get" else []:
            values = form.untouched_values | ticks | button.values
            if "do" in values or (boxes and button.url != form.url):
                yield f"{urlsplit(button.url).path}?{urlencode(values, doseq=True)}"


class Walk:
    """Remembers which kinds of page were opened, and which presses have stored."""

    def __init__(self, town: Town, app: str, only: str = "") -> None:
        self.town = town
        self.app = app
        self.only = only  # a pattern for the names of the presses to try
        self.stored_presses: set[str] = set()
        self.refusals: dict[str, str] = {}  # of each press, what it was last answered
        self.stored_columns: dict[str, set[str]] = {}  # the fields that each button's form had when it stored
        self.unfilled: dict[str, str] = {}
        self._opened_kinds = Counter[str]()
        self._opened_urls: set[tuple[str, str]] = set()
        self._trials = Counter[str]()
        self._occasions: set[tuple[str, ...]] = set()
        self._tried_fields: set[object] = set()
        self._trail: list[str] = []  # the stored presses that led here

    @property
    def stored_routes(self) -> set[str]:
        return {press.partition(" ")[0] for press in self.stored_presses}

    def run(self) -> None:
        samples_by_visitor = defaultdict(list)
        for sample in samples.PAGES:
            if name_app(sample.name) == self.app and not sample.name.endswith("shell"):  # only scripts send those
                samples_by_visitor[sample.sign_in, sample.prepare].append(sample)

        for number, visitors_samples in enumerate(samples_by_visitor.values()):
            with self.town.undone():
                self._visit_samples(f"visitor {number}", visitors_samples)

        for build_state in STATES[self.app]:
            with self.town.undone():
                visits = list(build_state(self.town))
                self.town.forget_cached_rows()
                self._trail = [build_state.__name__]
                self._trials.clear()
                self._explore([self._pay_visit(visit) for visit in visits])
            self.town.typed_values = {}
            self.town.forget_cached_rows()

    def _visit_samples(self, user: str, visitors_samples: list[samples.Sample]) -> None:
        urls = [sample.url() for sample in visitors_samples]
        self.town.get_browser(user).cookies.load(visitors_samples[0].cookies())
        self.town.forget_cached_rows()
        self._explore([self._open(user, url) for url in dict.fromkeys(urls)])

    def _pay_visit(self, visit: Visit) -> Page:
        page = self._open(visit.user, visit.url)
        if visit.released_url:
            for _form, button in page.list_presses():
                button.url = visit.released_url
        return page

    def _open(self, user: str, url: str) -> Page:
        self._opened_kinds[name_page(url)] += 1
        self._opened_urls.add((user, url))
        return self.town.request(user, url)

    def _explore(self, pages: list[Page]) -> None:
        """Open what these pages lead to, and only then send their forms, each from the same state."""
        for page in pages:
            links = [link.url for link in page.list_links(page.main)]
            urls = [*links, *_list_ticked_row_urls(page)]
            pages.extend(self._open(page.user, url) for url in urls if self._is_worth_opening(page.user, url))

        for page in pages:
            for form, button in page.list_presses():
                self._try_press(page, form, button)

    def _is_worth_opening(self, user: str, url: str) -> bool:
        route = name_route(url)
        if not route or name_app(route) != self.app or route in samples.NOT_PAGES or FILE_LINK.search(url):
            return False

        kind = name_page(url)
        if SAME_AGAIN.match(kind):
            return False
        if not self._opened_kinds[kind]:
            return True
        has_stored = any(f"{press} ".startswith(f"{kind} ") for press in self.stored_presses)
        was_refused = any(f"{press} ".startswith(f"{kind} ") for press in self.refusals)
        is_other_record = RECORD.search(url) and (user, url) not in self._opened_urls
        is_record_page = " " not in kind and not self._trail
        wants_more = (was_refused and not has_stored) or (is_record_page and is_other_record)
        return wants_more and _takes_posts(url) and self._opened_kinds[kind] < MOST_RECORDS

    def _try_press(self, page: Page, form: Form, button: Button) -> None:
        name = form.name_press(button)
        route = name_route(button.url)
        is_left_out = NEVER_PRESSED.match(name) or SAME_AGAIN.match(name) or button.values.keys() & REDRAWING_BUTTONS
        if not route or name_app(route) != self.app or is_left_out or not re.match(self.only, name):
            return

        # Buttons that share a name differ in their values, unless these only name a row.
        choices = [f"{key}={value}" for key, (value,) in button.values.items() if value.isidentifier()]
        key = " ".join([name, *(choices or (RECORD.sub("", column) for column in button.values))])
        columns = {name_column(field) for field in list_fillable_fields(form)}
        occasion = (key, page.user, button.url, *self._trail)
        has_nothing_new = key in self.stored_columns and columns <= self.stored_columns[key]
        if has_nothing_new or occasion in self._occasions or self._trials[key] >= MOST_TRIALS:
            return

        self._occasions.add(occasion)
        self._trials[key] += 1
        go_on = partial(self._go_on, key, columns)
        trial = Trial(self.town, page, form, button, f"{key} {len(self._trail)}", go_on, self._tried_fields)
        if trial.run():
            self.unfilled |= {f"{name} {field}": why for field, why in trial.unfilled.items()}
        else:
            self.refusals[key] = " | ".join(dict.fromkeys(trial.refusals))

    def _go_on(self, key: str, columns: set[str], sending: Sending, showing_pages: list[Page]) -> None:
        """Look for further forms in the state that a stored form has left."""
        self.stored_columns.setdefault(key, set()).update(columns)
        press = sending.last
        self.stored_presses |= {sending.presses[0].name, press.name, key}
        if len(self._trail) >= MOST_DEPTH:
            return

        pages = [press.answer, *(page for page in showing_pages if page is not press.answer)]
        self._trail.append(press.name)
        self._explore(pages)
        self._trail.pop()
