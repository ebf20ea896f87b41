"""Forms for voters and candidates.

`StepForm` gives each form `file`, which holds the `Election` (`file.row`) and its current state (`file.state`), and
`about`, the voter, candidate or place that the form concerns. It calls `adapt_fields` at the end of `__init__`.

`people` names the text fields in which a person is typed. `StepForm.build_action_arguments` replaces each with a
`Person`, or with the bare name if it was marked as that of somebody without a resident's record.

Under rules with `recommends`, a first vote elects nobody and only recommends candidates. The official candidates are
chosen from the nominees after that vote, and their eligibility is checked then (`ConfirmCandidatesForm`).
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions.candidates import MAX_PLEDGES, Nominee, list_allowed_nominator_types
from mulin.apps.election.actions.election_transaction import PersonOrName
from mulin.apps.election.actions.voters import GROUNDS
from mulin.apps.election.forms.step_form import PERSON_HELP_TEXT, StepForm, build_multiline_field, build_yes_no_field
from mulin.apps.election.models import Pledge
from mulin.apps.election.queries import schedule, voter_register
from mulin.apps.election.queries.nominees import UncheckedNominee, list_unchecked_nominees
from mulin.apps.election.rules import ballot_marks, rules_text
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.forms.person_field import PersonField
from mulin.core.people.models import Person
from mulin.core.people.rules.choices import Sex
from mulin.core.refusals import Refusal

_SPARE_NOMINEE_LINES = 2  # of each post, beyond its open seats
_SPARE_PLEDGE_LINES = 2


def _build_age_verified_field() -> forms.Field:
    return forms.BooleanField(
        label=_("已核实：选举日满 18 周岁"), required=False, help_text=_("仅在今年满 18 周岁或未登记出生年份时勾选")
    )


class _ListChangeForm(StepForm):
    """A base form for a change of the voter register, which has a day of its own once the list is posted."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.file.state.find_first_posting_date("list"):
            self.fields["on"] = ActDayField(label=_("变更日期"))


class RegistrationGroundForm(_ListChangeForm):
    """A base form for the legal ground on which people are registered as voters."""

    ground = forms.ChoiceField(label=_("登记依据"), widget=forms.RadioSelect)

    def adapt_fields(self) -> None:
        """Offer the grounds for registration that this kind of election allows."""
        self.set_choices("ground", [(ground.value, ground.label) for ground in GROUNDS[self.file.state.rules.code]])


class RegisterVoterForm(RegistrationGroundForm):
    """The form for registering one voter."""

    who = PersonField(label=_("姓名"), help_text=PERSON_HELP_TEXT, widget=forms.TextInput({"autofocus": True}))
    of_age = _build_age_verified_field()
    field_order = ["who", "ground"]

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the voter as a list of one."""
        data = super().build_action_arguments()
        return {"people": [data.pop("who")], **data}


class RegisterPlaceVotersForm(RegistrationGroundForm):
    """The form for registering the adults of one building or hamlet who declared on paper that they will vote."""

    chosen = forms.MultipleChoiceField(label=_("表示参加的居民"), required=False, widget=forms.CheckboxSelectMultiple)
    everybody = forms.BooleanField(label=_("以上居民均表示参加，全部登记"), required=False)

    def adapt_fields(self) -> None:
        """Offer the place's residents who are not yet on the voter register."""
        super().adapt_fields()
        self.rows = voter_register.list_unregistered_residents(self.file, self.about, self.viewer) if self.about else []
        self.set_choices(
            "chosen", [(str(resident.uuid), f"{resident.name} · {resident.place.title}") for resident in self.rows]
        )

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the ticked residents as `people`."""
        data = dict(self.cleaned_data)
        chosen_uuids = data.pop("chosen", [])
        all_chosen = data.pop("everybody")
        return {
            "people": [resident for resident in self.rows if all_chosen or str(resident.uuid) in chosen_uuids],
            **data,
        }


class VoterStepForm(StepForm):
    """A form for a step that concerns one voter."""

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, adding the voter's uuid."""
        return {**super().build_action_arguments(), "voter": self.about.uuid}


class RemoveVoterForm(VoterStepForm, _ListChangeForm):
    """The form for striking a voter from the register."""


class NonVotersForm(StepForm):
    """The form for the members of a branch who have no vote."""

    names = forms.CharField(
        label=_("不列入名单的党员"), max_length=1000, help_text=_("例如预备党员。多人姓名用顿号分隔")
    )

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the names as a list."""
        return {"names": ballot_marks.split_typed_names(self.cleaned_data["names"])}


class ProxyForm(VoterStepForm):
    """The form for naming a voter's proxy holder."""

    holder = PersonField(label=_("受托人"), day="on", help_text=PERSON_HELP_TEXT)
    on = DayField(label=_("收到书面委托的日期"), initial=timezone.localdate)

    def adapt_fields(self) -> None:
        """Show the deadline for proxies as help text."""
        state = self.file.state
        deadline = state.day - timedelta(days=state.rules.proxy_days)
        self.fields["on"].help_text = gettext("最迟 %(day)s") % {"day": format_short_date(deadline)}

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, refusing a proxy holder who is not on the voter register."""
        data = super().build_action_arguments()
        holder = data["holder"]
        voters = self.file.row.voters
        if isinstance(holder, Person):
            voter = voters.filter(person=holder).first()
        else:  # the name of somebody without a resident's record
            voter = voters.filter(name=holder, person=None).first()

        if voter is None:
            raise Refusal(gettext("%(name)s 不在选民名单中，不能接受委托。") % {"name": holder})
        return {**data, "holder": voter.uuid}


class MobileBoxForm(VoterStepForm):
    """The form for choosing whether a mobile ballot box visits a voter."""

    # The choice 0 is the polling station, which the action takes as no box.
    box = forms.TypedChoiceField(label=_("投票方式"), coerce=lambda value: int(value) or None, widget=forms.RadioSelect)

    def adapt_fields(self) -> None:
        """Offer the polling station and the mobile boxes."""
        mobile_choices = [
            (order, self.file.boxes[order].name) for order, is_mobile in self.file.state.boxes.items() if is_mobile
        ]
        self.set_choices("box", [(0, _("到投票站投票")), *mobile_choices])
        self.initial["box"] = self.about.box.order if self.about.box else 0


class OwnObjectionForm(StepForm):
    """The form for a resident's own objection to the voter list."""

    text = build_multiline_field(_("申诉事由"), 1000)


class ObjectionForm(OwnObjectionForm):
    """The form in which staff take down an objection to the voter list."""

    text = build_multiline_field(_("申诉内容"), 1000)
    person = PersonField(label=_("申诉人"), day="on", help_text=PERSON_HELP_TEXT)
    on = DayField(label=_("收到日期"), initial=timezone.localdate)
    field_order = ["person"]

    def adapt_fields(self) -> None:
        """Show the deadline for objections as help text."""
        if deadline := self.file.state.objections_until:
            self.fields["on"].help_text = gettext("最迟 %(day)s") % {"day": format_short_date(deadline)}

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, putting an unregistered objector's name into the private text."""
        data = super().build_action_arguments()
        if isinstance(data["person"], str):
            data |= {"person": None, "text": f"{data['person']}：{data['text']}"}
        return data


class ListRulingForm(StepForm):
    """The form for the election committee's ruling on an objection to the voter list."""

    order = forms.TypedChoiceField(label=_("申诉"), coerce=int, widget=forms.RadioSelect)
    upheld = build_yes_no_field(_("处理结果"), _("成立，更正名单"), _("不成立"))
    text = build_multiline_field(_("理由"), 1000, help_text=_("将印在张贴的处理结果上"))
    on = ActDayField(label=_("处理日期"))

    def adapt_fields(self) -> None:
        """Offer the objections that await a ruling."""
        pending_orders = [
            order for order, objection in self.file.state.list_objections.items() if objection.upheld is None
        ]
        self.set_choices("order", [(order, gettext("第 %(n)s 件") % {"n": order}) for order in pending_orders])


def _resolve_is_woman(nominee: PersonOrName, *, chosen: bool | None) -> bool:
    """Return whether a nominee is a woman, as chosen in the form or, if `chosen` is None, as the record says.

    The seat reserved for a woman depends on it, so it must be known, and the form must agree with the record.
    """
    if isinstance(nominee, Person) and nominee.sex:
        is_recorded_woman = nominee.sex == Sex.FEMALE
        if chosen is not None and chosen != is_recorded_woman:
            message = gettext("%(name)s的性别与居民档案不符，请核对。如档案有误，请先更正档案。")
            raise Refusal(message % {"name": nominee.name})
        return is_recorded_woman

    if chosen is None:
        name = nominee.name if isinstance(nominee, Person) else nominee
        raise Refusal(gettext("请选择%(name)s的性别。") % {"name": name})
    return chosen


class _CandidateForm(StepForm):
    """The fields shared by nominating and editing a candidate: sex, distinguishing note and close relatives."""

    woman = build_yes_no_field(_("性别"), _("女"), _("男"))
    note = forms.CharField(
        label=_("同名区分"), max_length=30, required=False, help_text=_("将印在选票上，例如：东院，1965 年生")
    )
    kin = forms.TypedMultipleChoiceField(
        label=_("候选人中的近亲属"), coerce=int, required=False, widget=forms.CheckboxSelectMultiple
    )

    def adapt_fields(self) -> None:
        """Offer the other candidates as possible close relatives."""
        other_candidates = [
            candidate
            for candidate in self.file.candidates.values()
            if candidate != self.about and not candidate.withdrawn
        ]
        self.set_choices("kin", [(candidate.order, str(candidate)) for candidate in other_candidates])


class NominationForm(_CandidateForm):
    """The form for nominating one candidate."""

    who = PersonField(label=_("姓名"), help_text=PERSON_HELP_TEXT)
    posts = forms.MultipleChoiceField(label=_("参选职务"), widget=forms.CheckboxSelectMultiple)
    proposer = forms.ChoiceField(label=_("提名方式"), widget=forms.RadioSelect)
    proposers = WholeNumberField(label=_("联名人数"), min_value=0, max_value=30_000, required=False)
    checker = forms.CharField(label=_("审查人"), max_length=80, required=False)
    of_age = _build_age_verified_field()
    on = ActDayField(label=_("提名日期"))
    field_order = ["who", "posts", "woman", "proposer", "proposers", "checker"]

    def adapt_fields(self) -> None:
        """Offer this election's posts and kinds of proposer."""
        super().adapt_fields()
        rules = self.file.state.rules
        self.set_choices(
            "posts", [(post, rules_text.get_elected_office_title(rules, post)) for post in self.file.state.seats]
        )
        self.set_choices(
            "proposer", [(proposer.value, proposer.label) for proposer in list_allowed_nominator_types(rules)]
        )
        # `checker` is who found the nominee eligible, and `proposers` is how many people signed the nomination.
        if rules.recommends:  # the candidates are only chosen and checked after the recommendation vote
            del self.fields["checker"]
        if rules.party:  # it has no joint nomination by voters
            del self.fields["proposers"]
            self.fields["who"] = PersonField(label=_("姓名"), help_text=PERSON_HELP_TEXT, with_guests=True)

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, refusing a sex that contradicts the nominee's record."""
        data = super().build_action_arguments()
        return {**data, "woman": _resolve_is_woman(data["who"], chosen=data["woman"])}


class NominationsForm(StepForm):
    """The form for nominating several candidates with one proposer; each post has two more lines than seats."""

    hint = PERSON_HELP_TEXT
    proposer = forms.ChoiceField(label=_("提名方式"), widget=forms.RadioSelect)
    proposers = WholeNumberField(label=_("联名人数"), min_value=0, max_value=30_000, required=False)
    checker = forms.CharField(label=_("审查人"), max_length=80, required=False)
    of_age = _build_age_verified_field()
    on = ActDayField(label=_("提名日期"))

    def adapt_fields(self) -> None:
        """Add a name field and a sex field for each line."""
        state = self.file.state
        # `proposer` is the kind of nomination; `proposers` is how many people signed it.
        self.set_choices(
            "proposer", [(proposer.value, proposer.label) for proposer in list_allowed_nominator_types(state.rules)]
        )
        if state.rules.recommends:  # the candidates are only chosen and checked after the recommendation vote
            del self.fields["checker"]
        if state.rules.party:  # it has no joint nomination by voters
            del self.fields["proposers"]

        self.common = list(self.fields)  # the fields that apply to all nominees
        self.lines: dict[str, str] = {}  # the post of each name field
        for post, seats in state.seats.items():
            open_seats = seats - len(state.seated[post])
            if open_seats:
                for line_number in range(1, open_seats + _SPARE_NOMINEE_LINES + 1):
                    self._add_nominee_line(post, line_number)

    def _add_nominee_line(self, post: str, line_number: int) -> None:
        """Add the fields for one nominee's name and sex, such as `chair1` and `chair1_woman`."""
        name = f"{post}{line_number}"
        label = f"{rules_text.get_elected_office_title(self.file.state.rules, post)} {line_number}"
        sexes = [("", _("按居民档案")), ("yes", _("女")), ("no", _("男"))]

        self.lines[name] = post
        # A branch's members, its secretary among them, need not live in the community.
        self.fields[name] = PersonField(label=label, required=False, with_guests=self.file.state.rules.party)
        self.fields[f"{name}_woman"] = forms.ChoiceField(
            label=f"{label} {gettext('性别')}", choices=sexes, required=False
        )

    def pairs(self) -> list[list[forms.BoundField]]:
        """Return each nominee's name field and sex field, and any question about who is meant."""
        field_names = [(name, f"{name}_woman", f"{name}_is") for name in self.lines]
        return [[self[name] for name in line if name in self.fields] for line in field_names]

    def others(self) -> list[forms.BoundField]:
        """Return the form fields that apply to all nominees."""
        return [self[name] for name in self.common]

    def _build_nominee(self, name: str) -> Nominee:
        who = self.resolve_person(name)
        chosen = {"yes": True, "no": False, "": None}[self.cleaned_data[f"{name}_woman"]]
        return Nominee(who=who, post=self.lines[name], woman=_resolve_is_woman(who, chosen=chosen))

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the completed lines as `nominees`."""
        data = self.cleaned_data
        nominees = [self._build_nominee(name) for name in self.lines if data[name]]
        return {"nominees": nominees, **{name: data[name] for name in self.common}}


class ConfirmCandidatesForm(StepForm):
    """The form for choosing which nominees become official candidates."""

    orders = forms.MultipleChoiceField(label=_("正式候选人"), widget=forms.CheckboxSelectMultiple)
    checker = forms.CharField(label=_("审查人"), max_length=80, help_text=_("例如：选举委员会或街道党工委"))
    on = ActDayField(label=_("审查日期"))

    def adapt_fields(self) -> None:
        """Offer the unchecked nominees, the most recommended first."""
        state = self.file.state
        # Without a recommendation vote everybody has 0 votes, so the number is not shown.
        label = gettext("%(name)s · %(posts)s · %(n)s 票") if state.rules.recommends else "%(name)s · %(posts)s"
        choices = []
        for nominee in list_unchecked_nominees(self.file):
            titles = gettext("、").join(
                rules_text.get_elected_office_title(state.rules, post) for post in nominee.posts
            )
            choices.append((nominee.key, label % {"name": nominee.name, "posts": titles, "n": nominee.votes}))
            if state.rules.recommends and len(nominee.votes_by_post) > 1:
                self._add_posts_field(nominee)

        self.set_choices("orders", choices)
        self.order_fields(["orders", *(name for name in self.fields if name.startswith("posts_"))])

        # In the election of a Party branch, the higher Party committee approves the candidates in a numbered document.
        if state.rules.party:
            self.fields["checker"].label = _("批准单位和文号（公开）")
            self.fields["checker"].help_text = _("例如：街道党工委〔2027〕3 号")

    def _add_posts_field(self, nominee: UncheckedNominee) -> None:
        """Ask for which posts somebody stands who was recommended for several."""
        choices = []
        for post, votes in nominee.votes_by_post.items():
            title = rules_text.get_elected_office_title(self.file.state.rules, post)
            choices.append((post, gettext("%(post)s（推荐 %(n)s 票）") % {"post": title, "n": votes}))

        self.fields[f"posts_{nominee.key}"] = forms.MultipleChoiceField(
            label=gettext("%(name)s的参选职务") % {"name": nominee.name},
            choices=choices,
            initial=nominee.posts,
            required=False,
            widget=forms.CheckboxSelectMultiple,
        )

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the ticked posts by candidate."""
        data = super().build_action_arguments()
        post_fields = [name for name in data if name.startswith("posts_")]
        posts_by_key = {name.removeprefix("posts_"): data.pop(name) for name in post_fields}
        return {**data, "posts_by_key": posts_by_key}


class CandidateStepForm(StepForm):
    """A form for a step that concerns one candidate."""

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, adding the candidate's number."""
        return {**super().build_action_arguments(), "order": self.about.order}


class CandidateProfileForm(CandidateStepForm, _CandidateForm, DependentFieldsForm):
    """The form for a candidate's statement and pledges."""

    speech = PublicTextField(
        label=_("任职设想（公开）"), max_length=1000, widget=forms.Textarea(attrs={"rows": 5}), required=False
    )

    def adapt_fields(self) -> None:
        """Add fields for the candidate's pledges so far and up to two more, and show the current profile."""
        super().adapt_fields()
        candidate = self.about
        self._add_pledge_fields(self.file.pledges.get(candidate.pk, []))

        state = self.file.state
        key = str(candidate.order)  # how the election's state refers to a candidate
        kin_keys: list[str] = []
        for pair in state.relatives:
            if key in pair:
                kin_keys.extend(other for other in pair if other != key)

        self.initial.update(
            {
                "speech": candidate.speech,
                "note": candidate.note,
                "kin": kin_keys,
                "woman": "yes" if key in state.women else "no",
            }
        )

    def _add_pledge_fields(self, pledges: Sequence[Pledge]) -> None:
        """Add a text and a deadline field for each of `self.pledge_indexes`, right after the statement."""
        self.pledge_indexes = range(min(MAX_PLEDGES, len(pledges) + _SPARE_PLEDGE_LINES))
        field_order = ["speech"]
        for index in self.pledge_indexes:
            self.fields[f"pledge{index}"] = PublicTextField(
                label=gettext("承诺 %(n)s") % {"n": index + 1}, max_length=120, required=False
            )
            self.fields[f"day{index}"] = DayField(
                label=gettext("承诺 %(n)s 的完成时限") % {"n": index + 1},
                required=False,
                help_text=_("填写时限后，该承诺将在候选人当选后转为事项，跟踪办理") if index == 0 else "",
            )
            field_order += [f"pledge{index}", f"day{index}"]
        self.order_fields(field_order)
        self.field_conditions = {f"day{index}": Needs(f"pledge{index}") for index in self.pledge_indexes}

        for index, pledge in enumerate(pledges):
            self.initial.update({f"pledge{index}": pledge.text, f"day{index}": pledge.due_on})

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the pledges as pairs of text and deadline."""
        data = super().build_action_arguments()
        pledges = [(data.pop(f"pledge{index}"), data.pop(f"day{index}")) for index in self.pledge_indexes]
        return {**data, "pledges": [(text, deadline) for text, deadline in pledges if text or deadline]}


class EligibilityCheckForm(CandidateStepForm):
    """The form for who found a candidate eligible; for a write-in it also asks about close relatives."""

    checker = forms.CharField(label=_("审查人"), max_length=80, help_text=_("例如：选举委员会或街道党工委"))

    kin = forms.TypedMultipleChoiceField(
        label=_("候选人中的近亲属"), coerce=int, required=False, widget=forms.CheckboxSelectMultiple
    )
    on = ActDayField(label=_("审查日期"))

    def adapt_fields(self) -> None:
        """Ask about close relatives among the other candidates, but only for a write-in.

        A write-in is somebody whose name voters wrote on the ballot. A write-in `stands` as a candidate only after
        this check. A nominee `stands` from the start and has relatives entered in the nomination or the profile.
        """
        other_candidates = [
            listed_candidate.record
            for listed_candidate in schedule.list_candidate_rows(self.file)
            if listed_candidate.record != self.about and not listed_candidate.withdrawal_reason
        ]
        if self.about.stands:
            other_candidates = []  # `set_choices` removes an optional field that has no choices
        self.set_choices("kin", [(candidate.order, str(candidate)) for candidate in other_candidates])


class WithdrawalForm(CandidateStepForm):
    """The form for the public reason why a candidate no longer stands."""

    reason = PublicTextField(label=_("原因（公开）"), max_length=120, help_text=_("例如：本人退出、不符合条件"))
    on = ActDayField()
