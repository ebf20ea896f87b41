"""Looking for a stored text on the pages near the form that took it."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain, islice

from tests.simulation.community import Community
from tests.simulation.faults import Fault, Promise
from tests.simulation.pages import RECORD, REFERENCE_NUMBER, Page, name_page, name_route
from tests.simulation.sending import Press, map_marks, name_field

MOST_PAGES = 20
EDITING = ("编辑", "修改")


def check_shown(community: Community, presses: list[Press]) -> list[Page]:
    """What was stored stands on the page that follows, on one that is a few links away, or in the staff's record.

    Returns the pages on which something was found.
    """
    last = presses[-1]
    written = " ".join(write.values for write in last.writes)
    unseen = {
        mark: name
        for mark, name in map_marks(last).items()
        if mark in written and _is_to_be_sought(community, name_field(last, name))
    }

    nearby_pages = islice(_list_nearby_pages(community, presses, written), MOST_PAGES)
    pages = chain(nearby_pages, _list_staff_records(community, last))
    showing_pages = []
    while unseen and (page := next(pages, None)):
        if any(mark in page.html.lower() for mark in unseen):
            showing_pages.append(page)
        unseen = {mark: name for mark, name in unseen.items() if mark not in page.html.lower()}
        if page is not last.answer:  # a search costs many pages, so each field gets one in a life
            community.account.sought_fields.update(name_field(last, name) for name in map_marks(last).values())

    for mark, name in unseen.items():
        community.report(Promise.SHOWN, name_field(last, name), f"{last.form.fields[name].label} {mark} is not found")
    return showing_pages


def _is_to_be_sought(community: Community, field: str) -> bool:
    return field not in community.account.sought_fields and not Fault(Promise.SHOWN, field).is_exempt


def _list_nearby_pages(community: Community, presses: list[Press], written: str) -> Iterator[Page]:
    """Yield the answer to a form, and then the pages that it leads to, those of the stored rows first."""
    first, last = presses[0], presses[-1]
    app, _colon, _name = name_route(last.button.url).partition(":")
    written_keys = written.replace("-", "")
    opened_urls = {last.answer.url}
    opened_kinds = {name_page(last.answer.url)}

    def rank(url: str) -> tuple[bool, ...]:
        names_written_row = any(key.replace("-", "") in written_keys for key in RECORD.findall(url))
        return url != record_url, not names_written_row, name_page(url) in opened_kinds, "?" in url

    page = last.answer
    record_url, _mark, _query = first.page.url.partition("?")
    waiting_urls = [record_url, first.page.url, *_list_app_urls(first.page, app)]
    while True:
        yield page
        waiting_urls = [url for url in waiting_urls + _list_app_urls(page, app) if url not in opened_urls]
        if not waiting_urls:
            return

        url = min(waiting_urls, key=rank)
        opened_urls.add(url)
        opened_kinds.add(name_page(url))
        page = community.request(first.page.user, url)


def _list_staff_records(community: Community, press: Press) -> Iterator[Page]:
    """Yield the staff's pages of the records that a form's address names, as the search for their number finds them."""
    for number in dict.fromkeys(REFERENCE_NUMBER.findall(f"{press.page.url} {press.button.url}")):
        for user in community.list_users("staff"):
            record = community.request(user, f"/search/?q={number}")
            yield record
            for url in dict.fromkeys(link.url for link in record.list_links(record.main)):
                if REFERENCE_NUMBER.search(url) and url.startswith("/desk/") and url.endswith("/"):
                    yield community.request(user, url)


def _list_app_urls(page: Page, app: str) -> list[str]:
    """Return a page's links to the pages of an app that show records, or open with their values."""
    return [
        link.url
        for link in page.list_links(page.tree)
        if name_route(link.url).startswith(app)
        and (link.label.startswith(EDITING) or not any(word in link.url for word in ("do=", "save=", "sort=", ".pdf")))
    ]
