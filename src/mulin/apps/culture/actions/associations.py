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
from django.db.models import Max, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.culture.models import Association, FilingRule, Occasion, YearAccount
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core import gate
from mulin.core.dates import UNKNOWN_DAY, get_precision, start_of_day, to_act_moment, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group, GroupKind, Membership, Office
from mulin.core.groups.queries import list_office_holders, may_manage_group
from mulin.core.notifications import private_notices
from mulin.core.people.models import Person
from mulin.core.people.rules.consent import may_be_under_14
from mulin.core.people.rules.presence import require_present
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact, require_day_since
from mulin.core.records.day_corrections import parse_iso_date_or_datetime
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, Refusal, require

THREAD = "association"
RUN = "activity.run"  # the permission of the community's workers
FILE = "association.file"  # the permission of the sub-district's staff who file associations
KEEP = "keep"  # granted to everybody with RUN at the place, and also to the association's own officers
LEADER = "负责人"
PROFILE_FIELDS = ("kind", "field", "purpose", "meets", "open_to")
_ORDERED_STEPS = ("association_asleep", "association_woke", "association_closed")
# An association of many years may be entered today with its old filing, so these three follow no earlier step.
_FIRST_STEPS = ("association_begun", "association_filed", "association_registered")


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
    association = lock_row_or_404(Association, "thread", "group", thread__number=number)
    gate.require_permission(by, verb, association)
    return association


def require_association_not_closed(association: Association) -> None:
    """Refuse to change an association that has been dissolved."""
    require(association.state != associations.CLOSED, _("%(name)s已解散。") % {"name": association})


def require_steps_in_order(writer: RegisterWriter, association: Association) -> None:
    """Refuse a suspension, resumption or dissolution that is dated before the step that it follows."""
    previous_at = association.thread.opened_at
    for entry in writer.list_thread_entries(association.thread):
        is_dated_step = entry.verb in {*_FIRST_STEPS, *_ORDERED_STEPS} and "on" in entry.payload
        day = parse_iso_date_or_datetime(entry.payload["on"]) if is_dated_step else None
        if entry.verb in _ORDERED_STEPS:
            require_day_since(day, previous_at, writer.now)
        if day:
            previous_at = start_of_day(day)


def end_terms_by_last_day(group: Group, day: date, now: datetime) -> None:
    """End what outlasts the day on which an association was dissolved; refuse a day before it was last active."""
    memberships = group.memberships.all()
    latest_days = [
        memberships.filter(start_unknown=False).aggregate(day=Max("starts_on"))["day"],
        group.offices.aggregate(day=Max("starts_on"))["day"],
        Occasion.objects.filter(activity__group=group, cancelled=False).aggregate(day=Max("starts_at__date"))["day"],
    ]
    for latest_day in sorted(filter(None, latest_days), reverse=True):
        require_day_since(day, start_of_day(latest_day), now)

    # Where the start is unknown, the row holds the day of typing.
    memberships.filter(start_unknown=True, starts_on__gt=day).update(starts_on=day)
    memberships.filter(starts_on__lte=day, ends_on__gt=day).update(ends_on=day)
    group.offices.filter(starts_on__lt=day, ends_on__gt=day).update(ends_on=day)


def _apply_association_transition(writer: RegisterWriter, association: Association, verb: str, **facts: Any) -> None:
    """Write the entry `verb`, and save the association with the state that follows and any fields the caller set."""
    earlier_verbs = [entry.verb for entry in writer.list_thread_entries(association.thread)]
    association.state = associations.compute_association_state([*earlier_verbs, verb])
    writer.add_entry(association.thread, verb, facts)
    if verb in _ORDERED_STEPS:
        require_steps_in_order(writer, association)

    association.save()
    writer.update_thread(association.thread, state=association.state)


def _find_unfiled_group_by_name(name: str, path: str) -> Group | None:
    """Return an unfiled association or team of this name at the place; refuse any other group so named."""
    name_key = build_name_key(name, groups.LONGEST_NAME)
    namesake = Group.objects.filter(name_key=name_key, place_path=path, ended_on=None).first()
    if namesake is None:
        return None

    require(namesake.kind in {GroupKind.ASSOCIATION, GroupKind.TEAM}, associations.EXCLUDED)
    if association := queries.get_association_queryset().filter(group=namesake).first():
        message = _("已有同名社团“%(name)s”，编号 %(number)s。")
        raise Refusal(message % {"name": association, "number": association.number})
    return namesake


def _clean_profile_fields(about: AssociationProfile) -> dict[str, Any]:
    return {name: collapse_whitespace(getattr(about, name)) for name in PROFILE_FIELDS}


def found_association(
    *,
    about: AssociationProfile,
    place: Place,
    leader: Person,
    by: Viewer,
    now: datetime,
    founders: str = associations.NEIGHBOURS,
    members: Sequence[Person] = (),
    on: date | None = None,
    key: str = "",
) -> Association:
    """Create an association in the state "idea", with a number and public page at once so that others can join."""
    require_permission_at(by, RUN, place.path)
    associations.require_resident_founders(founders, about.name)
    day = on or to_local_date(now)
    groups.require_plausible_year(day)
    require(day <= to_local_date(now), _("日期不能晚于今天。"))

    with write_to_register(by=by, now=now) as writer:
        if (earlier_number := idempotency.claim_form_token(key, now=now)) is not None:
            return queries.get_association_queryset().get(thread__number=earlier_number)

        # Lock the place, or two concurrent requests for the same name would both find it free.
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)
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

        if day < to_local_date(now) and not get_precision(day):
            writer.update_thread(thread, opened_at=to_act_moment(day, now))

        is_new_group = group is None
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

        association = Association.objects.create(thread=thread, group=group, **_clean_profile_fields(about))
        facts = {"kind": association.kind, "field": association.field, **build_day_fact(on, now)}
        writer.add_entry(thread, "association_begun", facts)

        # Those who lead and belong to an association of many years need not be its founders.
        precision = get_precision(day)
        joined_on = None if precision else on
        require_present(leader, on=joined_on or to_local_date(now), by=by)
        require_present(*members, on=joined_on or to_local_date(now), by=by, as_guest=True)
        _appoint_leader(association, leader, now, is_new_group=is_new_group, on=UNKNOWN_DAY if precision else on)
        create_memberships(association, [leader, *members], now, is_new_group=is_new_group, on=joined_on)
        idempotency.store_form_token_result(key, thread.number)

    return association


def compute_association_version(association: Association) -> str:
    """Return a fingerprint of an association's editable fields, to detect concurrent edits."""
    return compute_row_fingerprint(association, *PROFILE_FIELDS) + groups.compute_group_version(association.group)


def _record_change_of_filed_details(
    writer: RegisterWriter, association: Association, about: AssociationProfile, name: str, by: Viewer
) -> None:
    """Check that the name, kind and field may be changed to these, and write the change to the register."""
    group = association.group
    may_change = association.state == associations.IDEA or by.can(FILE, group.place_path)
    require(may_change, _("名称、类别和领域已备案，如需变更请联系街道办。"))

    is_renamed = build_name_key(name, groups.LONGEST_NAME) != group.name_key
    if is_renamed:
        # This refuses a name that ends like that of a committee or a business, such as 业委会 or 公司. The founders
        # are not changing, so NEIGHBOURS, the only kind allowed, is passed for them.
        associations.require_resident_founders(associations.NEIGHBOURS, name)
        require(not _find_unfiled_group_by_name(name, group.place_path), _("已有同名组织，请更换名称。"))

    writer.add_entry(association.thread, "association_changed", {"kind": about.kind, "field": about.field})
    writer.update_thread(association.thread, title=name)


def update_association(
    *, number: str, about: AssociationProfile, by: Viewer, now: datetime, based_on: str = ""
) -> None:
    """Update an association's profile and telephone.

    Once it is filed, only the sub-district may change its name, kind and field.
    """
    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by)
        require_association_not_closed(association)
        if based_on and based_on != compute_association_version(association):
            raise Changed(_("该组织已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))

        group = association.group
        name = collapse_whitespace(about.name)
        if (name, about.kind, about.field) != (group.name, association.kind, association.field):
            _record_change_of_filed_details(writer, association, about, name, by)

        groups.update_group(
            group=group, name=name, name_en=group.name_en, phone=about.phone, hours=group.hours, by=SYSTEM, now=now
        )
        Association.objects.filter(pk=association.pk).update(**_clean_profile_fields(about))


def _list_leader_offices(association: Association, today: date) -> QuerySet[Office]:
    """Return the terms of the association's leaders, without one that was ended today."""
    return list_office_holders(association.group, today).filter(title=LEADER).exclude(ends_on=today)


def _appoint_leader(
    association: Association, person: Person, now: datetime, *, is_new_group: bool = False, on: date | None = None
) -> None:
    today = to_local_date(now)
    day = groups.compute_first_certain_day(on or today, None, now)
    require(not may_be_under_14(person.birth_year, day, person.birth_date), _("不满十四周岁的居民不能担任负责人。"))

    leader_offices = [] if is_new_group else list(_list_leader_offices(association, today))
    is_sole_leader = [office.person_id for office in leader_offices] == [person.pk]
    if is_sole_leader:
        return

    for office in leader_offices:
        require_day_since(day if on else None, start_of_day(office.starts_on), now)
        # A term cannot end on the day it starts, and a leader who is entered and replaced today was a slip.
        is_slip = day == today and office.start_precision and groups.can_delete_office(office, today)
        if office.starts_on == day or is_slip:
            groups.delete_mistaken_office(office=office, by=SYSTEM, now=now)
        else:
            groups.end_office_term(office=office, on=day, by=SYSTEM, now=now)

    groups.appoint_to_office(
        group=association.group, title=LEADER, person=person, starts_on=on or today, by=SYSTEM, now=now
    )


def replace_leader(association: Association, leader: Person, by: Viewer, now: datetime, on: date | None) -> None:
    """Appoint a leader, and tell her and the former one in place of any unsent word of an earlier change."""
    former_offices = _list_leader_offices(association, to_local_date(now)).exclude(person=leader)
    former_leaders = [office.person for office in former_offices.select_related("person") if office.person]
    _appoint_leader(association, leader, now, on=on)
    create_memberships(association, [leader], now)

    reference = private_notices.format_arrangement_reference("CL", association.group.uuid)
    private_notices.cancel_pending_private_notices([reference], now=now)
    name = association.group.name
    texts = dict.fromkeys(former_leaders, f"“{name}”已更换负责人，您仍是成员。")
    texts[leader] = f"您已是“{name}”的负责人，凭邻里卡登录即可管理社团。"
    notes = [private_notices.PersonalNote(person, reference, text) for person, text in texts.items()]
    private_notices.queue_personal_notes(notes, by=by, now=now)


def change_association_leader(
    *, number: str, leader: Person, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Appoint a new leader of an association; the former leader stays a member."""
    with transaction.atomic():
        association = lock_association(number, by, RUN)
        require_association_not_closed(association)
        require_present(leader, on=on or to_local_date(now), by=by)
        replace_leader(association, leader, by, now, on)


def create_memberships(
    association: Association,
    people: Sequence[Person],
    now: datetime,
    *,
    is_new_group: bool = False,
    on: date | None = None,
) -> int:
    """Make members of those who are not yet, in the caller's transaction; return how many they were."""
    member_ids: set[int] = set()
    if not is_new_group:
        member_ids = set(queries.list_current_memberships(association).values_list("person", flat=True))

    new_members = [person for person in dict.fromkeys(people) if person.pk not in member_ids]
    today = to_local_date(now)
    groups.require_plausible_year(on or today)
    require(on is None or on <= today, _("日期不能晚于今天。"))
    common_fields = {
        "group_id": association.group_id,
        "starts_on": on or today,
        "start_unknown": on is None,
        "start_precision": get_precision(on),
        "added_at": now,
    }
    Membership.objects.bulk_create(Membership(person_id=person.pk, **common_fields) for person in new_members)
    return len(new_members)


def add_association_members(
    *, number: str, people: Sequence[Person], by: Viewer, now: datetime, on: date | None = None
) -> int:
    """Add people to an association and return how many were not members before."""
    with transaction.atomic():
        association = lock_association(number, by, RUN)
        require_association_not_closed(association)
        require_present(*people, on=on or to_local_date(now), by=by, as_guest=True)
        return create_memberships(association, people, now, on=on)


def remove_association_member(
    *, number: str, person: Person, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Remove a person from an association; its leader must be replaced first."""
    with transaction.atomic():
        association = lock_association(number, by)
        require_association_not_closed(association)
        leader_offices = _list_leader_offices(association, to_local_date(now)).filter(person=person)
        require(not leader_offices.exists(), _("%(name)s是负责人，请先更换负责人。") % {"name": person.name})
        groups.end_group_membership(group=association.group, person=person, on=on, by=SYSTEM, now=now)


def _notify_officers(association: Association, text: str, by: Viewer, now: datetime) -> None:
    offices = list_office_holders(association.group, to_local_date(now)).select_related("person")
    officers = dict.fromkeys(office.person for office in offices if office.person)
    private_notices.queue_personal_notes(
        [private_notices.PersonalNote(person, association.number, text) for person in officers], by=by, now=now
    )


def _notify_officers_of_new_state(association: Association, by: Viewer, now: datetime) -> None:
    text = _("%(name)s：%(state)s。") % {"name": association, "state": association.get_state_display()}
    _notify_officers(association, text, by, now)


def request_association_filing(*, number: str, by: Viewer, now: datetime) -> None:
    """Ask the sub-district to put an association on its official record (filing).

    Only the number of members is checked now; the sub-district checks the documents.
    """
    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by)
        terms = queries.get_filing_requirements(associations.FILED, to_local_date(now))
        if association.applied_at is None:
            # The required funds and documents are passed as if present, so that only the member count can fail.
            associations.require_filing_requirements_met(
                terms, members=queries.list_current_memberships(association).count(), fen=terms.fen, papers=terms.papers
            )
            association.applied_at = now
            association.why = ""
            _apply_association_transition(writer, association, "association_applied")


def require_filing_requested(association: Association) -> None:
    """Refuse to send back a request for filing that is not pending."""
    require(association.applied_at, _("社团状态已变化，无法执行此操作，请刷新页面。"))


def send_back_filing_request(*, number: str, why: str, by: Viewer, now: datetime) -> None:
    """Send back an association's request for official filing, with a reason, and notify its officers."""
    require(why.strip(), _("请填写原因。"))
    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by, FILE)
        require_filing_requested(association)
        association.applied_at = None
        association.why = collapse_whitespace(why)
        _apply_association_transition(writer, association, "association_returned")
        text = _("%(name)s的备案申请已退回：%(why)s") % {"name": association, "why": association.why}
        _notify_officers(association, text, by, now)


def require_filing_possible(association: Association, step: str, by: Viewer, today: date) -> None:
    """Refuse a filing step that the association's state does not allow, or that one of its officers would take."""
    associations.require_association_step(association.state, f"association_{step}")
    require(not may_manage_group(by, association.group, today), _("您在该社团任职，请交由其他同事办理。"))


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

    The requirements in force on the day `on` apply. `papers` are the documents handed in, `fen` the association's
    funds, and `code` the credit code that registration gives.
    """
    today = to_local_date(now)
    day = on or today
    groups.require_plausible_year(day)
    require(day <= today, _("办理日期不能晚于今天。"))

    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by, FILE)
        terms = queries.get_filing_requirements(step, day)
        require_filing_possible(association, step, by, today)
        member_count = queries.list_current_memberships(association).count()

        association.applied_at = None
        association.why = ""
        if step == associations.REGISTERED:
            require(not association.filed_on or association.filed_on <= day, _("登记日期不能早于备案日期。"))
            association.registered_on = day
            association.credit_code = associations.parse_credit_code(code)
            same_code = Association.objects.filter(credit_code=association.credit_code).exclude(pk=association.pk)
            require(not same_code.exists(), _("该代码已被其他社团使用。"))
        else:
            association.filed_on = day

        requirements = {
            "members": terms.members,
            "fen": terms.fen,
            "papers": list(terms.papers),
            "source": terms.source,
        }
        _apply_association_transition(
            writer,
            association,
            f"association_{step}",
            on=day.isoformat(),
            members=member_count,
            fen=fen,
            terms=requirements,
        )
        # A refusal here rolls the transition back.
        associations.require_filing_requirements_met(terms, members=member_count, fen=fen, papers=papers)
        if day == today:
            _notify_officers_of_new_state(association, by, now)


def reactivate_association(*, number: str, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Mark a dormant association as active again."""
    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by)
        association.why = ""
        _apply_association_transition(writer, association, "association_woke", **build_day_fact(on, now))


def require_association_closable(association: Association, by: Viewer) -> None:
    """Refuse to close an association twice, or a filed one for anybody but the sub-district."""
    associations.require_association_step(association.state, "association_closed")

    # Only a filed or registered association can become dormant, so a dormant one was filed too.
    was_filed = association.state != associations.IDEA
    require(not was_filed or by.can(FILE, association.group.place_path), _("已备案的社团须由街道办解散。"))


def suspend_or_close_association(
    *, number: str, why: str, for_good: bool, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Mark an association as dormant, or close it and post its last annual account.

    Only the sub-district may close a filed association.
    """
    require(why.strip(), _("请填写原因。"))
    with write_to_register(by=by, now=now) as writer:
        permission = RUN if for_good else KEEP
        association = lock_association(number, by, permission)
        upcoming_occasions = Occasion.objects.filter(
            activity__group=association.group, ends_at__gt=now, cancelled=False
        )
        upcoming_count = upcoming_occasions.count()
        require(
            not upcoming_count,
            _("该社团还有 %(n)s 场活动未举办。请先取消这些场次，以便通知已报名的居民。") % {"n": upcoming_count},
        )

        if for_good:
            require_association_closable(association, by)

        was_filed = association.state != associations.IDEA
        association.why = collapse_whitespace(why)
        association.applied_at = None
        verb = "association_closed" if for_good else "association_asleep"
        _apply_association_transition(writer, association, verb, **build_day_fact(on, now))
        if not for_good:
            return

        _notify_officers_of_new_state(association, by, now)

        day = on or to_local_date(now)
        if association.group.ended_on is None:
            end_terms_by_last_day(association.group, day, now)
            association.group = groups.dissolve_group(group=association.group, on=day, by=SYSTEM, now=now)
        if was_filed:
            _store_annual_account(writer, association, day.year)


def _store_annual_account(writer: RegisterWriter, association: Association, year: int) -> None:
    today = to_local_date(writer.now)
    figures = asdict(queries.compute_annual_figures(association, year, today))
    is_final = year < today.year or association.state == associations.CLOSED
    figures_json = canon.to_canonical_json(figures)
    is_posted_already = association.accounts.filter(year=year, figures=figures_json, whole=is_final).exists()
    if is_posted_already:
        return

    defaults = {"figures": figures_json, "whole": is_final, "posted_on": today}
    YearAccount.objects.update_or_create(association=association, year=year, defaults=defaults)
    writer.add_entry(association.thread, "association_account", {"year": year, "whole": is_final, "figures": figures})
    writer.update_thread(association.thread)


def post_annual_account(*, number: str, year: int, by: Viewer, now: datetime) -> None:
    """Publish an association's figures for a year, as they are counted now.

    Posting again corrects them; the register keeps every version.
    """
    with write_to_register(by=by, now=now) as writer:
        association = lock_association(number, by)
        founding_year = to_local_date(association.thread.opened_at).year
        require(founding_year <= year <= to_local_date(now).year, _("该年度没有此社团的记录。"))
        _store_annual_account(writer, association, year)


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
            rule_fields = asdict(terms) | {"papers": "\n".join(terms.papers)}
            FilingRule.objects.create(step=step, set_by=by.ref, set_at=now, **rule_fields)
