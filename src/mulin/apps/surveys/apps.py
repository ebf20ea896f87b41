"""The `AppConfig` of `surveys`."""

from django.apps import AppConfig


class SurveysConfig(AppConfig):
    """The app configuration of needs surveys."""

    name = "mulin.apps.surveys"
    label = "surveys"
    verbose_name = "问卷"

    def ready(self) -> None:
        """Register policies, personal data, tasks, the sentences of the register and the codes of paper forms."""
        from mulin.apps.surveys import distances, merging, owed, personal_data, policies  # noqa: PLC0415
        from mulin.apps.surveys.desk.stack import redirect_scanned_questionnaire  # noqa: PLC0415
        from mulin.apps.surveys.entry_text import describe_survey_entry  # noqa: PLC0415
        from mulin.apps.surveys.queries.results import list_survey_priorities  # noqa: PLC0415
        from mulin.apps.surveys.rules import yearly  # noqa: PLC0415
        from mulin.apps.voice.desk import sheets  # noqa: PLC0415
        from mulin.core import priorities, retelling  # noqa: PLC0415
        from mulin.core.records import entry_text  # noqa: PLC0415

        policies.register_policies()
        personal_data.register_personal_data()
        merging.register_merging()
        owed.register_tasks()
        distances.register_distances()
        entry_text.register(("survey",), describe_survey_entry)
        priorities.register(self.label, list_survey_priorities)
        retelling.register(yearly.TITLE, yearly.PURPOSE)
        sheets.register_sheet_reader("surveys", redirect_scanned_questionnaire)
