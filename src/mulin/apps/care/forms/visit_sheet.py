"""The form for a paper sheet of helpers' visits."""

from __future__ import annotations

from datetime import date
from typing import Any

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, override

from mulin.apps.care.rules.codes import OUTCOMES
from mulin.core import parsing
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import ListedName, NameQuestions, match_name_list
from mulin.core.refusals import catch_refusal, require
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm

_LONGEST_NAME = 120
_MOST_MINUTES = 8 * 60
_HELPER = ImportField("helper", gettext_lazy("帮扶人"), ("结对党员", "志愿者", "义工"))
_PERSON = ImportField("person", gettext_lazy("走访对象"), ("帮扶对象", "服务对象"), required=True)
_DAY = ImportField("day", gettext_lazy("日期"), ("走访日期", "服务日期"), required=True)
_CLOCK = ImportField("clock", gettext_lazy("开始时间"), ("到达时间",))
_MINUTES = ImportField("minutes", gettext_lazy("分钟"), ("分钟数",))
_OUTCOME = ImportField("outcome", gettext_lazy("走访结果"), ("情况", "结果"))


def _parse_minutes(text: str) -> int:
    minutes = parsing.parse_int(text.removesuffix("分钟"))
    require(0 < minutes <= _MOST_MINUTES, _("请填写不超过 %(n)s 的分钟数。") % {"n": _MOST_MINUTES})
    return minutes


def _parse_outcome(text: str) -> str:
    codes = {str(label): code for code, label in OUTCOMES.items()}
    with override("zh-hans"):
        codes |= {str(label): code for code, label in OUTCOMES.items()}
    require(text in codes, _("没有“%(text)s”这个结果，请清空后从列表中选择。") % {"text": text})
    return codes[text]


def _match_one_name(row: PaperRow, code: str, viewer: Viewer) -> list[ListedName]:
    """Return the one name in a cell; with no name or several, return none, which the form reports."""
    day: date | None = None
    with catch_refusal():
        day = parsing.parse_typed_date(row.texts["day"])

    text = row.texts[code][:_LONGEST_NAME]
    names = match_name_list(text, viewer, within="", on=day, with_guests=code == "helper", with_moved=True)
    return names if len(names) == 1 and not names[0].is_unit else []


class VisitSheetForm(PaperSheetForm):
    """The form for helpers' visits; `residents` and `helpers` hold each row's people, by its number."""

    needs_helper = True

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        columns = [
            PaperColumn(_HELPER, max_length=_LONGEST_NAME),
            PaperColumn(_PERSON, max_length=_LONGEST_NAME),
            PaperColumn(_DAY, example=timezone.localdate().isoformat(), repeats=True, parse=parsing.parse_typed_date),
            PaperColumn(_CLOCK, example=_("选填"), parse=parsing.parse_time_of_day),
            PaperColumn(_MINUTES, example=_("选填"), parse=_parse_minutes),
            PaperColumn(_OUTCOME, example=_("选填"), choices=list(map(str, OUTCOMES.values())), parse=_parse_outcome),
        ]
        super().__init__(*args, columns=columns)
        self.residents: dict[int, NameQuestions] = {}
        self.helpers: dict[int, ParticipantQuestions] = {}

        # Questions about names are fields, so they must exist before the form is validated.
        for row in self.rows:
            names = _match_one_name(row, "helper", viewer)
            self.helpers[row.number] = ParticipantQuestions(self, names, viewer, row.get_field_name("helper"))
            names = [name for name in _match_one_name(row, "person", viewer) if name.candidates]
            self.residents[row.number] = NameQuestions(self, names, row.get_field_name("person"), residents_only=True)

    def _check_names(self, row: PaperRow) -> None:
        if self.needs_helper and not row.texts["helper"]:
            self.add_error(row.get_field_name("helper"), _("请填写帮扶人。您本人的走访请用随手记。"))
        for code, questions in (("helper", self.helpers[row.number]), ("person", self.residents[row.number])):
            if row.texts[code] and not questions.entries:
                self.add_error(row.get_field_name(code), _("居民档案中没有此人，或填写了多个姓名。"))

    def clean(self) -> None:
        """Read every row, and mark every cell that cannot be read."""
        super().clean()
        for row in self.rows:
            self._check_names(row)
            if row.texts["minutes"] and not row.texts["clock"]:
                self.add_error(row.get_field_name("clock"), _("登记服务时长须填写开始时间。"))
