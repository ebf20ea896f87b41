"""Every printout that the crawl finds is also built in English, whose longer texts may pass a limit of the typesetter.

The limits are checked when a document's data is built, so `_unset_paper` saves the time of typesetting it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from urllib.parse import urlsplit

import pytest
from django.http import HttpResponse
from django.urls import resolve, reverse

from tests.pages import samples
from tests.pages.samples_voice import NUMBERS
from tests.trust.crawler import (
    WALK,
    Cookies,
    Ground,
    build_client,
    build_form_values,
    identify_page,
    submit_crawled_form,
)

pytestmark = [pytest.mark.django_db, WALK]

ENGLISH = {"language": "en"}
# The printouts are PDFs, the pictures for chat groups, and Word documents.
PRINTOUT_TYPES = ("application/pdf", "image/png", "application/vnd.openxmlformats-officedocument.wordprocessingml")
# The addresses that the samples declare as a PDF, but that no crawled link or form prints.
NOT_REACHED = {
    "access:card_pdf",  # needs a new card's secrets; `test_card_and_link_pages.py` prints it in English
    "access:letter_pdf",  # likewise
    "diary:part",  # the view of "diary:volume", for a year with very many entries
    "diary:part_of",  # likewise
    "voice:said_pdf",  # needs a new receipt's secret; staff print the same receipt at the counter
    "worklog:file",  # an uploaded file
}


def is_printout(answer: HttpResponse) -> bool:
    return answer.headers.get("Content-Type", "").startswith(PRINTOUT_TYPES)


def resolve_url_name(path: str) -> str:
    return resolve(urlsplit(path).path).view_name


def list_linked_printouts(ground: Ground) -> dict[str, Cookies]:
    """Return every link to a kind of printout, with its visitor's cookies; the crawl opened only one of each kind."""
    printout_kinds = {identify_page(page.path) for page in ground.pages if is_printout(page.answer)}
    return {
        link: page.cookies for page in ground.pages for link in page.links() if identify_page(link) in printout_kinds
    }


def list_printed_pages(ground: Ground) -> dict[str, Cookies]:
    """Return the printouts that share the address of a page, which the crawl does not open a second time."""
    query_by_name = {
        "sharing:mine": "print",
        "voice:desk": f"do=print&n={NUMBERS['running']}",
        "voice:pile": f"do=print&n={NUMBERS['waiting']}",
    }
    cookies_by_path = {}
    for name, query in query_by_name.items():
        page = next(page for page in ground.pages if page.path == reverse(name))
        cookies_by_path[f"{page.path}?{query}"] = page.cookies
    return cookies_by_path


def open_printouts(ground: Ground) -> Iterator[tuple[str, HttpResponse]]:
    """Yield the address and the English answer of each printout that needs no form."""
    cookies_by_path = list_linked_printouts(ground) | list_printed_pages(ground)
    for path, cookies in cookies_by_path.items():
        client = build_client(cookies | ENGLISH, raise_request_exception=False)
        with ground.undone():
            answer = client.get(path)
        yield path, answer


def send_printing_forms(ground: Ground) -> Iterator[tuple[str, HttpResponse]]:
    """Yield the address and the English answer of each form that prints, once for each of its buttons."""
    for form, chinese_answer in ground.submissions:
        if not is_printout(chinese_answer):
            continue

        english_form = dataclasses.replace(form, cookies=form.cookies | ENGLISH)
        buttons = [field for field in form.fields.values() if field.kind == "button"]
        presses = [{button.name: value} for button in buttons for value in button.options]
        for press in presses or [{}]:
            with ground.undone():
                values = build_form_values(form, **press)
                answer = submit_crawled_form(english_form, values, raise_request_exception=False)
            yield form.action, answer


@pytest.mark.usefixtures("_unset_paper")
def test_every_printout_is_built_in_english(ground: Ground) -> None:
    answers = [*open_printouts(ground), *send_printing_forms(ground)]

    faults = [f"{path} answers {answer.status_code}" for path, answer in answers if not is_printout(answer)]
    assert not faults, "\n".join(faults)
    assert {answer.headers["Content-Language"] for _path, answer in answers} == {"en"}

    printed_names = {resolve_url_name(path) for path, _answer in answers}
    declared_names = {name for name, reason in samples.NOT_PAGES.items() if "PDF" in reason}
    assert declared_names - printed_names == NOT_REACHED
