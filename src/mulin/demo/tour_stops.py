"""The stops of the demo's tour: what each tells, and which page it opens in which role."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from django.contrib import auth
from django.http import Http404
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Remark
from mulin.core.access.actions import sign_in_as_demo_user
from mulin.core.access.models import Login
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request
from mulin.demo import centre
from mulin.demo.start_page import CARD, SLIP, get_story_receipt, take_demo_role

STORY_BUILDING = "8"  # where the first who asked for the centre lives


@dataclass(frozen=True)
class TourStop:
    """A stop of the tour; `enter` puts the visitor into its role and returns the path of its page."""

    key: str
    title: str | Promise
    caption: str | Promise
    role: str | Promise
    enter: Callable[[Request], str]

    @property
    def picture(self) -> str:
        """Return the static path of the stop's screenshot in the active language; `tools/screenshots.py` makes it."""
        language = "en" if is_english_active() else "zh"
        return f"demo/tour/{self.key}.{language}.png"


def _get_story_meeting(procedure: str) -> Meeting:
    """Return the first meeting under a procedure in the centre's community; a visitor may call later ones."""
    meetings = Meeting.objects.filter(procedure__startswith=f"{procedure}@", place__code=centre.XZ)
    meeting = meetings.order_by("pk").first()
    if meeting is None:
        raise Http404
    return meeting


def _enter_remark(request: Request) -> str:
    remark = Remark.objects.filter(meeting=_get_story_meeting(centre.TALK_PROCEDURE)).order_by("pk").first()
    secretary = Login.objects.filter(username="xz-secretary", is_active=True).first()
    if remark is None or secretary is None:
        raise Http404

    sign_in_as_demo_user(request, secretary)
    return reverse("voice:voice_desk", args=[remark.number])


def _enter_talk(request: Request) -> str:
    auth.logout(request)
    return reverse("deliberation:meeting", args=[_get_story_meeting(centre.TALK_PROCEDURE).thread.number])


def _enter_council(request: Request) -> str:
    auth.logout(request)
    return reverse("deliberation:meeting", args=[_get_story_meeting(centre.COUNCIL_PROCEDURE).thread.number])


def _enter_matter(request: Request) -> str:
    number, _secret = get_story_receipt(centre.STORY)
    auth.logout(request)
    return reverse("voice:thread", args=[number])


def _enter_receipt(request: Request) -> str:
    return take_demo_role(request, SLIP)


def _enter_home_visits(request: Request) -> str:
    take_demo_role(request, CARD)
    return reverse("care:mine")


def _enter_circle(request: Request) -> str:
    buildings = Place.objects.filter(kind=Kind.BUILDING, path__contains=f"/{centre.XZ}/", code=STORY_BUILDING)
    building = buildings.order_by("pk").first()
    if building is None:
        raise Http404

    auth.logout(request)
    return reverse("nearby:building", args=[building.uuid])


def _enter_spreadsheet(request: Request) -> str:
    take_demo_role(request, "worker")
    return reverse("tour-table")


def _enter_newspaper(request: Request) -> str:
    auth.logout(request)
    return reverse("press:issues")


def _enter_tampering(request: Request) -> str:
    auth.logout(request)
    return reverse("tour-tamper")


_PASSER_BY = _("无需登录")
# A caption gives no figure that depends on the demo's seed or size.
STORY_STOPS = (
    TourStop(
        "remark",
        _("恳谈会上的一句话"),
        _("1 月，一位老党员替邻居反映：办一张证明，要两头跑着盖章。社区书记记下原话，并入已有的同一事项。"),
        _("身份：社区书记"),
        _enter_remark,
    ),
    TourStop(
        "talk",
        _("定不了，就报上去"),
        _("在座的没有人能定这件事。会议如实公开这个结果，第二天连同居民的原话一起报到街道。"),
        _PASSER_BY,
        _enter_talk,
    ),
    TourStop(
        "vote",
        _("第二次会议，表决通过"),
        _("5 月，街道领导全部到会。19 票赞成、1 票反对、1 票弃权，决定建一处 5000 平方米的服务中心。"),
        _PASSER_BY,
        _enter_council,
    ),
    TourStop(
        "plan",
        _("列入计划，步步有期限"),
        _("服务中心已经立项，还没有建成。每一步都有日期，招标失败一次也照实公开。"),
        _PASSER_BY,
        _enter_matter,
    ),
    TourStop(
        "judge",
        _("解决没有，反映的人说了算"),
        _("服务中心办结后，由反映人评价，就像这张维修回执一样。居民说“没解决”，事项就提级重办。"),
        _("身份：持回执的居民"),
        _enter_receipt,
    ),
)
EVERYDAY_STOPS = (
    TourStop(
        "helper",
        _("帮扶人和她的老邻居"),
        _("她能看到结对的老人需要什么、下次最迟哪天上门。每次走访都有记录，并经过核实。"),
        _("身份：持邻里卡的居民"),
        _enter_home_visits,
    ),
    TourStop(
        "circle",
        _("十分钟生活圈"),
        _("按老人的步速，从这栋楼出发，十分钟能走到哪里，还缺什么。服务中心就将建在这个小区。"),
        _PASSER_BY,
        _enter_circle,
    ),
    TourStop(
        "table",
        _("自己的 Excel，变成登记表"),
        _("点击“导入这份表格”，再点击“创建登记表”，每一行就会自动对应居民档案。"),
        _("身份：社工"),
        _enter_spreadsheet,
    ),
    TourStop(
        "newspaper",
        _("办过的事，编成社区报"),
        _("社区报由日常记录自动编排，可以直接印刷。办好的事登，逾期的事也登。"),
        _PASSER_BY,
        _enter_newspaper,
    ),
    TourStop(
        "tamper",
        _("改动记录，会被发现"),
        _("点击“修改并校验”，在台账的副本里改一个词，看张贴的校验码如何发现改动。"),
        _PASSER_BY,
        _enter_tampering,
    ),
)
STOPS = (*STORY_STOPS, *EVERYDAY_STOPS)


def find_tour_stop(key: str | None) -> TourStop | None:
    return next((stop for stop in STOPS if stop.key == key), None)
