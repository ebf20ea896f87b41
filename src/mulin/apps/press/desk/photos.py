"""Staff pages for an article's photos."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import photos
from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.desk.articles import build_article_staff_page
from mulin.apps.press.desk.editor import get_staff_article_or_404
from mulin.apps.press.forms.articles import PhotoCropForm, PhotoForm
from mulin.apps.press.models import Article, Photo, State
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import (
    resolve_resident_list,
)
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


def _require_photos_open_to(viewer: Viewer, article: Article) -> None:
    if article.state == State.PUBLISHED:
        require(gate.has_permission(viewer, PUBLISH, article), _("文章已发布，照片须由有发布权限的同事添加或修改。"))


@declare_page_access(verb=WRITE, post=True)
def upload_article_photo(request: Request, number: str) -> HttpResponse:
    """Show the upload form for an article's photo and attach the photo."""
    article = get_staff_article_or_404(request, number)
    viewer = request.viewer

    def save_uploaded_photo(form: PhotoForm) -> str:
        cleaned = form.cleaned_data
        details = PhotoDetails(
            alt=cleaned["alt"],
            credit=cleaned["credit"],
            people=cleaned["people"],
            shown=resolve_resident_list(form, "shown", viewer),
        )
        photo = photos.add_article_photo(
            uuid=article.uuid, data=cleaned["file"].read(), taken=details, by=viewer, now=timezone.now()
        )
        messages.success(request, _("已上传。在正文中单独一行输入【照片%(n)s】即可插入。") % {"n": photo.number})
        return reverse("press:cut", args=[number, photo.number])

    action = Action(
        _("上传照片"),
        save_uploaded_photo,
        PhotoForm,
        guard=partial(_require_photos_open_to, viewer, article),
        note=_("照片将随文章公开。可辨认的人员均须事先同意。"),
        success="",
    )
    return serve_action(request, build_article_staff_page(request, article), action)


def _get_photo_or_404(article: Article, photo_number: int) -> Photo:
    photo = article.photos.select_related("article", "file__thread").filter(number=photo_number).first()
    if photo is None:
        raise Http404
    return photo


@declare_page_access(verb=WRITE, post=True)
def edit_article_photo(request: Request, number: str, photo: int) -> HttpResponse:
    """Edit a photo's description and crop focus; a click on the photo sets the focus."""
    article = get_staff_article_or_404(request, number)
    article_photo = _get_photo_or_404(article, photo)

    def save_photo_details(form: PhotoCropForm) -> str:
        cleaned = form.cleaned_data
        photos.update_photo_details(
            photo=article_photo,
            alt=cleaned["alt"],
            credit=cleaned["credit"],
            focus=form.get_crop_focus(article_photo),
            by=request.viewer,
            now=timezone.now(),
        )
        return request.path

    action = Action(
        _("编辑照片"),
        save_photo_details,
        partial(PhotoCropForm, initial={"alt": article_photo.alt, "credit": article_photo.credit}),
        guard=partial(_require_photos_open_to, request.viewer, article),
        button=_("保存"),
        intro="press/cut.html",
        note=_("在正文中单独一行输入【照片%(n)s】即可插入。") % {"n": article_photo.number},
        edits=True,
    )
    subject = replace(
        build_article_staff_page(request, article), facts="press/cuts.html", context=lambda: {"photo": article_photo}
    )
    return serve_action(request, subject, action)


@declare_page_access(verb=WRITE, post=True)
def confirm_photo_removal(request: Request, number: str, photo: int) -> HttpResponse:
    """Ask for confirmation, then remove a photo from an article, even a published one."""
    article = get_staff_article_or_404(request, number)
    article_photo = _get_photo_or_404(article, photo)
    action = Action(
        _("删除照片"),
        lambda _form: photos.remove_article_photo(photo=article_photo, by=request.viewer, now=timezone.now()),
        success=_("已删除。"),
        note=_("照片及其文件将被删除，无法恢复。"),
    )
    subject = replace(
        build_article_staff_page(request, article), facts="press/cuts.html", context=lambda: {"photo": article_photo}
    )
    return serve_action(request, subject, action)
