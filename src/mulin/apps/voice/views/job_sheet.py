"""The page that a unit's link opens without a login: one matter, and nothing else.

The link starts no session. Its token is checked on every request, so from the moment that it ends a link shows
only the public title and why, and a stopped one nothing.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import datetime, timedelta
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django import forms
from django.conf import settings
from django.contrib import messages
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache
from django.views.decorators.debug import sensitive_variables

from mulin.apps.voice import dispatch_links
from mulin.apps.voice.actions.dispatch_proofs import record_dispatch_opened, record_news_seen
from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.forms.job_sheet import JobCodeForm
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.calling import find_voice_that_unit_may_call
from mulin.apps.voice.queries.dispatch_content import get_dispatch_content, list_photos_for_unit
from mulin.apps.voice.queries.dispatches import find_continuing_dispatch, is_viewer_of_unit
from mulin.apps.voice.queries.emergency_phones import find_advice_for_unit
from mulin.apps.voice.queries.job_sheet import Answer, JobSheet, load_job_sheet
from mulin.apps.voice.queries.matters import list_linked_voices
from mulin.apps.voice.queries.nudges import describe_unanswered_nudges
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.apps.voice.queries.unit_changes import UnitChanges, list_earlier_steps
from mulin.apps.voice.queries.unit_wording import describe_ending
from mulin.apps.voice.rules.appointments import DAY_PART_LABELS
from mulin.apps.voice.rules.unit_news import News
from mulin.apps.voice.views.job_answers import JobAnswers
from mulin.core import storage
from mulin.core.access import rate_limits
from mulin.core.access.actions.access_log import log_access
from mulin.core.access.refusals import TooManyTries
from mulin.core.forms.fields import TokenForm
from mulin.core.places.queries import get_community_phone, get_community_title
from mulin.core.records.idempotency import is_form_token_used
from mulin.core.refusals import require
from mulin.core.web.link_previews import is_link_preview
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error, refusal_as_message

WRONG_TOKENS = 30  # from one address
ANSWERS_PER_LINK = 30
WINDOW = timedelta(minutes=10)
PHOTO_TYPE = "image/jpeg"
NOTED = "noted"  # the key 知道了
# A messaging app may take the punctuation after a link for a part of it.
_TOKEN = re.compile(rf"([A-Za-z0-9]{{{dispatch_links.TOKEN_LENGTH}}})[^A-Za-z0-9]*")


@sensitive_variables("token")
def _find_dispatch(request: Request, token: str, now: datetime) -> Dispatch | None:
    """Return a token's dispatch, or raise `TooManyTries`; only wrong tokens count, as many share an address."""
    well_formed = _TOKEN.fullmatch(token)
    if well_formed is None:
        return None

    bucket = f"job-link:{rate_limits.get_client_ip(request)}"
    if rate_limits.is_rate_limit_reached(bucket, limit=WRONG_TOKENS, now=now):
        raise TooManyTries

    dispatch = dispatch_links.find_dispatch_by_token(well_formed[1])
    if dispatch is None:
        rate_limits.consume_rate_limit_attempt(bucket, limit=WRONG_TOKENS, window=WINDOW, now=now)
    return dispatch


def _render_page(
    request: Request, template: str, dispatch: Dispatch | None, context: Mapping[str, Any], status: int = HTTPStatus.OK
) -> HttpResponse:
    """Render a page under the name and telephone of the matter's community, without the residents' tabs."""
    frame: dict[str, Any] = {"tabs": ""}
    if dispatch is not None:
        frame["community"] = get_community_title(dispatch.matter.place_path)
        frame["advice"] = find_advice_for_unit(dispatch.matter, timezone.now())
        if phone := get_community_phone(dispatch.matter.place_path):
            frame["phone"] = phone
    return render(request, template, {**frame, **context}, status=status)


def _is_opened_by_unit(request: Request, dispatch: Dispatch) -> bool:
    return not request.viewer.grants or is_viewer_of_unit(request.viewer, dispatch.unit)


def _serve_dead_link(request: Request, job: JobSheet, now: datetime) -> HttpResponse:
    """Say why a link has ended, or lead on to the same unit's job into which this one was merged.

    A unit that has just returned the matter is told so, and can take that back.
    """
    dispatch = job.dispatch
    facts = dispatch.present_facts if dispatch.link_revoked_at is None else None
    if facts and dispatch.news_since and _is_opened_by_unit(request, dispatch) and not is_link_preview(request):
        record_dispatch_opened(dispatch, now)

    continuing = find_continuing_dispatch(dispatch) if facts else None
    if continuing and (token := dispatch_links.get_dispatch_token(continuing)):
        return redirect("voice:job", token)

    way_back = None if request.viewer.grants else JobAnswers(job, now).find_way_back()
    context: dict[str, Any] = {"way_back": way_back, "token_form": TokenForm()}
    if facts:
        context |= {"ending": describe_ending(dispatch, facts), "matter": dispatch.matter}
    if way_back is None:
        context["advice"] = None  # it would tell what another unit has found there

    status = HTTPStatus.OK if way_back else HTTPStatus.GONE
    return _render_page(request, "voice/job_ended.html", job.dispatch, context, status)


def _render_job_sheet(
    request: Request, job: JobSheet, now: datetime, *, sent: Mapping[str, forms.BaseForm], resident_phone: str = ""
) -> HttpResponse:
    """Render the matter with its answers; `sent` has a form that came back with a mistake, by its answer's name."""
    matter = job.dispatch.matter
    voices = list_linked_voices(matter)
    content = get_dispatch_content(matter)
    supplements = load_locations_and_supplements(matter, staff=False, voices=voices).added

    is_staff = bool(request.viewer.grants)
    answers = JobAnswers(job, now)
    actions = {} if is_staff else answers.build_actions()

    appointment = job.find_appointment()
    changes = UnitChanges(job, voices, supplements)
    # Where the news calls for an answer, that answer is the main key.
    is_answer_wanted = Answer.GO in actions or (News.AGAIN in changes.news and bool(actions))

    context = {
        "job": job,
        "matter": matter,
        "content": content,
        "photos": [photo for photo in content.photos if photo.content_type == PHOTO_TYPE],
        "supplements": [one for one in supplements if one.text and one not in changes.new_supplements],
        "changes": changes,
        "has_noted_key": bool(changes.news) and not (is_staff or is_answer_wanted),
        "earlier_steps": [] if News.AGAIN in changes.news else list_earlier_steps(job),
        "due": build_deadline_cell(job.deadline, now),
        "appointment": appointment,
        "nudges": describe_unanswered_nudges(job.entries),
        "day_part": DAY_PART_LABELS[appointment.part] if appointment else "",
        "answers": [
            (name, action, sent[name] if name in sent else action.form(auto_id=f"{name}_%s"))
            for name, action in actions.items()
            if name != Answer.GO
        ],
        "go_action": actions.get(Answer.GO),
        "way_back": None if is_staff else answers.find_way_back(),
        "token_form": TokenForm(auto_id=False),
        "is_staff": is_staff,
        "may_call": bool(actions) and find_voice_that_unit_may_call(voices, now) is not None,
        "resident_phone": resident_phone,
        "token": dispatch_links.get_dispatch_token(job.dispatch),
    }
    status = INVALID_FORM_STATUS if sent else HTTPStatus.OK
    return _render_page(request, "voice/job_sheet.html", job.dispatch, context, status)


def _show_resident_phone(request: Request, job: JobSheet, now: datetime) -> HttpResponse:
    """Show the number of the resident who agreed to a call, and log the look for them."""
    matter = job.dispatch.matter
    voice = find_voice_that_unit_may_call(list_linked_voices(matter), now)
    if voice is None or not job.list_answers():
        messages.warning(request, _("如需联系居民，请通过社区。"))
        return redirect(request.path)

    subject = voice.speaker.uuid if voice.speaker else voice.uuid
    viewer = dispatch_links.build_link_viewer(job.dispatch)
    with log_access(subjects=[subject], field="phone", purpose=matter.thread.number, by=viewer, now=now):
        return _render_job_sheet(request, job, now, sent={}, resident_phone=voice.telephone)


def _take_back(request: Request, job: JobSheet, now: datetime) -> HttpResponse:
    answers = JobAnswers(job, now)
    way_back = answers.find_way_back()
    token_form = TokenForm(request.POST)
    with refusal_as_message(request):
        is_as_shown = way_back is not None and way_back.step == request.POST.get("step")
        require(is_as_shown and token_form.is_valid(), _("已不能撤回。如有误，请打给社区。"))
        assert way_back is not None  # noqa: S101  refused above

        answers.take_back(way_back, token_form.cleaned_data["key"])
        messages.success(request, _("已撤回。"))
    return redirect(request.path)


def _save_answer(request: Request, job: JobSheet, now: datetime) -> HttpResponse:
    name = request.POST.get("do", "")
    action = JobAnswers(job, now).build_actions().get(name)
    if action is None:
        messages.warning(request, _("这件事的情况已有变化，刚才的答复没有保存。"))
        return redirect(request.path)

    form = action.form(request.POST, request.FILES, auto_id=f"{name}_%s")
    if form.is_valid():
        with refusal_as_form_error(form, files="photos"):
            bucket = f"job-answer:{job.dispatch.uuid}"
            if not rate_limits.consume_rate_limit_attempt(bucket, limit=ANSWERS_PER_LINK, window=WINDOW, now=now):
                raise TooManyTries

            try:
                with transaction.atomic():
                    record_news_seen(job.dispatch, request.POST.get("version", ""))
                    action.run(form)
            except Http404:  # the unit lost the matter a moment ago, perhaps by a first press of the same button
                return redirect(request.path)
            if action.success:
                messages.success(request, str(action.success))
            return redirect(request.path)
    return _render_job_sheet(request, job, now, sent={name: form})


def _handle_post(request: Request, job: JobSheet, now: datetime) -> HttpResponse:
    # Staff answer for a unit under their own name: whoever recorded a result may not record its evaluation.
    if request.viewer.grants:
        raise Http404
    if is_form_token_used(request.POST.get("key", "")):
        return redirect(request.path)

    if request.POST.get("do") == "back":
        return _take_back(request, job, now)
    if not dispatch_links.is_link_alive(job.dispatch):
        if job.find_answer_undo_deadline(now) is None:  # otherwise this is the second press of 退回
            messages.warning(request, _("这件事的情况已有变化，刚才的答复没有保存。"))
        return redirect(request.path)

    record_dispatch_opened(job.dispatch, now)
    if request.POST.get("do") == NOTED:
        record_news_seen(job.dispatch, request.POST.get("version", ""))
    if request.POST.get("do") in {"open", NOTED}:
        return redirect(request.path)
    if request.POST.get("do") == "call":
        return _show_resident_phone(request, job, now)
    return _save_answer(request, job, now)


@declare_page_access(everybody=True, post=True)
@never_cache
@sensitive_variables("token")
def show_job_sheet(request: Request, token: str) -> HttpResponse:
    """Show a matter to whoever holds its unit's link, and take the answers in that unit's name."""
    now = timezone.now()
    try:
        dispatch = _find_dispatch(request, token, now)
    except TooManyTries:
        return _render_page(request, "voice/job_ended.html", None, {"must_wait": True}, HTTPStatus.TOO_MANY_REQUESTS)
    if dispatch is None:
        return _render_page(request, "voice/job_ended.html", None, {}, HTTPStatus.NOT_FOUND)

    job = load_job_sheet(dispatch)
    if request.method == "POST":
        return _handle_post(request, job, now)
    if not dispatch_links.is_link_alive(dispatch):
        return _serve_dead_link(request, job, now)

    # A chat program keeps what it fetches, so it gets only the public title. A person who was taken for one presses a
    # button there, and comes back with that form's cookie.
    has_cookie = settings.CSRF_COOKIE_NAME in request.COOKIES
    if is_link_preview(request) and not (has_cookie and dispatch.opened_at):
        return _render_page(request, "voice/job_preview.html", dispatch, {"matter": dispatch.matter})

    if _is_opened_by_unit(request, dispatch):
        record_dispatch_opened(dispatch, now)
    return _render_job_sheet(request, job, now, sent={})


@declare_page_access(everybody=True)
@never_cache
@sensitive_variables("token")
def serve_job_photo(request: Request, token: str, uuid: UUID) -> HttpResponse:
    """Serve a resident's photo of the one matter that a live link opens."""
    try:
        dispatch = _find_dispatch(request, token, timezone.now())
    except TooManyTries:
        raise Http404 from None
    if dispatch is None or not dispatch_links.is_link_alive(dispatch):
        raise Http404

    photos = list_photos_for_unit(list_linked_voices(dispatch.matter))
    photo = photos.filter(uuid=uuid, content_type=PHOTO_TYPE).first()
    data = storage.read_file(photo.path) if photo else None
    if data is None:
        raise Http404
    return HttpResponse(data, content_type=PHOTO_TYPE)


@declare_page_access(everybody=True, post=True)
@never_cache
@sensitive_variables("token")
def ask_for_job_code(request: Request) -> HttpResponse:
    """Lead from a typed token to its link; most SMS providers allow no variable in an address."""
    form = JobCodeForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        with refusal_as_form_error(form):
            token = form.cleaned_data["code"]
            dispatch = _find_dispatch(request, token, timezone.now())
            require(dispatch is not None, _("没有找到这个派单码，请对照短信再输一次。"))
            return redirect("voice:job", token[: dispatch_links.TOKEN_LENGTH])

    status = INVALID_FORM_STATUS if form.is_bound else HTTPStatus.OK
    return _render_page(request, "voice/job_code.html", None, {"form": form}, status)
