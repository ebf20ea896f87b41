"""Forms to upload a sheet, select the residents it lists, hand it over or send it to the communities."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.forms.setup import LAST_HEAD_ROW
from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm
from mulin.apps.sheets.queries.single_forms import FOR_EACH
from mulin.apps.sheets.rules.setup import LISTS, VISITS, FormSetup, RowMode
from mulin.apps.sheets.rules.titles import find_title_month
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.circulars.forms import WordsForm
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, FactType, Selection
from mulin.core.people.facts.criteria import parse_number_range
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places import grids
from mulin.core.places.form_mixins import describe_community_choice
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import list_permitted_places
from mulin.core.refusals import catch_refusal
from mulin.core.spreadsheet.libreoffice import NEW_FORMATS, find_libreoffice

MAX_UPLOAD_MEGABYTES = 10
CONDITION_FIELDS = frozenset(("saved", "age_from", "age_to", "sex", "marks", "any_mark", "grid", "keep"))
EVERYBODY = "all"  # a saved list without conditions, whose query is empty


def _add_place_field(form: forms.Form, viewer: Viewer) -> Place | None:
    """Add a place field if the viewer works for several places; return the viewer's first place."""
    places = list_permitted_places(viewer, FILL_PERMISSION, ended=True)
    first_places = list(places[:2])  # two are enough to tell whether there is a choice
    if len(first_places) > 1:
        field: Any = forms.ModelChoiceField(
            places, label=_("填报范围"), to_field_name="path", empty_label=None, required=False
        )
        field.label_from_instance = describe_community_choice
        form.fields["place"] = field
    return first_places[0] if first_places else None


class FileForm(forms.Form):
    """A form to upload an Excel or Word file."""

    file = forms.FileField(
        label=gettext_lazy("填好的表"), help_text=gettext_lazy("请使用街道下发的表格，不要修改栏目。")
    )

    def clean_file(self) -> UploadedFile:
        """Reject a file over the size limit."""
        file: UploadedFile = self.cleaned_data["file"]
        if (file.size or 0) > MAX_UPLOAD_MEGABYTES * 2**20:
            raise forms.ValidationError(
                _("文件不能超过 %(n)s MB，请删除不需要的工作表和图片。") % {"n": MAX_UPLOAD_MEGABYTES}
            )
        return file


class UploadForm(FileForm):
    """A form to upload the Excel or Word file sent by a higher authority."""

    file = forms.FileField(
        label=gettext_lazy("上级下发的表格"),
        help_text=gettext_lazy("支持 Excel、Word、WPS 文件，不超过 10 MB。可以是空白表、已有名单的表或上月填好的表。"),
    )
    head_row = WholeNumberField(
        label=gettext_lazy("表头所在行"),
        help_text=gettext_lazy("留空则自动识别。"),
        min_value=1,
        max_value=LAST_HEAD_ROW,
        required=False,
    )

    def __init__(self, *args: Any, viewer: Viewer, home: Place | None = None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.home = home or _add_place_field(self, viewer)
        self.order_fields(["file", "place"])

    def clean(self) -> None:
        """Default the place, and reject a viewer who has no permission for a whole community."""
        self.cleaned_data["place"] = self.cleaned_data.get("place") or self.home
        if self.cleaned_data["place"] is None:
            raise forms.ValidationError(_("填表需要整个社区的权限，请联系管理员开通。"))


class ResidentSelectionForm(forms.Form):
    """A form for the residents to list and the reference date, with only the fields that fit the sheet.

    `setup.mode` says what the sheet holds: a list of people or households (LISTS), one person's details (ONE), counts
    (COUNTS), or another app's records (RECORDS). `opened.came_filled` means that the upload already had people or
    figures in it. `opened.has_rows` is narrower: it had people, and they are being kept, not cleared by `replace_rows`.
    """

    saved = forms.ChoiceField(
        label=gettext_lazy("使用已存名单"), help_text=gettext_lazy("选择名单后，下方条件不再生效。"), required=False
    )
    age_from = WholeNumberField(label=gettext_lazy("最小年龄（周岁）"), min_value=0, max_value=150, required=False)
    age_to = WholeNumberField(label=gettext_lazy("最大年龄（周岁）"), min_value=0, max_value=150, required=False)
    sex = forms.ChoiceField(label=gettext_lazy("性别"), required=False)
    marks = forms.MultipleChoiceField(label=gettext_lazy("标签"), widget=forms.CheckboxSelectMultiple, required=False)
    any_mark = forms.BooleanField(label=gettext_lazy("符合任一标签即可（不勾选则须全部符合）"), required=False)
    grid = forms.ChoiceField(label=gettext_lazy("网格"), required=False)
    keep = forms.BooleanField(required=False)
    first_day = DayField(label=gettext_lazy("开始日期"))
    day = DayField(label=gettext_lazy("统计日期"))
    title = forms.CharField(label=gettext_lazy("标题"), max_length=120, required=False)
    for_each = forms.BooleanField(label=gettext_lazy("为符合条件的每人（户）各填一份，打包下载"), required=False)
    update_rows = forms.BooleanField(
        label=gettext_lazy("按档案更新名单：移除不再符合条件的，加入新符合的，其余已填内容不变"),
        help_text=gettext_lazy("修改筛选条件后，名单也会更新。"),
        required=False,
    )
    wall = forms.BooleanField(
        label=gettext_lazy("用于张贴公示：隐去身份证号、电话、门牌和生日，不填标签"), required=False
    )
    replace_rows = forms.BooleanField(label=gettext_lazy("清除表中原有的名单或数据，重新填写"), required=False)

    def __init__(self, *args: Any, opened: OpenForm, fixed_place: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        setup = opened.setup
        self.initial = {
            "day": opened.day,
            "wall": setup.wall,
            "replace_rows": setup.replace_rows,
            "first_day": row_subjects.get_form_period_start(opened),
            "place": opened.place.path,
            "update_rows": setup.update_rows,
            "title": setup.title or opened.parsed.title,
            "for_each": bool(opened.answers.get(FOR_EACH)),
        }

        # A table's title can be edited if it names a month or quarter, so that last month's file can be used again.
        is_shown_by_field = {
            "day": True,
            "first_day": setup.mode == RowMode.RECORDS,
            "wall": setup.mode != RowMode.COUNTS,
            "replace_rows": opened.came_filled,
            "update_rows": opened.came_filled and setup.mode in LISTS,
            "for_each": setup.mode == RowMode.ONE,
            "title": opened.layout and find_title_month(opened.parsed.title, opened.day),
        }
        shown_fields = {name for name, is_shown in is_shown_by_field.items() if is_shown}
        if setup.mode != RowMode.RECORDS or setup.source == VISITS:  # the rows are about residents
            shown_fields |= self._set_up_condition_fields()

        self.fields = {name: field for name, field in self.fields.items() if name in shown_fields}
        if not fixed_place:
            _add_place_field(self, opened.viewer)

    def _build_condition_choices(self) -> dict[str, Sequence[tuple[str, Any]]]:
        """Return the choices of each condition field that is a choice; it may have none."""
        opened = self.opened
        no_limit = [("", _("不限"))]
        flags = {key: fact.label for key, fact in opened.catalogue.items() if fact.type == FactType.YES_NO}
        local_grids = [
            grid for grid in grids.list_grids(opened.viewer) if grid.place_path.startswith(opened.place.path)
        ]
        saved_lists = [(query or EVERYBODY, name) for query, name in list_saved_resident_lists(opened.viewer)]
        sex_choices = [(choice.code, choice.label) for choice in opened.catalogue["sex"].choices]

        return {
            "saved": [("", _("不使用")), *saved_lists] if saved_lists else [],
            "sex": [*no_limit, *sex_choices],
            "marks": list(flags.items()),
            "grid": [*no_limit, *grids.build_grid_choices(local_grids)] if local_grids else [],
        }

    def _set_up_condition_fields(self) -> set[str]:
        """Give the condition fields their choices and initial values; return the names of those to show.

        Each condition of the current selection is either written into `self.initial` by `_prefill_condition` or, if no
        field can express it, left in `extra_conditions`. The checkbox "keep" stands for all of the latter.
        """
        opened = self.opened
        choices = self._build_condition_choices()
        for name, field_choices in choices.items():
            self.fields[name].choices = field_choices  # type: ignore[attr-defined]

        self.extra_conditions: list[Condition] = []
        for condition in Selection.from_query(opened.setup.query or "").conditions:
            was_prefilled = self._prefill_condition(condition, choices)
            if not was_prefilled:
                self.extra_conditions.append(condition)

        shown_fields = {"age_from", "age_to", "any_mark"}
        shown_fields |= {name for name, field_choices in choices.items() if field_choices}

        # Extra conditions are saved again only if "keep" is ticked. If they cannot be run, the box is not offered, so
        # saving the form drops them.
        if self.extra_conditions:
            with catch_refusal():
                words = Selection(tuple(self.extra_conditions)).run(opened.viewer, opened.now).describe()
                self.fields["keep"].label = _("保留条件：%(words)s") % {"words": words}
                self.initial["keep"] = True
                shown_fields.add("keep")
        return shown_fields

    def _prefill_condition(self, condition: Condition, choices: dict[str, Sequence[tuple[str, Any]]]) -> bool:
        """Set initial field values from a condition; return False if the fields cannot express it."""
        key = condition.key
        value, *more_values = condition.values
        if key == "age":
            age_range = None if more_values else parse_number_range(value)
            are_age_fields_taken = "age_from" in self.initial  # by an earlier condition
            if not age_range or are_age_fields_taken:
                return False
            self.initial["age_from"], self.initial["age_to"] = age_range
            return True

        if key in {"sex", "grid"}:
            if more_values or value not in dict(choices[key]):
                return False
            self.initial[key] = value
            return True

        return self._prefill_marks(condition, known_marks=set(dict(choices["marks"])))

    def _prefill_marks(self, condition: Condition, known_marks: set[str]) -> bool:
        """Tick the tags that a condition asks for; return False if the checkboxes cannot express it.

        The one box "any_mark" applies to all ticked tags. So the form can say "a and b", or "a or b", but not
        "(a or b) and c". Of two conditions that cannot be combined, the earlier one gets the checkboxes.
        """
        # Both "mark.a=yes" and "mark=a" ask for the tag a. Only the latter can name several, and then means any one.
        marks = [condition.key] if condition.values[0] == "yes" else []
        if condition.key == "mark":
            marks = [f"mark.{code}" for code in condition.values]
        if not marks or not known_marks.issuperset(marks):
            return False

        is_any_of = len(marks) > 1
        earlier_marks = self.initial.get("marks", [])
        was_earlier_any_of = self.initial.get("any_mark", False)
        if earlier_marks and (is_any_of or was_earlier_any_of):
            return False

        self.initial["marks"] = [*earlier_marks, *marks]
        self.initial["any_mark"] = is_any_of
        return True

    def clean(self) -> None:
        """Check that age and date ranges ascend, and that "any of" combines only resident tags."""
        values = self.cleaned_data
        age_from = values.get("age_from")
        age_to = values.get("age_to")
        if age_from is not None and age_to is not None and age_from > age_to:
            self.add_error("age_to", _("不能小于最小年龄。"))
        if values.get("first_day") and values.get("day") and values["first_day"] > values["day"]:
            self.add_error("day", _("不能早于开始日期。"))

        marks = values.get("marks", ())
        is_any_of = values.get("any_mark") and len(marks) > 1
        if is_any_of and not all(key.startswith("mark.") for key in marks):
            self.add_error("any_mark", _("“符合任一标签即可”不适用于党员和流动人口。请取消勾选，或分开填表。"))

    def _build_query(self) -> str:
        values = self.cleaned_data
        if values.get("saved"):
            return "" if values["saved"] == EVERYBODY else str(values["saved"])

        conditions = list(self.extra_conditions) if values.get("keep") else []
        if values["age_from"] is not None or values["age_to"] is not None:
            conditions.append(Condition.between("age", values["age_from"], values["age_to"]))

        conditions += [Condition(key, (values[key],)) for key in ("sex", "grid") if values.get(key)]
        marks = values.get("marks", ())
        if values["any_mark"] and len(marks) > 1:
            conditions.append(Condition("mark", tuple(key.removeprefix("mark.") for key in marks)))
        else:
            conditions += [Condition(key, ("yes",)) for key in marks]

        return Selection(tuple(conditions)).to_query().urlencode()

    @property
    def answers(self) -> dict[str, str]:
        """Return whether a form for one person is now to be filled for everybody selected."""
        if "for_each" not in self.fields:
            return {}
        answer = "yes" if self._is_switched_on("for_each") else ""
        return {FOR_EACH: answer}

    def _is_switched_on(self, name: str) -> bool:
        """Return whether the box "update_rows" or "for_each" is ticked, or is implied by new conditions.

        Conditions have no effect on a list that is not updated, or on a form for a single person. So changing them
        switches the box on, unless the worker has unticked it in the same submission.
        """
        if self.cleaned_data[name]:
            return True
        was_just_unticked = name in self.changed_data  # the box is empty now, so a change means that it was ticked
        has_new_conditions = not CONDITION_FIELDS.isdisjoint(self.changed_data)
        return has_new_conditions and not was_just_unticked

    def _choose_selection(self) -> str | None:
        """Return the query that selects the residents ("" for everybody), or None to keep the sheet's own people."""
        query = self._build_query()
        picks_saved_list = self.cleaned_data.get("saved")  # which may be that of everybody, with an empty query
        changes_rows = self.cleaned_data.get("replace_rows") or self.cleaned_data.get("update_rows")
        asks_for_other_people = query or picks_saved_list or changes_rows
        return None if self.opened.has_rows and not asks_for_other_people else query

    def build_setup(self) -> FormSetup:
        """Return the form-filling setup updated with the chosen options and selection of residents."""
        values = self.cleaned_data
        changes = {name: values[name] for name in ("wall", "replace_rows") if name in values}
        if "first_day" in values:
            changes["first_day"] = values["first_day"].isoformat()
        if "update_rows" in values:
            changes["update_rows"] = self._is_switched_on("update_rows") and not values["replace_rows"]
        if "title" in self.changed_data:
            is_original_title = values["title"] == self.opened.parsed.title
            changes["title"] = "" if is_original_title else collapse_whitespace(values["title"])

        has_condition_fields = "age_from" in values
        if has_condition_fields:
            changes["query"] = self._choose_selection()
        return replace(self.opened.setup, **changes)


class RecordKeyForm(forms.Form):
    """A form for the key of the record, such as a hotline's ticket, that a form is about."""

    key = forms.CharField(label=gettext_lazy("工单编号或活动主题"), max_length=120)


class PersonForm(forms.Form):
    """A form to choose the resident that a one-person form is about."""

    name = PersonField(label=gettext_lazy("居民"), help_text=gettext_lazy("填写姓名，可加门牌。"))


class FileRecipientForm(forms.Form):
    """A form for a file's recipient and purpose. `confirm` is required if codes or layout were guessed."""

    recipient = forms.CharField(
        label=gettext_lazy("接收单位"), help_text=gettext_lazy("例如：街道民政办"), max_length=120
    )
    purpose = forms.CharField(label=gettext_lazy("用途"), max_length=200)
    old_format = forms.BooleanField(required=False)
    confirm = forms.BooleanField(label=gettext_lazy("已核对以上内容"))

    def __init__(
        self,
        *args: Any,
        names_people: bool = True,
        needs_confirmation: bool = False,
        old_format: str = "",
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        if not names_people:
            del self.fields["recipient"]
            del self.fields["purpose"]
        if not needs_confirmation:
            del self.fields["confirm"]

        if old_format and find_libreoffice():
            extensions = {"old": old_format, "new": NEW_FORMATS[old_format]}
            self.fields["old_format"].label = _("转回原 .%(old)s 格式（不勾选则为 .%(new)s）") % extensions
        else:
            del self.fields["old_format"]


class SubmissionForm(WordsForm):
    """The words with which a checked form is submitted to the office. `confirm` is required if anything was guessed."""

    confirm = forms.BooleanField(label=gettext_lazy("已核对以上内容"))

    def __init__(self, *args: Any, needs_confirmation: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not needs_confirmation:
            del self.fields["confirm"]
