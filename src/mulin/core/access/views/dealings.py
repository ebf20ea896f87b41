"""The page with a resident's history: her voices, visits, hours and meetings."""

from __future__ import annotations

from uuid import UUID, uuid4

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import actions
from mulin.core.pages import Request, page
from mulin.core.people.dealings import latest
from mulin.core.people.models import Person
from mulin.core.people.queries import candidate

ROWS, DEEPEST = 20, 50


@page(verb="people.read")
@never_cache
def hers(request: Request, uuid: UUID) -> HttpResponse:
    """The latest first; that somebody looked is written down for her."""
    viewer, now = request.viewer, timezone.now()
    person = gate.get(Person.objects.select_related("place"), viewer, "read", uuid=uuid)
    asked = request.GET.get("page", "")
    number = min(max(int(asked), 1), DEEPEST) if asked.isdecimal() and len(asked) < 4 else 1
    with actions.look(subjects=[uuid], field="dealings", purpose=gettext_noop("本人来问"), by=viewer, now=now):
        rows = latest(person, viewer, number * ROWS + 1)[(number - 1) * ROWS :]
    context = {
        "person": person,
        "home": candidate(person),
        "rows": rows[:ROWS],
        "earlier": number + 1 if len(rows) > ROWS and number < DEEPEST else None,
        "later": number - 1,
        "key": uuid4().hex,
        "now": now,
    }
    return render(request, "access/dealings.html", context)
