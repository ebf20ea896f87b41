"""The staff's ways with a receipt from the hours that a restore lost: entering it anew, linking and unlinking it."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from django import forms
from django.db.models import Exists
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.lost_receipts import (
    link_lost_receipt,
    require_linked_receipt,
    require_receipt_linkable,
    unlink_lost_receipt,
)
from mulin.apps.voice.forms.lost_receipts import LostReceiptForm, UnlinkReceiptForm
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.lost_receipts import find_reentered_voice, get_lost_number
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_communities
from mulin.core.records.models import Restore
from mulin.core.records.restores import find_restore_that_skipped
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link

LINK_RECEIPT = "link_receipt"
UNLINK_RECEIPT = "unlink_receipt"


def find_lost_number_url(number: str, viewer: Viewer) -> str:
    """Return where the search for a number of the lost hours leads; "" for any other number."""
    if find_restore_that_skipped(number) is None:
        return ""

    voice = find_reentered_voice(number)
    if voice is None and viewer.can_somewhere("voice.record"):
        return reverse("voice:intake", query={"lost": number})

    if voice is not None and viewer.can("voice.read", voice.place_path):
        visible_voices = gate.filter_visible(Voice.objects.filter(pk=voice.pk), viewer, "search")
        if visible_voices.exists():
            return reverse("voice:voice_desk", args=[voice.thread.number])
    return reverse("voice:slip_door", query={"number": number})


def find_requested_restore(request: Request) -> Restore | None:
    """Return the restore whose receipt is to be entered anew; `?lost=` may be empty or hold its number."""
    if "lost" not in request.GET:
        return None
    return find_restore_that_skipped(request.GET["lost"]) or Restore.objects.order_by("pk").last()


def prefill_reentry_form(number: str, restore: Restore) -> dict[str, Any]:
    """Return the initial values for a lost receipt; its day is asked for unless the lost hours lie within one."""
    first_day = to_local_date(restore.backed_up_at)
    is_one_day = first_day == to_local_date(restore.restored_at)
    initial: dict[str, Any] = {"lost_number": number, "heard_on": first_day if is_one_day else None}
    for community in list_communities(ended=True):
        if number.startswith(f"{community.code}-"):
            initial["community"] = community.path
    return initial


def list_lost_receipt_links(matter: Matter, viewer: Viewer) -> list[Link]:
    """Return a matter's link to the receipt of its first voice, whose own number now leads to the matter."""
    voice = Voice.objects.filter(Exists(Restore.objects.all()), thread=matter.thread_id).first()
    if voice is None or voice.state in Voice.GONE or not gate.has_permission(viewer, "voice.record", voice):
        return []

    url = reverse("voice:voice_desk", args=[matter.thread.number], query={"do": LINK_RECEIPT})
    return [Link(_("关联原回执"), url, "merge", _("整理"))]


def build_lost_receipt_actions(viewer: Viewer, voice: Voice, now: datetime) -> dict[str, Action]:
    """Return a voice's actions for a lost receipt; there are none in an installation that was never restored."""
    if not Restore.objects.exists():
        return {}

    number = voice.thread.number
    lost_number = get_lost_number(voice)
    return {
        LINK_RECEIPT: Action(
            _("更正原回执") if lost_number else _("关联原回执"),
            lambda form: link_lost_receipt(number=number, by=viewer, now=now, **form.cleaned_data),
            partial(LostReceiptForm, voice=voice, initial={"lost_number": lost_number}),
            guard=partial(require_receipt_linkable, voice),
            note=_(
                "用于从备份恢复后补录的诉求。请确认持回执的是反映人本人。保存后凭原回执可查到这条诉求，此前的查询码失效。"
            ),
            button=_("保存"),
            icon="merge",
            group=_("整理"),
        ),
        UNLINK_RECEIPT: Action(
            _("取消关联原回执"),
            lambda form: unlink_lost_receipt(number=number, by=viewer, now=now, **form.cleaned_data),
            UnlinkReceiptForm if voice.state == Voice.State.WAITING else forms.Form,
            guard=partial(require_linked_receipt, lost_number),
            note=_("取消后，凭原回执不能再查到这条诉求，原回执可以重新补录。"),
            icon="x",
            group=_("整理"),
        ),
    }
