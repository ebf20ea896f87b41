"""常用的话: sentences a worker keeps, offered wherever she answers."""

from __future__ import annotations

from django import forms
from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.forms.fields import AnyForm, WordsField
from mulin.core.access.actions.sentences import drop_sentence, keep_sentence
from mulin.core.pages import Request, page
from mulin.core.submit import press, status, submit


class SentenceForm(forms.Form):
    """One more to keep."""

    text = WordsField(
        label=gettext_lazy("再存一句"),
        help_text=gettext_lazy("不要写居民的名字、门牌和电话。"),
        widget=forms.Textarea(attrs={"rows": 2}),
    )


def _hers(request: Request) -> list[str]:
    return str(getattr(request.user, "sentences", "")).splitlines()


def offer(form: AnyForm, request: Request) -> AnyForm:
    """Put her sentences above the form's field `text`, and below it the box that keeps what she writes."""
    if not request.viewer.grants:
        return form
    names = list(form.fields)
    at = names.index("text")
    if kept := _hers(request):
        choices = [("", _("不用，自己写")), *((line, Truncator(line).chars(60)) for line in kept)]
        widget = forms.Select({"data-sentence": _("放进去再改")}, choices)
        form.fields["sentence"] = forms.CharField(
            label=_("常用的话"), required=False, max_length=max(map(len, kept)), widget=widget
        )
        form.use_required_attribute = False  # a chosen sentence is enough
    form.fields["keep"] = forms.BooleanField(label=_("存为常用的话"), required=False)
    form.order_fields([*names[:at], "sentence", "text", "keep"])
    return form


def typed(request: Request) -> QueryDict:
    """What was sent, with the chosen sentence before the words she added."""
    data = request.POST.copy()
    if chosen := data.get("sentence"):
        data["text"], data["sentence"] = f"{chosen}\n{data.get('text', '')}".strip(), ""
    return data


def keep(request: Request, text: str) -> None:
    """Keep the words of a form that went through, where she ticked the box."""
    if request.POST.get("keep") and request.viewer.grants:
        with press(request, messages.WARNING):
            keep_sentence(text=text, by=request.viewer)


@page(verb="voice.read", post=True)
def sentences(request: Request) -> HttpResponse:
    """Her sentences, to add one or drop one."""
    if "drop" in request.POST:
        drop_sentence(text=request.POST["drop"], by=request.viewer)
        messages.success(request, _("去掉了。"))
        return redirect("voice:sentences")
    form = SentenceForm(request.POST or None)
    if form.is_valid():
        with submit(form, "text"):
            keep_sentence(text=form.cleaned_data["text"], by=request.viewer)
            messages.success(request, _("记下了。"))
            return redirect("voice:sentences")
    return render(request, "voice/sentences.html", {"form": form, "kept": _hers(request)}, status=status(request))
