"""The form for actions on pasted text: the first submission shows a preview, and the second stores it."""

from __future__ import annotations

import re
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils.crypto import salted_hmac

from mulin.core.forms.fields import TokenForm

LONGEST = 30_000
HASH_LENGTH = 16


def _strip_unstorable_characters(text: str) -> str:
    """Remove NULs and lone surrogates, which databases cannot store."""
    return re.sub("[\x00\ud800-\udfff]", "", text)


def _hash_pasted_text(text: str) -> str:
    return salted_hmac("previewed paste", " ".join(text.split()), algorithm="sha256").hexdigest()[:HASH_LENGTH]


class PasteField(forms.CharField):
    """A field for pasted text, without `maxlength`, because the browser would silently truncate the paste."""

    def widget_attrs(self, widget: forms.Widget) -> dict[str, Any]:
        """Return no widget attributes, so that `maxlength` is omitted."""
        return {}

    def to_python(self, value: Any) -> str:
        """Return the text without characters that the database cannot store."""
        return _strip_unstorable_characters(super().to_python(value) or "")


class PasteForm(TokenForm):
    """A form that carries pasted text without storing it; a subclass adds fields for each line of `self.pasted`.

    The preview is an unbound form that is given the text as `pasted`. Its hidden field `previewed` holds that text's
    hash. Answers belong to the text that was previewed, so `is_previewed` is false once that has been edited.
    """

    text = PasteField(max_length=LONGEST, widget=forms.Textarea(attrs={"rows": 10}))
    previewed = forms.CharField(required=False, max_length=HASH_LENGTH, widget=forms.HiddenInput)

    def __init__(self, data: QueryDict | None = None, *args: Any, pasted: str = "", **kwargs: Any) -> None:
        super().__init__(data, *args, **kwargs)
        if data:
            submitted_text = _strip_unstorable_characters(data.get("text", ""))
            self.is_previewed = self.data.get("previewed") == _hash_pasted_text(submitted_text)
            self.pasted = submitted_text if self.is_previewed else ""
        else:
            self.is_previewed = False
            self.pasted = pasted

        pasted_hash = _hash_pasted_text(pasted) if pasted else ""
        self.initial.update(text=pasted, previewed=pasted_hash)
