"""URLs of `privacy`. The notice itself is named `privacy` in the project's URL map."""

from django.urls import path

from mulin.apps.privacy import desk, views

app_name = "data_protection"
urlpatterns = [
    path("privacy/notice.pdf", views.notice_pdf, name="notice_pdf"),
    path("desk/privacy/", desk.overview, name="desk"),
    path("desk/privacy/new/<slug:kind>/", desk.new, name="new"),
    path("desk/privacy/<uuid:uuid>/", desk.sheet, name="sheet"),
    path("desk/privacy/<uuid:uuid>/sheet.pdf", desk.sheet_pdf, name="sheet_pdf"),
]
