"""Forms for signing up, taking a shift and recording attendance.

The base class `ActivityActionForm` sets these attributes, and then calls `adapt_fields`:

- `self.file` holds the activity's details: `file.row` is the `Activity`, and each of `file.slots` describes one date,
  whose `Occasion` is `slot.row`.
- `self.occasion` is the date that the form is about, or None for the whole activity.
- `self.runs` says whether the viewer organises this activity.
- `self.names` resolves a typed name to a resident (`Person`) or a guest (`GuestDetails`). A name that matches nobody
  is returned as a `str` if the viewer cannot search the residents' records, or if `strangers=True` is passed.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import Any

from django import forms
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.culture.actions.attendance import MAX_UNNAMED_ATTENDEES, Attendee
from mulin.apps.culture.actions.paper_sign_ups import can_paper_sign_ups_join_lottery, may_enter_paper_sign_ups
from mulin.apps.culture.forms.step_form import ActivityActionForm, build_textarea_field
from mulin.apps.culture.models import SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import attendance
from mulin.apps.culture.queries.activities import ProgrammeSlot, group_programme_by_day
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, PhoneField, WholeNumberField
from mulin.core.i18n.date_formats import format_day_with_weekday
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import require

MAX_SHIFTS_SHOWN = 40
_MAX_NAMES_IN_REFUSAL = 10
MARKS = (
    (attendance.THERE, pgettext_lazy("roll", "已到")),
    (attendance.AWAY, gettext_lazy("未到")),
)
# An excuse is stored on the sign-up, so nobody else can be given one.
SIGN_UP_MARKS = (*MARKS, (attendance.EXCUSED, pgettext_lazy("roll", "请假")))


class _ParticipantForm(ActivityActionForm):
    """A base form for the person who signs up: the viewer, or somebody named by a worker or organiser."""

    who = AnybodyField(
        label=gettext_lazy("报名人"),
        phone="phone",
        day="signed_on",
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    phone = PhoneField(
        label=gettext_lazy("来宾电话"), help_text=gettext_lazy("报名人没有居民档案时填写，用于通知活动变动")
    )

    @property
    def for_others(self) -> bool:
        """Return whether the viewer may sign up other people."""
        return self.runs or self.viewer.can_somewhere(RUN_PERMISSION)

    def adapt_fields(self) -> None:
        """Ask for a name only if the viewer may sign up other people."""
        if not self.for_others:
            del self.fields["who"], self.fields["phone"]
        elif self.names.searches:  # the viewer may search the residents' records
            self.fields["who"].help_text = _("填写姓名、门牌或卡号。如没有居民档案，请在姓名后加“不在册”")
        else:
            self.fields["who"].help_text = _("填写姓名或邻里卡卡号；为本人报名请留空")
            self.fields["who"].required = not self.viewer.person

    def resolve_participant(self) -> Person | GuestDetails | str:
        """Return the person who signs up: the one named, or else the viewer.

        A name with a number in "phone" is taken for a guest, unless a neighbour card or the viewer's search finds a
        resident.
        """
        if self.cleaned_data.get("who"):
            participant = self.names.resolve_field(self, "who", self.cleaned_data["phone"])
            is_in_scope = isinstance(participant, Person) and self.viewer.can(RUN_PERMISSION, participant.place_path)
            require(is_in_scope or self.runs, _("该人员不是本社区居民，请由主办社区代为报名。"))
            return participant

        if not self.viewer.person:
            raise Http404
        return Person.objects.get(uuid=self.viewer.person)


class SignUpForm(_ParticipantForm):
    """The form for signing up one person or a party to attend an activity."""

    others = build_textarea_field(
        gettext_lazy("同行人员"), 600, help_text=gettext_lazy("每行一个姓名；非本地居民请在姓名后加电话")
    )
    kept = forms.BooleanField(
        label=gettext_lazy("使用预留名额，不参加抽签（仅限住院、行动不便等无法报名的居民）"), required=False
    )
    namesake = forms.BooleanField(label=gettext_lazy("与名单中的同名者不是同一人"), required=False)
    same = forms.BooleanField(label=gettext_lazy("与名单中的同名者是同一人"), required=False)
    on_paper = forms.BooleanField(
        label=gettext_lazy("补录截止前的纸质报名"),
        required=False,
        help_text=gettext_lazy("勾选后参加今晚的抽签，否则排在候补末位。"),
    )

    def adapt_fields(self) -> None:
        """Remove the fields that do not apply; ask about namesakes only after a first submission."""
        super().adapt_fields()
        has_reserved_seats = self.file.row.kept > 0
        if not (self.runs and has_reserved_seats):
            del self.fields["kept"]
        if not (self.for_others and self.is_bound):
            del self.fields["namesake"], self.fields["same"]
        if not can_paper_sign_ups_join_lottery(self.file.row, self.viewer, self.file.now):
            del self.fields["on_paper"]

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the party, beginning with the person who signs up, and the chosen options."""
        cleaned = self.cleaned_data
        party = [self.resolve_participant(), *self.names.resolve_names(self, "others", strangers=False)]
        option_names = ("kept", "namesake", "same", "on_paper", "signed_on", "key")
        options = {name: cleaned[name] for name in option_names if name in cleaned}
        return {"party": party} | options


class CounterSignUpForm(SignUpForm):
    """The sign-up form for staff at the service counter, where names are typed one after another."""

    signed_on = ActDayField(label=gettext_lazy("报名日期"))

    def adapt_fields(self) -> None:
        """Put the cursor in the name field."""
        super().adapt_fields()
        self.fields["who"].widget.attrs["autofocus"] = True


class CancelSignUpForm(forms.Form):
    """The form for cancelling the sign-up of a whole party or of one member."""

    only = forms.ChoiceField(label=gettext_lazy("退出人员"), required=False)

    def __init__(self, *args: Any, party: Sequence[SignUp], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [("", _("全部")), *((str(sign_up.uuid), sign_up.who) for sign_up in party)]
        self.fields["only"].choices = choices  # type: ignore[attr-defined]


class _ShiftSelect(forms.RadioSelect):
    """Radio buttons for shifts, rendered by a single template because a festival has dozens."""

    template_name = "culture/shifts.html"


class ShiftSignUpForm(_ParticipantForm):
    """The form for taking a shift, at a given occasion or at any that still needs helpers."""

    shift = forms.ChoiceField(label=gettext_lazy("服务场次"), widget=_ShiftSelect)
    signed_on = DayField(
        label=gettext_lazy("纸质报名日期"),
        required=False,
        help_text=gettext_lazy("仅补录纸质报名时填写。如点名册已录入，请同时更正点名册。"),
    )

    def adapt_fields(self) -> None:
        """Offer the open shifts; one that was filled meanwhile is refused by the action, with the reason."""
        super().adapt_fields()
        now = self.file.now
        if self.occasion and self.occasion.starts_at <= now and may_enter_paper_sign_ups(self.file.row, self.viewer):
            self.fields["signed_on"].required = self.occasion.ends_at <= now
        else:
            del self.fields["signed_on"]

        if self.occasion:
            del self.fields["shift"]
        else:
            self._set_shift_choices()

    def _set_shift_choices(self) -> None:
        posted_shift = self.data.get("shift")
        shown_slots = self.file.slots_needing_helpers[:MAX_SHIFTS_SHOWN]
        if posted_shift:  # it stays a valid choice even if it has been filled meanwhile
            posted_slots = [slot for slot in self.file.slots if str(slot.row.uuid) == posted_shift]
            shown_slots += [slot for slot in posted_slots if slot not in shown_slots]

        choices_by_day = []
        for day, day_slots in group_programme_by_day(shown_slots):
            choices = [(str(slot.row.uuid), self._format_shift_label(slot)) for slot in day_slots]
            choices_by_day.append((format_day_with_weekday(day), choices))
        self.set_choices("shift", choices_by_day)

        if len(shown_slots) == 1:
            self.initial["shift"] = str(shown_slots[0].row.uuid)

    def _format_shift_label(self, slot: ProgrammeSlot) -> str:
        shift = slot.row.hours if slot.activity is self.file.row else f"{slot.row.hours} {slot.activity.title}"
        gap = _("还缺 %(n)s 人") % {"n": slot.missing_helpers}
        return f"{shift} · {gap}"

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the helper and the shift; a sub-activity's shift is booked under that sub-activity's number."""
        arguments = {"people": [self.resolve_participant()], "key": self.cleaned_data["key"]}
        if self.occasion:
            return arguments | {"order": self.occasion.order, "signed_on": self.cleaned_data.get("signed_on")}
        slot = next(slot for slot in self.file.slots if str(slot.row.uuid) == self.cleaned_data["shift"])
        return arguments | {"number": slot.activity.number, "order": slot.row.order}


class AttendanceForm(ActivityActionForm):
    """The form for typing in a paper attendance list, with a field of buttons per person."""

    rest = forms.BooleanField(label=gettext_lazy("未标记的人员均已到场"), required=False)
    others = build_textarea_field(
        gettext_lazy("未报名的到场人员"), 4000, help_text=gettext_lazy("每行一个姓名；同名的请加门牌或卡号")
    )
    guests = WholeNumberField(
        label=gettext_lazy("未留名的人数"), required=False, min_value=0, max_value=MAX_UNNAMED_ATTENDEES
    )
    signed = forms.BooleanField(required=False)
    based_on = forms.CharField(widget=forms.HiddenInput, required=False, max_length=40)

    def adapt_fields(self) -> None:
        """Prefill the recorded attendance and remove the fields that do not apply."""
        assert self.occasion is not None  # noqa: S101 - attendance is always taken for one occasion
        activity = self.file.row
        self.initial["guests"] = self.occasion.guests or None
        # Set on the field, so that a refused form that is shown again keeps the version it was based on.
        self.fields["based_on"].initial = attendance.get_attendance_version(self.occasion)

        # At some kinds of activity, helpers earn hours in the time bank. Those must be confirmed by somebody other than
        # the person who records attendance, so the leader's signature counts only if the viewer is not the leader.
        has_helpers = any(line.sign_up and line.sign_up.occasion_id for line in self.lines)
        credits_helpers = activity.traits.earns and has_helpers
        if credits_helpers and activity.leader and str(activity.leader.uuid) != self.viewer.person:
            template = _("%(name)s已在纸质点名册上签名，证明志愿者的到场情况属实")
            self.fields["signed"].label = template % {"name": activity.leader.name}
        else:
            del self.fields["signed"]

        is_already_recorded = self.occasion.rolled_at is not None
        if is_already_recorded or not self.lines:
            del self.fields["rest"]

        day = to_local_date(self.occasion.starts_at)
        for line in self.lines:
            label = format_name_with_departure(line.name, line.person, day)
            marks = SIGN_UP_MARKS if line.sign_up else MARKS
            self.fields[f"m-{line.key}"] = forms.ChoiceField(
                label=label, choices=marks, initial=line.mark, required=False, widget=forms.RadioSelect
            )

    @cached_property
    def lines(self) -> list[attendance.AttendanceRow]:
        """Return the rows of the attendance list as it is stored."""
        assert self.occasion is not None  # noqa: S101 - as above
        return attendance.list_attendance_rows(self.file.row, self.occasion)

    def list_rows(self) -> list[tuple[attendance.AttendanceRow, forms.BoundField, str]]:
        """Return each row of the attendance list with its field and its mark, as sent or else as stored."""
        rows = [(line, self[f"m-{line.key}"]) for line in self.lines]
        return [(line, field, field.value() or line.mark) for line, field in rows]

    def list_other_fields(self) -> list[forms.BoundField]:
        """Return the visible fields below the attendance list."""
        questions = [name for name in self.fields if name.startswith("who-")]
        return [self[name] for name in ("rest", "others", *questions, "guests", "signed") if name in self.fields]

    def _resolve_unlisted_attendees(self) -> list[Attendee]:
        """Return the people typed below the list, refusing a bare name that the list already has."""
        listed_names = {build_name_key(line.name) for line in self.lines}
        attendees = []
        day = to_local_date(self.occasion.starts_at) if self.occasion else None
        for typed in self.names.resolve_names(self, "others", strangers=True, on=day):
            attendee: Attendee = typed
            if isinstance(typed, GuestDetails) and not typed.phone:
                attendee = typed.name  # without a telephone the guest cannot be notified, so no record is made
            is_duplicate = isinstance(attendee, str) and build_name_key(attendee) in listed_names
            require(
                not is_duplicate, _("点名册中已有%(name)s。如为同名的另一人，请计入未留名的人数。") % {"name": attendee}
            )
            attendees.append(attendee)
        return attendees

    def build_action_arguments(self) -> dict[str, Any]:
        """Return who attended and who was excused, refusing if a signed-up person is unmarked.

        An absence costs lottery tickets, so it is never assumed.
        """
        cleaned = self.cleaned_data
        are_unmarked_present = cleaned.get("rest")
        present_marks = {attendance.THERE, ""} if are_unmarked_present else {attendance.THERE}
        marked_lines = [(line, mark) for line, _field, mark in self.list_rows()]
        if not are_unmarked_present:
            unmarked_names = [line.name for line, mark in marked_lines if line.sign_up and not mark]
            names = _("、").join(unmarked_names[:_MAX_NAMES_IN_REFUSAL])
            require(not unmarked_names, _("以下人员尚未标记：%(names)s。") % {"names": names})

        came: list[Attendee] = [line.who for line, mark in marked_lines if mark in present_marks]
        came += self._resolve_unlisted_attendees()

        optional_arguments: dict[str, Any] = {
            name: cleaned[name] for name in ("signed", "based_on", "key") if name in cleaned
        }
        return {
            "order": self.occasion.order if self.occasion else 0,
            "came": came,
            "excused": [line.sign_up for line, mark in marked_lines if line.sign_up and mark == attendance.EXCUSED],
            "guests": cleaned["guests"] or 0,
            **optional_arguments,
        }
