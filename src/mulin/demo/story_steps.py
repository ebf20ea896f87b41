"""The steps of a demo story after its matter is opened, each run through the real action.

A voice is a resident's report, and a matter is the case opened for it. The matter's `holder` is the unit that is
responsible for it now. A slip is the receipt for a voice, with which the resident can act without signing in.
"""

from __future__ import annotations

import random
import zlib
from collections.abc import Mapping
from datetime import date, timedelta

from mulin.apps.voice.actions import deadlines, evaluations, matters, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import CallRequest, Matter
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import EscalationLevel, Group
from mulin.core.groups.queries import list_office_holders
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.scheduling import find_pending_meeting
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.pictures import get_demo_photo
from mulin.demo.schedule import UNSCHEDULED, StoryEvent
from mulin.demo.staff import CALLBACK
from mulin.demo.stories import BadStory, Story, StoryStep


def get_code_for_label(names: Mapping[str, object], label: str) -> str:
    """Return the code whose display name equals `label`, or raise `BadStory`."""
    for code, name in names.items():
        if str(name) == label:
            return code
    raise BadStory(label)


class StorySteps:
    """The state of one story's matter so far, with a `_step_<do>` method for each kind of step."""

    def __init__(self, story: Story, stage: DemoContext) -> None:
        self.story = story
        self.stage = stage
        self.staff = stage.staff
        self.chance = random.Random(f"telling {story.key}")
        self.turn = zlib.crc32(story.key.encode())  # picks the story's staff, the same in every build
        self.now = start_of_day(TODAY)
        self.numbers: dict[int, str] = {}  # register numbers, by the voice's position in the story
        self.recorders: dict[int, str] = {}  # who recorded each voice, by the same position
        self.owners: set[Group] = set()  # the groups that have taken the matter on
        self.previous_holder: Group | None = None  # who held the matter before it last changed hands
        self.matter: Matter | None = None
        self.call: CallRequest | None = None
        self.meeting_number = ""
        self.meeting_starts_at = UNSCHEDULED

    @property
    def number(self) -> str:
        """The reference number of the story's matter."""
        return self.numbers[0]

    @property
    def community(self) -> str:
        """The code of the story's community."""
        return self.story.first.community

    @property
    def opened_matter(self) -> Matter:
        """The story's matter; reading it before the matter is opened raises `BadStory`."""
        if self.matter is None:
            raise BadStory(f"{self.story.key}: no matter yet")
        return self.matter

    def _update_matter(self, matter: Matter) -> None:
        previous_holder = self.matter.holder if self.matter else None
        if previous_holder is not None and previous_holder.key != matter.holder.key:
            self.previous_holder = previous_holder
        self.matter = matter
        self.stage.action_count += 1

    def _get_worker(self) -> Viewer:
        return self.staff.get_worker(self.community, self.turn)

    def _get_colleague(self) -> Viewer:
        return self.staff.get_other_colleague(self.community, self._get_assignee_staff().ref)

    def _get_assignee_staff(self) -> Viewer:
        return self.staff.get_unit_responder(self.opened_matter.holder, self.turn)

    def _get_step_date(self, step: StoryStep, fact_name: str) -> date:
        return to_local_date(self.now) + timedelta(days=int(step.fact[fact_name]))

    def _step_accept(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the responsible unit accepts the story's matter."""
        self.owners.add(self.opened_matter.holder)
        self._update_matter(
            unit_actions.accept_matter(
                number=self.number, by=self._get_assignee_staff(), now=self.now, text=step.text()
            )
        )

    def _step_decline(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the unit declines the story's matter."""
        self._update_matter(
            unit_actions.decline_matter(
                number=self.number, reason=step.text(), by=self._get_assignee_staff(), now=self.now
            )
        )

    def _step_hand_over(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the responsible unit proposes to hand the matter to another unit."""
        unit = self.staff.groups[step.fact["to"]]
        by = self._get_assignee_staff()
        self._update_matter(
            unit_actions.propose_matter_handover(number=self.number, unit=unit, text=step.text(), by=by, now=self.now)
        )

    def _step_take_over(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the other unit agrees to take the matter over."""
        new_holder = self.staff.groups[step.fact["to"]]
        by = self.staff.get_unit_responder(new_holder, self.turn)
        self.owners.add(new_holder)
        self._update_matter(
            unit_actions.accept_or_refuse_handover(
                number=self.number, agreed=True, text=step.text(), by=by, now=self.now
            )
        )

    def _step_assign(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the sub-district office assigns the matter to a unit."""
        unit = self.staff.groups[step.text("to")]
        self._update_matter(
            matters.assign_matter_to_unit(
                number=self.number,
                unit=unit,
                by=self.staff.get_office_member(self.turn),
                now=self.now,
                message=step.text(),
            )
        )

    def _step_promise(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the responsible unit's commitment and its due date."""
        self.owners.add(self.opened_matter.holder)
        self._update_matter(
            unit_actions.make_commitment(
                number=self.number,
                what=step.text("what"),
                due=self._get_step_date(step, "due"),
                by=self._get_assignee_staff(),
                now=self.now,
            )
        )

    def _step_propose_date(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the responsible unit proposes a new due date."""
        self._update_matter(
            unit_actions.propose_commitment_date(
                number=self.number,
                due=self._get_step_date(step, "due"),
                text=step.text(),
                by=self._get_assignee_staff(),
                now=self.now,
            )
        )

    def _step_agree_date(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that a community worker grants or refuses the proposed due date."""
        agreed = step.do == "agree_date"
        self._update_matter(
            matters.decide_extension_request(
                number=self.number, by=self._get_colleague(), now=self.now, agreed=agreed, text=step.text()
            )
        )

    _step_refuse_date = _step_agree_date

    def _step_milestone(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Set the matter's next milestone, and have it approved if it needs approval."""
        self.owners.add(self.opened_matter.holder)
        matter = unit_actions.set_next_milestone(
            number=self.number,
            text=step.text(),
            due=self._get_step_date(step, "due"),
            by=self._get_assignee_staff(),
            now=self.now,
        )
        if matter.proposal:  # further ahead than the unit may set by itself
            matter = matters.decide_extension_request(
                number=self.number, by=self._get_colleague(), now=self.now, agreed=True
            )

        self._update_matter(matter)

    def _step_pause(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Pause the matter's deadline until a given date."""
        self._update_matter(
            deadlines.pause_matter_clock(
                number=self.number,
                reason=step.text("reason"),
                until=self._get_step_date(step, "until"),
                text=step.text(),
                by=self._get_worker(),
                now=self.now,
            )
        )

    def _build_step_photos(self, step: StoryStep) -> list[Photo]:
        caption = step.text("photo")
        return [Photo(get_demo_photo(caption, self.story.key), caption)] if caption else []

    def _step_progress(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the responsible unit's progress report, with its photo if any."""
        self._update_matter(
            unit_actions.report_matter_progress(
                number=self.number,
                text=step.text(),
                by=self._get_assignee_staff(),
                now=self.now,
                photos=self._build_step_photos(step),
            )
        )

    def _step_deliver(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the responsible organisation fulfils its open commitment on the story's matter."""
        open_commitments = self.opened_matter.commitments.filter(
            delivered_at=None, dropped_at=None, round=self.opened_matter.round
        )
        self._update_matter(
            unit_actions.deliver_commitment(
                number=self.number,
                commitment=open_commitments.get().uuid,
                text=step.text(),
                photos=self._build_step_photos(step),
                by=self._get_assignee_staff(),
                now=self.now,
            )
        )

    def _step_explain(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the responsible unit's explanation of why the matter cannot be solved."""
        self.owners.add(self.opened_matter.holder)
        self._update_matter(
            unit_actions.explain_why_matter_unsolvable(
                number=self.number,
                text=step.text(),
                ground=step.text("ground"),
                by=self._get_assignee_staff(),
                now=self.now,
            )
        )

    def _choose_who_records_rating(self, voice_index: int, channel: str) -> Viewer:
        """Return the user who records a resident's rating of how a matter was handled.

        This is the resident if the receipt is used. Otherwise it is the call-back worker if the committee or
        the office held the matter, or else a colleague of the worker who recorded the voice.
        """
        if channel == "slip":
            return Viewer(slips=frozenset({self.numbers[voice_index]}))
        # `level` is how high a unit stands: the committee and the office are at the community's level or above.
        if any(owner.level >= EscalationLevel.COMMUNITY for owner in self.owners):
            return self.staff.viewers[CALLBACK]
        return self.staff.get_other_colleague(self.community, self.recorders[voice_index])

    def _step_judge(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record a resident's evaluation of the matter."""
        voice_index = int(step.fact["who"])
        channel = step.text("how")
        self._update_matter(
            evaluations.record_evaluation(
                voice=self.numbers[voice_index],
                heard=step.fact["heard"],
                solved=step.fact["solved"],
                satisfied=step.fact["satisfied"],
                how=channel,
                by=self._choose_who_records_rating(voice_index, channel),
                now=self.now,
                comment=step.text("comment"),
                for_unit=True,  # the resident was told that the responsible unit will read the comment
            )
        )

    def _step_reply(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the unit's reply to a resident's evaluation."""
        # An evaluation of "not solved", or a reopening, may have passed the matter to a higher unit by now.
        # The reply is that of the unit whose work was evaluated, which is then the previous holder.
        replying_unit = self.previous_holder or self.opened_matter.holder
        self._update_matter(
            unit_actions.reply_to_evaluation(
                number=self.number,
                text=step.text(),
                by=self.staff.get_unit_responder(replying_unit, self.turn),
                now=self.now,
            )
        )

    def _step_say_again(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the resident raises the matter again, using the receipt."""
        voice = self.numbers[int(step.fact["who"])]
        slip = Viewer(slips=frozenset({voice}))
        # `for_unit`: the resident was told that the responsible unit will read the text.
        self._update_matter(
            evaluations.reopen_closed_matter(voice=voice, text=step.text(), for_unit=True, by=slip, now=self.now)
        )

    def _step_call(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record that the responsible organisation asks community staff to phone the resident."""
        self.call = unit_actions.request_call_to_reporting_resident(
            number=self.number, text=step.text(), by=self._get_assignee_staff(), now=self.now
        )
        self.stage.action_count += 1

    def _step_called(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the outcome of the call to the resident that the responsible organisation asked for."""
        if self.call is None:
            raise BadStory(f"{self.story.key}: nobody asked to be called")
        matters.record_call_outcome(request=self.call, outcome=step.text(), by=self._get_worker(), now=self.now)
        self.stage.action_count += 1

    def _step_silence(self, _step: StoryStep, _beat: StoryEvent) -> None:
        """Check that the demo matter closed automatically because no resident rated the result in time."""
        self.opened_matter.refresh_from_db()
        if self.opened_matter.outcome != "unjudged":
            raise BadStory(f"{self.story.key}: {self.opened_matter.phase} {self.opened_matter.outcome}")

    def _step_meeting(self, step: StoryStep, beat: StoryEvent) -> None:
        """Schedule and announce the meeting that was requested for the matter."""
        meeting = find_pending_meeting(self.number)
        if meeting is None:
            raise BadStory(f"{self.story.key}: no meeting was asked for")

        self.meeting_number = meeting.thread.number
        starts_at = beat.meeting_at or self.now + timedelta(days=7)
        self.meeting_starts_at = starts_at.replace(second=0)
        meetings.call_meeting(
            number=self.meeting_number,
            title=step.text("title"),
            notice=step.text(),
            starts_at=self.meeting_starts_at,
            room="社区议事厅",
            by=self.staff.get_office_member(self.turn),
            now=self.now,
        )
        self.stage.action_count += 1

    def _step_meeting_done(self, step: StoryStep, _beat: StoryEvent) -> None:
        """Record the meeting's attendance and result, and close the meeting."""
        by = self.staff.get_office_member(self.turn)
        number = self.meeting_number
        arrived_at = self.meeting_starts_at + timedelta(minutes=3)

        committee = self.staff.groups[f"{self.community}:committee"]
        for office in list_office_holders(committee, to_local_date(self.now)):
            meetings.sign_in_attendee(number=number, office=office, at=arrived_at, by=by, now=self.now)

        for story_voice in (self.story.first, *self.story.also):
            if story_voice.speaker:
                meetings.sign_in_attendee(
                    number=number, person=self.stage.get_speaker(story_voice), at=arrived_at, by=by, now=self.now
                )
                self.stage.action_count += 1

        meetings.record_agenda_item_result(number=number, order=1, text=step.text(), by=by, now=self.now)
        meetings.close_meeting(number=number, summary=step.text(), by=by, now=self.now)
        self.opened_matter.refresh_from_db()
        self.stage.action_count += 3
