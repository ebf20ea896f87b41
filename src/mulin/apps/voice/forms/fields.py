"""Form fields shared by the voice app: names, free text, locations, units and photos."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from django import forms
from django.utils.translation import gettext, ngettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH
from mulin.apps.voice.actions.photos import MAX_PHOTOS
from mulin.apps.voice.rules.text_cleaning import clean_limited_text, strip_unstorable_characters
from mulin.core.forms.fields import ManyFilesInput, refusal_as_validation_error
from mulin.core.forms.public_text import PublicTextField, name_details
from mulin.core.groups.models import Group
from mulin.core.parsing.personal_details import PersonalDetail
from mulin.core.people.rules import phone
from mulin.core.places.normalization import collapse_whitespace

# A text typed under this notice is stored as `for_unit`.
UNIT_CAN_READ_NOTICE = _("承办单位能看到这些内容，看不到您的姓名。")
TELL_SPEAKER_FIRST = _("请先告知本人：承办单位能看到这些内容，但看不到姓名。")
# A report made under one of these is stored as `words_for_unit`.
UNIT_READS_WORDS_NOTICE = _("承办单位能看到您反映的内容，其中的姓名、门牌和电话会先去掉。")
TELL_SPEAKER_WHO_READS = _("请告知反映人：承办单位能看到诉求内容，其中的姓名、门牌和电话会先去掉。")


def prefix_form_ids[AnyForm: forms.Form](form: AnyForm, name: str) -> AnyForm:
    """Prefix a form's HTML ids, so that labels point to the right fields when a page has several forms."""
    form.auto_id = f"{name}_%s"
    return form


def format_identical_voices_label(count: int) -> str:
    """Return the label of the checkbox that also links voices with identical text."""
    return ngettext("同时合并另外 %(n)s 条内容相同的诉求", "同时合并另外 %(n)s 条内容相同的诉求", count) % {"n": count}


class NameField(forms.CharField):
    """A field for a person's name that rejects a phone number."""

    def to_python(self, value: Any) -> str:
        """Return the name on one line, without characters that cannot be stored."""
        if isinstance(value, str):
            value = collapse_whitespace(value)
        return super().to_python(value) or ""

    def validate(self, value: Any) -> None:
        """Reject a value that looks like a phone number."""
        super().validate(value)
        if value and phone.looks_like_phone_number(value):
            message = _("此处请填写称呼，“%(name)s”像是电话号码。")
            raise forms.ValidationError(message, code="telephone", params={"name": value})


class WordsField(forms.CharField):
    """A free-text field without `maxlength`, with which a browser would silently cut pasted text.

    `fit` checks the length instead, and refuses a text that is too long.
    """

    def __init__(self, *, fit: Callable[[str], str] = clean_limited_text, **kwargs: Any) -> None:
        kwargs.setdefault("widget", forms.Textarea(attrs={"rows": 4}))
        super().__init__(**kwargs)
        self.fit = fit

    def to_python(self, value: Any) -> str:
        """Return the text without characters that cannot be stored."""
        if isinstance(value, str):
            value = strip_unstorable_characters(value)
        return super().to_python(value) or ""

    def validate(self, value: Any) -> None:
        """Reject text that is too long, with the length rule's own message."""
        super().validate(value)
        with refusal_as_validation_error("long"):
            self.fit(value)


class PublicWordsField(PublicTextField, WordsField):
    """A free-text field whose text becomes public."""


def build_resident_photos_field() -> PhotosField:
    """Build the optional field in which a resident attaches up to three photos."""
    return PhotosField(
        label=_("照片（最多 3 张）"),
        required=False,
        most=MAX_PHOTOS,
        help_text=_("仅社区和承办单位可见，不公开。"),
        widget=ManyFilesInput(attrs={"accept": "image/*"}),
    )


class UnitTextField(PublicTextField, WordsField):
    """A text that a worker writes for a unit; it is asked about personal details as a public one is."""

    confirmation_label = _("确需告知单位")

    def describe_details(self, details: Sequence[PersonalDetail]) -> str:
        """Return the warning for a text that leaves the community."""
        return gettext("含%(details)s，承办单位能看到，也可能转发。") % {"details": name_details(details)}


class LocationField(forms.CharField):
    """A field for a problem's location, without `maxlength`, with which a browser would cut pasted text."""

    def __init__(self, **kwargs: Any) -> None:
        kwargs.setdefault("help_text", _("例如：3 幢楼下的路灯、菜场东门。承办单位能看到此栏。"))
        kwargs.setdefault("label", _("事发位置"))
        super().__init__(required=False, **kwargs)

    def to_python(self, value: Any) -> str:
        """Return the location on one line, without characters that cannot be stored."""
        if isinstance(value, str):
            value = collapse_whitespace(value)
        return super().to_python(value) or ""

    def validate(self, value: Any) -> None:
        """Reject a location that is too long, with the length rule's own message."""
        super().validate(value)
        with refusal_as_validation_error("long"):
            clean_limited_text(value, MAX_LOCATION_LENGTH)


class ContactChoiceField(forms.TypedChoiceField):
    """The one choice whether whoever comes may see a speaker's door and telephone; None until it is answered."""

    widget = forms.RadioSelect

    def __init__(self, **kwargs: Any) -> None:
        kwargs.setdefault("label", _("给上门的人看吗？"))
        choices = [("yes", _("可以看")), ("no", _("不给看"))]
        super().__init__(
            choices=choices, coerce=lambda answer: answer == "yes", empty_value=None, required=False, **kwargs
        )


class UnitField(forms.ChoiceField):
    """A choice among the units that can be assigned at a place, nearest first."""

    units: dict[str, Group]

    def __init__(self, *, empty: Any, **kwargs: Any) -> None:
        super().__init__(label=_("承办单位"), **kwargs)
        self.empty = empty
        self.units = {}

    def set_unit_choices(self, units: Sequence[Group], first: Sequence[tuple[str, Any]] = ()) -> None:
        """Set the units that this field offers; `first` are leading choices that stand for no unit."""
        self.units = {str(unit.uuid): unit for unit in units}
        unit_choices = [(uuid, unit.title) for uuid, unit in self.units.items()]
        self.choices = [*first, ("", self.empty), *unit_choices]

    def clean(self, value: Any) -> Group | None:
        """Return the chosen unit, or None for a choice that is no unit."""
        return self.units.get(super().clean(value))


class PhotosField(forms.FileField):
    """A field for several photos or documents, at most `most` if that is set."""

    widget = ManyFilesInput

    def __init__(self, *, most: int = 0, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.most = most

    def clean(self, data: Any, initial: Any = None) -> list[Any]:
        """Return the uploaded files as a list, whether none, one or several were sent."""
        if isinstance(data, list | tuple):
            files = list(data)
        elif data:
            files = [data]
        else:
            files = []

        if self.required and not files:
            raise forms.ValidationError(self.error_messages["required"], code="required")
        if self.most and len(files) > self.most:
            message = _("最多上传 %(most)s 张，您选了 %(n)s 张。请重新选择，其他内容已保留。")
            raise forms.ValidationError(message, code="many", params={"most": self.most, "n": len(files)})
        clean_upload = super().clean
        return [clean_upload(upload, initial) for upload in files]
