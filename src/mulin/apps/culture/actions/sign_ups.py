"""Signing up to attend or help at an activity, and cancelling a sign-up.

None of this writes a register entry, so that who signed up for what stays erasable.
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Sequence
from datetime import date, datetime

from django.db.models import Min, Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import lottery, paper_sign_ups, waiting_list_offers
from mulin.apps.culture.actions.date_notices import drop_date_notices_for_leavers
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction, format_spoken_time
from mulin.apps.culture.actions.participants import (
    Participant,
    get_or_create_participant,
    link_sign_up_to_resident,
    resolve_sign_up_companion,
)
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.rules.sign_up_period import LARGEST_PARTY
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import private_notices
from mulin.core.people import availability
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require

Stage = Activity.Stage
State = SignUp.State


def _may_act_for_person(held: ActivityTransaction, person: Person | None) -> bool:
    """Return whether the actor is the person, a worker for the person's home, or runs the activity."""
    by = held.writer.by
    return (
        bool(person and (str(person.uuid) == by.person or by.can(RUN_PERMISSION, person.place_path)))
        or held.actor_is_organiser
    )


def _build_sign_up(
    held: ActivityTransaction, who: Participant, comes_with: Person | None = None, **more: object
) -> SignUp:
    if comes_with is not None:
        person, name = resolve_sign_up_companion(who, comes_with, held.writer.now)
    else:
        person = get_or_create_participant(who, held.activity.place_path, held.writer.now)
        name = "" if isinstance(who, Person) else person.name
    if person.left_on:
        raise Refusal(_("%(name)s已不在本地居住，无法安排。") % {"name": person.name})
    writer = held.writer
    return SignUp(
        activity=held.activity, person=person, name=name, signed_at=writer.now, recorded_by=writer.by.ref, **more
    )


def pick_sign_up_code(taken: Collection[str]) -> str:
    """Return a random sign-up code that is not yet taken."""
    least = 1000 if len(taken) < 3000 else 100_000
    while (code := str(least + secrets.randbelow(9 * least))) in taken:
        continue
    return code


class _SignUpRoster:
    """The people on an activity's or shift's list, kept in memory to refuse duplicates as more are added."""

    def __init__(self, held: ActivityTransaction, occasion: int | None = None) -> None:
        columns = ("code", "person", "person__name", "person__guest", "name", "state", "occasion", "unchecked")
        rows = held.activity.sign_ups.values_list(*columns)
        self.codes: set[str] = set()
        self.people: set[int] = set()
        self.names: dict[str, set[bool]] = {}  # whether those of a name are registered
        self.size = 0
        for code, person, registered, guest, name, state, where, unchecked in rows:
            self.codes.add(code)
            if state not in ACTIVE or where != occasion:
                continue
            if unchecked and guest:  # anybody can type a name, so it keeps nobody of that name off the list
                self.size += 1
                self.people.add(person)
            else:
                self._record_member(person, registered or name, resident=bool(person) and not guest)

    def _record_member(self, person: int | None, name: str, *, resident: bool) -> None:
        self.size += 1
        self.people |= {person} if person else set()
        self.names.setdefault(build_name_key(name), set()).add(resident)

    def has_unlinked_namesake(self, person: Person) -> bool:
        """Return whether a resident's name is on the list without being linked to a resident's record."""
        return not person.guest and not person.left_on and False in self.names.get(person.name_key, ())

    def add_party(self, party: Sequence[SignUp], *, namesake: bool = False) -> str:
        """Add people who sign up together (a party) to the list and return their code, refusing duplicates.

        Two residents of one name are two people; a guest may be anybody of that name.
        """
        code = pick_sign_up_code(self.codes)
        self.codes.add(code)
        for index, row in enumerate(party):
            said = {"name": row.who}
            alike = self.names.get(build_name_key(row.who), set())
            require(row.person_id not in self.people, _("%(name)s已在名单中，不能重复报名。") % said)
            if not namesake and (False in alike or (alike and not row.is_resident)):
                raise Refusal(_("名单中已有%(name)s。如为同名的另一人，请到窗口说明。") % said)
            row.code = code
            row.first = index == 0
            self._record_member(row.person_id, row.who, resident=row.is_resident)
        return code


def _choose_party_sign_up_state(held: ActivityTransaction, size: int, taken: int, *, kept: bool) -> str:
    """Return the sign-up state of `size` people who sign up together, with `taken` already on the list."""
    activity = held.activity
    said = {"size": size}
    seats = (
        held.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
        if activity.places is None
        else None
    )
    room = seats if activity.places is None else activity.kept if kept else activity.places - activity.kept
    if kept:
        left = activity.kept - activity.sign_ups.filter(kept=True, state=State.IN).count()
        require(size <= left, _("预留名额仅剩 %(n)s 个。") % {"n": left})
        return State.IN
    require(not room or size <= room, _("本次报名共 %(size)s 人，但只有 %(n)s 个名额。") % (said | {"n": room}))
    require(size <= LARGEST_PARTY, _("每次最多 %(n)s 人一起报名，请分开报名。") % {"n": LARGEST_PARTY})
    if activity.places is None:
        require(not seats or taken + size <= seats, _("场地最多容纳 %(n)s 人，报名已满。") % {"n": seats})
        return State.IN
    if activity.stage == Stage.OPEN:
        return State.ENTERED
    return (
        State.IN
        if activity.stage != Stage.CLOSED and size <= sign_up_lists.count_free_seats(activity)
        else State.WAITING
    )


def _is_actor_or_household(row: SignUp, by: Viewer) -> bool:
    """Return whether a sign-up is for the actor or a member of the actor's household.

    Names are compared too, because staff logins are seldom tied to a resident.
    """
    if row.who == by.name:
        return True
    if not (by.person and row.person):
        return False
    household = Person.objects.filter(uuid=by.person, household__people=row.person)
    return str(row.person.uuid) == by.person or household.exists()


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
    key: str = "",
) -> list[str]:
    """Sign up several parties (people who come together) for an activity and return their sign-up codes.

    The first person of a party speaks for it, and that person's lottery tickets count. A party that comes
    after the list was closed gets a free place or waits behind all who were in the draw.

    `kept` gives reserved places. `namesake` says that a person of the same name on the list is somebody
    else, and `same` that the two are one. Sign-ups collected `on_paper` in time, and typed by a worker on
    the closing day, still join the draw.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        for party in parties:
            if not party or not _may_act_for_person(held, party[0] if isinstance(party[0], Person) else None):
                raise Http404
        if (kept and not held.actor_is_organiser) or (
            (namesake or same) and not (by.can_somewhere(RUN_PERMISSION) or held.actor_is_organiser)
        ):
            raise Http404
        if held.earlier_result is not None:
            return held.earlier_result.split()
        require(held.activity.traits.signs_up, _("本活动无需报名，可直接参加。"))
        require(held.list_upcoming_occasions().exists(), _("该活动已结束或已取消。"))
        # A new sign-up's state depends on the stage, so close the list or draw first if that is due.
        lottery.advance_lottery(held)
        listed = _SignUpRoster(held)
        codes = []
        entered = []
        named = []
        claimed = set()
        for party in parties:
            alone = party[0] if len(party) == 1 and isinstance(party[0], Person) and not (namesake or kept) else None
            if (
                alone
                and listed.has_unlinked_namesake(alone)
                and (code := link_sign_up_to_resident(held, alone, said=same))
            ):
                codes.append(code)
                claimed.add(code)
                listed.people.add(alone.pk)
                continue
            state = _choose_party_sign_up_state(held, len(party), listed.size, kept=kept)
            rows = [_build_sign_up(held, party[0], state=state, kept=kept)]
            rows += [_build_sign_up(held, who, rows[0].person, state=state, kept=kept) for who in party[1:]]
            named += [row for row in rows[1:] if row.name and row.is_resident]
            codes.append(listed.add_party(rows, namesake=namesake))
            require(
                not (kept and any(_is_actor_or_household(row, by) for row in rows)),
                _("不能将预留名额给本人或家人，请交由他人办理。"),
            )
            if state == State.ENTERED:
                entered += rows
            else:  # takes a place from the next party
                SignUp.objects.bulk_create(rows)
        SignUp.objects.bulk_create(entered, batch_size=500)
        text = "亲友已为您报名，报名号%s。如不参加，请告知社区。"
        held.notify_people((row.person, format_sign_up_reference(row), text % row.code) for row in named)
        if on_paper:
            paper_sign_ups.add_sign_ups_to_lottery(held, [code for code in codes if code not in claimed])
        held.store_result(" ".join(codes[:20]))
    return codes


def sign_up_party(
    *, number: str, party: Sequence[Participant], by: Viewer, now: datetime, key: str = "", **more: bool
) -> str:
    """Sign up one person or party, at the counter or online, and return the sign-up code."""
    return sign_up_parties(number=number, parties=[party], by=by, now=now, key=key, **more)[0]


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
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        if not all(_may_act_for_person(held, who if isinstance(who, Person) else None) for who in people):
            raise Http404
        if held.earlier_result is not None:
            return held.earlier_result.split()
        occasion = held.get_occasion(order)
        require(not occasion.cancelled, _("该场次已取消。"))
        require(signed_on or now < occasion.ends_at, _("该场次已结束。志愿者须事先报名才能计入服务时长。"))
        listed = _SignUpRoster(held, occasion.pk)
        gap = occasion.helpers_wanted - listed.size
        rows = [_build_sign_up(held, who, state=State.IN, occasion=occasion) for who in people]
        if signed_on:
            signed_at = paper_sign_ups.compute_paper_sign_up_time(held, occasion, signed_on)
            for row in rows:
                require(not _is_actor_or_household(row, by), _("本人或家人的报名须由同事补录。"))
                row.signed_at = signed_at
        codes = [listed.add_party([row]) for row in rows]
        require(len(rows) <= gap, _("该场次志愿者已招满，感谢您的支持，请选择其他场次。"))
        availability.require_helpers_available(
            [
                availability.BusyPeriod(row.person_id, occasion.starts_at, occasion.ends_at)
                for row in rows
                if row.person_id
            ]
        )
        SignUp.objects.bulk_create(rows)
        held.store_result(" ".join(codes[:20]))
    return codes


def _list_party_sign_ups_or_404(held: ActivityTransaction, code: str) -> list[SignUp]:
    """Return the active sign-ups with this code; raise 404 unless the actor may act for one of the party."""
    rows = list(held.activity.sign_ups.filter(code=code).select_related("person", "occasion").order_by("pk"))
    if not any(_may_act_for_person(held, row.person) for row in rows):
        raise Http404
    return [row for row in rows if row.state in ACTIVE]


def accept_offered_seat(*, number: str, code: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Accept a seat in an activity that was offered from the waiting list."""
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        lottery.advance_lottery(held)
        rows = _list_party_sign_ups_or_404(held, code)
        rows = [row for row in rows if row.state == State.OFFERED] or rows  # one of a party may have waited alone
        if held.is_replay or (rows and rows[0].state == State.IN):
            return
        last_start = waiting_list_offers.find_last_occasion_start_time(held.activity)
        require(last_start and now < last_start, _("活动已开始、结束或取消，无法再确认名额。"))
        require(rows, _("已超过确认时间或已取消报名。如仍想参加，请重新报名。"))
        require(rows[0].state == State.OFFERED, _("该报名号尚未获得递补名额。"))
        SignUp.objects.filter(pk__in=[row.pk for row in rows]).update(state=State.IN, lost=False, untold=False)
        private_notices.cancel_pending_private_notices([format_sign_up_reference(row) for row in rows], now=now)
        lottery.advance_lottery(held)


def _cancel_sign_ups(held: ActivityTransaction, going: Sequence[SignUp]) -> None:
    activity = held.activity
    now = held.writer.now
    first = going[0]
    SignUp.objects.filter(pk__in=[row.pk for row in going]).update(state=State.GONE)
    private_notices.cancel_pending_private_notices([format_sign_up_reference(row) for row in going], now=now)
    drop_date_notices_for_leavers(held, [row.person for row in going])
    if first.occasion:
        leader = activity.leader or (activity.parent.leader if activity.parent else None)
        if leader != first.person:
            text = f"{format_spoken_time(first.occasion.starts_at)}的场次有一名志愿者退出，需要补人。"
            held.notify_people([(leader, activity.number, text)])
    by = held.writer.by
    asked = by.ref == SYSTEM.ref or by.can_somewhere(RUN_PERMISSION)  # at the counter the first is there herself
    held.notify_people(
        (row.person, format_sign_up_reference(row), f"报名号{row.code}已取消。")
        for row in (going[1:] if asked else going)
    )
    lottery.advance_lottery(held)


def cancel_sign_up(*, number: str, code: str, by: Viewer, now: datetime, only: str = "", key: str = "") -> None:
    """Cancel a party's sign-up for an activity or shift.

    `only` is the UUID of a single row to cancel. A member other than the first can cancel only her own row.
    """
    with activity_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        lottery.advance_lottery(held)
        rows = _list_party_sign_ups_or_404(held, code)
        if rows and not _may_act_for_person(held, rows[0].person):
            rows = [row for row in rows if _may_act_for_person(held, row.person)]
        rows = [row for row in rows if not only or str(row.uuid) == only]
        if held.is_replay or not rows:
            return
        shift = rows[0].occasion
        over = (
            shift.ends_at <= now or rows[0].presences.exists() if shift else not held.list_upcoming_occasions().exists()
        )
        require(not over, _("活动已结束，无需取消报名。"))
        _cancel_sign_ups(held, rows)


def cancel_future_signups(person: Person, *, now: datetime) -> None:
    """Cancel all of a person's sign-ups for activities and shifts that are still to come."""
    coming = Q(occasion__ends_at__gt=now) | Q(occasion=None, activity__occasions__ends_at__gt=now)
    hers = SignUp.objects.filter(coming, person=person, state__in=ACTIVE).distinct()
    for row in hers.select_related("activity__thread", "occasion", "person").order_by("activity", "pk"):
        with activity_transaction(row.activity.number, by=SYSTEM, now=now) as held:
            _cancel_sign_ups(held, [row])
