"""Earlier rounds become tables: what an option's words set off becomes its ticks, and answers get their cells."""

import json
import re

from django.db import migrations
from django.db.models import Exists, F, OuterRef, Q

BATCH_SIZE = 500
NUMBER_SCALE = 10_000
RECEIVED = "已领取"
_HELP_WORDS = re.compile("帮助|帮忙|不舒服")
_FAULT_WORDS = re.compile("隐患|故障|损坏|不合格")
_LEADING_NEGATION = re.compile(r"^(?:不需?[要用]|无|没|未|暂不|暂无)")
# A clause of its own that asks for help, as in 无人照顾，需要帮助 ("nobody cares for them, help needed").
_CLAUSE_ASKING_FOR_HELP = re.compile("(?:[，,；;]|但是?)需要?(?:帮助|帮忙)")
# Trouble that the words just before it deny, anywhere in an option: 暂时不需帮助, 线路未发现明显故障.
_DENIED_TROUBLE = re.compile(
    "(?:不再?需要?|不用|不必|无需)(?:帮助|帮忙)"
    # 淹没 ("flooded") and 有没有 ("whether or not") deny nothing.
    "|(?:无|(?<!淹)没|没有|未|未发现|未见|不存在)(?:明显|任何|安全)*(?:隐患|故障|损坏|不合格)"
    "|(?<!有)(?:无|没有?)(?:明显|任何)*不舒服"
)


def find_tick(option):
    """Return the tick for what earlier versions read in an option's words, or None."""
    if option == RECEIVED:
        return "receipts"
    if _CLAUSE_ASKING_FOR_HELP.search(option):
        return "urgent"
    if _LEADING_NEGATION.match(option):
        return None

    affirmed_text = _DENIED_TROUBLE.sub(" ", option)
    if _HELP_WORDS.search(affirmed_text):
        return "urgent"
    return "reported" if _FAULT_WORDS.search(affirmed_text) else None


def tick_options(question):
    options = [] if question.get("fact") else question["options"]
    for tick in ("urgent", "reported", "receipts"):
        question.setdefault(tick, [option for option in options if find_tick(option) == tick])
    question["lacks_danger_ticks"] = bool(options)  # `load_questions` adds them


def is_call_for_help(question, value):
    if question["kind"] == "many":
        return any(f"、{option}、" in f"、{value}、" for option in question["urgent"])
    return value in question["urgent"]


def fill_answers(answer_rows, round_, questions):
    in_force = answer_rows.filter(attempt__stop__round=round_, question__in=list(questions), replaced=False)
    answers = list(in_force.select_related("attempt").order_by("at", "pk"))

    shown_answers = {}
    receipts = {}
    for answer in answers:
        question = questions[answer.question]
        answer.calls_for_help = is_call_for_help(question, answer.value)
        if answer.state == "refused":
            continue

        if question["kind"] == "number" and not question.get("fact") and answer.value.isdecimal():
            answer.number = int(answer.value) * NUMBER_SCALE
        cell = (answer.attempt.stop_id, answer.question)
        shown_answers[cell] = answer
        if answer.value in question["receipts"]:
            receipts[cell] = answer

    # A later answer does not undo a receipt.
    for answer in (shown_answers | receipts).values():
        answer.shown_in_id = answer.attempt.stop_id
    answer_rows.bulk_update(answers, ["calls_for_help", "number", "shown_in"], batch_size=BATCH_SIZE)


def mark_departed_rows(apps, database):
    """Store what earlier versions computed: a row without a result does not count once its target has left."""
    stops = apps.get_model("rounds", "Stop").objects.using(database).exclude(outcome__in=("reached", "partial", "skipped"))
    residents = apps.get_model("people", "Person")._base_manager.using(database).filter(left_on=None, merged_into=None)
    deaths = apps.get_model("people", "Departure").objects.using(database).filter(died=True)

    lives_here = Q(person__place_path__startswith=F("round__place_path"))
    stops.filter(person__isnull=False).exclude(lives_here, person__left_on=None).update(change="left")
    stops.filter(lives_here, change="left", person__in=deaths.values("person")).update(change="died")
    members = residents.filter(household=OuterRef("household"))
    stops.filter(~Exists(members), household__isnull=False).update(change="left")


def fill_tables(apps, schema_editor):
    database = schema_editor.connection.alias
    rounds = apps.get_model("rounds", "Round").objects.using(database)
    answer_rows = apps.get_model("rounds", "Answer").objects.using(database)

    mark_departed_rows(apps, database)
    rounds.filter(kind="call").update(way="call")
    rounds.filter(kind="welfare").update(checks_safety=True)
    for round_ in rounds.order_by("pk"):
        questions = json.loads(round_.stored_questions)
        for question in questions:
            tick_options(question)
        rounds.filter(pk=round_.pk).update(stored_questions=json.dumps(questions, ensure_ascii=False))
        fill_answers(answer_rows, round_, {question["key"]: question for question in questions})


def remove_ticks(apps, schema_editor):
    """Leave each question the fields that the earlier version can load."""
    earlier_fields = ("key", "kind", "label", "options", "fact", "optional", "column")
    rounds = apps.get_model("rounds", "Round").objects.using(schema_editor.connection.alias)
    for round_ in rounds.order_by("pk"):
        questions = [
            {name: value for name, value in question.items() if name in earlier_fields}
            for question in json.loads(round_.stored_questions)
        ]
        rounds.filter(pk=round_.pk).update(stored_questions=json.dumps(questions, ensure_ascii=False))


class Migration(migrations.Migration):
    dependencies = [("rounds", "0011_tables")]

    operations = [migrations.RunPython(fill_tables, remove_ticks)]
