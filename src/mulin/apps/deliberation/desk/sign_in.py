"""Signing attendees in at a meeting: identifying them, choosing their capacity, entering a whole sheet."""

from __future__ import annotations

from datetime import datetime
from typing import Any
from uuid import UUID, uuid5

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.deliberation.desk.submissions import ActResult, Choices, Rest, SubmittedAct
from mulin.apps.deliberation.queries.sign_in_search import SignInMatch, find_people_to_sign_in
from mulin.apps.deliberation.rules import sign_in_sheet
from mulin.apps.deliberation.rules.sign_in_sheet import ParsedSignInLine
from mulin.core import gate
from mulin.core.groups.models import Group, Office
from mulin.core.meetings import actions
from mulin.core.meetings.actions import AlreadyThere, SignInLine
from mulin.core.meetings.actions.eligibility import AgeUnclear, NoVote
from mulin.core.meetings.actions.seating import Namesake
from mulin.core.meetings.models import Attendance, Capacity
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.people.disambiguation import MOST
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.records.qr_reading import read_qr_codes
from mulin.core.refusals import Refusal

NAME = "name"  # nobody of the register: signed in by what was typed
ADULT, GUEST = "adult", "guest"  # answers about a registered person who may have no vote
ANOTHER = "+"  # ends an answer: this is not the namesake who is already signed in
CAPACITY_PRIORITY = (
    Capacity.RESIDENT,
    Capacity.REPRESENTATIVE,
    Capacity.MEMBER,
    Capacity.PARTY,
    Capacity.AFFECTED,
    Capacity.OWNER,
    Capacity.STAKEHOLDER,
    Capacity.SUPERVISOR,
)


def _choose_attendee_capacity(sent: SubmittedAct, comer: SignInMatch) -> str:
    """Return an attendee's capacity: from the meeting's list or an office held, else from the procedure."""
    if comer.office is not None:
        return Capacity.OFFICE
    if comer.listed is not None:
        return ""
    if sent.data.get("guest") or sent.data.get("pick", "").startswith(GUEST):
        return Capacity.GUEST
    procedure = sent.state.procedure
    entitled = ELIGIBLE[procedure.eligible] if procedure else frozenset()
    if not entitled:
        return Capacity.RESIDENT
    if sent.meeting.roll.filter(person=None, name=comer.person.name if comer.person else comer.name).count() == 1:
        return ""  # listed by name alone
    return Capacity.GUEST if sent.state.roll else next(one for one in CAPACITY_PRIORITY if one in entitled)


def _parse_picked_attendee(sent: SubmittedAct, key: str, typed: str) -> SignInMatch:
    """Return the attendee whom the form picked among several matches."""
    kind, _colon, value = key.removesuffix(ANOTHER).partition(":")
    try:
        uuid = UUID(value) if value else None
    except ValueError as bad:
        raise Refusal(_("请再选一次。")) from bad
    if kind == "listed" and uuid:
        return SignInMatch(typed, "", listed=uuid)
    if kind == "office" and uuid:
        return SignInMatch(typed, "", office=Office.objects.select_related("person", "group").get(uuid=uuid))
    if kind in {"person", ADULT, GUEST} and uuid:
        return SignInMatch(
            typed,
            "",
            person=gate.get_visible_or_404(Person.objects.select_related("place"), sent.by, "read", uuid=uuid),
        )
    return SignInMatch(typed, "")


def _identify_attendee(sent: SubmittedAct, typed: str) -> SignInMatch:
    return _require_single_match(find_people_to_sign_in(typed, sent.meeting, sent.by, sent.now), typed)


def _require_single_match(found: list[SignInMatch], typed: str) -> SignInMatch:
    """Return the only attendee who matches the typed text.

    Raises
    ------
    Choices
        Nobody of that name is known, or several are.

    """
    if len(found) == 1:
        return found[0]
    if not found:
        said = _("没有查到“%(who)s”。不在册的，按这个名字签到：") % {"who": typed}
        raise Choices(said, [(NAME, typed, _("按名字签到"))])
    if len(found) > MOST:
        raise Refusal(_("“%(who)s”有很多位，请多写一个字，或者写门牌。") % {"who": typed})
    said = _("“%(who)s”有 %(n)s 位，是哪一位？") % {"who": typed, "n": len(found)}
    raise Choices(said, [(one.key, one.name, one.note) for one in found])


def _build_sign_in_arguments(sent: SubmittedAct, comer: SignInMatch) -> dict[str, Any]:
    """Return the keyword arguments that identify an attendee in a sign-in or a sheet line."""
    return {
        "person": comer.person if comer.office is None and comer.listed is None else None,
        "office": comer.office,
        "listed": comer.listed,
        "name": comer.name,
        "capacity": _choose_attendee_capacity(sent, comer),
        "of_age": sent.data.get("pick", "").startswith(ADULT),
        "another": sent.data.get("pick", "").endswith(ANOTHER),
    }


def _build_signed_in_result(row: Attendance) -> ActResult:
    return ActResult(_("%(name)s 签到了。") % {"name": row.name}, seat=str(row.uuid))


def _build_namesake_question(doubt: Namesake, key: str) -> Choices:
    return Choices(str(doubt), [(key + ANOTHER, doubt.seat.name, _("是另一位，签到"))])


def handle_sign_in(sent: SubmittedAct) -> ActResult:
    """Sign an attendee in; somebody already present keeps one seat, whose id the device is told."""
    typed = sent.data["who"]
    comer = (
        _parse_picked_attendee(sent, sent.data["pick"], typed) if sent.data["pick"] else _identify_attendee(sent, typed)
    )
    try:
        return _build_signed_in_result(actions.sign_in_attendee(**_build_sign_in_arguments(sent, comer), **sent.how))
    except Namesake as doubt:
        raise _build_namesake_question(doubt, sent.data["pick"] or comer.key) from doubt
    except (NoVote, AgeUnclear) as doubt:
        if comer.person is None or comer.listed is not None:
            raise
        ways = {ADULT: _("生日已过，有表决权")} if isinstance(doubt, AgeUnclear) else {}
        ways[GUEST] = _("列席")
        mark = ANOTHER if sent.data["pick"].endswith(ANOTHER) else ""
        offered = [(f"{way}:{comer.person.uuid}{mark}", comer.person.name, note) for way, note in ways.items()]
        raise Choices(str(doubt), offered) from doubt


def handle_card_sign_in(sent: SubmittedAct) -> ActResult:
    """Sign an attendee in from a photo of the QR code on a neighbour card."""
    found = read_qr_codes(sent.data["photo"].read())
    if not found:
        raise Refusal(_("照片上没有看清二维码，请靠近一点再拍，或者输入卡号。"))
    return _build_signed_in_result(
        actions.sign_in_attendee(**_build_sign_in_arguments(sent, _identify_attendee(sent, found[0])), **sent.how)
    )


def handle_unit_sign_in(sent: SubmittedAct) -> ActResult:
    """Sign in the representative of a unit."""
    unit = Group.objects.filter(uuid=sent.data["unit"]).first()
    try:
        return _build_signed_in_result(
            actions.sign_in_attendee(unit=unit, name=sent.data["who"], another=bool(sent.data["pick"]), **sent.how)
        )
    except Namesake as doubt:
        raise _build_namesake_question(doubt, NAME) from doubt


def handle_proxy_sign_in(sent: SubmittedAct) -> ActResult:
    """Sign in an absent person on the meeting's list as represented by an attendee."""
    seat, wanted = sent.meeting.attendance.get(uuid=sent.resolve_seat_id()), build_name_key(sent.data["absent"])
    found = [line for line in sent.meeting.roll.select_related("person") if build_name_key(line.name) == wanted]
    # Among namesakes on the list, prefer the one who lives at the proxy's address.
    at_home = [line for line in found if line.person and seat.person and line.person.place_id == seat.person.place_id]
    if len(found := at_home or found) != 1:
        raise Refusal(_("名单上没有“%(who)s”，或者不止一位。") % {"who": sent.data["absent"]})
    row = actions.sign_in_attendee(listed=found[0].uuid, proxy=seat.uuid, **sent.how)
    return ActResult(_("%(name)s 由 %(other)s 代为参加。") % {"name": row.name, "other": seat.name}, seat=str(row.uuid))


def handle_sign_in_sheet(sent: SubmittedAct) -> ActResult:
    """Sign in everybody on a paper sheet; unreadable lines stay in the form, each with a reason.

    Each line is an act whose uuid derives from its text, so resending a sheet signs nobody in twice.
    """
    start = timezone.localtime(sent.state.starts_at or sent.now)
    read = [
        (line.typed, _resolve_sheet_line(sent, line, start))
        for line in sign_in_sheet.parse_sign_in_sheet(sent.data["sheet"])
    ]
    lines = [one for _typed, one in read if isinstance(one, SignInLine)]
    seats = iter(actions.record_sign_in_sheet(number=sent.number, lines=lines, by=sent.by, now=sent.now))
    came, left = 0, []
    for typed, one in read:
        found = next(seats) if isinstance(one, SignInLine) else one
        if isinstance(found, Attendance):
            came += 1
        elif isinstance(found, Namesake) or not isinstance(found, AlreadyThere):
            left.append((typed, str(found)))
    said = ngettext("签到了 %(n)s 位。", "签到了 %(n)s 位。", came) % {"n": came}
    if left:
        why = "\n".join(_("%(line)s：%(why)s") % {"line": line, "why": why} for line, why in left)
        raise Rest(f"{said}\n{why}", {"sheet": "\n".join(line for line, _why in left)})
    return ActResult(said)


def _resolve_sheet_line(sent: SubmittedAct, line: ParsedSignInLine, start: datetime) -> SignInLine | Refusal:
    """Return a sheet line's attendee with arrival and departure times, or the refusal that explains the fault."""
    try:
        at = sign_in_sheet.resolve_meeting_time(start, line.came) if line.came else min(start, sent.at)
        went = sign_in_sheet.resolve_meeting_time(start, line.went) if line.went else None
        found = find_people_to_sign_in(line.who, sent.meeting, sent.by, sent.now, door=line.door)
        if not (found or line.is_one_name):
            said = _("没有查到“%(who)s”。一行只写一位的姓名、门牌和时间，别的话不写；名字分两段的，中间写“·”。")
            return Refusal(said % {"who": line.who})
        comer = (
            _require_single_match(found, line.who) if found else SignInMatch(line.who, "")
        )  # the person attended, whether or not a known resident
    except Refusal as refusal:
        return refusal
    act = uuid5(sent.meeting.uuid, f"{line.who} {line.door} {at:%H:%M}")
    return SignInLine(**_build_sign_in_arguments(sent, comer), at=at, went=went, act=act)
