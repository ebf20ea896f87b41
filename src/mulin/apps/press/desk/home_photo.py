"""The staff page for the photo on a home page."""

from __future__ import annotations

from django import forms
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.branding import PUBLISH_PERMISSION
from mulin.apps.press.actions.home_photo import remove_home_photo, set_home_photo
from mulin.apps.press.queries.branding import find_community_by_code, find_home_photo
from mulin.core.forms.public_text import PublicTextField
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record


class HomePhotoForm(forms.Form):
    """The upload form for a home page photo, which must show nobody: no consent could be withdrawn later."""

    file = forms.FileField(
        label=gettext_lazy("照片"),
        help_text=gettext_lazy("建议使用横版照片，支持 JPG、PNG 或 WebP。"),
        widget=forms.FileInput(attrs={"accept": "image/*"}),
    )
    caption = PublicTextField(
        label=gettext_lazy("照片描述"), help_text=gettext_lazy("供读屏软件为视障人士朗读。"), max_length=200
    )
    nobody = forms.BooleanField(
        label=gettext_lazy("照片中没有可辨认的人员，且社区有权使用"),
        error_messages={"required": gettext_lazy("首页对所有人公开，请使用没有可辨认人员且有权使用的照片。")},
    )


@declare_page_access(verb=PUBLISH_PERMISSION, post=True)
def edit_home_photo(request: Request, code: str) -> HttpResponse:
    """Show, replace or remove the photo of a community or of the sub-district."""
    by = request.viewer
    subdistrict = find_subdistrict()
    place = find_community_by_code(code)
    if not place and subdistrict and subdistrict.code == code:
        place = subdistrict
    if place is None or not by.can(PUBLISH_PERMISSION, place.path):
        raise Http404

    photo = find_home_photo(place.path)

    def build_context() -> dict[str, object]:
        home_url = reverse("home") if place == subdistrict else reverse("community", args=[code])
        return {"photo": photo, "home": home_url}

    def save_uploaded_photo(form: HomePhotoForm) -> None:
        cleaned = form.cleaned_data
        set_home_photo(place=place, data=cleaned["file"].read(), caption=cleaned["caption"], by=by, now=timezone.now())

    record = Record(
        title=_("%(name)s的首页照片") % {"name": place.title},
        url=request.path,
        parent=Link(_("社区标识"), reverse("press:faces")),
        template="press/home_photo.html",
        context=build_context,
    )
    actions = {
        "upload": Action(
            _("更换照片") if photo else _("上传照片"),
            save_uploaded_photo,
            HomePhotoForm,
            note=_("保存后立即公开，原照片将被删除。"),
            icon="upload",
        ),
        "remove": Action(
            _("删除照片"),
            lambda _form: remove_home_photo(place=place, by=by, now=timezone.now()),
            offered=photo is not None,
            note=_("照片将被删除，首页改用插画。"),
            success=_("照片已删除。"),
            icon="trash-2",
        ),
    }
    return serve_record(request, record, actions, next_step="upload")
