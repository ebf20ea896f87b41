"""Keeps each call where it has been counted so far: at the resident's address. No other place was recorded."""

from django.db import migrations
from django.db.models import OuterRef, Subquery


def fill_places(apps, editor):
    homes = apps.get_model("people", "Person")._base_manager.filter(pk=OuterRef("person")).values("place")
    contacts = apps.get_model("people", "ContactRecord").objects.using(editor.connection.alias)
    contacts.filter(source="people").update(place=Subquery(homes))


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0021_places_of_contacts"),
    ]

    operations = [migrations.RunPython(fill_places, migrations.RunPython.noop)]
