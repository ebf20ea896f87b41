"""Staff pages for paper forms: printing them, finding one by code or photo, typing it in; also the work order."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from django import forms as django_forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, paper_forms, speaker_actions
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.apps.voice.desk.intake import list_communities_allowed_for_intake, save_intake_form
from mulin.apps.voice.desk.speaker_lookup import Unclear
from mulin.apps.voice.forms import (
    EvaluationSheetForm,
    PrintSheetsForm,
    SheetCodeForm,
    SpeakerActionSheetForm,
    VoiceSheetForm,
)
from mulin.apps.voice.models import Evaluation, Sheet, Voice
from mulin.apps.voice.paper import render_paper_forms_pdf, render_work_order_pdf
from mulin.apps.voice.queries import paper_forms as queries
from mulin.apps.voice.queries.matters import find_matter_by_number, list_matter_commitments
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.apps.voice.queries.voices import list_voice_numbers_without_receipt
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.confirmations import ask_for_confirmation
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path
from mulin.core.records import qr_reading
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import Refusal, Unconfirmed
from mulin.core.registry import Registry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

MAX_RECENT_SHEETS = 20
Reader = Callable[[Request, str], HttpResponse | None]
_readers: Registry[str, Reader] = Registry()


def register_sheet_reader(app: str, reader: Reader) -> None:
    """Register a handler for codes on another app's paper forms; it redirects to their page or returns None."""
    _readers.add(app, reader)


def _read_paper_form_code(form: SheetCodeForm) -> str:
    """Return a paper form's code, as typed or as read from the QR code in its photo.

    Raises
    ------
    BadFile
        The upload is not a photo.
    """
    photo = form.cleaned_data["photo"]
    if photo is None:
        if not form.cleaned_data["code"].strip():
            raise Refusal(_("请输入表格编号，或上传表格照片。"))
        return str(form.cleaned_data["code"])

    qr_texts = qr_reading.read_qr_codes(photo.read())
    if not qr_texts:
        raise Refusal(_("未识别到二维码。请对准后靠近重拍，或输入二维码下方的 8 位编号。"))

    # Prefer a QR code that holds a form code; the photo may show others too.
    for text in qr_texts:
        if queries.parse_paper_form_code(text):
            return text
    return qr_texts[0]


@declare_page_access(verb="voice.record", post=True)
def look_up_paper_form(request: Request) -> HttpResponse:
    """Show the paper forms page, and redirect a submitted code or photo to the page for typing that form in."""
    viewer = request.viewer
    form = SheetCodeForm(request.POST or None, request.FILES or None)
    if request.method == "POST" and form.is_valid():
        input_field = "photo" if form.cleaned_data["photo"] else "code"
        with refusal_as_form_error(form, input_field):
            text = _read_paper_form_code(form)
            for reader in _readers.values():
                if (response := reader(request, text)) is not None:
                    return response
            return redirect("voice:sheet", code=queries.get_paper_form_by_code(text, viewer).code)

    typed_sheets = queries.list_recently_typed_paper_forms(viewer)[:MAX_RECENT_SHEETS]
    context = {
        "form": form,
        "blank_form": PrintSheetsForm(communities=list_communities_allowed_for_intake(viewer)),
        "print_form": TokenForm(),
        "runs": queries.count_printed_paper_forms(viewer),
        "typed": typed_sheets,
        "to_print": list_voice_numbers_without_receipt(
            Voice.objects.filter(thread__number__in=[sheet.number for sheet in typed_sheets])
        ),
    }
    return render(request, "voice/sheets.html", context, status=get_form_status_code(request))


@declare_page_access(verb="voice.record", get=False, post=True)
def download_blank_paper_forms(request: Request) -> HttpResponse:
    """Return a run of blank paper forms as a PDF, each with its own code."""
    viewer = request.viewer
    form = PrintSheetsForm(request.POST, communities=list_communities_allowed_for_intake(viewer))
    if not form.is_valid():
        messages.error(request, _("请选择表格和社区，并填写打印份数（1 到 100）。"))
        return redirect("voice:sheets")

    data = form.cleaned_data
    sheets = paper_forms.create_coded_paper_forms(
        form=data["which"], place=data["community"], copies=data["copies"], by=viewer, now=timezone.now()
    )
    return render_paper_forms_pdf(request, sheets)


def _record_voice_from_paper(request: Request, sheet: Sheet, form: Any, viewer: Viewer, now: datetime) -> str:
    voice = save_intake_form(form, viewer, stack=None, now=now, words_for_unit=sheet.words_for_unit)
    if voice is None:
        # The form already shows the error, so this refusal needs no text. It rolls back, so the sheet stays unused.
        raise Refusal
    return voice.thread.number


def _record_evaluation_from_paper(request: Request, sheet: Sheet, form: Any, viewer: Viewer, now: datetime) -> str:
    data = form.cleaned_data
    printed_on = to_local_date(sheet.printed_at)
    # A form cannot have been filled in before it was printed.
    filled_on = max(data["filled_on"], printed_on) if data["filled_on"] else printed_on
    number = parse_register_number(data["number"])
    evaluations.record_evaluation(
        voice=number,
        heard=data["heard"],
        solved=data["solved"] == "yes",
        satisfied=data["satisfied"],
        comment=data["comment"],
        for_unit=sheet.for_unit,
        how=Evaluation.How.PAPER,
        filled_on=filled_on,
        on=filled_on if data["filled_on"] else None,
        by=viewer,
        now=now,
    )
    return number


def _record_speaker_action_from_paper(request: Request, sheet: Sheet, form: Any, viewer: Viewer, now: datetime) -> str:
    data = form.cleaned_data
    number = parse_register_number(data["number"])
    speaker_actions.run_action_on_own_voice(
        number=number, what=data["what"], text=data["text"], for_unit=sheet.for_unit, by=viewer, now=now, on=data["on"]
    )
    return number


# By kind of sheet, the function that records what was typed in and returns the voice's number.
_SHEET_HANDLERS: dict[str, Callable[[Request, Sheet, Any, Viewer, datetime], str]] = {
    Sheet.Form.SAY: _record_voice_from_paper,
    Sheet.Form.JUDGE: _record_evaluation_from_paper,
    Sheet.Form.OWN: _record_speaker_action_from_paper,
}


def _build_paper_data_entry_form(sheet: Sheet, viewer: Viewer, data: Any) -> django_forms.Form:
    if sheet.form == Sheet.Form.SAY:
        initial = {"community": get_community_path(sheet.place_path), "heard_on": to_local_date(timezone.now())}
        return VoiceSheetForm(
            data, communities=list_communities_allowed_for_intake(viewer, ended=True), initial=initial
        )
    form_class = EvaluationSheetForm if sheet.form == Sheet.Form.JUDGE else SpeakerActionSheetForm
    number = sheet.voice.thread.number if sheet.voice else ""
    return form_class(data, initial={"number": number})


@declare_page_access(verb="voice.record", post=True)
def enter_paper_form(request: Request, code: str) -> HttpResponse:
    """Show and save the form for typing in one paper sheet, then ask for the next code."""
    viewer = request.viewer
    try:
        sheet = queries.get_paper_form_by_code(code, viewer)
    except Refusal as refusal:
        raise Http404 from refusal

    form = _build_paper_data_entry_form(sheet, viewer, request.POST or None)
    if request.method == "POST" and form.is_valid():
        now = timezone.now()
        try:
            number = paper_forms.process_paper_form_once(
                code=sheet.code,
                act=lambda locked_sheet: _SHEET_HANDLERS[sheet.form](request, locked_sheet, form, viewer, now),
                by=viewer,
                now=now,
            )
        except Unclear:
            form.order_fields(["person"])  # the question which person is meant comes first
        except Http404:
            form.add_error("number", _("未找到该诉求，请核对编号。"))
        except Unconfirmed as question:
            ask_for_confirmation(form, question)
        except Refusal as refusal:
            if str(refusal):  # a refusal without text has already put its error on the form
                form.add_error(None, str(refusal))
        else:
            messages.success(
                request, _("已录入：%(number)s") % {"number": number}, extra_tags=f"draft-sheet-{sheet.code}"
            )
            warn_of_new_danger(request, number)
            return redirect("voice:sheets")

    context = {"sheet": sheet, "form": form}
    return render(request, "voice/sheet.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def redirect_scanned_paper_form(request: Request, code: str) -> HttpResponse:
    """Redirect a paper form's QR code: workers go to typing it in, everybody else to the online form."""
    viewer = request.viewer
    row = Sheet.objects.filter(code=queries.parse_paper_form_code(code)).values_list("code", "form").first()
    if row is None:
        raise Http404

    sheet_code, sheet_form = row
    if viewer.can_somewhere("voice.record"):
        return redirect("voice:sheet", code=sheet_code)
    return redirect("voice:say" if sheet_form == Sheet.Form.SAY else "voice:slip_door")


@declare_page_access(everybody=True)
def download_work_order(request: Request, number: str) -> HttpResponse:
    """Return a matter's work order as a PDF for whoever goes on site; anybody else gets a 404."""
    viewer = request.viewer
    matter = find_matter_by_number(number)
    if matter is None or not gate.has_permission(viewer, "work", matter):
        raise Http404

    speaker_input = load_locations_and_supplements(matter, staff=False)  # whoever prints it, it goes to the unit
    open_commitments = [
        commitment
        for commitment in list_matter_commitments(matter)
        if not (commitment.delivered_at or commitment.dropped_at)
    ]
    return render_work_order_pdf(matter, speaker_input, open_commitments, today=to_local_date(timezone.now()))
