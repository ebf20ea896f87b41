"""A list that names a building which has been pulled down."""

from __future__ import annotations

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from tests.new_street import NewStreet, street

__all__ = ["street"]


def test_the_row_is_returned_with_that_reason(street: NewStreet) -> None:
    add_place(parent=street.community, kind="building", code="4", name="4幢", by=SYSTEM, now=timezone.now())
    street.open("/desk/buildings/").follow("3幢").follow("拆除或停用").submit()
    roll = SimpleUploadedFile("名单.csv", "姓名,住址\n周小军,3幢101".encode())

    assert "3幢已停用" in street.open("/desk/import/people/").send(file=roll).text
