"""The component gallery, which shows every UI component in every state for building new pages."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.templatetags.static import static
from django.utils.translation import gettext, pgettext_lazy
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import ZONE
from mulin.core.forms.fields import DayField
from mulin.core.web.charts import render_sparkline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Link, TimelineItem, build_due_cell
from mulin.core.workbench.record_pages import ActionMenu
from mulin.portal import charts

NOW = datetime(2026, 11, 24, 14, 5, tzinfo=ZONE)
DRAFT = "gallery"


class SampleForm(forms.Form):
    """A sample form with one field of every kind; nothing is stored."""

    words = forms.CharField(
        label=_("您要反映的事"),
        max_length=2000,
        help_text=_("用自己的话写就可以。"),
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    door = forms.CharField(label=_("门牌"), help_text=_("如：3-201"), max_length=20)
    phone = forms.CharField(
        label=_("电话"),
        required=False,
        max_length=40,
        widget=forms.TextInput(attrs={"type": "tel", "autocomplete": "tel"}),
    )
    about = forms.ChoiceField(
        label=_("问题类别"), choices=[("", _("请选择")), ("repair", _("设施维修")), ("care", _("老人照护"))]
    )
    answer = forms.ChoiceField(
        label=_("问题解决了吗"), widget=forms.RadioSelect, choices=[("yes", _("解决了")), ("no", _("还没有"))]
    )
    helps = forms.MultipleChoiceField(
        label=_("您愿意提供哪些帮助"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        choices=[("shop", _("买菜")), ("read", _("读信")), ("walk", _("陪同散步"))],
    )
    photo = forms.FileField(label=_("照片"), required=False)
    day = DayField(label=_("日期"), required=False)
    public = forms.BooleanField(label=_("同意公开我的原话"), required=False)


class SampleFilter(forms.Form):
    """A sample filter bar for the gallery."""

    q = forms.CharField(label=_("关键词"), required=False, max_length=200)
    state = forms.ChoiceField(
        label=_("状态"), required=False, choices=[("", _("全部")), ("now", _("办理中")), ("late", _("已逾期"))]
    )


class SampleLine(forms.Form):
    """A sample of the desk's always-open quick-entry form."""

    line_door = forms.CharField(label=_("门牌"), required=False, max_length=200)
    line_words = forms.CharField(label=_("说了什么"), required=False, max_length=200)


def _build_ui_component_samples(request: Request) -> dict[str, Any]:
    steps = [
        (_("已收到"), "11月18日", "done"),
        (_("已安排人员"), "11月19日", "done"),
        (_("维修中"), _("维修队今天上门"), "now"),
        (_("请您评价"), _("维修完成后"), "todo"),
    ]
    return {
        "now": NOW,
        "due": [date(2026, 11, 27), date(2026, 11, 24), date(2026, 11, 22)],
        "steps": steps,
        "row": [
            (_("恳谈会"), _("听取居民意见"), "done"),
            (_("议事会"), _("商定办法"), "now"),
            (_("评议会"), _("评议成效"), "todo"),
        ],
        "log": [
            (_("已登记并生成编号"), "11月18日 09:12", ""),
            (_("物业承诺周六前修好"), "11月19日 16:40", ""),
            (_("已修好，附照片两张"), "11月23日 11:05", "now"),
        ],
        "columns": [_("编号"), pgettext_lazy("kind", "事项"), _("责任单位"), _("到期")],
        "rows": [
            ("GH-2026-000123-4", _("三幢二单元楼道漏水"), _("桂花物业"), "11月27日"),
            ("GH-2026-000131-2", _("北门路灯夜里不亮"), _("市政所"), "11月24日"),
        ],
        "nothing": [],
        "pages": [Paginator(range(90), 10).page(number) for number in (1, 4, 9)],
        "bars": charts.render_bar_chart(
            _("今年收到的反映"),
            [(_("设施维修"), 128), (_("停车"), 64), (_("老人照护"), 40), (_("其他"), 0)],
            unit=_("条"),
        ),
        "stacked": charts.render_stacked_bar_chart(
            _("各社区办理情况"),
            [_("解决了"), _("办理中"), _("没解决")],
            [(_("桂花新村"), [41, 9, 3]), (_("河头村"), [22, 12, 6])],
            unit=_("件"),
        ),
        "spark": render_sparkline(
            _("每月收到的反映"), [12, 18, 9, 22, 30, 26, 31], says=_("从 5 月的 12 条增至 11 月的 31 条")
        ),
        "filters": SampleFilter(request.GET or None),
        "line": SampleLine(),
    }


def _build_record_page_ui_samples() -> dict[str, Any]:
    other_links = [Link(_("补充情况"), "#g-record", "pencil-line"), Link(_("取消"), "#g-record", "x")]
    return {
        "action_menu": ActionMenu(Link(_("办结"), "#g-record", "check"), {"": other_links}),
        "clocks": [build_due_cell(date(2026, 11, day), NOW.date()) for day in (22, 27)],
        "history": [
            TimelineItem(NOW, _("维修队今天上门"), _("桂花物业"), icon="hourglass", tone="gold"),
            TimelineItem(date(2026, 11, 23), _("逾期"), icon="triangle-alert", tone="warm"),
            TimelineItem(
                date(2026, 11, 18),
                _("已登记并生成编号"),
                _("张敏"),
                quote=gettext("楼道里的水滴了半个月，晚上下楼我不敢走。"),
                icon="inbox",
                photos=((static("gallery/before.svg"), _("楼道墙角有水渍")),),
            ),
        ],
    }


@declare_page_access(everybody=True, post=True)
def show_component_gallery(request: Request) -> HttpResponse:
    """Show every UI component; `?density=desk` shows them in the staff layout."""
    invalid_form = SampleForm({"words": gettext("楼道灯坏了三天")}, prefix="wrong")
    invalid_form.full_clean()

    form = SampleForm(request.POST or None, request.FILES or None)
    if request.method == "POST" and form.is_valid():
        messages.success(request, gettext("已收到，谢谢您。"), extra_tags=f"draft-{DRAFT}")
        return HttpResponseRedirect(request.get_full_path())

    is_desk = request.GET.get("density") == "desk"
    context = {
        **_build_ui_component_samples(request),
        **_build_record_page_ui_samples(),
        "layout": "desk.html" if is_desk else "base.html",
        "desk": is_desk,
        "form": form,
        "wrong": invalid_form,
        "draft": DRAFT,
    }
    return render(request, "gallery.html", context, status=get_form_status_code(request))
