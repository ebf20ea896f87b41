"""Running a demo story through the real actions, in time order."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import datetime, timedelta

from mulin.apps.voice.actions import intake, linking, matters, released_words
from mulin.apps.voice.actions.intake import ANONYMOUS, Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.kinds import suggest_kinds
from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.core.gate import ANONYMOUS as PASSER_BY
from mulin.core.gate import Viewer
from mulin.core.people.queries.details_in_text import remove_personal_details
from mulin.demo.context import FORM_KEY_PREFIX, build_story_form_token
from mulin.demo.schedule import StoryEvent, pick_time_report_was_made, schedule_story_events
from mulin.demo.stories import BadStory, StoryStep, StoryVoice
from mulin.demo.story_steps import StorySteps, get_code_for_label


class StoryPlayer(StorySteps):
    """The runner of one demo story: it records the voices, opens the matter and dispatches each step."""

    def run_story(self) -> Iterator[datetime]:
        """Yield the time of each story event, and perform the event when resumed."""
        for event in schedule_story_events(self.story):
            at = event.at
            if event.step and event.step.do == "silence":
                at = self._delay_past_rating_period(at)
            yield at
            self.now = at
            self._perform_story_event(event)

    def _delay_past_rating_period(self, planned: datetime) -> datetime:
        """Delay a demo event until a day after residents' time to rate a matter ends; holidays can extend it."""
        if not self.opened_matter.window_ends:
            return planned
        return max(planned, self.opened_matter.window_ends + timedelta(days=1))

    def _perform_story_event(self, event: StoryEvent) -> None:
        if event.what == "voice":
            self._record_voice(event.voice)
        elif event.what == "open":
            self._open_matter()
        elif event.what == "join":
            matter = linking.link_voice_to_matter(
                voice=self.numbers[event.voice],
                matter=self.number,
                by=self._get_worker(),
                now=self.now,
                reason="同一件事",
            )
            self._pass_released_words(self.numbers[event.voice])
            self._update_matter(matter)
        elif event.step is not None:
            step = event.step
            # A step's `do` value in the TOML file names its handler: "accept" runs _step_accept.
            handler: Callable[[StoryStep, StoryEvent], None] | None = getattr(self, f"_step_{step.do}", None)
            if handler is None:
                raise BadStory(f"{self.story.key}: {step.do}")
            handler(step, event)

    def _pass_released_words(self, number: str) -> None:
        voice = Voice.objects.get(thread__number=number)
        if voice.has_released_words:
            text = released_words.propose_public_words(voice)
            released_words.review_released_words(number=number, text=text, by=self._get_worker(), now=self.now)

    def _record_voice(self, index: int) -> None:
        voice = (self.story.first, *self.story.also)[index]
        place = self.stage.places.get_place(voice.community, voice.door)
        by, speaker = self._choose_recorder_and_speaker(voice, index)
        receipt = intake.record_voice(
            by=by,
            now=self.now,
            words=voice.words.strip(),
            channel=voice.channel,
            kind=voice.kind,
            place=place,
            speaker=speaker,
            where=parse_problem_location(voice.where, home=place),
            heard_at=pick_time_report_was_made(voice, self.now, self.chance),
            words_public=voice.consent,
            words_for_unit=True,
            with_slip=speaker is not ANONYMOUS,
            key=build_story_form_token(self.story.key, index),
        )
        self.numbers[index] = receipt.voice.thread.number
        self.recorders[index] = by.ref
        self.stage.action_count += 1

    def _choose_recorder_and_speaker(self, voice: StoryVoice, index: int) -> tuple[Viewer, Speaker]:
        """Return the user who records a voice (a resident's report), and whose voice it is.

        A worker records it, unless a named resident sends it on the web. `index` is the voice's position in the story.
        """
        # The number picks one of the community's workers in rotation: `turn` is the story's start in that rotation.
        worker = self.staff.get_worker(voice.community, turn=self.turn + index)
        if voice.unit:
            return worker, Speaker(group=self.staff.groups[voice.unit])
        if voice.anonymous or not voice.speaker:
            return worker, ANONYMOUS  # a speaker who gives no name

        person = self.stage.get_speaker(voice)
        if voice.channel != "web":
            return worker, Speaker(person=person)

        # `cards` holds the signed-in user of each resident who has a neighbour card, which serves as their login.
        card_holder = self.stage.cards.get((voice.community, voice.speaker))
        if card_holder is not None:
            return card_holder, Speaker(person=person)

        # Without a card the resident is a visitor who is not signed in, and types a name and telephone.
        return PASSER_BY, Speaker(name=voice.speaker, phone=person.phone)

    def _open_matter(self) -> None:
        story = self.story
        names_by_code = {category.code: category.name for category in DEFAULT_CATEGORIES}
        category_code = get_code_for_label(names_by_code, story.category)
        suggestions = categories.suggest_categories(story.first.words)
        suggested_code = next((suggestion.code for suggestion in suggestions), "")

        fitting_kinds = (kind.code for kind in suggest_kinds(story.title) if kind.category == category_code)
        matter = matters.open_matter(
            number=self.number,
            title=story.title,
            description=story.public,
            where=story.first.where,
            dispatch_text=remove_personal_details(story.first.words.strip(), names=[story.first.speaker]),
            category=category_code,
            problem_kind=next(fitting_kinds, ""),
            suggested=suggested_code,
            klass=story.klass,
            by=self._get_worker(),
            now=self.now,
            ask=self.staff.groups[story.ask],
            key=f"{FORM_KEY_PREFIX}:{story.key}:open",
        )
        self._update_matter(matter)
