"""The staff page of one article: its preview, its history, and the steps from draft to publication."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from operator import attrgetter
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext, pgettext_lazy

from mulin.apps.press.actions import article_review, praise
from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.desk.article_list import build_article_list_link, build_article_state_cell
from mulin.apps.press.desk.editor import edit_article_draft, get_staff_article_or_404
from mulin.apps.press.forms.articles import PraiseConsentForm, PublishForm, ReviewNoteForm, WithdrawalReasonForm
from mulin.apps.press.models import Article, Review, Revision, State
from mulin.apps.press.queries import article_display, drafts
from mulin.apps.press.queries.reviewers import choose_review_permission
from mulin.apps.press.rules import article_states
from mulin.core.gate import Viewer
from mulin.core.refusals import find_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_action, serve_record
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.register_history import build_register_timeline

LAYOUT = "press/layout.html"
# Revisions and reviews are not listed here: their own tables say what was changed and why.
STEPS = {
    "article_sent": (pgettext_lazy("history", "提交审核"), "send"),
    "article_photo": (pgettext_lazy("history", "上传照片"), "camera"),
    "article_published": (pgettext_lazy("history", "发布"), "megaphone"),
    "article_hung": (pgettext_lazy("history", "紧急发布"), "megaphone"),
    "article_withdrawn": (pgettext_lazy("history", "撤稿"), "eye-off"),
    "article_dropped": (pgettext_lazy("history", "作废稿件"), "trash-2"),
}


def _build_revision_item(article: Article, revision: Revision, actor_name: str) -> TimelineItem:
    title = _("更正") if revision.correction else _("保存第 %(n)s 稿") % {"n": revision.number}
    changes_url = reverse("press:changes", args=[article.thread.number, revision.number])
    return TimelineItem(revision.at, title, actor_name, text=revision.correction, href=changes_url, icon="pencil-line")


def _build_review_item(review: Review, actor_name: str) -> TimelineItem:
    if review.verdict == Review.Verdict.RETURNED:
        title = pgettext("history", "退回修改")
        return TimelineItem(review.at, title, actor_name, quote=review.note, icon="undo-2", tone="gold")
    return TimelineItem(review.at, pgettext("history", "审核通过"), actor_name, text=review.note)


def _build_article_timeline(article: Article, viewer: Viewer) -> list[TimelineItem]:
    """Merge an article's revisions, reviews and register entries into one history, newest first."""
    history = drafts.get_article_history(article, viewer)
    register_items = build_register_timeline(
        article.thread, STEPS, keep=lambda line: line.verb in STEPS, describe=lambda line: line.payload.get("why", "")
    )

    # Each source comes newest first. Items of the same moment keep this order: register entry, review, revision.
    items = [
        *register_items,
        *(_build_review_item(review, actor_name) for review, actor_name in history["reviews"]),
        *(_build_revision_item(article, revision, actor_name) for revision, actor_name in history["revisions"]),
    ]
    return sorted(items, key=attrgetter("at"), reverse=True)


def build_article_staff_page(request: Request, article: Article) -> Record:
    """Build the staff record page of an article, which its action pages also use."""
    return Record(
        title=article.title,
        number=article.thread.number,
        url=reverse("press:write", args=[article.thread.number]),
        parent=build_article_list_link(),
        layout=LAYOUT,
        template="press/write.html",
        group_post=article.thread.number if article.state == State.PUBLISHED else "",
        facts="press/article_facts.html",
        context=lambda: {
            "article": article,
            "state": build_article_state_cell(article),
            "parts": article_display.build_article_display_blocks(article),
            "photos": article.photos.select_related("file"),
            "history": partial(_build_article_timeline, article, request.viewer),
            **drafts.get_praise_consent_context(article, timezone.localdate()),
        },
    )


def _build_praise_actions(article: Article, action_kwargs: dict[str, Any]) -> dict[str, Action]:
    """Build the actions that record whether the resident named in a praise article consents to its publication."""
    consent_context = drafts.get_praise_consent_context(article, timezone.localdate())
    # The context is empty for other kinds of article, and for one that has been withdrawn or discarded.
    is_active_praise = bool(consent_context)
    return {
        "agree": Action(
            _("登记本人同意"),
            lambda form: praise.record_praise_consent(**form.cleaned_data, **action_kwargs),
            partial(PraiseConsentForm, guardians=consent_context.get("guardians", ())),
            guard=partial(praise.require_praise_draft, article),
            offered=is_active_praise and not consent_context["praise"].agreed_at,
            note=_("将记入该居民的授权同意记录，本人可随时撤回。"),
            icon="check",
            intro="press/praised.html",
        ),
        "decline": Action(
            _("登记本人不同意"),
            lambda _form: praise.decline_praise_article(**action_kwargs),
            offered=is_active_praise,
            icon="circle-x",
            note=_("文章将不再刊登，姓名将从稿件和报纸中删除，不能恢复。"),
        ),
    }


def _build_article_actions(request: Request, article: Article) -> dict[str, Action]:
    """Build the actions of an article's staff page, by name."""
    viewer = request.viewer
    state = article.state
    action_kwargs: dict[str, Any] = {"uuid": article.uuid, "by": viewer, "now": timezone.now()}
    may_publish = viewer.can(choose_review_permission(article, viewer), article.place_path)

    def build_guard(verb: str) -> Callable[[], str]:
        return partial(article_states.compute_next_article_state, state, verb)

    def require_reviewable() -> None:
        article_states.compute_next_article_state(state, "article_approved")
        article_review.require_impartial_reviewer(article, viewer)

    def approve_and_report(form: PublishForm) -> None:
        approved = article_review.approve_article(**form.cleaned_data, **action_kwargs)
        message = _("已发布。") if approved.state == State.PUBLISHED else _("审核通过，将按设定时间自动发布。")
        messages.success(request, message)

    actions = _build_praise_actions(article, action_kwargs) | {
        "send": Action(
            _("提交审核"),
            lambda _form: article_review.submit_article_for_review(**action_kwargs),
            guard=build_guard("article_sent"),
            icon="send",
            success=_("已提交，等待其他同事审核。"),
            note=_("由最后修改人以外的同事审核后发布。"),
            intro="press/preview.html",
        ),
        "back": Action(
            _("退回修改"),
            lambda form: article_review.return_article_to_writer(**form.cleaned_data, **action_kwargs),
            ReviewNoteForm,
            guard=build_guard("article_returned"),
            icon="undo-2",
            note=_("稿件将退回为草稿，并列入拟稿人的待办。修改意见不公开。"),
        ),
        "hang": Action(
            _("紧急发布"),
            lambda _form: article_review.publish_urgent_notice(**action_kwargs),
            guard=partial(article_review.require_urgent_notice, article),
            offered=not may_publish or bool(find_refusal(require_reviewable)),
            icon="megaphone",
            success=_("已发布。"),
            note=_("停水、停电等紧急事项可先发布，当天须由同事补审。"),
            intro="press/preview.html",
        ),
        "drop": Action(
            _("作废稿件"),
            lambda _form: article_review.discard_article(**action_kwargs),
            guard=build_guard("article_dropped"),
            icon="trash-2",
            note=_("作废后不能再修改或发布。"),
        ),
    }

    if may_publish:
        actions["publish"] = Action(
            _("审核发布"),
            approve_and_report,
            PublishForm,
            guard=require_reviewable,
            success="",
            icon="check",
            intro="press/preview.html",
            note=_("发布后所有人可见，并记入公开台账。此后修改须填写更正说明。"),
        )
        actions["confirm"] = Action(
            _("补审通过"),
            lambda _form: article_review.confirm_published_article(**action_kwargs),
            icon="check",
            intro="press/preview.html",
            guard=partial(article_review.require_article_confirmable, article, viewer),
            note=_("内容已公开。如发现错误，请更正或撤稿。"),
        )

    if viewer.can(PUBLISH, article.place_path):
        actions["withdraw"] = Action(
            _("撤稿"),
            lambda form: article_review.withdraw_article(**form.cleaned_data, **action_kwargs),
            WithdrawalReasonForm,
            guard=build_guard("article_withdrawn"),
            icon="eye-off",
            note=_("公开页面仅保留编号和撤稿原因，不能恢复。"),
        )

    return actions


def _choose_next_action(actions: dict[str, Action]) -> str:
    """Return the name of the first offered action on the way to publication, or ""."""
    for name in ("agree", "send", "publish", "confirm"):
        if name in actions and actions[name].is_offered:
            return name
    return ""


@declare_page_access(verb=WRITE, post=True)
def show_article_record(request: Request, number: str) -> HttpResponse:
    """Show an article's staff page; a submitted form that names no action goes to the editor."""
    article = get_staff_article_or_404(request, number)
    action_name = get_requested_action(request, "edit")
    is_draft = article.state == State.DRAFT
    may_publish = request.viewer.can(PUBLISH, article.place_path)
    if action_name == "edit":
        if is_draft or request.method == "POST":
            return edit_article_draft(request, article)
        return redirect(request.path)

    actions = _build_article_actions(request, article)
    edit_link = Link(_("编辑稿件"), f"{request.path}?do=edit", "pencil-line")
    links = [edit_link] if is_draft else []
    if is_draft or (may_publish and article.state in {State.REVIEW, State.PUBLISHED}):
        links.append(Link(_("上传照片"), reverse("press:photo", args=[number]), "camera"))
    if article.state == State.PUBLISHED:
        if may_publish:
            links.append(Link(_("更正"), reverse("press:correct", args=[number]), "pencil-line"))
        links.append(Link(_("预览公开页面"), reverse("press:article", args=[number]), "eye"))

    was_returned = (
        is_draft and article.reviews.filter(revision=article.version, verdict=Review.Verdict.RETURNED).exists()
    )
    next_step = edit_link if was_returned else _choose_next_action(actions)
    return serve_record(request, build_article_staff_page(request, article), actions, next_step=next_step, links=links)


@declare_page_access(verb=WRITE, post=True)
def serve_article_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve one action of an article's staff page at its own URL."""
    article = get_staff_article_or_404(request, number)
    if (action := _build_article_actions(request, article).get(what)) is None:
        raise Http404
    return serve_action(request, build_article_staff_page(request, article), action)


@declare_page_access(verb=WRITE)
def show_article_changes(request: Request, number: str, version: int) -> HttpResponse:
    """Show how one version of an article differs from the previous one."""
    article = get_staff_article_or_404(request, number)
    lines = drafts.diff_article_version(article, version)
    if lines is None:
        raise Http404

    return render(
        request,
        "press/changes.html",
        {"article": article, "version": version, "lines": lines, "state": build_article_state_cell(article)},
    )
