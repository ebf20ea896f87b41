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
    require_election_ongoing,
)
from mulin.apps.election.models import Election, Voter
from mulin.apps.election.rules import preparation, rules_text
from mulin.apps.election.rules.defaults import ADULT
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.people.ages import has_reached_age
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import Refusal, require

_CITY = (Voter.Ground.HUKOU, Voter.Ground.RESIDENT, Voter.Ground.WORKER)
GROUNDS = {
    "residents": _CITY,
    "households": _CITY[:2],
    "representatives": (),
    "villagers": (Voter.Ground.HUKOU, Voter.Ground.AWAY, Voter.Ground.ADMITTED),
    "party": (Voter.Ground.MEMBER,),
}
MOBILE_BOX_NOTICE = "选举日流动票箱将上门，您无需去投票站。"
MOBILE_BOX_CANCELLED_NOTICE = "流动票箱不再上门，请您到投票站投票。"
SAME_ROUND = timedelta(days=366)  # neighbouring communities vote on different days of one round of elections


def describe_voter_ineligibility(person: Person, day: date, *, of_age: bool) -> str:
    """Return why a person cannot vote on a day (under age, moved away or dead), or "" if nothing prevents it.

    Where the birth date is unknown, `of_age` says that somebody asked and confirmed the age.
    """
    facts = {"name": person.name, "age": ADULT}
    if person.left_on is not None and person.left_on <= day:
        return _("档案显示，%(name)s 已迁出或去世。") % facts
    if has_reached_age(person, ADULT, day) is False:
        return _("%(name)s 未满 %(age)s 周岁，不能参加投票。") % facts
    if not of_age and not person.birth_year:
        return _("%(name)s未登记出生年份。请核实其选举日是否年满 18 周岁，并勾选确认。") % facts
    if not of_age and not person.birth_date and day.year - (person.birth_year or 0) == ADULT:
        return _("%(name)s 今年满 18 周岁。请核实其选举日是否已过生日，并勾选确认。") % facts
    return ""


def find_already_registered_voters(held: ElectionTransaction, people: Sequence[Person]) -> dict[int | None, str]:
    """Return a refusal text, by person id, for voters already in this election or one for a like body."""
    row = held.row
    keys = [one.pk for one in people]
    # Lock the people, in key order, so that two elections cannot register the same person at once.
    list(Person.objects.select_for_update().filter(pk__in=keys).order_by("pk").values_list("pk"))
    others = Election.objects.filter(
        group__kind=row.group.kind, starts_at__range=(row.starts_at - SAME_ROUND, row.starts_at + SAME_ROUND)
    ).exclude(phase=Election.Phase.CANCELLED)
    others = others.exclude(group=row.group) | others.filter(pk=row.pk)
    lines = Voter.objects.filter(election__in=others, person__in=keys).select_related(
        "election__thread", "election__group"
    )
    said = _("%(name)s 已列入%(title)s（%(number)s）的选民名单，不得重复登记。")
    return {
        one.person_id: said % {"name": one.name, "title": one.election, "number": one.election.thread.number}
        for one in lines
    }


def _record_voter_register_change(held: ElectionTransaction, by: int) -> None:
    require_election_ongoing(held)
    preparation.require_open_voter_register(held.state, held.writer.now)
    if held.state.find_first_posting_date("list"):
        held.apply_entry("voters_changed", {"by": by})


def register_voters(
    *,
    number: str,
    people: Sequence[PersonOrName],
    ground: str,
    by: Viewer,
    now: datetime,
    of_age: bool = False,
    key: str = "",
) -> list[str]:
    """Add people to the voter register and return why any were left out; refuse if all were."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return []
        code = held.state.rules.code
        voters = held.row.voters
        require(ground in GROUNDS[code], _("请选择登记依据。"))
        taken = find_already_registered_voters(held, [one for one in people if isinstance(one, Person)])
        doors: dict[int | None, str] = {}
        if code == "households":
            doors = dict(voters.filter(person__place__kind=Kind.DOOR).values_list("person__place", "name"))
        rows = []
        left_out = []
        for person, name in map(get_person_record_and_name, dict.fromkeys(people)):
            if person is None:
                there = voters.filter(name=name, person=None).exists()
                why = _("名单中已有同名的不在册人员%(name)s。") % {"name": name} if there else ""
            elif person.place_id in doors and person.pk not in taken:
                why = _("%(name)s 所在户的代表是%(other)s。") % {"name": name, "other": doors[person.place_id]}
            else:
                why = taken.get(person.pk) or describe_voter_ineligibility(person, held.state.day, of_age=of_age)
            if why:
                left_out.append(why)
                continue
            rows.append(Voter(election=held.row, person=person, name=name, ground=ground))
            if person and code == "households" and person.place.kind == Kind.DOOR:
                doors[person.place_id] = name
        require(rows, "".join(left_out[:5]) or _("请选择要登记的居民。"))
        _record_voter_register_change(held, len(rows))
        Voter.objects.bulk_create(rows)
    return left_out


def _get_registered_voter(held: ElectionTransaction, voter: UUID) -> Voter:
    row = held.row.voters.select_related("person").filter(uuid=voter).first()
    if row is None:
        raise Refusal(_("此人不在选民名单中。"))
    return row


def remove_voter(*, number: str, voter: UUID, by: Viewer, now: datetime, key: str = "") -> None:
    """Remove a voter and end the proxies given or held; once the list is posted, the voter is notified."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        row = _get_registered_voter(held, voter)
        _record_voter_register_change(held, -1)
        givers = list(row.held.select_related("person"))
        if ended := len(givers) + (row.holder_id is not None):
            held.apply_entry("proxy_changed", {"by": -ended})
        held.notify_people([one.person for one in givers], "您的受托人已不在选民名单中，请另行委托。")
        if row.holder:
            held.notify_people([row.holder.person], f"{row.name}已不在选民名单中，您无需再代为投票。")
        if held.state.find_first_posting_date("list") and row.person and not row.person.left_on:
            held.notify_people([row.person], "您已被移出选民名单。如有异议，请联系选举委员会。")
        row.delete()


def record_proxy(*, number: str, voter: UUID, holder: UUID, on: date, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that an absent voter has authorised another voter in writing to vote instead."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        rules = held.state.rules
        giver = _get_registered_voter(held, voter)
        taker = _get_registered_voter(held, holder)
        rule = rules_text.format_rule_citation(rules, "proxies")
        facts = {"giver": giver.name, "name": taker.name, "n": taker.held.count()}
        require(rules.proxies, rule)
        require(giver != taker, _("不能委托本人。"))
        require(giver.holder_id is None, _("%(giver)s 已委托他人。如需更换受托人，请先撤回委托。") % facts)
        require(not giver.held.exists(), _("%(giver)s 已接受他人委托，不能再委托他人。") % facts)
        require(taker.holder_id is None, _("%(name)s 本人已委托他人，不能接受委托。") % facts)
        standing = [one for one in held.candidates.values() if one.stands]
        stands = any(
            one.person == taker.person if one.person and taker.person else one.name == taker.name for one in standing
        )
        require(not stands, _("%(name)s 是候选人，不能接受委托。") % facts + rule)
        require(taker.held.count() < rules.proxies, _("%(name)s 已接受 %(n)s 人委托。") % facts + rule)
        held.apply_entry("proxy_changed", {"by": 1, "on": on.isoformat()})
        giver.holder = taker
        giver.box = None
        giver.save(update_fields=["holder", "box"])
        held.notify_people([giver.person], f"已登记您委托{taker.name}代为投票。如非本人意愿，请立即告知选举委员会。")
        held.notify_people([taker.person], f"{giver.name}委托您代为投票，请在您的投票站一并领票。")


def revoke_proxy(*, number: str, voter: UUID, by: Viewer, now: datetime, key: str = "") -> None:
    """Revoke a voter's proxy, so that the voter votes in person."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            row = _get_registered_voter(held, voter)
            require(row.holder_id, _("该选民未委托他人。"))
            held.apply_entry("proxy_changed", {"by": -1})
            taker = row.holder.person if row.holder else None
            held.notify_people([row.person, taker], f"{row.name}的委托已撤回，改由本人投票。")
            held.row.voters.filter(pk=row.pk).update(holder=None)


def assign_mobile_ballot_box(
    *, number: str, voter: UUID, box: int | None, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Assign a voter to a mobile ballot box, or with None back to the polling station; writes no entry."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        row = _get_registered_voter(held, voter)
        require_election_ongoing(held)
        preparation.require_open_voter_register(held.state, now)
        require(box is None or held.state.boxes.get(box), _("请选择流动票箱。"))
        require(box is None or row.holder_id is None, _("该选民已委托他人投票。"))
        held.row.voters.filter(pk=row.pk).update(box=held.boxes[box] if box else None)
        if row.box_id != (held.boxes[box].pk if box else None):
            held.notify_people([row.person], MOBILE_BOX_NOTICE if box else MOBILE_BOX_CANCELLED_NOTICE)


def object_to_voter_list(
    *, number: str, person: Person | None, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record an objection to the posted voter list, from a resident or taken down by staff."""
    herself = person is not None and str(person.uuid) == by.person
    with election_transaction(number, by=by, now=now, key=key, check_permission=not herself) as held:
        if held.is_replay:
            return
        words = clean_long_text(text, 1000)
        day = on or to_local_date(now)
        require(words, _("请填写具体内容。"))
        if herself:
            waiting = held.row.objections.filter(person=person, ruling=None, order__in=held.state.list_objections)
            require(not waiting.exists(), _("您有一件申诉正在处理，请等待处理结果。"))
        row, sealed = store_sealed_text(words)
        held.apply_entry("list_objected", {"text": sealed, "on": day.isoformat()})
        held.row.objections.create(order=len(held.state.objections), person=person, text=row, on=day)


def rule_on_voter_list_objection(
    *, number: str, order: int, upheld: bool, text: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record the ruling on an objection to the voter list.

    The list itself is changed by `register_voters` and `remove_voter`.
    """
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        objection = held.row.objections.filter(order=order).first()
        words = clean_long_text(text, 1000)
        if objection is None:
            raise Http404
        require(words, _("请填写内容。"))
        objection.ruling, sealed = store_sealed_text(words)
        held.apply_entry("list_ruled", {"order": order, "upheld": upheld, "text": sealed})
        objection.save(update_fields=["ruling"])
        held.notify_people(
            [objection.person], "您对名单的申诉成立。" if upheld else "您对名单的申诉不成立，理由详见公告栏。"
        )
