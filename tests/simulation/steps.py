"""The steps of a life. Each has its own dice, so it does the same again when other steps are left out."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from urllib.parse import urlencode, urlsplit

from tests.mission.installation import run_jobs
from tests.simulation import audits
from tests.simulation.community import Community
from tests.simulation.faults import Promise
from tests.simulation.filling import MARK, Typist, Values
from tests.simulation.finding_again import check_shown
from tests.simulation.pages import TEXT_KINDS, Button, Form, Page, name_page
from tests.simulation.reading import follow_link
from tests.simulation.sending import DAY, Press, send_form

# What a recipe raises when a link, a button or a row that it expects is not there.
RECIPE_STOPS = (AssertionError, LookupError, StopIteration, ValueError)
CORRECTION = re.compile(r"更正|修改|编辑|撤|删除|合并|恢复|作废|有误|补|导入|改")
MONTH_CHANCE = 0.02  # the report is slow to build
SECOND_WINDOW_CHANCE = 0.4


@dataclass(frozen=True)
class Step:
    """`user` opens `url`. She may go on to follow a link, use a filter, or press the button that has a `press` name."""

    user: str = ""
    url: str = ""
    link: str = ""
    press: str = ""
    label: str = ""
    event: Callable[[Community], object] | None = None  # instead of all these


@dataclass
class Outcome:
    page: Page | None = None  # where the user is afterwards
    refusal: str = ""


def take_step(community: Community, step: Step, shown: Page | None) -> Outcome:
    """Take a step; `shown` is the page that the last step ended on."""
    if step.event:
        return _let_happen(community, step.event)

    community.story.append(f"{step.user} opens {step.url}")
    is_shown = shown is not None and (shown.user, shown.url) == (step.user, step.url)
    page = shown if is_shown and (step.link or step.label) else community.request(step.user, step.url)

    if step.link:
        links = [link for link in page.list_links(page.tree) if link.url == step.link]
        return Outcome(follow_link(community, page, links[0]) if links else page)
    if step.press:
        return _press_button(community, page, step)
    if step.label:
        return Outcome(_use_filter(community, page, step.label))
    return Outcome(page)


def _let_happen(community: Community, event: Callable[[Community], object]) -> Outcome:
    community.story.append(event.__name__.replace("_", " "))

    outcome = Outcome()
    try:
        event(community)
    except RECIPE_STOPS as stop:
        outcome.refusal = repr(stop)

    run_jobs()
    return outcome


def _use_filter(community: Community, page: Page, label: str) -> Page:
    """Send a form that only asks for a page, such as a search or an action on ticked rows."""
    for form in page.forms:
        for button in form.buttons:
            if form.method == "get" and button.label == label:
                typed = Typist(community, form, 0.8).fill_form()
                query = urlencode(form.untouched_values | typed | button.values, doseq=True)
                community.story.append(f"{page.user} presses {label} with {typed}")
                return community.request(page.user, f"{urlsplit(button.url).path}?{query}")
    return page


def _press_button(community: Community, page: Page, step: Step) -> Outcome:
    matches = [
        (form, button)
        for form, button in page.list_presses()
        if (form.name_press(button), button.label) == (step.press, step.label)
    ]
    if not matches:
        return Outcome(page)
    form, button = community.dice.choice(matches)

    if "opened_with" in form.fields and community.dice.random() < SECOND_WINDOW_CHANCE:
        texts = _choose_two_texts(community, form)
        if texts and button.is_main:
            return Outcome(_edit_in_two_windows(community, page, form, button, texts))

    watches_month = community.dice.random() < MONTH_CHANCE
    month_before = audits.read_closed_month(community) if watches_month else {}

    presses = send_form(community, page, form, button)
    last = presses[-1]
    if any(write.table == "jobs_job" for write in last.writes):
        run_jobs()
    if last.is_accepted:
        check_shown(community, presses)
    if month_before and last.writes and not _is_correction(community, presses):
        audits.compare_closed_month(community, month_before, last.name)

    return Outcome(last.answer, " ".join(last.answer.errors))


def _is_correction(community: Community, presses: list[Press]) -> bool:
    """Whether a form corrects something, or enters late what happened before this month."""
    first_day = str(community.today.replace(day=1))
    days = [day for press in presses for day in DAY.findall(repr(press.values))]
    titles = " ".join(presses[0].page.main.xpath(".//h1//text()"))
    return any(day < first_day for day in days) or bool(CORRECTION.search(f"{titles} {presses[0].button.label}"))


def _choose_two_texts(community: Community, form: Form) -> Values:
    """Return marked words for two of a form's fields, or nothing if it has fewer that take any words."""
    typist = Typist(community, form, 1)
    texts = {field.name: typist.choose_values(field) for field in form.visible_fields if field.kind in TEXT_KINDS}
    names = [name for name, values in texts.items() if MARK.search(repr(values))]
    return {name: texts[name] for name in names[:2]} if len(names) > 1 else {}


def _edit_in_two_windows(community: Community, page: Page, form: Form, button: Button, texts: Values) -> Page:
    """The form is open twice, and each window changes another text. Both must stand afterwards."""
    their_name, her_name = texts
    other_window = community.request(page.user, page.url)
    their_form = other_window.forms[page.forms.index(form)]
    theirs = Press(other_window, their_form, button, {their_name: texts[their_name]})
    theirs.send(community)
    hers = Press(page, form, button, {her_name: texts[her_name]})
    hers.send(community)

    again = community.request(page.user, page.url)
    if theirs.writes and hers.is_accepted and name_page(again.url) == name_page(page.url):
        for name in (their_name, her_name):
            if texts[name][0] not in again.html + hers.answer.html:
                community.report(Promise.BOTH_EDITS, f"{hers.name} {name}", f"{texts[name][0]} is gone")
    return again
