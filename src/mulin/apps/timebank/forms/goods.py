"""Forms for listing goods and for handing them over."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.timebank.models import Goods
from mulin.apps.timebank.rules.durations import OTHER_UNITS, parse_duration
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenField, WholeNumberField
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench.paper_sheet import PaperColumn, PaperSheetForm

_NAME = ImportField("name", gettext_lazy("物品名称"), ("物品", "名称", "品名"), required=True)
_HOURS = ImportField("hours", gettext_lazy("每份所需小时数"), ("小时数", "时长", "所需时长"), required=True)


class GoodsListForm(PaperSheetForm):
    """The form for goods to be listed; once it is valid, `prices` holds their minutes by name."""

    community = forms.ModelChoiceField(Place.objects.none(), label=gettext_lazy("社区"), to_field_name="path")
    source = forms.CharField(
        label=gettext_lazy("依据"), max_length=100, help_text=gettext_lazy("允许用时长兑换物品的会议决定或文件")
    )

    def __init__(self, *args: Any, communities: QuerySet[Place]) -> None:
        super().__init__(
            *args, columns=[PaperColumn(_NAME, max_length=30), PaperColumn(_HOURS, other_units=OTHER_UNITS)]
        )
        limit_place_choices(self.fields["community"], communities)
        if len(communities) == 1:
            self.fields["community"].initial = communities[0]
        self.prices: dict[str, int] = {}

    def clean(self) -> None:
        """Read every row, and mark every cell that cannot be read."""
        super().clean()
        row_numbers_by_name: dict[str, int] = {}
        for row in self.rows:
            name = row.texts["name"]
            first_number = row_numbers_by_name.setdefault(name, row.number)
            if name and first_number != row.number:
                self.add_error(row.get_field_name("name"), _("与第 %(n)s 行重复，请只保留一行。") % {"n": first_number})

            minutes = self.parse_cell(row, "hours", parse_duration)
            if minutes == 0:
                self.add_error(row.get_field_name("hours"), _("时长须大于 0 分钟。"))
            elif minutes:
                self.prices[name] = minutes


def _describe_goods(goods: Goods) -> str:
    parts = [goods.name, format_minutes(goods.minutes)]
    if goods.withdrawn_on:
        parts.append(_("限 %(day)s之前领取") % {"day": format_short_date(goods.withdrawn_on)})
    return " · ".join(parts)


class PurchaseForm(forms.Form):
    """The form for goods that a card's holder takes."""

    key = TokenField(max_length=64)
    goods = forms.ChoiceField(label=gettext_lazy("物品名称"), widget=forms.RadioSelect)
    quantity = WholeNumberField(label=gettext_lazy("数量"), min_value=1, max_value=99, initial=1)
    on = ActDayField(label=gettext_lazy("领取日期"))

    def __init__(self, *args: Any, offered_goods: Sequence[Goods]) -> None:
        super().__init__(*args)
        listed_first = sorted(offered_goods, key=lambda goods: goods.withdrawn_on is not None)
        self._goods_by_key = {str(goods.uuid): goods for goods in listed_first}
        field: Any = self.fields["goods"]
        field.choices = [(key, _describe_goods(goods)) for key, goods in self._goods_by_key.items()]

    def clean_goods(self) -> Goods:
        return self._goods_by_key[self.cleaned_data["goods"]]
