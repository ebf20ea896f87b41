"""The staff page of the time bank's rule sets, past and present, where new ones are chosen."""

from __future__ import annotations

from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import accounts, rule_sets
from mulin.apps.timebank.desk.labels import build_timebank_link
from mulin.apps.timebank.forms.administration import RuleSetForm
from mulin.apps.timebank.models import RuleSet
from mulin.apps.timebank.queries.rules import find_rules_end_date, summarise_rule_set
from mulin.apps.timebank.rules.laws import list_legal_requirements
from mulin.apps.timebank.rules.packs import load_city_rule_packs
from mulin.core.records.calendar import VERB
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Record, serve_record

ROWS = 20


@declare_page_access(verb=VERB, post=True)
def manage_timebank_rule_sets(request: Request) -> HttpResponse:
    """Show the time bank's rule sets with their dates and sources, and a form to adopt new rules."""
    choose_action = Action(
        _("更换规则"),
        lambda form: rule_sets.adopt_time_bank_rule_pack(
            by=request.viewer, now=timezone.now(), **form.get_rule_set_kwargs()
        ),
        RuleSetForm,
        note=_("规则对外公开，自生效日期起适用；此前的时长仍按原规则计算。"),
        icon="scale",
    )
    may_manage_hours = request.viewer.can_somewhere(accounts.MANAGE_HOURS_PERMISSION)
    parent = build_timebank_link() if may_manage_hours else None
    record = Record(
        title=_("时长规则"),
        url=request.path,
        parent=parent,
        template="timebank/rules.html",
        facts="timebank/packs.html",
        default_post="choose",
        context=lambda: {
            "rows": [summarise_rule_set(rule_set) for rule_set in RuleSet.objects.order_by("-starts_on")[:ROWS]],
            "packs": load_city_rule_packs().values(),
            "rules_end": find_rules_end_date(),
            "laws": list_legal_requirements(),
        },
    )
    return serve_record(request, record, {"choose": choose_action}, next_step="choose")
