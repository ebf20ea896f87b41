"""URLs of the checklist."""

from __future__ import annotations

from django.urls import path

from mulin.checklist import phones, routing_page, typed_lists, views

app_name = "checklist"
urlpatterns = [
    path("desk/setup/", views.show_setup_checklist, name="steps"),
    path("desk/setup/communities/", typed_lists.add_communities, name="communities"),
    path("desk/setup/staff/", typed_lists.add_staff, name="staff"),
    path("desk/setup/units/", typed_lists.add_units, name="units"),
    path("desk/setup/routes/", routing_page.edit_default_report_routing, name="routes"),
    path("desk/setup/phones/", phones.edit_duty_phones, name="phones"),
    path("desk/setup/backup/", views.start_manual_backup, name="backup"),
    path("desk/setup/office/", views.grant_own_office_role, name="office"),
    path("desk/setup/end/", views.dismiss_setup_checklist, name="end"),
]
