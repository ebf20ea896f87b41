"""PDFs of a survey: each household's questionnaire with its code, also in large print, and the results."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.surveys.models import Counting, Invitation, Survey
from mulin.apps.surveys.queries import results
from mulin.apps.surveys.queries.frame import households_in
from mulin.apps.surveys.queries.surveys import code_of, questions
from mulin.apps.surveys.rules import agreeing, spending
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.questions import Question
from mulin.core.exports import NOBODY
from mulin.core.language import is_english_active
from mulin.core.pdf_response import render_pdf_response
from mulin.core.places.models import Place
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path, list_communities
from mulin.engines import typeset

LINK = re.compile(r"/survey/([^/]{1,24})/answer/#([0-9A-Z]{4}-[0-9A-Z]{4})$")


CIRCLED = ord("①") - 1  # up to ⑳, as many as a question may have


def _numbered(options: Sequence[str]) -> list[str]:
    return [f"{chr(CIRCLED + number)} {option}" for number, option in enumerate(options, 1)]


def _field(asked: Question, number: int, earlier: dict[str, tuple[int, str]]) -> typeset.Blank | typeset.Choice:
    label = f"{number}. {asked.label}"
    if asked.when:
        before, kind = earlier[asked.when]
        among = [chr(CIRCLED + n) if kind != rules.SCALE else str(n) for n in asked.among]
        label += _("（第 %(q)s 题选了 %(n)s 才答）") % {"q": before, "n": "/".join(among)}
    if asked.kind in rules.SEVERAL and asked.most:
        label += _("（最多选 %(n)s 个）") % {"n": asked.most}
    if asked.kind in {rules.ONE, *rules.SEVERAL}:
        return typeset.Choice(label, _numbered(asked.offered), many=asked.kind in rules.SEVERAL)
    if asked.kind == rules.SCALE:
        return typeset.Choice(label, asked.steps)
    if asked.kind == rules.RANK:
        return typeset.Blank(label, hint=_("按先后写号码：") + " · ".join(_numbered(asked.options)))
    if asked.kind == rules.NUMBER:
        return typeset.Blank(label, hint=asked.unit)
    return typeset.Blank(label, lines=3)


def _statements(asked: Question, number: int) -> list[typeset.Blank | typeset.Choice]:
    answers = _numbered(agreeing.labels())
    return [typeset.Choice(f"{number}.{place} {text}", answers) for place, text in enumerate(asked.options, 1)]


def _fields(survey: Survey) -> list[typeset.Blank | typeset.Choice]:
    asked = questions(survey)
    earlier = {one.key: (number, one.kind) for number, one in enumerate(asked, 1)}
    ages = [rules.age_label(age) for age in rules.ages(survey.youngest, survey.oldest)]
    first: list[typeset.Blank | typeset.Choice] = [typeset.Choice(_("您多大年纪"), _numbered(ages))]
    if survey.counting == Counting.PERSON:
        first.append(typeset.Blank(rules.adults_label(survey.youngest, survey.oldest), hint=_("连您自己一起数")))
    if survey.named:
        first.append(typeset.Blank(_("怎么称呼您")))
    last = [typeset.Choice(_("自己写的话，要不要答复"), [_("要，请给我编号和回执"), _("不用")])]
    for number, one in enumerate(asked, 1):
        first += _statements(one, number) if one.kind == rules.AGREE else [_field(one, number, earlier)]
    return [*first, *(last if any(one.kind == rules.TEXT for one in asked) else [])]


def _intro(survey: Survey) -> list[str]:
    private = _("要留姓名，只有办的人看得到。") if survey.named else _("不记名：收齐以后，谁答了什么再也查不到。")
    once = _("一户答一份，纸上、手机、电话、窗口都行，只算一次。不想答的题空着。")
    who = [rules.who_answers(survey.youngest, survey.oldest)] if survey.counting == Counting.PERSON else []
    about = [
        _("第 %(n)s 题：%(text)s")
        % {"n": n, "text": spending.announced(one) if one.kind == rules.BUDGET else one.label}
        for n, one in enumerate(questions(survey), 1)
        if one.kind in {rules.BUDGET, rules.AGREE}
    ]
    return [survey.purpose, *who, once, private, *about]


def _in_large(one: typeset.Blank | typeset.Choice) -> typeset.Question:
    if isinstance(one, typeset.Choice):
        return typeset.Question(one.label, options=one.options)
    return typeset.Question(one.label, one.hint, lines=one.lines)


def _large(survey: Survey, *, code: str, link: str, place: str, phone: str, today: date, to: str) -> typeset.LargePrint:
    blocks: list[typeset.Paragraph | typeset.Question] = [typeset.Paragraph(line) for line in _intro(survey)]
    blocks += [_in_large(one) for one in _fields(survey)]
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


def written(text: str) -> tuple[str, str]:
    """Return the survey number and code in a questionnaire's QR link; both empty for any other text."""
    found = LINK.search(text)
    return (found[1], found[2]) if found else ("", "")


def forms_pdf(
    request: HttpRequest, survey: Survey, rows: Sequence[Invitation], *, large: bool, today: date
) -> HttpResponse:
    """Render one questionnaire per household; its code is in the QR link's fragment, which no server sees."""
    link = request.build_absolute_uri(reverse("surveys:answer", kwargs={"number": survey.thread.number}))
    named = {place.path: place for place in list_communities()}
    whole = find_subdistrict()
    duty = choose_duty_phone(whole)
    pieces: list[typeset.Form | typeset.LargePrint] = []
    for row in rows:
        place: Place | None = named.get(get_community_path(row.place_path)) or whole
        name, phone, code = place.title if place else "", (place.phone if place else "") or duty, code_of(row)
        here, to = f"{link}#{code}", row.household.door.title if row.household else ""
        if large:
            pieces.append(_large(survey, code=code, link=here, place=name, phone=phone, today=today, to=to))
            continue
        pieces.append(
            typeset.Form(
                title=survey.title,
                intro=_intro(survey),
                fields=_fields(survey),
                community=name,
                phone=phone,
                hand_in=_("%(place)s窗口，或交给上门的社工") % {"place": name},
                link=here,
                code=code,
                numbered=False,
                to=to,
                english=is_english_active(),
            )
        )
    return render_pdf_response(
        "large_print" if large else "form",
        pieces,
        file=f"{survey.thread.number}-forms",
        place_path=survey.thread.place_path,
        discloses=households_in(Invitation.objects.filter(pk__in=[row.pk for row in rows])),
    )


def _wall(survey: Survey) -> list[typeset.Block]:
    """Build the results poster's content: each question with its bars, then the methodology."""
    blocks: list[typeset.Block] = [typeset.Paragraph(survey.purpose)]
    for one in results.shown(survey, "questions" if survey.published_results["n"] else "others"):
        few = [_("选的人太少，不显示：%(few)s") % {"few": one.few}] if one.few else []
        answered = [_("%(n)s 份答了这题") % {"n": one.n} if one.n else _("答的人太少，不显示。")]
        note = " · ".join([*answered, *([one.note] if one.note else []), *few])
        rows = [(line.label, line.percent, line.says) for line in one.lines if line.percent is not None]
        blocks.append(typeset.Heading(f"{one.number}. {one.label}"))
        blocks += [typeset.Paragraph(note)] if one.first or one.verdicts else [typeset.Bars(rows, note)]
        blocks += one.first.blocks() if one.first else []
        for heading, statements in one.verdicts:
            blocks += [typeset.Heading(heading), typeset.Points([typeset.Point(*two) for two in statements])]
    said = results.how(survey.published_results)
    return [*blocks, typeset.Heading(_("怎么问的、怎么算的")), typeset.Paragraph("".join(said))]


def results_pdf(request: HttpRequest, survey: Survey, *, today: date) -> HttpResponse:
    """Render a survey's results as a wall poster, in the largest print that fits."""
    whole = find_subdistrict()
    place = survey.place
    piece = typeset.Poster(
        community=place.title,
        kind=_("问卷结果"),
        title=survey.title,
        blocks=_wall(survey),
        day=today,
        phone=choose_duty_phone(place, whole),
        link=request.build_absolute_uri(reverse("surveys:survey", kwargs={"number": survey.thread.number})),
        number=survey.thread.number,
        english=is_english_active(),
    )
    return render_pdf_response(
        "poster", piece, file=f"{survey.thread.number}-results", place_path=survey.thread.place_path, discloses=NOBODY
    )
