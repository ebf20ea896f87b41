"""What she does. A worker reads her later words at once, so that their task cannot stand in for a missing one."""

from __future__ import annotations

from typing import Any

from mulin.apps.voice.actions import attention, evaluations, intake, nudges, withdrawals
from mulin.core.gate import Viewer
from tests.apps.voice.histories import reading
from tests.apps.voice.histories.cast import HER_DETAILS, SECRETARY, UNITS, WORKER
from tests.apps.voice.histories.event import Kind, event
from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.sight import Sight


def _as_speaker(scene: Scene) -> dict[str, Any]:
    """Return the keywords of her action; a hotline's caller has no receipt, so the secretary takes it down."""
    if scene.her_report.is_ticket:
        return scene.as_staff(SECRETARY)
    return {"by": Viewer(slips=frozenset({scene.record.her_report})), "now": scene.now}


def _is_waiting(scene: Scene, _sight: Sight) -> bool:
    return scene.matter.is_live and not scene.her_report.is_withdrawn


def _is_asked_to_rate(scene: Scene, _sight: Sight) -> bool:
    return scene.matter.phase == "done" and not scene.her_report.is_withdrawn and not scene.her_report.has_rated


def _add_words(scene: Scene, phrase: str, *, urgent: bool = False) -> None:
    number = scene.record.her_report
    words = f"{phrase}。{HER_DETAILS}"
    intake.add_voice_supplement(number=number, words=words, for_unit=True, urgent=urgent, **_as_speaker(scene))
    scene.change_her_report(phrases=scene.her_report.phrases | {phrase})


@event("she adds words", when=_is_waiting, kind=Kind.CHANGE)
def adds_words(scene: Scene) -> None:
    _add_words(scene, "湿的地方变大了")
    attention.record_later_words_handled(number=scene.record.her_report, **scene.as_staff(WORKER))


@event("she adds a danger", when=_is_waiting, kind=Kind.CHANGE)
def adds_danger(scene: Scene) -> None:
    _add_words(scene, "电表箱在冒火花", urgent=True)
    attention.record_danger_attended(number=scene.record.her_report, **scene.as_staff(WORKER))
    scene.change_her_report(is_dangerous=True)


def _is_waiting_too_long(scene: Scene, sight: Sight) -> bool:
    return _is_waiting(scene, sight) and scene.matter.is_overdue


@event("she nudges", when=_is_waiting_too_long, kind=Kind.CHANGE)
def asks_for_haste(scene: Scene) -> None:
    nudges.nudge_own_matter(number=scene.record.her_report, **_as_speaker(scene))


@event("she withdraws", when=_is_waiting)
def withdraws(scene: Scene) -> None:
    intake.withdraw_voice(number=scene.record.her_report, **_as_speaker(scene))
    scene.change_her_report(is_withdrawn=True, is_kept=False)


@event("she takes her withdrawal back", when=lambda scene, _sight: scene.her_report.is_withdrawn)
def returns(scene: Scene) -> None:
    withdrawals.undo_voice_withdrawal(number=scene.record.her_report, **_as_speaker(scene))
    scene.change_her_report(is_withdrawn=False)
    scene.let_her_know_all()


def _rate(scene: Scene, *, solved: bool, comment: str = "") -> None:
    how = "phone" if scene.her_report.is_ticket else "slip"
    evaluations.record_evaluation(
        voice=scene.record.her_report, solved=solved, comment=comment, for_unit=True, how=how, **_as_speaker(scene)
    )
    scene.let_her_know_all()
    scene.change_her_report(has_rated=scene.matter.phase == "done")  # the neighbours have yet to


@event("she says it is solved", when=_is_asked_to_rate)
def confirms(scene: Scene) -> None:
    _rate(scene, solved=True)
    scene.record.is_called_solved = True


@event("she says it is not solved", when=_is_asked_to_rate)
def rejects(scene: Scene) -> None:
    unit = scene.matter.holder
    _rate(scene, solved=False, comment=f"第二天又湿了。{HER_DETAILS}")
    attention.record_later_words_handled(number=scene.record.her_report, **scene.as_staff(WORKER))
    if unit in UNITS and scene.matter.is_live:
        scene.add_news(unit, reading.REJECTED)


SPEAKER_EVENTS = (adds_words, adds_danger, asks_for_haste, withdraws, returns, confirms, rejects)
