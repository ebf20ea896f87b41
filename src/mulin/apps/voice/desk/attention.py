"""A worker's one-button actions on a request's urgency, recordings and later additions, and the danger warning."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import attention, reopening
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.emergency_phones import build_danger_advice
from mulin.core import gate
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message

_STEPS_THAT_END_A_TASK = {
    "attend": attention.record_danger_attended,
    "lower": attention.lower_voice_urgency,
    "heard": attention.record_recordings_heard,
    "handled": attention.record_later_words_handled,
}
_OTHER_STEPS = {"raise": attention.raise_voice_urgency, "reopen": reopening.disagree_with_answer}
_SUCCESS_MESSAGES = {
    "attend": gettext_lazy("已登记由您接手。"),
    "lower": gettext_lazy("已改为不紧急。如需恢复，请点击“标为紧急”。"),
    "heard": gettext_lazy("已保存。如录音涉及紧急情况，请点击“标为紧急”。"),
    "handled": gettext_lazy("已保存，反映人可凭回执查看。"),
    "raise": gettext_lazy("已标为紧急。"),
    "reopen": gettext_lazy("已恢复为待受理。"),
}


def read_seen_additions(request: HttpRequest) -> int | None:
    """Return how many of the speaker's additions the posting page showed, or None if it does not say."""
    seen = request.POST.get("seen", "")
    return int(seen) if seen.isdecimal() and len(seen) < 9 else None


def warn_of_new_danger(request: HttpRequest, *numbers: str) -> None:
    """Tell whoever has just typed words of danger for a report what to say to its speaker, and whom to ring."""
    urgent_voices = Voice.objects.filter(thread__number__in=numbers, danger_since__isnull=False).exclude(danger="")
    for voice in urgent_voices.select_related("thread").order_by("pk"):
        advice = build_danger_advice(voice.danger, voice.place_path)
        warning = _("%(number)s 已列为紧急。本系统不能代替报警，请立即告知：%(advice)s")
        messages.warning(request, warning % {"number": voice.thread.number, "advice": advice.sentence})


@declare_page_access(verb="matter.open", get=False, post=True)
def submit_attention_step(request: Request, number: str) -> HttpResponse:
    """Run the step whose button was pressed, and return to the report."""
    viewer = request.viewer
    voice = gate.get_visible_or_404(Voice.objects.select_related("thread"), viewer, "read", thread__number=number)
    gate.require_permission(viewer, "matter.open", voice)
    step = request.POST.get("step", "")
    if step not in _SUCCESS_MESSAGES:
        raise Http404

    now = timezone.now()
    with refusal_as_message(request):
        if step in _OTHER_STEPS:
            _OTHER_STEPS[step](number=number, by=viewer, now=now)
        else:
            _STEPS_THAT_END_A_TASK[step](number=number, by=viewer, now=now, seen=read_seen_additions(request))
        messages.success(request, _SUCCESS_MESSAGES[step])
    return redirect("voice:voice_desk", number=number)
