"""Showing an action's refusal on the form or the page from which it was sent."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.forms import BaseForm
from django.http import HttpRequest

from mulin.core.forms import readback
from mulin.core.forms.confirmations import ask_for_confirmation
from mulin.core.records.attachments import BadFile
from mulin.core.refusals import CaughtRefusal, FieldRefusal, Question, Unconfirmed, catch_refusal

INVALID_FORM_STATUS = 422  # the status of a page that shows a form with its errors


@contextmanager
def refusal_as_form_error(form: BaseForm, field: str | None = None, *, files: str = "") -> Iterator[CaughtRefusal]:
    """Turn a refusal into an error of the form or of one field; the block holds the action and the redirect.

    `files` names the field that gets the error of a rejected upload.
    """
    with catch_refusal() as caught:
        yield caught

    if isinstance(caught.refusal, Unconfirmed):
        ask_for_confirmation(form, caught.refusal)
    elif isinstance(caught.refusal, Question):
        # This code marks it as a request for confirmation, not as a mistake in the input.
        form.add_error(field, ValidationError(caught.why, code=readback.CODE))
    elif isinstance(caught.refusal, FieldRefusal):
        form.add_error(caught.refusal.field, caught.why)
    elif files and isinstance(caught.refusal, BadFile):
        form.add_error(files, caught.why)
    elif caught.refusal:
        form.add_error(field, caught.why)


def update_form_version(form: BaseForm, version: object, field: str = "based_on") -> None:
    """Set a stale form's version to the current one, keeping the input, so that the user can choose to save again."""
    form.data = form.data.copy()  # type: ignore[attr-defined]
    form.data[field] = str(version)


@contextmanager
def refusal_as_message(request: HttpRequest, level: int = messages.ERROR) -> Iterator[None]:
    """Turn a refusal into a message on the next page, for a button without form fields."""
    with catch_refusal() as caught:
        yield
    if caught.refusal:
        messages.add_message(request, level, caught.why)
        request.has_refusal_message = True  # type: ignore[attr-defined]


def has_refusal_message(request: HttpRequest) -> bool:
    """Return whether `refusal_as_message` has caught a refusal in this request."""
    return hasattr(request, "has_refusal_message")


def get_form_status_code(request: HttpRequest) -> int:
    """Return the HTTP status for a rendered form: 422 after a POST, since a successful one redirects, else 200."""
    return INVALID_FORM_STATUS if request.method == "POST" else 200
