"""URLs of notifications."""

from __future__ import annotations

from django.urls import path

from mulin.core.notifications import arrangements_desk, desk, views, wechat_linking

app_name = "notifications"
urlpatterns = [
    path("me/told/", views.show_my_notifications, name="mine"),
    path("me/told/message/", views.show_linked_message, name="message"),
    path("me/told/wechat/", wechat_linking.link_wechat_account, name="wechat"),
    path("desk/setbacks/<uuid:uuid>/", arrangements_desk.show_setback, name="setback"),
    path("desk/told/", desk.list_residents_to_notify, name="waiting"),
    path("desk/told/doors.pdf", desk.download_visit_list, name="doors_pdf"),
    path("desk/told/<str:number>/", desk.record_contact_outcome, name="told"),
    path("desk/told/<str:number>/phone/", desk.reveal_recipient_phone, name="phone"),
    path("desk/people/<uuid:uuid>/told/", desk.edit_resident_contact_preference, name="hers"),
]
