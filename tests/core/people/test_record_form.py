"""The one form that adds or edits a resident, and the one that adds a kind of tag. Today is 28 December 2026."""

from datetime import date

from mulin.core.access.models import Look
from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE, Change, Dwelling, IdentityNumber, Mark, MarkKind, Person
from tests.new_street import list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_door, open_record, read_columns, read_households

NUMBER = "990101193503080124"  # a woman born on 1935-03-08
OTHER_NUMBER = "99010119350308028X"
FACTS = {
    "birth_year": "1935-03-08", "phone": "13800000001", "number": NUMBER, "ethnicity": "回族", "relation": "head",
    "tag-disabled": "on", "column-disabled": "二级", "column-contact_phone": "13900000002",
}  # fmt: skip
TAGS = {"disabled": "二级", "contact_phone": "13900000002"}
FILLED = (date(1935, 3, 8), "female", "13800000001", "回族", "head")


def open_form(street, role="worker"):
    return open_record(street, "贺敏", "edit/", role)


def read_facts():
    return Person.objects.values_list("birth_date", "sex", "phone", "ethnicity", "relation").get(name="贺敏")


def undo_last_act_on_tag(street):
    change = Change.objects.filter(field__endswith="disabled").latest("pk")
    street.open(f"/desk/people/changes/{change.uuid}/undo/", "worker").submit()


def test_everything_is_saved_late_as_one_act_and_undone(street):
    open_form(street).submit(on="2026-11-09", **FACTS)
    assert (read_facts(), read_columns("贺敏")) == (FILLED, TAGS)
    assert Mark.objects.get(kind="disabled").starts_on == date(2026, 11, 9)

    undo_last_act_on_tag(street)
    assert (read_facts(), read_columns("贺敏")) == ((None, "", "", "", ""), {})
    assert not IdentityNumber.objects.exists()


def test_a_refusal_saves_nothing_and_opens_its_fold(street):
    refusal = open_form(street).send(**FACTS | {"birth_year": "1950"})

    assert refusal.main.xpath("//details[@open]//input[@name='number']/@value") == [NUMBER]
    assert (read_facts(), read_columns("贺敏")) == ((None, "", "", "", ""), {})

    refusal.submit(**refusal.choose("以身份证号为准"))
    assert read_facts() == FILLED


def test_two_colleagues_keep_each_others_changes(street):
    own_form = open_form(street)
    open_form(street, "colleague").submit(**FACTS)

    assert "同事刚将此项改为“另一个号码”" in own_form.send(number=OTHER_NUMBER).text
    own_form.submit(**{"tag-dibao": "on"})

    assert (read_facts(), read_columns("贺敏")) == (FILLED, TAGS | {"dibao": ""})


def test_a_death_while_the_form_is_open_stays(street):
    own_form = open_form(street)
    open_record(street, "贺敏", "left/", "colleague").submit(died="on")

    own_form.submit(**FACTS)

    assert get_person("贺敏").died
    assert read_facts() == FILLED


def test_an_untick_ends_a_tag_and_is_undone_despite_a_replaced_number(street):
    open_form(street).submit(on="2026-10-01", **FACTS)

    open_form(street).submit(on="2026-12-01", number=OTHER_NUMBER, **{"tag-disabled": []})
    assert Mark.objects.get(kind="disabled").ends_on == date(2026, 11, 30)

    undo_last_act_on_tag(street)
    assert read_columns("贺敏") == TAGS


def test_posts_with_only_the_former_fields_blank_nothing(street):
    record = open_form(street).submit(**FACTS)
    posts = {
        "edit/": {"name": "贺敏", "community": street.community.pk, "door": "3-102", "birth_year": "1935", "phone": ""},
        "particulars/": {"birth_date": "1935-03-08", "hukou_address": "六组"},
        "number/": {"number": OTHER_NUMBER},
        "marks/": {"kind": "alone"},
    }

    for address, fields in posts.items():
        assert record.client.post(record.url + address, fields).status_code == 302

    assert (read_facts(), read_columns("贺敏")) == (FILLED, TAGS | {"alone": ""})
    assert get_person("贺敏").hukou_address == "六组"


def test_the_look_is_logged_and_no_number_is_shown(street):
    open_form(street).submit(**FACTS)
    html = open_form(street, "colleague").content.decode()

    assert not [number for number in (NUMBER, "13800000001", "13900000002") if number in html]
    assert set(Look.objects.filter(purpose="更正居民档案").values_list("field", flat=True)) == {"marks", "ethnicity"}


def test_sensitive_facts_are_neither_shown_nor_saved_without_the_permission(street, monkeypatch):
    open_form(street).submit(**FACTS)
    can = Viewer.can
    monkeypatch.setattr(Viewer, "can", lambda viewer, verb, path: verb != SENSITIVE and can(viewer, verb, path))

    form = open_form(street)
    form.submit(ethnicity="汉族", no_number="on", **{"tag-dibao": "on", "column-disabled": ""})

    assert not [word for word in ("民族", "身份证号", "标签") if word in form.text]
    assert (read_facts(), read_columns("贺敏")) == (FILLED, TAGS)
    assert IdentityNumber.objects.exists()


def test_a_move_asks_for_the_relation_once(street):
    question = open_form(street).send(door="3-101", relation="spouse")

    assert len(question.main.xpath("//select[starts-with(@name, 'relation')]")) == 1
    question.submit(**question.choose("并入高立群一户"))
    assert read_households("101") == [("", {"高立群": "", "贺敏": "spouse"})]


def test_a_newborn_needs_a_name_a_day_and_a_relation(street):
    open_form(street).submit(hukou_kind="local")

    open_door(street, "102").follow("登记新生儿").submit(name="贺小雪", birth_year="2026-12-07", relation="daughter")

    baby = get_person("贺小雪")
    assert (baby.arrival, baby.arrived_on, baby.hukou_kind) == ("born", date(2026, 12, 7), "local")
    assert read_households("102") == [("", {"贺敏": "", "贺小雪": "daughter"})]


def test_a_tenant_and_her_landlord_are_one_form_and_the_next_is_not_asked_for_him(street):
    form = open_door(street, "102").follow("登记租户")
    typed = {"name": "马兰", "number": NUMBER, "arrived_on": "2026-11-09", "tag-dibao": "on"}
    for _press in range(2):
        form.submit(owner="钱有房", owner_phone="13800000009", **typed)

    tenant = get_person("马兰")
    assert (tenant.birth_date, tenant.sex, tenant.arrived_on) == (date(1935, 3, 8), "female", date(2026, 11, 9))
    assert tenant.marks.get().starts_on == date(2026, 11, 9)
    assert read_households("102") == [("", {"贺敏": ""}), ("", {"马兰": ""})]

    next_form = form.open("")
    assert "出租 · 钱有房" in next_form.text
    assert not next_form.main.xpath(".//details[@open]")
    next_form.submit(name="罗小军")
    assert list(Dwelling.objects.values_list("use", "owner__name")) == [("let", "钱有房")]
    assert [change.on for change in Dwelling.objects.get().changes.all()] == [date(2026, 11, 9)] * 2
    assert list_verify_findings() == []


def test_what_cannot_be_stored_for_a_newcomer_is_named(street):
    form = street.open("/desk/people/new/", "worker")

    assert "请填写门牌" in form.send(name="马兰", use="let").text
    assert not Person.objects.filter(name="马兰").exists()
    assert "低保未写入已有档案" in form.submit(name="贺敏", door="3-102", **{"tag-dibao": "on"}).text


def test_one_form_adds_a_tag_with_a_ready_made_or_its_own_purpose(street):
    form = street.open("/desk/people/mark-kinds/", "worker").follow("新增标签")
    proposal = {"name": "空巢", "type": "flag", "own_purpose": "安排探访", "ground": "居民委员会组织法第十条"}

    form.submit(name="车牌号", purpose="safety")
    assert "请选择“其他用途”" in form.send(purpose="safety", **proposal).text
    assert "可由桂明月" in form.submit(purpose="其他用途", **proposal).text

    assert MarkKind.objects.get(approved_at=None).purpose == "安排探访"
    assert "车牌号" in open_form(street).text
