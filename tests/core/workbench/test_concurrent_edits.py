"""An edit form applies only what its user changed, and shows both values where a colleague changed the same.

The hidden field `opened_with` is a snapshot of the values with which the form was opened. `based_on` is the version of
the record, by which an action refuses an outdated form.
"""

from __future__ import annotations

from datetime import date
from functools import partial

import pytest
from django import forms
from django.test import RequestFactory
from django.urls import reverse

from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.apps.press.models import Identity
from mulin.core.dates import to_local_date
from mulin.core.forms.concurrent_edits import bind_edit_form, get_form_snapshot
from mulin.core.forms.fields import DayField
from tests.apps.culture.activity_setup import Class
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_record

pytestmark = pytest.mark.both_databases

OPENED = {
    "title": "讲座",
    "day": date(2026, 12, 1),
    "text": "一\n二",
    "public": True,
    "needs": ["a", "b"],
    "based_on": "1",
}
UNTOUCHED = {**OPENED, "text": "一\r\n二", "public": "on"}  # the same values, as a browser posts them
ABSENT = "0"  # a mark in a roll call: 未到
EXCUSED = "2"  # 请假


class EventForm(forms.Form):
    title = forms.CharField()
    day = DayField()
    text = forms.CharField(required=False, widget=forms.Textarea)
    public = forms.BooleanField(required=False)
    needs = forms.MultipleChoiceField(choices=[(code, code) for code in "abcd"], required=False)
    based_on = forms.CharField(widget=forms.HiddenInput)


def send_stale_form(colleague_changes, own_changes):
    posted_values = {**UNTOUCHED, **own_changes, "opened_with": get_form_snapshot(EventForm(initial=OPENED))}
    stored_values = {**OPENED, **colleague_changes, "based_on": "2"}
    return bind_edit_form(partial(EventForm, initial=stored_values), RequestFactory().post("/", posted_values))


@pytest.mark.parametrize("theirs", [{"day": date(2026, 12, 2)}, {"text": ""}, {"text": "三"}, {"public": False}])
def test_an_untouched_field_takes_the_colleagues_value(theirs):
    form = send_stale_form(colleague_changes=theirs, own_changes={"title": "义诊"})

    assert form.is_valid()
    assert form.cleaned_data["title"] == "义诊"
    # The colleague's change is merged in, so the form now carries the stored version and will not be refused.
    assert form.cleaned_data["based_on"] == "2"
    for name, value in theirs.items():
        assert form.cleaned_data[name] == value


def test_ticks_are_merged_one_by_one():
    # "a" and "b" were ticked. The colleague swaps "a" for "c", and the user swaps "b" for "d".
    form = send_stale_form(colleague_changes={"needs": ["b", "c"]}, own_changes={"needs": ["a", "d"]})

    assert form.is_valid()
    assert sorted(form.cleaned_data["needs"]) == ["c", "d"]


def test_the_same_change_by_both_is_no_conflict():
    form = send_stale_form(colleague_changes={"title": "义诊"}, own_changes={"title": "义诊"})
    assert form.is_valid()


def test_conflict_shows_both_values_and_a_second_submit_saves_the_own(street):
    own_form = open_record(street, "贺敏", "edit/")
    open_record(street, "贺敏", "edit/", "colleague").submit(name="贺明", birth_year="1951")

    conflict = own_form.send(name="贺民")
    assert "同事刚将此项改为“贺明”，您填写的是“贺民”" in conflict.text
    assert get_person("贺明").birth_year == 1951

    conflict.submit()
    assert get_person("贺民").birth_year == 1951


def test_a_telephone_that_both_replaced_is_shown_masked(street):
    own_form = open_record(street, "贺敏", "edit/")
    open_record(street, "贺敏", "edit/", "colleague").submit(phone="13800000001")

    conflict = own_form.send(phone="13900000002")

    assert "改为“138****0001”，您填写的是“13900000002”" in conflict.text
    assert get_person("贺敏").phone == "13800000001"


def test_a_duty_phone_that_both_replaced_shows_both(street):
    own_form = street.open("/desk/emergency-phones/", "office")
    street.open("/desk/emergency-phones/", "office").submit(duty_BG_GH="13800000001")

    conflict = own_form.send(duty_BG_GH="13900000002")

    assert "改为“13800000001”，您填写的是“13900000002”" in conflict.text


def test_a_new_spot_keeps_a_colleagues_postponement(street):
    plan = {
        "kind": "lecture",
        "title": "讲讲血糖",
        "day": "2027-01-20",
        "starts": "09:00",
        "ends": "10:00",
        "spot": "东门",
    }
    activity_page = street.open("/desk/activities/new/", "worker").submit(**plan, then_post=[])
    url = activity_page.url + "1/?do=move"  # its first occasion
    own_form = street.open(url, "worker")
    street.open(url).submit(day="2027-01-21", why="老师改期")

    own_form.submit(spot="西门", why="东门修路")

    occasion = Occasion.objects.get()
    assert (to_local_date(occasion.starts_at), occasion.spot) == (date(2027, 1, 21), "西门")


def start_article(street):
    article_page = street.open(reverse("press:new"), "worker").submit(title="路灯亮了", text="东门的路灯修好了。")
    return article_page.url + "?do=edit"


def test_a_new_headline_keeps_a_colleagues_text(street):
    url = start_article(street)
    own_form = street.open(url, "worker")
    street.open(url).submit(text="东门和西门的路灯都修好了。")

    saved_page = own_form.submit(title="两盏路灯亮了")

    assert "两盏路灯亮了" in saved_page.text
    assert "东门和西门的路灯都修好了。" in saved_page.text


def test_an_article_that_both_rewrote_shows_the_differences_before_it_is_saved(street):
    url = start_article(street)
    own_form = street.open(url, "worker")
    ending = "晚上回家的居民不用再摸黑走路了，物业答应以后每个月检查一遍，坏了当天就换。"
    street.open(url).submit(text=f"西门的路灯修好了，{ending}")

    conflict = own_form.send(text=f"北门的路灯修好了，{ending}")

    assert conflict.main.xpath(".//del/text()") == ["北门的路灯修好了，"]
    assert conflict.main.xpath(".//ins/text()") == ["西门的路灯修好了，"]

    saved_page = conflict.submit()
    assert "北门的路灯修好了" in saved_page.text


def test_a_logo_keeps_a_colleagues_colour_and_names_both_where_they_differ(street):
    url = reverse("press:face", args=["GH"])
    name_form = street.open(url, "office")
    colour_form = street.open(url, "office")
    street.open(url).submit(hue="250")

    name_form.submit(name="桂花邻里")
    conflict = colour_form.send(hue="22")

    assert list(Identity.objects.values_list("name", "hue")) == [("桂花邻里", 250)]
    assert "改为“天蓝”，您填写的是“石榴红”" in conflict.text


def open_roll_call_twice(street):
    """Record that two people came, and return the form for correcting that as a worker and a colleague opened it."""
    course = Class(street.community, day=-5)
    course.sign_up(street.people["贺敏"], street.people["高立群"])
    url = f"/desk/activities/{course.number}/1/?do=roll"
    street.open(url).submit(rest="on")  # `rest` says that everybody without a mark has come
    return street.open(url, "worker"), street.open(url, "colleague")


def build_roll_call_field(name, value):
    return {f"m-{get_person(name).uuid.hex}": value}


def list_attendees():
    return sorted(presence.who for presence in Presence.objects.all())


def test_two_corrections_of_a_roll_call_are_both_kept(street):
    own_form, colleague_form = open_roll_call_twice(street)
    colleague_form.submit(**build_roll_call_field("贺敏", ABSENT), others="段建军", guests="3")

    own_form.submit(**build_roll_call_field("高立群", EXCUSED))

    assert list_attendees() == ["段建军"]
    assert Occasion.objects.get().came == 4  # 段建军 and three guests
    # `excused` lists the numbers of the occasions from which a person is excused; this roll call is of occasion 1.
    assert SignUp.objects.get(person__name="高立群").excused == "1"


def test_a_mark_that_both_changed_shows_both(street):
    own_form, colleague_form = open_roll_call_twice(street)
    colleague_form.submit(**build_roll_call_field("贺敏", ABSENT), others="段建军")

    conflict = own_form.send(**build_roll_call_field("贺敏", EXCUSED))
    assert "贺敏：同事刚将此项改为“未到”，您填写的是“请假”" in conflict.text.replace(" ", "")

    conflict.submit()
    assert list_attendees() == ["段建军", "高立群"]
    assert SignUp.objects.get(person__name="贺敏").excused == "1"  # the number of the occasion


def test_a_corrected_day_of_death_survives_a_form_opened_before(street):
    open_record(street, "贺敏", "left/").submit(died="on", on="2026-11-01")
    own_form = open_record(street, "贺敏", "left/")
    open_record(street, "贺敏", "left/", "colleague").submit(on="2026-11-03")

    own_form.send()

    assert get_person("贺敏").left_on == date(2026, 11, 3)


def test_a_summary_that_both_wrote_is_quoted_in_one_line(street):
    course = Class(street.community, day=-5)
    street.open(f"/desk/activities/{course.number}/1/?do=roll").submit(guests="3")
    url = f"/desk/activities/{course.number}/?do=report"
    own_form = street.open(url, "worker")
    street.open(url).submit(outcome="来了三位\n都学会了")

    conflict = own_form.send(outcome="下月再办")

    assert "改为“来了三位 都学会了”，您填写的是“下月再办”" in conflict.response.text
