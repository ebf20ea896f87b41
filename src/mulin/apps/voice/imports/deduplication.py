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
from mulin.core.people.phone import extract_phone_digits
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
# Values that match no voice, for a message without a time or a ticket.
LONG_AGO = datetime(1900, 1, 1, tzinfo=ZONE)
NOTHING = "-"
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
        """Build a message for duplicate checks from a stored report; undated if made at its recording time."""
        ticket = voice.ticket
        if not ticket and voice.source_key.startswith(LEGACY_KEY_PREFIX):
            number_or_hash = voice.source_key.removeprefix(LEGACY_KEY_PREFIX)
            if not _LEGACY_HASH.fullmatch(number_or_hash):
                ticket = normalize_ticket_number(number_or_hash)

        heard = None if voice.heard_at == voice.recorded_at else voice.heard_at.replace(second=0, microsecond=0)
        words = None if voice.words.shredded_at else normalize_for_comparison(voice.words.text)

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
        """Return whether an imported message is this one, this one with changed text, or a different one.

        If both have a ticket number, that decides. Otherwise they are the same if their keys are equal. A voice
        from an earlier release has a key of another form, so it is compared by its words and time instead.
        """
        # Erased words cannot be compared, and a confidential caller's are stored without name and phone.
        has_same_words = self.words in {None, message.normalized_text, normalize_for_comparison(message.nameless_words)}
        ticket = normalize_ticket_number(message.number)
        is_undated = self.heard_at is None or message.minute is None

        if ticket and self.ticket:
            heard_on = to_optional_local_date(self.heard_at)
            may_be_same_day = is_undated or heard_on == to_optional_local_date(message.minute)
            if self.ticket != ticket or not may_be_same_day:
                return MatchResult.OTHER
            return MatchResult.SAME if has_same_words else MatchResult.CHANGED

        if self.key == message.key:
            return MatchResult.SAME

        # The keys of earlier releases have no `nth`, so such a voice stands only for the first of identical rows.
        is_first_of_identical_rows = message.nth == 1
        matches_legacy_import = self.key.startswith(LEGACY_KEY_PREFIX) and is_first_of_identical_rows and has_same_words
        may_be_same_minute = is_undated or self.heard_at == message.minute
        if matches_legacy_import and may_be_same_minute:
            return MatchResult.SAME
        return MatchResult.OTHER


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
    # No voice has the ticket NOTHING, so a message without a ticket is found only by its keys.
    ticket = normalize_ticket_number(message.number) or NOTHING
    may_match = Q(source_key__in=[message.key, *message.old_keys]) | Q(ticket=ticket)

    # An earlier release may have keyed a voice by its row number, which differs from one export to the next. Such
    # voices are therefore also looked up by the minute. For a message without a time, the range is empty.
    since = message.minute or LONG_AGO
    until = since + MINUTE if message.minute else since
    may_match |= Q(
        heard_at__gte=since, heard_at__lt=until, channel=Channel.IMPORT, source_key__startswith=LEGACY_KEY_PREFIX
    )
    voices = Voice.objects.filter(may_match).select_related("thread", "words")
    return [KnownMessage.from_voice(voice) for voice in voices if voice.state != Voice.State.MISTAKE]
