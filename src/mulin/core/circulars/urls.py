"""URLs of circulars."""

from django.urls import path

from mulin.core.circulars.desk import answer, circular, lists, sending

app_name = "circulars"
urlpatterns = [
    path("", lists.list_circulars, name="list"),
    path("new/", sending.edit_new_circular, name="new"),
    path("<uuid:uuid>/", circular.show_circular, name="circular"),
    path("answers/<uuid:uuid>/", answer.show_answer, name="answer"),
    path("files/<uuid:uuid>/", answer.download_file, name="file"),
]
