"""The time bank's newspaper story: how much neighbours helped each other, and whom to thank.

Nobody is named without having agreed to appear in the newspaper.
"""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Count, QuerySet, Sum

from mulin.apps.timebank.models import Help, Service
from mulin.apps.timebank.queries.anchored_head import find_last_sealed_ledger_hash
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.publications import news
from mulin.core.publications.news import HELP, NewsPeriod, Story, choose_wording, format_chinese_count

MAX_SERVICES_LISTED = 4
MAX_HELPERS_NAMED = 12


def format_minutes_in_chinese(minutes: int) -> str:
    """Format minutes as hours and minutes in colloquial Chinese.

    >>> format_minutes_in_chinese(45)
    '45分钟'
    >>> format_minutes_in_chinese(120)
    '2小时'
    >>> format_minutes_in_chinese(150)
    '2个半小时'
    >>> format_minutes_in_chinese(125)
    '2小时5分钟'
    """
    hours, remainder = divmod(minutes, 60)
    if not hours:
        return f"{remainder}分钟"
    if remainder == 30:
        return f"{hours}个半小时"
    if remainder:
        return f"{hours}小时{remainder}分钟"
    return f"{hours}小时"


def _list_given_help(span: NewsPeriod, state: str) -> QuerySet[Help]:
    """Return the help in a state that began in the period, whenever it was typed and decided."""
    local_help = Help.objects.filter(state=state, place_path__below=span.path)
    return local_help.filter(began__gte=span.since, began__lt=span.until).order_by()


def build_timebank_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper story on the credited help that was given in a period and place."""
    credited_help = _list_given_help(span, Help.State.CREDITED)
    sums = credited_help.aggregate(times=Count("pk"), minutes=Sum("minutes"), helpers=Count("helper", distinct=True))
    if not sums["times"]:
        return

    today = format_chinese_date(to_local_date(span.until))
    total = format_minutes_in_chinese(sums["minutes"])
    helpers = format_chinese_count(sums["helpers"])
    top_services = (
        credited_help.values_list("service").annotate(n=Count("pk")).order_by("-n", "service")[:MAX_SERVICES_LISTED]
    )
    top_services_text = "，".join(f"{Service(code).label}{count}次" for code, count in top_services)
    wording_key = f"{span.path}{today}"  # the same place and day always get the same wording
    paragraphs = [
        choose_wording(
            wording_key,
            f"自上期至{today}，{helpers}位邻居提供志愿服务{sums['times']}次，共{total}，均已记入爱心储蓄卡。",
            f"截至{today}，爱心储蓄卡本期新增{total}，来自{helpers}位邻居的{sums['times']}次志愿服务。",
        ),
        f"次数最多的服务有：{top_services_text}。存下的时长，今后自己需要帮助时可以使用。",
        *_describe_rejected_and_unmet_help(span),
        *_write_thanks_to_helpers(span),
        *_describe_latest_ledger_hash(),
    ]
    yield Story(
        key=news.THANKS,
        section=HELP,
        title=f"邻里互助{sums['times']}次",
        text=tuple(paragraphs),
        weight=6,
    )


def _describe_rejected_and_unmet_help(span: NewsPeriod) -> Iterator[str]:
    """Yield sentences on rejected help and on requests that nobody has taken up."""
    if refused_count := _list_given_help(span, Help.State.REFUSED).count():
        yield f"另有{refused_count}次未通过审核，未计入。"

    if span.past:  # what is still waiting is known only of the present
        return
    if waiting_count := Help.objects.filter(state=Help.State.ASKED, place_path__below=span.path).count():
        yield f"还有{waiting_count}件求助尚待认领。"


def _write_thanks_to_helpers(span: NewsPeriod) -> Iterator[str]:
    """Yield a sentence thanking the helpers who agreed to be named, without amounts or ranking."""
    helps = _list_given_help(span, Help.State.CREDITED)

    # The query only narrows the candidates; `has_consented` decides.
    candidates = Person.with_guests.filter(
        consents__purpose=Purpose.NEWS, consents__withdrawn_at=None, pk__in=helps.values("helper")
    )
    named_helpers = [
        person
        for person in candidates.distinct().order_by("name_key", "pk")
        if has_consented(person, Purpose.NEWS, now=span.until)
    ]

    if named_helpers:
        names = "、".join(person.name for person in named_helpers[:MAX_HELPERS_NAMED])
        yield f"感谢{names}，也感谢各位没有留名的邻居。"


def _describe_latest_ledger_hash() -> Iterator[str]:
    """Yield a sentence with the ledger's latest hash, by which a newspaper reader can later detect a rewrite."""
    anchored_head = find_last_sealed_ledger_hash()
    if anchored_head:
        day = format_chinese_date(anchored_head.day)
        yield f"截至{day}，时长账本共{anchored_head.rows}行，账本校验码：{anchored_head.head}。任何改动都会使其变化。"


def register_news() -> None:
    news.register("timebank", build_timebank_stories)
