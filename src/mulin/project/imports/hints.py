"""Hints on what to write in each import column, shown on the upload page and in the blank template."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from django.db.models import TextChoices
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from mulin.apps.collective.models import Asset, Contract
from mulin.core.groups.models import GroupKind
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Need
from mulin.project.imports.care import CareNeedsImport, HelpersImport
from mulin.project.imports.lists import ImportType
from mulin.project.imports.logins import get_role_labels
from mulin.project.spreadsheet.import_field import ImportField

Hints = dict[str, str]
MULTIPLE_CHOICE_FIELDS = {"skills", "dialects", "slots", "needs", "tips"}


def _format_choices_hint(words: Iterable[object], *, several: bool = False) -> str:
    sentence = _("可以写几样，用分号隔开：%(words)s") if several else _("选一样：%(words)s")
    return sentence % {"words": _("；").join(map(str, words))}


def _format_enum_hint(choices: type[TextChoices]) -> str:
    """List an enum's choices as a hint: codes in English and labels in Chinese, since imports accept both."""
    return _format_choices_hint(choices.values if get_language() == "en" else choices.labels)


def _format_example_hint(example: str) -> str:
    return _("比如 %(example)s") % {"example": example}


def _build_place_import_column_hints() -> Hints:
    return {
        "kind": _format_enum_hint(PlaceKind),
        "code": _("社区和村用 2 到 8 个大写字母，比如 GH；楼栋和户用号码"),
        "parent": _("上一级的代号，比如 GH 或 GH/3；社区和村不用写"),
    }


def _build_unit_import_column_hints() -> Hints:
    return {
        "kind": _format_enum_hint(GroupKind),
        "community": _("社区或村的名称、代号；街道一级的不用写"),
        "answers": _("是或否"),
    }


def _build_login_import_column_hints() -> Hints:
    return {
        "role": _format_choices_hint(get_role_labels().values(), several=True),
        "community": _("社区或村的名称、代号；街道一级的不用写"),
        "username": _("空着就用姓名"),
        "group": _("只有单位人员要写"),
    }


def _build_facility_import_column_hints() -> Hints:
    needs = Need.objects.filter(ends_on=None).order_by("order")
    return {
        "need": _format_choices_hint(dict.fromkeys(need.title for need in needs)),
        "hours": _format_example_hint("8:00-17:00"),
        "step_free": _("是或否"),
    }


def _build_book_import_column_hints() -> Hints:
    return {
        "call_number": _format_example_hint("I247.5/12"),
        "barcode": _("空着就给一个新的，过后打印标签"),
        "station": _("只有一个图书室的不用写"),
    }


def _build_care_import_column_hints(reader: type[HelpersImport | CareNeedsImport]) -> Hints:
    coded = {
        code: _format_choices_hint(words.values(), several=code in MULTIPLE_CHOICE_FIELDS)
        for code, words in reader.coded.items()
    }
    return {**coded, "agreed": _("签了字写“是”")}


def _build_asset_import_column_hints() -> Hints:
    return {
        "kind": _format_enum_hint(Asset.Kind),
        "state": _format_enum_hint(Asset.State),
        "area": _("带上单位，像 3.5亩 或 120平方米"),
    }


def _build_contract_import_column_hints() -> Hints:
    return {
        "assets": _("资产的编号或名称，几项用顿号隔开"),
        "months": _format_choices_hint(label for _months, label in Contract.MONTHS),
        "rise": _("像 每年3%、每3年5% 或 每年500元；不涨就空着"),
        "paid_through": _("不写就只管今天以后到期的"),
        "found": _format_enum_hint(Contract.Found),
        "ground": _("农户的承包地写“家庭承包”，别的空着"),
    }


HINT_BUILDERS: dict[str, Callable[[], Hints]] = {
    "places": _build_place_import_column_hints,
    "units": _build_unit_import_column_hints,
    "logins": _build_login_import_column_hints,
    "facilities": _build_facility_import_column_hints,
    "assets": _build_asset_import_column_hints,
    "contracts": _build_contract_import_column_hints,
    "books": _build_book_import_column_hints,
    "helpers": lambda: _build_care_import_column_hints(HelpersImport),
    "homes": lambda: _build_care_import_column_hints(CareNeedsImport),
}


def list_column_hints(kind: ImportType) -> list[tuple[ImportField, str]]:
    """List an import type's fields, each with its filling-in hint; free text has none."""
    hints = {
        "community": _("社区或村的名称、代号"),
        "door": _format_example_hint("3-201"),
        "birth_year": _format_example_hint("1948"),
        "lat": _format_example_hint("30.2741"),
        "lon": _format_example_hint("120.1551"),
        **dict.fromkeys(("day", "trained_until", "expires_on"), _("年-月-日")),
        **HINT_BUILDERS.get(kind.code, dict)(),
    }
    return [(field, hints.get(field.code, "")) for field in kind.fields]


def build_template_headings(kind: ImportType) -> list[str]:
    """Build the blank template's heading row, with hints that are stripped again on upload."""
    return [
        _("%(column)s（写法：%(hint)s）") % {"column": field.label, "hint": hint} if hint else str(field.label)
        for field, hint in list_column_hints(kind)
        if field.offered
    ]
