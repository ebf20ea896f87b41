"""Handling a formal complaint (信访): registering it, issuing and serving its letters, standing aside.

Each action raises `Http404` for somebody who may not do it and `Refusal` for a step that the rules do not allow.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.http import Http404
from django.shortcuts import get_object_or_404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.closing_places import move_voice_to_closing_place
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.actions.notifying import APP
from mulin.apps.voice.models import Petition, PetitionRule, Voice
from mulin.apps.voice.queries import petitions as queries
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules import petition as rules
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.queries import get_subdistrict_office
from mulin.core.notifications import actions as notifications
from mulin.core.records import idempotency
from mulin.core.records.calendar import VERB as SET_RULES_PERMISSION
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import require


def _notify_petitioner(voice: Voice, text: str, now: datetime) -> None:
    """Notify a petitioner through the office's call list, since the complaint may be about the community."""
    number = voice.thread.number
    draft = notifications.Addressee(
        number, voice.speaker, get_subdistrict_office().place_path, phone=bool(voice.speaker_phone)
    )
    notifications.queue_notifications(app=APP, about=number, text=text, drafts=[draft], now=now)


def _clean_recused_staff(voice: Voice, refs: Iterable[str], now: datetime) -> str:
    recused = set(refs)
    handlers = queries.list_staff_with_permission(voice, queries.HANDLE_PERMISSION, to_local_date(now))
    # At least one member of the office must remain to handle the petition.
    message = _("办理人员（%(names)s）不能全部回避，否则无人办理。请转上一级信访部门。")
    require(not handlers or handlers.keys() - recused, message % {"names": _("、").join(handlers.values())})
    return " ".join(sorted(recused))


def receive_petition(
    *, number: str, by: Viewer, now: datetime, aside: Sequence[str] = (), on: date | None = None
) -> Petition:
    """Refer a waiting report to the office as a petition, whose deadlines count from the day it was received.

    `aside` are the references of the staff who are recused from it.
    """
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        require(
            voice.state == Voice.State.WAITING,
            _("该诉求已处理：%(state)s。") % {"state": voice.get_state_display()},
        )

        day = to_local_date(voice.heard_at)
        payload = {"on": day.isoformat(), "limits": list(queries.get_petition_time_limits(day))}
        done_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now)
        entry = writer.add_entry(voice.thread, rules.RECEIVED, {**payload, **act_times.build_act_payload(done_at)})
        state = rules.compute_petition_state_from_entries([entry])

        voice.state = Voice.State.REFERRED
        voice.due_at = None
        voice.save(update_fields=["state", "due_at"])
        writer.update_thread(voice.thread, state=voice.state, due=None)
        move_voice_to_closing_place(writer, voice)
        _notify_petitioner(voice, "您反映的事已转交街道办办理，将书面告知您。期限可凭回执查看。", now)
        return Petition.objects.create(
            voice=voice, stage=state.stage, due_on=state.due_on, aside=_clean_recused_staff(voice, aside, now)
        )


def _lock_petition(number: str, by: Viewer) -> Petition:
    """Lock a petition by locking its underlying report (voice), and check the permission to handle it."""
    voice = lock_voice(number)
    petition = get_object_or_404(Petition, voice=voice)
    petition.voice = voice
    gate.require_permission(by, queries.HANDLE_PERMISSION, petition)
    require_active_voice(voice)
    return petition


def _apply_petition_entry(writer: RegisterWriter, petition: Petition, verb: str, payload: dict[str, Any]) -> None:
    writer.add_entry(petition.voice.thread, verb, payload)
    state = rules.compute_petition_state_from_entries(writer.list_thread_entries(petition.voice.thread))
    petition.stage = state.stage
    petition.due_on = state.due_on
    petition.save(update_fields=["stage", "due_on"])
    writer.update_thread(petition.voice.thread)


def _build_holiday_payload(entries: Sequence[EntryData], letter: EntryData) -> dict[str, str]:
    """Return the day that a letter names in place of a holiday. It is stored, so that a reprint says the same."""
    answer_by = rules.compute_petition_state_from_entries([*entries, letter]).answer_by
    calendar = get_cached_calendar()
    if letter.verb in rules.NEXT_STAGES and answer_by and calendar.is_holiday(answer_by):
        return {"promised": calendar.postpone_day(answer_by).isoformat()}
    return {}


def issue_petition_letter(
    *,
    number: str,
    verb: str,
    by: Viewer,
    now: datetime,
    text: str = "",
    authority: str = "",
    days: int = 0,
    key: str = "",
    on: date | None = None,
) -> None:
    """Issue one of the official letters on a petition, as listed in `rules.LETTERS`.

    `verb` is the letter's key in `rules.LETTERS`. `authority` is the body that is competent instead, approved the
    extension, or reviews the decision. `days` is the length of an extension, and other letters ignore it.
    """
    with write_to_register(by=by, now=now) as writer:
        is_already_submitted = idempotency.claim_form_token(key, now=now) is not None
        if is_already_submitted:
            return
        petition = _lock_petition(number, by)

        if verb != rules.ACCEPTED:
            require(text.strip() and authority.strip(), _("请填写理由或处理意见，以及有关机关或负责人。"))

        _sealed, text_ref = store_sealed_text(text.strip())
        payload = {
            "text": text_ref,
            "authority": authority.strip(),
            "days": days,
            "sender": get_subdistrict_office().name,
            **act_times.build_act_payload(act_times.date_step_on_voice(on, heard_at=petition.voice.heard_at, now=now)),
        }
        letter = EntryData(verb, actor=by.ref, on_behalf_of="", at=now, payload=payload)
        holiday_payload = _build_holiday_payload(writer.list_thread_entries(petition.voice.thread), letter)
        _apply_petition_entry(writer, petition, verb, {**payload, **holiday_payload})
        _notify_petitioner(petition.voice, "街道办有一份文书将送达给您，也可凭回执查看。", now)


def record_petition_letter_delivery(
    *, number: str, on: date, way: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record when and how a petition's latest letter reached the speaker."""
    with write_to_register(by=by, now=now) as writer:
        is_already_submitted = idempotency.claim_form_token(key, now=now) is not None
        if is_already_submitted:
            return
        petition = _lock_petition(number, by)
        _apply_petition_entry(writer, petition, rules.SERVED, {"on": on.isoformat(), "way": way})


def recuse_petition_staff(*, number: str, aside: Sequence[str], by: Viewer, now: datetime) -> None:
    """Recuse more staff from a petition.

    No entry is written: the register is public, and the recusal may identify the accused.
    """
    with transaction.atomic():
        petition = _lock_petition(number, by)
        require(aside, _("请选择回避人员。"))
        petition.aside = _clean_recused_staff(petition.voice, [*petition.aside.split(), *aside], now)
        petition.save(update_fields=["aside"])


def set_petition_time_limits(
    *, limits: rules.PetitionLimits, starts_on: date, source: str, by: Viewer, now: datetime
) -> PetitionRule:
    """Set local time limits for petitions from a date on; the row, not an entry, records who set them and when."""
    if not by.can_somewhere(SET_RULES_PERMISSION):
        raise Http404
    for days, statutory_days in zip(limits, rules.STATUTORY, strict=True):
        require(
            days <= statutory_days,
            _("%(days)s 天超过了条例规定的 %(most)s 天，本地期限只能缩短。") % {"days": days, "most": statutory_days},
        )

    require(source.strip(), _("请填写依据（相关规定或决定）。"))
    require(starts_on >= to_local_date(now), _("生效日期不能早于今天。"))
    return PetitionRule.objects.create(
        **limits._asdict(), starts_on=starts_on, source=source.strip(), set_by=by.ref, set_at=now
    )
