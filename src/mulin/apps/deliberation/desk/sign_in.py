"""Signing attendees in at a meeting: identifying them, choosing their capacity, entering a whole sheet.

Some meetings have a roll, the list of those entitled to take part. `listed` is the uuid of a person's line on it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from typing import Any
from uuid import UUID, uuid5

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.deliberation.desk.submissions import Choices, Rest, RoomActionResult, RoomSubmission
from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.queries.sign_in_search import SignInMatch, find_people_to_sign_in, list_sheet_matches
from mulin.apps.deliberation.rules import sign_in_sheet
from mulin.apps.deliberation.rules.sign_in_sheet import ParsedSignInLine
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, Office
from mulin.core.i18n.date_formats import format_clock_time
from mulin.core.meetings import actions
from mulin.core.meetings.actions import AlreadyThere, SignInLine
from mulin.core.meetings.actions.eligibility import AgeUnclear, NoVote
from mulin.core.meetings.actions.seating import Namesake
from mulin.core.meetings.models import Attendance, Capacity, Meeting
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.reader import TypedName
from mulin.core.people.matching.remarks import list_line_remarks, report_remarks
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import build_presence_confirmation, describe_departure, has_departed
from mulin.core.places.address import Address, parse_address
from mulin.core.places.labels import format_label_within
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_current_community_path
from mulin.core.records.qr_reading import read_qr_codes
from mulin.core.refusals import Refusal, Unconfirmed

# When a sign-in is unclear, a handler raises `Choices`, a kind of `Refusal`. The form shows the choices and is sent
# again with the chosen key as `pick`, which is empty the first time. A key has one of these forms:
#
#   "listed:<uuid>", "office:<uuid>", "person:<uuid>"   which of several matches is meant (`SignInMatch.key`)
#   "adult:<uuid>", "guest:<uuid>"                      how the resident with that uuid attends
#   "name"                                              none of the known people
#
# Any of them may be followed by `CONFIRMED` and then by `ANOTHER`, as in "listed:<uuid>!+".
NAME = "name"  # not a registered resident: signed in under the typed name
# Answers to the question about a resident who may have no vote.
ADULT = "adult"
GUEST = "guest"
CONFIRMED = "!"  # a suffix of an answer: sign in despite a recorded departure or an assumed time
ANOTHER = "+"  # a suffix of an answer: this is not the namesake who is already signed in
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


def _choose_attendee_role(submission: RoomSubmission, match: SignInMatch) -> str:
    """Return the role in which somebody attends: by an office held, else by the procedure.

    For somebody on the roll it is "", which makes the sign-in action take the role from that person's line.
    """
    if match.office is not None:
        return Capacity.OFFICE
    if match.listed is not None:
        return ""
    if submission.data.get("guest") or submission.data.get("pick", "").startswith(GUEST):
        return Capacity.GUEST
    return _choose_role_by_procedure(submission, match)


def _choose_role_by_procedure(submission: RoomSubmission, match: SignInMatch) -> str:
    """Return the role of somebody who holds no office and was not matched to a line of the roll."""
    procedure = submission.state.procedure
    entitled_capacities = ELIGIBLE[procedure.eligible] if procedure else frozenset()
    is_open_to_anyone = not entitled_capacities
    if is_open_to_anyone:
        return Capacity.RESIDENT

    # `meeting.roll` and `state.roll` are the same roll, but only the rows of `meeting.roll` hold names.
    name = match.person.name if match.person else match.name
    is_on_roll_by_name_alone = submission.meeting.roll.filter(person=None, name=name).count() == 1
    if is_on_roll_by_name_alone:
        return ""  # the role comes from that line

    meeting_has_roll = bool(submission.state.roll)
    if meeting_has_roll:
        return Capacity.GUEST  # this person is not on it
    return next(capacity for capacity in CAPACITY_PRIORITY if capacity in entitled_capacities)


def _parse_picked_attendee(submission: RoomSubmission, key: str, typed: str) -> SignInMatch:
    """Return the attendee whom the form picked among several matches."""
    kind, _colon, value = key.removesuffix(ANOTHER).removesuffix(CONFIRMED).partition(":")
    try:
        uuid = UUID(value) if value else None
    except ValueError as error:
        raise Refusal(_("请重新选择。")) from error

    if kind == "listed" and uuid:
        line = submission.meeting.roll.select_related("person").filter(uuid=uuid).first()
        if line is None:
            raise Refusal(_("名单中没有此人。"))
        return SignInMatch(line.name, note="", person=line.person, listed=uuid)
    if kind == "office" and uuid:
        office = Office.objects.select_related("person", "group").get(uuid=uuid)
        return SignInMatch(typed, note="", office=office)

    if kind in {"person", ADULT, GUEST} and uuid:
        person = gate.get_visible_or_404(Person.objects.select_related("place"), submission.by, "read", uuid=uuid)
        return SignInMatch(typed, note="", person=person)

    return SignInMatch(typed, note="")


def _identify_attendee(submission: RoomSubmission, typed: str) -> SignInMatch:
    matches = find_people_to_sign_in(typed, submission.meeting, submission.by, submission.now)
    return _require_single_matching_attendee(matches, typed)


def _require_single_matching_attendee(matches: list[SignInMatch], typed: str) -> SignInMatch:
    """Return the only attendee who matches the typed text.

    Raises
    ------
    Choices
        Nobody of that name is known, or several are.

    """
    if len(matches) == 1:
        return matches[0]
    if not matches:
        message = _("未找到“%(who)s”。如为不在册人员，可按此姓名签到：") % {"who": typed}
        raise Choices(message, [(NAME, typed, _("按姓名签到"))])
    if len(matches) > MOST:
        raise Refusal(_("与“%(who)s”匹配的居民较多，请输入更完整的姓名或门牌。") % {"who": typed})

    message = _("有 %(n)s 人与“%(who)s”相符，请选择：") % {"who": typed, "n": len(matches)}
    raise Choices(message, [(match.key, match.name, match.note) for match in matches])


def _build_sign_in_arguments(submission: RoomSubmission, match: SignInMatch) -> dict[str, Any]:
    """Return the keyword arguments that identify an attendee in a sign-in or a sheet line."""
    comes_as_person = match.office is None and match.listed is None
    person = match.person if comes_as_person else None
    pick = submission.data.get("pick", "")
    return {
        "person": person,
        "office": match.office,
        "listed": match.listed,
        "name": match.name,
        "capacity": _choose_attendee_role(submission, match),
        "of_age": pick.startswith(ADULT),
        "another": pick.endswith(ANOTHER),
    }


def _build_signed_in_result(attendee: Attendance) -> RoomActionResult:
    return RoomActionResult(_("%(name)s 签到成功。") % {"name": attendee.name}, seat=str(attendee.uuid))


def _build_same_name_attendee_question(refusal: Namesake, key: str) -> Choices:
    return Choices(str(refusal), [(key + ANOTHER, refusal.seat.name, _("不是同一人，签到"))])


def _build_voting_right_question(refusal: NoVote | AgeUnclear, person: Person, *, previous_pick: str) -> Choices:
    """Offer to sign in a resident as a guest or, if only the age is unclear, as an adult with a vote."""
    notes_by_answer = {}
    if isinstance(refusal, AgeUnclear):
        notes_by_answer[ADULT] = _("生日已过，有表决权")
    notes_by_answer[GUEST] = _("列席")

    suffix = "".join(mark for mark in (CONFIRMED, ANOTHER) if mark in previous_pick)  # keeps the earlier answers
    choices = [(f"{answer}:{person.uuid}{suffix}", person.name, note) for answer, note in notes_by_answer.items()]
    return Choices(str(refusal), choices)


def _describe_recorded_departure(submission: RoomSubmission, person: Person | None) -> str:
    """Return a warning if a person who is not yet signed in had died or left by the meeting's day, or ""."""
    meeting_day = to_local_date(submission.meeting.starts_at or submission.now)
    if person is None or not has_departed(person, meeting_day):
        return ""
    if submission.meeting.attendance.filter(person=person).exists():
        return ""
    return describe_departure(person)


def _describe_assumed_arrival(submission: RoomSubmission) -> str:
    """Return a warning if an assumed time of arrival would add somebody to a finished vote, or ""."""
    if not submission.is_time_assumed:
        return ""

    later_votes = Motion.objects.filter(meeting=submission.meeting, counted_at__gte=submission.at)
    if not later_votes.exists():
        return ""

    message = _(
        "到场时间将记为 %(time)s，已完成的表决将重新核算。如此人在表决后才到场，请在“批量录入签到表”中写明到场时间。"
    )
    return message % {"time": format_clock_time(submission.at)}


def _require_doubts_confirmed(
    submission: RoomSubmission, name: str, person: Person | None, *, key: str
) -> RoomSubmission:
    """Raise `Choices` if a sign-in is doubtful and staff have not confirmed it; `key` identifies the attendee.

    Return the submission with the confirmation that the action needs.
    """
    if CONFIRMED in submission.data["pick"]:
        confirmations = [build_presence_confirmation(person)] if person else []
        return replace(submission, by=submission.by.with_confirmations(*confirmations))

    doubts = [_describe_recorded_departure(submission, person), _describe_assumed_arrival(submission)]
    if any(doubts):
        raise Choices("\n".join(filter(None, doubts)), [(key + CONFIRMED, name, _("仍然签到"))])
    return submission


def handle_sign_in(submission: RoomSubmission) -> RoomActionResult:
    """Sign an attendee in to a meeting, or raise `Choices` if staff must first say who it is or how they attend."""
    typed = submission.data["who"]
    pick = submission.data["pick"]
    match = _parse_picked_attendee(submission, pick, typed) if pick else _identify_attendee(submission, typed)
    person = match.office.person if match.office else match.person
    submission = _require_doubts_confirmed(submission, match.name, person, key=pick or match.key)

    try:
        attendee = actions.sign_in_attendee(**_build_sign_in_arguments(submission, match), **submission.action_kwargs)
        return _build_signed_in_result(attendee)
    except Namesake as refusal:
        raise _build_same_name_attendee_question(refusal, pick or match.key) from refusal
    except (NoVote, AgeUnclear) as refusal:
        # The question chooses a role for a resident's record. Somebody on the roll has the role of that line and
        # counts as of age, so there is nothing to choose.
        if match.person is None or match.listed is not None:
            raise
        raise _build_voting_right_question(refusal, match.person, previous_pick=pick) from refusal


def handle_card_sign_in(submission: RoomSubmission) -> RoomActionResult:
    """Sign an attendee in from a photo of the QR code on a neighbour card."""
    codes = read_qr_codes(submission.data["photo"].read())
    if not codes:
        raise Refusal(_("无法识别照片中的二维码，请靠近重拍或输入卡号。"))

    match = _identify_attendee(submission, codes[0])
    try:
        attendee = actions.sign_in_attendee(**_build_sign_in_arguments(submission, match), **submission.action_kwargs)
    except Unconfirmed as question:
        # The browser does not keep the photo, so this form cannot be sent again with an answer.
        raise Refusal(_("%(doubt)s如确已到会，请按姓名签到。") % {"doubt": question}) from question
    return _build_signed_in_result(attendee)


def handle_unit_sign_in(submission: RoomSubmission) -> RoomActionResult:
    """Sign in the representative of an organisation (unit) at a meeting."""
    unit = Group.objects.filter(uuid=submission.data["unit"]).first()
    try:
        attendee = actions.sign_in_attendee(
            unit=unit, name=submission.data["who"], another=bool(submission.data["pick"]), **submission.action_kwargs
        )
        return _build_signed_in_result(attendee)
    except Namesake as refusal:
        raise _build_same_name_attendee_question(refusal, NAME) from refusal


def handle_proxy_sign_in(submission: RoomSubmission) -> RoomActionResult:
    """Sign in an absent person on the meeting's roll as represented by an attendee."""
    seat = submission.meeting.attendance.get(uuid=submission.resolve_seat_id())
    absent_key = build_name_key(submission.data["absent"])
    namesakes = [
        line for line in submission.meeting.roll.select_related("person") if build_name_key(line.name) == absent_key
    ]

    # Among namesakes on the roll, prefer the one who lives at the proxy's address.
    housemates = [
        line for line in namesakes if line.person and seat.person and line.person.place_id == seat.person.place_id
    ]
    candidates = housemates or namesakes
    if len(candidates) != 1:
        raise Refusal(_("名单中没有“%(who)s”，或有多人同名。") % {"who": submission.data["absent"]})

    absent_line = candidates[0]
    submission = _require_doubts_confirmed(submission, absent_line.name, absent_line.person, key=NAME)
    absentee = actions.sign_in_attendee(listed=absent_line.uuid, proxy=seat.uuid, **submission.action_kwargs)
    return RoomActionResult(
        _("%(name)s 由 %(other)s 代为参加。") % {"name": absentee.name, "other": seat.name}, seat=str(absentee.uuid)
    )


class _SheetNamesakes:
    """The people on one sign-in sheet who have no resident record, told apart by the doors written after their names.

    An attendance row stores no door. So "马兰 3-201" is signed in as "马兰", and a later "马兰 5-702" as "马兰 5-702".
    """

    def __init__(self, meeting: Meeting) -> None:
        self.first_address_by_name: dict[str, Address] = {}
        # The names already signed in count too, so that a line which is sent again finds its own seat.
        self.taken_names = list(meeting.attendance.filter(person=None).values_list("name", flat=True))

    def distinguish_attendee(self, match: SignInMatch, door: str) -> SignInMatch:
        """Return the match, or a separate attendee if the sheet had this name at another door before."""
        address = parse_address(door)
        if match.person or address is None or not address.door:
            return match

        if taken_name := self._find_name_with_door(match.name, address):
            return SignInMatch(taken_name, note="")

        first_address = self.first_address_by_name.setdefault(match.name, address)
        if address == first_address:
            return match

        name_with_door = f"{match.name} {door}"
        self.taken_names.append(name_with_door)
        return SignInMatch(name_with_door, note="")

    def _find_name_with_door(self, name: str, address: Address) -> str | None:
        """Find the taken name that consists of this name and this door, however the door was written."""
        prefix = f"{name} "
        for taken_name in self.taken_names:
            if taken_name.startswith(prefix) and parse_address(taken_name.removeprefix(prefix)) == address:
                return taken_name
        return None


def _record_sign_in_sheet_lines(submission: RoomSubmission) -> list[tuple[str, Attendance | Refusal]]:
    """Sign in the lines that can be resolved; return every line as typed, with its attendance or its refusal."""
    resolved_lines = list(_resolve_sign_in_sheet(submission))
    valid_lines = [resolved_line for _typed, resolved_line in resolved_lines if isinstance(resolved_line, SignInLine)]
    valid_line_outcomes = iter(
        actions.record_sign_in_sheet(number=submission.number, lines=valid_lines, by=submission.by, now=submission.now)
    )

    outcomes: list[tuple[str, Attendance | Refusal]] = []
    for typed, resolved_line in resolved_lines:
        if isinstance(resolved_line, SignInLine):
            outcomes.append((typed, next(valid_line_outcomes)))
        else:
            outcomes.append((typed, resolved_line))
    return outcomes


def handle_sign_in_sheet(submission: RoomSubmission) -> RoomActionResult:
    """Sign in everybody on a paper sheet; unreadable lines stay in the form, each with a reason.

    Each line is an act whose uuid derives from its person and time, so resending a sheet signs nobody in twice.
    """
    signed_in_count = 0
    failures = []
    for typed, outcome in _record_sign_in_sheet_lines(submission):
        # A namesake may be somebody else, so that line stays in the form.
        is_repeated = isinstance(outcome, AlreadyThere) and not isinstance(outcome, Namesake)
        if isinstance(outcome, Attendance):
            signed_in_count += 1
        elif not is_repeated:
            failures.append((typed, str(outcome)))

    message = ngettext("已签到 %(n)s 人。", "已签到 %(n)s 人。", signed_in_count) % {"n": signed_in_count}
    if failures:
        reasons = "\n".join(_("%(line)s：%(why)s") % {"line": line, "why": why} for line, why in failures)
        raise Rest(f"{message}\n{reasons}", {"sheet": "\n".join(dict.fromkeys(line for line, _why in failures))})

    return RoomActionResult(message)


def _resolve_arrival_time(submission: RoomSubmission, line: ParsedSignInLine, start: datetime) -> datetime:
    """Return when the person on a sheet line arrived; a line without a time means the meeting's start."""
    if line.arrived:
        return sign_in_sheet.resolve_clock_time_near_meeting(start, line.arrived)

    # `submission.at` is when the sheet was entered in the room. A sheet entered before the start gets that time.
    return min(start, submission.at)


def _identify_sheet_attendee(submission: RoomSubmission, name: TypedName, answer: Resolution) -> SignInMatch:
    """Return the attendee whom a name on a sheet means; raise `Refusal` if that is in doubt."""
    # Whether a departure still needs confirming is decided below.
    has_only_left = answer.why is MatchDoubt.LEFT and len(answer.candidates) == 1 and not name.mention.doubt
    person = answer.candidates[0] if has_only_left else answer.person
    matches = list_sheet_matches(name, person, submission.meeting, submission.by, submission.now)

    # Somebody whom the meeting knows by name alone is not a misspelling of a resident.
    is_expected_by_name = matches and answer.why is MatchDoubt.PARTIAL and not name.mention.doubt
    if answer.is_question and not has_only_left and not is_expected_by_name:
        raise Refusal(_describe_sheet_question(answer, submission.meeting.place_path))

    # The sheet shows that the person attended, so somebody unknown is signed in under the written name.
    written_name = name.mention.name
    match = _require_single_matching_attendee(matches, written_name) if matches else SignInMatch(written_name, note="")
    if doubt := _describe_recorded_departure(submission, match.person):
        raise Refusal(_("%(doubt)s如确已到会，请单独为其签到。") % {"doubt": doubt})
    return match


def _describe_sheet_question(answer: Resolution, within: str) -> str:
    if not answer.candidates or answer.why is MatchDoubt.WORDING:
        return _("%(doubt)s如确已到会，请单独为其签到。") % {"doubt": answer.question}

    people = _("、").join(
        f"{person.name} {format_label_within(person.place, within)}" for person in answer.candidates[:MOST]
    )
    message = _("%(doubt)s档案中有：%(people)s。请核对门牌和姓名；如为另一人，请在姓名后注明“不在册”。")
    return message % {"doubt": answer.question, "people": people}


def _build_sheet_line(submission: RoomSubmission, line: ParsedSignInLine, match: SignInMatch) -> SignInLine:
    start = timezone.localtime(submission.state.starts_at or submission.now)
    came_at = _resolve_arrival_time(submission, line, start)
    went_at = sign_in_sheet.resolve_clock_time_near_meeting(start, line.went) if line.went else None
    act = uuid5(submission.meeting.uuid, f"{match.key or match.name} {came_at:%H:%M}")
    return SignInLine(**_build_sign_in_arguments(submission, match), at=came_at, went=went_at, act=act)


def _resolve_sign_in_sheet(submission: RoomSubmission) -> Iterator[tuple[str, SignInLine | Refusal]]:
    """Yield for each name on the sheet its line as typed, with the sign-in or with a refusal that names the fault."""
    meeting = submission.meeting
    lines = list(sign_in_sheet.parse_sign_in_sheet(submission.data["sheet"]))
    people_on_roll = [line.person for line in meeting.roll.select_related("person") if line.person]
    scope = Scope(submission.by, get_current_community_path(meeting.place_path), preferred=people_on_roll)
    day = to_local_date(meeting.starts_at or submission.now)
    namesakes = _SheetNamesakes(meeting)

    resolved_lines = resolve_lines([line.text for line in lines], scope, on=day)
    report_remarks(list_line_remarks(resolved.typed for resolved in resolved_lines))

    for line, resolved in zip(lines, resolved_lines, strict=True):
        has_unclear_departure = line.went is not None and len(resolved.resolutions) > 1
        if not line.is_readable or has_unclear_departure:
            yield line.typed, Refusal(_("无法识别该行的时间。请每行只填一人，如：王桂芳 3-201 18:55 20:30。"))
            continue

        # A line is taken whole, because the doubtful word beside a name may say that she did not come.
        try:
            matches = [_identify_sheet_attendee(submission, *answer) for answer in resolved.list_answers()]
        except Refusal as refusal:
            yield line.typed, refusal
            continue

        for match, mention in zip(matches, resolved.typed.mentions, strict=True):
            attendee = namesakes.distinguish_attendee(match, mention.address)
            yield line.typed, _build_sheet_line(submission, line, attendee)
