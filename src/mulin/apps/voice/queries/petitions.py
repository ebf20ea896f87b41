"""Queries for petitions: their time limits, the staff concerned, and the letters issued."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from django.db.models import F, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Petition, PetitionRule, Voice
from mulin.apps.voice.rules import petition as rules
from mulin.apps.voice.rules.tickets import TICKET_REPLY_SAVED
from mulin.core import gate
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import RoleGrant
from mulin.core.access.viewers import list_role_verbs
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.queries import list_path_prefixes
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.models import Sealed
from mulin.core.records.writing import EntryData

HANDLE_PERMISSION = "matter.steer"


def get_petition_time_limits(day: date) -> rules.PetitionLimits:
    """Return the time limits for a petition received on a day."""
    local_rule = PetitionRule.objects.filter(starts_on__lte=day).order_by("starts_on", "pk").last()
    if local_rule is None:
        return rules.STATUTORY
    return rules.PetitionLimits(local_rule.tell_days, local_rule.answer_days, local_rule.extra_days)


def list_staff_with_permission(voice: Voice, verb: str, today: date) -> dict[str, str]:
    """Return the names, by reference, of the staff who hold a permission at a voice's place."""
    roles = [code for code in ROLES if verb in list_role_verbs(code)]
    grants = RoleGrant.objects.current(today).filter(
        role__in=roles, login__is_active=True, place__path__in=list_path_prefixes(voice.place_path)
    )
    return {
        f"login:{uuid}": name for uuid, name in grants.order_by("pk").values_list("login__uuid", "login__display_name")
    }


def list_petitions_viewer_handles(viewer: Viewer) -> QuerySet[Petition]:
    """Return the petitions that the viewer handles, nearest deadline first, with the withdrawn ones at the end.

    A petition's voice has the state "referred" from its registration on, and "withdrawn" sorts after that.
    """
    petitions = gate.filter_visible(Petition.objects.select_related("voice__thread"), viewer, "desk")
    return petitions.order_by("voice__state", F("due_on").asc(nulls_last=True), "-pk")


def list_sealed_letter_texts(lines: Sequence[EntryData]) -> QuerySet[Sealed]:
    """Return the sealed texts of the petition letters and hotline replies among these entries."""
    sealed_uuids = []
    for entry in lines:
        # A reply without a payload only goes back to the generated draft.
        is_written_reply = entry.verb == TICKET_REPLY_SAVED and bool(entry.payload)
        if entry.verb in rules.LETTERS or is_written_reply:
            sealed_uuids.append(entry.payload["text"]["sealed"])
    return Sealed.objects.filter(uuid__in=sealed_uuids)


@dataclass
class PetitionLetter:
    """A letter to a petitioner; `late` is the number of days by which it was served after its deadline."""

    title: str
    sender: str
    day: date
    paragraphs: list[str]
    due_on: date | None
    served_on: date | None = None
    way: str = ""
    late: int = 0
    issue_note: str = ""  # when the letter was entered, if on a later day than it bears
    service_note: str = ""  # the same for its service


def _build_letter_paragraphs(entry: EntryData, text: str, state: rules.PetitionState) -> list[str]:
    """Return a letter's fixed opening, the paragraphs of the `text` that staff wrote, and its fixed closing.

    Two placeholders of the closing come from the payload: `authority` is whom to turn to next, or who approved an
    extension, and `days` is the length of the extension.
    """
    # `answer_by` is None only if the petition was declined. That letter names no day, so `since`, the day of the
    # decision, is formatted in its place and never shown.
    day = state.answer_by or state.since
    remarks = []
    if "promised" in entry.payload:
        day = date.fromisoformat(entry.payload["promised"])
        remarks.append(_("（期限的最后一日是节假日，已顺延。）"))

    facts = entry.payload | {
        "day": format_short_date(day, seen_from=date.min),  # always with the year
        "review": rules.REVIEW_DAYS,
    }

    phrases_by_verb = {
        rules.ACCEPTED: (_("您提出的信访事项，本机关已受理。"), _("本机关将在%(day)s前办结，并书面答复您。")),
        rules.DECLINED: (_("您提出的信访事项，本机关不予受理，理由如下："), _("请您向%(authority)s提出。")),
        rules.EXTENDED: (
            _("您提出的信访事项需要延期办理，理由如下："),
            _("经%(authority)s批准，办理期限延长 %(days)s 天。本机关将在%(day)s前书面答复您。"),
        ),
        rules.ANSWERED: (
            _("您提出的信访事项已办结，处理意见如下："),
            _(
                "如不服本处理意见，您可以自收到本意见书之日起 %(review)s 天内，向%(authority)s请求复查；"
                "对复查意见不服的，可以自收到之日起 %(review)s 天内，"
                "向复查机关的上一级机关请求复核（《信访工作条例》第 35、36 条）。"
            ),
        ),
    }
    opening, closing = phrases_by_verb[entry.verb]
    body = [line for line in text.splitlines() if line.strip()]
    return [opening, *body, closing % facts, *remarks]


def build_petition_letters(lines: Sequence[EntryData]) -> list[PetitionLetter]:
    """Rebuild a petition's letters from its entries, as they were issued, oldest first."""
    erased_text = _("（此内容已删除。）")
    texts = {
        str(sealed.uuid): erased_text if sealed.shredded_at else sealed.text
        for sealed in list_sealed_letter_texts(lines)
    }

    letters: list[PetitionLetter] = []
    for entry_count, entry in enumerate(lines, start=1):
        if entry.verb in rules.LETTERS:
            state = rules.compute_petition_state_from_entries(lines[:entry_count])  # as it was right after this entry
            text = texts[entry.payload["text"]["sealed"]]
            paragraphs = _build_letter_paragraphs(entry, text, state)
            letter = PetitionLetter(
                title=str(rules.LETTERS[entry.verb]),
                sender=entry.payload["sender"],
                day=state.since,
                paragraphs=paragraphs,
                due_on=state.due_on,
                issue_note=mark_late_entry("", state.since, entry.at),
            )
            letters.append(letter)
        elif entry.verb == rules.SERVED:
            letter = letters[-1]  # what is served is the latest letter
            day = date.fromisoformat(entry.payload["on"])
            letter.served_on = day
            letter.service_note = mark_late_entry("", day, entry.at)
            letter.way = str(rules.SERVICE_METHODS[entry.payload["way"]])
            letter.late = max(0, (day - letter.due_on).days) if letter.due_on else 0
    return letters
