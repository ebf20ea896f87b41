"""Briefs: every figure matches its rows, nobody is quoted without consent, and a deputy can do nothing else.

A brief is a people's deputy's proposal, backed by matters. A matter is opened from a resident's report (a voice), and
each attempt to solve it is a round. `later(days=n)` is noon on day n, counted from 2 March 2026.

`create_published_brief` publishes a brief on day 8 with two matters. Both are opened on day 0 in 桂花新村社区 (BG/GH/),
in the category "shared", and each has one voice from a registered resident:

- The first has the words `QUOTED`, which may be published. The unit answers at once with a promise for day 3, and
  delivers late, on day 5. On day 6 the resident judges it solved and is satisfied.
- The second has the words `PRIVATE`. The unit never answers, and by day 8 its answer is overdue.
"""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.http import Http404
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.reports.actions import brief
from mulin.apps.reports.actions.brief import BriefText
from mulin.apps.reports.models import Brief
from mulin.apps.reports.paper import build_brief_document
from mulin.apps.reports.queries.brief import (
    compute_brief_evidence,
    list_records_behind_brief_figure,
    list_rounds_behind_brief_rate,
)
from mulin.apps.reports.queries.brief_sentences import build_brief_sentences
from mulin.apps.reports.rules.brief import COUNTS
from mulin.apps.voice.actions import intake, linking
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Round
from mulin.apps.voice.queries.rates import PARTS
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.records.models import Entry
from mulin.core.refusals import Changed, Refusal
from mulin.engines import typeset
from tests.apps.reports.briefs import (
    ASKING,
    PRIVATE,
    QUOTED,
    build_deputy,
    create_matter,
    create_published_brief,
    create_two_matters,
    deliver_matter,
)
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def create_and_sign_in(name: str, role: str, world: World) -> Client:
    kind = Login.Kind.STAFF
    Login.objects.create(username=name, display_name=name, kind=kind, created_at=NOON, password="!")
    return signed_in(name, role, world.street)


def get_brief_page(published_brief: Brief) -> str:
    return Client().get(reverse("reports:brief", args=[published_brief.thread.number])).content.decode()


def count_rows_on_page(url: str) -> int:
    return Client().get(url).content.decode().count('<th scope="row">')


def test_figures_are_counted_from_the_rows(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    evidence = compute_brief_evidence(published_brief, now=later(days=8))

    expected_figures = {
        "matters": 2,
        "voices": 2,
        "people": 2,
        "nameless": 0,  # voices with no registered speaker
        # The first matter's one promise.
        "promised": 1,
        "delivered": 1,
        "late": 1,
        "dropped": 0,
        # The rounds: the first matter's is solved, and the second's is still running.
        "solved": 1,
        "not_solved": 0,
        "unjudged": 0,
        "running": 1,
    }
    assert evidence.figures == expected_figures
    assert published_brief.counted["figures"] == expected_figures  # as stored at publication
    assert [event.kind for event in evidence.events] == ["heard", "promised", "delivered", "judged"]

    # A rate is `good` rounds out of `n`, and `silent` counts those that got no answer or no evaluation.
    answered_in_time, solved, satisfied = [(rate.good, rate.n, rate.silent) for rate in evidence.rates]
    assert answered_in_time == (1, 2, 1)  # the second matter was never answered
    assert solved == (1, 1, 0)  # only the first has been judged
    assert satisfied == (1, 1, 0)
    assert [(name, count) for _path, name, count in evidence.places] == [("桂花新村社区", 2)]


def test_a_round_that_was_explained_or_broke_again_counts_as_not_solved(world: World) -> None:
    published_brief, (first_matter, _second) = create_published_brief(world)
    names = ("solved", "not_solved", "unjudged", "running")
    expected = {
        RoundResult.SOLVED: [1, 0, 0, 1],
        RoundResult.NOT_SOLVED: [0, 1, 0, 1],
        RoundResult.AGAIN: [0, 1, 0, 1],
        RoundResult.EXPLAINED: [0, 1, 0, 1],
        RoundResult.UNJUDGED: [0, 0, 1, 1],
        RoundResult.MERGED: [0, 0, 0, 1],
    }
    for result, figures in expected.items():
        Round.objects.filter(matter__thread__number=first_matter).update(result=result)
        counted_figures = compute_brief_evidence(published_brief, now=later(days=8)).figures
        assert [counted_figures[name] for name in names] == figures, result


def test_every_figure_is_as_many_rows_as_its_link_shows(world: World) -> None:
    published_brief, numbers = create_published_brief(world)
    # Of two further anonymous voices, only the one that is linked to a matter of the brief may count.
    intake.record_voice(by=world.worker, now=later(), words="也不亮", channel="box", place=world.gh)
    anonymous_slip = intake.record_voice(by=world.worker, now=later(), words="没有灯", channel="box", place=world.gh)
    linking.link_voice_to_matter(
        voice=anonymous_slip.voice.thread.number, matter=numbers[1], by=world.worker, now=later(days=9)
    )
    evidence = compute_brief_evidence(published_brief, now=later(days=9))

    assert evidence.figures["voices"] == 3  # the two residents' and the linked one
    assert evidence.figures["people"] == 2
    assert evidence.figures["nameless"] == 1

    for name in COUNTS:
        assert list_records_behind_brief_figure(published_brief, name).count() == evidence.figures[name], name
        rows_url = reverse("reports:brief_rows", args=[published_brief.thread.number, name])
        assert count_rows_on_page(rows_url) == evidence.figures[name], name

    for rate_kind, rate in evidence.rates.list_rates_with_kinds():
        counts = {"good": rate.good, "all": rate.n, "silent": rate.silent, "rest": rate.n - rate.good}
        row_counts = {
            part: list_rounds_behind_brief_rate(published_brief, rate_kind, part, now=later(days=9)).count()
            for part in PARTS
        }
        assert row_counts == counts


def test_the_page_says_when_later_entries_changed_a_figure(world: World) -> None:
    published_brief, numbers = create_published_brief(world)

    assert "公布时为" not in get_brief_page(published_brief)

    other_slip = intake.record_voice(by=world.worker, now=later(), words="没有灯", channel="box", place=world.gh)
    linking.link_voice_to_matter(
        voice=other_slip.voice.thread.number, matter=numbers[1], by=world.worker, now=later(days=9)
    )
    assert "共收到反映 3 次（公布时为 2）" in get_brief_page(published_brief)
    assert "身份未确认的反映 1 次（公布时为 0）" in get_brief_page(published_brief)

    evidence = compute_brief_evidence(published_brief, now=later(days=9))
    changed_figures = [
        (row.name, row.published_value, row.current_value) for row in evidence.compared_figures if row.changed
    ]
    assert changed_figures == [("voices", 2, 3), ("nameless", 0, 1)]


def test_speaker_is_quoted_only_while_consenting(world: World) -> None:
    published_brief, numbers = create_published_brief(world)

    assert QUOTED in get_brief_page(published_brief)
    assert PRIVATE not in get_brief_page(published_brief)

    intake.set_voice_publication_consent(number=numbers[0], public=False, by=world.worker, now=later(days=9))
    assert QUOTED not in get_brief_page(published_brief)
    assert not compute_brief_evidence(published_brief, now=later(days=9)).quotes
    assert QUOTED not in published_brief.figures

    payloads = Entry.objects.filter(thread=published_brief.thread).values_list("payload", flat=True)
    assert QUOTED not in "".join(payloads)


def strip_markup(html: str) -> str:
    return re.sub(r"\s", "", re.sub(r"<[^>]+>", "", html))


def test_five_figures_stand_in_sentences_and_each_part_leads_to_as_many_rows(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    sentences = build_brief_sentences(published_brief, compute_brief_evidence(published_brief, now=later(days=8)))

    assert [sentence.figure + " " + sentence.words for sentence in sentences] == [
        "2 件事项，共收到反映 2 次，来自 2 位已登记的居民，最早反映于 2026年3月2日。",
        "1 次承诺办理，办结 1 次，逾期办结 1 次。",
        "1 次评为已解决，有评价的共 1 次（样本过少，不计比例），办理中 1 次。",
        "1 次按时答复，应答复的共 2 次（样本过少，不计比例），始终未答复 1 次。",
        "1 次获过半数满意，有满意度评价的共 1 次（样本过少，不计比例）。",
    ]

    page = get_brief_page(published_brief)
    clauses = [part for sentence in sentences for part in sentence.parts]
    for clause in clauses:
        address = reverse("reports:brief_rows", args=[published_brief.thread.number, clause.figure_name])
        assert f'href="{address}"' in page
        assert count_rows_on_page(address) == clause.n, clause


def test_places_months_and_categories_lead_to_exactly_theirs(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    page = get_brief_page(published_brief)
    bars = re.findall(r'<li><a href="([^"]+)"><span class="bars__label">([^<]+)</span>.*?<b>(\d+)', page)

    assert [(label, count) for _url, label, count in bars] == [("桂花新村社区", "2"), ("2026年3月", "2")]

    for url, _label, count in bars:
        assert count_rows_on_page(url.replace("&amp;", "&")) == int(count), url

    matters_url = reverse("reports:brief_rows", args=[published_brief.thread.number, "matters"])
    assert count_rows_on_page(f"{matters_url}?place=BG/YX/") == 0
    assert Client().get(f"{matters_url}?place=BG/GH/3/").status_code == 404


def test_paper_says_and_quotes_what_the_page_does_and_leads_back_to_it(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    published_brief, numbers = create_published_brief(world)
    sheets: list[typeset.Brief] = []
    real_sheet = typeset.sheet

    def record_sheet(name, piece):
        sheets.append(piece)
        return real_sheet(name, piece)

    monkeypatch.setattr(typeset, "sheet", record_sheet)
    address = reverse("reports:brief_pdf", args=[published_brief.thread.number])

    assert Client().get(address).content.startswith(b"%PDF")

    intake.set_voice_publication_consent(number=numbers[0], public=False, by=world.worker, now=later(days=9))
    Client().get(address)
    sheet_with_consent, sheet_without_consent = sheets
    rows_by_section = {section.way: section.rows for section in sheet_with_consent.sections}
    assert [words for words, *_other_cells in rows_by_section["quotes"]] == [QUOTED]
    assert "quotes" not in {section.way for section in sheet_without_consent.sections}
    assert len(rows_by_section["matters"]) == 2

    page = strip_markup(get_brief_page(published_brief))
    for figure, words in rows_by_section["figures"]:
        assert strip_markup(figure + words) in page
    assert sheet_with_consent.link == f"http://testserver/briefs/{published_brief.thread.number}/"


def test_what_is_done_and_not_yet_judged_is_not_said_to_be_under_way(world: World) -> None:
    number = create_matter(world, QUOTED, Speaker(person=world.wang))
    deliver_matter(world, number)
    draft = brief.create_brief(asking=ASKING, place=world.street, by=build_deputy(world), now=later(days=7))
    brief_number = draft.thread.number
    brief.add_matters_to_brief(number=brief_number, matters=[number], by=build_deputy(world))
    published_brief = brief.publish_brief(number=brief_number, by=build_deputy(world), now=later(days=7))

    evidence = compute_brief_evidence(published_brief, now=later(days=7))
    sheet = build_brief_document(published_brief, evidence, link="https://street.example/", now=later(days=7))
    [tried_rows] = [section.rows for section in sheet.sections if section.way == "tried"]
    _label, tried_text, *_other_cells = tried_rows[0]
    sentences = build_brief_sentences(published_brief, evidence)

    assert tried_text.endswith("办结；待反映人评价。")
    assert "<span>待反映人评价</span>" in get_brief_page(published_brief)
    assert "满意" not in "".join(sentence.words for sentence in sentences)


def test_it_says_how_long_it_has_waited_for_an_answer(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    published_brief.published_at = timezone.now() - timedelta(days=11)
    published_brief.save(update_fields=["published_at"])

    assert "已公布 11 天，尚未收到答复。" in get_brief_page(published_brief)


def test_brief_page_sends_no_query_per_row(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    get_brief_page(published_brief)
    with no_query_per_row():
        get_brief_page(published_brief)


def test_a_draft_is_seen_by_its_writer_and_the_office_alone(world: World) -> None:
    draft = brief.create_brief(asking=ASKING, place=world.street, by=build_deputy(world), now=later())
    number = draft.thread.number

    assert Client().get(reverse("reports:brief", args=[number])).status_code == 404

    stranger = create_and_sign_in("deputy-2", "deputy", world)
    assert stranger.get(reverse("reports:brief_desk", args=[number])).status_code == 404

    office = create_and_sign_in("office-2", "office", world)
    assert office.get(reverse("reports:brief_desk", args=[number])).status_code == 200

    for by in (world.worker, world.unit):
        with pytest.raises(Http404):
            brief.publish_brief(number=number, by=by, now=later())
        with pytest.raises(Http404):
            brief.create_brief(asking=ASKING, place=world.gh, by=by, now=later())


def test_a_deputy_composes_with_filters_and_ticks_and_opens_nothing_else(world: World) -> None:
    numbers = create_two_matters(world)
    client = create_and_sign_in("deputy-1", "deputy", world)
    form_values = {"title": "灯", "asked": "区住建局", "ask": "换灯", "place": "BG/", "key": "k-1"}
    response = client.post(reverse("reports:briefs_desk"), form_values)

    assert response.status_code == 302

    desk_page = client.get(response["Location"] + "?category=shared&place=BG/GH/").content.decode()
    assert set(re.findall(r'name="matter" value="([^"]+)"', desk_page)) == set(numbers)

    client.post(response["Location"], {"matter": list(numbers)})
    published_brief = Brief.objects.get()
    client.post(reverse("reports:brief_do", args=[published_brief.thread.number, "drop"]), {"matter": numbers[1]})
    client.post(reverse("reports:brief_do", args=[published_brief.thread.number, "publish"]))
    published_brief.refresh_from_db()
    assert (published_brief.state, published_brief.counted["matters"]) == ("published", [numbers[0]])
    for forbidden_view in ("reports:office", "voice:desk", "voice:pile", "people:list", "reports:topics"):
        assert client.get(reverse(forbidden_view)).status_code == 404, forbidden_view
    assert client.get(reverse("voice:voice_desk", args=[numbers[1]])).status_code == 404


def test_brief_is_answered_once_with_a_valid_date(world: World) -> None:
    published_brief, _numbers = create_published_brief(world)
    number = published_brief.thread.number
    day = to_local_date(later(days=9))
    # The answer is recorded on day 10. It cannot be dated before the publication on day 8, or in the future.
    for invalid_day in (to_local_date(later(days=7)), to_local_date(later(days=12))):
        with pytest.raises(Refusal):
            brief.record_brief_answer(
                number=number, text="已列入", on=invalid_day, by=build_deputy(world), now=later(days=10)
            )

    brief.record_brief_answer(number=number, text="已列入明年计划", on=day, by=build_deputy(world), now=later(days=10))

    assert "已列入明年计划" in get_brief_page(published_brief)

    with pytest.raises(Refusal):
        brief.record_brief_answer(number=number, text="又答", on=day, by=build_deputy(world), now=later(days=10))

    verbs = list(Entry.objects.filter(thread=published_brief.thread).order_by("seq").values_list("verb", flat=True))
    assert verbs == ["brief_made", "brief_published", "brief_answered"]


def test_nothing_is_published_without_matters_or_words(world: World) -> None:
    with pytest.raises(Refusal):
        brief.create_brief(asking=BriefText(" ", "谁", "什么"), place=world.street, by=world.clerk, now=later())

    draft = brief.create_brief(asking=ASKING, place=world.street, by=world.clerk, now=later(), key="k")
    repeated_draft = brief.create_brief(asking=ASKING, place=world.street, by=world.clerk, now=later(), key="k")

    assert repeated_draft.pk == draft.pk

    with pytest.raises(Refusal):
        brief.publish_brief(number=draft.thread.number, by=world.clerk, now=later())


def test_two_who_write_at_once_do_not_overwrite_each_other(world: World) -> None:
    draft = brief.create_brief(asking=ASKING, place=world.street, by=world.clerk, now=later())
    number = draft.thread.number
    brief.update_brief_text(number=number, asking=BriefText("甲", "乙", "丙"), version=1, by=world.clerk, now=later())
    with pytest.raises(Changed):
        brief.update_brief_text(number=number, asking=ASKING, version=1, by=world.clerk, now=later())

    client = create_and_sign_in("office-3", "office", world)
    form_values = {"title": "打好的字", "asked": "乙", "ask": "丙", "version": 1, "key": "x"}
    response = client.post(reverse("reports:brief_desk", args=[number]), form_values)

    assert response.status_code == 422
    assert "打好的字" in response.content.decode()


def test_what_is_published_stays_as_it_is(world: World) -> None:
    published_brief, numbers = create_published_brief(world)
    third = create_matter(world, "灯", intake.ANONYMOUS)
    with pytest.raises(Refusal):
        brief.add_matters_to_brief(number=published_brief.thread.number, matters=[third], by=build_deputy(world))
    with pytest.raises(Refusal):
        brief.remove_matter_from_brief(number=published_brief.thread.number, matter=numbers[0], by=build_deputy(world))
    with pytest.raises(Refusal):
        brief.publish_brief(number=published_brief.thread.number, by=build_deputy(world), now=later(days=9))


def test_first_heard_names_the_matter_of_the_earliest_voice(world: World) -> None:
    published_brief, (_first, second_matter) = create_published_brief(world)
    early_slip = intake.record_voice(
        by=world.worker, now=later(days=9), heard_at=later(days=-2), words="没有灯", channel="box", place=world.gh
    )
    linking.link_voice_to_matter(
        voice=early_slip.voice.thread.number, matter=second_matter, by=world.worker, now=later(days=9)
    )
    first_event = compute_brief_evidence(published_brief, now=later(days=9)).events[0]

    assert first_event.kind == "heard"
    assert first_event.day == to_local_date(later(days=-2))
    assert first_event.matter.thread.number == second_matter
