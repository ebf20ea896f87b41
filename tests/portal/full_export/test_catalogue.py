"""Every model is in the full export, or is left out with a reason."""

from __future__ import annotations

from django.apps import apps

from mulin.portal.full_export.catalogue import get_left_out_models, get_tables


def test_every_model_is_exported_or_left_out_with_a_reason() -> None:
    left_out = {label for labels in get_left_out_models().values() for label in labels}
    models = apps.get_models(include_auto_created=True)
    left_out_models = {model for model in models if left_out & {model._meta.label, model._meta.app_label}}

    undecided = [model._meta.label for model in models if model not in get_tables() and model not in left_out_models]
    assert not undecided, "Give each a line in src/mulin/portal/full_export/tables.toml."
    assert not left_out_models.intersection(get_tables())
    assert left_out <= {name for model in models for name in (model._meta.label, model._meta.app_label)}


def test_files_have_names_of_their_own_and_omitted_columns_exist() -> None:
    tables = get_tables().values()
    assert len({(table.folder, table.title) for table in tables}) == len(tables)
    for table in tables:
        assert set(table.without) <= {field.name for field in table.model._meta.concrete_fields}, table.label


def test_every_column_has_a_chinese_heading() -> None:
    columns = [(table, field) for table in get_tables().values() for field in table.fields]

    unnamed = [f"{table.label}.{field.name}" for table, field in columns if table.get_column_title(field).isascii()]

    assert not unnamed, "Give each a line in src/mulin/portal/full_export/headings.toml."


def test_secret_columns_stay_behind() -> None:
    exported = {f"{table.label}.{field.name}" for table in get_tables().values() for field in table.fields}
    secret = {
        "access.Card.pin", "access.Card.token_mac", "access.Login.password", "culture.SignUp.secret_mac",
        "election.Seat.code_mac", "election.Seat.uuid", "election.Table.salt", "notifications.Notification.link",
        "rounds.Answer.sealed", "rounds.Table.link_code", "takedowns.Takedown.words", "voice.Dispatch.link_mac",
        "voice.UnitContact.robot_secret", "voice.UnitContact.robot_url", "voice.Voice.slip_mac",
    }  # fmt: skip

    assert "voice.Voice.speaker_phone" in exported
    assert not secret & exported
