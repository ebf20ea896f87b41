"""The ledger's state machine: applying one command or a batch to a state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from mulin.engines.ledger.administration import apply_account_command, serialize_account_settings
from mulin.engines.ledger.command import Command, mask_malformed_commands
from mulin.engines.ledger.kinds import ACCOUNT_COMMANDS, PENDING_RESOLUTIONS, TRANSFERS
from mulin.engines.ledger.result import Exists, Posted, Refused, Result
from mulin.engines.ledger.reversing import apply_reversal
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft, State
from mulin.engines.ledger.transfers import apply_transfer, matches_referenced_row, resolve_pending_transfer


def _is_command_repeat_of_row(draft: LedgerDraft, command: Command, row: Row) -> bool:
    """Return whether a command asks for what an existing row recorded, ignoring its author and time.

    A command names the transfer that it `reverses` or `settles` by key, while a row names it by row number. So the
    row's `target` is looked up, and its key is compared with the command's.
    """
    if command.kind in ACCOUNT_COMMANDS:  # the `basis` of such a row is the account's settings as JSON
        return (row.kind, row.src, row.basis) == (command.kind, command.src, serialize_account_settings(command))

    if command.kind == "reversal":
        target = None if row.reverses is None else draft.rows.get(row.reverses)
        return (
            target is not None
            and target.key == command.reverses
            # A reversal runs the other way, so the target's accounts change places.
            and matches_referenced_row(command, src=target.dst, dst=target.src, minutes=target.minutes)
        )

    # A transfer in the phase "held" only reserves its minutes. A resolution ends that with a row of the same accounts
    # and minutes, whose phase is "settled", "voided" or "expired".
    if command.kind in PENDING_RESOLUTIONS:
        target = None if row.settles is None else draft.rows.get(row.settles)
        return (
            target is not None
            and row.phase == PENDING_RESOLUTIONS[command.kind]
            and target.key == command.settles
            and matches_referenced_row(command, row.src, row.dst, row.minutes)
        )

    visit_id = None
    if command.visit is not None and TRANSFERS[command.kind].evidence:  # only these kinds record their visit
        visit_id = command.visit.id
    return (
        row.phase in {"posted", "held"}
        and (row.kind, row.src, row.dst, row.minutes) == (command.kind, command.src, command.dst, command.minutes)
        and row.visit == visit_id
    )


def apply_command_to_draft(draft: LedgerDraft, command: Command | None) -> Result:
    """Apply one command (None if malformed) to a draft ledger; a refusal leaves the draft unchanged."""
    if command is None:
        return Refused("malformed")

    is_account_command = command.kind in ACCOUNT_COMMANDS
    is_resolution = command.kind in PENDING_RESOLUTIONS
    is_transfer = command.kind in TRANSFERS
    if not (is_account_command or is_resolution or is_transfer or command.kind == "reversal"):
        return Refused("unknown_kind")

    # Idempotency: a repeated command gets its first row back, and other content under that key is refused.
    existing_number = draft.keys.get(command.key)
    if existing_number is not None:
        row = draft.rows[existing_number]
        if _is_command_repeat_of_row(draft, command, row):
            return Exists(row)
        return Refused("key_reused", f"row={row.number}")

    savepoint = draft.create_savepoint()
    if is_transfer:
        result = apply_transfer(draft, command)
    elif is_resolution:
        result = resolve_pending_transfer(draft, command)
    elif is_account_command:
        result = apply_account_command(draft, command)
    else:
        result = apply_reversal(draft, command)

    if isinstance(result, Refused):
        draft.roll_back_to(savepoint)

    return result


def apply(state: State, command: Command) -> tuple[State, Result]:
    """Apply one command to a ledger state; deterministic, never raises, and leaves `state` unchanged.

    Parameters
    ----------
    state : State
        The ledger, or the part of it the command touches (see `needs`).
    command : Command
        What is asked; anything malformed in it is refused, not raised.

    Returns
    -------
    State, Posted or Exists or Refused
        The state after it, the same one when nothing was written.

    Examples
    --------
    >>> from mulin.engines.ledger import Settings
    >>> state, _ = apply(State(), Command("a", "open", 1, at=1, made_by="w", settings=Settings("issue", "i", None)))
    >>> state.accounts[1].kind, state.number
    ('issue', 1)
    >>> apply(state, Command("b", "donate", 1, 1, 60, at=1, made_by="w"))[1]
    Refused(code='same_account', detail='')

    """
    draft = LedgerDraft(state)
    (result,) = apply_commands_to_draft(draft, mask_malformed_commands([command]))
    if isinstance(result, Posted):
        return draft.freeze(), result
    return state, result


def _apply_linked_commands(draft: LedgerDraft, commands: Sequence[Command | None]) -> list[Result]:
    """Apply a chain of linked commands, either all of them or none."""
    savepoint = draft.create_savepoint()
    results: list[Result] = []
    for position, command in enumerate(commands):
        result = apply_command_to_draft(draft, command)
        if isinstance(result, Refused):
            draft.roll_back_to(savepoint)
            refusals: list[Result] = [Refused("linked", f"position={position}") for _ in commands]
            refusals[position] = result
            return refusals
        results.append(result)

    repeat_count = sum(isinstance(result, Exists) for result in results)
    # A chain is either wholly new or wholly a repeat; a mixture would post only a part of it.
    if 0 < repeat_count < len(results):
        draft.roll_back_to(savepoint)
        return [Refused("linked_partly_known", f"known={repeat_count}") for _ in commands]

    return results


def apply_commands_to_draft(
    draft: LedgerDraft, commands: Sequence[Command | None], linked: Sequence[tuple[int, int]] = ()
) -> Iterator[Result]:
    """Apply commands to a draft as `apply_batch` does, yielding each result once it can no longer be undone."""
    previous_stop = 0
    for start, stop in linked:
        if not previous_stop <= start < stop <= len(commands):
            raise ValueError(f"linked range {start}:{stop} is out of order")
        previous_stop = stop

    position = 0
    # The empty range at the end picks up the unlinked commands after the last chain.
    for start, stop in (*linked, (len(commands), len(commands))):
        for command in commands[position:start]:
            yield apply_command_to_draft(draft, command)
        yield from _apply_linked_commands(draft, commands[start:stop])
        position = stop


def apply_batch(
    state: State, commands: Sequence[Command], linked: Sequence[tuple[int, int]] = ()
) -> tuple[State, list[Result]]:
    """Apply ledger commands in order; each succeeds or is refused alone, a linked chain as a whole.

    Parameters
    ----------
    state : State
        The ledger, or the part of it the commands touch.
    commands : sequence of Command
        In the order in which they are to be applied.
    linked : sequence of (int, int)
        Chains as half-open ranges of positions, ascending and disjoint.

    Returns
    -------
    State, list of Posted or Exists or Refused
        The state after all, one result per command.

    Raises
    ------
    ValueError
        The ranges overlap, are out of order or leave the batch.

    """
    draft = LedgerDraft(state)
    results = list(apply_commands_to_draft(draft, mask_malformed_commands(commands), linked))
    if draft.number == state.number:  # nothing was written
        return state, results
    return draft.freeze(), results
