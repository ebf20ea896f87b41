"""URLs of lessons (空中课堂)."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.culture.desk import lessons as desk
from mulin.apps.culture.desk.finished_lessons import note_lesson_finished
from mulin.apps.culture.views import finished_lessons
from mulin.apps.culture.views import lessons as views

urlpatterns: list[URLPattern] = [
    path("lessons/", views.list_lessons, name="lessons"),
    path("lessons/<str:number>/", views.show_lesson, name="lesson"),
    path("lessons/<str:number>/finished/", finished_lessons.mark_own_lesson_finished, name="lesson_finished"),
    path("lessons/<str:number>/<slug:name>/", views.download_lesson_file, name="lesson_file"),
    path("desk/lessons/", desk.list_managed_lessons, name="lessons_desk"),
    path("desk/lessons/<str:number>/", desk.manage_lesson, name="lesson_keep"),
    path("desk/lessons/<str:number>/finished/", note_lesson_finished, name="lesson_note"),
    path("desk/lessons/<str:number>/piece/", desk.upload_recording_chunk, name="lesson_piece"),
]
