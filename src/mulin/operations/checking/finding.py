"""`Finding`, one problem that `mulin check` reports."""

from __future__ import annotations

from dataclasses import dataclass

ADVICE = 0  # it leaves the exit status alone
WARNING = 1
UNSAFE = 2


@dataclass(frozen=True)
class Finding:
    """A problem and its remedy, in Chinese and English; `level` is `ADVICE`, `WARNING` or `UNSAFE`."""

    level: int
    code: str
    zh: str
    en: str
    do_zh: str
    do_en: str

    @classmethod
    def from_message(cls, level: int, code: str, text: str) -> Finding:
        """Build a finding from a two-line message, Chinese then English, that already includes the remedy."""
        zh, _newline, en = text.partition("\n")
        return cls(level, code, zh, en, do_zh="", do_en="")

    def __str__(self) -> str:
        sign = "✗" if self.level == UNSAFE else "!"
        return f"{sign} [{self.code}] {self.zh}{self.do_zh}\n    {self.en} {self.do_en}"
