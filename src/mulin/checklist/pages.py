"""Helpers shared by the checklist's pages: the link back to the checklist, and previews before saving."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, replace

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.web.pages import Request
from mulin.core.web.submit import update_form_version
from mulin.core.workbench import Action, ActionSubject
from mulin.core.workbench.action_pages import render_action


class PreviewedForm(forms.Form):
    """A form whose result is previewed before saving; a hidden field holds the hash of the preview shown."""

    shown = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)


@dataclass(frozen=True)
class PreviewTable:
    """A small table of text that previews what a form would save."""

    caption: str
    columns: Sequence[str]
    rows: Sequence[Sequence[str]]
    notes: Sequence[str] = ()

    @property
    def digest(self) -> str:
        """Return a short hash of the table's rows."""
        return hashlib.sha256(repr(self.rows).encode()).hexdigest()[:16]


def build_checklist_page_context(facts: str = "", **context: object) -> ActionSubject:
    """Return the setup checklist's title, link and template context, for a form page that belongs to it."""
    return ActionSubject(title=_("开通清单"), url=reverse("checklist:steps"), facts=facts, context=lambda: context)


def show_form_preview_if_unseen(
    request: Request, subject: ActionSubject, action: Action, form: PreviewedForm, preview: PreviewTable
) -> HttpResponse | None:
    """Render the form with a preview of its result; return None if the user has already seen this preview."""
    if form.cleaned_data["shown"] == preview.digest:
        return None

    update_form_version(form, preview.digest, "shown")
    context = {**subject.context(), "preview": preview}
    save_action = replace(action, button=_("保存"), intro="checklist/preview.html")
    return render_action(request, replace(subject, context=lambda: context), save_action, "", form)


def redirect_to_communities_step(request: Request) -> HttpResponse:
    """Redirect to the checklist step that adds communities, which the other steps depend on."""
    messages.warning(request, _("请先填写社区和村，再进行这一步。"))
    return redirect("checklist:communities")
