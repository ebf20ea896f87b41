"""People and units are told without a register number of their own."""

from __future__ import annotations

import pytest

from mulin.core.notifications import actions, direct_recipients, queries
from tests import world

pytestmark = pytest.mark.django_db


def test_each_has_one_line_and_is_ticked_off_alone() -> None:
    town = world.build_world()
    drafts = [
        direct_recipients.build_person_addressee(town.wang),
        direct_recipients.build_person_addressee(town.li),
        direct_recipients.build_unit_addressee(town.water, town.gh.path),
    ]
    actions.queue_notifications(app=direct_recipients.APP, about="GH-1", text="开会", drafts=drafts, now=world.NOON)
    other_community_drafts = [direct_recipients.build_unit_addressee(town.water, town.yx.path)]
    actions.queue_notifications(
        app=direct_recipients.APP, about="YX-1", text="别处的会", drafts=other_community_drafts, now=world.NOON
    )
    actions.record_contact_attempt(numbers=[drafts[0].number], reached=True, by=town.worker, now=world.NOON)
    lines = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(town.worker)), town.worker)

    assert {(line.contact.name, line.shown_number, len(line.texts)) for line in lines} == {
        ("李志强", "GH-1", 1),
        ("自来水营业所", "GH-1", 1),
    }
