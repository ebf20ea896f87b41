"""Merging an edit form with what a colleague saved after it was opened.

The page carries a snapshot: a keyed hash of each value that its fields were opened with. When it is sent, a field that
the user left alone takes the value that is stored now, and a field that both changed is sent back with both values.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from html import unescape
from typing import Any
from urllib.parse import parse_qsl, urlencode

from django import forms
from django.core.exceptions import ValidationError
from django.http import HttpRequest, QueryDict
from django.utils.choices import flatten_choices
from django.utils.crypto import salted_hmac
from django.utils.datastructures import MultiValueDict
from django.utils.html import strip_tags
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.core.forms.fields import TokenField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.forms.text_diff import DiffLine, diff_texts

SNAPSHOT = "opened_with"
# Hidden fields that identify the version of the row that a form was opened with. An action refuses to save if the row
# has changed since that version.
VERSION_FIELDS = ("based_on", "version", "seen")
HASH_LENGTH = 10
LONGEST_QUOTED_TEXT = 40  # a longer text is compared phrase by phrase


class UnshownValuesMixin:
    """A form with fields that replace a stored value without showing it, such as a telephone number.

    `unshown_values` holds, by field, the stored value and how it may be described to the user.
    """

    unshown_values: Mapping[str, tuple[str, str]]


class TextConflictError(ValidationError):
    """The error on a long text that both users changed; `differences` lead from the sent text to the stored one."""

    def __init__(self, stored: str, submitted: str) -> None:
        super().__init__(_("同事刚修改了此项，请对照差异核对。再次保存将以您填写的内容为准。"))
        self.differences = [line for line in diff_texts(submitted, stored) if not line.same]


def list_text_differences(field: forms.BoundField) -> list[DiffLine]:
    """Return the lines in which a field's sent text differs from a colleague's, if the two are in conflict."""
    conflicts = (error for error in field.errors.as_data() if isinstance(error, TextConflictError))
    return [line for conflict in conflicts for line in conflict.differences]


def _list_merged_fields(form: forms.BaseForm) -> list[forms.BoundField]:
    skipped_widgets = (forms.FileInput, forms.PasswordInput, forms.MultiWidget)
    return [
        field
        for field in form
        if not field.field.disabled
        and field.name not in VERSION_FIELDS
        and not isinstance(field.field, TokenField)
        and not isinstance(field.field.widget, skipped_widgets)
    ]


def _normalize_texts(value: Any) -> list[str]:
    """Return a widget's value as its non-empty texts, without the differences that a browser introduces."""
    values = value if isinstance(value, list | tuple) else [value]
    texts = (str(text).replace("\r\n", "\n").strip() for text in values if text is not None)
    return [text for text in texts if text]


def _read_stored_texts(field: forms.BoundField) -> list[str]:
    """Return what a browser would send for an untouched field of an unbound form."""
    widget = field.field.widget
    if isinstance(widget, forms.CheckboxInput):
        return ["on"] if field.value() else []
    return _normalize_texts(widget.format_value(field.value()))


def _read_sent_texts(field: forms.BoundField, data: QueryDict) -> list[str]:
    widget = field.field.widget
    if isinstance(widget, forms.CheckboxInput):
        return ["on"] if widget.value_from_datadict(data, MultiValueDict(), field.html_name) else []
    return _normalize_texts(data.getlist(field.html_name))


def _hash_text(text: str) -> str:
    digest = salted_hmac(SNAPSHOT, text.encode("utf-8", "replace"), algorithm="sha256").hexdigest()
    return digest[:HASH_LENGTH]


def _hash_texts(texts: list[str]) -> set[str]:
    return {_hash_text(text) for text in texts}


def _get_unshown_values(form: forms.BaseForm) -> Mapping[str, tuple[str, str]]:
    return form.unshown_values if isinstance(form, UnshownValuesMixin) else {}


def _hash_stored_value(field: forms.BoundField) -> set[str]:
    unshown_value = _get_unshown_values(field.form).get(field.name)
    if unshown_value:
        stored_value, _description = unshown_value
        return _hash_texts([stored_value])
    return _hash_texts(_read_stored_texts(field))


def get_form_snapshot(form: forms.BaseForm) -> str:
    """Return the value of an edit form's hidden input `SNAPSHOT`."""
    if form.is_bound:
        return str(form.data.get(SNAPSHOT, ""))

    hashes = {field.html_name: ".".join(sorted(_hash_stored_value(field))) for field in _list_merged_fields(form)}
    return urlencode(hashes)


def _get_label_text(label: object) -> str:
    """Return a choice's label without its markup, such as the swatch beside a colour's name."""
    return unescape(strip_tags(label)) if isinstance(label, SafeString) else str(label)


def _describe_texts(field: forms.BoundField, texts: list[str]) -> str:
    if isinstance(field.field.widget, forms.CheckboxInput):
        return _("是") if texts else _("否")

    choices: Iterable[tuple[object, object]] = flatten_choices(getattr(field.field, "choices", ()))
    labels = {str(value): _get_label_text(label) for value, label in choices}
    return _("、").join(labels.get(text, text) for text in texts)


def describe_edit_conflict(stored: str, submitted: str) -> str:
    """Return the message for a value that a colleague changed while the user was changing it too."""
    message = _("同事刚将此项改为“%(theirs)s”，您填写的是“%(hers)s”。再次保存将以您填写的为准。")
    return message % {"theirs": stored or _("（空）"), "hers": submitted or _("（空）")}


def _merge_ticked_choices(opened_hashes: set[str], stored_texts: list[str], sent_texts: list[str]) -> list[str]:
    """Merge a set of ticks choice by choice; two users cannot change one tick in different ways.

    A choice that was ticked when the form was opened stays ticked only if both users left it so. Any other choice is
    ticked if either of them ticked it. For example, if the form was opened with A and B, the user sent B and C, and
    the colleague stored A, B and D, the result is B, C and D.
    """

    def is_new(text: str) -> bool:
        return _hash_text(text) not in opened_hashes

    user_ticks = [text for text in sent_texts if is_new(text) or text in stored_texts]
    added_by_colleague = [text for text in stored_texts if is_new(text) and text not in sent_texts]
    return user_ticks + added_by_colleague


def _build_conflict(field: forms.BoundField, stored_texts: list[str], sent_texts: list[str]) -> ValidationError:
    stored_text = _describe_texts(field, stored_texts)
    sent_text = _describe_texts(field, sent_texts)

    is_long = max(len(stored_text), len(sent_text)) > LONGEST_QUOTED_TEXT
    if is_long and isinstance(field.field.widget, forms.Textarea):
        return TextConflictError(stored_text, sent_text)
    return ValidationError(describe_edit_conflict(stored_text, sent_text).replace("\n", " "))


def _merge_field(field: forms.BoundField, opened_hashes: set[str], data: QueryDict) -> ValidationError | None:
    """Merge a field that a colleague has changed into `data`; return an error if the user changed it too."""
    stored_texts = _read_stored_texts(field)
    sent_texts = _read_sent_texts(field, data)

    if field.field.show_hidden_initial:
        data.setlist(field.html_initial_name, stored_texts)

    unshown_value = _get_unshown_values(field.form).get(field.name)
    if unshown_value:
        stored_value, description = unshown_value
        is_settled = not sent_texts or sent_texts == [stored_value]  # left empty, or the same as the colleague's
        return None if is_settled else _build_conflict(field, [description], sent_texts)

    if isinstance(field.field, forms.MultipleChoiceField | forms.ModelMultipleChoiceField):
        data.setlist(field.html_name, _merge_ticked_choices(opened_hashes, stored_texts, sent_texts))
        return None

    if _hash_texts(sent_texts) == opened_hashes:  # the user left the field alone
        data.setlist(field.html_name, stored_texts)
        return None

    return None if sent_texts == stored_texts else _build_conflict(field, stored_texts, sent_texts)


def _note_published_texts[Form: forms.BaseForm](form: Form) -> Form:
    """Tell an edit form's public fields what is stored, so that they ask only about new personal details."""
    for name, field in form.fields.items():
        if isinstance(field, PublicTextField):
            field.published_text = str(form.get_initial_for_field(field, name) or "")
    return form


def bind_edit_form[Form: forms.BaseForm](build_form: Callable[..., Form], request: HttpRequest) -> Form:
    """Return a request's edit form; a POST is merged with what is stored now, and a conflict is a field's error.

    `build_form` is called like a form class. A form that is shown again counts as opened now. A request without a
    snapshot comes from a program, which is applied as it is.
    """
    if request.method != "POST":
        return build_form()
    if not request.POST.get(SNAPSHOT):
        return _note_published_texts(build_form(request.POST, request.FILES))

    current_form = build_form()
    snapshot = dict(parse_qsl(request.POST.get(SNAPSHOT, "")))
    merged_data = request.POST.copy()
    conflicts = {}
    for field in _list_merged_fields(current_form):
        opened_hashes = set(snapshot.get(field.html_name, "").split(".")) - {""}
        if opened_hashes == _hash_stored_value(field):  # no colleague changed it
            continue
        conflict = _merge_field(field, opened_hashes, merged_data)
        if conflict:
            conflicts[field.name] = conflict

    # The colleague's changes are merged in now, so the action must not refuse the form for its old version. With the
    # current version it refuses only a change that somebody makes during this request.
    for field in current_form.hidden_fields():
        if field.name in VERSION_FIELDS:
            merged_data.setlist(field.html_name, _read_stored_texts(field))
    merged_data[SNAPSHOT] = get_form_snapshot(current_form)

    form = _note_published_texts(build_form(merged_data, request.FILES))
    visible_names = {field.name for field in form.visible_fields()}
    for name, conflict in conflicts.items():
        if name in visible_names:
            form.add_error(name, conflict)
        else:
            form.add_error(None, conflict)
    return form
