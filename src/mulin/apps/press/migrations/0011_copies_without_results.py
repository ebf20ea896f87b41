"""An unpublished copy of a working method loses the result that it took over from its original."""

import json

from django.db import migrations


def _replace_results(apps, choose):
    for method in apps.get_model("press", "Method").objects.filter(state="draft").exclude(copied=""):
        card = json.loads(method.content)
        card["result"] = choose(card["result"], json.loads(method.copied)["result"])
        method.content = json.dumps(card, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
        method.save(update_fields=["content"])


def drop_copied_results(apps, _schema_editor):
    _replace_results(apps, lambda own, original: "" if own == original else own)


def restore_copied_results(apps, _schema_editor):
    _replace_results(apps, lambda own, original: own or original)


class Migration(migrations.Migration):
    dependencies = [("press", "0010_chosen_photos")]

    operations = [migrations.RunPython(drop_copied_results, restore_copied_results)]
