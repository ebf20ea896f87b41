"""Recording attendance, confirming helpers' hours and issuing certificates; the register gets only totals."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.participants import get_or_create_participant
from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import attendance
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven, VisitDenied, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import certificates
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person, Proof
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Changed, require

SERVICE = "activity"  # the time bank's key for helping at one
MAX_UNNAMED_ATTENDEES = 50_000
Attendee = Person | SignUp | GuestDetails | str


def _get_timebank_actor_id(by: Viewer) -> str:
    """Return the identifier by which the time bank knows an actor."""
    return by.person or by.ref.rpartition(":")[2]


def _send_shifts_to_timebank(
    held: ActivityTransaction, occasion: Occasion, rows: Sequence[Presence], confirmer: str
) -> None:
    """Send residents' confirmed shifts to the time bank, where a third person approves them.

    A guest's shift is held back in case the guest turns out to be a resident.
    """
    rows = [row for row in rows if row.person and not row.person.guest]
    given = tuple(
        HelpGiven(
            help=str(row.sign_up.uuid),
            service=SERVICE,
            place_path=held.activity.place_path,
            helper=str(row.person.uuid),
            served="",
            recorder=occasion.recorder,
            confirmer=confirmer,
            planned_at=row.sign_up.signed_at,
            planned_from=max(occasion.starts_at, row.sign_up.signed_at),  # who stepped in helped from then on
            planned_until=occasion.ends_at,
            began=max(occasion.starts_at, row.sign_up.signed_at),
            ended=occasion.ends_at,
            arranger=row.sign_up.recorded_by,
        )
        for row in rows
        if row.person and row.sign_up
    )
    if given:
        Presence.objects.filter(pk__in=[row.pk for row in rows]).update(confirmer=confirmer)
        publish_event(HelpConfirmed(given, held.writer.now))


def _get_attendee_key(row: SignUp | Presence) -> int | str:
    """Return the key that identifies an attendee, like `get_attendee_key` but without loading the person."""
    return row.person_id or attendance.get_attendee_key(row)


def _build_attendance_records(
    occasion: Occasion, came: Sequence[Person | SignUp | str], expected: Sequence[SignUp]
) -> dict[int | str, Presence]:
    """Build one attendance row per attendee, linked to the attendee's shift or else sign-up."""
    listed = {_get_attendee_key(row): row for row in reversed(expected)}  # a helper's row wins
    wanted = {}
    for who in came:
        if isinstance(who, str):
            row = Presence(occasion_id=occasion.pk, name=clean_place_name(who, 120))
        elif isinstance(who, Person):
            row = Presence(occasion_id=occasion.pk, person=who)
        else:
            row = Presence(occasion_id=occasion.pk, person_id=who.person_id, name=who.name, sign_up=who)
        if sign_up := listed.get(_get_attendee_key(row)) or row.sign_up:
            row.sign_up = sign_up
            row.helped = sign_up.occasion_id == occasion.pk
        wanted[_get_attendee_key(row)] = row
    return wanted


def _update_excused_absences(expected: Sequence[SignUp], order: int, excused: Collection[int]) -> None:
    for row in expected:
        if (str(order) in row.excused.split()) != (row.pk in excused):
            row.excused = " ".join(sorted(set(row.excused.split()) ^ {str(order)}))
            row.save(update_fields=["excused"])


def record_attendance(
    *,
    number: str,
    order: int,
    came: Sequence[Attendee],
    by: Viewer,
    now: datetime,
    excused: Sequence[SignUp] = (),
    guests: int = 0,
    signed: bool = False,
    based_on: str | None = None,
    key: str = "",
) -> Occasion:
    """Record who attended an occasion, replacing any earlier attendance list.

    People who never signed up count like everybody else. `guests` were counted without names. With
    `signed` the leader signed the paper list, which vouches for the helpers.
    """
    with activity_transaction(number, by=by, now=now, key=key) as held:
        occasion = held.get_occasion(order)
        activity = held.activity
        if held.is_replay:
            return occasion
        require(not occasion.cancelled, _("该场次已取消，不能点名或登记服务时长。"))
        require(occasion.starts_at <= now, _("该场次尚未开始，请在开始后点名。"))
        require(0 <= guests <= MAX_UNNAMED_ATTENDEES, _("请核对未留名的人数。"))
        if based_on is not None and based_on != attendance.get_attendance_version(occasion):
            raise Changed(_("点名册已被他人修改，请刷新页面，核对后再保存。"))
        expected = attendance.list_expected_sign_ups(occasion, names=False)
        known = [
            get_or_create_participant(who, activity.place_path, now) if isinstance(who, GuestDetails) else who
            for who in came
        ]
        wanted = _build_attendance_records(occasion, known, expected)
        before = list(occasion.presences.select_related("sign_up")) if occasion.came else []
        there = {_get_attendee_key(row): row for row in before if row.person_id or row.name}  # the erased stay counted
        gone = [row for name, row in there.items() if name not in wanted]
        for row in gone:
            # This shift has already gone to the time bank, which must learn that it did not happen.
            if row.confirmer and row.sign_up:
                publish_event(VisitDenied(str(row.sign_up.uuid), now))
        if gone:
            Presence.objects.filter(pk__in=[row.pk for row in gone]).delete()
        Presence.objects.bulk_create(row for name, row in wanted.items() if name not in there)
        for name, row in there.items():
            if name in wanted and wanted[name].helped and not row.helped:  # took the shift after a first roll
                Presence.objects.filter(pk=row.pk).update(helped=True, sign_up=wanted[name].sign_up)
        _update_excused_absences(expected, order, {row.pk for row in excused if _get_attendee_key(row) not in wanted})
        occasion.came = len(before) - len(there) + len(wanted) + guests
        occasion.guests = guests
        occasion.rolled_at = now
        occasion.recorder = _get_timebank_actor_id(by)
        occasion.save(update_fields=["came", "guests", "rolled_at", "recorder"])
        helpers = sum(row.helped for row in wanted.values())
        held.writer.add_entry(
            activity.thread, "roll_taken", {"order": order, "came": occasion.came, "helpers": helpers}
        )
        leader = activity.leader
        vouched = signed and helpers and activity.traits.earns and occasion.ends_at <= now
        # A leader who records the list cannot also confirm it. Names are compared too, because staff logins are
        # seldom tied to a resident.
        if (
            vouched
            and leader
            and str(leader.uuid) != occasion.recorder
            and build_name_key(leader.name) != build_name_key(by.name)
        ):
            waiting = (
                list(attendance.list_occasion_unconfirmed_shifts(occasion))
                if before
                else [row for row in wanted.values() if row.helped]
            )
            _send_shifts_to_timebank(
                held, occasion, [row for row in waiting if row.person not in (None, leader)], str(leader.uuid)
            )
    return occasion


def confirm_helper_shifts(*, number: str, order: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Confirm an occasion's shifts; the actor must be neither the helper nor the recorder of attendance."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        occasion = held.get_occasion(order)
        require(not occasion.cancelled, _("该场次已取消，不能点名或登记服务时长。"))
        waiting = list(attendance.list_occasion_unconfirmed_shifts(occasion))
        if held.is_replay or not waiting:
            return
        require(occasion.ends_at <= now, _("服务尚未结束，请在结束后登记。"))
        # staff logins are seldom tied to a resident, so a helper's namesake stands aside too
        others = [row for row in waiting if row.person and str(row.person.uuid) != by.person and row.who != by.name]
        require(others and _get_timebank_actor_id(by) != occasion.recorder, _("须由志愿者和记录人以外的人确认。"))
        _send_shifts_to_timebank(held, occasion, others, _get_timebank_actor_id(by))


def issue_course_certificates(
    *, number: str, by: Viewer, now: datetime, person: Person | None = None, key: str = ""
) -> list[Proof]:
    """Issue certificates of attendance for one person or for everybody who attended.

    Asking again returns the same certificate number while the attendance is unchanged.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        activity = held.activity
        if not (
            held.actor_is_organiser
            or (person and (str(person.uuid) == by.person or by.can(RUN_PERMISSION, person.place_path)))
        ):
            raise Http404
        require(activity.traits.learning, _("只有课程和讲座可以开具学习证明。"))
        unfinished = activity.occasions.filter(cancelled=False, rolled_at=None)
        require(not unfinished.exists(), _("还有课程未结束或点名册未录入，暂不能开具证明。"))
        attended = attendance.list_attended_occasions(activity, person)
        require(attended, _("点名册中没有到课记录，无法开具证明。"))
        known = {(row.person_id, row.times, row.minutes): row for row in Proof.objects.filter(thread=activity.thread)}
        made = [
            known.get((who, len(rows), sum(row.minutes for row in rows)))
            or Proof(
                number=certificates.generate_certificate_number(),
                person_id=who,
                thread=activity.thread,
                place_path=activity.place_path,
                first_on=to_local_date(rows[0].starts_at),
                last_on=to_local_date(rows[-1].starts_at),
                times=len(rows),
                minutes=sum(row.minutes for row in rows),
                issued_at=now,
            )
            for who, rows in attended.items()
        ]
        Proof.objects.bulk_create([row for row in made if row.pk is None])
    return made
