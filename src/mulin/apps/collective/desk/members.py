"""The staff list of a collective's members, and the detail page of one stake."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from datetime import date
from decimal import Decimal
from functools import partial, reduce
from operator import or_
from typing import Any
from uuid import UUID

from django.db.models import Count, Exists, OuterRef, Q, QuerySet, Sum
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.apps.collective import board_text, forms, households, member_forms, queries
from mulin.apps.collective.actions import members, statements
from mulin.apps.collective.desk import components
from mulin.apps.collective.desk.lists import ALL, serve_account_books_tab
from mulin.apps.collective.models import Books, Stake
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import law
from mulin.core import gate
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    ListTab,
    Record,
    SearchFilter,
    TimelineItem,
    serve_record,
)
from mulin.core.workbench.action_pages import Text

GONE = _("已迁出或去世")
_MAX_NAME_LENGTH = 120


def _submit_member_form(books: Books, form: member_forms.MemberForm, **actor_kwargs: Any) -> None:
    cleaned_data = form.cleaned_data
    is_non_resident = (
        cleaned_data["outside"]
        or cleaned_data["kind"] == Stake.Kind.COLLECTIVE
        or members.NON_RESIDENT_SUFFIX.search(cleaned_data["who"])
    )
    person = None if is_non_resident else resolve_person_field(form, "who", actor_kwargs["by"])
    if person:
        name = person.name
        birth_year = None
    else:
        bare_name = members.NON_RESIDENT_SUFFIX.sub("", cleaned_data["who"])
        name = clean_place_name(bare_name, _MAX_NAME_LENGTH)
        birth_year = cleaned_data["birth_year"]

    stake_fields = {field: cleaned_data[field] for field in ("shares", "starts_on", "why", "kind")}
    stake = Stake(
        person=person,
        name=name,
        birth_year=birth_year,
        household=collapse_whitespace(cleaned_data["household"]),
        account=cleaned_data["account"] or "",
        **stake_fields,
    )
    members.admit_members(books=books, rows=[stake], key=cleaned_data["key"], **actor_kwargs)


def _submit_bank_account_form(stake: Stake, *, account: str | None, **actor_kwargs: Any) -> None:
    members.set_bank_account(stake=stake, account=account or "", **actor_kwargs)


def _is_stake_of_departed_resident(stake: Stake) -> bool:
    has_left = bool(stake.person and stake.person.left_on)
    return has_left and not stake.ends_on and stake.kind == Stake.Kind.MEMBER


def _describe_membership_end(stake: Stake) -> str:
    legal_reason = str(law.LAWFUL_END_REASONS.get(stake.ended, ""))
    return " · ".join(filter(None, (legal_reason, stake.ended_why)))


def _build_stake_timeline(stakes: QuerySet[Stake]) -> list[TimelineItem]:
    timeline = []
    for stake in stakes.select_related("books").order_by("-starts_on", "-pk"):
        # A change of shares also ends a stake, but the membership continues in the next one.
        if stake.ends_on and stake.ended != law.CHANGED:
            timeline.append(
                TimelineItem(stake.ends_on, _("终止成员身份"), text=_describe_membership_end(stake), icon="log-out")
            )
        opening_note = str(_("建账时已是成员")) if stake.predates_books else ""
        why = " · ".join(filter(None, [stake.why, opening_note]))
        timeline.append(
            TimelineItem(stake.starts_on, board_text.format_shares(stake.shares), text=why, icon="users-round")
        )

    return timeline


def _build_stake_actions(request: Request, stake: Stake, members_url: str) -> dict[str, Action]:
    build_action = partial(components.build_form_action, request)

    def remove_member(_form: forms.EmptyForm) -> str:
        members.remove_mistaken_member(stake=stake, by=request.viewer, now=timezone.now())
        return members_url

    return {
        "change": build_action(
            _("变更份额"),
            member_forms.SharesForm,
            partial(members.change_member_shares, stake=stake),
            guard=partial(members.require_stake_changeable, stake, request.viewer),
            note=_("自明天起生效，并通知本人。"),
            icon="pencil-line",
        ),
        "account": build_action(
            _("变更银行账号"),
            member_forms.BankAccountForm,
            partial(_submit_bank_account_form, stake),
            guard=partial(members.require_account_changeable, stake, request.viewer),
            note=_("如该成员有户号，保存后将成为全户的领款人，全户成员都会收到通知。如需删除账号，请清空后保存。"),
            icon="piggy-bank",
        ),
        "household": build_action(
            _("变更户号"),
            partial(member_forms.HouseholdForm, initial={"household": stake.household}),
            lambda household, **actor_kwargs: members.set_member_household(
                stake=stake, household=collapse_whitespace(household), **actor_kwargs
            ),
            guard=partial(members.require_household_changeable, stake, request.viewer),
            note=_("未发放的分红改由新户领取，并通知本人。"),
            icon="users-round",
            edits=True,
        ),
        "kept": build_action(
            _("去世，份额留在户内"),
            member_forms.KeepStakeInHouseholdForm,
            partial(members.leave_deceased_stake_to_household, stake=stake),
            guard=partial(members.require_living_member, stake, request.viewer),
            note=_("该户照常分红，但该份额不再有表决权。如章程规定去世后收回份额，请使用“终止成员身份”。"),
            icon="users-round",
        ),
        "end": build_action(
            _("终止成员身份"),
            member_forms.EndMembershipForm,
            partial(members.end_membership, stake=stake),
            guard=partial(members.require_stake_changeable, stake, request.viewer),
            note=_("终止原因须符合法律或章程的规定。终止后将通知本人（去世的除外）。"),
            icon="log-out",
        ),
        "strike": Action(
            _("删除误登记"),
            remove_member,
            forms.EmptyForm,
            guard=partial(members.require_member_removable, stake, request.viewer),
            note=_("已公示、已参与分配或变更过份额的成员不能删除。删除后将通知本人。"),
            icon="trash-2",
        ),
    }


def _serve_stake_page(request: Request, books: Books, stake: Stake, stakes: QuerySet[Stake]) -> HttpResponse:
    parent = components.build_account_books_tab_link(books, "members")
    actions = _build_stake_actions(request, stake, members_url=parent.href)

    if stake.person:
        member_stakes = stakes.filter(person=stake.person)
    else:
        member_stakes = stakes.filter(person=None, name=stake.name, household=stake.household)

    has_departed = _is_stake_of_departed_resident(stake)
    household_stakes = stakes.filter(household=stake.household, ends_on=None).exclude(household="").order_by("pk")
    context = {
        "books": books,
        "stake": stake,
        "shares": board_text.format_shares(stake.shares),
        "gone": has_departed,
        "family": household_stakes,
        "payee": households.get_household_payees(books).get(stake.household),
    }
    record = Record(
        title=stake.name,
        url=f"{parent.href}?stake={stake.uuid}",
        parent=parent,
        template="collective/stake.html",
        facts="collective/stake_facts.html",
        dated=stake,
        context=lambda: context | {"history": _build_stake_timeline(member_stakes)},
    )
    next_step = "end" if has_departed else "change"
    return serve_record(request, record, actions, next_step=next_step)


def _build_member_state_options(books: Books, today: date) -> dict[str, tuple[Text, Any]]:
    """Return the label and condition of each state by which the member list can be filtered."""
    has_household_account = Exists(
        books.stakes.filter(household=OuterRef("household"), ends_on=None, kind=Stake.Kind.MEMBER)
        .exclude(account="")
        .exclude(household="")
    )
    return {
        "current": (_("现有成员"), Q(ends_on=None) | Q(ends_on__gte=today)),
        "check": (GONE, Q(ends_on=None, person__left_on__isnull=False)),
        "no_account": (_("未登记账号"), Q(ends_on=None, account="", kind=Stake.Kind.MEMBER) & ~has_household_account),
        "outside": (_("没有居民档案"), Q(ends_on=None, person=None, kind=Stake.Kind.MEMBER)),
        "ended": (_("已终止或已变更"), Q(ends_on__lt=today)),
    }


def _build_member_list_actions(request: Request, books: Books) -> dict[str, Action]:
    return {
        "list": components.build_form_action(
            request,
            _("公示成员名单"),
            forms.EmptyForm,
            partial(statements.create_member_statement, books=books),
            guard=partial(statements.require_members, books, timezone.localdate()),
            note=_("按今天的在册成员生成名单。姓名仅打印张贴，不在网上公开。"),
            icon="megaphone",
        ),
        "admit": components.build_form_action(
            request,
            _("登记成员"),
            member_forms.MemberForm,
            partial(_submit_member_form, books),
            takes_form=True,
            note=_("成员可不在本村居住，股数可为零。份额仅本人和工作人员可见。"),
            icon="plus",
        ),
    }


def _build_shares_cell(stake: Stake) -> Cell:
    return Cell(board_text.format_shares(stake.shares), value=Decimal(stake.shares) / 100)  # stored in hundredths


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_collective_members(request: Request, number: str) -> HttpResponse:
    """List a collective's members with their stakes; `?stake=` opens one stake."""
    books = components.get_managed_books_or_404(request, number)
    today = timezone.localdate()
    stakes = gate.filter_visible(books.stakes.select_related("person__place"), request.viewer, "list")

    stake = None
    with suppress(ValueError):
        stake = stakes.filter(uuid=UUID(request.GET.get("stake", ""))).first()
    if stake:
        return _serve_stake_page(request, books, stake, stakes)

    totals = queries.filter_stakes_held_on_day(stakes, today).aggregate(
        members=Count("pk", filter=Q(kind=Stake.Kind.MEMBER)), shares=Sum("shares", default=0)
    )
    subtitle_values = {"members": totals["members"], "shares": board_text.format_shares(int(totals["shares"]))}

    payees = households.get_household_payees(books)
    states = _build_member_state_options(books, today)
    actions = _build_member_list_actions(request, books)

    def build_name_cell(member_stake: Stake) -> Cell:
        tags: list[tuple[str | Promise, str]] = []
        if _is_stake_of_departed_resident(member_stake):
            tags.append((GONE, "warm"))
        if member_stake.kind == Stake.Kind.KEPT:
            tags.append((_("已故"), ""))
        if payees.get(member_stake.household) == member_stake:
            tags.append((_("领款人"), ""))
        return Cell(member_stake.name, href=f"?stake={member_stake.uuid}", tags=tuple(tags))

    def filter_by_states(queryset: QuerySet[Stake], ticked: Iterable[str]) -> QuerySet[Stake]:
        conditions = {name: condition for name, (_label, condition) in states.items()}
        return queryset.filter(reduce(or_, (conditions[name] for name in ticked)))

    def build_export_disclosure(queryset: QuerySet[Stake]) -> Disclosure:
        return Disclosure(
            iter_column_uuids(queryset, "person__uuid"), field="portion", purpose=gettext_noop("导出集体成员名册")
        )

    return serve_account_books_tab(
        request,
        books,
        section="members",
        subtitle=_("成员 %(members)s 人，共 %(shares)s。") % subtitle_values,
        rows=stakes.order_by("household", "person__place_path", "pk"),
        columns=[
            Column(_("姓名"), build_name_cell, sort="name"),
            Column(_("门牌"), "person__place__title", sort="person__place_path"),
            Column(_("份额"), _build_shares_cell, sort="shares", numeric=True),
            Column(
                _("起始日期"),
                lambda member_stake: (
                    _("建账时已是成员") if member_stake.starts_on == books.opened_on else member_stake.starts_on
                ),
                sort="starts_on",
            ),
            Column(
                _("终止日期"),
                lambda member_stake: Cell(member_stake.ends_on or "", note=_describe_membership_end(member_stake)),
                sort="ends_on",
            ),
            Column(_("依据"), "why"),
            Column(_("户号"), "household", sort="household"),
            Column(_("账号尾号"), lambda member_stake: member_stake.account[-4:], exported=False),
        ],
        views=[ALL, *(ListTab(label, f"?state={name}") for name, (label, _condition) in states.items())],
        filters=[
            SearchFilter(_("姓名或户号"), ["name", "household"]),
            ChoiceFilter(
                "state",
                _("状态"),
                [(name, label) for name, (label, _condition) in states.items()],
                apply=filter_by_states,
            ),
        ],
        export=Export(build_export_disclosure),
        actions=actions,
        primary="admit",
        links=[Link(_("导入表格"), reverse("imports:stakes"), "upload")],
    )
