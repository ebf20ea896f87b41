"""Each collection becomes a circular, and each of its answers one of that circular's, under the same uuid."""

import hashlib
from datetime import timedelta

from django.db import migrations
from django.utils import timezone

RUNS_ON = timedelta(days=30)
LONGEST_NOTE = 300


def rename_claims(apps, uuids, old_type, new_type):
    """A claim is stored under a hash of its task's type and key, and the databases spell a uuid differently."""
    claims = apps.get_model("access", "TakenTask").objects
    for key in (spelling for uuid in uuids for spelling in (uuid.hex, str(uuid))):
        old_mark, new_mark = (hashlib.sha256(f"{name} {key}".encode()).hexdigest() for name in (old_type, new_type))
        claims.filter(mark=old_mark).update(mark=new_mark)


def choose_state(old_answer):
    if old_answer.fill_id:
        return "submitted"
    return "returned" if old_answer.returned_for else "read"


def create_circulars(apps, _schema_editor):
    Circular = apps.get_model("circulars", "Circular")
    Fill = apps.get_model("sheets", "Fill")

    for collection in apps.get_model("sheets", "Collection").objects.defer("blank").order_by("pk"):
        circular = Circular.objects.create(
            uuid=collection.uuid,
            place_path=collection.place_path,
            kind="form",
            title=collection.title,
            text=collection.note,
            due_on=collection.due_on,
            last_day=max(collection.due_on, timezone.localdate()) + RUNS_ON,  # an overdue one is still running
            sent_by=collection.sent_by,
            sent_at=collection.sent_at,
            ended_at=collection.closed_at,
        )
        collection.circular = circular
        collection.save(update_fields=["circular"])

        old_answers = list(collection.answers.order_by("pk"))
        for old_answer in old_answers:
            fills = Fill.objects.filter(pk=old_answer.fill_id)
            changed_by, changed_at = fills.values_list("made_by", "done_at").first() or ("", None)
            state = choose_state(old_answer)
            answer = circular.answers.create(
                uuid=old_answer.uuid,
                place_id=old_answer.place_id,
                place_path=old_answer.place_path,
                state=state,
                due_on=collection.due_on,
                returned_for=old_answer.returned_for,
                changed_by=collection.sent_by if state == "returned" else changed_by,
                changed_at=changed_at,
                version=int(state != "read"),
            )
            fills.update(answer=answer)

        rename_claims(apps, [answer.uuid for answer in old_answers], "sheets.answer", "circulars.answer")
        rename_claims(apps, [collection.uuid], "sheets.join", "circulars.collect")


def restore_collections(apps, _schema_editor):
    """An answer without a form, such as 无此情况, is owed again."""
    Collection = apps.get_model("sheets", "Collection")
    Fill = apps.get_model("sheets", "Fill")

    for collection in Collection.objects.defer("blank").order_by("pk"):
        circular = collection.circular
        Collection.objects.filter(pk=collection.pk).update(
            circular=None,
            uuid=circular.uuid,
            place_path=circular.place_path,
            title=circular.title,
            note=circular.text[:LONGEST_NOTE],
            due_on=circular.due_on,
            sent_by=circular.sent_by,
            sent_at=circular.sent_at,
            closed_at=circular.ended_at,
        )

        answers = list(circular.answers.order_by("pk"))
        collection.answers.all().delete()
        for answer in answers:
            collection.answers.create(
                uuid=answer.uuid,
                place_id=answer.place_id,
                place_path=answer.place_path,
                fill_id=Fill.objects.filter(answer=answer).values_list("pk", flat=True).first(),
                returned_for=answer.returned_for,
            )

        rename_claims(apps, [answer.uuid for answer in answers], "circulars.answer", "sheets.answer")
        rename_claims(apps, [circular.uuid], "circulars.collect", "sheets.join")
        circular.delete()


class Migration(migrations.Migration):
    dependencies = [
        ("access", "0011_task_assignments_and_absences"),
        ("sheets", "0008_links_to_circulars"),
    ]

    operations = [migrations.RunPython(create_circulars, restore_collections)]
