"""Whom the rows of a table mean, where name, address and identity number stand in cells of their own."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.parsing.masks import is_masked
from mulin.core.parsing.sign_up_lines import BROKEN_PHONE
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.reader import LONGEST_LINE, TypedLine, TypedName, read_lines
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mentions
from mulin.core.people.matching.vocabulary import list_word_ends
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.past_addresses import PastAddresses, add_former_paths

_SHORTEST_JOINED_CELL = 4  # characters


def resolve_cells(rows: Sequence[Mention], scope: Scope, *, on: date) -> list[Resolution]:
    """Return whom each row means on a day. A row holds its cells as written; the name's is read like a typed line."""
    day = None if on == date.min else on  # that stands for a list without a day
    located_rows = _locate_addresses(rows, scope.within, day)
    unplaced_rows = [row for row in located_rows if row.name and row.address and not row.place_paths]

    # An address such as 201 is understood only beside the name, and a name such as 贺敏党员 only beside the address.
    labels = [row.label for row in unplaced_rows] + [row.label for row in rows if may_hold_joined_name(row.name)]
    lines = _read_texts([*(row.name for row in rows), *labels], scope.within, day)
    placed_rows = {row: _take_places_from_line(row, lines[row.label]) for row in unplaced_rows}

    mentions = [_combine_cells(placed_rows.get(row, row), _get_name_cell(row, lines)) for row in located_rows]
    return resolve_mentions(mentions, scope, on=on)


def read_name_cells(cells: Sequence[str], within: str) -> dict[str, Mention]:
    """Return what each cell of a column of names says, without looking up whom it means."""
    return {cell: _combine_cells(Mention(cell), line) for cell, line in _read_texts(cells, within).items()}


def may_hold_joined_name(cell: str) -> bool:
    """Return whether a cell is one Chinese word that is long enough for a name and a remark, as 贺敏党员 is."""
    return cell.isalpha() and not cell.isascii() and len(cell) >= _SHORTEST_JOINED_CELL


def _read_texts(texts: Sequence[str], within: str, day: date | None = None) -> dict[str, TypedLine]:
    return dict(zip(texts, read_lines([text[:LONGEST_LINE] for text in texts], within, on=day), strict=True))


def _get_name_cell(row: Mention, lines: Mapping[str, TypedLine]) -> TypedLine:
    """Return the name's cell as it was read, with a resident's name cut out of it if the row has her door."""
    if not may_hold_joined_name(row.name):
        return lines[row.name]

    mentions = lines[row.label].mentions
    if len(mentions) != 1 or mentions[0].name not in list_word_ends(row.name):
        return lines[row.name]

    [mention] = mentions
    return TypedLine((TypedName(Mention(mention.name, remark=mention.remark, doubt=mention.doubt)),))


def _take_places_from_line(row: Mention, line: TypedLine) -> Mention:
    """Return a row with the places that its name and address mean together, if every word was understood."""
    if len(line.mentions) != 1 or line.mentions[0].remark:
        return row
    return replace(row, place_paths=line.mentions[0].place_paths)


def _locate_addresses(rows: Sequence[Mention], within: str, day: date | None) -> Sequence[Mention]:
    addresses = {row.address for row in rows if row.address and not row.place_paths}
    if not addresses:
        return rows

    gazetteer = load_gazetteer(within, on=day)
    gazetteer.prefetch_doors(addresses)
    former_gazetteers = PastAddresses().load_former_gazetteers(within, day)

    paths = {}
    for address in addresses:
        todays_paths = [place.path for place in gazetteer.find_places(address)]
        paths[address] = add_former_paths(todays_paths, address, former_gazetteers)
    return [replace(row, place_paths=row.place_paths or paths.get(row.address, ())) for row in rows]


def _combine_cells(row: Mention, name_cell: TypedLine) -> Mention:
    """Return what the name's cell says, with the other cells added."""
    is_name_masked = is_masked(BROKEN_PHONE.sub("", row.name))
    if not name_cell.names or is_name_masked:
        return row

    first_name, *other_names = name_cell.names
    if first_name.is_unregistered:
        return Mention()

    mention = first_name.mention
    if other_names:
        mention = replace(mention, doubt=_("该单元格疑似包含多人，请每人填写一行。"))

    if row.address:
        # An address beside the name that contradicts the column's leaves no place that fits.
        is_consistent = not mention.place_paths or any(path.startswith(mention.place_paths) for path in row.place_paths)
        mention = replace(mention, address=row.address, place_paths=row.place_paths if is_consistent else ())
    return replace(mention, identity_number=row.identity_number or mention.identity_number)
