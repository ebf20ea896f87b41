"""Posts for chat groups about a meeting and about a resolution."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.paper.page_layout import format_meeting_time
from mulin.apps.deliberation.paper.pre_meeting import describe_who_may_attend
from mulin.apps.deliberation.queries.meeting import build_meeting_page, load_meeting_record
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings.models import Meeting
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost, shorten_text
from mulin.core.records.models import Thread


def _join_and_shorten(lines: Iterable[str]) -> str:
    return shorten_text("\n".join(lines))


def build_meeting_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield a chat group post: the invitation to an upcoming meeting, or else its state and votes."""
    meeting = Meeting.objects.select_related("thread", "place", "convenor").get(thread=thread)
    page = build_meeting_page(load_meeting_record(meeting), ANONYMOUS, now=now)
    topics = _join_and_shorten(translate_stored_text(topic.item.title) for topic in page.topics)
    if meeting.state == Meeting.State.NOTICED and meeting.starts_at and meeting.starts_at > now:
        text = meeting.notice
        facts = [
            (_("时间"), format_meeting_time(meeting.starts_at)),
            (_("地点"), meeting.announced_room),
            (_("会议议题"), topics),
            (_("参加对象"), describe_who_may_attend(page.state.procedure)),
        ]
    else:
        text = ""
        time_text = "" if meeting.state == Meeting.State.CANCELLED else format_meeting_time(meeting.starts_at)
        votes = [vote for topic in page.topics for vote in topic.votes]
        main_votes = [vote for vote in votes if not vote.amends]
        revoked_resolutions = meeting.resolutions.filter(state="revoked")
        facts = [
            (_("当前进度"), str(meeting.get_state_display())),
            (_("时间"), time_text),
            (_("会议议题"), topics),
            (_("表决通过"), _join_and_shorten(vote.text for vote in main_votes if vote.passed)),
            (_("表决未通过"), _join_and_shorten(vote.text for vote in main_votes if not vote.passed)),
            (_("事后撤销"), _join_and_shorten(resolution.text for resolution in revoked_resolutions)),
        ]

    yield GroupPost(
        kind=str(meeting.get_kind_display()),
        title=translate_stored_text(meeting.title),
        text=shorten_text(text),
        facts=[(label, value) for label, value in facts if value],
        call=_("查看详情"),
    )


def build_resolution_posts(thread: Thread, _now: datetime) -> Iterator[GroupPost]:
    """Yield a chat group post with a resolution's state and, unless it is revoked, its duties."""
    resolution = Resolution.objects.select_related("meeting").get(thread=thread)
    facts = [(_("当前进度"), resolution.state_label)]
    if resolution.state == Resolution.State.REVOKED:
        facts.append((_("原因"), shorten_text(resolution.revoked_why)))
    else:
        if resolution.state == Resolution.State.POSTED and resolution.posted_until:
            facts.append(
                (_("如有异议"), _("请在 %(day)s 前提出") % {"day": format_short_date(resolution.posted_until)})
            )
        duties = resolution.duties.select_related("owner").order_by("due_on", "pk")
        lines = [f"{format_short_date(duty.due_on)} {duty.owner.title}{_('：')}{duty.what}" for duty in duties]
        facts.append((_("承办单位"), _join_and_shorten(lines)))

    yield GroupPost(
        kind=_("决议"),
        title=translate_stored_text(resolution.meeting.title),
        text=shorten_text(resolution.text),
        facts=[(label, value) for label, value in facts if value],
        call=_("查看详情"),
    )


def register_group_posts() -> None:
    group_posts.register("meeting", build_meeting_posts)
    group_posts.register("resolution", build_resolution_posts)
