"""URLs of `reporting`."""

from django.urls import path

from mulin.apps.reporting import views
from mulin.apps.reporting.desk import listing

app_name = "reporting"
urlpatterns = [
    path("must-report/", views.submit_mandatory_report, name="new"),
    path("must-report/<uuid:uuid>/", views.show_mandatory_report, name="report"),
    path("desk/must-report/", listing.list_mandatory_reports, name="desk"),
]
