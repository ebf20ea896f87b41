"""The import types of a collective's assets, contracts and members."""

from __future__ import annotations

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.collective.imports import assets, columns, contracts, members
from mulin.apps.collective.imports.undo import register_undo_handlers
from mulin.apps.collective.imports.unit_prices import ask_about_unit_prices
from mulin.apps.collective.models import Asset, Contract
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.core.imports import registry
from mulin.core.imports.hints import format_choices_hint, format_enum_hint
from mulin.core.imports.quantities import format_money_with_scale
from mulin.core.imports.registry import Hints, ImportType
from mulin.core.parsing import amounts


def _build_asset_import_column_hints() -> Hints:
    return {
        "kind": format_enum_hint(Asset.Kind),
        "state": format_enum_hint(Asset.State),
        "area": _("请注明单位，如 3.5亩、120平方米"),
    }


def _build_contract_import_column_hints() -> Hints:
    return {
        "assets": _("资产编号或名称，多项用顿号分隔"),
        "months": format_choices_hint(label for _months, label in Contract.MONTHS),
        "first_due_on": _("例如每年12月31日前、每月10日前或期末；每期第一天交租的可留空"),
        "rise": _("例如每年3%、每3年5%或每年500元，不递增可留空"),
        "paid_through": _("留空则只跟踪今天以后到期的租金"),
        "found": format_enum_hint(Contract.Found),
        "ground": _("农户承包地填“家庭承包”，其他留空"),
    }


def _format_rent_increase(rise: int, years: int, fen: int) -> str:
    """Describe an increase every so many years: by a sum in `fen`, or by `rise` hundredths of a per cent."""
    if fen:
        return _("每 %(n)s 年递增 %(sum)s") % {"n": years, "sum": format_money_with_scale(fen)}
    if not rise:
        return _("不递增")

    template = _("每年递增 %(rise)s%%") if years == 1 else _("每 %(n)s 年递增 %(rise)s%%")
    return template % {"n": years, "rise": amounts.format_hundredths(rise)}


ASSETS = ImportType(
    code="assets",
    title=gettext_lazy("资产清单"),
    verb=KEEPER_PERMISSION,
    fields=columns.ASSETS,
    make=assets.AssetsImport,
    statuses=columns.ASSET_STATUSES,
    rank=90,
    has_total_rows=True,
    previews_all_rows=True,
    steps=(assets.read_asset_inventory_columns,),
    last_steps=(assets.ask_about_stored_assets,),
    hints=_build_asset_import_column_hints,
    value_labels=lambda: {"kind": dict(Asset.Kind.choices), "state": dict(Asset.State.choices)},
    template_page="imports:form",
)
CONTRACTS = ImportType(
    code="contracts",
    title=gettext_lazy("合同清单"),
    verb=KEEPER_PERMISSION,
    fields=columns.CONTRACTS,
    make=contracts.ContractsImport,
    statuses=columns.CONTRACT_STATUSES,
    rank=91,
    has_total_rows=True,
    previews_all_rows=True,
    steps=(contracts.read_contract_asset_names, ask_about_unit_prices),
    hints=_build_contract_import_column_hints,
    value_labels=lambda: {"months": dict(Contract.MONTHS), "found": dict(Contract.Found.choices)},
    value_formats={"rise": lambda increase: _format_rent_increase(*increase)},
    template_page="imports:form",
)
STAKES = ImportType(
    code="stakes",
    title=gettext_lazy("成员名册"),
    verb=KEEPER_PERMISSION,
    fields=columns.STAKES,
    make=members.StakesImport,
    statuses=columns.STAKE_STATUSES,
    rank=92,
    has_total_rows=True,
    previews_all_rows=True,
    steps=(members.detect_shares_in_ten_thousands, members.assign_row_households),
    last_steps=(members.choose_household_payees, members.ask_about_rounded_bank_accounts),
    template_page="imports:form",
)


def register_imports() -> None:
    """Register the import types and how to undo them."""
    registry.register(ASSETS, CONTRACTS, STAKES)
    register_undo_handlers()
