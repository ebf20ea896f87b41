"""URLs of working methods (工作法)."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.press.desk import working_methods as desk
from mulin.apps.press.views import working_methods

urlpatterns: list[URLPattern] = [
    path("methods/", working_methods.list_public_working_methods, name="methods"),
    path("methods/<str:number>/", working_methods.show_working_method, name="method"),
    path("methods/<str:number>/sheet.pdf", working_methods.download_working_method_pdf, name="method_pdf"),
    path("methods/<str:number>/method.json", working_methods.download_working_method_file, name="method_file"),
    path("desk/methods/", desk.list_staff_working_methods, name="methods_desk"),
    path("desk/methods/new/", desk.start_working_method, name="method_new"),
    path("desk/methods/<str:number>/", desk.show_working_method_record, name="method_desk"),
    path("desk/methods/<str:number>/copy/", desk.adopt_working_method, name="method_copy"),
    path("desk/methods/<str:number>/<slug:what>/", desk.serve_working_method_action, name="method_do"),
]
