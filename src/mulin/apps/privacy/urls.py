"""URLs of `privacy`. The notice itself is named `privacy` in the project's URL map."""

from django.urls import path

from mulin.apps.privacy import desk, views

app_name = "data_protection"
urlpatterns = [
    path("privacy/notice.pdf", views.download_privacy_notice, name="notice_pdf"),
    path("desk/privacy/", desk.list_compliance_sheets, name="desk"),
    path("desk/privacy/new/<slug:kind>/", desk.fill_compliance_sheet, name="new"),
    path("desk/privacy/<uuid:uuid>/", desk.show_compliance_sheet, name="sheet"),
    path("desk/privacy/<uuid:uuid>/sheet.pdf", desk.download_compliance_sheet, name="sheet_pdf"),
]
