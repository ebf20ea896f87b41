"""Forms for writing, reviewing, correcting and withdrawing an article."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.actions.articles import MAX_ARTICLE_LENGTH, ArticleContent
from mulin.apps.press.models import Article, Kind, Photo
from mulin.apps.press.rules.article_markup import MarkupVocabulary, format_article_markup, parse_article_markup
from mulin.apps.press.rules.blocks import Block, Picture
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, MomentField, TokenField, refusal_as_validation_error
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField
from mulin.core.people.models import Person
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place

# A praise article can only be started from a resident's voice.
SELECTABLE_KINDS = [(code, label) for code, label in Kind.choices if code != Kind.PRAISE]


class ArticleForm(forms.Form):
    """The form for an article's text; `based_on` is the version that was edited.

    `names` holds the figures and places that the markup may refer to. Cleaning leaves the parsed text in `blocks`.
    """

    kind = forms.ChoiceField(label=_("类别"), choices=SELECTABLE_KINDS, widget=forms.RadioSelect, initial=Kind.STORY)
    title = PublicTextField(label=_("标题"), max_length=120)
    deck = PublicTextField(label=_("副题"), max_length=120, required=False, help_text=_("显示在标题下方"))
    text = PublicTextField(
        label=_("正文"),
        max_length=MAX_ARTICLE_LENGTH + 3000,
        widget=forms.Textarea(attrs={"rows": 18, "data-marks": "marks"}),
        help_text=_("每段一行。小标题、照片和数据的写法见“格式说明”"),
    )
    byline = forms.CharField(label=_("署名"), max_length=60, required=False)
    section = forms.CharField(label=_("栏目"), max_length=12, required=False, help_text=_("如“邻里”“办事”“学堂”"))
    until = DayField(label=_("有效期至"), required=False, help_text=_("到期后不再显示在列表中。发布公告时建议填写"))
    title_en = PublicTextField(label=_("英文标题"), max_length=200, required=False)
    based_on = forms.IntegerField(widget=forms.HiddenInput, required=False, min_value=0, max_value=10**6)

    def __init__(self, *args: Any, names: MarkupVocabulary, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.initial.get("kind") == Kind.PRAISE:
            self.fields["kind"] = forms.CharField(widget=forms.HiddenInput, max_length=200, disabled=True)
        self.names = names
        self.blocks: tuple[Block, ...] = ()

    def clean_text(self) -> str:
        """Parse the text's markup into blocks."""
        text: str = self.cleaned_data["text"]
        with refusal_as_validation_error():
            self.blocks = parse_article_markup(text, self.names)
        return text

    def to_article_content(self) -> ArticleContent:
        """Return the cleaned data as an `ArticleContent`."""
        field_names = ("title", "kind", "section", "title_en", "deck", "byline", "until")
        return ArticleContent(blocks=self.blocks, **{name: self.cleaned_data[name] for name in field_names})

    @staticmethod
    def build_initial_data(article: Article, names: MarkupVocabulary) -> dict[str, Any]:
        """Return the form's initial data for an existing article."""
        copied_values = {
            name: getattr(article, name) for name in ("kind", "title", "title_en", "deck", "byline", "section")
        }
        # `expire_at` is the end of the last day, so a minute earlier still lies within that day.
        last_day = to_local_date(article.expire_at - timedelta(minutes=1)) if article.expire_at else None
        return {
            **copied_values,
            "text": format_article_markup(article.parts, names),
            "until": last_day,
            "based_on": article.version,
        }


class NewArticleForm(PlaceChoicesMixin, ArticleForm):
    """The form for a new article, with the place it is published for."""

    place = forms.ModelChoiceField(
        label=_("发布范围"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    key = TokenField()
    field_order = ("place",)


class ArticleCorrectionForm(ArticleForm):
    """The form for correcting a published article, with a public note of the mistake."""

    correction = PublicTextField(
        label=_("更正说明"), max_length=300, help_text=_("对读者公开。如：路灯损坏时间应为三个月，原文误作两个月")
    )
    field_order = ("correction",)

    @staticmethod
    def build_initial_data(article: Article, names: MarkupVocabulary) -> dict[str, Any]:
        """Return an article's initial form data, without the lines of photos removed since."""
        photo_numbers = set(article.photos.values_list("number", flat=True))
        remaining_blocks = [
            block for block in article.parts if not isinstance(block, Picture) or block.photo in photo_numbers
        ]
        return {
            **ArticleForm.build_initial_data(article, names),
            "text": format_article_markup(remaining_blocks, names),
        }


class PraiseForm(forms.Form):
    """The form for a praise article: who was praised, and for what."""

    who = PersonField(label=_("被表扬人"), help_text=_("姓名、门牌或卡号"))
    section = forms.ChoiceField(
        label=_("栏目"),
        choices=[("善举", _("善举：一件好事")), ("善言", _("善言：一句好话")), ("善人", _("善人：多年如一日"))],
        initial="善举",
        widget=forms.RadioSelect,
    )
    title = PublicTextField(label=_("标题"), max_length=120)
    text = PublicTextField(
        label=_("正文"),
        max_length=MAX_ARTICLE_LENGTH,
        widget=forms.Textarea(attrs={"rows": 8}),
        help_text=_("请自行撰写。反映人的原话和姓名不公开，请勿照抄。"),
    )
    key = TokenField()


class PraiseConsentForm(forms.Form):
    """The form that records whether the praised person or a guardian consented."""

    given_by = forms.ModelChoiceField(Person.objects.all(), label=_("同意人"), to_field_name="uuid", required=False)
    on = ActDayField(label=_("同意日期"))

    def __init__(self, *args: Any, guardians: Sequence[Person] = ()) -> None:
        super().__init__(*args)
        # Only the choices shown are narrowed; the action explains why anybody else may not consent.
        guardian_choices = [
            (guardian.uuid, _("%(name)s代为同意刊登") % {"name": guardian.name}) for guardian in guardians
        ]
        if guardian_choices:
            self.fields["given_by"].widget = forms.RadioSelect(choices=[("", _("本人同意刊登")), *guardian_choices])
        else:
            self.fields["given_by"].widget = forms.HiddenInput()


class ReviewNoteForm(forms.Form):
    """The form for a reviewer's note on what the writer should change."""

    note = forms.CharField(label=_("修改意见"), max_length=500, widget=forms.Textarea(attrs={"rows": 3}))


class WithdrawalReasonForm(forms.Form):
    """The form for the public reason an article is withdrawn."""

    why = PublicTextField(label=_("撤稿原因"), max_length=300, help_text=_("对读者公开"))


class PublishForm(forms.Form):
    """The form for an article's publication time; empty means now."""

    on = MomentField(label=_("发布时间"), required=False, help_text=_("留空则立即发布"))


FOCUS_PICKER_WIDTHS = (216, 432)  # the width of the clickable photo on a phone and on a desktop
# The keys are "x-y", in percent from the left and from the top.
FOCUS_CHOICES = {
    "": _("保持不变"),
    "50-40": _("居中"),
    "50-15": _("上部"),
    "50-85": _("下部"),
    "15-40": _("左侧"),
    "85-40": _("右侧"),
    "15-15": _("左上"),
    "85-15": _("右上"),
    "15-85": _("左下"),
    "85-85": _("右下"),
}


class PhotoDescriptionForm(forms.Form):
    """The form for a photo's alternative text and photographer."""

    alt = PublicTextField(
        label=_("照片说明"), max_length=300, help_text=_("供读屏软件朗读，如：3幢楼道里亮着一盏新换的灯")
    )
    credit = forms.CharField(label=_("摄影"), max_length=40)


class PhotoForm(PhotoDescriptionForm):
    """The upload form for a photo, with its description and the people shown on it."""

    file = forms.FileField(label=_("照片"), help_text=_("JPG、PNG 或 WebP"), widget=forms.FileInput)
    people = forms.ChoiceField(
        label=_("照片中的人员"), choices=Photo.People.choices, widget=forms.RadioSelect, initial=Photo.People.NOBODY
    )
    shown = forms.CharField(
        label=_("可辨认的居民"),
        max_length=300,
        required=False,
        help_text=_(
            "填写姓名和门牌，用顿号分隔，如：王桂芳 3-201、李志强。姓名将显示在照片下方。"
            "只要有一人撤回同意，照片和姓名就会撤下"
        ),
    )
    field_order = ("file",)


class PhotoCropForm(PhotoDescriptionForm):
    """The form for an existing photo's description and crop focus, clicked on the photo or chosen."""

    spot = forms.ChoiceField(label=_("裁剪时保留的位置"), choices=list(FOCUS_CHOICES.items()), required=False)

    def get_crop_focus(self, photo: Photo) -> tuple[int, int]:
        """Return the crop focus in percent from the left and from the top.

        Activating the photo by keyboard sends 0, 0, which counts as no click.
        """
        photo_width = photo.file.width or 1
        photo_height = photo.file.height or 1
        for picker_width in FOCUS_PICKER_WIDTHS:
            # A click on `<input type="image" name="at216">` sends pixels as at216.x and at216.y; five digits are read.
            x = self.data.get(f"at{picker_width}.x", "")[:5]
            y = self.data.get(f"at{picker_width}.y", "")[:5]
            is_click = x.isdecimal() and y.isdecimal() and (int(x), int(y)) != (0, 0)
            if is_click:
                x_percent = 100 * int(x) // picker_width
                # The picker's height is picker_width * photo_height / photo_width.
                y_percent = 100 * int(y) * photo_width // (picker_width * photo_height)
                return min(x_percent, 100), min(y_percent, 100)

        spot = self.cleaned_data["spot"]
        if not spot:
            return photo.focus_x, photo.focus_y

        from_left, from_top = spot.split("-")
        return int(from_left), int(from_top)
