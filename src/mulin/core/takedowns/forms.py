"""The forms with which staff take down and restore."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.forms.fields import TokenForm
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Place
from mulin.core.records.entry_text import describe_entry
from mulin.core.records.models import Attachment
from mulin.core.records.writing import parse_entry_rows
from mulin.core.takedowns.masking import PLACEHOLDER
from mulin.core.takedowns.models import Ground
from mulin.core.takedowns.rewriting import compute_sha256
from mulin.core.takedowns.texts import PublicText

MOST_LINES = 20
_TEXT_DIGEST_LENGTH = 16


def _describe_source(public_text: PublicText) -> str:
    """Return the heading under which a text is listed: the step that published it, and its day."""
    if public_text.is_quote:
        return gettext("公开的原话")
    if public_text.entry is None:
        return gettext("页面文字")

    (line,) = parse_entry_rows([public_text.entry])
    day = format_short_date(to_local_date(line.at))
    sentence, _detail = describe_entry(public_text.entry.thread.kind, line)
    return f"{day} · {sentence}"


def _render_photo_label(photo: Attachment, position: int) -> str:
    url = reverse("photo", args=[photo.uuid])
    name = photo.caption or gettext("第 %(n)s 个文件") % {"n": position}
    if photo.content_type == "image/jpeg":
        return format_html('<img class="takedown__photo" src="{}" alt="" loading="lazy">{}', url, name)
    return format_html('<a href="{}">{} (PDF)</a>', url, name)


class TakedownForm(TokenForm):
    """The form for what to hide of one thread, and why."""

    words = forms.CharField(
        label=_("需隐去的文字"),
        required=False,
        max_length=2000,
        help_text=_("如姓名、电话，每行一项。下列各段及其历史版本中的相同文字都将隐去。"),
        widget=forms.Textarea(attrs={"rows": 2, "autocomplete": "off"}),
    )
    texts = forms.MultipleChoiceField(
        label=_("或整段隐去"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        error_messages={"invalid_choice": _("所选段落已更新，请查看最新内容后重新勾选。")},
    )
    photos = forms.MultipleChoiceField(
        label=_("需隐去的照片或文件"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        error_messages={"invalid_choice": _("所选照片已不再公开。")},
    )
    ground = forms.TypedChoiceField(
        label=_("隐去理由"), coerce=Ground, initial=Ground.PERSONAL_DATA, widget=forms.RadioSelect
    )

    def __init__(
        self,
        *args: Any,
        public_texts: Sequence[PublicText],
        public_photos: Sequence[Attachment],
        grounds: Sequence[Ground],
    ) -> None:
        super().__init__(*args)
        # A text is named by its digest, so that a tick never lands on another text after a colleague's change.
        self._texts_by_digest: dict[str, str] = {}
        choices_by_source: dict[str, list[tuple[str, str]]] = {}
        for public_text in public_texts:
            if not PLACEHOLDER.fullmatch(public_text.text):
                digest = compute_sha256(public_text.text)[:_TEXT_DIGEST_LENGTH]
                self._texts_by_digest[digest] = public_text.text
                choices_by_source.setdefault(_describe_source(public_text), []).append((digest, public_text.text))

        choices: dict[str, list[Any]] = {
            "texts": list(choices_by_source.items()),
            "photos": [
                (str(photo.uuid), _render_photo_label(photo, position))
                for position, photo in enumerate(public_photos, start=1)
            ],
            "ground": [(ground.value, ground.label) for ground in grounds],
        }

        for name, options in choices.items():
            if options:
                self.fields[name].choices = options  # type: ignore[attr-defined]
            else:
                del self.fields[name]

        if len(grounds) == 1:
            self.fields["ground"].help_text = _("如需隐去辱骂或误传的内容，请联系社区书记或街道办。")

    def clean_words(self) -> list[str]:
        """Return the different lines that were typed."""
        stripped_lines = (line.strip() for line in self.cleaned_data["words"].splitlines())
        lines = list(dict.fromkeys(line for line in stripped_lines if line))
        if len(lines) > MOST_LINES:
            raise forms.ValidationError(_("每次最多填写 %(n)s 行。"), params={"n": MOST_LINES})
        return lines

    def clean_texts(self) -> list[str]:
        """Return the ticked texts themselves."""
        return [self._texts_by_digest[digest] for digest in self.cleaned_data["texts"]]

    def clean(self) -> dict[str, Any]:
        """Require something to hide."""
        if not self.errors and not any(self.cleaned_data.get(name) for name in ("words", "texts", "photos")):
            self.add_error("words", _("请输入需隐去的文字，或勾选段落、照片。"))
        return self.cleaned_data


class DirectoryTakedownForm(TakedownForm):
    """The form for words to hide in the directories of a place; these are too long to be listed."""

    place = forms.ChoiceField(label=_("范围"))
    field_order = ("words", "place", "ground")

    def __init__(self, *args: Any, places: Sequence[Place], grounds: Sequence[Ground]) -> None:
        super().__init__(*args, public_texts=(), public_photos=(), grounds=grounds)
        self._places_by_path = {place.path: place for place in places}
        self.fields["place"].choices = [(place.path, place.title) for place in places]  # type: ignore[attr-defined]
        self.fields["words"].required = True
        self.fields["words"].help_text = _("如姓名、电话，每行一项。")

    def clean_place(self) -> Place:
        """Return the chosen place."""
        return self._places_by_path[self.cleaned_data["place"]]


class RestoreForm(forms.Form):
    """The button that restores one take-down."""

    takedown = forms.IntegerField(min_value=1, max_value=2**31, widget=forms.HiddenInput)
