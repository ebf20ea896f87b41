"""A worker's saved replies (常用语), offered in every answer form."""

from __future__ import annotations

from dataclasses import dataclass, replace
from hashlib import sha256
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.forms.fields import WordsField
from mulin.core.access.actions.saved_phrases import add_saved_phrase, delete_saved_phrase
from mulin.core.exports.disclosure import NOBODY
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, BulkAction, Column, Export, Link, Listing, serve_list

_KEY_LENGTH = 16
_CHOICE_LABEL_CHARS = 60


class SavedReplyForm(forms.Form):
    """A form for adding a saved reply."""

    text = WordsField(
        label=gettext_lazy("常用语"),
        help_text=gettext_lazy("请勿填写居民的姓名、门牌和电话。"),
        widget=forms.Textarea(attrs={"rows": 2}),
    )


@dataclass(frozen=True)
class SavedReplyRow:
    """A saved reply as a row of the list."""

    text: str

    @property
    def key(self) -> str:
        """Return a short hash that identifies the reply in a URL without revealing its text."""
        return sha256(self.text.encode()).hexdigest()[:_KEY_LENGTH]


def _read_saved_replies(request: Request) -> list[str]:
    return str(getattr(request.user, "sentences", "")).splitlines()  # stored one a line


def add_saved_reply_fields[AnyForm: forms.Form](form: AnyForm, request: Request) -> AnyForm:
    """Add a choice of the worker's saved replies above a form's `text` field, and a save checkbox below it."""
    if not request.viewer.grants:
        return form

    names = list(form.fields)
    text_position = names.index("text")
    if saved_replies := _read_saved_replies(request):
        choices = [("", _("不使用")), *((line, Truncator(line).chars(_CHOICE_LABEL_CHARS)) for line in saved_replies)]
        widget = forms.Select(attrs={"data-sentence": _("插入后修改")}, choices=choices)
        form.fields["sentence"] = forms.CharField(
            label=_("常用语"), required=False, max_length=max(map(len, saved_replies)), widget=widget
        )
        form.use_required_attribute = False  # a chosen sentence is enough

    form.fields["keep"] = forms.BooleanField(label=_("存为常用语"), required=False)
    form.order_fields([*names[:text_position], "sentence", "text", "keep"])
    return form


def prepend_saved_reply(post_data: QueryDict) -> QueryDict:
    """Return the POST data with the chosen saved reply placed before the typed text."""
    data = post_data.copy()
    if chosen := data.get("sentence"):
        data["text"] = f"{chosen}\n{data.get('text', '')}".strip()
        data["sentence"] = ""
    return data


def with_saved_replies(request: Request, action: Action) -> Action:
    """Return the action with the worker's saved replies offered for its `text` field, and able to save a new one."""

    def build_form(data: QueryDict | None = None, files: Any = None) -> Any:
        form: Any = action.form() if data is None else action.form(prepend_saved_reply(data), files)
        return add_saved_reply_fields(form, request)

    def run_and_save_reply(form: forms.Form) -> object:
        result = action.run(form)
        if request.POST.get("keep") and request.viewer.grants:
            with refusal_as_message(request, messages.WARNING):
                add_saved_phrase(text=form.cleaned_data["text"], by=request.viewer)
        return result

    return replace(action, form=build_form, run=run_and_save_reply)


@declare_page_access(verb="voice.read", post=True)
def manage_saved_replies(request: Request) -> HttpResponse:
    """List the worker's saved replies, with actions to add and delete them."""
    by = request.viewer

    def delete_replies(rows: list[SavedReplyRow]) -> None:
        for row in rows:
            delete_saved_phrase(text=row.text, by=by)

    def build_delete_confirmation(ticked_rows: list[SavedReplyRow]) -> Action:
        return Action(_("删除"), run=lambda _form: delete_replies(ticked_rows), success=_("已删除。"))

    # An earlier version of this page deleted one reply by posting its text in a field named "drop". The bulk action
    # of the same name does not come this way, because it is sent as `do=drop`.
    if "drop" in request.POST:
        delete_replies([SavedReplyRow(request.POST["drop"])])
        messages.success(request, _("已删除。"))
        return redirect("voice:sentences")

    add_action = Action(
        _("新增常用语"),
        lambda form: add_saved_phrase(text=form.cleaned_data["text"], by=by),
        SavedReplyForm,
        button=_("保存"),
        icon="plus",
    )
    delete_action = BulkAction(_("删除"), build=build_delete_confirmation, icon="trash-2")

    listing = Listing(
        title=_("常用语"),
        subtitle=_("答复时可直接选用，仅自己可见"),
        parent=Link(_("诉求受理"), reverse("voice:pile")),
        rows=[SavedReplyRow(line) for line in _read_saved_replies(request)],
        columns=[Column(gettext_lazy("常用语"), "text")],
        key="key",
        bulk={"drop": delete_action},
        actions={"add": add_action},
        primary="add",
        default_post="add",
        export=Export(discloses=NOBODY),  # the exported file holds nobody's personal data
    )
    return serve_list(request, listing)
