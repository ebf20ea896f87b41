"""A refusal becomes an error of the form it came from; other exceptions propagate."""

from __future__ import annotations

import pytest
from django import forms
from django.http import Http404, QueryDict

from mulin.core.records.attachments import BadFile
from mulin.core.refusals import Changed, Refusal
from mulin.core.web.submit import refusal_as_form_error, update_form_version


class LetterForm(forms.Form):
    words = forms.CharField()
    based_on = forms.CharField()
    photo = forms.FileField(required=False)


def build_bound_form() -> LetterForm:
    return LetterForm(QueryDict("words=路灯&based_on=1"))


@pytest.mark.parametrize(
    ("refusal", "files", "field"),
    [(Refusal("不行"), "photo", "words"), (BadFile("不行"), "photo", "photo"), (BadFile("不行"), "", "words")],
)
def test_refusal_becomes_an_error_of_its_field(refusal: Refusal, files: str, field: str) -> None:
    form = build_bound_form()
    with refusal_as_form_error(form, "words", files=files):
        raise refusal
    assert form.errors == {field: ["不行"]}


def test_typed_text_is_kept_when_the_version_is_updated() -> None:
    form = build_bound_form()
    with refusal_as_form_error(form) as attempt:
        raise Changed("别人改过了")
    update_form_version(form, 2)

    assert isinstance(attempt.refusal, Changed)
    assert (form["words"].value(), form["based_on"].value()) == ("路灯", "2")


def test_not_found_propagates_instead_of_becoming_a_form_error() -> None:
    with pytest.raises(Http404), refusal_as_form_error(build_bound_form()):
        raise Http404
