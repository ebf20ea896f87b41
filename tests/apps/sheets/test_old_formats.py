"""Forms in the old Office formats are converted by LibreOffice, where it is installed.

The forms ask for the disabled residents (残疾人). The `worker`'s community has one, a woman named 吴月娥.
"""

from __future__ import annotations

import io
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
import xlrd
from django.utils import timezone

from mulin.apps.sheets.models import Fill
from mulin.core.jobs.running import run_next_job
from mulin.core.spreadsheet import libreoffice
from mulin.operations.checking.machine import check_libreoffice
from tests.apps.sheets.form_filling import build_document, build_sheet, read_document_rows, read_rows, read_text

# The signature of the old Office formats, and the name of an Excel file's main stream.
OLD_EXCEL = b"\xd0\xcf\x11\xe0" + "Workbook".encode("utf-16-le")
LIST = build_sheet("残疾人名单", "序号 姓名 性别", lists={"C": "男,女"})
needs_libreoffice = pytest.mark.skipif(not libreoffice.find_libreoffice(), reason="needs LibreOffice")


@pytest.fixture
def install_program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """Put a Python script in LibreOffice's place."""

    def install(script: str) -> None:
        program = tmp_path / "soffice"
        program.write_text(script)
        run = libreoffice._run
        monkeypatch.setattr(libreoffice, "find_libreoffice", lambda: str(program))
        monkeypatch.setattr(libreoffice, "_run", lambda command, folder: run([sys.executable, *command], folder))

    return install


def test_an_upload_waits_encrypted_for_its_job_and_then_opens(worker, install_program, tmp_path):
    (tmp_path / "converted").write_bytes(LIST)
    install_program(f"import shutil; shutil.copy({str(tmp_path / 'converted')!r}, 'form.xlsx')")

    page = worker.upload(OLD_EXCEL, "残疾人.et")

    assert "排队中" in page
    assert b"\xd0\xcf" not in bytes(Fill.objects.get().unconverted)[:40], "the file's signature is not readable"

    run_next_job(timezone.now)
    assert read_rows(worker.download()) == ["1 吴月娥 女"]
    assert bytes(Fill.objects.get().unconverted) == b""


@pytest.mark.parametrize(
    ("script", "time_limit", "cause"),
    [("import time; time.sleep(60)", 0.2, "格式转换超过 0.2 秒"), ("raise SystemExit(1)", 30, "文件无法转换")],
    ids=["hangs", "fails"],
)
def test_a_conversion_that_hangs_or_fails_is_refused_with_the_cause(
    worker, install_program, monkeypatch, *, script, time_limit, cause
):
    install_program(script)
    monkeypatch.setattr(libreoffice, "TIME_LIMIT", time_limit)
    worker.upload(OLD_EXCEL, "残疾人.xls")

    run_next_job(timezone.now)
    assert cause in worker.read()
    assert bytes(Fill.objects.get().unconverted) == b""


def test_without_libreoffice_the_page_and_the_check_give_advice(worker, monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))

    response = worker.send(OLD_EXCEL, "残疾人.xls")
    (finding,) = check_libreoffice()

    assert "另存为" in read_text(response)
    assert "libreoffice-calc" in str(finding)


@pytest.mark.full
@needs_libreoffice
def test_an_xls_form_goes_back_as_xls(worker):
    worker.upload(libreoffice.convert_office_file(LIST, "xlsx", "xls"), "残疾人.xls")
    run_next_job(timezone.now)
    response = worker.post("download", recipient="街道民政办", old_format="on")

    assert response["Content-Disposition"].endswith(".xls")
    sheet = xlrd.open_workbook(file_contents=response.content, logfile=io.StringIO())[0]
    assert sheet.row_values(2) == [1, "吴月娥", "女"]


@pytest.mark.full
@needs_libreoffice
def test_a_doc_form_is_filled(worker):
    form = build_document("残疾人名单", ["序号 姓名", "_ _", "_ _"], "填表人：")
    worker.upload(libreoffice.convert_office_file(form, "docx", "doc"), "残疾人.wps")
    run_next_job(timezone.now)

    assert read_document_rows(worker.download()) == ["序号 姓名", "1 吴月娥"]


@pytest.mark.full
@needs_libreoffice
def test_a_web_page_under_an_excel_name_is_converted_without_following_its_links(worker):
    requests = []

    class Recorder(BaseHTTPRequestHandler):
        def parse_request(self) -> bool:
            requests.append(self.raw_requestline)
            return False

    server = HTTPServer(("127.0.0.1", 0), Recorder)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    picture = f'<img src="http://127.0.0.1:{server.server_port}/seal.png">'
    page = f"<html><body><table><tr><td>序号</td><td>姓名</td><td>性别{picture}</td></tr></table></body></html>"
    try:
        worker.upload(page.encode("gb18030"), "残疾人名单.xls")
        run_next_job(timezone.now)
    finally:
        server.shutdown()
        server.server_close()

    assert "B 姓名 吴月娥 姓名 C 性别 女" in worker.read()
    assert requests == []
