"""Keeps each visit where it has been counted so far: at the resident's address.

If she has left the place for which her pair was computed, only that place is known.
"""

from django.db import migrations
from django.db.models import OuterRef, Subquery
from django.db.models.functions import Coalesce


def fill_places(apps, editor):
    database = editor.connection.alias
    Visit = apps.get_model("care", "Visit")

    visits = Visit.objects.using(database).exclude(ended_at=None)
    pair_homes = apps.get_model("care", "Pair").objects.filter(pk=OuterRef("pair")).values("person__place")
    visits.update(place=Subquery(pair_homes))

    paths = apps.get_model("care", "Run").objects.values("place_path")
    for area in apps.get_model("places", "Place")._base_manager.using(database).filter(path__in=paths):
        of_area = visits.filter(pair__run__place_path=area.path)
        of_area.exclude(pair__person__place_path__startswith=area.path).update(place=area.pk)

    visit_places = Visit.objects.filter(uuid=OuterRef("source_uuid")).values("place")
    homes = apps.get_model("people", "Person")._base_manager.filter(pk=OuterRef("person")).values("place")
    contacts = apps.get_model("people", "ContactRecord").objects.using(database).filter(source="care")
    contacts.update(place=Coalesce(Subquery(visit_places), Subquery(homes)))


class Migration(migrations.Migration):
    dependencies = [
        ("care", "0020_visit_place"),
        ("people", "0021_places_of_contacts"),
    ]

    operations = [migrations.RunPython(fill_places, migrations.RunPython.noop)]
