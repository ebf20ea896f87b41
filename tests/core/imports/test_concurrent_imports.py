"""Two workers press the button for the same roll in the same moment."""

from __future__ import annotations

import threading

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connections
from django.test import Client

from mulin.core.imports.models import Import
from mulin.core.people.models import Person
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.both_databases

ROLL = "姓名,门牌,出生年份\n" + "".join(f"居民{index:02},3-{index + 201},{1930 + index}\n" for index in range(40))
CONFIRMATION_FORM = {
    # The column that each field is read from.
    "name": "0",
    "door": "1",
    "birth_year": "2",
    "whose": "GH",  # the community of rows that name none
    "key": "1",  # the form's token against a double submission, not a column
}


@pytest.mark.django_db(transaction=True)
def test_nobody_is_registered_twice() -> None:
    community = build_world().gh
    people_before = Person.objects.count()
    barrier = threading.Barrier(2)
    status_codes = []

    def confirm_import(browser: Client, staged_url: str) -> None:
        barrier.wait()
        status_codes.append(browser.post(staged_url, CONFIRMATION_FORM).status_code)
        connections.close_all()

    threads = []
    for name, role in (("gh-worker", "worker"), ("gh-colleague", "secretary")):
        browser = signed_in(name, role, community)
        form_data = {"file": SimpleUploadedFile("花名册.csv", ROLL.encode())}
        staged_url = browser.post("/desk/import/people/", form_data)["Location"]
        threads.append(threading.Thread(target=confirm_import, args=(browser, staged_url)))

    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert status_codes == [302, 302]
    assert Person.objects.count() == people_before + 40
    assert sorted(Import.objects.values_list("new", "same")) == [(0, 40), (40, 0)]
