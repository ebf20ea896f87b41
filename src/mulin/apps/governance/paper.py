"""Self-government printouts: the signature sheet, the appraisal ballot and the posted appraisal result."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.governance.models import Demand, Review
from mulin.apps.governance.rules import GRADES
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.models import Meeting
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.engines import typeset


def _build_governance_printout(
    row: Demand | Review | Meeting, title: str, blocks: list[typeset.Block], day: date, link: str = ""
) -> typeset.Record:
    return typeset.Record(
        community=row.place.title,
        title=title,
        number=row.thread.number,
        blocks=blocks,
        phone=choose_duty_phone(row.place, find_subdistrict()),
        day=day,
        link=link,
        english=is_english_active(),
    )


def _build_equal_columns(*titles: object) -> list[typeset.Column]:
    return [typeset.Column(str(title), share=2) for title in titles]


def build_signature_sheet(demand: Demand, day: date, link: str) -> typeset.Record:
    """Build a blank sheet for collecting a demand's signatures from door to door."""
    columns = _build_equal_columns(_("姓名"), _("门牌"), _("签名"), _("日期"))
    blank_row = [""] * len(columns)
    blocks: list[typeset.Block] = [
        typeset.Facts(
            [(_("会议类别"), f"{demand.area.title} {demand.get_body_display()}"), (_("提议的议题"), demand.topic)]
        ),
        typeset.Table(columns, [blank_row] * 10, row_mm=12),
        typeset.Paragraph(_("请本人签名，签好后交到服务台。")),
    ]
    return _build_governance_printout(demand, _("联名提议开会"), blocks, day, link)


def build_appraisal_ballot(meeting: Meeting, names: Iterable[str], day: date) -> typeset.Record:
    """Build the secret ballot for appraising all committee members."""
    grade_columns = [typeset.Column(str(grade), share=2, align="center") for grade in GRADES.values()]
    columns = [typeset.Column(_("姓名"), share=4), *grade_columns]
    table = typeset.Table(columns, [[name, "", "", ""] for name in names], row_mm=14)
    ballot = _build_governance_printout(
        meeting, _("民主评议票"), [typeset.Paragraph(_("每行限勾选一项，不记名。")), table], day
    )
    return replace(ballot, size=16)


def build_appraisal_result_sheet(review: Review, day: date, link: str) -> typeset.Record:
    """Build the printout of a committee appraisal's published result."""
    rows = [
        [rating.name, str(rating.fit), str(rating.fair), str(rating.unfit), rating.result]
        for rating in review.ratings.all()
    ]
    blocks: list[typeset.Block] = [
        typeset.Facts([(_("会议"), review.meeting.title), (_("在场有表决权人员"), str(review.present))]),
        typeset.Table(_build_equal_columns(_("姓名"), *GRADES.values(), _("结果")), rows),
        typeset.Signing([_("主持人"), _("监票人")]),
    ]
    return _build_governance_printout(review, _("民主评议结果"), blocks, day, link)
