import re
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import include, path
from django.utils import timezone

from mulin.core.imports import staging
from mulin.core.imports.models import Import
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.project.urls import urlpatterns as root
from tests.core.imports.import_runner import get_uploads_folder
from tests.core.street_setup import build, sign_in_with_role
from tests.queries import no_query_per_row

handler404 = "mulin.portal.errors.handle_not_found"
urlpatterns = [path("", include("mulin.core.imports.urls")), *root]
pytestmark = [pytest.mark.django_db, pytest.mark.urls(__name__)]
ADDRESS = "/desk/import/people/"
LIST = "姓名,住在哪,手机\n王桂芳,3-201,13800001234\n李四,4-101,\n"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def worker(town):
    return sign_in_with_role("worker", town.gh)


def upload(browser, text=LIST, address=ADDRESS):
    content = text if isinstance(text, bytes) else text.encode("gb18030")
    return browser.post(address, {"file": SimpleUploadedFile("名单.csv", content)})


def get_body(page):
    return page.content.decode()


def read_form_fields(page):
    """Return the community that the preview's form would post."""
    form = re.search(r'<form method="post">.*?</form>', get_body(page), re.DOTALL).group(0)
    return dict(re.findall(r'name="(whose)" value="(\w+)"', form))


def test_uploaded_list_is_mapped_previewed_and_imported(town, worker):
    staged_url = upload(worker)["Location"]
    page = worker.get(staged_url)

    assert "前 20 行" in get_body(page)  # the preview's fixed heading, however few rows the list has
    assert "住在哪" in get_body(page)  # the heading is not recognized as the door

    # Each field gets the index of its column, and "whose" is the community of the rows. "mapped" makes a GET use these
    # choices instead of the guessed ones.
    mapped = {"mapped": "1", "name": "0", "door": "1", "phone": "2", "whose": "GH"}
    page = worker.get(staged_url, mapped)
    assert "校验通过 2 行" in get_body(page)
    assert not Person.objects.exists()

    result_page = worker.post(staged_url, read_form_fields(page), follow=True)
    assert "新增 2" in get_body(result_page)
    assert list(Person.objects.order_by("pk").values_list("place_path", flat=True)) == ["BG/GH/3/201/", "BG/GH/4/101/"]

    result_url, _status = result_page.redirect_chain[-1]
    second_press = worker.post(staged_url, mapped)
    assert second_press["Location"] == result_url

    page_after_back_button = worker.get(staged_url)
    assert "撤销本次导入" in get_body(page_after_back_button)
    assert list(get_uploads_folder().iterdir()) == []


@pytest.mark.parametrize(
    ("head", "rejected_head"),
    [("姓名,门牌,备注", "姓名,门牌,备注,同一人,哪里不对"), ("姓名,门牌,同一位", "姓名,门牌,同一位,哪里不对")],
)
def test_rejected_rows_have_one_column_to_tell_namesakes_apart(worker, head, rejected_head):
    staged_url = upload(worker, f"{head}\n王桂芳,3-201,\n王桂芳,3-201,\n")["Location"]
    worker.post(staged_url, {"name": "0", "door": "1", "whose": "GH"}, follow=True)

    rejected_text = worker.get(f"{staged_url}left-out.csv").content.decode("gb18030")
    assert rejected_head in rejected_text.splitlines()


def test_good_rows_come_in_and_bad_ones_go_back(town, worker):
    bad_rows = "".join(f"人{index},99-1,\n" for index in range(150))  # there is no building 99
    staged_url = upload(worker, f"姓名,门牌,手机\n王桂芳,3-201,\n{bad_rows}")["Location"]
    page = worker.get(staged_url)

    assert "有 150 行需要修改" in get_body(page)
    assert "第 3 行" in get_body(page)
    assert "下一页" in get_body(page)
    assert "确认导入" not in get_body(page)

    second_page = worker.get(staged_url, {"page": "2"})
    assert "第 152 行" in get_body(second_page)

    result_page = worker.post(staged_url, {"name": "0", "door": "1", "phone": "2", "whose": "GH"}, follow=True)
    assert "有 150 行未导入" in get_body(result_page)
    assert Person.objects.get().name == "王桂芳"

    rejected_file = worker.get(f"{staged_url}left-out.csv")
    assert rejected_file["Content-Type"] == "text/csv; charset=gb18030"

    rejected_text = rejected_file.content.decode("gb18030")
    head, *rejected_rows = rejected_text.splitlines()
    assert head == "姓名,门牌,手机,哪里不对"
    assert len(rejected_rows) == 150

    corrected_content = rejected_text.replace("99-1", "3-305").encode("gb18030")
    staged_url = upload(worker, corrected_content)["Location"]
    page = worker.get(staged_url)
    result_page = worker.post(staged_url, read_form_fields(page), follow=True)
    assert "新增 150" in get_body(result_page)


def test_nothing_is_stored_when_every_row_is_wrong(town, worker):
    staged_url = upload(worker, "姓名,门牌\n王桂芳,99-1\n")["Location"]
    assert "仅导入无误的行" not in get_body(worker.get(staged_url))

    response = worker.post(staged_url, {"name": "0", "door": "1", "whose": "GH"})

    assert response.status_code == 422
    assert Person.objects.count() == 0
    assert Import.objects.count() == 0


@pytest.mark.parametrize(
    ("data", "words"),
    [
        (b"\xd0\xcf\x11\xe0" + b"x" * 99, "另存后重新上传"), (b"PK\x03\x04no", "损坏"), (b"\x00\x01\x02" * 99, "CSV"),
        ("王,3-201,1\n".encode(), "列名"), (b"a" * (10 * 1024 * 1024 + 1), "10 MB"), (b"", "文件"),
    ],
    ids=["damaged_xls", "damaged_xlsx", "binary", "no_headings", "too_large", "empty"],
)  # fmt: skip
def test_files_that_are_no_lists_are_refused_kindly(town, worker, data, words):
    page = upload(worker, data)
    assert page.status_code == 422
    assert words in get_body(page)

    uploads_folder = get_uploads_folder()
    if uploads_folder.exists():
        assert list(uploads_folder.iterdir()) == []


def test_invalid_column_mapping_cannot_be_confirmed(town, worker):
    staged_url = upload(worker)["Location"]
    for invalid_mapping in (
        {"name": "99"},
        {"name": "x"},
        {"name": ""},
        {"name": "0", "door": "0"},
        {"name": "0", "whose": "YX"},
    ):
        page = worker.get(staged_url, {"mapped": "1", **invalid_mapping})
        assert page.status_code == 200
        assert "确认导入" not in get_body(page)

    response = worker.post(staged_url, {"name": "99"})
    assert response.status_code == 422


def test_upload_is_visible_only_to_its_uploader(town, worker):
    staged_url = upload(worker)["Location"]
    colleague = sign_in_with_role("worker", town.gh, "colleague")

    colleague_preview = colleague.get(staged_url)
    colleague_import = colleague.post(staged_url, {"name": "0"})
    colleague_drop = colleague.post(f"{staged_url}drop/")
    assert colleague_preview.status_code == 404
    assert colleague_import.status_code == 404
    assert colleague_drop.status_code == 404

    own_drop = worker.post(f"{staged_url}drop/")
    assert own_drop.status_code == 302
    assert worker.get(staged_url).status_code == 404


def test_uploads_expire_after_a_day(town, worker):
    staged_url = upload(worker)["Location"]
    _, _, uuid = staged_url.rstrip("/").rpartition("/")
    somebody_else = "login:x"
    later = timezone.now() + timedelta(days=1, minutes=1)

    assert staging.find_staged_upload(uuid, owner=somebody_else, now=timezone.now()) is None

    deleted_count = staging.delete_expired_uploads(now=later)
    assert deleted_count == 1
    assert worker.get(staged_url).status_code == 404
    assert list(get_uploads_folder().iterdir()) == []

    # An unreadable file is deleted at once.
    (get_uploads_folder() / "x.json").write_text("{")
    deleted_count = staging.delete_expired_uploads(now=timezone.now())
    assert deleted_count == 1


def test_import_pages_require_the_matching_permission(town, worker, client):
    assert worker.get("/desk/import/places/").status_code == 404
    assert worker.get("/desk/import/units/").status_code == 404
    assert client.get(ADDRESS).status_code == 302
    assert "/desk/import/places/" not in get_body(worker.get(ADDRESS))


def test_filled_in_template_is_mapped_and_imported(town):
    secretary = sign_in_with_role("secretary", town.gh)
    for kind, address, row in (
        ("people", "/desk/import/people/people.csv", "王桂芳,桂花新村,3-201,,1944,A1"),
        ("places", "/desk/import/form/places.csv", "楼栋,9,9幢,GH,,,,"),
        ("units", "/desk/import/form/units.csv", "新物业,物业,GH,,,,"),
    ):
        template = secretary.get(address)
        assert template["Content-Disposition"].startswith("attachment")

        staged_url = upload(secretary, template.content + row.encode(), f"/desk/import/{kind}/")["Location"]
        page = secretary.get(staged_url)
        assert "校验通过 1 行" in get_body(page), address

        result_page = secretary.post(staged_url, read_form_fields(page), follow=True)
        assert "新增 1" in get_body(result_page)

    assert Place.objects.filter(path="BG/GH/9/").exists()
    assert secretary.get("/desk/import/form/castle.csv").status_code == 404


def test_a_list_without_rows_is_named(town, worker):
    staged_url = upload(worker, "姓名,门牌\n")["Location"]

    page = get_body(worker.get(staged_url))

    assert "没有数据" in page
    assert 'value="store"' not in page


@pytest.mark.parametrize("rows", [5, 25])
def test_preview_makes_no_query_per_row(town, worker, rows):
    text = "姓名,门牌\n" + "".join(f"人{index},3-{index + 300}\n" for index in range(rows))
    staged_url = upload(worker, text)["Location"]
    with no_query_per_row():
        page = worker.get(staged_url)

    assert f"校验通过 {rows} 行" in get_body(page)
