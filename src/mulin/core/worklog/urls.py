"""URLs of the work log."""

from __future__ import annotations

from django.urls import path

from mulin.core.worklog.views import downloads, event, listing, visits, writeup

app_name = "worklog"
urlpatterns = [
    path("desk/worklog/", listing.list_work_log, name="list"),
    path("desk/worklog/visits/", visits.list_visit_log, name="visits"),
    path("desk/worklog/new/", writeup.add_writeup, name="new"),
    path("desk/worklog/archives/<uuid:job>.zip", downloads.download_archive, name="archive"),
    path("desk/worklog/<str:number>/<int:order>/", event.show_event, name="event"),
    path("desk/worklog/<str:number>/<int:order>/record.docx", downloads.download_event_record, name="record"),
    path("desk/worklog/<str:number>/<int:order>/files/<uuid:file>/", downloads.serve_event_file, name="file"),
]
