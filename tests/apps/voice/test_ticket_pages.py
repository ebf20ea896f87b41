"""The pages of a hotline's tickets."""

from __future__ import annotations

import re
from datetime import datetime, time, timedelta

import pytest
from django.http import HttpResponse
from django.test import Client
from django.utils import timezone

from mulin.apps.voice import paper
from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.core.dates import ZONE
from tests.apps.voice.test_tickets import WORDING
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import World, build_jpeg

pytestmark = pytest.mark.django_db
CALLER_NAME_OR_PHONE = re.compile("甄秀兰|13900001234")


def type_ticket(client: Client, world: World, **more: str) -> str:
    """Type a ticket in at the desk, and return the number of its voice."""
    fields = {"ticket": "DH 2603020001", "community": world.gh.path, "words": "井盖半夜响", "where": "北门", **more}
    page = client.post("/desk/tickets/", {"do": "new", "name": "甄秀兰", "phone": "13900001234", **fields})

    assert page.status_code == 302, page.context["form"].errors

    return page.url.split("/")[-2]


@pytest.mark.main_path("basics")
def test_a_ticket_is_typed_in_replied_to_and_extended(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    tomorrow = timezone.localdate() + timedelta(days=1)
    number = type_ticket(worker, world, due_on=str(tomorrow), due_time="17:00")
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=timezone.now(), **WORDING)
    assert Matter.objects.get().due_at == datetime.combine(tomorrow, time(17), ZONE)

    unit = signed_in("unit-gh-property", None, world.gh)
    desk_url = f"/desk/voice/{number}/"
    assert "热线时限为" in unit.get(f"/unit/matter/{number}/").text
    assert "延期和挂起均不影响该时限" in unit.get(f"/unit/matter/{number}/?do=promise").text

    # The reply to the hotline is drafted, and counts as edited only once it differs from the draft.
    draft = worker.get(f"{desk_url}?do=ticket_reply").context["form"]["text"].value()
    assert draft.endswith("交桂花新村物业办理。目前仍在办理。")

    response = worker.post(desk_url, {"do": "ticket_reply", "text": draft})
    assert response.status_code == 302
    assert not worker.get(desk_url).context["reply"].edited

    response = worker.post(desk_url, {"do": "ticket_reply", "text": "<b>物业明天来修。"})
    assert response.status_code == 302
    assert "&lt;b&gt;物业明天来修。" in worker.get(desk_url).text

    # Once it is sent, no reply is owed.
    response = worker.post("/desk/tickets/", {"do": "replied", "id": number})
    assert response.status_code == 302
    assert Matter.objects.get().ticket_due_at is None
    assert "DH2603020001" not in worker.get("/desk/tickets/?reply=owed").text

    # With a new deadline one is owed again.
    extension_fields = {"do": "ticket", "ticket": "DH2603020001", "due_on": str(tomorrow), "due_time": "18:00"}
    response = worker.post(desk_url, extension_fields)
    assert response.status_code == 302
    assert Matter.objects.get().due_at == datetime.combine(tomorrow, time(18), ZONE)
    assert "DH2603020001" in worker.get("/desk/tickets/?reply=owed").text

    worker_elsewhere = signed_in("yx-worker", "worker", world.yx)
    assert "DH2603020001" not in worker_elsewhere.get("/desk/tickets/").text


def test_a_refused_ticket_comes_back_as_typed(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    type_ticket(worker, world)
    fields = {"do": "new", "ticket": "DH2603020001", "community": world.gh.path, "words": "另一件事"}
    for posted_fields, message in (
        (fields, "已登记，请按工单号搜索"),
        (fields | {"due_time": "17:00"}, "请同时填写“热线时限”"),
    ):
        page = worker.post("/desk/tickets/", posted_fields)
        assert page.status_code == 422
        assert message in page.text
        assert "另一件事" in page.text

    assert Voice.objects.count() == 1


@pytest.mark.parametrize("confidential", ["on", ""])
def test_confidential_caller_is_named_only_on_the_call_page(world: World, monkeypatch, confidential: str) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    unit = signed_in("unit-gh-property", None, world.gh)
    office = signed_in("office-1", "office", world.street)
    now = timezone.now()
    number = type_ticket(worker, world, confidential=confidential, words="甄秀兰反映井盖响", where="北门第二个井盖")

    slips = []

    def capture_slips(_kind, pieces, **_more):
        slips.extend(pieces)
        return HttpResponse()

    monkeypatch.setattr(paper, "render_pdf_response", capture_slips)
    worker.post("/desk/slips/", {"number": number, "as": "pdf"})

    matters.open_matter(number=number, ask=world.property, by=world.worker, now=now, **WORDING)
    intake.add_voice_supplement(number=number, words="就在我家窗下", for_unit=True, by=world.worker, now=now)
    unit_actions.make_commitment(number=number, what="换井盖", due=timezone.localdate(), by=world.unit, now=now)
    proof = {"commitment": Commitment.objects.get().uuid, "text": "换了", "photos": [Photo(build_jpeg())]}
    unit_actions.deliver_commitment(number=number, by=world.unit, now=now, **proof)

    # Each of the following places gives the caller away exactly when the ticket is not confidential. The keys of
    # `reveals_caller` only say which place failed.
    reveals_caller = {}

    # The staff's pages and the printed slip show her name or number. "hers" is where a worker acts on her behalf.
    paths = [f"/desk/{part}/{number}/" for part in ("voice", "matter", "judge", "hers")]
    paths += [f"/desk/hers/{number}/who/", "/desk/calls/"]
    for path in paths:
        reveals_caller[f"page {path}"] = bool(CALLER_NAME_OR_PHONE.search(office.get(path).text))
    reveals_caller["printed slip"] = bool(CALLER_NAME_OR_PHONE.search(repr(slips)))

    # A search for her name or number finds the ticket.
    for query in ("甄秀兰", "13900001234"):
        reveals_caller[f"search for {query}"] = number in office.get("/search/", {"q": query}, follow=True).text
    reveals_caller["list search"] = f"/desk/judge/{number}/" in office.get("/desk/calls/", {"q": "甄秀兰"}).text

    # The unit reads the location and the supplement in her own words, which could show where she lives.
    for words in ("北门第二个井盖", "就在我家窗下"):
        reveals_caller[f"unit reads {words}"] = words in unit.get(f"/unit/matter/{number}/").text

    assert reveals_caller == dict.fromkeys(reveals_caller, not confidential)

    call_page = office.post(f"/desk/phone/{number}/", follow=True).text
    assert "甄秀兰" in call_page
    assert "13900001234" in call_page


def test_exports_mask_a_confidential_caller_in_the_words(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    type_ticket(worker, world, confidential="on", words="甄秀兰（13900001234）反映井盖响")

    for path in ("/desk/voices/", "/desk/tickets/"):
        assert "***（***）反映井盖响" in worker.get(path, {"save": "csv"}).getvalue().decode()


def test_the_receipt_is_printed_although_the_hotlines_deadline_had_passed(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    resident = Client()
    Page(resident, "/say/").submit(words="井盖半夜响", community=world.gh.pk)
    number = Voice.objects.get().thread.number
    last_month = timezone.localdate() - timedelta(days=30)
    ticket = worker.post(f"/desk/voice/{number}/", {"do": "ticket", "ticket": "B4686", "due_on": str(last_month)})
    assert ticket.status_code == 302

    assert "社区最迟" not in resident.get(f"/said/{number}/").text
    assert resident.get(f"/said/{number}/slip.pdf")["Content-Type"] == "application/pdf"
