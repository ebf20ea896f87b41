"""A community that runs Mulin by itself, with no sub-district office and no public address.

`secretary` is the browser of 周敏, who has set up 稻香社区 (code DX). Places always form a tree, so a root place of the
same name stands in for the sub-district. Its generated code is DXA, which makes the community's path "DXA/DX/". The
two places share their name and telephone. A place's telephone field is named after its path: `phone_DXA_DX`.
"""

from __future__ import annotations

from datetime import timedelta

import lxml.html
import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.privacy.queries import get_data_controller
from mulin.apps.voice.actions import deadlines, evaluations, finishing, intake, matters, unit_actions
from mulin.apps.voice.models import EmergencyPhones, Matter, ResponseClass
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.actions import rename_place
from mulin.core.places.models import Place
from mulin.core.places.queries import clear_community_cache, is_community_alone
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from mulin.core.web.public_links import to_public_url
from tests.browsing import Page
from tests.checklist.test_steps import save_setup_step, submit_first_form, suggest_unit_name
from tests.engines.typeset.pdf_text import extract_pdf_text


def get_secretary_viewer() -> Viewer:
    return build_login_viewer(Login.objects.get(username="zhoumin"), today=timezone.localdate())


def open_matter(unit: Group | None = None) -> str:
    arguments = {"by": get_secretary_viewer(), "now": timezone.now()}
    receipt = intake.record_voice(words="路灯坏了", channel="counter", place=Place.objects.get(code="DX"), **arguments)
    number = receipt.voice.thread.number
    matters.open_matter(
        number=number, title="路灯", description="", category="shared", klass="ordinary", ask=unit, **arguments
    )
    return number


@pytest.mark.main_path("basics")
def test_the_checklist_invents_no_office_and_asks_for_no_community(secretary, django_capture_on_commit_callbacks):
    save_setup_step(secretary, "staff", lines="王芳 书记 稻香社区\n李明 社工")
    save_setup_step(secretary, "units", lines="安和物业 稻香社区")
    with django_capture_on_commit_callbacks(execute=True):
        save_setup_step(secretary, "routes")
        submit_first_form(secretary, secretary.get("/desk/setup/phones/"), phone_DXA_DX="0571-88001234")

    assert sorted(Group.objects.values_list("name", "place_path")) == [
        ("安和物业", "DXA/DX/"),
        ("稻香社区居委会", "DXA/DX/"),
    ]
    assert set(RoleGrant.objects.exclude(role="steward").values_list("place__path", flat=True)) == {"DXA/DX/"}
    assert set(Place.objects.values_list("phone", flat=True)) == {"0571-88001234"}
    assert "社区和村" not in secretary.get("/desk/setup/").text


def test_a_new_account_is_asked_neither_for_a_place_nor_offered_the_office(secretary):
    page = secretary.get("/desk/logins/new/staff/")
    submit_first_form(secretary, page, display_name="李明", username="liming", role="worker")

    assert 'name="place"' not in page.text
    assert 'value="office"' not in page.text
    assert RoleGrant.objects.get(login__username="liming").place.path == "DXA/DX/"


def test_a_new_name_is_that_of_the_whole_installation(secretary):
    rename_place(place=Place.objects.get(code="DX"), name="稻香园社区", by=get_secretary_viewer(), now=timezone.now())
    clear_community_cache()

    assert is_community_alone()
    assert set(Place.objects.values_list("name", flat=True)) == {"稻香园社区"}


def test_a_returned_matter_is_handed_outside_and_stays_open(secretary):
    save_setup_step(secretary, "units", lines="安和物业")
    number = open_matter(Group.objects.get(name="安和物业"))
    unit_actions.decline_matter(number=number, reason="是市政的灯", by=get_secretary_viewer(), now=timezone.now())
    due = timezone.localdate() + timedelta(days=5)

    form = secretary.get(f"/desk/matter/{number}/?do=refer")
    page = submit_first_form(secretary, form, where="青禾街道城管科", due=str(due))
    submit_first_form(secretary, form, where="青禾街道城管科", due=str(due))  # a double click must add nothing

    matter = Matter.objects.get()
    assert (matter.phase, matter.holder.name) == ("promised", "稻香社区居委会")
    assert list(matter.commitments.values_list("what", "due_on")) == [
        ("已转青禾街道城管科办理，社区跟进并反馈结果", due)
    ]
    assert "已保存：转外部门" in page.text
    assert list(checks.run_integrity_checks()) == []


def test_the_committee_cannot_return_a_matter(secretary):
    number = open_matter(Group.objects.get())

    with pytest.raises(Refusal, match="请使用“转外部门”"):
        unit_actions.decline_matter(number=number, reason="办不了", by=get_secretary_viewer(), now=timezone.now())


def test_unsolved_matter_comes_back_to_the_committee(secretary):
    number = open_matter(Group.objects.get())
    now = timezone.now()
    finishing.finish_matter(
        number=number, text="修了", photos=[], without_photo=True, by=get_secretary_viewer(), now=now
    )

    evaluations.record_evaluation(
        voice=number, solved=False, how="slip", comment="还不亮", by=Viewer(slips=frozenset({number})), now=now
    )

    assert Matter.objects.get().holder.name == "稻香社区居委会"
    keys = Page(secretary, f"/desk/matter/{number}/").main.xpath('.//div[contains(@class, "turn--step")]//a/text()')
    assert keys == ["转外部门", "派单"]


def test_a_late_matter_is_escalated_to_the_community_and_no_further(secretary):
    """An overdue matter is escalated by one step a run: to the community, to the office, and to the office's leaders.

    With an office, three runs would therefore take one step each. Without one, only the first step is taken.
    """
    open_matter()

    long_overdue = timezone.now() + timedelta(days=90)

    steps_per_run = [deadlines.escalate_overdue_matters(now=long_overdue) for _run in range(3)]

    assert steps_per_run == [1, 0, 0]
    # Each step writes a "late_told" entry, and this one says that the community was told.
    assert Entry.objects.filter(verb="late_told").count() == 1


def test_receipt_and_group_text_give_number_and_telephone_and_no_link(secretary):
    Place.objects.update(phone="0571-88001234")
    resident = Client(headers={"host": "127.0.0.1:8000"})
    receipt_page = resident.post("/say/", {"kind": "complaint", "key": "a" * 32, "words": "门坏了"})["Location"]
    number = open_matter()

    receipt = extract_pdf_text(resident.get(f"{receipt_page}slip.pdf").content)
    page = lxml.html.fromstring(secretary.get(f"/post/{number}/").text)
    group_text = page.xpath("string(//main//textarea)")
    picture = secretary.get(page.xpath("//main//img/@src")[0])

    assert "88001234" in receipt
    assert "127.0.0.1" not in receipt
    assert "扫码" not in receipt
    assert group_text.endswith(f"电话：0571-88001234\n编号：{number}")
    assert picture["Content-Type"] == "image/png"


def test_a_link_made_at_the_computer_itself_takes_the_public_address(settings):
    settings.MULIN_PRIVATE_HOSTS = ["127.0.0.1"]
    settings.MULIN_PUBLIC_ORIGIN = "https://mulin.example.cn"

    assert to_public_url("http://127.0.0.1:8000/slip/?number=1") == "https://mulin.example.cn/slip/?number=1"


@pytest.mark.parametrize(
    "path", ["/say/", "/matters/", "/calendar/", "/must-report/", "/desk/people/new/", "/desk/tickets/?do=new"]
)
def test_no_page_asks_which_community(secretary, path):
    page = lxml.html.fromstring(secretary.get(path).text)

    assert page.xpath("//main//form|//main//nav")
    assert page.xpath("//select[option[contains(., '稻香社区')]]/@name") == []


def test_a_resident_is_registered_in_the_only_community(secretary):
    submit_first_form(secretary, secretary.get("/desk/people/new/"), name="赵桂明")

    assert Person.objects.get(name="赵桂明").place.path == "DXA/DX/"


def test_the_committee_answers_for_personal_data(secretary):
    assert get_data_controller().name == "稻香社区居委会"


def test_the_community_s_own_telephone_is_not_given_as_that_of_the_office(secretary):
    Place.objects.update(phone="0571-88001234")
    clear_community_cache()

    links = lxml.html.fromstring(secretary.get("/must-report/").text).xpath("//main//a[starts-with(@href, 'tel:')]")

    # These are the police, and the public hotline that stands in for a sub-district office without a number.
    assert [link.get("href") for link in links] == ["tel:110", "tel:12345"]


def test_a_deadline_rule_asks_only_when_the_community_is_reminded(secretary):
    # The `tell_` fields are the hours after a deadline at which each level is told. Without an office the form has
    # only the first, and copies it to the other two.
    form = secretary.get("/desk/rules/ordinary/?do=set")
    submit_first_form(secretary, form, tell_community="100", source="本地规定")

    rule = ResponseClass.objects.filter(code="ordinary").latest("pk")
    assert "上报街道" not in form.text
    assert (rule.tell_community, rule.tell_office, rule.tell_leaders) == (100, 100, 100)


def test_the_only_firm_gets_the_repairs_although_no_place_was_typed(secretary, django_capture_on_commit_callbacks):
    save_setup_step(secretary, "units", lines="安和物业")
    with django_capture_on_commit_callbacks(execute=True):
        save_setup_step(secretary, "routes")

    assert suggest_unit_name("DXA/DX/", "shared") == "安和物业"


def test_a_new_activity_belongs_to_the_only_community(secretary):
    page = lxml.html.fromstring(secretary.get("/desk/activities/new/").text)

    (place_field,) = page.xpath("//form//*[@name='place']")
    assert (place_field.get("type"), place_field.get("value")) == ("hidden", "DXA/DX/")


def test_with_sms_the_checklist_asks_for_a_duty_mobile_and_takes_the_hours(secretary, settings):
    settings.MULIN_SMS = "console"
    save_setup_step(secretary, "units", lines="安和物业 稻香社区")
    form_page = secretary.get("/desk/setup/phones/")
    checklist = submit_first_form(secretary, form_page, phone_DXA_DX="0571-88001234", hours_DXA_DX="工作日 8:30-17:00")

    assert "尚无值班手机：稻香社区" in checklist.text
    assert Group.objects.get(name="稻香社区居委会").hours == "工作日 8:30-17:00"

    form_page = secretary.get("/desk/setup/phones/")
    assert "座机收不到短信，请" in submit_first_form(secretary, form_page, mobile_DXA_DX="0571-88001234").text
    assert "尚无值班手机" not in submit_first_form(secretary, form_page, mobile_DXA_DX="13800000001").text

    # A form that sends only the telephone, as before the other fields existed, leaves those alone.
    secretary.post("/desk/setup/phones/", {"phone_DXA_DX": "0571-88005678"})
    assert EmergencyPhones.objects.get().duty == "13800000001"
    assert Group.objects.values_list("phone", "hours").get(name="稻香社区居委会") == (
        "0571-88005678",
        "工作日 8:30-17:00",
    )
