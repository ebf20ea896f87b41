"""The button with which a resident marks a lesson as finished, and takes that back."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.finished_lessons import mark_lesson_finished, unmark_lesson_finished
from mulin.apps.culture.models import FinishedLesson
from mulin.apps.culture.views.lessons import get_lesson_or_404
from mulin.core.people.queries import get_signed_in_participant
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message


@declare_page_access(signed_in=True, get=False, post=True)
def mark_own_lesson_finished(request: Request, number: str) -> HttpResponse:
    """Mark a lesson as finished for the viewer, or with `do=undo` take that back."""
    viewer = request.viewer
    person = get_signed_in_participant(viewer)
    if request.POST.get("do") != "undo":
        lesson = get_lesson_or_404(request, number, "list")
        with refusal_as_message(request):
            mark_lesson_finished(lesson=lesson, person=person, by=viewer, now=timezone.now())
            messages.success(request, _("已记在“我的这一年”里。"))
        return redirect("culture:lesson", number)

    statement = get_object_or_404(FinishedLesson, person=person, lesson__thread__number=number)
    with refusal_as_message(request):
        unmark_lesson_finished(lesson=statement.lesson, person=person, by=viewer)
        messages.success(request, _("已撤销。"))
    if statement.lesson.is_published:
        return redirect("culture:lesson", number)
    return redirect(reverse("my-year", query={"year": statement.finished_on.year}))
