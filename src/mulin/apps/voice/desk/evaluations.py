"""Staff pages for calling speakers: to record their evaluations, and to ask a unit's questions."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations as evaluations_actions
from mulin.apps.voice.actions import matters as matter_actions
from mulin.apps.voice.actions.call_attempts import record_call_attempt
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.actions.speaker_corrections import STAFF_RECORDED_METHODS, is_evaluation_removable
from mulin.apps.voice.desk import saved_phrases
from mulin.apps.voice.desk.act_days import with_act_day
from mulin.apps.voice.desk.attention import warn_of_new_danger, warn_of_possible_danger
from mulin.apps.voice.forms import StaffEvaluationForm
from mulin.apps.voice.forms.evaluations import CallAttemptForm, CallOutcomeForm
from mulin.apps.voice.models import CallRequest, Evaluation, Matter, Voice
from mulin.apps.voice.queries import history, voices
from mulin.apps.voice.queries.call_list import find_voice_from_todays_call_list, list_speakers_callable_now
from mulin.apps.voice.queries.calling import (
    find_departed_speaker,
    find_person_refusing_calls,
    find_reason_not_to_call,
    prefetch_people_to_call,
)
from mulin.apps.voice.queries.conflicts_of_interest import describe_caller, list_voices_for_follow_up
from mulin.apps.voice.queries.matters import ROWS, list_linked_voices
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.apps.voice.rules.matter import JUDGING
from mulin.core import gate
from mulin.core.access.actions import log_access
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.day_pages import CORRECT_DAY, build_date_correction_action
from mulin.core.workbench.handing_over import HAND_BACK, HAND_OVER, find_step_side

BACK_TO_NEXT = "next"  # as `back`: the worker rings one speaker after the other


def _redirect_to_next_call(request: Request) -> HttpResponse:
    """Redirect to the call list or, when calling in turn, to the next phone number.

    A number is shown only to a POST, so the redirect preserves the request.
    """
    if request.POST.get("back") == BACK_TO_NEXT:
        for voice in list_speakers_callable_now(request.viewer, now=timezone.now())[:ROWS]:
            if not find_reason_not_to_call(voice, timezone.now()):
                return redirect("voice:phone", voice.thread.number, preserve_request=True)
        messages.info(request, _("当前可回访的反映人均已拨打。"))
    return redirect("voice:calls")


def _explain_removal_from_call_list(request: Request, number: str) -> HttpResponse:
    """Explain why a voice has left the call list that the worker still sees; any other hidden voice is a 404."""
    if request.method != "POST":
        raise Http404
    voice = find_voice_from_todays_call_list(request.viewer, number, now=timezone.now())
    if voice is None:
        raise Http404

    reason = find_reason_not_to_call(voice, timezone.now()) or _("该反映人已不在回访名单中，本次未保存。")
    messages.warning(request, f"{number} {reason}")
    return _redirect_to_next_call(request)


def _serve_call_day_correction(request: Request, voice: Voice) -> HttpResponse:
    """Serve the form that corrects the day of the last call that gave no evaluation."""
    link = build_speaker_page(voice, now=timezone.now()).called_link
    action = build_date_correction_action(link, request.viewer) if link else None
    if action is None:
        raise Http404

    subject = ActionSubject(title=_("回访"), url=request.path, number=voice.thread.number)
    return serve_action(request, subject, action, CORRECT_DAY)


def _serve_hand_over(request: Request, number: str) -> HttpResponse:
    side = find_step_side(request)
    actions = side.adjust_actions({}, may_hand_over=True) if side else {}
    name = get_requested_action(request)
    if name not in actions:
        raise Http404

    return serve_action(request, ActionSubject(title=_("回访"), url=request.path, number=number), actions[name], name)


def _serve_hidden_voice(request: Request, number: str) -> HttpResponse:
    """Answer for a voice that is not on the viewer's call list; whoever was handed its call can still hand it back."""
    side = find_step_side(request)
    if side and side.is_taker:
        if get_requested_action(request) == HAND_BACK:
            return _serve_hand_over(request, number)
        if request.method == "GET":
            messages.info(request, _("该反映人目前不在回访名单中，可交回这条待办。"))
            return redirect(reverse("voice:judge_desk", args=[number], query={"do": HAND_BACK}))

    return _explain_removal_from_call_list(request, number)


@declare_page_access(verb="voice.judge", post=True)
def record_follow_up_call(request: Request, number: str) -> HttpResponse:
    """Record a speaker's evaluation or a failed call.

    `record_evaluation` refuses a viewer who is in the responsible unit, or who recorded the voice for the speaker.
    """
    viewer = request.viewer
    all_voices = Voice.objects.select_related("thread", "words", "place", "speaker__place")
    voice = gate.filter_visible(all_voices, viewer, "read").filter(thread__number=number).first()
    if voice is None:
        return _serve_hidden_voice(request, number)
    gate.require_permission(viewer, "voice.judge", voice)
    if get_requested_action(request) == CORRECT_DAY:
        return _serve_call_day_correction(request, voice)
    if get_requested_action(request) in {HAND_OVER, HAND_BACK}:
        return _serve_hand_over(request, number)

    now = timezone.now()
    # The page has two forms: one for a call that gave no evaluation ("rung"), and one for the evaluation.
    is_attempt = "rung" in request.POST
    attempt_form = CallAttemptForm(request.POST if is_attempt else None, prefix="rung")
    if attempt_form.is_valid():
        has_declined = request.POST["rung"] == "declined"
        with refusal_as_form_error(attempt_form):
            record_call_attempt(voice=voice, declined=has_declined, by=viewer, now=now, **attempt_form.cleaned_data)
            refuses_calls = find_person_refusing_calls(voice, now=now) is not None
            postponement = _("改日再回访") if refuses_calls else _("未联系上或稍后再打")
            outcome = _("本人不愿评价") if has_declined else postponement
            messages.success(request, _("已保存：%(what)s") % {"what": f"{number} {outcome}"})
            return _redirect_to_next_call(request)

    form = StaffEvaluationForm() if is_attempt else StaffEvaluationForm(request.POST or None, request.FILES or None)
    if form.is_valid():
        data = form.cleaned_data
        with refusal_as_form_error(form, files="photos"):
            evaluations_actions.record_evaluation(
                voice=number,
                heard=data["heard"],
                solved=data["solved"] == "yes",
                satisfied=data["satisfied"],
                comment=data["comment"],
                photos=read_uploaded_photos(data),
                for_unit=True,  # the speaker was told that the unit may read the comment
                how=data["how"],
                by=viewer,
                now=now,
                key=data["key"],
                on=data["on"],
            )
            messages.success(request, f"{number} " + _("回访已登记。"))
            warn_of_new_danger(request, number)
            warn_of_possible_danger(request, number)
            return _redirect_to_next_call(request)

    return render(
        request,
        "voice/judge_desk.html",
        _build_follow_up_context(request, voice, form, attempt_form),
        status=get_form_status_code(request),
    )


def _list_work_since_reopening(matter: Matter) -> list[HistoryLine]:
    """Return the promises and results in a matter's history since it was last reopened, if it ever was."""
    lines = build_thread_history(matter.thread)
    reopened_seq = max((line.seq for line in lines if line.verb == "reopened"), default=0)
    return [line for line in lines if line.seq > reopened_seq and line.verb in {"promised", "delivered", "explained"}]


def _build_follow_up_context(
    request: Request, voice: Voice, form: StaffEvaluationForm, attempt_form: CallAttemptForm
) -> dict[str, object]:
    speaker_page = build_speaker_page(voice, now=timezone.now())
    matter = speaker_page.matter
    form.add_explained_help_text(matter)

    work_lines = []
    has_conflict_of_interest = False
    asks_for_evaluation = False
    takes_earlier_call = False
    if matter is not None:
        work_lines = _list_work_since_reopening(matter)
        # The voice is filtered out if the viewer recorded it for the speaker, or if the work was the viewer's own.
        has_conflict_of_interest = not list_voices_for_follow_up(request.viewer, matter, [voice])
        # A speaker who was told of the unit's result late may evaluate even after the matter's window has closed.
        can_be_evaluated = matter.phase in JUDGING or speaker_page.told_late
        has_yet_to_evaluate = not speaker_page.evaluation and not speaker_page.is_unit_staff
        takes_earlier_call = has_yet_to_evaluate and not can_be_evaluated and speaker_page.may_say_again
        asks_for_evaluation = has_yet_to_evaluate and (can_be_evaluated or takes_earlier_call)

    has_phone_number = bool(voice.telephone)
    # An evaluation that a worker entered may have come from somebody other than the speaker, so the page offers
    # to remove it while the matter is still being evaluated.
    offers_to_remove_evaluation = is_evaluation_removable(speaker_page.evaluation, voice, STAFF_RECORDED_METHODS)
    return {
        "own": speaker_page,  # the voice and its matter, as on the speaker's own page
        "has_departed": find_departed_speaker(voice) is not None,
        "list_url": reverse("desk" if hasattr(request, "menu_viewer") else "voice:calls"),  # a handed call has no list
        "barred": has_conflict_of_interest,
        "caller": partial(describe_caller, matter, [voice]) if matter else "",
        "asks": asks_for_evaluation,
        "takes_earlier_call": takes_earlier_call,
        "work": history.sort_newest_first(history.build_entry_timeline(work_lines)),
        "rings": has_phone_number,
        "refuses_calls": find_person_refusing_calls(voice, now=timezone.now()) is not None,
        "form": form,
        "rung": attempt_form,
        "in_turn": request.POST.get("back") == BACK_TO_NEXT,
        "wrongly": offers_to_remove_evaluation,
    }


@declare_page_access(verb="voice.judge", get=False, post=True)
def show_speaker_phone(request: Request, number: str) -> HttpResponse:
    """Show a speaker's phone number and log the access, with viewer and purpose, for the person concerned.

    The button that posts here may send one of these fields:

    - "call" is the id of a unit's request to have the speaker called.
    - "back" is `BACK_TO_NEXT` if the worker is ringing one speaker after the other.
    - "matter" is the number of the matter on whose page the button was pressed, for the link back.
    """
    viewer = request.viewer
    all_voices = Voice.objects.select_related("thread", "place", "speaker")
    voice = gate.filter_visible(all_voices, viewer, "read").filter(thread__number=number).first()
    if voice is None:
        return _explain_removal_from_call_list(request, number)
    gate.require_permission(viewer, "voice.judge", voice)

    if reason := find_reason_not_to_call(voice, timezone.now()):
        messages.warning(request, f"{number} {reason}")
        return _redirect_to_next_call(request)

    subject = voice.speaker.uuid if voice.speaker else voice.uuid
    with log_access(subjects=[subject], field="phone", purpose=number, by=viewer, now=timezone.now()):
        digits = voice.telephone

    if call := _find_posted_call_request(request):
        response = _render_phone_for_call_request(request, voice, digits, call)
    elif voices.find_voice_ids_awaiting_evaluation([voice]):
        response = _render_phone_above_evaluation_form(request, voice, digits)
    else:
        response = _render_phone_alone(request, voice, digits)

    # The page shows a phone number.
    response["Cache-Control"] = "no-store"
    return response


def _find_posted_call_request(request: Request) -> CallRequest | None:
    call_id = request.POST.get("call", "")
    if not (call_id.isascii() and call_id.isdigit()):
        return None
    return voices.list_open_call_requests(request.viewer).filter(pk=call_id).first()


def _render_phone_for_call_request(request: Request, voice: Voice, digits: str, call: CallRequest) -> HttpResponse:
    context = {
        "voice": voice,
        "digits": digits,
        "call": call,
        "form": _build_record_call_outcome_action(request, call).form(),
    }
    return render(request, "voice/phone.html", context)


def _render_phone_above_evaluation_form(request: Request, voice: Voice, digits: str) -> HttpResponse:
    form = StaffEvaluationForm(initial={"how": Evaluation.How.PHONE})
    form.fields["solved"].widget.attrs["autofocus"] = request.POST.get("back") == BACK_TO_NEXT
    follow_up_context = _build_follow_up_context(request, voice, form, CallAttemptForm(prefix="rung"))
    return render(request, "voice/judge_desk.html", {**follow_up_context, "digits": digits})


def _render_phone_alone(request: Request, voice: Voice, digits: str) -> HttpResponse:
    may_read = request.viewer.can("voice.read", voice.place_path)
    return_url = _get_return_url(request, voice.thread.number)
    return render(
        request, "voice/phone.html", {"voice": voice, "digits": digits, "reads": may_read, "back": return_url}
    )


def _get_return_url(request: Request, number: str) -> str:
    """Return the URL of the matter page from which the call (拨打) was started, or else of the voice page."""
    origin_matters = Matter.objects.filter(
        links__voice__thread__number=number, thread__number=request.POST.get("matter", "")
    )
    if origin_matters.exists():
        return reverse("voice:matter_desk", args=[request.POST["matter"]])
    return reverse("voice:voice_desk", args=[number])


def _build_record_call_outcome_action(request: Request, call: CallRequest) -> Action:
    def save_call_outcome(form: CallOutcomeForm) -> None:
        matter_actions.record_call_outcome(
            request=call,
            outcome=form.cleaned_data["text"],
            by=request.viewer,
            now=timezone.now(),
            on=form.cleaned_data["on"],
        )

    speaker_names = [name for voice in list_linked_voices(call.matter) for name in list_speaker_names(voice)]
    action = Action(
        _("登记联系结果"),
        save_call_outcome,
        partial(CallOutcomeForm, speaker_names=speaker_names),
        success=_("已保存，承办单位可查看结果。"),
        button=_("保存"),
        intro="voice/call_request.html",
    )
    return saved_phrases.with_saved_replies(request, with_act_day(action))


def _list_speakers_to_call(matter: Matter) -> list[Voice]:
    speakers = [voice for voice in list_linked_voices(matter) if voice.state not in Voice.GONE]
    prefetch_people_to_call(speakers)  # for each speaker's call button
    return speakers


@declare_page_access(verb="voice.record", post=True)
def complete_call_request(request: Request, pk: int) -> HttpResponse:
    """Show and save the form for the outcome of calling a speaker at a unit's request."""
    call = voices.list_open_call_requests(request.viewer).filter(pk=pk).first()
    if call is None:
        raise Http404

    subject = ActionSubject(
        title=_("回访"),
        url=reverse("voice:calls"),
        number=call.matter.thread.number,
        facts="voice/call_speakers.html",
        context=lambda: {"call": call, "speakers": _list_speakers_to_call(call.matter)},
    )
    return serve_action(request, subject, _build_record_call_outcome_action(request, call))
