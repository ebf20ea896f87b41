"""The staff list of all collectives' books, with actions to open books and set local thresholds."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import Count, Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import forms
from mulin.apps.collective.actions import books as bookkeeping
from mulin.apps.collective.desk import components
from mulin.apps.collective.models import Books, Contract, LocalRule
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, ChoiceFilter, Column, Export, Listing, ListTab, SearchFilter

FIGURES = ("small_years", "large_fen", "large_days", "objection_days")


def _build_books_list_actions(request: Request, rule: LocalRule) -> dict[str, Action]:
    by = request.viewer
    actions = {}
    if by.can_somewhere("rules.set"):
        initial = {name: getattr(rule, name) for name in FIGURES}
        # `small_fen` is the total rent up to which a contract may be signed without a meeting's resolution. It is 0
        # when every contract needs one. The form refuses a typed 0 and takes an empty field for it instead.
        initial["small_fen"] = rule.small_fen or None
        actions["rule"] = components.build_form_action(
            request,
            _("修改本地规定"),
            partial(forms.LocalRuleForm, initial=initial),
            bookkeeping.create_local_finance_thresholds,
            note=_("对所有社区生效，并连同文件依据一起公开。"),
            button=_("保存"),
            icon="scale",
            edits=True,
        )

    # Books belong to a collective or a homeowners' group. Opening books creates that group if it does not exist yet,
    # and creating a group requires "places.edit".
    if by.can_somewhere(KEEPER_PERMISSION) and by.can_somewhere("places.edit"):
        places = (
            Place.objects.standing()
            .filter(by.build_scope_filter(KEEPER_PERMISSION, "path"), kind__in=bookkeeping.PLACES)
            .order_by("path")
        )
        actions["open"] = components.build_form_action(
            request,
            _("建账"),
            partial(forms.OpenBooksForm, places=places),
            bookkeeping.open_account_books,
            note=_("建账后，该组织的资产、合同和收支将对居民公开。"),
            icon="plus",
        )

    return actions


def build_books_listing(request: Request, rule: LocalRule) -> Listing:
    """Build the staff list of account books; overdue rent is counted only where the viewer is bookkeeper."""
    by = request.viewer
    today = timezone.localdate()
    all_books = gate.filter_visible(Books.objects.select_related("thread", "group"), by, "list").annotate(
        running=Count("contracts", filter=Q(contracts__state=Contract.State.SIGNED, contracts__ends_on__gte=today)),
        late=Count("contracts", filter=Q(contracts__next_due__lte=today) & by.build_scope_filter(KEEPER_PERMISSION)),
    )
    conditions = {
        "mine": by.build_scope_filter(KEEPER_PERMISSION),
        "rent": Q(late__gt=0),
        "account": Q(next_on__lt=today),
    }
    labels = {"mine": _("我负责的"), "rent": _("有欠租"), "account": _("账目待公布")}

    def build_name_cell(books: Books) -> Cell:
        url_name = "desk" if by.can(KEEPER_PERMISSION, books.place_path) else "board"
        number = books.thread.number
        return Cell(books.group.title, href=reverse(f"collective:{url_name}", args=[number]), note=number)

    def build_overdue_rent_cell(books: Any) -> Cell:
        href = f"{components.build_account_books_tab_link(books, 'contracts').href}?due=late"
        if books.late:
            return Cell(books.late, href, style="late")
        if by.can(KEEPER_PERMISSION, books.place_path):
            return Cell(0)
        return Cell("")

    def build_period_end_cell(books: Books) -> Cell:
        if books.next_on < today:
            return Cell(books.next_on, tags=((labels["account"], "gold"),))
        return Cell(books.next_on)

    return Listing(
        title=_("集体资产"),
        rows=all_books.order_by("place_path", "pk"),
        columns=[
            Column(_("组织名称"), build_name_cell, sort="group__name"),
            Column(_("社区"), lambda books: get_community_title(books.place_path), sort="place_path"),
            Column(_("履行中的合同"), "running", sort="running", numeric=True),
            Column(_("欠租合同"), build_overdue_rent_cell, sort="late", numeric=True),
            Column(_("公布周期"), lambda books: books.get_months_display()),
            Column(_("本期截止"), build_period_end_cell, sort="next_on"),
        ],
        views=[ListTab(_("全部")), *(ListTab(label, f"?only={name}") for name, label in labels.items())],
        filters=[
            SearchFilter(_("组织名称或编号"), ["group__name", "thread__number"], storable=True),
            ChoiceFilter("kind", _("组织类型"), [(kind, kind.label) for kind in bookkeeping.GROUPS], "group__kind"),
            ChoiceFilter(
                "only",
                _("只看"),
                labels.items(),
                apply=lambda queryset, ticked_names: queryset.filter(*(conditions[name] for name in ticked_names)),
            ),
        ],
        export=Export(NOBODY),
        actions=_build_books_list_actions(request, rule),
        primary="open",
        empty=_("暂无公开账目的组织。"),
    )
