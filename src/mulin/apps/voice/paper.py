"""PDFs of the voice app: receipts, matter printouts, and forms to fill in by hand."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.speaker_actions import WITH_WORDS, SpeakerAction
from mulin.apps.voice.forms.fields import UNIT_CAN_READ_NOTICE, UNIT_READS_WORDS_NOTICE
from mulin.apps.voice.models import Commitment, Matter, Sheet, Voice
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.dispatch_content import describe_matter_place, join_dispatch_texts
from mulin.apps.voice.queries.home_visits import is_way_to_flat_missing
from mulin.apps.voice.queries.matters import MatterPage, list_linked_voices
from mulin.apps.voice.queries.paper_forms import format_receipt_address, get_receipt_subject_lines
from mulin.apps.voice.queries.speaker_input import SpeakerInput
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.models import Place
from mulin.core.places.queries import (
    choose_duty_phone,
    find_subdistrict,
    get_community_path,
    get_duty_phone,
    list_communities,
)
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.public_links import to_public_url
from mulin.engines import typeset

# The codes printed on the blank forms that anybody may print.
BLANK_FORM_CODES = {
    Sheet.Form.SAY: "ML-1",
    Sheet.Form.JUDGE: "ML-2",
    Sheet.Form.OWN: "ML-4",
}
ONLINE_FORM_ROUTES = {
    Sheet.Form.SAY: "voice:say",
    Sheet.Form.JUDGE: "voice:slip_door",
    Sheet.Form.OWN: "voice:slip_door",
}
_MAX_RECEIPT_TEXT_LENGTH = 60
_MAX_RECEIPT_ADDRESS_LENGTH = 120
_LATEST_EVENTS_PRINTED = 8


def build_form_header_and_footer(place: Place | None = None) -> dict[str, Any]:
    """Return the header and footer values of a paper form: community, phone, language and where to hand it in."""
    subdistrict = find_subdistrict()
    place = place or subdistrict
    return {
        "community": place.title if place else _("睦邻"),
        "phone": choose_duty_phone(place, subdistrict),
        "english": is_english_active(),
        "hand_in": _("请交给社区服务窗口或您的社工"),
    }


def _build_voice_form_content() -> dict[str, Any]:
    return {
        "title": _("有事找社区"),
        "intro": [_("请写下您要反映的事，交给社区。社区当天登记并给您回执，凭回执可查询进度和评价。")],
        "fields": [
            typeset.Blank(_("您的住址"), lines=1, hint=_("社区、楼栋、房号（可不填）")),
            typeset.Blank(_("您的称呼和电话"), lines=1, hint=_("可不填；电话仅用于给您回复")),
            typeset.Space(_("您要反映的事"), mm=94, hint=str(UNIT_READS_WORDS_NOTICE)),
            typeset.Blank(
                _("事发地点"), lines=1, hint=_("例如：3 幢楼下。承办单位能看到此栏；写“我家里”即表示同意告知您的门牌")
            ),
            typeset.Choice(_("原话是否可以公开（不含姓名）"), [_("可以"), pgettext("answer", "不可以")]),
        ],
    }


def _build_receipt_number_fill_in(number: str) -> list[typeset.Blank | typeset.Choice | typeset.Space]:
    return [] if number else [typeset.Blank(_("回执上的编号"), lines=1)]


def _build_evaluation_form_content(number: str) -> dict[str, Any]:
    satisfied = [_("很满意"), _("满意"), _("一般"), _("不满意"), _("很不满意")]
    return {
        "title": _("请您评价"),
        "intro": [_("您反映的事，承办单位说已办好。请问解决了吗？以您的评价为准。")],
        "fields": [
            *_build_receipt_number_fill_in(number),
            typeset.Choice(_("这件事解决了吗？"), [_("解决了"), _("没解决")]),
            typeset.Choice(_("工作人员认真听取您的意见了吗？（可不填）"), [_("有"), _("没有")]),
            typeset.Choice(_("您满意吗？（可不填）"), satisfied),
            typeset.Space(_("如果没解决，请说明原因；也可以写下其他意见"), mm=40, hint=str(UNIT_CAN_READ_NOTICE)),
        ],
    }


def _build_speaker_action_form_content(number: str) -> dict[str, Any]:
    labels_with_words = [str(action.label) for action in SpeakerAction if action in WITH_WORDS]
    return {
        "title": _("补充、确认或撤回反映"),
        "intro": [_("您可以补充、确认或撤回反映的内容。请勾选一项后交给社区。")],
        "fields": [
            *_build_receipt_number_fill_in(number),
            typeset.Choice(_("您要办理什么"), [str(label) for label in SpeakerAction.labels]),
            typeset.Space(" / ".join(labels_with_words), mm=70, hint=str(UNIT_CAN_READ_NOTICE)),
            typeset.Blank(_("签名、日期"), lines=1),
        ],
    }


def _build_paper_form_content(form: str, number: str) -> dict[str, Any]:
    if form == Sheet.Form.SAY:
        return _build_voice_form_content()
    if form == Sheet.Form.JUDGE:
        return _build_evaluation_form_content(number)
    return _build_speaker_action_form_content(number)


def build_blank_paper_form(request: HttpRequest, form: str) -> typeset.Form:
    """Build a paper form that anybody may print, bearing only the code of its type."""
    kind = Sheet.Form(form)
    link = build_colleague_or_own_url(request, reverse(ONLINE_FORM_ROUTES[kind]))
    return typeset.Form(
        **_build_paper_form_content(kind, number=""),
        **build_form_header_and_footer(),
        link=link,
        code=BLANK_FORM_CODES[kind],
    )


def build_coded_paper_form(request: HttpRequest, sheet: Sheet) -> typeset.Form:
    """Build a paper form with its unique code and, if printed for one voice, that voice's number."""
    number = sheet.voice.thread.number if sheet.voice else ""
    content = _build_paper_form_content(sheet.form, number)
    if number:
        content["intro"] = [*content["intro"], _("编号：%(number)s") % {"number": number}]
    link = build_colleague_or_own_url(request, reverse("voice:scanned", args=[sheet.code]))
    return typeset.Form(**content, **build_form_header_and_footer(sheet.place), link=link, code=sheet.code)


def build_receipt_disclosure(slips: Sequence[Receipt]) -> Disclosure:
    """Return what the access log records about the people named on a run of printed receipts."""
    return build_speaker_disclosure([slip.voice for slip in slips], gettext_noop("打印民声回执"), field="address")


def build_receipt_url(request: HttpRequest, number: str) -> str:
    """Return the URL in a receipt's QR code, with the number but never the secret; "" without a public address."""
    return to_public_url(request.build_absolute_uri(reverse("voice:slip_door", query={"number": number})))


def render_receipts_pdf(request: HttpRequest, slips: Sequence[Receipt], paper: str) -> HttpResponse:
    """Render receipts as a PDF for an 80 mm roll, or in A5, two to a page."""
    communities = {place.path: place for place in list_communities(ended=True)}
    subdistrict = find_subdistrict()
    pieces = []
    subject_lines = get_receipt_subject_lines([slip.voice for slip in slips])

    for slip in slips:
        voice = slip.voice
        place = communities.get(get_community_path(voice.place_path)) or subdistrict
        pieces.append(
            typeset.Slip(
                number=voice.thread.number,
                secret=slip.secret.replace("-", ""),
                community=place.title if place else "",
                heard=to_local_date(voice.heard_at),
                recorded=to_local_date(voice.recorded_at),
                answer_by=to_deadline_day(voice.reply_promised_by) if voice.reply_promised_by else None,
                next_step=voice.undated_promise,
                phone=choose_duty_phone(place, subdistrict),
                link=build_receipt_url(request, voice.thread.number),
                about=subject_lines[voice.pk][:_MAX_RECEIPT_TEXT_LENGTH],
                door=format_receipt_address(voice)[:_MAX_RECEIPT_ADDRESS_LENGTH],
                # A confidential caller's name is never printed.
                handed_to="" if voice.confidential else voice.listed_name[:_MAX_RECEIPT_TEXT_LENGTH],
                paper="roll" if paper == "roll" else "A5",
                english=is_english_active(),
            )
        )

    community_paths = {get_community_path(slip.voice.place_path) for slip in slips}
    path = community_paths.pop() if len(community_paths) == 1 else ""
    return render_pdf_response("slip", pieces, file="slips", place_path=path, discloses=build_receipt_disclosure(slips))


def render_paper_forms_pdf(request: HttpRequest, sheets: Sequence[Sheet]) -> HttpResponse:
    """Render paper forms as a PDF, each with its own code."""
    pieces = [build_coded_paper_form(request, sheet) for sheet in sheets]
    return render_pdf_response("form", pieces, file="forms", place_path=sheets[0].place.path, discloses=NOBODY)


def render_large_print_matter(page: MatterPage, *, today: date) -> HttpResponse:
    """Render a matter as a large-print PDF, to be read aloud or taken home."""
    matter = page.matter
    subdistrict = find_subdistrict()
    place = list_communities(ended=True).filter(path=get_community_path(matter.place_path)).first() or subdistrict

    states = {"done": "done", "now": "now", "todo": "next"}
    blocks: list[typeset.Heading | typeset.Paragraph | typeset.Steps] = []
    if matter.details:
        blocks.append(typeset.Paragraph(matter.details))
    blocks += [
        typeset.Heading(_("办理进度")),
        typeset.Steps([typeset.Step(step.name, step.note, states[step.state]) for step in page.steps]),  # type: ignore[arg-type]
    ]
    if page.commitments:
        blocks.append(typeset.Heading(_("办理承诺")))
        blocks += [
            typeset.Paragraph(
                _("%(owner)s：%(what)s，%(days)s。")
                % {"owner": commitment.owner.title, "what": commitment.what, "days": commitment.days}
            )
            for commitment in page.commitments
        ]

    latest_lines = [
        _("%(day)s %(who)s：%(what)s")
        % {"day": event.late_days or format_short_date(to_local_date(event.at)), "who": event.who, "what": event.what}
        for event in page.story[-_LATEST_EVENTS_PRINTED:]
    ]
    blocks += [typeset.Heading(_("最新动态")), *(typeset.Paragraph(line) for line in latest_lines)]

    piece = typeset.LargePrint(
        title=matter.title,
        blocks=blocks,
        community=place.title if place else "",
        phone=get_duty_phone(place),
        printed=today,
        number=matter.thread.number,
        english=is_english_active(),
    )
    return render_pdf_response(
        "large_print", piece, file=f"{matter.thread.number}-large", place_path=matter.place_path, discloses=NOBODY
    )


def render_work_order_pdf(
    matter: Matter, speaker_input: SpeakerInput, owed: Sequence[Commitment], *, today: date
) -> HttpResponse:
    """Render the PDF for whoever goes on site: location, task, commitments and the speakers' supplements."""
    place = list_communities(ended=True).filter(path=get_community_path(matter.place_path)).first()
    locations = [describe_matter_place(matter) if matter.where or matter.in_home else ""]
    for spot in speaker_input.spots:
        locations += [spot.words, spot.place, spot.nearby_place, spot.point]
    if is_way_to_flat_missing(matter):
        locations.append(_("在住户家里。由社区和住户约时间，再告诉您；着急请打给社区。"))
    location_lines = [line for line in dict.fromkeys(locations) if line]
    if not location_lines:
        location_lines = [_("未填写位置，可请窗口向反映人核实。")]

    blocks: list[typeset.Heading | typeset.Paragraph | typeset.Steps] = [typeset.Heading(_("事发地点"))]
    blocks += [typeset.Paragraph(line) for line in location_lines]

    voices = [voice for voice in list_linked_voices(matter) if join_dispatch_texts([voice])]
    if voices:
        blocks.append(typeset.Heading(_("派单内容")))
        blocks += [typeset.Paragraph(line) for line in join_dispatch_texts(voices).splitlines() if line.strip()]
    if matter.details:
        blocks += [typeset.Heading(_("说明")), typeset.Paragraph(matter.details)]
    if owed:
        blocks.append(typeset.Heading(_("办理承诺")))
        blocks += [typeset.Paragraph(f"{commitment.what} · {commitment.days}") for commitment in owed]
    supplement_lines = [
        f"{supplement.what}{_('：')}{supplement.text}" for supplement in speaker_input.added if supplement.text
    ]
    if supplement_lines:
        blocks += [typeset.Heading(_("反映人补充")), *(typeset.Paragraph(line) for line in supplement_lines)]

    piece = typeset.LargePrint(
        title=matter.title,
        blocks=blocks,
        community=place.title if place else "",
        phone=choose_duty_phone(place, find_subdistrict()),
        printed=today,
        number=matter.thread.number,
        english=is_english_active(),
    )

    supplement_numbers = [supplement.number for supplement in speaker_input.added if supplement.text]
    quoted_numbers = [
        *speaker_input.spot_voice_numbers,
        *supplement_numbers,
        *(voice.thread.number for voice in voices),
    ]
    quoted_voices = Voice.objects.filter(thread__number__in=quoted_numbers)
    discloses = build_speaker_disclosure(quoted_voices, gettext_noop("打印上门办事的单子"), field="words")
    return render_pdf_response(
        "large_print", piece, file=f"{matter.thread.number}-carry", place_path=matter.place_path, discloses=discloses
    )
