"""The disk is full: a sentence, nothing half-written, reading goes on, and what was typed is given back."""

from __future__ import annotations

import errno
import os
import random
import resource
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

import lxml.html
import psycopg
import pytest
from django.db import OperationalError, connection
from django.http import HttpRequest
from django.test import Client, RequestFactory

from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from mulin.core.records import attachments, checks
from mulin.core.records.models import Attachment, Sealed
from mulin.core.records.writing import write_to_register
from mulin.portal import errors
from tests.media_folder import get_media_folder
from tests.trust.crawler import compute_table_checksums
from tests.world import NOON, build_jpeg, build_world

CHANCE = random.Random(3)
# Random Chinese characters: a text that needs new pages in the database and does not compress.
WORDS = "三楼的扶手松了，" + "".join(chr(CHANCE.randrange(0x4E00, 0x9FA5)) for _sign in range(18_000))


@contextmanager
def limit_sqlite_pages() -> Iterator[None]:
    """Let SQLite take no further page."""
    cursor = connection.cursor()
    cursor.execute("VACUUM")  # pages that earlier tests gave back would still be room
    cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    (page_count,) = cursor.execute("PRAGMA page_count").fetchone()
    cursor.execute(f"PRAGMA max_page_count = {page_count}")
    try:
        yield
    finally:
        cursor.execute("PRAGMA max_page_count = 4294967294")  # SQLite's maximum


@contextmanager
def limit_file_size() -> Iterator[None]:
    """Let no file of this process grow beyond 4096 bytes, as at a quota."""
    soft, hard = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (4096, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, (soft, hard))


@contextmanager
def limit_postgresql_table() -> Iterator[None]:
    """Stop PostgreSQL's table of sealed texts from growing, by limiting the size of its server process's files.

    The limit applies to every file that the process writes, including the write-ahead log, whose files have 16 MB.
    The table is therefore first made larger than that, so that a limit at its size stops only the table.
    """
    log_file_bytes = 2**24
    with connection.cursor() as cursor:
        # 550,000 hashes of 32 characters are 17.6 million bytes.
        cursor.execute("SELECT string_agg(md5(n::text), '') FROM generate_series(1, 550000) n")
        (large_text,) = cursor.fetchone()
        Sealed.objects.create(text=large_text)
        # PostgreSQL keeps long values in a file of their own, the TOAST table (`reltoastrelid`).
        cursor.execute(
            "SELECT pg_backend_pid(), pg_relation_size(reltoastrelid) FROM pg_class "
            "WHERE oid = 'records_sealed'::regclass"
        )
        pid, size = cursor.fetchone()

        assert size > log_file_bytes

        def set_file_size_limit(limit: int | str) -> None:
            # PostgreSQL runs the program under its own system user, who may change the limits of that process.
            # It gets no row: it reads none, and writing one after it has ended would break the pipe.
            cursor.execute(f"COPY (SELECT 1 WHERE false) TO PROGRAM 'prlimit --pid {pid} --fsize={limit}:'")

        set_file_size_limit(size)
        try:
            yield
        finally:
            set_file_size_limit("unlimited")


LIMITS = (limit_postgresql_table,) if os.environ.get("DATABASE_URL") else (limit_sqlite_pages, limit_file_size)


def compute_data_checksums() -> dict[str, str]:
    """Return a checksum of every table but the attempt counter, which is written before the action."""
    return {table: value for table, value in compute_table_checksums().items() if table != "access_attempt"}


def post_report(client: Client) -> tuple[int, str]:
    place = Place.objects.get(path="BG/GH/")
    response = client.post("/say/", {"community": place.pk, "words": WORDS, "kind": "complaint", "key": "k1"})
    return response.status_code, response.content.decode()


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("limit", LIMITS)
def test_a_full_disk_says_so_and_keeps_what_was_typed(limit: Callable[[], AbstractContextManager[None]]) -> None:
    build_world()
    client = Client(raise_request_exception=False)
    with limit():
        before = compute_data_checksums()
        status, page = post_report(client)

        assert status == 507
        assert "存储空间已满" in page
        assert "之前保存的内容不受影响" in page
        assert WORDS in page
        assert "Traceback" not in page
        assert client.get("/matters/").status_code == 200
        assert client.get("/register/").status_code == 200
    assert compute_data_checksums() == before

    tree = lxml.html.fromstring(page)
    assert tree.xpath("//textarea/text()") == [WORDS]
    (form,) = tree.xpath("//main//form")
    for _press in range(2):
        assert client.post(form.action, dict(form.form_values())).status_code == 302
    assert Voice.objects.count() == 1
    assert list(checks.run_integrity_checks()) == []


def write_half(path: Path, data: bytes) -> int:
    """Write the first half, then say what a full disk says."""
    with path.open("wb") as file:
        file.write(data[: len(data) // 2])
    raise OSError(errno.ENOSPC, "No space left on device")


@pytest.mark.django_db
def test_photo_that_does_not_fit_leaves_no_partial_file(monkeypatch: pytest.MonkeyPatch) -> None:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(thread, "said", {})

    with monkeypatch.context() as patch:
        patch.setattr(Path, "write_bytes", write_half)
        with pytest.raises(OSError, match="No space"):
            attachments.create_attachment(thread, build_jpeg(), role="after", now=NOON)
    assert Attachment.objects.count() == 0
    assert not [path for path in get_media_folder().rglob("*") if path.is_file()]

    attachment = attachments.create_attachment(thread, build_jpeg(), role="after", now=NOON)
    assert attachment.size > 0


def render_error_page(fault: BaseException, rf: RequestFactory) -> tuple[int, str]:
    request: HttpRequest = rf.post("/say/", {"words": "我写的字", "pin": "472905"})
    # The handler reads the exception that is being handled.
    try:
        raise fault
    except type(fault):
        response = errors.handle_server_error(request)
    return response.status_code, response.content.decode()


def wrap_in_operational_error(cause: BaseException) -> OperationalError:
    fault = OperationalError("no")
    fault.__cause__ = cause
    return fault


@pytest.mark.parametrize(
    ("fault", "status", "words"),
    [
        (OSError(errno.ENOSPC, "x"), 507, "存储空间已满"),
        (OSError(errno.EDQUOT, "x"), 507, "存储空间已满"),
        (wrap_in_operational_error(psycopg.errors.DiskFull("x")), 507, "存储空间已满"),
        (wrap_in_operational_error(psycopg.OperationalError("x")), 503, "无法连接"),
        (OSError(errno.EACCES, "x"), 500, "系统出错"),
        (ValueError("x"), 500, "系统出错"),
    ],
)
def test_each_fault_has_its_page(fault: BaseException, status: int, words: str, rf: RequestFactory) -> None:
    actual_status, page = render_error_page(fault, rf)
    assert actual_status == status
    assert words in page
    assert "我写的字" in page
    assert "472905" not in page
