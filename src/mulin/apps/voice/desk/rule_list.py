"""The rule settings page (规则设置): the deadlines of each response class, with links to the other rules."""

from __future__ import annotations

from functools import partial

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.apps.voice.actions.rules import set_minimum_sample_size
from mulin.apps.voice.forms.rules import MinimumSampleForm
from mulin.apps.voice.models import RateRule
from mulin.apps.voice.queries import response_classes
from mulin.apps.voice.rules.rates import MIN_SAMPLE_SIZE
from mulin.apps.voice.rules.state import FIRST_RULES
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.queries import is_community_alone
from mulin.core.records.calendar import VERB, get_cached_calendar
from mulin.core.web.pages import Request, declare_page_access, may_open_url
from mulin.core.workbench import Action, Cell, Column, Export, Listing, ListTab, serve_list

RULE_PAGES = (
    (gettext_lazy("办理时限"), "voice:rules"),
    (gettext_lazy("分工表"), "voice:routes"),
    (gettext_lazy("工作日"), "records:calendar"),
    (gettext_lazy("议事规程"), "meetings:procedures"),
    (gettext_lazy("信访期限"), "voice:petition_rules"),
    (gettext_lazy("到期档案"), "archives"),
    (gettext_lazy("个人信息保护"), "data_protection:desk"),
)


def _list_columns() -> list[Column]:
    if is_community_alone():
        escalation = Column(_("逾期几小时提醒社区"), "tell_community", numeric=True)
    else:
        escalation = Column(
            _("逾期几小时报社区、街道、领导班子"),
            lambda response_class: (
                f"{response_class.tell_community} → {response_class.tell_office} → {response_class.tell_leaders}"
            ),
        )

    return [
        Column(
            _("类别"),
            lambda response_class: Cell(
                response_classes.get_response_class_name(response_class),
                reverse("voice:rule", args=[response_class.code]),
            ),
        ),
        Column(_("时限"), response_classes.format_response_time),
        Column(_("最多挂起天数"), "pause_days", numeric=True),
        Column(_("最长承诺天数"), "promise_days", numeric=True),
        escalation,
        Column(
            _("生效日期"),
            lambda response_class: (
                _("初始版本") if response_class.starts_on == FIRST_RULES else response_class.starts_on
            ),
        ),
        Column(
            _("依据"),
            lambda response_class: _(response_class.source) if response_class.source else _("本地规定"),
            wraps=True,
        ),
    ]


@declare_page_access(verb=VERB, post=True)
def show_deadline_and_rate_settings(request: Request) -> HttpResponse:
    """List today's response classes and let the office change the minimum sample for showing a rate."""
    by = request.viewer
    now = timezone.now()
    today = to_local_date(now)
    rate_rule = RateRule.objects.filter(starts_on__lte=today).order_by("-starts_on").first()
    min_sample_size = rate_rule.least if rate_rule else MIN_SAMPLE_SIZE
    change_minimum = Action(
        _("修改最低样本数"),
        lambda form: set_minimum_sample_size(by=by, now=now, **form.cleaned_data),
        partial(MinimumSampleForm, initial={"least": min_sample_size, "starts_on": today}),
        note=_("件数低于该值时，公开页面不显示比例。"),
        edits=True,
    )

    listing = Listing(
        title=pgettext("menu", "规则设置"),
        subtitle=_("修改自生效日期起适用，此前受理的事项仍按原规则办理。"),
        rows=list(response_classes.list_response_classes_on_date(today)),
        views=[ListTab(label, reverse(name)) for label, name in RULE_PAGES if may_open_url(reverse(name), by)],
        columns=_list_columns(),
        export=Export(NOBODY),
        actions={"least": change_minimum},
        default_post="least",
    )

    # From December on, next year's missing holidays are reported too.
    final_year = today.year + 1 if today.month == 12 else today.year
    unknown_years = get_cached_calendar().list_unknown_years(today, today.replace(year=final_year))
    return serve_list(request, listing, "voice/rules.html", {"least": rate_rule, "unknown": unknown_years})
