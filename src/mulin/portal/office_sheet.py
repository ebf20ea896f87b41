"""批量登记任职: the office holders of an organisation in one table."""

from __future__ import annotations

from functools import partial

from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import UNKNOWN_DAY
from mulin.core.gate import Viewer
from mulin.core.groups import actions
from mulin.core.groups.models import Group
from mulin.core.parsing.days import parse_rough_date
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person
from mulin.core.records import idempotency
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench import Action, paper_sheet
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm

_COLUMNS = (
    PaperColumn(ImportField("who", gettext_lazy("姓名"), (), required=True)),
    PaperColumn(
        ImportField("title", gettext_lazy("职务"), (), required=True), repeats=True, max_length=actions.LONGEST_TITLE
    ),
    PaperColumn(
        ImportField("starts_on", gettext_lazy("任期开始日期"), ("任职时间", "任职日期")), parse=parse_rough_date
    ),
    PaperColumn(ImportField("ends_on", gettext_lazy("任期结束日期"), ("届满时间", "届满日期")), parse=parse_rough_date),
)


def _record_term(row: PaperRow, holder: Person | GuestDetails, group: Group, viewer: Viewer) -> None:
    end = row.values["ends_on"]
    with row.blame_cell("who"):
        actions.appoint_unless_terms_overlap(
            group=group,
            title=row.texts["title"],
            person=holder if isinstance(holder, Person) else None,
            holder_name=holder.name,
            starts_on=row.values["starts_on"] or UNKNOWN_DAY,
            ends_on=None if end == UNKNOWN_DAY else end,
            by=viewer,
            now=timezone.now(),
        )


def build_office_sheet_action(group: Group, viewer: Viewer) -> Action:
    """Return the action that enters several terms of office, all or none."""

    @transaction.atomic
    def save_sheet(form: PaperSheetForm) -> None:
        if idempotency.claim_form_token(form.cleaned_data["key"], now=timezone.now()) is not None:
            return

        holders = [resolve_person_or_guest(form, row.get_field_name("who"), viewer) for row in form.rows]
        for row, holder in zip(form.rows, holders, strict=True):
            _record_term(row, holder, group, viewer)

    return Action(
        _("批量登记任职"),
        save_sheet,
        partial(PaperSheetForm, columns=_COLUMNS),
        offered=group.ended_on is None,
        note=_("姓名和职务将对外公开。无居民档案的，请在姓名后加“不在册”。日期可写“2021年3月”，不详可留空。"),
        button=_("保存"),
        icon="list-checks",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )
