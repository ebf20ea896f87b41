"""URLs of notifications."""

from __future__ import annotations

from django.urls import path

from mulin.core.notifications import linking, views

app_name = "notifications"
urlpatterns = [
    path("me/told/", views.mine, name="mine"),
    path("me/told/wechat/", linking.wechat, name="wechat"),
    path("desk/told/", views.waiting, name="waiting"),
    path("desk/told/doors.pdf", views.waiting_pdf, name="doors_pdf"),
    path("desk/told/<str:number>/", views.told, name="told"),
    path("desk/told/<str:number>/phone/", views.phone, name="phone"),
    path("desk/people/<uuid:uuid>/told/", views.hers, name="hers"),
]
