"""The receipt holder's pages: a voice and its status, with evaluating, supplementing and withdrawing.

A browser has one of two levels of access to a report:

- Full access, if the receipt was opened in this session or the speaker is signed in. `request.viewer` then has the
  "own" permission on the report and sees everything.
- Limited access, if only a long-lived cookie remembers the report. `request.viewer` then lacks that permission. The
  views use `build_phone_viewer(request)`, which has it, to evaluate and add to the report, but never to show its words.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, intake, receipts, second_thoughts, speaker_actions
from mulin.apps.voice.actions.linking import is_speaker_unverified, require_joinable_matter
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.speaker_actions import SpeakerAction
from mulin.apps.voice.forms import EvaluationForm, ReceiptForm, SupplementForm, prefix_form_ids
from mulin.apps.voice.forms.evaluations import AfterEvaluationForm
from mulin.apps.voice.matter_body import get_cached_matter_body, render_loaded_matter_body
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.apps.voice.paper import render_receipts_pdf
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.lost_receipts import find_reentered_voice
from mulin.apps.voice.queries.matters import build_matter_page
from mulin.apps.voice.queries.own_reports import find_fresh_evaluation
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.apps.voice.queries.voices import SpeakerPage, build_speaker_page
from mulin.apps.voice.rules.rounds import WINDOW_DAYS
from mulin.apps.voice.views.lost_receipts import render_lost_number
from mulin.apps.voice.views.me_too import build_card_sign_in_url
from mulin.apps.voice.views.own_reports import build_verdict_forms, render_own_report_list, render_report_progress
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import (
    FORM_TOKENS_SESSION_KEY,
    build_phone_viewer,
    remember_receipt_in_session,
)
from mulin.core import gate
from mulin.core.access import rate_limits
from mulin.core.access.phone_memory import is_signed_in_for_work
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.meetings.queries import upcoming
from mulin.core.records.models import Restore
from mulin.core.records.numbering import BadNumber, parse_register_number
from mulin.core.records.queries import pin_latest_register_hash
from mulin.core.refusals import find_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

# Wrong secrets allowed in an hour. Many residents may share one IP address.
MAX_TRIES_PER_NUMBER = 8
MAX_TRIES_PER_IP = 60


@dataclass(frozen=True)
class _ReportForms:
    """The forms of a report's page; a view passes in the one that it shows again with its errors."""

    evaluation: EvaluationForm = field(default_factory=EvaluationForm)
    supplement: SupplementForm = field(default_factory=SupplementForm)
    recurrence: SupplementForm = field(default_factory=SupplementForm)  # to report that the problem is back
    after_evaluation: AfterEvaluationForm | None = None  # its blank form comes from `build_verdict_forms`


def _get_voice_and_secret(request: Request, number: str) -> tuple[Voice, str]:
    """Return an own voice and its receipt's secret, which is "" unless this session can still derive it."""
    voice = voices.get_own_voice_or_404(request.viewer, number)
    form_token = request.session.get(FORM_TOKENS_SESSION_KEY, {}).get(number, "")
    secret = receipts.derive_receipt_secret(number, form_token) if form_token else ""
    if secret and receipts.is_receipt_secret_valid(voice, secret):
        return voice, secret
    return voice, ""


def _list_similar_items(voice: Voice, number: str, viewer: Viewer) -> Sequence[Any]:
    def is_joinable(row: Matter | Voice) -> bool:
        return isinstance(row, Matter) and not find_refusal(lambda: require_joinable_matter(row, voice))

    items = find_similar_items(
        voice.shown_words, viewer=viewer, path=voice.place_path, now=timezone.now(), without=number, public=True, most=3
    )
    return [replace(item, is_joinable=is_joinable(item.row)) for item in items]


def _require_access_and_check_if_full(request: Request, number: str) -> bool:
    """Return True for full access to a report and False for limited access; raise Http404 for neither."""
    _viewer, voice = _get_viewer_and_own_voice(request, number)
    return gate.has_permission(request.viewer, "own", voice)


@declare_page_access(everybody=True)
def show_new_receipt(request: Request, number: str) -> HttpResponse:
    """Thank the resident and show the new receipt to copy or print, for as long as the session lasts."""
    has_full_access = _require_access_and_check_if_full(request, number)
    if not has_full_access:  # for example, the page was reopened from the browser's history weeks later
        return redirect("voice:slip", number=number)

    voice, secret = _get_voice_and_secret(request, number)
    matter = None
    similar: Sequence[Any] = []
    if voice.state == Voice.State.LINKED:
        matter = Matter.objects.filter(links__voice=voice, links__undone_at=None).select_related("thread").first()
    elif voice.state == Voice.State.WAITING and voice.words.shredded_at is None:
        similar = _list_similar_items(voice, number, request.viewer)

    # "voice:slip_door" lists the visitor's own reports. For a worker it leaves out the receipts in the browser, which
    # may be those of residents at the counter, so a worker is sent to this report's page instead.
    if is_signed_in_for_work(request):
        own_page_url = reverse("voice:slip", args=[number])
    else:
        own_page_url = reverse("voice:slip_door")

    context = {
        "voice": voice,
        "secret": secret,
        "matter": matter,
        "alike": similar,
        "would_follow": is_speaker_unverified(voice),
        "answer_day": to_deadline_day(voice.reply_promised_by) if voice.reply_promised_by else None,
        "own_page": own_page_url,
    }
    return render(request, "voice/said.html", context)


@declare_page_access(everybody=True)
def download_new_receipt(request: Request, number: str) -> HttpResponse:
    """Return the newly issued receipt as a PDF."""
    voice, secret = _get_voice_and_secret(request, number)
    if not secret:
        raise Http404
    return render_receipts_pdf(request, [receipts.Receipt(voice, secret)], "a5")


@declare_page_access(everybody=True, post=True)
def enter_receipt_secret(request: Request) -> HttpResponse:
    """List own reports and ask for a receipt's secret; a QR code's number alone shows that report's progress."""
    scanned = _find_scanned_voice(request) if request.method != "POST" else None
    if scanned:
        if gate.has_permission(request.viewer, "own", scanned):
            return redirect("voice:slip", number=scanned.thread.number)
        return render_report_progress(request, scanned, **_build_form_context(_ReportForms()))

    if explanation := _explain_lost_receipt(request):
        return explanation

    form = ReceiptForm(request.POST or None, initial={"number": request.GET.get("number", "")})
    status = 200
    if request.method == "POST":
        status = 422
        if form.is_valid():
            number = _check_receipt_credentials(request, form)
            if number is not None:
                return redirect("voice:slip", number=number)
    return render_own_report_list(request, form, status=status)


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


def _build_form_context(forms: _ReportForms) -> dict[str, Any]:
    """Return the forms for the template, each with its own label and HTML ids."""
    forms.supplement.set_text_label(_("补充内容（不公开）"))
    forms.recurrence.set_text_label(_("现在的情况（不公开）"))
    return {
        "evaluation_form": prefix_form_ids(forms.evaluation, "judge"),
        "supplement_form": prefix_form_ids(forms.supplement, "more"),
        "recurrence_form": prefix_form_ids(forms.recurrence, "again"),
    }


def _render_matter_body(speaker_page: SpeakerPage, now: datetime) -> tuple[str, Sequence[Any]]:
    """Return the HTML of a report's matter, if it has one, and the lines of its history that await evaluation."""
    if not speaker_page.matter:
        return "", ()

    if speaker_page.may_judge:
        # The lines are not cached, so the matter's data is loaded anyway and the HTML is rendered from it.
        matter_page = build_matter_page(speaker_page.matter, now=now)
        return render_loaded_matter_body(matter_page, now=now), matter_page.to_judge

    # The cache needs the hash of the register's latest entry. `head` is that hash, so passing it on saves a query.
    with pin_latest_register_hash(speaker_page.head):
        return get_cached_matter_body(speaker_page.matter), ()


def _render_receipt_page(request: Request, voice: Voice, forms: _ReportForms, *, status: int = 200) -> HttpResponse:
    """Render a report's page, or only its progress if the browser merely remembers the report."""
    form_context = _build_form_context(forms)
    is_formal_complaint = hasattr(voice, "petition")  # the office answers it privately
    if is_formal_complaint:
        for name in ("text", "photos"):
            forms.supplement.fields[name].help_text = _("不公开，被反映单位也看不到。")

    if not gate.has_permission(request.viewer, "own", voice):
        return render_report_progress(request, voice, status=status, after_form=forms.after_evaluation, **form_context)
    context = _build_receipt_page_context(request, voice, forms) | form_context
    return render(request, "voice/slip.html", context, status=status)


def _build_receipt_page_context(request: Request, voice: Voice, forms: _ReportForms) -> dict[str, Any]:
    now = timezone.now()
    speaker_page = build_speaker_page(voice, now=now)
    matter_html, lines_to_evaluate = _render_matter_body(speaker_page, now)

    fresh_evaluation = None
    if speaker_page.matter and speaker_page.is_active:
        fresh_evaluation = find_fresh_evaluation(voice, now=now)

    # An unverified speaker who joined an existing matter only follows it and cannot evaluate. Signing in with a
    # resident's card is a way to prove who they are.
    card_sign_in_url = ""
    if speaker_page.only_follows and not request.viewer.person:
        card_sign_in_url = build_card_sign_in_url(voice.thread.number)

    report_and_matter_numbers = {voice.thread.number}
    if speaker_page.matter:
        report_and_matter_numbers.add(speaker_page.matter.thread.number)

    forms.evaluation.add_explained_help_text(speaker_page.matter)
    return {
        "own": speaker_page,
        "lines_to_evaluate": lines_to_evaluate,
        "by_card": card_sign_in_url,
        "body": matter_html,
        "announced": upcoming.list_announced_meetings(report_and_matter_numbers, today=to_local_date(now)),
        "verdict": build_verdict_forms(voice.thread.number, fresh_evaluation, forms.after_evaluation),
        "window_days": WINDOW_DAYS,
    }


@declare_page_access(everybody=True)
def show_receipt_page(request: Request, number: str) -> HttpResponse:
    """Show a voice, its status and the speaker's actions to the holder of its receipt."""
    _viewer, voice = _get_viewer_and_own_voice(request, number)
    return _render_receipt_page(request, voice, _ReportForms())


def _get_evaluation_channel(viewer: Viewer, voice: Voice) -> str:
    by_card = voice.speaker is not None and viewer.person == str(voice.speaker.uuid)
    return Evaluation.How.CARD if by_card else Evaluation.How.SLIP


def _redirect_to_evaluation_card(request: Request, number: str) -> HttpResponse:
    """Redirect to the card on which the speaker rated, in the list or on the report's own page."""
    is_asked_about_danger = Voice.objects.filter(thread__number=number, danger_question=Voice.DangerQuestion.ASKED)
    if request.POST.get("back") == "list" and not is_asked_about_danger.exists():
        return redirect(reverse("voice:slip_door") + f"#report-{number}")
    return redirect("voice:slip", number=number)


@declare_page_access(everybody=True, post=True)
def submit_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Record the evaluation (请您评一评) that a speaker submits with a receipt or card."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = EvaluationForm(request.POST or None, request.FILES or None)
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
            return _redirect_to_evaluation_card(request, number)
    return _render_receipt_page(request, voice, _ReportForms(evaluation=form), status=get_form_status_code(request))


@declare_page_access(everybody=True, get=False, post=True)
def take_back_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Undo a mistaken 解决了 or 没解决, and ask again."""
    viewer, _voice = _get_viewer_and_own_voice(request, number)
    form = TokenForm(request.POST)
    if form.is_valid():
        with refusal_as_message(request):
            second_thoughts.undo_own_evaluation(voice=number, by=viewer, now=timezone.now(), **form.cleaned_data)
    return _redirect_to_evaluation_card(request, number)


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
            return _redirect_to_evaluation_card(request, number)
    return _render_receipt_page(
        request, voice, _ReportForms(after_evaluation=form), status=get_form_status_code(request)
    )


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
        messages.success(request, _("补充已提交，原内容仍会保留。"))
        return redirect("voice:slip", number=number)
    return _render_receipt_page(request, voice, _ReportForms(supplement=form), status=get_form_status_code(request))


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
    return _render_receipt_page(request, voice, _ReportForms(recurrence=form), status=get_form_status_code(request))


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
