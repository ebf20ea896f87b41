"""From an empty installation to the first report, through the pages of the checklist."""

from __future__ import annotations

import lxml.html
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions.routes import add_assignment_route
from mulin.apps.voice.models import Route
from mulin.apps.voice.queries.routes import suggest_responsible_units
from mulin.checklist.models import Setup
from mulin.core.access import pending_sign_in
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import list_units_for_place
from mulin.core.jobs.models import Job
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.operations.backup.recovery_key import derive_recovery_key
from mulin.operations.create_admin import create_or_reset_admin
from tests.core.access.sign_in_steps import sign_in


@pytest.fixture
def admin(db):
    create_or_reset_admin(name="周敏", username="steward", street_name="百果街道", code="BG", now=timezone.now())
    client = Client()
    sign_in(client, Login.objects.get())
    return client


def submit_first_form(client, answer, **typed):
    """Send the page's first form as a browser would."""
    page = lxml.html.fromstring(answer.content.decode())
    form = page.xpath("//main//form[@method='post']")[0]
    query = answer.request.get("QUERY_STRING", "")
    url = f"{answer.request['PATH_INFO']}?{query}"
    return client.post(url, dict(form.form_values()) | typed, follow=True)


def save_setup_step(client, step, **typed):
    preview = submit_first_form(client, client.get(f"/desk/setup/{step}/"), **typed)
    assert "尚未保存" in preview.text
    return submit_first_form(client, preview)


def list_done_steps(client):
    return [step.name for step in client.get("/desk/setup/").context["steps"] if step.done]


def suggest_unit_name(path, category):
    suggestions = suggest_responsible_units(
        path, [category], units=list_units_for_place(path), day=timezone.localdate()
    )
    return suggestions[category].unit.name


def test_a_backup_from_before_the_residents_ticks_nothing(admin):
    submit_first_form(admin, admin.get("/desk/setup/backup/"))
    Job.objects.filter(kind="backup").update(state="done", ended_at=timezone.now())

    assert list_done_steps(admin) == []
    assert "导入名单后请重新备份" in admin.get("/desk/setup/").text

    # Whatever the state of its steps, the checklist also links to the page on which features are switched on.
    assert 'href="/desk/practices/">功能开关</a></p>' in admin.get("/desk/setup/").text


def test_each_step_is_ticked_once_it_is_done(
    admin, django_capture_on_commit_callbacks, settings, monkeypatch, tmp_path
):
    assert pending_sign_in.get_landing_url(Login.objects.get()) == "/desk/setup/"
    assert list_done_steps(admin) == []

    # Communities.
    save_setup_step(admin, "communities", lines="1、桂花社区 0571-88001234\n荷塘村")
    assert sorted(Place.objects.values_list("path", "kind")) == [
        ("BG/", "street"),
        ("BG/GH/", "community"),
        ("BG/HT/", "village"),
    ]

    # Staff: the step is done only once the page of slips is confirmed.
    slips_page = save_setup_step(admin, "staff", lines="王芳 书记 桂花社区")
    assert list_done_steps(admin) == ["communities"]
    submit_first_form(admin, slips_page)

    # Residents: one caller at the counter is not the roll.
    Person.objects.create(
        name="来访者", place_path="BG/GH/", place=Place.objects.get(path="BG/GH/"), added_at=timezone.now()
    )
    assert "residents" not in list_done_steps(admin)
    upload_page = submit_first_form(admin, admin.get("/desk/setup/office/?then=imports:people"))
    assert upload_page.request["PATH_INFO"] == "/desk/import/people/"
    rows = "姓名,社区,住址\n赵春兰,桂花社区,桂花园3幢2单元201室\n钱秋生,桂花社区,银河苑3幢101\n孙冬梅,荷塘村,六组1号\n"
    preview = admin.post("/desk/import/people/", {"file": SimpleUploadedFile("名单.csv", rows.encode())}, follow=True)
    assert "桂花社区 · 桂花园" in preview.text
    submit_first_form(admin, preview, do="store")
    assert Place.objects.filter(kind="door").count() == 3

    # Units, and the routes to them.
    save_setup_step(admin, "units", lines="安和物业 0571-88005678 桂花园")
    names = {"安和物业", "百果街道办事处", "桂花社区居委会", "荷塘村委会"}
    assert set(Group.objects.values_list("name", flat=True)) == names

    with django_capture_on_commit_callbacks(execute=True):
        save_setup_step(admin, "routes")
    # The compounds got the codes GHY (桂花园) and YHY (银河苑), and the property company serves only the first. By
    # default it gets reports about shared facilities, and the office those about schools. Complaints about property
    # services ("property") go to the committee, because no firm should judge complaints about itself.
    assert suggest_unit_name("BG/GH/GHY/", "shared") == "安和物业"
    assert suggest_unit_name("BG/GH/YHY/", "shared") == "桂花社区居委会"
    assert suggest_unit_name("BG/GH/GHY/", "property") == "桂花社区居委会"
    assert suggest_unit_name("BG/HT/", "school") == "百果街道办事处"

    route_count = Route.objects.count()
    save_setup_step(admin, "routes")
    assert Route.objects.count() == route_count

    with django_capture_on_commit_callbacks(execute=True):
        save_setup_step(admin, "routes", category_shared="committee")
    assert suggest_unit_name("BG/GH/GHY/", "shared") == "桂花社区居委会"

    # Phones.
    submit_first_form(admin, admin.get("/desk/setup/phones/"), phone_BG="0571-88000000", phone_BG_HT="0571-88003333")
    assert Group.objects.get(name="荷塘村委会").phone == "0571-88003333"

    # The backup counts once its job is done; then comes the first report.
    submit_first_form(admin, admin.get("/desk/setup/backup/"))
    assert list_done_steps(admin) == ["communities", "staff", "residents", "units", "routes", "phones"]
    finished_job_count = Job.objects.filter(kind="backup").update(state="done", ended_at=timezone.now())
    assert finished_job_count == 1

    report_fields = {
        "community": Place.objects.get(code="GH").pk,
        "kind": "complaint",
        "key": "a" * 32,
        "words": "路灯不亮了",
    }
    response = Client().post("/say/", report_fields)
    assert response.status_code == 302
    assert len(list_done_steps(admin)) == 8  # the six above, the backup and the first report
    assert pending_sign_in.get_landing_url(Login.objects.get(username="steward")) == "/desk/setup/"

    # A second place for backups and the confirmed recovery key end the checklist.
    settings.HOME = tmp_path
    monkeypatch.setenv("MULIN_BACKUP_COPY_DIR", str(tmp_path / "copy"))
    recovery_key = derive_recovery_key(settings.SECRET_KEY)
    assert "second_place" not in list_done_steps(admin)
    submit_first_form(admin, admin.get("/desk/setup/backup/key/check/"), recovery_key=recovery_key)
    assert len(list_done_steps(admin)) == 9
    assert pending_sign_in.get_landing_url(Login.objects.get(username="steward")) == "/desk/"


def test_upgraded_installation_does_not_land_on_the_checklist(admin):
    Setup.objects.all().delete()
    create_or_reset_admin(name="周敏", username="steward", street_name="", code="", now=timezone.now())
    assert pending_sign_in.get_landing_url(Login.objects.get()) == "/desk/"


def test_administrator_can_dismiss_the_checklist(admin):
    admin.post("/desk/setup/end/")
    assert pending_sign_in.get_landing_url(Login.objects.get()) == "/desk/"


def test_a_doubtful_line_is_named_and_nothing_is_stored(admin):
    response = admin.post("/desk/setup/communities/", {"lines": "荷塘村\n桂花新村"})
    assert response.status_code == 422
    assert "第 2 行“桂花新村”：无法判断“桂花新村”是社区还是村" in response.text
    assert Place.objects.count() == 1


@pytest.mark.parametrize(
    ("line", "expected_places"),
    [
        ("桂花社区居委会\t0571-8800 1234", [("桂花社区", "community", "GH")]),
        ("荷塘村村民委员会 hta", [("荷塘村", "village", "HTA")]),
        ("桂花新村 社区", [("桂花新村社区", "community", "GHXC")]),
        ("桂花社区、观湖社区", [("桂花社区", "community", "GH"), ("观湖社区", "community", "GHA")]),
    ],
)
def test_communities_are_read_as_people_write_them(admin, line, expected_places):
    save_setup_step(admin, "communities", lines=line)

    _street, *communities = Place.objects.order_by("path").values_list("name", "kind", "code")
    assert communities == expected_places

    response = admin.post("/desk/setup/communities/", {"lines": line})
    assert "所填内容均已登记" in response.text


def test_lines_changed_after_the_preview_are_shown_again(admin):
    preview = submit_first_form(admin, admin.get("/desk/setup/communities/"), lines="荷塘村")

    response = submit_first_form(admin, preview, lines="柳园社区")

    assert "尚未保存" in response.text
    assert Place.objects.count() == 1


def test_the_administrator_of_one_community_has_no_checklist(admin):
    save_setup_step(admin, "communities", lines="荷塘村")
    save_setup_step(admin, "staff", lines="王芳 管理员 荷塘村 wangfang")
    login = Login.objects.get(username="wangfang")
    local_admin = sign_in(Client(), login)

    assert pending_sign_in.get_landing_url(login) == "/desk/"
    for step in ("", "communities/", "staff/", "units/", "routes/", "phones/", "backup/", "office/", "end/"):
        assert local_admin.get(f"/desk/setup/{step}").status_code == 404, step


def test_manually_added_route_is_kept(admin):
    save_setup_step(admin, "communities", lines="荷塘村")
    save_setup_step(admin, "units", lines="自来水公司")
    water = Group.objects.get(name="自来水公司")
    village = Place.objects.get(code="HT")
    now = timezone.now()
    by = build_login_viewer(Login.objects.get(), today=timezone.localdate())
    add_assignment_route(
        place=village, category="school", unit=water, starts_on=timezone.localdate(), source="村里定的", by=by, now=now
    )
    save_setup_step(admin, "routes")

    assert list(Route.objects.filter(category="school").values_list("unit__name", "ends_on")) == [("自来水公司", None)]


def test_the_checklist_names_the_features_that_are_on_at_first(admin):
    assert "默认仅启用诉求、居民档案、公告和登记表等基本功能。" in admin.get("/desk/setup/").text
