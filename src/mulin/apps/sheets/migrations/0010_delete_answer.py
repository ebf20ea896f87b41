import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("sheets", "0009_collections_become_circulars"),
    ]

    operations = [
        migrations.DeleteModel(name="Answer"),
        migrations.RemoveField(model_name="collection", name="uuid"),
        migrations.RemoveField(model_name="collection", name="place_path"),
        migrations.RemoveField(model_name="collection", name="title"),
        migrations.RemoveField(model_name="collection", name="note"),
        migrations.RemoveField(model_name="collection", name="due_on"),
        migrations.RemoveField(model_name="collection", name="sent_by"),
        migrations.RemoveField(model_name="collection", name="sent_at"),
        migrations.RemoveField(model_name="collection", name="closed_at"),
        migrations.AlterField(
            model_name="collection",
            name="circular",
            field=models.OneToOneField(
                on_delete=django.db.models.deletion.CASCADE, related_name="+", to="circulars.circular"
            ),
        ),
    ]
