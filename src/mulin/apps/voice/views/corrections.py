"""The pages on which a speaker corrects their own telephone number and photos."""

from __future__ import annotations

from collections.abc import Callable

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import voice_corrections
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.forms.corrections import CorrectionForm, PhoneCorrectionForm, PhotoCorrectionForm
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.corrections import compute_correction_version, list_voice_photos
from mulin.apps.voice.queries.voices import get_own_voice_or_404
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Changed
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, update_form_version


def _read_initial_values(voice: Voice) -> dict[str, str]:
    return {"based_on": compute_correction_version(load_thread_entries(voice.thread))}


def _serve_own_correction(
    request: Request, voice: Voice, form: CorrectionForm, correct: Callable[[], str], *, title: str, note: str
) -> HttpResponse:
    """Show the form or, once it is sent, run `correct` and show the sentence that it returns on the receipt."""
    if form.is_valid() and not reject_over_daily_limit(request, form, now=timezone.now()):
        upload_field = "photos" if "photos" in form.fields else ""
        with refusal_as_form_error(form, files=upload_field) as attempt:
            messages.success(request, correct())
            return redirect("voice:slip", number=voice.thread.number)

        # Reached only after a refusal.
        if isinstance(attempt.refusal, Changed):
            update_form_version(form, form.initial["based_on"])

    context = {"voice": voice, "form": form, "title": title, "note": note}
    return render(request, "voice/own_correction.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True, post=True)
def edit_own_phone(request: Request, number: str) -> HttpResponse:
    """Let a speaker change the number at which they are reached about their voice."""
    voice = get_own_voice_or_404(request.viewer, number)
    shown_phone = "" if voice.confidential else voice.speaker_phone
    initial = {**_read_initial_values(voice), "phone": shown_phone}
    data = request.POST if request.method == "POST" else None
    form = PhoneCorrectionForm(data, asks_reason=False, initial=initial)
    form.fields["phone"].label = _("您的电话")

    def correct_phone() -> str:
        phone = form.cleaned_data["phone"]
        voice_corrections.correct_voice_phone(
            number=number, phone=phone, by=request.viewer, now=timezone.now(), **form.get_shared_arguments()
        )
        return _("已修改，我们将通过 %(phone)s 与您联系。") % {"phone": phone}

    note = _("仅用于给您回复，承办单位看不到。")
    return _serve_own_correction(request, voice, form, correct_phone, title=_("修改电话"), note=note)


@declare_page_access(everybody=True, post=True)
def edit_own_photos(request: Request, number: str) -> HttpResponse:
    """Let a speaker remove or replace their photos without withdrawing the voice."""
    voice = get_own_voice_or_404(request.viewer, number)
    form_args = (request.POST, request.FILES) if request.method == "POST" else ()
    form = PhotoCorrectionForm(
        *form_args, photos=list_voice_photos(voice), asks_reason=False, initial=_read_initial_values(voice)
    )

    def correct_photos() -> str:
        voice_corrections.correct_voice_photos(
            number=number,
            remove=form.cleaned_data.get("remove", ()),
            photos=read_uploaded_photos(form.cleaned_data),
            by=request.viewer,
            now=timezone.now(),
            **form.get_shared_arguments(),
        )
        return _("照片已修改。")

    note = _("移除的照片仅社区可见，承办单位无法再查看。")
    return _serve_own_correction(request, voice, form, correct_photos, title=_("修改照片"), note=note)
