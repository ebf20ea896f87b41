"""批量录入社团: the associations that a community has already, in one table."""

from __future__ import annotations

from functools import partial

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.culture.actions.associations import RUN, AssociationProfile, found_association
from mulin.apps.culture.forms.associations import FoundAssociationForm
from mulin.apps.culture.models import Association
from mulin.core.dates import UNKNOWN_DAY
from mulin.core.forms.public_text import describe_details
from mulin.core.gate import Viewer
from mulin.core.parsing.days import parse_rough_date
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.people.queries.details_in_text import find_personal_details
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.records import idempotency
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.workbench import Action, paper_sheet
from mulin.core.workbench.paper_sheet import PaperColumn, PaperRow, PaperSheetForm, build_choice_column

_NAME = ImportField("name", gettext_lazy("名称"), ("社团名称", "团队名称", "组织名称"), required=True)
_LEADER = ImportField("leader", gettext_lazy("负责人"), ("负责人姓名",), required=True)
_PURPOSE = ImportField("purpose", gettext_lazy("宗旨和活动内容"), ("宗旨", "活动内容"))
_KIND = ImportField("kind", gettext_lazy("类别"), (), required=True)
_FIELD = ImportField("field", gettext_lazy("备案表上的领域"), ("领域",))
_FOUNDED = ImportField("on", gettext_lazy("成立日期"), ("成立时间",))


class AssociationSheetForm(PlaceChoicesMixin, PaperSheetForm):
    """The table of associations, and their community."""

    place = FoundAssociationForm.base_fields["place"]


def _list_columns() -> list[PaperColumn]:
    return [
        PaperColumn(_NAME, max_length=60),
        PaperColumn(_LEADER),
        PaperColumn(_PURPOSE, max_length=300, parse=_require_no_personal_details),
        build_choice_column(_KIND, Association.Kind),
        build_choice_column(_FIELD, Association.Field),
        PaperColumn(_FOUNDED, parse=parse_rough_date),
    ]


def _require_no_personal_details(purpose: str) -> None:
    if details := find_personal_details(purpose):
        message = _("%(warning)s请先删去；确需公开的，保存后再编辑。")
        raise Refusal(message % {"warning": describe_details(details)})


def _record_association(row: PaperRow, leader: Person, place: Place, viewer: Viewer) -> None:
    founded_on = row.values["on"] or UNKNOWN_DAY
    profile = AssociationProfile(
        name=row.texts["name"],
        kind=row.values["kind"],
        field=row.values["field"] or "",
        purpose=row.texts["purpose"],
    )
    with row.blame_cell("name"):
        found_association(about=profile, place=place, leader=leader, on=founded_on, by=viewer, now=timezone.now())


def build_association_sheet_action(viewer: Viewer) -> Action:
    """Return the action that enters several associations, all or none."""

    def save_sheet(form: AssociationSheetForm) -> None:
        now = timezone.now()
        with write_to_register(by=viewer, now=now):
            if idempotency.claim_form_token(form.cleaned_data["key"], now=now) is not None:
                return

            leaders = [resolve_person_field(form, row.get_field_name("leader"), viewer) for row in form.rows]
            for row, leader in zip(form.rows, leaders, strict=True):
                _record_association(row, leader, form.cleaned_data["place"], viewer)

    return Action(
        _("批量录入社团"),
        save_sheet,
        partial(AssociationSheetForm, columns=_list_columns(), places=list_permitted_places(viewer, RUN)),
        note=_("仅限居民自发成立的社团，资料将立即公开。日期可写“2021年3月”，不详可留空。"),
        button=_("保存"),
        icon="list-checks",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )
