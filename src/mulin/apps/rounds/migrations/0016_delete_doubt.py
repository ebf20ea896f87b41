"""Drop the reviews. PostgreSQL alters no table in a transaction whose changes to rows are still to be checked."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("rounds", "0015_tables_seen_by_the_secretary")]

    operations = [migrations.DeleteModel(name="Doubt")]
