"""The staff actions on a voice: open a matter, link it to one, answer it, transfer it or refer it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from functools import cached_property, partial
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.actions import attention, intake, linking, location, matters
from mulin.apps.voice.actions.locking import require_active_voice, require_voice_waiting
from mulin.apps.voice.desk.acceptance import OMIT_WORDS, USE_WORDS, Acceptance
from mulin.apps.voice.desk.act_days import with_act_day
from mulin.apps.voice.desk.attention import read_seen_additions
from mulin.apps.voice.desk.bulk import read_selected_reference_numbers
from mulin.apps.voice.desk.dispatches import describe_new_dispatch
from mulin.apps.voice.desk.joined_words import add_dispatch_text_field, build_release_actions, is_text_held_back
from mulin.apps.voice.desk.matter_forms import MAX_LISTED_MATTERS, group_matter_choices
from mulin.apps.voice.desk.saved_phrases import with_saved_replies
from mulin.apps.voice.desk.tickets import build_ticket_actions
from mulin.apps.voice.desk.transcripts import (
    TranscriptsForm,
    build_drafts_form,
    confirm_shown_drafts,
    follow_corrected_drafts,
)
from mulin.apps.voice.forms import LocateForm, OpenMatterForm, TransferVoiceForm, build_single_textarea_form
from mulin.apps.voice.forms.intake import build_public_textarea_form, prefill_home_visit
from mulin.apps.voice.forms.matter_handling import ChooseMatterForm
from mulin.apps.voice.group_replies import is_pasted_from_group
from mulin.apps.voice.models import Matter, Transcript, Voice
from mulin.apps.voice.queries import categories, voices
from mulin.apps.voice.queries.categories import CategorySuggestion
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.apps.voice.queries.same_problem import list_nearby_matters, list_nearby_reports
from mulin.apps.voice.queries.similar import SimilarItem, build_matter_item, find_similar_items
from mulin.apps.voice.queries.similarity_index import UNCLOSED_PHASES
from mulin.apps.voice.queries.transcripts import build_worded_voice, list_voice_transcripts
from mulin.apps.voice.rules.rounds import RECURRENCE_DAYS
from mulin.apps.voice.rules.state import Outcome
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import get_community_committee
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.queries import get_community_path, is_community_alone, list_communities
from mulin.core.records.numbering import parse_register_number
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request
from mulin.core.workbench import Action

EXCERPT_LENGTH = 40
BACK_TO_NEXT = "next"  # as `back`: the worker goes through the list one voice after the other


class _TriageResult(NamedTuple):
    """The success message of a step that handles a waiting voice, and the page to which the step leads."""

    message: str
    url: str


def _format_voice_choice(voice: Voice) -> tuple[str, str]:
    number = voice.thread.number
    return number, f"{voice.shown_words[:EXCERPT_LENGTH]} · {voice.shown_where or voice.place.title} · {number}"


class VoiceActions:
    """The actions on one voice for one viewer, with the similar items and suggestions shown while it waits."""

    def __init__(self, request: Request, voice: Voice, now: datetime) -> None:
        self.request = request
        self.voice = voice
        self.now = now
        self.viewer = request.viewer
        self.number = voice.thread.number
        self.back_url = request.POST.get("back") or request.GET.get("back", "")
        words_choice = request.GET.get("words", "")
        self.words_choice = words_choice if words_choice in {USE_WORDS, OMIT_WORDS} else ""
        self.is_waiting = voice.state == Voice.State.WAITING
        self.may_open = gate.has_permission(self.viewer, "matter.open", voice)
        self.may_set_up = self.viewer.can_somewhere("access.manage")
        self.offers_suggestions = self.is_waiting and self.may_open and voice.words.shredded_at is None

    @cached_property
    def transcripts(self) -> list[Transcript]:
        """Return the transcripts of the voice's recordings."""
        return list_voice_transcripts(self.voice)

    @cached_property
    def worded_voice(self) -> Voice:
        """Return the voice with what its recordings say as its words, with the drafts that the page shows."""
        return build_worded_voice(self.voice, self.transcripts, with_drafts=not self.drafts_form.unseen_names)

    @cached_property
    def drafts_form(self) -> TranscriptsForm:
        """Return the drafts that accepting the voice confirms."""
        return build_drafts_form(self.request, self.transcripts)

    @cached_property
    def ticked_voices(self) -> list[Voice]:
        """Return the other voices that were ticked to become one matter with this voice."""
        if not self.offers_suggestions or "together" not in self.request.GET:
            return []

        numbers = read_selected_reference_numbers(self.request, "together")
        if not numbers:
            return []
        ticked = voices.list_ticked_voices(self.viewer, numbers, heaps=False)  # not widened to identical texts
        return list(ticked.exclude(pk=self.voice.pk))

    @cached_property
    def similar(self) -> Sequence[SimilarItem]:
        """Return the matters at this voice's place, and what is similar to it except the voices with identical text."""
        if not self.offers_suggestions or self.ticked_voices:
            return []

        text = self.worded_voice.shown_words
        matches = find_similar_items(
            text, viewer=self.viewer, path=self.voice.place_path, now=self.now, without=self.number
        )
        nearby = list_nearby_matters(self.worded_voice, self.viewer)
        same_kind = [build_matter_item(matter, is_likely=True) for matter, is_same_kind in nearby if is_same_kind]
        same_place = [build_matter_item(matter, is_likely=False) for matter, _is_same_kind in nearby]

        items: dict[Matter | Voice, SimilarItem] = {}
        for item in (*same_kind, *matches, *same_place):
            items.setdefault(item.row, item)
        return [item for row, item in items.items() if row not in self.identical_voices]

    @cached_property
    def identical_voices(self) -> Sequence[Voice]:
        """Return the other waiting voices with identical text, with only their keys."""
        return list(voices.list_identical_voices(self.voice, self.viewer).only("pk")) if self.offers_suggestions else []

    @cached_property
    def identical_count(self) -> int:
        """Return the number of other waiting voices with identical text."""
        return len(self.identical_voices)

    @cached_property
    def category_suggestions(self) -> Sequence[CategorySuggestion]:
        """Return the categories suggested by the voice's words; a recording or a photo alone has none."""
        if not self.offers_suggestions or self.worded_voice.has_no_words:
            return []
        return categories.suggest_categories(self.worded_voice.shown_words)

    @cached_property
    def next_voice_number(self) -> str:
        """Return the next report's number if the worker is going through the waiting list one by one."""
        return voices.find_next_waiting_voice_number(self.voice, self.viewer) if self.back_url == BACK_TO_NEXT else ""

    def _find_next_url(self, default_url: str) -> str:
        """Return the URL of the next voice, or of the intake page or batch from which the worker came.

        `back_url` holds `BACK_TO_NEXT`, "line" for the intake page, or the UUID of a batch.
        """
        if self.back_url == BACK_TO_NEXT:
            next_number = voices.find_next_waiting_voice_number(self.voice, self.viewer)
            if not next_number:
                return reverse("voice:pile")
            return reverse("voice:voice_desk", args=[next_number], query={"back": BACK_TO_NEXT})
        if self.back_url == "line":
            return reverse("voice:intake")
        try:
            return reverse("voice:stack", args=[UUID(self.back_url)])
        except ValueError:
            return default_url

    def _wrap_triage_action_with_redirect(
        self, step: Callable[[dict[str, Any]], _TriageResult]
    ) -> Callable[[Any], str]:
        """Turn `step`, which takes cleaned data, into an `Action.run`, which takes a form and returns a URL."""

        def run_and_redirect(form: Any) -> str:
            # A speaker can add to a report while a worker has it open. The form posts how many additions its page
            # showed, and the step is refused if there are more by now.
            attention.require_nothing_added_since(self.voice, read_seen_additions(self.request))
            try:
                message, url = step(form.cleaned_data)
            except Http404 as missing:
                raise Refusal(_("未找到该事项，请核对编号。")) from missing
            except Refusal as refusal:
                if self.is_waiting:
                    raise
                # The voice had already stopped waiting when this request came in.
                raise Refusal(_("该诉求刚被同事处理，您填写的内容未保存。")) from refusal

            # The tag tells the browser to discard its saved draft of the acceptance form.
            messages.success(self.request, message, extra_tags=f"draft-open-{self.number}{self.words_choice}")

            # The writer of a report pasted from a chat group gets the reply only if the worker posts it in that group.
            # The page with that post is therefore never skipped in favour of the next voice.
            leads_to_group_post = url == reverse("group-post", args=[self.number])
            return url if leads_to_group_post else self._find_next_url(url)

        return run_and_redirect

    @cached_property
    def acceptance(self) -> Acceptance:
        """Return what the form for accepting the voice proposes."""
        return Acceptance(self.worded_voice, self.category_suggestions, self.words_choice, to_local_date(self.now))

    def _map_voices_to_accept_together(self) -> dict[Voice, bool]:
        """Return the voices that may join the new matter, each with whether its box starts ticked."""
        if self.ticked_voices or not self.offers_suggestions:
            return dict.fromkeys(self.ticked_voices, True)

        nearby = list_nearby_reports(self.worded_voice, self.viewer)
        candidates = {other: is_same for other, is_same in nearby if other not in self.identical_voices}
        for match in self.similar:
            if isinstance(match.row, Voice):
                candidates.setdefault(match.row, False)
        return candidates

    def _build_new_matter_form(self, *form_args: Any) -> OpenMatterForm:
        candidates = self._map_voices_to_accept_together()
        return self.acceptance.build_form(
            *form_args,
            ticked=[other.thread.number for other, is_ticked in candidates.items() if is_ticked],
            near=[_format_voice_choice(candidate) for candidate in candidates],  # the choices of `together`
            same=self.identical_count,  # if above 0, a checkbox offers to accept the identical voices too
        )

    def _build_link_form(self, *form_args: Any) -> ChooseMatterForm:
        """Build the form for linking, which lists the similar matters and the community's latest open ones."""
        similar = [match.row for match in self.similar if isinstance(match.row, Matter)]
        nearby = Matter.objects.filter(
            place_path__below=get_community_path(self.voice.place_path), phase__in=UNCLOSED_PHASES
        )
        nearby = gate.filter_visible(nearby.exclude(pk__in=[matter.pk for matter in similar]), self.viewer, "list")
        latest = list(nearby.select_related("thread").order_by("-opened_at", "-pk")[:MAX_LISTED_MATTERS])

        withdrawn = Matter.objects.filter(
            place_path__below=get_community_path(self.voice.place_path),
            outcome=Outcome.WITHDRAWN,
            closed_at__gte=self.now - timedelta(days=RECURRENCE_DAYS),
        )
        sections = {
            _("疑似同一事项"): similar,
            _("本社区在办事项"): latest,
            _("已撤回的事项（关联后恢复办理）"): list(
                withdrawn.select_related("thread").order_by("-closed_at", "-pk")[:MAX_LISTED_MATTERS]
            ),
        }

        form = ChooseMatterForm(*form_args, matters=group_matter_choices(sections), same=self.identical_count)
        add_dispatch_text_field(form, self.voice, None, self.now)
        return form

    @cached_property
    def lacks_committee(self) -> bool:
        """Return whether the voice's community has no committee yet, which every new matter needs."""
        if not self.is_waiting or self.voice.place.kind == PlaceKind.STREET:
            return False
        try:
            get_community_committee(self.voice.place_path)
        except Refusal:
            return True
        return False

    def _open_matter(self, data: dict[str, Any]) -> _TriageResult:
        best_category = self.category_suggestions[0].code if self.category_suggestions else ""
        if kind := self.acceptance.problem.kind:
            best_category = kind.category

        with write_to_register(by=self.viewer, now=self.now):
            confirm_shown_drafts(self.drafts_form, self.voice, self.viewer, self.now)
            data["dispatch_text"] = follow_corrected_drafts(data, self.worded_voice, self.voice, self.now)
            matter = matters.open_matter(
                number=self.number, by=self.viewer, now=self.now, suggested=best_category, **data
            )

        message = _("已受理，编号仍为 %(number)s。") % {"number": self.number}
        if matter.has_standard_title:
            message += _("标题：%(title)s。") % {"title": matter.title}
        assigned_unit = data["ask"]
        if assigned_unit:
            message += describe_new_dispatch(self.number, assigned_unit.title, self.now)
        return _TriageResult(message, reverse("voice:matter_desk", args=[self.number]))

    def _link_to_matter(self, data: dict[str, Any]) -> _TriageResult:
        into = parse_register_number(data["number"])
        text = data["dispatch_text"]
        is_held_back = is_text_held_back(self.voice, text, find_matter_by_number(into), self.now)
        linking.link_voice_to_matter(
            voice=self.number,
            matter=into,
            reason=data["reason"],
            same=data["same"],
            dispatch_text="" if is_held_back else text,
            by=self.viewer,
            now=self.now,
            on=data["on"],
        )

        message = _("%(number)s 已合并到 %(into)s。") % {"number": self.number, "into": into}
        if is_held_back:
            message += _("该诉求可能涉及承办单位自己的人员，原话未发给单位。如不涉及，请在诉求页面点“发给承办单位”。")
        return _TriageResult(message, reverse("voice:matter_desk", args=[into]))

    def _get_url_after_reply(self) -> str:
        """Return the waiting list's URL, or for a report pasted from a chat group, that of the reply to post there."""
        if not is_pasted_from_group(self.voice):
            return reverse("voice:pile")

        self.voice.refresh_from_db(fields=["place_path"])  # a reply from before a move leaves it with the old community
        is_in_sight = self.viewer.can("voice.read", self.voice.place_path)
        return reverse("group-post", args=[self.number]) if is_in_sight else reverse("voice:pile")

    def _answer_directly(self, data: dict[str, Any]) -> _TriageResult:
        intake.answer_voice_directly(number=self.number, text=data["text"], by=self.viewer, now=self.now, on=data["on"])
        return _TriageResult(_("%(number)s 已答复。") % {"number": self.number}, self._get_url_after_reply())

    def _refer_elsewhere(self, data: dict[str, Any]) -> _TriageResult:
        intake.refer_voice_elsewhere(
            number=self.number, where=data["text"], by=self.viewer, now=self.now, on=data["on"]
        )
        return _TriageResult(_("%(number)s 已转外部门。") % {"number": self.number}, self._get_url_after_reply())

    def _transfer_to_community(self, data: dict[str, Any]) -> _TriageResult:
        location.transfer_voice_to_community(number=self.number, by=self.viewer, now=self.now, **data)
        message = _("已转给%(place)s，编号和时限不变。") % {"place": data["community"].title}
        return _TriageResult(message, reverse("voice:pile"))

    def _build_triage_actions(self) -> dict[str, Action]:
        triage_action = partial(
            Action,
            guard=partial(require_voice_waiting, self.voice),
            success="",
            group=_("其他处理方式"),
            intro="voice/seen_additions.html",
        )
        referral_help = _("反映人可凭回执查看。内容将记入公开台账，请勿填写反映人的姓名和门牌。")
        answer = triage_action(
            pgettext("button", "当场答复"),
            self._wrap_triage_action_with_redirect(self._answer_directly),
            build_single_textarea_form(_("答复内容（不公开）"), _("反映人可凭回执查看。")),
            note=_("答复后该诉求即结案，答复有误可更正。"),
            icon="message-circle-heart",
            frequent=True,
        )
        refer = triage_action(
            _("转外部门"),
            self._wrap_triage_action_with_redirect(self._refer_elsewhere),
            build_public_textarea_form(_("转办部门和联系人（公开）"), referral_help),
            note=_("适用于应由外部门办理的诉求，转出后不再计时。"),
            icon="log-out",
        )

        actions = {
            "open": triage_action(
                _("受理"),
                self._wrap_triage_action_with_redirect(self._open_matter),
                self._build_new_matter_form,
                button=_("受理，下一条") if self.next_voice_number else "",
                alternatives="voice/accept_alternatives.html",
                intro="voice/accept_intro.html",
                icon="inbox",
                fields="voice/accept_fields.html",
                # A draft typed with the words filled in must not bring them back once the worker does without them.
                draft=f"open-{self.number}{self.words_choice}",
            ),
            "link": triage_action(
                _("合并到已有事项"),
                self._wrap_triage_action_with_redirect(self._link_to_matter),
                self._build_link_form,
                frequent=True,
                note=_("办理时限以最早的诉求为准。事项办结后，也会回访这位反映人。"),
                icon="merge",
            ),
            "answer": with_saved_replies(self.request, answer),
            "elsewhere": triage_action(
                _("转其他社区"),
                self._wrap_triage_action_with_redirect(self._transfer_to_community),
                partial(TransferVoiceForm, communities=list_communities()),
                note=_("编号和时限不变，由接收社区继续办理。"),
                offered=not is_community_alone(),
                icon="send",
            ),
            "refer": with_saved_replies(self.request, refer),
        }
        return {name: with_act_day(action) for name, action in actions.items()}

    def build_permitted_actions(self) -> dict[str, Action]:
        """Return the actions on the voice that the viewer is permitted."""
        actions = self._build_triage_actions() if self.may_open else {}
        if self.may_open:
            actions |= build_ticket_actions(self.viewer, self.voice, self.now)
            actions |= build_release_actions(self.voice, self.viewer, self.now)
        if gate.has_permission(self.viewer, "voice.record", self.voice):
            actions["locate"] = Action(
                _("补充位置"),
                lambda form: location.set_voice_location(
                    number=self.number, by=self.viewer, now=self.now, **form.cleaned_data
                ),
                partial(LocateForm, initial={"text": self.voice.shown_where, **prefill_home_visit(self.voice)}),
                guard=partial(require_active_voice, self.voice),
                button=_("保存"),
                icon="map-pin",
                group=_("整理"),
            )
        return actions
