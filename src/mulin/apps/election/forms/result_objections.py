"""Forms for objecting to an election result, ruling on objections, and ordering a recount."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.forms.people import ObjectionForm
from mulin.apps.election.forms.step_form import ReasonForm, StepForm, build_multiline_field, build_yes_no_field
from mulin.apps.election.rules import result_text
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.public_text import PublicTextField


class OwnResultObjectionForm(StepForm):
    """The form for a resident's own objection to an election result."""

    text = build_multiline_field(_("异议内容"), most=1000)


class ResultObjectionForm(ObjectionForm):
    """The form in which staff take down an objection to an election result."""

    def adapt_fields(self) -> None:
        """Relabel the fields, and show no deadline, since objections to a result have none."""
        self.fields["person"].label = _("异议人")
        self.fields["text"].label = _("异议内容")


class ResultRulingForm(StepForm):
    """The form for ruling on an objection to an election result."""

    order = forms.TypedChoiceField(label=_("异议"), coerce=int, widget=forms.RadioSelect)
    upheld = build_yes_no_field(_("处理结果"), _("成立"), _("不成立"))
    reason = PublicTextField(
        label=_("原因（公开）"),
        max_length=200,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("请勿填写异议人姓名"),
    )
    on = ActDayField(label=_("处理日期"))

    def adapt_fields(self) -> None:
        """Offer the objections that await a ruling."""
        pending_orders = [
            order for order, objection in self.file.state.result_objections.items() if objection.upheld is None
        ]
        self.set_choices("order", [(order, gettext("第 %(n)s 件") % {"n": order}) for order in pending_orders])


class InvalidationForm(ReasonForm):
    """The form for the public reason and the day of a decision that sets a result aside."""

    on = ActDayField(label=_("决定日期"))


class RecountForm(InvalidationForm):
    """The form for choosing a vote to recount and giving the reason."""

    vote = forms.TypedChoiceField(label=_("重新计票的轮次"), coerce=int, widget=forms.RadioSelect)
    field_order = ["vote"]

    def adapt_fields(self) -> None:
        """Offer the votes whose results still stand."""
        state = self.file.state
        self.set_choices(
            "vote", [(vote.number, result_text.format_vote_title(state, vote)) for vote in state.counted_votes]
        )
        if len(state.counted_votes) > 1:
            self.fields["vote"].help_text = _("如对较早的一轮重新计票，之后各轮的投票结果将一并撤销")
