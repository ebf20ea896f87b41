"""The links and saved lists offered to a viewer who lacks the right or the account for them."""

from dataclasses import replace

import pytest

from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.gate import SYSTEM
from mulin.core.people.desk.details_section import build_personal_details_context, list_personal_details_links
from mulin.core.people.queries.sensitive_reads import SENSITIVE
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db


def list_link_labels(person, viewer):
    context = build_personal_details_context(person, viewer, NOON)
    return [link.label for link in list_personal_details_links(person, context)]


def test_identity_number_and_tag_links_need_the_sensitive_data_permission():
    world = build_world()
    other_grants = tuple(grant for grant in world.worker.grants if grant.verb != SENSITIVE)
    restricted_worker = replace(world.worker, grants=other_grants)

    assert list_link_labels(world.wang, world.worker) == ["编辑基本信息", "登记身份证号", "添加标签"]
    assert list_link_labels(world.wang, restricted_worker) == ["编辑基本信息"]


def test_viewer_without_a_login_has_no_saved_lists():
    assert list_saved_resident_lists(SYSTEM) == []
