"""URLs of lessons (空中课堂)."""

from __future__ import annotations

from django.urls import URLPattern, path

from mulin.apps.culture.desk import lessons as desk
from mulin.apps.culture.views import lessons as views

urlpatterns: list[URLPattern] = [
    path("lessons/", views.lessons, name="lessons"),
    path("lessons/<str:number>/", views.lesson, name="lesson"),
    path("lessons/<str:number>/<slug:name>/", views.file, name="lesson_file"),
    path("desk/lessons/", desk.desk, name="lessons_desk"),
    path("desk/lessons/<str:number>/", desk.keep, name="lesson_keep"),
    path("desk/lessons/<str:number>/piece/", desk.piece, name="lesson_piece"),
]
