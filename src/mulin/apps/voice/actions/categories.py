"""Choosing and correcting a matter's category, and editing the categories and their kinds.

A correction is an entry of the matter. Categories are dated rows that record who set them; like response
classes, they write no entry. `Decision` rows stand beside the entries as training data for the suggestions.
"""

from __future__ import annotations

import re
import secrets
from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.matter_creation import clean_problem
from mulin.apps.voice.actions.matter_wording import reword_matter, save_reworded_matter
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import Category, Decision, Learnt, Matter, ProblemKind
from mulin.apps.voice.queries import categories, kinds
from mulin.apps.voice.queries.kinds import Problem, is_matter_private
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.queries.titles import build_standard_title
from mulin.apps.voice.rules.kinds import normalize_phrases
from mulin.core.dates import to_local_date
from mulin.core.db import shared_cache
from mulin.core.gate import Viewer
from mulin.core.people.rules.forbidden_topics import find_forbidden_topic
from mulin.core.refusals import Refusal

CODE_PATTERN = re.compile(r"[a-z][a-z0-9-]{1,39}")
EDIT_CATEGORIES_PERMISSION = "rules.set"
ACTIVATE_CLASSIFIER_PERMISSION = "system.run"


def record_category_decision(
    matter: Matter, category: str, *, by: Viewer, now: datetime, suggested: str = ""
) -> Decision:
    """Record the category that a worker chose for a matter, in the caller's transaction."""
    kind = Decision.Kind.ACCEPTED if category == suggested else Decision.Kind.CHOSEN
    return Decision.objects.create(matter=matter, kind=kind, category=category, was=suggested, by=by.ref, at=now)


def _follow_problem_with_wording(locked: MatterTransaction, problem: Problem) -> None:
    """Renew a standard title, and take the building out of the location of a matter that has become private."""
    matter = locked.matter
    where = matter.where
    if problem.is_private and not is_matter_private(matter) and where:
        where = Site(matter.place, where).without_building().where

    standard_title = build_standard_title(problem, place=matter.place, where=where)
    title = standard_title if matter.has_standard_title else matter.title
    if (title, where) != (matter.title, matter.where):
        reword_matter(locked, title=title, description=matter.description, where=where)


def recategorise_matter(
    *,
    number: str,
    category: str,
    reason: str,
    by: Viewer,
    now: datetime,
    problem_kind: str = "",
    in_home: bool = False,
    on: date | None = None,
) -> Matter:
    """Change a matter's category and kind; the register keeps the earlier ones, and the suggestions learn."""
    problem = clean_problem(category, problem_kind, in_home=in_home)
    if not reason.strip():
        raise Refusal(_("请填写修改类别的原因。"))

    with matter_transaction(number, "matter.open", by=by, now=now, on=on) as locked:
        previous_category = locked.state.category
        payload = {"category": category, "was": previous_category, "problem_kind": problem_kind, "in_home": in_home}
        locked.apply_entry("recategorised", {**payload, "reason": reason.strip()})
        _follow_problem_with_wording(locked, problem)

        if category != previous_category:
            Decision.objects.create(
                matter=locked.matter,
                kind=Decision.Kind.CORRECTED,
                category=category,
                was=previous_category,
                by=by.ref,
                at=now,
            )
        return save_reworded_matter(locked)


def create_or_reword_category(
    *,
    code: str,
    name: str,
    name_en: str,
    words: str,
    order: int,
    by: Viewer,
    now: datetime,
    ends_on: date | None = None,
) -> Category:
    """Create a category or reword one from today on; the categories of existing matters stay readable."""
    if not by.can_somewhere(EDIT_CATEGORIES_PERMISSION):
        raise Http404

    name = " ".join(name.split())
    words = " ".join(re.split(r"[\s、，,；;]+", words)).strip()
    if not CODE_PATTERN.fullmatch(code):
        raise Refusal(_("代号须以小写字母开头，至少 2 位，可含数字和短横线。"))
    if not name:
        raise Refusal(_("请填写类别名称。"))

    today = to_local_date(now)
    if ends_on is not None and ends_on < today:
        raise Refusal(_("停用日期不能早于今天。"))
    if any(existing.name == name and existing.code != code for existing in categories.list_categories_on_date(today)):
        raise Refusal(_("类别“%(name)s”已存在。") % {"name": name})

    with transaction.atomic():
        category, _created = Category.objects.update_or_create(
            code=code,
            starts_on=today,
            defaults={
                "name": name[:40],
                "name_en": " ".join(name_en.split())[:60],
                "words": words,
                "order": order,
                "ends_on": ends_on,
                "set_by": by.ref,
                "set_at": now,
            },
        )
    shared_cache.drop_cached_value(categories.KEY)
    return category


def create_or_reword_kind(
    *,
    code: str,
    category: str,
    name: str,
    name_en: str,
    words: str,
    is_private: bool,
    in_use: bool,
    by: Viewer,
    now: datetime,
) -> ProblemKind:
    """Create a kind, if `code` is empty, or change one; the titles of existing matters stay."""
    if not by.can_somewhere(EDIT_CATEGORIES_PERMISSION):
        raise Http404

    name = " ".join(name.split())
    if not name:
        raise Refusal(_("请填写小类名称。"))
    if category not in categories.get_all_categories():
        raise Refusal(_("请选择类别。"))
    # The words count too, or a harmless name would mark whoever says them.
    if topic := find_forbidden_topic(f"{name} {name_en} {words}"):
        raise Refusal(_("小类只说明要办的事，不能用来标记%(topic)s。请修改名称或关键词。") % {"topic": topic})
    if ProblemKind.objects.filter(name=name).exclude(code=code).exists():
        raise Refusal(_("小类“%(name)s”已存在。") % {"name": name})

    kind, _created = ProblemKind.objects.update_or_create(
        code=code or f"local-{secrets.token_hex(4)}",
        defaults={
            "category": category,
            "name": name,
            "name_en": " ".join(name_en.split()),
            "words": normalize_phrases(words),
            "is_private": is_private,
            "in_use": in_use,
            "set_by": by.ref,
            "set_at": now,
        },
    )
    shared_cache.drop_cached_value(kinds.KEY)
    return kind


def activate_classifier_version(*, version: int, by: Viewer, now: datetime) -> Learnt:
    """Activate a trained classifier version; an older one stays pinned until the newest is activated again."""
    if not by.can_somewhere(ACTIVATE_CLASSIFIER_PERMISSION):
        raise Http404

    with transaction.atomic():
        classifiers = list(Learnt.objects.select_for_update().defer("data").order_by("-version"))
        classifier = next((candidate for candidate in classifiers if candidate.version == version), None)
        if classifier is None:
            raise Http404
        if classifier.forgotten_at is not None:
            raise Refusal(_("该版本已删除，无法启用。"))

        Learnt.objects.filter(in_use=True).update(in_use=False, held_by="")
        classifier.in_use = True
        is_newest = classifier is classifiers[0]
        classifier.held_by = "" if is_newest else by.ref  # who pinned it
        classifier.save(update_fields=["in_use", "held_by"])
    shared_cache.drop_cached_value(categories.ACTIVE_CLASSIFIER_CACHE_KEY)
    return classifier
