"""登记评议结果: all ratings of an appraisal meeting in one form, of finished duties and of running ones."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.deliberation.actions.appraisals import correct_duty_appraisal, record_duty_appraisal
from mulin.apps.deliberation.models import Appraisal, Duty, Resolution
from mulin.apps.deliberation.queries.duties import was_duty_done_at
from mulin.apps.deliberation.rules.opinions import CAPACITIES_BARRED_FROM_APPRAISAL
from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions import batch_meeting_actions
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.refusals import catch_refusal, require
from mulin.core.workbench import Action

GRADES = (
    ("", gettext_lazy("未评议")),
    (5, gettext_lazy("满意")),
    (4, gettext_lazy("基本满意")),
    (3, gettext_lazy("一般")),
    (2, gettext_lazy("不满意")),
    (1, gettext_lazy("很不满意")),
)


@dataclass(frozen=True)
class OpenRating:
    """One attendee's rating of one duty, which can still be recorded or corrected."""

    item: int
    duty: Duty
    seat: Attendance
    at: datetime
    stored: Appraisal | None

    @property
    def key(self) -> str:
        """Return the ending of the rating's field names."""
        return f"{self.duty.uuid.hex[:8]}-{self.seat.uuid.hex[:8]}"


def _list_open_ratings(meeting: Meeting, state: rules.MeetingState) -> list[OpenRating]:
    """Return a rating for each attendee and duty; once the minutes are posted, only those that were recorded.

    A duty is a task that a resolution gave to a unit. `Duty.number` and an agenda item's `about` both hold the
    register number of a matter, which is how the duties that an item appraises are found.
    """
    orders_by_matter = {
        item.about: order for order, item in state.items.items() if item.about and item.purpose == "evaluate"
    }
    begun_at = state.opened_at
    if not orders_by_matter or begun_at is None or state.confirmed_at:
        return []

    duties = Duty.objects.filter(number__in=orders_by_matter).exclude(resolution__state=Resolution.State.REVOKED)
    seats = meeting.attendance.filter(uuid__in=state.attendees).exclude(capacity__in=CAPACITIES_BARRED_FROM_APPRAISAL)
    appraisals = {(appraisal.duty, appraisal.seat_id): appraisal for appraisal in meeting.appraisals.all()}

    ratings = []
    for duty in duties.select_related("owner").order_by("pk"):
        for seat in seats.order_by("pk"):
            stored = appraisals.get((duty.uuid, seat.pk))
            if stored or not state.minutes:
                # Ratings are typed in from paper later, but the rules accept one only for a time at which the meeting
                # was sitting and the attendee was present. It is dated at the first such moment.
                rated_at = max(begun_at, seat.came_at)
                ratings.append(OpenRating(orders_by_matter[duty.number], duty, seat, rated_at, stored))
    return ratings


class RatingsForm(forms.Form):
    """The form with a grade for each attendee and duty; for a finished duty it also asks whether it is solved."""

    def __init__(self, *args: Any, ratings: Sequence[OpenRating]) -> None:
        super().__init__(*args)
        self.fields_by_duty: dict[Duty, list[list[forms.BoundField]]] = {}

        for rating in ratings:
            fields: dict[str, forms.Field] = {
                f"grade-{rating.key}": forms.TypedChoiceField(
                    label=rating.seat.name, choices=GRADES, coerce=int, required=False
                )
            }
            if was_duty_done_at(rating.duty, rating.at):
                fields[f"heard-{rating.key}"] = forms.BooleanField(label=_("意见被听取"), required=False)
                fields[f"solved-{rating.key}"] = forms.BooleanField(label=_("已解决"), required=False)

            if rating.stored:
                self.initial[f"grade-{rating.key}"] = rating.stored.satisfied
                self.initial[f"heard-{rating.key}"] = rating.stored.heard
                self.initial[f"solved-{rating.key}"] = rating.stored.solved

            self.fields.update(fields)
            self.fields_by_duty.setdefault(rating.duty, []).append([self[name] for name in fields])


def build_ratings_action(meeting: Meeting, state: rules.MeetingState, by: Viewer, now: datetime) -> Action:
    """Return the action that records a meeting's ratings from paper, all or none."""
    number = meeting.thread.number
    ratings = _list_open_ratings(meeting, state)

    def record_rating(rating: OpenRating, data: Mapping[str, Any]) -> None:
        stored = rating.stored
        arguments: dict[str, Any] = {
            "number": number,
            "heard": data.get(f"heard-{rating.key}", bool(stored and stored.heard)),
            "solved": data.get(f"solved-{rating.key}", bool(stored and stored.solved)),
            "satisfied": data[f"grade-{rating.key}"] or 0,
            "by": by,
            "now": now,
        }
        with catch_refusal() as attempt:
            if stored is None:
                record_duty_appraisal(
                    item=rating.item, seat=rating.seat.uuid, duty=rating.duty.uuid, at=rating.at, **arguments
                )
            elif any(getattr(stored, name) != arguments[name] for name in ("heard", "solved", "satisfied")):
                correct_duty_appraisal(appraisal=stored.uuid, **arguments)

        require(not attempt.refusal, _("%(line)s：%(why)s") % {"line": rating.seat.name, "why": attempt.why})

    def save_ratings(form: RatingsForm) -> None:
        sent_ratings = [rating for rating in ratings if f"grade-{rating.key}" in form.data]
        graded_ratings = [
            rating for rating in sent_ratings if rating.stored or form.cleaned_data[f"grade-{rating.key}"]
        ]
        require(graded_ratings, _("请至少登记一人的评议意见。"))
        with batch_meeting_actions(number, by=by, now=now):
            for rating in graded_ratings:
                record_rating(rating, form.cleaned_data)

    return Action(
        _("更正评议结果") if ratings and all(rating.stored for rating in ratings) else _("登记评议结果"),
        save_ratings,
        partial(RatingsForm, ratings=ratings),
        offered=bool(ratings),
        note=_("只公开人数，不公开个人评议意见。纪要确认前可以更正；已计入事项的反映人评价不随之改变。"),
        button=_("保存"),
        icon="star",
        group=_("会后办理"),
        fields="deliberation/ratings_fields.html",
        edits=True,
    )
