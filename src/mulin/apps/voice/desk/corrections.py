"""The action 更正 on a voice's or matter's page: one page, with a tab and a form for each part that can be wrong."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from typing import Any

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.actions import matter_corrections, voice_corrections
from mulin.apps.voice.actions.photos import read_uploaded_photos
from mulin.apps.voice.forms import corrections as forms
from mulin.apps.voice.group_replies import is_pasted_from_group
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import corrections as queries
from mulin.apps.voice.queries.calling import find_departed_speaker, find_person_refusing_calls
from mulin.apps.voice.queries.response_classes import list_response_class_choices
from mulin.apps.voice.rules import corrections as rules
from mulin.apps.voice.rules.corrections import Corrected, Step
from mulin.apps.voice.rules.guards import require_urgency_correctable
from mulin.core import gate
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.access_log import log_person_access
from mulin.core.records.models import Attachment
from mulin.core.records.writing import EntryData, load_thread_entries
from mulin.core.refusals import Changed, find_refusal
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Link
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.day_pages import CORRECT, CORRECT_DAY, build_date_correction_action

MAX_SPEAKER_LINKS = 3


@dataclass(frozen=True)
class Part:
    """One part of a record that can be corrected.

    `form` takes the sent data and `initial`, which includes `values`; `run` saves the valid form.
    """

    name: str
    label: str
    form: Callable[..., forms.CorrectionForm]
    run: Callable[[Any], object]
    note: str
    values: Mapping[str, object]
    offered: bool = True
    # Passed on to `Action.edits`. If True, a colleague's changes since the form was opened are merged into the sent
    # data, field by field. If False, any such change makes `based_on` out of date, and the correction is refused.
    edits: bool = False


def _build_menu_entry(*, offered: bool) -> Action:
    """Return 更正 as a record's menu shows it; what can be corrected is read only when the action is opened."""
    return Action(_("更正"), _refuse_missing_part, offered=offered, icon="pencil-line", group=_("跟进"), frequent=True)


def _refuse_missing_part(_form: object) -> None:
    """Stand in as the action's `run` until a part is chosen; it remains only if there is no such part."""
    raise Changed(_("要更正的内容已有变动，请返回详情页查看。"))


def _choose_part(request: Request, parts: Sequence[Part], offered_parts: Sequence[Part]) -> Part | None:
    """Return the requested part, or else the first one that can be corrected."""
    name = request.POST.get("part") or request.GET.get("part", "")
    if request.method == "POST" and name:
        # A form that was sent stays with its own part, so that the action can say what has changed meanwhile.
        return next((part for part in parts if part.name == name), None)

    for part in offered_parts:
        if part.name == name:
            return part
    return offered_parts[0] if offered_parts else None


def _build_tabs_only_action(tabs: list[tuple[Link, bool]]) -> Action:
    """Return the action for a page on which no part is chosen, so that it shows only its tabs."""

    def build_form(*form_args: Any) -> forms.CorrectionForm:
        form = forms.CorrectionForm(*form_args, asks_reason=False)
        form.tabs = tabs
        return form

    return replace(
        _build_menu_entry(offered=bool(tabs)),
        form=build_form,
        intro="voice/correction_tabs.html",
        buttons="voice/correction_choice.html",
    )


def _build_part_action(request: Request, part: Part, tabs: list[tuple[Link, bool]], record_version: str) -> Action:
    """Return the action that shows and saves one part's form.

    The form carries the record's version in its hidden field `based_on`. If another version comes back than the
    current one, a colleague has changed the record while the form was open.
    """
    initial = {**part.values, "part": part.name, "based_on": record_version}

    def build_form(*form_args: Any) -> forms.CorrectionForm:
        form = part.form(*form_args, initial=initial)
        form.tabs = tabs
        part_has_text = "text" in initial
        if part_has_text and form.is_bound and form["based_on"].value() != record_version:
            form.fields["text"].help_text = _("当前内容：%(text)s") % {"text": initial["text"]}
        return form

    # A user can take a step back altogether instead of rewording it. That would also discard a colleague's change
    # that the user has not seen, so such a request is never merged with one (see `Part.edits`).
    is_taking_back = request.POST.get("how") == forms.TAKE_BACK
    return replace(
        _build_menu_entry(offered=bool(tabs)),
        form=build_form,
        intro="voice/correction_tabs.html",
        run=part.run,
        note=part.note,
        button=_("确认更正"),
        success=_("已更正。"),
        edits=part.edits and not is_taking_back,
    )


def _build_correction_action(
    request: Request, parts: Sequence[Part], entries: Sequence[EntryData], links: Sequence[Link]
) -> Action:
    """Return the action with the chosen part's form, and a tab for each offered part and for each of `links`."""
    offered_parts = [part for part in parts if part.offered]
    part = _choose_part(request, parts, offered_parts)

    # A tab is a link and whether it is the current one.
    tabs = [(Link(other.label, f"?do={CORRECT}&part={other.name}"), other is part) for other in offered_parts]
    tabs += [(link, False) for link in links]

    if part is None:
        return _build_tabs_only_action(tabs)
    return _build_part_action(request, part, tabs, record_version=queries.compute_correction_version(entries))


def _build_urgency_part(matter: Matter, arguments: dict[str, Any]) -> Part:
    def correct_urgency(form: forms.CorrectionForm) -> None:
        matter_corrections.correct_matter_urgency(
            klass=form.cleaned_data["klass"], **form.get_shared_arguments(), **arguments
        )

    return Part(
        name=Corrected.URGENCY,
        label=_("紧急程度"),
        form=partial(forms.UrgencyCorrectionForm, classes=list_response_class_choices(to_local_date(arguments["now"]))),
        run=correct_urgency,
        note=_(
            "调高紧急程度后，时限从现在开始计算；调低后，从登记时开始计算。已有的逾期记录保留。"
            "系统将通知承办单位和反映人。"
        ),
        values={"klass": matter.klass},
        offered=not find_refusal(partial(require_urgency_correctable, matter)),
        edits=True,
    )


def _build_report_part(step: Step, photos: Mapping[str, Attachment], arguments: dict[str, Any]) -> Part:
    def correct_report(form: forms.CorrectionForm) -> None:
        data = form.cleaned_data
        shared = {"report": step.name, **form.get_shared_arguments(), **arguments}
        if data.get("how") == forms.TAKE_BACK:
            matter_corrections.take_back_unit_result(**shared)
            return
        matter_corrections.correct_unit_report(
            text=data["text"],
            ground=data.get("ground", ""),
            remove=data.get("remove", ()),
            photos=read_uploaded_photos(data),
            **shared,
        )

    payload = step.entry.payload
    reported_at = to_local_time(step.entry.at)
    kinds = {"delivered": pgettext("history", "办结"), "explained": _("无法办理")}
    kind = kinds.get(step.entry.verb, pgettext("history", "反馈进展"))
    return Part(
        name=step.name,
        label=f"{kind} · {format_short_date(reported_at.date())} {reported_at:%H:%M}",
        form=partial(
            forms.ReportCorrectionForm,
            is_result=step.entry.verb in rules.RESULT_EVENT_TYPES,
            photos=[photos[name] for name in payload.get("photos", ()) if name in photos],
        ),
        run=correct_report,
        note=_(
            "反映人评价前可以更正。更正后原内容仅社区可见，收到过通知的人会收到更正通知。"
            "如已发到群里或回复热线，请另行更正。"
        ),
        values={name: payload[name] for name in ("text", "ground") if name in payload},
        offered=not step.undone,
        edits=True,
    )


def _list_speaker_links(matter: Matter) -> Iterator[Link]:
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None).exclude(state__in=Voice.GONE)
    for voice in voices.select_related("thread", "speaker", "speaker_group").order_by("pk")[:MAX_SPEAKER_LINKS]:
        url = reverse("voice:voice_desk", args=[voice.thread.number], query={"do": CORRECT})
        yield Link(_("电话、照片（%(name)s）") % {"name": voice.speaker_label}, url)


def build_matter_correction_action(request: Request, matter: Matter, now: datetime) -> Action:
    """Return 更正 for a matter: workers correct its urgency and any unit's report, a unit its own reports."""
    viewer = request.viewer
    is_worker = viewer.can("matter.open", matter.place_path)
    obstacle = rules.find_obstacle_to_correcting_report(matter.phase, matter.outcome, judged=matter.judged_count > 0)
    are_reports_correctable = not obstacle
    if get_requested_action(request) != CORRECT:
        report_entries = matter.thread.entries.filter(verb__in=rules.REPORT_EVENT_TYPES)
        return _build_menu_entry(offered=is_worker or (are_reports_correctable and report_entries.exists()))

    arguments = {"number": matter.thread.number, "by": viewer, "now": now}
    entries = load_thread_entries(matter.thread)
    reports = rules.list_current_reports(entries)
    units = queries.map_reports_to_units(reports)
    photos = {photo.sha256: photo for photo in matter.thread.attachments.filter(audience=Attachment.PUBLIC)}

    parts = [_build_urgency_part(matter, arguments)] if is_worker else []
    for step in reports:
        if queries.may_correct_report(viewer, matter, units[step.name]):
            part = _build_report_part(step, photos, arguments)
            parts.append(replace(part, offered=part.offered and are_reports_correctable))

    links = list(_list_speaker_links(matter)) if viewer.can("voice.record", matter.place_path) else []
    if is_worker:
        links.append(Link(_("日期"), f"?do={CORRECT_DAY}"))
        links.append(Link(_("隐去公开内容"), reverse("takedown", args=[matter.thread.number])))
    return _build_correction_action(request, parts, entries, links)


def _describe_how_speaker_hears(voice: Voice) -> str:
    if is_pasted_from_group(voice):
        return _("原内容仅社区可见。该诉求来自微信群，更正后请将新的回复发到群里。")
    if voice.speaker is None and not voice.speaker_phone:
        return _("原内容仅社区可见。反映人未留电话，只能凭回执查看更正。")
    return _("原内容仅社区可见。反映人将收到更正通知。")


def _build_ending_part(voice: Voice, entries: Sequence[EntryData], arguments: dict[str, Any]) -> Part:
    def correct_ending(form: forms.CorrectionForm) -> str:
        data = form.cleaned_data
        voice_corrections.correct_voice_ending(
            text=data["text"], back=data["how"] == forms.TAKE_BACK, **form.get_shared_arguments(), **arguments
        )
        return reverse("group-post", args=[voice.thread.number]) if is_pasted_from_group(voice) else ""

    step = queries.find_voice_ending(voice, entries)
    is_answer = voice.state != Voice.State.REFERRED
    return Part(
        name="ending",
        label=_("答复内容") if is_answer else _("转办去向"),
        form=partial(forms.EndingCorrectionForm, is_answer=is_answer),
        run=correct_ending,
        note=_describe_how_speaker_hears(voice),
        values={"text": queries.read_voice_ending(step) if step else ""},
        offered=step is not None,
        edits=True,
    )


def _build_phone_part(voice: Voice, entries: Sequence[EntryData], arguments: dict[str, Any]) -> Part:
    """Return the part that corrects the number at which the speaker is called.

    The "roll" is the register of residents, and the checkbox `on_roll` changes the speaker's number there too.
    `voice.speaker_phone` is a number given with this voice alone. `voice.telephone` is that number or, without one,
    a number from the roll, so the checkbox starts ticked when the voice has no number of its own.
    """
    viewer = arguments["by"]
    may_edit_roll = voice.speaker is not None and gate.has_permission(viewer, "people.edit", voice.speaker)

    def build_form(*form_args: Any, initial: dict[str, Any]) -> forms.CorrectionForm:
        """Return the form; it shows the current and former numbers to whoever may call back, and logs that."""
        form = forms.PhoneCorrectionForm(*form_args, may_edit_roll=may_edit_roll, initial=initial)
        if voice.confidential or not voice.telephone or not gate.has_permission(viewer, "voice.judge", voice):
            return form
        if find_departed_speaker(voice):
            return form
        if find_person_refusing_calls(voice, now=arguments["now"]):
            form.fields["phone"].help_text = _("已撤回电话授权")
            return form

        subject = voice.speaker.uuid if voice.speaker else voice.uuid
        log_person_access([subject], field="phone", purpose=voice.thread.number, viewer=viewer, now=arguments["now"])
        form.fields["phone"].help_text = _("当前号码：%(phone)s。") % {"phone": voice.telephone}
        if former_phones := queries.list_former_phones(voice, entries):
            form.fields["phone"].help_text += _("历史号码：%(phones)s。") % {"phones": _("、").join(former_phones)}
        return form

    def correct_phone(form: forms.CorrectionForm) -> None:
        data = form.cleaned_data
        voice_corrections.correct_voice_phone(
            phone=data["phone"], on_roll=data.get("on_roll", False), **form.get_shared_arguments(), **arguments
        )

    return Part(
        name=Corrected.PHONE,
        label=_("电话"),
        form=build_form,
        run=correct_phone,
        note=_("此后的通知和回访使用新号码；已发往原号码的通知将重新发送。"),
        values={"on_roll": not voice.speaker_phone},
    )


def _build_photos_part(voice: Voice, arguments: dict[str, Any]) -> Part:
    def correct_photos(form: forms.CorrectionForm) -> None:
        data = form.cleaned_data
        voice_corrections.correct_voice_photos(
            remove=data.get("remove", ()), photos=read_uploaded_photos(data), **form.get_shared_arguments(), **arguments
        )

    return Part(
        name=Corrected.PHOTOS,
        label=_("照片"),
        form=partial(forms.PhotoCorrectionForm, photos=queries.list_voice_photos(voice)),
        run=correct_photos,
        note=_("移除的照片仅社区可见，承办单位无法再查看。"),
        values={},
    )


def build_voice_correction_action(request: Request, voice: Voice, now: datetime) -> Action:
    """Return 更正 for a voice: its answer or referral, telephone, photos, speaker and day."""
    viewer = request.viewer
    if get_requested_action(request) != CORRECT:
        return _build_menu_entry(offered=voice.state != Voice.State.MISTAKE)

    arguments = {"number": voice.thread.number, "by": viewer, "now": now}
    entries = load_thread_entries(voice.thread)
    parts = [_build_ending_part(voice, entries, arguments)] if gate.has_permission(viewer, "matter.open", voice) else []

    is_active = voice.state not in Voice.GONE and voice.words.shredded_at is None
    personal_parts = (_build_phone_part(voice, entries, arguments), _build_photos_part(voice, arguments))
    parts += [replace(part, offered=is_active) for part in personal_parts]

    links = []
    if is_active and not voice.confidential:
        links.append(Link(pgettext("field", "反映人"), reverse("voice:who", args=[voice.thread.number])))
    date_correction = build_date_correction_action(voice, viewer)
    if date_correction is not None and date_correction.is_offered:
        links.append(Link(_("日期"), f"?do={CORRECT_DAY}"))
    return _build_correction_action(request, parts, entries, links)
