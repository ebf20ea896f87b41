"""The actions that change how one sheet of a form is filled in.

`setup.mode` says what the form is about: a list of residents or households (`LISTS`), `ONE` person, `COUNTS`, or the
`RECORDS` of an app, such as hotline tickets. `opened.layout` describes the sheet's table, and is None for a
form that has only labelled blanks. `opened.day` is the reference date of the data. `answers` are the worker's choices
for this one fill, such as which resident a row means.

A list that is uploaded with people already in it has its empty cells filled in. With `setup.update_rows` it is also
brought up to date: those who no longer qualify are removed, and those who now do are added. With `setup.replace_rows`
its rows are discarded and the list is made anew.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from functools import partial

from django.utils.translation import gettext as _

from mulin.apps.sheets.actions import fills
from mulin.apps.sheets.forms.fills import (
    PersonForm,
    RecordKeyForm,
    ResidentSelectionForm,
)
from mulin.apps.sheets.forms.rows import RowsForm
from mulin.apps.sheets.forms.setup import CodesForm, ColumnsForm, LayoutForm, OtherSheetsForm
from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.initial_setup import (
    list_completed_form_fills,
    propose_form_setup,
    propose_title,
    propose_update_date,
)
from mulin.apps.sheets.queries.other_sheets import (
    list_other_sheet_names,
)
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.single_forms import FOR_EACH, RECORD
from mulin.apps.sheets.rules.setup import BY_ROW, LISTS, FormSetup, RowMode
from mulin.core.access.person_lookup import resolve_person_field
from mulin.core.dates import to_local_date
from mulin.core.places.queries import find_community_of_path
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

_MAX_ROW_NUMBER_DIGITS = 6


class SheetCorrections:
    """The corrections of one sheet's selection, columns, codes, rows and layout.

    A `form` parameter is the Django form that the worker posted. `opened.parsed` is the parsed spreadsheet, and
    `fill.form` is the database record of the form, which its fills share.
    """

    def __init__(self, request: Request, fill: Fill, opened: OpenForm, plan: FillPlan) -> None:
        self.request = request
        self.fill = fill
        self.opened = opened
        self.plan = plan
        self.setup = opened.setup
        self.viewer = request.viewer
        other_sheet = opened.parsed.sheet if opened.is_other_sheet else ""
        # `change(setup=..., ...)` stores a new setup for this sheet.
        self.change = partial(fills.update_form_fill, fill=fill, by=request.viewer, other_sheet=other_sheet)

    def save_selection(self, form: ResidentSelectionForm) -> None:
        """Store the selection of residents, the reference date and the place."""
        setup = form.build_setup()
        day = form.cleaned_data["day"]
        if "title" not in form.changed_data:
            setup = self._propose_title(setup, day)
        self.change(setup=setup, day=day, place=form.cleaned_data.get("place"), answers=form.answers)

    def _propose_title(self, new_setup: FormSetup, day: date) -> FormSetup:
        """Return `new_setup` with its `title`, which overrides the one printed in the file, set to suit `day`.

        For example, when a list headed "Allowances for May" is brought up to date in June, the override is
        "Allowances for June". An empty `title` means no override.
        """
        was_updating = self.setup.update_rows
        will_update = new_setup.update_rows
        if was_updating and not will_update:
            return replace(new_setup, title="")

        starts_update = will_update and not was_updating
        is_override_outdated = bool(new_setup.title) and day != self.opened.day
        if starts_update or is_override_outdated:
            return replace(new_setup, title=self._build_title_override(day, is_update=will_update))

        return new_setup

    def _build_title_override(self, day: date, *, is_update: bool) -> str:
        """Return the printed title with its month moved to suit `day`, or "" if it needs no change."""
        last_fill = list_completed_form_fills(self.fill.form, self.fill.place).exclude(pk=self.fill.pk).first()
        printed_title = self.opened.parsed.title
        return propose_title(printed_title, day, last_fill, is_update=is_update)

    def start_update(self, _form: object) -> None:
        """Bring the list that the file came with up to date."""
        day = self._choose_update_day()
        setup = replace(self.setup, update_rows=True, replace_rows=False)
        self.change(setup=self._propose_title(setup, day), day=day)

    def _choose_update_day(self) -> date:
        """Return the reference date to which the list is brought up to date."""
        opened = self.opened
        # The office sets the date of a collected form, and a further sheet shares the date of the first one.
        if self.fill.collection_id or opened.is_other_sheet:
            return opened.day

        # If `opened.day` is still the date printed in the file, and is past, it moves on: on 10 July, 31 May becomes
        # 31 July. Any other date stays.
        return propose_update_date(opened.day, printed=opened.parsed.day, today=to_local_date(opened.now))

    def cancel_update(self, _form: object) -> None:
        """Keep every row that the file came with, and only fill its empty cells."""
        self.change(setup=replace(self.setup, update_rows=False, title=""))

    def save_person(self, form: PersonForm) -> None:
        """Store the resident that a one-person form is about, and use that resident's community."""
        person = resolve_person_field(form, "name", self.viewer)
        # The answer FOR_EACH asks for a copy for every selected resident. Choosing one resident switches that off.
        answers = {"person": str(person.uuid), FOR_EACH: ""}
        self.change(setup=self.setup, place=find_community_of_path(person.place_path), answers=answers)

    def save_layout(self, form: LayoutForm) -> None:
        """Read the worksheet again with the chosen sheet, header rows and mode, and store the setup that follows."""
        reopened, title = self._reopen_with_layout(form)

        # Another sheet or other header rows (`first` to `last`) amount to another table, so its mode is inferred anew
        # and the answers are cleared. If the worker has changed the mode as well, that mode and the answers are kept.
        has_header_moved = any(name in form.changed_data for name in ("sheet", "first", "last"))
        if has_header_moved and "mode" not in form.changed_data:
            proposed_setup = propose_form_setup(reopened, title)
            # `change` merges the answers into the stored ones, so each has to be overwritten with "".
            cleared_answers = dict.fromkeys(self.opened.answers, "")
        else:
            proposed_setup = propose_form_setup(reopened, title, mode=form.cleaned_data["mode"])
            cleared_answers = {}

        self.change(setup=self._keep_slot_assignments(proposed_setup), answers=cleared_answers)

    def _reopen_with_layout(self, form: LayoutForm) -> tuple[OpenForm, str]:
        """Return the file as it is read with the chosen layout, and its title."""
        chosen_setup = form.build_setup()
        reread_form = parse_form_file(self.opened.data, chosen_setup, self.viewer)

        title = self.fill.title
        if "sheet" in form.changed_data:
            # Another sheet lists other people. `query` selects the residents, and None has it proposed anew.
            title = reread_form.title or title
            chosen_setup = replace(chosen_setup, query=None)

        return replace(self.opened, setup=chosen_setup, parsed=reread_form), title

    def _keep_slot_assignments(self, new_setup: FormSetup) -> FormSetup:
        """Return the new setup with the worker's earlier choices of what goes into each slot.

        A slot is a place to fill in: a column or named row of the table, or a labelled blank such as "Filled in by".
        The choice for a column or row is kept if the new setup still has it. The setup proposed for a table lists no
        blanks, so their choices (keys that begin with "blank:") are kept without that test.

        All choices are dropped if the mode has changed, except from one kind of list to another.
        """
        stays_a_list = new_setup.mode in LISTS and self.setup.mode in LISTS
        if new_setup.mode != self.setup.mode and not stays_a_list:
            return new_setup

        kept_slots = {
            key: assignment
            for key, assignment in self.setup.slots.items()
            if key in new_setup.slots or key.startswith("blank:")
        }
        return replace(new_setup, slots={**new_setup.slots, **kept_slots})

    def save_row_answers(self, form: RowsForm) -> str:
        """Store the worker's answers to questions on the form's rows; return the next batch's URL, if any."""
        self.change(setup=self.setup, answers=form.answers)
        return f"{self.request.path}?do=rows&start={form.next_start}" if form.next_start else ""

    def build_actions(self) -> dict[str, Action]:
        """Return the actions that change what is filled in."""
        opened = self.opened
        is_collected = self.fill.collection_id is not None  # the office sent this form to the communities
        is_list = self.setup.mode in LISTS
        if is_list:
            selection_label = _("人员和日期")
        elif self.setup.mode == RowMode.ONE:
            selection_label = _("批量填写")
        else:
            selection_label = _("范围和日期")

        is_empty_list = is_list and not opened.has_rows
        actions = {
            "who": Action(
                selection_label,
                self.save_selection,
                partial(ResidentSelectionForm, opened=opened, fixed_place=is_collected),
                button=_("保存"),
                note=_("不选条件则包含全部居民。") if is_empty_list else "",
                icon="funnel",
                frequent=self.setup.mode == RowMode.ONE,
                edits=True,
            ),
            "columns": Action(
                _("调整各列"),
                lambda form: self.change(setup=replace(self.setup, slots=form.assignments)),
                partial(ColumnsForm, opened=opened),
                button=_("保存"),
                note=_("下载后，所有社区再填此表时都将沿用该设置；统一填写的内容仅用于本社区。"),
                fields="sheets/columns_fields.html",
                icon="layout-list",
                edits=True,
            ),
            "codes": Action(
                _("核对写法"),
                lambda form: self.change(setup=form.build_setup()),
                partial(CodesForm, opened=opened, plan=self.plan),
                offered=bool(self.plan.codes),
                button=_("保存"),
                note=_("请核对档案中的各项内容在本表中的写法，只需核对一次。"),
                icon="list-checks",
            ),
        }
        if self.setup.mode == RowMode.ONE:
            actions["person"] = Action(_("选择居民"), self.save_person, PersonForm, button=_("保存"), icon="user-round")
        elif self.setup.mode == RowMode.RECORDS and opened.layout is None:  # a form about one record, found by its key
            actions["record"] = Action(
                _("填写编号"),
                lambda form: self.change(setup=self.setup, answers={RECORD: form.cleaned_data["key"]}),
                RecordKeyForm,
                button=_("保存"),
                icon="search",
            )

        if opened.has_rows:
            actions |= self._build_row_actions()

        # The layout of a collected form is the office's to set. A community may adjust it only for a copy that it has
        # completed itself and uploaded, which is what `is_submission` marks.
        may_change_layout = not is_collected or self.setup.is_submission
        if opened.layout and may_change_layout:
            layout_form = partial(LayoutForm, opened=opened)
            actions["layout"] = Action(
                _("调整表头"), self.save_layout, layout_form, button=_("保存"), icon="layers", edits=True
            )

        if list_other_sheet_names(opened) and not (is_collected or opened.is_other_sheet):
            actions["sheets"] = Action(
                _("选择工作表"),
                lambda form: self.change(setup=replace(self.setup, others=form.cleaned_data["sheets"])),
                partial(OtherSheetsForm, opened=opened),
                button=_("保存"),
                icon="layers",
            )

        return actions

    def _build_row_actions(self) -> dict[str, Action]:
        """Return the actions on the rows that the file came with."""
        plan = self.plan
        start = self.request.GET.get("start", "")
        is_row_number = start.isdecimal() and len(start) <= _MAX_ROW_NUMBER_DIGITS
        first_row_number = int(start) if is_row_number else 0

        # `plan.update` is set while a list is brought up to date. The worker then decides on the rows that are about
        # to be removed, and on those that were matched to no resident.
        has_undecided_update = plan.update and (
            plan.update.outdated_row_numbers or any(not match.person for match in plan.matches)
        )
        has_column_chosen_by_row = self.setup.uses_source(BY_ROW)  # the worker picks its value for each row
        has_uncertain_match = any(match.candidates for match in plan.matches)  # the residents whom a row may mean
        needs_checking = bool(has_undecided_update) or has_column_chosen_by_row or has_uncertain_match

        actions = {
            "rows": Action(
                _("逐行核对"),
                self.save_row_answers,
                partial(RowsForm, opened=self.opened, plan=plan, start=first_row_number),
                offered=needs_checking,
                button=_("保存"),
                note=_("未确认的行不会填写。"),
                icon="check",
                edits=True,
            )
        }
        if self.setup.mode in LISTS:
            actions["update"] = Action(
                _("按档案更新名单"),
                self.start_update,
                offered=not self.setup.update_rows,
                note=_(
                    "移除不再符合条件的人员，加入新符合的人员，并更新年龄和标题中的月份；其余已填内容不变。"
                    "下载前可预览变化。"
                ),
                success="",
                icon="rotate-ccw",
            )
            actions["keep_rows"] = Action(
                _("不更新名单，仅补全空白"),
                self.cancel_update,
                offered=self.setup.update_rows,
                success="",
                icon="undo-2",
            )

        return actions
