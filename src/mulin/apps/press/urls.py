"""URLs of `press`."""

from __future__ import annotations

from django.urls import URLPattern

from mulin.apps.press import article_urls, face_urls, issue_urls, method_urls

app_name = "press"
urlpatterns: list[URLPattern] = [
    *article_urls.urlpatterns,
    *face_urls.urlpatterns,
    *issue_urls.urlpatterns,
    *method_urls.urlpatterns,
]
