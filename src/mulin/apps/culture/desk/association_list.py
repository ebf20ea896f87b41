"""The staff list of associations, with the forms to found one and to set the filing requirements."""

from __future__ import annotations

from functools import partial

from django.db.models import Count, Q, QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.culture.actions import associations as actions
from mulin.apps.culture.actions.associations import FILE, RUN
from mulin.apps.culture.desk.activity_desk import DOING, DONE, ENDED, WAITING
from mulin.apps.culture.desk.association_sheet import build_association_sheet_action
from mulin.apps.culture.forms import associations as association_forms
from mulin.apps.culture.models import Association, FilingRule
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, ChoiceFilter, Column, Export, Link, Listing, ListTab, SearchFilter
from mulin.core.workbench.action_pages import Text

APPLIED = "applied"
STATES = {
    associations.IDEA: (_("未备案"), DOING),
    APPLIED: (_("待审核"), WAITING),
    associations.FILED: (_("已备案"), DONE),
    associations.REGISTERED: (_("已民政登记"), DONE),
    associations.ASLEEP: (_("已暂停"), ENDED),
    associations.CLOSED: (_("已解散"), ENDED),
}


def _build_state_tab(state: str) -> ListTab:
    label, _style = STATES[state]
    return ListTab(label, f"?state={state}")


def build_association_state_cell(association: Association) -> Cell:
    """Return the table cell for an association's state; an open filing request shows as awaiting review."""
    label, style = STATES[APPLIED if association.applied_at else association.state]
    return Cell(label, style=style)


def list_filing_requirements() -> list[tuple[Text, list[associations.FilingRequirements]]]:
    """Return the requirements of each filing step, the newest local ones first and the defaults last."""
    local_rules = list(FilingRule.objects.order_by("-starts_on", "-pk"))
    requirements_by_step: list[tuple[Text, list[associations.FilingRequirements]]] = []
    for step, label in FilingRule.Step.choices:
        local_requirements = [rule.terms for rule in local_rules if rule.step == step]
        requirements_by_step.append((label, [*local_requirements, associations.DEFAULT_REQUIREMENTS[step]]))
    return requirements_by_step


def _filter_associations_by_state(rows: QuerySet[Association], ticked: list[str]) -> QuerySet[Association]:
    condition = Q(state__in=ticked, applied_at=None)
    if APPLIED in ticked:
        condition |= Q(applied_at__isnull=False)
    return rows.filter(condition)


def _build_list_actions(by: Viewer) -> dict[str, Action]:
    def create_association(form: association_forms.FoundAssociationForm) -> str:
        arguments = {name: form.cleaned_data[name] for name in ("place", "founders", "on", "key")}
        # Checked first, so that a refusal comes before the question of which resident is the leader.
        associations.require_resident_founders(arguments["founders"], form.cleaned_data["name"])
        association = actions.found_association(
            about=form.to_association_profile(),
            leader=resolve_person_field(form, "leader", by),
            by=by,
            now=timezone.now(),
            **arguments,
        )
        return reverse("culture:association_keep", args=[association.number])

    def save_filing_requirements(form: association_forms.FilingRequirementsForm) -> None:
        step = form.cleaned_data["step"]
        key = form.cleaned_data["key"]
        actions.set_filing_requirements(
            step=step, terms=form.to_filing_requirements(), by=by, now=timezone.now(), key=key
        )

    list_actions = {
        "found": Action(
            _("新建社团"),
            create_association,
            partial(association_forms.FoundAssociationForm, places=list_permitted_places(by, RUN)),
            note=_("社团资料将立即公开。成员达到规定人数后可申请备案。"),
            icon="plus",
        ),
        "sheet": build_association_sheet_action(by),
    }

    if by.can_somewhere(FILE):
        list_actions["terms"] = Action(
            _("修改备案条件"),
            save_filing_requirements,
            association_forms.FilingRequirementsForm,
            note=_("对所有社区生效，并连同文件依据一起公开。"),
            button=_("保存"),
            icon="scale",
            edits=True,
        )

    return list_actions


def build_association_listing(request: Request) -> Listing:
    """Build the staff list of the associations in the places where the viewer works."""
    by = request.viewer
    takes_part = build_taking_part_filter(column="group__memberships__person")
    is_current_member = Q(group__memberships__ends_on=None) & takes_part
    places = list(list_permitted_places(by, RUN))

    def search_associations(rows: QuerySet[Association], words: str) -> QuerySet[Association]:
        return rows.filter(
            Q(pk__in=queries.list_visible_associations(by, "desk", words=words)) | Q(thread__number__icontains=words)
        )

    def filter_places(rows: QuerySet[Association], paths: list[str]) -> QuerySet[Association]:
        is_of_subdistrict = Q(group__place__parent=None)
        return rows.filter(Q(group__place__path__in=paths) | is_of_subdistrict)

    return Listing(
        title=pgettext_lazy("menu", "社团"),
        rows=queries.list_visible_associations(by, "desk").annotate(
            size=Count("group__memberships", filter=is_current_member)
        ),
        columns=[
            Column(
                _("名称"),
                lambda association: Cell(
                    str(association), reverse("culture:association_keep", args=[association.number]), association.number
                ),
                sort="group__name",
            ),
            Column(_("编号"), "number", shown=False),
            Column(_("状态"), build_association_state_cell, sort="state"),
            Column(_("类别"), lambda association: association.get_kind_display(), sort="kind"),
            Column(_("备案表上的领域"), lambda association: association.get_field_display(), shown=False),
            Column(_("社区"), "group__place__title", sort="group__place_path"),
            Column(_("成员人数"), "size", sort="size", numeric=True),
            Column(_("备案日期"), "filed_on", sort="filed_on"),
            Column(_("统一社会信用代码"), "credit_code", shown=False),
        ],
        views=[
            ListTab(_("全部")),
            _build_state_tab(associations.IDEA),
            _build_state_tab(APPLIED),
            ListTab(_("已备案或登记"), "?state=filed&state=registered"),
        ],
        filters=[
            SearchFilter(_("名称或编号"), apply=search_associations, storable=True),
            ChoiceFilter(
                "state",
                _("状态"),
                [(name, label) for name, (label, _style) in STATES.items()],
                apply=_filter_associations_by_state,
            ),
            ChoiceFilter("kind", _("类别"), Association.Kind.choices),
            ChoiceFilter("place", _("社区"), [(place.path, place.title) for place in places], apply=filter_places),
        ],
        export=Export(NOBODY),
        actions=_build_list_actions(by),
        primary="found",
        default_post="found",
        links=[Link(_("预览公开页面"), reverse("culture:associations"), "eye")],
        empty=_("未找到社团"),
    )
