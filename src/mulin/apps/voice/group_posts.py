"""Posts for chat groups: the receipt for a voice, and the status of a matter."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.group_replies import build_replies_for_group, format_heard_time, list_links_after_reply
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.apps.voice.queries.status_labels import get_public_status
from mulin.apps.voice.queries.timeline import build_thread_history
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
    if matter.phase == Phase.DONE or matter.outcome == Outcome.SOLVED:
        reports = [line.text for line in build_thread_history(matter.thread) if line.verb == "delivered"]
        if reports and reports[-1]:
            facts.append((_("做了什么"), shorten_text(reports[-1])))
    yield GroupPost(
        kind=_("反映人说解决了") if matter.outcome == Outcome.SOLVED else _("办理进展"),
        title=matter.title,
        text=shorten_text(matter.details),
        facts=facts,
        call=_("看办理经过"),
    )


def _build_receipt_group_chat_post(voice: Voice) -> GroupPost:
    # Time, channel and kind stand in the public register; they let her tell which of her reports is meant.
    origin = " · ".join([format_heard_time(voice), str(voice.get_channel_display()), str(voice.get_kind_display())])
    facts = [(_("编号"), voice.thread.number), (_("哪次反映的"), origin)]
    if voice.state == Voice.State.WAITING:
        facts.append((_("最迟什么时候有人来办"), format_deadline(voice.due_at)))
    else:
        facts.append((_("到哪一步了"), str(voice.get_state_display())))
    if voice.thread.continues_in:
        matter = find_matter_by_number(voice.thread.continues_in)
        if matter and matter.thread.public:
            facts.append((_("在办的事"), matter.title))
        facts.append((_("接着看这个编号"), voice.thread.continues_in))
    return GroupPost(kind=_("回执"), title=_("您说的事，社区记下了"), facts=facts, call=_("看办理经过"))


def register_group_posts() -> None:
    """Register the group-chat post builder for reports and for matters, since a report can become a matter."""
    group_posts.register("voice", build_group_chat_posts, list_links_after_reply, build_replies_for_group)
    group_posts.register("matter", build_group_chat_posts, group_only=build_replies_for_group)
