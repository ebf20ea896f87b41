"""URLs of the checklist."""

from __future__ import annotations

from django.urls import path

from mulin.checklist import backup_pages, network_page, phones, routing_page, typed_lists, views

app_name = "checklist"
urlpatterns = [
    path("desk/setup/", views.show_setup_checklist, name="steps"),
    path("desk/setup/communities/", typed_lists.add_communities, name="communities"),
    path("desk/setup/staff/", typed_lists.add_staff, name="staff"),
    path("desk/setup/units/", typed_lists.add_units, name="units"),
    path("desk/setup/routes/", routing_page.edit_default_report_routing, name="routes"),
    path("desk/setup/phones/", phones.edit_duty_phones, name="phones"),
    path("desk/setup/backup/", backup_pages.start_manual_backup, name="backup"),
    path("desk/setup/backup/place/", backup_pages.choose_second_place, name="second_place"),
    path("desk/setup/backup/key/", backup_pages.show_recovery_key, name="recovery_key"),
    path("desk/setup/backup/key/check/", backup_pages.check_recovery_key, name="check_key"),
    path("desk/setup/network/", network_page.share_with_other_computers, name="network"),
    path("desk/setup/office/", views.grant_own_office_role, name="office"),
    path("desk/setup/end/", views.dismiss_setup_checklist, name="end"),
]
