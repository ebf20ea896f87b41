"""The staff page of one response class: its time limit, its versions, and the form for a new version."""

from __future__ import annotations

from datetime import date
from functools import partial

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.rules import ResponseClassValues, add_response_class_version
from mulin.apps.voice.forms.rules import ResponseClassForm
from mulin.apps.voice.models import ResponseClass
from mulin.apps.voice.queries import response_classes
from mulin.apps.voice.rules.state import FIRST_RULES
from mulin.core.dates import to_local_date
from mulin.core.records.calendar import VERB
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_record


def _build_version_timeline_item(version: ResponseClass, today: date) -> TimelineItem:
    is_future = version.starts_on > today
    has_ended = version.ends_on is not None and version.ends_on < today
    if is_future:
        status = _("未生效")
    elif has_ended:
        status = ""
    else:
        status = _("现行")

    starts_on = None if version.starts_on == FIRST_RULES else version.starts_on
    source = _(version.source) if version.source else _("本地规定")
    return TimelineItem(
        at=starts_on,
        title=f"{response_classes.get_response_class_name(version)} · {response_classes.format_response_time(version)}",
        who=status,
        text=source,
        icon="clock",
        tone="gold" if is_future else "",
    )


@declare_page_access(verb=VERB, post=True)
def edit_response_class(request: Request, code: str) -> HttpResponse:
    """Show a response class's versions and let the office add one from a date on."""
    now = timezone.now()
    today = to_local_date(now)
    versions = list(ResponseClass.objects.filter(code=code).order_by("-starts_on"))
    if not versions:
        raise Http404

    field_names = list(ResponseClassValues.__dataclass_fields__)
    newest = versions[0]
    oldest = versions[-1]
    current = next((listed for listed in versions if listed.starts_on <= today), oldest)

    def save_new_version(form: ResponseClassForm) -> None:
        data = form.cleaned_data
        by = request.viewer
        version = ResponseClassValues(**{name: data[name] for name in field_names})
        add_response_class_version(
            code=code, version=version, starts_on=data["starts_on"], source=data["source"], by=by, now=now
        )

    initial = {name: getattr(newest, name) for name in field_names} | {"starts_on": today}
    action = Action(
        _("调整时限"),
        save_new_version,
        partial(ResponseClassForm, initial=initial),
        note=_("此前受理的事项仍按原时限办理。"),
        button=_("保存"),
        icon="pencil-line",
        edits=True,
    )

    record = Record(
        title=response_classes.get_response_class_name(newest),
        url=request.path,
        parent=Link(_("规则设置"), reverse("voice:rules")),
        template="voice/rule.html",
        facts="voice/rule_side.html",
        context=lambda: {
            "row": current,
            "current": response_classes.format_response_time(current),
            "timeline": [_build_version_timeline_item(listed, today) for listed in versions],
        },
        default_post="set",
    )
    return serve_record(request, record, {"set": action}, next_step="set")
