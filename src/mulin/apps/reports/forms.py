"""Forms of briefs and of the monthly report's comments."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.actions.brief import BriefText
from mulin.apps.reports.rules.brief import LONGEST_ANSWER, LONGEST_ASK
from mulin.apps.reports.rules.month import LONGEST_NOTE
from mulin.core.forms.fields import DayField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place


class BriefTextForm(TokenForm):
    """A form for a brief's title, addressee and request; figures are counted, never typed."""

    title = PublicTextField(label=_("标题"), max_length=80)
    asked = forms.CharField(label=_("主送单位"), max_length=80, help_text=_("如“区住建局”"))
    ask = PublicTextField(
        label=_("建议内容"),
        widget=forms.Textarea(attrs={"rows": 5}),
        max_length=LONGEST_ASK,
        help_text=_("公布后对外公开，请勿填写反映人信息。"),
    )
    version = forms.IntegerField(widget=forms.HiddenInput(), required=False)

    def build_brief_text(self) -> BriefText:
        """Return the brief's text from the cleaned data."""
        cleaned = self.cleaned_data
        return BriefText(cleaned["title"], cleaned["asked"], cleaned["ask"])


class NewBriefForm(PlaceChoicesMixin, BriefTextForm):
    """A form for a new brief and the place it concerns."""

    place = forms.ModelChoiceField(
        label=_("涉及范围"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )


class BriefAnswerForm(TokenForm):
    """A form to record the addressee's answer to a brief."""

    text = PublicTextField(label=_("答复内容"), widget=forms.Textarea(attrs={"rows": 5}), max_length=LONGEST_ANSWER)
    on = DayField(label=_("答复日期"))


class MonthNoteForm(forms.Form):
    """A form for the comment on one section of a monthly report."""

    section = forms.CharField(widget=forms.HiddenInput(), max_length=40)
    version = forms.IntegerField(widget=forms.HiddenInput(), required=False)
    text = forms.CharField(
        label=_("情况说明"), widget=forms.Textarea(attrs={"rows": 8}), max_length=LONGEST_NOTE, required=False
    )
