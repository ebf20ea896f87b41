"""The job that rebuilds all hot topics, nightly and on request.

It writes no register entry: topics say nothing about anybody, are derived data, and must be erased
with the texts they came from. A topic has at least three people, so that nobody's words stand out.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.models import Topic
from mulin.apps.voice.models import Voice
from mulin.core import jobs
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.places.models import Kind, Place
from mulin.engines.text import Gazetteer, Message, topics
from mulin.engines.text import Topic as TopicCluster

JOB_NAME = "voice.topics"
MIN_PEOPLE = 3
MAX_TOPICS = 30
CLUSTERED_PERIOD = timedelta(days=365)
_NAMED_PLACE_KINDS = (Kind.COMMUNITY, Kind.VILLAGE, Kind.COMPOUND)
_LONGEST_PLACE_NAME = 80  # the length of `Topic.place`
_LONGEST_KEYWORDS = 200  # the length of `Topic.words`


def get_distinct_reporter_key(voice: Voice) -> str:
    """Return a key for counting distinct reporters; all anonymous reports (voices) of a place count as one."""
    if voice.speaker_id:
        return f"person {voice.speaker_id}"
    if voice.speaker_group_id:
        return f"group {voice.speaker_group_id}"
    if voice.speaker_phone or voice.speaker_name:
        return f"named {voice.speaker_phone or voice.speaker_name}"
    return f"nobody {voice.place_path}"


def compute_common_place_path(paths: Sequence[str]) -> str:
    """Return the path of the smallest place that contains all the given paths.

    >>> compute_common_place_path(["BG/GH/3/201/", "BG/GH/3/202/", "BG/GH/"])
    'BG/GH/'
    """
    split_paths = [path.strip("/").split("/") for path in paths]
    common_codes = []
    for codes in zip(*split_paths, strict=False):  # the codes of all paths at one level
        if len(set(codes)) > 1:
            break
        common_codes.append(codes[0])
    return "".join(f"{code}/" for code in common_codes)


def cluster_recent_voices(now: datetime) -> tuple[list[TopicCluster], list[Voice], dict[str, str]]:
    """Cluster the last year's residents' reports (voices); return clusters, reports and place names by path."""
    recent_voices = Voice.objects.filter(heard_at__gte=now - CLUSTERED_PERIOD, words__shredded_at=None)
    recent_voices = recent_voices.exclude(state__in=Voice.GONE).select_related("words").order_by("pk")
    voices = [voice for voice in recent_voices.iterator() if not voice.has_no_words]

    place_names = dict(Place.objects.standing().filter(kind__in=_NAMED_PLACE_KINDS).values_list("path", "name"))
    gazetteer = Gazetteer({path: [name] for path, name in place_names.items()}) if place_names else None

    messages = [Message(voice.shown_words, get_distinct_reporter_key(voice), voice.heard_at) for voice in voices]
    clusters = topics(messages, now=now, gazetteer=gazetteer, fewest=MIN_PEOPLE, most=MAX_TOPICS)
    return clusters, voices, place_names


def rebuild_hot_topics(work: JobRun) -> None:
    """Cluster the last year's residents' reports (voices) and replace all stored hot topics with the result."""
    now = work.now()
    with work.keep_lease_alive():
        clusters, voices, place_names = cluster_recent_voices(now)

    with work.step():
        Topic.objects.all().delete()
        for rank, cluster in enumerate(clusters, 1):
            _save_hot_topic(rank, cluster, [voices[index] for index in cluster.members], place_names, now)
        work.report_counters(topics=len(clusters), voices=len(voices))


def _save_hot_topic(
    rank: int, cluster: TopicCluster, voices: Sequence[Voice], place_names: dict[str, str], now: datetime
) -> None:
    path = compute_common_place_path([voice.place_path for voice in voices])
    topic = Topic.objects.create(
        rank=rank,
        place=place_names.get(cluster.place, "")[:_LONGEST_PLACE_NAME],
        place_path=path,
        words="、".join(cluster.words)[:_LONGEST_KEYWORDS],
        people=cluster.people,
        first_at=cluster.first,
        last_at=cluster.last,
        heat=round(cluster.heat * 100),  # stored in hundredths
        made_at=now,
    )

    # A voice's words may have been erased while the clustering ran; such a voice must not be linked.
    unerased_voices = Voice.objects.filter(pk__in=[voice.pk for voice in voices], words__shredded_at=None)
    topic.voices.set(unerased_voices.select_for_update(of=("self",)))


def _get_job_result_link(job: Job) -> tuple[str, Text]:
    return reverse("reports:topics"), _("查看热点问题")


def register_hot_topics_job() -> None:
    counter_labels = {"topics": _("热点问题数"), "voices": _("分析的诉求数")}
    jobs.register(
        JOB_NAME, rebuild_hot_topics, title=_("分析热点问题"), tells=counter_labels, leads_to=_get_job_result_link
    )
