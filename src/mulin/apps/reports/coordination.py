"""需要街道协调的事: what was escalated to the office, is overdue or keeps being reported, as it stands today.

Only what a paper may name gets a line. Private matters are among the counted rest.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from typing import NamedTuple

from django.db.models import Case, Count, F, Q, QuerySet, When
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.reports.models import Topic
from mulin.apps.reports.queries.overview import OFFICE
from mulin.apps.reports.queries.topics import annotate_public_title
from mulin.apps.reports.rules.map_drawing import shorten_community_name
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.apps.voice.results import select_tellable_matters
from mulin.core import gate
from mulin.core.dates import end_of_day, to_deadline_day, to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.groups.models import EscalationLevel
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.places.queries import NAMES, get_community_title
from mulin.core.publications.results import ResultScope, map_printable_texts

MAX_LINES = 8
RECENT = timedelta(days=30)  # topics are found in a whole year's requests
_IS_ESCALATED = Q(level__gte=EscalationLevel.STREET)


class CoordinationLine(NamedTuple):
    """One matter or hot topic; `tone` is that of its tag, and `community` is empty for a topic of several."""

    tag: str
    tone: str
    community: str
    title: str
    href: str
    standing: str
    delay: str = ""

    @property
    def subject(self) -> str:
        """The title after its community."""
        return (
            _("%(place)s：%(title)s") % {"place": self.community, "title": self.title} if self.community else self.title
        )

    @property
    def sentence(self) -> str:
        """The line as it stands on paper."""
        pattern = _("%(subject)s。%(standing)s，%(delay)s。") if self.delay else _("%(subject)s。%(standing)s。")
        return pattern % {"subject": self.subject, "standing": self.standing, "delay": self.delay}


class Coordination(NamedTuple):
    """The lines, and how many more matters and topics there are."""

    lines: list[CoordinationLine]
    rest_count: int

    @property
    def closing(self) -> str:
        """The sentence on the rest, or that there is nothing; "" if the lines are all."""
        if self.rest_count:
            sentence = ngettext("另有 %(n)s 件未列出。", "另有 %(n)s 件未列出。", self.rest_count)
            return sentence % {"n": self.rest_count}
        return "" if self.lines else _("目前没有需要街道协调的事。")


def _name_community(path: str) -> str:
    return shorten_community_name(get_community_title(path))


def _describe_delay(due_at: datetime | None, now: datetime) -> str:
    if due_at is None or due_at > now:
        return ""
    days = (to_local_date(now) - to_deadline_day(due_at)).days
    return ngettext("逾期 %(n)s 天", "逾期 %(n)s 天", days) % {"n": days} if days else _("今天逾期")


def _describe_standing(matter: Matter) -> str:
    if matter.level == EscalationLevel.MEETING:
        return _("仍未解决，须开会协商")
    if matter.level == EscalationLevel.STREET:
        return _("未解决，已提级到街道") if matter.round > 1 else _("已提级到街道")
    return _("%(unit)s承办") % {"unit": matter.holder.title}


def _list_matter_lines(matters: QuerySet[Matter], now: datetime) -> Iterator[CoordinationLine]:
    escalated_first = Case(When(_IS_ESCALATED, then=0), default=1)
    first_keys = matters.order_by(escalated_first, F("due_at").asc(nulls_last=True), "pk").values_list("pk", flat=True)
    keys = list(first_keys[:MAX_LINES])
    loaded_matters = Matter.objects.select_related("thread", "holder").in_bulk(keys)

    for key in keys:
        matter = loaded_matters[key]
        is_escalated = matter.level >= EscalationLevel.STREET
        yield CoordinationLine(
            tag=pgettext("coordination", "提级") if is_escalated else pgettext("overview", "逾期"),
            tone="plum" if is_escalated else "warm",
            community=_name_community(matter.place_path),
            title=matter.title,
            href=reverse("voice:matter_desk", args=[matter.thread.number]),
            standing=_describe_standing(matter),
            delay=_describe_delay(matter.due_at, now),
        )


def _list_topic_lines(topics: QuerySet[Topic], tellable: QuerySet[Matter]) -> Iterator[CoordinationLine]:
    community_counts = dict(
        topics.values_list("pk").annotate(n=Count(select_community_path("voices__place_path"), distinct=True))
    )
    for topic in annotate_public_title(topics.order_by("rank"), tellable):
        if not topic.public_title:
            continue

        is_shared = community_counts[topic.pk] > 1
        standing = _("%(communities)s 个社区共 %(n)s 人反映") if is_shared else _("共 %(n)s 人反映")
        yield CoordinationLine(
            tag=pgettext("coordination", "热点"),
            tone="gold",
            community="" if is_shared else _name_community(topic.place_path),
            title=topic.public_title,
            href=reverse("reports:topic", args=[topic.uuid]),
            standing=standing % {"communities": community_counts[topic.pk], "n": topic.people},
        )


def build_coordination(scope: ResultScope) -> Coordination:
    """Return the escalated matters, then the overdue ones, each by deadline, and then the hot topics."""
    now = scope.now
    is_pressing = build_state_condition("running", now) & (_IS_ESCALATED | Q(due_at__lte=now))
    is_pressing &= scope.viewer.build_scope_filter(OFFICE)
    tellable = select_tellable_matters(replace(scope, end=end_of_day(to_local_date(now))))
    topics = gate.filter_visible(Topic.objects.filter(last_at__gte=now - RECENT), scope.viewer, "list")

    lines = [*_list_matter_lines(tellable.filter(is_pressing), now), *_list_topic_lines(topics, tellable)][:MAX_LINES]
    printable_titles = map_printable_texts(line.title for line in lines)
    lines = [
        line._replace(title=translate_stored_text(printable_titles[line.title], NAMES.translate_name))
        for line in lines
        if printable_titles[line.title]
    ]
    return Coordination(lines, Matter.objects.filter(is_pressing).count() + topics.count() - len(lines))
