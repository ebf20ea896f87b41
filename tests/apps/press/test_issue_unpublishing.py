"""A published issue is a proof again, for ten minutes."""

from __future__ import annotations

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.press.actions import issue_publishing, issues
from mulin.core.records import checks
from mulin.core.refusals import Changed, Refusal
from tests.apps.press.test_issues import SHAPE, begun, laid, published
from tests.world import World, later


def test_it_leaves_the_web_and_comes_out_again_under_its_number(world: World) -> None:
    published(world, "楼道灯亮了")
    proof = laid(begun(world))
    how = {"uuid": proof.uuid, "by": world.clerk, "now": later(days=2)}
    paper = issue_publishing.publish_newspaper_issue(version=proof.version, **how).outputs.get(kind="paper").file
    assert Client().get("/newspaper/GH/1/").status_code == 200
    with pytest.raises(Http404):
        issue_publishing.unpublish_newspaper_issue(**how | {"by": world.worker})
    with pytest.raises(Refusal, match="十分钟"):
        issue_publishing.unpublish_newspaper_issue(**how | {"now": later(days=2, minutes=10)})
    back = issue_publishing.unpublish_newspaper_issue(**how)
    assert Client().get("/newspaper/GH/1/").status_code == 404
    assert not list(checks.run_integrity_checks())
    with pytest.raises(Changed):
        issue_publishing.publish_newspaper_issue(version=proof.version, **how)
    again = issue_publishing.publish_newspaper_issue(version=back.version, **how)
    assert (again.number, again.outputs.get(kind="paper").file.sha256) == (1, paper.sha256)
    assert not list(checks.run_integrity_checks())
    issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=2))
    with pytest.raises(Refusal, match="下一期"):
        issue_publishing.unpublish_newspaper_issue(**how)
