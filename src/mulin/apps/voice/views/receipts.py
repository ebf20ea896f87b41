"""The receipt holder's pages: a voice and its status, with evaluating, supplementing and withdrawing."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, intake, receipts, speaker_actions
from mulin.apps.voice.actions.linking import is_speaker_unverified
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.speaker_actions import SpeakerAction
from mulin.apps.voice.forms import EvaluationForm, ReceiptForm, SupplementForm, prefix_form_ids
from mulin.apps.voice.matter_body import get_cached_matter_body, render_loaded_matter_body
from mulin.apps.voice.models import Evaluation, Matter, Voice
from mulin.apps.voice.paper import render_receipts_pdf
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.matters import MatterPage, build_matter_page
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.apps.voice.rules.matter import JUDGING, Outcome
from mulin.apps.voice.rules.rounds import WINDOW_DAYS
from mulin.apps.voice.views.me_too import build_card_sign_in_url
from mulin.apps.voice.views.rate_limit import reject_over_daily_limit
from mulin.apps.voice.views.receipt_session import FORM_TOKENS_SESSION_KEY, remember_receipt_in_session
from mulin.core.access import rate_limits
from mulin.core.gate import Viewer
from mulin.core.meetings.queries import upcoming
from mulin.core.records.days import to_local_date
from mulin.core.records.numbering import BadNumber, parse_register_number
from mulin.core.records.queries import pin_latest_register_hash
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

# Wrong secrets allowed in an hour. Many residents may share one IP address.
MAX_TRIES_PER_NUMBER = 8
MAX_TRIES_PER_IP = 60


def _get_voice_and_secret(request: Request, number: str) -> tuple[Voice, str]:
    voice = voices.get_own_voice_or_404(request.viewer, number)
    key = request.session.get(FORM_TOKENS_SESSION_KEY, {}).get(number, "")
    secret = receipts.derive_receipt_secret(number, key) if key else ""
    return voice, secret if secret and receipts.is_receipt_secret_valid(voice, secret) else ""


@declare_page_access(everybody=True)
def show_new_receipt(request: Request, number: str) -> HttpResponse:
    """Thank the resident and show the new receipt to copy or print, for as long as the session lasts."""
    voice, secret = _get_voice_and_secret(request, number)
    viewer, matter, similar = request.viewer, None, []
    if voice.state == Voice.State.LINKED:
        matter = Matter.objects.filter(links__voice=voice, links__undone_at=None).select_related("thread").first()
    elif voice.state == Voice.State.WAITING and voice.words.shredded_at is None:
        similar = find_similar_items(
            voice.words.text,
            viewer=viewer,
            path=voice.place_path,
            now=timezone.now(),
            without=number,
            public=True,
            most=3,
        )
    context = {
        "voice": voice,
        "secret": secret,
        "matter": matter,
        "alike": similar,
        "would_follow": is_speaker_unverified(voice),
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
    """Ask for a receipt's number and secret; its QR code fills in only the number."""
    form = ReceiptForm(request.POST or None, initial={"number": request.GET.get("number", "")})
    status = 200
    if request.method == "POST":
        status = 422
        if form.is_valid():
            number = _check_receipt_credentials(request, form)
            if number:
                return redirect("voice:slip", number=number)
    return render(request, "voice/slip_door.html", {"form": form}, status=status)


def _check_receipt_credentials(request: Request, form: ReceiptForm) -> str:
    now = timezone.now()
    try:
        number = parse_register_number(form.cleaned_data["number"])
    except BadNumber as error:
        form.add_error("number", str(error))
        return ""
    buckets = {
        f"slip:{number}": MAX_TRIES_PER_NUMBER,
        f"slip-from:{rate_limits.get_client_ip(request)}": MAX_TRIES_PER_IP,
    }
    for bucket, limit in buckets.items():
        if not rate_limits.consume_rate_limit_attempt(bucket, limit=limit, window=timedelta(hours=1), now=now):
            form.add_error(None, _("试得太多了，请一小时以后再试，或者打值班电话。"))
            return ""
    voice = Voice.objects.select_related("thread").filter(thread__number=number).first()
    if voice is None or not receipts.is_receipt_secret_valid(voice, form.cleaned_data["secret"]):
        form.add_error("secret", _("编号和密码对不上。请对照回执再看一遍；回执丢了可以到窗口补。"))
        return ""
    for bucket in buckets:
        # Only wrong secrets count towards the limits.
        rate_limits.refund_rate_limit_attempt(bucket)
    remember_receipt_in_session(request, number)
    return number


def _get_viewer_and_own_voice(request: Request, number: str) -> tuple[Viewer, Voice]:
    viewer = request.viewer
    return viewer, voices.get_own_voice_or_404(viewer, number)


def _render_receipt_page(request: Request, voice: Voice, *, status: int = 200, **forms: Any) -> HttpResponse:
    now = timezone.now()
    speaker_page = build_speaker_page(voice, now=now)
    matter_page: MatterPage | None = None
    matter_html = ""
    if speaker_page.matter and speaker_page.may_judge:
        matter_page = build_matter_page(speaker_page.matter, now=now)
        matter_html = render_loaded_matter_body(matter_page, now=now)
    elif speaker_page.matter:
        with pin_latest_register_hash(speaker_page.head):
            matter_html = get_cached_matter_body(speaker_page.matter)
    context: dict[str, Any] = {
        "own": speaker_page,
        "to_judge": matter_page.to_judge if matter_page else (),
        "by_card": ""
        if request.viewer.person or not speaker_page.follows
        else build_card_sign_in_url(voice.thread.number),
        "body": matter_html,
        "announced": upcoming.list_announced_meetings(
            {voice.thread.number, (speaker_page.matter or voice).thread.number}, today=to_local_date(now)
        ),
        "judge_form": EvaluationForm(),
        "more_form": SupplementForm(),
        "again_form": SupplementForm(),
        "window_days": WINDOW_DAYS,
        **forms,
    }
    context["judge_form"].add_explained_help_text(speaker_page.matter)
    context["more_form"].set_text_label(_("要补充的话（不公开）"))
    context["again_form"].set_text_label(_("又出了什么问题（不公开）"))
    if hasattr(voice, "petition"):
        for name in ("text", "photos"):
            context["more_form"].fields[name].help_text = _("不公开，也不给被反映的单位看。")
    for name in ("judge", "more", "again"):
        prefix_form_ids(context[f"{name}_form"], name)
    return render(request, "voice/slip.html", context, status=status)


@declare_page_access(everybody=True)
def show_receipt_page(request: Request, number: str) -> HttpResponse:
    """Show a voice, its status and the speaker's actions to the holder of its receipt."""
    _viewer, voice = _get_viewer_and_own_voice(request, number)
    return _render_receipt_page(request, voice)


def _get_evaluation_channel(viewer: Viewer, voice: Voice) -> str:
    by_card = voice.speaker is not None and viewer.person == str(voice.speaker.uuid)
    return Evaluation.How.CARD if by_card else Evaluation.How.SLIP


def _describe_evaluation_effect(matter: Matter, *, solved: bool) -> str:
    """Describe what an evaluation did to the matter; empty while other speakers are still being asked."""
    if matter.phase in JUDGING:
        return ""
    if matter.outcome == Outcome.EXPLAINED:
        return _("这件事了结了：说明了办不了的原因。")
    if matter.outcome == Outcome.SOLVED:
        return _("这件事算解决了。") if solved else _("多数反映人说解决了，这件事了结了。还没好，请在下面重新打开。")
    params = {"holder": matter.holder.title}
    return (_("说解决了的没有过半，现在由%(holder)s接着办。") if solved else _("现在由%(holder)s接着办。")) % params


@declare_page_access(everybody=True, post=True)
def submit_own_evaluation(request: Request, number: str) -> HttpResponse:
    """Record the evaluation (请您评一评) that a speaker submits with a receipt or card."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form = EvaluationForm(request.POST or None, request.FILES or None)
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with refusal_as_form_error(form, files="photos"):
            matter = evaluations.record_evaluation(
                voice=number,
                heard=data["heard"] == "yes",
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
            solved = data["solved"] == "yes"
            thanks = _("谢谢您，记下了：您说解决了。") if solved else _("谢谢您，记下了：您说没有解决。")
            messages.success(request, thanks, extra_tags=f"draft-judge-{number}")
            if effect := _describe_evaluation_effect(matter, solved=solved):
                messages.info(request, effect)
            return redirect("voice:slip", number=number)
    return _render_receipt_page(request, voice, status=get_form_status_code(request), judge_form=form)


def _handle_supplement_form(
    request: Request, number: str, context_key: str, success_message: str, action: Callable[..., object]
) -> HttpResponse:
    viewer, voice = _get_viewer_and_own_voice(request, number)
    form, now = SupplementForm(request.POST or None, request.FILES or None), timezone.now()
    if request.method == "POST" and form.is_valid() and not reject_over_daily_limit(request, form, now=now):
        data = form.cleaned_data
        with refusal_as_form_error(form, "text", files="photos"):
            files = {"photos": read_uploaded_photos(data), "recording": data["recording"]}
            action(data["text"], **files, for_unit=True, urgent=data["urgent"], by=viewer, now=now, key=data["key"])
            messages.success(request, success_message)
            return redirect("voice:slip", number=number)
    return _render_receipt_page(request, voice, status=get_form_status_code(request), **{context_key: form})


@declare_page_access(everybody=True, post=True)
def submit_own_supplement(request: Request, number: str) -> HttpResponse:
    """Add a speaker's supplement to their own voice."""
    return _handle_supplement_form(
        request,
        number,
        "more_form",
        _("补上了。您原来的话也还在。"),
        lambda text, **kwargs: intake.add_voice_supplement(number=number, words=text, **kwargs),
    )


@declare_page_access(everybody=True, post=True)
def report_problem_recurred(request: Request, number: str) -> HttpResponse:
    """Reopen a closed matter because its speaker reports that the problem is back."""
    return _handle_supplement_form(
        request,
        number,
        "again_form",
        _("记下了，这件事重新打开，高一级来办。"),
        lambda text, **kwargs: evaluations.reopen_closed_matter(voice=number, text=text, **kwargs),
    )


_SUCCESS_MESSAGES: dict[str, Callable[[], str]] = {
    SpeakerAction.CONFIRM: lambda: _("谢谢您，记下了：没记错。"),
    SpeakerAction.SHOW: lambda: _("好的，大家能看到您的原话了。"),
    SpeakerAction.HIDE: lambda: _("好的，原话不再公开。"),
    SpeakerAction.WITHDRAW: lambda: _("收回了。"),
    SpeakerAction.FORGET: lambda: _("收回了，原话也删掉了。"),
}


@declare_page_access(everybody=True, post=True)
def confirm_action_on_own_voice(request: Request, number: str, what: str) -> HttpResponse:
    """Confirm, then run a speaker's action: confirm, publish or hide the words, withdraw, or withdraw and erase."""
    viewer, voice = _get_viewer_and_own_voice(request, number)
    if request.method == "POST":
        now = timezone.now()
        with refusal_as_message(request):
            speaker_actions.run_action_on_own_voice(number=number, what=what, text="", by=viewer, now=now)
            messages.success(request, _SUCCESS_MESSAGES[what]())
        return redirect("voice:slip", number=number)
    return render(request, "voice/own_act.html", {"voice": voice, "what": what})
