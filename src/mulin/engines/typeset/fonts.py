"""The fonts installed on the machine, and the characters they can draw.

typst gives no warning when a face or a glyph is missing, so coverage is checked before any sheet is made.
"""

from __future__ import annotations

import sys
import threading
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt
import typst
from fontTools.ttLib import TTFont

SERIF: Final = ("Noto Serif CJK SC", "Source Han Serif SC", "Noto Serif SC", "Songti SC", "SimSun")
SANS: Final = (
    "Noto Sans CJK SC",
    "Source Han Sans SC",
    "Noto Sans SC",
    "PingFang SC",
    "Microsoft YaHei",
    "WenQuanYi Micro Hei",
)
MONO: Final = ("Noto Sans Mono CJK SC", "Source Han Mono SC", "DejaVu Sans Mono")
FALLBACK_FAMILIES: Final = (  # rare Han characters and other scripts, in the order they are asked
    "HanaMinA",
    "HanaMinB",
    "BabelStone Han",
    "Noto Sans Arabic",
    "Noto Serif Tibetan",
    "Noto Sans Mongolian",
    "Noto Sans Yi",
    "Noto Sans Hebrew",
    "DejaVu Sans",
)
CODE_POINTS: Final = 0x110000
_REGULAR_WEIGHT: Final = 400
_BOLD_WEIGHT: Final = 700


class _Face(NamedTuple):
    weight: int
    path: str
    index_in_file: int


class NoFont(RuntimeError):  # noqa: N818 - a state of the machine
    """The error for a machine without a Chinese font; the message names the package to install."""


class FontBook:
    """The fonts of one machine, or of the given folders, and the glyphs they cover.

    Parameters
    ----------
    paths
        Folders to look in beside the system's own.
    system
        Whether to look in the system's font folders too, and in `fonts` of this Python, where a bundle has its own.

    Raises
    ------
    NoFont
        When none of the Chinese families in `SERIF` and `SANS` is there.

    Examples
    --------
    >>> book = FontBook.of_machine()
    >>> bool(book.covers("睦邻 7")[0]), bool(book.covers(chr(0xE000))[0])
    (True, False)

    """

    def __init__(self, paths: Sequence[Path] = (), *, system: bool = True) -> None:
        folders = [*paths, Path(sys.prefix, "fonts")] if system else paths
        self.handle = typst.Fonts(
            include_system_fonts=system, include_embedded_fonts=False, font_paths=[str(path) for path in folders]
        )
        self._faces: dict[str, list[_Face]] = {}  # by family
        for face in self.handle.fonts():
            if face.style == "normal" and face.path is not None:
                self._faces.setdefault(face.family, []).append(_Face(face.weight, face.path, face.index))

        serif = self._find_installed_font_family(SERIF)
        sans = self._find_installed_font_family(SANS)
        if not (serif or sans):
            raise NoFont(
                "本机未安装中文字体，无法生成打印文件。请联系管理员安装宋体、微软雅黑或 fonts-noto-cjk 后重试。"
            )

        serif_first = [name for name in (serif, sans) if name]
        sans_first = serif_first[::-1]
        fallback_families = [name for name in FALLBACK_FAMILIES if name in self._faces]
        mono = self._find_installed_font_family(MONO)
        mono_families = [mono] if mono else []
        # For each style, the families in the order in which they are asked for a glyph.
        self.chains: dict[str, list[str]] = {
            "serif": serif_first + fallback_families,
            "sans": sans_first + fallback_families,
            "mono": mono_families + sans_first + fallback_families,
        }

        self._main_families = serif_first
        self._fallback_families = fallback_families
        self._coverage_by_family: dict[str, npt.NDArray[np.bool_]] = {}
        self._lock = threading.Lock()

    @staticmethod
    @cache
    def of_machine() -> FontBook:
        """Return the font book of this machine's installed fonts, read once per process."""
        return FontBook()

    def _find_installed_font_family(self, names: Sequence[str]) -> str | None:
        return next((name for name in names if name in self._faces), None)

    def _find_nearest_face(self, family: str, weight: int) -> _Face:
        return min(self._faces[family], key=lambda face: abs(face.weight - weight))

    def files(self, chain: str, weight: int = _REGULAR_WEIGHT) -> list[tuple[str, int]]:
        """Return the file and face index of each font in a fallback chain, at the nearest weight."""
        faces = [self._find_nearest_face(family, weight) for family in self.chains[chain]]
        return [(face.path, face.index_in_file) for face in faces]

    def covers(self, text: str) -> npt.NDArray[np.bool_]:
        """Return, for each character of a text, whether some font in use has a glyph for it.

        A family counts only where both its regular and its bold face have the glyph, since a sheet may set
        any text in either.

        Parameters
        ----------
        text
            Any string, lone surrogates included (never covered).

        Returns
        -------
        ndarray of bool, shape (len(text),)

        """
        code_points = np.frombuffer(text.encode("utf-32-le", "surrogatepass"), dtype="<u4")
        is_covered = np.zeros(len(code_points), dtype=bool)
        for family in self._main_families + self._fallback_families:
            if is_covered.all():
                break
            is_covered |= self._get_font_family_glyph_coverage(family)[code_points]
        return is_covered

    def _get_font_family_glyph_coverage(self, family: str) -> npt.NDArray[np.bool_]:
        with self._lock:
            if family not in self._coverage_by_family:
                faces = {self._find_nearest_face(family, weight) for weight in (_REGULAR_WEIGHT, _BOLD_WEIGHT)}
                coverages = [_read_font_glyph_coverage(face.path, face.index_in_file) for face in faces]
                self._coverage_by_family[family] = np.logical_and.reduce(coverages)
            return self._coverage_by_family[family]


def _read_font_glyph_coverage(path: str, index: int) -> npt.NDArray[np.bool_]:
    glyphs = np.zeros(CODE_POINTS, dtype=bool)
    with TTFont(path, fontNumber=index, lazy=True) as font:
        glyphs[list(font.getBestCmap() or ())] = True
    return glyphs
