"""Detection of imported messages that are already in the register.

A hotline's export arrives every month, overlaps the previous one, and may be imported twice. Two rows are
the same message

- if they have the same ticket number and were made on the same day, or
- if the same caller said the same words in the same minute.

A number that only counts a file's rows (1, 2, 3) restarts in the next file and is ignored. Without a
caller or a time of day, the place is compared too, and the second of two such rows in one file is a
separate message. Without a day either, only the row's number tells messages apart.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, time, timedelta
from enum import Enum
from functools import cached_property
from typing import NamedTuple

from django.db.models import Q

from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.rules.tickets import redact_caller_details
from mulin.core import parsing
from mulin.core.dates import ZONE, to_optional_local_date
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records.numbering import BadNumber, parse_register_number

LEGACY_KEY_PREFIX = "message:"  # of voices imported before tickets had a column of their own
_KEY_HASH_LENGTH = 32
_LEGACY_HASH_LENGTH = 24
_LEGACY_KEY_LENGTH = 80
_LEGACY_HASH = re.compile(r"[0-9a-f]{24}")
# Names that identify nobody, such as 热心市民, 某先生 or an empty one.
_ANYBODY = re.compile(r"(?:匿名|热心|某)?(?:用户|市民|群众|居民|村民|网友|业主|先生|女士)?|无名氏")
_WHOLE_NUMBER = re.compile(r"(\d+|\d{1,3}(?:,\d{3})+)(?:\.0+)?")  # 2025110011, 2,025,110,011 or 2025110011.0
MINUTE = timedelta(minutes=1)
SHORTEST_TICKET = 6
LONGEST_TICKET = 60


def normalize_ticket_number(number: str) -> str:
    """Normalise a ticket number that is stable across exports; return "" for a mere row number.

    >>> normalize_ticket_number("2025110011")
    '2025110011'
    >>> normalize_ticket_number("GD-2025-00017")
    'GD-2025-00017'
    >>> normalize_ticket_number("17")
    ''
    >>> normalize_ticket_number("0000017")
    ''
    >>> normalize_ticket_number("2025110011.0")  # as programs save it again
    '2025110011'
    >>> normalize_ticket_number("2 025 110 011")
    '2025110011'
    >>> normalize_ticket_number("２０２５１１００１１")
    '2025110011'
    """
    number = normalize_for_comparison(number)
    if whole_number := _WHOLE_NUMBER.fullmatch(number):
        number = whole_number[1].replace(",", "")
    significant_digits = re.sub(r"\D", "", number).lstrip("0")
    if len(significant_digits) < SHORTEST_TICKET or len(number) > LONGEST_TICKET:
        return ""
    return number


def normalize_for_comparison(text: str) -> str:
    """Normalise a text for comparison: uniform character width, no whitespace, no invisible characters."""
    return "".join(parsing.normalize_input(text).split())


@dataclass(frozen=True)
class ImportedMessage:
    """One imported message, as it will be recorded.

    `nth` distinguishes otherwise identical messages. `where` is the location text: the problem's location, or else
    the caller's address (`home`). `closed` is the state of a message that is withdrawn, or answered with `reply`.
    `omits_caller` means that the caller must not be recorded, `confidential` that the caller asked for
    confidentiality. `handed_at` and `due` are the hotline's hand-over and deadline.
    """

    line: int
    words: str
    place: Place
    where: str = ""
    heard_at: datetime | None = None
    name: str = ""
    phone: str = ""
    number: str = ""
    nth: int = 1
    is_problem_location: bool = False
    home: str = ""
    category: str = ""
    closed: str = ""
    reply: str = ""
    omits_caller: bool = False
    confidential: bool = False
    handed_at: datetime | None = None
    due: datetime | None = None

    @cached_property
    def minute(self) -> datetime | None:
        """Return the message's time without seconds, which a spreadsheet drops when it saves a file again."""
        if self.heard_at is None:
            return None
        return self.heard_at.replace(second=0, microsecond=0)

    @cached_property
    def normalized_text(self) -> str:
        """Return the message's text, normalised for comparison."""
        return normalize_for_comparison(self.words)

    @property
    def nameless_words(self) -> str:
        """Return the message's text without the caller's name and phone, as stored for a confidential caller."""
        return redact_caller_details(self.words, self.name, self.phone)

    @property
    def has_caller_and_time(self) -> bool:
        """Return whether both the caller and the time of day are known."""
        has_time_of_day = self.heard_at is not None and self.heard_at.astimezone(ZONE).time() != time()
        if not has_time_of_day:
            return False
        return bool(self.phone) or not _ANYBODY.fullmatch(normalize_for_comparison(self.name))

    @property
    def has_only_row_number(self) -> bool:
        """Return whether only the row number distinguishes this message from others."""
        return self.heard_at is None and bool(self.number)

    @cached_property
    def key(self) -> str:
        """Return the key that identifies a message without a ticket; a hash, as the text may have to be erased."""
        parts = [
            self.minute.isoformat() if self.minute else "",
            normalize_for_comparison(self.name),
            extract_phone_digits(self.phone),
            self.normalized_text,
        ]
        if not self.has_caller_and_time:
            parts += [get_community_path(self.place.path), normalize_for_comparison(self.where)]
        if self.has_only_row_number:
            parts += [normalize_for_comparison(self.number)]

        digest = hashlib.sha256("\n".join(parts).encode()).hexdigest()[:_KEY_HASH_LENGTH]
        return f"said:{digest}" if self.nth == 1 else f"said:{digest}:{self.nth}"

    @property
    def old_keys(self) -> tuple[str, str]:
        """Return the keys that earlier versions gave this message: by its number, and by caller and text."""
        words_hash = hashlib.sha256(f"{self.name}\n{self.words}".encode()).hexdigest()[:_LEGACY_HASH_LENGTH]
        key_by_number = f"{LEGACY_KEY_PREFIX}{self.number or words_hash}"[:_LEGACY_KEY_LENGTH]
        key_by_words = f"{LEGACY_KEY_PREFIX}{words_hash}"
        return key_by_number, key_by_words


class MatchResult(Enum):
    """The result of comparing an imported message with an earlier one."""

    OTHER = 0
    SAME = 1
    CHANGED = 2


class KnownMessage(NamedTuple):
    """A stored or earlier message to check imports against for duplicates; its text is None once erased.

    `display_name` is how it is named to the user: for a stored report, its register number.
    """

    display_name: str
    ticket: str
    key: str
    heard_at: datetime | None
    words: str | None
    waiting: bool = False
    due: datetime | None = None
    confidential: bool = False

    @classmethod
    def from_import_row(cls, message: ImportedMessage, called: str) -> KnownMessage:
        """Build a known message from an earlier row of the same import."""
        return cls(
            display_name=called,
            ticket=normalize_ticket_number(message.number),
            key=message.key,
            heard_at=message.minute,
            words=message.normalized_text,
            due=message.due,
            confidential=message.confidential,
        )

    @classmethod
    def from_voice(cls, voice: Voice) -> KnownMessage:
        """Build a message for duplicate checks from a stored report."""
        ticket = voice.ticket
        # A legacy key ends in the message's number or, if it had none, in a hash of its caller and text.
        if not ticket and voice.source_key.startswith(LEGACY_KEY_PREFIX):
            number_or_hash = voice.source_key.removeprefix(LEGACY_KEY_PREFIX)
            if not _LEGACY_HASH.fullmatch(number_or_hash):
                ticket = normalize_ticket_number(number_or_hash)

        # A message without a date is stored as heard at the moment of its recording.
        is_undated = voice.heard_at == voice.recorded_at
        heard = None if is_undated else voice.heard_at.replace(second=0, microsecond=0)
        words = None if voice.words.shredded_at else normalize_for_comparison(voice.unmasked_words)

        return cls(
            display_name=voice.thread.number,
            ticket=ticket,
            key=voice.source_key,
            heard_at=heard,
            words=words,
            waiting=voice.state == Voice.State.WAITING,
            due=voice.ticket_due_at,
            confidential=voice.confidential,
        )

    def compare_message(self, message: ImportedMessage) -> MatchResult:
        """Return whether an imported message is this one, this one with changed text, or a different one."""
        ticket = normalize_ticket_number(message.number)
        if ticket and self.ticket:
            if ticket != self.ticket or not self._may_be_of_same_day(message):
                return MatchResult.OTHER
            return MatchResult.SAME if self._may_have_same_words(message) else MatchResult.CHANGED

        if self.key == message.key or self._is_legacy_import_of(message):
            return MatchResult.SAME
        return MatchResult.OTHER

    def _may_be_of_same_day(self, message: ImportedMessage) -> bool:
        if self.heard_at is None or message.minute is None:
            return True
        return to_optional_local_date(self.heard_at) == to_optional_local_date(message.minute)

    def _may_have_same_words(self, message: ImportedMessage) -> bool:
        if self.words is None:  # erased, so they cannot be compared
            return True
        # A confidential caller's words are stored without name and phone.
        return self.words in {message.normalized_text, normalize_for_comparison(message.nameless_words)}

    def _is_legacy_import_of(self, message: ImportedMessage) -> bool:
        """Return whether an earlier release imported this message, judging by words and time, as the keys differ."""
        if not self.key.startswith(LEGACY_KEY_PREFIX):
            return False
        # `nth` numbers the identical rows of one file. Legacy keys have no such number, so they stand for the first.
        if message.nth != 1:
            return False

        may_be_same_minute = self.heard_at is None or message.minute is None or self.heard_at == message.minute
        return may_be_same_minute and self._may_have_same_words(message)


def find_by_register_number(number: str) -> KnownMessage | None:
    """Find the report with a register number, as given in Mulin's own exports; return None if there is none."""
    try:
        register_number = parse_register_number(number)
    except BadNumber:
        return None
    voices = Voice.objects.filter(thread__number=register_number).exclude(state=Voice.State.MISTAKE)
    voice = voices.select_related("thread", "words").first()
    return KnownMessage.from_voice(voice) if voice else None


def find_duplicate_candidates(message: ImportedMessage) -> Iterable[KnownMessage]:
    """Return the stored reports that may be the same message, except those entered by mistake."""
    may_match = Q(source_key__in=[message.key, *message.old_keys])
    if ticket := normalize_ticket_number(message.number):
        may_match |= Q(ticket=ticket)

    # An earlier release may have keyed a voice by its row number, which differs from one export to the next. Such
    # voices are therefore also looked up by the minute.
    if message.minute:
        in_same_minute = Q(heard_at__gte=message.minute, heard_at__lt=message.minute + MINUTE)
        may_match |= in_same_minute & Q(channel=Channel.IMPORT, source_key__startswith=LEGACY_KEY_PREFIX)

    voices = Voice.objects.filter(may_match).select_related("thread", "words")
    return [KnownMessage.from_voice(voice) for voice in voices if voice.state != Voice.State.MISTAKE]
