"""Taking down words and photos, restoring them, and the check of public texts after an erasure.

A thread is the public record of one numbered item, such as a matter. Words that are taken down from it are replaced by
a placeholder with the take-down's number, such as 〔已隐去17〕 ("hidden, 17"). They can stand in three places:

- The *own* threads are the thread itself and those merged into it.
- The *related* threads refer to an own thread by number, or the reverse, and so may quote it.
- The *copies* are outside any thread: notifications, and what apps keep, such as newspaper issues.

`rewrite_thread_texts` changes the first two, and `rewrite_copies` the third. The latter takes a `TextChange`, whose
`rewrite` is applied to copies about the threads in its `numbers`, and whose `rewrite_copy` to all other copies.

"Office" means a community's or the sub-district's administration.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property, partial
from typing import Any, NamedTuple

from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Place
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.places.queries import find_community_of_path, find_subdistrict
from mulin.core.records import idempotency
from mulin.core.records.models import Attachment, Sealed, Thread
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.takedowns import policies, texts
from mulin.core.takedowns.directories import lock_directory_columns
from mulin.core.takedowns.fixed_facts import find_hidden_fact
from mulin.core.takedowns.masking import (
    PLACEHOLDER,
    Masker,
    Rewrite,
    list_own_clauses,
    list_takedown_numbers,
    restore_words,
)
from mulin.core.takedowns.models import KIND, Ground, Takedown, TextReview
from mulin.core.takedowns.registry import TextChange
from mulin.core.takedowns.rewriting import RewriteResult, rewrite_copies, rewrite_thread_texts
from mulin.core.takedowns.texts import PublicText, ThreadTexts

TITLE = "隐去记录"
TAKEN_DOWN = "taken_down"
RESTORED = "takedown_restored"

SHORTEST_WORDS = 2
SHORTEST_QUOTED_TEXT = 6  # a shorter text, say 已修好, is not looked for inside others
COPY_PREFIX = 12  # characters by which another thread's copy of a text is recognised
CORRECTED_MARK = "〔已更正〕"  # stands in a copy for words that a correction has replaced
_QUOTED_LENGTH = 40  # of the words that a refusal quotes


def _build_finder(words: Sequence[str], whole_texts: Collection[str] = ()) -> Masker:
    """Build a masker for searching and trying out; it belongs to no take-down, so its placeholders are never saved."""
    return Masker(number=0, words=words, whole_texts=whole_texts, limits={})


def _find_acting_office(viewer: Viewer, thread: Thread) -> Place:
    """Return the place whose office the viewer acts for: the thread's community, or the sub-district."""
    if thread.kind == KIND:  # an office's own thread of take-downs
        return Place.objects.get(path=thread.place_path)

    community = find_community_of_path(thread.place_path)
    # `OFFICE` is the sub-district's permission, so anybody without it acts for the community.
    if community is not None and not viewer.can(policies.OFFICE, thread.place_path):
        return community

    subdistrict = find_subdistrict()
    if subdistrict is None:
        raise Http404
    return subdistrict


def _record_entry(takedown: Takedown, verb: str, facts: dict[str, Any], *, by: Viewer, now: datetime) -> None:
    # The entry goes on a thread of the office, so that no app's rules meet a verb they do not know.
    office = _find_acting_office(by, takedown.thread)
    with write_place_register_entries(office.path, kind=KIND, title=TITLE, by=by, now=now) as entries:
        entries.add_entry(verb, takedown=takedown.pk, number=takedown.thread.number, office_name=office.name, **facts)


def _load_hidden_words(text: str) -> dict[str, str]:
    """Return the words behind the placeholders in a text, as far as they are still hidden and not erased."""
    placeholders = set(PLACEHOLDER.findall(text))
    takedowns = Takedown.objects.filter(pk__in=list_takedown_numbers(text), restored_at=None).select_related("words")
    hidden_words = {}
    for takedown in takedowns:
        hidden_words.update(takedown.words_by_placeholder)
    return {placeholder: words for placeholder, words in hidden_words.items() if placeholder in placeholders}


def _require_public_words(public_texts: Sequence[PublicText], requested_words: Iterable[str]) -> None:
    """Refuse words that are too short, that are a placeholder, or that stand nowhere."""
    for words in requested_words:
        if len(words) < SHORTEST_WORDS:
            raise Refusal(_("请至少输入两个字，以免误隐去其他内容。"))

        # A user may select part of an earlier placeholder, such as 已隐去1 of 〔已隐去17〕. Hiding that would break it.
        # Selecting an entire text is safe, even if somebody typed the word 隐去 in it.
        outside_whole_placeholders = PLACEHOLDER.sub("", words)
        may_cut_placeholder = "隐去" in outside_whole_placeholders
        is_entire_text = any(words == public.text for public in public_texts)
        if may_cut_placeholder and not is_entire_text:
            raise Refusal(_("该文字已隐去。"))

        finder = _build_finder([words])
        if not any(finder.find_spans(public.text) for public in public_texts):
            message = _("公开内容中未找到“%(words)s”，可能已隐去。请按原文输入。")
            raise Refusal(message % {"words": words[:_QUOTED_LENGTH]})


def _require_facts_kept(finder: Masker, public: PublicText) -> None:
    """Refuse to hide a date, a count or a verdict of a text, or most of a decision, be it in several goes."""
    spans = finder.find_spans(public.text)
    if not spans:
        return

    if public.is_decision:
        visible_length = len(PLACEHOLDER.sub("", finder.mask(public.text)))
        written_length = len(restore_words(public.text, _load_hidden_words(public.text)))
        if visible_length * 2 < written_length:
            raise Refusal(_("会议结果和决议不能整段隐去，请仅输入需隐去的文字。"))

    if fact := find_hidden_fact(public.text, spans, is_decision=public.is_decision):
        message = _("“%(words)s”含有日期、数量或结论，不能隐去。如有错误，请更正。")
        raise Refusal(message % {"words": fact[:_QUOTED_LENGTH]})


def _require_impartial_office(
    viewer: Viewer, thread: Thread, masker: Masker, public_texts: Sequence[PublicText]
) -> None:
    """Refuse to let a community hide residents' own words (`is_quote`) about a matter that the community handles.

    This applies to every ground except personal data. The sub-district may hide such words.
    """
    is_subdistrict_staff = viewer.can(policies.OFFICE, thread.place_path)
    if is_subdistrict_staff or not thread.holder_ref:
        return

    # `holder_ref` is the unit that handles the matter. It counts as the community's own if the viewer belongs to it,
    # or if it is a residents' committee, the body that runs a community. Any community's committee counts.
    is_own_work = thread.holder_ref in viewer.groups
    if not is_own_work:
        is_own_work = Group.objects.filter(uuid=thread.holder_ref, kind=GroupKind.COMMITTEE).exists()
    if is_own_work and any(public.is_quote and masker.find_spans(public.text) for public in public_texts):
        raise Refusal(_("该事项由社区承办，居民原话只有涉及个人信息时，社区才能隐去。如有辱骂内容，请联系街道办处理。"))


def _list_column_limits(stored_texts: ThreadTexts) -> dict[str, int]:
    """Map each text to the smallest `max_length` of the columns that hold it, which it must still fit once masked."""
    limits: dict[str, int] = {}
    for column in stored_texts.columns:
        if limit := column.field.max_length:
            limits[column.value] = min(limit, limits.get(column.value, limit))
    return limits


def _record_takedown(
    takedown: Takedown,
    masker: Masker,
    rewrite_result: RewriteResult,
    hidden_photos: Sequence[Attachment],
    *,
    by: Viewer,
    now: datetime,
) -> None:
    """Store what a take-down hid and where, so that it can be restored, and write its register entry."""
    facts: dict[str, Any] = {
        "ground": str(takedown.ground),
        "photos": takedown.photo_count,
        "masks": rewrite_result.masks,
    }
    if masker.placeholders:
        takedown.words, facts["words"] = store_sealed_text(canon.to_canonical_json(masker.words_by_placeholder))
        takedown.save(update_fields=["words"])

    photo_thread_ids = [photo.thread_id for photo in hidden_photos]
    takedown.affected_threads.set({takedown.thread.pk, *rewrite_result.thread_ids, *photo_thread_ids})
    takedown.quotes.set(rewrite_result.quotes)
    takedown.photos.set(hidden_photos)
    _record_entry(takedown, TAKEN_DOWN, facts, by=by, now=now)


def _require_may_hide(
    finder: Masker,
    requested_words: Iterable[str],
    public_texts: Sequence[PublicText],
    *,
    thread: Thread,
    ground: Ground,
    by: Viewer,
) -> None:
    _require_public_words(public_texts, requested_words)
    for public in public_texts:
        _require_facts_kept(finder, public)
    if ground != Ground.PERSONAL_DATA:
        _require_impartial_office(by, thread, finder, public_texts)


@dataclass(frozen=True)
class _Hiding:
    """One take-down's rules for rewriting texts.

    In the own threads, the words are hidden wherever they stand. Elsewhere the same words may be about something else,
    so a text is masked only if it repeats one of the `affected_texts`.
    """

    masker: Masker
    own_threads: Sequence[Thread]
    related_threads: Sequence[Thread]
    affected_texts: Sequence[str]  # the own threads' public texts in which the words stand

    @cached_property
    def _affected_beginnings(self) -> set[str]:
        return {text[:COPY_PREFIX] for text in self.affected_texts}

    def _mask_if_repeating(self, text: str) -> str:
        is_repeating = any(beginning in text for beginning in self._affected_beginnings)
        return self.masker.mask(text) if is_repeating else text

    def hide_in_threads(self, stored_texts: ThreadTexts, now: datetime) -> RewriteResult:
        own_ids = {own_thread.pk for own_thread in self.own_threads}

        def get_rewrite(thread_id: int) -> Rewrite:
            return self.masker.mask if thread_id in own_ids else self._mask_if_repeating

        return rewrite_thread_texts([*self.own_threads, *self.related_threads], stored_texts, get_rewrite, now=now)

    def hide_in_copies(
        self, clauses: Sequence[str], photos: Sequence[Attachment], place_path: str, now: datetime
    ) -> None:
        """Mask the copies outside the threads; those about the own threads also lose each of the `clauses`."""
        # The extended masker records its placeholders in `self.masker`, so they can be restored with the others.
        clause_masker = self.masker.extend(clauses)
        change = TextChange(
            numbers={own_thread.number for own_thread in self.own_threads},
            place_path=place_path,
            rewrite=clause_masker.mask,  # for a copy about one of `numbers`
            rewrite_copy=self._mask_if_repeating,  # for any other copy
            hidden_files=[str(photo.uuid) for photo in photos],
            now=now,
        )
        # Of the notifications, only those about an own or a related thread are searched.
        rewrite_copies(change, related_numbers=[related_thread.number for related_thread in self.related_threads])


class _LockedTexts(NamedTuple):
    own_threads: Sequence[Thread]
    related_threads: Sequence[Thread]
    stored: ThreadTexts  # the database values of all these threads, which are rewritten
    public: Sequence[PublicText]  # what the own threads show, against which the request is checked


def _lock_texts(thread: Thread) -> _LockedTexts:
    own_threads = texts.list_own_threads(thread)
    related_threads = texts.list_related_threads(own_threads)
    own_ids = {own_thread.pk for own_thread in own_threads}
    stored_texts = texts.load_thread_texts([*own_threads, *related_threads], lock=True)
    stored_texts.columns.extend(lock_directory_columns(own_threads))
    public_texts = texts.list_public_texts(stored_texts, own_ids)
    return _LockedTexts(own_threads, related_threads, stored=stored_texts, public=public_texts)


def _list_clauses_no_longer_shown(
    words: Sequence[str], finder: Masker, public_texts: Sequence[PublicText]
) -> list[str]:
    """Return the clauses of the hidden words that stand nowhere in the masked texts.

    A copy, such as a headline, may repeat just one clause of the hidden words, so these are hidden in copies too.
    """
    masked_texts = [finder.mask(public.text) for public in public_texts]
    return list_own_clauses(words, other_texts=masked_texts)


def _hide(
    thread: Thread,
    *,
    words: Sequence[str],
    whole_texts: Collection[str],
    photos: Collection[Attachment],
    ground: Ground,
    by: Viewer,
    now: datetime,
) -> Takedown | None:
    """Hide words and photos in a thread and wherever it is quoted; None if none was public. Needs a transaction.

    `words` are hidden wherever they occur in a text, and `whole_texts` only where they are the entire text.
    """
    locked = _lock_texts(thread)
    finder = _build_finder(words, whole_texts)
    _require_may_hide(finder, [*words, *whole_texts], locked.public, thread=thread, ground=ground, by=by)

    affected_texts = [public.text for public in locked.public if finder.find_spans(public.text)]
    # The same picture may have been put on an article too.
    same_photos = Attachment.objects.filter(sha256__in=[photo.sha256 for photo in photos], audience=Attachment.PUBLIC)
    hidden_photos = list(same_photos)
    if not affected_texts and not hidden_photos:
        return None

    takedown = Takedown.objects.create(
        thread=thread,
        ground=ground,
        office=_find_acting_office(by, thread),
        photo_count=len({photo.sha256 for photo in hidden_photos}),
        by=by.ref,
        at=now,
    )
    # Unlike the finder, this masker writes the take-down's number into its placeholders. It remembers the words behind
    # each of them, and `_record_takedown` stores those for restoring.
    masker = Masker(takedown.pk, words=words, whole_texts=whole_texts, limits=_list_column_limits(locked.stored))
    hiding = _Hiding(masker, locked.own_threads, locked.related_threads, affected_texts)

    rewrite_result = hiding.hide_in_threads(locked.stored, now)
    Attachment.objects.filter(pk__in=[photo.pk for photo in hidden_photos]).update(audience=Attachment.STAFF)
    clauses = _list_clauses_no_longer_shown(words, finder, locked.public)
    hiding.hide_in_copies(clauses, hidden_photos, thread.place_path, now)

    _record_takedown(takedown, masker, rewrite_result, hidden_photos, by=by, now=now)
    return takedown


def take_down(
    *,
    number: str,
    ground: Ground,
    words: Sequence[str] = (),
    whole_texts: Sequence[str] = (),
    photos: Collection[str] = (),
    by: Viewer,
    now: datetime,
    key: str = "",
) -> Takedown:
    """Take down words, whole texts and photos (by uuid) from everything public of a thread, earlier versions too."""
    thread = Thread.objects.filter(number=number).first()
    if thread is None or ground not in policies.list_allowed_grounds(by, thread.place_path):
        raise Http404

    with write_to_register(by=by, now=now):
        if earlier_result := idempotency.claim_form_token(key, now=now):
            return Takedown.objects.get(pk=earlier_result)

        # A long text is also hidden where another text quotes it, so it counts among the `words` as well.
        quotable_texts = [text for text in whole_texts if len(text) >= SHORTEST_QUOTED_TEXT]
        takedown = _hide(
            thread,
            words=[*words, *quotable_texts],
            whole_texts=whole_texts,
            photos=list(texts.list_public_photos(texts.list_own_threads(thread)).filter(uuid__in=photos)),
            ground=ground,
            by=by,
            now=now,
        )
        if takedown is None:
            raise Refusal(_("没有可隐去的内容，可能已由同事处理，请刷新页面。"))
        idempotency.store_form_token_result(key, str(takedown.pk))
        return takedown


def take_down_from_directories(
    *, place: Place, ground: Ground, words: Sequence[str], by: Viewer, now: datetime, key: str = ""
) -> Takedown:
    """Take down words from the facilities, catalogue items and other public rows without a number at a place."""
    with write_place_register_entries(place.path, kind=KIND, title=TITLE, by=by, now=now) as entries:
        return take_down(number=entries.thread.number, ground=ground, words=words, by=by, now=now, key=key)


def take_down_for_good(
    thread: Thread,
    stored_texts: ThreadTexts,
    build_masker: Callable[[int, dict[str, int]], Masker],
    *,
    by: Viewer,
    now: datetime,
) -> None:
    """Mask locked texts for an erasure, and keep no copy of the words.

    `build_masker` gets the take-down's number and the limits of the columns.
    """
    office = _find_acting_office(by, thread)
    takedown = Takedown.objects.create(thread=thread, ground=Ground.PERSONAL_DATA, office=office, by=by.ref, at=now)
    masker = build_masker(takedown.pk, _list_column_limits(stored_texts))
    rewrite_result = rewrite_thread_texts(stored_texts.threads, stored_texts, lambda _thread_id: masker.mask, now=now)
    _record_takedown(takedown, masker, rewrite_result, (), by=by, now=now)
    _erase_hidden_words(takedown, now)


def _erase_hidden_words(takedown: Takedown, now: datetime) -> None:
    if takedown.words is None:
        return
    with write_place_register_entries(takedown.office.path, kind=KIND, title=TITLE, by=SYSTEM, now=now) as entries:
        entries.add_entry("redacted", sealed=[str(takedown.words.uuid)])
        erase_sealed_text(takedown.words, now=now)


def keep_words_hidden(text: str, earlier_versions: Iterable[str]) -> str:
    """Return a corrected text with the placeholders back for words that were taken down from its earlier versions.

    Words that were hidden elsewhere are left alone, or else the writer could test guesses at them.
    """
    hidden_words = _load_hidden_words("\n".join(earlier_versions))
    # Longest first, so that words inside a longer passage do not break it up.
    for placeholder in sorted(hidden_words, key=lambda placeholder: len(hidden_words[placeholder]), reverse=True):
        text = _build_finder([hidden_words[placeholder]]).replace_words_by(text, placeholder)
    return text


def withdraw_replaced_content(
    thread: Thread,
    *,
    wrong_texts: Collection[str],
    standing_texts: Collection[str],
    photos: Collection[Attachment],
    now: datetime,
) -> None:
    """Stop showing the photos that a correction replaced, and strike its wrong texts from messages and newspapers.

    `standing_texts` are those that the thread still shows; what they repeat stays. Needs a transaction. This is no
    take-down: the thread's history says that it was corrected, and its app keeps the wrong version for staff.
    """
    Attachment.objects.filter(pk__in=[photo.pk for photo in photos]).update(audience=Attachment.STAFF)
    # Restoring an earlier take-down must not publish them again.
    Takedown.photos.through.objects.filter(attachment__in=photos).delete()

    gone_texts = [
        text
        for text in wrong_texts
        if len(text) >= SHORTEST_QUOTED_TEXT and not any(text in standing_text for standing_text in standing_texts)
    ]
    if not gone_texts and not photos:
        return

    finder = _build_finder([*gone_texts, *list_own_clauses(gone_texts, standing_texts)])
    change = TextChange(
        numbers={own_thread.number for own_thread in texts.list_own_threads(thread)},
        place_path=thread.place_path,
        rewrite=lambda text: finder.replace_words_by(text, CORRECTED_MARK),
        rewrite_copy=lambda text: text,  # copies about other threads are left as they are
        hidden_files=[str(photo.uuid) for photo in photos],
        now=now,
    )
    rewrite_copies(change, related_numbers=())


def _require_restorable(takedown: Takedown, threads: Collection[Thread]) -> None:
    if takedown.is_erased:
        raise Refusal(_("该内容已应本人要求删除，无法恢复。"))

    later_takedowns = Takedown.objects.filter(thread__in=threads, pk__gt=takedown.pk, restored_at=None)
    for later in later_takedowns.select_related("words"):
        covered_placeholders = PLACEHOLDER.findall("".join(later.words_by_placeholder.values()))
        if takedown.words_by_placeholder.keys() & covered_placeholders:
            raise Refusal(_("这段文字后来又被隐去过一次，请先恢复第 %(n)s 号记录。") % {"n": later.pk})


def _list_threads_with_placeholders(takedown: Takedown, own_threads: Collection[Thread]) -> list[Thread]:
    """Return the threads that a take-down changed, and the related ones, which may have copied a placeholder since."""
    affected_threads = list({*own_threads, *takedown.affected_threads.all()})
    return [*affected_threads, *texts.list_related_threads(affected_threads)]


def _add_withdrawn_resident_words(stored_texts: ThreadTexts, takedown: Takedown) -> None:
    """Add the residents' own words that a take-down masked, and that the thread no longer shows.

    `takedown.quotes` are the `Sealed` rows of such words. A thread shows one only while its speaker consents, so those
    whose consent was withdrawn since were not loaded with the thread's texts.
    """
    loaded_ids = {column.row.pk for column in stored_texts.columns if isinstance(column.row, Sealed)}
    for words in takedown.quotes.exclude(pk__in=loaded_ids):
        stored_texts.columns.append(texts.build_quote_column(takedown.thread_id, words, texts.find_quote_owner(words)))


def restore_taken_down(*, takedown_id: int, by: Viewer, now: datetime) -> Takedown:
    """Make public again what a take-down hid, also in the copies made since; a second press changes nothing."""
    with write_to_register(by=by, now=now):
        takedowns = Takedown.objects.select_for_update(of=["self"]).select_related("thread", "office", "words")
        takedown = gate.get_visible_or_404(takedowns, by, "read", pk=takedown_id)
        gate.require_permission(by, "restore", takedown)
        if takedown.restored_at is not None:
            return takedown

        own_threads = texts.list_own_threads(takedown.thread)
        threads = _list_threads_with_placeholders(takedown, own_threads)
        stored_texts = texts.load_thread_texts(threads, lock=True, private_too=True)
        # Directory rows, such as facilities, belong to the own threads only.
        stored_texts.columns.extend(lock_directory_columns(own_threads))
        _require_restorable(takedown, threads)
        _add_withdrawn_resident_words(stored_texts, takedown)

        rewrite = partial(restore_words, words_by_placeholder=takedown.words_by_placeholder)
        rewrite_result = rewrite_thread_texts(threads, stored_texts, lambda _thread_id: rewrite, now=now)
        takedown.photos.update(audience=Attachment.PUBLIC)
        # A placeholder is unambiguous, so all threads get the same rewrite and none is set apart as merely related.
        numbers = {thread.number for thread in threads}
        change = TextChange(
            numbers=numbers,
            place_path=takedown.thread.place_path,
            rewrite=rewrite,
            rewrite_copy=rewrite,
            hidden_files=(),
            now=now,
        )
        rewrite_copies(change, related_numbers=())

        takedown.restored_by = by.ref
        takedown.restored_at = now
        takedown.save(update_fields=["restored_by", "restored_at"])
        _record_entry(takedown, RESTORED, {"masks": rewrite_result.masks}, by=by, now=now)
        return takedown


def on_text_erased(erased: Sealed) -> None:
    """Erase the stored words of every take-down that hid a part of the `erased` text.

    This is called whenever a sealed text, such as a resident's report, is erased. A take-down keeps the words that it
    hid in `takedown.words`, where they would otherwise survive.
    """
    now = erased.shredded_at
    for takedown in Takedown.objects.filter(quotes=erased, words__shredded_at=None).select_related("words", "office"):
        if now is not None:
            _erase_hidden_words(takedown, now)


def request_text_review(threads: Iterable[Thread], *, now: datetime) -> None:
    """Make a task to check the public texts of each thread, unless it has one already."""
    for thread in threads:
        if not TextReview.objects.filter(thread=thread, done_at=None).exists():
            TextReview.objects.create(thread=thread, asked_at=now)


def finish_text_review(*, number: str, by: Viewer, now: datetime) -> None:
    """Record that a thread's public texts were checked after an erasure, which ends the task."""
    thread = Thread.objects.filter(number=number).first()
    if thread is None or not policies.list_allowed_grounds(by, thread.place_path):
        raise Http404
    TextReview.objects.filter(thread=thread, done_at=None).update(done_by=by.ref, done_at=now)
