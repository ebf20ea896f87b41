"""Models and fields get the names that the pages use. In the database only the content types change."""

from django.db import migrations, models


def rename_content_types(names):
    def rename(apps, schema_editor):
        types = apps.get_model("contenttypes", "ContentType").objects.using(schema_editor.connection.alias)
        for old, new in names.items():
            types.filter(app_label="rounds", model=old).update(model=new)

    return rename


STATE_OPERATIONS = [
    migrations.RemoveConstraint(model_name="stop", name="once_in_a_round"),
    migrations.RemoveIndex(model_name="answer", name="answer_in_cell"),
    migrations.RenameModel(old_name="Round", new_name="Table"),
    migrations.RenameModel(old_name="Stop", new_name="Row"),
    migrations.RenameField(model_name="table", old_name="stored_questions", new_name="stored_columns"),
    migrations.RenameField(model_name="savedtemplate", old_name="stored_questions", new_name="stored_columns"),
    migrations.RenameField(model_name="handout", old_name="round", new_name="table"),
    migrations.RenameField(model_name="row", old_name="round", new_name="table"),
    migrations.RenameField(model_name="reply", old_name="round", new_name="table"),
    migrations.RenameField(model_name="reply", old_name="stop", new_name="row"),
    migrations.RenameField(model_name="attempt", old_name="stop", new_name="row"),
    migrations.RenameField(model_name="answer", old_name="question", new_name="column"),
    migrations.AlterField(
        model_name="table",
        name="stored_columns",
        field=models.TextField(db_column="stored_questions", db_default="[]", default="[]"),
    ),
    migrations.AlterField(
        model_name="savedtemplate",
        name="stored_columns",
        field=models.TextField(db_column="stored_questions", default="[]"),
    ),
    migrations.AlterField(
        model_name="handout",
        name="table",
        field=models.ForeignKey(
            "rounds.table", models.CASCADE, db_column="round_id", related_name="hand_outs", verbose_name="登记表"
        ),
    ),
    migrations.AlterField(
        model_name="row",
        name="table",
        field=models.ForeignKey("rounds.table", models.CASCADE, db_column="round_id", related_name="rows"),
    ),
    migrations.AlterField(
        model_name="row",
        name="hand_out",
        field=models.ForeignKey(
            "rounds.handout", models.SET_NULL, blank=True, null=True, related_name="rows", verbose_name="轮次"
        ),
    ),
    migrations.AlterField(
        model_name="reply",
        name="table",
        field=models.ForeignKey("rounds.table", models.CASCADE, db_column="round_id", related_name="replies"),
    ),
    migrations.AlterField(
        model_name="reply",
        name="row",
        field=models.ForeignKey(
            "rounds.row", models.CASCADE, blank=True, db_column="stop_id", null=True, related_name="replies"
        ),
    ),
    migrations.AlterField(
        model_name="attempt",
        name="row",
        field=models.ForeignKey("rounds.row", models.CASCADE, db_column="stop_id", related_name="attempts"),
    ),
    migrations.AlterField(
        model_name="answer",
        name="column",
        field=models.CharField(db_column="question", max_length=20),
    ),
    migrations.AddConstraint(
        model_name="row", constraint=models.UniqueConstraint(fields=("table", "person"), name="once_in_a_round")
    ),
    migrations.AddIndex(
        model_name="answer", index=models.Index(fields=["shown_in", "column", "number"], name="answer_in_cell")
    ),
]


class Migration(migrations.Migration):
    dependencies = [("rounds", "0017_open_columns")]

    operations = [
        migrations.SeparateDatabaseAndState(state_operations=STATE_OPERATIONS),
        migrations.RunPython(
            rename_content_types({"round": "table", "stop": "row"}),
            rename_content_types({"table": "round", "row": "stop"}),
        ),
    ]
