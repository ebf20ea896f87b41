"""Recording attendance, confirming helpers' hours and issuing certificates; the register gets only totals.

An occasion is one date of an activity. A sign-up that has an `occasion` is a helper's shift on that date, and one
without is a seat at the whole activity. A `Presence` records that one person came to one occasion.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.participants import get_or_create_participant
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import attendance
from mulin.apps.culture.queries.activities import ENTERED_AFTERWARDS
from mulin.core.access.models import Login
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import to_local_date
from mulin.core.events import HelpConfirmed, HelpGiven, VisitDenied, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import certificates
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Person, Proof
from mulin.core.people.rules.own_record import is_own_record
from mulin.core.people.rules.presence import require_present
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Changed, Refusal, require

SERVICE = "activity"  # the time bank's service code for helping at an activity
MAX_UNNAMED_ATTENDEES = 50_000
_MAX_NAME_LENGTH = 120
Attendee = Person | SignUp | GuestDetails | str


def _get_timebank_actor_id(by: Viewer) -> str:
    """Return the identifier by which the time bank knows an actor."""
    _kind, _colon, login_id = by.ref.rpartition(":")  # a reference reads "login:<id>"
    return by.person or login_id


def _send_shifts_to_timebank(
    locked: ActivityTransaction, occasion: Occasion, presences: Sequence[Presence], confirmer: str, approver: str = ""
) -> None:
    """Send confirmed shifts to the time bank, where they await approval unless they have an `approver`.

    The shift of somebody who signed up without a card is held back until a worker has said who she is.
    """
    checked_presences = [presence for presence in presences if presence.sign_up and not presence.sign_up.unchecked]
    shifts = []
    for presence in checked_presences:
        if not (presence.person and presence.sign_up):
            continue

        began = max(occasion.starts_at, presence.sign_up.signed_at)  # a late helper counts from signing up
        shifts.append(
            HelpGiven(
                help=str(presence.sign_up.uuid),
                service=SERVICE,
                place_path=locked.activity.place_path,
                helper=str(presence.person.uuid),
                served="",
                recorder=occasion.recorder,
                confirmer=confirmer,
                planned_at=presence.sign_up.signed_at,
                planned_from=began,
                planned_until=occasion.ends_at,
                began=began,
                ended=occasion.ends_at,
                arranger=presence.sign_up.recorded_by,
                recorded_at=occasion.rolled_at,
            )
        )

    if shifts:
        Presence.objects.filter(pk__in=[presence.pk for presence in checked_presences]).update(confirmer=confirmer)
        publish_event(HelpConfirmed(tuple(shifts), locked.writer.now, approver))


def _get_attendee_key(row: SignUp | Presence) -> int | str:
    """Return the key that identifies an attendee without loading the person: the person's primary key.

    Somebody known only by a written name has a string key instead, made from their sign-up's uuid or, if they have no
    sign-up, from the name.
    """
    return row.person_id or attendance.get_attendee_key(row)


def _build_presence(occasion: Occasion, attendee: Person | SignUp | str) -> Presence:
    if isinstance(attendee, str):
        return Presence(occasion_id=occasion.pk, name=clean_place_name(attendee, _MAX_NAME_LENGTH))
    if isinstance(attendee, Person):
        return Presence(occasion_id=occasion.pk, person=attendee)
    return Presence(occasion_id=occasion.pk, person_id=attendee.person_id, name=attendee.name, sign_up=attendee)


def _build_attendance_records(
    occasion: Occasion, attendees: Sequence[Person | SignUp | str], expected: Sequence[SignUp]
) -> dict[int | str, Presence]:
    """Build one unsaved presence per attendee, linked to the attendee's shift or, without a shift, to their seat."""
    # A person may have both a shift and a seat. `expected` lists the shifts first, so the first sign-up is kept.
    expected_by_attendee: dict[int | str, SignUp] = {}
    for sign_up in expected:
        expected_by_attendee.setdefault(_get_attendee_key(sign_up), sign_up)

    presences = {}
    for attendee in attendees:
        presence = _build_presence(occasion, attendee)
        key = _get_attendee_key(presence)
        if key in expected_by_attendee:
            presence.sign_up = expected_by_attendee[key]
        if presence.sign_up:
            is_shift_on_this_date = presence.sign_up.occasion_id == occasion.pk
            presence.helped = is_shift_on_this_date
        presences[key] = presence

    return presences


def _update_excused_absences(expected: Sequence[SignUp], order: int, excused: Collection[int]) -> None:
    for sign_up in expected:
        excused_orders = set(sign_up.excused.split())  # the numbers of the occasions, such as "2 5"
        was_excused = str(order) in excused_orders
        is_excused = sign_up.pk in excused
        if was_excused != is_excused:
            sign_up.excused = " ".join(sorted(excused_orders ^ {str(order)}))  # adds or removes this occasion
            sign_up.save(update_fields=["excused"])


def _is_actor(person: Person, by: Viewer) -> bool:
    """Return whether a person is the one acting; names count too, as staff logins are seldom tied to a resident."""
    return is_own_record(person, by) or build_name_key(person.name) == build_name_key(by.name)


def _replace_presences(
    stored_presences: list[Presence], new_presences: dict[int | str, Presence], now: datetime
) -> int:
    """Make the stored attendance match the new list, and return how many presences there now are.

    Erasing a person's data leaves their presence without a person or a name. It cannot be matched with the new list,
    so it is left alone and still counts.
    """
    old_presences = {
        _get_attendee_key(presence): presence for presence in stored_presences if presence.person_id or presence.name
    }
    erased_count = len(stored_presences) - len(old_presences)

    removed_presences = [presence for key, presence in old_presences.items() if key not in new_presences]
    for presence in removed_presences:
        # This shift has already gone to the time bank, which must learn that it did not happen.
        if presence.confirmer and presence.sign_up:
            publish_event(VisitDenied(str(presence.sign_up.uuid), now))
    if removed_presences:
        Presence.objects.filter(pk__in=[presence.pk for presence in removed_presences]).delete()

    Presence.objects.bulk_create(presence for key, presence in new_presences.items() if key not in old_presences)

    for key, old_presence in old_presences.items():
        new_presence = new_presences.get(key)
        if new_presence and new_presence.helped and not old_presence.helped:  # took the shift after the first roll call
            Presence.objects.filter(pk=old_presence.pk).update(helped=True, sign_up=new_presence.sign_up)

    return erased_count + len(new_presences)


def _confirm_shifts_signed_by_leader(
    locked: ActivityTransaction,
    occasion: Occasion,
    leader: Person,
    presences: Iterable[Presence],
    *,
    is_correction: bool,
) -> None:
    """Send the helpers' shifts to the time bank in the name of the leader, who signed the paper list."""
    if is_correction:
        # Some shifts may have been confirmed since the earlier roll call, which only the database knows.
        unconfirmed_shifts = list(attendance.list_occasion_unconfirmed_shifts(occasion))
    else:
        # The first roll call has just created all of `presences`, so none is confirmed and no query is needed.
        unconfirmed_shifts = [presence for presence in presences if presence.helped]
    vouched_shifts = [shift for shift in unconfirmed_shifts if shift.person not in (None, leader)]
    _send_shifts_to_timebank(locked, occasion, vouched_shifts, confirmer=str(leader.uuid))


def _get_or_create_attendees(
    came: Sequence[Attendee], place_path: str, now: datetime, by: Viewer
) -> list[Person | SignUp | str]:
    """Return the attendees, with each `GuestDetails` replaced by a person's record."""
    return [
        get_or_create_participant(attendee, place_path, now, by) if isinstance(attendee, GuestDetails) else attendee
        for attendee in came
    ]


def _require_new_attendees_present(
    occasion: Occasion, presences: Iterable[Presence], stored_presences: Iterable[Presence], by: Viewer
) -> None:
    day = to_local_date(occasion.starts_at)
    person_ids = {presence.person_id for presence in presences if presence.person_id}
    new_person_ids = person_ids - {presence.person_id for presence in stored_presences}
    departed_people = Person.with_guests.filter(pk__in=new_person_ids).exclude(build_taking_part_filter(day))
    require_present(*departed_people.order_by("pk"), on=day, by=by)


def _refuse_staff_members_card(by: Viewer) -> None:
    """Refuse shifts recorded with a colleague's neighbour card, which the time bank would take for her own word."""
    if by.person and not by.grants:
        work_logins = Login.objects.filter(resident__uuid=by.person, kind=Login.Kind.STAFF, is_active=True)
        work_refs = {f"login:{login.uuid}" for login in work_logins}
        require(not work_refs or by.ref in work_refs, _("您有工作账号，请用工作账号登录后为志愿者点名。"))


def require_occasion_begun(occasion: Occasion, now: datetime) -> None:
    """Refuse a roll call for an occasion that is cancelled or still to come."""
    require(not occasion.cancelled, _("该场次已取消，不能点名或登记服务时长。"))
    require(occasion.starts_at <= now, _("该场次尚未开始，请在开始后点名。"))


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

    - `number` is the activity's, and `order` is the occasion's number within the activity.
    - `came` lists the attendees known by name, whether or not they signed up.
    - `guests` is the number of further people who were only counted; it has nothing to do with `Person.guest`.
    - `signed` says that the leader signed the paper list, which vouches for the helpers.
    - `based_on` is the version of the list that the form showed, and `key` is the form's one-time token.
    """
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        occasion = locked.get_occasion(order)
        activity = locked.activity
        if locked.is_replay:
            return occasion

        require_occasion_begun(occasion, now)
        require(0 <= guests <= MAX_UNNAMED_ATTENDEES, _("请核对未留名的人数。"))
        if based_on is not None and based_on != attendance.get_attendance_version(occasion):
            raise Changed(_("点名册已被他人修改，请刷新页面，核对后再保存。"))

        # `names=False` only skips loading each sign-up's person.
        expected_sign_ups = attendance.list_expected_sign_ups(occasion, names=False)
        attendees = _get_or_create_attendees(came, activity.place_path, now, by)
        new_presences = _build_attendance_records(occasion, attendees, expected_sign_ups)
        stored_presences = list(occasion.presences.select_related("sign_up")) if occasion.came else []
        _require_new_attendees_present(occasion, new_presences.values(), stored_presences, by)
        named_count = _replace_presences(stored_presences, new_presences, now)

        excused_ids = {sign_up.pk for sign_up in excused if _get_attendee_key(sign_up) not in new_presences}
        _update_excused_absences(expected_sign_ups, order, excused_ids)

        attendee_count = named_count + guests
        occasion.came = attendee_count
        occasion.guests = guests
        occasion.rolled_at = now
        occasion.recorder = _get_timebank_actor_id(by)
        occasion.save(update_fields=["came", "guests", "rolled_at", "recorder"])

        helper_count = sum(presence.helped for presence in new_presences.values())
        if helper_count:
            _refuse_staff_members_card(by)

        locked.writer.add_entry(
            activity.thread, "roll_taken", {"order": order, "came": attendee_count, "helpers": helper_count}
        )

        leader = activity.leader
        # `traits.earns` says whether helping at this kind of activity earns hours in the time bank.
        has_shifts_to_confirm = helper_count and activity.traits.earns and occasion.ends_at <= now
        # A leader who records the list cannot also confirm it.
        if signed and has_shifts_to_confirm and leader and not _is_actor(leader, by):
            require_present(leader, on=to_local_date(occasion.starts_at), by=by, as_guest=True)
            _confirm_shifts_signed_by_leader(
                locked, occasion, leader, new_presences.values(), is_correction=bool(stored_presences)
            )

    return occasion


def list_shifts_to_confirm(occasion: Occasion, shifts: Sequence[Presence], viewer: Viewer) -> list[Presence]:
    """Keep the shifts that the viewer may confirm: not her own, and none if she recorded the attendance."""
    if occasion.recorder in {_get_timebank_actor_id(viewer), viewer.ref.removeprefix("login:")}:
        return []

    # Staff logins are seldom tied to a resident, so nobody may confirm the shift of a namesake either.
    return [
        shift
        for shift in shifts
        if shift.person and not is_own_record(shift.person, viewer) and shift.who != viewer.name
    ]


def describe_shift_confirmer(occasion: Occasion, shifts: Sequence[Presence]) -> str:
    """Return a sentence that names who can confirm any of these shifts."""
    return describe_second_person(
        "activity.run",
        occasion.activity.place_path,
        lambda viewer: not list_shifts_to_confirm(occasion, shifts, viewer),
        way_out=_("如志愿者本人是工作人员，可由其重新保存点名册，再由同事确认。"),
    )


def require_shifts_confirmable(
    occasion: Occasion, unconfirmed_shifts: list[Presence], by: Viewer, now: datetime
) -> list[Presence]:
    """Return the shifts that the actor may confirm; refuse before the date is over, or if they are all her own."""
    require(occasion.ends_at <= now, _("服务尚未结束，请在结束后登记。"))
    others_shifts = list_shifts_to_confirm(occasion, unconfirmed_shifts, by)
    if not others_shifts:
        why = _("须由志愿者和记录人以外的人确认。")
        raise Refusal(f"{why} {describe_shift_confirmer(occasion, unconfirmed_shifts)}")
    return others_shifts


def confirm_helper_shifts(
    *, number: str, order: int, by: Viewer, now: datetime, key: str = "", approves_hours: bool = False
) -> None:
    """Confirm an occasion's shifts; the actor must be neither the helper nor the recorder of attendance."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        occasion = locked.get_occasion(order)
        require(not occasion.cancelled, _("该场次已取消，不能点名或登记服务时长。"))
        unconfirmed_shifts = list(attendance.list_occasion_unconfirmed_shifts(occasion))
        if locked.is_replay or not unconfirmed_shifts:
            return

        others_shifts = require_shifts_confirmable(occasion, unconfirmed_shifts, by, now)
        approver = by.ref if approves_hours and by.grants else ""
        _send_shifts_to_timebank(locked, occasion, others_shifts, _get_timebank_actor_id(by), approver)


def require_course_finished(activity: Activity) -> None:
    """Refuse certificates for anything but a course or lecture whose rolls have all been entered."""
    require(activity.traits.learning, _("只有课程和讲座可以开具学习证明。"))
    unfinished_occasions = activity.occasions.filter(cancelled=False, rolled_at=None).exclude(ENTERED_AFTERWARDS)
    require(not unfinished_occasions.exists(), _("还有课程未结束或点名册未录入，暂不能开具证明。"))


def issue_course_certificates(
    *, number: str, by: Viewer, now: datetime, person: Person | None = None, key: str = ""
) -> list[Proof]:
    """Issue certificates of attendance for one person or for everybody who attended.

    Asking again returns the same certificate number while the attendance is unchanged.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        activity = locked.activity
        if not locked.actor_is_organiser:
            acts_for_person = person and (str(person.uuid) == by.person or by.can(RUN_PERMISSION, person.place_path))
            if not acts_for_person:
                raise Http404

        require_course_finished(activity)
        occasions_by_person = attendance.list_attended_occasions(activity, person)
        require(occasions_by_person, _("点名册中没有到课记录，无法开具证明。"))

        issued_proofs = {
            (proof.person_id, proof.times, proof.minutes): proof
            for proof in Proof.objects.filter(thread=activity.thread)
        }
        proofs = []
        for person_id, occasions in occasions_by_person.items():
            minutes = sum(occasion.minutes for occasion in occasions)
            proof = issued_proofs.get((person_id, len(occasions), minutes))
            if proof is None:
                proof = Proof(
                    number=certificates.generate_certificate_number(),
                    person_id=person_id,
                    thread=activity.thread,
                    place_path=activity.place_path,
                    first_on=to_local_date(occasions[0].starts_at),
                    last_on=to_local_date(occasions[-1].starts_at),
                    times=len(occasions),
                    minutes=minutes,
                    issued_at=now,
                )
            proofs.append(proof)
        Proof.objects.bulk_create([proof for proof in proofs if proof.pk is None])

    return proofs
