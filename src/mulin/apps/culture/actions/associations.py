"""Actions on a residents' association: founding, membership, official filing and closing.

The community manages an association with its officers; the sub-district files it. The register records
its steps, the requirements applied to each, and the posted figures, but never its members. These actions
check permissions themselves and then change the group as the system, because a worker has no
permission for groups in general.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import asdict, dataclass
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.culture.models import Association, FilingRule, Occasion, YearAccount
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group, GroupKind, Membership
from mulin.core.groups.queries import list_office_holders, may_manage_group
from mulin.core.notifications import private_notices
from mulin.core.people.consent import may_be_under_14
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, Refusal, require

THREAD = "association"
RUN = "activity.run"
FILE = "association.file"
KEEP = "keep"
LEADER = "负责人"
PROFILE_FIELDS = ("kind", "field", "purpose", "meets", "open_to")


@dataclass(frozen=True)
class AssociationProfile:
    """The details shown on an association's public page."""

    name: str
    kind: str
    field: str
    purpose: str
    meets: str = ""
    open_to: str = ""
    phone: str = ""


def lock_association(number: str, by: Viewer, verb: str = KEEP) -> Association:
    """Lock and return an association, or raise 404 if the actor lacks the permission."""
    row = lock_row_or_404(Association, "thread", "group", thread__number=number)
    gate.require_permission(by, verb, row)
    return row


def _require_not_closed(row: Association) -> None:
    require(row.state != associations.CLOSED, _("%(name)s已解散。") % {"name": row})


def _apply_association_transition(writer: RegisterWriter, row: Association, verb: str, **facts: Any) -> None:
    row.state = associations.compute_association_state(
        [*(line.verb for line in writer.list_thread_entries(row.thread)), verb]
    )
    writer.add_entry(row.thread, verb, facts)
    row.save()
    writer.update_thread(row.thread, state=row.state)


def _find_unfiled_group_by_name(name: str, path: str) -> Group | None:
    """Return an unfiled association or team of this name at the place; refuse any other group so named."""
    same = Group.objects.filter(
        name_key=build_name_key(name, groups.LONGEST_NAME), place_path=path, ended_on=None
    ).first()
    if same is not None:
        require(same.kind in {GroupKind.ASSOCIATION, GroupKind.TEAM}, associations.EXCLUDED)
        if known := queries.get_association_queryset().filter(group=same).first():
            raise Refusal(_("已有同名社团“%(name)s”，编号 %(number)s。") % {"name": known, "number": known.number})
    return same


def found_association(
    *,
    about: AssociationProfile,
    place: Place,
    leader: Person,
    by: Viewer,
    now: datetime,
    founders: str = associations.NEIGHBOURS,
    members: Sequence[Person] = (),
    key: str = "",
) -> Association:
    """Create an association in the state "idea", with a number and public page at once so that others can join."""
    require_permission_at(by, RUN, place.path)
    associations.require_resident_founders(founders, about.name)
    with write_to_register(by=by, now=now) as writer:
        if (earlier := idempotency.claim_form_token(key, now=now)) is not None:
            return queries.get_association_queryset().get(thread__number=earlier)
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)  # two of one name would both find none
        group = _find_unfiled_group_by_name(about.name, place.path)
        thread = writer.open_thread(
            kind=THREAD,
            place_code=place.code,
            place_path=place.path,
            state=associations.IDEA,
            year=to_local_date(now).year,
            title=collapse_whitespace(about.name),
            public=True,
        )
        new = group is None
        if group is None:
            # As the system: permission was checked above, and workers have none for groups in general.
            group = groups.create_group(
                key=thread.number,
                kind=GroupKind.ASSOCIATION,
                name=about.name,
                place=place,
                phone=about.phone,
                by=SYSTEM,
                now=now,
            )
        elif about.phone:
            group.phone = collapse_whitespace(about.phone)
            group.save(update_fields=["phone"])
        row = Association.objects.create(
            thread=thread, group=group, **{n: collapse_whitespace(getattr(about, n)) for n in PROFILE_FIELDS}
        )
        writer.add_entry(thread, "association_begun", {"kind": row.kind, "field": row.field})
        _appoint_leader(row, leader, now, new=new)
        _create_memberships(row, [leader, *members], now, new=new)
        idempotency.store_form_token_result(key, thread.number)
    return row


def compute_association_version(row: Association) -> str:
    """Return a fingerprint of an association's editable fields, to detect concurrent edits."""
    return compute_row_fingerprint(row, *PROFILE_FIELDS) + groups.compute_group_version(row.group)


def update_association(
    *, number: str, about: AssociationProfile, by: Viewer, now: datetime, based_on: str = ""
) -> None:
    """Update an association's profile and telephone.

    Once it is filed, only the sub-district may change its name, kind and field.
    """
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by)
        _require_not_closed(row)
        if based_on and based_on != compute_association_version(row):
            raise Changed(_("该组织已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))
        group = row.group
        name = collapse_whitespace(about.name)
        if (name, about.kind, about.field) != (group.name, row.kind, row.field):
            allowed = row.state == associations.IDEA or by.can(FILE, group.place_path)
            require(allowed, _("名称、类别和领域已备案，如需变更请联系街道办。"))
            if build_name_key(name, groups.LONGEST_NAME) != group.name_key:
                associations.require_resident_founders(associations.NEIGHBOURS, name)
                require(not _find_unfiled_group_by_name(name, group.place_path), _("已有同名组织，请更换名称。"))
            writer.add_entry(row.thread, "association_changed", {"kind": about.kind, "field": about.field})
            writer.update_thread(row.thread, title=name)
        groups.update_group(
            group=group, name=name, name_en=group.name_en, phone=about.phone, hours=group.hours, by=SYSTEM, now=now
        )
        Association.objects.filter(pk=row.pk).update(
            **{n: collapse_whitespace(getattr(about, n)) for n in PROFILE_FIELDS}
        )


def _appoint_leader(row: Association, person: Person, now: datetime, *, new: bool = False) -> None:
    today = to_local_date(now)
    require(not may_be_under_14(person.birth_year, today, person.birth_date), _("不满十四周岁的居民不能担任负责人。"))
    held = [] if new else list(list_office_holders(row.group, today).filter(title=LEADER).exclude(ends_on=today))
    if [office.person_id for office in held] == [person.pk]:
        return
    for office in held:
        end = groups.delete_mistaken_office if office.starts_on == today else groups.end_office_term
        end(office=office, by=SYSTEM, now=now)
    groups.appoint_to_office(group=row.group, title=LEADER, person=person, starts_on=today, by=SYSTEM, now=now)


def change_association_leader(*, number: str, leader: Person, by: Viewer, now: datetime) -> None:
    """Appoint a new leader of an association; the former leader stays a member."""
    with transaction.atomic():
        row = lock_association(number, by, RUN)
        _require_not_closed(row)
        _appoint_leader(row, leader, now)
        _create_memberships(row, [leader], now)


def _create_memberships(row: Association, people: Sequence[Person], now: datetime, *, new: bool = False) -> int:
    there = set() if new else set(queries.list_current_memberships(row).values_list("person", flat=True))
    fresh = [one for one in dict.fromkeys(people) if one.pk not in there]
    alike = {"group_id": row.group_id, "starts_on": to_local_date(now)}
    Membership.objects.bulk_create(Membership(person_id=one.pk, **alike) for one in fresh)
    return len(fresh)


def add_association_members(*, number: str, people: Sequence[Person], by: Viewer, now: datetime) -> int:
    """Add people to an association and return how many were not members before."""
    with transaction.atomic():
        row = lock_association(number, by, RUN)
        _require_not_closed(row)
        return _create_memberships(row, people, now)


def remove_association_member(*, number: str, person: Person, by: Viewer, now: datetime) -> None:
    """Remove a person from an association; its leader must be replaced first."""
    with transaction.atomic():
        row = lock_association(number, by)
        today = to_local_date(now)
        leads = list_office_holders(row.group, today).filter(title=LEADER, person=person).exclude(ends_on=today)
        require(not leads.exists(), _("%(name)s是负责人，请先更换负责人。") % {"name": person.name})
        groups.end_group_membership(group=row.group, person=person, by=SYSTEM, now=now)


def _notify_officers(row: Association, text: str, by: Viewer, now: datetime) -> None:
    held = list_office_holders(row.group, to_local_date(now)).select_related("person")
    people = dict.fromkeys(office.person for office in held if office.person)
    private_notices.queue_personal_notes(
        [private_notices.PersonalNote(person, row.number, text) for person in people], by=by, now=now
    )


def request_association_filing(*, number: str, by: Viewer, now: datetime) -> None:
    """Ask the sub-district to put an association on its official record (filing).

    Only the number of members is checked now; the sub-district checks the documents.
    """
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by)
        terms = queries.get_filing_requirements(associations.FILED, to_local_date(now))
        if row.applied_at is None:
            # The required funds and documents are passed as if present, so that only the member count can fail.
            associations.require_filing_requirements_met(
                terms, members=queries.list_current_memberships(row).count(), fen=terms.fen, papers=terms.papers
            )
            row.applied_at = now
            row.why = ""
            _apply_association_transition(writer, row, "association_applied")


def send_back_filing_request(*, number: str, why: str, by: Viewer, now: datetime) -> None:
    """Send back an association's request for official filing, with a reason, and notify its officers."""
    require(why.strip(), _("请填写原因。"))
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by, FILE)
        require(row.applied_at, _("社团状态已变化，无法执行此操作，请刷新页面。"))
        row.applied_at = None
        row.why = collapse_whitespace(why)
        _apply_association_transition(writer, row, "association_returned")
        _notify_officers(row, _("%(name)s的备案申请已退回：%(why)s") % {"name": row, "why": row.why}, by, now)


def record_association_filing(
    *,
    number: str,
    step: str,
    papers: Collection[str],
    by: Viewer,
    now: datetime,
    on: date | None = None,
    fen: int = 0,
    code: str = "",
) -> None:
    """Record an association's filing, or its registration by the civil affairs authority.

    The requirements in force on the day `on` apply.
    """
    today = to_local_date(now)
    day = on or today
    groups.require_plausible_year(day)
    require(day <= today, _("办理日期不能晚于今天。"))
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by, FILE)
        terms = queries.get_filing_requirements(step, day)
        require(not may_manage_group(by, row.group, today), _("您在该社团任职，请交由其他同事办理。"))
        members = queries.list_current_memberships(row).count()
        row.applied_at = None
        row.why = ""
        if step == associations.REGISTERED:
            require(not row.filed_on or row.filed_on <= day, _("登记日期不能早于备案日期。"))
            row.registered_on = day
            row.credit_code = associations.parse_credit_code(code)
            taken = Association.objects.filter(credit_code=row.credit_code).exclude(pk=row.pk)
            require(not taken.exists(), _("该代码已被其他社团使用。"))
        else:
            row.filed_on = day
        asked = {"members": terms.members, "fen": terms.fen, "papers": list(terms.papers), "source": terms.source}
        _apply_association_transition(
            writer, row, f"association_{step}", on=day.isoformat(), members=members, fen=fen, terms=asked
        )
        associations.require_filing_requirements_met(terms, members=members, fen=fen, papers=papers)
        if day == today:
            _notify_officers(row, _("%(name)s：%(state)s。") % {"name": row, "state": row.get_state_display()}, by, now)


def reactivate_association(*, number: str, by: Viewer, now: datetime) -> None:
    """Mark a dormant association as active again."""
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by)
        row.why = ""
        _apply_association_transition(writer, row, "association_woke")


def suspend_or_close_association(*, number: str, why: str, for_good: bool, by: Viewer, now: datetime) -> None:
    """Mark an association as dormant, or close it and post its last annual account.

    Only the sub-district may close a filed association.
    """
    require(why.strip(), _("请填写原因。"))
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by, RUN if for_good else KEEP)
        ahead = Occasion.objects.filter(activity__group=row.group, ends_at__gt=now, cancelled=False).count()
        require(not ahead, _("该社团还有 %(n)s 场活动未举办。请先取消这些场次，以便通知已报名的居民。") % {"n": ahead})
        was = row.state
        row.why = collapse_whitespace(why)
        row.applied_at = None
        _apply_association_transition(writer, row, "association_closed" if for_good else "association_asleep")
        if for_good:
            require(was == associations.IDEA or by.can(FILE, row.group.place_path), _("已备案的社团须由街道办解散。"))
            _notify_officers(row, _("%(name)s：%(state)s。") % {"name": row, "state": row.get_state_display()}, by, now)
            if was != associations.IDEA:
                _store_annual_account(writer, row, to_local_date(now).year)
            if row.group.ended_on is None:
                groups.dissolve_group(group=row.group, by=SYSTEM, now=now)


def _store_annual_account(writer: RegisterWriter, row: Association, year: int) -> None:
    today = to_local_date(writer.now)
    figures = asdict(queries.compute_annual_figures(row, year, today))
    whole = year < today.year or row.state == associations.CLOSED
    if not row.accounts.filter(year=year, figures=canon.to_canonical_json(figures), whole=whole).exists():
        said = {"figures": canon.to_canonical_json(figures), "whole": whole, "posted_on": today}
        YearAccount.objects.update_or_create(association=row, year=year, defaults=said)
        writer.add_entry(row.thread, "association_account", {"year": year, "whole": whole, "figures": figures})
        writer.update_thread(row.thread)


def post_annual_account(*, number: str, year: int, by: Viewer, now: datetime) -> None:
    """Publish an association's figures for a year, as they are counted now.

    Posting again corrects them; the register keeps every version.
    """
    with write_to_register(by=by, now=now) as writer:
        row = lock_association(number, by)
        require(
            to_local_date(row.thread.opened_at).year <= year <= to_local_date(now).year, _("该年度没有此社团的记录。")
        )
        _store_annual_account(writer, row, year)


def set_filing_requirements(
    *, step: str, terms: associations.FilingRequirements, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Store the local requirements for filing or registering an association.

    Writes no register entry: each filing records the requirements that it was checked against.
    """
    if not by.can_somewhere(FILE):
        raise Http404
    groups.require_plausible_year(terms.starts_on)
    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is None:
            said = asdict(terms) | {"papers": "\n".join(terms.papers)}
            FilingRule.objects.create(step=step, set_by=by.ref, set_at=now, **said)
