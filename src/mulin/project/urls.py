"""The URL map."""

from __future__ import annotations

from django.apps import apps
from django.urls import URLPattern, URLResolver, include, path, re_path

from mulin.apps.privacy import views as privacy
from mulin.operations.installing.views import create_first_admin, recover_admin
from mulin.portal import figures, home, paper, public_register, search, tasks
from mulin.portal.todo.page import show_todo_page

urlpatterns: list[URLPattern | URLResolver] = [
    path("", home.show_home_page, name="home"),
    path("desk/", show_todo_page, name="desk"),
    path("desk/tasks/", tasks.list_viewer_tasks, name="tasks"),
    path("in/first/", create_first_admin, name="first-steward"),
    path("in/recover/", recover_admin, name="recover-admin"),
    path("privacy/", privacy.show_privacy_notice, name="privacy"),
    path("search/", search.show_search_results, name="search"),
    path("paper/", paper.list_paper_forms, name="paper"),
    path("paper/<slug:name>.pdf", paper.download_paper_form, name="paper-form"),
    path("register/", public_register.show_public_register, name="register"),
    path("register/check/", public_register.verify_printed_daily_check_code, name="register-check"),
    path("register/days/", public_register.list_daily_register_check_codes, name="register-days"),
    re_path(r"^photo/(?P<uuid>[0-9a-f-]{36})/$", public_register.serve_thread_attachment, name="photo"),
    path("figures/<slug:key>/", figures.show_cited_statistic, name="figure"),
    path("", include("mulin.portal.urls")),
    path("api/", include("mulin.portal.api.urls")),
    path("", include("mulin.core.access.urls")),
    path("", include("mulin.core.jobs.urls")),
    path("", include("mulin.core.people.urls")),
    path("", include("mulin.core.records.urls")),
    path("", include("mulin.core.places.urls")),
    path("", include("mulin.core.imports.urls")),
    path("", include("mulin.checklist.urls")),
    path("", include("mulin.operations.upkeep.urls")),
    path("", include("mulin.district.urls")),
    path("", include("mulin.core.notifications.urls")),
    path("", include("mulin.core.meetings.urls")),
    path("", include("mulin.core.worklog.urls")),
    path("desk/circulars/", include("mulin.core.circulars.urls")),
    path("", include("mulin.apps.voice.urls")),
    path("", include("mulin.apps.surveys.urls")),
    path("desk/diary/", include("mulin.apps.diary.urls")),
    path("desk/sheets/", include("mulin.apps.sheets.urls")),
    path("", include("mulin.apps.reports.urls")),
    path("", include("mulin.apps.deliberation.urls")),
    path("", include("mulin.apps.governance.urls")),
    path("", include("mulin.apps.mediation.urls")),
    path("", include("mulin.apps.election.urls")),
    path("", include("mulin.apps.collective.urls")),
    path("", include("mulin.apps.nearby.urls")),
    path("", include("mulin.apps.care.urls")),
    path("", include("mulin.apps.rounds.urls")),
    path("", include("mulin.apps.timebank.urls")),
    path("", include("mulin.apps.sharing.urls")),
    path("", include("mulin.apps.culture.urls")),
    path("", include("mulin.apps.press.urls")),
    path("", include("mulin.apps.privacy.urls")),
    path("", include("mulin.apps.reporting.urls")),
]
if apps.is_installed("mulin.demo"):
    urlpatterns.append(path("", include("mulin.demo.urls")))

handler400 = "mulin.portal.errors.handle_bad_request"
handler403 = "mulin.portal.errors.handle_forbidden"
handler404 = "mulin.portal.errors.handle_not_found"
handler500 = "mulin.portal.errors.handle_server_error"
