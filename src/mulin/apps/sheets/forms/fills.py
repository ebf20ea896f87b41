"""Forms to upload a sheet, select the residents it lists, hand it over or send it to the communities."""

from __future__ import annotations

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
from mulin.apps.sheets.rules.setup import LISTS, FormSetup, RowMode
from mulin.apps.sheets.rules.titles import find_title_month
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.gate import Viewer
from mulin.core.people.forms.list_filters import SelectionForm
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.form_mixins import describe_community_choice
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import list_permitted_places
from mulin.core.spreadsheet.libreoffice import NEW_FORMATS, find_libreoffice

MAX_UPLOAD_MEGABYTES = 10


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

    def clean_file(self) -> UploadedFile[bytes]:
        """Reject a file over the size limit."""
        file: UploadedFile[bytes] = self.cleaned_data["file"]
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


class ResidentSelectionForm(SelectionForm):
    """A form for the residents to list and the reference date, with only the fields that fit the sheet.

    `setup.mode` says what the sheet holds: a list of people or households (LISTS), one person's details (ONE), counts
    (COUNTS), or another app's records (RECORDS). `opened.came_filled` means that the upload already had people or
    figures in it. `opened.has_rows` is narrower: it had people, and they are being kept, not cleared by `replace_rows`.
    """

    first_day = DayField(label=gettext_lazy("开始日期"))
    day = DayField(label=gettext_lazy("统计日期"))
    title = forms.CharField(label=gettext_lazy("标题"), max_length=120, required=False)
    for_each = forms.BooleanField(label=gettext_lazy("为符合条件的每人（户）各填一份，打包下载"), required=False)
    wall = forms.BooleanField(
        label=gettext_lazy("用于张贴公示：隐去身份证号、电话、门牌和生日，不填标签"), required=False
    )
    replace_rows = forms.BooleanField(label=gettext_lazy("清除表中原有的名单或数据，重新填写"), required=False)
    lists_self = forms.BooleanField(label=gettext_lazy("家庭成员栏也填入本人（户主）"), required=False)
    nothing = forms.CharField(
        label=gettext_lazy("没有的项目填写为"), help_text=gettext_lazy("例如：/"), max_length=4, required=False
    )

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
            "title": setup.title or opened.parsed.title,
            "for_each": bool(opened.answers.get(FOR_EACH)),
            "lists_self": setup.lists_self,
            "nothing": setup.nothing,
        }

        # A table's title can be edited if it names a month or quarter, so that last month's file can be used again.
        is_shown_by_field = {
            "day": True,
            "first_day": setup.mode == RowMode.RECORDS and not opened.listed_table,
            "wall": setup.mode != RowMode.COUNTS,
            "replace_rows": opened.came_filled,
            "for_each": setup.mode == RowMode.ONE,
            "lists_self": any(slot.line for slot in opened.slots),
            "nothing": setup.mode in {*LISTS, RowMode.ONE},
            "title": opened.layout and find_title_month(opened.parsed.title, opened.day),
        }
        if opened.takes_conditions:
            self.add_filters(opened.scope, opened.conditions, opened.listed_table)

        self.fields = {name: field for name, field in self.fields.items() if is_shown_by_field[name]}
        if not fixed_place:
            _add_place_field(self, opened.viewer)

    def clean(self) -> None:
        """Check that the period does not end before it begins."""
        super().clean()
        values = self.cleaned_data
        if values.get("first_day") and values.get("day") and values["first_day"] > values["day"]:
            self.add_error("day", _("不能早于开始日期。"))

    @property
    def answers(self) -> dict[str, str]:
        """Return whether a form for one person is now to be filled for everybody selected, as new conditions imply."""
        if "for_each" not in self.fields:
            return {}
        is_implied = self.chosen_conditions is not None and "for_each" not in self.changed_data
        return {FOR_EACH: "yes" if self.cleaned_data["for_each"] or is_implied else ""}

    def build_setup(self) -> FormSetup:
        """Return the form-filling setup updated with the chosen options and selection of residents."""
        values = self.cleaned_data
        changes: dict[str, Any] = {
            name: values[name] for name in ("wall", "replace_rows", "lists_self", "nothing") if name in values
        }
        if "first_day" in values:
            changes["first_day"] = values["first_day"].isoformat()
        if "title" in self.changed_data:
            is_original_title = values["title"] == self.opened.parsed.title
            changes["title"] = "" if is_original_title else collapse_whitespace(values["title"])

        setup = replace(self.opened.setup, **changes)
        if self.chosen_conditions is not None:
            setup = setup.select(self.chosen_conditions, has_rows=self.opened.has_rows)
        elif self.controls and setup.query is None and (setup.replace_rows or not self.opened.has_rows):
            setup = replace(setup, query="")
        return replace(setup, update_rows=setup.update_rows and not setup.replace_rows)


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
