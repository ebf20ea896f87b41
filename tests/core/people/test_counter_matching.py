"""The counter and a pasted list ask before they make a second record of somebody.

`street.open(url, role)` opens a page as one of the staff. The role "neighbour" is the worker of the other community,
银杏社区. `street.open_branch()` opens the party branch's page, where 添加成员 takes a pasted list of new members.
"""

from __future__ import annotations

from django.urls import reverse

from mulin.apps.culture.models import SignUp
from mulin.apps.voice.models import Voice
from mulin.core.people.models import Person, RecordReview
from tests.apps.culture.activity_setup import Class
from tests.browsing import Page
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import add_neighbouring_community, get_person, import_list, open_record


def type_resident(street, role="worker", **fields):
    return street.open("/desk/people/new/", role).send(**fields)


def test_somebody_who_left_is_brought_back_under_her_old_record(street):
    open_record(street, "贺敏", "left/").submit()

    question = type_resident(street, name="贺敏", door="3-601")
    preview = question.submit(**question.choose("贺敏 · 3幢102 · 1950 年生 · 已迁出"))
    preview.submit()

    person = get_person("贺敏")
    assert (person.left_on, person.place.name) == (None, "3幢601")


def test_somebody_is_known_by_her_former_name_and_door(street):
    open_record(street, "贺敏", "edit/").submit(name="贺明", door="3-601")

    question = type_resident(street, name="贺敏", door="3-102")

    assert "贺明 · 3幢601" in question.text
    assert not Person.objects.filter(name="贺敏").exists()


def test_another_communitys_resident_is_asked_for_without_her_details(street):
    add_neighbouring_community(street)
    import_list(street, "姓名,门牌,出生年份,电话\n甄一心,1-101,1950,13800000001\n", "neighbour")

    question = type_resident(street, name="甄一心", door="3-601", birth_year="1950")
    for detail in ("银杏", "1幢101", "138****", str(get_person("甄一心").uuid)):
        assert detail not in question.response.text
    question.submit(**question.choose("本街道其他社区的居民"))

    # That answer opens a review for the other community, whose worker settles it by handing the record over.
    review = street.open(f"/desk/people/reviews/{RecordReview.objects.get().uuid}/", "neighbour")
    review.follow("已迁出，转出档案").submit()
    assert get_person("甄一心").place == street.community

    # The handover in turn opens a review for this community, to check the record that has arrived.
    assert RecordReview.objects.get().reason == "arrived"


def test_a_mere_namesake_in_another_community_is_not_asked_about(street):
    add_neighbouring_community(street)

    type_resident(street, "neighbour", name="贺敏", door="1-101", birth_year="1980")

    assert Person.objects.filter(name="贺敏").count() == 2


def test_a_report_of_somebody_who_moved_away_is_filed_under_her_record(street):
    open_record(street, "贺敏", "left/").submit()

    client = street.open("/desk/say/", "worker").client
    form_data = {"community": "BG/GH/", "heard_on": "2026-12-28", "channel": "counter", "words": "押金还没有退"}

    question = Page(client, "/desk/say/", {**form_data, "name": "贺敏", "door": "3-102"})
    question.press("保存", **question.choose("贺敏 · 3幢102"))

    assert Voice.objects.get().speaker == get_person("贺敏")


def test_a_pasted_name_of_somebody_who_died_is_asked_about(street):
    open_record(street, "贺敏", "left/").submit(died="on", on="2026-11-01")

    preview = street.open_branch().follow("添加成员").submit(text="高立群\n贺敏")

    assert "档案显示“贺敏”已去世" in preview.text


def test_a_pasted_name_with_the_telephone_of_a_dead_namesake_is_asked_about(street):
    import_list(street, "姓名,门牌,出生年份,电话\n贺敏,3-901,1930,13800000001\n")
    namesake = Person.objects.get(name="贺敏", birth_year=1930)
    street.open(f"/desk/people/{namesake.uuid}/left/").submit(died="on", on="2026-11-01")

    preview = street.open_branch().follow("添加成员").submit(text="贺敏 13800000001")

    assert "请选择“贺敏”对应的居民" in preview.text


def paste_sign_ups(street, text):
    course = Class(street.community)
    return street.open(reverse("culture:paste_sign_ups", args=[course.number]), "worker").submit(text=text)


def test_a_sign_up_of_somebody_who_moved_away_does_not_become_a_guest_unasked(street):
    open_record(street, "贺敏", "left/").submit()

    preview = paste_sign_ups(street, "1. 贺敏\n2. 高立群")

    assert "档案显示“贺敏”已迁出" in preview.text

    refusal_page = preview.send()
    assert "请为“贺敏”选择对应的人员。" in refusal_page.text
    assert not SignUp.objects.exists()


def test_a_sign_up_under_a_former_name_offers_the_resident(street):
    open_record(street, "贺敏", "edit/").submit(name="贺明")

    preview = paste_sign_ups(street, "1. 贺敏 3-102")
    assert "“贺敏”是档案中更正前的姓名" in preview.text
    preview.submit(who0="居民：贺明")

    assert SignUp.objects.get().person == get_person("贺明")


def test_a_sign_up_of_another_communitys_resident_is_asked_about_without_her_details(street):
    add_neighbouring_community(street)
    import_list(street, "姓名,门牌,出生年份,电话\n甄一心,1-101,1950,13800000001\n", "neighbour")

    preview = paste_sign_ups(street, "1. 甄一心 13800000001")

    assert "档案显示“甄一心”是其他社区的居民" in preview.text
    for detail in ("银杏", "1幢101", str(get_person("甄一心").uuid)):
        assert detail not in preview.response.text
