"""The questions that every counter hears, asked throughout the demo's year and answered on the spot."""

from __future__ import annotations

import random
from itertools import cycle
from pathlib import Path
from typing import Any

from mulin.demo import stories
from mulin.demo.layout import COMMUNITIES
from mulin.demo.people import SHOWCASE_COMMUNITY
from mulin.demo.schedule import YEAR

FILE = Path(__file__).parent / "everyday" / "questions.toml"
OTHER_ASKERS = 2  # communities that hear each question besides the showcase; more would make it a hot topic
# The last month is busy already with what is still open, and so is the month of the parking story in the others.
DAYS = range(2, YEAR - 30)
PARKING_DAYS = range(95, 125)


def list_usual_questions() -> list[dict[str, Any]]:
    """Return each asking of a question in the form of `answered.toml`, spread evenly over the year."""
    chance = random.Random("usual questions")
    questions = stories.read_toml_file(FILE)["questions"]
    other_communities = cycle(plan.code for plan in COMMUNITIES if plan.code != SHOWCASE_COMMUNITY)
    quiet_days = [day for day in DAYS if day not in PARKING_DAYS]

    # The showcase community hears each question once.
    askings = []
    for turn, question in enumerate(questions):
        day = DAYS[turn * len(DAYS) // len(questions)]
        askings.append((SHOWCASE_COMMUNITY, day, question))

    # The other communities take turns at hearing the questions again.
    repeats = []
    for _round in range(OTHER_ASKERS):
        repeats += chance.sample(questions, len(questions))  # all of them, shuffled
    for turn, question in enumerate(repeats):
        day = quiet_days[turn * len(quiet_days) // len(repeats)]
        askings.append((next(other_communities), day, question))

    return [
        {
            "community": community,
            "day": day,
            "channel": chance.choice(("counter", "counter", "phone", "phone", "visit")),
            "kind": "need",
            "after": chance.randint(2, 12),  # minutes until the answer
            "words": words,
            "answer": answer,
        }
        for community, day, (words, _words_en, answer, _answer_en) in askings
    ]
