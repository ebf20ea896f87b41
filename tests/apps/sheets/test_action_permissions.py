"""Who may call each action of 填表 (filling in forms).

`who_may` gives each action a rule. In a rule, a word with a dot is a permission at the row's place; "at street" asks
for it over the whole sub-district, and with "anywhere" any place will do. Any other word is a party: a person whom the
test has added under that name with `s.party`, until `s.dismiss` removes them. "and" binds closer than "or".

`s.do(action, by=...)` is the assertion. It first tries the call as every party, and as staff who just lack the
permission, checks each outcome against the rule and rolls it back. Then it makes the call for real as `by`.
"""

from __future__ import annotations

from mulin.apps.sheets.actions import collections, fills, submissions, uploads
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries.fills import open_stored_form_file
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.core.circulars.actions.answers import Reply, submit_answer
from mulin.core.circulars.actions.sending import CircularTerms, send_circular
from tests.actions.scenarios import Scene, who_may
from tests.apps.sheets.form_filling import build_sheet

UPLOAD = uploads.Upload("名单.xlsx", build_sheet("高龄老人名单", "序号 姓名"))
MAKER = "maker and people.edit"
OFFICE = "office.see at street"


def open_fill_as_arguments(s: Scene, fill: Fill, by) -> dict[str, Fill | OpenForm | None]:
    return {"fill": fill, "opened": open_stored_form_file(fill, by, s.now), "by": by}


@who_may(
    {
        uploads.start_form_fill: "people.edit",
        fills.update_form_fill: MAKER,
        fills.remember_form_setup: MAKER,
        fills.hand_over_filled_form: MAKER,
        fills.keep_fill_for_round: MAKER,
        # Its maker, or the office, as long as they may edit residents somewhere.
        fills.delete_remembered_form: "maker and people.edit anywhere or people.edit anywhere and office.see anywhere",
    }
)
def test_who_may_act_on_a_fill(s: Scene) -> None:
    fill = s.do(uploads.start_form_fill, upload=UPLOAD, place=s.world.gh, by=s.worker)
    s.party("maker", s.worker)
    arguments = open_fill_as_arguments(s, fill, s.worker)

    s.do(fills.update_form_fill, fill=fill, setup=arguments["opened"].setup, by=s.worker)
    form = s.do(fills.remember_form_setup, **arguments)
    s.do(fills.hand_over_filled_form, recipient="民政办", purpose="发津贴", **arguments)
    s.do(fills.delete_remembered_form, remembered=form, by=s.worker)
    s.do(fills.keep_fill_for_round, plan=compute_form_fill_values(arguments["opened"]), until=s.today, **arguments)


@who_may(
    {
        collections.store_collected_form: f"sender and people.edit at street and {OFFICE}",
        collections.start_filling_requested_form: "people.edit",
        uploads.start_completed_form_fill: "people.edit",
        submissions.merge_submitted_community_forms: OFFICE,
    }
)
def test_who_may_act_on_a_collection(s: Scene) -> None:
    draft = uploads.start_form_fill(upload=UPLOAD, place=s.world.street, by=s.clerk, now=s.now)
    terms = CircularTerms(title="高龄老人名单", communities=[s.world.gh], due_on=s.today)
    circular = send_circular(kind="form", terms=terms, by=s.clerk, now=s.now)
    s.party("sender", s.clerk)
    s.do(collections.store_collected_form, circular=circular, **open_fill_as_arguments(s, draft, s.clerk))
    s.dismiss("sender")  # only the rule for sending names this party

    answer = circular.answers.get()
    s.do(collections.start_filling_requested_form, answer=answer, by=s.worker)
    completed_sheet = build_sheet("高龄老人名单", "序号 姓名", "1 甄大海")
    completed_upload = uploads.Upload("名单.xlsx", completed_sheet, secret="secret")
    s.do(uploads.start_completed_form_fill, answer=answer, upload=completed_upload, by=s.worker)
    submit_answer(answer=answer, reply=Reply(), by=s.worker, now=s.now)

    s.do(
        submissions.merge_submitted_community_forms,
        collection=Collection.objects.get(),
        recipient="区民政局",
        purpose="发津贴",
        by=s.clerk,
    )
