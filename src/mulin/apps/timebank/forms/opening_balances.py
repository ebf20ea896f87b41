"""The form for a list of existing cards' balances."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.rules.durations import OTHER_UNITS, parse_duration
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import match_name_list
from mulin.core.refusals import catch_refusal, require
from mulin.core.spreadsheet import vocabulary
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm

_HOLDER = ImportField(
    "holder", gettext_lazy("持卡人"), ("姓名", "志愿者", "志愿者姓名", "义工", "义工姓名"), required=True
)
_HOURS = ImportField(
    "hours", gettext_lazy("余额（小时）"), ("余额", "结余", "剩余时长", "结余时长"), required=True, alone=True
)
_DOOR = ImportField("door", gettext_lazy("门牌"), tuple(vocabulary.ADDRESS), numbered=True)


class OpeningBalancesForm(PaperSheetForm):
    """The form for old balances; once it is valid, `holders` and `minutes` hold each row's, by its number."""

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        columns = [
            PaperColumn(_HOLDER),
            PaperColumn(_HOURS, other_units=OTHER_UNITS),
            PaperColumn(_DOOR, example=_("选填")),
        ]
        super().__init__(*args, columns=columns)
        self.holders: dict[int, ParticipantQuestions] = {}
        self.minutes: dict[int, int] = {}
        self._name_faults: dict[int, str] = {}

        # Questions about names are fields, so they must exist before the form is validated.
        for row in self.rows:
            with catch_refusal() as reading:
                self.holders[row.number] = self._ask_about_holder(row, viewer)
            self._name_faults[row.number] = reading.why

    def _ask_about_holder(self, row: PaperRow, viewer: Viewer) -> ParticipantQuestions:
        names = match_name_list(f"{row.texts['holder']} {row.texts['door']}", viewer, within="", with_guests=True)
        names_one_person = len(names) == 1 and not names[0].is_unit
        require(names_one_person or not row.texts["holder"], _("每行请填写一位持卡人。"))
        return ParticipantQuestions(self, names, viewer, prefix=f"who{row.number}")

    def clean(self) -> None:
        """Read every row, and mark every cell that cannot be read."""
        super().clean()
        for row in self.rows:
            self.minutes[row.number] = self.parse_cell(row, "hours", parse_duration) or 0
            if fault := self._name_faults[row.number]:
                self.add_error(row.get_field_name("holder"), fault)
