"""The article editor, for new articles, drafts and corrections; the browser keeps unsaved text."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import article_review, articles
from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.desk.article_list import build_article_list_link
from mulin.apps.press.forms.articles import SELECTABLE_KINDS, ArticleCorrectionForm, ArticleForm, NewArticleForm
from mulin.apps.press.models import Article, Review, State
from mulin.apps.press.queries import article_display, drafts
from mulin.apps.press.rules.article_markup import MarkupVocabulary, format_article_markup
from mulin.core import gate
from mulin.core.forms.concurrent_edits import TextConflictError, bind_edit_form, get_form_snapshot
from mulin.core.places.queries import list_permitted_places
from mulin.core.refusals import CaughtRefusal, Changed
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message, update_form_version
from mulin.core.workbench import Link


def get_staff_article_or_404(request: Request, number: str) -> Article:
    """Return the article with a number, raising 404 unless the viewer writes for its place."""
    visible_articles = Article.objects.select_related("thread", "place")
    return gate.get_visible_or_404(visible_articles, request.viewer, "desk", thread__number=number)


def _build_edit_form(
    request: Request, form_class: type[ArticleForm], article: Article, vocabulary: MarkupVocabulary
) -> ArticleForm:
    build_form = partial(form_class, names=vocabulary, initial=form_class.build_initial_data(article, vocabulary))
    return bind_edit_form(build_form, request)


def _prepare_to_save_again(
    form: ArticleForm, article: Article, vocabulary: MarkupVocabulary, caught: CaughtRefusal
) -> None:
    """Base a refused form on the current version; if that is newer than the form's, show how the texts differ."""
    article.refresh_from_db()
    update_form_version(form, article.version)

    if isinstance(caught.refusal, Changed):
        saved_text = format_article_markup(article.parts, vocabulary)
        form.add_error("text", TextConflictError(saved_text, form.data["text"]))


def _render_editor(
    request: Request, article: Article | None, vocabulary: MarkupVocabulary, *, draft: str, **context: Any
) -> HttpResponse:
    """Render the editor; `draft` is the name under which the browser keeps unsaved text.

    After saving, a view clears that text with a message tagged "draft-" and this name.
    """
    context |= {
        "examples": drafts.list_markup_examples(vocabulary, timezone.localdate()),
        "parent": build_article_list_link(),
        "editor": {"draft": draft},
    }
    if article is not None:
        context |= {
            "snapshot": get_form_snapshot(context["form"]),
            "article": article,
            "parts": article_display.build_article_display_blocks(article),
            "photos": article.photos.all(),
        }
        context["parent"] = Link(article.title, reverse("press:write", args=[article.thread.number]))

    return render(request, "press/editor.html", context, status=get_form_status_code(request))


def _publish_new_notice(request: Request, article: Article) -> bool:
    """Publish a notice that was just saved; after a refusal it stays saved, and its page says why."""
    if article.state == State.PUBLISHED:  # the button was pressed twice
        return True

    with refusal_as_message(request):
        article_review.submit_article_for_review(uuid=article.uuid, by=request.viewer, now=timezone.now())
        article_review.publish_urgent_notice(uuid=article.uuid, by=request.viewer, now=timezone.now())
        return True
    return False


@declare_page_access(verb=WRITE, post=True)
def start_article(request: Request) -> HttpResponse:
    """Show the editor for a new article and save it as a draft."""
    viewer = request.viewer
    places = list_permitted_places(viewer, WRITE)
    requested_kind = request.GET.get("kind")
    initial = {"kind": requested_kind} if requested_kind in dict(SELECTABLE_KINDS) else {}
    initial["title"] = request.GET.get("title", "")
    place_path = request.POST.get("place", "")
    if not place_path:  # the first place is the one that the form preselects
        place_path = next(iter(places.values_list("path", flat=True)), "")
    vocabulary = article_display.build_markup_vocabulary(place_path)

    form = NewArticleForm(request.POST or None, places=places, names=vocabulary, initial=initial)
    if request.method == "POST" and form.is_valid():
        cleaned = form.cleaned_data
        with refusal_as_form_error(form):
            article = articles.create_article(
                said=form.to_article_content(),
                place=cleaned["place"],
                by=viewer,
                now=timezone.now(),
                key=cleaned["key"],
            )
            is_published = "urgent" in request.POST and _publish_new_notice(request, article)
            message = _("已发布。") if is_published else _("草稿已保存。")
            messages.success(request, message, extra_tags="draft-article-new")
            return redirect("press:write", number=article.thread.number)

    title = _("写公告") if initial.get("kind") == "notice" else _("写文章")
    return _render_editor(request, None, vocabulary, form=form, title=title, draft="article-new")


def edit_article_draft(request: Request, article: Article) -> HttpResponse:
    """Show or save a draft article in the editor; the `send` button also submits it for review."""
    number = article.thread.number
    vocabulary = article_display.build_markup_vocabulary(article.place_path)
    form = _build_edit_form(request, ArticleForm, article, vocabulary)
    if form.is_valid():
        by = request.viewer
        now = timezone.now()
        based_on = form.cleaned_data["based_on"] or 0
        with refusal_as_form_error(form) as caught:
            articles.update_article_draft(
                uuid=article.uuid, said=form.to_article_content(), based_on=based_on, by=by, now=now
            )
            if "send" in request.POST:
                article_review.submit_article_for_review(uuid=article.uuid, by=by, now=now)
                message = _("已提交，等待其他同事审核。")
            else:
                message = _("草稿已保存。")
            messages.success(request, message, extra_tags=f"draft-article-{number}")
            return redirect("press:write", number=number)

        # Reached only if the action refused.
        _prepare_to_save_again(form, article, vocabulary, caught)

    review = article.reviews.order_by("-pk").first()
    return_note = ""
    if review and review.verdict == Review.Verdict.RETURNED:
        return_note = review.note

    return _render_editor(
        request, article, vocabulary, form=form, returned=return_note, title=_("编辑稿件"), draft=f"article-{number}"
    )


@declare_page_access(verb=PUBLISH, post=True)
def edit_published_article(request: Request, number: str) -> HttpResponse:
    """Show or save the correction of a published article, with a note of what was wrong."""
    article = get_staff_article_or_404(request, number)
    if article.state != State.PUBLISHED:
        raise Http404

    vocabulary = article_display.build_markup_vocabulary(article.place_path)
    form = _build_edit_form(request, ArticleCorrectionForm, article, vocabulary)
    if request.method == "POST" and form.is_valid():
        cleaned = form.cleaned_data
        with refusal_as_form_error(form) as caught:
            articles.correct_article(
                uuid=article.uuid,
                said=form.to_article_content(),
                correction=cleaned["correction"],
                based_on=cleaned["based_on"] or 0,
                by=request.viewer,
                now=timezone.now(),
            )
            messages.success(request, _("已更正，更正说明显示在文章下方。"), extra_tags=f"draft-correct-{number}")
            return redirect("press:write", number=number)

        # Reached only if the action refused.
        _prepare_to_save_again(form, article, vocabulary, caught)

    return _render_editor(
        request, article, vocabulary, form=form, title=_("更正"), draft=f"correct-{number}", corrects=True
    )
