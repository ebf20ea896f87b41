"""`lock_row` finds a row even if its foreign key changed while the caller waited for the lock."""

import threading
import time

import pytest
from django.db import connection, connections, transaction

from mulin.core.places.models import Place
from mulin.core.records.locking import lock_row
from tests.core.street_setup import build

pytestmark = pytest.mark.both_databases


@pytest.mark.django_db(transaction=True)
def test_waiting_caller_gets_the_row_with_its_new_parent() -> None:
    town = build()
    door = town.door
    new_parent = town.gh
    locked_places: list[Place | None] = []
    is_waiting = threading.Event()

    def lock_door() -> None:
        try:
            is_waiting.set()
            with transaction.atomic():
                locked_places.append(lock_row(Place, "parent", path=door.path))
        finally:
            connections.close_all()

    waiter = threading.Thread(target=lock_door)
    with transaction.atomic():
        list(Place.objects.select_for_update().filter(pk=door.pk))  # take the row's lock
        waiter.start()
        is_waiting.wait()
        time.sleep(0.3)  # lets the thread reach the lock; if it does not, the test only proves less
        Place.objects.filter(pk=door.pk).update(parent=new_parent)
    waiter.join()

    (locked_place,) = locked_places
    assert locked_place is not None
    assert locked_place.parent_id == new_parent.pk

    with transaction.atomic():
        assert lock_row(Place, path="XX/") is None
    assert connection.in_atomic_block is False
