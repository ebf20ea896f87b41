"""A table has no way, handler or deadline of its own any more."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("rounds", "0022_rounds_become_hand_outs")]

    operations = [
        migrations.RemoveField(model_name="table", name="way"),
        migrations.RemoveField(model_name="table", name="handler"),
        migrations.RemoveField(model_name="table", name="due_on"),
        migrations.RemoveField(model_name="table", name="checks_safety"),
        migrations.RemoveField(model_name="handout", name="number"),
        migrations.RemoveField(model_name="handout", name="previous"),
    ]
