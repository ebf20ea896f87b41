"""The staff page of the time bank's rule sets, past and present, where new ones are chosen."""

from __future__ import annotations

from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import accounts, ruling
from mulin.apps.timebank.desk.wording import link_records
from mulin.apps.timebank.forms.proofs import RulesForm
from mulin.apps.timebank.models import RuleSet
from mulin.apps.timebank.queries.rules import chosen, rules_end
from mulin.apps.timebank.rules.laws import laws
from mulin.apps.timebank.rules.packs import packs
from mulin.core.pages import Request, declare_page_access
from mulin.core.records.calendar import VERB
from mulin.core.workbench import Action, Record, serve_record

ROWS = 20


@declare_page_access(verb=VERB, post=True)
def rules(request: Request) -> HttpResponse:
    """Show the time bank's rule sets with their dates and sources, and a form to adopt new rules."""
    choose = Action(
        _("更换规则"),
        lambda form: ruling.choose(by=request.viewer, now=timezone.now(), **form.said()),
        RulesForm,
        note=_("规则公开，从生效日期起适用；以前的时长仍按以前的规则。"),
        icon="scale",
    )
    record = Record(
        title=_("时间银行的规则"),
        url=request.path,
        parent=link_records() if request.viewer.can_somewhere(accounts.VERB) else None,
        template="timebank/rules.html",
        facts="timebank/packs.html",
        default_post="choose",
        context=lambda: {
            "rows": [chosen(row) for row in RuleSet.objects.order_by("-starts_on")[:ROWS]],
            "packs": packs().values(),
            "rules_end": rules_end(),
            "laws": laws(),
        },
    )
    return serve_record(request, record, {"choose": choose}, next_step="choose")
