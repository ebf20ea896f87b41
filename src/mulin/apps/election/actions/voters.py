"""Actions on the voter register, objections to it, and proxies.

Until the list is posted, adding and removing voters writes no entry: the notice's entry records the
list's length.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import (
    ElectionTransaction,
    PersonOrName,
    election_transaction,
    get_person_record_and_name,
)
from mulin.apps.election.models import Candidate, Election, Voter
from mulin.apps.election.rules import guards, rules_text
from mulin.apps.election.rules.defaults import ADULT
from mulin.apps.election.rules.state import ElectionState
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import has_reached_age
from mulin.core.people.rules.presence import describe_departure, has_departed, require_present
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import Refusal, require

GROUNDS = {
    "residents": (Voter.Ground.HUKOU, Voter.Ground.RESIDENT, Voter.Ground.WORKER),
    "households": (Voter.Ground.HUKOU, Voter.Ground.RESIDENT),
    "representatives": (),
    "villagers": (Voter.Ground.HUKOU, Voter.Ground.AWAY, Voter.Ground.ADMITTED),
    "party": (Voter.Ground.MEMBER,),
}
MOBILE_BOX_NOTICE = "选举日流动票箱将上门，您无需去投票站。"
MOBILE_BOX_CANCELLED_NOTICE = "流动票箱不再上门，请您到投票站投票。"
SAME_ROUND = timedelta(days=366)  # neighbouring communities vote on different days of one round of elections
_MAX_REFUSALS_SHOWN = 5


def describe_voter_ineligibility(person: Person, day: date, *, of_age: bool) -> str:
    """Return why a person cannot vote on a day (under age, moved away or dead), or "" if nothing prevents it.

    Where the birth date is unknown, `of_age` says that somebody asked and confirmed the age.
    """
    message_values = {"name": person.name, "age": ADULT}
    if has_departed(person, day):
        return describe_departure(person)
    if has_reached_age(person, ADULT, day) is False:
        return _("%(name)s 未满 %(age)s 周岁，不能参加投票。") % message_values
    if of_age:
        return ""

    if not person.birth_year:
        return _("%(name)s未登记出生年份。请核实其选举日是否年满 18 周岁，并勾选确认。") % message_values
    if not person.birth_date and day.year - person.birth_year == ADULT:
        return _("%(name)s 今年满 18 周岁。请核实其生日不晚于选举日，再勾选确认。") % message_values

    return ""


def find_already_registered_voters(locked: ElectionTransaction, people: Sequence[Person]) -> dict[int | None, str]:
    """Return a refusal text, by person id, for those of `people` who are on a voter register already.

    Nobody may be registered twice in this election, nor vote in one round for two groups of the same kind, such as the
    committees of two communities. The same group's other elections do not count, as they have the same voters.
    """
    election = locked.row
    person_ids = [person.pk for person in people]
    # Lock the people, in key order, so that two elections cannot register the same person at once.
    list(Person.objects.select_for_update().filter(pk__in=person_ids).order_by("pk").values_list("pk"))

    elections_of_round = Election.objects.filter(
        group__kind=election.group.kind,
        starts_at__range=(election.starts_at - SAME_ROUND, election.starts_at + SAME_ROUND),
    ).exclude(phase=Election.Phase.CANCELLED)
    other_groups_elections = elections_of_round.exclude(group=election.group)
    this_election = elections_of_round.filter(pk=election.pk)
    elections = other_groups_elections | this_election
    voters = Voter.objects.filter(election__in=elections, person__in=person_ids).select_related(
        "election__thread", "election__group"
    )

    message = _("%(name)s 已列入%(title)s（%(number)s）的选民名单，不得重复登记。")
    return {
        voter.person_id: message % {"name": voter.name, "title": voter.election, "number": voter.election.thread.number}
        for voter in voters
    }


def _record_voter_register_change(locked: ElectionTransaction, difference: int, on: date | None) -> None:
    """Refuse if the register is closed; once the list is posted, record by how many voters it grows or shrinks."""
    guards.require_voter_register_changeable(locked.state, locked.writer.now)
    if locked.state.find_first_posting_date("list"):
        locked.apply_entry("voters_changed", {"by": difference, **build_day_fact(on, locked.writer.now)})


def _describe_registration_obstacle(
    locked: ElectionTransaction,
    person: Person | None,
    name: str,
    *,
    already_registered: dict[int | None, str],
    representatives_by_door: dict[int | None, str],
    of_age: bool,
) -> str:
    """Return why somebody cannot be added to the voter register, or "" if nothing prevents it."""
    if person is None:
        has_namesake = locked.row.voters.filter(name=name, person=None).exists()
        return _("名单中已有同名的不在册人员%(name)s。") % {"name": name} if has_namesake else ""

    if person.pk in already_registered:
        return already_registered[person.pk]
    if person.place_id in representatives_by_door:
        representative = representatives_by_door[person.place_id]
        return _("%(name)s 所在户的代表是%(other)s。") % {"name": name, "other": representative}
    return describe_voter_ineligibility(person, locked.state.day, of_age=of_age)


def register_voters(
    *,
    number: str,
    people: Sequence[PersonOrName],
    ground: str,
    by: Viewer,
    now: datetime,
    of_age: bool = False,
    on: date | None = None,
    key: str = "",
) -> list[str]:
    """Add people to the voter register and return why any were left out; refuse if all were."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return []

        rules_code = locked.state.rules.code
        require(ground in GROUNDS[rules_code], _("请选择登记依据。"))
        already_registered = find_already_registered_voters(
            locked, [person for person in people if isinstance(person, Person)]
        )
        has_one_voter_per_door = rules_code == "households"
        representatives_by_door: dict[int | None, str] = {}
        if has_one_voter_per_door:
            voters_at_doors = locked.row.voters.filter(person__place__kind=Kind.DOOR)
            representatives_by_door = dict(voters_at_doors.values_list("person__place", "name"))

        new_voters = []
        refusals = []
        for person, name in map(get_person_record_and_name, dict.fromkeys(people)):
            refusal = _describe_registration_obstacle(
                locked,
                person,
                name,
                already_registered=already_registered,
                representatives_by_door=representatives_by_door,
                of_age=of_age,
            )
            if refusal:
                refusals.append(refusal)
                continue

            new_voters.append(Voter(election=locked.row, person=person, name=name, ground=ground))
            if has_one_voter_per_door and person and person.place.kind == Kind.DOOR:
                representatives_by_door[person.place_id] = name

        require(new_voters, "".join(refusals[:_MAX_REFUSALS_SHOWN]) or _("请选择要登记的居民。"))
        _record_voter_register_change(locked, len(new_voters), on)
        Voter.objects.bulk_create(new_voters)

    return refusals


def _get_registered_voter(locked: ElectionTransaction, voter: UUID) -> Voter:
    registered_voter = locked.row.voters.select_related("person").filter(uuid=voter).first()
    if registered_voter is None:
        raise Refusal(_("此人不在选民名单中。"))
    return registered_voter


def remove_voter(*, number: str, voter: UUID, by: Viewer, now: datetime, on: date | None = None, key: str = "") -> None:
    """Remove a voter and end the proxies given or held; once the list is posted, the voter is notified."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        registered_voter = _get_registered_voter(locked, voter)
        _record_voter_register_change(locked, difference=-1, on=on)

        # `held` are the voters whose proxy this one holds, and `holder` is whoever holds this one's.
        givers = list(registered_voter.held.select_related("person"))
        ended_proxy_count = len(givers)
        if registered_voter.holder_id is not None:
            ended_proxy_count += 1
        if ended_proxy_count:
            locked.apply_entry("proxy_changed", {"by": -ended_proxy_count})

        locked.notify_people([giver.person for giver in givers], "您的受托人已不在选民名单中，请另行委托。")
        if registered_voter.holder:
            locked.notify_people(
                [registered_voter.holder.person], f"{registered_voter.name}已不在选民名单中，您无需再代为投票。"
            )

        is_list_posted = locked.state.find_first_posting_date("list")
        if is_list_posted and registered_voter.person and not registered_voter.person.left_on:
            locked.notify_people([registered_voter.person], "您已被移出选民名单。如有异议，请联系选举委员会。")

        registered_voter.delete()


def remove_named_voters(*, number: str, names: Sequence[str], by: Viewer, now: datetime, key: str = "") -> None:
    """Remove several voters, all or none; each name must be that of exactly one voter."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        listed_voters = list(locked.row.voters.all())
        for name in dict.fromkeys(names):
            namesakes = [voter for voter in listed_voters if build_name_key(voter.name) == build_name_key(name)]
            require(namesakes, _("“%(name)s”不在选民名单中，请核对姓名。") % {"name": name})
            message = _("名单中有多位%(name)s。此处请不要填写，保存后在“选民名单”中点击姓名删除。")
            require(len(namesakes) == 1, message % {"name": name})
            remove_voter(number=number, voter=namesakes[0].uuid, by=by, now=now)


def _is_same_person(candidate: Candidate, voter: Voter) -> bool:
    """Compare a candidate and a voter by their records, or by name if either has none."""
    if candidate.person and voter.person:
        return candidate.person == voter.person
    return candidate.name == voter.name


def require_proxy_givable(state: ElectionState, giver: Voter, now: datetime) -> None:
    """Refuse a proxy from a voter who may not give one, whoever is to hold it."""
    guards.require_voter_register_changeable(state, now)
    require(state.rules.proxies, rules_text.format_rule_citation(state.rules, "proxies"))

    message_values = {"giver": giver.name}
    require(giver.holder_id is None, _("%(giver)s 已委托他人。如需更换受托人，请先撤回委托。") % message_values)
    require(not giver.held.exists(), _("%(giver)s 已接受他人委托，不能再委托他人。") % message_values)


def record_proxy(*, number: str, voter: UUID, holder: UUID, on: date, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that an absent voter has authorised another voter in writing to vote instead."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        rules = locked.state.rules
        giver = _get_registered_voter(locked, voter)
        taker = _get_registered_voter(locked, holder)
        citation = rules_text.format_rule_citation(rules, "proxies")
        message_values = {"name": taker.name, "n": taker.held.count()}

        require_proxy_givable(locked.state, giver, now)
        require(giver != taker, _("不能委托本人。"))
        require(taker.holder_id is None, _("%(name)s 本人已委托他人，不能接受委托。") % message_values)

        candidates = [candidate for candidate in locked.candidates.values() if candidate.stands]
        taker_is_candidate = any(_is_same_person(candidate, taker) for candidate in candidates)
        require(not taker_is_candidate, _("%(name)s 是候选人，不能接受委托。") % message_values + citation)
        require(taker.held.count() < rules.proxies, _("%(name)s 已接受 %(n)s 人委托。") % message_values + citation)

        require_present(giver.person, taker.person, on=locked.state.day, by=by)
        locked.apply_entry("proxy_changed", {"by": 1, "on": on.isoformat()})
        giver.holder = taker
        giver.box = None
        giver.save(update_fields=["holder", "box"])

        locked.notify_people([giver.person], f"已登记您委托{taker.name}代为投票。如非本人意愿，请立即告知选举委员会。")
        locked.notify_people([taker.person], f"{giver.name}委托您代为投票，请在您的投票站一并领票。")


def require_proxy_revocable(state: ElectionState, giver: Voter, now: datetime) -> None:
    """Refuse to revoke a proxy that was not given, or once voting has begun."""
    require(giver.holder_id, _("该选民未委托他人。"))
    guards.require_voter_register_changeable(state, now)


def revoke_proxy(*, number: str, voter: UUID, by: Viewer, now: datetime, key: str = "") -> None:
    """Revoke a voter's proxy, so that the voter votes in person."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            giver = _get_registered_voter(locked, voter)
            require_proxy_revocable(locked.state, giver, now)
            locked.apply_entry("proxy_changed", {"by": -1})
            taker = giver.holder.person if giver.holder else None
            locked.notify_people([giver.person, taker], f"{giver.name}的委托已撤回，改由本人投票。")
            locked.row.voters.filter(pk=giver.pk).update(holder=None)


def assign_mobile_ballot_box(
    *, number: str, voter: UUID, box: int | None, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Assign a voter to a mobile ballot box, or with None back to the polling station; writes no entry."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        registered_voter = _get_registered_voter(locked, voter)
        guards.require_voter_register_changeable(locked.state, now)
        if box is not None:
            is_mobile_box = locked.state.boxes.get(box)
            require(is_mobile_box, _("请选择流动票箱。"))
            require(registered_voter.holder_id is None, _("该选民已委托他人投票。"))
            require_present(registered_voter.person, on=locked.state.day, by=by)

        new_box = locked.boxes[box] if box else None
        locked.row.voters.filter(pk=registered_voter.pk).update(box=new_box)
        new_box_id = new_box.pk if new_box else None
        if registered_voter.box_id != new_box_id:
            notice = MOBILE_BOX_NOTICE if box else MOBILE_BOX_CANCELLED_NOTICE
            locked.notify_people([registered_voter.person], notice)


def object_to_voter_list(
    *, number: str, person: Person | None, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record an objection to the posted voter list, from a resident or taken down by staff."""
    is_own_objection = person is not None and str(person.uuid) == by.person
    with election_transaction(number, by=by, now=now, key=key, check_permission=not is_own_objection) as locked:
        if locked.is_replay:
            return

        words = clean_long_text(text, max_length=1000)
        day = on or to_local_date(now)
        require(words, _("请填写具体内容。"))
        if is_own_objection:
            # Objections to the list and to a result share one table and one series of numbers (`order`).
            list_objection_numbers = list(locked.state.list_objections.keys())
            pending_objections = locked.row.objections.filter(
                person=person, ruling=None, order__in=list_objection_numbers
            )
            require(not pending_objections.exists(), _("您之前提出的异议正在处理，请等待答复。"))

        sealed_text, sealed_payload = store_sealed_text(words)
        locked.apply_entry("list_objected", {"text": sealed_payload, "on": day.isoformat()})
        new_order = len(locked.state.objections)  # `apply_entry` has just added this objection to `locked.state`
        locked.row.objections.create(order=new_order, person=person, text=sealed_text, on=day)


def rule_on_voter_list_objection(
    *,
    number: str,
    order: int,
    upheld: bool,
    text: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    key: str = "",
) -> None:
    """Record the ruling on an objection to the voter list.

    The list itself is changed by `register_voters` and `remove_voter`.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        objection = locked.row.objections.filter(order=order).first()
        words = clean_long_text(text, max_length=1000)
        if objection is None:
            raise Http404

        require(words, _("请填写内容。"))
        objection.ruling, sealed_payload = store_sealed_text(words)
        locked.apply_entry(
            "list_ruled", {"order": order, "upheld": upheld, "text": sealed_payload, **build_day_fact(on, now)}
        )
        objection.save(update_fields=["ruling"])

        notice = "您对名单的申诉成立。" if upheld else "您对名单的申诉不成立，理由详见公告栏。"
        locked.notify_people([objection.person], notice)
