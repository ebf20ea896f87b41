"""The fields that every table has, however it is started."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.actions.tables import LONGEST_PURPOSE, LONGEST_TITLE, TableTerms
from mulin.apps.rounds.rules.kinds import PERIODS
from mulin.core.forms.fields import TokenForm


class TermsForm(TokenForm):
    """A table's name, purpose and period."""

    title = forms.CharField(label=_("名称（居民本人可见）"), max_length=LONGEST_TITLE)
    purpose = forms.CharField(label=_("用途（居民本人可见）"), max_length=LONGEST_PURPOSE)
    keep_months = forms.TypedChoiceField(label=_("保存期限"), choices=list(PERIODS.items()), coerce=int, initial=12)

    def read_terms(self) -> TableTerms:
        """Return the terms of a valid form."""
        return TableTerms(**{name: self.cleaned_data[name] for name in ("title", "purpose", "keep_months")})
