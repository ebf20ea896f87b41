"""Obstacles to the elected taking office, whether they were nominated or written in."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from itertools import combinations

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.election.models import Candidate
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.core.groups.eligibility import are_living_together, describe_ineligibility_for_office


def is_party_branch_member(file: ElectionFile, candidate: Candidate) -> bool:
    """Return whether a candidate is on a party election's register, which lists the members with a vote."""
    if candidate.person:
        is_candidate = Q(person=None, name=candidate.name) | Q(person=candidate.person)
    else:
        is_candidate = Q(name=candidate.name)
    return file.row.voters.filter(is_candidate).exists()


def list_obstacles_to_taking_office(file: ElectionFile, today: date) -> Iterator[str]:
    """Yield each reason why an elected person cannot take office yet, naming the person."""
    state = file.state
    # `state.seated` holds the winners' keys by post. A candidate's key is their `order` number as a string.
    seated_keys = [key for keys in state.seated.values() for key in keys]
    winners = list(file.row.candidates.filter(order__in=seated_keys).select_related("person__place"))

    for winner in winners:
        message_values = {"name": str(winner)}
        winner_state = state.candidates[str(winner.order)]
        if ineligibility := describe_ineligibility_for_office(winner.person, today):
            yield ineligibility
        elif state.rules.party and not is_party_branch_member(file, winner):
            yield _("%(name)s 不在本支部的党员名单上，不能任职。") % message_values
        elif winner_state.needs_recheck:
            yield _("%(name)s 任职前须更换审查人重新审查资格。请在“候选人”中点击姓名办理。") % message_values
        elif not winner_state.checked:  # an unchecked nominee is not on the ballot, and so was written in too
            yield _("%(name)s 是另选人，任职前须审查资格。请在“候选人”中点击姓名办理。") % message_values

    related_pairs = {frozenset(pair) for pair in state.relatives}
    for first, second in combinations(winners, 2):
        are_relatives = {str(first.order), str(second.order)} in related_pairs
        if are_relatives or are_living_together(first.person, second.person):
            yield _("%(name)s 与 %(other)s 是近亲属或同住，任职前须有一人退出。") % {"name": first, "other": second}
