"""Who may call each action of mediation."""

from __future__ import annotations

from functools import partial

from mulin.apps.mediation import actions
from tests.actions.scene import Scene, who_may

OUTSIDER = "matter.open but not first party or second party or family"


@who_may(
    {
        actions.open_case: OUTSIDER,
        actions.add_party: OUTSIDER,
        actions.change_mediator: OUTSIDER,
        actions.answer: "matter.open or first party but not second party or family",
        actions.sit_in_public: "matter.open and meeting.call but not first party or second party or family",
        actions.note_session: OUTSIDER,
        actions.draft: OUTSIDER,
        actions.sign: OUTSIDER,
        actions.give_copies: OUTSIDER,
        actions.ask_court: OUTSIDER,
        actions.follow_up: OUTSIDER,
        actions.end: OUTSIDER,
    }
)
def test_a_case(s: Scene) -> None:
    wang, li, everybody = s.world.wang, s.world.li, [1, 2, 3]
    s.party("first party", wang)
    s.party("second party", li)
    s.party("family", s.person("王小芳", s.world.door))
    dispute = {"place": s.world.gh, "first": wang, "second": li, "text": "楼上漏水", "mediator": "老周", "by": s.worker}
    number = s.do(actions.open_case, **dispute).thread.number
    do = partial(s.do, number=number, by=s.worker)
    do(actions.add_party, who="楼下的租客")
    do(actions.change_mediator, mediator="老严")
    do(actions.answer, party=1, answer="public")
    for party in everybody[1:]:
        actions.answer(number=number, party=party, answer="public", by=s.worker, now=s.now)
    do(actions.sit_in_public, by=s.secretary)
    do(actions.note_session, on=s.today, text="各让一步")
    do(actions.draft, text="楼上修水管", perform_by=s.today)
    do(actions.sign, draft=1, parties=everybody, mediator=True, stamped=True, on=s.today)
    do(actions.give_copies, parties=everybody)
    do(actions.ask_court, parties=everybody, on=s.today)
    do(actions.follow_up, kept=True, text="修好了")
    do(actions.end, number=actions.open_case(**dispute, now=s.now).thread.number, text="不调了")
