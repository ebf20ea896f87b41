"""The field for a text that becomes public: its personal details are removed or confirmed before it is saved.

A flagged field returns its form with a warning, a tick (确需公开) and a button (删除这部分). The tick's value names the
details that were shown, so it confirms no others. The button never saves: it shows the shortened text first.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from typing import Any

from django import forms
from django.template.loader import render_to_string
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.core.forms import readback
from mulin.core.parsing.personal_details import DetailKind, PersonalDetail, find_written_details, remove_details

Finder = Callable[[str, Sequence[str]], list[PersonalDetail]]  # takes a text and further names to look for
_MOST_QUOTED = 5  # names or doors in one warning

_finder: ContextVar[Finder] = ContextVar("mulin_detail_finder", default=find_written_details)


@contextmanager
def use_detail_finder(finder: Finder) -> Iterator[None]:
    """Set how public texts are checked during a request, as that depends on whether its user may know the residents."""
    token = _finder.set(finder)
    try:
        yield
    finally:
        _finder.reset(token)


def skip_public_text_checks() -> AbstractContextManager[None]:
    """Ask nothing in a block whose actions take the personal details out by themselves."""
    return use_detail_finder(lambda _text, _names: [])


def _quote_details(details: Sequence[PersonalDetail], kind: DetailKind) -> str:
    texts = list(dict.fromkeys(detail.text for detail in details if detail.kind == kind))
    quotes = _("、").join(f"“{text}”" for text in texts[:_MOST_QUOTED])
    return f"{quotes}…" if len(texts) > _MOST_QUOTED else quotes


def name_details(details: Sequence[PersonalDetail]) -> str:
    """Return what some details are, such as 居民姓名“王秀兰”和电话号码."""
    labels = {
        DetailKind.NAME: _("居民姓名%(names)s") % {"names": _quote_details(details, DetailKind.NAME)},
        DetailKind.DOOR: _("门牌%(doors)s") % {"doors": _quote_details(details, DetailKind.DOOR)},
        DetailKind.PHONE: pgettext("found in a text", "电话号码"),
        DetailKind.IDENTITY_NUMBER: pgettext("found in a text", "身份证号"),
    }
    kinds = {detail.kind for detail in details}
    *first_labels, last_label = (label for kind, label in labels.items() if kind in kinds)

    if not first_labels:
        return last_label
    return _("%(details)s和%(last)s") % {"details": _("、").join(first_labels), "last": last_label}


def describe_details(details: Sequence[PersonalDetail]) -> str:
    """Return the warning about some details, such as 含居民姓名“王秀兰”和电话号码，公开后人人可见。."""
    return _("含%(details)s，公开后人人可见。") % {"details": name_details(details)}


def _hash_detail(detail: PersonalDetail) -> str:
    return hashlib.sha256(detail.key.encode("utf-8", "replace")).hexdigest()[:10]


def format_confirmation(details: Sequence[PersonalDetail]) -> str:
    """Return the value that confirms these details, and no others."""
    return ".".join(sorted({_hash_detail(detail) for detail in details}))


def are_details_confirmed(details: Sequence[PersonalDetail], confirmation: str) -> bool:
    """Return whether a value of `format_confirmation` covers every one of these details."""
    return {_hash_detail(detail) for detail in details} <= set(confirmation.split("."))


class PublicTextBoundField(forms.BoundField):
    """A bound field that draws the warning under its input, wherever a template puts that."""

    field: PublicTextField
    details: Sequence[PersonalDetail] = ()  # those that the warning is about
    shortened_text: str | None = None  # set once 删除这部分 was pressed

    @property
    def confirmation_name(self) -> str:
        """The name of the tick."""
        return f"{self.html_name}_confirmed"

    @property
    def removal_name(self) -> str:
        """The name of the button."""
        return f"{self.html_name}_remove"

    @property
    def confirmation(self) -> str:
        """The value of the tick, which stands for the details shown."""
        return format_confirmation(self.details)

    @property
    def is_confirmed(self) -> bool:
        """Whether the tick that was sent covers every detail that the text holds now."""
        return are_details_confirmed(self.details, str(self.form.data.get(self.confirmation_name, "")))

    @property
    def warning(self) -> str:
        """What the text would give away, or ""."""
        return self.field.describe_details(self.details) if self.details else ""

    @property
    def shows_own_error(self) -> bool:
        """Whether the field's only error is the one that stands under its input."""
        return len(self.errors) == 1 and self.form.has_error(self.name, readback.CODE)

    def value(self) -> Any:
        """Return the text for the input: the shortened one, once the details were removed."""
        return super().value() if self.shortened_text is None else self.shortened_text

    def __str__(self) -> SafeString:
        widget_html = super().__str__()
        if not self.details and self.shortened_text is None:
            return format_html("{}", widget_html)
        return format_html("{}{}", widget_html, render_to_string("django/forms/public_text.html", {"field": self}))


class PublicTextField(forms.CharField):
    """A text that a passer-by will be able to read.

    A form may set `names`, further names to look for, such as a speaker's. `published_text` holds details that are
    public already and are not asked about again; `bind_edit_form` sets it to the stored text. A form sets `is_public`
    to False where this text stays private after all.
    """

    bound: PublicTextBoundField | None = None
    names: Sequence[str] = ()
    published_text = ""
    is_public = True
    confirmation_label = gettext_lazy("确需公开")

    def describe_details(self, details: Sequence[PersonalDetail]) -> str:
        """Return the warning, which says who would read the details."""
        return describe_details(details)

    def get_bound_field(self, form: forms.BaseForm, field_name: str) -> PublicTextBoundField:
        """Create the bound field and remember it; each form has its own copy of a field."""
        self.bound = PublicTextBoundField(form, self, field_name)
        return self.bound

    def _find_new_details(self, text: str) -> list[PersonalDetail]:
        find_details = _finder.get()
        details = find_details(text, self.names)
        if not details or not self.published_text:
            return details

        published_keys = {detail.key for detail in find_details(self.published_text, self.names)}
        return [detail for detail in details if detail.key not in published_keys]

    def clean(self, value: Any) -> Any:
        """Return the text once it holds no personal details but confirmed ones."""
        text = super().clean(value)
        bound = self.bound
        if bound is None or not self.is_public:
            return text

        details = self._find_new_details(text) if text else []
        if bound.removal_name in bound.form.data:
            bound.shortened_text = remove_details(text, details)
            raise forms.ValidationError(_("已删除个人信息，请核对后再次提交。"), code=readback.CODE)

        bound.details = details
        if not bound.is_confirmed:
            raise forms.ValidationError("%(warning)s", code=readback.CODE, params={"warning": bound.warning})
        return text
