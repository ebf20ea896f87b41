"""Posts for chat groups: the receipt for a voice, and the status of a matter."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.apps.voice.queries.status_labels import get_public_status
from mulin.apps.voice.rules.matter import LIVE, Outcome, Phase
from mulin.core.i18n.language import format_deadline
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost, shorten_text
from mulin.core.records.models import Thread


def build_group_chat_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield the group-chat post for a matter or, for a report, a receipt without its text, name or secret."""
    matter = find_matter_by_number(thread.number)
    if matter is None:
        yield from map(_build_receipt_group_chat_post, Voice.objects.select_related("thread").filter(thread=thread))
        return
    facts = [(_("到哪一步了"), str(get_public_status(matter.phase, matter.outcome)[1]))]
    if matter.phase == Phase.MERGED:
        facts.append((_("编号"), matter.merged_into))
    elif matter.holder:
        facts.append((_("谁来办"), matter.holder.title))
    if matter.phase in LIVE and matter.due_at:
        facts.append((_("已过期限") if matter.due_at <= now else _("期限"), format_deadline(matter.due_at)))
    yield GroupPost(
        kind=_("反映人说解决了") if matter.outcome == Outcome.SOLVED else _("办理进展"),
        title=matter.title,
        text=shorten_text(matter.description),
        facts=facts,
        call=_("看办理经过"),
    )


def _build_receipt_group_chat_post(voice: Voice) -> GroupPost:
    facts = [(_("编号"), voice.thread.number)]
    if voice.state == Voice.State.WAITING:
        facts.append((_("最迟什么时候有人来办"), format_deadline(voice.due_at)))
    else:
        facts.append((_("到哪一步了"), str(voice.get_state_display())))
    if voice.thread.continues_in:
        facts.append((_("接着看这个编号"), voice.thread.continues_in))
    return GroupPost(kind=_("回执"), title=_("您说的事，社区记下了"), facts=facts, call=_("看办理经过"))


def register_group_posts() -> None:
    """Register the group-chat post builder for reports and for matters, since a report can become a matter."""
    group_posts.register("voice", build_group_chat_posts)
    group_posts.register("matter", build_group_chat_posts)
