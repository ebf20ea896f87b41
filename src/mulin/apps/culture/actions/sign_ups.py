"""Signing up to attend or help at an activity, and cancelling a sign-up.

None of this writes a register entry, so that who signed up for what stays erasable.

A party is the people who sign up together; their rows share one code. A participant is a `Person`, a guest's details
or just a typed name. Somebody who matches no resident gets a guest record, and such a sign-up is called unlinked.
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Min, Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import lottery, paper_sign_ups, waiting_list_offers
from mulin.apps.culture.actions.date_notices import drop_date_notices_for_leavers
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.participants import (
    Participant,
    get_or_create_participant,
    link_sign_up_to_resident,
    resolve_sign_up_companion,
)
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.rules.sign_up_period import LARGEST_PARTY
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.notifications import private_notices
from mulin.core.people import availability
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require

Stage = Activity.Stage
State = SignUp.State
# A repeated submission of a form gets back the stored result of the first. That column holds only 200 characters,
# so the codes of a longer list are cut off.
_MAX_STORED_CODES = 20


def _may_act_for_person(locked: ActivityTransaction, person: Person | None) -> bool:
    """Return whether the actor is the person, a worker for the person's home, or runs the activity."""
    by = locked.writer.by
    if person and (str(person.uuid) == by.person or by.can(RUN_PERMISSION, person.place_path)):
        return True
    return locked.actor_is_organiser


def _may_act_for_participant(locked: ActivityTransaction, participant: Participant) -> bool:
    person = participant if isinstance(participant, Person) else None
    return _may_act_for_person(locked, person)


def _build_sign_up(
    locked: ActivityTransaction, participant: Participant, comes_with: Person | None = None, **fields: object
) -> SignUp:
    """Build an unsaved sign-up; `comes_with` is the party's first person if this is a companion.

    `SignUp.name` is filled only if the participant was given by name, and is empty if a `Person` was chosen.
    """
    if comes_with is not None:
        person, name = resolve_sign_up_companion(participant, comes_with, locked.writer.now, locked.writer.by)
    else:
        person = get_or_create_participant(participant, locked.activity.place_path, locked.writer.now, locked.writer.by)
        name = "" if isinstance(participant, Person) else person.name

    writer = locked.writer
    return SignUp(
        activity=locked.activity,
        person=person,
        name=name,
        signed_at=writer.now,
        recorded_at=writer.now,
        recorded_by=writer.by.ref,
        **fields,
    )


def pick_sign_up_code(taken: Collection[str]) -> str:
    """Return a random sign-up code that is not yet taken."""
    # Four digits, or six once a third of the four-digit codes are taken.
    lowest_code = 1000 if len(taken) < 3000 else 100_000
    while True:
        code = str(lowest_code + secrets.randbelow(9 * lowest_code))
        if code not in taken:
            return code


class _SignUpRoster:
    """The people on an activity's or shift's list, kept in memory to refuse duplicates as more are added."""

    def __init__(self, locked: ActivityTransaction, occasion: int | None = None) -> None:
        """Load the helpers of the shift whose primary key is `occasion`, or the attendees if that is None."""
        self.codes: set[str] = set()  # every code used in the activity, on any list and in any state
        self.people: set[int] = set()  # the ids of the residents and guests on this list
        self.size = 0

        # The names on this list, for finding namesakes. A name is unlinked if it has a guest record or none at all.
        self._resident_name_keys: set[str] = set()
        self._unlinked_name_keys: set[str] = set()

        columns = ("code", "person", "person__name", "person__guest", "name", "state", "occasion", "unchecked")
        for row in locked.activity.sign_ups.values(*columns):
            self.codes.add(row["code"])
            is_on_this_list = row["state"] in ACTIVE and row["occasion"] == occasion
            if not is_on_this_list:
                continue

            # An `unchecked` sign-up was made without a neighbour card, so anybody could have typed its name. Such a
            # guest is counted, but the name is not recorded and therefore cannot block a namesake.
            is_guest = row["person__guest"]
            if row["unchecked"] and is_guest:
                self.size += 1
                self.people.add(row["person"])
            else:
                is_resident = bool(row["person"]) and not is_guest
                self._record_member(row["person"], row["person__name"] or row["name"], resident=is_resident)

    def _record_member(self, person: int | None, name: str, *, resident: bool) -> None:
        self.size += 1
        if person:
            self.people.add(person)
        if resident:
            self._resident_name_keys.add(build_name_key(name))
        else:
            self._unlinked_name_keys.add(build_name_key(name))

    def has_unlinked_namesake(self, person: Person) -> bool:
        """Return whether a resident's name is on the list without being linked to a resident's record."""
        if person.guest or person.left_on:
            return False
        return person.name_key in self._unlinked_name_keys

    def _may_be_listed_already(self, sign_up: SignUp) -> bool:
        """Return whether a namesake on the list may be the same person, as one of the two is not a resident."""
        name_key = build_name_key(sign_up.who)
        if name_key in self._unlinked_name_keys:
            return True
        return name_key in self._resident_name_keys and not sign_up.is_resident

    def _refuse_listed_name(self, sign_up: SignUp) -> None:
        """Refuse a written name that is listed already, alike for a resident and a guest: anybody may write one."""
        name_key = build_name_key(sign_up.name)
        is_name_listed = name_key in self._resident_name_keys or name_key in self._unlinked_name_keys
        if is_name_listed or sign_up.person_id in self.people:
            raise Refusal(_("名单中已有%(name)s。如为同名的另一人，请到窗口说明。") % {"name": sign_up.name})

    def add_party(self, party: Sequence[SignUp], *, namesake: bool = False) -> str:
        """Add people who sign up together (a party) to the list and return their code, refusing duplicates.

        Two residents of one name are two people; a guest may be anybody of that name.
        """
        code = pick_sign_up_code(self.codes)
        self.codes.add(code)
        for index, sign_up in enumerate(party):
            is_written_companion = index > 0 and bool(sign_up.name)
            if is_written_companion and not namesake:
                self._refuse_listed_name(sign_up)

            details = {"name": sign_up.who}
            require(sign_up.person_id not in self.people, _("%(name)s已在名单中，不能重复报名。") % details)
            if not namesake and self._may_be_listed_already(sign_up):
                raise Refusal(_("名单中已有%(name)s。如为同名的另一人，请到窗口说明。") % details)

            sign_up.code = code
            sign_up.first = index == 0
            self._record_member(sign_up.person_id, sign_up.who, resident=sign_up.is_resident)

        return code


def _require_reserved_places_left(activity: Activity, size: int) -> None:
    reserved_count = activity.kept
    reserved_left = reserved_count - activity.sign_ups.filter(kept=True, state=State.IN).count()
    require(size <= reserved_left, _("预留名额仅剩 %(n)s 个。") % {"n": reserved_left})


def _require_party_size_allowed(size: int, *, limit: int | None) -> None:
    """Refuse a party that is larger than `LARGEST_PARTY`, or than `limit` unless that is None or 0."""
    details = {"size": size, "n": limit}
    require(not limit or size <= limit, _("本次报名共 %(size)s 人，但只有 %(n)s 个名额。") % details)
    require(size <= LARGEST_PARTY, _("一次最多可为 %(n)s 人报名，请分几次报名。") % {"n": LARGEST_PARTY})


def _choose_party_sign_up_state(
    locked: ActivityTransaction, size: int, taken: int, *, gets_reserved_places: bool
) -> str:
    """Return the sign-up state of `size` people who sign up together, with `taken` already on the list.

    An activity without `places` has no draw and is limited only by its rooms. One with `places` is OPEN until its
    deadline. It is then CLOSED until it is DRAWN, or goes straight to FITS if there are seats for everybody.
    """
    activity = locked.activity
    if gets_reserved_places:
        _require_reserved_places_left(activity, size)
        return State.IN

    if activity.places is None:
        room_capacity = locked.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
        _require_party_size_allowed(size, limit=room_capacity)
        fits_in_room = not room_capacity or taken + size <= room_capacity  # an unknown capacity sets no limit
        require(fits_in_room, _("场地最多容纳 %(n)s 人，报名已满。") % {"n": room_capacity})
        return State.IN

    unreserved_places = activity.places - activity.kept  # `Activity.kept` is the number of reserved places
    _require_party_size_allowed(size, limit=unreserved_places)
    if activity.stage == Stage.OPEN:
        return State.ENTERED  # for the draw
    if activity.stage == Stage.CLOSED:  # the seats look free, but the coming draw gives them to those who entered
        return State.WAITING
    return State.IN if size <= sign_up_lists.count_free_seats(activity) else State.WAITING


def _is_actor_or_household(sign_up: SignUp, by: Viewer) -> bool:
    """Return whether a sign-up is for the actor or a member of the actor's household.

    Names are compared too, because staff logins are seldom tied to a resident.
    """
    if sign_up.who == by.name:
        return True
    if not (by.person and sign_up.person):
        return False
    household = Person.objects.filter(uuid=by.person, household__people=sign_up.person)
    return str(sign_up.person.uuid) == by.person or household.exists()


def _link_to_namesake(
    locked: ActivityTransaction, roster: _SignUpRoster, party: Sequence[Participant], *, is_confirmed_same_person: bool
) -> str:
    """Hand an existing sign-up over to the resident whom it names; return its code, or "" if none is handed over.

    For example, a neighbour typed 王芳 as a companion, which made a guest record, and now the resident 王芳 signs up
    herself. This is only tried for a resident who signs up alone.
    """
    person, *companions = party
    if companions or not isinstance(person, Person) or not roster.has_unlinked_namesake(person):
        return ""

    # Without the actor's confirmation, this gives "" if the name could be somebody else's, such as another resident's.
    code = link_sign_up_to_resident(locked, person, same=is_confirmed_same_person)
    if code:
        roster.people.add(person.pk)  # so that a later party of this request cannot include the same resident
    return code


def _require_sign_up_permission(
    locked: ActivityTransaction,
    parties: Sequence[Sequence[Participant]],
    *,
    by: Viewer,
    kept: bool,
    decides_namesake: bool,
) -> None:
    """Raise 404 unless the actor may speak for each party and, if asked, give `kept` places or judge namesakes."""
    for party in parties:
        if not party or not _may_act_for_participant(locked, party[0]):
            raise Http404

    if kept and not locked.actor_is_organiser:
        raise Http404
    if decides_namesake and not (by.can_somewhere(RUN_PERMISSION) or locked.actor_is_organiser):
        raise Http404


def _build_party_sign_ups(
    locked: ActivityTransaction, party: Sequence[Participant], *, state: str, kept: bool
) -> list[SignUp]:
    """Build the unsaved sign-ups of a party: its first person's, then those of the companions."""
    first_participant, *companions = party
    first_sign_up = _build_sign_up(locked, first_participant, state=state, kept=kept)
    companion_sign_ups = [
        _build_sign_up(locked, companion, comes_with=first_sign_up.person, state=state, kept=kept)
        for companion in companions
    ]
    return [first_sign_up, *companion_sign_ups]


def _add_party_to_roster(
    locked: ActivityTransaction,
    roster: _SignUpRoster,
    party: Sequence[Participant],
    *,
    by: Viewer,
    kept: bool,
    namesake: bool,
) -> list[SignUp]:
    """Check a new party and return its unsaved sign-ups, which all have the same state and code."""
    state = _choose_party_sign_up_state(locked, len(party), roster.size, gets_reserved_places=kept)
    party_sign_ups = _build_party_sign_ups(locked, party, state=state, kept=kept)
    require_not_departed(*(sign_up.person for sign_up in party_sign_ups), as_guest=True)
    roster.add_party(party_sign_ups, namesake=namesake)

    favours_own_household = kept and any(_is_actor_or_household(sign_up, by) for sign_up in party_sign_ups)
    require(not favours_own_household, _("不能将预留名额给本人或家人，请交由他人办理。"))
    return party_sign_ups


def _notify_companions_signed_up_by_name(locked: ActivityTransaction, companion_sign_ups: Sequence[SignUp]) -> None:
    """Tell the residents whom somebody else signed up by writing their name."""
    text = "亲友已为您报名，报名号%s。如不参加，请告知社区。"
    named_residents = [sign_up for sign_up in companion_sign_ups if sign_up.name and sign_up.is_resident]
    locked.notify_people(
        (sign_up.person, format_sign_up_reference(sign_up), text % sign_up.code) for sign_up in named_residents
    )


class _SavedParties(NamedTuple):
    """The result of signing up several parties."""

    codes: list[str]  # one for each party, in the order given
    new_codes: list[str]  # without the codes of existing sign-ups that were linked to a resident
    companion_sign_ups: list[SignUp]  # the new sign-ups of everybody but each party's first person


def _link_or_save_parties(
    locked: ActivityTransaction,
    parties: Sequence[Sequence[Participant]],
    *,
    by: Viewer,
    kept: bool,
    namesake: bool,
    same: bool,
) -> _SavedParties:
    """Link each party to an existing sign-up under its name, or else save new sign-ups for it.

    `kept` asks for reserved places. If a name is on the list already, the actor may have confirmed that it is somebody
    else's (`namesake`), or the same person's (`same`).
    """
    # A linked sign-up keeps the state that it has, so it could not be given a reserved place.
    may_link = not namesake and not kept

    roster = _SignUpRoster(locked)
    codes = []
    linked_codes = set()
    new_sign_ups = []
    for party in parties:
        linked_code = _link_to_namesake(locked, roster, party, is_confirmed_same_person=same) if may_link else ""
        if linked_code:
            codes.append(linked_code)
            linked_codes.add(linked_code)
            continue

        party_sign_ups = _add_party_to_roster(locked, roster, party, by=by, kept=kept, namesake=namesake)
        codes.append(party_sign_ups[0].code)
        new_sign_ups += party_sign_ups

        # The seats left for the next party are counted in the database, so a party is saved at once. Only entrants
        # for the draw take no seat yet, and they are saved together after the loop to spare queries.
        if party_sign_ups[0].state != State.ENTERED:
            SignUp.objects.bulk_create(party_sign_ups)

    draw_entrants = [sign_up for sign_up in new_sign_ups if sign_up.state == State.ENTERED]
    SignUp.objects.bulk_create(draw_entrants, batch_size=500)

    return _SavedParties(
        codes=codes,
        new_codes=[code for code in codes if code not in linked_codes],
        companion_sign_ups=[sign_up for sign_up in new_sign_ups if not sign_up.first],
    )


def require_sign_ups_taken(activity: Activity) -> None:
    """Refuse a sign-up for an activity to which people just come."""
    require(activity.traits.signs_up, _("本活动无需报名，可直接参加。"))


def sign_up_parties(
    *,
    number: str,
    parties: Sequence[Sequence[Participant]],
    by: Viewer,
    now: datetime,
    kept: bool = False,
    namesake: bool = False,
    same: bool = False,
    on_paper: bool = False,
    signed_on: date | None = None,
    key: str = "",
) -> list[str]:
    """Sign up several parties (people who come together) for an activity and return their sign-up codes.

    The first person of a party speaks for it, and that person's lottery tickets count. A party that comes
    after the list was closed gets a free place or waits behind all who were in the draw.

    A resident may be on the list already as a guest, for example because a neighbour typed the name as a companion.
    That sign-up is then linked to the resident where possible, and its code is returned instead of a new one.

    - `kept`: the parties get reserved places.
    - `namesake`: the actor confirms that a person of the same name on the list is somebody else.
    - `same`: the actor confirms that the two are one person.
    - `on_paper`: the sign-ups were collected on paper in time. If a worker types them in on the closing day, they
      still join the draw.
    - `signed_on`: the day of sign-ups that are typed later, even after the activity. It never changes a draw.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        _require_sign_up_permission(locked, parties, by=by, kept=kept, decides_namesake=namesake or same)
        if locked.earlier_result is not None:  # a repeated request
            return locked.earlier_result.split()

        require_sign_ups_taken(locked.activity)
        signed_at = to_act_moment(signed_on, now)
        is_upcoming = locked.list_upcoming_occasions().exists()
        if signed_at == now:
            require(is_upcoming, _("该活动已结束或已取消。"))
        else:
            paper_sign_ups.require_earlier_sign_up_allowed(locked, signed_at)

        # A new sign-up's state depends on the stage, so close the list or draw first if that is due.
        lottery.advance_lottery(locked)

        saved = _link_or_save_parties(locked, parties, by=by, kept=kept, namesake=namesake, same=same)
        if signed_at != now:
            locked.activity.sign_ups.filter(code__in=saved.new_codes).update(signed_at=signed_at)
        if is_upcoming:
            _notify_companions_signed_up_by_name(locked, saved.companion_sign_ups)
        if on_paper:
            paper_sign_ups.add_sign_ups_to_lottery(locked, saved.new_codes)

        locked.store_result(" ".join(saved.codes[:_MAX_STORED_CODES]))

    return saved.codes


def sign_up_party(
    *, number: str, party: Sequence[Participant], by: Viewer, now: datetime, key: str = "", **options: Any
) -> str:
    """Sign up one person or party, at the counter or online, and return the sign-up code."""
    return sign_up_parties(number=number, parties=[party], by=by, now=now, key=key, **options)[0]


def require_shift_joinable(occasion: Occasion, now: datetime, *, is_from_paper: bool) -> None:
    """Refuse helpers for a cancelled date, or for a past one unless they had signed up on paper."""
    require(not occasion.cancelled, _("该场次已取消。"))
    require(is_from_paper or now < occasion.ends_at, _("该场次已结束。志愿者须事先报名才能计入服务时长。"))


def require_room_for_helpers(open_places: int, helper_count: int = 1) -> None:
    """Refuse more helpers than a date still wants."""
    require(helper_count <= open_places, _("该场次志愿者已招满，感谢您的支持，请选择其他场次。"))


def sign_up_helpers(
    *,
    number: str,
    order: int,
    people: Sequence[Participant],
    by: Viewer,
    now: datetime,
    key: str = "",
    signed_on: date | None = None,
) -> list[str]:
    """Sign people up for a shift and return their codes.

    Nobody may help in two places at once, whichever app arranged the other. A worker who types in a paper
    sign-up afterwards gives its day as `signed_on`.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        if not all(_may_act_for_participant(locked, participant) for participant in people):
            raise Http404
        if locked.earlier_result is not None:
            return locked.earlier_result.split()

        occasion = locked.get_occasion(order)
        require_shift_joinable(occasion, now, is_from_paper=bool(signed_on))

        roster = _SignUpRoster(locked, occasion.pk)
        open_places = occasion.helpers_wanted - roster.size
        shift_sign_ups = [
            _build_sign_up(locked, participant, state=State.IN, occasion=occasion) for participant in people
        ]
        past_day = to_local_date(occasion.starts_at) if occasion.ends_at <= now else None
        require_not_departed(*(sign_up.person for sign_up in shift_sign_ups), before=past_day, as_guest=True)
        if signed_on:
            signed_at = paper_sign_ups.compute_paper_sign_up_time(locked, occasion, signed_on)
            for sign_up in shift_sign_ups:
                require(not _is_actor_or_household(sign_up, by), _("不能为自己或家人补录报名，请交由同事办理。"))
                sign_up.signed_at = signed_at

        codes = [roster.add_party([sign_up]) for sign_up in shift_sign_ups]
        require_room_for_helpers(open_places, len(shift_sign_ups))
        periods = [
            availability.BusyPeriod(sign_up.person_id, occasion.starts_at, occasion.ends_at)
            for sign_up in shift_sign_ups
            if sign_up.person_id
        ]
        availability.require_helpers_available(periods)

        SignUp.objects.bulk_create(shift_sign_ups)
        locked.store_result(" ".join(codes[:_MAX_STORED_CODES]))

    return codes


def _list_party_sign_ups_or_404(locked: ActivityTransaction, code: str) -> list[SignUp]:
    """Return the active sign-ups with this code; raise 404 unless the actor may act for one of the party."""
    party = list(locked.activity.sign_ups.filter(code=code).select_related("person", "occasion").order_by("pk"))
    if not any(_may_act_for_person(locked, sign_up.person) for sign_up in party):
        raise Http404
    return [sign_up for sign_up in party if sign_up.state in ACTIVE]


def require_seat_offered(party: Sequence[SignUp]) -> None:
    """Refuse to accept a seat for a party that is offered none; `party` are its active sign-ups."""
    require(party, _("已超过确认时间或已取消报名。如仍想参加，请重新报名。"))
    require(any(sign_up.state == State.OFFERED for sign_up in party), _("该报名号尚未获得递补名额。"))


def accept_offered_seat(*, number: str, code: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Accept a seat in an activity that was offered from the waiting list."""
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        lottery.advance_lottery(locked)  # ends expired offers, so that they can no longer be accepted
        party = _list_party_sign_ups_or_404(locked, code)
        # One of a party may have waited alone, so the offer need not be for all of them.
        offered = [sign_up for sign_up in party if sign_up.state == State.OFFERED]
        has_accepted = not offered and bool(party) and party[0].state == State.IN
        if locked.is_replay or has_accepted:
            return

        last_start = waiting_list_offers.find_last_occasion_start_time(locked.activity)
        require(last_start and now < last_start, _("活动已开始、结束或取消，无法再确认名额。"))
        require_seat_offered(party)

        # `lost` marks those whom the draw left without a place, and `untold` those not yet told of an offer.
        SignUp.objects.filter(pk__in=[sign_up.pk for sign_up in offered]).update(
            state=State.IN, lost=False, untold=False
        )
        private_notices.cancel_pending_private_notices(
            [format_sign_up_reference(sign_up) for sign_up in offered], now=now
        )
        # The offer's deadline no longer applies, so the waiting list's next check is scheduled anew.
        lottery.advance_lottery(locked)


def _cancel_sign_ups(locked: ActivityTransaction, sign_ups: Sequence[SignUp]) -> None:
    """Cancel some or all of the sign-ups of one party, notify those concerned, and pass the seats on."""
    activity = locked.activity
    now = locked.writer.now
    first_sign_up = sign_ups[0]
    SignUp.objects.filter(pk__in=[sign_up.pk for sign_up in sign_ups]).update(state=State.GONE)
    private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up) for sign_up in sign_ups], now=now)
    drop_date_notices_for_leavers(locked, [sign_up.person for sign_up in sign_ups])

    if first_sign_up.occasion:  # a helper's shift, whose leader must find somebody else
        leader = activity.leader
        if not leader and activity.parent:
            leader = activity.parent.leader
        if leader != first_sign_up.person:
            text = f"{format_chinese_datetime(first_sign_up.occasion.starts_at)}的场次有一名志愿者退出，需安排替补。"
            locked.notify_people([(leader, activity.number, text)])

    by = locked.writer.by
    # The first of `sign_ups` is taken to be the person whom the cancellation is made for. That person gets no message
    # if a worker cancels, which is taken to happen at the counter. Nor is one sent if the system cancels: it does so
    # for a visitor on their own receipt page, and for a person whose data is being erased.
    is_by_system = by.ref == SYSTEM.ref
    is_by_worker = by.can_somewhere(RUN_PERMISSION)
    recipients = sign_ups[1:] if is_by_system or is_by_worker else sign_ups
    locked.notify_people(
        (sign_up.person, format_sign_up_reference(sign_up), f"报名号{sign_up.code}已取消。") for sign_up in recipients
    )
    lottery.advance_lottery(locked)


def require_sign_up_cancellable(activity: Activity, sign_up: SignUp, now: datetime) -> None:
    """Refuse to cancel a sign-up once its shift is over or served, or no date of the activity is left."""
    if shift := sign_up.occasion:
        is_over = shift.ends_at <= now or sign_up.presences.exists()
    else:
        is_over = not activity.occasions.filter(cancelled=False, ends_at__gt=now).exists()
    require(not is_over, _("活动已结束，无需取消报名。"))


def cancel_sign_up(*, number: str, code: str, by: Viewer, now: datetime, only: str = "", key: str = "") -> None:
    """Cancel a party's sign-up for an activity or shift.

    `only` is the UUID of a single row to cancel. A member other than the first can cancel only their own row.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        lottery.advance_lottery(locked)
        party = _list_party_sign_ups_or_404(locked, code)
        if party and not _may_act_for_person(locked, party[0].person):
            party = [sign_up for sign_up in party if _may_act_for_person(locked, sign_up.person)]

        if only:
            party = [sign_up for sign_up in party if str(sign_up.uuid) == only]
        if locked.is_replay or not party:
            return

        require_sign_up_cancellable(locked.activity, party[0], now)
        _cancel_sign_ups(locked, party)


def cancel_future_signups(person: Person, *, now: datetime) -> None:
    """Cancel all of a person's sign-ups for activities and shifts that are still to come."""
    is_upcoming = Q(occasion__ends_at__gt=now) | Q(occasion=None, activity__occasions__ends_at__gt=now)
    sign_ups = SignUp.objects.filter(is_upcoming, person=person, state__in=ACTIVE).distinct()
    for sign_up in sign_ups.select_related("activity__thread", "occasion", "person").order_by("activity", "pk"):
        with activity_transaction(sign_up.activity.number, by=SYSTEM, now=now) as locked:
            _cancel_sign_ups(locked, [sign_up])
