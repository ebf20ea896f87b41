"""The form for accepting a report (受理) as one worker is offered it: what is filled in, and why not more."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date
from functools import cached_property
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.desk.public_texts import build_public_words_field
from mulin.apps.voice.forms import OpenMatterForm
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import proposals, response_classes, routes, urgency
from mulin.apps.voice.queries.categories import CategorySuggestion, get_current_category_names
from mulin.apps.voice.queries.dispatches import load_unit_reaches
from mulin.apps.voice.queries.kinds import Problem
from mulin.apps.voice.queries.picked_place import PickedPlace
from mulin.apps.voice.queries.proposals import Reservation
from mulin.apps.voice.queries.routes import UnitSuggestion
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.queries.titles import build_standard_title
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.apps.voice.rules.attachment_roles import WITHHOLDABLE_PHOTO_ROLES
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_units_for_place
from mulin.core.parsing.personal_details import PersonalDetail
from mulin.core.people.queries.details_in_text import find_personal_details
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Attachment

# The values of the URL's `words`, with which a worker overrules whether the report's words are filled in.
USE_WORDS = "use"
OMIT_WORDS = "omit"


class Acceptance:
    """The proposals for accepting one report; `choice` is `USE_WORDS`, `OMIT_WORDS` or ""."""

    def __init__(self, voice: Voice, suggestions: Sequence[CategorySuggestion], choice: str, today: date) -> None:
        self.voice = voice
        self.suggestions = suggestions
        self.today = today
        self.community_path = get_community_path(voice.place_path)
        self.problem, self.category_note = proposals.propose_problem(voice, suggestions)
        self.mention = proposals.find_report_place(voice)

        bare_site = proposals.propose_site(voice, self.mention, quotes_words=False)
        self.units = self._list_units(bare_site)
        route = self._suggest_unit(bare_site, self.problem, self.units)
        self.has_routes = route is not None
        self.route = route if self.problem.category else None

        self.reservation = self._decide_reservation(choice)
        self.site = proposals.propose_site(voice, self.mention, quotes_words=self.reservation is None)

    def _get_location_path(self, site: Site) -> str:
        """Return the path that decides which units are responsible; `place_path` is only where the speaker lives."""
        return site.place.path if site.place else self.voice.place_path

    def _list_units(self, site: Site) -> list[Group]:
        paths = dict.fromkeys([self._get_location_path(site), self.voice.place_path])
        return list(dict.fromkeys(unit for path in paths for unit in list_units_for_place(path)))

    def _suggest_unit(self, site: Site, problem: Problem, units: Sequence[Group]) -> UnitSuggestion | None:
        # The kind's name tells water from gas, also where the words do not.
        words = problem.kind.name if problem.kind and not self.voice.danger else self.voice.shown_words
        path = self._get_location_path(site)
        suggestions = routes.suggest_responsible_units(
            path, [problem.category], units=units, day=self.today, words=words
        )
        return suggestions.get(problem.category)

    def find_route(self, site: Site, problem: Problem) -> UnitSuggestion | None:
        """Return the unit that the routing table names for a problem at a site."""
        return self._suggest_unit(site, problem, self._list_units(site))

    def list_route_sentences(self) -> list[str]:
        """Return the routing rules of the proposed place, each once: a rule for everything serves many categories."""
        path = self._get_location_path(self.site)
        suggestions = routes.suggest_responsible_units(
            path, get_current_category_names(), units=self.units, day=self.today, words=self.voice.shown_words
        )
        return list(dict.fromkeys(suggestion.explanation for suggestion in suggestions.values()))

    def limit_site(self, site: Site, problem: Problem) -> Site:
        """Return as much of a site as may be public."""
        return proposals.limit_site(site, problem, self.voice)

    def _decide_reservation(self, choice: str) -> Reservation | None:
        unit = self.route.unit if self.route else None
        reservation = proposals.find_reservation(
            self.voice, category=self.problem.category, unit=unit, today=self.today
        )
        if not choice or (reservation and reservation.is_final):
            return reservation
        return None if choice == USE_WORDS else Reservation.DECLINED

    @cached_property
    def removed_details(self) -> Sequence[PersonalDetail]:
        """The personal details that were taken out of the text for the unit."""
        if self.reservation:
            return []
        return find_personal_details(self.voice.shown_words, names=list_speaker_names(self.voice))

    @property
    def explanation(self) -> str:
        """Why the text for the unit is empty, and what the worker can do; "" if it is filled in."""
        explanations = {
            Reservation.NO_WORDS: _("该诉求没有文字。请根据录音或照片选择小类、填写派单内容，承办单位听不到录音。"),
            Reservation.PROTECTED: _("该诉求须保密，未填入原话。请概括问题，不要写能认出反映人的细节。"),
            Reservation.NOT_TOLD: _("登记时未告知反映人承办单位会看到原话，因此未填入。请概括问题，或告知本人后填入。"),
            Reservation.OWN_PEOPLE: _("该诉求可能涉及承办单位自己的人员，因此未填入原话。如不涉及，可直接填入。"),
            Reservation.VICTIM: _("该诉求可能涉及人身伤害，因此未填入原话。请概括问题，不要写能认出当事人的细节。"),
            Reservation.DECLINED: _("未填入原话。请概括问题，不要写能认出反映人的细节。"),
        }
        return explanations[self.reservation] if self.reservation else ""

    def list_word_parts(self) -> Iterator[tuple[str, bool]]:
        """Yield the report's words in parts, each with whether it was taken out of the text for the unit."""
        words = self.voice.shown_words
        position = 0
        for detail in self.removed_details:
            yield words[position : detail.start], False
            yield detail.text, True
            position = detail.end
        yield words[position:], False

    @cached_property
    def photos(self) -> QuerySet[Attachment]:
        """The files that came with the report or were added to it."""
        return self.voice.thread.attachments.filter(role__in=WITHHOLDABLE_PHOTO_ROLES).order_by("pk")

    @cached_property
    def reaches(self) -> dict[Group, str]:
        """How each unit would be told of the matter; the community's own committee needs no telling."""
        units = [unit for unit in self.units if unit.kind != GroupKind.COMMITTEE]
        reaches = load_unit_reaches(units)
        return {unit: reaches[unit.pk].description for unit in units}

    def _describe_namesakes(self) -> str:
        """Return the request to name the estate if the proposed location fits several buildings, or ""."""
        mention = self.mention
        if mention is None or len(mention.places) <= 1 or not self.site.where.startswith(mention.name):
            return ""
        names = _("、").join(place.title for place in mention.places)
        return _("原话没有说明是哪一处：%(names)s。请核实后选择小区。") % {"names": names}

    def build_form(self, *form_args: Any, ticked: Sequence[str], **options: Any) -> OpenMatterForm:
        """Build the form; `ticked` are the numbers of the reports that were chosen to be accepted with this one."""
        voice = self.voice
        classes = response_classes.list_response_class_choices(self.today)
        problem = self.problem
        place, where = self.limit_site(self.site, problem)
        initial = {
            "title": build_standard_title(problem, place=place or voice.place, where=where) if problem.category else "",
            "place": PickedPlace.from_place(place),
            "where": where,
            "dispatch_text": "" if self.reservation else proposals.propose_dispatch_text(voice),
            "problem_kind": problem.kind_code,
            "in_home": problem.in_home,
            "category": problem.category,
            "klass": urgency.propose_response_class(voice, [code for code, _name in classes]),
            "ask": OpenMatterForm.ROUTED,
            "together": ticked,
        }

        form = OpenMatterForm(
            *form_args,
            units=self.units,
            classes=classes,
            proposal=self,
            route=self.route,
            likely_kinds=proposals.list_likely_kinds(voice, problem),
            reaches=self.reaches,
            suggested=self.suggestions,
            category_note=self.category_note,
            has_photos=not voice.confidential and any(photo.audience != Attachment.WORDS for photo in self.photos),
            speaker_names=list_speaker_names(voice),
            public_words=build_public_words_field(voice) if voice.has_released_words else None,
            initial=initial,
            **options,
        )
        self._explain_fields(form)
        return form

    def _explain_fields(self, form: OpenMatterForm) -> None:
        fields = form.fields
        if self.removed_details:
            fields["dispatch_text"].help_text = _("只给承办单位看。原话中的姓名、门牌和电话已去除，可直接修改。")
        fields["where"].help_text = self._describe_namesakes() or fields["where"].help_text
