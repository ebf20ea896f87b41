"""The six rules that hold in every state. Each yields what is wrong, as a sentence."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import fields, replace
from datetime import timedelta
from functools import partial

from django.http import Http404

from mulin.apps.voice.actions import matters
from mulin.core.refusals import Refusal
from tests.apps.voice.histories import reading
from tests.apps.voice.histories.cast import (
    HER_MOBILE,
    HER_NAME,
    MOBILES,
    OTHER_FIRM,
    STAFF,
    STAFF_OF_HOLDER,
    UNIT_WITH_LOGIN,
    UNITS,
)
from tests.apps.voice.histories.facts import Job, MatterFacts
from tests.apps.voice.histories.scene import Scene, Text
from tests.apps.voice.histories.sight import CALL_MEETING, Row, Sight

PATIENCE = timedelta(minutes=35)  # by then a message has arrived, or has become a call
PATIENCE_IN_DANGER = timedelta(minutes=1)
_REASONS_OF_END = {"merged": "同一件事", "withdrawn": "撤回"}


def _can_any_owner(scene: Scene, rows: list[Row], action: Callable[..., object]) -> bool:
    for row in rows:
        with scene.branch():
            try:
                action(number=row.number, by=scene.cast.staff[row.owner], now=scene.now)
            except Refusal, Http404:
                continue
            return True
    return False


def _describe_missing_owner(scene: Scene, sight: Sight, matter: MatterFacts) -> str:
    """Return why nobody has the matter's main work, or ""."""
    rows = sight.list_rows(matter, *STAFF)
    own_work = [row for row in rows if not row.is_call]
    if matter.phase == "meeting":
        is_asked = any(row.kind == CALL_MEETING for row in sight.rows)
        return "" if is_asked else "it must come before a meeting, which nobody is asked to call"

    if matter.is_with_nobody:
        assign = partial(matters.assign_matter_to_unit, unit=scene.cast.units[OTHER_FIRM])
        can_assign = _can_any_owner(scene, own_work, assign)
        return "" if can_assign else "no unit has it, and it is on the list of nobody who can assign it"

    if matter.is_with_holder and matter.holder in STAFF_OF_HOLDER:
        is_listed = any(row.owner in STAFF_OF_HOLDER[matter.holder] for row in own_work)
        return "" if is_listed else f"it is {matter.holder}'s own, and on the list of none of its staff"

    if matter.window_ends and matter.window_ends <= scene.now:
        return "the time for rating it is over, and it is still open"
    return "it is overdue, and on nobody's list" if matter.is_overdue and not rows else ""


def find_ownerless_matters(scene: Scene, sight: Sight) -> Iterator[str]:
    """1. An open matter is under 我的 of somebody who can act, or with a unit that has time (and knows: rule 2)."""
    for matter in scene.matters:
        rows = sight.list_rows(matter, *STAFF)
        if matter.is_undecided and not any(row.says("撤回") for row in rows):
            yield "nobody is asked whether it goes on without her"
        if matter.is_ended or matter.is_held_back:
            continue

        if fault := _describe_missing_owner(scene, sight, matter):
            yield fault

        reviews = [row for row in rows if row.says("延期")]
        grant = partial(matters.decide_extension_request, agreed=True)
        if matter.is_time_requested and not _can_any_owner(scene, reviews, grant):
            yield "a request for time is on the list of nobody who can grant it"

        can_wait = matter.is_paused or (matter.phase == "planned" and not matter.is_overdue)
        if matter.is_wanted_of(UNIT_WITH_LOGIN) and not can_wait and not sight.list_rows(matter, UNIT_WITH_LOGIN):
            yield f"it is not on the list of {UNIT_WITH_LOGIN}"


def _list_unknown_facts(known: Job, matter: MatterFacts, unit: str) -> list[str]:
    true = matter.build_job(unit)
    if known.is_wanted != true.is_wanted:
        return ["that it has the job" if true.is_wanted else "that it need not go"]

    # It does no harm to know more than is true now, nor to miss a hold, which only gives more time.
    is_hurrying = true.is_dangerous and known.day == reading.AT_ONCE
    expected = replace(
        true,
        words=true.words | known.words,
        is_dangerous=true.is_dangerous or known.is_dangerous,
        is_overdue=true.is_overdue or known.is_overdue,
        day=known.day if matter.is_paused or is_hurrying else true.day,
    )
    names = [column.name for column in fields(Job)] if true.is_wanted else []
    return [name for name in names if getattr(known, name) != getattr(expected, name)]


def find_uninformed_units(scene: Scene, sight: Sight) -> Iterator[str]:
    """2. A unit was told what is now true of its job, or a worker has the task of ringing it."""
    for matter in scene.matters:
        if matter.is_held_back:  # rule 6 forbids telling it
            continue
        for unit in UNITS:
            unknown = _list_unknown_facts(scene.record.known_jobs.get((unit, matter.number), Job()), matter, unit)
            news = scene.record.unheard_news.get((unit, matter.number), frozenset())
            unknown += sorted(news if matter.is_wanted_of(unit) else news & {reading.REJECTED})

            rows = sight.list_rows(matter, *STAFF)
            is_call_waiting = any(row.is_call_to(unit) for row in rows)
            # Following an overdue job up is that call, but only to a unit which no text can reach.
            is_out_of_reach = unit == UNIT_WITH_LOGIN or scene.record.are_texts_lost
            is_followed_up = is_out_of_reach and unknown == ["is_overdue"] and any(row.says("跟进") for row in rows)
            if unknown and not is_call_waiting and not is_followed_up:
                yield f"{unit} is not told: {', '.join(unknown)}"


def find_wrong_pages_of_units(scene: Scene, sight: Sight) -> Iterator[str]:
    """2. A unit's page shows all that the unit is taken to learn there."""
    for matter in scene.matters:
        for unit in UNITS:
            page = sight.unit_pages.get((unit, matter.number))
            if page is None or matter.is_held_back or not matter.is_wanted_of(unit):
                continue

            shown = page.text
            missing = [phrase for phrase in (matter.place, *sorted(matter.words)) if phrase not in shown]
            if matter.is_dangerous and "危险" not in shown and "紧急" not in shown:
                missing.append("the danger")
            if missing:
                yield f"the page of {unit} lacks: {', '.join(missing)}"


def find_misdirected_texts(texts: list[Text]) -> Iterator[str]:
    """2. A text goes to the number that is valid when it is sent."""
    for text in texts:
        if not text.reader and text.to in MOBILES.values():
            yield "a text went to a former number"


def find_uninformed_speaker(scene: Scene, sight: Sight) -> Iterator[str]:
    """3. She was told how her matter stands, or a call waits. Its place, and a unit that is silent, are no news."""
    if scene.her_report.is_withdrawn:
        return

    beliefs = reading.read_as_speaker(scene.record.her_beliefs, "\n".join(sight.calls_to_her))
    known = beliefs[-1]
    true = scene.matter.build_progress()
    is_day_promised = scene.matter.phase in {"promised", "planned"} and not scene.matter.is_paused
    is_day_hers = (known.day or is_day_promised) and not scene.matter.is_due_by_hotline  # which binds only the staff
    if known.stage != true.stage:
        yield f"she is not told that it is {true.stage}"
    elif known.day != true.day and is_day_hers:
        yield "she is not told its day"
    elif true.is_overdue and not known.is_overdue and true not in beliefs:  # once is enough for one deadline
        yield "she is not told that it is overdue"


def find_wrong_page_of_speaker(scene: Scene, sight: Sight) -> Iterator[str]:
    """3. Her page has a next step and the day, as long as somebody works on her matter."""
    matter = scene.matter
    if sight.her_page is None:
        return

    shown = sight.her_page.text
    if matter.is_live and ("下一步" not in shown or matter.day not in shown):
        yield "her page lacks the next step or the day"
    if matter.is_overdue and "逾期" not in shown:
        yield "her page does not say that it is overdue"
    if matter.is_ended and sight.her_page.main.xpath('.//p[@class="standing__kind"][contains(., "下一步")]'):
        yield "her page has a next step for an ended matter"


def find_leaked_details(sight: Sight, texts: list[Text]) -> Iterator[str]:
    """4. No unit's page or text, and no public page, holds her name, door or mobile."""
    readings = {f"the page of {unit}": page.text for (unit, _number), page in sight.unit_pages.items()}
    readings["the public page"] = sight.public_page.text
    readings["a text to a unit"] = " ".join(text.words for text in texts if text.reader in UNITS)
    for where, words in readings.items():
        if leaked := [detail for detail in (HER_NAME, "幢402", HER_MOBILE) if detail in words]:
            yield f"{where} holds {', '.join(leaked)}"


def find_false_claims(scene: Scene, sight: Sight) -> Iterator[str]:
    """5. What the public page claims has happened."""
    matter = scene.matter
    shown = sight.public_page.text

    # A report upwards stays in the page's history, and must hold while the deadline that caused it is being missed.
    if matter.is_overdue and not matter.is_held_back:
        for steps, (level, staff) in enumerate(STAFF_OF_HOLDER.items(), start=1):
            is_claimed = f"已上报{level}" in shown and matter.escalation_steps >= steps
            if is_claimed and not sight.list_rows(matter, *staff):
                yield f"it is said to be reported to {level}, where nobody has a task"

    if not scene.record.is_called_solved and "确认已解决" in shown:
        yield "it is said to be solved, which she has not said"
    if matter.is_with_holder and matter.holder not in shown:
        yield "its unit is not named"


def _find_work_while_held_back(rows: list[Row], passages: list[str]) -> Iterator[str]:
    if passages:
        yield "a unit is sent a matter that she has withdrawn"
    if any(not row.says("撤回") for row in rows):
        yield "somebody is asked to work on a matter that she has withdrawn"


def _find_work_on_ended_matter(matter: MatterFacts, rows: list[Row], passages: list[str]) -> Iterator[str]:
    reason = _REASONS_OF_END.get(matter.outcome or matter.phase, "")
    if any(not reading.says_stop(passage, matter.title) for passage in passages):
        yield "a unit is sent an ended matter"
    elif any(reason not in passage for passage in passages):
        yield "a unit is not told why it has ended"
    if any(not row.is_call for row in rows):  # a call says that the unit need not go
        yield "an ended matter is on somebody's list"


def find_work_after_the_end(scene: Scene, sight: Sight, texts: list[Text]) -> Iterator[str]:
    """6. An ended matter asks for no work, nor does one that is held back because she has withdrawn."""
    for matter in scene.matters:
        passages = [reading.find_passage(text.words, matter.title) for text in texts if text.reader in UNITS]
        passages = [passage for passage in passages if passage]
        if matter.is_held_back:
            yield from _find_work_while_held_back(sight.list_rows(matter), passages)
        elif matter.is_ended:
            yield from _find_work_on_ended_matter(matter, sight.list_rows(matter), passages)

        for unit in UNITS:
            page = sight.unit_pages.get((unit, matter.number))
            is_about_it = page is not None and matter.number in page.text  # not the matter that it was merged into
            if is_about_it and not matter.is_wanted_of(unit) and page.main.xpath('.//input[@value="done"]'):
                yield f"the link of {unit} asks for work that is not wanted"


def _find_uninformed(scene: Scene, sight: Sight) -> dict[str, int]:
    faults = dict.fromkeys(find_uninformed_units(scene, sight), 2)
    return faults | dict.fromkeys(find_uninformed_speaker(scene, sight), 3)


def _find_uninformed_for_good(scene: Scene, sight: Sight) -> dict[str, int]:
    """Return who stays uninformed once the waiting messages have had their time, which at night is until morning."""
    if not _find_uninformed(scene, sight):
        return {}

    with scene.branch():
        scene.wait(PATIENCE_IN_DANGER)
        faults = {fault: 2 for fault in find_uninformed_units(scene, Sight(scene)) if "is_dangerous" in fault}

        if scene.is_night:
            scene.wait_for_morning()
        scene.wait(PATIENCE)
        return faults | _find_uninformed(scene, Sight(scene))


def find_violations(scene: Scene, sight: Sight) -> list[str]:
    """Return each violation in the present state, after its rule's number."""
    texts = scene.record.texts[scene.record.earlier_text_count :]
    faults_by_rule = (
        (1, find_ownerless_matters(scene, sight)),
        (2, find_wrong_pages_of_units(scene, sight)),
        (2, find_misdirected_texts(texts)),
        (3, find_wrong_page_of_speaker(scene, sight)),
        (4, find_leaked_details(sight, texts)),
        (5, find_false_claims(scene, sight)),
        (6, find_work_after_the_end(scene, sight, texts)),
    )
    rules_by_fault = {fault: rule for rule, faults in faults_by_rule for fault in faults}
    rules_by_fault |= _find_uninformed_for_good(scene, sight)
    return [f"rule {rule}: {fault}" for fault, rule in rules_by_fault.items()]
