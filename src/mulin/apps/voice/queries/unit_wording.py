"""How news and endings are put to a unit, alike in its message, on its page and in the worker's call."""

from __future__ import annotations

from typing import NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatches import find_continuing_dispatch, find_surviving_matter
from mulin.apps.voice.rules.appointments import DAY_PART_LABELS, parse_slot
from mulin.apps.voice.rules.state import Outcome
from mulin.apps.voice.rules.unit_news import News, Standing, UnitFacts, sort_news
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_short_date

NEWS_SENTENCES: dict[News, str | Promise] = {
    News.DANGER: gettext_lazy("有危险，请马上去"),
    News.AGAIN: gettext_lazy("没解决，请再去一次"),
    News.NEW_PART: gettext_lazy("办理要求有变化"),
    News.RESUMED: gettext_lazy("这件事仍请贵单位办理"),
    News.PLACE: gettext_lazy("地点改了"),
    News.MERGED: gettext_lazy("另一处已合并进来"),
    News.WORDS: gettext_lazy("有补充的情况或照片"),
    News.REMINDER: gettext_lazy("催办，请尽快答复"),
    News.TIME_GRANTED: gettext_lazy("社区同意延期"),
    News.TIME_REFUSED: gettext_lazy("社区不同意延期"),
    News.HANDOVER_REFUSED: gettext_lazy("对方没有接手，仍由贵单位办理"),
    News.DATE: gettext_lazy("期限改了"),
    News.TEXT: gettext_lazy("标题或说明改了"),
    News.CALM: gettext_lazy("已改按普通事项办理"),
    News.CORRECTED: gettext_lazy("社区更正了贵单位填报的内容"),
}


class Ending(NamedTuple):
    """Why a unit has no more work in a matter; `outlook` says what becomes of its visit, or may follow."""

    headline: str
    reason: str
    icon: str
    outlook: str = ""

    @property
    def text(self) -> str:
        """The ending in one line."""
        return _("%(headline)s：%(reason)s") % {"headline": self.headline, "reason": self.reason + self.outlook}


def _describe_cancelled_visit(facts: UnitFacts) -> str:
    if not facts.visit:
        return ""
    slot = parse_slot(facts.visit)
    return _("您约的%(day)s%(part)s已取消。") % {"day": format_short_date(slot.day), "part": DAY_PART_LABELS[slot.part]}


def _describe_merger(dispatch: Dispatch, facts: UnitFacts) -> Ending:
    if find_continuing_dispatch(dispatch):
        return Ending(_("已合并"), _("和贵单位在办的另一处是同一件事，请一起办。"), "merge")

    holder = find_surviving_matter(dispatch.matter).holder
    reason = _("和另一处是同一件事，由%(unit)s一起办。") % {"unit": holder.title}
    return Ending(_("不用去了"), reason, "merge", _describe_cancelled_visit(facts))


def _describe_finished_work(dispatch: Dispatch, facts: UnitFacts) -> Ending:
    if dispatch.matter.outcome == Outcome.SOLVED:
        return Ending(_("不用去了"), _("居民已确认解决，谢谢您。"), "circle-check")
    return Ending(_("不用去了"), _("这件事已办结。"), "circle-check", _describe_cancelled_visit(facts))


def describe_ending(dispatch: Dispatch, facts: UnitFacts) -> Ending:
    """Say why a unit that is not working on a matter has no work there, in public words only."""
    if facts.standing == Standing.MERGED:
        return _describe_merger(dispatch, facts)
    if facts.standing == Standing.FINISHED:
        return _describe_finished_work(dispatch, facts)
    if facts.standing == Standing.UNSOLVED:
        return Ending(_("先不用去"), _("居民说没解决，社区在重新安排。"), "pause", _("如果还请你们办，会再通知。"))

    if facts.standing == Standing.WITHDRAWN:
        reason, icon = _("居民撤回了。"), "undo-2"
    elif facts.standing == Standing.DECLINED:
        reason, icon = _("贵单位已退回，社区会另行安排。"), "undo-2"
    elif facts.standing == Standing.REASSIGNED and facts.holder != str(dispatch.unit.uuid):
        successor = Group.objects.get(uuid=facts.holder)
        reason, icon = _("已改由%(unit)s办。") % {"unit": successor.title}, "arrow-right"
    else:
        reason, icon = _("贵单位的这项任务已取消。"), "circle-x"
    return Ending(_("不用去了"), reason, icon, _describe_cancelled_visit(facts))


def list_news_sentences(news: set[News]) -> list[str]:
    """Return a sentence for each kind of news but the end and the job itself, the most pressing first."""
    return [str(NEWS_SENTENCES[kind]) for kind in sort_news(news) if kind in NEWS_SENTENCES]


def describe_news(dispatch: Dispatch, news: set[News]) -> str:
    """Return in one line what a worker is to tell a unit."""
    facts = dispatch.present_facts
    if facts and News.END in news:
        return describe_ending(dispatch, facts).text

    sentences = list_news_sentences(news)
    if News.PLACE in news and dispatch.matter.where:
        position = sentences.index(str(NEWS_SENTENCES[News.PLACE]))
        sentences[position] = _("地点改了，在%(place)s") % {"place": dispatch.matter.where}
    return _("%(news)s。") % {"news": _("；").join(sentences)}
