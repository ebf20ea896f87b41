"""The checklist and the pages of its steps."""

from __future__ import annotations

from tests.pages.samples import page
from tests.pages.samples_access import as_steward

for name in ("steps", "communities", "staff", "units", "phones", "backup", "office", "end", "routes"):
    page(f"checklist:{name}", sign_in=as_steward, desk=True)
page("checklist:second_place", sign_in=as_steward, desk=True)
page("checklist:check_key", sign_in=as_steward, desk=True)
page("checklist:network", sign_in=as_steward, desk=True)
page("checklist:recovery_key", sign_in=as_steward)
