"""The receipt holder's pages: a voice and its status, with evaluating, supplementing and withdrawing.

A browser has one of two levels of access to a report:

- Full access, if the receipt was opened in this session or the speaker is signed in. `request.viewer` then has the
  "own" permission on the report and sees everything.
- Limited access, if only a long-lived cookie remembers the report. `request.viewer` then lacks that permission. The
  views use `build_phone_viewer(request)`, which has it, to evaluate and add to the report, but never to show its words.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, intake, nudges, receipts, second_thoughts, speaker_actions
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.speaker_actions import SpeakerAction
from mulin.apps.voice.forms import ReceiptForm, SupplementForm
from mulin.apps.voice.forms.evaluations import AfterEvaluationForm, OwnEvaluationForm
from mulin.apps.voice.models import Evaluation, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.lost_receipts import find_reentered_voice
from mulin.apps.voice.views.lost_receipts import render_lost_number
from mulin.apps.voice.views.own_page import ReportForms, render_own_page
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import (
    build_phone_viewer,
    list_visitor_voices,
    remember_receipt_in_session,
)
from mulin.core import gate
from mulin.core.access import rate_limits
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.records.models import Restore
from mulin.core.records.numbering import BadNumber, parse_register_number
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

# Wrong secrets allowed in an hour. Many residents may share one IP address.
MAX_TRIES_PER_NUMBER = 8
MAX_TRIES_PER_IP = 60


@declare_page_access(everybody=True)
def show_new_receipt(request: Request, number: str) -> HttpResponse:
    """Show a report's page with thanks and its code, for as long as the session lasts."""
    _viewer, voice = _get_viewer_and_own_voice(request, number)
    if not gate.has_permission(request.viewer, "own", voice):  # reopened from the browser's history weeks later
        return redirect("voice:slip", number=number)
    return render_own_page(request, voice, is_new=True)


@declare_page_access(everybody=True, post=True)
def enter_receipt_secret(request: Request) -> HttpResponse:
    """Ask for a receipt's secret, or lead to her reports; a QR code's number alone shows that report's progress."""
    scanned = _find_scanned_voice(request) if request.method != "POST" else None
    if scanned:
        if gate.has_permission(request.viewer, "own", scanned):
            return redirect("voice:slip", number=scanned.thread.number)
        return render_own_page(request, scanned)

    if explanation := _explain_lost_receipt(request):
        return explanation

    if request.method != "POST" and "number" not in request.GET and list_visitor_voices(request):
        return redirect("mine")

    form = ReceiptForm(request.POST or None, initial={"number": request.GET.get("number", "")})
    status = 200
    if request.method == "POST":
        status = 422
        if form.is_valid():
            number = _check_receipt_credentials(request, form)
            if number is not None:
                return redirect("voice:slip", number=number)
    return render(request, "voice/slip_door.html", {"form": form}, status=status)


def _explain_lost_receipt(request: Request) -> HttpResponse | None:
    """Return the page for a receipt that a restore lost, unless its secret was sent and has a voice to open."""
    is_sent = request.method == "POST"
    try:
        number = parse_register_number((request.POST if is_sent else request.GET).get("number", ""))
    except BadNumber:
        return None

    if is_sent and find_reentered_voice(number):
        return None
    return render_lost_number(request, number)


def _find_scanned_voice(request: Request) -> Voice | None:
    try:
        number = parse_register_number(request.GET.get("number", ""))
    except BadNumber:
        return None
    return Voice.objects.select_related("thread", "speaker").filter(thread__number=number).first()


def _check_receipt_credentials(request: Request, form: ReceiptForm) -> str | None:
    """Open the receipt for this session and return its number, or add an error to the form and return None."""
    now = timezone.now()
    try:
        number = parse_register_number(form.cleaned_data["number"])
    except BadNumber as error:
        form.add_error("number", str(error))
        return None

    buckets = {
        f"slip:{number}": MAX_TRIES_PER_NUMBER,
        f"slip-from:{rate_limits.get_client_ip(request)}": MAX_TRIES_PER_IP,
    }
    for bucket, limit in buckets.items():
        if not rate_limits.consume_rate_limit_attempt(bucket, limit=limit, window=timedelta(hours=1), now=now):
            form.add_error(None, _("尝试次数过多，请一小时后再试，或拨打值班电话。"))
            return None

    voice = Voice.objects.select_related("thread").filter(thread__number=number).first() or find_reentered_voice(number)
    if voice is None or not receipts.is_receipt_secret_valid(voice, form.cleaned_data["secret"]):
        form.add_error("secret", _("编号或查询码不正确，请对照回执核对。回执遗失可到窗口补领。"))
        if restore := Restore.objects.order_by("pk").last():  # an older voice's receipt may date from the lost hours
            hint = _("系统曾从备份恢复。%(hours)s领取的回执如查不到，请联系社区补领。")
            form.add_error("secret", hint % {"hours": restore.lost_hours})
        return None

    for bucket in buckets:
        # Only wrong secrets count towards the limits.
        rate_limits.refund_rate_limit_attempt(bucket)
    if voice.thread.number != number:
        messages.info(
            request, _("这件事已重新登记，新编号为 %(number)s，查询码不变。") % {"number": voice.thread.number}
        )
    remember_receipt_in_session(request, voice.thread.number)
    return voice.thread.number


def _get_viewer_and_own_voice(request: Request, number: str) -> tuple[Viewer, Voice]:
    """Return a report with the viewer who acts as its author.

    The phone viewer keeps all that `request.viewer` has, including a signed-in `person`, and adds the cookie's reports.
    """
    has_opened_receipt = number in request.viewer.slips  # the cookie's reports then need not be loaded
    viewer = request.viewer if has_opened_receipt else build_phone_viewer(request)
    return viewer, voices.get_own_voice_or_404(viewer, number)


@declare_page_access(everybody=True)
def show_receipt_page(request: Request, number: str) -> HttpResponse:
    """Show a voice, its status and the speaker's actions to the holder of its receipt."""
    _viewer, voice = _get_viewer_and_own_voice(request, number)
    return render_own_page(request, voice)


def _get_evaluation_channel(viewer: Viewer, voice: Voice) -> str:
    by_card = voice.speaker is not None and viewer.person == str(voice.speaker.uuid)
    return Evaluation.How.CARD if by_card else Evaluation.How.SLIP


@declare_page_access(everybody=True, post=True)
def submit_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Record the evaluation (请您评一评) that a speaker submits with a receipt or card."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = OwnEvaluationForm(request.POST or None, request.FILES or None)
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with refusal_as_form_error(form, files="photos"):
            evaluations.record_evaluation(
                voice=number,
                heard=data["heard"],
                solved=data["solved"] == "yes",
                satisfied=data["satisfied"],
                comment=data["comment"],
                photos=read_uploaded_photos(data),
                recording=data["recording"],
                for_unit=True,
                how=_get_evaluation_channel(viewer, voice),
                by=viewer,
                now=timezone.now(),
                key=data["key"],
            )
            return redirect("voice:slip", number=number)
    return render_own_page(request, voice, ReportForms(evaluation=form), status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def take_back_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Undo a mistaken 解决了 or 没解决, and ask again."""
    viewer, _voice = _get_viewer_and_own_voice(request, number)
    form = TokenForm(request.POST)
    if form.is_valid():
        with refusal_as_message(request):
            second_thoughts.undo_own_evaluation(voice=number, by=viewer, now=timezone.now(), **form.cleaned_data)
    return redirect("voice:slip", number=number)


@declare_page_access(everybody=True, post=True)
def add_to_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Take additions after a rating: words go to the community as a supplement, answers to the evaluation."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = AfterEvaluationForm(request.POST or None, request.FILES or None)
    now = timezone.now()
    is_accepted = form.is_valid()
    if is_accepted and form.has_words():  # only words count towards the daily limit
        is_accepted = not reject_over_daily_limit(request, form, now=now)

    if is_accepted:
        data = form.cleaned_data
        with refusal_as_form_error(form, "text", files="photos"):
            second_thoughts.complete_own_evaluation(
                voice=number,
                heard=data["heard"],
                satisfied=data["satisfied"],
                words=data["text"],
                photos=read_uploaded_photos(data),
                recording=data["recording"],
                by=viewer,
                now=now,
                key=data["key"],
            )
            messages.success(request, _("已发给社区，谢谢您。"), extra_tags=f"draft-judge-{number}")
            voice.refresh_from_db(fields=["danger"])
            if voice.danger:
                return redirect("voice:slip", number=number)  # that page says whom to ring
            return redirect("voice:slip", number=number)
    return render_own_page(request, voice, ReportForms(after_evaluation=form), status=get_form_status_code(request))


def _submit_supplement_form(
    request: Request, form: SupplementForm, action: Callable[..., object], *, by: Viewer
) -> bool:
    """Pass a posted form to an action and return whether it was accepted; if not, the form holds the errors."""
    now = timezone.now()
    if request.method == "POST" and form.is_valid() and not reject_over_daily_limit(request, form, now=now):
        data = form.cleaned_data
        with refusal_as_form_error(form, "text", files="photos"):
            files = {"photos": read_uploaded_photos(data), "recording": data["recording"]}
            action(data["text"], **files, for_unit=True, urgent=data["urgent"], by=by, now=now, key=data["key"])
            return True
    return False


@declare_page_access(everybody=True, post=True)
def submit_own_supplement(request: Request, number: str) -> HttpResponse:
    """Add a speaker's supplement to their own voice."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = SupplementForm(request.POST or None, request.FILES or None)
    is_accepted = _submit_supplement_form(
        request,
        form,
        lambda text, **kwargs: intake.add_voice_supplement(number=number, words=text, **kwargs),
        by=viewer,
    )
    if is_accepted:
        messages.success(request, _("已发给社区，谢谢您。"))
        return redirect("voice:slip", number=number)
    return render_own_page(request, voice, ReportForms(supplement=form), status=get_form_status_code(request))


@declare_page_access(everybody=True, post=True)
def report_problem_recurred(request: Request, number: str) -> HttpResponse:
    """Reopen a closed matter because its speaker reports that the problem is back."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = SupplementForm(request.POST or None, request.FILES or None)
    is_accepted = _submit_supplement_form(
        request,
        form,
        lambda text, **kwargs: evaluations.reopen_closed_matter(voice=number, text=text, **kwargs),
        by=viewer,
    )
    if is_accepted:
        messages.success(request, _("已收到，这件事将交上一级重新办理。"))
        return redirect("voice:slip", number=number)
    return render_own_page(request, voice, ReportForms(recurrence=form), status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def submit_own_nudge(request: Request, number: str) -> HttpResponse:
    """Pass the speaker's 催一催 on to the community and the unit."""
    viewer, _voice = _get_viewer_and_own_voice(request, number)
    with refusal_as_message(request):
        nudges.nudge_own_matter(number=number, by=viewer, now=timezone.now())
        messages.success(request, _("已记下，社区和办事的单位打开这件事就能看到。"))
    return redirect("voice:slip", number=number)


_SUCCESS_MESSAGES: dict[str, Callable[[], str]] = {
    SpeakerAction.CONFIRM: lambda: _("已确认记录无误，谢谢您。"),
    SpeakerAction.SHOW: lambda: _("已记下：您同意公开原话。"),
    SpeakerAction.HIDE: lambda: _("您的原话已不再公开。"),
    SpeakerAction.WITHDRAW: lambda: _("您的反映已撤回。"),
    SpeakerAction.FORGET: lambda: _("已撤回，原话已删除。"),
    SpeakerAction.RESTORE: lambda: _("您的反映已恢复，社区会继续办理。"),
}


@declare_page_access(everybody=True, post=True)
def confirm_action_on_own_voice(request: Request, number: str, what: str) -> HttpResponse:
    """Confirm, then run a speaker's action: confirm, publish or hide the words, withdraw, erase, or restore."""
    viewer = request.viewer  # a phone that only remembers the report must not publish or erase its words
    voice = voices.get_own_voice_or_404(viewer, number)
    if request.method == "POST":
        now = timezone.now()
        with refusal_as_message(request):
            speaker_actions.run_action_on_own_voice(number=number, what=what, text="", by=viewer, now=now)
            messages.success(request, _SUCCESS_MESSAGES[what]())
        return redirect("voice:slip", number=number)

    with refusal_as_message(request):
        if what in {SpeakerAction.WITHDRAW, SpeakerAction.FORGET}:
            require_active_voice(voice)
        return render(request, "voice/own_act.html", {"voice": voice, "what": what})
    return redirect("voice:slip", number=number)
