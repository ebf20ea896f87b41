"""The staff page of one article: its preview, its history, and the steps from draft to publication."""

from __future__ import annotations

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
from mulin.apps.press.models import Article, Kind, Review, State
from mulin.apps.press.queries import article_display, drafts
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_action, serve_record
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.register_history import build_register_timeline

LAYOUT = "press/layout.html"
# Drafts and reviews are told from their own rows, which hold what was changed and why.
STEPS = {
    "article_sent": (pgettext_lazy("history", "提交审核"), "send"),
    "article_photo": (pgettext_lazy("history", "上传照片"), "camera"),
    "article_published": (pgettext_lazy("history", "发布"), "megaphone"),
    "article_hung": (pgettext_lazy("history", "紧急发布"), "megaphone"),
    "article_withdrawn": (pgettext_lazy("history", "撤稿"), "eye-off"),
    "article_dropped": (pgettext_lazy("history", "作废稿件"), "trash-2"),
}


def _build_article_timeline(row: Article, viewer: Viewer) -> list[TimelineItem]:
    past = drafts.get_article_history(row, viewer)
    items = []
    for one, who in reversed(past["revisions"]):
        title = _("更正") if one.correction else _("保存第 %(n)s 稿") % {"n": one.number}
        items.append(
            TimelineItem(
                one.at,
                title,
                who,
                one.correction,
                href=reverse("press:changes", args=[row.thread.number, one.number]),
                icon="pencil-line",
            )
        )
    for review, who in reversed(past["reviews"]):
        if review.verdict == Review.Verdict.RETURNED:
            items.append(
                TimelineItem(
                    review.at, pgettext("history", "退回修改"), who, quote=review.note, icon="undo-2", tone="gold"
                )
            )
        else:
            items.append(TimelineItem(review.at, pgettext("history", "审核通过"), who, review.note))
    items += build_register_timeline(
        row.thread, STEPS, keep=lambda line: line.verb in STEPS, describe=lambda line: line.payload.get("why", "")
    )[::-1]
    return sorted(items, key=attrgetter("at"))[::-1]


def build_article_staff_page(request: Request, row: Article) -> Record:
    """Build the staff record page of an article, which its action pages also use."""
    return Record(
        title=row.title,
        number=row.thread.number,
        url=reverse("press:write", args=[row.thread.number]),
        parent=build_article_list_link(),
        layout=LAYOUT,
        template="press/write.html",
        group_post=row.thread.number if row.state == State.PUBLISHED else "",
        facts="press/article_facts.html",
        context=lambda: {
            "article": row,
            "state": build_article_state_cell(row),
            "parts": article_display.build_article_display_blocks(row),
            "photos": row.photos.select_related("file"),
            "history": partial(_build_article_timeline, row, request.viewer),
            **drafts.get_praise_consent_context(row, timezone.localdate()),
        },
    )


def _build_praise_actions(row: Article, how: dict[str, Any]) -> dict[str, Action]:
    praised = drafts.get_praise_consent_context(row, timezone.localdate())
    return {
        "agree": Action(
            _("登记本人同意"),
            lambda form: praise.record_praise_consent(**form.cleaned_data, **how),
            partial(PraiseConsentForm, guardians=praised.get("guardians", ())),
            offered=bool(praised) and not praised["praise"].agreed_at,
            note=_("将记入本人的授权记录，本人可随时撤回。"),
            icon="check",
            intro="press/praised.html",
        ),
        "decline": Action(
            _("登记本人不同意"),
            lambda _form: praise.decline_praise_article(**how),
            offered=bool(praised),
            icon="circle-x",
            note=_("文章将不再刊登，姓名将从稿件和报纸中删除，不能恢复。"),
        ),
    }


def _build_article_actions(request: Request, row: Article) -> dict[str, Action]:
    """Build the actions of an article's staff page, the most pressing first."""
    viewer = request.viewer
    state = row.state
    how: dict[str, Any] = {"uuid": row.uuid, "by": viewer, "now": timezone.now()}
    publishes = viewer.can(PUBLISH, row.place_path)
    reviews = publishes and state == State.REVIEW and viewer.ref not in article_review.list_article_authors(row)

    def approve_and_report(form: PublishForm) -> None:
        published = article_review.approve_article(**form.cleaned_data, **how).state == State.PUBLISHED
        messages.success(request, _("已发布。") if published else _("审核通过，将按设定时间自动发布。"))

    actions = _build_praise_actions(row, how) | {
        "send": Action(
            _("提交审核"),
            lambda _form: article_review.submit_article_for_review(**how),
            offered=state == State.DRAFT,
            icon="send",
            success=_("已提交，等待其他同事审核。"),
            note=_("由未参与撰写的同事审核后发布。"),
            intro="press/preview.html",
        ),
        "back": Action(
            _("退回修改"),
            lambda form: article_review.return_article_to_writer(**form.cleaned_data, **how),
            ReviewNoteForm,
            offered=state in {State.REVIEW, State.SCHEDULED},
            icon="undo-2",
            note=_("稿件将退回为草稿，并列入拟稿人的待办。修改意见不公开。"),
        ),
        "hang": Action(
            _("紧急发布"),
            lambda _form: article_review.publish_urgent_notice(**how),
            offered=state == State.REVIEW and row.kind == Kind.NOTICE and not reviews,
            icon="megaphone",
            success=_("已发布。"),
            note=_("停水、停电等紧急事项可先发布，当天须由同事补审。"),
            intro="press/preview.html",
        ),
        "drop": Action(
            _("作废稿件"),
            lambda _form: article_review.discard_article(**how),
            offered=state in {State.DRAFT, State.REVIEW},
            icon="trash-2",
            note=_("作废后不能再修改或发布。"),
        ),
    }
    if publishes:
        actions["publish"] = Action(
            _("审核发布"),
            approve_and_report,
            PublishForm,
            offered=reviews,
            success="",
            icon="check",
            intro="press/preview.html",
            note=_("发布后所有人可见，并记入公开台账。此后修改须填写更正说明。"),
        )
        actions["confirm"] = Action(
            _("补审通过"),
            lambda _form: article_review.confirm_published_article(**how),
            icon="check",
            intro="press/preview.html",
            offered=state == State.PUBLISHED
            and bool(row.unreviewed_at)
            and viewer.ref not in row.unreviewed_by.split(),
            note=_("内容已公开。如发现错误，请更正或撤稿。"),
        )
        actions["withdraw"] = Action(
            _("撤稿"),
            lambda form: article_review.withdraw_article(**form.cleaned_data, **how),
            WithdrawalReasonForm,
            offered=state == State.PUBLISHED,
            icon="eye-off",
            note=_("公开页面仅保留编号和撤稿原因，不能恢复。"),
        )
    return actions


@declare_page_access(verb=WRITE, post=True)
def show_article_record(request: Request, number: str) -> HttpResponse:
    """Show an article's staff page; a submitted form that names no action goes to the editor."""
    row = get_staff_article_or_404(request, number)
    name = get_requested_action(request, "edit")
    draft = row.state == State.DRAFT
    publishes = request.viewer.can(PUBLISH, row.place_path)
    if name == "edit":
        return edit_article_draft(request, row) if draft or request.method == "POST" else redirect(request.path)
    actions = _build_article_actions(request, row)
    edit = Link(_("编辑稿件"), f"{request.path}?do=edit", "pencil-line")
    links = [edit] if draft else []
    if draft or (publishes and row.state in {State.REVIEW, State.PUBLISHED}):
        links.append(Link(_("上传照片"), reverse("press:photo", args=[number]), "camera"))
    if row.state == State.PUBLISHED:
        links += [Link(_("更正"), reverse("press:correct", args=[number]), "pencil-line")] if publishes else []
        links.append(Link(_("预览公开页面"), reverse("press:article", args=[number]), "eye"))
    step = next((one for one in ("agree", "send", "publish", "confirm") if one in actions and actions[one].offered), "")
    returned = draft and row.reviews.filter(revision=row.version, verdict=Review.Verdict.RETURNED).exists()
    return serve_record(
        request, build_article_staff_page(request, row), actions, next_step=edit if returned else step, links=links
    )


@declare_page_access(verb=WRITE, post=True)
def serve_article_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve one action of an article's staff page at its own URL."""
    row = get_staff_article_or_404(request, number)
    if (action := _build_article_actions(request, row).get(what)) is None:
        raise Http404
    return serve_action(request, build_article_staff_page(request, row), action)


@declare_page_access(verb=WRITE)
def show_article_changes(request: Request, number: str, version: int) -> HttpResponse:
    """Show how one version of an article differs from the previous one."""
    row = get_staff_article_or_404(request, number)
    lines = drafts.diff_article_version(row, version)
    if lines is None:
        raise Http404
    return render(
        request,
        "press/changes.html",
        {"article": row, "version": version, "lines": lines, "state": build_article_state_cell(row)},
    )
