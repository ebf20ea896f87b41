"""The actions that change how one sheet of an uploaded form is filled in.

`opened` is that sheet, `opened.setup` the settings for filling it, and `plan` what would be written with them. A `form`
parameter is the Django form that the worker posted.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from django.utils.translation import gettext as _

from mulin.apps.sheets.actions import fills
from mulin.apps.sheets.forms.fills import PersonForm, RecordKeyForm, ResidentSelectionForm
from mulin.apps.sheets.forms.mapping import MappingForm
from mulin.apps.sheets.forms.rows import RowsForm, list_rows_needing_answers
from mulin.apps.sheets.forms.setup import LayoutForm, OtherSheetsForm
from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries import setup_changes
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.initial_setup import propose_form_setup, propose_update_date
from mulin.apps.sheets.queries.list_updates import TAKE_ROLL, limit_day_to_title
from mulin.apps.sheets.queries.other_sheets import list_other_sheet_names
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.single_forms import FOR_EACH, RECORD
from mulin.apps.sheets.rules.setup import LISTS, FormSetup, RowMode
from mulin.core.dates import to_local_date
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.places.parent_area_form import build_parent_areas_action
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
        self.is_sent_by_office = fill.collection_id is not None
        # This stores the sheet's setup. `answers` are choices for this one fill, and are merged into the stored ones.
        other_sheet = opened.parsed.sheet if opened.is_other_sheet else ""
        self._store = partial(fills.update_form_fill, fill=fill, by=request.viewer, other_sheet=other_sheet)

    def build_actions(self) -> dict[str, Action]:
        """Return the actions that change what is filled in."""
        opened = self.opened
        actions = {"who": self._build_selection_action()}
        actions["areas"] = build_parent_areas_action(opened.place, self.request.viewer)
        if self.setup.mode == RowMode.ONE:  # a form about one resident
            actions["person"] = Action(_("选择居民"), self.save_person, PersonForm, button=_("保存"), icon="user-round")
        elif self.setup.mode == RowMode.RECORDS and opened.layout is None:  # a form about one record, without a table
            actions["record"] = self._build_record_action()

        if opened.has_rows:  # the file came with rows, which are to be completed
            actions["rows"] = self._build_rows_action()
            if self.setup.mode in LISTS:
                actions["update"] = self._build_update_action()
                # An empty `title` brings back the file's own, whose month the update may have moved on.
                without_update = replace(self.setup, update_rows=False, title="")
                build_button = self._build_button_of_update
                actions["keep_rows"] = build_button(_("不更新名单，仅补全空白"), without_update, {})
                actions["take_roll"] = build_button(_("不一致的内容以档案为准"), self.setup, {TAKE_ROLL: "yes"})
                actions["keep_typed"] = build_button(_("保留手工填写的内容"), self.setup, {TAKE_ROLL: ""})

        # The layout of a form that the office sent is the office's to set. A community may adjust it only for a copy
        # that it has completed itself and uploaded, which is what `is_submission` marks.
        may_change_layout = not self.is_sent_by_office or self.setup.is_submission
        if opened.layout and may_change_layout:
            form = partial(LayoutForm, opened=opened)
            actions["layout"] = Action(_("表头和数据行"), self.save_layout, form, button=_("重新读取"), icon="layers")

        if list_other_sheet_names(opened) and not (self.is_sent_by_office or opened.is_other_sheet):
            actions["sheets"] = self._build_sheets_action()
        return actions

    def _build_selection_action(self) -> Action:
        is_empty_list = self.setup.mode in LISTS and not self.opened.has_rows
        return Action(
            _("批量填写") if self.setup.mode == RowMode.ONE else _("更多设置"),
            self.save_selection,
            partial(
                ResidentSelectionForm, request=self.request, opened=self.opened, fixed_place=self.is_sent_by_office
            ),
            button=_("保存"),
            note=_("不选条件则包含全部居民。") if is_empty_list else "",
            fields="sheets/selection_fields.html",
            icon="funnel",
            edits=True,
        )

    def save_selection(self, form: ResidentSelectionForm) -> None:
        """Store the selection of residents, the reference date and the place."""
        setup = form.build_setup()
        day = form.cleaned_data["day"]
        if "title" not in form.changed_data:
            setup = setup_changes.adjust_title(self.fill, self.opened, setup, day)
        self._store(setup=setup, day=day, place=form.cleaned_data.get("place"), answers=form.answers)

    def save_mapping(self, form: MappingForm) -> None:
        """Store the choices made on the page itself."""
        day = form.cleaned_data["day"] or self.opened.day
        setup = setup_changes.adjust_title(self.fill, self.opened, form.build_setup(), day)
        is_unticked = "day" in form.data and "remember" not in form.data  # a program may send single fields
        figures = {field.name: form.cleaned_data[field.name] for field in form.figures if field.name in form.data}
        answers = {name: "" if figure is None else f"{figure:f}" for name, figure in figures.items()}
        self._store(
            setup=setup,
            day=day if day != self.opened.day else None,
            answers=answers | {fills.FORGET: "yes" if is_unticked else ""},
        )

    def save_person(self, form: PersonForm) -> None:
        """Store the resident that a one-person form is about, and use that resident's community."""
        person = resolve_person_field(form, "name", self.request.viewer)
        # The answer FOR_EACH asks for a copy for every selected resident. Choosing one resident switches that off.
        answers = {"person": str(person.uuid), FOR_EACH: ""}
        self._store(setup=self.setup, place=find_community_of_path(person.place_path), answers=answers)

    def _build_record_action(self) -> Action:
        return Action(
            _("填写编号"),
            lambda form: self._store(setup=self.setup, answers={RECORD: form.cleaned_data["key"]}),
            RecordKeyForm,
            button=_("保存"),
            icon="search",
        )

    def _build_rows_action(self) -> Action:
        start = self.request.GET.get("start", "")
        is_row_number = start.isdecimal() and len(start) <= _MAX_ROW_NUMBER_DIGITS
        first_row_number = int(start) if is_row_number else 0
        return Action(
            _("逐行核对"),
            self.save_row_answers,
            partial(RowsForm, opened=self.opened, plan=self.plan, start=first_row_number),
            offered=bool(list_rows_needing_answers(self.opened, self.plan)),
            button=_("保存"),
            note=_("未确认的行不会填写。"),
            icon="check",
            edits=True,
        )

    def save_row_answers(self, form: RowsForm) -> str:
        """Store the worker's answers to questions on the form's rows; return the next batch's URL, if any."""
        self._store(setup=self.setup, answers=form.answers)
        return f"{self.request.path}?do=rows&start={form.next_start}" if form.next_start else ""

    def _build_update_action(self) -> Action:
        return Action(
            _("按档案更新名单"),
            self.start_update,
            offered=not self.setup.update_rows,
            note=_(
                "将移除不再符合条件的人员，补入新增人员，并更新系统填写的内容、年龄和标题中的月份。手工填写的内容不变，下载前可预览。"
            ),
            success="",
            icon="rotate-ccw",
        )

    def start_update(self, _form: object) -> None:
        """Bring the uploaded list up to date: remove those who no longer qualify, and add those who now do."""
        opened = self.opened
        # The office sets the date of a collected form, and a further sheet shares the date of the first one.
        has_own_day = not (self.is_sent_by_office or opened.is_other_sheet)
        day = opened.day
        if has_own_day:
            day = propose_update_date(day, printed=opened.parsed.day, today=to_local_date(opened.now))

        setup = replace(self.setup, update_rows=True, replace_rows=False)
        setup = setup_changes.adjust_title(self.fill, opened, setup, day)
        if has_own_day and not opened.parsed.day:
            day = limit_day_to_title(setup.title, day)
        self._store(setup=setup, day=day)

    def _build_button_of_update(self, label: str, setup: FormSetup, answers: dict[str, str]) -> Action:
        def store_choice(_form: object) -> None:
            self._store(setup=setup, answers=answers)

        return Action(label, store_choice, offered=self.setup.update_rows, success="", in_menu=False)

    def save_layout(self, form: LayoutForm) -> None:
        """Read the worksheet again with the chosen sheet, header rows and mode, and store the setup that follows."""
        is_new_sheet = "sheet" in form.changed_data
        reopened = self.opened.reread(form.build_setup())
        title = self.fill.title
        if is_new_sheet and reopened.parsed.title:
            title = reopened.parsed.title

        # Another sheet or another shape amounts to another table, so its mode is inferred anew and the answers are
        # cleared. If the worker has changed the mode as well, that mode and the answers are kept.
        has_header_moved = is_new_sheet or form.changes_shape
        if has_header_moved and "mode" not in form.changed_data and not reopened.listed_table:
            proposed_setup = propose_form_setup(reopened, title)
            cleared_answers = dict.fromkeys(self.opened.answers, "")  # a stored answer can only be overwritten
        else:
            proposed_setup = propose_form_setup(reopened, title, mode=reopened.setup.mode)
            cleared_answers = {}

        self._store(setup=setup_changes.keep_slot_assignments(self.setup, proposed_setup), answers=cleared_answers)

    def _build_sheets_action(self) -> Action:
        return Action(
            _("选择工作表"),
            lambda form: self._store(setup=replace(self.setup, others=form.cleaned_data["sheets"])),
            partial(OtherSheetsForm, opened=self.opened),
            button=_("保存"),
            icon="layers",
        )
