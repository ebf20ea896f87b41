"""PDFs of a survey: each household's questionnaire with its code, also in large print, and the results."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.surveys.models import CountingUnit, Invitation, Survey
from mulin.apps.surveys.queries import results
from mulin.apps.surveys.queries.sampling_frame import build_household_disclosure
from mulin.apps.surveys.queries.surveys import get_invitation_code, list_survey_questions
from mulin.apps.surveys.rules import agreement, budget_results
from mulin.apps.surveys.rules import questions as rules
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.places.models import Place
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path, list_communities
from mulin.core.questions import AGREE, BUDGET, MULTI_SELECT_KINDS, NUMBER, ONE, RANK, SCALE, TEXT, Question
from mulin.core.web.colleague_links import build_colleague_or_own_url, build_colleague_url
from mulin.engines import typeset

# Such as /survey/<survey number>/answer/#AB12-CD34
QR_LINK_PATTERN = re.compile(r"/survey/(?P<number>[^/]{1,24})/answer/#(?P<code>[0-9A-Z]{4}-[0-9A-Z]{4})$")


CIRCLED = ord("①") - 1  # up to ⑳, as many as a question may have


def _format_circled_number(number: int) -> str:
    return chr(CIRCLED + number)


def _add_circled_numbers(options: Sequence[str]) -> list[str]:
    return [f"{_format_circled_number(number)} {option}" for number, option in enumerate(options, 1)]


def _build_printed_question_field(
    question: Question, number: int, number_and_kind_by_key: dict[str, tuple[int, str]]
) -> typeset.Blank | typeset.Choice:
    label = f"{number}. {question.label}"
    if question.when:  # it is asked only if the answer to that question is `among` these options
        condition_number, condition_kind = number_and_kind_by_key[question.when]
        format_mark = str if condition_kind == SCALE else _format_circled_number
        option_marks = [format_mark(option_number) for option_number in question.among]
        label += _("（第 %(q)s 题选 %(n)s 的请作答）") % {"q": condition_number, "n": "/".join(option_marks)}

    if question.kind in MULTI_SELECT_KINDS and question.most:
        label += _("（最多选 %(n)s 个）") % {"n": question.most}
    if question.kind in {ONE, *MULTI_SELECT_KINDS}:
        return typeset.Choice(label, _add_circled_numbers(question.offered), many=question.kind in MULTI_SELECT_KINDS)
    if question.kind == SCALE:
        return typeset.Choice(label, question.steps)
    if question.kind == RANK:
        return typeset.Blank(label, hint=_("请按顺序填写序号：") + " · ".join(_add_circled_numbers(question.options)))
    if question.kind == NUMBER:
        return typeset.Blank(label, hint=question.unit)

    return typeset.Blank(label, lines=3)


def _build_agree_disagree_fields(question: Question, number: int) -> list[typeset.Blank | typeset.Choice]:
    answers = _add_circled_numbers(agreement.list_agreement_labels())
    return [typeset.Choice(f"{number}.{position} {text}", answers) for position, text in enumerate(question.options, 1)]


def _build_printed_questionnaire_fields(survey: Survey) -> list[typeset.Blank | typeset.Choice]:
    questions = list_survey_questions(survey)
    number_and_kind_by_key = {question.key: (number, question.kind) for number, question in enumerate(questions, 1)}
    ages = [rules.format_age_group(age) for age in rules.list_age_groups(survey.youngest, survey.oldest)]
    fields: list[typeset.Blank | typeset.Choice] = [typeset.Choice(_("您的年龄"), _add_circled_numbers(ages))]
    if survey.counting == CountingUnit.PERSON:
        fields.append(
            typeset.Blank(rules.format_household_size_question(survey.youngest, survey.oldest), hint=_("包括您本人"))
        )

    if survey.named:
        fields.append(typeset.Blank(_("您的称呼")))

    for number, question in enumerate(questions, 1):
        if question.kind == AGREE:
            fields += _build_agree_disagree_fields(question, number)
        else:
            fields.append(_build_printed_question_field(question, number, number_and_kind_by_key))

    if any(question.kind == TEXT for question in questions):
        fields.append(typeset.Choice(_("您的留言是否需要答复"), [_("需要，请给我编号和回执"), _("不用")]))
    return fields


def _build_intro_paragraphs(survey: Survey) -> list[str]:
    paragraphs = [survey.purpose]
    if survey.counting == CountingUnit.PERSON:
        paragraphs.append(rules.describe_who_should_answer(survey.youngest, survey.oldest))
    paragraphs.append(_("每户限答一份，可通过纸质问卷、手机、电话或窗口作答。不想回答的题可以不填。"))
    if survey.named:
        paragraphs.append(_("本问卷为实名填写，姓名仅调查人员可见。"))
    else:
        paragraphs.append(_("本问卷不记名，调查结束后无法查到答卷由谁填写。"))

    for number, question in enumerate(list_survey_questions(survey), 1):
        if question.kind in {BUDGET, AGREE}:
            text = budget_results.describe_budget_rule(question) if question.kind == BUDGET else question.label
            paragraphs.append(_("第 %(n)s 题：%(text)s") % {"n": number, "text": text})
    return paragraphs


def _to_large_print_question(field: typeset.Blank | typeset.Choice) -> typeset.Question:
    if isinstance(field, typeset.Choice):
        return typeset.Question(field.label, options=field.options)
    return typeset.Question(field.label, field.hint, lines=field.lines)


def _build_large_print_form(
    survey: Survey, *, code: str, link: str, place: str, phone: str, today: date, to: str
) -> typeset.LargePrint:
    blocks: list[typeset.Paragraph | typeset.Question] = [
        typeset.Paragraph(line) for line in _build_intro_paragraphs(survey)
    ]
    blocks += [_to_large_print_question(field) for field in _build_printed_questionnaire_fields(survey)]
    return typeset.LargePrint(
        title=survey.title,
        blocks=blocks,
        community=place,
        phone=phone,
        printed=today,
        number=survey.thread.number,
        link=link,
        code=code,
        english=is_english_active(),
        to=to,
    )


def parse_questionnaire_qr(text: str) -> tuple[str, str]:
    """Return the survey number and code in a questionnaire's QR link; both empty for any other text."""
    match = QR_LINK_PATTERN.search(text)
    return (match["number"], match["code"]) if match else ("", "")


def render_questionnaires_pdf(
    request: HttpRequest, survey: Survey, rows: Sequence[Invitation], *, large: bool, today: date
) -> HttpResponse:
    """Render one questionnaire per household; its code is in the QR link's fragment, which no server sees."""
    link = build_colleague_or_own_url(request, reverse("surveys:answer", kwargs={"number": survey.thread.number}))
    community_by_path = {place.path: place for place in list_communities(ended=True)}
    subdistrict = find_subdistrict()
    duty_phone = choose_duty_phone(subdistrict)

    questionnaires: list[typeset.Form | typeset.LargePrint] = []
    for invitation in rows:
        place: Place | None = community_by_path.get(get_community_path(invitation.place_path)) or subdistrict
        place_name = place.title if place else ""
        phone = place.phone if place and place.phone else duty_phone
        code = get_invitation_code(invitation)
        coded_link = f"{link}#{code}"
        door_title = invitation.household.door.title if invitation.household else ""
        if large:
            questionnaires.append(
                _build_large_print_form(
                    survey, code=code, link=coded_link, place=place_name, phone=phone, today=today, to=door_title
                )
            )
            continue

        questionnaires.append(
            typeset.Form(
                title=survey.title,
                intro=_build_intro_paragraphs(survey),
                fields=_build_printed_questionnaire_fields(survey),
                community=place_name,
                phone=phone,
                hand_in=_("%(place)s窗口，或交给上门的社工") % {"place": place_name},
                link=coded_link,
                code=code,
                numbered=False,
                to=door_title,
                english=is_english_active(),
            )
        )

    return render_pdf_response(
        "large_print" if large else "form",
        questionnaires,
        file=f"{survey.thread.number}-forms",
        place_path=survey.thread.place_path,
        discloses=build_household_disclosure(Invitation.objects.filter(pk__in=[invitation.pk for invitation in rows])),
    )


def _build_results_poster_content(survey: Survey) -> list[typeset.Block]:
    """Build the results poster's content: each question with its bars, then the methodology."""
    blocks: list[typeset.Block] = [typeset.Paragraph(survey.purpose)]
    has_sample = bool(survey.published_results["n"])  # `n` counts the answers from the sample
    part = "questions" if has_sample else "others"  # "others" are the answers from outside it
    for question in results.list_question_results(survey, part):
        note_parts = [_("本题 %(n)s 份作答") % {"n": question.n} if question.n else _("作答人数过少，不予显示。")]
        if question.note:
            note_parts.append(question.note)
        if question.majority_note:
            note_parts.append(question.majority_note)
        if question.suppressed_labels:
            note_parts.append(
                _("为避免推算出少数人的回答，以下选项不予显示：%(few)s") % {"few": question.suppressed_labels}
            )
        note = " · ".join(note_parts)

        blocks.append(typeset.Heading(f"{question.number}. {question.label}"))
        budget_result = question.budget_result
        if budget_result or question.verdicts:  # budgets and statements are shown without bars
            blocks.append(typeset.Paragraph(note))
        else:
            bars = [(line.label, line.percent, line.margin_text) for line in question.lines if line.percent is not None]
            blocks.append(typeset.Bars(bars, note))

        if budget_result:
            blocks += budget_result.blocks()
        for heading, statements in question.verdicts:
            points = [typeset.Point(statement, figures) for statement, figures in statements]
            blocks += [typeset.Heading(heading), typeset.Points(points)]

    methodology = results.describe_survey_methodology(survey.published_results)
    return [*blocks, typeset.Heading(_("调查和统计方法")), typeset.Paragraph("".join(methodology))]


def render_results_poster(request: HttpRequest, survey: Survey, *, today: date) -> HttpResponse:
    """Render a survey's results as a wall poster, in the largest print that fits."""
    subdistrict = find_subdistrict()
    place = survey.place
    poster = typeset.Poster(
        community=place.title,
        kind=_("问卷结果"),
        title=survey.title,
        blocks=_build_results_poster_content(survey),
        day=today,
        phone=choose_duty_phone(place, subdistrict),
        link=build_colleague_url(request, reverse("surveys:survey", kwargs={"number": survey.thread.number})),
        number=survey.thread.number,
        english=is_english_active(),
    )
    return render_pdf_response(
        "poster", poster, file=f"{survey.thread.number}-results", place_path=survey.thread.place_path, discloses=NOBODY
    )
