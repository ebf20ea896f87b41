"""Pages of the portal: home, the desk, the register, privacy."""

from __future__ import annotations

from tests.pages.samples import not_a_page, page
from tests.pages.samples_access import as_resident
from tests.pages.samples_voice import as_office, as_unit, as_worker

page("home")
page("home", sign_in=as_unit)
page("home", sign_in=as_resident)
page("mine")
page("mine", sign_in=as_resident)
page("mine", query="?past", sign_in=as_resident)
page("services", query="?community=GH")
page("desk", sign_in=as_worker, desk=True)
page("desk", query="?view=all&suggestions=1", sign_in=as_worker, desk=True)
page("tasks", sign_in=as_worker, desk=True)
page("desk", query="?view=late", sign_in=as_unit, desk=True)
page("desk", query="?all=1", sign_in=as_office, desk=True)
page("menu", sign_in=as_worker, desk=True)
not_a_page("menu-counts", "JSON for the menu")
page("privacy")
page("register")
page("register-check")
page("register-check", query="?head=0000-0000", status=422)
page("register-days")
not_a_page("photo", "a picture")
page("search", sign_in=as_worker, desk=True)
page("search", query="?q=王桂芳", sign_in=as_worker, desk=True)
page("search", query="?q=的&kind=voices", sign_in=as_worker, desk=True)
page("search", query="?for=death&q=王", sign_in=as_worker, desk=True)
page("search", query="?q=的")
page("search")
page("search", query="?q=煤气味很重找谁")
page("community", lambda: {"code": "GH"})
page("calendar")
page("calendar", query="?month=2001-02")
not_a_page("calendar-feed", "a calendar to subscribe to")
not_a_page("news", "Atom")
not_a_page("sitemap", "XML")
not_a_page("robots", "plain text")
page("paper")
not_a_page("paper-form", "a PDF")
page("api:about")
for name in ("openapi", "matters", "matters_csv", "matter", "places", "rates", "register", "meetings", "meeting"):
    not_a_page(f"api:{name}", "JSON or CSV for programs")
