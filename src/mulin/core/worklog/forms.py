"""The one form that writes up a meeting or an activity (补记), and the form for its files."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, datetime, time
from functools import cached_property
from typing import Any, cast

from django import forms
from django.core.validators import MaxLengthValidator
from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.participants import ParticipantQuestions
from mulin.core.access.past_places import locate_place_on
from mulin.core.dates import ZONE
from mulin.core.forms.fields import (
    ClockField,
    DayField,
    ManyFilesInput,
    TickedKeysField,
    TokenForm,
    WholeNumberField,
    read_sent_day,
)
from mulin.core.forms.public_text import PublicTextField
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.meetings.forms.scheduling import filter_procedures_for_places
from mulin.core.meetings.queries.procedures import list_procedures_in_force
from mulin.core.people.matching.name_lists import ListedName, NameQuestions, match_name_list
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import (
    find_latest_successor,
    get_community_path,
    list_permitted_places,
    map_merged_communities,
)
from mulin.core.refusals import catch_refusal, require
from mulin.core.workbench.pasting import PasteField
from mulin.core.worklog import queries
from mulin.core.worklog.actions import NoteInput, WriteupInput
from mulin.core.worklog.files import list_temporary_files
from mulin.core.worklog.models import PARTY_CATEGORIES, Category, PartyForm, Writeup
from mulin.core.worklog.proceedings import Proceedings, Sitting
from mulin.core.worklog.proceedings_fields import ProceedingsFields
from mulin.core.worklog.sources import PARTY_DAY, Attendee, Event, EventDetails, EventFacts, get_event_source

MAX_NOTES = 60
MAX_HEADCOUNT = 50_000
SPARE_NOTES = 3
LONGEST_TEXT = 4000
_MAX_TITLE_LENGTH = 60  # and of a room
_MAX_NAME_LENGTH = 120
_MAX_OUTCOME_LENGTH = 2000
_SERVICE_MINUTES = range(30, 8 * 60 + 1, 30)  # every half hour up to eight hours
PARTY_PERMISSION = "meeting.call"
FIELDS_BY_FACT = {
    "title": ("title",),
    "starts_at": ("day", "clock"),
    "room": ("room",),
    "group": ("group",),
    "attendees": ("ticked", "names", "headcount"),
}
PARTY_FORM_WORDS = {
    PartyForm.ASSEMBLY: "党员大会",
    PartyForm.COMMITTEE: "支委会|支部委员会",
    PartyForm.SUBGROUP: "党小组",
    PartyForm.LECTURE: "党课",
}


class HeldUploadsField(forms.FileField):
    """An optional input for several files, which the form only shows: the view has stored them already."""

    def __init__(self, *, label: Any, accept: str) -> None:
        super().__init__(label=label, required=False, widget=ManyFilesInput(attrs={"accept": accept}))

    def clean(self, data: Any, initial: Any = None) -> None:
        """Accept anything; each file was checked when it was stored."""


class AttendeeKeysField(TickedKeysField):
    """The keys of the ticked attendees; for somebody who is not on the roll, the key holds the whole name."""

    widget = forms.MultipleHiddenInput
    LONGEST = 130


class UploadsForm(TokenForm):
    """The base of forms with photos and signed sheets, which `files.hold_uploads` stores before validation."""

    photo = HeldUploadsField(label=gettext_lazy("照片"), accept="image/*")
    sheet = HeldUploadsField(label=gettext_lazy("签到表"), accept="image/*,application/pdf")

    def __init__(self, *args: Any, viewer: Viewer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.viewer = viewer
        self.fields["key"].required = True

        token = self.data.get("key", "").replace("\x00", "")
        if token:
            # A held file's role is the name of the field through which it was uploaded.
            held_counts = Counter(list_temporary_files(token, viewer).values_list("role", flat=True))
            for role, count in held_counts.items():
                if role in self.fields:
                    self.fields[role].help_text = _("已上传 %(n)s 个，无需重复选择") % {"n": count}


class EventFilesForm(UploadsForm):
    """The form that adds and deletes an event's files, or says that none are needed."""

    removed = TickedKeysField(label=gettext_lazy("要删除的文件"), required=False)
    no_photos = forms.BooleanField(label=gettext_lazy("本场无需照片"), required=False)
    no_sheet = forms.BooleanField(label=gettext_lazy("本场无需签到表"), required=False)

    def __init__(self, *args: Any, event: Event, viewer: Viewer) -> None:
        writeup = event.writeup
        initial = {"no_photos": not writeup.needs_photos, "no_sheet": not writeup.needs_sheet} if writeup else {}
        super().__init__(*args, viewer=viewer, initial=initial)


@dataclass(frozen=True)
class AttendeeChoice:
    """One name to tick; `note` says why a member may be unable to come."""

    attendee: Attendee
    note: str = ""
    is_ticked: bool = False


def list_organising_groups(viewer: Viewer) -> QuerySet[Group]:
    """Return the groups for which a viewer may write up events; a branch only for those who do its party work."""
    groups = Group.objects.filter(viewer.build_scope_filter(queries.PERMISSION), ended_on=None)
    hidden_branches = Group.objects.filter(kind=GroupKind.BRANCH).exclude(
        pk__in=Group.objects.filter(viewer.build_scope_filter(PARTY_PERMISSION))
    )
    return groups.exclude(pk__in=hidden_branches).select_related("place").order_by("place_path", "pk")


def _build_copy_initial(event: Event) -> dict[str, Any]:
    """Return the form's values for a copy of an event: only what its next date will have in common with it."""
    return {
        "category": event.category.value,
        # `event.counts_as` adds `PARTY_DAY` by itself for an event of that category. It is not a choice of this field.
        "counts_as": [code for code in event.counts_as if code != PARTY_DAY],
        "title": event.title,
        "clock": event.clock,
        "room": event.room,
        "place": event.place.path,
        "group": str(event.group.uuid) if event.group else "",
        "minutes": event.minutes or "",
    }


def _build_event_initial(event: Event, details: EventDetails) -> dict[str, Any]:
    """Return the form's values for editing an event."""
    return _build_copy_initial(event) | {
        "day": event.day,
        "ticked": [attendee.key for attendee in details.attendees],
        "headcount": event.headcount if event.headcount > len(details.attendees) else None,
        "agreed": event.writeup.agreed if event.writeup else "",
        "notified_on": event.writeup.notified_on if event.writeup else None,
        "based_on": event.version,
    }


class WriteupForm(UploadsForm):
    """The form for an event that has taken place: new, planned and now finished, or corrected."""

    category = forms.ChoiceField(label=gettext_lazy("类型"), widget=forms.RadioSelect)
    counts_as = forms.MultipleChoiceField(
        label=gettext_lazy("计入"), required=False, choices=PartyForm.choices, widget=forms.CheckboxSelectMultiple
    )
    title = forms.CharField(label=gettext_lazy("主题"), max_length=_MAX_TITLE_LENGTH)
    day = DayField(label=gettext_lazy("日期"))
    clock = ClockField(label=gettext_lazy("时间"), required=False)
    room = forms.CharField(label=gettext_lazy("地点"), required=False, max_length=_MAX_TITLE_LENGTH)
    group = forms.ChoiceField(label=gettext_lazy("组织"), required=False)
    place = forms.ChoiceField(label=gettext_lazy("所属社区"), required=False)
    minutes = forms.TypedChoiceField(
        label=gettext_lazy("服务时长"),
        required=False,
        coerce=int,
        help_text=gettext_lazy("经同事确认后，记入参加居民的爱心储蓄卡"),
    )
    ticked = AttendeeKeysField(required=False)
    names = PasteField(
        label=gettext_lazy("粘贴名单"), required=False, max_length=20_000, widget=forms.Textarea(attrs={"rows": 2})
    )
    headcount = WholeNumberField(label=gettext_lazy("总人数"), required=False, min_value=0, max_value=MAX_HEADCOUNT)
    agreed = forms.CharField(
        label=gettext_lazy("议定事项"),
        required=False,
        max_length=LONGEST_TEXT,
        widget=forms.Textarea(attrs={"rows": 2}),
    )
    notified_on = DayField(label=gettext_lazy("通知日期"), required=False)
    is_new = forms.BooleanField(label=gettext_lazy("不是同一场，另行记录"), required=False)
    based_on = forms.CharField(required=False, max_length=24, widget=forms.HiddenInput)

    def __init__(
        self,
        *args: Any,
        viewer: Viewer,
        today: date,
        event: Event | None = None,
        copied: Event | None = None,
        initial: Mapping[str, Any] | None = None,
        with_log: bool = True,
    ) -> None:
        """Build the form for a new event, for an existing `event`, or for a new one that starts as a `copied` one.

        Without `with_log` it has only what any organiser may enter: ticks on the event's own list, the headcount and
        the public summary.
        """
        self.with_log = with_log
        self.event = event
        self.details = queries.load_event_details(event) if event else EventDetails()
        self.duplicates: list[Event] = []  # similar events, which the view fills in before it refuses to save
        form_initial = dict(initial or {})
        if event:
            form_initial |= _build_event_initial(event, self.details)
        elif copied:
            form_initial |= _build_copy_initial(copied)
        super().__init__(*args, viewer=viewer, initial=form_initial)

        self.places = self._load_places_by_path()
        self.groups = self._load_groups_by_uuid()
        self._set_up_fields()
        self.proceedings = self._add_proceedings_fields(today, copied) if with_log else None
        self._read_sent_attendees(today)

    def _set_up_fields(self) -> None:
        """Fit the fields and their choices to the viewer and the event."""
        self._set_category_choices()
        self._set_place_and_group_choices()
        self._set_duration_choices()
        self._add_result_fields()
        self._lock_and_drop_fields()
        if self.with_log:
            self._add_note_fields()
        else:
            self.fields["category"].disabled = True
            self.fields["names"].disabled = True  # pasted names are looked up in the roll
            self.fields["key"].required = False  # only uploads depend on it

    def _add_proceedings_fields(self, today: date, copied: Event | None) -> ProceedingsFields | None:
        """Add the fields for opinions, votes and ratings, unless the event was planned as an activity."""
        event = self.event
        if event and event.own_url:
            is_meeting = Category.TALK in get_event_source(event).categories
            return ProceedingsFields(self, event.proceedings, self.details.questions, ()) if is_meeting else None

        stored = event.proceedings if event else Proceedings(procedure=copied.proceedings.procedure if copied else "")
        procedures = filter_procedures_for_places(list_procedures_in_force(today), self.places.values())
        return ProceedingsFields(self, stored, self.details.questions, procedures)

    def _read_sent_attendees(self, today: date) -> None:
        """Work out who can be ticked and whom the pasted names mean, from the group and day that were sent."""
        self.chosen_group = self.groups.get(self["group"].value())
        day = read_sent_day(self["day"]) or today
        ticked_keys = set(self["ticked"].value() or ())
        self.attendee_choices = self._list_attendee_choices(day, ticked_keys)
        offered_keys = {choice.attendee.key for choice in self.attendee_choices}
        self.has_stale_ticks = bool(ticked_keys - offered_keys)

        listed_names, self.names_error = self._match_pasted_names(day)  # `clean` reports the error
        # The questions add a field for each doubtful name. Only a volunteer needs a record, for her hours.
        self.name_questions: NameQuestions
        if self["category"].value() == Category.SERVICE:
            self.name_questions = ParticipantQuestions(self, listed_names, self.viewer, keeps_bare_names=True)
        else:
            self.name_questions = NameQuestions(self, listed_names)

    def _load_places_by_path(self) -> dict[str, Place]:
        places = [self.event.place] if self.event else list(list_permitted_places(self.viewer, queries.PERMISSION))
        if len(places) > 1 and map_merged_communities():  # nothing else tells for which of two an earlier event was
            places = list(list_permitted_places(self.viewer, queries.PERMISSION, ended=True))
        return {place.path: place for place in places}

    def _load_groups_by_uuid(self) -> dict[str, Group]:
        groups = list(list_organising_groups(self.viewer))
        if self.event and self.event.group:
            groups.append(self.event.group)
        return {str(group.uuid): group for group in groups}

    def _set_field_choices(self, name: str, choices: Iterable[tuple[Any, Any]]) -> None:
        cast("forms.ChoiceField", self.fields[name]).choices = list(choices)

    def _set_category_choices(self) -> None:
        """Offer the event's possible categories; the Party's ones and `counts_as` are only for party workers."""
        categories = get_event_source(self.event).categories if self.event and self.event.own_url else Category.values
        if not self.viewer.can_somewhere(PARTY_PERMISSION):
            categories = [code for code in categories if code not in PARTY_CATEGORIES]
            del self.fields["counts_as"]
        self._set_field_choices("category", [(code, label) for code, label in Category.choices if code in categories])

    def _set_place_and_group_choices(self) -> None:
        place_choices = [(path, place.title) for path, place in self.places.items()]
        self._set_field_choices("place", [("", _("与组织所在社区相同")), *place_choices])
        if len(self.places) == 1:
            del self.fields["place"]

        group_choices = [(group_uuid, group.title) for group_uuid, group in self.groups.items()]
        self._set_field_choices("group", [("", _("未指定")), *group_choices])

    def _set_duration_choices(self) -> None:
        durations = set(_SERVICE_MINUTES)
        if self.event and self.event.minutes:
            durations.add(self.event.minutes)
        duration_choices = [
            (minutes, _("%(hours)s 小时") % {"hours": f"{round(minutes / 60, 2):g}"}) for minutes in sorted(durations)
        ]
        self._set_field_choices("minutes", [("", _("不记时长")), *duration_choices])

    def _add_note_fields(self) -> None:
        """Add a row of fields for each note, which is one point of what was said, and spare rows for new notes.

        A row has the note's text, a tick that turns the note into a resident's report, and the stored note's id.
        Sets `note_count`, the number of rows, and `reported_ids`, the notes that have become reports.
        """
        stored_notes = queries.list_notes(self.event) if self.event else []
        self.reported_ids = {str(note.uuid) for note in stored_notes if note.report_number}
        # A submitted form keeps the number of rows that its page had.
        sent_count = sum(f"note-{index}" in self.data for index in range(MAX_NOTES))
        self.note_count = sent_count or min(len(stored_notes) + SPARE_NOTES, MAX_NOTES)

        for index in range(self.note_count):
            self.fields[f"note-{index}"] = forms.CharField(
                label=_("主要内容"),
                required=False,
                max_length=LONGEST_TEXT,
                widget=forms.Textarea(attrs={"rows": 2, "aria-labelledby": "notes-label"}),
            )
            self.fields[f"report-{index}"] = forms.BooleanField(label=_("转为诉求"), required=False)
            self.fields[f"stored-{index}"] = forms.CharField(required=False, max_length=36, widget=forms.HiddenInput)

        for index, note in enumerate(stored_notes):
            self.initial.update({f"note-{index}": note.text, f"stored-{index}": str(note.uuid)})

    def _add_result_fields(self) -> None:
        if self.details.outcome is not None or not self.with_log:
            self.initial["outcome"] = self.details.outcome
            self.fields["outcome"] = PublicTextField(
                label=_("活动总结（公开）"),
                required=bool(self.details.outcome) or not self.with_log,
                max_length=_MAX_OUTCOME_LENGTH,
                widget=forms.Textarea(attrs={"rows": 3}),
                help_text=_("请勿填写居民姓名。人数、时长和收支自动统计"),
            )

        for agenda_item in self.details.open_items:
            self.fields[f"result-{agenda_item.order}"] = PublicTextField(
                label=_("议题“%(title)s”的结果（公开）") % {"title": agenda_item.title},
                required=agenda_item.needs_result,
                help_text=_("已表决的无需填写") if agenda_item.order in self.details.questions.motions else "",
                max_length=LONGEST_TEXT,
                widget=forms.Textarea(attrs={"rows": 2}),
            )

    def _lock_and_drop_fields(self) -> None:
        """Lock what only the event's own page can change, and drop what a planned event has recorded already."""
        if self.event is None:
            return

        for fact in self.event.fixed:
            for name in FIELDS_BY_FACT[fact]:
                self.fields[name].disabled = True

        del self.fields["is_new"]
        is_planned_event = bool(self.event.own_url)  # only such an event has a page of its own
        if is_planned_event:
            del self.fields["minutes"], self.fields["notified_on"]
            # Its title or room may already exceed this form's limit, so the limit is added to the present length.
            for name in ("title", "room"):
                self.fields[name].validators = [MaxLengthValidator(len(self.initial[name]) + _MAX_TITLE_LENGTH)]

    def _list_attendee_choices(self, day: date, ticked_keys: set[str]) -> list[AttendeeChoice]:
        """Return the names to tick, once each: those recorded, those expected and the chosen group's members."""
        status_by_member = {
            Attendee(member.person.name, member.person): member.describe_status_on(day)
            for member in queries.list_event_members(self.chosen_group, day, self.viewer)
        }
        all_attendees = (*self.details.attendees, *self.details.expected, *status_by_member)
        attendees_by_key = {attendee.key: attendee for attendee in all_attendees}
        return [
            AttendeeChoice(attendee, note=status_by_member.get(attendee, ""), is_ticked=key in ticked_keys)
            for key, attendee in attendees_by_key.items()
        ]

    def _match_pasted_names(self, day: date) -> tuple[list[ListedName], str | None]:
        """Match the pasted names to residents; if the list is refused, return no names and the reason."""
        listed_names: list[ListedName] = []
        place = self._find_place()
        with catch_refusal() as outcome:
            text = self.fields["names"].to_python(self["names"].value()) or ""
            preferred_people = [choice.attendee.person for choice in self.attendee_choices if choice.attendee.person]
            place_path = find_latest_successor(place).path if place else ""  # the roll has followed any merger
            listed_names = match_name_list(
                text, self.viewer, within=place_path, preferred=preferred_people, on=day, with_guests=True
            )

        error = outcome.why if outcome.refusal else None
        return listed_names, error

    def _find_place(self) -> Place | None:
        """Return the community or street of the event: the only one possible, the chosen one, or the group's."""
        if len(self.places) == 1:
            return next(iter(self.places.values()))
        group_path = get_community_path(self.chosen_group.place_path) if self.chosen_group else ""
        return self.places.get(self["place"].value() or group_path)

    @property
    def note_rows(self) -> list[tuple[forms.BoundField, forms.BoundField | None, forms.BoundField]]:
        """Return each point's text, tick and id; a point that is a report already has no tick."""
        rows = []
        for index in range(self.note_count):
            stored_id_field = self[f"stored-{index}"]
            tick_field = None if stored_id_field.value() in self.reported_ids else self[f"report-{index}"]
            rows.append((self[f"note-{index}"], tick_field, stored_id_field))
        return rows

    @property
    def result_fields(self) -> list[forms.BoundField]:
        """Return the fields for the results of a planned meeting's agenda."""
        return [self[f"result-{agenda_item.order}"] for agenda_item in self.details.open_items]

    def _clean_party_fields(self, place: Place) -> None:
        """Settle the event's Party branch and `counts_as`, or add an error if the user has to choose them.

        `counts_as` holds the kinds of Party meeting, such as a members' assembly or a lecture, that the event counts as
        in a branch's yearly record.
        """
        category = self.cleaned_data.get("category")
        is_organised_by_branch = self.chosen_group is not None and self.chosen_group.kind == GroupKind.BRANCH
        has_party_category = category in PARTY_CATEGORIES

        if has_party_category and not is_organised_by_branch:
            self._choose_party_branch(place)

        is_party_event = has_party_category or is_organised_by_branch
        if not is_party_event:
            self.cleaned_data["counts_as"] = []

        if category == Category.PARTY_MEETING and not self.cleaned_data.get("counts_as"):
            self._read_counts_as_from_title()
        if self.event and self.cleaned_data.get("is_informal"):
            self._drop_party_forms(self.event.default_counts_as)

    def _drop_party_forms(self, called_as: tuple[str, ...]) -> None:
        """Keep a meeting that missed its procedure from counting as the kind that it was called as."""
        codes = [code for code in self.cleaned_data.get("counts_as", ()) if code not in called_as]
        self.cleaned_data["counts_as"] = codes
        if not codes and self.cleaned_data.get("category") == Category.PARTY_MEETING:
            self.cleaned_data["category"] = Category.WORK.value

    def _read_counts_as_from_title(self) -> None:
        """Set `counts_as` to the kinds of meeting that the title names; a Party meeting must count as at least one."""
        title = self.cleaned_data.get("title", "")
        meeting_kinds = [code.value for code, pattern in PARTY_FORM_WORDS.items() if re.search(pattern, title)]
        self.cleaned_data["counts_as"] = meeting_kinds
        if not meeting_kinds:
            self.add_error("counts_as", _("请勾选会议类型：党员大会、支委会、党小组会或党课。"))

    def _choose_party_branch(self, place: Place) -> None:
        """Make the place's branch the `chosen_group`; ask if it has several, or if another group was chosen."""
        branches = [
            group
            for group in self.groups.values()
            if group.kind == GroupKind.BRANCH and group.place_path == find_latest_successor(place).path
        ]
        if not branches or self.fields["group"].disabled:
            return

        if self.chosen_group is not None or len(branches) > 1:
            self.add_error("group", _("请选择党支部。"))
        else:
            self.chosen_group = branches[0]

    def clean(self) -> dict[str, Any]:
        """Check what depends on several fields."""
        cleaned_data = self.cleaned_data
        place = self._find_place()
        if place is None:
            field_name = "place" if "place" in self.fields else None
            self.add_error(field_name, _("请选择所属社区。"))
        else:
            self._clean_party_fields(place)

        if self.names_error is not None:
            self.add_error("names", self.names_error)
        if self.has_stale_ticks:
            self.add_error(None, _("更改组织或日期后，部分已勾选的人员不在成员名单中。请核对参加人员后重新保存。"))

        if cleaned_data.get("category") != Category.SERVICE:
            cleaned_data["minutes"] = 0
        if cleaned_data.get("minutes") and not cleaned_data.get("clock") and "clock" not in self.errors:
            self.add_error("clock", _("登记服务时长须填写开始时间。"))

        if self.proceedings:
            self.proceedings.validate()
        if not self.errors:
            self._check_headcount_covers_attendees()
        return cleaned_data

    def _check_headcount_covers_attendees(self) -> None:
        attendee_count = len(self._list_attendees(self.name_questions.list_people()))
        max_attendees = self.cleaned_data["headcount"] or MAX_HEADCOUNT
        if attendee_count > max_attendees:
            message = _("名单中有 %(n)s 人，多于总人数。请核对，或将总人数留空。")
            self.add_error("headcount", message % {"n": attendee_count})

    @cached_property
    def pasted_people(self) -> list[tuple[ListedName, Person | None]]:
        """The pasted people of the valid form. New volunteers get a record, so read it in the saving transaction."""
        if isinstance(self.name_questions, ParticipantQuestions):
            return self.name_questions.create_missing_records(
                find_latest_successor(cast("Place", self._find_place())).path
            )
        return self.name_questions.list_people()

    def _list_attendees(self, pasted_people: list[tuple[ListedName, Person | None]]) -> list[Attendee]:
        """Return the ticked and the pasted people of the valid form, once each."""
        ticked_attendees = [choice.attendee for choice in self.attendee_choices if choice.is_ticked]
        pasted_attendees = [
            Attendee(person.name, person) if person else Attendee(listed_name.label[:_MAX_NAME_LENGTH])
            for listed_name, person in pasted_people
        ]
        attendees_by_key = {attendee.key: attendee for attendee in (*ticked_attendees, *pasted_attendees)}
        return list(attendees_by_key.values())

    def build_facts(self) -> EventFacts:
        """Return the facts of the valid form that the event's app stores."""
        cleaned_data = self.cleaned_data
        place = cast("Place", self._find_place())
        attendees = self._list_attendees(self.pasted_people)
        results = {
            agenda_item.order: cleaned_data[f"result-{agenda_item.order}"] for agenda_item in self.details.open_items
        }
        return EventFacts(
            category=cleaned_data["category"],
            title=collapse_whitespace(cleaned_data["title"]),
            starts_at=datetime.combine(cleaned_data["day"], cleaned_data["clock"] or time(), ZONE),
            room=collapse_whitespace(cleaned_data["room"]),
            place=place if self.event else locate_place_on(place, cleaned_data["day"], queries.PERMISSION, self.viewer),
            group=self.chosen_group,
            attendees=attendees,
            headcount=cleaned_data["headcount"] or len(attendees),
            minutes=cleaned_data.get("minutes") or 0,
            results={order: text for order, text in results.items() if text},
            sitting=self.proceedings.build_sitting() if self.proceedings else Sitting(),
            outcome=cleaned_data.get("outcome", ""),
        )

    def _list_notes(self) -> Iterator[NoteInput]:
        """Yield the typed points; a new text of several lines is one point per line, unless it is one report."""
        for index in range(self.note_count):
            text = self.cleaned_data[f"note-{index}"]
            is_ticked = self.cleaned_data[f"report-{index}"]
            note_uuid = self.cleaned_data[f"stored-{index}"]
            if note_uuid or is_ticked:
                yield NoteInput(text, becomes_report=is_ticked, uuid=note_uuid)
            else:
                yield from (NoteInput(line.strip()) for line in text.splitlines() if line.strip())

    def build_content(self) -> WriteupInput:
        """Return the write-up of the valid form."""
        notes = list(self._list_notes())
        require(len(notes) <= MAX_NOTES, _("主要内容最多 %(n)s 条，请适当合并。") % {"n": MAX_NOTES})

        # Only party workers are shown the field; for others the stored value stays.
        counts_as_source = self.cleaned_data if "counts_as" in self.fields else self.initial
        return WriteupInput(
            counts_as=counts_as_source.get("counts_as", ()),
            notes=notes,
            agreed=self.cleaned_data["agreed"].replace("\r\n", "\n"),
            notified_on=self.cleaned_data.get("notified_on"),
            proceedings=self.proceedings.build_proceedings() if self.proceedings else Proceedings(),
        )


class RestoreForm(TokenForm):
    """The choice of a deleted write-up to bring back."""

    number = forms.ChoiceField(
        label=gettext_lazy("已删除的记录"),
        widget=forms.RadioSelect,
        error_messages={"invalid_choice": gettext_lazy("该记录已恢复，或删除已超过 30 天。请返回工作台账查看。")},
    )

    def __init__(self, *args: Any, writeups: Iterable[Writeup]) -> None:
        super().__init__(*args)
        threads = [writeup.thread for writeup in writeups]
        choices = [(thread.number, f"{thread.title} · {thread.number}") for thread in threads]
        cast("forms.ChoiceField", self.fields["number"]).choices = choices
        self.initial["number"] = threads[0].number if threads else ""
