"""A refusal becomes an error of the form it came from; other exceptions propagate."""

from __future__ import annotations

import pytest
from django import forms
from django.http import Http404, QueryDict

from mulin.core.records.attachments import BadFile
from mulin.core.refusals import Changed, Refusal
from mulin.core.web.submit import refusal_as_form_error, update_form_version


class Letter(forms.Form):
    words = forms.CharField()
    based_on = forms.CharField()
    photo = forms.FileField(required=False)


def sent() -> Letter:
    return Letter(QueryDict("words=路灯&based_on=1"))


@pytest.mark.parametrize(
    ("refusal", "files", "field"),
    [(Refusal("不行"), "photo", "words"), (BadFile("不行"), "photo", "photo"), (BadFile("不行"), "", "words")],
)
def test_a_refusal_stands_at_its_field(refusal: Refusal, files: str, field: str) -> None:
    form = sent()
    with refusal_as_form_error(form, "words", files=files):
        raise refusal
    assert form.errors == {field: ["不行"]}


def test_what_was_typed_stays_over_the_new_version() -> None:
    form = sent()
    with refusal_as_form_error(form) as attempt:
        raise Changed("别人改过了")
    update_form_version(form, 2)

    assert isinstance(attempt.refusal, Changed)
    assert (form["words"].value(), form["based_on"].value()) == ("路灯", "2")


def test_a_hidden_row_is_no_error_of_the_form() -> None:
    with pytest.raises(Http404), refusal_as_form_error(sent()):
        raise Http404
