"""Files that hold no readable table are refused with a helpful message."""

import io
import zipfile
from pathlib import Path

import openpyxl
import pytest

from mulin.core.spreadsheet import MOST_BYTES, BadTable, read_spreadsheet


def build_xlsx(*rows, title="Sheet"):
    book = openpyxl.Workbook()
    book.active.title = title
    for row in rows:
        book.active.append(row)
    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def build_zip(**parts):
    """Zip the parts; in a part's name `__` stands for a slash and `_` for a dot."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as file:
        for name, body in parts.items():
            file.writestr(name.replace("__", "/").replace("_", "."), body)
    return buffer.getvalue()


OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # how the old binary Office files begin


@pytest.mark.parametrize(
    ("data", "words"),
    [
        (b"", "为空"),
        (b"  \n ", "为空"),
        (b"\n,,\n", "内容为空"),
        (OLE + b"x" * 100, "另存后重新上传"),
        (OLE + b"\x00" * 600 + "EncryptedPackage".encode("utf-16-le"), "取消密码"),
        (OLE + b"\x00" * 600 + "WordDocument".encode("utf-16-le"), "Word"),
        (b"PK\x03\x04garbage", "损坏"),
        (b"PK" + b"\x00" * 50, "损坏"),
        (bytes(range(256)) * 20, "CSV"),
        (b"%PDF-1.7\n\x00\x00\x00", "PDF"),
        (b"\xff\xd8\xff\xe0 photo", "图片"),
        (b"a" * (MOST_BYTES + 1), "10 MB"),
        (build_zip(xl__worksheets__sheet1_xml=b"0" * (101 * 1024 * 1024)), "解压后过大"),
        (build_zip(xl__workbook_bin=b""), "xlsb"),
        (build_zip(mimetype=b"application/vnd.oasis.opendocument.spreadsheet"), "ods"),
        (build_zip(Index__Document_iwa=b""), "Numbers"),
        (build_zip(word__document_xml=b""), "Word"),
        (build_zip(list_csv=b""), "压缩包"),
        ('姓名\n"王\n'.encode(), "第 2 行.*引号"),
        ("王秀兰,3-201,13800001234\n李建国,3-202,13900005678\n".encode(), "第 1 行应为列名"),
        (("姓名\n" + "王\n" * 20001).encode(), "20000 行"),
        (build_xlsx(["姓名"], *[["王"]] * 20001), "20000 行"),
        (b"<html><body><p>404</p></body></html>", "没有表格"),
    ],
    ids=range(23),
)
def test_unreadable_file_is_refused_with_the_reason(data, words):
    with pytest.raises(BadTable, match=words):
        read_spreadsheet(data)


def test_xml_entities_are_never_expanded():
    """One entity expands to a billion characters; another refers to a local file."""
    namespace = "urn:schemas-microsoft-com:office:spreadsheet"
    local_file_uri = Path(__file__).as_uri()
    entities = ""
    for level in range(1, 10):
        ten_of_level_below = f"&n{level - 1};" * 10
        entities += f'<!ENTITY n{level} "{ten_of_level_below}">'

    cells = "".join(f'<Cell><Data ss:Type="String">{text}</Data></Cell>' for text in ("姓名", "&n9;", "&own;"))
    data = (
        f'<?xml version="1.0"?><!DOCTYPE x [<!ENTITY n0 "啊">{entities}<!ENTITY own SYSTEM "{local_file_uri}">]>'
        '<?mso-application progid="Excel.Sheet"?>'
        f'<Workbook xmlns="{namespace}" xmlns:ss="{namespace}">'
        f'<Worksheet ss:Name="一"><Table><Row>{cells}</Row><Row>{cells}</Row></Table></Worksheet></Workbook>'
    )
    sheet = read_spreadsheet(data.encode())

    cell_texts = [cell.text for line in sheet.lines for cell in line.cells]
    assert len("".join(cell_texts)) < 100
