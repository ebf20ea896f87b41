"""URLs of the demo; outside the demo all of them answer 404."""

from __future__ import annotations

from django.urls import path

from mulin.demo import start_page, tamper_page, tour, tour_form, tour_table

urlpatterns = [
    path("demo/", start_page.show_demo_start, name="demo"),
    path("demo/step/<slug:role>/", start_page.sign_in_as_demo_role, name="demo-step"),
    path("tour/", tour.show_tour, name="tour"),
    path("tour/fill/", tour_form.start_demo_form_fill, name="tour-fill"),
    path("tour/table/", tour_table.show_demo_spreadsheet, name="tour-table"),
    path("tour/tamper/", tamper_page.show_tampering_demo, name="tour-tamper"),
]
