"""Who may call each action of the district's view.

`who_may` maps each action to the permission that it needs, and makes the assertions; "at street" means that it must be
held for the whole installation, not for one community. `s.do` tries a call as various other people, checks that exactly
those with the permission succeed, and then makes the call as `by`.

A district polls the servers of its streets (sub-districts). `start(name)` starts a mock of such a server.
"""

from __future__ import annotations

from django.test import override_settings

from mulin.district import actions
from mulin.district.models import Alarm, MethodCard
from mulin.district.street import offers
from tests.actions.scenarios import Scene, who_may
from tests.district.method_cards import build_card_file
from tests.district.mock_streets import TOKEN, mock_streets

RUN = "system.run at street"
SEE = "office.see at street"


@who_may(
    {
        actions.connect_street_server: RUN,
        actions.change_street_server_url: RUN,
        actions.replace_street_token: RUN,
        actions.change_street_display_position: RUN,
        actions.disconnect_street_server: RUN,
        actions.queue_street_poll: f"{SEE} or {RUN}",
        actions.acknowledge_alarm: f"{SEE} or {RUN}",
        actions.forward_working_method_card: SEE,
    }
)
def test_who_may_manage_streets_alarms_and_cards(s: Scene) -> None:
    with override_settings(MULIN_DISTRICT=True), mock_streets() as start:
        source = start("青石街道")
        target = start("乙街道")

        # `add()` connects the street to the district and polls it, which stores the file it shares as a `MethodCard`.
        source.files = [build_card_file()]
        source.add()

        street = s.do(actions.connect_street_server, address=target.address, token=TOKEN, by=s.steward)
        s.do(actions.change_street_server_url, street=street, address=target.address, by=s.steward)
        target.days.clear()  # the street loses its history, which raises the alarm that is acknowledged below
        s.do(actions.replace_street_token, street=street, token=TOKEN + "2", by=s.steward)
        s.do(actions.change_street_display_position, street=street, position=1, by=s.steward)
        s.do(actions.queue_street_poll, by=s.clerk)
        s.do(actions.acknowledge_alarm, alarm=Alarm.objects.get(), reason="恢复过备份", by=s.clerk)
        s.do(actions.forward_working_method_card, card=MethodCard.objects.get(), streets=[street], by=s.clerk)
        s.do(actions.disconnect_street_server, street=street, by=s.steward)


@who_may(
    {
        offers.decline_working_method_card_offer: "press.publish at street",
        offers.accept_working_method_card_offer: "press.publish at street",
    }
)
def test_who_may_accept_or_decline_an_offer(s: Scene) -> None:
    offer = offers.store_working_method_card_offer(file=build_card_file(), now=s.now)
    s.do(offers.decline_working_method_card_offer, offer=offer, by=s.clerk)
    s.do(offers.accept_working_method_card_offer, offer=offer, based_on=1, place=s.world.street, by=s.clerk)
