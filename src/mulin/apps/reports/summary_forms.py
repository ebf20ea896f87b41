"""Forms of a work summary's draft."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.actions.summary import LineEdit
from mulin.apps.reports.rules.outline import Outline, number_headings
from mulin.apps.reports.rules.rewriting import LONGEST_LINE
from mulin.apps.reports.summary_lines import DraftLine, compute_key
from mulin.apps.reports.work_summary import WorkSummary

_CHARACTERS_IN_ROW = 40
_STEPS = {"up": -1, "down": 1}


class _LineTextField(forms.CharField):
    """A text whose line breaks are as they are stored, so that an untouched one compares equal."""

    def to_python(self, value: Any) -> str:
        return (super().to_python(value) or "").replace("\r\n", "\n")


class SummaryLineForm(forms.Form):
    """A form to rewrite and move one line."""

    text = _LineTextField(
        label=_("内容"),
        widget=forms.Textarea(attrs={"autofocus": True, "lang": "zh-Hans"}),
        max_length=LONGEST_LINE,
        required=False,
    )
    teaches = forms.BooleanField(label=_("移动时带上同类内容，今后也照此归类"), required=False, initial=True)
    continues = forms.BooleanField(label=_("接在上一条后面，不另起“二是”“三是”"), required=False)
    opened_text = _LineTextField(widget=forms.HiddenInput(), max_length=2 * LONGEST_LINE, required=False)
    opened_continues = forms.BooleanField(widget=forms.HiddenInput(), required=False)
    wording = _LineTextField(widget=forms.HiddenInput(), max_length=10 * LONGEST_LINE, required=False)

    def __init__(self, *args: Any, summary: WorkSummary, line: DraftLine) -> None:
        super().__init__(*args)
        self.initial = {
            "text": line.text,
            "continues": line.stored.continues,
            "opened_text": line.stored.text,
            "opened_continues": line.stored.continues,
            "wording": line.wording,
        }
        self.summary = summary
        self.line = line
        self.fields["text"].widget.attrs["rows"] = 3 + len(line.text) // _CHARACTERS_IN_ROW

        targets = summary.sections[1:] if line.heading else []  # the opening stays in front
        choices = [("", _("移到…")), *((section.key, section.label) for section in targets)]
        self.fields["target"] = forms.ChoiceField(label=_("移到…"), choices=choices, required=False)

    def build_edit(self, button: str) -> LineEdit:
        """Return the cleaned data as the pressed button means it."""
        cleaned = self.cleaned_data
        texts = {"restore": "", "former": self.line.stored.former_text or cleaned["text"]}
        return LineEdit(
            text=texts.get(button, cleaned["text"]),
            opened_text=cleaned["opened_text"],
            wording=cleaned["wording"],
            is_checked=button == "done",
            continues=None if cleaned["continues"] == cleaned["opened_continues"] else cleaned["continues"],
            target=self.summary.find_section(cleaned["target"]),
            teaches=cleaned["teaches"],
            step=_STEPS.get(button, 0),
        )


class OutlineForm(forms.Form):
    """A form for the office's headings."""

    text = forms.CharField(
        label=_("提纲"),
        widget=forms.Textarea(attrs={"rows": 12, "lang": "zh-Hans"}),
        max_length=4000,
        required=False,
        help_text=_(
            "每行一个标题，如“一、主要工作”“（一）基层党建”。标题开头的年份随总结的时间变化。清空即恢复默认提纲。"
        ),
    )


class SuccessorsForm(forms.Form):
    """A form that asks, for each title that the outline lacks, where its lines go."""

    def __init__(self, *args: Any, outline: Outline, titles: Sequence[str]) -> None:
        super().__init__(*args)
        self.titles = titles

        headings = [(title, number + title) for title, number in number_headings(outline.headings).items()]
        for title in titles:
            is_kept_apart = outline.successors.get(title) == ""
            self.fields[compute_key(title)] = forms.ChoiceField(
                label=_("“%(title)s”的内容写在") % {"title": title},
                choices=[("", _("单列一个标题")), *headings],
                initial="" if is_kept_apart else outline.suggest_successor(title),
                required=False,
            )

    def map_successors(self) -> dict[str, str]:
        return {title: self.cleaned_data[compute_key(title)] for title in self.titles}


class SignatureForm(forms.Form):
    """A form for the paper's signature and red letterhead."""

    signature = forms.CharField(label=_("落款"), max_length=40, required=False)
    has_letterhead = forms.BooleanField(label=_("加红头"), required=False)
