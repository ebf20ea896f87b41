"""The templates on offer, and the actions on a community's own."""

from __future__ import annotations

from functools import partial
from typing import NamedTuple

from django.http import Http404, HttpResponse, QueryDict
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.saved_templates import delete_template, update_template
from mulin.apps.rounds.forms.rounds import TemplateForm
from mulin.apps.rounds.models import ROUND_PERMISSION, Round, SavedTemplate
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core import gate
from mulin.core.places.queries import list_communities
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import Text

TEMPLATE = "template"  # the parameter that names a saved template


class Tile(NamedTuple):
    """The link that starts a table from a template; a saved one names its community."""

    label: Text
    url: str
    icon: str
    community: str = ""


def list_tiles(request: Request, residents_query: QueryDict | None = None) -> list[Tile]:
    """Return the ready-made and the saved templates; with the query of a list of residents, those that can take it."""
    query = dict(residents_query.lists()) if residents_query else {}
    query.pop(TEMPLATE, None)

    tiles = [
        Tile(template.name, reverse("rounds:new", args=[str(slug)], query=query), template.icon)
        for slug, template in TEMPLATES.items()
        if template.icon and not (query and template.target == Round.Target.FREE)
    ]

    if query:
        tiles.append(Tile(_("新建空白表"), reverse("rounds:new", args=[Round.Kind.TABLE.value], query=query), "plus"))

    # A superior's form starts its table from its own page.
    upload_url = reverse("sheets:forms", query={"do": "upload"})
    if not query and get_feature_switches().should_show_link(upload_url, request):
        tiles.append(Tile(Round.Kind.FORM.label, upload_url, "upload"))

    saved_templates = list(gate.filter_visible(SavedTemplate.objects.order_by("-pk"), request.viewer, "list"))
    communities = {place.path: place.title for place in list_communities(ended=True)} if saved_templates else {}
    for saved_template in saved_templates:
        url = reverse("rounds:new", args=[Round.Kind.TABLE.value], query={**query, TEMPLATE: saved_template.uuid})
        tiles.append(Tile(saved_template.title, url, "star", communities.get(saved_template.place_path, "")))
    return tiles


def serve_template_action(request: Request, template: SavedTemplate, name: str) -> HttpResponse:
    """Serve the form that changes or deletes a saved template."""
    viewer = request.viewer
    actions = {
        "edit": Action(
            _("修改名称和共享"),
            lambda form: update_template(template=template, by=viewer, **form.cleaned_data),
            partial(TemplateForm, initial={"title": template.title, "is_shared": template.is_shared}),
            button=_("保存"),
            edits=True,
        ),
        "remove": Action(
            _("删除模板"),
            lambda _form: delete_template(template=template, by=viewer),
            note=_("已用此模板创建的登记表不受影响。"),
            success=_("已删除。"),
        ),
    }
    if name not in actions or not gate.has_permission(viewer, ROUND_PERMISSION, template):
        raise Http404

    subject = ActionSubject(title=_("登记表"), url=reverse("rounds:list"), number=template.title)
    return serve_action(request, subject, actions[name], name)
