"""The rows below an editable list's page, which its script fetches as they come into view.

The script asks once for their keys, and from then on for rows by key. Page numbers would not do: an edit can take a row
out of the filter or move it in the order, and every later row would slip by one.
"""

from __future__ import annotations

from django.core.exceptions import BadRequest
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import JsonResponse, QueryDict
from django.template.loader import render_to_string

from mulin.core.workbench.list_request import ListRequest

LIST_KEYS = "keys"
SHOW_ROWS = "rows"
MAX_SCROLLED_ROWS = 10_000
MAX_FETCHED_ROWS = 50  # their keys must fit into an address


def list_row_keys(list_request: ListRequest) -> JsonResponse:
    """Answer with the keys of the filtered rows in their order, from the requested page on."""
    listing = list_request.listing
    rows = list_request.select_rows(listing.rows)
    page = Paginator(rows, listing.per_page).get_page(list_request.request.GET.get("page"))
    start = (page.number - 1) * listing.per_page
    span = slice(start, start + MAX_SCROLLED_ROWS)

    if isinstance(rows, QuerySet):
        keys = [str(key) for key in rows.values_list(listing.key, flat=True)[span]]
    else:
        keys = [list_request.get_row_key(row) for row in rows[span]]
    return JsonResponse({"keys": keys})


def show_rows(list_request: ListRequest) -> JsonResponse:
    """Answer with the HTML of the rows that the request names, leaving out those that are gone or hidden."""
    listing = list_request.listing
    request = list_request.request
    keys = request.GET.getlist(listing.tick_name)
    if len(keys) > MAX_FETCHED_ROWS:
        raise BadRequest

    # A cell may build its button from the request's query, which must lead back to the list and not to this answer.
    list_query = list_request.build_query()
    list_query.update(list_request.page_parameter)
    request.GET = QueryDict(list_query.urlencode())

    table_rows = list_request.build_rows(list_request.find_rows(keys).values())
    context = {"listing": listing, "asked": list_request, "table_rows": table_rows}
    return JsonResponse({"html": render_to_string("workbench/list_rows.html", context)})
