"""The page on which a worker pastes a group chat (粘贴群聊) and ticks the reports; the rest is not stored."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from itertools import groupby
from typing import Any
from uuid import uuid4

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import intake, photos
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.apps.voice.desk.intake import list_communities_allowed_for_intake
from mulin.apps.voice.forms.fields import PhotosField
from mulin.apps.voice.group_replies import PASTED_KEY_PREFIX
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.rules.text_cleaning import MAX_TEXT_LENGTH
from mulin.core import gate
from mulin.core.danger.advice import DangerAdvice, choose_danger_advice
from mulin.core.danger.reading import DangerSign, read_danger
from mulin.core.dates import to_local_time
from mulin.core.forms.fields import MomentField
from mulin.core.gate import Viewer
from mulin.core.parsing.chats import ChatMessage, parse_chat_messages
from mulin.core.people.forms import disambiguation
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.sign_ups import match_sign_up_lines
from mulin.core.people.models import Person
from mulin.core.people.queries import build_namesake_details
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import render_action
from mulin.core.workbench.pasting import PasteForm

TITLE = gettext_lazy("粘贴群聊")
_DIGEST_LENGTH = 32  # hex digits kept in a message's key
_TOKEN_PREFIX_LENGTH = 60  # leaves room in a stored form token for the number of the voice


@dataclass
class ChatMessageRow:
    """A pasted chat message with its form fields; `recorded_as` is its voice number from an earlier paste."""

    message: ChatMessage
    source_key: str
    candidates: tuple[Person, ...]
    fields: dict[str, forms.BoundField]
    recorded_as: str = ""

    @cached_property
    def danger(self) -> DangerSign | None:
        """The danger that the message shows, unless it has been recorded already."""
        return None if self.recorded_as else read_danger(self.message.words)

    @property
    def advice(self) -> DangerAdvice | None:
        """What to tell the writer of a sure danger."""
        if self.danger is None or not self.danger.is_sure:
            return None
        return choose_danger_advice(self.danger.kind, self.message.words)


def _build_chat_message_dedup_key(message: ChatMessage) -> str:
    text = f"{message.name}\n{message.words}"
    if message.has_voice_message:  # all of one sender's look alike, so only the time tells them apart
        text += f"\n{message.at.isoformat() if message.at else uuid4()}"

    digest = salted_hmac("chat message", text, algorithm="sha256").hexdigest()
    return PASTED_KEY_PREFIX + digest[:_DIGEST_LENGTH]


def _is_part_of_voice(message: ChatMessage, voice: Voice) -> bool:
    """Return whether a message stands in a voice's words as whole lines."""
    return f"\n{message.words}\n" in f"\n{voice.shown_words}\n"


def _mark_recorded_messages(rows: list[ChatMessageRow], viewer: Viewer) -> None:
    """Set `recorded_as` on the messages that an earlier paste recorded.

    A voice stores only the key of its first message, so the messages joined to that one are found by their words.
    """
    voices = Voice.objects.filter(source_key__in=[row.source_key for row in rows]).select_related("thread", "words")
    voices_by_key = {voice.source_key: voice for voice in gate.filter_visible(voices, viewer, "read").order_by("pk")}

    for _sender, consecutive_rows in groupby(rows, key=lambda row: row.message.name):
        voice = None
        for row in consecutive_rows:
            if row.source_key in voices_by_key:
                voice = voices_by_key[row.source_key]
                row.recorded_as = voice.thread.number
            elif voice and _is_part_of_voice(row.message, voice):
                row.recorded_as = voice.thread.number


class ChatForm(PasteForm):
    """A form for pasted chat messages, each with a checkbox, its speaker and its time."""

    community = forms.ModelChoiceField(
        label=gettext_lazy("社区"), queryset=Place.objects.none(), to_field_name="path", empty_label=None
    )
    photos = PhotosField(
        label=gettext_lazy("截图"),
        help_text=gettext_lazy("将附在本次登记的每条诉求上，承办单位不可见。请先裁掉昵称、头像和他人的发言。"),
        required=False,
        most=photos.MAX_PHOTOS,
    )

    def __init__(self, *args: Any, viewer: Viewer, now: datetime, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], list_communities_allowed_for_intake(viewer))
        self.fields["text"].label = _("群聊消息")
        self.fields["text"].help_text = _("在微信中多选、复制后粘贴到这里。下一步勾选要登记的消息，其余不保存。")

        self.rows = self._read_message_rows(viewer, now)

        # The form holds each row's fields under numbered names (`take0`, `take1`), and the row under plain ones.
        for index, row in enumerate(self.rows):
            row_above = self.rows[index - 1] if index else None
            for name, field in self._build_fields(row, row_above):
                self.fields[f"{name}{index}"] = field
                row.fields[name] = self[f"{name}{index}"]

    def _read_message_rows(self, viewer: Viewer, now: datetime) -> list[ChatMessageRow]:
        """Return a row for each pasted message, with the residents who may have written it but no fields yet."""
        chat_messages = parse_chat_messages(self.pasted, to_local_time(now))
        # The form is not validated yet, so the community is read raw and may hold NUL characters.
        raw_values = self.data or self.initial
        community_path = str(raw_values.get("community", "")).replace("\x00", "")
        nicknames = [message.name for message in chat_messages]
        matches = match_sign_up_lines(nicknames, Scope(viewer, community_path), on=to_local_time(now).date())

        rows = [
            ChatMessageRow(message, _build_chat_message_dedup_key(message), match.candidates, fields={})
            for message, match in zip(chat_messages, matches, strict=True)
        ]
        _mark_recorded_messages(rows, viewer)
        return rows

    @staticmethod
    def _build_fields(row: ChatMessageRow, above: ChatMessageRow | None) -> Iterator[tuple[str, forms.Field]]:
        message = row.message
        yield "take", forms.BooleanField(label=_("登记为诉求"), required=False, initial=row.advice is not None)
        if message.has_voice_message:
            help_text = _("语音无法随消息复制。请在微信里收听，或长按语音点“转文字”，把内容填在这里。")
            yield (
                "spoken",
                forms.CharField(
                    label=_("语音内容"),
                    help_text=help_text,
                    required=False,
                    max_length=MAX_TEXT_LENGTH,
                    widget=forms.Textarea({"rows": 2}),
                ),
            )
        if above and above.message.name == message.name:
            yield "join", forms.BooleanField(label=_("与上一条合并"), required=False)
        yield "name", forms.CharField(label=_("群昵称"), initial=message.name, max_length=120, required=False)
        yield "at", MomentField(label=_("时间"), initial=message.at, required=False)

        if row.candidates:  # anybody can take any nickname, so no resident is preselected
            people = [
                (str(person.uuid), disambiguation.describe_person_among_namesakes(build_namesake_details(person)))
                for person in row.candidates
            ]
            yield (
                "person",
                forms.ChoiceField(label=_("对应居民"), choices=[("", _("仅记录群昵称")), *people], required=False),
            )

    def count_dangers(self) -> int:
        """Return how many of the messages show a sure or a possible danger."""
        return sum(row.danger is not None for row in self.rows)

    def list_reports(self) -> list[list[ChatMessageRow]]:
        """Return the ticked messages in groups, each with the following messages that were joined to it."""
        groups: list[list[ChatMessageRow]] = []
        for row in self.rows:
            if self.get_value(row, "join"):
                groups[-1].append(row)
            else:
                groups.append([row])
        return [rows for rows in groups if any(self.get_value(row, "take") for row in rows)]

    def get_words(self, rows: list[ChatMessageRow]) -> str:
        """Return the words of one report's messages, with what the worker typed for a voice message."""
        lines = [line for row in rows for line in (*row.message.typed_lines, self.get_value(row, "spoken"))]
        return "\n".join(filter(None, lines))

    def clean(self) -> None:
        """Ask what a ticked voice message says, as its mark alone would be a report of nothing."""
        super().clean()
        if self.errors or not self.is_previewed:
            return

        for rows in self.list_reports():
            if not self.get_words(rows):
                self.add_error(rows[0].fields["spoken"].name, _("请填写这条语音的内容，或取消勾选。"))

    def get_value(self, row: ChatMessageRow, name: str) -> Any:
        """Return what was entered in one field of a message."""
        return self.cleaned_data.get(row.fields[name].name) if name in row.fields else None


def _record_ticked_messages(form: ChatForm, by: Viewer, now: datetime) -> list[str]:
    """Record all ticked chat messages as voices, or none, and return their numbers."""
    data = form.cleaned_data
    numbers = []
    reports = form.list_reports()
    require(reports, _("请勾选要登记的消息。"))

    screenshots = [replace(photo, is_chat_screenshot=True) for photo in photos.read_uploaded_photos(data)]
    with write_to_register(by=by, now=now):
        for index, rows in enumerate(reports):
            first = rows[0]
            chosen_uuid = form.get_value(first, "person")
            person = next((candidate for candidate in first.candidates if str(candidate.uuid) == chosen_uuid), None)
            # One form records several voices, so each gets a form token of its own.
            token = f"{data['key'][:_TOKEN_PREFIX_LENGTH]}-{index}" if data["key"] else ""
            receipt = intake.record_voice(
                by=by,
                now=now,
                words=form.get_words(rows),
                channel=Channel.GROUP,
                place=person.place if person else data["community"],
                speaker=Speaker(person=person, name=form.get_value(first, "name")),
                heard_at=form.get_value(first, "at"),
                words_for_unit=True,  # the page asks the worker to say so in the group
                with_slip=False,
                photos=screenshots,
                source_key=first.source_key,
                key=token,
            )
            numbers.append(receipt.voice.thread.number)
    return numbers


@declare_page_access(verb="voice.record", post=True)
def paste_group_chat(request: Request) -> HttpResponse:
    """Let a worker paste a group chat, tick messages and record them as voices, then return to the intake page.

    The form is posted twice. The first POST has only the pasted text, and is answered with a preview that has fields
    for each message. The preview's hidden field `previewed` holds a hash of the text. The second POST records the
    ticked messages if that hash still matches (`form.is_previewed`); an edited text is previewed again.
    """
    by = request.viewer
    now = timezone.now()
    subject = ActionSubject(title=_("登记诉求"), url=reverse("voice:intake"))

    def build_form(*form_args: Any, **form_kwargs: Any) -> ChatForm:
        return ChatForm(*form_args, viewer=by, now=now, **form_kwargs)

    def preview_or_record(form: ChatForm) -> HttpResponse | None:
        data = form.cleaned_data
        if form.is_previewed:
            numbers = _record_ticked_messages(form, by, now)
            messages.success(request, _("已登记，编号 %(number)s。") % {"number": _("、").join(numbers)})
            warn_of_new_danger(request, *numbers)
            return None

        preview = build_form(pasted=data["text"], initial={"community": data["community"].path})
        return render_action(request, subject, build_action(is_second_step=True), name="", form=preview)

    def build_action(*, is_second_step: bool) -> Action:
        return Action(
            TITLE,
            preview_or_record,
            build_form,
            note=_("仅保存勾选的消息，来源记为“微信群”。之后可在诉求页面点击“发到群里”回复。"),
            success="",
            button=_("登记所选消息") if is_second_step else _("下一步：核对"),
            fields="voice/chat_fields.html",
        )

    return serve_action(request, subject, build_action(is_second_step=bool(request.POST.get("previewed"))))
