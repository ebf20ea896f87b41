"""Import forms: uploading a file and answering questions about it."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.imports.questions import AnswerOrigin, ImportDraft


class UploadForm(forms.Form):
    """A form for uploading a spreadsheet."""

    file = forms.FileField(
        label=_("名单文件"),
        help_text=_("支持 Excel、CSV，或含表格的 Word、PDF；不超过 10 MB、20000 行"),
        widget=forms.ClearableFileInput(attrs={"accept": ".xlsx,.xls,.et,.csv,.tsv,.txt,.docx,.doc,.wps,.pdf"}),
    )


class QuestionsForm(forms.Form):
    """A form with an import's questions and known answers; defaults are not ticked, so the user must choose."""

    def __init__(self, draft: ImportDraft) -> None:
        super().__init__(use_required_attribute=False)  # a changed column may make a question needless
        origin_notes = {
            AnswerOrigin.REMEMBERED: gettext("已沿用您上次导入同类表格时的选择，可修改。"),
            AnswerOrigin.RETURNED: gettext("已沿用这些行退回前的选择，可修改。"),
        }
        for question, answer, origin in draft.asked_questions.values():
            if question.heading:  # it stands under its column
                continue
            self.fields[question.field_name] = forms.ChoiceField(
                label=question.text,
                choices=question.choices,
                initial=None if origin is AnswerOrigin.DEFAULT else answer,
                help_text=f"{question.evidence} {origin_notes.get(origin, '')}".strip(),
                widget=forms.RadioSelect,
            )
