"""Printed mediation documents: consent form, agreement, termination notice and the complete file."""

from __future__ import annotations

from dataclasses import replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.mediation import rules
from mulin.apps.mediation.models import Note
from mulin.apps.mediation.queries import CaseFile
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.engines.typeset import Block, Column, Facts, Heading, Paragraph, Record, Signing, Table

_MAX_NAME_LENGTH = 60  # the longest label that a signature line takes


def _build_case_document(file: CaseFile, title: str, blocks: list[Block], day: date, standing: str = "") -> Record:
    """Build a document that opens with the parties and the mediator; `standing` names the copy or the case's phase."""
    case = file.case
    party_facts = [(_("当事人"), file.format_party_label(party)) for party in file.parties]
    participants = Facts([*party_facts, (_("调解员"), case.mediator)])
    return Record(
        community=case.place.title,
        title=title,
        number=case.thread.number,
        standing=standing,
        blocks=[participants, *blocks],
        phone=choose_duty_phone(case.place, find_subdistrict()),
        day=day,
        english=is_english_active(),
    )


def _build_text_section(title: str, text: str) -> list[Block]:
    return [Heading(title), *(Paragraph(part) for part in text.splitlines() if part.strip())]


def build_consent_sheet(file: CaseFile, day: date) -> list[Record]:
    """Build the consent sheet, which states the parties' rights and has a row for each to tick and sign."""
    answer_shares = (18, 20, 23)
    answer_columns = [
        Column(str(answer), share=share, align="center")
        for answer, share in zip(rules.ANSWERS.values(), answer_shares, strict=True)
    ]
    columns = [Column(_("当事人"), share=13), *answer_columns, Column(_("签名"), share=17)]
    table = Table(columns, [[party.name, "", "", "", ""] for party in file.parties], row_mm=18)

    parties_rights = rules.PROVISIONS[0]
    paragraphs = [Paragraph(str(parties_rights.text)), Paragraph(_("请在本人所在行勾选一项并签名。"))]
    sheet = _build_case_document(file, _("调解征询单"), [*paragraphs, table], day)
    return [replace(sheet, size=14)]


def build_agreement_copies(file: CaseFile, day: date) -> list[Record]:
    """Build the mediation agreement, with one copy for each party and one for the committee."""
    party_names = [party.name[:_MAX_NAME_LENGTH] for party in file.parties]
    blocks = [
        *_build_text_section(_("主要事实和争议"), file.get_latest_note(Note.Kind.DISPUTE)),
        *_build_text_section(_("协议内容"), file.get_latest_note(Note.Kind.TERMS)),
        Facts([(_("履行期限"), str(file.state.perform_by))]),
        Paragraph(f"{rules.SIGNING} {rules.COURT}"),
        Signing([*party_names, _("调解员"), _("调解委员会（印章）"), _("日期")]),
    ]

    holders = [*party_names, _("调解委员会")]
    copy_labels = [_("第 %(n)s 稿 · %(name)s 保存") % {"n": file.state.draft_number, "name": name} for name in holders]
    return [_build_case_document(file, _("人民调解协议书"), blocks, day, standing=label) for label in copy_labels]


def build_termination_notices(file: CaseFile, day: date) -> list[Record]:
    """Build a notice for each party that mediation has ended, naming the remaining legal remedies."""
    blocks: list[Block] = [Paragraph(str(rules.OTHER_WAYS)), Signing([_("调解员"), _("日期")])]
    return [_build_case_document(file, _("终止调解告知书"), blocks, day, standing=party.name) for party in file.parties]


def build_complete_case_file(file: CaseFile, day: date) -> list[Record]:
    """Build the printed case file with every step and note, to be bound with the signed papers."""
    columns = [Column(_("日期"), share=2), Column(_("办理经过"), share=4), Column(_("当事人"), share=3)]
    rows = [[str(day_of_step), description, party_names] for day_of_step, description, party_names in file.history()]

    blocks: list[Block] = [Table(columns, rows)]
    for note in file.notes:
        blocks += _build_text_section(f"{note.get_kind_display()} {note.on}", note.text.text)
    blocks.append(Signing([_("调解员"), _("日期")]))

    return [_build_case_document(file, _("调解卷宗"), blocks, day, standing=file.case.get_phase_display())]


PAPERS = {
    "consent": build_consent_sheet,
    "agreement": build_agreement_copies,
    "ending": build_termination_notices,
    "file": build_complete_case_file,
}


def list_printable_documents(file: CaseFile) -> dict[str, str]:
    """Return the titles, by name, of the documents that the viewer can print at a case's current phase."""
    phase = file.state.phase
    has_valid_draft = file.state.perform_by is not None
    is_worker = file.viewer_is_worker

    titles = {}
    if phase == "asking":
        titles["consent"] = _("调解征询单")
    if has_valid_draft and phase != "ended":
        titles["agreement"] = _("人民调解协议书")
    if phase == "ended":
        titles["ending"] = _("终止调解告知书")
    if is_worker:
        titles["file"] = _("调解卷宗")
    return titles
