"""Plain wording for Django's form errors, such as "this field is required", and for its empty choice."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import fields
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext_lazy

PLAIN_ERROR_MESSAGES: dict[type[forms.Field], dict[str, Any]] = {
    forms.Field: {"required": _("请填写此项")},
    forms.ChoiceField: {"invalid_choice": _("请从列表中选择一项")},
    forms.MultipleChoiceField: {"invalid_choice": _("请从列表中选择")},
    forms.IntegerField: {"invalid": _("请填写数字")},
    forms.FileField: {
        "invalid": _("文件上传失败，请重新选择"),
        "missing": _("文件上传失败，请重新选择"),
        "empty": _("文件内容为空"),
        "max_length": ngettext_lazy("文件名过长，最多 %(max)d 个字符", "文件名过长，最多 %(max)d 个字符", "max"),
    },
    forms.ImageField: {"invalid_image": _("无法识别该图片，请重新选择")},
}


def install_plain_error_messages() -> None:
    """Replace the default error messages of Django's form fields; a form's own messages are kept."""
    for field_class, plain_messages in PLAIN_ERROR_MESSAGES.items():
        field_class.default_error_messages = {**field_class.default_error_messages, **plain_messages}


def install_blank_choice_label() -> None:
    """Replace the label of a list's empty choice, for which Django has no Chinese."""
    fields.BLANK_CHOICE_LABEL = _("请选择")
