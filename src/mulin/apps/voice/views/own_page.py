"""Rendering a report's own page, which is also its receipt, as far as the browser's access allows."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property

from django.forms import HiddenInput
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.forms import ReceiptForm, SupplementForm, prefix_form_ids
from mulin.apps.voice.forms.door_question import DoorQuestionForm
from mulin.apps.voice.forms.evaluations import AfterEvaluationForm, OwnEvaluationForm
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import tracking
from mulin.apps.voice.queries.home_visits import should_ask_for_door
from mulin.apps.voice.queries.nudges import has_nudged_today, require_matter_to_nudge
from mulin.apps.voice.queries.own_reports import FreshEvaluation, find_fresh_evaluation
from mulin.apps.voice.queries.speaker_choices import can_make_choices
from mulin.apps.voice.queries.standing import Standing, build_matter_standing, build_voice_standing, name_unit_briefly
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.queries.voices import SpeakerPage, build_speaker_page
from mulin.apps.voice.views.me_too import build_card_sign_in_url
from mulin.apps.voice.views.receipt_printing import build_print_url, find_session_secret
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import TokenForm
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import upcoming
from mulin.core.places.models import Kind
from mulin.core.refusals import find_refusal
from mulin.core.web.pages import Request


@dataclass(frozen=True)
class ReportForms:
    """The forms of a report's page; a view passes in the one that it shows again with its errors."""

    evaluation: OwnEvaluationForm = field(default_factory=OwnEvaluationForm)
    supplement: SupplementForm = field(default_factory=SupplementForm)
    recurrence: SupplementForm = field(default_factory=SupplementForm)  # to report that the problem is back
    after_evaluation: AfterEvaluationForm = field(default_factory=AfterEvaluationForm)
    door: DoorQuestionForm | None = None  # its blank form depends on the report
    press: TokenForm = field(default_factory=lambda: TokenForm(auto_id=False))  # for a key that is a form by itself

    @property
    def is_reason_refused(self) -> bool:
        """Whether 没解决 came back with a mistake, which its sheet then shows."""
        return bool(self.evaluation.errors) and self.evaluation["solved"].value() == "no"


@dataclass
class OwnPage:
    """What a report's page shows. Anybody with its number reads the public progress."""

    request: Request
    voice: Voice
    now: datetime

    @property
    def number(self) -> str:
        """The report's number."""
        return self.voice.thread.number

    @cached_property
    def is_unlocked(self) -> bool:
        """Whether the browser may read her words and answers, withdraw, and change the settings."""
        return gate.has_permission(self.request.viewer, "own", self.voice)

    @cached_property
    def is_own(self) -> bool:
        """Whether the browser may rate, add and nudge, which one that only remembers the report may too."""
        return self.is_unlocked or gate.has_permission(build_phone_viewer(self.request), "own", self.voice)

    @cached_property
    def speaker(self) -> SpeakerPage:
        """The report's matter, and what its speaker has added and may do."""
        return build_speaker_page(self.voice, now=self.now)

    @property
    def matter(self) -> Matter | None:
        """The matter that the report is part of."""
        return self.speaker.matter

    @property
    def may_act(self) -> bool:
        """Whether the report stands, and the browser is its speaker's."""
        return self.is_own and self.speaker.is_active

    @property
    def may_judge(self) -> bool:
        """Whether the page asks her if it is solved."""
        return self.is_own and self.speaker.may_judge

    @cached_property
    def fresh_evaluation(self) -> FreshEvaluation | None:
        """The rating that she has just given."""
        return find_fresh_evaluation(self.voice, now=self.now) if self.matter and self.may_act else None

    @cached_property
    def secret(self) -> str:
        """The receipt's code, while the session that made the report can still derive it."""
        return find_session_secret(self.request, self.voice) if self.is_unlocked else ""

    @property
    def print_url(self) -> str:
        """The address of the receipt as a PDF."""
        return build_print_url(self.number, self.secret, self.now)

    @cached_property
    def _matter_lines(self) -> list[HistoryLine]:
        return build_thread_history(self.matter.thread) if self.matter else []

    @cached_property
    def result(self) -> HistoryLine | None:
        """What the unit says that it has done, once the work has ended."""
        if self.matter is None or not self.speaker.is_active:
            return None
        return tracking.find_shown_result(self.matter, self._matter_lines, is_for_speaker=self.is_own)

    @cached_property
    def standing(self) -> Standing:
        """The next step or the result."""
        if self.matter and self.speaker.is_active:
            return build_matter_standing(self.matter, self.now)

        standing = build_voice_standing(self.voice, self.now)
        if self.is_unlocked and self.speaker.answer:
            return replace(standing, notes=(self.speaker.answer,))
        return standing

    @property
    def asks_code_at_once(self) -> bool:
        """Whether the code's field stands on the page: whoever scans a receipt now has probably come to rate."""
        return not self.is_own and self.standing.awaits_rating

    @property
    def unit_name(self) -> str:
        """What residents call the responsible unit."""
        return name_unit_briefly(self.matter.holder) if self.matter else ""

    @cached_property
    def track(self) -> tracking.Track:
        """The steps so far."""
        steps = []
        if self.matter:
            own_number = self.number if self.is_own else ""
            steps = tracking.list_matter_steps(self.matter, self._matter_lines, self.now, own_number=own_number)
        elif self.is_unlocked:
            steps = tracking.list_voice_steps(self.speaker.story, self.now)

        if self.is_own:
            shows_words = self.is_unlocked and self.voice.words.shredded_at is None
            steps = tracking.add_own_steps(steps, self.voice, self.speaker.added if shows_words else (), self.now)
        return tracking.fold_steps(
            steps or [tracking.build_report_step(self.voice, self.now, is_own=False)], self.result
        )

    @cached_property
    def announced_meetings(self) -> list[Meeting]:
        """The meetings in which she can still take part; she may have left no telephone to be told of them."""
        numbers = {self.number, self.matter.thread.number} if self.matter else {self.number}
        return upcoming.list_announced_meetings(numbers, today=to_local_date(self.now))

    @cached_property
    def may_nudge(self) -> bool:
        """Whether 催一催 is offered."""
        matter = self.matter
        return self.may_act and matter is not None and not find_refusal(lambda: require_matter_to_nudge(matter))

    @property
    def has_nudged_today(self) -> bool:
        """Whether today's nudge is used up."""
        return self.matter is not None and has_nudged_today(self.matter, self.number, self.now)

    @property
    def may_report_danger(self) -> bool:
        """Whether 有危险 is offered: nobody knows of a danger yet, and the page does not ask about one."""
        return self.may_act and not (self.standing.is_ended or self.voice.danger or self.voice.is_danger_in_question)

    @cached_property
    def asks_for_door(self) -> bool:
        """Whether the job is in her flat, and she has yet to say if whoever comes may see her door."""
        return self.is_unlocked and not self.voice.at_home and should_ask_for_door(self.voice, self.matter)

    @property
    def may_retype_door(self) -> bool:
        """Whether she has answered that, and her door is not one of the register's."""
        voice = self.voice
        return self.is_unlocked and voice.at_home and voice.place.kind != Kind.DOOR and can_make_choices(voice)

    @property
    def neighbour_count(self) -> int:
        """How many others have reported the same matter."""
        return max(self.matter.speaker_count + self.matter.follower_count - 1, 0) if self.matter else 0

    @property
    def card_sign_in_url(self) -> str:
        """Where somebody who only joined a matter proves who she is, so that she may rate; "" once signed in."""
        return "" if self.request.viewer.person else build_card_sign_in_url(self.number)


def _prepare_forms(page: OwnPage, forms: ReportForms) -> None:
    """Give each form its own labels and HTML ids, and keep the photos of one that was refused."""
    forms.supplement.set_text_label(_("还有什么情况"))
    forms.recurrence.set_text_label(_("现在的情况"))
    if page.fresh_evaluation:
        forms.after_evaluation.fit_to_evaluation(page.fresh_evaluation.evaluation)

    prefix_form_ids(forms.evaluation, "judge")
    prefix_form_ids(forms.supplement, "more")
    prefix_form_ids(forms.recurrence, "again")
    prefix_form_ids(forms.after_evaluation, "after")
    for form in (forms.evaluation, forms.supplement, forms.recurrence, forms.after_evaluation):
        form.keep_photos()


def _build_code_form(number: str) -> ReceiptForm:
    form = ReceiptForm(initial={"number": number})
    form.fields["number"].widget = HiddenInput()
    return form


def render_own_page(
    request: Request, voice: Voice, forms: ReportForms | None = None, *, is_new: bool = False, status: int = 200
) -> HttpResponse:
    """Render a report's page; `is_new` thanks her for it and shows its code."""
    page = OwnPage(request, voice, timezone.now())
    forms = forms or ReportForms()
    _prepare_forms(page, forms)

    context = {
        "page": page,
        "own": page.speaker,
        "voice": voice,
        "number": page.number,
        "forms": forms,
        "door_form": forms.door or DoorQuestionForm(voice=voice),
        "code_form": _build_code_form(page.number),
        "back": "said" if is_new else "",
    }
    response = render(request, "voice/slip.html", context, status=status)
    # The Back button must not restore words after the phone has forgotten them, or a form token that is used up.
    response.headers["Cache-Control"] = "private, no-store"
    return response
