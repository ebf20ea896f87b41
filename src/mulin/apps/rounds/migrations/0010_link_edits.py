"""Links applied answers to their acts in the journal, where only one can be meant and it can be undone.

The others, and those that are older than the journal, keep the text that they replaced.
"""

import json
from collections import defaultdict

from django.db import migrations


def link_edits(apps, editor):
    database = editor.connection.alias
    Answer = apps.get_model("rounds", "Answer")

    acts = defaultdict(set)
    lasting_edits = set()
    changes = apps.get_model("people", "Change").objects.using(database).filter(edit__source="round", undone=None)
    for change in changes.select_related("edit"):
        acts[change.person_id, change.field].add(change.edit)
        if not change.undo_values:
            lasting_edits.add(change.edit)

    answers = defaultdict(list)
    for answer in Answer.objects.using(database).filter(state="applied").select_related("attempt__stop__round"):
        stop = answer.attempt.stop
        facts = {question["key"]: question.get("fact") for question in json.loads(stop.round.stored_questions)}
        answers[stop.person_id, facts.get(answer.question)].append(answer)

    for key, (answer, *other_answers) in answers.items():
        if other_answers or len(acts[key]) != 1:
            continue
        (edit,) = acts[key]
        if edit not in lasting_edits and edit.by == answer.attempt.recorded_by and edit.at >= answer.at:
            Answer.objects.using(database).filter(pk=answer.pk).update(edit=edit)


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0009_answer_edit"),
    ]

    operations = [migrations.RunPython(link_edits, migrations.RunPython.noop)]
