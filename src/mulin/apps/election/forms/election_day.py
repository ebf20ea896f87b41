"""Forms for election day: boxes, ballot figures, counting tables, and typing one ballot."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.forms.step_form import PERSON_HELP_TEXT, StepForm
from mulin.apps.election.models import Seat
from mulin.apps.election.queries import voter_register
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import ballot_marks, rules_text
from mulin.apps.election.rules.state import Vote
from mulin.core.forms.fields import MomentField, WholeNumberField
from mulin.core.people.forms.person_field import PersonField
from mulin.engines import tally

MAX_BALLOTS = 30_000
VOTERS_PER_SPARE_BALLOT = 20  # one spare ballot per this many voters, plus two


def _build_ballot_count_field(label: Any, **options: Any) -> WholeNumberField:
    return WholeNumberField(label=label, min_value=0, max_value=MAX_BALLOTS, **options)


def _build_ballot_box_choice_field() -> forms.Field:
    return forms.TypedChoiceField(label=_("票箱"), coerce=int, widget=forms.RadioSelect)


def _build_not_candidate_relative_field() -> forms.Field:
    return forms.BooleanField(label=_("已确认：没有近亲属是候选人，并将在口令单上签字"))


class BoxForm(StepForm):
    """The form for adding a polling station or a mobile ballot box."""

    name = forms.CharField(label=_("名称"), max_length=40, help_text=_("例如：东院投票站"))
    mobile = forms.BooleanField(label=_("流动票箱（上门投票）"), required=False)
    places = forms.MultipleChoiceField(
        label=_("本站覆盖的楼栋或村组"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("未分配的选民到第一个投票站投票"),
    )

    def adapt_fields(self) -> None:
        """Offer the community's compounds and buildings as places to serve."""
        titled_places = voter_register.list_community_subplaces(self.file)
        self.places_by_path = {place.path: place for place, _title in titled_places}
        self.set_choices("places", [(place.path, title) for place, title in titled_places])

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with the chosen paths replaced by `Place` rows."""
        places = [self.places_by_path[path] for path in self.cleaned_data.get("places", [])]
        return {**self.cleaned_data, "places": places}


class BoxChoiceForm(StepForm):
    """A form for a step that concerns one ballot box."""

    box = _build_ballot_box_choice_field()

    def adapt_fields(self) -> None:
        """Offer the ballot boxes in use."""
        self.set_choices("box", [(order, self.file.boxes[order].name) for order in self.file.state.boxes])


class PrintBallotsForm(StepForm):
    """The form for the number of ballots to print."""

    printed = _build_ballot_count_field(_("印制张数"), help_text=_("请留出备用票。印制后不能再增加候选人"))

    def adapt_fields(self) -> None:
        """Suggest one ballot per voter plus a few spares."""
        listed_count, _present_count = self.file.headcount
        self.initial["printed"] = listed_count + listed_count // VOTERS_PER_SPARE_BALLOT + 2

        if self.file.state.recommending and self.file.state.rules.party:
            self.fields["printed"].help_text = _("到会居民也领取推荐票，请一并计入")
        if not self.file.state.rules.in_hall and timezone.localdate() >= self.file.state.day:
            self.fields["printed"].help_text = _(
                "请留出备用票。委托投票和流动票箱请先在选民名单中登记，印制后不能再增加选民和候选人"
            )


class PrintBallotsPartForm(PrintBallotsForm):
    """The number of ballots as a part of another form."""

    def adapt_fields(self) -> None:
        """Suggest no number, as filling it in is what fixes the ballot."""


class CustodyForm(BoxChoiceForm):
    """The form for a ballot box's seal number and custodians."""

    seal = forms.CharField(label=_("封条号"), max_length=40)
    keepers = forms.CharField(label=_("保管人员"), max_length=300, help_text=_("多人姓名用顿号分隔"))
    at = MomentField(label=_("交接时间"), required=False, help_text=_("不填则为当前时间"))


class BallotFiguresForm(BoxChoiceForm):
    """The form for an opened box's numbers of ballots issued, spoiled, left and returned."""

    seal = forms.CharField(label=_("开箱时的封条号"), max_length=40)
    issued = _build_ballot_count_field(_("发出张数"), help_text=_("按领票签名计数，含委托票；换票不重复计算"))
    spoiled = _build_ballot_count_field(_("写错换回张数"), initial=0)
    left = _build_ballot_count_field(_("剩余张数"))
    returned = _build_ballot_count_field(_("收回张数"), help_text=_("只清点张数，不展开选票"))

    def adapt_fields(self) -> None:
        """Drop the box and seal fields for a vote in a hall, which has one unsealed box."""
        super().adapt_fields()
        if self.file.state.rules.in_hall:
            del self.fields["box"], self.fields["seal"]


class BeginCountForm(StepForm):
    """The form that confirms the ballot figures and that the boxes' ballots were mixed."""

    mixed = forms.BooleanField(label=_("各票箱的选票已混匀"), required=False)

    def adapt_fields(self) -> None:
        """Hide the question about mixing when there is only one box."""
        if len(self.file.state.boxes) == 1:
            self.fields["mixed"].widget = forms.HiddenInput()


class CountingTableForm(StepForm):
    """The form for the four members of a counting table and its counting method."""

    caller = PersonField(label=Seat.Role.CALLER.label, help_text=PERSON_HELP_TEXT)
    first = PersonField(label=Seat.Role.FIRST.label)
    second = PersonField(label=Seat.Role.SECOND.label)
    scrutineer = PersonField(label=Seat.Role.SCRUTINEER.label)
    on_paper = forms.TypedChoiceField(
        label=_("计票方式"),
        choices=[("yes", _("纸面画“正”字，两人分别录入合计")), ("no", _("两人逐张录入（更严格）"))],
        coerce=lambda value: value == "yes",
        required=False,
        empty_value=None,
        initial="yes",
        widget=forms.RadioSelect,
    )
    declared = _build_not_candidate_relative_field()

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments; a form from an earlier release names no method and means per-ballot entry."""
        return {**super().build_action_arguments(), "on_paper": bool(self.cleaned_data["on_paper"])}


class ReplaceTableMemberForm(StepForm):
    """The form for giving a counting seat to another person; `about` holds the seats."""

    seat = forms.ChoiceField(label=_("岗位"))
    who = PersonField(label=_("接替人"), help_text=_("如口令单遗失，填写原人员的姓名即可生成新口令"))
    declared = _build_not_candidate_relative_field()

    def adapt_fields(self) -> None:
        """Offer the counting tables' current members as the ones to replace."""
        label = gettext("第 %(table)s 桌 %(role)s %(name)s")
        choices = [
            (str(seat.uuid), label % {"table": seat.table.order, "role": seat.get_role_display(), "name": seat.name})
            for seat in self.about
        ]
        self.set_choices("seat", [("", _("请选择")), *choices])


class SeatCodeForm(forms.Form):
    """The form for the access code printed for a counting seat."""

    code = forms.CharField(
        label=_("计票口令"),
        max_length=40,
        help_text=_("口令单上的 8 位字符，例如 7K3Q-9XHB"),
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )


class BallotNumberForm(forms.Form):
    """A form with the number pencilled on a ballot."""

    number = WholeNumberField(label=_("选票序号"), min_value=1, max_value=MAX_BALLOTS, widget=forms.HiddenInput)


def _get_mark_field_name(line_index: int) -> str:
    return f"m{line_index}"


class BallotEntryForm(BallotNumberForm):
    """The form for typing one ballot as it is read out.

    It has a field for the mark on each printed line, a field for each post's write-in names, and `whole`, which says
    that the whole ballot is blank or void.
    """

    whole = forms.ChoiceField(
        label=ballot_marks.PAPER, choices=list(ballot_marks.WHOLE.items()), required=False, widget=forms.RadioSelect
    )

    def __init__(self, *args: Any, file: ElectionFile, vote: Vote, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.file = file
        self.vote = vote
        for index, (_post_key, candidate_key) in enumerate(vote.ballot.lines):
            self.fields[_get_mark_field_name(index)] = forms.ChoiceField(
                label=file.get_candidate_name(candidate_key),
                choices=list(ballot_marks.MARKS.items()),
                required=False,
                initial=tally.BLANK,
            )

        for post in vote.posts:
            office_title = rules_text.get_elected_office_title(file.state.rules, post.key)
            label = gettext("另选他人（%(post)s）") % {"post": office_title}
            self.fields[post.key] = forms.CharField(label=label, max_length=60, required=False)

    def posts(self) -> Iterator[tuple[str, int, list[tuple[int, forms.BoundField, bool]]]]:
        """Yield each office on the ballot with its seats and candidates: position, field, whether struck out."""
        ballot = self.vote.ballot
        for post in self.vote.posts:
            rows = []
            for index, (post_key, candidate_key) in enumerate(ballot.lines):
                if post_key == post.key:
                    is_struck_out = candidate_key in ballot.struck
                    rows.append((index + 1, self[_get_mark_field_name(index)], is_struck_out))
            yield rules_text.get_elected_office_title(self.file.state.rules, post.key), post.seats, rows

    def signs(self) -> list[tuple[str, str, str]]:
        """Return each kind of mark that a voter can make on a ballot, with its button symbol and its name."""
        symbols = "○×–?"  # in the order of `MARKS`
        return [
            (mark, symbol, str(name)) for (mark, name), symbol in zip(ballot_marks.MARKS.items(), symbols, strict=True)
        ]

    def written(self) -> list[forms.BoundField]:
        """Return the fields for write-in names."""
        return [self[post.key] for post in self.vote.posts]

    def build_reading(self) -> tally.Reading:
        """Return the ballot's marks and write-ins as a `tally.Reading`."""
        data = self.cleaned_data
        mark_fields = [_get_mark_field_name(index) for index in range(len(self.vote.ballot.lines))]
        marks = "".join(data.get(field_name) or tally.BLANK for field_name in mark_fields)
        write_ins = tuple(
            (post.key, name)
            for post in self.vote.posts
            for name in ballot_marks.split_typed_names(data.get(post.key, ""))
        )
        return tally.Reading(marks, write_ins, void=data.get("whole") == ballot_marks.VOID)

    def clean(self) -> None:
        """Require a blank ballot to be marked as such, so that a double tap on the button does not enter one."""
        reading = self.build_reading()
        whole_ballot_mark = self.cleaned_data.get("whole")
        is_empty = all(mark == tally.BLANK for mark in reading.marks) and not reading.written
        if is_empty and not whole_ballot_mark:
            raise forms.ValidationError(ballot_marks.NOTHING)
        if whole_ballot_mark == "blank" and not is_empty:
            raise forms.ValidationError(ballot_marks.NOT_BLANK)
