"""Culture's models about a person, and sign-ups in a resident's history.

Rows stay when a name is erased, because published lists and the register's totals must still add up.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.culture import life_events
from mulin.apps.culture.actions import sign_ups
from mulin.apps.culture.actions.lessons import withdraw_lesson_recordings
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, FinishedLesson, Lesson, Presence, SignUp
from mulin.apps.culture.retention import list_expired_activities
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications import private_notices
from mulin.core.people import history
from mulin.core.people.data_sections import DataSection
from mulin.core.people.history import HistoryItem
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, EndingLink, Link, PersonalModel, Retention
from mulin.core.people.rules import phone

FIVE_YEARS = 1826
LESSONS = DataSection("lessons", gettext_lazy("空中课堂"), rank=36)
ASSOCIATIONS = DataSection("associations", gettext_lazy("社团"), rank=37)
ACTIVITIES = DataSection("activities", gettext_lazy("活动报名和到场记录"), rank=42)


@ACTIVITIES.declare
class SignUpData(PersonalModel[SignUp]):
    model = SignUp
    links = (
        EndingLink(
            "person",
            "her place is offered to the next, and her shifts are open again",
            running=life_events.list_upcoming_sign_ups,
            once=("activity", "occasion"),
            open_to_guests=True,
        ),
    )
    blanked = {
        "person": None,
        "excused": "",
        "recorded_by": "",
        "name": "",
        "door": "",
        "secret_mac": "",
        "unchecked": False,
    }
    on_merge = MergeRules(
        settle=life_events.drop_merged_duplicate_sign_ups,
        joined=life_events.offer_seats_freed_by_merge,
        parted=life_events.restore_sign_ups_after_unmerge,
    )
    on_departure = DepartureHooks(
        "activities",
        end=life_events.cancel_departing_person_sign_ups,
        undo=life_events.restore_sign_ups,
        preview=life_events.describe_roles_ended_by_departure,
        returns=True,
    )

    def describe(self, rows: QuerySet[SignUp], person: Person) -> Iterator[PersonalDataRow]:
        for sign_up in rows.select_related("activity__thread"):
            text = f"{sign_up.activity.title} {sign_up.code} {sign_up.get_state_display()} {sign_up.door}".strip()
            text = f"{text} {sign_up.line_name}".strip()
            label = _("志愿者报名") if sign_up.occasion_id else _("报名参加")
            yield PersonalDataRow(sign_up.signed_at, label, text, sign_up.activity.number)

    def remove(self, rows: QuerySet[SignUp], by: Viewer, now: datetime) -> None:
        private_notices.delete_notifications_about([format_sign_up_reference(sign_up) for sign_up in rows])
        rows.filter(state=SignUp.State.PENDING).update(state=SignUp.State.GONE)

        # A pasted line may name several people, and each of their rows holds it.
        same_line = rows.filter(activity=OuterRef("activity"), code=OuterRef("code"))
        SignUp.objects.exclude(line_name="").filter(Exists(same_line)).update(line_name="")
        super().remove(rows, by, now)

    def erase(self, rows: QuerySet[SignUp], person: Person, by: Viewer, now: datetime) -> None:
        sign_ups.cancel_future_signups(person, now=now)
        self.remove(rows, by, now)


@ACTIVITIES.declare
class PresenceData(PersonalModel[Presence]):
    model = Presence
    links = (Link("person", "it says who was there"),)
    uuid_fields = ("confirmer",)
    blanked = {"person": None, "name": "", "sign_up": None, "confirmer": ""}
    on_merge = MergeRules(names=("culture.Occasion.recorder",))  # who took the attendance

    def describe(self, rows: QuerySet[Presence], person: Person) -> Iterator[PersonalDataRow]:
        for presence in rows.select_related("occasion__activity__thread"):
            activity = presence.occasion.activity
            yield PersonalDataRow(presence.occasion.starts_at, _("到场"), activity.title, activity.number)


def _anonymize_activities(rows: Sequence[Activity], now: datetime) -> int:
    PresenceData().remove(Presence.objects.filter(occasion__activity__in=rows), SYSTEM, now)
    SignUpData().remove(SignUp.objects.filter(activity__in=rows), SYSTEM, now)
    return ActivityData().remove_expired(rows, now)


@ACTIVITIES.declare
class ActivityData(PersonalModel[Activity]):
    model = Activity
    links = (
        EndingLink(
            "leader",
            "those who signed up are told, and a successor is sought",
            running=life_events.list_upcoming_activities,
            open_to_guests=True,
        ),
    )
    blanked = {"leader": None}
    on_departure = DepartureHooks("leaders", end=life_events.remove_departing_leader, undo=life_events.restore_leader)
    retention = (
        Retention(
            "culture.names",
            gettext_lazy("活动报名和点名册中的姓名、扫码报名填写的门牌"),
            FIVE_YEARS,
            gettext_lazy("活动结束后五年，用于累计未中签次数和查验学习证明。本地规定，无法定期限"),
            due=list_expired_activities,
            remove=_anonymize_activities,
        ),
    )

    def describe(self, rows: QuerySet[Activity], person: Person) -> Iterator[PersonalDataRow]:
        for activity in rows.select_related("thread"):
            yield PersonalDataRow(activity.thread.opened_at, _("老师或带队人"), activity.title, activity.number)


@ASSOCIATIONS.declare
class AssociationPhoneData(PersonalModel[Group]):
    model = Group
    blanked = {"phone": ""}

    def select(self, person: Person) -> QuerySet[Group]:
        """Return the associations whose public page shows this person's telephone number."""
        groups = Group.objects.exclude(association=None).exclude(phone="")
        own_number = phone.parse_phone_search(person.phone)
        group_ids = []
        if own_number:
            group_ids = [
                pk for pk, number in groups.values_list("pk", "phone") if phone.parse_phone_search(number) == own_number
            ]
        return Group.objects.filter(pk__in=group_ids).order_by("pk")

    def describe(self, rows: QuerySet[Group], person: Person) -> Iterator[PersonalDataRow]:
        for group in rows:
            yield PersonalDataRow(when=None, what=_("入会联系电话"), text=group.phone, where=group.title)


@LESSONS.declare
class LessonData(PersonalModel[Lesson]):
    model = Lesson
    links = (Link("shown", "it was published with her consent"),)

    def describe(self, rows: QuerySet[Lesson], person: Person) -> Iterator[PersonalDataRow]:
        for lesson in rows.select_related("thread"):
            yield PersonalDataRow(lesson.published_at, _("含有您的录像或录音"), lesson.title, lesson.number)

    def remove(self, rows: QuerySet[Lesson], by: Viewer, now: datetime) -> None:
        withdraw_lesson_recordings(rows, now=now)


@LESSONS.declare
class FinishedLessonData(PersonalModel[FinishedLesson]):
    model = FinishedLesson
    links = (Link("person", "it is her own statement"),)

    def describe(self, rows: QuerySet[FinishedLesson], person: Person) -> Iterator[PersonalDataRow]:
        for statement in rows.select_related("lesson__thread"):
            lesson = statement.lesson
            yield PersonalDataRow(statement.finished_on, _("本人自述已学完"), lesson.public_title, lesson.number)


def _list_person_history_items(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    visible_sign_ups = gate.filter_visible(SignUp.objects.filter(person=person), viewer, "list").select_related(
        "activity__thread"
    )
    for sign_up in visible_sign_ups.order_by("-signed_at", "-pk")[:limit]:
        yield HistoryItem(
            at=sign_up.signed_at,
            what=_("志愿者报名") if sign_up.occasion_id else _("报名参加"),
            text=f"{sign_up.activity.title} · {sign_up.code}",
            stands=str(sign_up.get_state_display()),
            url=f"{reverse('culture:activity', args=[sign_up.activity.number])}?code={sign_up.code}",
        )


def register_history() -> None:
    history.register("activities", _list_person_history_items, history.Topic.ACTIVITIES)
