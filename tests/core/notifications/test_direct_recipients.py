"""People and units are told without a register number of their own.

Such an addressee's `number` is only an internal key. The call list shows the number that the message is `about`.
"""

from __future__ import annotations

import pytest

from mulin.core.notifications import actions, direct_recipients, queries
from tests import world

pytestmark = pytest.mark.django_db


def test_each_has_one_line_and_is_ticked_off_alone() -> None:
    town = world.build_world()
    wang = direct_recipients.build_person_addressee(town.wang)
    li = direct_recipients.build_person_addressee(town.li)
    water_works = direct_recipients.build_unit_addressee(town.water, town.gh.path)  # 自来水营业所
    actions.queue_notifications(
        app=direct_recipients.APP, about="GH-1", text="开会", drafts=[wang, li, water_works], now=world.NOON
    )
    # The workers of `town.yx` are to pass this message on, so `town.worker`, who works in `town.gh`, never sees it.
    other_community_drafts = [direct_recipients.build_unit_addressee(town.water, town.yx.path)]
    actions.queue_notifications(
        app=direct_recipients.APP, about="YX-1", text="别处的会", drafts=other_community_drafts, now=world.NOON
    )

    actions.record_contact_attempt(numbers=[wang.number], reached=True, by=town.worker, now=world.NOON)
    lines = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(town.worker)), town.worker)

    assert {(line.contact.name, line.shown_number, len(line.texts)) for line in lines} == {
        ("李志强", "GH-1", 1),
        ("自来水营业所", "GH-1", 1),
    }
