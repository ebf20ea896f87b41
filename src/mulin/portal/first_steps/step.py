"""The first step suggested on an empty page, and who may take it."""

from __future__ import annotations

from dataclasses import dataclass

from django.urls import resolve, reverse
from django.utils.functional import Promise

from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Viewer
from mulin.core.web.pages import may_open_url


@dataclass(frozen=True)
class FirstStep:
    """The action suggested on an empty page.

    `pages` and `to` are URL names. `verbs` are the permissions needed beyond those of the target page.
    """

    pages: tuple[str, ...]
    purpose: str | Promise
    label: str | Promise
    to: str
    query: str = ""
    verbs: tuple[str, ...] = ()

    @property
    def url(self) -> str:
        """Return the URL of the suggested action."""
        return reverse(self.to) + self.query

    def is_open_to(self, viewer: Viewer) -> bool:
        """Return whether the viewer has the permissions for the suggested action."""
        return may_open_url(self.url, viewer) and all(map(viewer.can_somewhere, self.verbs))

    def list_roles(self) -> list[str]:
        """List the names of the roles that may take the suggested action."""
        admission = vars(resolve(reverse(self.to)).func)["admission"]
        roles = [role for role in ROLES.values() if set(self.verbs) <= set(role.verbs)]
        admitting_verbs = {admission.verb, admission.or_verb}
        return [str(role.name) for role in roles if not admission.verb or admitting_verbs & set(role.verbs)]
