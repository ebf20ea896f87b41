"""Who sees voices, matters, printed forms and petitions.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, `may` whether each of these verbs is allowed on it, `query`
whether the function of that name returns it, and `check` whether that function accepts it. Each line below a heading
names a returned row, or "any" or "any other", and then the roles that get a yes. Every other role of
`tests.access.town` must get a no.

STAFF are the "worker" and "secretary" of the resident's community, and the sub-district "office". OTHER_STAFF are the
worker and secretary of the other community, `town.there`. The "slip_holder" has the receipt with the number `SLIP`, and
the "caller" rings speakers to ask for their evaluations.
"""

from mulin.apps.voice.models import (
    CallRequest,
    Commitment,
    Evaluation,
    Matter,
    Petition,
    Round,
    Sheet,
    Voice,
    VoiceLink,
)
from mulin.apps.voice.queries import call_list, petitions, voices
from mulin.core.records.models import Thread
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW, SLIP


@access_table(
    Voice,
    """
    visible: list read search export print | may: read
        the resident's                  resident STAFF
        said for her by the housemate   resident STAFF
        with a slip                     slip_holder STAFF
        the unit's                      unit STAFF
        hers, about a place there       resident OTHER_STAFF office
        of somebody who left            moved_away STAFF
        written by the former worker    STAFF
        complaint about the secretary   resident worker office
        the same, withdrawn             resident worker office
    may: own | check: own_page
        with a slip                     slip_holder
        the unit's                      unit
        of somebody who left            moved_away
        written by the former worker    NOBODY
        any other                       resident
    may: voice.record matter.open
        hers, about a place there       OTHER_STAFF office
        complaint about the secretary   worker office
        the same, withdrawn             worker office
        any other                       STAFF
    may: voice.judge
        hers, about a place there       OTHER_STAFF office caller
        complaint about the secretary   worker office caller
        the same, withdrawn             worker office caller
        any other                       STAFF caller
    query: waiting
        hers, about a place there       OTHER_STAFF office
        complaint about the secretary   NOBODY
        the same, withdrawn             NOBODY
        any other                       STAFF
    """,
    own_page=lambda viewer, voice: voices.get_own_voice_or_404(viewer, voice.thread.number),
    waiting=voices.list_unhandled_voices,
)
def test_a_voice_is_for_its_speaker_and_the_staff_it_does_not_complain_about(town):
    def complain(state):
        voice = town.make(Voice, speaker=town.resident, state=state)
        # `aside` lists the logins that are barred from a complaint. The other community's worker has no access anyway.
        set_aside_logins = f"{town.ref('other_worker')} {town.ref('secretary')}"
        town.make(Petition, voice=voice, aside=set_aside_logins)
        return voice

    return {
        "the resident's": town.make(Voice, speaker=town.resident),
        "said for her by the housemate": town.make(Voice, speaker=town.resident, spoken_by=town.people["housemate"]),
        "with a slip": town.make(Voice, thread=town.make(Thread, number=SLIP)),
        "the unit's": town.make(Voice, speaker_group=town.unit),
        "hers, about a place there": town.make(Voice, speaker=town.resident, place=town.there),
        "of somebody who left": town.make(Voice, speaker=town.people["moved_away"]),
        "written by the former worker": town.make(Voice, recorded_by=town.ref("former_worker")),
        "complaint about the secretary": complain("referred"),
        "the same, withdrawn": complain("withdrawn"),
    }


@access_table(
    Voice,
    """
    visible: list read | may: read
        to be asked                             STAFF caller
        judged by caller yesterday, still open  STAFF caller
        judged by caller today, closed          STAFF caller
        the speaker has left                    STAFF moved_away
        any other                               STAFF
    query: to_ring
        to be asked                             STAFF caller
        any other                               NOBODY
    query: judged_today
        judged by caller today, closed          caller
        judged by worker today                  worker
        any other                               NOBODY
    """,
    to_ring=lambda viewer: call_list.list_speakers_to_call(viewer, now=NOW),
    judged_today=lambda viewer: [row.voice for row in call_list.list_evaluations_recorded_today(viewer, now=NOW)],
)
def test_caller_sees_only_the_speakers_to_call(town):
    """A matter in the phase "done" is open for evaluations. "Judged by" names who recorded the speaker's evaluation.

    The caller sees a voice that is still to be evaluated. After recording an evaluation, the caller sees the voice for
    the rest of that day, and for as long as the matter is open, during which the evaluation can be removed.
    """

    def link(phase, speaker=None, **more):
        voice = town.make(Voice, state="linked", speaker=speaker or town.add_person())
        return town.make(VoiceLink, voice=voice, matter=town.make(Matter, phase=phase, round=1), **more)

    def judge(phase, role, at):
        voice_link = link(phase)
        town.make(Evaluation, voice=voice_link.voice, matter=voice_link.matter, round=1, by=town.ref(role), at=at)
        return voice_link.voice

    midnight = NOW - 7 * HOUR  # NOW is 07:00
    return {
        "waiting": town.make(Voice),
        "not delivered yet": link("promised").voice,
        "to be asked": link("done").voice,
        "taken out of the matter": link("done", undone_at=NOW).voice,
        "the speaker has left": link("done", town.people["moved_away"]).voice,
        "judged by worker today": judge("done", "worker", NOW),
        "judged by caller yesterday, still open": judge("done", "caller", midnight - HOUR),
        "judged by caller today, closed": judge("closed", "caller", midnight),
        "judged by caller yesterday, closed": judge("closed", "caller", midnight - HOUR),
    }


@access_table(
    Voice,
    """
    visible: read | may: read
        the caller's own        STAFF caller
        of a clerk of the unit  STAFF unit
        referred, no complaint  STAFF resident
    """,
)
def test_staff_who_live_here_still_see_their_own_voices(town):
    caller = town.add_person()
    clerk = town.add_person()
    town.link_resident("caller", caller)
    town.link_resident("unit", clerk)
    return {
        "the caller's own": town.make(Voice, speaker=caller),
        "of a clerk of the unit": town.make(Voice, speaker=clerk),
        "referred, no complaint": town.make(Voice, speaker=town.resident, state="referred"),
    }


@access_table(
    Matter,
    """
    visible: list read search export print | may: read
        any                                     EVERYBODY
    may: answer
        any                                     STAFF unit
    may: owe finish
        the other unit promised a part          STAFF unit other_unit
        any other                               STAFF unit
    may: take
        offered to the other unit               STAFF other_unit
        any other                               NOBODY
    may: reply
        the other unit promised a part          STAFF unit other_unit
        the other unit delivered its part       STAFF unit other_unit
        the other unit's part was dropped       STAFF unit other_unit
        the other unit answered earlier         STAFF unit other_unit
        any other                               STAFF unit
    may: work
        offered to the other unit               STAFF unit other_unit
        the other unit promised a part          STAFF unit other_unit
        the other unit delivered its part       STAFF unit other_unit
        the other unit's part was dropped       STAFF unit other_unit
        the other unit answered earlier         STAFF unit other_unit
        any other                               STAFF unit
    may: matter.open voice.record
        any                                     STAFF
    may: matter.steer
        any                                     office
    """,
)
def test_everybody_reads_a_matter_and_only_staff_and_the_units_involved_act_on_it(town):
    """`town.unit` is responsible for every matter here. The staff may act for a unit, and the verbs mean:

    - answer: act as the unit that is responsible.
    - owe, finish: deliver a promise, and report the matter as finished. A unit with an open promise may do so too.
    - take: answer an offer to take the matter over.
    - reply: reply on the matter, which any unit may that has ever promised or answered in it.
    - work: open the matter's working page, which everybody may who can take it or reply.
    """

    def promise(owner=town.other_unit, **more):
        matter = town.make(Matter, holder=town.unit)
        town.make(Commitment, matter=matter, owner=owner, **more)
        return matter

    def ask(unit=town.other_unit, **more):
        matter = town.make(Matter, holder=town.unit)
        town.make(Round, matter=matter, unit=unit, **more)
        return matter

    return {
        "the unit's": town.make(Matter, holder=town.unit),
        "offered to the other unit": town.make(Matter, holder=town.unit, handover=str(town.other_unit.uuid)),
        "the other unit promised a part": promise(),
        "the other unit delivered its part": promise(delivered_at=NOW),
        "the other unit's part was dropped": promise(dropped_at=NOW),
        "the other unit answered earlier": ask(answered_at=NOW),
        "the other unit was asked and kept silent": ask(),
        "a third group promised": promise(town.club),
        "a third group answered": ask(town.club, answered_at=NOW),
    }


@access_table(
    Sheet,
    """
    visible: list type | may: read voice.record
        any     STAFF
    """,
)
def test_a_printed_form_is_only_for_staff(town):
    return {"form": town.make(Sheet)}


@access_table(
    Petition,
    """
    visible: desk | may: matter.steer | query: at_desk
        the resident's          office secretary
        with a slip             office secretary
        about the office        secretary
        the secretary's own     office
    may: read
        the resident's          office secretary resident
        with a slip             office secretary slip_holder
        about the office        secretary resident
        the secretary's own     office secretary
    """,
    at_desk=petitions.list_petitions_viewer_handles,
)
def test_a_petition_is_handled_by_neither_its_speaker_nor_those_it_is_about(town):
    """Here the secretary also has the office's role, so that somebody who lives here handles petitions."""
    town.add_role("secretary", "office", town.street)

    def complain(aside="", **voice_fields):
        voice = town.make(Voice, state="referred", **voice_fields)
        return town.make(Petition, voice=voice, aside=aside)

    return {
        "the resident's": complain(speaker=town.resident),
        "with a slip": complain(thread=town.make(Thread, number=SLIP)),
        "about the office": complain(aside=f"{town.ref('worker')} {town.ref('office')}", speaker=town.resident),
        "the secretary's own": complain(speaker=town.people["secretary"]),
    }


@access_table(
    CallRequest,
    """
    query: calls
        open    STAFF
        done    NOBODY
    """,
    calls=voices.list_open_call_requests,
)
def test_staff_see_a_units_call_request_until_it_is_done(town):
    return {"open": town.make(CallRequest, unit=town.unit), "done": town.make(CallRequest, unit=town.unit, done_at=NOW)}
