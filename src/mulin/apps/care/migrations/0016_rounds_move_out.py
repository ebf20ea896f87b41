"""These models go to the app `rounds`. No table and no row changes."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("care", "0015_contacts_of_visits")]

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[migrations.DeleteModel(name="Stop"), migrations.DeleteModel(name="Round")]
        )
    ]
