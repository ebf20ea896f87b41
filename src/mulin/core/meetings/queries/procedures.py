"""Queries for the stored procedures in force on a day. A value typed `Any` may be rules of any kind."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core.meetings import rule_kinds
from mulin.core.meetings.models import LocalFigures, ProcedureVersion
from mulin.core.meetings.rules import Procedure
from mulin.core.refusals import Refusal


def build_procedure_columns(rules: Any) -> dict[str, Any]:
    """Return the `ProcedureVersion` column values for a set of rules."""
    return {
        "code": rules.code,
        "starts_on": rules.starts_on,
        **{name: getattr(rules, name, "") for name in ("title", "title_en", "kind")},
        "facts": canon.to_canonical_json({name: fact for name, fact in rules.facts().items() if name != "sources"}),
        "sources": canon.to_canonical_json(dict(rules.sources)),
    }


def parse_procedure_row(row: ProcedureVersion) -> Any:
    """Return the rules stored in a `ProcedureVersion` row."""
    return rule_kinds.get_rule_kind(row.code).read(json.loads(row.facts), json.loads(row.sources))


def apply_community_rule_overrides(street: Any, row: LocalFigures | None) -> Any:
    """Return rules with a community's overrides, dropping any that a stricter law or sub-district rule voids."""
    if row is None:
        return street

    kind = rule_kinds.get_rule_kind(street.code)
    figures = json.loads(row.figures)
    sources = json.loads(row.sources)
    overridden_rules = kind.read(street.facts() | figures, {})
    local_figures = {name: getattr(overridden_rules, name) for name in figures}
    local_figures = {name: value for name, value in local_figures.items() if not kind.laxer(street, name, value)}

    sources = {**street.sources, **{name: sources[name] for name in local_figures}}
    return replace(street, starts_on=max(street.starts_on, row.starts_on), sources=sources, **local_figures)


def list_begun_community_rule_overrides(day: date) -> QuerySet[LocalFigures]:
    """List communities' rule overrides begun by a day, oldest first; the last per place and code is in force."""
    return LocalFigures.objects.filter(starts_on__lte=day).order_by("starts_on")


def _list_procedure_versions_in_force(day: date) -> QuerySet[ProcedureVersion]:
    return ProcedureVersion.objects.filter(Q(ends_on=None) | Q(ends_on__gte=day), starts_on__lte=day)


def _pick_rule_version_for_day(versions: list[Any], day: date) -> Any:
    return next((version for version in versions if version.starts_on <= day), versions[-1])


def list_rule_versions(code: str, path: str = "") -> list[Any]:
    """List all versions of a set of rules, planned ones too, newest first; with a path, for that community."""
    street = [parse_procedure_row(row) for row in ProcedureVersion.objects.filter(code=code).order_by("-starts_on")]
    if (kind := rule_kinds.get_rule_kind(code)) is not rule_kinds.MEETING_RULE_KIND:
        street.append(kind.shipped[code])

    local = list(LocalFigures.objects.filter(code=code, place__path=path).order_by("-starts_on")) if path else []
    return [
        apply_community_rule_overrides(
            _pick_rule_version_for_day(street, day), next((row for row in local if row.starts_on <= day), None)
        )
        for day in sorted({one.starts_on for one in street} | {row.starts_on for row in local}, reverse=True)
    ]


def get_rules_in_force(code: str, day: date, path: str = "") -> Any:
    """Return the version of a set of rules in force on a day, or the first version for an earlier day."""
    return _pick_rule_version_for_day(list_rule_versions(code, path), day)


def list_procedures_in_force(day: date, path: str = "") -> list[Procedure]:
    """List the procedures in force on a day in display order, including those made up of several meetings.

    With the path of a community they carry its own figures.
    """
    own = {row.code: row for row in list_begun_community_rule_overrides(day).filter(place__path=path)} if path else {}
    return [
        apply_community_rule_overrides(parse_procedure_row(row), own.get(row.code))
        for row in _list_procedure_versions_in_force(day).exclude(kind="").order_by("order", "pk")
    ]


def list_app_rules_in_force(kind: rule_kinds.RuleKind, day: date, path: str = "") -> list[Any]:
    """List an app's dated rules in force on a day; given a community's path, with that community's overrides."""
    holding = {
        **kind.shipped,
        **{
            row.code: parse_procedure_row(row)
            for row in _list_procedure_versions_in_force(day).filter(code__in=kind.shipped)
        },
    }
    own = {row.code: row for row in list_begun_community_rule_overrides(day).filter(place__path=path)} if path else {}
    return [apply_community_rule_overrides(one, own.get(code)) for code, one in holding.items()]


def group_multi_meeting_procedures(found: list[Procedure]) -> list[tuple[Procedure | None, list[Procedure]]]:
    """Group procedures for display: each multi-meeting procedure with its steps, then the standalone ones.

    A step stored after its multi-meeting procedure is listed only under that procedure.
    """
    named = {one.code: one for one in found}
    places = {one.code: place for place, one in enumerate(found)}
    only = {code for one in found for code in one.steps if places[code] > places[one.code]}
    alone = [one for one in found if not one.steps and one.code not in only]
    return [*((one, [named[code] for code in one.steps]) for one in found if one.steps), (None, alone)]


def get_procedure_in_force(code: str, day: date, path: str = "") -> Procedure:
    """Return a meeting procedure, by code, as in force on a day; given a community, with its overrides.

    A procedure of several meetings is refused: one of its steps has to be chosen.
    """
    version = _list_procedure_versions_in_force(day).exclude(kind="").filter(code=code).order_by("-starts_on").first()
    if version is None:
        raise Refusal(_("该议事规程不存在，或在所选日期尚未施行。"))

    procedure: Procedure = parse_procedure_row(version)
    if procedure.steps:
        raise Refusal(_("“%(title)s”包含多次会议，请选择其中一次。") % {"title": procedure.name})

    if path:
        procedure = apply_community_rule_overrides(
            procedure, list_begun_community_rule_overrides(day).filter(code=code, place__path=path).last()
        )

    return procedure


def get_latest_local_rules(code: str, path: str, today: date) -> Any:
    """Return a community's latest rules, even if only planned, as the base for its next change."""
    row = LocalFigures.objects.filter(code=code, place__path=path).order_by("starts_on").last()
    return apply_community_rule_overrides(get_rules_in_force(code, max(today, row.starts_on) if row else today), row)
