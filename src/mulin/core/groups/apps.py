"""The `AppConfig` of `core.groups`."""

from django.apps import AppConfig


class GroupsConfig(AppConfig):
    """The app configuration for groups (组织)."""

    name = "mulin.core.groups"
    label = "groups"
    verbose_name = "组织"

    def ready(self) -> None:
        """Register the app's policies, resident facts and tasks."""
        from mulin.core.groups import facts, policies, tasks

        policies.register_policies()
        facts.register_facts()
        tasks.register_tasks()
