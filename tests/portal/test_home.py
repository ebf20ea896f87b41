"""The home pages: solved matters, the honest count beside them, and the photo."""

from __future__ import annotations

import io
import re
from datetime import datetime

import lxml.html
import pytest
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from PIL import Image

from mulin.apps.voice.actions import evaluations, intake, released_words, unit_actions
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.core.records import checks
from mulin.core.records.models import Attachment
from mulin.portal.home_outcomes import count_recent_matter_ratings
from tests.apps.voice.test_matter_workflow import (
    build_slip_holder,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build_world, later

WORDS = "楼道黑得不敢下楼"
UPLOAD = "/desk/face/GH/photo/?do=upload"


@pytest.fixture
def world(db: None, monkeypatch: pytest.MonkeyPatch) -> World:
    cache.clear()
    monkeypatch.setattr(timezone, "now", lambda: later(hours=12))
    return build_world()


def build_jpeg(width: int = 64) -> bytes:
    buffer = io.BytesIO()
    Image.new("RGB", (width, width // 2), "teal").save(buffer, "JPEG")
    return buffer.getvalue()


def evaluate_matter(slip: intake.Receipt, *, solved: bool, now: datetime) -> None:
    number = slip.voice.thread.number
    evaluations.record_evaluation(
        voice=number, heard=True, solved=solved, satisfied=3, how="slip", by=build_slip_holder(slip), now=now
    )


def complete_matter(world: World, title: str = "3 幢楼道灯不亮") -> intake.Receipt:
    """A matter that its unit has completed, with a photo of the work and one of the result."""
    slip = record_sample_voice(world, WORDS)
    number = slip.voice.thread.number
    open_sample_matter(world, number, title=title)
    unit_actions.make_commitment(
        number=number, what="换灯", due=later(days=2).date(), by=world.unit, now=later(hours=1.5)
    )
    unit_actions.report_matter_progress(
        number=number, text="拆了", photos=[Photo(build_jpeg(), "烧黑的灯座")], by=world.unit, now=later(hours=1.6)
    )
    promise_and_deliver(world, number)
    return slip


def find_elements(address: str, class_name: str) -> list[lxml.html.HtmlElement]:
    return lxml.html.fromstring(Client().get(address).text).find_class(class_name)


def read_text(address: str, class_name: str) -> str:
    text = " ".join(element.text_content() for element in find_elements(address, class_name))
    return " ".join(text.split())


def test_completed_by_the_unit_is_not_shown_as_solved(world: World) -> None:
    complete_matter(world)
    assert find_elements("/", "solved") == []
    assert "0 已解决 0 未解决 1 待评价 0 在办 0 已逾期" in read_text("/", "tally")


def test_words_and_photos_are_shown_only_while_the_reporter_consents(world: World) -> None:
    slip = complete_matter(world)
    evaluate_matter(slip, solved=True, now=later(hours=4))

    def read_card() -> tuple[bool, list[str]]:
        """Return whether the card quotes the reporter, and the captions of its photos."""
        (card,) = find_elements("/community/GH/", "solved")
        assert "3 幢楼道灯不亮" in card.text_content()
        assert card.findtext(".//p") == "换好了。"
        return WORDS in card.text_content(), card.xpath(".//figcaption/text()")

    assert read_card() == (False, [])

    number = slip.voice.thread.number
    intake.set_voice_publication_consent(number=number, public=True, by=build_slip_holder(slip), now=later(hours=5))
    assert read_card() == (False, [])

    released_words.review_released_words(number=number, text=WORDS, by=world.worker, now=later(hours=5))
    assert read_card() == (True, ["办理前", "办理后"])

    intake.set_voice_publication_consent(number=number, public=False, by=build_slip_holder(slip), now=later(hours=6))
    assert read_card() == (False, [])
    assert find_elements("/community/YX/", "solved") == []


def test_a_matter_with_consent_comes_before_newer_ones(world: World) -> None:
    slips = [complete_matter(world, f"第{index}盏灯") for index in range(4)]
    for index, slip in enumerate(slips):
        evaluate_matter(slip, solved=True, now=later(hours=4 + index))

    intake.set_voice_publication_consent(
        number=slips[0].voice.thread.number, public=True, by=build_slip_holder(slips[0]), now=later(hours=9)
    )
    released_words.review_released_words(
        number=slips[0].voice.thread.number, text=WORDS, by=world.worker, now=later(hours=9)
    )
    with no_query_per_row():
        cards = find_elements("/", "solved")
    assert [card.findtext(".//h3/a/span") for card in cards] == ["第0盏灯", "第3盏灯", "第2盏灯"]


def test_matter_counts_as_unsolved_from_the_evaluation_until_it_is_solved(world: World) -> None:
    slip = complete_matter(world)
    evaluate_matter(slip, solved=False, now=later(hours=4))
    assert "近 30 天：已解决 0 件，未解决 1 件，未评价 0 件。" in read_text("/", "tally")
    assert "0 已解决 1 未解决 0 待评价 1 在办" in read_text("/community/GH/", "tally")
    assert count_recent_matter_ratings("BG/YX/", now=later(days=1))["unsolved"] == 0
    assert count_recent_matter_ratings("", now=later(days=30))["unsolved"] == 1
    assert count_recent_matter_ratings("", now=later(days=31))["unsolved"] == 0

    promise_and_deliver(world, slip.voice.thread.number, by=world.worker, start=5)
    assert count_recent_matter_ratings("", now=later(days=1)) == {"solved": 0, "unsolved": 1, "unjudged": 0}
    evaluate_matter(slip, solved=True, now=later(hours=8))
    assert count_recent_matter_ratings("", now=later(days=1)) == {"solved": 1, "unsolved": 0, "unjudged": 0}


def test_each_figure_leads_to_as_many_rows(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    evaluate_matter(complete_matter(world), solved=True, now=later(hours=4))
    evaluate_matter(complete_matter(world), solved=False, now=later(hours=4))
    complete_matter(world)
    open_sample_matter(world, record_sample_voice(world).voice.thread.number)
    monkeypatch.setattr(timezone, "now", lambda: later(days=90))
    links = find_elements("/community/GH/", "tally")[0].findall("a")

    # The figures: solved (the first matter), not solved (the second), waiting for an evaluation (the third), under way
    # and overdue. A matter that was called not solved is reopened. So the second and the fourth are under way, and
    # after 90 days both are overdue.
    assert [int(link.findtext("b")) for link in links] == [1, 1, 1, 2, 2]
    pages = [Client().get(link.get("href")).text for link in links]
    assert [len(set(re.findall(r'href="/t/(GH-[\d-]+)', page))) for page in pages] == [1, 1, 1, 2, 2]


def test_empty_parts_are_left_out(world: World) -> None:
    page = lxml.html.fromstring(Client().get("/").text)
    assert page.xpath("//main//section//h2/text()") == ["您住哪个社区？", "说了以后"]
    assert page.find_class("hero__act")[0].get("href") == "/say/"
    assert page.find_class("tiles")[0].text_content().split() == ["办事材料", "活动课程", "有事找谁", "全部服务"]
    assert world.gh.name in page.text_content()

    evaluate_matter(complete_matter(world), solved=True, now=later(hours=4))
    assert "说了以后" not in Client().get("/").text


def upload_photo(client: Client, data: bytes, address: str = UPLOAD, **changes: str) -> int:
    """Upload a photo and return the status of the response."""
    fields = {"do": "upload", "file": SimpleUploadedFile("a.jpg", data), "caption": "桂花树", "nobody": "on"}
    return client.post(address, fields | changes).status_code


def read_hero_alt(address: str) -> str:
    return str(find_elements(address, "hero__picture")[0].find("img").get("alt"))


def test_staff_replace_the_drawing_by_a_photo_and_take_it_away(world: World) -> None:
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    assert 'href="/desk/face/GH/photo/"' in secretary.get("/community/GH/").text
    assert "/photo/" not in secretary.get("/community/YX/").text

    first_status = upload_photo(secretary, build_jpeg())
    second_status = upload_photo(secretary, build_jpeg(width=3000), caption="新大门")
    assert first_status == second_status == 302

    attachment = Attachment.objects.get()
    assert (attachment.width, attachment.height) == (1280, 640)
    assert read_hero_alt("/community/GH/") == "新大门"
    assert Client().get(f"/photo/{attachment.uuid}/").status_code == 200
    assert read_hero_alt("/").startswith("插画")
    assert read_hero_alt("/community/YX/").startswith("插画")
    assert "已更换首页照片" in Client().get("/register/").text

    for _press in range(2):
        response = secretary.post("/desk/face/GH/photo/", {"do": "remove"})
        assert response.status_code == 302
    assert read_hero_alt("/community/GH/").startswith("插画")
    assert Client().get(f"/photo/{attachment.uuid}/").status_code == 404
    assert not list(checks.run_integrity_checks())


def test_only_the_office_sets_the_photo_of_the_sub_district(world: World) -> None:
    address = "/desk/face/BG/photo/"
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    secretary_status = upload_photo(secretary, build_jpeg(), address)
    assert secretary_status == 404

    office = signed_in("office-1", "office", world.street)
    office_status = upload_photo(office, build_jpeg(), address)
    assert office_status == 302
    assert read_hero_alt("/") == "桂花树"


@pytest.mark.parametrize(
    ("data", "changes"),
    [(b"%PDF-1.4 %%EOF", {}), (b"not a photo", {}), (build_jpeg(), {"nobody": ""}), (build_jpeg(), {"caption": " "})],
    ids=["document", "broken", "people on it", "no words"],
)
def test_a_refused_photo_leaves_the_earlier_one(world: World, data: bytes, changes: dict[str, str]) -> None:
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    upload_photo(secretary, build_jpeg(), caption="老照片")

    status = upload_photo(secretary, data, **changes)

    assert status == 422
    assert read_hero_alt("/community/GH/") == "老照片"
