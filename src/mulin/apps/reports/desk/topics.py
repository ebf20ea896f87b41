"""Office pages for hot topics (issues that many people report) and the voices in each."""

from __future__ import annotations

import uuid

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.actions import topics
from mulin.apps.reports.desk.figure_rows import build_overview_link
from mulin.apps.reports.models import Topic
from mulin.apps.voice.models import Voice
from mulin.core import gate, jobs
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, DateFilter, Link, Listing, SearchFilter, serve_list

TITLE = _("热点问题")
NO_WORDS = _("（无共同关键词）")
EXCERPT_LENGTH = 80


@declare_page_access(verb="matter.steer", post=True)
def list_hot_topics(request: Request) -> HttpResponse:
    """List the hot topics, hottest first. They quote private texts, so there is no export."""
    viewer = request.viewer
    now = timezone.now()

    def enqueue_topics_rebuild(_form: object) -> str:
        key = f"{topics.JOB_NAME}:{now:%Y-%m-%dT%H:%M}"  # two requests within a minute make one job
        job = jobs.enqueue_job(topics.JOB_NAME, by=viewer, now=now, key=f"{key}:{viewer.ref}")
        return reverse("jobs:progress", args=[job.uuid])

    note = _(
        "系统每晚分析近一年的诉求，同一问题有至少 %(n)s 人反映即列为热点。"
        "反映人数越多、时间越近，热度越高。热点问题不对外公开。"
    )
    listing = Listing(
        title=TITLE,
        subtitle=_("至少 %(n)s 人反映的同一问题，仅街道可见") % {"n": topics.MIN_PEOPLE},
        parent=build_overview_link(viewer),
        rows=gate.filter_visible(Topic.objects.order_by("rank"), viewer, "list"),
        filters=[SearchFilter(_("关键词或地点"), ["words", "place"]), DateFilter(_("最近反映"), "last_at__date")],
        columns=[
            Column(
                _("关键词"), lambda topic: Cell(topic.words or NO_WORDS, reverse("reports:topic", args=[topic.uuid]))
            ),
            Column(_("地点"), lambda topic: topic.where or _("多个地点"), sort="place"),
            Column(_("反映人数"), "people", sort="people", numeric=True),
            Column(_("首次反映"), lambda topic: to_local_date(topic.first_at), sort="first_at"),
            Column(_("最近反映"), lambda topic: to_local_date(topic.last_at), sort="last_at"),
            Column(_("热度"), "warmth", sort="heat", numeric=True),
            Column(_("分析时间"), "made_at"),
        ],
        actions={
            "gather": Action(_("重新分析"), enqueue_topics_rebuild, note=note % {"n": topics.MIN_PEOPLE}, success="")
        },
        primary="gather",
        default_post="gather",
        export=None,
        empty=_("暂无热点问题"),
    )
    return serve_list(request, listing)


def _build_voice_cell(voice: Voice) -> Cell:
    number = voice.thread.number
    return Cell(Truncator(voice.shown_words).chars(EXCERPT_LENGTH), reverse("voice:voice_desk", args=[number]), number)


@declare_page_access(verb="matter.steer")
def list_topic_voices(request: Request, name: uuid.UUID) -> HttpResponse:
    """List the voices of a hot topic that the viewer may read."""
    viewer = request.viewer
    topic = gate.get_visible_or_404(Topic.objects.all(), viewer, "read", uuid=name)
    voices = gate.filter_visible(Voice.objects.filter(topics=topic, words__shredded_at=None), viewer, "list")
    voices = voices.filter(viewer.build_scope_filter("voice.read")).select_related("thread", "words", "place")
    listing = Listing(
        title=topic.words or NO_WORDS,
        subtitle=" · ".join(filter(None, (topic.where, _("%(n)s 人反映") % {"n": topic.people}))),
        parent=Link(TITLE, reverse("reports:topics")),
        rows=voices.order_by("-heard_at", "-pk"),
        filters=[DateFilter(_("反映日期"), "heard_at__date")],
        columns=[
            Column(_("诉求内容"), _build_voice_cell),
            Column(_("地点"), "place", sort="place_path"),
            Column(_("反映日期"), lambda voice: to_local_date(voice.heard_at), sort="heard_at"),
            Column(_("状态"), lambda voice: voice.get_state_display(), sort="state"),
        ],
        export=None,
        empty=_("暂无您可查看的诉求"),
    )
    return serve_list(request, listing)
