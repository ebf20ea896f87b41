"""Who can open 查看原件: the signed copy of a contract, and the photo of a posted list of members."""

from __future__ import annotations

from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.collective.actions import statements
from mulin.core import gate
from mulin.core.gate import Grant, Viewer
from mulin.core.records.attachments import create_attachment
from mulin.core.records.models import Attachment
from tests.apps.collective.village import PAPER, as_system, build_named_file, day
from tests.browsers import signed_in
from tests.world import build_jpeg


def test_the_accountant_opens_the_signed_copy_that_she_uploaded(village):
    accountant = signed_in("gh-worker", "accountant", village.place)
    contract = village.record_earlier_lease("Z01")
    contract_url = f"/contracts/{contract.thread.number}/"
    accountant.post(contract_url, {"do": "paper", "key": "p", "paper": build_named_file(PAPER, "a.pdf")})
    contract.refresh_from_db()
    copy_url = reverse("photo", args=[contract.paper.uuid])

    assert copy_url in accountant.get(contract_url).text
    assert accountant.get(copy_url).status_code == 200
    assert Client().get(copy_url).status_code == 404


def test_the_accountant_opens_the_photo_of_the_posted_members(village):
    accountant = signed_in("gh-worker", "accountant", village.place)
    statement = statements.create_member_statement(books=village.books, **as_system())
    statements.record_statement_posting(
        statement=statement, on=day(), where="公开栏", photo=build_jpeg(), **as_system()
    )
    statement.refresh_from_db()
    photo_url = reverse("photo", args=[statement.photo.uuid])

    assert accountant.get(photo_url).status_code == 200
    assert Client().get(photo_url).status_code == 404


def test_keeping_the_books_opens_no_file_of_another_place_or_subject(village, world):
    contract_thread = village.record_earlier_lease("Z01").thread
    signed_copy, other_file = (
        create_attachment(thread, PAPER, role="contract", audience=Attachment.STAFF, now=timezone.now())
        for thread in (contract_thread, village.books.thread)
    )

    other_community = world.gh
    for path, expected_files in ((village.place.path, [signed_copy]), (other_community.path, [])):
        keeper = Viewer(ref="login:x", grants=(Grant("collective.keep", path),))
        assert list(gate.filter_visible(Attachment.objects.all(), keeper, "read")) == expected_files
        assert [
            file for file in (signed_copy, other_file) if gate.has_permission(keeper, "read", file)
        ] == expected_files
