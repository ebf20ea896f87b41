"""Forms for typing in paper sheets, and for a worker who acts on a voice on its speaker's behalf."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.voice.actions.speaker_actions import WITH_WORDS, SpeakerAction
from mulin.apps.voice.forms.evaluations import EvaluationForm
from mulin.apps.voice.forms.fields import TELL_SPEAKER_FIRST, WordsField
from mulin.apps.voice.forms.intake import IntakeForm
from mulin.apps.voice.models import Sheet
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import DayField, TokenForm, WholeNumberField
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place

YES_NO = [("no", pgettext_lazy("answer", "不可以")), ("yes", _("可以"))]


class SheetCodeForm(forms.Form):
    """The code at the foot of a paper form, typed or photographed."""

    code = forms.CharField(
        label=_("表格编号"),
        required=False,
        max_length=300,
        help_text=_("位于二维码下方，如 8K3Q-7M2D，不区分大小写"),
        widget=forms.TextInput(attrs={"autofocus": True, "autocomplete": "off", "autocapitalize": "characters"}),
    )
    photo = forms.FileField(
        label=_("或上传表格照片"),
        required=False,
        help_text=_("仅用于识别二维码，照片不保存"),
        widget=forms.ClearableFileInput(attrs={"accept": "image/*", "capture": "environment"}),
    )


class PrintSheetsForm(forms.Form):
    """A form for choosing which paper form to print, for which community, and how many copies."""

    which = forms.ChoiceField(label=_("表格类型"), choices=Sheet.Form.choices)
    community = forms.ModelChoiceField(
        label=_("社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    copies = WholeNumberField(label=_("打印份数"), initial=20, min_value=1, max_value=100)

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], communities)


class VoiceSheetForm(IntakeForm):
    """The intake form for a voice written on the paper sheet 有事找社区; the channel is always paper."""

    at_home = forms.BooleanField(label=_("问题在本人家中，同意告知上门人员"), required=False)
    words_public = forms.ChoiceField(label=_("原话是否可以公开"), choices=YES_NO, initial="no")
    field_order = ("community", "heard_on", "door", "name", "phone", "words", "where", "at_home", "words_public")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name in ("channel", "for_whom", "for_person"):
            del self.fields[name]
        for name in ("in_home", "contact", "unit_may_call", "wants_sms"):  # the paper does not ask
            self.fields.pop(name, None)


class EvaluationSheetForm(EvaluationForm):
    """A form for typing in an evaluation from the paper sheet 请您评一评."""

    number = forms.CharField(label=_("编号"), max_length=40)
    filled_on = DayField(label=_("填表日期"), required=False, help_text=_("不是今天填的表，请注明日期"))
    field_order = ("number", "solved", "heard", "satisfied", "comment")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["comment"].help_text = ""
        del self.fields["photos"], self.fields["recording"]


class SpeakerActionForm(TokenForm, DependentFieldsForm):
    """A form for choosing one of a speaker's actions on their own voice."""

    what = forms.ChoiceField(label=_("代办项目"), choices=SpeakerAction.choices, widget=forms.RadioSelect)
    text = WordsField(
        label=_("本人陈述"),
        required=False,
        help_text=format_lazy("{} {}", _("仅“补充情况”和“问题又出现了”需要填写。"), TELL_SPEAKER_FIRST),
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    on = ActDayField(label=_("反映日期"), help_text=_("仅用于“问题又出现了”，其他项目从保存时起生效。"))
    field_conditions = {"text": Needs("what", WITH_WORDS)}


class SpeakerActionSheetForm(SpeakerActionForm):
    """A form for typing in a speaker's action from a paper sheet, with the voice's number."""

    number = forms.CharField(label=_("编号"), max_length=40)
    field_order = ("number", "what", "text")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].help_text = _("仅“补充情况”和“问题又出现了”需要填写。")
