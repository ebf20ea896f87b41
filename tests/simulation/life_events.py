"""What happens to residents and staff. Each event goes through the pages, and writes into the account what it did."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from functools import wraps

from tests import browsing
from tests.mission.installation import ADMIN, SECRETARY, WORKER
from tests.simulation import tables
from tests.simulation.account import Death, Secret
from tests.simulation.audits import audit_open_work, compare_closed_month, read_closed_month
from tests.simulation.community import LINK_HOLDER, PASSER_BY, REFERENCE_NUMBER, Community
from tests.simulation.faults import Promise
from tests.simulation.filling import make_door, make_mark, make_name, make_phone

Event = Callable[[Community], object]
# A worker asks for these pages in order to reach the caller, and the asking is logged.
CALLER_PAGES = ("voice:phone", "voice:voice_desk call", "voice:voice_do call", "voice:petition_letter")


def _take_spare_resident(community: Community) -> tuple[str, str]:
    """Return the name and the record's address of the resident whose turn it is."""
    name = community.account.spare_residents.pop(0)
    return name, community.account.record_urls[name]


def _get_person_id(record_url: str) -> int:
    uuid = record_url.split("/")[-2]
    return tables.filter_rows("people.Person", uuid=uuid).get().pk


def keeps_closed_month(event: Event) -> Event:
    """Let an event be checked for changing last month's report, which it must not."""

    @wraps(event)
    def compare_around_event(community: Community) -> None:
        month_before = read_closed_month(community)
        event(community)
        compare_closed_month(community, month_before, event.__name__)

    return compare_around_event


def let_days_pass(community: Community) -> None:
    community.wait(community.dice.choice([1, 2, 3, 5, 9]))


@keeps_closed_month
def let_week_pass(community: Community) -> None:
    community.wait(7)


@keeps_closed_month
def register_birth(community: Community) -> None:
    name = make_name(community.dice)
    typed = {"name": name, "door": make_door(community.dice), "birth_year": str(community.today), "arrival": "born"}
    community.open("/desk/people/new/", WORKER).submit(**typed)
    community.account.residents.append(name)


@keeps_closed_month
def register_move_away(community: Community) -> None:
    _name, record_url = _take_spare_resident(community)
    community.open(f"{record_url}left/", WORKER).submit()


@keeps_closed_month
def register_death(community: Community) -> None:
    name, record_url = _take_spare_resident(community)
    day = max(community.today - timedelta(days=1), community.today.replace(day=1))
    community.open(f"{record_url}left/", WORKER).submit(on=str(day), died="on")
    community.account.deaths.append(Death(name, _get_person_id(record_url), day))


def take_back_death(community: Community) -> None:
    """The wrong neighbour was entered as dead."""
    name = community.account.spare_residents[0]
    record_url = community.account.record_urls[name]
    community.open(f"{record_url}left/", WORKER).submit(died="on")
    community.open(f"{record_url}back/", WORKER).submit()


def _list_places_of_text(column: str, text: str) -> list[str]:
    """Name a column that holds a text so exactly that an exemption covers no more than its reason."""
    if column == "records_sealed.text":
        return list(tables.list_owners_of_sealed(text))

    named_in_the_open = tables.filter_rows("voice.Voice", speaker_name__contains=text, confidential=False)
    if column == "voice_voice.speaker_name" and not named_in_the_open.exists():
        return ["the name of a confidential caller"]

    named_rows = tables.filter_rows("rounds.Row", typed_name__contains=text)
    if column == "care_stop.typed_name" and not named_rows.exclude(table__place_path__contains="/HT/").exists():
        return ["a name in another community's table"]
    return [column]


@keeps_closed_month
def erase_resident(community: Community) -> None:
    """She asks for it at the counter, and the secretary ticks every other mention of her as hers."""
    name, record_url = _take_spare_resident(community)
    person = tables.filter_rows("people.Person", pk=_get_person_id(record_url)).get()
    has_namesake = tables.filter_rows("people.Person", name=name).exclude(pk=person.pk).exists()
    own_texts = [person.phone] if has_namesake else [name, person.phone]

    form = community.open(f"{record_url}rights/?kind=erasure", SECRETARY).submit().follow("删除资料")
    form.submit(heard="on", chosen=form.main.xpath('.//input[@name="chosen"]/@value'))

    for text in filter(None, own_texts):
        for column in tables.list_columns_with(text):
            for place in _list_places_of_text(column, text):
                community.report(Promise.ERASED, place, text)


def withdraw_number(community: Community) -> None:
    """She gives a new number, and then does not want to be called."""
    name = community.account.spare_residents[1]
    record_url = community.account.record_urls[name]
    phone = make_phone(community.dice)
    community.open(f"{record_url}edit/", WORKER).submit(phone=phone)
    community.open(f"{record_url}withdraw/", WORKER).submit(purpose="contact")

    # Her own copy has all her data, and in an emergency she is called all the same.
    allowed_pages = ("access:copy", "care:follow_up", "care:glass", "care:opened")
    secret = Secret("a withdrawn number", phone, lambda _user, page: page.startswith(allowed_pages))
    community.account.secrets.append(secret)


def _note_last_number(community: Community, page: browsing.Page) -> None:
    community.account.numbers += REFERENCE_NUMBER.findall(page.text)[:1]


def report_in_private(community: Community) -> None:
    """A resident without a card speaks at the counter, and does not agree to publishing her words."""
    mark = make_mark(community.dice)
    words = f"楼道的灯坏了。晚上看不见路，{mark}，请来看看。"
    record = community.open(community.account.record_urls[community.account.spare_residents[0]], WORKER)
    receipt = record.follow("代本人登记诉求").press("保存", words=words)
    _note_last_number(community, receipt)

    outsiders = {PASSER_BY, *community.list_users("resident")}

    def may_read(user: str, _page: str) -> bool:
        # A worker may correct who spoke, and the words are then that resident's own.
        own_reports = tables.filter_rows("voice.Voice", words__text__contains=mark, speaker__name=user)
        return user not in outsiders or own_reports.exists()

    community.account.secrets.append(Secret("private words", mark, may_read))


def write_private_note(community: Community) -> None:
    mark = make_mark(community.dice)
    community.open("/desk/diary/", WORKER).press("保存", text=f"她家的事{mark}", private="on")
    community.account.secrets.append(Secret("a private note", mark, lambda user, _page: user == WORKER))


def call_hotline_in_confidence(community: Community) -> None:
    name = make_name(community.dice)
    phone = make_phone(community.dice)
    ticket = f"DH{community.dice.randrange(10**8)}"
    form = community.open("/desk/tickets/", WORKER).follow("登记工单")
    form.submit(ticket=ticket, words="楼下的饭店油烟很大。", name=name, phone=phone, confidential="on")

    def may_read(user: str, page: str) -> bool:
        return page.startswith(CALLER_PAGES) and user not in {PASSER_BY, LINK_HOLDER}

    community.account.secrets += [Secret("a confidential caller", text, may_read) for text in (name, phone)]


def report_danger(community: Community) -> None:
    community.open("/say/", PASSER_BY).submit(words="楼道里有很浓的煤气味。", **_choose_home(community, "/say/"))
    audit_open_work(community)


def _choose_home(community: Community, url: str) -> dict[str, str]:
    """A lone community is not asked for."""
    form = community.open(url, PASSER_BY)
    home = tables.filter_rows("places.Place", path="BG/GH/").get()
    return {"community": home.name} if form.main.xpath('.//select[@name="community"]') else {}


def raise_alarm(community: Community) -> None:
    name = community.dice.choice(community.account.residents)
    community.open("/desk/diary/", WORKER).press("保存", door=name, how="visit", result="help", text="摔倒了，起不来。")
    audit_open_work(community)


def let_worker_leave(community: Community) -> None:
    """Her account is closed, and her open work must still be on somebody's list."""
    login = tables.filter_rows("access.Login", pk=community.logins[WORKER]).get()
    community.open("/desk/logins/", ADMIN).follow(login.display_name).follow("停用账号").submit()
    audit_open_work(community)
