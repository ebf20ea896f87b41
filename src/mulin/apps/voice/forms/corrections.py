"""Forms for corrections (更正) and for assisting units (协办)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.assistance import MAX_PART_LENGTH
from mulin.apps.voice.forms.fields import (
    PhotosField,
    PublicWordsField,
    UnitField,
    build_resident_photos_field,
)
from mulin.core.forms.fields import PhoneField, TickedKeysField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group
from mulin.core.records.models import Attachment

REPLACE = "replace"
TAKE_BACK = "back"


class CorrectionForm(TokenForm):
    """The base of every correction: the right values first, then the reason, which a speaker is not asked for."""

    tabs: Sequence[object] = ()  # the record's other correctable parts, shown above the form

    part = forms.CharField(required=False, max_length=40, widget=forms.HiddenInput)  # which of them is corrected
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)  # the version that was shown

    def __init__(self, *args: Any, asks_reason: bool = True, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if asks_reason:
            self.fields["reason"] = forms.CharField(label=_("更正原因（不公开）"), max_length=200)

    def get_shared_arguments(self) -> dict[str, Any]:
        """Return what every correcting action takes from its form."""
        return {name: self.cleaned_data.get(name, "") for name in ("reason", "based_on", "key")}

    def require_unless_taken_back(self, *names: str) -> None:
        """Require those of the named fields that the form has, unless the whole step is being taken back."""
        is_taken_back = self.data.get("how") == TAKE_BACK
        for name in names:
            if name in self.fields:
                self.fields[name].required = not is_taken_back

    def offer_photos(self, photos: Sequence[tuple[str, Attachment]], page: str) -> None:
        """Offer these photos for removal, each under its value and shown as served by the named page."""
        if not photos:
            del self.fields["remove"]
            return
        choices = [(value, _render_photo_label(photo, page, order)) for order, (value, photo) in enumerate(photos, 1)]
        self.fields["remove"].choices = choices  # type: ignore[attr-defined]


def _render_photo_label(photo: Attachment, page: str, order: int) -> str:
    if not photo.width:  # only pictures have a size
        return gettext("第 %(n)s 个：单据（PDF）") % {"n": order}
    name = gettext("第 %(n)s 张") % {"n": order}
    return format_html('<span class="thumbs"><img src="{}" alt=""></span>{}', reverse(page, args=[photo.uuid]), name)


def _build_manner_field(take_back_label: Any) -> forms.ChoiceField:
    choices = [(REPLACE, _("修改为以下内容")), (TAKE_BACK, take_back_label)]
    return forms.ChoiceField(label=_("更正方式"), choices=choices, initial=REPLACE, widget=forms.RadioSelect)


class UrgencyCorrectionForm(CorrectionForm):
    """A form for a matter's right response class."""

    klass = forms.ChoiceField(label=_("紧急程度"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, classes: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["klass"].choices = classes  # type: ignore[attr-defined]


class EndingCorrectionForm(CorrectionForm):
    """A form that replaces a voice's answer or referral, or puts the voice back to waiting."""

    how = _build_manner_field(_("处理有误，退回待受理"))
    text = PublicWordsField(required=False)

    def __init__(self, *args: Any, is_answer: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.require_unless_taken_back("text")
        if is_answer:
            self.fields["text"].label = _("答复内容（不公开）")
            self.fields["text"].is_public = False  # type: ignore[attr-defined]
        else:
            self.fields["text"].label = _("转办部门和联系人")
            self.fields["text"].help_text = _("反映人可凭回执查看。内容将记入公开台账，请勿填写反映人的姓名和门牌。")


class ReportCorrectionForm(CorrectionForm):
    """A form that replaces the text and photos of a unit's report or, for a result, takes it back."""

    how = _build_manner_field(_("误报，撤回后按原期限继续办理"))
    text = PublicTextField(
        label=_("更正后的内容（公开）"), required=False, widget=forms.Textarea(attrs={"rows": 3}), max_length=2000
    )
    ground = PublicTextField(label=_("依据（公开）"), required=False, max_length=500)
    remove = TickedKeysField(label=_("要移除的照片"), required=False)
    photos = PhotosField(label=_("补充照片（公开）"), required=False)

    def __init__(self, *args: Any, is_result: bool, photos: Sequence[Attachment], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.offer_photos([(photo.sha256, photo) for photo in photos], page="photo")
        if not is_result:
            del self.fields["how"]
        is_explanation = "ground" in self.initial  # it gives grounds (依据) in place of photos
        if is_explanation:
            del self.fields["photos"]
        else:
            del self.fields["ground"]
        self.require_unless_taken_back("text", "ground")


class PhoneCorrectionForm(CorrectionForm):
    """A form for the number at which a speaker is reached."""

    phone = PhoneField(label=_("更正后的电话"), required=True)
    on_roll = forms.BooleanField(label=_("同步修改居民档案中的电话"), required=False)

    def __init__(self, *args: Any, may_edit_roll: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not may_edit_roll:
            del self.fields["on_roll"]


class PhotoCorrectionForm(CorrectionForm):
    """A form that removes a speaker's wrong photos and adds the right ones."""

    remove = TickedKeysField(label=_("要移除的照片"), required=False)
    photos = build_resident_photos_field()

    def __init__(self, *args: Any, photos: Sequence[Attachment], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.offer_photos([(str(photo.uuid), photo) for photo in photos], page="voice:her_photo")
        self.fields["photos"].label = _("补充照片（最多 3 张）")


class AssistingUnitForm(TokenForm):
    """A form that names an assisting unit, with a text; the only possible unit is chosen beforehand."""

    unit = UnitField(empty=_("请选择单位"))
    text = PublicTextField(max_length=MAX_PART_LENGTH)

    def __init__(self, *args: Any, units: Sequence[Group], label: str) -> None:
        super().__init__(*args)
        self.fields["unit"].set_unit_choices(units)  # type: ignore[attr-defined]
        self.fields["unit"].label = _("协办单位")
        self.fields["text"].label = label
        if len(units) == 1:
            self.initial["unit"] = str(units[0].uuid)


class AssistanceReportForm(AssistingUnitForm):
    """A form in which an assisting unit reports on its part."""

    text = PublicTextField(widget=forms.Textarea(attrs={"rows": 2}), max_length=1000)
    photos = PhotosField(label=_("照片（公开，可多选）"), required=False)
    done = forms.BooleanField(label=_("协办部分已完成"), required=False, initial=True)
