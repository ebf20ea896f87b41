"""Registering a fault that a worker found on a round, or a unit at its work, as a report."""

from __future__ import annotations

from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Channel
from mulin.core import events
from mulin.core.gate import Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place


def on_fault_found(event: events.FaultFound) -> None:
    """Record the fault as a report at its door or building, and publish the report's number in `FaultReported`."""
    place = Place.objects.get(path=event.place_path)
    spot = place if place.kind in {Kind.DOOR, Kind.BUILDING} else None
    person = Person.objects.filter(uuid=event.person, left_on=None).first() if event.person else None
    photos = [Photo(event.photo)] if event.photo else ()

    # The event has only the worker's reference. A viewer with a grant counts as staff, so the report is entered as made
    # on the resident's behalf.
    worker = Viewer(ref=event.by, grants=(Grant("voice.record", place.path),))
    receipt = intake.record_voice(
        by=worker,
        now=event.at,
        words=event.words,
        channel=Channel.VISIT,
        place=place,
        speaker=Speaker(person=person),
        where=ProblemLocation(place=spot, for_unit=True),  # the unit that is sent there may see the location
        words_for_unit=True,  # they are the worker's own description of the fault
        photos=photos,
        heard_at=event.found_at,
        urgent=event.urgent,
        with_slip=False,
    )
    if answer_uuid := event.answer:  # of the answer on the round that named the fault
        events.publish_event(events.FaultReported(answer_uuid, receipt.voice.thread.number))
