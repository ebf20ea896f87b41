"""Formal complaints: their limits, their letters, and who is kept away from them.

A `Rule` begins with its name, the figure as shown, its source and a function that tries a case. `check` asserts that
the function returns true for the `accepted` case and false for the `refused` one. `check_shown` asserts that a page has
the figure and the source.

`world.clerk` is the login "office-1", the only one in the sub-district office, which handles formal complaints.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.voice.actions import intake, petitions
from mulin.apps.voice.models import Petition, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries.petitions import build_petition_letters
from mulin.apps.voice.rules.petition import (
    ACCEPTED,
    ANSWERED,
    DECLINED,
    EXTENDED,
    PetitionLimits,
    compute_petition_state_from_entries,
)
from mulin.core import gate
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.records import checks, tasks
from mulin.core.records.models import Sealed
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.laws.rule import Rule
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
TEXT = "补偿款少算了两个月"


class Complaint:
    """A formal complaint by the resident `world.wang`. It is received at NOON, and days are counted from then.

    `aside` are the references of the staff who are recused from it.
    """

    def __init__(self, world: World, *aside: str) -> None:
        self.by = world.clerk
        self.voice = intake.record_voice(
            by=world.worker,
            now=NOON,
            words="征地补偿没有给够",
            channel="counter",
            place=world.door,
            speaker=intake.Speaker(person=world.wang),
        ).voice
        self.number = self.voice.thread.number
        petitions.receive_petition(number=self.number, aside=aside, by=world.worker, now=NOON)

    def write(self, verb: str, day: int, days: int = 0) -> None:
        """Issue a letter on that `day`; `days` is the length of an extension."""
        petitions.issue_petition_letter(
            number=self.number, verb=verb, text=TEXT, authority="区人民政府", days=days, by=self.by, now=later(days=day)
        )

    def send(self, verb: str, day: int, days: int = 0) -> Complaint:
        """Issue a letter and deliver it the same day."""
        self.write(verb, day, days)
        petitions.record_petition_letter_delivery(
            number=self.number, on=to_local_date(later(days=day)), way="hand", by=self.by, now=later(days=day)
        )
        return self

    def in_time(self) -> bool:
        last_letter = build_petition_letters(load_thread_entries(self.voice.thread))[-1]
        return not last_letter.late

    def due(self) -> list[int]:
        """Return the day on which each of its open tasks is due."""
        return [
            (task.due - to_local_date(NOON)).days
            for task in tasks.list_open_tasks(self.by, now=NOON)
            if task.key == self.number
        ]


def is_accepted_in_time(day: int, world: World) -> bool:
    return Complaint(world).send(ACCEPTED, day).in_time()


def is_answered_in_time(day: int, world: World) -> bool:
    """`day` is counted from the acceptance."""
    return Complaint(world).send(ACCEPTED, day=5).send(ANSWERED, day=5 + day).in_time()


def allows_extension_to(total: int, world: World) -> bool:
    """The 60 days are extended to 80, and then to `total`."""
    complaint = Complaint(world).send(ACCEPTED, day=0).send(EXTENDED, day=60, days=20)
    try:
        return complaint.send(EXTENDED, day=80, days=total - 80).send(ANSWERED, day=total).in_time()
    except Refusal:
        return False


def is_reviewable_after(day: int, world: World) -> bool:
    """`day` is counted from the answer."""
    complaint = Complaint(world).send(ACCEPTED, day=0).send(ANSWERED, day=10)
    state = compute_petition_state_from_entries(load_thread_entries(complaint.voice.thread))
    return to_local_date(later(days=10 + day)) <= state.review_by


RULES = [
    Rule("told in writing", "15 天内", "《信访工作条例》第 22、23 条", is_accepted_in_time, accepted=15, refused=16),
    Rule("answered", "60 天内办结", "《信访工作条例》第 34 条", is_answered_in_time, accepted=60, refused=61),
    Rule("extended", "最多延长 30 天", "《信访工作条例》第 34 条", allows_extension_to, accepted=90, refused=91),
    Rule("review", "30 天内请求复查", "《信访工作条例》第 35、36 条", is_reviewable_after, accepted=30, refused=31),
]


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.mark.parametrize("rule", RULES, ids=str)
def test_rule_holds_and_is_shown(rule: Rule, world: World) -> None:
    rule.check(world)
    page = signed_in("office-1", "office", world.street).get("/desk/petitions/rules/").text
    rule.check_shown(page)

    assert f"法定要求：{rule.source}，2022年5月1日起施行" in page
    assert not list(checks.run_integrity_checks())


def test_task_stays_open_until_the_last_letter_is_delivered(world: World) -> None:
    undelivered_petition = Complaint(world)
    delivered_petition = Complaint(world)
    undelivered_petition.write(DECLINED, day=1)

    assert undelivered_petition.due() == [15]

    with pytest.raises(Refusal, match="尚未送达"):
        undelivered_petition.write(ANSWERED, day=2)

    delivered_petition.send(ACCEPTED, day=3)
    assert delivered_petition.due() == [63]  # 60 days after the acceptance

    with pytest.raises(Refusal, match="不能再延期"):
        delivered_petition.write(EXTENDED, day=64, days=10)

    delivered_petition.send(ANSWERED, day=64)
    assert delivered_petition.due() == []

    # The petitioner is notified when the complaint is received, and of each of the two letters. A complaint may be
    # about the community, so all three go on the call list of the sub-district office, whose path is "BG/".
    notifications = Notification.objects.filter(number=delivered_petition.number)
    assert [notification.place_path for notification in notifications] == ["BG/"] * 3


def test_the_printed_decision_tells_the_right_to_review(world: World) -> None:
    complaint = Complaint(world).send(ACCEPTED, day=0).send(ANSWERED, day=9)
    address = f"/slip/{complaint.number}/petition/2.pdf"
    pdf = signed_in("office-1", "office", world.street).get(address).content
    printed = "".join(extract_pdf_text(pdf).split())

    assert "30天内，向区人民政府请求复查" in printed
    for outsider in (Client(), signed_in("gh-worker", "worker", world.gh)):
        assert outsider.get(address).status_code == 404


@pytest.mark.both_databases
def test_neither_the_speaker_nor_staff_with_an_interest_handle_it(world: World) -> None:
    complaint = Complaint(world, "login:accused")
    accused = replace(world.clerk, ref="login:accused")
    speaker = replace(world.clerk, person=str(world.wang.uuid))
    for viewer in (accused, speaker):
        complaint.by = viewer
        assert complaint.due() == []
        with pytest.raises(Http404):
            complaint.write(ACCEPTED, day=1)

    assert not gate.filter_visible(Voice.objects.all(), accused, "search")

    with pytest.raises(Http404):
        intake.withdraw_voice(number=complaint.number, by=accused, now=NOON)


def test_somebody_must_be_left_to_handle_it(world: World) -> None:
    # Only staff whose role is stored in the database count as handlers. `signed_in` stores the clerk's role, which
    # makes the clerk the only handler.
    signed_in("office-1", "office", world.street)
    with pytest.raises(Refusal, match="无人办理"):
        Complaint(world, world.clerk.ref)


def test_local_limits_are_shorter_and_leave_earlier_complaints_alone(world: World) -> None:
    earlier_petition = Complaint(world)
    arguments = {"starts_on": to_local_date(NOON), "source": "省里的办法", "by": world.clerk, "now": NOON}
    with pytest.raises(Refusal, match="只能缩短"):
        petitions.set_petition_time_limits(
            limits=PetitionLimits(tell_days=15, answer_days=61, extra_days=30), **arguments
        )
    petitions.set_petition_time_limits(limits=PetitionLimits(tell_days=15, answer_days=45, extra_days=30), **arguments)

    earlier_petition.send(ACCEPTED, day=0)
    assert earlier_petition.due() == [60]

    later_petition = Complaint(world).send(ACCEPTED, day=0)
    assert later_petition.due() == [45]


def test_erasure_takes_the_letters_and_ends_the_task(world: World) -> None:
    by_slip = Complaint(world).send(ACCEPTED, day=0)
    by_request = Complaint(world).send(ACCEPTED, day=0)
    intake.withdraw_voice(number=by_slip.number, by=Viewer(slips=frozenset({by_slip.number})), now=NOON, forget=True)
    erase_voice(Voice.objects.get(pk=by_request.voice.pk), by=SYSTEM, now=NOON)

    assert not Sealed.objects.filter(text=TEXT).exists()
    assert by_slip.due() == []
    assert by_request.due() == []
    assert list(checks.run_integrity_checks()) == []


def test_verify_finds_a_moved_deadline(world: World) -> None:
    Complaint(world)
    Petition.objects.update(due_on=date(2030, 1, 1))
    assert len(list(checks.run_integrity_checks())) == 1


def test_a_step_that_is_not_open_keeps_the_typed_words(world: World) -> None:
    fields = {"step": ANSWERED, "text": TEXT, "authority": "区人民政府"}
    office = signed_in("office-1", "office", world.street)
    number = Complaint(world).number

    response = office.post(f"/desk/petitions/{number}/", fields)

    assert response.status_code == 422
    assert TEXT in response.text


def test_the_speaker_reads_its_stage_and_is_not_told_that_a_unit_can_see_it(world: World) -> None:
    number = Complaint(world).number
    # The speaker, Wang, has no login in the test street, so a community worker's login is made hers.
    speaker = signed_in("gh-worker", "worker", world.gh)
    Login.objects.filter(username="gh-worker").update(person=world.wang)

    for page in ("/", f"/slip/{number}/"):
        text = speaker.get(page).text
        assert "待告知是否受理" in text
        assert "已转交其他部门" not in text
        assert "单位能看到" not in text


def test_call_lists_hide_the_petition_from_recused_staff() -> None:
    world = build_world()
    login = Login.objects.create(username="office-2", kind=Login.Kind.STAFF, created_at=NOON, password="!")
    accused, colleague = (signed_in(name, "office", world.street) for name in ("office-2", "office-1"))
    number = Complaint(world, f"login:{login.uuid}").number

    for address in ("/desk/told/", "/desk/told/?save=csv", f"/desk/people/{world.wang.uuid}/?topic=notices"):
        assert number not in accused.get(address).getvalue().decode()
        assert number in colleague.get(address).getvalue().decode()

    accused_response = accused.post(f"/desk/told/{number}/", {"outcome": "told"})
    colleague_response = colleague.post(f"/desk/told/{number}/", {"outcome": "told"})
    assert accused_response.status_code == 404
    assert colleague_response.status_code == 302
