"""Forms of lending: scans and entries at a station, and a resident's request."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.actions import boxes
from mulin.apps.sharing.actions.cataloguing import MOST_COPIES, ItemDetails
from mulin.apps.sharing.actions.reservations import MOST_WEEKS, RequestedPeriod
from mulin.apps.sharing.models import Copy, Item, ItemKind
from mulin.apps.sharing.queries import scanning
from mulin.apps.sharing.rules import call_numbers, codes
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import ClockField, DayField, TokenField, WholeNumberField, refusal_as_validation_error
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.attachments import BYTES

MOST_SCANS = 300
MOST_PIECES = 999
CHOOSE = _("请选择")
COPY_STATES = {
    Copy.State.KEPT: _("正常"),
    Copy.State.TRAVELLING: _("运送中"),
    Copy.State.BROKEN: _("损坏待修"),
    Copy.State.LOST: _("已遗失"),
    Copy.State.WITHDRAWN: _("已剔除"),
}
_SCANNER_ATTRS = {"autofocus": True, "autocomplete": "off", "autocapitalize": "off", "spellcheck": "false"}


def _parse_or_raise_validation_error(read: Callable[[Any], Any], value: Any) -> Any:
    with refusal_as_validation_error():
        return read(value)


class ParsedTextField(forms.CharField):
    """A line of up to `most` characters, optional by default; `read` parses its value and may refuse it."""

    def __init__(self, label: Any, most: int, read: Callable[[str], Any] = collapse_whitespace, **kwargs: Any) -> None:
        kwargs.setdefault("required", False)
        super().__init__(label=label, max_length=most, **kwargs)
        self.read = read

    def clean(self, value: Any) -> Any:
        """Return the parsed value, turning a refusal into a validation error."""
        return _parse_or_raise_validation_error(self.read, super().clean(value))


class PublicParsedTextField(ParsedTextField, PublicTextField):
    """A line that becomes public."""


class PhotoField(forms.FileField):
    """An optional field for a photo's bytes; with `camera` a phone takes it at once, in full detail."""

    def __init__(self, label: Any, *, camera: bool = False) -> None:
        attrs = {"accept": "image/*", "capture": "environment" if camera else False}
        super().__init__(label=label, required=False, widget=forms.FileInput(attrs=attrs))

    def clean(self, data: Any, initial: Any = None) -> bytes:
        """Return the photo's bytes, or empty bytes if none was sent."""
        file = super().clean(data, initial)
        if not file:
            return b""
        return bytes(file.read(BYTES + 1))  # the extra byte shows that a photo is too large


class QuerysetChoiceForm(forms.Form):
    """A base form whose model choice fields are given their querysets by the view."""

    def set_queryset(self, name: str, rows: QuerySet[Any] | None) -> None:
        """Set the queryset of a model choice field; None removes the field."""
        if rows is None:
            del self.fields[name]
        else:
            self.fields[name].queryset = rows  # type: ignore[attr-defined]


def _build_uuid_choice_field(label: Any, empty: Any = CHOOSE, *, required: bool = True) -> forms.ModelChoiceField[Any]:
    return forms.ModelChoiceField(None, label=label, empty_label=empty, required=required, to_field_name="uuid")


class ScanForm(forms.Form):
    """The form for scanned or typed codes, or a photo of them; the cleaned data has the list `scans`."""

    code = ParsedTextField(_("扫描卡号或条码"), most=2000, widget=forms.TextInput(attrs=_SCANNER_ATTRS))
    photo = PhotoField(_("没有扫码枪？拍照识别"), camera=True)

    def __init__(self, *args: Any, label: Any = "", **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["code"].label = label or self.fields["code"].label

    def split_input(self, text: str) -> list[str]:
        """Split the typed text into individual scans."""
        return scanning.split_scans(text)

    def clean(self) -> dict[str, Any]:
        """Add `scans` to the cleaned data: first the typed codes, then those read from the photo."""
        cleaned_data = super().clean() or {}
        scans = self.split_input(cleaned_data.get("code", ""))
        if photo := cleaned_data.get("photo"):
            scans = scans + _parse_or_raise_validation_error(scanning.read_barcodes_from_photo, photo)
        if len(scans) > MOST_SCANS:
            raise forms.ValidationError(_("每次最多 300 个条码，请分批保存。"))

        return cleaned_data | {"scans": scans}


class CounterScanForm(ScanForm):
    """The form of the lending counter, where loans that were noted on paper take their day."""

    # The page may stay open overnight, so it must not name today's date.
    on = ActDayField(label=_("借还日期"), initial=None)


class BulkScanForm(ScanForm):
    """The form for many scans at once, one per line, so that the scanner's Enter does not submit it."""

    code = ParsedTextField(
        _("连续扫描条码，每行一个"),
        most=20_000,
        read=str,  # keeps the line breaks, which the default would collapse
        widget=forms.Textarea(attrs={**_SCANNER_ATTRS, "rows": 6}),
    )

    def split_input(self, text: str) -> list[str]:
        """Split every line of the typed text into individual scans."""
        return [scan for line in text.splitlines() for scan in scanning.split_scans(line)]


class ItemForm(QuerysetChoiceForm):
    """The form for a book's or thing's catalogue details; a new item also takes a barcode and a quantity."""

    key = TokenField(required=False)
    kind = forms.ChoiceField(
        label=_("类别"), choices=[(kind, label) for kind, label in ItemKind.choices if kind != ItemKind.BOOK]
    )
    title = ParsedTextField(_("名称"), most=200, read=codes.normalize_book_title, required=True)
    author = ParsedTextField(_("作者"), most=120)
    publisher = ParsedTextField(_("出版社"), most=120)
    year = ParsedTextField(_("出版年"), most=20, read=codes.parse_publication_year)
    call_number = ParsedTextField(
        _("分类或索书号"),
        most=60,
        read=call_numbers.parse_call_number,
        widget=forms.TextInput(attrs={"list": "classes"}),
    )
    isbn = ParsedTextField(_("书号（ISBN）"), most=40, read=codes.require_valid_isbn)
    about = PublicParsedTextField(_("说明"), most=300, help_text=_("对外公开，可填写规格、用法和注意事项"))
    facility = _build_uuid_choice_field(_("对应的场地设施"), empty=_("非场地"), required=False)
    picture = PhotoField(_("照片（请勿拍到人）"))
    barcode = ParsedTextField(
        _("原有条码"), most=60, read=codes.parse_barcode, help_text=_("留空则自动生成，之后可打印标签")
    )
    count = WholeNumberField(label=_("数量"), initial=1, min_value=1, max_value=MOST_COPIES)

    def __init__(self, *args: Any, book: bool, rooms: QuerySet[Any] | None = None, new: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.set_queryset("facility", rooms)

        unused_fields = {"kind", "about"} if book else {"author", "publisher", "year", "call_number", "isbn"}
        if book and new:
            unused_fields.add("picture")
        if not new:
            unused_fields |= {"kind", "barcode", "count"}
        for name in unused_fields:
            del self.fields[name]

        if book:
            self.fields["title"].label = _("书名")

        self.fields["title"].widget.attrs["autofocus"] = new

    def get_catalogue_details(self) -> dict[str, Any]:
        """Return the cleaned values that are catalogue details of the item."""
        return {name: value for name, value in self.cleaned_data.items() if name in ItemDetails.__dataclass_fields__}


class CopyForm(QuerysetChoiceForm):
    """The form for changing one copy's state or barcode."""

    copy = _build_uuid_choice_field(_("条码"), empty=None)
    state = forms.ChoiceField(
        label=_("馆藏状态"),
        choices=[("", _("不变")), *((state, label) for state, label in COPY_STATES.items() if state != "travelling")],
        required=False,
    )
    barcode = ParsedTextField(_("新条码"), most=60, read=codes.parse_barcode)
    relabel = forms.BooleanField(label=_("自动生成新条码"), required=False)


class LoanRequestForm(QuerysetChoiceForm):
    """The form for requesting a book at a station, or a thing for some days; a keeper names the borrower."""

    key = TokenField(required=False)
    reader = PersonField(label=_("借用人"), required=False, help_text=_("扫描邻里卡，或填写姓名和门牌；本人借用可留空"))
    station = _build_uuid_choice_field(_("领取地点"), empty=None)
    to_door = forms.BooleanField(label=_("出行不便，请邻居送上门"), required=False)
    quantity = WholeNumberField(label=_("数量"), initial=1, required=False, min_value=1, max_value=MOST_PIECES)
    first = DayField(label=_("开始日期"))
    last = DayField(label=_("结束日期"), required=False, help_text=_("只用一天可留空"))
    begins = ClockField(label=_("开始时间"), required=False)
    ends = ClockField(label=_("结束时间"), required=False)
    weeks = WholeNumberField(
        label=_("连续周数"), help_text=_("每周同一时间使用时填写"), required=False, min_value=1, max_value=MOST_WEEKS
    )
    group = _build_uuid_choice_field(_("借用组织"), empty=_("家庭自用"), required=False)
    words = ParsedTextField(_("用途"), most=200, help_text=_("仅借用点管理员可见"))
    anyway = forms.BooleanField(label=_("超出规则，仍然借出"), required=False)

    def __init__(self, *args: Any, item: Item, keeper: bool, has_several: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)

        if item.is_book:
            used_fields = {"station", "to_door"}
        else:
            used_fields = {"key", "first", "last", "weeks", "group", "words"}
            if item.facility_id:  # a room, which is booked by the hour
                used_fields |= {"begins", "ends"}
            elif has_several:
                used_fields.add("quantity")
            if keeper and self.is_bound:  # overriding the rules is offered only after a first submission
                used_fields.add("anyway")
        if keeper:
            used_fields.add("reader")

        for name in set(self.fields) - used_fields:
            del self.fields[name]

    def to_requested_period(self) -> RequestedPeriod:
        """Return the cleaned dates and hours as a requested period."""
        values = self.cleaned_data
        return RequestedPeriod(
            first=values["first"],
            last=values["last"] or values["first"],
            begins=values.get("begins"),
            ends=values.get("ends"),
            weeks=values["weeks"] or 1,
        )


class HandOverForm(QuerysetChoiceForm):
    """The form for handing over a reserved item: the copy or a number of pieces, and a note on its condition."""

    copy = _build_uuid_choice_field(_("条码"), empty=None)
    count = WholeNumberField(label=_("数量"), min_value=1, max_value=MOST_PIECES, help_text=_("未领走的部分继续保留"))
    look = ParsedTextField(_("交接记录"), most=200)
    on = ActDayField(label=_("借出日期"))


class ReturnConditionForm(forms.Form):
    """The form for an item's condition on return, with an optional photo of damage."""

    look = ParsedTextField(_("验收记录"), most=200)
    photo = PhotoField(_("损坏照片"))
    broken = forms.BooleanField(label=_("已损坏，修好前暂停外借"), required=False)


class PiecesForm(forms.Form):
    """A base form that asks for a number if several pieces are out."""

    count = WholeNumberField(label=_("数量"), min_value=1, max_value=MOST_PIECES)
    field_order = ("count",)

    def __init__(self, *args: Any, piece_count: int = 1, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if piece_count == 1:
            del self.fields["count"]
        else:
            self.fields["count"].initial = piece_count
            self.fields["count"].help_text = _("尚有 %(n)s 件未还。情况不同的请分次登记") % {"n": piece_count}


class ReturnForm(PiecesForm, ReturnConditionForm):
    """The form for an item that is still recorded as on loan."""

    on = ActDayField(label=_("归还日期"))


class LossForm(PiecesForm):
    """The form for the day on which a borrowed item was lost."""

    on = ActDayField(label=_("遗失日期"))


class RenewalForm(forms.Form):
    """The form for renewing a loan, optionally overriding the rules."""

    anyway = forms.BooleanField(label=_("超出规则，仍然续借"), required=False)
    on = ActDayField(label=_("续借日期"))


class DeclineReasonForm(forms.Form):
    """The form for a keeper's reason for declining a loan request."""

    answer = ParsedTextField(_("原因"), most=200, required=True)


class BoxForm(QuerysetChoiceForm):
    """The form for a book box's destination, and for how many books to pack into a new one."""

    key = TokenField(required=False)
    target = _build_uuid_choice_field(_("送往"))
    fill = WholeNumberField(
        label=_("自动配书册数"),
        initial=boxes.DEFAULT_BOX_SIZE,
        min_value=0,
        max_value=boxes.MAX_BOX_SIZE,
        help_text=_("优先选取对方没有、且在本借用点最久未借出的图书。如需手动扫码装箱，请填 0"),
    )


class FinishStocktakeForm(forms.Form):
    """The form for ending a stocktake, optionally writing off the missing copies."""

    write_off = forms.BooleanField(label=_("将未找到的登记为遗失（再次扫码时自动恢复）"), required=False)


class StationForm(QuerysetChoiceForm):
    """The form for a lending station's facility and the group that keeps it."""

    facility = _build_uuid_choice_field(_("所在设施"))
    group = _build_uuid_choice_field(_("管理组织"))


class LendingRuleForm(QuerysetChoiceForm):
    """The form for a lending rule that applies from a given day."""

    key = TokenField(required=False)
    kind = forms.ChoiceField(label=_("类别"), choices=ItemKind.choices)
    barcode = ParsedTextField(_("仅适用于某件物品（条码）"), most=60, read=codes.parse_barcode)
    most = WholeNumberField(label=_("每人限借件数"), min_value=0, max_value=999, help_text=_("填 0 表示不外借"))
    days = WholeNumberField(label=_("借期（天）"), min_value=1, max_value=366)
    renewals = WholeNumberField(label=_("续借次数"), min_value=0, max_value=99, initial=1)
    least_age = WholeNumberField(label=_("最低年龄"), min_value=0, max_value=99)
    starts_on = DayField(label=_("生效日期"))
    source = ParsedTextField(_("依据"), most=200, required=True)
    everywhere = forms.BooleanField(label=_("适用于所有借用点"), required=False)


class ClosureForm(forms.Form):
    """The form for the days on which a station stays closed."""

    first = DayField(label=_("暂停开放起始日期"))
    last = DayField(label=_("暂停开放截止日期"), help_text=_("最后一个不开放的日子"))


class LabelsForm(forms.Form):
    """The form for choosing which batch of barcode labels to print."""

    since = DayField(label=_("入库起始日期"))
    part = WholeNumberField(label=_("批次（每批 10 页，240 张）"), initial=1, min_value=1, max_value=1000)
