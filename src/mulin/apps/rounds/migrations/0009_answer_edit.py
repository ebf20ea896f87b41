"""An applied answer names its act in the journal of the roll."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0008_fill_places"),
        ("people", "0018_journal"),
    ]

    operations = [
        migrations.AddField(
            model_name="answer",
            name="edit",
            field=models.ForeignKey(
                blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to="people.edit"
            ),
        ),
    ]
