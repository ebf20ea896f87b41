"""A test client that notes, for every request, what the user could read and what the database kept."""

from __future__ import annotations

import io
import re
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any

import pypdfium2
from django.db import connection, transaction
from django.test import Client, TestCase

from tests.queries import record_statements

WRITING = re.compile(r'(INSERT|UPDATE|DELETE)(?: OR \w+)?(?: INTO| FROM)? "?(\w+)')
# These tables say who was here, or repeat what another table holds. A form that writes only to them stored nothing.
BOOKKEEPING = re.compile(r"django_session|access_(look|attempt)|records_(once|findable\w*)")


@dataclass
class Write:
    """A statement that changed rows and was committed."""

    verb: str
    table: str
    values: str
    statement: str


@contextmanager
def record_writes() -> Iterator[list[Write]]:
    """Collect the writes of the block that were not rolled back."""
    writes: list[Write] = []

    def note_write(execute: Callable[..., object], sql: str, values: Any, many: bool, context: Any) -> object:  # noqa: FBT001 - Django's signature
        result = execute(sql, values, many, context)

        match = WRITING.match(sql)
        if match and not BOOKKEEPING.fullmatch(match[2]):
            verb, table = match.groups()
            if verb == "INSERT" or context["cursor"].rowcount:
                transaction.on_commit(partial(writes.append, Write(verb, table, repr(values), sql)))
        return result

    with TestCase.captureOnCommitCallbacks() as waiting, connection.execute_wrapper(note_write):
        yield writes

    # Inside a test's transaction nothing is committed; whatever still waits for the commit was not rolled back.
    writes += [note.args[0] for note in waiting if isinstance(note, partial) and note.func == writes.append]


def read_file_text(content: bytes) -> str:
    """Return the words in a page, a PDF, an Office file or an archive of such files."""
    if content.startswith(b"%PDF"):
        with pypdfium2.PdfDocument(content) as document:
            return "".join("".join(page.get_textpage().get_text_bounded().split()) for page in document)

    if content.startswith(b"PK\x03\x04"):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            return "\n".join(read_file_text(archive.read(name)) for name in archive.namelist())

    return content.decode(errors="ignore")


@dataclass
class Exchange:
    """One request with its answer."""

    user: str
    method: str
    url: str
    response: Any
    writes: list[Write]
    statements: list[str]

    @property
    def shows_page(self) -> bool:
        return self.method == "GET" and self.response.headers.get("Content-Type", "").startswith("text/html")

    @cached_property
    def text(self) -> str:
        content = self.response.getvalue()
        if self.response.streaming:
            self.response.streaming_content = [content]  # for whoever reads it next
        return read_file_text(content)


class Browser(Client):
    """One user's browser. It hands each exchange to `watch`, also when the server failed."""

    def __init__(self, user: str, watch: Callable[[Exchange], None]) -> None:
        super().__init__(raise_request_exception=False)
        self.user = user
        self._watch = watch

    def request(self, **request: Any) -> Any:
        with record_writes() as writes, record_statements() as statements:
            response = super().request(**request)

        url = response.wsgi_request.get_full_path()
        self._watch(Exchange(self.user, request["REQUEST_METHOD"], url, response, writes, statements))
        return response
