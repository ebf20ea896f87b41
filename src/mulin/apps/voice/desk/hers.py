"""她来窗口: a worker acts on a voice for its speaker at the counter; both names are kept."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import own, sheets, speakers
from mulin.apps.voice.forms import OwnActForm
from mulin.apps.voice.models import Sheet, Voice
from mulin.apps.voice.paper import sheets_pdf
from mulin.apps.voice.queries.voices import own_page
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.submit import press, status, submit


def _voice(viewer: Viewer, number: str) -> Voice:
    rows = Voice.objects.select_related("thread", "words", "place", "speaker", "speaker_group")
    voice = gate.get(rows, viewer, "read", thread__number=number)
    gate.need(viewer, "voice.record", voice)
    return voice


@page(verb="voice.record", post=True)
def hers(request: Request, number: str) -> HttpResponse:
    """What she said, how it stands, and what she wants now."""
    viewer = request.viewer
    voice = _voice(viewer, number)
    form = OwnActForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with submit(form):
            said = {"what": data["what"], "text": data["text"], "for_unit": True}
            own.act(number=number, **said, by=viewer, now=timezone.now(), key=data["key"])
            messages.success(
                request,
                _("照本人说的记下了：%(what)s") % {"what": own.Own(data["what"]).label},
                extra_tags=f"draft-hers-{number}",
            )
            return redirect("voice:hers", number=number)
    context = {"own": own_page(voice, now=timezone.now()), "form": form, "forms": Sheet.Form.choices[1:]}
    return render(request, "voice/hers.html", context, status=status(request))


@page(verb="voice.record", get=False, post=True)
def known(request: Request, number: str) -> HttpResponse:
    """She stands at the counter, or was rung up: from now on she judges what she only followed."""
    viewer = request.viewer
    _voice(viewer, number)
    with press(request):
        speakers.recognise(number=number, by=viewer, now=timezone.now())
        messages.success(request, _("记下了，办完了也请这位邻居评。"))
    return redirect("voice:hers", number=number)


@page(verb="voice.record", get=False, post=True)
def her_sheet(request: Request, number: str) -> HttpResponse:
    """A paper form for her to take along, with the number printed on it."""
    viewer = request.viewer
    voice = _voice(viewer, number)
    form = request.POST.get("which", "")
    if form not in {Sheet.Form.JUDGE, Sheet.Form.OWN}:
        raise Http404
    made = sheets.print_sheets(form=form, place=voice.place, copies=1, voice=voice, by=viewer, now=timezone.now())
    return sheets_pdf(request, made)
