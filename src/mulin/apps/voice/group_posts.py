"""Posts for chat groups: the receipt for a voice, and the status of a matter."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.group_replies import build_replies_for_group, format_heard_time, list_links_after_reply
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.matters import find_matter_by_number
from mulin.apps.voice.queries.status_labels import get_public_status
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules.matter import LIVE, Outcome, Phase
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost, shorten_text
from mulin.core.records.models import Thread
from mulin.core.records.undated import describe_undated_deadline


def build_group_chat_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield the group-chat post for a matter or, for a report, a receipt without its text, name or secret."""
    matter = find_matter_by_number(thread.number)
    if matter is not None:
        yield _build_matter_group_chat_post(matter, now)
    elif voice := Voice.objects.select_related("thread").filter(thread=thread).first():
        yield _build_receipt_group_chat_post(voice)


def _build_matter_group_chat_post(matter: Matter, now: datetime) -> GroupPost:
    _style, status = get_public_status(matter.phase, matter.outcome, matter.holder.kind)
    facts = [(_("当前进度"), str(status))]
    if matter.phase == Phase.MERGED:
        facts.append((_("编号"), matter.merged_into))
    elif matter.holder:
        facts.append((_("承办单位"), matter.holder.title))
    undated = describe_undated_deadline(matter.due_at)
    if matter.phase in LIVE and undated:
        facts.append((_("下一步"), undated))
    elif matter.phase in LIVE and matter.due_at:
        label = _("办理时限（按热线）") if matter.is_due_by_hotline else _("期限")
        if matter.due_at <= now:
            label = _("已逾期，原期限")
        facts.append((label, format_deadline(matter.due_at)))
    if matter.phase == Phase.DONE or matter.outcome == Outcome.SOLVED:
        reports = [line.text for line in build_thread_history(matter.thread) if line.verb == "delivered"]
        if reports and reports[-1]:
            facts.append((_("办理情况"), shorten_text(reports[-1])))

    return GroupPost(
        kind=_("反映人确认已解决") if matter.outcome == Outcome.SOLVED else _("办理进展"),
        title=matter.title,
        text=shorten_text(matter.details),
        facts=facts,
        call=_("查看办理进度"),
    )


def _build_receipt_group_chat_post(voice: Voice) -> GroupPost:
    # Time, channel and kind are in the public register; they let the speaker tell which report is meant.
    origin = " · ".join([format_heard_time(voice), voice.get_channel_display(), str(voice.get_kind_display())])
    facts = [(_("编号"), voice.thread.number), (_("您的反映"), origin)]
    if voice.state == Voice.State.WAITING and voice.reply_promised_by:
        answer_day = format_short_date(to_deadline_day(voice.reply_promised_by))
        facts.append((_("下一步"), _("社区最迟%(day)s答复您。") % {"day": answer_day}))
    elif voice.undated_promise:
        facts.append((_("下一步"), voice.undated_promise))
    else:
        facts.append((_("当前进度"), str(voice.get_state_display())))
    if voice.thread.continues_in:
        matter = find_matter_by_number(voice.thread.continues_in)
        if matter and matter.thread.public:
            facts.append((_("办理事项"), matter.title))
        facts.append((_("后续编号"), voice.thread.continues_in))

    return GroupPost(
        kind=_("回执"),
        title=_("您%(day)s反映的事，社区已收到") % {"day": format_short_date(to_local_date(voice.heard_at))},
        text=_("这是给反映人的回执，请核对编号和时间。为保护隐私，不显示姓名和内容。"),
        facts=facts,
        call=_("查看办理进度"),
    )


def register_group_posts() -> None:
    """Register the group-chat post builder for reports and for matters, since a report can become a matter."""
    group_posts.register("voice", build_group_chat_posts, list_links_after_reply, build_replies_for_group)
    group_posts.register("matter", build_group_chat_posts, group_only=build_replies_for_group)
