"""写成报道: a draft article from an event of the work log, with the photos that may be published."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any, cast

from django import forms
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions import articles, photos
from mulin.apps.press.rules.blocks import Paragraph, Picture
from mulin.core import storage
from mulin.core.forms.fields import TokenForm
from mulin.core.people.queries.details_in_text import find_personal_details, remove_personal_details
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.writing import write_to_register
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.core.worklog import queries, sources
from mulin.core.worklog.models import Category
from mulin.core.worklog.proceedings import Proceedings
from mulin.core.worklog.sources import Event

_LONGEST_HEADLINE = 40


class EventReportForm(TokenForm):
    """The form that chooses the photos of the draft."""

    photos = forms.MultipleChoiceField(
        label=gettext_lazy("随报道公开的照片"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=gettext_lazy("仅勾选没有可辨认人员的照片。其他照片请在草稿中添加，并登记本人同意。"),
    )

    def __init__(self, *args: Any, event: Event) -> None:
        super().__init__(*args)
        choices = []
        for photo in event.photos:
            file_number = event.files.index(photo) + 1  # counted among all the event's files
            choices.append((str(photo.uuid), f"{_('照片')} {file_number}"))
        cast("forms.ChoiceField", self.fields["photos"]).choices = choices
        if not choices:
            del self.fields["photos"]


def _list_proceedings_paragraphs(proceedings: Proceedings, attendee_names: list[str]) -> list[str]:
    """Return the answered opinions, the votes and the ratings of a write-up, without names."""
    opinions = [replace(opinion, speaker="") for opinion in proceedings.opinions if opinion.answer]
    texts = [
        *(opinion.describe() for opinion in opinions),
        *(replace(vote, recused="").describe() for vote in proceedings.votes),
        *(totals.describe() for totals in proceedings.ratings),
    ]
    names = [*attendee_names, *(opinion.speaker for opinion in proceedings.opinions if opinion.speaker)]
    unnamed_text = remove_personal_details("\n".join(texts), names=names)
    return [line for line in unnamed_text.splitlines() if line]


def _list_draft_paragraphs(event: Event) -> list[str]:
    """Return the draft's text. A point that became a report, or that has personal details, stays private."""
    names = [attendee.name for attendee in queries.load_event_details(event).attendees]
    points = [note.text for note in queries.list_notes(event) if not note.report_number]
    if event.writeup:
        points += event.writeup.agreed.splitlines()

    unnamed_points = [point for point in points if point and not find_personal_details(point, names=names)]
    opening = remove_personal_details(queries.compose_group_post(event))
    return [opening, *unnamed_points, *_list_proceedings_paragraphs(event.proceedings, names)]


def _write_headline(event: Event, title: str, public_paragraphs: list[str]) -> str:
    """Return a headline from the first short thing that a talk agreed on, or else from the attendance."""
    agreed_lines = event.writeup.agreed.splitlines() if event.writeup and event.category == Category.TALK else []
    for line in agreed_lines:
        if line in public_paragraphs and len(line) <= _LONGEST_HEADLINE:
            return f"议定：{line.rstrip('。；')}"
    has_room = len(title) <= _LONGEST_HEADLINE
    return f"{event.headcount}人参加{title}" if event.headcount and has_room else title


def _create_draft(request: Request, event: Event, form: EventReportForm) -> str:
    by = request.viewer
    now = timezone.now()
    chosen_photos = [photo for photo in event.photos if str(photo.uuid) in form.cleaned_data.get("photos", ())]
    title = remove_personal_details(event.title) or str(event.category.label)
    paragraphs = _list_draft_paragraphs(event)
    pictures = [Picture(number) for number in range(1, len(chosen_photos) + 1)]
    headline = _write_headline(event, title, paragraphs)
    content = articles.ArticleContent(headline, (*map(Paragraph, paragraphs), *pictures))

    with write_to_register(by=by, now=now):
        article = articles.create_article(
            said=content, place=event.place, by=by, now=now, key=form.cleaned_data["key"], about=event.key
        )
        details = photos.PhotoDetails(alt=title, credit=event.place.name)
        if not article.photos.exists():  # a repeated submission returns the draft that has them already
            for photo in chosen_photos:
                data = storage.read_file(photo.path) or b""
                photos.add_article_photo(uuid=article.uuid, data=data, taken=details, by=by, now=now)

    return reverse("press:write", args=[article.thread.number])


def _build_report_action(request: Request, event: Event) -> dict[str, Action]:
    if not request.viewer.can("press.write", event.place.path):
        return {}

    any_article_url = reverse("press:write", args=["0"])  # only to ask whether the page is switched on
    if not get_feature_switches().should_show_link(any_article_url, request):
        return {}

    action = Action(
        _("写成报道"),
        partial(_create_draft, request, event),
        partial(EventReportForm, event=event),
        note=_("含姓名、门牌或电话的要点不会写入草稿，但标题等处仍可能有姓名，请注意核对。草稿审核发布后才会公开。"),
        success=_("草稿已保存。"),
        button=_("生成草稿"),
        icon="newspaper",
        frequent=True,
        intro="worklog/files_intro.html",
    )
    return {"report": action}


def register_event_reports() -> None:
    sources.register_event_actions("press", _build_report_action)
