"""A published issue can be turned back into a proof within ten minutes."""

from __future__ import annotations

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.press.actions import issue_publishing, issues
from mulin.core.records import checks
from mulin.core.refusals import Changed, Refusal
from tests.apps.press.test_issues import SHAPE, create_issue, lay_out_issue, publish_piece
from tests.world import World, later


def test_unpublished_issue_leaves_the_web_and_keeps_its_number_when_republished(world: World) -> None:
    publish_piece(world, "楼道灯亮了")
    proof = lay_out_issue(create_issue(world))
    arguments = {"uuid": proof.uuid, "by": world.clerk, "now": later(days=2)}
    published_issue = issue_publishing.publish_newspaper_issue(version=proof.version, **arguments)
    paper_file = published_issue.outputs.get(kind="paper").file

    assert Client().get("/newspaper/GH/1/").status_code == 200

    with pytest.raises(Http404):
        issue_publishing.unpublish_newspaper_issue(**arguments | {"by": world.worker})

    with pytest.raises(Refusal, match="十分钟"):
        issue_publishing.unpublish_newspaper_issue(**arguments | {"now": later(days=2, minutes=10)})

    unpublished_issue = issue_publishing.unpublish_newspaper_issue(**arguments)
    assert Client().get("/newspaper/GH/1/").status_code == 404
    assert not list(checks.run_integrity_checks())

    with pytest.raises(Changed):
        issue_publishing.publish_newspaper_issue(version=proof.version, **arguments)

    republished_issue = issue_publishing.publish_newspaper_issue(version=unpublished_issue.version, **arguments)
    assert republished_issue.number == 1
    assert republished_issue.outputs.get(kind="paper").file.sha256 == paper_file.sha256
    assert not list(checks.run_integrity_checks())

    issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=2))
    with pytest.raises(Refusal, match="下一期"):
        issue_publishing.unpublish_newspaper_issue(**arguments)
