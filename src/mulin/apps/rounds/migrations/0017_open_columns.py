"""Residents fill in only what was opened to them, options know whether they were imported, and leavers' rows count."""

import json
import re
from hashlib import sha256

from django.db import migrations, models
from django.db.models import Exists, OuterRef, Q

# The keys that an import and an update from a file have given to their columns.
_IMPORTED_KEY = re.compile(r"c(?:\d+|[0-9a-f]{10})")
_OPTION_FIELDS = ("options", "urgent", "reported", "unfinished", "receipts", "former_options")


def compute_digest(question):
    wording = [question["key"], question["label"], sorted(question.get("options", []))]
    return sha256(json.dumps(wording).encode()).hexdigest()[:12]


def open_tables_in_use(apps, schema_editor):
    """Keep open the tables whose link was given out, or that a resident has answered."""
    database = schema_editor.connection.alias
    rounds = apps.get_model("rounds", "Round").objects.using(database)
    replies = apps.get_model("rounds", "Reply").objects.filter(round=OuterRef("pk"))
    confirmed_replies = apps.get_model("rounds", "Attempt").objects.filter(
        stop__round=OuterRef("pk"), channel="message", from_note=False
    )

    for round_ in rounds.filter(~Q(link_code="") | Exists(replies) | Exists(confirmed_replies)).order_by("pk"):
        questions = json.loads(round_.stored_questions)
        digests = [compute_digest(question) for question in questions if not question.get("hidden")]
        rounds.filter(pk=round_.pk).update(opened_columns=" ".join(digests))


def rewrite_columns(apps, schema_editor, rewrite):
    """Pass each stored column of tables and templates to a function, with its first key and whether it is shared."""
    database = schema_editor.connection.alias

    def rewrite_text(text, former_key="", is_shared=False):
        questions = json.loads(text)
        for question in questions:
            rewrite(question, former_key or question["key"], is_shared)
        return json.dumps(questions, ensure_ascii=False)

    rounds = apps.get_model("rounds", "Round").objects.using(database)
    for round_ in rounds.order_by("pk"):
        deleted_columns = [
            [rewrite_text(text, former_key), former_key, position]
            for text, former_key, position in json.loads(round_.stored_deleted_columns)
        ]
        rounds.filter(pk=round_.pk).update(
            stored_questions=rewrite_text(round_.stored_questions),
            stored_deleted_columns=json.dumps(deleted_columns, ensure_ascii=False),
        )

    templates = apps.get_model("rounds", "SavedTemplate").objects.using(database)
    for template in templates.order_by("pk"):
        stored_questions = rewrite_text(template.stored_questions, is_shared=template.is_shared)
        templates.filter(pk=template.pk).update(stored_questions=stored_questions)


def mark_column(question, key, is_shared):
    is_from_file = _IMPORTED_KEY.fullmatch(key) and not question.get("column")
    if not is_from_file or question["kind"] not in ("one", "many") or question.get("fact"):
        return

    if is_shared:
        question.update(dict.fromkeys(_OPTION_FIELDS, []), kind="text")
    else:
        question["has_imported_options"] = True


def mark_imported_options(apps, schema_editor):
    """Mark the columns whose options came from a file; in a shared template they become text."""
    rewrite_columns(apps, schema_editor, mark_column)


def remove_marks(apps, schema_editor):
    rewrite_columns(apps, schema_editor, lambda question, *_origin: question.pop("has_imported_options", None))


class Migration(migrations.Migration):
    dependencies = [("rounds", "0016_delete_doubt")]

    operations = [
        migrations.RemoveField(model_name="stop", name="counts_after_leaving"),
        migrations.AddField(
            model_name="round",
            name="opened_columns",
            field=models.TextField(blank=True, db_default="", default="", verbose_name="向居民开放的列"),
        ),
        migrations.RunPython(open_tables_in_use, migrations.RunPython.noop),
        migrations.RunPython(mark_imported_options, remove_marks),
    ]
