"""The saved lists offered to a viewer without an account."""

import pytest

from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.gate import SYSTEM

pytestmark = pytest.mark.django_db


def test_viewer_without_a_login_has_no_saved_lists():
    assert list_saved_resident_lists(SYSTEM) == []
