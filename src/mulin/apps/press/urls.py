"""URLs of `press`."""

from __future__ import annotations

from django.urls import URLPattern

from mulin.apps.press import article_urls, branding_urls, issue_urls, working_method_urls

app_name = "press"
urlpatterns: list[URLPattern] = [
    *article_urls.urlpatterns,
    *branding_urls.urlpatterns,
    *issue_urls.urlpatterns,
    *working_method_urls.urlpatterns,
]
