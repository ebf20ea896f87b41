"""Quantities that several pages and papers state, and that must be the same in all of them."""

from __future__ import annotations

import re
from datetime import date
from typing import NamedTuple

from django.db.models import Sum

from tests.mission.installation import SECRETARY
from tests.simulation.community import FIRST_DAY, PASSER_BY, Community
from tests.simulation.faults import Promise
from tests.simulation.pages import read_text
from tests.simulation.tables import filter_rows

YEAR = FIRST_DAY.year
HOURS = r"([\d.]+)小时(?:(\d+)分)?"
XML_TAG = re.compile(r"<[^>]+>")


class Source(NamedTuple):
    """A page or a paper. A Word file that a button gives has that button's values."""

    user: str
    url: str
    button: tuple[tuple[str, str], ...] = ()


class Statement(NamedTuple):
    """Where a quantity stands; `pattern` finds it in the words without spaces."""

    source: Source
    pattern: str
    rounding: float = 0  # how far it may be off


class Quantity(NamedTuple):
    name: str
    statements: list[Statement]
    counted: float | None = None  # from the tables, where that needs none of Mulin's rules


def _build_summary_sources(user: str, first_day: date, last_day: date) -> tuple[Source, Source]:
    url = f"/desk/worklog/summary/?from={first_day}&to={last_day}"
    return Source(user, url), Source(user, url, (("save", "docx"),))


def _list_month_quantities() -> list[Quantity]:
    first_day = FIRST_DAY.date().replace(day=1)
    summaries = _build_summary_sources(SECRETARY, first_day, first_day.replace(day=30))
    page, paper, table = (
        Source(SECRETARY, f"/office/month/{first_day:%Y-%m}/{name}") for name in ("", "month.docx", "month.csv")
    )

    reports = [Statement(source, r"收到(?:居民)?诉求(\d+)[条件]") for source in (page, paper, *summaries)]
    matters = [Statement(source, r"受理事项(\d+)件") for source in (page, paper, *summaries)]
    return [
        Quantity("reports of the first month", [*reports, Statement(table, r"收到诉求,[^,]*,,,(\d+)")]),
        Quantity("matters of the first month", [*matters, Statement(table, r"受理事项,[^,]*,,,(\d+)")]),
    ]


def _build_residents_quantity(today: date) -> Quantity:
    residents = filter_rows("people.Person", guest=False, merged_into=None, left_on=None, place_path__contains="/GH/")
    summaries = _build_summary_sources(SECRETARY, today, today)

    statements = [Statement(source, r"现有居民\d+户、(\d+)人") for source in summaries]
    return Quantity(
        "residents", [*statements, Statement(Source(SECRETARY, "/desk/people/"), r"共(\d+)项")], residents.count()
    )


def _build_hours_quantity(office: str) -> Quantity:
    credited = filter_rows("timebank.Help", state="credited", began__year=YEAR).aggregate(minutes=Sum("minutes"))
    summaries = _build_summary_sources(office, date(YEAR, 1, 1), date(YEAR, 12, 31))

    statements = [
        *(Statement(source, f"计入服务时长{HOURS}", rounding=0.1) for source in summaries),
        Statement(Source(PASSER_BY, f"/hours/?year={YEAR}"), r"([\d.]+)服务小时数", rounding=1),
        Statement(Source(PASSER_BY, f"/hours/year.pdf?year={YEAR}"), f"合计{HOURS}"),
    ]
    return Quantity("volunteer hours", statements, (credited["minutes"] or 0) / 60)


def list_quantities(community: Community) -> list[Quantity]:
    office = "赵刚" if "赵刚" in community.logins else SECRETARY
    return [*_list_month_quantities(), _build_residents_quantity(community.today), _build_hours_quantity(office)]


def _read_words(community: Community, source: Source) -> str:
    page = community.request(source.user, source.url)
    for form, button in page.list_presses():
        if source.button and button.values == {name: [value] for name, value in source.button}:
            page = community.request(source.user, button.url, form.untouched_values | button.values)
            break

    words = read_text(page.main) if page.html else XML_TAG.sub("", community.exchanges[-1].text)
    return "".join(words.split())


def read_quantities(community: Community) -> list[tuple[Quantity, dict[Statement, float]]]:
    """Return each quantity with its values. A page leaves out a figure that is nought, or too small to publish."""
    words_by_source: dict[Source, str] = {}
    readings = []
    for quantity in list_quantities(community):
        values = {}
        for statement in quantity.statements:
            if statement.source not in words_by_source:
                words_by_source[statement.source] = _read_words(community, statement.source)
            if match := re.search(statement.pattern, words_by_source[statement.source]):
                whole, *minutes = filter(None, match.groups())
                values[statement] = float(whole) + sum(map(int, minutes)) / 60
        readings.append((quantity, values))
    return readings


def audit_quantities(community: Community) -> None:
    """Compare each statement with the tables, or else with the quantity's first statement."""
    for quantity, values in read_quantities(community):
        expected = next(iter(values.values()), 0) if quantity.counted is None else quantity.counted
        for statement, value in values.items():
            if round(abs(value - expected), 6) > statement.rounding:
                community.report(Promise.SAME, quantity.name, f"{statement.source} has {value:g}, not {expected:g}")
