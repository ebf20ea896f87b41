"""The form for a new activity, filled in from an earlier one. People, money and results are not copied."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from datetime import date, datetime
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.dates import OccasionPlan
from mulin.apps.culture.actions.planning import ActivityDescription, PlaceSettings
from mulin.apps.culture.forms.planning import MOST_WEEKS, NewActivityForm
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.core.dates import ZONE, advance_year_in_title, compute_yearly_repeat, to_local_date
from mulin.core.forms.fields import read_sent_day
from mulin.core.i18n.date_formats import format_day_with_weekday
from mulin.core.records.calendar import get_cached_calendar


def _build_tick_list(label: Any) -> forms.TypedMultipleChoiceField:
    return forms.TypedMultipleChoiceField(
        label=label,
        coerce=int,
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("日期随上方的日期一起调整。不再举办的请取消勾选。"),
    )


def _find_weekly_pattern(occasions: list[Occasion]) -> dict[str, Any]:
    """Return the values of the form's weekly fields that give exactly these dates, or {} if none do."""
    hours_and_places = {(occasion.hours, occasion.where) for occasion in occasions}
    if len(hours_and_places) > 1 or not 1 < len(occasions) <= MOST_WEEKS:
        return {}

    days = [to_local_date(occasion.starts_at) for occasion in occasions]
    for skips_holidays in (False, True):
        if days == get_cached_calendar().list_weekly_days(days[0], len(days), skips_holidays=skips_holidays):
            return {"weeks": len(days), "skips_holidays": skips_holidays}
    return {}


class CopyActivityForm(NewActivityForm):
    """The form for a copy of `source`. Its parts, and dates that are not weekly, are lists to tick."""

    other_dates = _build_tick_list(_("其他场次"))
    programme = _build_tick_list(_("一并复制的项目"))

    def __init__(self, *args: Any, source: ActivityDetails, today: date, **kwargs: Any) -> None:
        super().__init__(*args, today=today, **kwargs)
        self.source = source.row
        own_slots = [slot for slot in source.slots if slot.activity == source.row]
        was_called_off = all(slot.row.cancelled for slot in own_slots)
        self.occasions: dict[int, list[Occasion]] = defaultdict(list)  # by their activity's id
        for slot in source.slots:
            if was_called_off or not slot.row.cancelled:
                self.occasions[slot.activity.pk].append(slot.row)

        self.first_occasion, *later_occasions = self.occasions[source.row.pk]
        # A course in which a lesson was cancelled was still planned as a weekly one.
        weekly_pattern = _find_weekly_pattern([slot.row for slot in own_slots])
        self.other_occasions = [] if weekly_pattern else later_occasions
        parts = source.row.parts.filter(pk__in=list(self.occasions)).select_related("group")
        self.source_parts = list(parts.order_by("pk"))

        self.initial = self._build_initial_values(today) | weekly_pattern
        first_day = read_sent_day(self["day"]) or self.initial["day"]
        self._offer("other_dates", [self._describe_date(occasion, first_day) for occasion in self.other_occasions])
        self._offer("programme", [self._describe_part(part, first_day) for part in self.source_parts])

    def _build_initial_values(self, today: date) -> dict[str, Any]:
        source = self.source
        occasion = self.first_occasion
        initial = {name: getattr(source, name) for name in (*self.WORDS, "kind", "places")}
        if "place" in self.fields and not self.fields["place"].widget.is_hidden:
            initial["place"] = source.place_path
        old_day = to_local_date(occasion.starts_at)
        new_day = compute_yearly_repeat(old_day, today)
        return initial | {
            "title": advance_year_in_title(source.title, old_day, new_day),
            "group": str(source.group.uuid) if source.group else "",
            "kept": source.kept or None,
            "day": new_day,
            "starts": occasion.starts_at.astimezone(ZONE).time(),
            "ends": occasion.ends_at.astimezone(ZONE).time(),
            "room": str(occasion.room.uuid) if occasion.room else "",
            "spot": occasion.spot,
            "helpers": occasion.helpers_wanted or None,
        }

    def _offer(self, name: str, labels: list[str]) -> None:
        field: Any = self.fields[name]
        field.choices = list(enumerate(labels))
        self.initial[name] = list(range(len(labels)))
        if not labels:
            del self.fields[name]

    def _compute_new_day(self, occasion: Occasion, first_day: date) -> date:
        return first_day + (to_local_date(occasion.starts_at) - to_local_date(self.first_occasion.starts_at))

    def _describe_date(self, occasion: Occasion, first_day: date) -> str:
        return f"{format_day_with_weekday(self._compute_new_day(occasion, first_day))} {occasion.hours}"

    def _describe_part(self, part: Activity, first_day: date) -> str:
        dates = [self._describe_date(occasion, first_day) for occasion in self.occasions[part.pk]]
        return " · ".join([part.title, *dates])

    def _list_ticked_dates(self) -> list[Occasion]:
        return [self.other_occasions[index] for index in self._read_sent_value("other_dates") or ()]

    def _list_ticked_parts(self) -> list[Activity]:
        return [self.source_parts[index] for index in self._read_sent_value("programme") or ()]

    def _copy_occasion(self, occasion: Occasion) -> OccasionPlan:
        """Plan a date anew; the hours, room and spot that it shared with the first date follow the form."""
        cleaned = self.cleaned_data
        first = self.first_occasion
        day = self._compute_new_day(occasion, cleaned["day"])
        offset = day - to_local_date(occasion.starts_at)
        plan = OccasionPlan(
            occasion.starts_at + offset,
            occasion.ends_at + offset,
            occasion.room,
            occasion.spot,
            occasion.helpers_wanted,
        )

        if occasion.hours == first.hours:
            starts = datetime.combine(day, cleaned["starts"], ZONE)
            plan = replace(plan, starts=starts, ends=datetime.combine(day, cleaned["ends"], ZONE))
        if occasion.room == first.room:
            plan = replace(plan, room=self.rooms.get(cleaned["room"]))
        if occasion.where == first.where:
            plan = replace(plan, spot=cleaned["spot"])
        return plan

    def list_all_days(self, first_day: date) -> list[date]:
        """Return the days of the ticked dates and parts too."""
        occasions = self._list_ticked_dates()
        for part in self._list_ticked_parts():
            occasions += self.occasions[part.pk]
        copied_days = [self._compute_new_day(occasion, first_day) for occasion in occasions]
        return [*super().list_all_days(first_day), *copied_days]

    def list_planned_occasions(self) -> list[OccasionPlan]:
        """Return the ticked dates too."""
        return [*super().list_planned_occasions(), *map(self._copy_occasion, self._list_ticked_dates())]

    def list_part_arguments(self) -> list[dict[str, Any]]:
        """Return the ticked parts; the community takes over one whose group has ended."""
        return [
            {
                "kind": part.kind,
                "words": ActivityDescription(**{name: getattr(part, name) for name in self.WORDS}),
                "when": [self._copy_occasion(occasion) for occasion in self.occasions[part.pk]],
                "group": part.group if part.group and not part.group.ended_on else None,
                "seats": PlaceSettings(places=part.places, kept=part.kept),
            }
            for part in self._list_ticked_parts()
        ]
