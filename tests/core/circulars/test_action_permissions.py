"""Who may call each action of circulars; `tests/actions/permission_lines.py` gives the grammar of the rules."""

from __future__ import annotations

from mulin.core.circulars.actions import answers, reminders, sending
from tests.actions.scenarios import Scene, who_may

OFFICE = "office.see at street"
REPLY = answers.Reply(told_by="王芳")


@who_may(
    {
        sending.send_circular: OFFICE,
        sending.update_circular: OFFICE,
        reminders.remind_communities: OFFICE,
        answers.submit_answer: "people.edit",
        answers.take_back_answer: "people.edit",
        answers.return_answer: OFFICE,
        sending.record_joined_download: OFFICE,
        sending.withdraw_circular: OFFICE,
        sending.end_circular: OFFICE,
    }
)
def test_who_may_act_on_a_circular(s: Scene) -> None:
    terms = sending.CircularTerms(title="春季灭鼠投药", communities=[s.world.gh], due_on=s.today)
    circular = s.do(sending.send_circular, kind="task", terms=terms, by=s.clerk)
    s.do(sending.update_circular, circular=circular, terms=terms, by=s.clerk)
    s.do(reminders.remind_communities, circular=circular, by=s.clerk)

    answer = circular.answers.get()
    s.do(answers.submit_answer, answer=answer, reply=REPLY, by=s.clerk)
    s.do(answers.take_back_answer, answer=answer, by=s.worker)
    answers.submit_answer(answer=answer, reply=REPLY, by=s.worker, now=s.now)
    s.do(sending.record_joined_download, circular=circular, by=s.clerk)
    s.do(answers.return_answer, answer=answer, reason="南车棚漏了", by=s.clerk)

    s.do(sending.withdraw_circular, circular=circular, by=s.clerk)
    s.do(sending.end_circular, circular=circular, by=s.clerk)
