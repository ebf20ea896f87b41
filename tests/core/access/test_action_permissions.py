"""Who may call each action of access.

The assertions are in `s.do`. It first calls the action as other people, and checks that exactly those whom the
action's line in the `who_may` table allows get through. Then it calls the action for real as `by`. `allowed` replaces
the table's line for one call.

In a line, a word with a dot is a permission, which must be held in the community `s.world.gh`; "elsewhere" asks for it
in the other community and "at street" for the whole sub-district. Any other name is a party: somebody whom `s.party`
has given that name. Every party tries every later call, so one whom no line names is there to be refused. A party
after "but not" is refused whatever permissions they hold.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial

from mulin.core.access import actions
from mulin.core.access.actions import (
    absences,
    access_log,
    grids,
    initial_passwords,
    logins,
    saved_phrases,
    saved_views,
    tasks,
    wrong_person,
)
from mulin.core.access.models import ApiKey, Login
from mulin.core.gate import Viewer
from mulin.core.people.actions import create_data_request, record_consent
from mulin.core.records import tasks as records_tasks
from tests.actions.permission_lines import Open, Step
from tests.actions.scenarios import Scene, who_may

STEWARD = "access.manage"
BOTH_PLACES = "access.manage and access.manage elsewhere"
# `test_every_action_has_a_line` demands that each action is in a table or here. An `Open` action may be called by
# anybody, for the reason given. A `Step` relies on the check of the action that calls it.
UNCHECKED = {
    access_log.write_access_log_rows: Open("it only writes down that the caller looked"),
    tasks.set_suggestion_muted: Open("it changes only the caller's own login"),
    tasks.acknowledge_assigned_tasks: Open("it changes only the caller's own assignments"),
    wrong_person.record_wrong_person_correction: Step(wrong_person.move_consent_to_correct_person),
    saved_views.create_saved_view: Open("it changes only the caller's own views"),
    saved_views.delete_saved_view: Open("it changes only the caller's own views"),
    saved_phrases.add_saved_phrase: Open("it changes only the caller's own login"),
    saved_phrases.delete_saved_phrase: Open("it changes only the caller's own login"),
}


def open_login(s: Scene, username: str) -> Login:
    return actions.create_staff_login(username=username, display_name=username, place=s.world.gh, **s.system)


@who_may(
    {
        actions.create_staff_login: STEWARD,
        actions.create_unit_login: STEWARD,
        actions.issue_initial_password: STEWARD,
        initial_passwords.issue_initial_passwords: STEWARD,
        actions.set_password: "owner",
        actions.link_login_to_resident: STEWARD,
        actions.reset_second_factor: STEWARD,
        actions.grant_role: STEWARD,
        actions.revoke_role: STEWARD,
        actions.disable_login: STEWARD,
        actions.enable_login: STEWARD,
        logins.discard_unused_login: STEWARD,
        actions.create_api_key: "access.manage at street",
        actions.revoke_api_key: "access.manage at street",
    }
)
def test_who_may_manage_logins_and_roles(s: Scene) -> None:
    do = partial(s.do, by=s.steward)
    street = s.world.street
    login = do(actions.create_staff_login, username="xiaoli", display_name="小李", place=s.world.gh)
    owner = s.party("owner", Viewer(ref=f"login:{login.uuid}"))
    unit_login = do(actions.create_unit_login, username="wuye", display_name="物业", group=s.world.property)

    do(actions.issue_initial_password, login)
    do(initial_passwords.issue_initial_passwords, [unit_login])
    do(actions.set_password, login, password="桂花开了 long enough 9", by=owner)
    do(actions.link_login_to_resident, login, person=s.world.li)
    # The login now has a link, which its owner may not change. The new resident lives in the other community.
    do(
        actions.link_login_to_resident,
        login,
        person=s.person("外村的人", s.world.yx),
        allowed=f"{BOTH_PLACES} but not owner",
    )
    do(actions.reset_second_factor, login)

    worker_grant = do(actions.grant_role, login, role="worker", place=s.world.gh)
    do(actions.revoke_role, worker_grant)
    do(actions.disable_login, login)
    do(actions.enable_login, login)
    do(logins.discard_unused_login, unit_login)

    key = do(actions.create_api_key, street, name="热线", scope=ApiKey.Scope.values[0])
    do(actions.revoke_api_key, key.row, street)

    # Whoever takes over a login takes its roles, so the steward has to answer for every place they hold at.
    grant = actions.grant_role(login, role="worker", place=s.world.yx, **s.system)
    do(actions.issue_initial_password, login, allowed=BOTH_PLACES)
    do(actions.revoke_role, grant, allowed=BOTH_PLACES)


@who_may(
    {
        actions.issue_neighbour_card: "card.issue",
        actions.unlock_card: "card.issue",
        actions.revoke_card: "card.issue",
        actions.create_unit_sign_in_link: "card.issue",
        actions.appoint_stand_in: "access.manage or absent worker",
        actions.end_stand_in: "access.manage or absent worker",
        wrong_person.move_consent_to_correct_person: "people.edit",
        tasks.claim_or_release_tasks: "people.edit",
        tasks.assign_tasks: "task.assign and people.edit",
        absences.record_absence: "task.assign or absent worker",
        absences.end_absence: "task.assign or absent worker",
    }
)
def test_who_may_manage_cards_tasks_and_stand_ins(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    s.party("holder", wang)
    s.party("unit", s.world.unit)
    card = do(actions.issue_neighbour_card, wang).card
    do(actions.unlock_card, card)
    do(actions.revoke_card, card)
    do(actions.create_unit_sign_in_link, s.world.property)

    consent = record_consent(person=wang, purpose="contact", wording="可以打电话", **s.system)
    moved_consent = do(wrong_person.move_consent_to_correct_person, consent=consent, person=s.world.li)
    cross_community = {"allowed": "people.edit and people.edit elsewhere", "by": s.clerk}
    do(
        wrong_person.move_consent_to_correct_person,
        consent=moved_consent,
        person=s.person("外村的人", s.world.yx),
        **cross_community,
    )

    # An unanswered data request is a task that falls due after 15 days. It is not assigned to one person ("anyone"),
    # so it may be taken by whoever has it in their list, which needs "people.edit".
    create_data_request(person=wang, kind="copy", proof="known", by=s.worker, now=s.now)
    s.wait(days=15)
    task = next(task for task in records_tasks.list_open_tasks(s.worker, now=s.now) if task.kind.whose == "anyone")
    do(tasks.claim_or_release_tasks, tokens=[f"{task.kind.name} {task.key}"], taking=True)

    absent_login = open_login(s, "absent")
    role_borrower = open_login(s, "other")
    grant = actions.grant_role(absent_login, role="worker", place=s.world.gh, **s.system)
    absent_worker = s.party("absent worker", Viewer(ref=f"login:{absent_login.uuid}"))
    s.party("role borrower", replace(s.worker, ref=f"login:{role_borrower.uuid}"))
    days = {"starts_on": s.today, "ends_on": s.today + timedelta(days=7)}
    do(tasks.assign_tasks, tokens=[f"{task.kind.name} {task.key}"], assignee=absent_worker.ref, by=s.clerk)

    # There are two kinds of stand-in. The first is a colleague who has the role of worker already.
    covering_colleague = open_login(s, "stand-in")
    actions.grant_role(covering_colleague, role="worker", place=s.world.gh, **s.system)
    absence = do(absences.record_absence, login=absent_login, stand_in=covering_colleague, **days, by=absent_worker)
    do(absences.end_absence, absence=absence, by=s.clerk)

    # The second borrows the absent worker's role. She may neither appoint herself nor end the appointment.
    stand_in_grant = do(actions.appoint_stand_in, grant=grant, login=role_borrower, **days, by=absent_worker)
    do(actions.end_stand_in, grant=stand_in_grant, by=absent_worker)


@who_may({grids.create_grid: "places.edit", grids.update_grid: "places.edit", grids.delete_grid: "places.edit"})
def test_who_may_manage_grids(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    grid = do(grids.create_grid, community=s.world.gh, name="第1网格", places=[s.world.door])
    do(grids.update_grid, grid=grid, name="第一网格", places=[])
    do(grids.delete_grid, grid=grid)
