"""An installation without the demo: three communities from the guide's tables, no map, every link of every role."""

from __future__ import annotations

import io
import re
from base64 import b32decode
from collections import Counter, deque
from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from urllib.parse import parse_qs, urlsplit

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django_otp.oath import TOTP

from mulin.core.jobs.running import run_next_job
from mulin.project import cli
from tests.browsers import read_logins_once
from tests.fast_hasher import use_quick_hasher
from tests.trust.crawler import Form, Page, identify_page

pytestmark = [pytest.mark.django_db, pytest.mark.full, pytest.mark.usefixtures("_unset_paper")]

PLACES = """类别,代号,名称,在哪里下面,电话
社区,GH,桂花社区,,0571-88000001
社区,LY,柳园社区,,
村,HT,荷塘村,,
楼栋,3,3幢,GH,
户,201,201室,GH/3,
楼栋,7,7幢,LY,
户,201,201室,LY/7,
楼栋,1,1组,HT,
"""
UNITS = """名称,类别,在哪里
百果街道办事处,街道办事处,
桂花社区居委会,居委会,GH
柳园社区居委会,居委会,LY
荷塘村村委会,村委会,HT
桂花物业,物业,GH
"""
PEOPLE = """姓名,社区或村,门牌,出生年份
王桂芳,桂花社区,3-201,1948
闻采薇,柳园社区,7-201,
何田,荷塘村,1组5号,1960
"""
STAFF = {
    "office": "百果街道",
    "deputy": "百果街道",
    "callback": "百果街道",
    "secretary": "桂花社区",
    "worker": "桂花社区",
    "election": "柳园社区",
    "accountant": "荷塘村",
}
# A door without its building, the hotline as a duty telephone, a placeholder date, or Python's None
INVENTED = re.compile(r"(?<![幢楼元])201室|(?:值班|电话|街道|打)\s+12345|2000年1月1日|\bNone\b")
PERSON_LINK = re.compile(r"people/([\w-]{36})/$")


def build_page(response: Any, requested_path: str) -> Page:
    """Wrap a followed response under the path at which its redirects ended."""
    if not response.redirect_chain:
        return Page(requested_path, {}, response)

    final_path, _status = response.redirect_chain[-1]
    return Page(final_path, {}, response)


def open_page(client: Client, path: str) -> Page:
    return build_page(client.get(path, follow=True), path)


def read_text(page: Page) -> str:
    texts = page.tree.xpath("//body//text()", smart_strings=False)
    return " ".join(" ".join(texts).split())


def find_first_person_uuid(page: Page) -> str:
    for link in page.links():
        if match := PERSON_LINK.search(link):
            return match[1]
    raise AssertionError(f"{page.path} links to no person")


def find_form(page: Page, field: str) -> Form:
    return next(form for form in page.forms() if form.method == "post" and field in form.fields)


def submit(client: Client, page: Page, field: str, **typed: object) -> Page:
    """Send the form that has this field. What is typed for a list of choices is the label of one."""
    form = find_form(page, field)
    fields: dict[str, object] = {name: form_field.value for name, form_field in form.fields.items() if form_field.value}
    for name, value in typed.items():
        option_values = page.tree.xpath("//select[@name=$n]/option[contains(., $v)]/@value", n=name, v=str(value))
        fields[name] = option_values[0] if option_values else value

    response = client.post(form.action, fields, follow=True)
    next_page = build_page(response, form.action)

    assert response.status_code == 200, read_text(next_page)

    return next_page


def import_list(client: Client, kind: str, table: str) -> None:
    file = SimpleUploadedFile("list.csv", table.encode("utf-8-sig"))
    upload_page = open_page(client, f"/desk/import/{kind}/")
    preview = submit(client, upload_page, "file", file=file)
    submit(client, preview, "key")
    while run_next_job(timezone.now) is not None:
        pass


def sign_in(username: str, first_password: str) -> Client:
    client = Client(raise_request_exception=False)
    own_password = "三棵桂花树下的长凳-88"
    page = submit(client, open_page(client, "/in/staff/"), "password", username=username, password=first_password)
    page = submit(client, page, "again", password=own_password, again=own_password)
    if page.path.startswith("/in/"):  # this role has to set up a second factor
        key = re.search(r"(?:[A-Z2-7]{4} ?){8}", read_text(page))  # eight groups of four characters in Base32
        assert key, read_text(page)
        secret = b32decode(key[0].replace(" ", ""))
        submit(client, page, "code", code=f"{TOTP(secret).token():06d}")

    return client


def open_account(steward: Client, kind: str, username: str, **chosen: str) -> Client:
    page = open_page(steward, f"/desk/logins/new/{kind}/")
    page = submit(steward, page, "username", display_name="赵小满", username=username, **chosen)
    return sign_in(username, read_first_password(read_text(page)))


def switch_everything_on(steward: Client) -> None:
    links = [link for link in open_page(steward, "/desk/practices/").links() if link.endswith("do=on")]
    assert len(links) > 15
    for link in links:
        response = steward.post(link, {"do": "on"})
        assert response.status_code == 302


def issue_card(worker: Client) -> Client:
    """Give the first resident of the worker's list a card, and sign her in with it."""
    uuid = find_first_person_uuid(open_page(worker, "/desk/people/"))
    paper = submit(worker, open_page(worker, f"/desk/cards/{uuid}/"), "key")
    number, pin = paper.tree.xpath("//main//*[contains(@class, 'number')]/text()")
    client = Client(raise_request_exception=False)
    submit(client, open_page(client, reverse("access:card")), "pin", number=number, pin=pin)
    return client


def submit_first_step(client: Client, path: str, **typed: object) -> str:
    """Send the first form in the page's main part, and confirm what it reads back. A choice is given by its label.

    Unlike `submit`, this follows no redirect and asserts nothing. It returns the text of the refusal, or "" if the form
    was accepted.
    """
    page = open_page(client, path)
    for _press in range(2):  # the second press confirms
        # A page about a resident may also have a button for ringing her, which is a form of its own.
        form = page.tree.xpath("//main//form[@method='post'][not(contains(@action, '/call/'))]")[0]
        fields: dict[str, object] = dict(form.form_values())
        for name, value in typed.items():
            option_values = form.xpath(".//select[@name=$n]//option[contains(., $v)]/@value", n=name, v=str(value))
            fields[name] = option_values[0] if option_values else value
        page = Page(path, {}, client.post(path, fields))
        if page.answer.status_code == 302:
            return ""

    main_text = " ".join(page.tree.xpath("//main//text()"))
    return f"{path}: {' '.join(main_text.split())[:300]}"


def build_blank_list() -> bytes:
    book = openpyxl.Workbook()
    book.active.append(["序号", "姓名", "住址"])
    file = io.BytesIO()
    book.save(file)
    return file.getvalue()


def begin_every_practice(office: Client) -> None:
    """Take the first step of each practice, that is, each optional feature.

    The practice called "the four distances" has no step here, because it is only statistics about the others.
    """
    uuid = find_first_person_uuid(open_page(office, "/desk/people/?q=王桂芳"))
    day = str(timezone.localdate() + timedelta(days=60))
    community = "桂花社区"
    method = dict.fromkeys(("problem", "steps", "people", "cost", "result"), "挨家挨户问一遍")
    steps: dict[str, dict[str, object]] = {
        "/desk/press/new/?kind=notice": {"place": community, "title": "停水", "text": "星期五上午停水。"},
        "/desk/diary/": {"text": "楼道里堆了纸箱", "door": "3-201"},
        "/desk/sheets/?do=upload": {"file": SimpleUploadedFile("表.xlsx", build_blank_list()), "place": community},
        "/desk/mediation/new/": {"first": "王桂芳", "second": "何田", "text": "漏水", "place": community},
        f"/desk/care/people/{uuid}/?do=assess": {"needs": "company", "risk": "高度关注", "agreed": "on"},
        "/desk/care/pairing/?do=propose": {"place": community},
        f"/desk/hours/card/{uuid}/?do=open": {},
        "/desk/meetings/new/": {"title": "说说停车", "place": community},
        "/governance/GH/demand/": {"who": "王桂芳", "topic": "商量停车", "body": "assembly"},
        "/desk/elections/new/": {
            "group": community,
            "code": "residents",
            "starts_at": f"{day}T09:00",
            "room": "活动室",
        },
        "/collective/?do=open": {"place": "荷塘村", "name": "荷塘村股份经济合作社"},
        "/desk/surveys/?do=new": {"title": "缺什么", "purpose": "定明年的事", "closes_on": day, "counting": "person"},
        "/desk/briefs/?do=new": {"title": "加一班公交", "asked": "区交通局", "ask": "早上加一班"},
        "/desk/nearby/facilities/new/": {
            "need": "图书室",
            "name": "桂花图书室",
            "community": community,
            "source": "去看过",
        },
        "/desk/activities/new/": {
            "kind": "讲座",
            "title": "防骗",
            "place": community,
            "day": day,
            "spot": "活动室",
            "starts": "09:00",
            "ends": "10:00",
        },
        "/desk/associations/?do=found": {
            "name": "合唱队",
            "place": community,
            "founders": "neighbours",
            "leader": "王桂芳",
            "purpose": "唱歌",
        },
        "/desk/lessons/?do=new": {"title": "用手机挂号", "text": "先打开微信。"},
        "/desk/lend/": {"facility": "桂花图书室", "group": "桂花社区居委会"},
        "/desk/newspaper/new/": {},
        "/desk/face/GH/": {},
        "/desk/methods/new/": {"title": "敲门问事", **method},
    }
    refusals = [submit_first_step(office, path, **typed) for path, typed in steps.items()]

    assert not any(refusals), "\n".join(filter(None, refusals))

    while run_next_job(timezone.now) is not None:
        pass


def crawl(client: Client) -> Iterator[tuple[str, Page]]:
    """Follow the links from the home page, and yield the path that offered each link with the page it leads to.

    A kind of page is visited at two addresses without a query, and once for each set of query parameters.
    """
    queue = deque([("", "/")])
    seen_paths = {"/"}
    visits = Counter[object]()
    while queue:
        origin, path = queue.popleft()
        # The kind is the view and its action, whatever record it shows. It is None for an address that no view serves,
        # and such an address is always visited.
        page_kind = identify_page(path)
        parameters = tuple(sorted(parse_qs(urlsplit(path).query)))
        visits[page_kind, parameters] += 1
        most_visits = 1 if parameters else 2
        has_enough_of_kind = bool(page_kind) and visits[page_kind, parameters] > most_visits
        switches_text_size_or_language = path.startswith(("/size/", "/language/"))
        if has_enough_of_kind or switches_text_size_or_language:
            continue

        page = open_page(client, path)
        yield origin, page
        for href in page.links():
            link, _hash, _fragment = href.partition("#")
            if link not in seen_paths:
                seen_paths.add(link)
                queue.append((path, link))


@pytest.fixture
def roles(capsys: pytest.CaptureFixture[str], settings: Any) -> dict[str, Client]:
    """A signed-in browser for every role, on an installation that has its first data."""
    use_quick_hasher(settings)

    # The administrator sets the street up.
    exit_code = cli.main(["steward", "周敏", "--street", "百果街道", "--code", "BG"])
    assert exit_code == 0
    password_line = capsys.readouterr().out.splitlines()[1]
    steward = sign_in("steward", first_password=password_line.split()[-1])
    switch_everything_on(steward)
    import_list(steward, "places", PLACES)
    import_list(steward, "units", UNITS)

    # Somebody of every role signs in, and the first data comes in.
    roles = {role: open_account(steward, "staff", f"{role}1", role=role, place=place) for role, place in STAFF.items()}
    roles |= {"steward": steward, "unit": open_account(steward, "unit", "property1", group="桂花物业")}
    import_list(roles["office"], "people", PEOPLE)
    roles["resident"] = issue_card(roles["worker"])

    roles["visitor"] = visitor = Client(raise_request_exception=False)
    response = visitor.post("/say/", {"community": find_community(visitor), "words": "楼道灯不亮", "kind": "complaint"})
    assert response["Location"].startswith("/said/")
    return roles


def test_the_first_pages_show_what_was_entered_and_every_practice_can_begin(roles: dict[str, Client]) -> None:
    visitor = roles["visitor"]

    assert "王桂芳" in read_text(open_page(roles["resident"], "/"))
    assert "3幢201室" in read_text(open_page(roles["office"], "/desk/people/"))
    assert "值班电话 0571-88000001" in read_text(open_page(visitor, "/community/GH/"))
    assert "12345" not in read_text(open_page(visitor, "/near-you/?community=GH"))

    begin_every_practice(roles["office"])


@pytest.mark.soak
def test_no_offered_link_fails_and_no_page_invents_an_address_or_a_telephone(
    roles: dict[str, Client], monkeypatch: pytest.MonkeyPatch
) -> None:
    begin_every_practice(roles["office"])

    # Each of them follows every link. No login or role changes from here on, so those are cached to save queries.
    read_logins_once(monkeypatch)
    faults = []
    page_count = 0
    for role, client in roles.items():
        for origin, page in crawl(client):
            page_count += 1
            if page.answer.status_code >= 400:
                faults.append(f"{role}: {page.answer.status_code} {page.path}, offered on {origin}")
            elif invented := INVENTED.search(read_text(page)):
                faults.append(f"{role}: {invented[0]} on {page.path}")
    assert not faults, "\n".join(faults)
    assert page_count > 500


def find_community(client: Client) -> str:
    """Return the first community that the report form offers."""
    form = find_form(open_page(client, "/say/"), "words")
    return next(value for value in form.fields["community"].options if value)


def read_first_password(text: str) -> str:
    match = re.search(r"\b[0-9A-Za-z]{4}(?:-[0-9A-Za-z]{4}){2,}\b", text)  # such as 7KQ4-M2XP-9R4T
    assert match, text
    return match[0]
