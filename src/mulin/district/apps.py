"""The `AppConfig` of the district's view."""

from django.apps import AppConfig


class DistrictConfig(AppConfig):
    """The Django app of the district's overview of its sub-districts."""

    name = "mulin.district"
    label = "district"
    verbose_name = "区级汇总"

    def ready(self) -> None:
        """Register policies, tasks, entry texts and the hourly job; make recorded check codes append-only."""
        from mulin.core.records import appendonly
        from mulin.district import entry_text, models, operator_alarms, policies, polling, tasks
        from mulin.operations import tick
        from mulin.operations.upkeep import alarms

        appendonly.register_append_only_model(models.WitnessedCode)
        policies.register_policies()
        entry_text.register_entry_text()
        tasks.register_tasks()
        polling.register_poll_job()
        tick.register_minute_task(self.label, polling.queue_hourly_poll)
        alarms.register(self.label, operator_alarms.list_street_alarms)
