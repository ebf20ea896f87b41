"""The import types of places, units and accounts."""

from __future__ import annotations

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.capabilities import ROLES
from mulin.core.groups.models import GroupKind
from mulin.core.imports import registry
from mulin.core.imports.hints import format_choices_hint, format_enum_hint
from mulin.core.imports.registry import Hints, ImportType
from mulin.core.imports.street import columns
from mulin.core.imports.street.logins import LoginsImport, get_role_labels
from mulin.core.imports.street.places import PlacesImport
from mulin.core.imports.street.undo import register_undo_handlers
from mulin.core.imports.street.units import UnitsImport
from mulin.core.places.models import Kind as PlaceKind


def _build_place_import_column_hints() -> Hints:
    return {
        "kind": format_enum_hint(PlaceKind),
        "code": _("社区和村用 2 到 8 个大写字母，比如 GH；楼栋和户用号码"),
        "parent": _("上级地点的代号，如 GH 或 GH/3；社区和村无需填写"),
    }


def _build_unit_import_column_hints() -> Hints:
    return {
        "kind": format_enum_hint(GroupKind),
        "community": _("社区或村的名称、代号；街道一级无需填写"),
        "answers": _("是或否"),
    }


def _build_login_import_column_hints() -> Hints:
    return {
        "role": format_choices_hint(get_role_labels().values(), several=True),
        "community": _("社区或村的名称、代号；街道一级无需填写"),
        "username": _("留空则使用姓名"),
        "group": _("仅单位人员填写"),
    }


PLACES = ImportType(
    code="places",
    title=gettext_lazy("楼栋房屋名单"),
    verb="places.edit",
    fields=columns.PLACES,
    make=PlacesImport,
    statuses=columns.PLACE_STATUSES,
    value_labels=lambda: {"kind": dict(PlaceKind.choices)},
    rank=10,
    points=True,
    has_total_rows=True,
    hints=_build_place_import_column_hints,
    note=gettext_lazy("导入居民名单时会按住址自动创建小区、楼栋和门牌，可不单独导入。"),
    template_page="imports:form",
)
UNITS = ImportType(
    code="units",
    title=gettext_lazy("单位名单"),
    verb="places.edit",
    fields=columns.UNITS,
    make=UnitsImport,
    statuses=columns.UNIT_STATUSES,
    value_labels=lambda: {"kind": dict(GroupKind.choices)},
    rank=30,
    has_total_rows=True,
    hints=_build_unit_import_column_hints,
    template_page="imports:form",
)
LOGINS = ImportType(
    code="logins",
    title=gettext_lazy("账号名单"),
    verb="access.manage",
    fields=columns.LOGINS,
    make=LoginsImport,
    statuses=columns.LOGIN_STATUSES,
    rank=40,
    hints=_build_login_import_column_hints,
    value_labels=lambda: {"role": {code: role.name for code, role in ROLES.items()}},
    note=gettext_lazy("每行一人，多个社区可填在同一张表中。导入后请打印初始密码。"),
    undo_note=gettext_lazy("通过该名单授予的角色将全部撤销。尚未设置密码的账号将停用，初始密码同时作废。"),
    template_page="imports:form",
)


def register_imports() -> None:
    """Register the import types and how to undo them."""
    registry.register(PLACES, UNITS, LOGINS)
    register_undo_handlers()
