"""Delete the table of former values; PostgreSQL cannot do that in the transaction that moved its rows."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [
        ("people", "0019_former_values_into_journal"),
    ]

    operations = [migrations.DeleteModel(name="FormerValue")]
