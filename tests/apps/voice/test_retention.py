"""A voice's words are erased thirty years after its matter ended, and the register still verifies."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest

from mulin.apps.voice.actions import evaluations, intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Voice
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.records import attachments, checks, retention
from mulin.core.records.models import Attachment, Entry, Sealed
from mulin.core.records.writing import write_to_register
from tests.world import NOON, World, build_jpeg, build_world, later

pytestmark = pytest.mark.django_db
THIRTY_YEARS_IN_DAYS = 10_958
WORDS = next(category for category in retention.list_data_categories() if category.name == "voice.words")


@pytest.fixture
def world() -> World:
    return build_world()


def record_voice(world: World, at: datetime, words: str = "灯坏了") -> Voice:
    return intake.record_voice(
        by=world.worker,
        now=at,
        words=words,
        channel="counter",
        place=world.door,
        speaker=Speaker(person=world.wang),
    ).voice


def record_solved_voice(world: World, at: datetime) -> Voice:
    """A voice whose matter was closed on that day."""
    voice = record_voice(world, at)
    number = voice.thread.number
    matters.open_matter(
        number=number,
        title="灯",
        description="坏了",
        category="shared",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=at,
    )
    unit_actions.make_commitment(number=number, what="换灯", due=at.date() + timedelta(days=2), by=world.unit, now=at)
    unit_actions.deliver_commitment(
        number=number,
        commitment=Commitment.objects.latest("pk").uuid,
        text="换了",
        photos=[unit_actions.Photo(build_jpeg())],
        by=world.unit,
        now=at,
    )
    evaluations.record_evaluation(
        voice=number,
        heard=True,
        solved=True,
        satisfied=5,
        how="counter",
        comment="亮了",
        by=world.colleague,
        now=at,
    )
    return voice


def delete_expired_voice_data(now: datetime) -> dict[str, int]:
    """Run the nightly deletion, then that of the words, which are archives and go only when two people agreed."""
    deleted_counts = {
        name: count for name, count in retention.delete_all_expired(now=now) if count and name.startswith("voice.")
    }
    assert "voice.words" not in deleted_counts

    word_count = retention.delete_expired_batch(WORDS, now=now)
    if word_count:
        deleted_counts["voice.words"] = word_count
    return deleted_counts


def read_stored_texts() -> set[str]:
    return set(Sealed.objects.exclude(text="").values_list("text", flat=True))


@pytest.mark.parametrize(
    "age", [0, 1, THIRTY_YEARS_IN_DAYS - 1, THIRTY_YEARS_IN_DAYS, THIRTY_YEARS_IN_DAYS + 1, THIRTY_YEARS_IN_DAYS + 400]
)
def test_words_of_a_closed_matter_may_go_after_thirty_years(world: World, age: int) -> None:
    record_solved_voice(world, NOON)
    waiting_voice = record_voice(world, NOON, "还没有人理")
    is_expired = age > THIRTY_YEARS_IN_DAYS

    deleted_counts = delete_expired_voice_data(later(days=age))

    if is_expired:
        assert deleted_counts == {"voice.words": 1}
        assert read_stored_texts() == {"还没有人理"}
        assert Voice.objects.filter(speaker=None).count() == 1
    else:
        assert deleted_counts == {}
        assert read_stored_texts() == {"还没有人理", "灯坏了", "亮了"}
        assert Voice.objects.filter(speaker=None).count() == 0
    assert not list(checks.run_integrity_checks())

    waiting_voice.refresh_from_db()
    assert waiting_voice.state == Voice.State.WAITING

    second_run_counts = delete_expired_voice_data(later(days=age))
    assert second_run_counts == {}


def test_a_matter_that_is_open_keeps_its_words(world: World) -> None:
    voice = record_voice(world, NOON)
    matters.open_matter(
        number=voice.thread.number,
        title="灯",
        description="坏了",
        category="shared",
        klass="ordinary",
        ask=world.property,
        by=world.worker,
        now=NOON,
    )

    deleted_counts = delete_expired_voice_data(later(days=THIRTY_YEARS_IN_DAYS * 2))

    assert deleted_counts == {}
    assert read_stored_texts() == {"灯坏了"}


def test_answered_and_withdrawn_words_go_too(world: World) -> None:
    answered_voice = record_voice(world, NOON, "一")
    withdrawn_voice = record_voice(world, NOON, "二")
    intake.answer_voice_directly(number=answered_voice.thread.number, text="这样办", by=world.worker, now=NOON)
    intake.withdraw_voice(number=withdrawn_voice.thread.number, by=world.worker, now=later(days=10))

    deleted_counts = delete_expired_voice_data(later(days=THIRTY_YEARS_IN_DAYS + 1))
    assert deleted_counts == {"voice.words": 1}
    assert read_stored_texts() == {"二"}

    deleted_counts = delete_expired_voice_data(later(days=THIRTY_YEARS_IN_DAYS + 11))
    assert deleted_counts == {"voice.words": 1}
    assert read_stored_texts() == set()
    assert not list(checks.run_integrity_checks())


def test_files_of_what_was_taken_back_go_after_thirty_days(world: World) -> None:
    kept_voice = record_voice(world, NOON)
    withdrawn_voice = record_voice(world, NOON)
    for voice in (kept_voice, withdrawn_voice):
        with write_to_register(by=world.worker, now=NOON) as writer:
            attachment = attachments.create_attachment(voice.thread, build_jpeg(), role="voice", now=NOON)
            writer.add_entry(voice.thread, "corrected", {"photos": [attachment.sha256]})

    intake.withdraw_voice(number=withdrawn_voice.thread.number, by=world.worker, now=NOON)

    deleted_on_day_30 = delete_expired_voice_data(later(days=30))
    deleted_on_day_31 = delete_expired_voice_data(later(days=31))

    assert deleted_on_day_30 == {}
    assert deleted_on_day_31 == {"voice.files": 1}
    assert Attachment.objects.get().thread == kept_voice.thread
    assert Entry.objects.filter(thread=withdrawn_voice.thread, verb="redacted").exists()
    assert not list(checks.run_integrity_checks())


def test_departed_person_is_kept_as_long_as_the_words_are(world: World) -> None:
    voice = record_voice(world, NOON)
    Person.objects.filter(pk=world.wang.pk).update(left_on=NOON.date())

    assert world.wang not in personal_data.exclude_people_with_open_items(Person.objects.all())

    deleted_counts = dict(retention.delete_all_expired(now=later(days=800)))
    assert deleted_counts["people.left"] == 0

    intake.answer_voice_directly(number=voice.thread.number, text="这样办", by=world.worker, now=later(days=800))
    deleted_counts = dict(retention.delete_all_expired(now=later(days=801)))
    assert deleted_counts["people.left"] == 0

    # The person goes once the words have gone, thirty years after the answer.
    thirty_years_later = later(days=801 + THIRTY_YEARS_IN_DAYS)
    deleted_word_count = retention.delete_expired_batch(WORDS, now=thirty_years_later)
    deleted_counts = dict(retention.delete_all_expired(now=thirty_years_later))
    assert deleted_word_count == 1
    assert deleted_counts["people.left"] == 1
    assert not Person.objects.filter(pk=world.wang.pk).exists()
    assert not list(checks.run_integrity_checks())
