"""PDFs of a lending station: overdue list, reader's receipt, labels, new books and missing copies."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any

from django.db.models import Prefetch
from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.models import OPEN_STATES, Box, Copy, Loan, Station, Stocktake
from mulin.apps.sharing.queries import catalogue, loans, stations, stocktaking
from mulin.apps.sharing.rules.lending_terms import get_requested_loan_period
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Person
from mulin.core.places import opening_hours
from mulin.core.places.open_days import describe_closure
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict, get_community_title
from mulin.core.refusals import require
from mulin.engines import typeset
from mulin.engines.typeset import Column

NEW_BOOK_PERIOD = timedelta(days=60)
MOST_NEW = 8
MOST_ROWS = 2000
_LONGEST_TITLES_CELL = 2000  # characters
_LONGEST_LABEL_TITLE = 40
_LONGEST_POSTER_NOTE = 60
_NEW_COPIES_READ = 10 * MOST_NEW  # more than are shown, as several may be of one book


def _build_pdf_header(station: Station) -> dict[str, Any]:
    return {"community": str(station), "phone": stations.get_station_phone(station), "english": is_english_active()}


def _render_list_pdf(
    station: Station, file: str, now: datetime, discloses: Disclosure, **sheet_fields: Any
) -> HttpResponse:
    sheet = typeset.ListSheet(day=to_local_date(now), **_build_pdf_header(station), **sheet_fields)
    return render_pdf_response("list", sheet, file=file, place_path=station.place_path, discloses=discloses)


def _describe_borrower_phone(person: Person) -> str:
    """Return the number to call, or why there is none."""
    if not person.phone:
        return _("未留电话")

    return person.callable_phone or _("已撤回电话授权")


def render_overdue_list(station: Station, viewer: Viewer, now: datetime) -> HttpResponse:
    """Render the PDF of overdue loans, one row per borrower; only a worker's copy has telephone numbers."""
    is_overdue = loans.build_overdue_filter(to_local_date(now))
    overdue_loans = gate.filter_visible(Loan.objects.filter(is_overdue, station=station), viewer, "desk")
    borrowers = annotate_deaths(Person.records.prefetch_related("consents"))
    overdue_loans = overdue_loans.select_related("item").prefetch_related(Prefetch("person", borrowers))
    loans_by_person: dict[Person, list[Loan]] = {}
    for loan in overdue_loans.order_by("due_on", "pk")[:MOST_ROWS]:
        if loan.person:
            loans_by_person.setdefault(loan.person, []).append(loan)

    group_loans = overdue_loans.filter(person=None, group__isnull=False).select_related("group")
    group_rows = [
        (str(loan.group), loans.get_group_phone(loan), loan.describe_pieces(), format_short_date(loan.due_on), "")
        for loan in loans.merge_pieces(group_loans.order_by("due_on", "pk")[:MOST_ROWS])
    ]
    require(loans_by_person or group_rows, _("暂无逾期未还的记录。"))
    shows_phones = viewer.can(stations.LEND_PERMISSION, station.place_path)
    table = []
    for person, person_loans in loans_by_person.items():
        borrower = " ".join([person.name, get_community_title(person.place_path), person.departure_label])
        phone = _describe_borrower_phone(person) if shows_phones and not person.died else ""
        titles = " ".join(loan.describe_pieces() for loan in loans.merge_pieces(person_loans))[:_LONGEST_TITLES_CELL]
        earliest_due_day = format_short_date(person_loans[0].due_on)
        table.append((borrower, phone, titles, earliest_due_day, ""))  # the last column is filled in by hand

    intro = [_("仅作提醒，不收罚款。借用内容只告知本人，本名单用后请销毁。")]
    if not shows_phones:
        intro.append(_("电话号码仅在社工打印的名单上显示。"))

    disclosure = Disclosure(
        [person.uuid for person in loans_by_person],
        field="phone" if shows_phones else "loans",
        purpose=gettext_noop("打电话提醒归还"),
    )
    columns = [
        Column(_("借用人"), share=5),
        Column(_("电话"), share=6),
        Column(_("图书或物品"), share=9),
        Column(_("到期日"), share=4),
        Column(_("催还结果"), share=4),
    ]
    return _render_list_pdf(
        station,
        file="late",
        now=now,
        discloses=disclosure,
        title=_("催还名单"),
        columns=columns,
        rows=[*table, *group_rows],
        intro=intro,
        row_mm=12,
        lying=True,  # landscape
    )


def _build_receipt_line(loan: Loan, times: int) -> typeset.Step:
    if loan.state == Loan.State.OUT:
        status = _("%(day)s前归还") % {"day": format_short_date(loan.due_on)}
        return typeset.Step(loan.describe_pieces(), when=status, state="line")

    day = ""
    if not loan.item.is_book:
        starts_at, _ends_at = get_requested_loan_period(loan)
        day = format_short_date(to_local_date(starts_at))
    repeats = f"×{times}" if times > 1 else ""
    status = " ".join([day, str(loan.get_state_display()), repeats]).strip()
    return typeset.Step(loan.describe_pieces(), when=status, state="line")


def render_loan_receipt(person: Person, rows: Sequence[Loan], now: datetime) -> HttpResponse:
    """Render a large-print PDF of a person's open loans and due dates, with each station's hours."""
    steps_by_station: dict[Station, list[typeset.Step]] = {}
    for loan, times in loans.group_loans_by_request(loan for loan in rows if loan.state in OPEN_STATES):
        steps_by_station.setdefault(loan.station, []).append(_build_receipt_line(loan, times))

    blocks: list[Any] = [typeset.Paragraph(person.name)]
    for station, steps in steps_by_station.items():
        hours = opening_hours.describe_opening_hours(parse_opening_hours(station.facility.hours))
        blocks += [typeset.Heading(str(station)), typeset.Steps(steps), typeset.Paragraph(hours)]
        if closure := describe_closure(station.facility, to_local_date(now)):
            blocks.append(typeset.Paragraph(closure))

    closing_text = _("如不能按时归还，可来电续借。") if steps_by_station else _("暂无在借的图书或物品。")
    blocks.append(typeset.Paragraph(closing_text))

    first_station = next(iter(steps_by_station), None)
    path = first_station.place_path if first_station else person.place_path
    community_title = get_community_title(path)
    if first_station:
        phone = stations.get_station_phone(first_station)
    else:
        phone = choose_duty_phone(find_community_of_path(path), find_subdistrict())

    receipt = typeset.LargePrint(
        title=_("借书条"),
        blocks=blocks,
        community=community_title,
        phone=phone,
        printed=to_local_date(now),
        english=is_english_active(),
    )
    disclosure = Disclosure([person.uuid], field="loans", purpose=gettext_noop("打印借书条"))
    return render_pdf_response("large_print", receipt, file="borrowed", place_path=path, discloses=disclosure)


def render_copy_labels(copies: Sequence[Copy], station: Station) -> HttpResponse:
    """Render a PDF with a barcode and spine label for each copy."""
    require(copies, _("该批次没有可打印的标签，请核对日期和批次。"))
    labels = [
        typeset.Label(
            title=copy.item.title[:_LONGEST_LABEL_TITLE],
            owner=str(station),
            code=copy.barcode,
            spine=copy.item.call_number,
        )
        for copy in copies
    ]
    return render_pdf_response("label", labels, file="labels", discloses=NOBODY)


def render_box_labels(box: Box, station: Station) -> HttpResponse:
    """Render a PDF with two barcode labels for the sides of a book box."""
    label = typeset.Label(title=_("书箱"), owner=str(station), code=box.barcode)
    return render_pdf_response("label", [label] * 2, file="box", discloses=NOBODY)


def render_new_books_poster(station: Station, address: str, now: datetime) -> HttpResponse:
    """Render a poster of the books that a station added in the last two months."""
    new_copies = catalogue.list_new_books(station.place_path, now - NEW_BOOK_PERIOD, now).filter(station=station)
    distinct_items = list(dict.fromkeys(copy.item for copy in new_copies[:_NEW_COPIES_READ]))
    require(distinct_items, _("近两个月没有新书入库。"))

    steps = []
    for item in distinct_items[:MOST_NEW]:
        note = f"{item.author} {item.call_number}"[-_LONGEST_POSTER_NOTE:]  # cut in front, to keep the call number
        steps.append(typeset.Step(str(item), when=note, state="line"))

    blocks: list[Any] = [
        typeset.Steps(steps),
        typeset.Paragraph(opening_hours.describe_opening_hours(parse_opening_hours(station.facility.hours))),
        typeset.Paragraph(_("出行不便的居民可来电预约，由邻居送书上门。")),
    ]
    poster = typeset.LargePrint(
        title=_("新书上架"),
        blocks=blocks,
        printed=to_local_date(now),
        link=f"{address}?at={station.uuid}",
        points=20,
        **_build_pdf_header(station),
    )
    return render_pdf_response("large_print", poster, file="new-books", place_path=station.place_path, discloses=NOBODY)


def render_missing_copies(stocktake: Stocktake, now: datetime) -> HttpResponse:
    """Render the PDF of the copies that a stocktake has not yet found, in shelf order."""
    rows = [
        (copy.item.call_number, copy.item.title, copy.barcode, "")
        for copy in stocktaking.list_missing_copies(stocktake)[:MOST_ROWS]
    ]
    require(rows, _("已全部盘到。"))
    columns = [
        Column(_("索书号"), share=3),
        Column(_("名称"), share=7),
        Column(_("条码"), share=3),
        Column(_("已找到"), share=2),
    ]
    return _render_list_pdf(
        stocktake.station, file="missing", now=now, discloses=NOBODY, title=_("未盘清单"), columns=columns, rows=rows
    )
