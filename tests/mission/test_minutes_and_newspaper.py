"""A meeting's Word record and a thin month's newspaper, in a community with two staff."""

from __future__ import annotations

from django.utils import timezone

from mulin.apps.press.models import Issue
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.consents import withdraw_consent
from mulin.core.people.models import Person
from tests.browsing import Page
from tests.mission.installation import PASSER_BY, SECRETARY, WORKER, Installation, finish_job
from tests.mission.test_meetings_afterwards import FIRST, MEMBERS, SECOND, call_past_meeting, fill_row
from tests.new_street import build_photo, read_word_text


def hold_council(site: Installation) -> tuple[Page, Page]:
    """Call a council of nine and write it up with a photo; return its own page and that in the work log."""
    council = call_past_meeting(site, "council")
    council.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(MEMBERS))
    form = council.follow("补记")
    record = form.submit(
        posted_on="2026-11-25",
        material_on="2026-11-25",
        photo=build_photo(),
        **form.choose(*MEMBERS[:7]),
        **fill_row("role", 0, chair=FIRST, recorder=WORKER),
        **fill_row("vote", 1, text="车棚加两排插座", yes=6, no=1, mover=FIRST, seconder=SECOND),
    )
    return council, record


def test_the_word_record_is_the_draft_and_then_the_posted_minutes(small_site: Installation) -> None:
    council, record = hold_council(small_site)

    paper = read_word_text(record.follow("下载台账").content)
    assert paper.startswith("桂花社区居民议事会记录")
    assert "主持人|高立群|记录人|王芳" in paper
    assert "未到人员|钱美芳、孙国平" in paper
    assert "赞成 6 票，反对 1 票" in paper
    assert "：通过：" not in paper

    council.open("?do=minutes").submit(text="车棚改造纪要\n列席：物业经理\n一、车棚\n插座装在东墙。")
    paper = read_word_text(record.follow("下载台账").content)
    assert "列　　席|物业经理\n主要内容|一、车棚\n插座装在东墙。" in paper


def test_a_decision_is_ticked_beside_weightier_results_and_is_news_on_the_home_page(small_site: Installation) -> None:
    council, _record = hold_council(small_site)
    for day in (1, 2, 3):
        form = small_site.open("/desk/worklog/new/", WORKER)
        form.submit(category="talk", title=f"{day}幢恳谈会", day=f"2026-11-0{day}", headcount=40, agreed="修路")

    summary = small_site.open("/desk/worklog/summary/?from=2026-11-01&to=2026-11-30&save=docx", SECRETARY)
    paper = read_word_text(summary.content)
    assert (paper.count("议定：修路"), paper.count("车棚加两排插座")) == (3, 1)

    home = small_site.open("/community/GH/", PASSER_BY)
    (link,) = home.main.xpath(".//section[@aria-labelledby='news']//a")
    assert "议定：车棚加两排插座" in link.text_content()
    assert link.get("href") == council.url.removeprefix("/desk")


def test_a_thin_month_offers_a_notice_and_prints_a_photo_only_with_consent(small_site: Installation) -> None:
    hold_council(small_site)
    proof = finish_job(small_site.open("/desk/newspaper/new/", SECRETARY).submit())
    assert "本期稿件不足三篇" in proof.text
    assert "有照片可选" in proof.text
    assert "车棚加两排插座" in proof.follow("改发公告").submit().text

    form = proof.follow("编辑")
    _unchanged, photo = form.main.xpath(".//input[@name='photo']/@value")
    form = form.send(photo=photo, title="车棚要有插座了", text="议事会通过了。\n“早该装了。”——一位居民")
    assert "请说明所选照片中有没有能认出的人" in form.text
    proof = finish_job(form.submit(people="agreed", shown=FIRST, caption="议事会现场"))

    (piece,) = Issue.objects.get().pieces
    assert (piece.title, piece.photo.caption) == ("车棚要有插座了", "议事会现场（照片上：高立群）")
    photo_url = f"/photo/{piece.photo.file}/"
    assert small_site.open(photo_url, PASSER_BY).status == 404

    form = small_site.open(proof.url, WORKER).follow("审定出版").send()
    assert "引用的话已征得本人同意" in form.text
    form.submit(quotes_agreed="on")
    assert small_site.open(photo_url, PASSER_BY).status == 200

    withdraw_consent(person=Person.objects.get(name=FIRST), purpose="photo", by=SYSTEM, now=timezone.now())
    assert small_site.open(photo_url, PASSER_BY).status == 404
    assert Issue.objects.get().pieces[0].photo is None
