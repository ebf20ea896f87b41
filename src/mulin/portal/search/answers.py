"""Answering a resident's question from the public directory, or else saying whom to ask.

A `Listing` is one entry of the directory. It has `names`, and may have a `category`, the kind of thing that it is.
A `Reading` is a question or a name, reduced to what the tables of everyday words know of it. For example, 医保卡丢了
has the `subjects` {社保卡} and the `steps` {补办}, that is, replacing the card. `intents` say what is wanted, such as a
telephone, and `unknown` are the words that no table has. A listing's `readings` are those of its names and category,
and its `subjects` are all of theirs together.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.queries.categories import get_all_categories
from mulin.apps.voice.queries.routes import list_assignment_routes_in_force
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.core.practices.state import get_feature_switches
from mulin.engines.text.tokens import normal
from mulin.portal.search import directory
from mulin.portal.search.directory import Listing, PlaceNames, Section
from mulin.portal.search.everyday_words import COMMITTEE, COUNTER, OFFICE, PROPERTY
from mulin.portal.search.question import SUBJECTS, Intent, Reading, parse_everyday_words, parse_listed_name

MOST_CARDS = 4
SHOWN_ROWS = 3  # of a card; the others are folded away
MOST_ROWS = 20
LEAST_FIT = 0.5  # the share of a question that a listing must cover
PART_OF_NAME_WEIGHT = 0.7  # of a subject that a name only contains
UNKNOWN_WORD_WEIGHT = 0.3  # beside a known subject, which weighs 1


@dataclass(frozen=True)
class AnswerRow:
    """A listing as it is shown, with the name of its community where its own name does not say it."""

    listing: Listing
    community: str


@dataclass(frozen=True)
class AnswerCard:
    """The listings that give one answer, such as the counters for one errand."""

    heading: str
    detail: str
    rows: Sequence[AnswerRow]
    folded_rows: Sequence[AnswerRow]


@dataclass(frozen=True)
class Answer:
    """What the directory says to a question.

    It `is_direct` if the listings are what was asked for, and `is_referral` if they are only whom to ask; otherwise
    they are something like it. `redundant_sections` are the codes of search sections that would only repeat it.
    """

    question: Reading
    cards: Sequence[AnswerCard] = ()
    is_direct: bool = False
    is_referral: bool = False
    redundant_sections: frozenset[str] = frozenset()
    depends_on_community: bool = False


def _measure_word_in_text(word: str, text: str) -> float:
    """Return the share of a word's characters that a text has in pairs; a Latin word counts only whole."""
    if word in text:
        return 1
    if word.isascii():
        return 0
    covered_positions: set[int] = set()
    for start in range(len(word) - 1):
        if word[start : start + 2] in text:
            covered_positions.update((start, start + 1))
    return len(covered_positions) / len(word)


def _has_words_in_name(listing: Listing, words: Sequence[str]) -> bool:
    return bool(words) and any(all(word in name for word in words) for name in listing.names)


def _measure_unknown_words_fit(question: Reading, listing: Listing) -> float:
    """Return the share of the characters of a question's unknown words that a listing's names have."""
    if not question.unknown:
        return 0.0

    text = normal(" ".join(listing.names))
    matched_length = sum(_measure_word_in_text(word, text) * len(word) for word in question.unknown)
    return matched_length / sum(map(len, question.unknown))


def _weigh_matched_subjects(question: Reading, listing: Listing) -> float:
    """Return how many of a question's subjects a listing has, or a lesser weight if only their words are in its name.

    For example, the listing 居住证明 has a subject of its own, which the question 开证明 does not share. But the
    question's word 证明 is part of that name, so the listing gets `PART_OF_NAME_WEIGHT`.
    """
    if shared_subjects := question.subjects & listing.subjects:
        return len(shared_subjects)

    # The `keywords` are the words that were typed for the subjects, and the `unknown` words.
    subject_words = [word for word in question.keywords if len(word) > 1 and word not in question.unknown]
    return PART_OF_NAME_WEIGHT if _has_words_in_name(listing, subject_words) else 0


def _measure_fit(question: Reading, listing: Listing) -> float:
    """Return the share of a question that a listing covers, from 0 to 1."""
    unknown_fit = _measure_unknown_words_fit(question, listing)
    if not question.subjects:
        return unknown_fit

    # A weighted mean: each subject weighs 1, and the unknown words together weigh less.
    unknown_weight = UNKNOWN_WORD_WEIGHT if question.unknown else 0
    matched_weight = _weigh_matched_subjects(question, listing) + unknown_weight * unknown_fit
    total_weight = len(question.subjects) + unknown_weight
    return matched_weight / total_weight


def _is_about_more(question: Reading, listing: Listing) -> bool:
    """Return whether a listing is mainly about something else than the question.

    For example, the toilet called 菜场公厕 mentions the market (菜场), but does not answer a question about the market.
    """
    if listing.category:
        return _is_of_other_category(question, listing)
    return _do_all_names_add_a_subject(question, listing)


def _is_of_other_category(question: Reading, listing: Listing) -> bool:
    """Return whether a question has subjects, and the listing's category is none of them.

    The category says what the listing is, whatever else its name mentions.
    """
    if not question.subjects:
        return False
    category_subjects = parse_listed_name(listing.category).subjects
    return question.subjects.isdisjoint(category_subjects)


def _do_all_names_add_a_subject(question: Reading, listing: Listing) -> bool:
    """Return whether each of a listing's names has a subject that the question lacks; names without any are ignored.

    For example, for a question about 菜场, a name with the subjects {菜场, 公厕} adds {公厕}.
    """
    if not listing.subjects:
        return False
    added_subjects_by_name = [reading.subjects - question.subjects for reading in listing.readings if reading.subjects]
    return all(added_subjects_by_name)


def _prefer(listings: Sequence[Listing], is_preferred: Callable[[Listing], bool]) -> list[Listing]:
    """Return the preferred listings, or all of them if none is preferred."""
    preferred = [listing for listing in listings if is_preferred(listing)]
    return preferred or list(listings)


def _shares_a_step(question: Reading, listing: Listing) -> bool:
    return any(question.steps & reading.steps for reading in listing.readings)


def _has_keyword_in_title(question: Reading, listing: Listing) -> bool:
    return any(word in listing.title for word in question.keywords)


def _break_ties(question: Reading, listings: Sequence[Listing]) -> list[Listing]:
    """Narrow equally fitting listings to the most helpful; those with a keyword in their title come first."""
    remaining = _prefer(listings, lambda listing: not _is_about_more(question, listing))
    if question.intents & {Intent.PHONE, Intent.HOURS}:
        # An errand only repeats the telephone and hours of the facility that does it, so other listings come first.
        remaining = _prefer(remaining, lambda listing: listing.section != Section.ERRANDS)
        # Listings with one heading, such as all committees, are shown together. They stay together if any of them
        # has what was asked for, so that the visitor's own committee is not dropped for lacking it.
        helpful_headings = {listing.heading for listing in remaining if _has_what_was_asked(question, listing)}
        remaining = _prefer(remaining, lambda listing: listing.heading in helpful_headings)
    if question.steps:
        remaining = _prefer(remaining, lambda listing: _shares_a_step(question, listing))
    return sorted(remaining, key=lambda listing: not _has_keyword_in_title(question, listing))


def _find_best_listings(question: Reading, listings: Sequence[Listing]) -> tuple[list[Listing], bool]:
    """Return the listings that fit a question best, and whether they fit all of it."""
    if Intent.TROUBLE in question.intents:  # 公厕太脏 does not ask the way to a toilet
        listings = [listing for listing in listings if listing.section not in (Section.PLACES, Section.ERRANDS)]

    fits = [(_measure_fit(question, listing), listing) for listing in listings]
    best_fit = max((fit for fit, _listing in fits), default=0)
    # A fit of exactly one half is enough if it comes from one of two subjects. For unknown words it is too little:
    # a word of four characters reaches it by sharing a single pair with some name.
    fits_enough = best_fit >= LEAST_FIT if question.subjects else best_fit > LEAST_FIT
    if not fits_enough:
        return [], False

    best_listings = _break_ties(question, [listing for fit, listing in fits if fit == best_fit])
    if question.subjects:
        return best_listings, question.subjects <= best_listings[0].subjects
    return best_listings, best_fit == 1


def _serves(listing: Listing, path: str) -> bool:
    """Return whether a listing's place contains the place at a path, or lies within it; "" means anywhere."""
    return path.startswith(listing.path) or listing.path.startswith(path)


def _choose_category(question: Reading, text: str) -> str:
    """Return the code of the category of reports whose published keywords a question has most of, or ""."""
    scores: dict[str, int] = {}
    for category in get_all_categories().values():
        if category.now:  # current, not former
            # A keyword scores once if it is in the text, and once more if it shares a subject with the question.
            scores[category.code] = sum(
                (word in text) + bool(parse_listed_name(word).subjects & question.subjects)
                for word in category.words.split()
            )

    best_code = max(scores, key=lambda code: scores[code], default="")
    return best_code if best_code and scores[best_code] else ""


def _list_routed_bodies(
    category: str, paths: Sequence[str], listings: Sequence[Listing], now: datetime
) -> list[Listing]:
    """Return the bodies to which reports of a category go at some places, or in an estate within them."""
    routes = list_assignment_routes_in_force(to_local_date(now))
    # A place within one of the `paths`, such as an estate, may have routes of its own, and the asker may live there.
    inner_paths = {route.place_path for route in routes if route.place_path.startswith(tuple(paths))}
    chosen_routes = [choose_assignment_route(routes, path, category) for path in {*paths, *inner_paths}]
    unit_keys = {route.unit for route in chosen_routes if route}
    return [listing for listing in listings if listing.section == Section.UNITS and listing.key in unit_keys]


def _list_by_subject(subjects: set[str], listings: Sequence[Listing]) -> list[Listing]:
    """Return the bodies and places that are one of the subjects."""
    # `_is_about_more` takes a question, so make one that has nothing but these subjects.
    question = replace(parse_everyday_words(""), subjects=frozenset(subjects))
    return [
        listing
        for listing in listings
        if listing.section in (Section.UNITS, Section.PLACES)
        and subjects & listing.subjects
        and not _is_about_more(question, listing)
    ]


def _list_responsible_bodies(
    question: Reading, text: str, paths: Sequence[str], listings: Sequence[Listing], now: datetime
) -> list[Listing]:
    """Return the bodies that see to a question's subjects. There are two sources for this.

    The tables of everyday words give a subject's usual `handlers`, such as the police for a certificate of no criminal
    record. The routes say to which body residents' reports of a whole category are sent. They are coarser, so they are
    only used if the tables name nobody, or only the property company.
    """
    usual_handlers = {handler for subject in question.subjects for handler in SUBJECTS[subject].handlers}
    usual_bodies = _list_by_subject(usual_handlers, listings)
    if any(handler != PROPERTY for handler in usual_handlers):
        return usual_bodies

    category = _choose_category(question, text)
    if not category:
        return usual_bodies

    routed_bodies = _list_routed_bodies(category, paths, listings, now)
    return list(dict.fromkeys([*routed_bodies, *usual_bodies]))


def _list_whom_to_ask(
    question: Reading, text: str, paths: Sequence[str], listings: Sequence[Listing], now: datetime
) -> list[Listing]:
    """Return the bodies responsible for a question at the places in `paths`.

    A place that none of them serves gets its community's committee. The last resort is the sub-district's office.
    """
    responsible_bodies = _list_responsible_bodies(question, text, paths, listings, now)

    unserved_paths = [path for path in paths if not any(_serves(listing, path) for listing in responsible_bodies)]
    unserved_communities = {get_community_path(path) for path in unserved_paths}
    committees = _list_by_subject({COMMITTEE}, listings)
    responsible_bodies += [listing for listing in committees if listing.path in unserved_communities]
    return responsible_bodies or _list_by_subject({OFFICE}, listings)


def _lies_in_a_community(listing: Listing) -> bool:
    """Return whether a listing's place is below the sub-district: "BG/GH/" is, "BG/" is not."""
    return listing.path.count("/") > 1


def _build_row(listing: Listing) -> AnswerRow:
    community = get_community_title(listing.path) if _lies_in_a_community(listing) else ""
    short_name = community[:2]  # 榆树 of 榆树社区
    if short_name in listing.title:
        community = ""
    return AnswerRow(listing, community)


def _build_card(heading: str, detail: str, listings: Sequence[Listing], home: str) -> AnswerCard:
    home_listings = [listing for listing in listings if home and _serves(listing, home)]
    other_listings = [listing for listing in listings if listing not in home_listings]
    ordered_listings = home_listings + other_listings
    rows = [_build_row(listing) for listing in ordered_listings[:MOST_ROWS]]
    shown_count = min(len(home_listings), SHOWN_ROWS) if home_listings else SHOWN_ROWS
    return AnswerCard(heading, detail, rows[:shown_count], rows[shown_count:])


def _build_cards(listings: Sequence[Listing], home: str) -> list[AnswerCard]:
    """Return a card for each heading: those with something at home first, and errands before places."""

    def rank_listing(listing: Listing) -> tuple[bool, int]:
        is_elsewhere = not _serves(listing, home)
        return is_elsewhere, list(Section).index(listing.section)

    groups: dict[tuple[str, str], list[Listing]] = {}
    for listing in sorted(listings, key=rank_listing):
        groups.setdefault((listing.heading, listing.detail), []).append(listing)
    return [_build_card(heading, detail, group, home) for (heading, detail), group in groups.items()]


def _load_listings(question: Reading, place_names: PlaceNames, viewer: Viewer, now: datetime) -> list[Listing]:
    listings = [
        *directory.list_bodies(place_names),
        *directory.list_places_and_errands(place_names, now),
        *directory.list_home_services(now),
        *directory.list_contacts(question.subjects),
    ]
    switches = get_feature_switches()
    return [
        listing
        for listing in listings
        if switches.is_enabled_for(f"search.{listing.section.value}", viewer, listing.path)
    ]


def _has_what_was_asked(question: Reading, listing: Listing) -> bool:
    lacks_phone = Intent.PHONE in question.intents and not listing.phone
    lacks_hours = Intent.HOURS in question.intents and not listing.hours
    return not (lacks_phone or lacks_hours)


def _list_covered_sections(question: Reading, listings: Sequence[Listing], *, is_referral: bool) -> frozenset[str]:
    """Return the codes of the search sections that would only repeat an answer that shows all these listings."""
    sections = set() if is_referral else {listing.section for listing in listings}
    # The answer was sought among the listings of these four sections, so whatever else they hold does not answer a
    # question. It may still interest somebody who only looks up a word.
    if question.is_question:
        sections |= {Section.ERRANDS, Section.UNITS, Section.PLACES, Section.HOME_SERVICES}
    return frozenset(section.value for section in sections)


def _find_answering_listings(question: Reading, listings: Sequence[Listing]) -> tuple[list[Listing], bool]:
    """Return the listings that answer a question, and whether they are just what was asked for."""
    best_listings, fits_whole_question = _find_best_listings(question, listings)

    # Where a committee's listings lack the telephone or hours that were asked for, the counters that have them help.
    if COMMITTEE in question.subjects and not any(_has_what_was_asked(question, listing) for listing in best_listings):
        counters = _list_by_subject({COUNTER}, listings)
        best_listings += [listing for listing in counters if _has_what_was_asked(question, listing)]

    is_direct = fits_whole_question and any(_has_what_was_asked(question, listing) for listing in best_listings)
    return best_listings, is_direct


def answer_question(words: str, *, viewer: Viewer, home: str, now: datetime) -> Answer:
    """Answer a question from public data.

    `home` is the path of the visitor's community, or "" if that is unknown; all communities then count.
    If the question names a place, that is used instead.
    """
    place_names = PlaceNames()
    named_place, text = place_names.split_off_place(words)
    home = named_place or home
    question = parse_everyday_words(text)

    if not (question.subjects or question.unknown):
        if not question.intents:
            return Answer(question)
        question = replace(question, subjects=frozenset([COMMITTEE]))  # 社区电话, 几点上班

    listings = _load_listings(question, place_names, viewer, now)
    if home:
        listings = [listing for listing in listings if _serves(listing, home) or not listing.serves_own_place_only]

    best_listings, is_direct = _find_answering_listings(question, listings)
    if best_listings:
        is_referral = False
        shown_listings = best_listings
        cards = _build_cards(shown_listings, home)
    elif question.intents or question.subjects:  # nothing answers the question, but somebody can be asked
        is_referral = True
        paths = [home] if home else [place.path for place in place_names.communities]
        home_listings = [listing for listing in listings if _serves(listing, home)]  # all of them without a `home`
        shown_listings = _list_whom_to_ask(question, text, paths, home_listings, now)
        cards = [_build_card(_("咨询方式"), detail="", listings=shown_listings, home=home)] if shown_listings else []
    else:
        return Answer(question)

    redundant_sections: frozenset[str] = frozenset()
    is_complete = len(cards) <= MOST_CARDS and len(shown_listings) <= MOST_ROWS
    if cards and is_complete:
        redundant_sections = _list_covered_sections(question, shown_listings, is_referral=is_referral)

    communities = {get_community_path(listing.path) for listing in shown_listings if _lies_in_a_community(listing)}
    return Answer(
        question,
        cards=cards[:MOST_CARDS],
        is_direct=is_direct,
        is_referral=is_referral,
        redundant_sections=redundant_sections,
        depends_on_community=len(communities) > 1 and not named_place,
    )
