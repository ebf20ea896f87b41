"""Gives a person a row in every declared model. They are written directly, without their register entries."""

from __future__ import annotations

import json
from itertools import count
from uuid import uuid4

from django.apps import apps
from django.db import models

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import Person
from mulin.core.people.personal_models import PersonalModel
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import write_to_register
from tests.core.street_setup import NOW, TODAY, later

LAST_MONTH = later(days=-30)
NEXT_WEEK = {"starts_at": later(days=7), "ends_at": later(days=7, hours=1)}


def list_declarations(parent=PersonalModel) -> list[PersonalModel]:
    declarations = []
    for subclass in parent.__subclasses__():
        if hasattr(subclass, "model"):
            declarations.append(subclass())
        declarations += list_declarations(subclass)
    return declarations


class RowFactory:
    """Creates a row from the values that matter, and invents the other required columns and parent rows."""

    def __init__(self, community: Place) -> None:
        self.community = community
        self.numbers = count(1)

    def create(self, label: str, /, **values):
        model = apps.get_model(label)
        for field in model._meta.concrete_fields:
            is_optional = field.null or field.blank or field.has_default()
            if not is_optional and field.name not in values:
                values[field.name] = self.invent_parent(field) if field.is_relation else self.invent_value(field)
        return model._base_manager.create(**values)

    def invent_parent(self, field):
        if field.related_model is Place:
            return self.community
        if field.related_model is Sealed:
            return seal("原话")
        return self.create(field.related_model._meta.label)

    def invent_value(self, field):
        if field.choices:
            value, _label = next(iter(field.choices))
            return value
        if field.name.endswith("_path"):
            return self.community.path

        number = next(self.numbers)
        values_by_type = {
            models.DateTimeField: LAST_MONTH,
            models.DateField: LAST_MONTH.date(),
            models.BooleanField: False,
            models.IntegerField: number,
            models.UUIDField: uuid4(),
            models.BinaryField: b"",
            models.Field: str(number),
        }
        return next(value for field_type, value in values_by_type.items() if isinstance(field, field_type))


def seal(text: str) -> Sealed:
    sealed, _reference = store_sealed_text(text)
    return sealed


def create_record_rows(create, person, neighbour) -> None:
    for model in ("ContactRecord", "Consent", "IdentityNumber", "Vacancy"):
        create(f"people.{model}", person=person)
    create("people.HandoverSubject", person=person, handover=create("people.Handover", columns=json.dumps(["姓名"])))
    create("people.Consent", person=neighbour, given_by=person)
    create("people.Delegation", principal=person, delegate=neighbour)
    create("people.Delegation", principal=neighbour, delegate=person)
    create("people.DataRequest", person=person, words=seal(f"{person.name}的申请"))
    create("people.DataRequest", person=neighbour, delegate=person)
    dwelling = create("people.Dwelling", owner=person, door=person.place)
    create("people.DwellingChange", dwelling=dwelling, field="owner", old_owner=person, new_owner=neighbour)
    create("people.DwellingChange", dwelling=dwelling, field="owner", old_owner=neighbour, new_owner=person)
    create("people.Change", person=person, field="name", old="王桂方", new=person.name, old_key="王桂方")
    create("people.Mark", person=person, kind="alone", ends_on=LAST_MONTH.date())
    create("people.RecordReview", person=person, reason="claimed")
    create("people.Different", one=person, other=neighbour)
    create("imports.Changed", person=person, old=json.dumps({"phone": ""}), new=json.dumps({"phone": person.phone}))
    create("sheets.Listed", person=person)
    create("reporting.Report", person=person)


def create_account_rows(create, person) -> None:
    login = create("access.Login", person=person, kind="resident")
    create("access.RoleGrant", login=login)
    create("timebank.Signature", signer=login)
    create("access.Login", resident=person, display_name=person.name, place=person.place)
    create("access.Card", person=person)
    create("access.Look", subject=person.uuid)
    for model in ("Wish", "Follow", "Notification"):
        create(f"notifications.{model}", person=person)

    photo = create("records.Attachment", thread=create("records.Thread", kind="lesson"))
    with write_to_register(by=SYSTEM, now=NOW) as writer:
        writer.add_entry(photo.thread, "lesson_begun", {"photos": [photo.sha256]}, on_behalf_of=str(person.uuid))


def create_voice_rows(create, person) -> None:
    voice = create("voice.Voice", speaker=person, speaker_name=person.name, speaker_phone=person.phone)
    link = create("voice.VoiceLink", voice=voice)
    create("voice.Voice", spoken_by=person)
    create("voice.Evaluation", voice=voice, matter=link.matter)
    create("voice.CallRequest", matter=link.matter, text=f"请联系{person.name}")
    create("voice.WeChatLink", voice=voice)
    create("surveys.Invitation", household=person.household)
    create("surveys.SurveyWords", answer=create("surveys.SurveyAnswer", person=person, name=person.name))
    create("diary.DiaryEntry", text=f"看望{person.name}").people.add(person)


def create_meeting_rows(create, person) -> None:
    create("groups.Membership", person=person)
    office = create("groups.Office", person=person, holder_name=person.name)
    seat = create("meetings.Attendance", person=person, name=person.name)
    create("meetings.Listed", person=person, name=person.name)
    create("meetings.Objection", seat=seat, text=seal(f"{person.name}的异议"))
    create("meetings.Invitation", office=office, words=seal(f"{person.name}请假"))

    create("deliberation.ResolutionObjection", person=person, name=person.name, phone=person.phone)
    create("deliberation.Speech", seat=seat, gist=seal(f"{person.name}的发言"))
    create("deliberation.Opinion", seat=seat, text=seal(f"{person.name}的意见"))
    create("deliberation.Motion", mover=seat)
    create("deliberation.Remark", seat=seat)
    create("deliberation.Appraisal", seat=seat)

    writeup = create("worklog.Writeup", thread=seat.meeting.thread, agreed=f"由{person.name}汇总")
    create("worklog.Note", writeup=writeup, text=f"{person.name}讲了一课")


def create_self_government_rows(create, person) -> None:
    party = create("mediation.Party", person=person, name=person.name)
    create("mediation.Note", case=party.case)
    for label in ("governance.Rating", "election.Voter", "election.Seat", "election.Candidate"):
        create(label, person=person, name=person.name)
    create("governance.Signature", person=person)
    create("election.Objection", person=person)
    create("election.Custody", keepers=f"{person.name}、李建国")
    stake = create("collective.Stake", person=person, name=person.name, account=person.phone)
    create("collective.Portion", stake=stake, payout=create("collective.Payout", shares=stake.shares))


def create_help_rows(create, person, neighbour) -> None:
    create("records.Thread", kind="care")
    create("care.Assessment", person=person, expires_on=later(days=90).date())
    helper = create("care.Helper", person=person)
    agreed = {
        "state": "active",
        "helper_yes_at": LAST_MONTH,
        "home_yes_at": LAST_MONTH,
        "next_due": TODAY,
        "walk": 60,
        "walk_guessed": True,
    }
    pair = create(
        "care.Pair", person=person, helper=create("care.Helper", person=neighbour), began_at=LAST_MONTH, **agreed
    )
    visit = create("care.Visit", pair=pair, **NEXT_WEEK)
    create("care.VisitReport", visit=visit, outcome="thing", words=f"{person.name}家的灯坏了")
    create("care.FollowUp", pair=pair)
    create("care.Ban", person=person, reason=seal(f"{person.name}不愿意"))
    create("care.Ban", person=neighbour, helper=helper)
    create("care.Ask", person=person)
    create("people.TimeAway", person=person)
    create("care.Emergency", person=person)
    create("care.Contact", name=person.name, phone=person.phone)
    create("nearby.HomeService", name=person.name, phone=person.phone)
    columns = '[{"key": "who", "kind": "person", "label": "申请人"}]'
    row = create("rounds.Row", table=create("rounds.Table", target="free", stored_columns=columns))
    create("rounds.Answer", attempt=create("rounds.Attempt", row=row), column="who", person=person, shown_in=row)
    create("rounds.Reply", row=create("rounds.Row", person=person), name=person.name)

    for label in ("timebank.Holder", "timebank.Application", "people.Proof"):
        create(label, person=person, place_path=person.place_path)
    create("timebank.Skill", person=person)
    create("timebank.Application", person=neighbour, to=person)
    create("timebank.Help", served=person, place_path=person.place_path)
    create("timebank.Help", helper=person, state="offered", place_path=person.place_path)


def create_leisure_rows(create, person) -> None:
    create("sharing.Loan", person=person, due_on=later(days=30).date())
    create("sharing.Turn", person=person)

    activity = create("culture.Activity", leader=person)
    create("culture.SignUp", person=person, activity=activity, state="in")
    create("culture.Presence", person=person, occasion=create("culture.Occasion", activity=activity, **NEXT_WEEK))
    create("people.Proof", person=person, thread=activity.thread)
    create("culture.Association", group=create("groups.Group", phone=person.phone))
    create("culture.Lesson").shown.add(person)
    create("culture.FinishedLesson", person=person)
    create("press.Praise", person=person)
    create("press.Photo").shown.add(person)


def create_rows_in_every_model(person: Person) -> None:
    create = RowFactory(Place.objects.get(path=get_community_path(person.place_path))).create
    neighbour = actions.add_person(name="李建国", place=person.place, by=SYSTEM, now=NOW)

    create_record_rows(create, person, neighbour)
    create_account_rows(create, person)
    create_voice_rows(create, person)
    create_meeting_rows(create, person)
    create_self_government_rows(create, person)
    create_help_rows(create, person, neighbour)
    create_leisure_rows(create, person)
