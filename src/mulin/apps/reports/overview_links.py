"""URLs from each figure of the overview to the list of the rows it counts."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlencode

from django.urls import reverse

from mulin.apps.reports.queries.overview import TOTAL, Period


class OverviewLinks:
    """The builder of an overview's links, for the whole or for one category."""

    def __init__(self, place: str) -> None:
        self.place = place
        self.matters = reverse("voice:desk")
        # The address that a figure's name is appended to, found by reversing once with a stand-in name.
        self.rows = reverse("reports:figure_rows", args=["name"]).removesuffix("name/")

    def _build_query(self, group: str, **more: str | Sequence[str]) -> str:
        """Return the query string for a table row, leaving out empty parameters.

        `group` is a category. For the row of totals it is `TOTAL`, which is "" and so filters nothing.
        """
        scope = {"place": self.place, "category": group}
        filled_parameters = {name: value for name, value in (more | scope).items() if value}
        return urlencode(filled_parameters, doseq=True)

    def build_state_url(self, state: str, group: str = TOTAL, units: Sequence[str] = ()) -> str:
        """Return the URL of the list of matters that are currently in a state."""
        return f"{self.matters}?{self._build_query(group, state=state, unit=units)}"

    def build_figure_url(self, name: str, period: Period, group: str = TOTAL) -> str:
        """Return the URL of the list of records that an overview statistic counts in a period."""
        days = {"from": str(period.first_day), "to": str(period.last_day)}
        return f"{self.rows}{name}/?{self._build_query(group, **days)}"

    def build_building_url(self, path: str, *, late: bool = False) -> str:
        """Return the URL of the matters behind a building's map pin."""
        query = {"building": path}
        if late:
            query["state"] = "late"
        return f"{self.rows}pinned/?{urlencode(query)}"
