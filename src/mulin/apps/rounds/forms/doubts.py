"""The form in which a second person passes or deletes doubtful words."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Doubt, Round
from mulin.apps.rounds.rules.imported_cells import LONGEST_ROW_LABEL
from mulin.apps.rounds.rules.typed_texts import find_glued_name, omit_doubtful_words

KEEP = "keep"
DELETE = "delete"
_PREFIX = "verdict-"
_NAME_PREFIX = "name-"


class DoubtsForm(forms.Form):
    """One verdict for each doubt. It shows a cell without its row, since the verdict needs no name."""

    def __init__(self, *args: Any, round_: Round, doubts: Sequence[Doubt], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        titles = {question.key: question.title for question in round_.questions}

        for doubt in doubts:
            choices = [(KEEP, _("可以保留"))]
            if doubt.answer:
                label = f"{doubt.answer.value} {doubt.answer.note}".strip()
                help_text = titles.get(doubt.answer.question, "")
                choices.append((DELETE, _("删除这段文字")))
            elif doubt.stop:
                texts = (doubt.stop.typed_name, doubt.stop.typed_door)
                label = " ".join(texts).strip()
                help_text = _("这是未匹配行的姓名和住址。")
                remainder = " ".join(map(omit_doubtful_words, texts)).strip()
                choices.append((DELETE, _("删减为“%(text)s”") % {"text": remainder}))
            else:
                label = doubt.wording
                help_text = _("这是本表的名称、用途、列名或选项。如不应登记，请在表中修改或删除。")

            self.fields[f"{_PREFIX}{doubt.uuid.hex}"] = forms.ChoiceField(
                label=label, help_text=help_text, choices=choices, required=False, widget=forms.RadioSelect
            )
            # Only a reader knows where the name ends in 周小妹去年中风.
            if doubt.stop and find_glued_name(doubt.stop.typed_name):
                self.fields[f"{_NAME_PREFIX}{doubt.uuid.hex}"] = forms.CharField(
                    label=_("删减后的姓名不对时，请填写正确姓名"), max_length=LONGEST_ROW_LABEL, required=False
                )

    def clean(self) -> None:
        if not self.list_doubts(KEEP) and not self.list_doubts(DELETE):
            raise forms.ValidationError(_("请至少复核一项。"))

    def list_doubts(self, verdict: str) -> list[UUID]:
        """Return the doubts that got this verdict."""
        return [uuid for uuid, chosen in self._read_fields(_PREFIX).items() if chosen == verdict]

    def read_names(self) -> dict[UUID, str]:
        """Return the names that the reviewer typed, by doubt."""
        return self._read_fields(_NAME_PREFIX)

    def _read_fields(self, prefix: str) -> dict[UUID, str]:
        values = self.cleaned_data.items()
        return {UUID(name.removeprefix(prefix)): value for name, value in values if value and name.startswith(prefix)}
