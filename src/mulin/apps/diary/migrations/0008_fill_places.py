"""Places each visit at its resident's address if that lies in the entry's place, and else at the entry's place."""

from django.db import migrations
from django.db.models import OuterRef, Subquery


def fill_places(apps, editor):
    database = editor.connection.alias
    contacts = apps.get_model("people", "ContactRecord").objects.using(database).filter(source="diary")
    homes = apps.get_model("people", "Person")._base_manager.filter(pk=OuterRef("person")).values("place")
    contacts.update(place=Subquery(homes))

    entries = apps.get_model("diary", "DiaryEntry").objects.filter(uuid=OuterRef("source_uuid"))
    with_areas = contacts.annotate(
        area=Subquery(entries.values("place")), area_path=Subquery(entries.values("place__path"))
    )
    for pk, home_path, area, area_path in list(with_areas.values_list("pk", "place__path", "area", "area_path")):
        if area and not home_path.startswith(area_path):
            contacts.filter(pk=pk).update(place=area)


class Migration(migrations.Migration):
    dependencies = [
        ("diary", "0007_current_choices"),
        ("people", "0021_places_of_contacts"),
    ]

    operations = [migrations.RunPython(fill_places, migrations.RunPython.noop)]
