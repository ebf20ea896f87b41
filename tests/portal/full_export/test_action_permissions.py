"""Who may export all of a community's data."""

from __future__ import annotations

from mulin.portal.full_export.job import request_full_export
from tests.actions.scenarios import Scene, who_may


@who_may({request_full_export: "data.export"})
def test_who_may_export_everything(s: Scene) -> None:
    s.do(request_full_export, community=s.world.gh, by=s.secretary)
