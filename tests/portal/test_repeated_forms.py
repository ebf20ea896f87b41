"""A form that is sent twice is stored once, although its view knows nothing of tokens."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import lxml.html
import pytest
from django.contrib import messages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connections
from django.http import HttpResponse
from django.shortcuts import redirect
from django.template import engines
from django.test import Client
from django.urls import path
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.core.records.idempotency import claim_form_token
from mulin.core.records.models import Once
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.portal.repeated_forms import middleware
from mulin.portal.repeated_forms.submissions import Submission
from mulin.project.urls import urlpatterns as root
from tests.browsing import Page
from tests.world import build_world

pytestmark = [pytest.mark.django_db, pytest.mark.urls(__name__)]
FORM = "<main>{% for message in messages %}{{ message }}{% endfor %}<form method=post>{% csrf_token %}</form></main>"


def count_notes() -> int:
    return Once.objects.filter(key__startswith="note-").count()


@declare_page_access(everybody=True, post=True)
def add_note(request: Request) -> HttpResponse:
    """Store a row for each POST, and answer in the way that its field `answer` names."""
    if request.method != "POST":
        return HttpResponse(engines["django"].from_string(FORM).render({}, request))

    answer = request.POST.get("answer")
    if answer == "detour":
        return redirect("/note/?detour")

    if claim_form_token(request.POST.get("key", ""), now=timezone.now()) is not None:
        return HttpResponse(status=422) if answer == "once" else redirect("/note/?again")

    upload = request.FILES.get("photo")
    text = upload.read().decode() if upload else ""
    Once.objects.create(key=f"note-{count_notes()}", result=text, at=timezone.now())
    if answer == "invalid":
        return HttpResponse(status=422)
    if answer == "page":
        return HttpResponse("a secret")
    if answer == "error":
        messages.error(request, "no")
    if answer == "partly":
        messages.success(request, "some")
        messages.error(request, "not all")
    if answer == "refusal":
        with refusal_as_message(request, messages.WARNING):
            raise Refusal("no")
    if answer == "session":
        request.session["receipt"] = "1"
    return redirect(f"/note/?n={count_notes()}&q={request.POST.get('name', '')}")


@declare_page_access(everybody=True, post=True)
def add_two_notes(request: Request) -> HttpResponse:
    """Store a row before the token is claimed, as a form does that also makes a resident's record."""
    Once.objects.create(key=f"note-{count_notes()}", at=timezone.now())
    return add_note(request)


urlpatterns = [path("note/", add_note), path("notes/", add_two_notes), *root]


def open_form(client: Client, **typed: Any) -> dict[str, Any]:
    (form,) = lxml.html.fromstring(client.get("/note/").text).forms
    return dict(form.form_values()) | typed


def test_a_second_submission_stores_nothing_and_leads_where_the_first_did(client: Client) -> None:
    form = open_form(client, name="wangguifang")

    addresses = [client.post("/note/", form)["Location"] for _press in range(3)]

    assert addresses == ["/note/?n=1&q=wangguifang"] * 3
    assert count_notes() == 1
    assert "未重复保存" in client.get("/note/").text
    assert "wangguifang" not in str(list(Once.objects.values_list()))


def test_the_same_content_from_a_new_page_and_other_content_from_the_same_page_are_stored(client: Client) -> None:
    form = open_form(client, name="a")

    client.post("/note/", form)
    client.post("/note/", form | {"name": "b"})
    client.post("/note/", open_form(client, name="a"))

    assert count_notes() == 3


def test_files_are_compared_by_content_and_reach_the_view_whole(client: Client) -> None:
    form = open_form(client)

    for content in (b"one", b"one", b"two"):
        client.post("/note/", form | {"photo": SimpleUploadedFile("a.jpg", content)})

    assert sorted(Once.objects.filter(key__startswith="note-").values_list("result", flat=True)) == ["one", "two"]


@pytest.mark.parametrize(
    ("answer", "served_count"), [("invalid", 2), ("error", 2), ("refusal", 2), ("page", 2), ("partly", 1)]
)
def test_only_a_saved_form_is_remembered(client: Client, answer: str, served_count: int) -> None:
    form = open_form(client, answer=answer)

    for _press in range(2):
        client.post("/note/", form)

    assert count_notes() == served_count


@pytest.mark.parametrize(("answer", "address"), [("", "/note/?again"), ("once", "/note/?n=1&q=")])
def test_a_view_that_claims_a_token_answers_a_repeat_unless_it_would_refuse(
    client: Client, answer: str, address: str
) -> None:
    form = open_form(client, key="k", answer=answer)
    client.post("/note/", form)

    assert client.post("/note/", form)["Location"] == address


def test_what_a_view_stores_before_its_action_sees_the_token_is_stored_once(client: Client) -> None:
    form = open_form(client, key="k")

    addresses = [client.post("/notes/", form)["Location"] for _press in range(2)]

    assert addresses == ["/note/?n=2&q=", "/note/?again"]
    assert count_notes() == 2


def test_an_unread_refusal_is_still_shown_and_does_not_count_against_the_next_form(client: Client) -> None:
    form = open_form(client)

    client.post("/note/", form | {"answer": "error"})
    for _press in range(2):
        client.post("/note/", form)

    assert count_notes() == 2
    assert Page(client, "/note/").text.startswith("no")


def test_a_redirect_that_stored_nothing_leaves_no_claim(client: Client) -> None:
    client.post("/note/", open_form(client, answer="detour"))

    assert not Once.objects.exists()


def test_a_browser_that_missed_its_new_session_gets_one_again(client: Client) -> None:
    form = open_form(client, answer="session")
    client.post("/note/", form)
    del client.cookies["session"]

    client.post("/note/", form)

    assert client.session["receipt"] == "1"


@pytest.mark.parametrize("form", [{}, {"csrfmiddlewaretoken": "c" * 32}])
def test_a_post_that_comes_from_no_page_is_served_each_time(client: Client, form: dict[str, str]) -> None:
    for _press in range(2):
        client.post("/note/", form)

    assert count_notes() == 2


def test_an_overlong_address_loses_only_its_query(client: Client) -> None:
    form = open_form(client, name="x" * 300)
    client.post("/note/", form)

    assert client.post("/note/", form)["Location"] == "/note/"


def test_after_a_cut_off_submission_the_user_is_asked_to_look_and_can_send_again(
    client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(middleware, "_LONGEST_WAIT_SECONDS", 0)
    form = open_form(client, name="王桂芳")
    with monkeypatch.context() as patch:
        patch.setattr(Submission, "store_address", lambda *_arguments: None)  # as if the server had been killed
        client.post("/note/", form)

    page = Page(client, "/note/", form)

    assert page.status == 503
    assert "查看刚才是否已提交成功" in page.text
    assert count_notes() == 1

    page.press("重新提交")
    assert count_notes() == 2


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_simultaneous_submissions_are_stored_once_and_all_lead_on(client: Client) -> None:
    form = open_form(client)
    barrier = threading.Barrier(4)

    def press(_number: int) -> str:
        barrier.wait()
        try:
            return Client().post("/note/", form)["Location"]
        finally:
            connections.close_all()

    with ThreadPoolExecutor(4) as pool:
        addresses = list(pool.map(press, range(4)))

    assert addresses == ["/note/?n=1&q="] * 4
    assert count_notes() == 1


def test_a_saved_form_that_comes_back_changed_is_not_dropped(client: Client) -> None:
    community = str(build_world().gh.pk)
    form = Page(client, "/say/")
    form.submit(community=community, words="楼道灯不亮", kind="complaint")
    form.submit(community=community, words="楼道灯不亮", kind="complaint")

    question = form.send(community=community, words="门口积水", kind="complaint")

    assert question.status == 409
    assert "本次修改未保存" in question.text
    assert Voice.objects.count() == 1

    question.press("重新提交")
    assert [voice.words.text for voice in Voice.objects.order_by("pk")] == ["楼道灯不亮", "门口积水"]
