"""Several steps of an election on one page. Each keeps its own form and action, and so its checks."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import Step
from mulin.core.forms.fields import TokenForm


@dataclass(frozen=True)
class FormPart:
    """A further step that a form offers; left empty, it is not taken."""

    prefix: str
    title: str
    build_form: Callable[..., JoinedForm]
    action: Step
    note: str = ""
    offered: bool = True
    is_folded: bool = False
    precedes: bool = False  # it happened before the form's own step


def _is_filled_in(form: forms.BaseForm) -> bool:
    """Return whether anything was entered in a field that opens empty; a radio button cannot be cleared again."""
    return any(field.data for field in form if not field.initial and field.widget_type != "radioselect")


class JoinedForm(TokenForm):
    """A form followed by the forms of its `parts`, of which only those that were filled in are bound."""

    def __init__(self, *args: Any, parts: Sequence[FormPart] = (), **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.prefix:  # this is itself a part, which the token of the page's form covers
            del self.fields["key"]

        self.parts: list[tuple[FormPart, JoinedForm]] = []
        for part in parts:
            build_form = partial(part.build_form, prefix=part.prefix, use_required_attribute=False)
            # A part that is no longer offered still reaches its action, so that nothing typed is dropped in silence.
            sent_form = build_form(self.data, self.files) if self.is_bound else None
            if sent_form is not None and _is_filled_in(sent_form):
                self.parts.append((part, sent_form))
            elif part.offered:
                self.parts.append((part, build_form()))

    def is_multipart(self) -> bool:
        """Return whether this form or a part takes a file."""
        return super().is_multipart() or any(form.is_multipart() for _part, form in self.parts)

    def clean(self) -> None:
        """Repeat the parts' errors in the summary at the top of the page."""
        for part, form in self.parts:
            for name, errors in form.errors.items():
                label = form[name].label if name in form.fields else part.title
                message = _("%(label)s：%(error)s") % {"label": label, "error": errors[0]}
                self.add_error(None, forms.ValidationError(message, code=errors.as_data()[0].code))

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the keyword arguments of this form's own action."""
        return dict(self.cleaned_data)

    def list_part_steps(self, *, preceding: bool = False) -> list[Step]:
        """Return the actions, with their arguments, of the filled-in parts that follow or precede this form's step."""
        return [
            partial(part.action, **form.build_action_arguments())
            for part, form in self.parts
            if form.is_bound and part.precedes == preceding
        ]
