"""The demo's tour (/tour/): six stops, each with a picture and a button that opens the page in the right role."""

from __future__ import annotations

from dataclasses import dataclass

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core.i18n.language import is_english_active
from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.start_page import SLIP, get_built_demo_or_404, require_demo_mode, sign_in_as_demo_role
from mulin.demo.tour_form import start_demo_form_fill

FORM_STOP = "form"


@dataclass(frozen=True)
class TourStop:
    """A stop of the tour. Its button signs in as `role` and opens `url_name`, or else that role's first page."""

    key: str
    title: str | Promise
    text: str | Promise
    button: str | Promise
    role: str
    url_name: str = ""

    @property
    def picture(self) -> str:
        """Return the static path of the stop's screenshot in the active language; `tools/screenshots.py` makes it."""
        language = "en" if is_english_active() else "zh"
        return f"demo/tour/{self.key}.{language}.png"


STOPS = (
    TourStop(
        "report",
        _("居民反映，居民评价"),
        _("居民用手机或到窗口反映问题，承办单位限期办理。是否解决，由反映人说了算。"),
        _("以居民身份评价"),
        SLIP,
    ),
    TourStop(
        "day",
        _("社工的一天"),
        _("诉求、走访和回访都汇总在待办中，紧急的排在最前，办完后自动移除。"),
        _("查看今日待办"),
        "worker",
    ),
    TourStop(
        "table",
        _("自己的 Excel，变成登记表"),
        _("导入现有的名单，每一行自动对应居民档案。人数随填随算，迁出、去世的自动标出。"),
        _("试导入一份名单"),
        "worker",
        "tour-table",
    ),
    TourStop(
        "log",
        _("补记一次，台账自动生成"),
        _("会议或活动结束后填一张表，就能导出记录表、工作台账和工作总结。"),
        _("查看工作台账"),
        "worker",
        "worklog:list",
    ),
    TourStop(
        FORM_STOP,
        _("上级表格，自动填写"),
        _("上传上级发来的表格，系统按居民档案自动填写。缺少的信息可上门采集，再填回原表。"),
        _("试填一张表"),
        "worker",
    ),
    TourStop(
        "overview",
        _("街道情况，一屏掌握"),
        _("诉求趋势和各社区的工作一目了然，例会材料和月报一键生成。"),
        _("查看街道概览"),
        "office",
    ),
)


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def show_tour(request: Request) -> HttpResponse:
    """Show the tour; a POST opens the stop whose button was pressed."""
    get_built_demo_or_404()
    if request.method == "POST":
        return _open_stop(request, request.POST.get("stop", ""))
    return render(request, "demo/tour.html", {"stops": STOPS})


def _open_stop(request: Request, key: str) -> HttpResponse:
    stop = next((stop for stop in STOPS if stop.key == key), None)
    if stop is None:
        raise Http404
    if stop.key == FORM_STOP:
        return start_demo_form_fill(request)

    first_page = sign_in_as_demo_role(request, stop.role)
    return redirect(stop.url_name) if stop.url_name else first_page
