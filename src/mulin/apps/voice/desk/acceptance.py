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
from mulin.apps.voice.queries import categories, proposals, response_classes, routes, urgency
from mulin.apps.voice.queries.categories import CategorySuggestion
from mulin.apps.voice.queries.dispatches import load_unit_reaches
from mulin.apps.voice.queries.proposals import Reservation
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.apps.voice.rules.attachment_roles import WITHHOLDABLE_PHOTO_ROLES
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_units_for_place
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
        self.category, self.category_note = proposals.propose_category(voice, suggestions)
        self.mention = proposals.find_report_place(voice)

        # The problem's location decides which units are responsible; `place_path` is only where the speaker lives.
        named_path = self.mention.path if self.mention else ""
        location_path = voice.spot.path if voice.spot else named_path or voice.place_path
        self.units = self._list_units(location_path)
        self.routes = routes.suggest_responsible_units(
            location_path, categories.get_current_category_names(), units=self.units, day=today, words=voice.shown_words
        )

        self.reservation = self._decide_reservation(choice)
        self.texts = proposals.propose_texts(
            voice, self.mention, category=self.category, uses_words=self.reservation is None
        )

    def _list_units(self, location_path: str) -> list[Group]:
        units = list_units_for_place(self.voice.place_path)
        if location_path == self.voice.place_path:
            return units
        return list(dict.fromkeys([*list_units_for_place(location_path), *units]))

    def _decide_reservation(self, choice: str) -> Reservation | None:
        route = self.routes.get(self.category)
        unit = route.unit if route else None
        reservation = proposals.find_reservation(self.voice, category=self.category, unit=unit, today=self.today)
        if not choice or (reservation and reservation.is_final):
            return reservation
        return None if choice == USE_WORDS else Reservation.DECLINED

    @property
    def explanation(self) -> str:
        """Why the title and the text for the unit are empty, and what the worker can do; "" if they are filled in."""
        explanations = {
            Reservation.NO_WORDS: _("该诉求没有文字。请根据录音或照片填写标题和派单内容，承办单位听不到录音。"),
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
        for detail in self.texts.removed:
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
        if mention is None or len(mention.places) <= 1 or not self.texts.where.startswith(mention.name):
            return ""
        names = _("、").join(place.title for place in mention.places)
        return _("原话没有说明是哪一处：%(names)s。请核实后补上小区名称。") % {"names": names}

    def build_form(self, *form_args: Any, ticked: Sequence[str], **options: Any) -> OpenMatterForm:
        """Build the form; `ticked` are the numbers of the reports that were chosen to be accepted with this one."""
        voice = self.voice
        classes = response_classes.list_response_class_choices(self.today)
        initial = {
            "title": self.texts.title,
            "where": self.texts.where,
            "dispatch_text": self.texts.dispatch_text,
            "category": self.category,
            "klass": urgency.propose_response_class(voice, [code for code, _name in classes]),
            "ask": OpenMatterForm.ROUTED,  # the unit that `routes` gives for the category
            "together": ticked,
        }

        form = OpenMatterForm(
            *form_args,
            units=self.units,
            classes=classes,
            routes=self.routes,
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
        fields["title"].widget.attrs["autofocus"] = not form.is_bound and not self.texts.title
        if self.texts.title and self.texts.title in self.texts.dispatch_text:
            fields["title"].help_text = _("取自原话，受理后人人可见，可直接修改。")
        if self.reservation and not self.reservation.is_final:
            fields["title"].error_messages["required"] = _("请概括问题作为标题，或点上方的“填入原话”。")
        if self.texts.removed:
            fields["dispatch_text"].help_text = _("只给承办单位看。划掉的姓名、门牌和电话已去除，可直接修改。")
        fields["where"].help_text = self._describe_namesakes() or fields["where"].help_text
