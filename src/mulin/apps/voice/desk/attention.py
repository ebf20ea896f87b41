"""A worker's one-button actions on a request's urgency, recordings and later additions, and the danger warning."""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import attention, danger_question, reopening
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.emergency_phones import list_danger_warnings
from mulin.core import gate
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_button

_MAX_COUNT_DIGITS = 8


def read_seen_additions(request: HttpRequest) -> int | None:
    """Return how many of the requester's additions the posting page showed, or None if it does not say."""
    seen = request.POST.get("seen", "")
    if seen.isdecimal() and len(seen) <= _MAX_COUNT_DIGITS:
        return int(seen)
    return None


def warn_of_new_danger(request: HttpRequest, *numbers: str) -> None:
    """Tell whoever has just typed words of danger for a request what to say to the requester, and whom to ring."""
    for warning in list_danger_warnings(numbers):
        messages.warning(request, warning)


def warn_of_possible_danger(request: HttpRequest, number: str) -> None:
    """Tell whoever has just typed words that may show a danger to ask, where the next page does not."""
    if Voice.objects.filter(thread__number=number, danger_question=Voice.DangerQuestion.ASKED).exists():
        warning = _("%(number)s 可能涉及危险。请向反映人核实现在有没有人身危险，并在诉求页面选择。")
        messages.warning(request, warning % {"number": number})


@declare_page_access(verb="voice.record", get=False, post=True)
def submit_danger_answer(request: Request, number: str) -> HttpResponse:
    """Record a worker's 有危险 or 没有危险, and return to the page that asked."""
    arguments: dict[str, Any] = {"number": number, "by": request.viewer, "now": timezone.now()}
    gate.get_visible_or_404(Voice.objects.all(), request.viewer, "read", thread__number=number)

    def confirm_and_advise(_form: object) -> None:
        danger_question.confirm_danger(**arguments)
        warn_of_new_danger(request, number)

    def deny(_form: object) -> None:
        if danger_question.deny_danger(seen=read_seen_additions(request), **arguments).danger_since:
            warn_of_new_danger(request, number)  # somebody else has said "yes" meanwhile
        else:
            messages.success(request, _("已保存。如情况有变，请在诉求页面点击“标为紧急”。"))

    buttons = {
        "yes": Action(_("有危险"), confirm_and_advise, success=""),
        "no": Action(_("没有危险"), deny, success=""),
    }
    back_url = request.POST.get("back", "")
    if not back_url.startswith("/") or not url_has_allowed_host_and_scheme(back_url, allowed_hosts=None):
        back_url = reverse("voice:voice_desk", args=[number])
    return serve_button(request, buttons, back_url)


def _build_attention_buttons(request: Request, number: str) -> dict[str, Action]:
    arguments: dict[str, Any] = {"number": number, "by": request.viewer, "now": timezone.now()}
    seen = read_seen_additions(request)
    return {
        "attend": Action(
            _("我已接手"),
            lambda _form: attention.record_danger_attended(seen=seen, **arguments),
            success=_("已登记由您接手。"),
        ),
        "lower": Action(
            _("改为不紧急"),
            lambda _form: attention.lower_voice_urgency(seen=seen, **arguments),
            success=_("已改为不紧急。如需恢复，请点击“标为紧急”。"),
        ),
        "heard": Action(
            _("已收听或已核实"),
            lambda _form: attention.record_recordings_heard(seen=seen, **arguments),
            success=_("已保存。如录音涉及紧急情况，请点击“标为紧急”。"),
        ),
        "handled": Action(
            _("补充已处理"),
            lambda _form: attention.record_later_words_handled(seen=seen, **arguments),
            success=_("已保存，反映人可凭回执查看。"),
        ),
        "photos": Action(
            _("照片发给承办单位"),
            lambda _form: attention.send_held_photos(uuids=request.POST.getlist("photo"), **arguments),
            success=_("已保存，承办单位可以查看这些照片。"),
        ),
        "raise": Action(
            _("标为紧急"), lambda _form: attention.raise_voice_urgency(**arguments), success=_("已标为紧急。")
        ),
        "reopen": Action(
            _("反映人不同意，重新受理"),
            lambda _form: reopening.disagree_with_answer(**arguments),
            success=_("已恢复为待受理。"),
        ),
    }


@declare_page_access(verb="matter.open", get=False, post=True)
def submit_attention_step(request: Request, number: str) -> HttpResponse:
    """Run the step whose button was pressed, and return to the request."""
    viewer = request.viewer
    voice = gate.get_visible_or_404(Voice.objects.select_related("thread"), viewer, "read", thread__number=number)
    gate.require_permission(viewer, "matter.open", voice)

    buttons = _build_attention_buttons(request, number)
    back_url = reverse("voice:voice_desk", args=[number])
    former_name = request.POST.get("step", "")  # pages of earlier releases post `step`, not `do`
    return serve_button(request, buttons, back_url, default_post=former_name)
