"""The search page (查找): a register number redirects to its thread; other words find what the viewer may see.

Each kind of result has a section, and a page of its own (`kind=`). The desk's own are `SECTIONS`;
all others are in `sources`. Nothing is counted: a page knows only whether there are more results.

Above the results, the page may answer the words as a question, from the public directory of organisations, places and
errands. A `Reading` of the words has `subjects` (what they are about, such as 居住证) and `intents` (what is wanted,
such as a telephone). It `is_question` if it has an intent, or a step such as applying; otherwise it is a plain look-up.
An `Answer` shows directory entries as `cards`, and is empty without any. It `is_direct` if they are just what was asked
for, and `is_referral` if they only say whom to ask.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.views.decorators.vary import vary_on_headers

from mulin.apps.surveys.models import Survey
from mulin.apps.voice.desk.lost_receipts import find_lost_number_url
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.emergency_phones import build_danger_advice
from mulin.core import gate
from mulin.core.access.phone_memory import get_remembered_path
from mulin.core.danger.advice import DangerAdvice
from mulin.core.danger.reading import detect_danger
from mulin.core.gate import Viewer
from mulin.core.people.access_log import deduplicate_access_log
from mulin.core.places.queries import (
    CommunitySummary,
    find_subdistrict,
    get_community_path,
    get_current_community_code,
    get_current_community_path,
    list_cached_communities,
)
from mulin.core.records.models import Thread
from mulin.core.records.numbering import BadNumber, parse_register_number
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.worklog.queries import find_unannounced_event
from mulin.engines.text.query_parsing import broaden_search_question, parse_search_question
from mulin.engines.text.tokens import normal
from mulin.portal.public_pages import get_thread_link
from mulin.portal.search.answers import Answer, answer_question
from mulin.portal.search.hits import LONGEST_SEARCH, Search, SearchHit, SectionResults, StaffSearchSection
from mulin.portal.search.near_misses import OFFERING_SECTIONS, find_named_services, find_titles_sharing_a_word
from mulin.portal.search.notes import NOTES
from mulin.portal.search.pages import (
    FOR,
    LISTS,
    NEAREST_PAGES,
    NEW_TABLES,
    PAGES,
    find_resident_chooser,
    list_new_table_hits,
)
from mulin.portal.search.query import SearchSource, search_all_sources
from mulin.portal.search.question import Intent, Reading, parse_everyday_words
from mulin.portal.search.requests import MATTERS, VOICES
from mulin.portal.search.residents import CONTACTS, HOMES, NAMED_RESIDENTS, RESIDENTS
from mulin.portal.search.sources import FOR_ALL, FOR_STAFF, NOTICES_BY_SUBJECT
from mulin.portal.search.tables import TABLES

RESULTS_PER_SECTION = 5
RESULTS_PER_PAGE = 20
MAX_PAGES = 50
_MAX_PAGE_DIGITS = 3
STRAY_PUNCTUATION = " \t\r\n\u3000。，、；？！“”"  # what a dictation or a copied sentence leaves around the words
EXAMPLE_QUESTIONS = (_("居委会电话"), _("居委会几点上班"), _("物业电话"), _("灯坏了找谁"), _("居住证怎么办"))
# These sections hold past discussions and decisions, which do not say how to get something done.
RECORD_SECTIONS = frozenset(["meetings", "surveys", "contracts", "others", "clubs", "items"])
PAGE_SECTIONS = (NEW_TABLES, PAGES, LISTS)
SECTIONS = (HOMES, RESIDENTS, CONTACTS, TABLES, *PAGE_SECTIONS, MATTERS, VOICES, NOTES)
BOX_HEADER = "X-Search-Box"  # the top bar's script asks for the lines alone


def _find_url_for_register_number(words: str, viewer: Viewer, *, is_staff: bool) -> str:
    """Return the URL for a query that is a register number; "" if it is none or the viewer may not see it."""
    try:
        number = parse_register_number(words)
    except BadNumber:
        return ""

    if is_staff and Matter.objects.filter(viewer.build_scope_filter("voice.read"), thread__number=number).exists():
        return reverse("voice:matter_desk", args=[number])
    if is_staff and gate.filter_visible(Voice.objects.filter(thread__number=number), viewer, "search").exists():
        return reverse("voice:voice_desk", args=[number])
    if is_staff and gate.filter_visible(Survey.objects.filter(thread__number=number), viewer, "desk").exists():
        return reverse("surveys:desk", args=[number])
    if is_staff and (event := find_unannounced_event(number, viewer)):
        return event.url

    thread = Thread.objects.filter(number=number).first()
    return get_thread_link(thread) if thread else find_lost_number_url(number, viewer)


def _get_visitor_community_path(request: Request) -> str:
    """Return the path of the community that the visitor chose, else works or lives in; "" if unknown."""
    code = get_current_community_code(request.GET.get("community"))
    for community in list_cached_communities():
        if community.code == code:
            return community.path

    grants = request.viewer.grants
    path = grants[0].path if grants else get_remembered_path(request) or request.viewer.home
    return get_current_community_path(get_community_path(path)) if path else ""


def _search_sources_into_result_sections(
    sources: Sequence[SearchSource], request: Request, words: str, start: int, count: int
) -> list[SectionResults]:
    # One extra result shows whether there are more.
    results_by_code = search_all_sources(
        sources, request.viewer, words, most=start + count + 1, home=_get_visitor_community_path(request)
    )
    search = Search(request.viewer, words, timezone.now())
    source_by_code = {source.code: source for source in sources}  # sources with the same code share a section
    sections = []
    for code, source in source_by_code.items():
        results = results_by_code.get(code, [])[start:]
        hits = [
            SearchHit(
                url=result.url,
                head=search.highlight(result.head),
                text=search.highlight(result.text),
                details=result.details,
                phone=result.phone,
            )
            for result in results[:count]
        ]
        sections.append(SectionResults(code, source.title, hits, has_more=len(results) > count, words=words))

    return sections


def _search_all_sections(
    sections: Sequence[StaffSearchSection], sources: Sequence[SearchSource], request: Request, words: str
) -> list[SectionResults]:
    search = Search(request.viewer, words, timezone.now())
    staff_results = [section.run(search, start=0, count=RESULTS_PER_SECTION) for section in sections]
    source_results = _search_sources_into_result_sections(sources, request, words, start=0, count=RESULTS_PER_SECTION)
    return [results for results in (*staff_results, *source_results) if results.hits]


def _keep_hits_about_the_words(all_results: Sequence[SectionResults]) -> list[SectionResults]:
    """Keep the hits that have a search word in their heading; a long text may contain any word by chance."""
    narrowed_results = []
    for results in all_results:
        hits = [hit for hit in results.hits if any(part.found for part in hit.head)]
        if hits:
            narrowed_results.append(replace(results, hits=hits))
    return narrowed_results


def _is_same_search(words: str, other_words: str) -> bool:
    return parse_search_question(words) == parse_search_question(other_words)


def _loosen_search_words(words: str, keywords: Sequence[str]) -> str:
    """Return a question's keywords if they make another search than `words`, or else `words` cut into shorter ones."""
    joined_keywords = " ".join(keywords)
    if keywords and not _is_same_search(joined_keywords, words):
        return joined_keywords
    return broaden_search_question(words)


def _has_sure_hit(all_results: Sequence[SectionResults]) -> bool:
    """Return whether more was found than pages whose names merely stand among the words."""
    page_codes = {section.code for section in (*PAGE_SECTIONS, NEAREST_PAGES)}
    return any(results.code not in page_codes or results.hits[0].is_named for results in all_results)


def _search_with_retries(
    staff_sections: Sequence[StaffSearchSection],
    sources: Sequence[SearchSource],
    request: Request,
    words: str,
    question: Reading,
) -> tuple[list[SectionResults], str]:
    """Search for the words as typed, else once more in a looser form; return the results and the words used.

    The looser form of a question is its keywords, without words such as 怎么办. Other words are cut into shorter ones.
    """
    first_results = _search_all_sections(staff_sections, sources, request, words)
    if _has_sure_hit(first_results):
        return first_results, words

    question_keywords = question.keywords if question.is_question else ()
    looser_words = _loosen_search_words(words, question_keywords)
    if _is_same_search(looser_words, words):
        return first_results, words

    # A keyword may be a name, as in 王桂芳的电话; the pieces of a long word are none.
    sections = (NAMED_RESIDENTS, MATTERS, VOICES) if question_keywords else (MATTERS, VOICES)

    # A question's bare keywords also occur in unrelated texts. Staff see every hit; other visitors only the likely.
    retried_sections = [section for section in sections if request.viewer.can_somewhere(section.verb)]
    results = first_results + _search_all_sections(retried_sections, sources, request, looser_words)
    if question_keywords and not staff_sections:  # only staff have `staff_sections`
        results = _keep_hits_about_the_words(results)
    return results, looser_words


def _fit_results_to_answer(
    all_results: Sequence[SectionResults], answer: Answer, request: Request, words: str
) -> list[SectionResults]:
    """Return the results to show to a resident below the directory's answer.

    The more exactly the answer meets the question, the fewer sections remain. Notices on the question's subject are
    added at the top.
    """
    question = answer.question
    has_answer = bool(answer.cards)
    asks_for_phone_or_hours = question.intents & {Intent.PHONE, Intent.HOURS}
    asks_whom_to_turn_to = question.intents & {Intent.WHO, Intent.TROUBLE}

    excluded_codes = answer.redundant_sections  # these would only list the answer's entries again
    if has_answer and question.is_question:
        all_results = _keep_hits_about_the_words(all_results)
        excluded_codes |= RECORD_SECTIONS
    # The section "articles" mixes notices with stories, letters and praise. Only a notice can help somebody who is
    # looking for a contact, so the section is dropped here and the notices alone are searched again below.
    if has_answer and (asks_for_phone_or_hours or asks_whom_to_turn_to):
        excluded_codes |= {"articles"}
    # Once the telephone or the hours are shown, nothing is gained from residents' matters, from the matters that the
    # named unit handles ("held"), or from activities and lessons.
    if answer.is_direct and asks_for_phone_or_hours:
        excluded_codes |= {"matters", "held", "activities", "lessons"}

    all_results = [results for results in all_results if results.code not in excluded_codes]
    return _put_notices_first(all_results, request, words) if question.keywords else all_results


def _put_notices_first(all_results: list[SectionResults], request: Request, words: str) -> list[SectionResults]:
    """Put the notices on a question's subject before all else, so that 明天停水吗 finds what 停水 finds."""
    (notices,) = _search_sources_into_result_sections(
        [NOTICES_BY_SUBJECT], request, words, start=0, count=RESULTS_PER_SECTION
    )
    if not notices.hits:
        return all_results

    articles = next((results for results in all_results if results.code == notices.code), None)
    other_results = [results for results in all_results if results is not articles]
    if articles is None:
        return [replace(notices, has_more=False), *other_results]

    notice_urls = {hit.url for hit in notices.hits}
    hits = [*notices.hits, *(hit for hit in articles.hits if hit.url not in notice_urls)]
    has_more = articles.has_more or len(hits) > RESULTS_PER_SECTION
    return [replace(articles, hits=hits[:RESULTS_PER_SECTION], has_more=has_more), *other_results]


def _find_near_misses(
    all_results: Sequence[SectionResults], request: Request, words: str, question: Reading
) -> list[SectionResults]:
    """Return the offers whose titles share a word with a question, unless it found some, or anything as typed."""
    if any(results.words == words or results.code in OFFERING_SECTIONS for results in all_results):
        return []

    sources = [source for source in FOR_ALL if source.code in OFFERING_SECTIONS]

    def search_titles(piece: str) -> list[SectionResults]:
        results = _search_sources_into_result_sections(sources, request, piece, start=0, count=RESULTS_PER_PAGE)
        return _keep_hits_about_the_words(results)

    return find_titles_sharing_a_word(question.keywords, search_titles)


def _complete_resident_results(
    all_results: Sequence[SectionResults],
    answer: Answer,
    request: Request,
    search: Search,
    community: CommunitySummary | None,
) -> list[SectionResults]:
    """Fit the results to the directory's answer and, unless that is what was asked for, add what else she may mean."""
    results = _fit_results_to_answer(all_results, answer, request, search.words)
    if answer.is_direct:
        return results

    near_misses = _find_near_misses(results, request, search.words, answer.question)
    return [*results, *near_misses, *find_named_services(search, community)]


def _find_danger_advice(words: str, home: str) -> DangerAdvice | None:
    """Return whom to call if the words describe a danger; people in a hurry type into the first box they see."""
    danger = detect_danger(words)
    if danger is None:
        return None

    street = find_subdistrict()
    street_path = street.path if street else ""
    return build_danger_advice(danger, home or street_path, words)


def _parse_page_number(text: str) -> int:
    """Return the number of the page asked for, from 1 to `MAX_PAGES`; 1 if the text is not a short number."""
    if not text.isdecimal() or len(text) > _MAX_PAGE_DIGITS:
        return 1
    return min(max(int(text), 1), MAX_PAGES)


def _does_staff_search_need_answer(question: Reading, *, has_results: bool) -> bool:
    """Return whether staff, who mostly look for a person or a record, are shown the directory's answer."""
    if question.intents:  # they ask for something, as in 物业电话
        return True
    return bool(question.subjects) and not has_results  # they typed a known subject, such as 居住证, and found nothing


def _find_answer(viewer: Viewer, words: str, question: Reading, *, home: str, has_results: bool) -> Answer:
    """Return the directory's answer to show with the search results; it has no cards if there is nothing to show."""
    answer = answer_question(words, viewer=viewer, home=home, now=timezone.now())

    # Somebody who only looked up a word or a name, and found it, does not need to be told whom to ask.
    asks_about_subject = question.subjects and question.is_question
    is_successful_lookup = has_results and not asks_about_subject
    is_staff_lookup = viewer.grants and not question.intents  # it would refer staff to themselves
    if answer.is_referral and (is_successful_lookup or is_staff_lookup):
        return Answer(question)
    return answer


def _offers_choice_of_community(request: Request, answer: Answer | None) -> bool:
    if answer is None:
        return False
    if answer.depends_on_community:
        return True
    return bool(answer.cards) and "community" in request.GET


def _list_staff_sections(viewer: Viewer) -> list[StaffSearchSection]:
    if not viewer.grants:
        return []
    return [section for section in SECTIONS if not section.verb or viewer.can_somewhere(section.verb)]


def _arrange_staff_results(all_results: list[SectionResults], words: str) -> list[SectionResults]:
    """Put first what the words name, since Enter opens the first line."""
    named_codes = {results.code for results in all_results if results.hits[0].is_named}
    arranged_results = []
    for results in all_results:
        is_table_in_use = results.code == NEW_TABLES.code and TABLES.code in named_codes
        is_household = results.code == RESIDENTS.code and HOMES.code in named_codes
        if is_household and all(hit.is_named for hit in results.hits):
            arranged_results.append(replace(results, title=_("住在这里的居民")))
        elif not is_table_in_use:
            arranged_results.append(results)

    def rank_section(results: SectionResults) -> tuple[bool, ...]:
        hit = results.hits[0]
        is_whole_name = hit.is_named and "".join(part.text for part in hit.head) == words
        return results.words == words, hit.is_resident_action, hit.is_named, is_whole_name

    return sorted(arranged_results, key=rank_section, reverse=True)


def _add_nearest_pages(all_results: list[SectionResults], search: Search) -> list[SectionResults]:
    """Add the nearest pages below what the words found as typed, unless they found a page, a person or a name."""
    typed_results = [results for results in all_results if results.words == search.words]
    answering_codes = {section.code for section in (RESIDENTS, CONTACTS, *PAGE_SECTIONS)}
    if any(results.code in answering_codes or results.hits[0].is_named for results in all_results):
        return all_results

    nearest_pages = NEAREST_PAGES.run(search, start=0, count=RESULTS_PER_SECTION)
    return [*typed_results, nearest_pages, *all_results[len(typed_results) :]] if nearest_pages.hits else all_results


def _render_staff_results(request: Request, search: Search, context: dict[str, Any]) -> HttpResponse:
    """Render the staff's page or, for the top bar's box, its lines alone."""
    all_results = context["shown"]
    if search.words and not context["chosen"]:
        all_results = _add_nearest_pages(_arrange_staff_results(all_results, search.words), search)
    retried_codes = [results.code for results in all_results if results.words != search.words]
    if context["none"] and not all_results:
        all_results = [SectionResults("none", _("没有找到相关的居民、记录或功能"), list_new_table_hits(search))]
    elif all_results and not context["chosen"] and not _has_sure_hit(all_results):
        table_hits = list_new_table_hits(search)
        all_results += [SectionResults("none", _("都不是要办的事？"), table_hits)] if table_hits else []

    context |= {"shown": all_results, "first_retried_code": next(iter(retried_codes), "")}
    if BOX_HEADER not in request.headers:
        return render(request, "portal/search.html", context)

    # The directory's cards are too large for the box, so each is a line that leads to the page.
    answer = context["answer"]
    is_needless_referral = answer and answer.is_referral and all_results  # it would refer staff to themselves
    cards = answer.cards if answer and not is_needless_referral else []
    if hits := [SearchHit(request.get_full_path(), search.highlight(card.heading), icon="info") for card in cards]:
        position = sum(results.hits[0].is_named for results in all_results)
        if all_results and all_results[0].code == PAGES.code and not parse_everyday_words(search.words).subjects:
            position = max(position, 1)  # 居民投诉 means the page, and not whom a resident should turn to
        all_results.insert(position, SectionResults("answers", _("居民常见问题"), hits))
    return render(request, "portal/hits.html", context | {"in_box": True})


@declare_page_access(everybody=True)
@vary_on_headers(BOX_HEADER)
@deduplicate_access_log()
def show_search_results(request: Request) -> HttpResponse:
    """Show search results: the first few of each kind, or a page of one kind."""
    viewer = request.viewer
    words = request.GET.get("q", "").replace("\x00", "").strip(STRAY_PUNCTUATION)[:LONGEST_SEARCH]
    search = Search(viewer, words, timezone.now())
    is_staff = bool(viewer.grants)
    reads_requests = viewer.can_somewhere("voice.read")
    direct_url = _find_url_for_register_number(words, viewer, is_staff=reads_requests) if words else ""
    if BOX_HEADER in request.headers and (direct_url or not is_staff):  # the box stays shut, and Enter asks again
        return HttpResponse()
    if direct_url:
        return redirect(direct_url)

    staff_sections = _list_staff_sections(viewer)
    sources = FOR_STAFF if reads_requests else FOR_ALL

    # `?kind=` asks for the pages of one staff section, or of the sources that share that code.
    kind = request.GET.get("kind")
    chooser = find_resident_chooser(viewer, request.GET.get(FOR, ""))
    chosen_section = chooser or next((section for section in staff_sections if section.code == kind), None)
    chosen_sources = [source for source in sources if source.code == kind]
    page_number = _parse_page_number(request.GET.get("page", ""))
    start = (page_number - 1) * RESULTS_PER_PAGE

    # `home` is not always a community: for staff of the whole sub-district it is the sub-district's path.
    home = _get_visitor_community_path(request)
    community = next((candidate for candidate in list_cached_communities() if candidate.path == home), None)

    # Only a search of all kinds is retried with other words, and only it gets an answer from the directory.
    words_last_tried = words
    answer = None
    normalized_words = normal(words)
    if not normalized_words:
        results = []
    elif chosen_section:
        results = [chosen_section.run(search, start, RESULTS_PER_PAGE)]
    elif chosen_sources:
        results = _search_sources_into_result_sections(chosen_sources, request, words, start, RESULTS_PER_PAGE)
    else:
        question = parse_everyday_words(words)
        results, words_last_tried = _search_with_retries(staff_sections, sources, request, words, question)
        community_path = community.path if community else ""
        if not is_staff:
            answer = _find_answer(viewer, words, question, home=community_path, has_results=bool(results))
            results = _complete_resident_results(results, answer, request, search, community)
            if all(section.words != words_last_tried for section in results):
                words_last_tried = words  # the retry found none of them
        elif _does_staff_search_need_answer(question, has_results=bool(results)):
            answer = _find_answer(viewer, words, question, home=community_path, has_results=bool(results))

    has_answer = bool(answer and answer.cards)
    found_nothing = normalized_words and not (results or has_answer)
    may_choose_community = not is_staff and _offers_choice_of_community(request, answer)
    context = {
        "words": words,
        "meant": words_last_tried,
        "none": found_nothing,
        "answer": answer,
        "advice": None if is_staff else _find_danger_advice(words, home),
        "home": home,
        "community_code": community.code if community else "",
        "communities": list_cached_communities() if may_choose_community else [],
        "examples": EXAMPLE_QUESTIONS,
        "shown": results,
        "chosen": bool(chosen_section or chosen_sources),
        "chooser": chooser,
        "number": page_number,
        "deepest": page_number == MAX_PAGES,
    }
    if is_staff:
        return _render_staff_results(request, search, context)
    return render(request, "portal/search_all.html", context)
