"""Who may call each action of mediation.

The assertions are in `s.do`. It first calls the action as other people, and checks that exactly those whom the
action's line in the `who_may` table allows get through. Then it calls the action for real as `by`.

In a line, a word with a dot is a permission, and the other names are those that `s.party` has given to people. "and"
binds closer than "or". Everybody who is listed after "but not" is refused, whatever permissions they hold.
"""

from __future__ import annotations

from functools import partial

from mulin.apps.mediation import actions
from tests.actions.scenarios import Scene, who_may

OUTSIDER = "matter.open but not first party or second party or family"


@who_may(
    {
        actions.open_mediation_case: OUTSIDER,
        actions.add_mediation_party: OUTSIDER,
        actions.change_mediator: OUTSIDER,
        actions.record_party_consent: "matter.open or first party but not second party or family",
        actions.open_public_mediation_meeting: (
            "matter.open and meeting.call but not first party or second party or family"
        ),
        actions.record_mediation_session: OUTSIDER,
        actions.draft_mediation_agreement: OUTSIDER,
        actions.record_agreement_signing: OUTSIDER,
        actions.record_agreement_delivery: OUTSIDER,
        actions.record_court_application: OUTSIDER,
        actions.record_agreement_follow_up: OUTSIDER,
        actions.end_mediation: OUTSIDER,
        actions.undo_last_mediation_step: OUTSIDER,
        actions.correct_mediation_party: OUTSIDER,
    }
)
def test_who_may_act_on_a_mediation_case(s: Scene) -> None:
    wang = s.world.wang
    li = s.world.li
    everybody = [1, 2, 3]  # the parties' numbers in the case
    s.party("first party", wang)
    s.party("second party", li)
    s.party("family", s.person("王小芳", s.world.door))  # she lives at Wang's door
    dispute = {"place": s.world.gh, "first": wang, "second": li, "text": "楼上漏水", "mediator": "老周", "by": s.worker}
    number = s.do(actions.open_mediation_case, **dispute).thread.number

    do = partial(s.do, number=number, by=s.worker)
    do(actions.add_mediation_party, who="楼下的租客")
    do(actions.change_mediator, mediator="老严")
    do(actions.record_party_consent, party=1, answer="public")
    for party in (2, 3):
        actions.record_party_consent(number=number, party=party, answer="public", by=s.worker, now=s.now)

    do(actions.open_public_mediation_meeting, by=s.secretary)
    do(actions.record_mediation_session, on=s.today, text="各让一步")
    do(actions.draft_mediation_agreement, text="楼上修水管", perform_by=s.today)
    do(actions.record_agreement_signing, draft=1, parties=everybody, mediator=True, stamped=True, on=s.today)
    do(actions.record_agreement_delivery, parties=everybody)
    do(actions.record_court_application, parties=everybody, on=s.today)
    do(actions.record_agreement_follow_up, kept=True, text="修好了")

    second_case = actions.open_mediation_case(**dispute, now=s.now)
    do(actions.end_mediation, number=second_case.thread.number, text="不调了")
    do(actions.undo_last_mediation_step, number=second_case.thread.number, step="mediation_ended:1")
    do(actions.correct_mediation_party, party=3, who="楼下的房东")
