"""What the community's and the office's staff do about a matter."""

from __future__ import annotations

from datetime import timedelta

from mulin.apps.voice.actions import (
    assistance,
    deadlines,
    dispatches,
    linking,
    matter_merging,
    matters,
    reminders,
    withdrawals,
)
from mulin.apps.voice.models import Dispatch, Matter
from mulin.core.dates import to_local_date
from mulin.core.refusals import Refusal
from tests.apps.voice.histories import reading
from tests.apps.voice.histories.cast import (
    CORRECTED_PLACE,
    FIRM,
    OTHER_FIRM,
    OTHER_TITLE,
    SECRETARY,
    STAFF,
    UNITS,
    WORKER,
)
from tests.apps.voice.histories.event import Kind, event
from tests.apps.voice.histories.reports import accept_report, record_report
from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.sight import Sight


def _is_worked_on(scene: Scene, _sight: Sight) -> bool:
    return scene.matter.is_live and not scene.matter.is_held_back


def _is_with_unit(scene: Scene, sight: Sight) -> bool:
    return _is_worked_on(scene, sight) and scene.matter.is_with_holder and scene.matter.holder in UNITS


def _is_running_with_unit(scene: Scene, sight: Sight) -> bool:
    return _is_with_unit(scene, sight) and not scene.matter.is_paused


def _choose_other_firm(scene: Scene) -> str:
    return FIRM if scene.matter.holder == OTHER_FIRM else OTHER_FIRM


def _list_calls(scene: Scene, sight: Sight) -> list[tuple[str, str, str]]:
    """Return each call that is on somebody's list: who is to ring, which unit, and about which matter."""
    rows = [row for row in sight.rows if row.owner in STAFF]
    return [(row.owner, unit, row.number) for row in rows for unit in UNITS if row.is_call_to(unit)]


@event("a worker rings the unit", when=_list_calls)
def rings(scene: Scene) -> None:
    owner, unit, number = _list_calls(scene, Sight(scene))[0]
    dispatch = Dispatch.objects.filter(matter__thread__number=number, unit__name=unit).latest("pk")
    dispatches.record_unit_told(number=number, dispatch=dispatch.uuid, **scene.as_staff(owner))
    scene.let_unit_know_all(unit, number)


def _list_reviewers(scene: Scene, sight: Sight) -> list[str]:
    return [row.owner for row in sight.list_rows(scene.matter, *STAFF) if row.says("延期")]


def _decide_on_time(scene: Scene, *, agreed: bool) -> None:
    reviewer = _list_reviewers(scene, Sight(scene))[0]
    matters.decide_extension_request(number=scene.matter.number, agreed=agreed, **scene.as_staff(reviewer))
    scene.add_news(scene.matter.holder, reading.GRANTED if agreed else reading.REFUSED)


@event("time is granted", when=_list_reviewers)
def grants(scene: Scene) -> None:
    _decide_on_time(scene, agreed=True)


@event("time is refused", when=_list_reviewers)
def refuses(scene: Scene) -> None:
    _decide_on_time(scene, agreed=False)


@event("the secretary urges the unit", when=_is_running_with_unit)
def urges(scene: Scene) -> None:
    day = to_local_date(scene.now) + timedelta(days=1)
    reminders.remind_responsible_unit(number=scene.matter.number, text="请抓紧", due=day, **scene.as_staff(SECRETARY))
    scene.add_news(scene.matter.holder, reading.URGED)


def _can_be_assigned(scene: Scene, sight: Sight) -> bool:
    return _is_worked_on(scene, sight) and scene.matter.phase != "meeting"


@event("it is given to another firm", when=_can_be_assigned)
def reassigns(scene: Scene) -> None:
    unit = scene.cast.units[_choose_other_firm(scene)]
    matters.assign_matter_to_unit(number=scene.matter.number, unit=unit, **scene.as_staff(WORKER))


def _is_back_from_unit(scene: Scene, sight: Sight) -> bool:
    return _can_be_assigned(scene, sight) and scene.matter.is_with_nobody and scene.record.last_unit in UNITS


@event("it is given to the same unit again", when=_is_back_from_unit)
def gives_back(scene: Scene) -> None:
    unit = scene.cast.units[scene.record.last_unit]
    matters.assign_matter_to_unit(number=scene.matter.number, unit=unit, **scene.as_staff(WORKER))


@event("a worker keeps it", when=lambda scene, _sight: scene.matter.is_undecided)
def keeps(scene: Scene) -> None:
    withdrawals.keep_withdrawn_matter(number=scene.matter.number, **scene.as_staff(WORKER))
    scene.change_her_report(is_kept=True)


@event("a worker ends it", when=lambda scene, _sight: scene.matter.is_undecided)
def ends(scene: Scene) -> None:
    withdrawals.end_withdrawn_matter(number=scene.matter.number, **scene.as_staff(WORKER))


@event("the place is corrected", when=lambda scene, _sight: scene.matter.is_live, kind=Kind.CHANGE)
def corrects_place(scene: Scene) -> None:
    matter = Matter.objects.get(thread__number=scene.matter.number)
    matters.edit_matter_text(
        number=scene.matter.number,
        title=matter.title,
        description="",
        where=CORRECTED_PLACE,
        based_on=matter.version,
        **scene.as_staff(SECRETARY),
    )


@event("it is put on hold", when=_is_running_with_unit, kind=Kind.CHANGE)
def holds(scene: Scene) -> None:
    day = to_local_date(scene.now) + timedelta(days=5)
    deadlines.pause_matter_clock(
        number=scene.matter.number, reason="season", until=day, text="", **scene.as_staff(WORKER)
    )


@event("a neighbour's worse news is joined to it", when=lambda scene, _sight: scene.matter.is_live, kind=Kind.CHANGE)
def joins_neighbour(scene: Scene) -> None:
    words = "一楼厨房也泡了"
    report = record_report(scene, words)
    linking.link_voice_to_matter(
        voice=report, matter=scene.matter.number, dispatch_text=words, **scene.as_staff(WORKER)
    )


@event("another firm is asked to assist", when=_is_worked_on, kind=Kind.CHANGE)
def adds_assistant(scene: Scene) -> None:
    unit = scene.cast.units[_choose_other_firm(scene)]
    assistance.add_assisting_unit(number=scene.matter.number, unit=unit, text="查管道", **scene.as_staff(WORKER))


@event("the assisting unit is released", when=lambda scene, _sight: scene.matter.is_live and scene.matter.assistants)
def releases_assistant(scene: Scene) -> None:
    (unit,) = scene.matter.assistants
    assistance.remove_assisting_unit(
        number=scene.matter.number, unit=scene.cast.units[unit], text="不是管道的事", **scene.as_staff(WORKER)
    )


def _open_neighbours_matter(scene: Scene, unit: str) -> str:
    """Open a second matter and let its unit get the text, and return its number."""
    number = record_report(scene, "地上积了一摊")
    accept_report(scene, number, unit, OTHER_TITLE)
    scene.reload_facts()
    scene.send_messages()
    scene.wait(timedelta(minutes=1))
    scene.record.earlier_text_count = len(scene.record.texts)
    return number


def _can_be_absorbed(scene: Scene, sight: Sight) -> bool:
    return _is_worked_on(scene, sight) and not scene.matter.is_overdue  # a merge must not hide a missed day


@event("it is merged into another firm's matter", when=_can_be_absorbed, kind=Kind.CHANGE)
def merges_away(scene: Scene) -> None:
    other = _open_neighbours_matter(scene, _choose_other_firm(scene))
    try:
        matter_merging.merge_matters(number=scene.matter.number, into=other, reason="同一处", **scene.as_staff(WORKER))
    except Refusal as refusal:
        # A matter that was given away keeps its promised day, which a merge must not put off. Both then stay open.
        if "合并后时限会推迟" not in str(refusal):
            raise


def _can_absorb(scene: Scene, sight: Sight) -> bool:
    """A merge must not put off the answer to the second matter, which is due in a week."""
    matter = scene.matter
    return _is_with_unit(scene, sight) and (matter.phase != "asked" or matter.due < scene.now + timedelta(days=8))


@event("its unit's second matter is merged into it", when=_can_absorb, kind=Kind.CHANGE)
def absorbs(scene: Scene) -> None:
    other = _open_neighbours_matter(scene, scene.matter.holder)
    matter_merging.merge_matters(number=other, into=scene.matter.number, reason="同一处", **scene.as_staff(WORKER))


def _list_merged(scene: Scene, _sight: Sight) -> list[str]:
    return [matter.number for matter in scene.matters if matter.phase == "merged"]


@event("the merge is undone", when=_list_merged)
def unmerges(scene: Scene) -> None:
    (number,) = _list_merged(scene, Sight(scene))
    matter_merging.unmerge_matter(number=number, reason="不是同一处", **scene.as_staff(WORKER))


STAFF_EVENTS = (
    rings,
    grants,
    refuses,
    urges,
    reassigns,
    gives_back,
    keeps,
    ends,
    corrects_place,
    holds,
    joins_neighbour,
    adds_assistant,
    releases_assistant,
    merges_away,
    absorbs,
    unmerges,
)
