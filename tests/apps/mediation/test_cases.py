"""A mediation from the dispute to the closed file."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from django.http import Http404
from django.urls import reverse
from django.utils import timezone

from mulin.apps.mediation import actions, paper, queries
from mulin.apps.mediation.models import Case, Note, Party
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data
from mulin.core.people.actions import record_departure, undo_departure
from mulin.core.people.rules.presence import build_presence_confirmation
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import ACTING, add_resident, as_resident
from tests.browsing import Page
from tests.core.street_setup import NOW, TODAY, build, later, sign_in_with_role
from tests.news_stories import list_lines
from tests.pending_notifications import (
    deliver_all_notifications,
    deliver_pending_notifications,
    list_pending_texts,
    read_call_list,
)
from tests.staff_pages import read_filled_button, read_offered_actions, read_rows

SIGNED = {"draft": 1, "parties": [1, 2], "mediator": True, "stamped": True, "on": TODAY}
DUE = TODAY + timedelta(days=20)  # the day by which the agreement is to be performed


@pytest.fixture
def town(db):
    yield build()
    assert list(checks.run_integrity_checks()) == []


@pytest.fixture
def wang(town):
    return add_resident("王桂芳", town.door, phone="00000001001")


@pytest.fixture
def case_args(town, wang):
    acting = {"by": town.secretary, "now": NOW}
    case = actions.open_mediation_case(
        place=town.gh, first=wang, second="装修公司", text="楼上漏水", mediator="老和", **acting
    )
    return {"number": case.thread.number, **acting}


def draft_agreement(case_args, answer="private"):
    for party in (1, 2):
        actions.record_party_consent(party=party, answer=answer, **case_args)
    actions.record_mediation_session(on=TODAY, text="对方私下说的底线", **case_args)
    actions.draft_mediation_agreement(text="重做防水", perform_by=DUE, **case_args)


def list_due_dates(case_args):
    """Return the due day of the case's next step, as a list that is empty once the file is closed."""
    return [task.due for task in records_tasks.list_open_tasks(case_args["by"], now=NOW, only="mediation.next")]


def test_the_file_closes_only_after_each_party_has_a_copy(case_args, wang):
    draft_agreement(case_args)
    copies = paper.build_agreement_copies(queries.load_case_file(**case_args), TODAY)

    # `standing` is the label on a copy: "draft 1, kept by" each party and by the mediation committee.
    assert [copy.standing for copy in copies] == [
        f"第 1 稿 · {name} 保存" for name in ("王桂芳", "装修公司", "调解委员会")
    ]

    for _press in range(2):
        actions.record_agreement_signing(**SIGNED, key="once", **case_args)

    # While a party lacks a copy, the next step is to deliver it, which is due on the day of signing.
    actions.record_agreement_delivery(parties=[1], **case_args)
    assert list_due_dates(case_args) == [TODAY]

    # Once both have one, the next step is to follow up whether the agreement was kept. That closes the file.
    actions.record_agreement_delivery(parties=[2], **case_args)
    assert list_due_dates(case_args) == [DUE]

    actions.record_agreement_follow_up(kept=True, text="修好了", **case_args)
    assert not list_due_dates(case_args)
    # The notice of the signing says that a court can confirm the agreement (司法确认). It was sent only once.
    assert Notification.objects.filter(person=wang, text__contains="司法确认").count() == 1
    assert not Entry.objects.filter(payload__regex="王桂芳|漏水|防水|老和").exists()
    assert list_lines("mediation", TODAY) == ["受理纠纷调解1起，达成调解协议1起。"]

    # An erasure keeps the signed agreement.
    erasure = personal_data.find_personal_data_store("mediation").erase(wang, case_args["by"], NOW)
    assert erasure.kept
    assert queries.load_case_file(**case_args).get_latest_note("terms") == "重做防水"


def test_a_session_may_lie_366_days_back_and_no_more(case_args):
    for party in (1, 2):
        actions.record_party_consent(party=party, answer="private", **case_args)
    with pytest.raises(Refusal, match="至今天之间"):
        actions.record_mediation_session(on=TODAY - timedelta(days=367), text="去年谈过", **case_args)
    actions.record_mediation_session(on=TODAY - timedelta(days=366), text="去年谈过", **case_args)

    assert queries.load_case_file(**case_args).get_latest_note("session") == "去年谈过"


def test_a_changed_agreement_or_mediator_needs_a_new_yes(case_args):
    draft_agreement(case_args)
    actions.draft_mediation_agreement(text="再赔三百元", perform_by=DUE, **case_args)
    with pytest.raises(Refusal, match="协议已修改"):
        actions.record_agreement_signing(**SIGNED, **case_args)

    actions.change_mediator(mediator="老平", **case_args)
    with pytest.raises(Refusal, match="待各方同意"):
        actions.record_agreement_signing(**SIGNED | {"draft": 2}, **case_args)


def test_party_reads_and_answers_only_their_own_part(town, case_args, wang):
    draft_agreement(case_args)
    as_party = case_args | {"by": as_resident(wang)}

    assert [note.kind for note in queries.load_case_file(**as_party).notes] == ["dispute", "terms"]

    for outsider in (town.stranger, as_resident(add_resident("邻居", town.door))):
        with pytest.raises(Http404):
            queries.load_case_file(**case_args | {"by": outsider})

    with pytest.raises(Http404):
        actions.record_party_consent(party=2, answer="no", **as_party)

    # Her refusal ends the mediation, so all that she can still print is the notice of its ending.
    actions.record_party_consent(party=1, answer="no", **as_party)
    assert list(paper.list_printable_documents(queries.load_case_file(**as_party))) == ["ending"]

    # In an ended case, an erasure anonymises her `Party` row, which is what `gone` counts, and erases the notes.
    erasure = personal_data.find_personal_data_store("mediation").erase(wang, case_args["by"], NOW)
    assert erasure.gone == 1
    assert not queries.load_case_file(**case_args).get_latest_note("dispute")


@pytest.mark.both_databases
def test_party_or_household_member_neither_mediates_nor_keeps_the_file(town, case_args, wang):
    for recused_person in (wang, add_resident("王家属", town.door)):
        with pytest.raises(Refusal, match="不能担任调解员"):
            actions.change_mediator(mediator=f"老和、{recused_person.name}", **case_args)

        recused_worker = replace(town.worker, person=str(recused_person.uuid))
        with pytest.raises(Http404):
            actions.end_mediation(text="算了", **case_args | {"by": recused_worker})


def test_a_public_sitting_needs_and_follows_everybodys_yes(case_args):
    actions.record_party_consent(party=1, answer="public", **case_args)
    with pytest.raises(Refusal, match="各方均同意公开"):
        actions.open_public_mediation_meeting(**case_args)

    draft_agreement(case_args, "public")
    actions.open_public_mediation_meeting(**case_args)
    meetings.call_meeting(
        number=Case.objects.get().meeting.thread.number, starts_at=later(days=2), room="二楼", **ACTING
    )
    actions.record_party_consent(party=2, answer="private", **case_args)

    assert Case.objects.get().meeting.state == "cancelled"


def test_when_a_party_is_gone_the_mediator_has_a_task_and_the_other_is_warned_of_the_sitting(town, wang):
    def list_task_texts():
        return [task.text for task in records_tasks.list_open_tasks(town.secretary, now=NOW, only="mediation.gone")]

    li = add_resident("李建国", town.door, phone="00000001002")
    acting = {"by": town.secretary, "now": NOW}
    case = actions.open_mediation_case(place=town.gh, first=wang, second=li, text="楼上漏水", mediator="老和", **acting)
    case_args = {"number": case.thread.number, **acting}
    draft_agreement(case_args, "public")
    actions.open_public_mediation_meeting(**case_args)
    meetings.call_meeting(
        number=Case.objects.get().meeting.thread.number, starts_at=later(days=2), room="二楼", **ACTING
    )
    deliver_pending_notifications(wang, NOW)
    assert list_task_texts() == []

    record_departure(person=li, died=True, **acting)
    assert list_task_texts() == [case_args["number"]]
    (warning,) = deliver_pending_notifications(wang, NOW)
    assert warning.endswith("的会议可能无法举行，出发前请先致电社区确认。")

    undo_departure(person=li, **acting)
    assert list_task_texts() == []
    (correction,) = deliver_pending_notifications(wang, NOW)
    assert correction == "此前“会议可能无法举行”的通知有误，请以会议通知为准。"

    record_departure(person=li, **acting)
    assert list_task_texts() == [case_args["number"]]

    # The task is open only until anything is recorded in the case after the departure.
    worker = case_args["by"].with_confirmations(build_presence_confirmation(li))
    actions.record_mediation_session(on=TODAY, text="电话里说还来", **case_args | {"by": worker, "now": later(hours=1)})
    assert list_task_texts() == []


def test_a_mediation_meeting_leads_to_its_file(town, wang):
    number = meetings.create_meeting(procedure="mediation", title="协调", place=town.gh, **ACTING).thread.number
    with pytest.raises(Refusal, match="须各方同意"):
        meetings.call_meeting(number=number, starts_at=later(days=2), room="二楼", **ACTING)

    secretary = sign_in_with_role("secretary", town.gh)
    address = f"/desk/mediation/new/?meeting={number}"

    assert address in secretary.get(f"/desk/meetings/{number}/call/").text

    form_values = {"first": "王桂芳", "second": "王桂芳", "text": "漏水", "mediator": "老和", "place": town.gh.path}
    same_party_twice_response = secretary.post(address, form_values)
    assert same_party_twice_response.status_code == 422

    case_url = secretary.post(address, form_values | {"second": "装修公司（不在册）"})["Location"]
    assert [(saved_party.person, saved_party.name) for saved_party in Party.objects.all()] == [
        (wang, "王桂芳"),
        (None, "装修公司"),
    ]

    for party in (1, 2):
        secretary.post(case_url, {"do": "party_answered", "party": party, "answer": "public"})

    meetings.call_meeting(number=number, starts_at=later(days=2), room="二楼", **ACTING)  # no longer refused


def test_a_party_is_led_to_her_case_while_it_runs(town, case_args, wang):
    assert [case.thread.number for case in queries.list_own_open_mediations(as_resident(wang))] == [case_args["number"]]
    assert not queries.list_own_open_mediations(as_resident(add_resident("王小明", town.door)))

    actions.record_party_consent(party=1, answer="no", **case_args)
    assert not queries.list_own_open_mediations(as_resident(wang))


def test_a_worker_is_led_from_step_to_step(town, case_args):
    secretary = sign_in_with_role("secretary", town.gh)
    url = f"/mediation/{case_args['number']}/"
    today = timezone.localdate()
    steps = (
        ("登记答复", {"party": 1, "answer": "private"}),
        ("登记答复", {"party": 2, "answer": "private"}),
        ("登记调解经过", {"on": today, "text": "双方都到了"}),
        ("起草协议", {"text": "重做防水", "perform_by": today}),
        ("登记签字盖章", SIGNED | {"on": today}),
        ("登记送达", {"parties": [1, 2]}),
        ("登记回访", {"kept": "yes", "text": "修好了"}),
    )
    for expected, form_values in steps:
        label, address = read_filled_button(secretary.get(url).text)
        assert label == expected
        assert secretary.get(address).status_code == 200

        response = secretary.post(address, form_values)
        assert response.url == url

    final_page = secretary.get(url).text

    assert read_filled_button(final_page) is None
    assert final_page.index("修好了") < final_page.index("重做防水") < final_page.index("双方都到了")


def test_a_new_deadline_keeps_a_colleagues_terms(town, case_args):
    draft_agreement(case_args)
    secretary = sign_in_with_role("secretary", town.gh)
    url = f"/mediation/{case_args['number']}/?do=agreement_drafted"
    stale_form = Page(secretary, url)
    Page(secretary, url).submit(text="重做防水，另赔八百元")

    stale_form.submit(perform_by=str(DUE + timedelta(days=1)))

    file = queries.load_case_file(case_args["number"], town.secretary, NOW)
    assert file.get_latest_note(Note.Kind.TERMS) == "重做防水，另赔八百元"
    assert file.state.perform_by == DUE + timedelta(days=1)


def test_the_list_finds_a_party_and_its_export_names_none(town, case_args):
    secretary = sign_in_with_role("secretary", town.gh)
    found_rows = read_rows(secretary.get("/mediation/?q=装修").text)
    assert [status for _parties, status, *_rest in found_rows] == ["待各方同意"]
    assert read_rows(secretary.get("/mediation/?show=closed").text) == []

    table = secretary.get("/mediation/?save=csv").content.decode()
    assert case_args["number"] in table
    assert "王桂芳" not in table


@pytest.mark.parametrize("typed_party", ["马兰 13800001234", "马兰（不在册）138 0000 1234"])
def test_an_outsider_with_a_telephone_is_asked_and_hears_of_a_moved_sitting(town, wang, typed_party):
    secretary = sign_in_with_role("secretary", town.gh)
    form = {"first": "王桂芳", "second": typed_party, "text": "漏水", "mediator": "老和", "place": town.gh.path}

    response = secretary.post("/desk/mediation/new/", form, follow=True)

    assert "<small>来宾</small>" in response.text

    party = Party.objects.get(order=2)
    now = timezone.now()
    assert (str(party), party.person.guest) == ("马兰", True)
    assert "马兰" in secretary.get("/desk/told/").text
    delivered_texts = deliver_pending_notifications(party.person, now)
    assert delivered_texts == ["社区拟为您调解一起纠纷，请告知我们您是否同意。"]

    arguments = {"number": party.case.thread.number, "by": town.secretary, "now": now}
    for order in (1, 2):
        actions.record_party_consent(party=order, answer="public", **arguments)

    actions.open_public_mediation_meeting(**arguments)
    arguments["number"] = Case.objects.get().meeting.thread.number
    for place in ("二楼", "三楼"):
        meetings.call_meeting(starts_at=now + timedelta(days=9), room=place, **arguments)
        delivered_texts = deliver_pending_notifications(party.person, now)
        assert f"在{place}召开“协调会”" in delivered_texts[-1]


def test_notifications_of_finished_steps_are_withdrawn(case_args, wang):
    actions.change_mediator(mediator="老平", **case_args)

    assert list_pending_texts(wang, NOW) == ["社区拟为您调解一起纠纷，请告知我们您是否同意。"]

    actions.record_party_consent(party=1, answer="private", **case_args)
    assert list_pending_texts(wang, NOW) == []

    actions.record_party_consent(party=2, answer="private", **case_args)
    assert list_pending_texts(wang, NOW) == ["各方均已同意调解，调解员将与您约定时间。"]

    actions.record_mediation_session(on=TODAY, text="谈过了", **case_args)
    assert list_pending_texts(wang, NOW) == []


def test_a_party_is_not_asked_to_agree_after_the_other_has_refused(case_args, wang):
    actions.record_party_consent(party=2, answer="no", **case_args)

    (text,) = list_pending_texts(wang, NOW)
    assert text.startswith("调解已终止。")


def test_a_party_without_a_telephone_is_a_task_when_the_sitting_moves_and_becomes_no_guest(town, case_args):
    for order in (1, 2):
        actions.record_party_consent(party=order, answer="public", **case_args)

    actions.open_public_mediation_meeting(**case_args)
    meeting_args = case_args | {"number": Case.objects.get().meeting.thread.number}
    for place in ("二楼", "三楼"):
        deliver_all_notifications(NOW)
        meetings.call_meeting(starts_at=NOW + timedelta(days=9), room=place, **meeting_args)
        assert f"在{place}召开“协调会”" in dict(read_call_list(town.secretary, NOW))["装修公司"]

    tasks = records_tasks.list_open_tasks(town.secretary, now=NOW, only="notifications.unreachable")

    # There is one such task for each person who cannot be reached, however many messages wait. It never has a text.
    assert [task.text for task in tasks] == [""]
    assert not Notification.objects.filter(text__contains="装修公司").exists()
    assert Party.objects.get(order=2).person is None


@pytest.mark.parametrize("ending", ["refused", "given up"])
def test_a_party_without_a_telephone_hears_once_that_the_mediation_is_over(town, case_args, ending):
    for _press in range(2):
        if ending == "refused":
            actions.record_party_consent(party=1, answer="no", key="once", **case_args)
        else:
            actions.end_mediation(text="谈不拢", key="once", **case_args)

    assert dict(read_call_list(town.secretary, NOW))["装修公司"].count("调解已终止") == 1


def test_a_wrong_party_loses_the_file_and_gets_an_apology(case_args, wang):
    actions.add_mediation_party(who="物业", **case_args)
    Notification.objects.update(done_at=NOW, outcome="told")

    actions.correct_mediation_party(party=1, who=None, **case_args)

    assert not queries.list_visible_cases(as_resident(wang)).exists()
    assert "此事与您无关" in Notification.objects.get(person=wang).text
    with pytest.raises(Refusal, match="至少须有两方"):
        actions.correct_mediation_party(party=2, who=None, **case_args)

    actions.add_mediation_party(who="房东", **case_args)
    assert list(Party.objects.values_list("order", flat=True)) == [2, 3, 4]


def test_a_partys_own_refusal_is_not_undone_by_a_worker(case_args, wang, town):
    client = sign_in_with_role("secretary", town.gh)
    url = reverse("mediation:case", args=[case_args["number"]])
    actions.record_party_consent(party=2, answer="private", **case_args)
    assert "step_undone" in read_offered_actions(client.get(url).text)

    actions.record_party_consent(party=1, answer="no", **case_args | {"by": as_resident(wang)})
    assert "step_undone" not in read_offered_actions(client.get(url).text)

    with pytest.raises(Refusal, match="本人作出的答复"):
        actions.undo_last_mediation_step(step="party_answered:2", **case_args)
