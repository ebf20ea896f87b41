"""Looking up the cards and identity numbers of mentions. Nothing is shown of a number, so no access is logged."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from functools import partial

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.parsing.identity_numbers import parse_identity_number
from mulin.core.parsing.masks import is_masked, matches_masked_text
from mulin.core.people import encryption, search
from mulin.core.people.matching.evidence import NO_DOCUMENTS, Documents, MatchDoubt
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.mentioned_people import MentionedPeople
from mulin.core.people.matching.rows import RegisteredPerson
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import SENSITIVE, IdentityNumber
from mulin.core.people.queries.identity_numbers import find_people_by_identity_numbers
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.refusals import catch_refusal

_SHOWN_DIGITS = 4  # at the end of most masked numbers


def _parse_valid_number(written: str) -> str:
    if not written:
        return ""
    with catch_refusal():
        return parse_identity_number(written)
    return ""


class MentionedDocuments:
    """The holders of some mentions' cards and identity numbers; a number counts only where the viewer may read it.

    Each card is looked up on its own, as the apps' registered lookups take one number.
    """

    def __init__(self, mentions: Sequence[Mention], scope: Scope, people: MentionedPeople) -> None:
        self._people = people
        self._viewer = scope.viewer or SYSTEM
        if self._viewer.ref == SYSTEM.ref:
            self._viewer = Viewer(ref=SYSTEM.ref, grants=(Grant(SENSITIVE),))

        cards = {mention.card for mention in mentions} - {""}
        self._card_holders = {card: holder_id for card in cards if (holder_id := search.find_card_holder(card))}

        numbers = {_parse_valid_number(mention.identity_number) for mention in mentions} - {""}
        self._number_holders = find_people_by_identity_numbers(numbers, viewer=self._viewer) if numbers else {}

        unsettled = [mention for mention in mentions if mention.identity_number and not self._list_holder_ids(mention)]
        # Without a name, only the digits that a masked number shows can find anybody.
        bare_masks = {
            mention.identity_number for mention in unsettled if not mention.name and is_masked(mention.identity_number)
        }
        compared_ids = {person.pk for mention in unsettled for person in people.list_candidates(mention)}
        if bare_masks:
            compared_ids.update(scope.select_people().values_list("pk", flat=True))
        self._stored_numbers = self._load_numbers(compared_ids)
        self._ids_by_mask = self._match_masks(bare_masks)

        id_lists = (self._card_holders.values(), *self._number_holders.values(), *self._ids_by_mask.values())
        people.load_records([person_id for person_ids in id_lists for person_id in person_ids])

    def get_documents(self, mention: Mention) -> Documents:
        """Return what the roll knows of a mention's card and identity number."""
        if not mention.card and not mention.identity_number:
            return NO_DOCUMENTS
        if holders := self._people.list_records(self._list_holder_ids(mention)):
            return Documents(holders)

        if is_masked(mention.identity_number):
            return Documents(
                has_another_number=partial(self._contradicts_mask, mention.identity_number), doubt=MatchDoubt.MASKED
            )
        if _parse_valid_number(mention.identity_number):
            return Documents(
                has_another_number=lambda person_id: person_id in self._stored_numbers, doubt=MatchDoubt.UNCHECKED
            )
        return Documents(doubt=MatchDoubt.INVALID)

    def list_possible_holders(self, mention: Mention) -> list[RegisteredPerson]:
        """Return the people whose identity number fits a masked one that stands without a name."""
        if mention.name:
            return []
        return self._people.list_records(self._ids_by_mask.get(mention.identity_number, ()))

    def _list_holder_ids(self, mention: Mention) -> list[int]:
        holder_ids = set(self._number_holders.get(_parse_valid_number(mention.identity_number), ()))
        if mention.card in self._card_holders:
            holder_ids.add(self._card_holders[mention.card])
        return sorted(holder_ids)

    def _load_numbers(self, person_ids: set[int]) -> dict[int, str]:
        numbers = {}
        for batch in split_into_batches(sorted(person_ids)):
            is_readable = self._viewer.build_scope_filter(SENSITIVE, "person__place_path")
            for row in IdentityNumber.objects.filter(is_readable, person__in=batch):
                if number := encryption.decrypt_identity_number(row):
                    numbers[row.person_id] = number
        return numbers

    def _match_masks(self, masks: set[str]) -> dict[str, list[int]]:
        ids_by_ending = defaultdict(list)
        for person_id, number in self._stored_numbers.items():
            ids_by_ending[number[-_SHOWN_DIGITS:]].append(person_id)

        ids_by_mask = {}
        for mask in masks:
            likely_ids = ids_by_ending.get(mask[-_SHOWN_DIGITS:].upper()) or list(self._stored_numbers)
            ids_by_mask[mask] = [person_id for person_id in likely_ids if not self._contradicts_mask(mask, person_id)]
        return ids_by_mask

    def _contradicts_mask(self, mask: str, person_id: int) -> bool:
        return person_id in self._stored_numbers and not matches_masked_text(mask, self._stored_numbers[person_id])
