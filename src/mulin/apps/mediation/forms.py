"""Forms for mediation; each step's fields are the arguments of its action."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation.actions import MAX_NOTE_LENGTH
from mulin.apps.mediation.rules import ANSWERS
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, TokenForm, WholeNumberField
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.form_mixins import describe_community_choice, limit_place_choices
from mulin.core.places.models import Place

PARTY_HELP_TEXT = _("填写姓名、门牌或卡号。如为单位或辖区外人员，请在名称后加上电话，没有电话则加“不在册”")


def _build_textarea_field(label: Any, help_text: Any = "") -> forms.CharField:
    return forms.CharField(
        label=label, help_text=help_text, max_length=MAX_NOTE_LENGTH, widget=forms.Textarea(attrs={"rows": 4})
    )


def _build_parties_field(label: Any) -> forms.Field:
    return forms.TypedMultipleChoiceField(label=label, coerce=int, widget=forms.CheckboxSelectMultiple)


class CaseForm(TokenForm):
    """A form to register a new dispute."""

    first = PersonField(label=_("一方当事人"), day="on", help_text=PARTY_HELP_TEXT)
    second = PersonField(label=_("另一方当事人"), day="on")
    text = _build_textarea_field(_("主要事实和争议"), _("各方均可查看，并将打印在协议书上"))
    mediator = forms.CharField(label=_("调解员"), max_length=40)
    on = ActDayField(label=_("受理日期"))

    def __init__(self, *args: Any, places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        standing_places = [place for place in places if not place.ended_on]
        only_place = standing_places[0] if len(standing_places) == 1 else None
        self.fields["place"] = forms.ModelChoiceField(
            places,
            label=_("社区"),
            to_field_name="path",
            empty_label=_("请选择"),
            initial=only_place,
        )
        self.fields["place"].label_from_instance = describe_community_choice  # type: ignore[attr-defined]
        limit_place_choices(self.fields["place"], places)
        self.fields["on"] = self.fields.pop("on")  # the folded day comes last


class StepForm(TokenForm):
    """A base form for a step in a mediation case, which fills in the choices of party.

    `parties` holds each party's `order` and label. A step has a `party` field, a `parties` field or neither.
    """

    def __init__(self, *args: Any, parties: list[tuple[int, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name in ("party", "parties"):
            field = self.fields.get(name)
            if isinstance(field, forms.ChoiceField):
                field.choices = parties
        if len(parties) == 1:
            order, _label = parties[0]
            self.initial["party"] = order


class PartyConsentForm(StepForm):
    """A form for a party to give or withdraw consent to mediation."""

    party = forms.TypedChoiceField(label=_("当事方"), coerce=int, widget=forms.RadioSelect)
    answer = forms.ChoiceField(
        label=_("是否同意由该调解员调解"), choices=list(ANSWERS.items()), widget=forms.RadioSelect
    )


class PartyAnswerForm(PartyConsentForm):
    """A form for a worker to record what a party answered."""

    on = ActDayField(label=_("答复日期"))


class PartyForm(StepForm):
    """A form to add a party to a mediation case."""

    who = PersonField(label=_("当事人"), day="on", help_text=PARTY_HELP_TEXT)
    on = ActDayField(label=_("追加日期"))


class CorrectPartyForm(StepForm):
    """A form to replace a wrongly named party, or to remove one of three or more."""

    party = forms.TypedChoiceField(label=_("登记有误的当事人"), coerce=int, widget=forms.RadioSelect)
    who = PersonField(label=_("更正为"), required=False, help_text=PARTY_HELP_TEXT)
    text = _build_textarea_field(_("主要事实和争议"), _("如其中写错了人，请一并修改"))

    def __init__(self, *args: Any, parties: list[tuple[int, str]], **kwargs: Any) -> None:
        super().__init__(*args, parties=parties, **kwargs)
        self.fields["who"].required = len(parties) <= 2
        self.party_labels = dict(parties)

    def clean(self) -> dict[str, Any]:
        """Ask once before replacing a party whom a colleague has corrected since the form was opened."""
        order = self.cleaned_data.get("party", 0)
        label = self.party_labels.get(order)
        if label and self.data.get(f"shown-{order}", label) != label:
            message = _("该当事人的信息刚有变动，现为“%(party)s”。请核对；再次保存将以您填写的为准。")
            self.add_error("party", message % {"party": label})
        return self.cleaned_data


class UndoStepForm(StepForm):
    """A form that names the step to be undone."""

    step = forms.CharField(max_length=40, widget=forms.HiddenInput)


class MediatorForm(StepForm):
    """A form to replace a case's mediator."""

    mediator = forms.CharField(label=_("调解员"), max_length=40, help_text=_("更换后须各方重新同意"))
    on = ActDayField(label=_("更换日期"))


class SessionForm(StepForm):
    """A form for the date and minutes of a mediation session."""

    on = DayField(label=_("日期"))
    text = _build_textarea_field(_("调解经过"), _("地点、到场人员、各方意见"))


class DraftAgreementForm(StepForm):
    """A form for an agreement's text and performance deadline."""

    text = _build_textarea_field(_("协议内容"), _("各方责任及履行方式"))
    perform_by = DayField(label=_("履行期限"))
    on = ActDayField(label=_("起草日期"))


class SignAgreementForm(StepForm):
    """A form to record the signatures and seal on the printed agreement."""

    draft = WholeNumberField(widget=forms.HiddenInput, min_value=1, max_value=10_000)
    parties = _build_parties_field(_("已签字的当事人"))
    mediator = forms.BooleanField(label=_("调解员已签名"), required=False)
    stamped = forms.BooleanField(label=_("已加盖调解委员会印章"), required=False)
    on = DayField(label=_("日期"))


class CopiesForm(StepForm):
    """A form to record the parties who have received their copy of the agreement."""

    parties = _build_parties_field(_("已领取的当事人"))
    on = ActDayField(label=_("送达日期"))


class CourtForm(StepForm):
    """A form to record the parties' joint application to a court to confirm the agreement."""

    parties = _build_parties_field(_("申请人"))
    on = DayField(label=_("日期"))


class FollowUpForm(StepForm):
    """A form to record whether the agreement was performed."""

    kept = forms.TypedChoiceField(
        label=_("结果"),
        choices=[("yes", _("已履行，归档")), ("no", _("未履行，归档"))],
        coerce=lambda value: value == "yes",
        widget=forms.RadioSelect,
    )
    text = _build_textarea_field(_("回访情况"))
    on = ActDayField(label=_("回访日期"))


class EndMediationForm(StepForm):
    """A form for the reason why a mediation ends without an agreement."""

    text = _build_textarea_field(_("终止原因"))
    on = ActDayField(label=_("终止日期"))
