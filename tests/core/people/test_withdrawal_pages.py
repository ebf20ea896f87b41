"""A page says that consent is withdrawn only if a withdrawal was stored, and says what still stands."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import create_delegation, record_consent
from mulin.core.people.models import Consent
from mulin.core.people.queries import has_consented
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_record

NUMBER = "GH-2026-000001-3"


def give_consent(purpose, subject=""):
    yesterday = timezone.now() - timedelta(days=1)
    record_consent(
        person=get_person("贺敏"), purpose=purpose, subject=subject, wording="同意", by=SYSTEM, now=yesterday
    )


def withdraw(street, purpose, subject=""):
    return open_record(street, "贺敏", "withdraw/").send(purpose=purpose, subject=subject)


@pytest.mark.parametrize("purpose", ["photo", "words", "news", "care"])
def test_a_number_without_a_consent_withdraws_nothing_and_the_form_leads_on(street, purpose):
    give_consent(purpose)

    page = withdraw(street, purpose, NUMBER)

    assert "未撤回任何授权：该编号下没有这项授权。如需撤回该类别的全部授权，请清空编号后再提交。" in page.text
    assert "已撤回" not in page.text
    assert Consent.objects.get().withdrawn_at is None

    assert "授权已撤回，立即生效。" in page.submit(subject="").text
    assert not has_consented(get_person("贺敏"), purpose, now=timezone.now())


def test_the_wrong_purpose_withdraws_nothing(street):
    give_consent("photo")

    page = withdraw(street, "news")

    assert "未撤回任何授权：该居民没有这一类别的有效授权。" in page.text
    assert Consent.objects.get().withdrawn_at is None


def test_a_withdrawal_for_one_number_holds_against_the_general_consent_and_names_what_stands(street):
    give_consent("photo")
    give_consent("photo", NUMBER)

    page = withdraw(street, "photo", NUMBER)

    assert f"已撤回编号 {NUMBER} 的授权，其他事项不受影响。" in page.text
    assert "该类别仍有 1 项授权有效。" in page.text
    assert not has_consented(get_person("贺敏"), "photo", subject=NUMBER, now=timezone.now())
    assert has_consented(get_person("贺敏"), "photo", subject="GH-2026-000002-1", now=timezone.now())


def test_calls_about_one_number_stop_although_she_had_agreed_to_calls(street, time_machine):
    give_consent("contact")
    person = get_person("贺敏")

    withdraw(street, "contact", NUMBER)
    assert person.has_refused_calls(subject=NUMBER, now=timezone.now())
    assert not person.has_refused_calls(now=timezone.now())

    time_machine.shift(60)
    record_consent(person=person, purpose="contact", wording="什么事都可以打", by=SYSTEM, now=timezone.now())
    assert not person.has_refused_calls(subject=NUMBER, now=timezone.now())


def test_ending_a_delegation_that_has_not_begun_names_the_day_that_remains(street):
    now = timezone.now()
    people = {"principal": get_person("贺敏"), "delegate": get_person("段建军")}
    create_delegation(
        **people, purposes=["photo"], starts_on=timezone.localdate() + timedelta(days=7), by=SYSTEM, now=now
    )

    page = open_record(street, "贺敏").follow("终止委托").submit()

    assert "该委托尚未开始，只能缩短为 2027-01-04 当天有效，此后失效。" in page.text
    assert "今天之后失效" not in page.text
