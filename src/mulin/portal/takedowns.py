"""The staff pages on which the public texts and photos of a thread, or of the directories, are taken down."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.gate import Viewer
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.records import idempotency
from mulin.core.records.models import Thread
from mulin.core.takedowns import actions, policies, texts
from mulin.core.takedowns.forms import DirectoryTakedownForm, RestoreForm, TakedownForm
from mulin.core.takedowns.models import KIND, Takedown, TextReview
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.portal.public_pages import find_thread_public_page_path


@dataclass(frozen=True)
class TakedownRow:
    """A take-down as staff see it, with who made it and whether the viewer may restore it."""

    takedown: Takedown
    who: str
    restorable: bool


def _list_takedown_rows(threads: list[Thread], viewer: Viewer) -> list[TakedownRow]:
    visible_takedowns = gate.filter_visible(
        Takedown.objects.filter(affected_threads__in=threads), viewer, "read"
    ).distinct()
    takedowns = list(
        visible_takedowns.select_related("thread", "office", "words").prefetch_related("photos").order_by("-pk")
    )
    names = get_public_actor_names(takedown.by for takedown in takedowns)
    return [
        TakedownRow(takedown, names.get(takedown.by, ""), gate.has_permission(viewer, "restore", takedown))
        for takedown in takedowns
    ]


def _restore(request: Request) -> None:
    form = RestoreForm(request.POST)
    if not form.is_valid():
        raise Http404
    with refusal_as_message(request):
        actions.restore_taken_down(takedown_id=form.cleaned_data["takedown"], by=request.viewer, now=timezone.now())
        messages.success(request, _("已恢复公开。"))


@declare_page_access(verb=policies.WORKER, post=True)
def edit_public_texts(request: Request, number: str) -> HttpResponse:
    """Show what is or was public of a thread; hide some of it, restore it, or end the check after an erasure."""
    viewer = request.viewer
    thread = gate.get_visible_or_404(Thread.objects.all(), viewer, "read", number=number)
    grounds = policies.list_allowed_grounds(viewer, thread.place_path)
    if not grounds:
        raise Http404

    if request.method == "POST":
        action_name = get_requested_action(request)
        if action_name == "reviewed":
            actions.finish_text_review(number=number, by=viewer, now=timezone.now())
            messages.success(request, _("已标记为核查完毕。"))
            return redirect("desk")
        if action_name == "restore":
            _restore(request)
            return redirect(request.path)
        # After the first press the ticked texts are gone, so the form of a second one would not be valid.
        if idempotency.is_form_token_used(request.POST.get("key", "")):
            return redirect(request.path)

    def hide(form: TakedownForm) -> str:
        actions.take_down(
            number=number,
            ground=form.cleaned_data["ground"],
            words=form.cleaned_data["words"],
            whole_texts=form.cleaned_data.get("texts", ()),
            photos=form.cleaned_data.get("photos", ()),
            by=viewer,
            now=timezone.now(),
            key=form.cleaned_data["key"],
        )
        return request.path

    own_threads = texts.list_own_threads(thread)
    own_thread_ids = {own_thread.pk for own_thread in own_threads}
    public_texts = texts.list_public_texts(texts.load_thread_texts(own_threads), own_thread_ids)
    public_photos = list(texts.list_public_photos(own_threads))
    action = Action(
        _("隐去公开内容"),
        hide,
        form=partial(TakedownForm, public_texts=public_texts, public_photos=public_photos, grounds=grounds),
        intro="portal/takedown_intro.html",
        note=_("公开页面会注明由哪个单位隐去及隐去理由。如操作有误，可以恢复。评议结果、期限和票数不能隐去。"),
        button=_("隐去"),
        success=_("已隐去。已发到群里或已打印的内容，请另行撤回。"),
    )

    def build_context() -> dict[str, Any]:
        return {
            "review": TextReview.objects.filter(thread=thread, done_at=None).first(),
            "takedown_rows": _list_takedown_rows(own_threads, viewer),
        }

    subject = ActionSubject(
        title=translate_stored_text(thread.title) or number,
        url=find_thread_public_page_path(thread) or reverse("register"),
        number=number,
        facts="portal/takedown_side.html",
        context=build_context,
    )
    return serve_action(request, subject, action)


@declare_page_access(verb=policies.WORKER, post=True)
def edit_directory_texts(request: Request) -> HttpResponse:
    """Hide or restore words in facilities, catalogue items and the other public rows that have no number."""
    viewer = request.viewer
    places = policies.list_directory_places(viewer)
    if not places:
        raise Http404

    if request.method == "POST" and get_requested_action(request) == "restore":
        _restore(request)
        return redirect(request.path)

    def hide(form: DirectoryTakedownForm) -> str:
        cleaned_data = form.cleaned_data
        actions.take_down_from_directories(
            place=cleaned_data["place"],
            ground=cleaned_data["ground"],
            words=cleaned_data["words"],
            by=viewer,
            now=timezone.now(),
            key=cleaned_data["key"],
        )
        return request.path

    # One form serves all the places, so it offers the grounds of the place where the viewer has the fewest.
    grounds = min((policies.list_allowed_grounds(viewer, place.path) for place in places), key=len)
    action = Action(
        _("隐去公开内容"),
        hide,
        form=partial(DirectoryTakedownForm, places=places, grounds=grounds),
        note=_("将在设施、办事指南、上门服务、借阅目录、邻里技能和联系人中隐去所填文字。如操作有误，可以恢复。"),
        button=_("隐去"),
        success=_("已隐去。已发到群里或已打印的内容，请另行撤回。"),
    )

    def build_context() -> dict[str, Any]:
        # These rows have no thread, so their take-downs are filed under the thread on which each place logs its
        # take-downs. Those threads are of kind `KIND`.
        log_threads = list(Thread.objects.filter(kind=KIND))
        return {"takedown_rows": _list_takedown_rows(log_threads, viewer)}

    subject = ActionSubject(
        title=_("便民信息"),
        url=reverse("desk"),
        facts="portal/takedown_side.html",
        context=build_context,
    )
    return serve_action(request, subject, action)
