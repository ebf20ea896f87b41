"""The forms for a summary's outline and signature."""

from __future__ import annotations

from functools import partial

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.reports.actions.summary import save_heading_successors, save_summary_outline, save_summary_signature
from mulin.apps.reports.desk.summary_editing import build_summary_url
from mulin.apps.reports.queries.summary import SummarySubject, get_default_signature, list_replaced_titles, load_outline
from mulin.apps.reports.summary_forms import OutlineForm, SignatureForm, SuccessorsForm
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Action, ActionSubject, Link, serve_action


def serve_outline_action(request: Request, subject: SummarySubject, name: str) -> HttpResponse:
    by = request.viewer
    outline, outline_row = load_outline(subject)
    default_signature = get_default_signature(subject, by)

    def save_outline(form: OutlineForm) -> str | None:
        save_summary_outline(subject=subject, text=form.cleaned_data["text"], by=by)
        new_outline, _row = load_outline(subject)
        return build_summary_url(subject, do="filing") if list_replaced_titles(subject, new_outline) else None

    def save_signature(form: SignatureForm) -> None:
        signature = form.cleaned_data["signature"]
        if signature == default_signature:
            signature = ""  # it then follows a change of name
        has_letterhead = form.cleaned_data["has_letterhead"]
        save_summary_signature(subject=subject, signature=signature, has_letterhead=has_letterhead, by=by)

    signing = {"signature": outline_row.signature or default_signature, "has_letterhead": outline_row.has_letterhead}
    actions = {
        "outline": Action(
            _("修改提纲"),
            save_outline,
            partial(OutlineForm, initial={"text": outline.text}),
            note=_("各期总结都用这份提纲，已写的文字不会丢失。社区和个人没有自己的提纲时，沿用街道的。"),
            button=_("保存"),
            edits=True,
        ),
        "filing": Action(
            _("各类内容写在哪里"),
            lambda form: save_heading_successors(subject=subject, successors=form.map_successors(), by=by),
            partial(SuccessorsForm, outline=outline, titles=list_replaced_titles(subject, outline)),
            button=_("保存"),
            edits=True,
        ),
        "signature": Action(
            _("红头和落款"), save_signature, partial(SignatureForm, initial=signing), button=_("保存"), edits=True
        ),
    }
    if name not in actions:
        raise Http404

    parent = Link(_("工作台账"), reverse("worklog:list"))
    page = ActionSubject(title=_("工作总结"), url=build_summary_url(subject), parent=parent)
    return serve_action(request, page, actions[name], name)
