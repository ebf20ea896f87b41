"""Notes in an installation that one community runs by itself, where the form does not ask for the community."""

from __future__ import annotations

import pytest

from mulin.apps.diary.models import DiaryEntry
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.browsing import Page
from tests.pages.installations import build_one_community


@pytest.mark.django_db
def test_a_note_is_saved_by_somebody_whose_role_is_at_the_top_of_the_tree() -> None:
    build_one_community()
    clerk = signed_in("gh-worker", "office", Place.objects.get(parent=None))

    Page(clerk, "/desk/diary/note/").submit(text="楼道里记的一句话")

    assert list(DiaryEntry.objects.values_list("text", "place__code")) == [("楼道里记的一句话", "GH")]
