"""Queries for the stored procedures in force on a day.

`ProcedureVersion` rows hold the procedures of meetings, and also other dated rules that apps register. A `RuleKind`
reads and checks the rules of one such family, and a value typed `Any` may be rules of any family. The row's column
`kind` is something else: it is the kind of meeting that a procedure is for, and is empty for an app's rules.

The sub-district ("street") sets the rules for all of its communities. A community may override single figures, such
as the days of notice, with a `LocalFigures` row.
"""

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
from mulin.core.meetings.rule_kinds import VersionedRules
from mulin.core.meetings.rules import Procedure
from mulin.core.refusals import Refusal


def build_procedure_columns(rules: VersionedRules) -> dict[str, Any]:
    """Return the `ProcedureVersion` column values for a set of rules."""
    facts = {name: value for name, value in rules.facts().items() if name != "sources"}
    return {
        "code": rules.code,
        "starts_on": rules.starts_on,
        **{name: getattr(rules, name, "") for name in ("title", "title_en", "kind")},
        "facts": canon.to_canonical_json(facts),
        "sources": canon.to_canonical_json(dict(rules.sources)),
    }


def parse_procedure_row(row: ProcedureVersion) -> Any:
    """Return the rules stored in a `ProcedureVersion` row."""
    return rule_kinds.get_rule_kind(row.code).read(json.loads(row.facts), json.loads(row.sources))


def apply_community_rule_overrides[Rules: VersionedRules](street_rules: Rules, override: LocalFigures | None) -> Rules:
    """Return rules with a community's overrides, dropping any that a stricter law or sub-district rule voids."""
    if override is None:
        return street_rules

    rule_kind = rule_kinds.get_rule_kind(street_rules.code)
    json_figures = json.loads(override.figures)  # the community's values, by the name of the rule
    override_sources = json.loads(override.sources)

    # Reading the merged rules turns each JSON value into the type that the rules use for it.
    merged_rules = rule_kind.read(street_rules.facts() | json_figures, {})
    typed_figures = {name: getattr(merged_rules, name) for name in json_figures}

    # A community may not relax a binding rule. `laxer` is true if its value demands less than `street_rules` do, for
    # example fewer days of notice where a law prescribes the period. The sub-district's value then stays in force.
    local_figures = {
        name: value for name, value in typed_figures.items() if not rule_kind.laxer(street_rules, name, value)
    }

    sources = {**street_rules.sources, **{name: override_sources[name] for name in local_figures}}
    return replace(
        street_rules, starts_on=max(street_rules.starts_on, override.starts_on), sources=sources, **local_figures
    )


def list_begun_community_rule_overrides(day: date) -> QuerySet[LocalFigures]:
    """List communities' rule overrides begun by a day, oldest first; the last per place and code is in force."""
    return LocalFigures.objects.filter(starts_on__lte=day).order_by("starts_on")


def _list_procedure_versions_in_force(day: date) -> QuerySet[ProcedureVersion]:
    return ProcedureVersion.objects.filter(Q(ends_on=None) | Q(ends_on__gte=day), starts_on__lte=day)


def _list_meeting_procedure_versions_in_force(day: date) -> QuerySet[ProcedureVersion]:
    """Return the versions in force on a day without the apps' rules, which have no kind of meeting."""
    return _list_procedure_versions_in_force(day).exclude(kind="")


def pick_rule_version_for_day[Rules: VersionedRules](versions: list[Rules], day: date) -> Rules:
    """Return the first of the versions, given newest first, that has begun by a day; else the oldest."""
    return next((version for version in versions if version.starts_on <= day), versions[-1])


def list_rule_versions(code: str, path: str = "") -> list[Any]:
    """List all versions of a set of rules, planned ones too, newest first; with a path, for that community."""
    stored_versions = ProcedureVersion.objects.filter(code=code).order_by("-starts_on")
    street_versions = [parse_procedure_row(version) for version in stored_versions]
    kind = rule_kinds.get_rule_kind(code)
    if kind is not rule_kinds.MEETING_RULE_KIND:
        street_versions.append(kind.shipped[code])  # an app's shipped rules have no row

    overrides = list(LocalFigures.objects.filter(code=code, place__path=path).order_by("-starts_on")) if path else []
    start_days = {rules.starts_on for rules in street_versions} | {override.starts_on for override in overrides}

    versions = []
    for day in sorted(start_days, reverse=True):
        street_rules = pick_rule_version_for_day(street_versions, day)
        latest_override = next((override for override in overrides if override.starts_on <= day), None)
        versions.append(apply_community_rule_overrides(street_rules, latest_override))
    return versions


def get_rules_in_force(code: str, day: date, path: str = "") -> Any:
    """Return the version of a set of rules in force on a day, or the first version for an earlier day."""
    return pick_rule_version_for_day(list_rule_versions(code, path), day)


def _load_overrides_by_code(day: date, path: str) -> dict[str, LocalFigures]:
    """Return a community's rule overrides in force on a day; none without a path."""
    if not path:
        return {}
    return {override.code: override for override in list_begun_community_rule_overrides(day).filter(place__path=path)}


def list_procedures_in_force(day: date, path: str = "") -> list[Procedure]:
    """List the procedures in force on a day in display order, including those made up of several meetings.

    With the path of a community they carry its own figures.
    """
    overrides = _load_overrides_by_code(day, path)
    versions = _list_meeting_procedure_versions_in_force(day).order_by("order", "pk")
    return [
        apply_community_rule_overrides(parse_procedure_row(version), overrides.get(version.code))
        for version in versions
    ]


def list_app_rules_in_force(kind: rule_kinds.RuleKind, day: date, path: str = "") -> list[VersionedRules]:
    """List an app's dated rules in force on a day; given a community's path, with that community's overrides."""
    rules_by_code = dict(kind.shipped)
    for version in _list_procedure_versions_in_force(day).filter(code__in=kind.shipped):
        rules_by_code[version.code] = parse_procedure_row(version)

    overrides = _load_overrides_by_code(day, path)
    return [apply_community_rule_overrides(rules, overrides.get(code)) for code, rules in rules_by_code.items()]


def group_multi_meeting_procedures(procedures: list[Procedure]) -> list[tuple[Procedure | None, list[Procedure]]]:
    """Group procedures for display: each multi-meeting procedure with its steps, then the standalone ones.

    `procedures` are in display order, in which a multi-meeting procedure is followed by the steps that were defined
    for it. These are listed only under it. A step that comes earlier is an independent procedure that it merely reuses,
    such as the village representatives' meeting, so that step is listed among the standalone ones as well.
    """
    procedures_by_code = {procedure.code: procedure for procedure in procedures}
    positions = {procedure.code: position for position, procedure in enumerate(procedures)}

    groups: list[tuple[Procedure | None, list[Procedure]]] = []
    nested_codes: set[str] = set()
    for procedure in procedures:
        if procedure.steps:
            groups.append((procedure, [procedures_by_code[code] for code in procedure.steps]))
            nested_codes.update(code for code in procedure.steps if positions[code] > positions[procedure.code])

    standalone_procedures = [
        procedure for procedure in procedures if not procedure.steps and procedure.code not in nested_codes
    ]
    return [*groups, (None, standalone_procedures)]


def get_procedure_in_force(code: str, day: date, path: str = "") -> Procedure:
    """Return a meeting procedure, by code, as in force on a day; given a community, with its overrides.

    A procedure of several meetings is refused: one of its steps has to be chosen.
    """
    version = _list_meeting_procedure_versions_in_force(day).filter(code=code).order_by("-starts_on").first()
    if version is None:
        raise Refusal(_("该议事规程不存在，或在所选日期尚未施行。"))

    procedure: Procedure = parse_procedure_row(version)
    if procedure.steps:
        raise Refusal(_("“%(title)s”包含多次会议，请选择其中一次。") % {"title": procedure.name})

    if path:
        override = list_begun_community_rule_overrides(day).filter(code=code, place__path=path).last()
        procedure = apply_community_rule_overrides(procedure, override)

    return procedure


def get_latest_local_rules(code: str, path: str, today: date) -> VersionedRules:
    """Return a community's latest rules, even if only planned, as the base for its next change."""
    override = LocalFigures.objects.filter(code=code, place__path=path).order_by("starts_on").last()
    day = max(today, override.starts_on) if override else today
    street_rules: VersionedRules = get_rules_in_force(code, day)
    return apply_community_rule_overrides(street_rules, override)
