"""The first step suggested on an empty page, and who may take it."""

from __future__ import annotations

from dataclasses import dataclass

from django.urls import reverse
from django.utils.functional import Promise

from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Viewer
from mulin.core.web.pages import may_open_url
from mulin.core.web.routes import resolve_route


@dataclass(frozen=True)
class FirstStep:
    """The action suggested on an empty page.

    `pages` and `to` are URL names. `verbs` are the permissions needed beyond those of the target page.
    Viewers who may not take the step are told which roles do, unless `note_for_others` says something else.
    """

    pages: tuple[str, ...]
    purpose: str | Promise
    label: str | Promise
    to: str
    query: str = ""
    verbs: tuple[str, ...] = ()
    note_for_others: str | Promise = ""

    @property
    def url(self) -> str:
        """Return the URL of the suggested action."""
        return reverse(self.to) + self.query

    def is_open_to(self, viewer: Viewer) -> bool:
        """Return whether the viewer has the permissions for the suggested action."""
        return may_open_url(self.url, viewer) and all(map(viewer.can_somewhere, self.verbs))

    def list_roles(self) -> list[str]:
        """List the names of the roles that may take the suggested action."""
        view = resolve_route(self.url).view
        admission = vars(view)["admission"]  # set by `declare_page_access`

        names = []
        for role in ROLES.values():
            has_extra_verbs = all(verb in role.verbs for verb in self.verbs)
            may_open_page = not admission.verb or admission.verb in role.verbs or admission.or_verb in role.verbs
            if has_extra_verbs and may_open_page:
                names.append(str(role.name))
        return names
