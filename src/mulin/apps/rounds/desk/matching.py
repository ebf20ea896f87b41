"""The action that matches a table's listed rows to the roll."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.matching import match_rows, require_row_matchable
from mulin.apps.rounds.desk.typed_targets import is_round_of_places, resolve_target
from mulin.apps.rounds.forms.imports import MatchForm
from mulin.apps.rounds.forms.rounds import TargetForm
from mulin.apps.rounds.models import Round, Stop
from mulin.apps.rounds.queries.listed_rows import match_listed_rows
from mulin.apps.rounds.rules.progress import require_running
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope
from mulin.core.workbench import Action


def _select_unmatched_stops(round_: Round, viewer: Viewer) -> QuerySet[Stop]:
    return gate.filter_visible(round_.stops.exclude(typed_name="", typed_door=""), viewer, "list").order_by("pk")


def _build_match_form(round_: Round, viewer: Viewer, now: datetime, *form_data: Any) -> MatchForm:
    stops = list(_select_unmatched_stops(round_, viewer))
    mentions = [Mention(stop.typed_name, stop.typed_door) for stop in stops]
    rows = match_listed_rows(mentions, round_.target, Scope(viewer, round_.place_path), to_local_date(now))

    # Even a certain match is asked about: an identity number, which was not kept, may have spoken against it.
    asked_rows = [replace(row, match=None, candidates=(row.match,)) if row.match else row for row in rows]
    return MatchForm(
        *form_data, rows={stop: row for stop, row in zip(stops, asked_rows, strict=True) if row.candidates}
    )


def build_match_action(round_: Round, viewer: Viewer, now: datetime, stop: Stop | None = None) -> Action:
    """Return the action that sets or corrects one row's target, or that asks about all unmatched rows."""
    match = partial(match_rows, round_=round_, by=viewer, now=now)
    if stop is None:
        return Action(
            _("与档案匹配"),
            lambda form: match(targets=form.read_targets()),
            partial(_build_match_form, round_, viewer, now),
            guard=partial(require_running, round_),
            offered=_select_unmatched_stops(round_, viewer).exists(),
            note=_("此处只列出档案中有相近记录的行。其他未匹配的行，请先新增居民或门牌，或打开该行手动匹配。"),
            button=_("保存"),
        )

    def require_matchable() -> None:
        require_running(round_)
        require_row_matchable(stop)

    is_place = is_round_of_places(round_)
    return Action(
        _("与档案匹配") if stop.is_unmatched else _("重新匹配"),
        lambda form: match(targets={stop: resolve_target(round_, form, viewer)}),
        partial(
            TargetForm, is_place=is_place, typed=stop.typed_door if is_place else stop.typed_name or stop.typed_door
        ),
        guard=require_matchable,
        note=_("本行已填写的内容保留，不改动居民档案。"),
        button=_("保存"),
    )
