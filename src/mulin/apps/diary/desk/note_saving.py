"""Turning a valid note form into an entry, and saying what was recorded."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any, NamedTuple, cast

from django.db import transaction
from django.http import QueryDict
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.diary.actions import entries as actions
from mulin.apps.diary.actions.entries import DiaryInput, Resolution
from mulin.apps.diary.actions.visit_contacts import CONTACTS
from mulin.apps.diary.desk.note_subjects import list_ticked_people, read_typed_subject, resolve_named_people
from mulin.apps.diary.forms import NoteForm
from mulin.apps.diary.models import DiaryEntry, Way
from mulin.apps.diary.visit_results import MISSED_RESULTS, infer_visit_result
from mulin.apps.voice.queries.emergency_phones import describe_unreported_danger, find_current_danger_advice
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing import parse_uuid
from mulin.core.people.changes.contacts import Finding
from mulin.core.people.models import Person
from mulin.core.people.note_parts import SentNote, note_sent
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.people.rules.presence import require_present
from mulin.core.places.queries import find_successor_on
from mulin.core.records import idempotency
from mulin.core.refusals import CONFIRMATION_PREFIX, FieldRefusal, Unconfirmed, require

_WORDS_ONLY = f"{CONFIRMATION_PREFIX}words-only"


class SavedNote(NamedTuple):
    """What to tell the writer, the page of what was saved, and the page to go on to, if any."""

    message: str
    url: str
    next_url: str = ""
    is_warning: bool = False


def _join_sentences(*sentences: str) -> str:
    return " ".join(filter(None, sentences)).replace("。 ", "。")


def _read_text(data: dict[str, Any]) -> str:
    """Return a note's text, with the fields of a resolution that lacks its way, as the former form allowed.

    They are not refused: such a note comes from a phone's queue, and today's form has no field to complete it in.
    """
    lines = [data["text"]]
    if data["whom"] and not data["way"]:
        lines.append(f"协调或督办对象：{data['whom']}")
    if data["due_on"] and data["way"] != Way.WATCHED:
        lines.append(f"督办期限：{data['due_on']}")
    return "\n".join(filter(None, lines))


def _build_input(form: NoteForm, now: datetime) -> DiaryInput:
    data: dict[str, Any] = form.cleaned_data
    saved_at = data["heard_at"] or now
    is_time_typed = form.is_released and not data["keep_as"]  # in the diary's former form
    if not is_time_typed:  # a phone's clock that runs fast must not cost the note
        saved_at = min(saved_at, now)

    next_day = to_local_date(min(saved_at, now)) + timedelta(days=1)
    return DiaryInput(
        uuid=data["uuid"],
        text=_read_text(data),
        community=data["community"],
        door=data["door"],
        heard_at=to_act_moment(data["on"], saved_at) if form["on"].data else saved_at,
        written_at=data["written_at"]
        or (data["heard_at"] if data["keep_as"] else None)
        or now,  # as 随手记 once sent it
        replaces=data["after"],
        follow_on=data["follow_on"] or (next_day if data["remind"] else None),
        settled=Resolution(data["way"], whom=data["whom"], due_on=data["due_on"]) if data["way"] else None,
        photos=tuple(photo.read() for photo in data["photos"]),
        recording=data["recording"],
        visit_result=data["visit_result"],
        is_shared=not data["private"],
    )


def _add_people(note: DiaryInput, form: NoteForm, by: Viewer) -> tuple[DiaryInput, list[Person]]:
    """Return a note with the residents whom it names, and those or else the only resident of its door."""
    day = to_local_date(note.heard_at)
    keys = form.cleaned_data["visit"]
    ticked_people = list_ticked_people(keys, by, day)
    require(ticked_people or not any(map(parse_uuid, keys)), _("所选居民的档案已转出或删除，请取消勾选后再保存。"))

    subject = read_typed_subject(note.door, find_successor_on(note.community, day).path, day, by)
    named_people = resolve_named_people(form, subject)
    people = list(dict.fromkeys([*ticked_people, *named_people]))
    if note.visit_result:  # who has only moved away can still be rung
        require_present(*(person for person in people if person.died), on=day, by=by)

    note = replace(note, people=tuple(people), door="" if named_people else note.door, is_visit=True)
    return note, people or (subject.residents if len(subject.residents) == 1 else [])


def _describe_contact(entry: DiaryEntry, note: DiaryInput, form: NoteForm) -> str:
    """Say what a note has put into the contact record, or why it has put nothing there."""
    people = list(entry.people.all())
    values = {"names": _("、").join(person.name for person in people), "result": entry.get_visit_result_display()}
    if not entry.visit_result:
        record_text = _("已记入%(names)s的档案。") % values if people else ""
        return _join_sentences(record_text, _("未选择结果，不计为走访或联系。") if form.cleaned_data["how"] else "")
    if not people:
        return _("未找到该门牌的居民，暂未计为走访。")

    _channel, finding = CONTACTS[entry.visit_result]
    if len(people) > 1 and not note.people and finding == Finding.REACHED:
        return _("该户有多位居民（%(names)s），未记到个人。请打开该记录，在“关联居民”中只保留联系上的本人。") % values
    if not form.cleaned_data["result"]:
        return _("已根据内容记为：%(names)s，%(result)s。如有误，请修改走访结果。") % values
    return _("已记为：%(names)s，%(result)s。") % values


def _advise_on_sharing(entry: DiaryEntry) -> str:
    topic = find_forbidden_topic(entry.text) if entry.is_shared else ""
    if not topic:
        return ""
    return _("记录涉及%(subject)s，如同事无需了解，可设为仅自己可见。") % {"subject": topic}


def _store_note(note: DiaryInput, form: NoteForm, by: Viewer, now: datetime) -> SavedNote:
    entry = actions.save_diary_entry(note=note, by=by, now=now)
    if form.cleaned_data["result"] and not form.is_released and not entry.people.exists():
        raise FieldRefusal("door", _("未找到居民。登记结果时，请填写居民的姓名或门牌。"))

    readers = _("已保存，同事可见。") if entry.is_shared else _("已存入日记，仅自己可见。")
    sentences = [readers, _describe_contact(entry, note, form)]
    if (day := to_local_date(note.heard_at)) != to_local_date(now):
        sentences.append(_("日期：%(day)s。") % {"day": format_short_date(day, to_local_date(now))})
    if note.follow_on:
        reminder_day = format_short_date(note.follow_on, to_local_date(now))
        sentences.append(_("将于%(day)s提醒您。") % {"day": reminder_day})

    if form.cleaned_data["keep_as"] == NoteForm.REPORT:
        voice = actions.save_note_as_voice(note=note, by=by, now=now)
        sentences.append(_("已登记为诉求，编号 %(number)s。") % {"number": voice.thread.number})
        advice = find_current_danger_advice(voice, now)
        warning = advice.sentence if advice else ""
        url = reverse("voice:voice_desk", args=[voice.thread.number])
    else:
        _channel, finding = CONTACTS.get(entry.visit_result, ("", ""))
        warning = describe_unreported_danger(entry.text, entry.place.path, has_alarm=finding == Finding.NEEDS_HELP)
        url = reverse("diary:entry", args=[entry.uuid])
    closing_sentence = warning or _advise_on_sharing(entry)
    return SavedNote(_join_sentences(*sentences, closing_sentence), url, is_warning=bool(warning))


def _save_released_note(note: DiaryInput, form: NoteForm, by: Viewer, now: datetime) -> SavedNote:
    """Save what an earlier version's form sent; that form cannot answer a question."""
    visited_people = list_ticked_people(form.cleaned_data["visit"], by)
    if form.cleaned_data["how"]:
        result = note.visit_result or infer_visit_result(note.text)
        note = replace(note, is_visit=True, visit_result=result, visited=next(iter(visited_people), None))
    return _store_note(note, form, by, now)


def _ask_for_result(note: DiaryInput, by: Viewer) -> None:
    """Ask if the words say that nobody answered: they write no contact, so a forgotten press would cost an alarm."""
    says_missed = infer_visit_result(note.text) in MISSED_RESULTS.values()
    if says_missed and _WORDS_ONLY not in by.confirmations:
        raise Unconfirmed(_("如未联系上本人，请选择“未联系上”，否则不会预警。"), (_WORDS_ONLY,))


@transaction.atomic
def save_note(form: NoteForm, by: Viewer, now: datetime) -> SavedNote:
    """Save a valid note with the parts that other apps ask below it, all or nothing."""
    note = _build_input(form, now)
    if form.is_released:
        return _save_released_note(note, form, by, now)

    note, people = _add_people(note, form, by)
    if form.cleaned_data["how"] in MISSED_RESULTS and not note.visit_result:
        _ask_for_result(note, by)

    channel, finding = CONTACTS.get(note.visit_result, ("", ""))
    data = cast("QueryDict", form.data)
    sent_note = SentNote(
        uuid=note.uuid, people=people, at=note.heard_at, channel=channel, finding=finding, data=data, by=by, now=now
    )
    is_repeat = idempotency.claim_form_token(f"note-{note.uuid}", now=now) is not None
    if not is_repeat:
        note_sent.send(sender=None, note=sent_note)

    if note.text.strip() or note.photos or note.recording or note.visit_result:
        saved_note = _store_note(note, form, by, now)
    elif people and not note.follow_on and (sent_note.remarks or is_repeat):
        saved_note = SavedNote(_("已保存。") if is_repeat else "", reverse("people:person", args=[people[0].uuid]))
    else:
        raise FieldRefusal("text", _("请填写情况、拍照或选择结果。"))

    message = _join_sentences(saved_note.message, *sent_note.remarks)
    next_url = sent_note.next_url or form.cleaned_data["back"]
    return SavedNote(message, saved_note.url, next_url, saved_note.is_warning or sent_note.is_warning)
