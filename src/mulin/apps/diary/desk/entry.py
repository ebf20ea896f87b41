"""The staff page of one diary entry, with its actions."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import patch_cache_control
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.diary.actions import entries as actions
from mulin.apps.diary.actions.corrections import delete_note, require_note_deletable, set_note_sharing
from mulin.apps.diary.actions.entries import Resolution
from mulin.apps.diary.desk.entries import log_reading
from mulin.apps.diary.forms import (
    AdditionForm,
    EditEntryForm,
    FollowUpDateForm,
    ResolutionForm,
    TagPeopleForm,
    VisitResultForm,
    VoiceFromEntryForm,
)
from mulin.apps.diary.models import DiaryEntry, DiaryPhoto, DiaryRecording
from mulin.apps.diary.queries import entries as queries
from mulin.apps.diary.rules import compute_text_digest
from mulin.apps.voice.actions import location
from mulin.apps.voice.desk.attention import warn_of_new_danger, warn_of_possible_danger
from mulin.apps.voice.desk.intake import list_communities_allowed_for_intake
from mulin.core import gate
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.forms.act_day import ActDayForm
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.address import parse_address
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.practices.state import get_feature_switches
from mulin.core.records import audio
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, Link, Record, TimelineItem, build_due_cell, serve_action, serve_record


def _submit_voice_from_diary_entry(
    request: Request, entry: DiaryEntry, people: list[Person], now: datetime, form: VoiceFromEntryForm
) -> None:
    data = form.cleaned_data
    by = request.viewer
    place = entry.place
    if data["door"].strip():
        community = Place.objects.get(path=get_community_path(entry.place.path))
        heard_on = to_local_date(entry.heard_at)
        place = get_or_create_door(community=community, text=data["door"], on=heard_on, by=by, now=now)

    speaker = next((person for person in people if str(person.uuid) == data["person"]), None)
    receipt = actions.create_voice_from_diary_entry(
        uuid=entry.uuid,
        words=data["words"],
        kind=data["kind"],
        place=place,
        where=location.parse_problem_location(data["where"], home=place),
        person=speaker,
        with_photos=data.get("with_photos", False),
        with_recording=data.get("with_recording", False),
        key=data["key"],
        by=by,
        now=now,
    )

    messages.success(request, _("已登记为诉求，编号 %(number)s。") % {"number": receipt.voice.thread.number})
    warn_of_new_danger(request, receipt.voice.thread.number)
    warn_of_possible_danger(request, receipt.voice.thread.number)


def _parse_uuid_or_404(typed: str) -> str:
    try:
        return str(UUID(typed))
    except ValueError as error:
        raise Http404 from error


def _build_voice_form_initial(entry: DiaryEntry, likely_person_uuids: list[str]) -> dict[str, str]:
    only_likely_uuid = likely_person_uuids[0] if len(likely_person_uuids) == 1 else ""
    typed_address = parse_address(entry.door)
    is_at_door = entry.place.kind == PlaceKind.DOOR or bool(typed_address and typed_address.door)
    address_field = "door" if is_at_door else "where"  # 北门车棚 is a location, not a door
    return {"words": entry.text, "person": only_likely_uuid, address_field: entry.door}


def _build_diary_entry_actions(request: Request, entry: DiaryEntry, now: datetime) -> dict[str, Action]:
    viewer = request.viewer
    action_arguments: dict[str, Any] = {"uuid": entry.uuid, "by": viewer, "now": now}
    households, people = queries.list_residents_at_diary_address(entry, viewer)
    likely_people = list(entry.people.all()) or queries.guess_mentioned_person(people, entry.text)
    likely_person_uuids = [str(person.uuid) for person in likely_people]

    voice_initial = _build_voice_form_initial(entry, likely_person_uuids)
    edit_initial = {
        "community": get_community_path(entry.place.path),
        "door": entry.door,
        "text": entry.text,
        "heard_at": to_local_time(entry.heard_at),
        "seen": compute_text_digest(entry.text),
    }
    tagged_household_uuid = str(entry.household.uuid) if entry.household else ""
    tag_initial = {"person": likely_person_uuids, "household": tagged_household_uuid}

    recordings = DiaryRecording.objects.filter(entry=entry)

    def record_issue_resolution(form: ResolutionForm) -> None:
        data = form.cleaned_data
        resolution = Resolution(data["way"], data["what"], data["whom"], data["due_on"])
        actions.record_diary_issue_resolution(settled=resolution, on=data["on"], key=data["key"], **action_arguments)

    def tag_people(form: TagPeopleForm) -> None:
        person_uuids = map(_parse_uuid_or_404, form.cleaned_data["person"] or ())
        household_uuid = form.cleaned_data["household"]
        if household_uuid:
            household_uuid = _parse_uuid_or_404(household_uuid)
        actions.tag_diary_entry(people=person_uuids, household=household_uuid, **action_arguments)

    def take_back(_form: object) -> str:
        delete_note(**action_arguments)
        return reverse("diary:write")

    return {
        "draw": Action(
            _("登记为诉求"),
            partial(_submit_voice_from_diary_entry, request, entry, people, now),
            partial(
                VoiceFromEntryForm,
                people=people,
                has_photos=entry.photos.exists(),
                has_recording=recordings.exists(),
                initial=voice_initial,
            ),
            note=_("请将内容改为反映人的原话。登记后，诉求开始计时，同事可以查看。"),
            success="",
            icon="send",
        ),
        "add": Action(
            pgettext("diary", "补记"),
            lambda form: actions.append_to_diary_entry(**form.cleaned_data, **action_arguments),
            AdditionForm,
            button=_("保存补记"),
            icon="pencil-line",
            draft=f"diary-add-{entry.uuid}",
        ),
        "settle": Action(
            _("登记处理情况"),
            record_issue_resolution,
            ResolutionForm,
            note=_("如选择“限期督办”，到期后会列入您的待办。"),
            icon="check",
        ),
        "follow": Action(
            _("设置跟进日期"),
            lambda form: actions.set_follow_up_date(on=form.cleaned_data["on"], **action_arguments),
            partial(FollowUpDateForm, initial={"on": entry.follow_on}),
            note=_("到期后列入您的待办。日期留空表示不再跟进。"),
            icon="calendar-days",
            edits=True,
        ),
        "tag": Action(
            _("关联居民"),
            tag_people,
            partial(TagPeopleForm, people=people, households=households, initial=tag_initial),
            offered=bool(people or households),
            note="" if entry.is_shared else _("居民可以查到日记提到了自己，但看不到内容。"),
            icon="user-round",
            edits=True,
        ),
        "visit": Action(
            _("修改走访结果"),
            lambda form: actions.set_visit_result(result=form.cleaned_data["result"], **action_arguments),
            partial(VisitResultForm, initial={"result": entry.visit_result}),
            note=_("同事可查看日期和结果。关联了多位居民的，不算联系上其中某一位。"),
            button=_("保存"),
            icon="door-open",
            frequent=True,
            edits=True,
        ),
        "change": Action(
            _("修改"),
            lambda form: actions.update_diary_entry(**form.cleaned_data, **action_arguments),
            partial(
                EditEntryForm, communities=list_communities_allowed_for_intake(viewer, ended=True), initial=edit_initial
            ),
            guard=partial(actions.require_entry_editable, entry, now),
            note=_("保存后一天内可修改，之后只能补记。"),
            button=_("保存修改"),
            icon="pencil-line",
            edits=True,
        ),
        "hide": Action(
            _("设为仅自己可见"),
            lambda _form: set_note_sharing(uuid=entry.uuid, is_shared=False, by=viewer),
            offered=entry.is_shared,
            note=_("内容仅自己可见，同事只能看到日期和结果。"),
        ),
        "share": Action(
            _("设为同事可见"),
            lambda _form: set_note_sharing(uuid=entry.uuid, is_shared=True, by=viewer),
            offered=not entry.is_shared,
            note=_("同事可查看内容、补记、照片和录音。居民申请资料副本时，也能看到文字。"),
        ),
        "delete": Action(
            _("撤销记录"),
            take_back,
            guard=partial(require_note_deletable, entry, now),
            note=_("将删除这条记录及其联系结果，无法恢复。由它办结的待办将重新打开，诉求和登记表内容不变。"),
            success=_("已撤销。"),
        ),
    }


def _list_diary_entry_history(related_rows: dict[str, Any]) -> Iterator[TimelineItem]:
    # `things` are the entry's issues, and `drawn` its links to the voices that were made from it.
    for issue in related_rows["things"]:
        handled_at = min(issue.at, issue.done_at or issue.at)
        who = mark_late_entry(issue.whom, handled_at, issue.at)
        yield TimelineItem(handled_at, issue.get_way_display(), who=who, text=issue.what)
        if issue.due_on and issue.done_at:
            yield TimelineItem(issue.done_at, _("已办好"), who=issue.whom, text=issue.what)

    for link in related_rows["drawn"]:
        number = link.voice.thread.number
        title = _("已转诉求 %(number)s") % {"number": number}
        href = reverse("voice:voice_desk", args=[number])
        yield TimelineItem(link.at, title, quote=link.voice.shown_words, href=href, icon="send")


@declare_page_access(verb="voice.record", post=True)
def show_diary_entry(request: Request, uuid: UUID, what: str = "") -> HttpResponse:
    """Show a diary entry with its photos and history, or serve the action that the URL names in `what`."""
    viewer = request.viewer
    now = timezone.now()
    entry = gate.get_visible_or_404(DiaryEntry.objects.select_related("place", "household"), viewer, "read", uuid=uuid)
    is_own = gate.has_permission(viewer, "own", entry)

    def build_context() -> dict[str, Any]:
        # Whoever only shares a note reads its words, but not what its writer means to do about it.
        keeps_diary = is_own or gate.has_permission(viewer, "list", entry)
        is_handed_over = keeps_diary and not is_own
        if not keeps_diary:
            log_reading([entry], viewer)

        handed_over_at = queries.get_diary_handover_time(viewer, entry.author) if is_handed_over else None
        related_rows = queries.select_diary_entry_related_rows(entry, handed_over_at)
        recording_uuid = DiaryRecording.objects.filter(entry=entry).values_list("uuid", flat=True).first()

        today = to_local_date(now)
        open_issues = [
            (issue, build_due_cell(issue.due_on, today), ActDayForm(auto_id=f"%s_{issue.uuid}"))
            for issue in related_rows["things"]
            if not issue.done_at
        ]
        history = sorted(_list_diary_entry_history(related_rows), key=lambda event: event.at or now, reverse=True)

        return {
            "entry": entry,
            "own": is_own,
            "keeps_diary": keeps_diary,
            "writer": "" if is_own else get_actor_names([entry.author]).get(entry.author, ""),
            "additions": entry.additions.order_by("at", "pk") if entry.is_shared else related_rows["additions"],
            "photos": entry.photos.order_by("pk").values_list("uuid", flat=True),
            "recording": recording_uuid,
            "tagged": entry.people.all(),
            "open_things": open_issues,
            "follow_due": build_due_cell(entry.follow_on, today),
            "follow_form": ActDayForm(auto_id="followed_%s"),
            "history": history,
        }

    heard_on = format_short_date(to_local_date(entry.heard_at), to_local_date(now))
    parent = Link(_("民情日记"), reverse("diary:diary"))
    if entry.is_shared or not get_feature_switches().is_enabled_for("diary:diary", viewer):
        parent = Link(_("我和同事的记录"), reverse("diary:shared"))

    record = Record(
        title=f"{heard_on} {entry.door or entry.place.title}",
        url=reverse("diary:entry", args=[uuid]),
        parent=parent,
        template="diary/entry.html",
        facts="diary/entry_words.html",
        dated=entry,
        context=build_context,
    )

    entry_actions = _build_diary_entry_actions(request, entry, now) if is_own else {}
    if not what:
        may_become_voice = entry.text and not entry.drawn.exists()
        next_step = "draw" if may_become_voice else "add"
        return serve_record(request, record, entry_actions, next_step=next_step)

    if what not in entry_actions:
        raise Http404
    return serve_action(request, record, entry_actions[what], what)


@declare_page_access(verb="voice.record")
def show_diary_photo(request: Request, uuid: UUID) -> HttpResponse:
    """Return a diary photo to anybody who may read its entry."""
    readable_entries = gate.filter_visible(DiaryEntry.objects.all(), request.viewer, "read")
    photo = get_object_or_404(DiaryPhoto, uuid=uuid, entry__in=readable_entries)
    response = HttpResponse(bytes(photo.picture), content_type="image/jpeg")
    patch_cache_control(response, private=True, no_store=True)
    return response


@declare_page_access(verb="voice.record")
def play_diary_recording(request: Request, uuid: UUID) -> HttpResponse:
    """Return a diary recording to anybody who may read its entry."""
    readable_entries = gate.filter_visible(DiaryEntry.objects.all(), request.viewer, "read")
    recording = get_object_or_404(DiaryRecording, uuid=uuid, entry__in=readable_entries)
    return audio.serve_audio_recording(request, bytes(recording.sound), recording.content_type)


@declare_page_access(verb="voice.record", get=False, post=True)
def submit_diary_item_done(request: Request, uuid: UUID, thing: UUID | None = None) -> HttpResponse:
    """Mark a diary issue that was tracked to a deadline as done, or a diary entry as followed up."""
    form = ActDayForm(request.POST)
    with refusal_as_message(request):
        require(form.is_valid(), " ".join(map(str, form["on"].errors)))
        day = form.cleaned_data["on"]
        actions.mark_diary_item_done(uuid=uuid, thing=thing, on=day, by=request.viewer, now=timezone.now())
        messages.success(request, _("已保存。"))

    came_from_due_list = request.POST.get("back", "").startswith(("due", reverse("diary:due")))
    if came_from_due_list:
        return redirect("diary:due")
    return redirect("diary:entry", uuid=uuid)
