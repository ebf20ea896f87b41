"""The `AppConfig` of `surveys`."""

from django.apps import AppConfig


class SurveysConfig(AppConfig):
    """The app configuration of needs surveys."""

    name = "mulin.apps.surveys"
    label = "surveys"
    verbose_name = "问卷"

    def ready(self) -> None:
        """Register policies, tasks, the sentences of the register and the codes of paper forms."""
        from mulin.apps.surveys import distances, policies, results, tasks
        from mulin.apps.surveys.desk.paper_entry import redirect_scanned_questionnaire
        from mulin.apps.surveys.entry_text import describe_survey_entry
        from mulin.apps.surveys.own_items import list_own_survey_items
        from mulin.apps.surveys.queries.results import list_survey_budget_results
        from mulin.apps.surveys.rules import yearly
        from mulin.apps.voice.desk import paper_forms
        from mulin.core.access.own_items import register_own_items
        from mulin.core.i18n import stored_titles
        from mulin.core.publications import priorities
        from mulin.core.records import entry_text
        from mulin.core.takedowns import registry as takedowns

        register_own_items("surveys", list_own_survey_items)
        policies.register_policies()
        results.register_results()
        tasks.register_tasks()
        distances.register_survey_indicators()
        entry_text.register(("survey",), describe_survey_entry)
        priorities.register(self.label, list_survey_budget_results)
        stored_titles.register(yearly.TITLE, yearly.PURPOSE)
        paper_forms.register_sheet_reader("surveys", redirect_scanned_questionnaire)
        # Take-downs must leave these alone, because the sample was drawn from them.
        drawn_from = ("surveys.Survey.seed", "survey_announced.seed", "surveys.Survey.sizes", "surveys.Survey.frame")
        takedowns.register(self.label, takedowns.PublicTexts(untouched=(*drawn_from, "surveys.Invitation")))
