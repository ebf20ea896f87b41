"""PDFs of care: letters to both sides of a pair, the helper's visit slip, and the resident's door card."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date
from io import BytesIO
from posixpath import commonpath

from django.db.models import prefetch_related_objects
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from PIL import Image, ImageOps

from mulin.apps.care.models import Assessment, Contact, Helper, Pair
from mulin.apps.care.queries.my_care import derive_door_code
from mulin.apps.care.rules.codes import NEEDS, OUTCOMES, POOR_EYESIGHT, TIPS, list_code_labels, split_codes
from mulin.core import storage
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import (
    HOTLINE,
    choose_duty_phone,
    find_community_of_path,
    find_subdistrict,
    format_full_address,
)
from mulin.core.records.models import Attachment
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.public_links import to_public_url
from mulin.engines import typeset

PORTRAIT_PIXELS = 300  # pixels of a face on paper


def _get_sender_and_phone(person: Person) -> tuple[str, str]:
    """Return the name and the duty phone of a person's community."""
    community: Place | None = find_community_of_path(person.place_path)
    sender = community.title if community else _("社区")
    return sender, choose_duty_phone(community, find_subdistrict())


def has_poor_eyesight(person: int) -> bool:
    """Return whether a person's assessment notes poor eyesight; it only sets the type size of letters."""
    return Assessment.objects.filter(person=person, ended_at=None, tips__contains=POOR_EYESIGHT).exists()


def _build_letter(
    recipient: Person, subject: str, paragraphs: Sequence[str], today: date, *, large: bool = False
) -> typeset.Letter:
    sender, phone = _get_sender_and_phone(recipient)
    return typeset.Letter(
        sender=sender,
        phone=phone,
        recipient=[recipient.name, format_full_address(recipient.place)],
        day=today,
        greeting=_("%(name)s，您好：") % {"name": recipient.name},
        subject=subject,
        paragraphs=[*paragraphs, _("如有不合适，可随时致电 %(phone)s 要求换人，无需说明理由。") % {"phone": phone}],
        signature=[sender],
        large=large,
        english=is_english_active(),
    )


def _compute_common_place_path(pairs: Sequence[Pair]) -> str:
    """Return the place path that these pairs' residents share, to which the printout is attributed."""
    return commonpath([pair.person.place_path for pair in pairs]) if pairs else ""


def _build_pair_disclosure(pairs: Sequence[Pair], purpose: str) -> Disclosure:
    return Disclosure([person.uuid for pair in pairs for person in (pair.person, pair.helper.person)], "care", purpose)


def render_pair_letters(pairs: Sequence[Pair], assessments: Mapping[int, Assessment], *, today: date) -> HttpResponse:
    """Render a letter to each side of every pair; the helper's shows the address only once both have agreed."""
    prefetch_related_objects(pairs, "person__consents", "helper__person__consents")
    letters = [
        letter for pair in pairs for letter in _build_letters_for_pair(pair, assessments.get(pair.person_id), today)
    ]
    discloses = _build_pair_disclosure(pairs, gettext_noop("打印结对的信"))
    return render_pdf_response(
        "letter", letters, file="letters", place_path=_compute_common_place_path(pairs), discloses=discloses
    )


def _build_letters_for_pair(pair: Pair, assessment: Assessment | None, today: date) -> list[typeset.Letter]:
    helper = pair.helper.person
    resident = pair.person
    need_codes = assessment.needs if assessment else ""
    tip_codes = assessment.tips if assessment else ""
    needs_text = _("、").join(str(label) for label in list_code_labels(need_codes, NEEDS)) or _("未评估")

    if pair.state == Pair.State.ACTIVE:
        resident_paragraphs = [
            _("%(name)s将上门帮助您，联系电话：%(phone)s。您登记的需求：%(what)s。")
            % _get_letter_placeholders(helper, needs_text)
        ]
        helper_paragraphs = [
            _("感谢您帮助%(name)s。对方的需求：%(what)s。联系电话：%(phone)s。")
            % _get_letter_placeholders(resident, needs_text),
            _("住址：%(door)s。") % {"door": format_full_address(resident.place)},
            *(str(tip) for tip in list_code_labels(tip_codes, TIPS)),
        ]
    else:
        resident_paragraphs = [
            _("%(name)s愿意上门帮助您。您登记的需求：%(what)s。请告知社区您是否同意。")
            % _get_letter_placeholders(helper, needs_text)
        ]
        helper_paragraphs = [
            _("有位邻居需要以下帮助：%(what)s。请问您是否愿意？双方同意后，我们再告知您具体住户。")
            % _get_letter_placeholders(resident, needs_text)
        ]

    if pair.first_on and pair.last_on:
        stand_in_text = _("替班：%(first)s至%(last)s") % {
            "first": format_short_date(pair.first_on),
            "last": format_short_date(pair.last_on),
        }
        resident_paragraphs.append(stand_in_text)
        helper_paragraphs.append(stand_in_text)

    subject = _("结对帮扶")
    needs_large_print = assessment is not None and POOR_EYESIGHT in split_codes(assessment.tips)
    return [
        _build_letter(resident, subject, resident_paragraphs, today, large=needs_large_print),
        _build_letter(helper, subject, helper_paragraphs, today, large=has_poor_eyesight(helper.pk)),
    ]


def _get_letter_placeholders(person: Person, needs_text: str) -> dict[str, str]:
    return {"name": person.name, "what": needs_text, "phone": person.callable_phone or "—"}


def render_visit_report_forms(request: HttpRequest, pairs: Sequence[Pair]) -> HttpResponse:
    """Render paper visit reports for helpers without a phone, which the resident signs and a worker types in."""
    discloses = _build_pair_disclosure(pairs, gettext_noop("打印走访回条"))
    return render_pdf_response(
        "form",
        [_build_visit_report_form(request, pair) for pair in pairs],
        file="visit",
        place_path=_compute_common_place_path(pairs),
        discloses=discloses,
    )


def _build_visit_report_form(request: HttpRequest, pair: Pair) -> typeset.Form:
    community, phone = _get_sender_and_phone(pair.person)
    return typeset.Form(
        title=_("走访回条"),
        intro=[_("%(helper)s走访%(name)s") % {"helper": pair.helper.person.name, "name": pair.person.name}],
        fields=[
            typeset.Blank(_("日期及到达、离开时间")),
            typeset.Choice(_("服务项目"), [str(label) for label in NEEDS.values()]),
            typeset.Choice(_("走访情况"), [str(label) for label in OUTCOMES.values()]),
            typeset.Blank(_("走访对象签名"), hint=_("不便签名的，可按手印或由家属代签")),
        ],
        community=community,
        phone=phone,
        hand_in=_("请交至社区服务窗口"),
        link=build_colleague_or_own_url(request, reverse("care:pair", args=[pair.uuid])),
        code=pair.uuid.hex[:8].upper(),
        english=is_english_active(),
    )


def render_door_card(
    request: HttpRequest, person: Person, contacts: Sequence[Contact], helpers: Sequence[Helper], *, today: date
) -> HttpResponse:
    """Render a resident's door card: contacts, helpers, and the code that a helper scans to check in."""
    community, phone = _get_sender_and_phone(person)
    faces = [
        typeset.Face(
            contact.name, str(contact.get_role_display()), [contact.phone, contact.hours], _crop_portrait(contact)
        )
        for contact in contacts
    ]
    for helper in helpers:
        lines = [helper.person.callable_phone or "—", _("、").join(map(str, helper.when))]
        faces.append(typeset.Face(helper.person.name, _("您的帮扶人"), lines, _crop_portrait(helper)))

    link = to_public_url(request.build_absolute_uri(reverse("care:here", args=[derive_door_code(person)])))
    has_duty_phone = phone != HOTLINE
    phone_label = _("社区值班") if has_duty_phone else _("政务服务热线")

    blocks: list[typeset.Block] = [typeset.Faces(faces)] if faces else []
    blocks.append(typeset.Facts([(phone_label, phone)], large=True))
    if link:
        blocks.append(typeset.Paragraph(_("帮扶人扫下方二维码，可以签到和记录走访情况。其他人扫码看不到任何信息。")))
    elif has_duty_phone:
        blocks.append(typeset.Paragraph(_("帮扶人到达和离开时，请打电话告知社区。")))
    blocks.append(typeset.Paragraph(_("请贴在屋内，不要贴在门外。")))

    card = typeset.Poster(
        community=community,
        kind=_("门卡"),
        title=_("有事找谁"),
        blocks=blocks,
        phone=phone,
        day=today,
        link=link,
        scan=_("帮扶人扫码签到"),
        english=is_english_active(),
    )
    discloses = Disclosure([person.uuid, *(helper.person.uuid for helper in helpers)], "care", gettext_noop("打印门卡"))
    return render_pdf_response("poster", card, file="door", place_path=person.place_path, discloses=discloses)


def _crop_portrait(subject: Contact | Helper) -> bytes:
    """Return a portrait cropped square for the door card, or empty bytes if there is no readable photo."""
    if not subject.photo:
        return b""

    is_taken_down = isinstance(subject, Contact) and subject.photo.audience != Attachment.PUBLIC
    if is_taken_down:
        return b""

    content = storage.read_file(subject.photo.path)
    if content is None:
        return b""

    try:
        with Image.open(BytesIO(content)) as photo:
            jpeg = BytesIO()
            portrait = ImageOps.fit(photo.convert("RGB"), (PORTRAIT_PIXELS, PORTRAIT_PIXELS), centering=(0.5, 0.35))
            portrait.save(jpeg, "JPEG", quality=85)
    except OSError:
        return b""
    return jpeg.getvalue()
