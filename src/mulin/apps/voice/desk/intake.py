"""Keyboard-only intake of voices, one at a time at the counter or as a batch of paper notes; clocks start at once."""

from __future__ import annotations

import uuid
from dataclasses import replace
from datetime import datetime, time
from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.text import slugify
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import intake, receipts
from mulin.apps.voice.actions.former_places import find_former_path
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.lost_receipts import link_lost_receipt
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.voiding import replace_mistyped_voice
from mulin.apps.voice.desk.attention import warn_of_new_danger
from mulin.apps.voice.desk.lost_receipts import find_requested_restore, prefill_reentry_form
from mulin.apps.voice.desk.speaker_lookup import Unclear, find_door_by_resident, identify_speaker
from mulin.apps.voice.forms import IntakeForm
from mulin.apps.voice.forms.fields import TELL_SPEAKER_WHO_READS
from mulin.apps.voice.forms.intake import prefill_home_visit
from mulin.apps.voice.forms.lost_receipts import ReentryForm
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.paper import build_receipt_disclosure, build_receipt_url, render_receipts_pdf
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.paper_forms import (
    format_receipt_address,
    get_receipt_subject_lines,
    sort_receipts_for_delivery,
)
from mulin.apps.voice.queries.similar import MAX_TYPED_CHARACTERS, SimilarItem, find_similar_items
from mulin.apps.voice.queries.speaker_choices import can_receive_sms
from mulin.core import gate
from mulin.core.dates import ZONE, to_local_date
from mulin.core.exports.disclosure import render_printout
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import (
    find_latest_successor,
    find_successor_on,
    get_community_path,
    get_current_community_path,
    is_community_alone,
    list_communities,
    map_merged_communities,
)
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import get_requested_action

ROWS = 50
# The intake page is called "line", like its template. `_BACK_TO_INTAKE` names it as the page to return to.
_BACK_TO_INTAKE = "line"
_MAX_SIMILAR_ITEMS = 3


def list_communities_allowed_for_intake(viewer: Viewer, *, ended: bool = False) -> Any:
    """Return the communities in which the viewer may record voices; with `ended`, also the merged ones."""
    return list_communities(ended=ended).filter(viewer.build_scope_filter("voice.record", "path"))


def _compute_voice_received_time(form: IntakeForm, now: datetime) -> datetime:
    day = form.cleaned_data["heard_on"]
    if day == to_local_date(now):
        return now
    return datetime.combine(day, time(hour=12), tzinfo=ZONE)  # only the day was typed in, so noon stands for it


def _find_mistyped_voice_to_replace(viewer: Viewer, number: str) -> Voice | None:
    """Return the voice with this number if the viewer recorded it, unless it is a hotline ticket or confidential."""
    if not number:
        return None

    own_voices = Voice.objects.filter(recorded_by=viewer.ref, ticket="", confidential=False)
    own_voices = own_voices.select_related("thread", "words", "place", "spot", "speaker", "speaker_group")
    return own_voices.filter(thread__number=number.replace("\x00", "")).first()


def _format_voice_door_number(voice: Voice) -> str:
    return "" if voice.place_path == get_community_path(voice.place_path) else voice.place.title


def _is_voice_at_door(voice: Voice, *, community: Place, door: str) -> bool:
    return _format_voice_door_number(voice) == door and voice.place_path.startswith(community.path)


def _has_buildings(community: Place) -> bool:
    return Place.objects.filter(kind=Kind.BUILDING, path__below=community.path).exists()


def _get_community_choice(voice: Voice) -> str:
    """Return the path of a voice's community, or of the merged one in which it was heard."""
    merged_paths = map_merged_communities()
    former_path = get_community_path(find_former_path(voice, voice.heard_at)) if merged_paths else ""
    return former_path if former_path in merged_paths else get_community_path(voice.place_path)


def _prefill_form_from_mistyped_voice(voice: Voice) -> dict[str, Any]:
    """Return the intake form's initial values as they were typed for a voice."""
    who_spoke = voice.spoken_by or voice.speaker or voice.speaker_group
    spoken_for = voice.speaker if voice.spoken_by else None
    return {
        "community": _get_community_choice(voice),
        "heard_on": to_local_date(voice.heard_at),
        "channel": voice.channel,
        "door": _format_voice_door_number(voice) or voice.address,
        "name": who_spoke.name if who_spoke else voice.speaker_name,
        "for_whom": spoken_for.name if spoken_for else "",
        "words": voice.shown_words,
        "where": voice.where,
        **prefill_home_visit(voice),
        "phone": voice.speaker_phone,
        "wants_sms": voice.wants_sms,
    }


def _prefill_speaker(request: Request) -> dict[str, Any]:
    """Return the community, door and name of the resident in `?person=` as initial values for the intake form."""
    try:
        person_uuid = uuid.UUID(request.GET.get("person", ""))
    except ValueError:
        return {}

    person = gate.get_visible_or_404(Person.objects.select_related("place"), request.viewer, "read", uuid=person_uuid)
    community_path = get_community_path(person.place_path)
    door_title = "" if person.place_path == community_path else person.place.title
    return {"community": community_path, "door": door_title, "name": person.name, "person": str(person.uuid)}


def save_intake_form(
    form: IntakeForm,
    viewer: Viewer,
    stack: uuid.UUID | None,
    now: datetime,
    *,
    words_for_unit: bool,
    wrong: Voice | None = None,
) -> Voice | None:
    """Record a report from the intake form; return None if the form shows a refusal.

    `stack` is the batch of paper notes, if any, and `wrong` a mistyped voice that the new one replaces.
    `words_for_unit` means the speaker was told that the unit reads the words.

    Raises
    ------
    Unclear
        Name and door do not say who spoke, which the form then asks.
    """
    data = form.cleaned_data
    community_of_day = find_successor_on(data["community"], data["heard_on"])
    community = find_latest_successor(community_of_day)  # doors and residents have followed any merger
    unknown_door = ""
    with refusal_as_form_error(form, "door") as attempt:
        if wrong and _is_voice_at_door(wrong, community=community, door=data["door"]):
            # The field still holds the title that was prefilled, so the place is known. Parsing that title as an
            # address could be refused as unknown or ambiguous.
            place = wrong.place
        elif data["door"].strip() and not _has_buildings(community):
            place = community
            unknown_door = data["door"]  # kept as typed, as the residents' form does
        elif data["door"].strip():
            place = find_door_by_resident(community, data["door"], data["name"]) or get_or_create_door(
                community=community, text=data["door"], on=data["heard_on"], by=viewer, now=now
            )
        else:
            place = community
    if attempt.refusal:
        return None

    named_place = community_of_day if place == community else place

    def record_typed_voice() -> Receipt:
        speaker = identify_speaker(form, place, viewer, now)
        return intake.record_voice(
            by=viewer,
            now=now,
            words=data["words"],
            channel=data.get("channel", Channel.PAPER),
            place=named_place,
            speaker=replace(speaker, home=unknown_door) if unknown_door else speaker,
            where=parse_problem_location(
                data["where"],
                home=named_place,
                at_home=data["at_home"],
                shows_door=data["shows_door"],
                door=unknown_door,
                on=data["heard_on"],
                typist=viewer,
            ),
            heard_at=_compute_voice_received_time(form, now),
            words_public=data.get("words_public") == "yes",
            words_for_unit=words_for_unit,
            unit_may_call=bool(data["unit_may_call"]),
            wants_sms=data.get("wants_sms", False),
            with_slip=False,
            stack=stack,
            urgent=data.get("urgent", False),
            key=data["key"],
        )

    with refusal_as_form_error(form, "words"):
        if wrong:
            receipt = replace_mistyped_voice(number=wrong.thread.number, record=record_typed_voice, by=viewer, now=now)
        elif isinstance(form, ReentryForm):
            with write_to_register(by=viewer, now=now):
                receipt = record_typed_voice()
                number = receipt.voice.thread.number
                link_lost_receipt(
                    number=number, lost_number=data["lost_number"], secret=data["secret"], by=viewer, now=now
                )
        else:
            receipt = record_typed_voice()
        return receipt.voice
    return None  # the refusal was caught and added to the form


def get_default_community_path(viewer: Viewer) -> str:
    if is_community_alone():  # the form's field is hidden, so it must be right also for a role at the top of the tree
        return str(list_communities().get().path)
    own_path = next((grant.path for grant in viewer.grants if grant.verb == "voice.record"), "")
    return get_current_community_path(own_path)


def _list_typed_voices(viewer: Viewer, stack: uuid.UUID | None, now: datetime) -> QuerySet[Voice]:
    """Return the voices of a batch or, without one, those that the viewer typed in singly today."""
    if stack:
        return voices.list_intake_batch_voices(viewer, stack)

    start_of_today = datetime.combine(to_local_date(now), time(), ZONE)
    return (
        voices.list_voices_typed_by(viewer)
        .filter(stack__isnull=True, recorded_at__gte=start_of_today)
        .select_related("thread", "words", "place", "speaker", "speaker_group", "spoken_by")
        .order_by("-pk")
    )


def _find_voice_to_continue_from(request: Request, latest: Voice | None, stack: uuid.UUID | None) -> Voice | None:
    """Return the latest voice if it is of this batch, or if `?after=` says that this form has just saved it.

    Any other voice may be an old note, and a new report that took its day would raise no alert.
    """
    was_just_saved = latest is not None and latest.thread.number == request.GET.get("after")
    return latest if stack or was_just_saved else None


def _prefill_community_day_and_channel(
    previous: Voice | None, viewer: Viewer, stack: uuid.UUID | None, now: datetime
) -> dict[str, Any]:
    """Return the initial values that carry over from the previous voice, or the defaults if there is none."""
    if previous:
        return {
            "community": _get_community_choice(previous),
            "heard_on": to_local_date(previous.heard_at),
            "channel": previous.channel,
        }
    return {
        "community": get_default_community_path(viewer),
        "heard_on": to_local_date(now),
        "channel": Channel.PAPER if stack else Channel.COUNTER,
    }


def _is_waiting_with_words(voice: Voice) -> bool:
    return voice.state == Voice.State.WAITING and not voice.words.shredded_at


def _is_speaker_within_reach(form: IntakeForm, stack: uuid.UUID | None) -> bool:
    """Return whether the worker can tell the speaker who reads the words, as the page asks; a note's writer is gone."""
    return stack is None and form.cleaned_data["channel"] not in {Channel.BOX, Channel.PAPER}


def _try_saving_intake_form(
    form: IntakeForm, viewer: Viewer, stack: uuid.UUID | None, now: datetime, mistyped: Voice | None
) -> Voice | None:
    """Return the recorded voice, or None if the form has errors or has to ask who spoke."""
    if not form.is_valid():
        return None

    # Whoever types a voice again does not speak to its speaker again.
    was_told = mistyped.words_for_unit if mistyped else _is_speaker_within_reach(form, stack)
    try:
        return save_intake_form(form, viewer, stack, now, words_for_unit=was_told, wrong=mistyped)
    except Unclear:
        return None


def _paginate_typed_voices(request: Request, typed_voices: QuerySet[Voice]) -> tuple[Page[Voice], Voice | None]:
    """Return the requested page of the voices typed so far, and the voice typed last."""
    paginator = Paginator(typed_voices, ROWS)
    page = paginator.get_page(request.GET.get("page"))
    # The voices are listed newest first, so the first page saves a query for the latest one.
    page_starts_with_latest = page.number == 1 and paginator.count > 0
    latest = page[0] if page_starts_with_latest else typed_voices.first()
    return page, latest


def _find_items_similar_to_voice(voice: Voice, viewer: Viewer, now: datetime) -> list[SimilarItem]:
    return find_similar_items(
        voice.shown_words,
        viewer=viewer,
        path=voice.place_path,
        now=now,
        without=voice.thread.number,
        most=_MAX_SIMILAR_ITEMS,
    )


def _confirm_voice_recorded(request: Request, voice: Voice, draft_name: str, now: datetime) -> None:
    """Confirm the saved voice, and name a past day, which the form may have carried over unnoticed."""
    today = to_local_date(now)
    heard_on = to_local_date(voice.heard_at)
    details = {"number": voice.thread.number, "day": format_short_date(heard_on, today)}

    message = _("已登记，编号 %(number)s。") if heard_on == today else _("已登记，编号 %(number)s，反映日期 %(day)s。")
    # The tag tells `draft.js` that the form was saved, so that it deletes the browser's draft.
    messages.success(request, message % details, extra_tags=f"draft-{draft_name}")

    if voice.wants_sms and not can_receive_sms(voice.telephone):
        messages.warning(request, _("没有可接收短信的手机号码，不会发送短信。可在诉求页面更正电话。"))

    warn_of_new_danger(request, voice.thread.number)
    if voice.danger and voice.escalates_at is None:
        warning = _("反映日期为 %(day)s，因此未提醒值班人员。如果日期有误，请点击下方的“重新录入”修改。")
        messages.warning(request, warning % details)


def _has_pending_warning(request: Request) -> bool:
    return any(message.level == messages.WARNING for message in messages.get_messages(request))


def _serve_intake_form(request: Request, stack: uuid.UUID | None) -> HttpResponse:
    """Show and save the intake form above the voices typed so far; `?anew=` names a mistyped voice to type again."""
    viewer = request.viewer
    communities = list_communities_allowed_for_intake(viewer, ended=True)
    now = timezone.now()

    typed_voices = _list_typed_voices(viewer, stack, now)
    page, latest = _paginate_typed_voices(request, typed_voices)

    speaker = _prefill_speaker(request)
    mistyped = _find_mistyped_voice_to_replace(viewer, request.GET.get("anew", ""))
    if mistyped:
        initial = _prefill_form_from_mistyped_voice(mistyped)
    else:
        previous = _find_voice_to_continue_from(request, latest, stack)
        initial = _prefill_community_day_and_channel(previous, viewer, stack, now) | speaker

    restore = None if mistyped else find_requested_restore(request)
    if restore:
        initial |= prefill_reentry_form(request.GET["lost"], restore)
    form_class = ReentryForm if restore else IntakeForm
    form = form_class(request.POST or None, communities=communities, initial=initial)
    if _has_pending_warning(request) or (latest and latest.is_danger_in_question):
        # On a phone, the autofocus would scroll the warning out of sight.
        form.fields["door"].widget.attrs.pop("autofocus", None)

    # The name under which the browser keeps what has been typed but not yet saved.
    draft_subject = mistyped or stack or speaker.get("person")
    if restore:
        draft_subject = f"lost-{slugify(request.GET['lost'])}"
    draft_name = f"line-{draft_subject}" if draft_subject else "line"

    status = 200
    if request.method == "POST":
        voice = _try_saving_intake_form(form, viewer, stack, now, mistyped)
        if voice is not None:
            _confirm_voice_recorded(request, voice, draft_name, now)
            if restore:
                messages.info(request, _("居民可继续使用原回执，无需重新打印。"))
            if stack or mistyped or restore:
                return redirect(request.path)
            return redirect(reverse("voice:intake", query={"after": voice.thread.number}))
        form.focus_first_error()
        status = 422

    # Below the form, the page asks whether the voice typed last repeats a similar item. If there is nothing to ask,
    # the page for single voices lists the viewer's unfinished batches in that place.
    waiting_voice = latest if latest and not mistyped and _is_waiting_with_words(latest) else None
    similar = _find_items_similar_to_voice(waiting_voice, viewer, now) if waiting_voice else []
    shows_open_batches = stack is None and not similar

    context = {
        "form": form,
        "line_draft": draft_name,
        "readers": "" if stack or mistyped else TELL_SPEAKER_WHO_READS,
        "last": waiting_voice,
        # The page to which the worker returns after linking the last voice to a similar item.
        "back": stack or _BACK_TO_INTAKE,
        "alike": similar,
        "page": page,
        "stack": stack,
        "wrong": mistyped,
        "restore": restore,
        "to_print": voices.list_voice_numbers_without_receipt(typed_voices),
        "print_form": TokenForm(),
        "open_stacks": voices.list_batches_with_unprinted_receipts(viewer) if shows_open_batches else [],
    }
    return render(request, "voice/line.html", context, status=status)


@declare_page_access(verb="voice.record", post=True)
def show_walk_in_intake_form(request: Request) -> HttpResponse:
    """Show and process the form for recording residents' reports one at a time at the service counter."""
    return _serve_intake_form(request, stack=None)


@declare_page_access(verb="voice.record", post=True)
def start_intake_batch(request: Request) -> HttpResponse:
    """Redirect to a new, empty batch for typing in paper notes."""
    if request.method == "POST":
        return redirect("voice:stack", stack=uuid.uuid4())
    return redirect("voice:intake")


@declare_page_access(verb="voice.record", post=True)
def show_intake_batch(request: Request, stack: uuid.UUID) -> HttpResponse:
    """Show and process the intake form for a batch of paper notes, or reprint the batch's receipts."""
    if get_requested_action(request) == "reprint":
        return _serve_receipt_reprint_form(request, stack)
    return _serve_intake_form(request, stack)


class ReprintForm(TokenForm):
    """A form that says whether a batch's reprint skips the receipts of anonymous voices."""

    named_only = forms.BooleanField(label=gettext_lazy("不打印匿名回执"), required=False)


def _serve_receipt_reprint_form(request: Request, stack: uuid.UUID) -> HttpResponse:
    """Reprint all receipts of a batch, which invalidates those printed before."""
    batch_voices = voices.list_intake_batch_voices(request.viewer, stack).order_by("pk")
    numbers = list(batch_voices.values_list("thread__number", flat=True)[: voices.MAX_BATCH_SIZE])
    if not numbers:
        raise Http404

    def reprint_receipts(form: ReprintForm) -> HttpResponse:
        numbers_to_print = sort_receipts_for_delivery(numbers, named_only=form.cleaned_data["named_only"])
        key = form.cleaned_data["key"]
        if not numbers_to_print:
            raise Refusal(_("所选均为匿名诉求，没有可打印的回执。"))

        issued = receipts.issue_receipts_for_printing(
            numbers=numbers_to_print, by=request.viewer, now=timezone.now(), key=key, reason=_("补发")
        )
        if not issued:
            raise Http404
        return render_receipts_pdf(request, issued, "a5")

    note = _("已发给居民的回执将全部失效，需逐一更换。此操作不可撤销。")
    action = Action(_("整批重印（原回执作废）"), reprint_receipts, ReprintForm, note=note, success="")
    return serve_action(request, ActionSubject(title=_("批量录入纸条"), url=request.path), action, "reprint")


@declare_page_access(verb="voice.record", post=True)
def print_voice_receipts(request: Request) -> HttpResponse:
    """Issue and print receipts for a batch or for the given numbers; only a POST creates the secrets."""
    viewer = request.viewer
    if request.method != "POST":
        return redirect("voice:intake")

    numbers = request.POST.getlist("number")
    if request.POST.get("stack"):
        try:
            batch_uuid = uuid.UUID(request.POST["stack"])
        except ValueError as error:
            raise Http404 from error
        batch_voices = voices.list_intake_batch_voices(viewer, batch_uuid).order_by("pk")
        numbers = [voice.thread.number for voice in batch_voices]
    if not numbers:
        raise Http404

    named_only = "named_only" in request.POST
    # PostgreSQL refuses a NUL in a query.
    storable_numbers = (number.replace("\x00", "") for number in numbers[: voices.MAX_BATCH_SIZE])
    numbers_to_print = sort_receipts_for_delivery(storable_numbers, named_only=named_only)
    if named_only and not numbers_to_print:
        messages.info(request, _("所选均为匿名诉求，没有可打印的回执。"))
        return redirect("voice:intake")

    issued = receipts.issue_receipts_for_printing(
        numbers=numbers_to_print,
        by=viewer,
        now=timezone.now(),
        key=request.POST.get("key", ""),
        reason=request.POST.get("reason", ""),
    )
    if not issued:
        raise Http404

    paper_size = request.POST.get("paper", "a5")
    if request.POST.get("as") == "pdf":
        return render_receipts_pdf(request, issued, paper_size)

    subject_lines = get_receipt_subject_lines([receipt.voice for receipt in issued])
    slips = [
        (
            receipt,
            build_receipt_url(request, receipt.voice.thread.number),
            format_receipt_address(receipt.voice),
            subject_lines[receipt.voice.pk],
        )
        for receipt in issued
    ]
    return render_printout(
        request,
        "voice/slips.html",
        {"slips": slips, "paper": paper_size, "post": request.POST},
        discloses=build_receipt_disclosure(issued),
    )


@declare_page_access(verb="voice.record", get=False, post=True)
def show_similar_items_while_typing(request: Request) -> HttpResponse:
    """Render the intake page's fragment of items similar to the text being typed, which is not stored."""
    viewer = request.viewer
    path = get_current_community_path(request.POST.get("community", ""))
    words = request.POST.get("words", "")[:MAX_TYPED_CHARACTERS]
    similar = find_similar_items(words, viewer=viewer, path=path, now=timezone.now(), most=_MAX_SIMILAR_ITEMS)
    return render(request, "voice/alike_typing.html", {"alike": similar})
