"""The worker's form for a resident without a phone who says that she has finished a lesson."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.actions.finished_lessons import mark_lesson_finished, unmark_lesson_finished
from mulin.apps.culture.forms.lessons import FinishedLessonForm
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.views.lessons import get_lesson_or_404
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action


@declare_page_access(verb=RUN_PERMISSION, post=True)
def note_lesson_finished(request: Request, number: str) -> HttpResponse:
    """Note or take back, for a resident who says so, that she has finished a lesson. Nobody's list is shown."""
    viewer = request.viewer
    lesson = get_lesson_or_404(request, number, "list")

    def save_statement(form: FinishedLessonForm) -> str:
        person = resolve_person_field(form, "person", viewer)
        if form.cleaned_data["is_mistake"]:
            unmark_lesson_finished(lesson=lesson, person=person, by=viewer)
            message = _("已撤销%(name)s的这条记录。")
        else:
            mark_lesson_finished(
                lesson=lesson, person=person, on=form.cleaned_data["on"], by=viewer, now=timezone.now()
            )
            message = _("已为%(name)s登记，可继续登记下一位。")
        messages.success(request, message % {"name": person.name})
        return request.path

    action = Action(
        _("代居民登记学完"),
        save_statement,
        FinishedLessonForm,
        note=_("按本人所述登记，显示在其年度回顾中并注明代记人，不计入到课记录和学时。"),
        success="",
        button=_("保存"),
    )
    subject = ActionSubject(title=lesson.title, number=number, url=reverse("culture:lesson", args=[number]))
    return serve_action(request, subject, action)
