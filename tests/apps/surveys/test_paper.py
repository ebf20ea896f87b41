"""A survey on paper: a form for each household with its own code, in large print too, and the results for the wall."""

from __future__ import annotations

import io
from pathlib import Path
from typing import Any

import pytest
import typst
from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image

from mulin.apps.surveys.actions import answers
from mulin.apps.surveys.models import Invitation
from mulin.apps.surveys.queries import results, sampling_frame
from mulin.apps.surveys.queries.surveys import get_invitation_code
from mulin.core.gate import ANONYMOUS
from mulin.core.records import qr_reading
from mulin.engines import typeset
from tests.apps.surveys import surveys
from tests.browsers import signed_in
from tests.world import World, later


@pytest.mark.parametrize("paper", ["", "large"])
def test_forms_of_the_drawn_households_are_printed_uncached(world: World, paper: str) -> None:
    surveys.create_households(20)
    survey = surveys.open_street_survey(world, total=24)
    client = signed_in("gh-worker", "worker", world.gh)
    response = client.post(f"/desk/survey/{survey.thread.number}/forms/", {"page": "1", "paper": paper})

    assert response.status_code == 200
    assert response.content.startswith(b"%PDF-")
    assert response.headers["Cache-Control"] == "no-store"


@pytest.mark.parametrize("paper", ["", "large"])
def test_each_form_says_on_its_strip_to_which_door_it_is_brought(
    world: World, paper: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    surveys.create_households(3)
    survey = surveys.open_street_survey(world, total=6)
    first_invitation = sampling_frame.list_sample_invitations(world.worker, survey)[0]
    Invitation.objects.filter(pk=first_invitation.pk).update(outcome="answered")
    printed_forms: list[Any] = []
    original_sheet = typeset.sheet

    def record_sheet(name, pieces):
        printed_forms.extend(pieces)
        return original_sheet(name, pieces)

    monkeypatch.setattr(typeset, "sheet", record_sheet)
    client = signed_in("gh-worker", "worker", world.gh)
    client.post(f"/desk/survey/{survey.thread.number}/forms/", {"page": "1", "paper": paper})
    waiting_invitations = sampling_frame.list_sample_invitations(world.worker, survey).filter(outcome="waiting")

    expected_forms = [
        (invitation.household.door.title, get_invitation_code(invitation)) for invitation in waiting_invitations
    ]
    assert [(form.to, form.code) for form in printed_forms] == expected_forms

    invited_count = sampling_frame.list_sample_invitations(world.worker, survey).count()
    assert len(printed_forms) == invited_count - 1, "who has answered gets no second form"


def test_forms_printed_after_the_secret_key_was_changed_can_be_answered(world: World, settings: Any) -> None:
    surveys.create_households(3)
    survey = surveys.open_street_survey(world, total=6)
    former_codes = surveys.list_invitation_codes(survey)
    settings.SECRET_KEY_FALLBACKS = ["one in between", settings.SECRET_KEY]
    settings.SECRET_KEY = "a new key"

    printed_codes = surveys.list_invitation_codes(survey)
    answers.record_survey_answer(
        number=survey.thread.number,
        code=printed_codes[0],
        filled=answers.FilledForm("60-74", {"q1": [1]}),
        door="web",
        by=ANONYMOUS,
        now=later(days=2),
    )

    assert survey.answers.count() == 1
    assert printed_codes == former_codes


def test_a_form_for_whoever_comes_to_the_counter_belongs_to_that_counters_community(world: World) -> None:
    surveys.create_households(20)
    survey = surveys.open_street_survey(world, total=24)
    client = signed_in("gh-worker", "worker", world.gh)
    address = f"/desk/survey/{survey.thread.number}/forms/"

    other_community_response = client.post(address, {"what": "counter", "place": "BG/YX/"})
    own_community_response = client.post(address, {"what": "counter", "place": "BG/GH/"})

    assert other_community_response.status_code == 404
    assert own_community_response.content.startswith(b"%PDF-")
    assert Invitation.objects.filter(survey=survey).latest("pk").place_path == "BG/GH/"


def test_the_published_results_for_the_wall_are_bars_one_question_below_the_other(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    pieces: list[Any] = []
    original_sheet = typeset.sheet

    def record_sheet(name, piece):
        pieces.append(piece)
        return original_sheet(name, piece)

    monkeypatch.setattr(typeset, "sheet", record_sheet)
    survey = surveys.publish_answered_survey(world.street, world.clerk, total=20)
    response = signed_in("gh-worker", "worker", world.gh).get(f"/survey/{survey.thread.number}/results.pdf")

    assert response.content.startswith(b"%PDF-")

    [poster] = pieces
    question_results = results.list_question_results(survey)
    *question_headings, _method_heading = [block.text for block in poster.blocks if isinstance(block, typeset.Heading)]
    assert question_headings == [f"{question.number}. {question.label}" for question in question_results]

    bar_blocks = [block for block in poster.blocks if isinstance(block, typeset.Bars)]
    printed_bars = [row for block in bar_blocks for row in block.rows]
    expected_bars = [(label, bar.value, bar.says) for question in question_results for label, bar in question.bars]
    assert printed_bars == expected_bars


def photograph_first_page(pdf: bytes, folder: Path, *, turned: float) -> bytes:
    """The first page as a phone sees it: 150 dots an inch, a little turned."""
    source = '#set page(width: auto, height: auto, margin: 0pt)\n#image("form.pdf", page: 1)'
    (folder / "main.typ").write_text(source, encoding="utf-8")
    (folder / "form.pdf").write_bytes(pdf)
    png = typst.compile(str(folder / "main.typ"), format="png", ppi=150)

    page = Image.open(io.BytesIO(png)).convert("RGB")
    turned_page = page.rotate(turned, expand=True, fillcolor="white", resample=Image.Resampling.BICUBIC)
    buffer = io.BytesIO()
    turned_page.save(buffer, "JPEG", quality=80)
    return buffer.getvalue()


@pytest.mark.parametrize("turned", [0, 6, 180])
@pytest.mark.parametrize("paper", ["", "large"])
def test_a_photo_of_a_form_leads_to_the_stack_with_its_code(
    world: World, paper: str, turned: float, tmp_path: Path
) -> None:
    surveys.create_households(4)
    survey = surveys.open_street_survey(world, total=4)
    number = survey.thread.number
    client = signed_in("gh-worker", "worker", world.gh)
    pdf = client.post(f"/desk/survey/{number}/forms/", {"page": "1", "paper": paper}).content
    photo = photograph_first_page(pdf, tmp_path, turned=turned)
    first_invitation = sampling_frame.list_sample_invitations(world.worker, survey).first()

    assert qr_reading.read_qr_codes(photo) == [
        f"http://testserver/survey/{number}/answer/#{get_invitation_code(first_invitation)}"
    ]

    file = SimpleUploadedFile("x.jpg", photo)
    location = client.post("/desk/paper/", {"code": "", "photo": file}).headers["Location"]
    assert location.startswith(f"/desk/survey/{number}/stack/")
    assert location.endswith(f"#{get_invitation_code(first_invitation)}")
