"""Marks, ethnicity and identity numbers reach only roles with the permission, and no number is stored in clear.

A mark is a sensitive fact about a resident, such as "disabled" or "dibao" (低保, the minimum living allowance).
`build_roll` adds twelve residents, who have 12 marks and 11 identity numbers between them; the world has no others.
The following live in the community `world.gh`, whose code is GH:

- `roll["wu"]` is 吴月娥, who has the marks "dibao" and "disabled". `roll["zhou"]` is her husband.
- `roll["jiang"]` is 蒋宝林, the only one of the twelve without a number.
- `roll["lu"]` is 陆阿根, who has one mark and the number 990101194606300315. `roll["gu"]` is 顾秀珍.
"""

from __future__ import annotations

import gzip
import io
import logging
import re
import subprocess
import zipfile
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest
from django.conf import settings
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client
from django.utils import timezone

from mulin.core.access import actions as access
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.actions.marks import delete_resident_mark
from mulin.core.people.actions.personal_details import remove_identity_number, update_personal_details
from mulin.core.people.changes.data_handovers import log_data_handover
from mulin.core.people.models import IdentityNumber, Mark, Person
from mulin.engines import typeset
from mulin.operations.backup import creation
from mulin.operations.backup.backup_folder import BackupFolder, BackupRetention
from mulin.operations.backup.snapshot import locate_postgres_tool
from tests import world as worlds
from tests.core.street_setup import sign_in_with_role
from tests.project.homes import new_home, populate_town
from tests.project.test_url_access_by_role import ALL
from tests.sample_residents import build_roll

DETAIL = "甲子二级"
ETHNICITY = "珞巴族"
HANDED = "乙丑补贴"
WRONG_ROLES = ("steward", "accountant", "election", "callback", "deputy")
QUERIES = ("?export=csv", "?export=xlsx", "?mark=disabled", "?mark.disabled=yes&export=csv", "?do=remove")
# The blank form for a new resident offers every mark. Only a ticked box says something about a person.
UNTICKED_BOX = re.compile(rb'<input type="checkbox"(?![^>]*\bchecked)[^>]*>\s*<span>' + "低保</span>".encode())
GZIP_MAGIC = b"\x1f\x8b"
POSTGRES_DUMP_MAGIC = b"PGDMP"
ZIP_MAGIC = b"PK"


def list_unpacked_contents(data: bytes) -> Iterator[bytes]:
    """The bytes, and whatever is packed in them."""
    yield data
    if data.startswith(GZIP_MAGIC):
        yield from list_unpacked_contents(gzip.decompress(data))
    elif data.startswith(POSTGRES_DUMP_MAGIC):
        command = [locate_postgres_tool("pg_restore"), "--file=-"]
        yield subprocess.run(command, input=data, capture_output=True, check=True).stdout
    elif data.startswith(ZIP_MAGIC):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for name in archive.namelist():
                yield from list_unpacked_contents(archive.read(name))


def list_addresses(*keys: object) -> Iterator[str]:
    """Yield the addresses at which a resident's data might show, from `ALL`, the routes of every URL pattern.

    A route with a uuid is yielded once for each of the `keys`. One with any other argument is left out.
    """
    about_residents = "people|building|household|looks|rights|card|grid|sheet|import"  # "looks" is the access log
    spanning_apps = "^desk/$|tasks|^in/|^api/"  # the staff's start page, their tasks, signing in, and the API
    for route, _pattern in ALL:
        if re.search(f"{about_residents}|{spanning_apps}", route):
            paths = {re.sub(r"<uuid:\w+>", str(key), route) for key in keys}
            # "in/out/" is left out because it is the address for signing out.
            yield from sorted(f"/{path}" for path in paths if "<" not in path and not path.endswith("out/"))


@pytest.mark.django_db
@pytest.mark.full
def test_no_wrong_role_reads_a_mark_or_a_number(monkeypatch: pytest.MonkeyPatch) -> None:
    world = worlds.build_world()
    now = timezone.now()
    roll = build_roll(world)
    wu = update_personal_details(person=roll["wu"], values={"ethnicity": ETHNICITY}, by=SYSTEM, now=now)
    number = roll.numbers["wu"]
    mark = wu.marks.get(kind="disabled")
    Mark.objects.filter(pk=mark.pk).update(value=DETAIL, check_due_on=now.date() - timedelta(days=1))
    log_data_handover([wu], recipient="区残联", purpose=HANDED, columns=["姓名"], viewer=world.worker, now=now)

    # A document is not typeset; the data that would go into it is searched instead.
    printed_texts: list[str] = []

    def keep_words(name: str, data: object, **_options: object) -> None:
        printed_texts.append(f"{name} {data!r}")
        raise typeset.NoFont("not set: only its words count")

    monkeypatch.setattr(typeset, "sheet", keep_words)
    ethnicity_in_csv = f",{ETHNICITY}"
    secrets = {
        number,
        DETAIL,  # the value of her "disabled" mark
        f">{ETHNICITY}</dd>",  # her ethnicity as a value on a page
        ethnicity_in_csv,
        HANDED,  # the purpose for which her data was handed over
        "用途：办事时核对身份",  # the purpose that the access log gives for showing her number
        "核实居民标签",  # the title of the task to check a mark, which was made due above
        ">低保</span>",  # the label of her "dibao" mark
    }

    addresses = list(list_addresses(wu.uuid, mark.uuid, wu.place.uuid, wu.place.parent.uuid))
    addresses.append("/desk/?suggestions=1")

    def find_secrets(browser: Client, searchable: tuple[str, ...] = ()) -> set[str]:
        printed_texts.clear()
        pages = [browser.post(f"/desk/people/{wu.uuid}/number/show/")]
        for address in addresses:
            page = browser.get(address)
            pages.append(page)
            if page.status_code == 200 and address.startswith(("/desk/people/", "/desk/buildings/")):
                pages += [browser.get(address + query) for query in QUERIES]

        for words in (number, DETAIL, "低保", ETHNICITY):
            assert "吴月娥" not in browser.get("/desk/people/", {"q": words}).text, words
            assert ("吴月娥" in browser.get("/search/", {"q": words}).text) == (words in searchable), words

        contents = [content for page in pages for content in list_unpacked_contents(page.getvalue())]
        contents = [UNTICKED_BOX.sub(b"", content) for content in contents]
        contents.append(" ".join(printed_texts).encode())
        return {secret for secret in secrets if any(secret.encode() in content for content in contents)}

    # Her own community's worker finds the secrets, which proves that the search works. The ethnicity has to be found
    # on a page only; its CSV form is searched for in case an export leaks it.
    worker_secrets = find_secrets(sign_in_with_role("worker", world.gh), searchable=(number, DETAIL))
    assert worker_secrets >= secrets - {ethnicity_in_csv}, "the walk must be able to find them"

    # Nobody else does, and no look is logged.
    wrong_clients = {role: sign_in_with_role(role, world.street) for role in WRONG_ROLES}
    wrong_clients |= {
        "another community": sign_in_with_role("secretary", world.yx),
        "passer-by": Client(),
        "her husband": Client(),
    }
    issued = access.issue_neighbour_card(roll["zhou"], by=SYSTEM, now=now)
    response = wrong_clients["her husband"].post("/card/", {"number": issued.card.number, "pin": issued.pin})
    assert response.status_code == 302

    look_count = Look.objects.filter(field__in=("identity", "marks", "ethnicity")).count()
    for role, browser in wrong_clients.items():
        assert find_secrets(browser) == set(), role
    assert Look.objects.filter(field__in=("identity", "marks", "ethnicity")).count() == look_count
    assert "吴月娥" not in wrong_clients["steward"].get("/desk/people/?mark=disabled").text


def encode_cell(value: object) -> bytes:
    if isinstance(value, bytes | memoryview):
        return bytes(value)
    return str(value).encode()


def dump_database() -> bytes:
    with connection.cursor() as cursor:
        cells = []
        for table in connection.introspection.table_names():
            cursor.execute(f'SELECT * FROM "{table}"')  # noqa: S608 - the database's own names
            cells += [encode_cell(value) for row in cursor.fetchall() for value in row]

    return b"\n".join(cells)


@pytest.mark.full
def test_no_number_stands_in_clear_in_the_database_a_file_the_log_or_a_backup(
    transactional_db: None, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    world = worlds.build_world()
    now = timezone.now()
    roll = build_roll(world)
    worker = sign_in_with_role("worker", world.gh)
    typed_number = "990101193211020015"
    imported_number = "99010119350308028X"
    refused_number = "990101195001010018"

    # One number is typed in, shown, merged into another record and copied for its owner.
    worker.post(f"/desk/people/{roll['jiang'].uuid}/number/", {"number": typed_number}, follow=True)
    worker.post(f"/desk/people/{roll['jiang'].uuid}/number/show/")
    twin = actions.add_person(name="蒋宝林", place=world.door, by=SYSTEM, now=now)
    actions.merge_people(keep=twin, other=roll["jiang"], by=SYSTEM, now=now)
    copy_request = actions.create_data_request(person=twin, kind="copy", proof="identity", by=world.worker, now=now)
    actions.grant_copy_request(request=copy_request, by=world.worker, now=now)

    # Another is imported, and a third stands in the wrong column of a refused row.
    actions.add_person(name="严阿娣", place=roll["shen91"].place, birth_year=1935, by=SYSTEM, now=now)
    rows = f"姓名,门牌,出生年份,身份证号,低保\n严阿娣,1-101,,{imported_number},是\n错一位,1-102,{refused_number},,\n"
    upload_response = worker.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.csv", rows.encode())})
    import_url = upload_response["Location"]
    # The form gives each field's column, counted from 0. `mapped` confirms the columns, and `whose` is the community.
    columns = {"mapped": "1", "name": "0", "door": "1", "birth_year": "2", "id_card": "3", "whose": "GH"}
    preview = worker.get(import_url, columns).content
    worker.post(import_url, columns)
    assert Person.objects.filter(name="严阿娣", marks__kind="dibao").exclude(identity_number=None).count() == 1
    assert IdentityNumber.objects.count() == 13  # 11 from `build_roll` + 1 typed + 1 imported

    # Gather everything that was written, a backup included.
    creation.create_backup_set(BackupFolder(tmp_path / "backups"), BackupRetention(), now=now)

    files = [path for top in (tmp_path, Path(settings.MEDIA_ROOT)) for path in top.rglob("*") if path.is_file()]
    # An import stores the uploaded list as <uuid>.data and the problems of its refused rows as <uuid>.problems.
    assert {".data", ".problems"} <= {path.suffix for path in files}
    contents = {"database": dump_database(), "log": caplog.text.encode(), "preview": preview}
    contents |= {str(path): b"\n".join(list_unpacked_contents(path.read_bytes())) for path in files}
    backup_contents = [content for name, content in contents.items() if "backups" in name]
    assert any("严阿娣".encode() in content for content in backup_contents), "the backup was read"

    for number in (typed_number, imported_number, refused_number, *roll.numbers.values()):
        leaking_sources = [name for name, content in contents.items() if number.encode() in content]
        assert leaking_sources == [], number


PRINT_NUMBERS_AND_MARK_COUNT = """
from mulin.core.people import encryption
from mulin.core.people.models import IdentityNumber, Mark
rows = IdentityNumber.objects.filter(person__name__in=["陆阿根", "顾秀珍"])
numbers = [encryption.decrypt_identity_number(row) for row in rows]
print(numbers, Mark.objects.count())
"""


@pytest.mark.full
def test_a_restore_brings_numbers_and_marks_back_but_not_those_deleted_since(
    transactional_db: None, tmp_path: Path
) -> None:
    """Each backup has a keys file that lists the erasable rows existing at that time.

    A restore erases those that the given keys file does not list. So an old backup that is restored with a newer
    keys file does not bring back what was deleted between the two.
    """
    roll = build_roll(populate_town().world)
    backup_folder = BackupFolder(tmp_path / "backups")
    now = timezone.now()
    old_backup = creation.create_backup_set(backup_folder, BackupRetention(), now=now - timedelta(hours=1))
    remove_identity_number(person=roll["gu"], by=SYSTEM, now=now)
    delete_resident_mark(mark=roll["lu"].marks.get(), by=SYSTEM, now=now)
    new_backup = creation.create_backup_set(backup_folder, BackupRetention(), now=now)
    with new_home(tmp_path / "new") as home:
        home.succeeds("restore", str(old_backup.folder), "--keys", str(new_backup.keys), "--to-home", str(home.folder))
        # 陆阿根's number is back and 顾秀珍's stays deleted. 12 marks - 1 deleted = 11.
        assert home.ask(PRINT_NUMBERS_AND_MARK_COUNT) == "['990101194606300315'] 11"
