"""Who may call each action of the diary.

The assertions are in `s.do`. It first calls the action as other people, and checks that whoever the action's line in
the `who_may` table does not allow is refused. Then it calls the action for real as `by`. In a line, a word with a dot
is a permission, and "author" and "successor" are the viewers whom `s.party` has given those names. `allowed` replaces
the table's line for one call.
"""

from __future__ import annotations

from functools import partial
from uuid import UUID

from mulin.apps.diary.actions import corrections, entries, handover
from mulin.apps.diary.models import DiaryHandOver, Way
from tests.actions.scenarios import Scene, who_may

AUTHOR = "author"


@who_may(
    {
        entries.save_diary_entry: "voice.record",
        entries.save_note_as_voice: "voice.record",
        entries.lock_own_diary_entry: AUTHOR,
        entries.update_diary_entry: AUTHOR,
        entries.append_to_diary_entry: AUTHOR,
        entries.tag_diary_entry: AUTHOR,
        entries.record_diary_issue_resolution: AUTHOR,
        entries.set_follow_up_date: AUTHOR,
        entries.set_visit_result: AUTHOR,
        corrections.set_note_sharing: AUTHOR,
        corrections.delete_note: AUTHOR,
        entries.mark_diary_item_done: "author or successor",
        entries.create_voice_from_diary_entry: AUTHOR,
        # Anybody may hand over their own diary, but not to themselves, and the call below names the successor.
        handover.hand_over_diary: "signed in but not successor",
        handover.revoke_diary_handover: AUTHOR,
    }
)
def test_who_may_write_in_and_hand_over_a_diary(s: Scene) -> None:
    place = s.world.gh
    note = entries.DiaryInput("王阿婆说灯坏了", community=place, heard_at=s.now, written_at=s.now)
    s.do(entries.save_diary_entry, note=note, by=s.worker)
    voice_note = entries.DiaryInput("路灯不亮", community=place, heard_at=s.now, written_at=s.now)
    s.do(entries.save_note_as_voice, note=voice_note, by=s.worker)

    s.party("author", s.worker)
    s.party("successor", s.colleague)
    # The author's device sends the same note again.
    s.do(entries.save_diary_entry, note=note, allowed="author and voice.record", by=s.worker)
    colleagues_uuid = UUID(s.colleague.ref.removeprefix("login:"))
    s.do(handover.hand_over_diary, successor=colleagues_uuid, by=s.worker)

    do = partial(s.do, uuid=note.uuid, by=s.worker)
    do(entries.lock_own_diary_entry)
    do(entries.update_diary_entry, text="王阿婆说三楼的灯坏了", community=place, door="", heard_at=s.now)
    do(entries.append_to_diary_entry, text="是上个月坏的")
    do(entries.tag_diary_entry, people=[], household="")
    do(entries.tag_diary_entry, people=[str(s.world.wang.uuid)], household="", allowed="author and people.read")
    do(entries.record_diary_issue_resolution, settled=entries.Resolution(Way.WATCHED, "去看看", due_on=s.today))
    do(entries.set_follow_up_date, on=s.today)
    do(entries.set_visit_result, result="seen")
    do(corrections.set_note_sharing, is_shared=True)
    do(corrections.delete_note, uuid=voice_note.uuid)
    do(entries.mark_diary_item_done, thing=None)
    do(entries.create_voice_from_diary_entry, words="灯坏了", place=place, person=None)
    s.do(handover.revoke_diary_handover, handover=DiaryHandOver.objects.get().uuid, by=s.worker)
