from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("groups", "0008_current_choices"),
    ]

    operations = [
        migrations.AddField(
            model_name="membership",
            name="added_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
    ]
