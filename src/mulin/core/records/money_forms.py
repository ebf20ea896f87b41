"""Forms to record and to reverse a money line; the page and the permission belong to the thread's app."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import AmountField, DayField, TokenField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.records.models import Money


def _format_money_choice(row: Money) -> tuple[str, str]:
    when = _("预算") if row.planned else row.day
    return str(row.uuid), f"{when} {amounts.format_amount(row.fen)} {row.what}"


class MoneyForm(forms.Form):
    """A form for one line of income or expense; it takes a receipt file, so it needs `multipart/form-data`."""

    kind = forms.ChoiceField(label=_("收支类别"))
    fen = AmountField(label=_("金额（元）"))
    day = DayField(label=_("收支日期"), initial=timezone.localdate)
    what = PublicTextField(label=_("摘要"), max_length=money.LONGEST, help_text=_("内容将公开，请勿填写居民姓名。"))
    receipt = forms.FileField(
        label=_("票据"),
        required=False,
        help_text=_("照片或 PDF，将公开显示。请先遮盖账号、身份证号和电话。"),
        widget=forms.FileInput(attrs={"accept": "image/*,application/pdf"}),
    )
    key = TokenField()

    def __init__(self, *args: Any, kinds: Mapping[str, money.MoneyCategory], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.kinds = kinds
        income_choices = [(code, kind.title) for code, kind in kinds.items() if kind.incoming]
        expense_choices = [(code, kind.title) for code, kind in kinds.items() if not kind.incoming]
        groups = [(_("收入"), income_choices), (_("支出"), expense_choices)]
        filled_groups = [(title, choices) for title, choices in groups if choices]
        self.fields["kind"].choices = [("", _("请选择")), *filled_groups]  # type: ignore[attr-defined]

    def build_money_line(self, about: str = "") -> money.MoneyLineInput:
        """Return the valid form's data as a line for `money.record_money_lines`."""
        data = self.cleaned_data
        return money.MoneyLineInput(
            kind=data["kind"],
            fen=data["fen"],
            day=data["day"],
            incoming=self.kinds[data["kind"]].incoming,
            what=data["what"],
            about=about,
            receipt=data["receipt"].read() if data.get("receipt") else None,
        )


class MoneyReversalForm(forms.Form):
    """A form to choose a mistaken money line; `line`, `why` and `key` are for `money.reverse_money_line`."""

    line = forms.ChoiceField(label=_("冲销的记录"))
    why = PublicTextField(
        label=_("冲销原因"), max_length=money.LONGEST, help_text=_("原记录保留，并新增一笔冲销。正确金额请另行登记。")
    )
    key = TokenField()

    def __init__(self, *args: Any, rows: Iterable[Money], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)

        lines = list(rows)
        # A repeated submission names a line that the first has reversed; the action handles that, not the form.
        offered = lines if self.is_bound else money.list_unreversed_money_lines(lines)
        line_choices = [_format_money_choice(row) for row in reversed(offered) if row.fen > 0]  # reversals are negative
        self.fields["line"].choices = [("", _("请选择")), *line_choices]  # type: ignore[attr-defined]
