from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("voice", "0052_problem_kinds")]

    operations = [
        migrations.AddField(
            model_name="voice", name="at_home", field=models.BooleanField(db_default=False, default=False)
        )
    ]
