"""登记帮扶人: naming a resident, guest or colleague, which leads to the form for what she offers."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.core.access.participants import resolve_participant_field
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.gate import Viewer
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import list_communities
from mulin.core.workbench import Action


class NewHelperForm(forms.Form):
    """The form for who will help and, if the worker has several, the community that keeps a new guest's record."""

    name = AnybodyField(
        label=gettext_lazy("帮扶人"), help_text=gettext_lazy("居民、同事或来宾；新来宾请在姓名后加电话")
    )

    def __init__(self, *args: Any, viewer: Viewer) -> None:
        super().__init__(*args)
        self.communities = [
            (place.path, place.title) for place in list_communities() if viewer.can(CARE_PERMISSION, place.path)
        ]
        if len(self.communities) > 1:
            self.fields["community"] = forms.ChoiceField(label=_("登记的社区"), choices=self.communities)


def build_new_helper_action(viewer: Viewer) -> Action:
    """Return the action that finds or creates a future helper's record."""

    @transaction.atomic
    def open_offer_form(form: NewHelperForm) -> str:
        paths = [path for path, _title in form.communities]
        paths += [grant.path for grant in viewer.grants if grant.verb == CARE_PERMISSION]
        place_path = form.cleaned_data.get("community", paths[0])

        person = resolve_participant_field(form, "name", viewer, place_path=place_path)
        require_permission_at(viewer, CARE_PERMISSION, person.place_path)
        require_not_departed(helper=person)
        return reverse("care:person", args=[person.uuid], query={"do": "enlist"})

    return Action(
        _("登记帮扶人"),
        open_offer_form,
        partial(NewHelperForm, viewer=viewer),
        success="",
        button=_("下一步"),
        icon="plus",
    )
