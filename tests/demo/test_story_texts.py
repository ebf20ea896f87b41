"""The demo's texts are written out one by one: no sentence occurs twice."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator

from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.demo import english, pictures, year
from mulin.demo.layout import COMMUNITIES
from mulin.demo.stories import Story
from mulin.demo.units import OFFICE, PROPERTY_NAMES, SUBDISTRICT_UNITS

# The keys of a step's facts whose values are not checked as running text.
NOT_PROSE = {"how", "to", "reason", "photo"}


def list_texts_of_story(story: Story) -> Iterator[tuple[str, str]]:
    yield f"{story.key} title", story.title
    yield f"{story.key} public", story.public
    for index, voice in enumerate((story.first, *story.also)):
        yield f"{story.key} voice {index}", voice.words

    for index, step in enumerate(story.steps):
        for name, value in step.fact.items():
            is_chinese_prose = name not in NOT_PROSE and not name.endswith("_en")
            if is_chinese_prose and isinstance(value, str):
                yield f"{story.key} step {index}", value


def list_story_texts(all_stories: list[Story]) -> Iterator[tuple[str, str]]:
    """Yield each Chinese text of the stories and of the everyday voices as (where it stands, text)."""
    for story in all_stories:
        yield from list_texts_of_story(story)

    for file in ("answered", "waiting"):
        for index, everyday_voice in enumerate(year.load_everyday_voices(file)):
            for name in ("words", "answer", "refer"):
                yield f"{file} {index}", everyday_voice.get(name, "")


def split_sentences(text: str) -> list[str]:
    """Return the sentences of seven characters or more."""
    parts = (part.strip("，“”‘’、 ") for part in re.split(r"[。！？；\n—]+", text))
    return [part for part in parts if len(part) >= 7]


def test_no_sentence_is_said_twice(all_stories: list[Story]) -> None:
    locations_by_sentence: dict[str, set[str]] = defaultdict(set)
    for location, text in list_story_texts(all_stories):
        for sentence in split_sentences(text):
            locations_by_sentence[sentence].add(location)

    assert len(locations_by_sentence) > 1000
    repeated = {sentence: locations for sentence, locations in locations_by_sentence.items() if len(locations) > 1}
    assert repeated == {}


def test_every_text_has_its_english(all_stories: list[Story]) -> None:
    texts = {text.strip() for _location, text in list_story_texts(all_stories)}
    texts |= {step.text("photo") for story in all_stories for step in story.steps}

    translated_texts = set(english.load_demo_translations())
    assert texts - {""} - translated_texts == set()


def test_stories_name_only_existing_units_and_categories(all_stories: list[Story]) -> None:
    street_units = {f"street:{key}" for key, *_more in SUBDISTRICT_UNITS}
    committees = {f"{plan.code}:committee" for plan in COMMUNITIES}
    property_companies = {f"{code}:property" for code in PROPERTY_NAMES}
    existing_units = {OFFICE} | street_units | committees | property_companies

    named_units = set()
    for story in all_stories:
        named_units.add(story.ask)
        named_units.update(step.text("to") for step in story.steps if step.do == "assign")
        if story.first.unit:
            named_units.add(story.first.unit)

    assert named_units <= existing_units
    assert {story.category for story in all_stories} <= {category.name for category in DEFAULT_CATEGORIES}
    assert len({story.key for story in all_stories}) == len(all_stories)


def test_every_photo_has_something_drawn_and_is_the_same_every_time(all_stories: list[Story]) -> None:
    photos = [(step.text("photo"), story.key) for story in all_stories for step in story.steps if step.text("photo")]

    assert len(photos) > 100
    for caption, _story_key in photos:
        assert 1 <= len(pictures.choose_drawing_functions_for_caption(caption)) <= 3

    sampled_photos = photos[::25]
    images = [pictures.get_demo_photo(caption, story_key) for caption, story_key in sampled_photos]
    images_again = [pictures.get_demo_photo(caption, story_key) for caption, story_key in sampled_photos]

    assert images == images_again
    assert len(set(images)) == len(sampled_photos)
    jpeg_signature = b"\xff\xd8"
    assert all(image.startswith(jpeg_signature) for image in images)
