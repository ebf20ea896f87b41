"""The siting engine's optional C loops, compiled once; without a C compiler, slower NumPy code is used."""

from __future__ import annotations

import ctypes
from pathlib import Path
from typing import Any

from numpy.typing import NDArray

from mulin.compiled import load_c_library

_SOURCE = Path(__file__).with_name("kernel.c")


def load_siting_c_library() -> Any | None:
    """Return the compiled siting library, or None if it cannot be compiled."""
    library = load_c_library(_SOURCE)
    if library is not None:
        library.siting_search.restype = ctypes.c_longlong
        library.siting_ascend.restype = ctypes.c_longlong
    return library


def get_array_pointer(array: NDArray[Any]) -> ctypes.c_void_p:
    """Return a ctypes pointer to a contiguous array's data."""
    return ctypes.c_void_p(array.ctypes.data)
