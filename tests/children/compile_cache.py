"""Keeps between the processes that tests start what Python compiles at each start and no `.pyc` file holds.

That is the methods of some 800 dataclasses and as many regular expressions: a third of the start of a command. The key
of each entry is its whole source, and each Python has a file of its own, so an entry cannot go out of date.
"""

import atexit
import dataclasses
import marshal
import os
import sys
import zlib
from contextlib import suppress
from pathlib import Path
from re import _compiler
from typing import Any

FILE = Path(__file__).parents[2] / ".pytest_cache" / f"compiled-{zlib.crc32(sys.version.encode()):08x}"

_compile_pattern = _compiler._code
_compiled: dict[object, bytes] = {}  # marshalled one by one, so that a process unpacks only what it needs


def use_compile_cache() -> None:
    """Take compiled code from the file from now on, and add what it lacked when the process ends."""
    with suppress(OSError, EOFError, ValueError):
        _compiled.update(marshal.loads(FILE.read_bytes()))  # noqa: S302 - written below
    atexit.register(_save_if_grown, len(_compiled))

    dataclasses.exec = _run_dataclass_source  # hides the built-in function, in that module only
    _compiler._code = _get_pattern_code


def _run_dataclass_source(source: str, *namespaces: Any) -> None:
    if source not in _compiled:
        _compiled[source] = marshal.dumps(compile(source, "<string>", "exec"))
    exec(marshal.loads(_compiled[source]), *namespaces)  # noqa: S102, S302 - what `dataclasses` would run itself


def _get_pattern_code(parsed_pattern: Any, flags: int) -> list[int]:
    source = getattr(parsed_pattern.state, "str", None)
    if type(source) is not str:  # bytes, a subclass that cannot be stored, or the parts of an `re.Scanner`
        return _compile_pattern(parsed_pattern, flags)

    key = (source, int(flags))
    if key not in _compiled:
        _compiled[key] = marshal.dumps([int(word) for word in _compile_pattern(parsed_pattern, flags)])
    return marshal.loads(_compiled[key])  # noqa: S302


def _save_if_grown(former_size: int) -> None:
    if len(_compiled) == former_size:
        return

    draft = FILE.with_suffix(f".{os.getpid()}")
    with suppress(OSError):  # some tests leave a process no room to write
        try:
            draft.write_bytes(marshal.dumps(_compiled))
            draft.replace(FILE)
        finally:
            draft.unlink(missing_ok=True)
