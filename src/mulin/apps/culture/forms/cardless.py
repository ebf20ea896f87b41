"""Forms for signing up without a card, opening the receipt, and the worker's check of such sign-ups."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, cast
from uuid import UUID

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.culture.actions.cardless import LONGEST_DOOR
from mulin.apps.culture.actions.cardless_review import CheckDecision
from mulin.apps.culture.forms.sign_ups import ShiftSignUpForm
from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.queries.cardless_review import ResidentMatch
from mulin.core.forms.fields import PhoneField
from mulin.core.people.forms import disambiguation
from mulin.core.people.queries import build_namesake_details
from mulin.core.places.actions import clean_place_name
from mulin.core.refusals import catch_refusal

LONGEST_NAME = 40


class CardlessForm(ActivityActionForm):
    """The sign-up form for people without a neighbour card; it looks nothing up, so reveals no resident data."""

    name = forms.CharField(
        label=gettext_lazy("姓名"),
        max_length=LONGEST_NAME,
        help_text=gettext_lazy("请填写全名，每次限报一人"),
        widget=forms.TextInput(attrs={"autocomplete": "name"}),
    )
    door = forms.CharField(
        label=gettext_lazy("门牌"),
        max_length=LONGEST_DOOR,
        help_text=gettext_lazy("例如“3 幢 201”；非本社区居民请填写所住小区或村"),
    )
    phone = PhoneField(required=True, autocomplete="tel")
    _last_phone = ""

    def offer_last_phone(self, phone: str) -> None:
        """Let an empty field mean the telephone that this phone remembers, of which only the end is shown."""
        if phone:
            self._last_phone = phone
            self.fields["phone"].required = False
            self.fields["phone"].help_text = _("不填就用上次留的电话，尾号%(digits)s") % {"digits": phone[-4:]}

    def clean_phone(self) -> str:
        """Return the typed telephone, or else the remembered one."""
        return str(self.cleaned_data["phone"] or self._last_phone)

    def clean_name(self) -> str:
        """Validate the name and show a refusal as an error of this field."""
        with catch_refusal() as attempt:
            return clean_place_name(self.cleaned_data["name"], LONGEST_NAME)
        raise forms.ValidationError(attempt.why)


class CardlessHelpForm(CardlessForm, ShiftSignUpForm):
    """The form for taking a volunteer shift without a neighbour card, at an activity or a sub-activity."""

    field_order = ("shift", "name", "door", "phone")

    def adapt_fields(self) -> None:
        """Offer the open shifts, and ask for the helper's own telephone instead of the staff-only fields."""
        own_phone_field = self.fields["phone"]  # `super().adapt_fields()` may delete it
        super().adapt_fields()
        self.fields.pop("who", None)
        self.fields["phone"] = own_phone_field

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the cleaned data with the activity number and occasion of the chosen shift."""
        arguments = dict(self.cleaned_data)
        shift = arguments.pop("shift")
        slot = next(slot for slot in self.file.slots if str(slot.row.uuid) == shift)
        return arguments | {"number": slot.activity.number, "order": slot.row.order}


class ReceiptForm(forms.Form):
    """The form for the sign-up code and the secret shown on a receipt."""

    code = forms.CharField(
        label=gettext_lazy("报名号"), max_length=40, widget=forms.TextInput(attrs={"inputmode": "numeric"})
    )
    secret = forms.CharField(
        label=gettext_lazy("查询码"),
        max_length=40,
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )


def _list_sign_up_identity_choices(proposal: ResidentMatch) -> Iterator[tuple[str, str]]:
    yield "", _("暂不确定")
    for person in proposal.candidates:
        description = disambiguation.describe_person_among_namesakes(build_namesake_details(person))
        yield str(person.uuid), _("居民：%(who)s") % {"who": description}

    if not proposal.row.is_resident:
        yield "guest", _("来宾（无居民档案）")

    yield "decline", _("不予报名")


class CheckSignUpsForm(forms.Form):
    """The form for deciding who each unverified sign-up is; only a clearly matching resident is preselected.

    A proposal's `row` is the sign-up, and `exact_match` that resident. `rest` answers for the sign-ups left undecided.
    """

    rest = forms.ChoiceField(
        label=gettext_lazy("“暂不确定”的报名"),
        required=False,
        choices=[
            ("", gettext_lazy("保留，稍后核对")),
            ("guest", gettext_lazy("无档案的全部登记为来宾")),
            ("decline", gettext_lazy("全部不予报名")),
        ],
    )

    def __init__(self, *args: Any, proposals: Sequence[ResidentMatch], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.proposals = proposals
        for proposal in proposals:
            self.fields[f"who{proposal.row.code}"] = forms.ChoiceField(
                label=_("登记为"),
                choices=list(_list_sign_up_identity_choices(proposal)),
                initial=str(proposal.exact_match.uuid) if proposal.exact_match else "",
                required=False,
            )

    def list_rows(self) -> list[tuple[ResidentMatch, forms.BoundField]]:
        """Return each sign-up with its field."""
        return [(proposal, self[f"who{proposal.row.code}"]) for proposal in self.proposals]

    def count_questions(self) -> int:
        """Return how many sign-ups have no preselected answer."""
        return sum(not proposal.exact_match for proposal in self.proposals)

    def read_answers(self) -> dict[UUID, CheckDecision]:
        """Return the decision for each sign-up, skipping any made after the page was opened."""
        answers: dict[UUID, CheckDecision] = {}
        default_answer = self.cleaned_data["rest"]
        for proposal, field in self.list_rows():
            answer = self.cleaned_data[field.name]
            # Somebody who may be a resident is never made a guest by default.
            is_guest_default_barred = default_answer == "guest" and proposal.candidates
            if not answer and not is_guest_default_barred:
                answer = default_answer

            was_on_page = field.name in self.data
            if answer and was_on_page:
                # An answer is a candidate's uuid, or else "guest" or "decline".
                candidates_by_uuid = {str(person.uuid): person for person in proposal.candidates}
                answers[proposal.row.uuid] = candidates_by_uuid.get(answer) or cast("CheckDecision", answer)
        return answers
