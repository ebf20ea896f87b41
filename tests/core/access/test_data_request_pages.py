"""A resident's data rights at the counter and by card: what the pages show, to whom, and what the register keeps."""

from __future__ import annotations

import json
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.access import actions as access
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people import queries
from mulin.core.people.models import Consent, DataRequest, Person
from mulin.core.records.models import Entry
from mulin.engines import typeset
from tests.core.street_setup import TODAY, build, sign_in_with_role

pytestmark = pytest.mark.django_db
PHONE = "13800001234"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def wang(town):
    return people.add_person(
        name="王桂芳", place=town.door, phone=PHONE, birth_year=1944, by=SYSTEM, now=timezone.now()
    )


@pytest.fixture
def worker(town):
    return sign_in_with_role("worker", town.gh)


@pytest.fixture
def secretary(town):
    return sign_in_with_role("secretary", town.gh)


@pytest.fixture
def resident_browser(wang):
    issued = access.issue_neighbour_card(wang, by=SYSTEM, now=timezone.now())
    browser = Client()
    browser.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    return browser


def read_text(response):
    return response.content.decode()


def create_request(browser, person, kind="copy", **more):
    form = {"kind": kind, "key": f"k-{kind}", "proof": "identity", "channel": "counter", "delegate": "", **more}
    response = browser.post(f"/desk/people/{person.uuid}/rights/", form)

    assert response.status_code == 302, read_text(response)

    return DataRequest.objects.latest("pk")


def test_the_copy_is_printed_only_after_it_was_given_and_only_by_who_gave_it(wang, worker, secretary, monkeypatch):
    data_request = create_request(worker, wang)
    url = f"/desk/rights/{data_request.uuid}/"

    assert PHONE not in read_text(worker.get(url))
    assert worker.get(f"{url}copy/").status_code == 404

    response = worker.post(f"{url}give/")
    assert response.status_code == 302
    assert PHONE in read_text(worker.get(f"{url}copy/"))

    pdf = worker.get(f"{url}copy.pdf")
    assert pdf.status_code in {200, 503}  # 503 on a machine without a Chinese font
    if pdf.status_code == 200:
        assert pdf.content.startswith(b"%PDF-")

    file = worker.get(f"{url}copy.json")
    assert "attachment" in file["Content-Disposition"]

    parts = json.loads(read_text(file))["parts"]
    rows = [copy_row["text"] for part in parts for copy_row in part["rows"]]
    assert PHONE in rows
    for kind in ("copy/", "copy.pdf", "copy.json"):
        assert secretary.get(url + kind).status_code == 404

    # The page, the PDF and the JSON file each logged a look.
    assert Look.objects.filter(subject=wang.uuid, field="everything", purpose=data_request.thread.number).count() == 3

    monkeypatch.setattr("mulin.core.access.views.data_requests.PRINT_WINDOW", timedelta(0))
    assert worker.get(f"{url}copy/").status_code == 404


def test_delegate_is_offered_only_while_the_delegation_holds(town, wang, worker):
    son = people.add_person(name="王小明", place=town.door, by=SYSTEM, now=timezone.now())
    url = f"/desk/people/{wang.uuid}/rights/?kind=copy"

    assert "王小明" not in read_text(worker.get(url))

    day = timezone.localdate()
    people.create_delegation(
        principal=wang, delegate=son, purposes=["rights"], starts_on=day, by=SYSTEM, now=timezone.now()
    )
    assert "王小明" in read_text(worker.get(url))

    data_request = create_request(worker, wang, proof="delegate", delegate=str(son.uuid))
    page = read_text(worker.get(f"/desk/rights/{data_request.uuid}/"))
    assert "王小明" in page
    assert "王桂芳" in page


def test_the_note_on_a_correction_request_is_shown(wang, worker):
    typed = {"field": "other", "wrong_text": "独居", "right_text": "和女儿同住", "note": "带了户口本原件"}
    data_request = create_request(worker, wang, kind="correction", **typed)

    page = read_text(worker.get(f"/desk/rights/{data_request.uuid}/"))

    assert "和女儿同住" in page
    assert "带了户口本原件" in page


def test_correction_request_keeps_its_text_when_refused_and_is_applied_when_valid(wang, worker):
    url = f"/desk/people/{wang.uuid}/rights/"
    # The form is invalid because it says that a delegate is asking, but names none.
    form = {"kind": "correction", "key": "k", "proof": "delegate", "channel": "paper", "field": "phone"}
    response = worker.post(url, {**form, "right_text": "139 0000 4321"})

    assert response.status_code == 422
    assert "139 0000 4321" in read_text(response)
    assert not DataRequest.objects.exists()

    data_request = create_request(
        worker, wang, "correction", field="phone", right_text="139 0000 4321", channel="paper"
    )
    response = worker.post(f"/desk/rights/{data_request.uuid}/correct/")
    assert response.status_code == 302

    wang.refresh_from_db()
    assert wang.phone == "139 0000 4321"


def test_a_correction_the_rules_refuse_is_told_and_stays_open(wang, worker):
    data_request = create_request(worker, wang, "correction", field="birth_year", right_text="3000")
    response = worker.post(f"/desk/rights/{data_request.uuid}/correct/", follow=True)

    assert "出生年份须在" in read_text(response)

    data_request.refresh_from_db()
    assert data_request.state == "open"


def test_a_refusal_needs_words_and_can_be_printed(wang, worker):
    data_request = create_request(worker, wang, "erasure")
    url = f"/desk/rights/{data_request.uuid}/"

    assert worker.get(f"{url}answer.pdf").status_code == 404

    response = worker.post(f"{url}refuse/", {"reason": " "})
    assert response.status_code == 422

    response = worker.post(f"{url}refuse/", {"reason": "官司还没有打完，法律要求留着"})
    assert response.status_code == 302
    assert "官司还没有打完" in read_text(worker.get(url))
    assert worker.get(f"{url}answer.pdf").status_code in {200, 503}

    response = worker.post(f"{url}nonsense/")
    assert response.status_code == 404


@pytest.mark.main_path("basics")
def test_erasure_shows_first_what_goes_and_is_pressed_by_who_may(wang, worker, secretary):
    data_request = create_request(worker, wang, "erasure")
    url = f"/desk/rights/{data_request.uuid}/"
    page_before = read_text(worker.get(url))

    assert "将删除的资料" in page_before
    assert "删除须由社区书记或街道办操作" in page_before

    response = worker.post(f"{url}erase/", {"heard": "on"})
    assert response.status_code == 404

    response = secretary.post(f"{url}erase/", {})
    assert response.status_code == 422
    assert Person.objects.filter(pk=wang.pk).exists()

    response = secretary.post(f"{url}erase/", {"heard": "on"})
    assert response.status_code == 302
    assert not Person.objects.filter(pk=wang.pk).exists()

    page_after = read_text(secretary.get(url))
    assert "已删除 " in page_after
    assert "王桂芳" not in page_after
    assert secretary.get("/desk/rights/").status_code == 200
    assert worker.get(f"/desk/people/{wang.uuid}/rights/").status_code == 404


def test_answer_to_a_request_is_printed_as_a_letter(wang, worker, secretary, monkeypatch):
    """After an erasure too: what was deleted, what was kept and why, without the name."""
    letters = []

    def capture_letter(_kind, piece):
        letters.append(piece)
        return SimpleNamespace(pdf=b"%PDF")

    monkeypatch.setattr(typeset, "sheet", capture_letter)

    correction_request = create_request(worker, wang, "correction", field="name", right_text="王桂芬")
    erasure_request = create_request(worker, wang, "erasure")
    for data_request, action, form in (
        (correction_request, "correct", {}),
        (erasure_request, "erase", {"heard": "on"}),
    ):
        url = f"/desk/rights/{data_request.uuid}/"
        assert secretary.get(f"{url}answer.pdf").status_code == 404

        response = secretary.post(f"{url}{action}/", form)
        assert response.status_code == 302
        assert f"{url}answer.pdf" in read_text(secretary.get(url))
        assert secretary.get(f"{url}answer.pdf").status_code == 200

    correction, erasure = letters

    assert correction.recipient[0] == "王桂芬"
    assert "已更正：姓名。" in correction.paragraphs

    letter_text = "".join([*erasure.recipient, erasure.greeting, *erasure.paragraphs])
    assert "：已删除" in letter_text
    assert "王桂" not in letter_text


def test_the_office_sees_what_is_late(wang, worker):
    data_request = create_request(worker, wang)
    assert 'class="late"' not in read_text(worker.get("/desk/rights/"))

    DataRequest.objects.update(due_on=TODAY - timedelta(days=400))
    assert 'class="late">逾期' in read_text(worker.get("/desk/rights/"))
    assert 'class="late">逾期' in read_text(worker.get(f"/desk/rights/{data_request.uuid}/"))


def test_requests_are_hidden_from_other_communities_and_roles(town, wang, worker):
    data_request = create_request(worker, wang)
    stranger = sign_in_with_role("worker", town.yx)
    steward = sign_in_with_role("steward", town.street)
    for browser in (stranger, steward, Client()):
        for url in (f"/desk/people/{wang.uuid}/rights/", f"/desk/rights/{data_request.uuid}/"):
            assert browser.get(url).status_code in {302, 404}
        response = browser.post(f"/desk/rights/{data_request.uuid}/give/")
        assert response.status_code in {302, 404}

    assert data_request.thread.number not in read_text(stranger.get("/desk/rights/"))


def test_own_data_includes_records_merged_into_it(wang, resident_browser):
    duplicate = people.add_person(name="王桂芬", place=wang.place, by=SYSTEM, now=timezone.now())
    people.merge_people(keep=wang, other=duplicate, by=SYSTEM, now=timezone.now())
    assert "王桂芬" in read_text(resident_browser.get("/me/part/people/"))


def test_resident_sees_all_own_data_by_card_without_a_logged_look(wang, worker, resident_browser):
    with access.log_access(
        subjects=[wang.uuid], field="phone", purpose="GH-2026-000001-1", by=SYSTEM, now=timezone.now()
    ):
        pass

    page = read_text(resident_browser.get("/me/"))

    for part in ("居民登记", "资料查阅记录", "反映和评价记录"):
        assert part in page
    assert PHONE in read_text(resident_browser.get("/me/part/people/"))
    assert "查看了电话" in read_text(resident_browser.get("/me/part/looks/"))
    assert resident_browser.get("/me/part/nonsense/").status_code == 404
    assert PHONE in read_text(resident_browser.get("/me/copy.json"))
    assert resident_browser.get("/me/copy.pdf").status_code in {200, 503}
    assert Look.objects.count() == 1
    for name in ("/me/", "/me/part/people/", "/me/copy.json", "/me/ask/erasure/"):
        assert worker.get(name).status_code == 404, "a worker is not a resident"
        assert Client().get(name).status_code == 302


def count_queries(browser, url):
    with CaptureQueriesContext(connection) as queries:
        assert browser.get(url).status_code == 200
    return len(queries)


def test_query_count_does_not_grow_with_the_voices(town, wang, resident_browser, worker):
    erasure = create_request(worker, wang, "erasure")

    def count_page_queries():
        return [
            count_queries(resident_browser, "/me/part/voices/"),
            count_queries(resident_browser, "/me/ask/erasure/"),
            count_queries(worker, f"/desk/rights/{erasure.uuid}/"),
        ]

    count_page_queries()  # fills the caches that all pages share

    counts_with_one_voice = None
    for number in range(20):
        people.record_consent(person=wang, purpose="news", wording=f"第{number}次", by=SYSTEM, now=timezone.now())
        intake.record_voice(
            by=town.worker,
            now=timezone.now(),
            words=f"第{number}件",
            channel="counter",
            place=town.door,
            speaker=Speaker(person=wang),
        )
        if counts_with_one_voice is None:
            counts_with_one_voice = count_page_queries()

    assert count_page_queries() == counts_with_one_voice


def test_one_press_withdraws_a_consent(wang, resident_browser):
    people.record_consent(person=wang, purpose="news", wording="报上可以写我", by=SYSTEM, now=timezone.now())

    assert "报上可以写我" in read_text(resident_browser.get("/me/"))
    assert queries.has_consented(wang, "news", now=timezone.now())

    resident_browser.post("/me/withdraw/", {"purpose": "news", "subject": ""})
    assert not queries.has_consented(wang, "news", now=timezone.now())
    assert Consent.objects.get().withdrawn_at is not None
    assert "报上可以写我" not in read_text(resident_browser.get("/me/"))


def test_a_resident_is_told_when_there_was_nothing_to_withdraw(wang, resident_browser):
    text = read_text(resident_browser.post("/me/withdraw/", {"purpose": "photo", "subject": ""}, follow=True))

    assert "您目前没有这项授权，无需撤回。" in text
    assert "已撤回" not in text


def test_a_resident_is_told_what_stands_and_all_words_means_all(wang, resident_browser):
    for subject in ("", "GH-1", "GH-2"):
        people.record_consent(
            person=wang, purpose="words", subject=subject, wording="好", by=SYSTEM, now=timezone.now()
        )

    page = resident_browser.post("/me/withdraw/", {"purpose": "words", "subject": "GH-1"}, follow=True)
    assert "您还有 2 项同类授权仍然有效" in read_text(page)

    resident_browser.post("/me/withdraw/", {"purpose": "words"})
    assert not Consent.objects.filter(withdrawn_at=None).exists()


def test_resident_makes_a_request_by_card_and_sees_the_answer(town, wang, worker, resident_browser):
    assert resident_browser.get("/me/ask/copy/").status_code == 404

    response = resident_browser.post("/me/ask/correction/", {"field": "name", "right_text": "", "key": "k"})
    assert response.status_code == 422

    response = resident_browser.post("/me/ask/correction/", {"field": "name", "right_text": "王桂方", "key": "k"})
    assert response.status_code == 302

    data_request = DataRequest.objects.get()
    assert (data_request.proof, data_request.channel, data_request.person) == ("card", "card", wang)
    assert Entry.objects.get(thread=data_request.thread).actor.startswith("login:")
    assert data_request.thread.number in read_text(resident_browser.get("/me/"))

    people.refuse_data_request(request=data_request, reason="要看身份证", by=town.worker, now=timezone.now())
    assert "要看身份证" in read_text(resident_browser.get("/me/"))

    page = read_text(resident_browser.get("/me/ask/erasure/"))
    deleted_position = page.index("将删除的资料")
    kept_position = page.index("将保留的资料")
    assert deleted_position < page.index("/me/part/people/") < kept_position < page.index("答复情况保存三年")
    assert "申请删除后仍会保留：" in read_text(resident_browser.get("/me/part/requests/"))
    assert "申请删除后仍会保留：" not in read_text(resident_browser.get("/me/part/people/"))
    assert resident_browser.get(f"/desk/rights/{data_request.uuid}/").status_code == 404, "the desk is for workers"
