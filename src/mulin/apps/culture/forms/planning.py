"""Forms for announcing and editing an activity: description, dates, places and money.

A `place` is the community or street (sub-district) that holds the activity, whereas `places` is its number of seats.
In an `ActivityActionForm`, `self.file` holds the activity's details: `file.row` is the `Activity`, and each of
`file.slots` describes one date, whose `Occasion` is `slot.row`. A festival has sub-activities, and its `slots` include
their dates too. `self.occasion` is the date that the form is about, or None if it is about the whole activity.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime
from typing import Any

from django import forms
from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.dates import MOST_HELPERS, OccasionPlan
from mulin.apps.culture.actions.participants import Participant
from mulin.apps.culture.actions.planning import MAX_TEXT_LENGTH, ActivityDescription, PlaceSettings
from mulin.apps.culture.forms.step_form import ActivityActionForm, NameResolver, build_textarea_field
from mulin.apps.culture.models import Activity
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules import kinds, sign_up_period
from mulin.apps.culture.rules.money import KINDS as MONEY_KINDS
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.dates import ZONE, to_local_date
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import ClockField, MomentField, PlannedDayField, TokenField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.i18n.date_formats import format_day_with_weekday
from mulin.core.places import bookings
from mulin.core.places.models import Facility, Place
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.queries import COMMUNITIES, get_community_path, is_community_alone
from mulin.core.records import money_forms
from mulin.core.records.calendar import describe_holidays, get_cached_calendar
from mulin.core.refusals import require

MOST_PLACES = 20_000
MOST_WEEKS = 53
ORGANISING = (
    GroupKind.ASSOCIATION,
    GroupKind.TEAM,
    GroupKind.COMMITTEE,
    GroupKind.BRANCH,
    GroupKind.BUREAU,
    GroupKind.OFFICE,
)


class _RoomChoiceForm(forms.Form):
    """A base form with a choice of rooms, those of the activity's community first."""

    room = forms.ChoiceField(label=_("场地"), required=False)

    def set_room_choices(self, rooms: Sequence[Facility], home: str, nowhere: object = _("其他地点")) -> None:
        """Set the room choices, each labelled with its number of seats, and keep the rooms by uuid in `self.rooms`.

        `home` is the path of the community whose rooms come first, and `nowhere` labels the empty choice.
        """
        home_rooms_first = sorted(rooms, key=lambda room: room.place_path != home)
        self.rooms = {str(room.uuid): room for room in home_rooms_first}

        room_choices = []
        for room_uuid, room in self.rooms.items():
            label = room.title
            if room.capacity:
                label = _("%(room)s（%(n)s 座）") % {"room": room.title, "n": room.capacity}
            room_choices.append((room_uuid, label))
        self.fields["room"].choices = [("", nowhere), *room_choices]  # type: ignore[attr-defined]


class _ScheduleForm(_RoomChoiceForm):
    """A base form for one date, or for the same hours in several consecutive weeks."""

    day = PlannedDayField(label=_("日期"))
    starts = ClockField(label=_("开始时间"))
    ends = ClockField(label=_("结束时间"))
    weeks = WholeNumberField(label=_("每周一次，总次数"), required=False, min_value=1, max_value=MOST_WEEKS)
    skips_holidays = forms.BooleanField(label=_("每周一次的活动跳过节假日，总次数不变"), required=False)
    spot = forms.CharField(label=_("具体位置"), max_length=60, required=False, help_text=_("例如“东门”“3 号桌”"))
    helpers = WholeNumberField(label=_("每场志愿者人数"), required=False, min_value=0, max_value=MOST_HELPERS)

    WHEN = ("day", "starts", "ends", "weeks", "skips_holidays", "room", "spot", "helpers")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        day_field: Any = self.fields["day"]
        day_field.describe_day = self.describe_schedule

    def _read_sent_value(self, name: str) -> Any:
        """Return the value of a field that is cleaned after the day, or None if it is absent or wrong."""
        if name in self.cleaned_data:
            return self.cleaned_data[name]
        try:
            return self.fields[name].clean(self[name].data) if name in self.fields else None
        except forms.ValidationError:
            return None

    def _list_weekly_days(self, first_day: date) -> list[date]:
        count = self._read_sent_value("weeks") or 1
        skips_holidays = count > 1 and self._read_sent_value("skips_holidays")
        return get_cached_calendar().list_weekly_days(first_day, count, skips_holidays=skips_holidays)

    def list_all_days(self, first_day: date) -> list[date]:
        """Return every day that the form plans."""
        return self._list_weekly_days(first_day)

    def describe_schedule(self, first_day: date) -> str:
        """Return what the user should know about the planned days before they are published, or ""."""
        days = self.list_all_days(first_day)
        holidays = describe_holidays(days)
        if holidays and len(set(days)) > 1:
            holidays = gettext("有场次遇到假日：%(holidays)s") % {"holidays": holidays}

        weekly_days = self._list_weekly_days(first_day)
        if len(weekly_days) > 1 and describe_holidays(weekly_days):
            return gettext("%(holidays)s，可在下方勾选跳过") % {"holidays": holidays}
        return holidays

    def list_planned_occasions(self) -> list[OccasionPlan]:
        """Return one planned activity date (occasion) for each week."""
        cleaned = self.cleaned_data
        days = self._list_weekly_days(cleaned["day"])
        return [
            OccasionPlan(
                starts=datetime.combine(day, cleaned["starts"], ZONE),
                ends=datetime.combine(day, cleaned["ends"], ZONE),
                room=self.rooms.get(cleaned["room"]),
                spot=cleaned["spot"],
                helpers=cleaned["helpers"] or 0,
            )
            for day in days
        ]


class _DescriptionForm(forms.Form):
    """A base form for an activity's description and leader."""

    title = PublicTextField(label=_("活动名称"), max_length=60)
    text = PublicTextField(
        label=_("活动介绍"),
        max_length=MAX_TEXT_LENGTH,
        required=False,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("活动内容、授课人、需自带的物品"),
    )
    leader = AnybodyField(
        label=_("老师或带队人"),
        day="day",
        required=False,
        help_text=_(
            "填写姓名或卡号，外聘人员请在姓名后加电话。姓名不公开。老师或带队人可用邻里卡登录，点名或调整时间。"
        ),
    )
    needs = PublicTextField(label=_("所需物资"), max_length=200, required=False, help_text=_("例如：桌椅、电源、热水"))
    rain_plan = PublicTextField(label=_("雨天预案"), max_length=200, required=False)
    hope = PublicTextField(label=_("活动目标"), max_length=200, required=False)
    hoped = WholeNumberField(label=_("预计人次"), required=False, min_value=1, max_value=1_000_000)

    WORDS = ("title", "text", "needs", "rain_plan", "hope", "hoped")

    def to_activity_description(self) -> ActivityDescription:
        """Return the cleaned data as an activity description."""
        return ActivityDescription(**{name: self.cleaned_data[name] for name in self.WORDS})


class NewActivityForm(_DescriptionForm, _ScheduleForm):
    """The form for a new activity, or for a new sub-activity of `parent`."""

    key = TokenField(required=False)
    kind = forms.ChoiceField(label=_("类别"))
    place = forms.ChoiceField(label=_("举办范围"))
    group = forms.ChoiceField(label=_("主办组织"), required=False)
    places = WholeNumberField(
        label=pgettext_lazy("activity", "名额"),
        required=False,
        min_value=1,
        max_value=MOST_PLACES,
        help_text=_("留空则按场地座位数"),
    )
    kept = WholeNumberField(
        label=_("其中预留名额（供无法报名的居民）"), required=False, min_value=0, max_value=MOST_PLACES
    )
    closes_at = MomentField(label=_("报名截止时间"), required=False, help_text=_("留空则为首场前三天"))
    sentence = forms.CharField(
        label=_("抽签用语"),
        max_length=60,
        required=False,
        help_text=_("事先公布，仅保留文字和数字。留空则使用“%(words)s”")
        % {"words": sign_up_period.DEFAULT_DRAW_PHRASE},
    )
    pupils = build_textarea_field(
        _("现有学员"), 8000, rows=5, help_text=_("已经开课的，日期填第一次课，在此粘贴学员名单，每行一人。姓名不公开。")
    )
    then_post = forms.BooleanField(label=_("发布后发到群里"), required=False, initial=True)

    # "leader_is" is added by `resolve_leader` if the typed name is in doubt; it holds the resident who was chosen.
    # Only a copy has "other_dates" and "programme".
    PARTS = (
        (_("基本信息"), ("kind", "title", "text", "place", "group", "leader", "leader_is")),
        (_("时间和地点"), (*_ScheduleForm.WHEN, "other_dates", "programme")),
        (_("报名和名额（课程、邻里活动）"), ("places", "kept", "closes_at", "sentence", "pupils")),
        (_("筹备和目标"), ("needs", "rain_plan", "hope", "hoped", "then_post")),
    )

    def __init__(self, *args: Any, viewer: Viewer, parent: Activity | None, today: date, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.viewer = viewer
        self.parent = parent
        self.viewer_is_staff = viewer.can_somewhere(RUN_PERMISSION)  # not merely a group's officer

        # What the choices of group and of place stand for, by their values.
        self.groups = {str(group.uuid): group for group in self._list_organising_groups(today)}
        places = Place.objects.standing().filter(kind__in=(PlaceKind.STREET, *COMMUNITIES)).order_by("path")
        self.places_by_path = {place.path: place for place in places}

        self._set_kind_choices()
        self._set_group_choices()
        home = self._set_place_choices()
        self.set_room_choices(list(bookings.list_bookable_rooms(today)), home)
        if parent:
            del self.fields["then_post"]
        if parent or not self.viewer_is_staff:
            del self.fields["pupils"]

    def describe_schedule(self, first_day: date) -> str:
        """Also say that the series is taken to have begun, as its first day may be mistyped."""
        days = self.list_all_days(first_day)
        past_count = sum(day < timezone.localdate() for day in days)
        remarks = [super().describe_schedule(first_day)]
        if 0 < past_count < len(days):
            remarks.append(gettext("已举办 %(n)s 次，无需补点名") % {"n": past_count})
        return gettext("；").join(filter(None, remarks))

    def list_pupils(self) -> list[Participant]:
        """Return the people who already take part; the user is asked about doubtful names."""
        if not self.cleaned_data.get("pupils"):
            return []

        require(kinds.KINDS[self.cleaned_data["kind"]].signs_up, _("此类活动无需报名。请清空现有学员，或更换类别。"))
        pupils = NameResolver(self.viewer, None, runs=True).resolve_names(self, "pupils", strangers=False)
        places = self.cleaned_data["places"]
        require(
            not places or len(pupils) <= places, _("现有学员 %(n)s 人，多于名额，请调整名额。") % {"n": len(pupils)}
        )
        return pupils

    def list_part_arguments(self) -> list[dict[str, Any]]:
        """Return the keyword arguments for announcing each part that comes with the activity."""
        return []

    def _list_organising_groups(self, today: date) -> QuerySet[Group]:
        may_organise = Q(pk__in=list_groups_managed_by(self.viewer, today))
        may_organise |= Q(self.viewer.build_scope_filter(RUN_PERMISSION), kind__in=ORGANISING)
        if self.parent:  # any group may have a stall
            may_organise |= Q(kind__in=(GroupKind.ASSOCIATION, GroupKind.TEAM))
        return Group.objects.filter(may_organise, ended_on=None).order_by("kind", "pk")

    def _set_kind_choices(self) -> None:
        kind_field: Any = self.fields["kind"]
        choices = kinds.list_activity_kind_choices()
        if self.parent:  # a part cannot have parts of its own
            choices = [(code, label) for code, label in choices if not kinds.KINDS[code].has_parts]
        kind_field.choices = choices

    def _set_group_choices(self) -> None:
        group_field: Any = self.fields["group"]
        choices: list[tuple[str, Any]] = [(group_uuid, group.title) for group_uuid, group in self.groups.items()]
        may_omit_group = self.viewer_is_staff or self.parent
        group_field.required = not may_omit_group
        group_field.choices = [("", _("社区主办")), *choices] if may_omit_group else choices

    def _set_place_choices(self) -> str:
        """Offer the places where the viewer runs activities, or remove the field; return the likeliest place's path."""
        if self.parent:  # a part is held where its festival is
            del self.fields["place"]
            return self.parent.place_path

        choices = [
            (path, place.title) for path, place in self.places_by_path.items() if self.viewer.can(RUN_PERMISSION, path)
        ]
        if not choices:
            del self.fields["place"]
            return ""

        place_field: Any = self.fields["place"]
        # In an installation that one community runs by itself, there are only the street and that community, so there
        # is nothing to choose. The choices are ordered by path, which puts the community last.
        if is_community_alone():
            community_path, community_title = choices[-1]
            choices = [(community_path, community_title)]
            place_field.widget = forms.HiddenInput()
            place_field.initial = community_path
        place_field.choices = choices

        first_path, _title = choices[0]
        return first_path

    def parts(self) -> list[tuple[Any, list[forms.BoundField]]]:
        """Return the bound fields grouped under their headings."""
        listed_names = {name for _title, names in self.PARTS for name in names}
        question_names = [field.name for field in self.visible_fields() if field.name not in listed_names]

        parts = []
        for title, names in self.PARTS:
            # The questions about doubtful pupils stand below their list.
            shown_names = [*names, *question_names] if "pupils" in names else names
            parts.append((title, [self[name] for name in shown_names if name in self.fields]))
        return parts

    def arguments(self) -> dict[str, Any]:
        """Return the keyword arguments for announcing the activity."""
        cleaned = self.cleaned_data
        group = self.groups.get(self.cleaned_data["group"])
        path = self.parent.place_path if self.parent else cleaned.get("place")
        if not path:  # without a choice of place, the activity is held in its group's community
            group_path = group.place_path if group else ""
            path = get_community_path(group_path)

        return {
            "kind": cleaned["kind"],
            "words": self.to_activity_description(),
            "place": self.places_by_path[path],
            "when": self.list_planned_occasions(),
            "group": group,
            # With `runs`, the viewer counts as the organiser, and may also name the leader by a neighbour card.
            "leader": NameResolver(self.viewer, self.parent, runs=True).resolve_leader(self, "leader"),
            "parent": self.parent,
            "seats": PlaceSettings(
                places=cleaned["places"],
                kept=cleaned["kept"] or 0,  # seats reserved for residents who cannot sign up
                closes_at=cleaned["closes_at"],
                words=cleaned["sentence"],  # the published phrase that seeds the lottery
            ),
            "key": cleaned["key"],
        }


class EditActivityForm(ActivityActionForm, _DescriptionForm):
    """The form for editing an activity's description and leader."""

    def adapt_fields(self) -> None:
        """Prefill the activity's current description and leader."""
        activity = self.file.row
        self.initial.update({name: getattr(activity, name) for name in self.WORDS})
        self.initial["leader"] = activity.leader.name if activity.leader else ""

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the new description and leader; an unchanged name keeps the current leader."""
        is_unchanged = self.cleaned_data["leader"] == self.initial["leader"]
        leader = self.file.row.leader if is_unchanged else self.names.resolve_leader(self, "leader")
        return {"words": self.to_activity_description(), "leader": leader, "key": self.cleaned_data["key"]}


class AddOccasionsForm(ActivityActionForm, _ScheduleForm):
    """The form for adding dates to an activity, prefilled from its last date."""

    def adapt_fields(self) -> None:
        """Set the room choices and prefill hours, location and helpers from this or the last occasion."""
        self.order_fields(self.WHEN)
        self.set_room_choices(self.file.rooms, self.file.row.place_path)

        if self.occasion:  # the subclass `MoveOccasionForm` has one: the date to be changed
            occasions = [self.occasion]
        else:  # the activity's own dates, without those of its sub-activities
            occasions = [slot.row for slot in self.file.slots if slot.activity == self.file.row]
        if not occasions:
            return

        occasion = occasions[-1]
        self.initial.update(
            {
                "starts": occasion.starts_at.astimezone(ZONE).time(),
                "ends": occasion.ends_at.astimezone(ZONE).time(),
                "room": str(occasion.room.uuid) if occasion.room else "",
                "spot": occasion.spot,
                "helpers": occasion.helpers_wanted,
            }
        )

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the planned occasions and the form token."""
        return {"when": self.list_planned_occasions(), "key": self.cleaned_data["key"]}


class MoveOccasionForm(AddOccasionsForm):
    """The form for changing one occasion's time, place or number of helpers."""

    why = PublicTextField(
        label=_("调整原因（公开）"), max_length=120, required=False, help_text=_("仅修改志愿者人数时无需填写")
    )

    def adapt_fields(self) -> None:
        """Remove the weekly repetition and prefill the occasion's day."""
        super().adapt_fields()
        del self.fields["weeks"]
        del self.fields["skips_holidays"]
        self.initial["day"] = to_local_date(self.occasion.starts_at) if self.occasion else None

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the occasion's number, its new time and place, and the reason."""
        cleaned = self.cleaned_data
        (plan,) = self.list_planned_occasions()
        return {
            "order": self.occasion.order if self.occasion else None,
            "to": plan,
            "why": cleaned["why"],
            "key": cleaned["key"],
        }


class CancelOccasionForm(ActivityActionForm):
    """The form for the public reason for cancelling an occasion."""

    why = PublicTextField(label=_("原因（公开）"), max_length=120)


class LotteryPostedForm(ActivityActionForm):
    """The form for the day on which a lottery's result was put on the notice board."""

    on = ActDayField(label=_("张贴日期"))


class ChangeDayForm(ActivityActionForm, _RoomChoiceForm):
    """The form for moving or cancelling all of an activity's occasions on one day."""

    ALL = "all"
    day = forms.ChoiceField(label=_("原定日期"))
    how = forms.ChoiceField(
        label=_("处理方式"),
        widget=forms.RadioSelect,
        choices=[("move", _("改期或更换场地")), ("cancel", _("全部取消"))],
    )
    to = PlannedDayField(label=_("新日期"), required=False)
    why = PublicTextField(label=_("原因（公开）"), max_length=120)

    def adapt_fields(self) -> None:
        """Offer the days that still have an occasion that can be changed."""
        self.order_fields(["day", "how", "to", "room", "why"])
        self.set_room_choices(self.file.rooms, self.file.row.place_path, nowhere=_("场地不变"))

        # A slot is `open` if it is neither over nor cancelled. `came` is its recorded number of attendees; an occasion
        # that has any has taken place, even if its time is not over.
        changeable_slots = (slot for slot in self.file.coming_slots if slot.open and not slot.row.came)
        days = dict.fromkeys(to_local_date(slot.row.starts_at) for slot in changeable_slots)
        day_choices = [(str(day), format_day_with_weekday(day)) for day in days]
        self.set_choices("day", [*day_choices, (self.ALL, _("全部未举办的场次"))])

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the move or cancellation; cancelling must be chosen, never inferred from empty fields."""
        cleaned = self.cleaned_data
        room = self.rooms.get(self.cleaned_data["room"])
        is_move = bool(cleaned["to"] or room)
        require(is_move or cleaned["how"] == "cancel", _("请填写新日期或选择其他场地。"))
        require(not is_move or cleaned["how"] == "move", _("已选择取消，请勿填写新日期和场地。"))
        day = None if cleaned["day"] == self.ALL else date.fromisoformat(cleaned["day"])
        return {"day": day, "to": cleaned["to"], "room": room, "why": cleaned["why"], "key": cleaned["key"]}


class PlaceCountsForm(ActivityActionForm):
    """The form for changing an activity's total and reserved seats."""

    places = WholeNumberField(label=pgettext_lazy("activity", "名额"), min_value=1, max_value=MOST_PLACES)
    kept = WholeNumberField(
        label=_("其中预留名额（供无法报名的居民）"),
        min_value=0,
        max_value=MOST_PLACES,
        help_text=_("调低后，空出的名额将按顺序分给候补人员"),
    )

    def adapt_fields(self) -> None:
        """Prefill the activity's current numbers of seats."""
        self.initial.update({"places": self.file.row.places, "kept": self.file.row.kept})


class SignUpDeadlineForm(ActivityActionForm):
    """The form for changing an activity's sign-up deadline."""

    closes_at = MomentField(label=_("报名截止时间"), help_text=_("最迟为首场前一天"))

    def adapt_fields(self) -> None:
        """Prefill the current sign-up deadline."""
        self.initial["closes_at"] = self.file.row.closes_at


class ActivityMoneyForm(ActivityActionForm, money_forms.MoneyForm):
    """The form for one actual or planned line of an activity's income or spending."""

    planned = forms.TypedChoiceField(
        label=_("记录类型"),
        choices=[("no", _("实际收支")), ("yes", _("预算"))],
        coerce=lambda value: value == "yes",
        widget=forms.RadioSelect,
    )
    field_order = ("planned",)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, kinds=MONEY_KINDS, **kwargs)

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the line of money and the form token."""
        return {
            "sums": [replace(self.build_money_line(), planned=self.cleaned_data["planned"])],
            "key": self.cleaned_data["key"],
        }


class ReverseMoneyForm(ActivityActionForm, money_forms.MoneyReversalForm):
    """The form for reversing one of the activity's own lines of money."""

    def __init__(self, *args: Any, file: ActivityDetails, **kwargs: Any) -> None:
        own_lines = [line for line in file.money if line.thread_id == file.row.thread_id]
        super().__init__(*args, file=file, rows=own_lines, **kwargs)

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the line to reverse, the reason and the form token."""
        return {"uuid": self.cleaned_data["line"], "why": self.cleaned_data["why"], "key": self.cleaned_data["key"]}
