"""Somebody dies in the middle of the work: later acts are asked about, and open work says so until it is undone."""

from __future__ import annotations

from django.urls import reverse
from time_machine import TimeMachineFixture

from mulin.apps.culture.models import Presence
from mulin.apps.voice.models import Evaluation, Voice
from mulin.core.people.models import Person
from tests.browsing import Page
from tests.mission.installation import COLLEAGUE, SECRETARY, WORKER, Installation

CONFIRM = "已核对，仍然登记"


def record_death(site: Installation, name: str, day: str = "2026-12-01") -> None:
    site.open(f"/desk/people/{Person.objects.get(name=name).uuid}/left/", SECRETARY).submit(on=day, died="on")


def undo_death(site: Installation, name: str) -> None:
    site.open(reverse("people:back", args=[Person.objects.get(name=name).uuid]), SECRETARY).submit()


def open_tasks(site: Installation) -> Page:
    return site.open("/desk/?view=all", WORKER)


def test_a_mediation_asks_about_a_dead_party(site: Installation, time_machine: TimeMachineFixture) -> None:
    form = site.open("/mediation/", SECRETARY).follow("登记纠纷")
    case = form.submit(first="高立群", second="贺敏", text="楼上漏水", mediator="桂明月")
    site.move_to(time_machine, "2026-12-05T09:00")
    record_death(site, "贺敏", "2026-12-03")
    assert "高立群 · 贺敏（已去世）" in site.open("/mediation/", SECRETARY).text

    case = site.open(case.url, SECRETARY).follow("登记答复").submit(party=1, answer="private")
    question = case.follow("登记答复").send(party=2, answer="private")
    assert "档案显示“贺敏”已去世（12月3日）。请核对人员和日期。" in question.text
    assert question.send().status == 422  # a second press is no answer

    # The answer outlasts a mistake in another field.
    incomplete = question.send(answer=[], **question.choose(CONFIRM))
    case = incomplete.submit(answer="private")

    assert CONFIRM in case.follow("登记调解经过").send(on="2026-12-03", text="双方都到了").text
    case.follow("登记调解经过").submit(on="2026-12-02", text="双方都到了")

    undo_death(site, "贺敏")
    assert "已去世" not in site.open("/mediation/", SECRETARY).text


def test_a_roll_call_asks_about_the_dead(site: Installation, time_machine: TimeMachineFixture) -> None:
    form = site.open("/desk/activities/new/", WORKER)
    activity = form.submit(
        kind="course", title="手机课", day="2026-12-03", starts="14:00", ends="15:00", spot="活动室", then_post=[]
    )
    for name in ("高立群", "贺敏"):
        activity.open("sign-ups/?do=come").submit(who=name)

    site.move_to(time_machine, "2026-12-05T09:00")
    record_death(site, "贺敏", "2026-12-02")
    record_death(site, "高立群", "2026-12-04")
    roll_call = site.open(activity.url, WORKER).open_first_row().open("?do=roll")
    assert "贺敏（已去世）" in roll_call.text
    assert "高立群（已去世）" not in roll_call.text

    question = roll_call.send(rest="on")
    assert "档案显示“贺敏”已去世（12月2日）。" in question.text

    question.submit(**{f"m-{Person.objects.get(name='贺敏').uuid.hex}": "0"})
    assert [presence.who for presence in Presence.objects.all()] == ["高立群"]


def test_a_dead_speakers_task_and_call_back_say_so(site: Installation) -> None:
    words = "高立群说，楼道里有很浓的煤气味。"
    diary = site.open("/desk/diary/", WORKER).press("保存", text=words, door="1幢101")
    diary.follow(words).follow("登记为诉求").submit()

    record_death(site, "高立群")
    assert "（反映人已迁出或去世）" in open_tasks(site).text
    on_behalf = site.open(reverse("voice:hers", args=[Voice.objects.get().thread.number]), WORKER)
    assert CONFIRM in on_behalf.send(what="withdraw").text
    undo_death(site, "高立群")
    assert "（反映人已迁出或去世）" not in open_tasks(site).text

    report = site.open(reverse("voice:pile"), WORKER).open_first_row()
    matter = report.follow("受理").press("受理", title="楼道有异味", category="shared", ask="安和物业")
    matter.follow("办结").press("办结", text="修好了", without_photo="on", told_by="负责人")
    call = site.open("/desk/calls/", COLLEAGUE).follow("登记回访")
    record_death(site, "高立群")
    assert "反映人已迁出或去世，无需回访。" in site.open(call.url, COLLEAGUE).text
    assert CONFIRM in call.send(call.url, rung="later").text

    question = Page(call.client, call.url, {"solved": "yes", "heard": "yes", "how": "phone", "key": "k" * 32})
    assert not Evaluation.objects.exists()
    question.press("保存回访", **question.choose(CONFIRM))
    assert Evaluation.objects.get().solved


def start_pair(site: Installation) -> None:
    site.import_list(
        "helpers", WORKER, "姓名,门牌,以什么身份,会帮什么,培训管到哪天", "许志远,2幢106,党员,有人说说话,2027-12-01"
    )
    headings = "姓名,门牌,需要帮什么,有多要紧,多久去一次,本人签了字"
    site.import_list("homes", WORKER, headings, "高立群,1幢101,有人说说话,家里帮不上多少,每月一次,是")
    site.open("/desk/care/pairing/", WORKER).follow("生成结对方案").submit().follow("采用方案").submit()
    form = site.open("/desk/care/answers/", WORKER)
    form.submit(**form.choose("愿意：高立群", "愿意：许志远"))


def test_a_slip_counts_only_until_the_death(site: Installation, time_machine: TimeMachineFixture) -> None:
    start_pair(site)
    form = site.open("/desk/care/week/", WORKER)
    form.submit(**form.choose("已约定"))  # for 2 December
    site.move_to(time_machine, "2026-12-04T15:00")
    form = site.open("/desk/care/slips/", WORKER)
    (outcome_field,) = form.main.xpath(".//select/@name")

    record_death(site, "高立群", "2026-12-01")
    assert "此后的服务不能登记" in form.send(**{outcome_field: "都好"}).text

    record_death(site, "高立群", "2026-12-03")
    assert "已录入 1 张回条" in form.submit(**{outcome_field: "都好"}).text


def test_only_the_living_side_of_a_pair_is_to_be_told(site: Installation) -> None:
    start_pair(site)
    record_death(site, "高立群")
    tasks = open_tasks(site).text
    assert "结对一方已迁出或去世，需告知另一方" in tasks
    assert "高立群（已去世）" in tasks
    undo_death(site, "高立群")
    assert "去世" not in open_tasks(site).text

    leave = site.open(reverse("care:away_for", args=[Person.objects.get(name="许志远").uuid]), WORKER)
    record_death(site, "许志远")
    for action in ("away", "back"):
        assert "档案显示“许志远”已去世（12月1日）。无法办理。" in leave.send(do=action, last_on="2026-12-09").text

    undo_death(site, "许志远")
    leave.submit(last_on="2026-12-09")


def test_a_dead_resident_is_asked_about_before_she_is_printed_as_a_contact(small_site: Installation) -> None:
    small_site.open(f"/desk/people/{Person.objects.get(name='贺敏').uuid}/left/", WORKER).submit(died="on")

    page = small_site.open("/desk/care/contacts/?do=add", WORKER).send(name="贺敏", phone="13900001111")

    assert "档案显示“贺敏”已去世" in page.text
    assert "贺敏" not in small_site.open("/desk/care/contacts/", WORKER).text
