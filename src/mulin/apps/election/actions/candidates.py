"""Actions on candidates: nominate, describe, check eligibility and withdraw."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import (
    ElectionTransaction,
    PersonOrName,
    election_transaction,
    get_person_record_and_name,
)
from mulin.apps.election.actions.voters import describe_voter_ineligibility
from mulin.apps.election.life_events import format_replacement_task_key
from mulin.apps.election.models import Candidate, Pledge
from mulin.apps.election.policies import RUN_PERMISSION, list_household_candidacies
from mulin.apps.election.queries.election_file import WRITE_IN_PREFIX, compute_candidate_digest
from mulin.apps.election.rules import ballot_marks, preparation, rules_text
from mulin.apps.election.rules.defaults import ElectionRules
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.people.named_people import require_named_people_present
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.records.act_days import build_day_fact
from mulin.core.refusals import require

MAX_PLEDGES = 5
_LONGEST_NOTE = 30  # the length of `Candidate.note`
_Proposer = Candidate.Proposer
PROPOSERS = {
    "committee": (_Proposer.PARTY, _Proposer.VOTERS),
    "branch": (_Proposer.SELF, _Proposer.MEMBERS, _Proposer.RESIDENTS, _Proposer.PARTY),
}


def list_allowed_nominator_types(rules: ElectionRules) -> tuple[Candidate.Proposer, ...]:
    """Return the kinds of proposer who may nominate a candidate under these rules."""
    return (_Proposer.SELF,) if rules.nomination == "self" else PROPOSERS[rules.body]


def _get_candidate_or_404(locked: ElectionTransaction, order: int) -> Candidate:
    if str(order) not in locked.candidates:
        raise Http404
    return locked.candidates[str(order)]


def list_candidates_in_same_family(
    locked: ElectionTransaction, candidate: Candidate, kin_orders: Sequence[int]
) -> list[str]:
    """Return the keys of the candidates named as a candidate's close relatives or living at the same door."""
    other_candidates = locked.row.candidates.exclude(pk=candidate.pk)
    relatives = other_candidates.filter(order__in=kin_orders)
    if candidate.person and candidate.person.place.kind == Kind.DOOR:
        relatives |= other_candidates.filter(person__place=candidate.person.place)
    return [str(order) for order in relatives.values_list("order", flat=True)]


def _record_eligibility_check(
    locked: ElectionTransaction,
    candidate: Candidate,
    checker: str,
    on: date | None,
    kin: Sequence[int] = (),
    *,
    posts: Sequence[str] = (),
) -> None:
    """Record that `checker` (one or more typed names) found a candidate eligible.

    `kin` holds the `order` numbers of candidates who are close relatives. If it is empty, the relatives on record stay
    as they are. Otherwise these are added to them, together with the candidates who live at the same door.
    """
    candidate.checker = clean_required_line(checker, max_length=80, missing_message=_("请填写审查人。"))
    # A write-in (a name that a voter added to a ballot) counts as a candidate only once it has a stored `checker`.
    # Saving comes first, so that the test below also refuses a write-in who checks their own eligibility.
    candidate.save(update_fields=["checker"])
    for name in ballot_marks.split_typed_names(candidate.checker):
        locked.require_no_conflict(name)

    checked_on = on or to_local_date(locked.writer.now)
    require_named_people_present(
        candidate.checker, place_path=locked.row.place.path, on=checked_on, by=locked.writer.by
    )

    payload: dict[str, str | list[str]] = {"key": str(candidate.order), **build_day_fact(on, locked.writer.now)}
    if kin:
        payload["kin"] = list_candidates_in_same_family(locked, candidate, kin)
    if posts:
        payload["posts"] = [post for post in rules_text.POSTS if post in posts]
    locked.apply_entry("candidate_checked", payload)


def _is_in_candidate_household(name: str, candidate: Candidate) -> bool:
    """Return whether `name` is the candidate's own, or that of somebody who lives at the same door."""
    return list_household_candidacies(name).filter(pk=candidate.pk).exists()


def _cancel_conflicted_eligibility_checks(locked: ElectionTransaction, candidate: Candidate) -> None:
    """Cancel the eligibility checks that a new candidate or their household made, except of those elected."""
    elected_keys = {key for keys in locked.state.seated.values() for key in keys}
    checked_candidates = locked.row.candidates.filter(withdrawn=False).exclude(checker="").select_related("person")

    conflicted_checkers = set()
    for checker in {rival.checker for rival in checked_candidates}:
        checker_names = ballot_marks.split_typed_names(checker)
        if any(_is_in_candidate_household(name, candidate) for name in checker_names):
            conflicted_checkers.add(checker)

    for rival in checked_candidates:
        key = str(rival.order)
        # A cancelled check leaves `checker` on the row, so only the state tells whether the check still holds.
        if rival.checker in conflicted_checkers and locked.state.candidates[key].checked and key not in elected_keys:
            locked.apply_entry("candidate_check_lapsed", {"key": key})
            message = f"因审查人{rival.checker}或其家人成为候选人，您的资格将由他人重新审查，提名仍然有效。"
            locked.notify_people([rival.person], message)


def _enforce_candidate_conflict_rules(locked: ElectionTransaction, candidate: Candidate) -> None:
    """Refuse a newly saved candidate who holds a proxy, or who is the acting user or in that user's household."""
    by = locked.writer.by
    election = locked.row
    if candidate.person:
        own_voter_rows = election.voters.filter(person=candidate.person)
    else:
        own_voter_rows = election.voters.filter(name=candidate.name)
    holds_proxy = own_voter_rows.filter(held__isnull=False).exists()  # `held`: the voters whose proxy one holds
    require(
        not holds_proxy, _("%(name)s 已接受他人委托。候选人不得接受委托，请先撤回委托。") % {"name": candidate.name}
    )

    # The "run" permission is denied to an election's candidates and their households. The actor had it when the
    # transaction began, so it is checked again now that the new candidate is saved.
    require_second_person(
        by,
        RUN_PERMISSION,
        election.place.path,
        is_barred=lambda viewer: viewer.ref != SYSTEM.ref and not gate.has_permission(viewer, "run", election),
        why=_("不能登记您本人或家庭成员为候选人。由他人登记后，您须回避本次选举的工作。"),
    )


def _refuse_indistinct_namesake(locked: ElectionTransaction, person: Person | None, name: str, note: str) -> None:
    """Refuse a second nomination of one person, and a namesake without a note that tells the two apart."""
    namesakes = [
        other
        for other in locked.candidates.values()
        if not other.withdrawn and build_name_key(other.name) == build_name_key(name)
    ]
    is_already_candidate = person and any(other.person == person for other in namesakes)
    require(not is_already_candidate, _("%(name)s 已是候选人。") % {"name": name})
    message = _("已有同名候选人%(name)s。如确为另一人，请填写“同名区分”，例如所住小区或出生年份。")
    require(not namesakes or collapse_whitespace(note), message % {"name": name})


def nominate_candidate(
    *,
    number: str,
    who: PersonOrName,
    posts: Sequence[str],
    woman: bool,
    proposer: str,
    by: Viewer,
    now: datetime,
    proposers: int | None = None,
    note: str = "",
    kin: Sequence[int] = (),
    checker: str = "",
    of_age: bool = False,
    on: date | None = None,
    key: str = "",
) -> None:
    """Nominate a person for one or more posts; with `checker`, also record a passed eligibility check.

    `of_age` is the worker's confirmation that the person is an adult, for when the recorded birth date leaves it open.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        person, name = get_person_record_and_name(who)
        rules = locked.state.rules
        require(proposer in list_allowed_nominator_types(rules), _("请选择提名方式。"))
        if person:
            ineligibility = describe_voter_ineligibility(person, locked.state.day, of_age=of_age)
            require(not ineligibility, ineligibility)
        _refuse_indistinct_namesake(locked, person, name, note)

        candidate = locked.row.candidates.create(
            order=len(locked.candidates) + 1,
            person=person,
            name=name,
            note=collapse_whitespace(note)[:_LONGEST_NOTE],
            proposer=proposer,
            proposers=proposers or 0,
        )
        _enforce_candidate_conflict_rules(locked, candidate)

        locked.apply_entry(
            "candidate_nominated",
            {
                "key": str(candidate.order),
                "posts": [post for post in rules_text.POSTS if post in posts],
                "woman": woman,
                "kin": list_candidates_in_same_family(locked, candidate, kin),
                "proposer": proposer,
                "proposers": candidate.proposers,
                "digest": compute_candidate_digest(candidate, []),
                **build_day_fact(on, now),
            },
        )

        _cancel_conflicted_eligibility_checks(locked, candidate)
        if collapse_whitespace(checker):
            _record_eligibility_check(locked, candidate, checker, on)

        locked.notify_people([person], "您已被提名为候选人。如不愿参选，请告知选举委员会。")


@dataclass(frozen=True)
class Nominee:
    """One person in a list of nominations, with the post sought."""

    who: PersonOrName
    post: str
    woman: bool


def nominate_several_candidates(
    *,
    number: str,
    nominees: Sequence[Nominee],
    proposer: str,
    by: Viewer,
    now: datetime,
    proposers: int | None = None,
    checker: str = "",
    of_age: bool = False,
    on: date | None = None,
    key: str = "",
) -> None:
    """Nominate several people with the same proposer, all or none."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(nominees, _("请至少填写一人。"))
        for nominee in nominees:
            nominate_candidate(
                number=number,
                who=nominee.who,
                posts=[nominee.post],
                woman=nominee.woman,
                proposer=proposer,
                proposers=proposers,
                checker=checker,
                of_age=of_age,
                on=on,
                by=by,
                now=now,
            )


def _clean_pledges(
    locked: ElectionTransaction, pledges: Sequence[tuple[str, date | None]]
) -> list[tuple[str, date | None]]:
    """Return the first few pledges as text and deadline; a deadline must lie within the term of office."""
    cleaned_pledges = [
        (clean_required_line(text, max_length=120, missing_message=_("请填写竞选承诺。")), due_on)
        for text, due_on in pledges[:MAX_PLEDGES]
    ]
    election_day = locked.state.day
    term_end = election_day + timedelta(days=366 * locked.state.rules.term_years)
    require(
        all(due_on is None or election_day < due_on <= term_end for _text, due_on in cleaned_pledges),
        _("承诺的完成时限须在选举日之后、任期之内。"),
    )
    return cleaned_pledges


def _list_recorded_relatives(locked: ElectionTransaction, candidate_key: str) -> set[str]:
    """Return the keys of the candidates whom the election's state pairs with this one as relatives."""
    own_pairs = [pair for pair in locked.state.relatives if candidate_key in pair]
    return {member for pair in own_pairs for member in pair} - {candidate_key}


def update_candidate_profile(
    *,
    number: str,
    order: int,
    woman: bool,
    by: Viewer,
    now: datetime,
    note: str = "",
    speech: str = "",
    pledges: Sequence[tuple[str, date | None]] = (),
    kin: Sequence[int] = (),
    key: str = "",
) -> None:
    """Update a candidate's statement, pledges, close relatives, and the note that tells namesakes apart."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        candidate = _get_candidate_or_404(locked, order)
        old_speech = candidate.speech
        old_pledges = [(pledge.text, pledge.due_on) for pledge in candidate.pledges.all()]
        cleaned_pledges = _clean_pledges(locked, pledges)

        candidate.note = collapse_whitespace(note)[:_LONGEST_NOTE]
        candidate.speech = clean_long_text(speech, max_length=1000)
        candidate.save(update_fields=["note", "speech"])
        candidate.pledges.all().delete()
        new_pledges = Pledge.objects.bulk_create(
            Pledge(candidate=candidate, text=text, due_on=day) for text, day in cleaned_pledges
        )

        candidate_key = str(order)
        relatives = list_candidates_in_same_family(locked, candidate, kin)
        # Once voters have voted on a candidate, the rules accept this entry only if nothing but the note differs.
        is_unchanged_apart_from_note = (
            candidate.speech == old_speech
            and cleaned_pledges == old_pledges
            and woman == locked.state.candidates[candidate_key].woman
            and set(relatives) == _list_recorded_relatives(locked, candidate_key)
        )
        payload = {
            "key": candidate_key,
            "woman": woman,
            "kin": relatives,
            "digest": compute_candidate_digest(candidate, new_pledges),
            "note_only": is_unchanged_apart_from_note,
        }
        locked.apply_entry("candidate_described", payload)


def confirm_candidate_eligible(
    *,
    number: str,
    order: int,
    checker: str,
    by: Viewer,
    now: datetime,
    kin: Sequence[int] = (),
    posts: Sequence[str] = (),
    on: date | None = None,
    key: str = "",
) -> None:
    """Record that a candidate was found eligible or, in a party election, confirmed by the higher body.

    `posts` replaces the posts for which the candidate was nominated or recommended.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        candidate = _get_candidate_or_404(locked, order)
        if candidate.person:
            # An age that the records leave open is not asked about here. A known minor is still refused.
            ineligibility = describe_voter_ineligibility(candidate.person, locked.state.day, of_age=True)
            require(not ineligibility, ineligibility)

        _record_eligibility_check(locked, candidate, checker, on, kin, posts=posts)
        # A write-in was never nominated, so the checks made at nomination are made now.
        if candidate.proposer == _Proposer.BALLOT:
            _enforce_candidate_conflict_rules(locked, candidate)
            _cancel_conflicted_eligibility_checks(locked, candidate)

        locked.notify_people([candidate.person], f"经{candidate.checker}审查，您已成为正式候选人。")


def _find_candidate_order(locked: ElectionTransaction, candidate_key: str) -> int:
    """Return a candidate's number, also for the key that a write-in had before the last totals were published."""
    if candidate_key.startswith(WRITE_IN_PREFIX):
        find_candidate_key = locked.build_write_in_resolver(locked.state.votes[-1])
        candidate_key = find_candidate_key(locked.get_candidate_name(candidate_key))

    require(candidate_key in locked.candidates, _("候选人信息不一致，请刷新页面。"))
    return int(candidate_key)


def confirm_several_candidates(
    *,
    number: str,
    orders: Sequence[int | str],
    checker: str,
    by: Viewer,
    now: datetime,
    posts_by_key: Mapping[str, Sequence[str]] | None = None,
    on: date | None = None,
    key: str = "",
) -> None:
    """Confirm several candidates as eligible at once.

    The rules refuse to confirm a nominee while a rival for the post with more recommendation votes is still unchecked.
    The candidates are therefore confirmed in descending order of those votes.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        def count_recommendations(order: int) -> int:
            votes, _post = preparation.count_best_recommendation_votes(locked.state, str(order))
            return votes

        posts_by_order: dict[int, list[str]] = {}
        for candidate_key in map(str, orders):
            posts = posts_by_order.setdefault(_find_candidate_order(locked, candidate_key), [])
            posts.extend((posts_by_key or {}).get(candidate_key, ()))

        for order in sorted(posts_by_order, key=count_recommendations, reverse=True):
            confirm_candidate_eligible(
                number=number, order=order, checker=checker, posts=posts_by_order[order], on=on, by=by, now=now
            )


def withdraw_candidate(
    *, number: str, order: int, reason: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record that a candidate withdrew, declined a seat or was found ineligible, with a public reason."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        candidate = _get_candidate_or_404(locked, order)
        cleaned_reason = clean_required_line(reason, max_length=120, missing_message=_("请填写原因。"))
        locked.apply_entry(
            "candidate_withdrew", {"key": str(order), "reason": cleaned_reason, **build_day_fact(on, now)}
        )

        candidate.withdrawn = True
        candidate.save(update_fields=["withdrawn"])
        # When a candidate dies or moves away, staff get a task to deal with the candidacy. This closes it, if any.
        fill_vacancy(format_replacement_task_key(candidate))
        locked.notify_people([candidate.person], f"您已不再是候选人，原因：{collapse_whitespace(reason)}")
