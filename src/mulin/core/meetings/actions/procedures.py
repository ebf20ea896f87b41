"""Creating new versions of rules of procedure.

No register entry is written: each version records who set it and when. A meeting or an election keeps
the rules it began with, which are copied into its entry.

A set of rules (`VersionedRules`) is a `Procedure`, or an instance of an app's own class. Each of its adjustable
attributes, such as `quorum`, is a figure, and `sources` names the authority for each figure. The rules come in three
layers: those shipped with Mulin, the sub-district's ("street") versions, and a community's override.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core import gate, parsing
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings import rule_kinds
from mulin.core.meetings.actions.convening import require_valid_place_and_convenor
from mulin.core.meetings.models import LocalFigures, Meeting, ProcedureVersion
from mulin.core.meetings.queries.procedures import (
    apply_community_rule_overrides,
    build_procedure_columns,
    get_latest_local_rules,
    get_procedure_in_force,
    get_rules_in_force,
    list_rule_versions,
)
from mulin.core.meetings.rule_kinds import VersionedRules
from mulin.core.meetings.rules import Procedure
from mulin.core.meetings.rules.laws import parse_citation
from mulin.core.meetings.rules.legal_limits import is_laxer_than_law
from mulin.core.meetings.rules.procedure import LOCAL, UNVERIFIED
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import list_communities
from mulin.core.records.calendar import VERB
from mulin.core.refusals import Refusal

_LONGEST_SOURCE = 200


def _clean_basis_for_rule_change(source: str, starts_on: date, now: datetime) -> str:
    """Return the cleaned authority cited for a rule change; refuse an unusable one or a past start date.

    Some stored sources have a special meaning, so a typed one must not imitate them. A leading `UNVERIFIED` ("?") marks
    a figure that was not checked against the official text, `LOCAL` ("local") stands for no named authority, and a
    citation would make the figure appear as the law's own.
    """
    source = collapse_whitespace(source).lstrip(UNVERIFIED)[:_LONGEST_SOURCE]
    if not parsing.normalize_input(source) or source == LOCAL or parse_citation(source):
        raise Refusal(_("请填写依据（相关规定或决定）。"))
    if starts_on < to_local_date(now):
        raise Refusal(_("生效日期不能早于今天。"))
    return source


def _refuse_rules_laxer_than_law(superior_rules: VersionedRules, changed_figures: Mapping[str, Any]) -> None:
    """Refuse a figure that is laxer than in `superior_rules`: the shipped law, or the sub-district's rules."""
    kind = rule_kinds.get_rule_kind(superior_rules.code)
    for rule in kind.figures(superior_rules, ()):
        if rule.name in changed_figures and kind.laxer(superior_rules, rule.name, changed_figures[rule.name]):
            message = _("%(title)s：%(source)s规定“%(words)s”，本地规定不得放宽。")
            raise Refusal(message % {"title": rule.title, "source": rule.source, "words": rule.words})


def _require_newest_rules(code: str) -> VersionedRules:
    """Return the version that starts last, which may be an app's shipped rules; raise 404 for an unknown code."""
    versions_newest_first: list[VersionedRules] = list_rule_versions(code)
    if not versions_newest_first:
        raise Http404
    return versions_newest_first[0]


def _is_used_by_a_meeting(code: str, versions: Iterable[ProcedureVersion]) -> bool:
    version_keys = [f"{code}@{version.starts_on}" for version in versions]  # as `Meeting.procedure` stores them
    return Meeting.objects.filter(procedure__in=version_keys).exists()


def _replace_figures(rules: VersionedRules, figures: Mapping[str, Any], *, source: str) -> VersionedRules:
    """Return the rules with the given figures, each of which cites `source`."""
    sources = {**rules.sources, **dict.fromkeys(figures, source)}
    return replace(rules, sources=sources, **figures)


def _build_changed_rules(
    code: str, newest_rules: VersionedRules, figures: Mapping[str, Any], *, starts_on: date, source: str
) -> VersionedRules:
    """Return the newest rules with other figures and another start; refuse them if nothing changes or they are lax."""
    changed_figures = {name: value for name, value in figures.items() if getattr(newest_rules, name) != value}
    brings_start_forward = starts_on < newest_rules.starts_on  # a change too, even with the same figures
    if not changed_figures and not brings_start_forward:
        raise Refusal(_("内容未修改。"))

    # The limit is the law as shipped, not the newest version, so a figure that was tightened can be relaxed again.
    shipped_rules = rule_kinds.get_rule_kind(code).shipped.get(code, newest_rules)
    _refuse_rules_laxer_than_law(shipped_rules, changed_figures)

    return replace(_replace_figures(newest_rules, changed_figures, source=source), starts_on=starts_on)


def create_procedure_version(
    *, code: str, figures: Mapping[str, Any], starts_on: date, source: str, by: Viewer, now: datetime
) -> VersionedRules:
    """Change the numeric rules (quorum, periods) of a meeting procedure or of an app, from a given day on.

    Each changed figure gets the new source. The version builds on the newest one, and replaces those that start on or
    after that day. It is refused if a meeting uses one of those.
    """
    if not by.can_somewhere(VERB):
        raise Http404

    source = _clean_basis_for_rule_change(source, starts_on, now)
    with transaction.atomic():
        versions = ProcedureVersion.objects.filter(code=code)
        last_row = versions.select_for_update().order_by("-starts_on").first()
        newest_rules = _require_newest_rules(code)

        replaced_versions = versions.filter(starts_on__gte=starts_on)
        if _is_used_by_a_meeting(code, replaced_versions):
            raise Refusal(
                _("已有 %(day)s 起生效的版本，新版本的生效日期须晚于该日。") % {"day": newest_rules.starts_on}
            )

        new_rules = _build_changed_rules(code, newest_rules, figures, starts_on=starts_on, source=source)

        replaced_versions.delete()
        # Earlier versions that would still run on that day now end the day before.
        versions.exclude(ends_on__lt=starts_on).update(ends_on=starts_on - timedelta(days=1))
        columns = {
            "order": last_row.order if last_row else 0,  # the procedure keeps its position in the list of procedures
            "set_by": by.ref,
            "set_at": now,
            **build_procedure_columns(new_rules),
        }
        # Before an app's rules are first changed there is no row to lock, so a concurrent request may have created
        # this day's row since the deletion above.
        versions.update_or_create(starts_on=starts_on, defaults=columns)

    return new_rules


def _is_quorum_set_by_law(rules: Procedure) -> bool:
    """Return whether a binding law sets a procedure's quorum, which is so exactly if having none would be too lax."""
    return is_laxer_than_law(SHIPPED.get(rules.code, rules), "quorum", None)


def _require_valid_local_override(street_rules: Procedure, place: Place, figures: Mapping[str, Any]) -> None:
    """Refuse a procedure that does not suit the place, and more proxies where the quorum counts those present."""
    require_valid_place_and_convenor(street_rules, convenor=None, place=place)

    # A quorum set by law counts the people who come in person, so a community may not allow more proxies than the
    # sub-district does. Owners' meetings, whose votes are also counted by floor area (`by_area`), are exempt.
    counts_in_person = _is_quorum_set_by_law(street_rules) and not street_rules.by_area
    if counts_in_person and figures.get("proxies", 0) > street_rules.proxies:
        raise Refusal(_("此类会议按到场人数计算法定人数，社区不能自行增设委托参会。"))


def _list_figures_still_overridden(override: LocalFigures | None, local_rules: VersionedRules) -> list[str]:
    """Return the names of the figures for which `local_rules` still cite the community's override.

    If a community chose 5 days' notice and the sub-district later demands 7, they cite the sub-district instead.
    """
    override_sources = json.loads(override.sources) if override else {}
    return [name for name, source in override_sources.items() if local_rules.sources.get(name) == source]


def _build_override_columns(
    new_rules: VersionedRules, street_rules: VersionedRules, figure_names: Iterable[str]
) -> dict[str, str]:
    """Return the columns that store the named figures of `new_rules`, except those equal to the sub-district's."""
    new_figures = new_rules.facts()
    street_figures = street_rules.facts()
    differing_names = [name for name in figure_names if new_figures[name] != street_figures[name]]
    return {
        "figures": canon.to_canonical_json({name: new_figures[name] for name in differing_names}),
        "sources": canon.to_canonical_json({name: new_rules.sources[name] for name in differing_names}),
    }


def override_procedure_locally(
    *, code: str, place: Place, figures: Mapping[str, Any], starts_on: date, source: str, by: Viewer, now: datetime
) -> VersionedRules:
    """Give one community its own values for a meeting procedure's rules, from a given day on.

    A figure set back to the sub-district's value follows the sub-district again. The community's rows from that day
    on are replaced; meetings keep their stored rules.
    """
    kind = rule_kinds.get_rule_kind(code)
    require_permission_at(by, kind.verb, place.path)
    source = _clean_basis_for_rule_change(source, starts_on, now)
    with transaction.atomic():
        # This also locks the community's row, so that its overrides are changed by one request at a time.
        gate.get_visible_or_404(list_communities(ended=True).select_for_update(), by, "read", pk=place.pk)

        # The limit is the sub-district's rules on the override's first day. `get_procedure_in_force` also refuses a
        # procedure that is not in force then, or that consists of several meetings.
        is_meeting_procedure = kind is rule_kinds.MEETING_RULE_KIND
        get_street_rules = get_procedure_in_force if is_meeting_procedure else get_rules_in_force
        street_rules = get_street_rules(code, starts_on)

        # A change builds on the community's latest rules, even if those are only planned for a later day.
        local_rules = get_latest_local_rules(code, place.path, today=to_local_date(now))
        changed_figures = {name: value for name, value in figures.items() if getattr(local_rules, name) != value}
        if is_meeting_procedure:
            _require_valid_local_override(street_rules, place, changed_figures)
        if not changed_figures and starts_on >= local_rules.starts_on:
            raise Refusal(_("内容未修改。"))

        _refuse_rules_laxer_than_law(street_rules, changed_figures)
        new_rules = _replace_figures(local_rules, changed_figures, source=source)

        # Only one override applies at a time, so the new one repeats what still holds of the last one.
        overrides = LocalFigures.objects.filter(place=place, code=code)
        kept_names = _list_figures_still_overridden(overrides.order_by("starts_on").last(), local_rules)
        columns = _build_override_columns(new_rules, street_rules, figure_names=[*kept_names, *changed_figures])

        overrides.filter(starts_on__gte=starts_on).delete()
        override = LocalFigures.objects.create(
            place=place, code=code, starts_on=starts_on, set_by=by.ref, set_at=now, **columns
        )

    return apply_community_rule_overrides(street_rules, override)
