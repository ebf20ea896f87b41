"""The forms of an import: choosing a source, correcting how it was read, and matching rows later."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.queries.import_plan import ImportPlan
from mulin.apps.rounds.queries.import_sources import ALL_SHEETS, ImportSource
from mulin.apps.rounds.queries.listed_rows import ListedRow
from mulin.apps.rounds.rules.kinds import ROW_LABELS
from mulin.core import spreadsheet
from mulin.core.places.models import Place
from mulin.core.refusals import require

MOST_QUESTIONS = 200  # on one page
_LONGEST_PASTE = 6_000_000  # more than a request holds, so that a text which the browser cut short is never imported


class SourceForm(forms.Form):
    """A file, or text that was copied from one."""

    file = forms.FileField(label=gettext_lazy("Excel 或 CSV 文件"), required=False)
    pasted = forms.CharField(
        label=gettext_lazy("或粘贴内容"),
        help_text=gettext_lazy("可连同列名从 Excel 复制，也可粘贴每行一人的名单。"),
        required=False,
        max_length=_LONGEST_PASTE,
        strip=False,  # a leading tab is an empty cell
        widget=forms.Textarea(attrs={"rows": 6}),
    )

    def read_source(self) -> ImportSource:
        """Return what a valid form was given, or raise `Refusal` or `BadTable`."""
        file = self.cleaned_data["file"]
        text = self.cleaned_data["pasted"]
        require(bool(file) != bool(text.strip()), _("请选择文件或粘贴内容，二者选其一。"))
        if not file:
            return ImportSource("", text.encode("utf-8-sig"))
        return ImportSource(file.name, spreadsheet.convert_to_spreadsheet(file.read(spreadsheet.MOST_BYTES + 1)))


class UndoForm(forms.Form):
    """The update that the page offered to take back, so that a second press does not take the one before it."""

    updated_at = forms.CharField(max_length=40, widget=forms.HiddenInput)

    def clean_updated_at(self) -> object:
        return forms.DateTimeField().clean(self.cleaned_data["updated_at"])


def _build_who_field(label: str, listed_row: ListedRow) -> forms.ChoiceField:
    choices = [*(candidate.choice for candidate in listed_row.candidates), ("none", _("暂不确定，按原文保留"))]
    initial = listed_row.match.choice[0] if listed_row.match else "none"
    return forms.ChoiceField(
        label=label, help_text=listed_row.question, choices=choices, initial=initial, widget=forms.RadioSelect
    )


class PreviewFields(forms.Form):
    """The controls of a preview, set as its plan has them. The plan reads their values itself."""

    use_required_attribute = False

    target = forms.ChoiceField(label=gettext_lazy("每行对应"), choices=list(ROW_LABELS.items()))

    def __init__(
        self, plan: ImportPlan, sheet_names: Sequence[str], communities: Sequence[Place], reading: Mapping[str, str]
    ) -> None:
        super().__init__(initial={**reading, "target": plan.target})
        if len(sheet_names) > 1:
            choices = [*((name, name) for name in sheet_names), (ALL_SHEETS, _("合并全部工作表"))]
            self.fields["sheet"] = forms.ChoiceField(label=_("工作表"), choices=choices)
        if plan.year_span:
            choices = [(key, span.label) for key, span in plan.year_spans.items()]
            self.fields["year"] = forms.ChoiceField(
                label=_("未写年份的日期属于"), choices=choices, initial=plan.year_span.key
            )
        if len(communities) > 1:
            choices = [(community.path, community.title) for community in communities]
            self.fields["community"] = forms.ChoiceField(label=_("社区"), choices=choices)

        asked_rows = [
            (position, listed_row)
            for position, listed_row in plan.doubtful_rows.items()
            if not listed_row.is_number_unchecked
        ]
        self.unasked_count = len(asked_rows[MOST_QUESTIONS:])
        for position, listed_row in asked_rows[:MOST_QUESTIONS]:
            label = _("第 %(line)s 行“%(text)s”") % {"line": plan.line_numbers[position], "text": listed_row.label}
            self.fields[f"who-{position}"] = _build_who_field(label, listed_row)

    @property
    def questions(self) -> list[forms.BoundField]:
        """The fields that ask whom a row means."""
        return [field for field in self if field.name.startswith("who-")]
