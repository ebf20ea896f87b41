"""URLs of the import pages; every registered type of import gets its own."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import URLPattern, path

from mulin.core.imports.desk import history_views, preview, views
from mulin.core.imports.registry import list_import_types


def _list_import_type_patterns() -> Iterator[URLPattern]:
    for kind in list_import_types():
        code = kind.code
        yield path(f"desk/import/{code}/", views.build_upload_view(kind), name=code)
        if not kind.template_page:
            yield path(f"desk/import/{code}/{code}.csv", views.build_template_view(kind), name=f"{code}_form")


app_name = "imports"
urlpatterns = [
    path("desk/import/", history_views.list_past_imports, name="past"),
    path("desk/import/past/<uuid:uuid>/", history_views.show_import, name="one"),
    path("desk/import/past/<uuid:uuid>/undo/", history_views.submit_import_undo, name="undo"),
    *_list_import_type_patterns(),
    path("desk/import/care/<slug:kind>.csv", views.download_care_template, name="care_form"),
    path("desk/import/form/<slug:kind>.csv", views.download_import_template, name="form"),
    path("desk/import/<uuid:uuid>/", preview.preview_upload, name="staged"),
    path("desk/import/<uuid:uuid>/left-out.csv", views.download_rejected_rows, name="left_out"),
    path("desk/import/<uuid:uuid>/drop/", views.discard_upload, name="drop"),
]
