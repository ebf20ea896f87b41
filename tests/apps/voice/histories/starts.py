"""Where the searches begin, and which events each of them tries."""

from __future__ import annotations

from dataclasses import dataclass

from tests.apps.voice.histories import speaker_events as she
from tests.apps.voice.histories import staff_events as staff
from tests.apps.voice.histories import time_events as clock
from tests.apps.voice.histories import unit_events as unit
from tests.apps.voice.histories.cast import COMMITTEE, FIRM, OFFICE, UNIT_WITH_LOGIN
from tests.apps.voice.histories.event import Event, History, Kind
from tests.apps.voice.histories.reports import build_acceptance

EVENTS = (*unit.UNIT_EVENTS, *she.SPEAKER_EVENTS, *staff.STAFF_EVENTS, *clock.TIME_EVENTS)
STEPS = tuple(event for event in EVENTS if event.kind is Kind.STEP)
STEPS_AND_CHANGES = tuple(event for event in EVENTS if event.kind is not Kind.CIRCUMSTANCE)

for_firm = build_acceptance(FIRM)
for_login = build_acceptance(UNIT_WITH_LOGIN)
for_committee = build_acceptance(COMMITTEE)
for_office = build_acceptance(OFFICE)
ticket_for_firm = build_acceptance(FIRM, is_ticket=True)


@dataclass(frozen=True)
class Start:
    """The first events of some histories, the events that may follow, and how many of them do in CI.

    The search must come to each of the `examples`, which continue `history`. Many of them were once faults.
    """

    history: History
    examples: list[History]
    events: tuple[Event, ...] = EVENTS
    depth: int = 1


STARTS = {
    # Three events, of which the acceptance is the first.
    "firm": Start(
        (for_firm,),
        depth=2,
        examples=[
            (unit.plans, staff.grants),
            (clock.time_passes, clock.time_passes),
            (she.withdraws, staff.keeps),
            (unit.opens, staff.corrects_place),
            (unit.opens, she.adds_words),
            (unit.opens, staff.joins_neighbour),
            (unit.opens, clock.time_passes),
            (clock.time_passes, she.asks_for_haste),
            (unit.completes, she.rejects),
            (unit.commits, staff.merges_away),
            (unit.commits, staff.reassigns),
            (unit.declines, unit.takes_back),
            (staff.absorbs, staff.unmerges),
            (staff.adds_assistant, unit.assists),
            (staff.holds, clock.time_passes),
            (clock.night_falls, she.adds_danger),
            (clock.texts_fail, staff.corrects_place),
            (clock.mobile_changes, staff.urges),
        ],
    ),
    "login": Start((for_login,), [(unit.opens, staff.corrects_place)], STEPS_AND_CHANGES, depth=2),
    "committee": Start((for_committee,), [(unit.plans, staff.grants)], STEPS_AND_CHANGES, depth=2),
    "office": Start((for_office,), [(clock.time_passes, clock.time_passes)], STEPS, depth=2),
    "hotline": Start((ticket_for_firm,), [(unit.plans, staff.grants), (unit.completes, she.confirms)], STEPS, depth=2),
    # States that lie further on, and one event after each.
    "accepted at night": Start((clock.night_falls, for_firm), [(staff.urges,)]),
    "withdrawn at night": Start((clock.night_falls, for_firm, she.withdraws), [(clock.morning_comes,)]),
    "only rung": Start((clock.texts_fail, for_firm, staff.rings), [(staff.reassigns,)]),
    "time requested": Start((for_firm, unit.commits, unit.asks_for_time), [(staff.grants,), (staff.refuses,)]),
    "not solved": Start((for_firm, unit.completes, she.rejects), [(staff.gives_back,)]),
    "ended as withdrawn": Start((for_firm, unit.commits, she.withdraws, staff.ends), [(she.returns,)]),
    "danger withdrawn": Start((for_firm, she.adds_danger, she.withdraws), [(staff.keeps,)]),
    "merged away": Start((for_firm, unit.commits, staff.merges_away), [(staff.unmerges,)]),
    "done after a merge": Start((for_firm, unit.commits, staff.merges_away, unit.completes), [(staff.unmerges,)]),
    "left to a meeting": Start((for_office, unit.completes, she.rejects), [(clock.time_passes,)], STEPS),
    "request taken back": Start(
        (for_firm, unit.commits, unit.asks_for_time, unit.takes_back), [(staff.merges_away,)], (staff.merges_away,)
    ),
    "planned at night": Start((for_firm, clock.night_falls, unit.plans), [(staff.merges_away,)], (staff.merges_away,)),
    "given away after a promise": Start(
        (for_committee, unit.commits, staff.reassigns), [(staff.merges_away,)], (staff.merges_away,)
    ),
    "done, and no text": Start((for_firm, clock.texts_fail, unit.completes), [(she.rejects,)], she.SPEAKER_EVENTS),
    "assisted": Start((for_firm, staff.adds_assistant, unit.commits), [(staff.releases_assistant,)]),
}
