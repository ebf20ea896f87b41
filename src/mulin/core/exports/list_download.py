"""Downloading a staff list as a spreadsheet: all its rows, as the page filters them, with Chinese headings.

The headings are those that the importer of the same kind of list expects, so a download can be imported.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from django.http import HttpRequest, HttpResponse
from django.utils import timezone, translation
from django.utils.functional import Promise

from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.spreadsheets import build_csv, build_xlsx

FILE_FORMATS: dict[str, tuple[str, Callable[[Iterable[Sequence[object]]], bytes]]] = {
    "xlsx": ("application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", build_xlsx),
    "csv": ("text/csv; charset=utf-8", build_csv),
}


def build_spreadsheet_response(
    request: HttpRequest,
    title: str | Promise,
    table: Callable[[], Iterable[Sequence[object]]],
    *,
    discloses: Disclosure,
    form: str = "",
    held: Callable[[], str] | None = None,
) -> HttpResponse | None:
    """Return a list as a file if `form` or the URL (`?save=xlsx`) asks for one, otherwise None.

    `table` gives the headings, then the rows. It is evaluated in Chinese, whatever the page's language.
    `form` is a key of `FILE_FORMATS`. `held` gives the text of a workbook's `add_held_sheet`.
    """
    extension = form or request.GET.get("save", "")
    if extension not in FILE_FORMATS:
        return None

    content_type, build_file = FILE_FORMATS[extension]
    with translation.override("zh-hans"):
        content = build_xlsx(table(), held()) if held and extension == "xlsx" else build_file(table())
        response = HttpResponse(content, content_type=content_type)
        file_name = f"{title}-{to_local_date(timezone.now())}.{extension}"
    return mark_as_download(response, file_name, discloses=discloses)
