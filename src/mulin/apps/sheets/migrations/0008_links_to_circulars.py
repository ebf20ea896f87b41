import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    """The columns that go later may be empty, so that they can be added again on the way back."""

    dependencies = [
        ("circulars", "0001_initial"),
        ("sheets", "0007_written_cells"),
    ]

    operations = [
        migrations.AddField(
            model_name="collection",
            name="circular",
            field=models.OneToOneField(
                null=True, on_delete=django.db.models.deletion.CASCADE, related_name="+", to="circulars.circular"
            ),
        ),
        migrations.AddField(
            model_name="fill",
            name="answer",
            field=models.OneToOneField(
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="+",
                to="circulars.answer",
                verbose_name="报表上交记录",
            ),
        ),
        migrations.AlterField(model_name="collection", name="uuid", field=models.UUIDField(null=True)),
        migrations.AlterField(model_name="collection", name="place_path", field=models.CharField(max_length=120, null=True)),
        migrations.AlterField(model_name="collection", name="title", field=models.CharField(max_length=120, null=True)),
        migrations.AlterField(model_name="collection", name="due_on", field=models.DateField(null=True)),
        migrations.AlterField(model_name="collection", name="sent_by", field=models.CharField(max_length=60, null=True)),
        migrations.AlterField(model_name="collection", name="sent_at", field=models.DateTimeField(null=True)),
    ]
