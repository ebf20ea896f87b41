"""The actions that change how one sheet of a form is filled in."""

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
    """The corrections of one sheet's selection, columns, codes, rows and layout."""

    def __init__(self, request: Request, fill: Fill, opened: OpenForm, plan: FillPlan) -> None:
        self.request = request
        self.fill = fill
        self.opened = opened
        self.plan = plan
        self.setup = opened.setup
        self.viewer = request.viewer
        other_sheet = opened.form.sheet if opened.is_other_sheet else ""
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
        """Return the setup with the title that follows from starting or ending an update, or from another day."""
        ends_update = self.setup.update_rows and not new_setup.update_rows
        if ends_update:
            return replace(new_setup, title="")  # the file keeps its own title

        starts_update = new_setup.update_rows and not self.setup.update_rows
        has_new_day = new_setup.title and day != self.opened.day
        if not starts_update and not has_new_day:
            return new_setup

        last_fill = list_completed_form_fills(self.fill.form, self.fill.place).exclude(pk=self.fill.pk).first()
        title = propose_title(self.opened.form.title, day, last_fill, is_update=new_setup.update_rows)
        return replace(new_setup, title=title)

    def start_update(self, _form: object) -> None:
        """Bring the list that the file came with up to date."""
        opened = self.opened
        keeps_day = self.fill.collection_id or opened.is_other_sheet
        day = opened.day if keeps_day else propose_update_date(opened.day, opened.form.day, to_local_date(opened.now))
        setup = replace(self.setup, update_rows=True, replace_rows=False)
        self.change(setup=self._propose_title(setup, day), day=day)

    def cancel_update(self, _form: object) -> None:
        """Keep every row that the file came with, and only fill its empty cells."""
        self.change(setup=replace(self.setup, update_rows=False, title=""))

    def save_person(self, form: PersonForm) -> None:
        """Store the resident that a one-person form is about, and use that resident's community."""
        person = resolve_person_field(form, "name", self.viewer)
        answers = {"person": str(person.uuid), FOR_EACH: ""}
        self.change(setup=self.setup, place=find_community_of_path(person.place_path), answers=answers)

    def save_layout(self, form: LayoutForm) -> None:
        """Re-read the worksheet with the chosen layout; unchanged columns keep their data unless row type changes."""
        chosen_setup = form.build_setup()
        reread_form = parse_form_file(self.opened.data, chosen_setup, self.viewer)
        reopened = replace(self.opened, setup=chosen_setup, form=reread_form)

        title = self.fill.title
        if "sheet" in form.changed_data:  # another sheet lists other people
            title = reread_form.title or title
            reopened = replace(reopened, setup=replace(chosen_setup, query=None))

        # `first` and `last` are the header's row numbers.
        has_header_moved = any(name in form.changed_data for name in ("sheet", "first", "last"))
        starts_afresh = has_header_moved and "mode" not in form.changed_data
        wanted_mode = "" if starts_afresh else form.cleaned_data["mode"]  # "" has it proposed anew
        proposed_setup = propose_form_setup(reopened, title, mode=wanted_mode)

        cleared_answers = dict.fromkeys(self.opened.answers, "") if starts_afresh else {}
        self.change(setup=self._keep_slot_assignments(proposed_setup), answers=cleared_answers)

    def _keep_slot_assignments(self, new_setup: FormSetup) -> FormSetup:
        """Return the new setup with the data already assigned to its slots, unless the type of row has changed."""
        stays_a_list = new_setup.mode in LISTS and self.setup.mode in LISTS
        if new_setup.mode != self.setup.mode and not stays_a_list:
            return new_setup

        kept_slots = {
            key: assignment
            for key, assignment in self.setup.slots.items()
            if key in new_setup.slots or key.startswith("blank:")  # a labelled blank, not a row or column
        }
        return replace(new_setup, slots={**new_setup.slots, **kept_slots})

    def save_row_answers(self, form: RowsForm) -> str:
        """Store the worker's answers to questions on the form's rows; return the next batch's URL, if any."""
        self.change(setup=self.setup, answers=form.answers)
        return f"{self.request.path}?do=rows&start={form.next_start}" if form.next_start else ""

    def build_actions(self) -> dict[str, Action]:
        """Return the actions that change what is filled in."""
        opened = self.opened
        is_collected = self.fill.collection_id is not None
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
        elif self.setup.mode == RowMode.SOURCE and opened.layout is None:
            actions["record"] = Action(
                _("填写编号"),
                lambda form: self.change(setup=self.setup, answers={RECORD: form.cleaned_data["key"]}),
                RecordKeyForm,
                button=_("保存"),
                icon="search",
            )

        if opened.has_rows:
            actions |= self._build_row_actions()

        if opened.layout and (not is_collected or self.setup.is_submission):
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
        first_row = int(start) if is_row_number else 0
        has_undecided = plan.update and (
            plan.update.outdated_row_numbers or any(not match.person for match in plan.matches)
        )
        needs_checking = (
            bool(has_undecided) or self.setup.uses_source(BY_ROW) or any(match.candidates for match in plan.matches)
        )

        actions = {
            "rows": Action(
                _("逐行核对"),
                self.save_row_answers,
                partial(RowsForm, opened=self.opened, plan=plan, start=first_row),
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
