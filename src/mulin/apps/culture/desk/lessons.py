"""Staff pages for online lessons: writing, uploading a recording and reviewing."""

from __future__ import annotations

import uuid
from functools import partial
from typing import Any

from django import forms
from django.db.models import Q, QuerySet
from django.http import HttpResponse, JsonResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.culture import ffmpeg, upload_parts
from mulin.apps.culture.actions import lessons as actions
from mulin.apps.culture.actions import recording_uploads
from mulin.apps.culture.actions.lessons import WRITE
from mulin.apps.culture.desk.activity_desk import DOING, DONE, ENDED, WAITING
from mulin.apps.culture.forms import lessons as lesson_forms
from mulin.apps.culture.models import Activity, Lesson, Upload
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.rules.captions import MAX_CAPTION_BYTES
from mulin.apps.culture.rules.kinds import list_kinds_with_trait
from mulin.apps.culture.views.lessons import build_player_context, get_lesson_or_404
from mulin.core import gate
from mulin.core.access.second_person import describe_task_taker
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.people.matching.name_lists import (
    resolve_resident_list,
)
from mulin.core.places.models import Kind
from mulin.core.places.queries import list_permitted_places
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.register_history import build_register_timeline

State = Lesson.State
TITLE = _("空中课堂")
STATES = {
    "draft": (_("草稿"), DOING),
    "review": (_("待审核"), WAITING),
    "published": (_("已发布"), DONE),
    "dropped": (_("已撤下"), ENDED),
}
ENTRIES = {
    "lesson_begun": (pgettext_lazy("history", "新建课时"), "pencil-line"),
    "lesson_sent": (pgettext_lazy("history", "提交审核"), "send"),
    "lesson_published": (pgettext_lazy("history", "审核发布"), "check"),
    "lesson_returned": (pgettext_lazy("history", "退回修改"), "undo-2"),
    "lesson_muted": (pgettext_lazy("history", "删除录像、录音和字幕"), "trash-2"),
    "lesson_dropped": (pgettext_lazy("history", "作废"), "circle-x"),
}


def _list_selectable_courses(viewer: Viewer, current_course_id: int | None = None) -> QuerySet[Activity]:
    courses = Activity.objects.filter(kind__in=list_kinds_with_trait("learning"))
    if in_scope := viewer.build_scope_filter(WRITE):  # empty for a viewer who may write everywhere
        courses = courses.filter(in_scope | Q(place__kind=Kind.STREET) | Q(pk=current_course_id))
    return courses.select_related("thread").order_by("-pk")


def _build_lesson_state_cell(lesson: Lesson) -> Cell:
    label, style = STATES[lesson.state]
    was_returned = lesson.state == State.DRAFT and lesson.note  # `note` is the reviewer's request for changes
    tags = ((_("退回修改"), "gold"),) if was_returned else ()
    return Cell(label, style=style, tags=tags)


def _describe_lesson_media_type(lesson: Lesson) -> str:
    if lesson.film:
        return str(_("录像"))
    if lesson.sound:
        return str(_("录音"))
    return str(_("仅讲义"))


@declare_page_access(verb=WRITE, post=True)
def list_managed_lessons(request: Request) -> HttpResponse:
    """List the lessons of the places where the viewer may write, with the form for a new one."""
    viewer = request.viewer
    places = list_permitted_places(viewer, WRITE)

    def save_new_lesson(form: lesson_forms.NewLessonForm) -> str:
        cleaned = form.cleaned_data
        lesson = actions.create_lesson(
            words=form.to_lesson_content(), place=cleaned["place"], by=viewer, now=timezone.now(), key=cleaned["key"]
        )
        return reverse("culture:lesson_keep", args=[lesson.number])

    state_labels = {name: label for name, (label, _style) in STATES.items()}
    lessons = Lesson.objects.select_related("thread", "place", "course").defer("text", "captions")
    new_action = Action(
        _("新建课时"),
        save_new_lesson,
        partial(lesson_forms.NewLessonForm, places=places, courses=_list_selectable_courses(viewer)),
        note=_("保存草稿后可上传录像或录音，经他人审核后公开。"),
        button=_("保存草稿"),
        icon="plus",
    )
    listing = Listing(
        title=TITLE,
        rows=gate.filter_visible(lessons, viewer, "desk").order_by("-thread__changed_at", "-pk"),
        columns=[
            Column(
                _("标题"),
                lambda lesson: Cell(lesson.title, reverse("culture:lesson_keep", args=[lesson.number]), lesson.number),
                sort="title",
            ),
            Column(_("状态"), _build_lesson_state_cell, sort="state"),
            Column(_("主讲人"), "teacher"),
            Column(_("所属课程"), "course__title"),
            Column(_("形式"), _describe_lesson_media_type),
            Column(_("社区"), "place__title", sort="place__path"),
            Column(_("更新时间"), "thread__changed_at", sort="thread__changed_at"),
        ],
        views=[
            ListTab(_("全部")),
            *(ListTab(state_labels[name], f"?state={name}") for name in ("draft", "review", "published")),
        ],
        filters=[
            SearchFilter(_("标题、主讲人或编号"), ["title", "teacher", "thread__number"]),
            ChoiceFilter("state", _("状态"), list(state_labels.items())),
            DateFilter(_("更新时间"), "thread__changed_at__date"),
        ],
        export=Export(NOBODY),
        actions={"new": new_action},
        primary="new",
        default_post="new",
        links=[Link(_("预览公开页面"), reverse("culture:lessons"), "eye")],
    )
    return serve_list(request, listing)


def _build_lesson_actions(lesson: Lesson, by: Viewer, *, has_pending_upload: bool) -> dict[str, Action]:
    arguments: dict[str, Any] = {"number": lesson.number, "by": by}
    timed_arguments: dict[str, Any] = arguments | {"now": timezone.now()}
    require_draft = partial(actions.require_draft_lesson, lesson)
    has_recording = bool(lesson.film or lesson.sound)
    initial = {name: getattr(lesson, name) for name in lesson_forms.LessonContentForm.base_fields}
    initial["based_on"] = actions.compute_lesson_version(lesson)

    # The form sends the file as one chunk; `upload.js` uses `upload_recording_chunk` instead.
    def upload_whole_recording(form: forms.Form) -> None:
        file = form.cleaned_data["recording"]
        recording_uploads.receive_upload_chunk(
            size=file.size, mark=uuid.uuid4().hex, offset=0, data=file.chunks(), **timed_arguments
        )

    def upload_captions(form: forms.Form) -> None:
        data = form.cleaned_data["captions"].read(MAX_CAPTION_BYTES + 1)  # one more shows that the file is too large
        actions.set_lesson_captions(data=data, **arguments)

    lesson_actions = {
        "save": Action(
            _("编辑讲义"),
            lambda form: actions.update_lesson_draft(
                words=form.to_lesson_content(), based_on=form.cleaned_data["based_on"], **timed_arguments
            ),
            partial(
                lesson_forms.EditLessonForm, initial=initial, courses=_list_selectable_courses(by, lesson.course_id)
            ),
            guard=require_draft,
            note=_("草稿不公开。参与编辑的人不能审核该课时。"),
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
        "upload": Action(
            _("上传录像或录音"),
            upload_whole_recording,
            lesson_forms.RecordingForm,
            guard=require_draft,
            note=_("如上传中断，重新选择同一文件即可续传。"),
            fields="culture/upload_fields.html",
            icon="upload",
        ),
        "caption": Action(
            _("上传字幕"),
            upload_captions,
            lesson_forms.CaptionsForm,
            guard=require_draft,
            offered=bool(lesson.film),
            icon="upload",
        ),
        "mute": Action(
            _("删除录像、录音和字幕"),
            lambda _form: actions.remove_draft_recordings(**arguments),
            guard=require_draft,
            offered=has_recording or has_pending_upload,
            note=_("讲义将保留。"),
            icon="trash-2",
        ),
        "send": Action(
            _("提交审核"),
            lambda form: actions.submit_lesson_for_review(
                shown=resolve_resident_list(form, "shown", by), **timed_arguments
            ),
            partial(lesson_forms.SubmitLessonForm, recorded=has_recording),
            guard=partial(actions.require_lesson_submittable, lesson, has_pending_upload=has_pending_upload),
            note=_("由书记或街道办审核。提交后如需修改，须先退回。"),
            icon="send",
        ),
        "back": Action(
            _("退回修改"),
            lambda form: actions.return_lesson_to_draft(**form.cleaned_data, **timed_arguments),
            lesson_forms.ReviewNoteForm,
            guard=partial(actions.require_lesson_step, lesson, "lesson_returned"),
            note=_("已发布的课时将先撤下，修改后须重新审核。"),
            icon="undo-2",
        ),
        "drop": Action(
            _("作废"),
            lambda _form: actions.discard_lesson_draft(**timed_arguments),
            guard=partial(actions.require_lesson_step, lesson, "lesson_dropped"),
            note=_("作废后不能恢复。"),
            icon="circle-x",
        ),
    }
    if by.can(actions.get_lesson_review_permission(lesson), lesson.place.path):
        lesson_actions["publish"] = Action(
            _("审核发布"),
            lambda _form: actions.publish_lesson(**timed_arguments),
            guard=partial(actions.require_lesson_publishable, lesson, by),
            note=_("发布后，讲义、录像和录音对所有人公开。"),
            button=_("发布"),
            intro="culture/publish_intro.html",
            icon="check",
        )
    return lesson_actions


def _suggest_next_lesson_step(lesson: Lesson, upload: Upload | None, *, may_publish: bool) -> tuple[Text, str]:
    """Return a hint for the page and the name of the action that is due next; either is "" if there is none."""
    if lesson.state == State.REVIEW:
        if may_publish:
            return _("请查看讲义和录像，然后发布或退回修改。"), "publish"
        reviewer = describe_task_taker("culture.review", lesson.number, lesson.place.path)
        return _("等待他人审核。") + " " + reviewer, ""

    if lesson.state != State.DRAFT:
        return "", ""
    if upload and upload.whole:  # fully received, and now being converted
        return _("请在录像或录音处理完成后提交审核。"), ""

    was_upload_rejected = bool(lesson.problem)
    if upload or was_upload_rejected:  # an `upload` that is still here has not fully arrived
        return _("请重新上传录像或录音。"), "upload"

    has_reviewer_asked_for_changes = bool(lesson.note)
    hint = _("请按审核意见修改后重新提交。") if has_reviewer_asked_for_changes else _("讲义和录像备齐后，请提交审核。")
    return hint, "send"


def _compute_upload_percent(upload: Upload) -> int:
    """Return how much of the file has arrived or, once it is whole, how far its conversion has got."""
    received_bytes = upload_parts.count_received_bytes(upload.uuid)
    if upload.whole:
        return 100 * upload.done // (upload.steps or 1)
    return 100 * received_bytes // upload.size


@declare_page_access(verb=WRITE, post=True)
def manage_lesson(request: Request, number: str) -> HttpResponse:
    """Show a lesson's management page: text, recording and review."""
    lesson = get_lesson_or_404(request, number, "desk")
    upload = Upload.objects.filter(lesson=lesson).first()
    lesson_actions = _build_lesson_actions(lesson, request.viewer, has_pending_upload=upload is not None)
    may_publish = "publish" in lesson_actions and lesson_actions["publish"].is_offered
    hint, next_step = _suggest_next_lesson_step(lesson, upload, may_publish=may_publish)

    context: dict[str, Any] = {
        "upload": upload,
        "converts": ffmpeg.is_ffmpeg_installed(),
        "piece": recording_uploads.CHUNK_BYTES,
    }
    context |= build_player_context(lesson) | {
        "turn": hint,
        "status": _build_lesson_state_cell(lesson),
        "media": _describe_lesson_media_type(lesson),
    }
    if upload:
        context["percent"] = _compute_upload_percent(upload)

    record = Record(
        title=lesson.title,
        number=number,
        url=request.path,
        parent=Link(TITLE, reverse("culture:lessons_desk")),
        template="culture/lesson_keep.html",
        facts="culture/lesson_facts.html",
        context=lambda: context | {"history": build_register_timeline(lesson.thread, ENTRIES)},
    )
    links = [Link(_("打印大字讲义"), reverse("culture:lesson_file", args=[number, "print"]), "printer")]
    if lesson.state == State.PUBLISHED:
        links.append(Link(_("预览公开页面"), reverse("culture:lesson", args=[number]), "eye"))
        if request.viewer.can_somewhere(RUN_PERMISSION):
            links.append(Link(_("代居民登记学完"), reverse("culture:lesson_note", args=[number]), "check"))

    return serve_record(request, record, lesson_actions, next_step=next_step, links=links)


@declare_page_access(verb=WRITE, get=False, post=True)
def upload_recording_chunk(request: Request, number: str) -> HttpResponse:
    """Receive one chunk of a recording from `upload.js` and answer with the bytes received so far."""
    get_lesson_or_404(request, number, "desk")
    form = lesson_forms.UploadChunkForm(request.POST, request.FILES)
    if not form.is_valid():
        return JsonResponse({"refused": _("文件上传失败，请重新选择。")}, status=422)

    cleaned = form.cleaned_data
    piece = cleaned.pop("piece")
    data = piece.chunks() if piece else ()
    try:
        received_bytes = recording_uploads.receive_upload_chunk(
            number=number, data=data, by=request.viewer, now=timezone.now(), **cleaned
        )
    except Refusal as refusal:
        return JsonResponse({"refused": str(refusal)}, status=422)

    return JsonResponse({"have": received_bytes})
