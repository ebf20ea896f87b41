"""Actions at the counting tables: seating the staff, typing ballots, and the scrutineer's rulings.

A typed ballot writes no entry, because single ballots are never published. The entry that closes a table
holds the digest of all its ballots.
"""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime

from django.conf import settings
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.election.actions.election_transaction import (
    ElectionTransaction,
    PersonOrName,
    election_transaction,
    get_person_record_and_name,
)
from mulin.apps.election.life_events import format_replacement_task_key
from mulin.apps.election.models import Seat, Sheet, Table
from mulin.apps.election.queries.election_file import compute_counting_table_digest
from mulin.apps.election.rules import ballot_marks, paper_tallies, voting
from mulin.core.access import tokens
from mulin.core.gate import Viewer
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.normalization import build_name_key
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import Refusal, require
from mulin.engines import tally

TYPISTS = (Seat.Role.FIRST, Seat.Role.SECOND)
SCRUTINEER = Viewer(ref="scrutineer")
CODE_LENGTH = 8


def _derive_seat_code(seat: Seat, secret_key: str) -> str:
    digest = tokens.derive_secret_bytes("seat", str(seat.uuid), secret_key).hex()
    return canon.compute_check_code(digest, CODE_LENGTH)


def compute_counting_seat_access_code(seat: Seat) -> str:
    """Return the access code printed for a seat at a counting table."""
    # Only the code whose MAC is stored is accepted, and the secret key may have been changed since it was stored.
    for former_key in map(str, settings.SECRET_KEY_FALLBACKS):
        code = _derive_seat_code(seat, former_key)
        if seat.code_mac in tokens.compute_macs_for_all_keys("seat-code", canon.normalize_typed_code(code)):
            return code
    return _derive_seat_code(seat, settings.SECRET_KEY)


def _refuse_second_counting_role(table: Table, role: str, person: Person | None, name: str) -> None:
    """Refuse somebody who has a seat in this vote's count, or who was relieved of another role at this table."""
    seats = Seat.objects.filter(table__election=table.election_id, table__vote=table.vote).select_related("table")
    for other_seat in seats:
        if person and other_seat.person_id:
            is_same_person = other_seat.person_id == person.pk
        else:
            is_same_person = build_name_key(other_seat.name) == build_name_key(name)

        if not is_same_person:
            continue

        # A relieved member has already worked on this table's ballots, and may return only to the same seat.
        had_other_role_here = other_seat.table == table and other_seat.role != role
        if not other_seat.relieved or had_other_role_here:
            message = _("%(name)s 已是第 %(table)s 桌的%(role)s，每人只能担任一个岗位。")
            raise Refusal(
                message % {"name": name, "table": other_seat.table.order, "role": other_seat.get_role_display()}
            )


def _create_counting_table_seat(locked: ElectionTransaction, table: Table, role: str, member: PersonOrName) -> None:
    person, name = get_person_record_and_name(member)
    locked.require_no_conflict(member)
    require_not_departed(person)
    _refuse_second_counting_role(table, role, person, name)

    seat = Seat(uuid=uuid.uuid4(), table=table, role=role, person=person, name=name)
    seat.code_mac = tokens.compute_mac("seat-code", canon.normalize_typed_code(compute_counting_seat_access_code(seat)))
    seat.save()


def create_counting_table(
    *,
    number: str,
    caller: PersonOrName,
    first: PersonOrName,
    second: PersonOrName,
    scrutineer: PersonOrName,
    declared: bool,
    by: Viewer,
    now: datetime,
    on_paper: bool = False,
    key: str = "",
) -> None:
    """Seat four people at a new counting table; `declared` confirms that none has a close relative standing."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        vote = voting.get_running_vote(locked.state, "voting", "counting")
        table = locked.row.tables.create(vote=vote.number, order=len(vote.tables) + 1)
        for role, who in zip(Seat.Role.values, (caller, first, second, scrutineer), strict=True):
            _create_counting_table_seat(locked, table, role, who)

        require(declared, _("请逐一确认计票人员没有近亲属是候选人。"))
        payload = {"table": table.order}
        if on_paper:
            payload["on_paper"] = True
        locked.apply_entry("table_seated", payload)


def replace_counting_table_member(
    *, number: str, seat: uuid.UUID, who: PersonOrName, declared: bool, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Give a counting table seat to another person, with a new access code that invalidates the old one."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        vote = voting.get_running_vote(locked.state, "voting", "counting")
        seats = Seat.objects.filter(table__election=locked.row, table__vote=vote.number, uuid=seat)
        old_seat = seats.filter(relieved=False).first()
        if old_seat is None:
            raise Refusal(_("该岗位已更换人员。"))

        require(declared, _("请逐一确认计票人员没有近亲属是候选人。"))
        seats.update(relieved=True)
        fill_vacancy(format_replacement_task_key(old_seat))
        _create_counting_table_seat(locked, old_seat.table, old_seat.role, who)
        locked.apply_entry("seat_relieved", {"table": old_seat.table.order, "role": old_seat.role})


@contextmanager
def _lock_election_for_counting_seat(
    seat: Seat, roles: tuple[str, ...], now: datetime, key: str = ""
) -> Iterator[ElectionTransaction]:
    """Lock the election for an active counting table member in one of these roles; the caller checks the code."""
    with election_transaction(
        seat.table.election.thread.number, by=SCRUTINEER, now=now, key=key, check_permission=False
    ) as locked:
        if not Seat.objects.filter(pk=seat.pk, role__in=roles, relieved=False).exists():
            raise Http404
        is_of_latest_vote = len(locked.state.votes) == seat.table.vote
        require(is_of_latest_vote, _("本次计票已结束。"))
        yield locked


def _require_table_types_each_ballot(locked: ElectionTransaction, seat: Seat) -> None:
    paper_tables = locked.state.votes[-1].on_paper
    require(seat.table.order not in paper_tables, _("本桌采用纸面计票，只需录入合计。"))


def bind_counting_seat_to_device(*, seat: Seat, device: str) -> None:
    """Bind a counting seat to the device that showed its code, refusing any other device from then on."""
    # One conditional update, so that two devices cannot both claim the seat.
    claimed_count = Seat.objects.filter(pk=seat.pk, device__in=("", device)).update(device=device)
    if claimed_count:
        return

    if seat.role in TYPISTS:
        advice = _("如是您本人更换了设备，请监票人点击“允许更换设备”；如不是，请立即告知监票人。")
    else:
        advice = _("请联系选举工作人员更换口令。")
    raise Refusal(_("该口令已在其他设备上使用。") + advice)


def unbind_counting_seat_from_device(*, seat: Seat) -> None:
    """Release a counting seat from its device, so that its code works on another."""
    Seat.objects.filter(pk=seat.pk).update(device="")


def release_typist_device(*, seat: Seat, role: str, now: datetime) -> None:
    """Let a typist continue on another device; only the scrutineer may allow this, not the election's staff."""
    with _lock_election_for_counting_seat(seat, (Seat.Role.SCRUTINEER,), now):
        seat.table.seats.filter(role=role, role__in=TYPISTS).update(device="")


def get_last_typed_ballot_number(seat: Seat) -> int:
    """Return the number of the last ballot that a typist entered, or 0."""
    # A typist's role, `first` or `second`, is also the name of the column that holds what that typist entered.
    typed_sheets = Sheet.objects.filter(table=seat.table).exclude(**{seat.role: ""}).order_by("-number")
    return typed_sheets.values_list("number", flat=True).first() or 0


def _validate_and_serialize_ballot_marks(ballot: tally.Ballot, reading: tally.Reading) -> str:
    try:
        ballot.check(reading)
    except ValueError as error:
        raise Refusal(_("录入内容与本次选票不符，请刷新页面。")) from error
    return ballot_marks.serialize_ballot_reading(reading)


def _find_agreed_reading(ballot: tally.Ballot, sheet: Sheet) -> str:
    """Return the marks of a ballot that both typists entered, or "" if their readings differ."""
    first_reading = ballot_marks.parse_ballot_reading(sheet.first)
    second_reading = ballot_marks.parse_ballot_reading(sheet.second)
    return "" if tally.differences(ballot, first_reading, second_reading) else sheet.first


def record_typed_ballots(*, seat: Seat, readings: Mapping[int, tally.Reading], now: datetime) -> None:
    """Store the ballot marks that a typist entered, by each ballot's pencilled number; repeats change nothing.

    A typist may correct a ballot until the other typist has entered it too; then only the scrutineer can.
    """
    with _lock_election_for_counting_seat(seat, TYPISTS, now) as locked:
        _require_table_types_each_ballot(locked, seat)
        vote = voting.get_running_vote(locked.state, "counting")
        last_number = get_last_typed_ballot_number(seat)
        stored_sheets = {sheet.number: sheet for sheet in seat.table.sheets.filter(number__in=readings)}

        changed_sheets = []
        for number, reading in sorted(readings.items()):
            text = _validate_and_serialize_ballot_marks(vote.ballot, reading)
            message_values = {"n": number, "next": last_number + 1, "all": vote.papers.returned}
            # A `Sheet` is one paper ballot; the column named after the typist's role holds that typist's reading.
            sheet = stored_sheets.get(number) or Sheet(table=seat.table, number=number)
            if getattr(sheet, seat.role) == text:
                continue

            voting.require_open_counting_table(locked.state, seat.table.order)
            require(number <= vote.papers.returned, _("共收回 %(all)s 张选票，没有第 %(n)s 张。") % message_values)
            require(0 < number <= last_number + 1, _("请先录入第 %(next)s 张，再录入第 %(n)s 张。") % message_values)
            require(
                not (sheet.first and sheet.second),
                _("第 %(n)s 张两人均已录入。如需修改，请联系监票人。") % message_values,
            )

            setattr(sheet, seat.role, text)
            if sheet.first and sheet.second:
                sheet.agreed = _find_agreed_reading(vote.ballot, sheet)

            changed_sheets.append(sheet)
            last_number = max(last_number, number)

        updated_sheets = [sheet for sheet in changed_sheets if sheet.number in stored_sheets]
        bulk_save_locked_rows(updated_sheets, [seat.role, "agreed"])
        Sheet.objects.bulk_create(sheet for sheet in changed_sheets if sheet.number not in stored_sheets)


def rule_on_ballot(*, seat: Seat, number: int, reading: tally.Reading, now: datetime, key: str = "") -> None:
    """Store the scrutineer's reading of a paper ballot, which overrides the typists even where they agree."""
    with _lock_election_for_counting_seat(seat, (Seat.Role.SCRUTINEER,), now, key) as locked:
        if locked.is_replay:
            return

        _require_table_types_each_ballot(locked, seat)
        vote = voting.get_running_vote(locked.state, "counting")
        text = _validate_and_serialize_ballot_marks(vote.ballot, reading)

        twice_typed_sheets = seat.table.sheets.filter(number=number).exclude(first="").exclude(second="")
        updated_count = twice_typed_sheets.update(agreed=text, decided=True)
        require(updated_count, _("第 %(n)s 张须两人均录入后才能认定。") % {"n": number})
        locked.apply_entry("ballot_decided", {"table": seat.table.order, "number": number, "struck": False})


def delete_last_typed_ballot(*, seat: Seat, number: int, now: datetime, key: str = "") -> None:
    """Let the scrutineer delete a table's last ballot, which was typed although no such paper exists."""
    with _lock_election_for_counting_seat(seat, (Seat.Role.SCRUTINEER,), now, key) as locked:
        if locked.is_replay:
            return

        _require_table_types_each_ballot(locked, seat)
        last_sheet = seat.table.sheets.order_by("-number").first()
        if last_sheet is None or last_sheet.number != number:
            raise Refusal(_("第 %(n)s 张不是最后一张。") % {"n": number})

        locked.apply_entry("ballot_decided", {"table": seat.table.order, "number": number, "struck": True})
        last_sheet.delete()


def close_counting_table(*, seat: Seat, now: datetime, key: str = "") -> None:
    """Close a counting table once every ballot has an agreed reading."""
    with _lock_election_for_counting_seat(seat, (Seat.Role.SCRUTINEER,), now, key) as locked:
        if locked.is_replay:
            return

        _require_table_types_each_ballot(locked, seat)
        open_sheet = seat.table.sheets.filter(agreed="").order_by("number").first()
        if open_sheet:
            if open_sheet.first and open_sheet.second:
                message = _("第 %(n)s 张两人录入不一致，尚未认定。")
            else:
                message = _("第 %(n)s 张仅有一人录入。")
            raise Refusal(message % {"n": open_sheet.number})

        locked.apply_entry(
            "table_closed",
            {
                "table": seat.table.order,
                "papers": seat.table.sheets.count(),
                "digest": compute_counting_table_digest(seat.table),
            },
        )


def reopen_counting_table(*, seat: Seat, now: datetime, key: str = "") -> None:
    """Reopen a closed counting table, because a ballot was found or a sum does not add up."""
    with _lock_election_for_counting_seat(seat, (Seat.Role.SCRUTINEER,), now, key) as locked:
        if not locked.is_replay:
            locked.apply_entry("table_reopened", {"table": seat.table.order})
            # Both typists must enter the totals again.
            seat.table.sheets.filter(number=paper_tallies.TOTALS_SHEET_NUMBER).delete()


def _have_typists_entered_same_totals(ballot: tally.Ballot, sheet: Sheet) -> bool:
    typed_totals = [
        paper_tallies.flatten_tally_sheet_totals(ballot, paper_tallies.parse_tally_sheet_totals(typed_text))
        for typed_text in (sheet.first, sheet.second)
        if typed_text
    ]
    return len(typed_totals) == len(TYPISTS) and typed_totals[0] == typed_totals[1]


def enter_tally_sheet_totals(*, seat: Seat, sums: paper_tallies.PaperSums, now: datetime) -> None:
    """Store one typist's copy of a signed tally sheet; once both typists agree, the counting table closes.

    Until then the copy can be corrected.
    """
    with _lock_election_for_counting_seat(seat, TYPISTS, now) as locked:
        # A `Sheet` is normally one ballot, numbered from 1. A table that counts on paper keeps its totals in a single
        # `Sheet` with the reserved number 0, again with one column for each typist's role.
        sheet, _created = Sheet.objects.get_or_create(table=seat.table, number=paper_tallies.TOTALS_SHEET_NUMBER)
        if getattr(sheet, seat.role) == sums.text:
            return

        vote = voting.require_open_counting_table(locked.state, seat.table.order)
        require(seat.table.order in vote.on_paper, _("本桌采用逐张录入，无需录入合计。"))
        closed_tables = [table for table in vote.tables.values() if table is not None]  # a table still open is None
        counted_papers = sum(table.papers for table in closed_tables)
        uncounted_papers = vote.papers.returned - counted_papers
        message = _("其他各桌计票后只剩 %(left)s 张选票，但本桌填写了 %(papers)s 张，请核对。")
        require(sums.papers <= uncounted_papers, message % {"left": uncounted_papers, "papers": sums.papers})
        # Called only to refuse totals that no set of ballots could produce.
        paper_tallies.convert_tally_sheet_to_sums(
            vote.ballot, sums, locked.build_write_in_resolver(vote), locked.get_candidate_name
        )

        setattr(sheet, seat.role, sums.text)
        if _have_typists_entered_same_totals(vote.ballot, sheet):
            sheet.agreed = sheet.first

        sheet.save()
        if sheet.agreed:
            locked.apply_entry(
                "table_closed",
                {"table": seat.table.order, "papers": sums.papers, "digest": compute_counting_table_digest(seat.table)},
            )
