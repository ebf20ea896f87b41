"""Import forms: uploading a file, mapping its columns and answering questions about it."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.imports.questions import AnswerOrigin, ImportDraft
from mulin.core.places.models import Place
from mulin.core.spreadsheet.fields import Mapped
from mulin.core.spreadsheet.import_field import ImportField


class UploadForm(forms.Form):
    """A form for uploading a spreadsheet."""

    file = forms.FileField(
        label=_("名单文件"),
        help_text=_("支持 Excel、CSV，或含表格的 Word、PDF；不超过 10 MB、20000 行"),
        widget=forms.ClearableFileInput(attrs={"accept": ".xlsx,.xls,.et,.csv,.tsv,.txt,.docx,.doc,.wps,.pdf"}),
    )


class ColumnMappingForm(forms.Form):
    """A form for mapping columns to fields, and choosing the community (`whose`) of rows that name none.

    It has one choice of column for each import field; `head` holds the list's headings.
    """

    def __init__(
        self, *args: Any, import_fields: tuple[ImportField, ...], head: tuple[str, ...], communities: Any, **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.chosen = "mapped" in self.data  # the user has reviewed the columns
        named_columns = [(str(index), heading) for index, heading in enumerate(head) if heading]
        column_choices = [("", _("无此列")), *named_columns]
        for field in import_fields:
            has_substitute = self.data.get(field.unless)  # `unless` names a field that may stand in for this one
            required = field.required and not has_substitute
            self.fields[field.code] = forms.ChoiceField(label=field.label, choices=column_choices, required=required)

        self.fields["whose"] = forms.ModelChoiceField(
            label=_("默认社区（未填写社区的行）"),
            queryset=communities,
            required=False,
            empty_label=_("各行均已填写"),
            to_field_name="code",
        )

    @staticmethod
    def build_form_data(import_fields: tuple[ImportField, ...], mapped: Mapped) -> dict[str, str]:
        """Build the form data that represents a column mapping."""
        return {field.code: str(mapped.get(field.code, "")) for field in import_fields}

    def clean(self) -> dict[str, Any]:
        """Refuse a column that is mapped to two fields."""
        cleaned_data = super().clean() or {}
        used_columns = set()
        for code, column in list(cleaned_data.items()):  # a copy, because `add_error` removes the field's value
            if code == "whose" or not column:
                continue
            if column in used_columns:
                self.add_error(code, _("该列已对应其他字段。"))
            used_columns.add(column)

        return cleaned_data

    def get_column_mapping(self) -> dict[str, int]:
        """Return the chosen column index of each field."""
        return {code: int(value) for code, value in self.cleaned_data.items() if code != "whose" and value}

    def as_query(self) -> dict[str, str]:
        """Return the query parameters of the preview page for this column mapping."""
        return {"mapped": "1", **{name: self.data[name] for name in self.fields if self.data.get(name)}}

    def get_default_community(self) -> Place | None:
        """Return the community chosen for rows that name none."""
        place: Place | None = self.cleaned_data.get("whose")
        return place


class QuestionsForm(forms.Form):
    """A form with an import's questions and known answers; defaults are not ticked, so the user must choose."""

    def __init__(self, draft: ImportDraft) -> None:
        super().__init__()
        origin_notes = {
            AnswerOrigin.REMEMBERED: gettext("已沿用您上次导入同类表格时的选择，可修改。"),
            AnswerOrigin.RETURNED: gettext("已沿用这些行退回前的选择，可修改。"),
        }
        for question, answer, origin in draft.asked_questions.values():
            self.fields[question.field_name] = forms.ChoiceField(
                label=question.text,
                choices=question.choices,
                initial=None if origin is AnswerOrigin.DEFAULT else answer,
                help_text=f"{question.evidence} {origin_notes.get(origin, '')}".strip(),
                widget=forms.RadioSelect,
            )
