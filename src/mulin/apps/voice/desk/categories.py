"""Staff pages for categories: names and keywords, the accuracy of suggestions, and classifier versions."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.categories import (
    ACTIVATE_CLASSIFIER_PERMISSION,
    EDIT_CATEGORIES_PERMISSION,
    activate_classifier_version,
    create_or_reword_category,
)
from mulin.apps.voice.actions.classifier_training import VERSIONS_KEPT, parse_confusion_matrix
from mulin.apps.voice.forms.rules import CategoryForm, NewCategoryForm
from mulin.apps.voice.models import Category, Decision, Learnt, ProblemKind
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.kinds import get_all_kinds
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)

CORRECTIONS = 10
PAIRS = 5
VERSIONS = VERSIONS_KEPT + 2
_DEFAULT_ORDER = 50  # of a new category


@dataclass(frozen=True)
class CategoryAccuracyRow:
    """A category (`row`) with its test result: how many of its held-out matters the classifier got right."""

    row: Category
    name: str
    correct_count: int
    tested_count: int


def _build_classifier_accuracy_rows(
    current_categories: list[Category], confusion: dict[tuple[str, str], int]
) -> list[CategoryAccuracyRow]:
    """Return each category's accuracy; `confusion` counts held-out matters by (actual, predicted) category code."""
    return [
        CategoryAccuracyRow(
            row=category,
            name=categories.get_category_name(category.code),
            correct_count=confusion.get((category.code, category.code), 0),
            tested_count=sum(count for (actual, _predicted), count in confusion.items() if actual == category.code),
        )
        for category in current_categories
    ]


def _list_categories_classifier_confuses(confusion: dict[tuple[str, str], int]) -> list[tuple[str, str, int]]:
    mistakes = sorted((actual, predicted) for actual, predicted in confusion if actual != predicted)
    mistakes.sort(key=lambda pair: confusion[pair], reverse=True)  # the most frequent first; ties stay in order of code
    return [
        (categories.get_category_name(actual), categories.get_category_name(predicted), confusion[actual, predicted])
        for actual, predicted in mistakes[:PAIRS]
    ]


def _group_kinds_by_category() -> list[tuple[str, list[ProblemKind]]]:
    kinds = get_all_kinds().values()
    names = categories.get_current_category_names()
    groups = [(name, [kind for kind in kinds if kind.category == code]) for code, name in names.items()]
    return [(name, category_kinds) for name, category_kinds in groups if category_kinds]


@declare_page_access(verb="office.see")
def list_matter_categories(request: Request) -> HttpResponse:
    """Show the categories with their suggestion accuracy, recent corrections and classifier versions."""
    viewer = request.viewer
    now = timezone.now()
    versions = list(Learnt.objects.defer("data").order_by("-version")[:VERSIONS])
    current = next((version for version in versions if version.in_use), None)
    if current is None:  # it may be older than those listed
        current = Learnt.objects.filter(in_use=True).first()
    confusion = parse_confusion_matrix(current) if current else {}

    corrected = Decision.objects.filter(kind=Decision.Kind.CORRECTED).select_related("matter__thread")
    decision_counts = {
        kind: Decision.objects.filter(kind=kind).count() for kind in (Decision.Kind.ACCEPTED, Decision.Kind.CHOSEN)
    }

    may_edit = viewer.can_somewhere(EDIT_CATEGORIES_PERMISSION)

    def build_name_cell(accuracy: CategoryAccuracyRow) -> Cell:
        href = reverse("voice:category", args=[accuracy.row.code]) if may_edit else ""
        return Cell(accuracy.name, href=href)

    listing = Listing(
        title=_("事项类别"),
        subtitle=_("受理时根据原话推荐小类和类别，由社工选定"),
        rows=_build_classifier_accuracy_rows(categories.list_categories_on_date(to_local_date(now)), confusion),
        columns=[
            Column(gettext_lazy("类别"), build_name_cell, sort="name"),
            Column(
                gettext_lazy("准确率"),
                lambda accuracy: (
                    f"{accuracy.correct_count} / {accuracy.tested_count}" if accuracy.tested_count else _("未测试")
                ),
                numeric=True,
            ),
            Column(
                gettext_lazy("关键词"),
                lambda accuracy: Cell(Truncator(accuracy.row.words).chars(60), value=accuracy.row.words),
            ),
        ],
        filters=[SearchFilter(_("类别或关键词"), ["name", "row__words"], storable=True)],
        primary=Link(_("新增类别"), reverse("voice:new_category"), "plus") if may_edit else "",
        export=Export(NOBODY),
    )

    context = {
        "kinds_by_category": _group_kinds_by_category(),
        "may_edit": may_edit,
        "versions": versions,
        "current": current,
        "pairs": _list_categories_classifier_confuses(confusion),
        "corrections": [
            (decision, categories.get_category_name(decision.was), categories.get_category_name(decision.category))
            for decision in corrected.order_by("-at", "-pk")[:CORRECTIONS]
        ],
        "made": decision_counts,
        "may_go_back": viewer.can_somewhere(ACTIVATE_CLASSIFIER_PERMISSION),
    }
    return serve_list(request, listing, "voice/categories.html", context)


@declare_page_access(verb=ACTIVATE_CLASSIFIER_PERMISSION, get=False, post=True)
def switch_classifier_version(request: Request, version: int) -> HttpResponse:
    """Activate another trained version of the category classifier."""
    with refusal_as_message(request):
        activated = activate_classifier_version(version=version, by=request.viewer, now=timezone.now())
        messages.success(request, _("已启用第 %(version)s 版。") % {"version": activated.version})
    return redirect("voice:categories")


@declare_page_access(verb=EDIT_CATEGORIES_PERMISSION, post=True)
def edit_category(request: Request, code: str = "") -> HttpResponse:
    """Show and save the form that creates a category or rewords one from today on."""
    now = timezone.now()
    category = Category.objects.filter(code=code).order_by("-starts_on").first() if code else None
    if code and category is None:
        raise Http404

    form_class = CategoryForm if category else NewCategoryForm
    fields = ("name", "name_en", "words", "order", "ends_on")
    initial = {name: getattr(category, name) for name in fields} if category else {"order": _DEFAULT_ORDER}

    def save_category(form: CategoryForm) -> None:
        values = {"code": code, **form.cleaned_data}  # a new category's code comes from the form
        saved = create_or_reword_category(**values, by=request.viewer, now=now)
        messages.success(request, _("已保存：%(name)s。新关键词今晚起生效。") % {"name": saved.name})

    action = Action(
        _("编辑类别：%(name)s") % {"name": categories.get_category_name(code)} if category else _("新增类别"),
        save_category,
        partial(form_class, initial=initial),
        note=_("今天起生效，此前受理的事项类别不变。"),
        success="",
        button=_("保存"),
        edits=True,
    )
    return serve_action(request, ActionSubject(title=_("事项类别"), url=reverse("voice:categories")), action)
