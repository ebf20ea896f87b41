from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("press", "0009_current_choices")]

    operations = [
        migrations.AddField("article", "about", models.CharField(max_length=32, blank=True, default="", db_default="")),
        migrations.AddField("slot", "photo", models.UUIDField(null=True, blank=True)),
    ]
