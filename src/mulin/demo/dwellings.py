"""The uses and owners of the demo's flats, and emergency contacts and remarks for its old residents."""

from __future__ import annotations

import random
from collections.abc import Sequence
from datetime import datetime
from itertools import chain

from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.marks import set_resident_mark_reviewed
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import Mark, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries import mark_kinds
from mulin.core.people.rules.ages import compute_age
from mulin.core.people.rules.choices import DoorUse, HukouKind
from mulin.core.places.models import Place
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext

OLD_AGE = 75
OWNERS = ("钱有德", "孙远山", "周海平")
CONTACTS = (("玲", "女儿"), ("冬", "儿子"), ("涛", "侄子"), ("瑶", "女儿"))
REMARKS = ("敲门请多等一会儿", "上午常在活动室", "午后休息，三点以后上门", "只听得懂本地话")


def seed_dwellings(
    stage: DemoContext, homes: Sequence[Sequence[Person]], *, showcase: str, seed: int, now: datetime
) -> None:
    """Give every flat its use, and the showcase community a few owners, contacts and remarks."""
    uses = {}
    for household in homes:
        first_member = household[0]
        is_newcomer = first_member.hukou_kind == HukouKind.NEWCOMER
        uses[first_member.place_id] = DoorUse.LET if is_newcomer else DoorUse.OWNER_OCCUPIED
    Dwelling.objects.bulk_create(
        Dwelling(door=door, use=uses.get(door.pk, DoorUse.EMPTY)) for door in stage.places.doors.values()
    )

    path = stage.places.communities[showcase].path
    worker = stage.staff.get_worker(showcase, 0)
    let_doors = Place.objects.filter(path__startswith=path, dwelling__use=DoorUse.LET).order_by("pk")
    for index, (door, name) in enumerate(zip(let_doors, OWNERS, strict=False)):
        update_dwelling(door=door, owner=GuestDetails(name, f"0000000810{index}"), by=worker, now=now)

    rng = random.Random(f"{seed} contacts")
    marks = []
    for person in chain.from_iterable(homes):
        is_old = (compute_age(person, TODAY) or 0) >= OLD_AGE
        if is_old and person.place_path.startswith(path):
            marks += _build_contact_marks(person, rng)

    for mark in marks:
        set_resident_mark_reviewed(mark, mark_kinds.BUILTIN_COLUMNS[mark.kind], worker, TODAY)
    Mark.objects.bulk_create(marks)


def _build_contact_marks(person: Person, rng: random.Random) -> list[Mark]:
    given_name, relation = rng.choice(CONTACTS)
    surname = person.name[0]
    values = {
        mark_kinds.CONTACT: f"{surname}{given_name}（{relation}）",
        mark_kinds.CONTACT_PHONE: f"00000009{rng.randrange(1000):03}",
    }
    if rng.random() < 0.4:
        values[mark_kinds.REMARK] = rng.choice(REMARKS)
    return [Mark(person=person, kind=kind, value=value) for kind, value in values.items()]
