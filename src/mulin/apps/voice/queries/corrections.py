"""Queries for corrections: what can be corrected and by whom, and how a correction reads."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.response_classes import get_response_class_name, list_response_class_versions
from mulin.apps.voice.rules import corrections
from mulin.apps.voice.rules.assistance import ASSISTANCE_REPORTED
from mulin.apps.voice.rules.attachment_roles import REPLACED_PHOTO, RESIDENT_PHOTO_ROLES
from mulin.apps.voice.rules.corrections import CORRECTION_EVENT_TYPES, Corrected, Step
from mulin.core.access.actor_names import LINK_HOLDER
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.people.rules.phone import mask_phone
from mulin.core.records.models import Attachment, Sealed, Thread
from mulin.core.records.writing import EntryData

ENDING_EVENT_TYPES: dict[str, str] = {Voice.State.ANSWERED: "answered", Voice.State.REFERRED: "referred"}
SEALED_FACTS = ("because", "wrong", "right")  # a correction's reason, and the text before and after it
_VERSIONED_EVENT_TYPES = {*CORRECTION_EVENT_TYPES, *ENDING_EVENT_TYPES.values(), *corrections.RESULT_EVENT_TYPES}


def compute_correction_version(entries: Sequence[EntryData]) -> str:
    """Return a mark of a thread's correctable state, which a form sends back to detect a colleague's change."""
    return str(sum(entry.verb in _VERSIONED_EVENT_TYPES for entry in entries))


def find_voice_ending(voice: Voice, entries: Sequence[EntryData]) -> Step | None:
    """Return the answer or referral with which a voice stands ended; a formal complaint has neither."""
    if voice.state not in ENDING_EVENT_TYPES or hasattr(voice, "petition") or voice.words.shredded_at:
        return None

    for step in reversed(corrections.list_steps(entries)):
        if not step.undone and step.entry.verb == ENDING_EVENT_TYPES[voice.state]:
            return step
    return None


def read_voice_ending(step: Step) -> str:
    """Return the text of an answer, or where a referral leads."""
    payload = step.entry.payload
    if "where" in payload:
        return str(payload["where"])
    return Sealed.objects.filter(uuid=payload["text"]["sealed"]).values_list("text", flat=True).first() or ""


def list_voice_photos(voice: Voice) -> list[Attachment]:
    """Return the photos and documents that a voice's speaker sent and that still count, oldest first."""
    return list(Attachment.objects.filter(thread=voice.thread_id, role__in=RESIDENT_PHOTO_ROLES).order_by("pk"))


def _list_sealed_uuids(payloads: Iterable[Mapping[str, Any]]) -> list[str]:
    uuids: list[str] = []
    for payload in payloads:
        uuids += [payload[name]["sealed"] for name in SEALED_FACTS if name in payload]
    return uuids


def list_sealed_correction_texts(entries: Iterable[EntryData]) -> list[Sealed]:
    """Return the sealed reasons and versions of a thread's corrections."""
    payloads = [entry.payload for entry in entries if entry.verb in CORRECTION_EVENT_TYPES]
    uuids = _list_sealed_uuids(payloads)
    return list(Sealed.objects.filter(uuid__in=uuids, shredded_at=None).order_by("pk"))


def map_reports_to_units(steps: Sequence[Step]) -> dict[str, str]:
    """Return, by the step's name, the uuid of the unit that made each report or for which it was recorded."""
    logins = {step.entry.actor.removeprefix("login:") for step in steps if step.entry.actor.startswith("login:")}
    rows = Login.objects.filter(uuid__in=logins).values_list("uuid", "group__uuid")
    units_by_actor = {f"login:{login}": str(unit or "") for login, unit in rows}

    units = {}
    for step in steps:
        if step.entry.on_behalf_of.startswith("unit:"):
            units[step.name] = step.entry.on_behalf_of.removeprefix("unit:")
        elif step.entry.actor.startswith(LINK_HOLDER):
            units[step.name] = step.entry.actor.removeprefix(LINK_HOLDER)
        else:
            units[step.name] = units_by_actor.get(step.entry.actor, "")
    return units


def may_correct_report(viewer: Viewer, matter: Matter, unit: str) -> bool:
    """Return whether the viewer belongs to the unit whose report it is, or is a worker of the matter's place."""
    return unit in viewer.groups or viewer.can("matter.open", matter.place_path)


def _get_class_name(code: str, starts_on: str) -> str:
    for version in list_response_class_versions():
        if version.code == code and version.starts_on.isoformat() == starts_on:
            return get_response_class_name(version)
    return code


def _describe_urgency_correction(payload: dict[str, Any]) -> tuple[str, str]:
    new_deadline = payload.get("limit", payload["due"])  # `limit` is a hotline's deadline, if that comes earlier
    headline = _("紧急程度更正为“%(name)s”，期限为 %(due)s") % {
        "name": _get_class_name(payload["class"], starts_on=payload["class_from"]),
        "due": format_deadline(datetime.fromisoformat(new_deadline)),
    }

    old_deadline = payload.get("missed", payload["was_due"])  # `missed` is a deadline that had passed already
    detail = _("原为“%(name)s”，期限为 %(due)s。") % {
        "name": _get_class_name(payload["was_class"], starts_on=payload["was_class_from"]),
        "due": format_deadline(datetime.fromisoformat(old_deadline)),
    }
    if "missed" in payload:
        detail += "\n" + _("更正前已逾期，逾期记录保留。")
    return headline, detail


def _describe_answer_taken_back(verb: str) -> str:
    if verb == "declined":
        return _("更正：不再退回，仍由原单位办理")
    if verb == "handover_refused":
        return _("更正：撤回“未接单”，等待该单位重新答复")
    if verb == ASSISTANCE_REPORTED:
        return _("更正：撤回协办反馈")
    return _("更正：撤回所报的时间，按原期限继续办理")


def describe_correction(fact: dict[str, Any]) -> tuple[str, str]:
    """Return the public headline and detail of a correction; neither has its reason or the wrong text.

    `fact` is the payload of the correction's entry, and its "what" is the part that was corrected. It has the key
    "undone" if a step was taken back, and "verb" is then the type of that step's entry. If a unit's report was
    reworded, "text" is the new wording and "ground" the new grounds for saying that the work cannot be done.
    """
    what = fact["what"]
    if what == Corrected.URGENCY:
        return _describe_urgency_correction(fact)
    if what == Corrected.LAST_ANSWER:
        return _describe_answer_taken_back(fact["verb"]), ""
    if "back" in fact:  # the voice went back to waiting
        return _("更正：此前处理有误，社区重新办理"), ""
    if what == Corrected.REPORT and "undone" in fact:
        # Only a result can be taken back, and a result is "delivered" (done) or "explained" (cannot be done).
        if fact["verb"] == "delivered":
            return _("更正：撤回“已办好”，按原期限继续办理"), ""
        return _("更正：撤回“无法办理”，按原期限继续办理"), ""

    headlines: dict[str, str] = {
        Corrected.ANSWER: _("已更正答复"),
        Corrected.REFERRAL: _("已更正转办去向"),
        Corrected.PHONE: _("已更正联系电话"),
        Corrected.PHOTOS: _("已更正反映人的照片"),
        Corrected.REPORT: _("已更正办理情况"),
    }
    detail = "\n".join(fact[name] for name in ("text", "ground") if name in fact)
    return headlines[what], detail


class CorrectionDetails:
    """The reasons, wrong versions and removed photos of a thread's corrections, for local staff only."""

    def __init__(self, thread: Thread, facts: Sequence[dict[str, Any]]) -> None:
        uuids = _list_sealed_uuids(facts)
        self.texts = {str(sealed.uuid): sealed.text for sealed in Sealed.objects.filter(uuid__in=uuids)}
        hashes = [sha256 for fact in facts for sha256 in fact.get("removed", ())]
        self.photos = {photo.sha256: photo for photo in Attachment.objects.filter(thread=thread, sha256__in=hashes)}

    def read(self, fact: dict[str, Any], name: str) -> str:
        """Return one sealed text of a correction; "" if it has none or it was erased."""
        return self.texts.get(fact[name]["sealed"], "") if name in fact else ""

    def describe(self, fact: dict[str, Any]) -> Iterator[str]:
        """Yield a line for the reason and for each version; a telephone is masked, as reading one is logged."""
        labels = {"because": _("原因：%(text)s"), "wrong": _("更正前：%(text)s"), "right": _("更正后：%(text)s")}
        for name, label in labels.items():
            text = self.read(fact, name)
            if fact["what"] == Corrected.PHONE and name != "because":
                text = mask_phone(text)
            if text:
                yield label % {"text": text}

    def list_removed_photos(self, fact: dict[str, Any]) -> Iterator[tuple[str, str]]:
        """Yield the address and description of each photo that a correction removed and that is still kept."""
        for sha256 in fact.get("removed", ()):
            if sha256 not in self.photos:
                continue

            photo = self.photos[sha256]
            url_name = "voice:her_photo" if photo.role == REPLACED_PHOTO else "photo"
            yield reverse(url_name, args=[photo.uuid]), _("更正前的照片")


def list_former_phones(voice: Voice, entries: Iterable[EntryData]) -> list[str]:
    """Return the numbers that corrections of a voice replaced, oldest first; the caller logs the access."""
    corrected = (entry.payload for entry in entries if entry.verb in CORRECTION_EVENT_TYPES)
    phone_corrections = [payload for payload in corrected if payload["what"] == Corrected.PHONE]
    details = CorrectionDetails(voice.thread, phone_corrections)
    former_phones = [details.read(payload, "wrong") for payload in phone_corrections]
    return [phone for phone in former_phones if phone]
