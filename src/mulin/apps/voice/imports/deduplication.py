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
_HASH = re.compile(r"[0-9a-f]{24}")
# Names that identify nobody.
_ANYBODY = re.compile(r"(?:匿名|热心|某)?(?:用户|市民|群众|居民|村民|网友|业主|先生|女士)?|无名氏")
_WHOLE = re.compile(r"(\d+|\d{1,3}(?:,\d{3})+)(?:\.0+)?")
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
    if whole_number := _WHOLE.fullmatch(number):
        number = whole_number[1].replace(",", "")
    significant_digits = re.sub(r"\D", "", number).lstrip("0")
    return number if len(significant_digits) >= SHORTEST_TICKET and len(number) <= LONGEST_TICKET else ""


def normalize_for_comparison(text: str) -> str:
    """Normalise a text for comparison: uniform character width, no whitespace, no invisible characters."""
    return "".join(parsing.normalize_input(text).split())


@dataclass(frozen=True)
class ImportedMessage:
    """One imported message, as it will be recorded.

    `nth` distinguishes otherwise identical messages. `where` is the location text; with `spotted` it is the
    problem's location, otherwise the caller's address (`home`). `closed` is the state of a message that is
    withdrawn, or answered with `reply`. `secret` means that the caller must not be recorded, `confidential`
    that the caller asked for confidentiality. `handed` and `due` are the hotline's hand-over and deadline.
    """

    line: int
    words: str
    place: Place
    where: str = ""
    heard: datetime | None = None
    name: str = ""
    phone: str = ""
    number: str = ""
    nth: int = 1
    spotted: bool = False
    home: str = ""
    category: str = ""
    closed: str = ""
    reply: str = ""
    secret: bool = False
    confidential: bool = False
    handed: datetime | None = None
    due: datetime | None = None

    @cached_property
    def minute(self) -> datetime | None:
        """Return the message's time without seconds, which a spreadsheet drops when it saves a file again."""
        return self.heard and self.heard.replace(second=0, microsecond=0)

    @cached_property
    def said(self) -> str:
        """Return the message's text, normalised for comparison."""
        return normalize_for_comparison(self.words)

    @property
    def nameless_words(self) -> str:
        """Return the message's text without the caller's name and phone, as stored for a confidential caller."""
        return redact_caller_details(self.words, self.name, self.phone)

    @property
    def sure(self) -> bool:
        """Return whether both the caller and the time of day are known."""
        timed = self.heard is not None and self.heard.astimezone(ZONE).time() != time()
        return timed and bool(self.phone or not _ANYBODY.fullmatch(normalize_for_comparison(self.name)))

    @property
    def numbered(self) -> bool:
        """Return whether only the row number distinguishes this message from others."""
        return self.heard is None and bool(self.number)

    @cached_property
    def key(self) -> str:
        """Return the key that identifies a message without a ticket; a hash, as the text may have to be erased."""
        parts = [
            self.minute.isoformat() if self.minute else "",
            normalize_for_comparison(self.name),
            extract_phone_digits(self.phone),
        ]
        parts += [self.said]
        if not self.sure:
            parts += [get_community_path(self.place.path), normalize_for_comparison(self.where)]
        if self.numbered:
            parts += [normalize_for_comparison(self.number)]

        digest = hashlib.sha256("\n".join(parts).encode()).hexdigest()[:32]
        return f"said:{digest}" if self.nth == 1 else f"said:{digest}:{self.nth}"

    @property
    def old_keys(self) -> tuple[str, str]:
        """Return the keys that earlier versions gave this message: by its number, and by caller and text."""
        by_words = hashlib.sha256(f"{self.name}\n{self.words}".encode()).hexdigest()[:24]
        return f"{LEGACY_KEY_PREFIX}{self.number or by_words}"[:80], f"{LEGACY_KEY_PREFIX}{by_words}"


class MatchResult(Enum):
    """The result of comparing an imported message with an earlier one."""

    OTHER, SAME, CHANGED = range(3)


class KnownMessage(NamedTuple):
    """A stored or earlier message to check imports against for duplicates; its text is None once erased."""

    called: str
    ticket: str
    key: str
    heard: datetime | None
    words: str | None
    waiting: bool = False
    due: datetime | None = None
    confidential: bool = False

    @classmethod
    def from_import_row(cls, message: ImportedMessage, called: str) -> KnownMessage:
        """Build a known message from an earlier row of the same import."""
        return cls(
            called,
            normalize_ticket_number(message.number),
            message.key,
            message.minute,
            message.said,
            due=message.due,
            confidential=message.confidential,
        )

    @classmethod
    def from_voice(cls, voice: Voice) -> KnownMessage:
        """Build a message for duplicate checks from a stored report; undated if made at its recording time."""
        legacy_key = (
            voice.source_key.removeprefix(LEGACY_KEY_PREFIX) if voice.source_key.startswith(LEGACY_KEY_PREFIX) else ""
        )
        number = voice.ticket
        if not number and not _HASH.fullmatch(legacy_key):
            number = normalize_ticket_number(legacy_key)

        heard = None if voice.heard_at == voice.recorded_at else voice.heard_at.replace(second=0, microsecond=0)
        words = None if voice.words.shredded_at else normalize_for_comparison(voice.words.text)

        message = cls(voice.thread.number, number, voice.source_key, heard, words, voice.state == Voice.State.WAITING)
        return message._replace(due=voice.ticket_due_at, confidential=voice.confidential)

    def compare_message(self, message: ImportedMessage) -> MatchResult:
        """Return whether an imported message is this one, this one with changed text, or a different one."""
        has_same_words = self.words in {None, message.said, normalize_for_comparison(message.nameless_words)}
        ticket = normalize_ticket_number(message.number)
        is_undated = self.heard is None or message.minute is None

        if (
            ticket
            and self.ticket == ticket
            and (is_undated or to_optional_local_date(self.heard) == to_optional_local_date(message.minute))
        ):
            return MatchResult.SAME if has_same_words else MatchResult.CHANGED
        if ticket and self.ticket:
            return MatchResult.OTHER

        if self.key == message.key:
            return MatchResult.SAME
        matches_legacy_import = self.key.startswith(LEGACY_KEY_PREFIX) and message.nth == 1 and has_same_words
        return (
            MatchResult.SAME
            if matches_legacy_import and (is_undated or self.heard == message.minute)
            else MatchResult.OTHER
        )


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
    since = message.minute or LONG_AGO
    until = since + MINUTE if message.minute else since
    may_match = Q(source_key__in=[message.key, *message.old_keys]) | Q(
        ticket=normalize_ticket_number(message.number) or NOTHING
    )
    # An earlier version keyed a message by its row number even beside a ticket, so only time and words can match it.
    may_match |= Q(
        heard_at__gte=since, heard_at__lt=until, channel=Channel.IMPORT, source_key__startswith=LEGACY_KEY_PREFIX
    )
    voices = Voice.objects.filter(may_match).select_related("thread", "words")
    return [KnownMessage.from_voice(voice) for voice in voices if voice.state != Voice.State.MISTAKE]
