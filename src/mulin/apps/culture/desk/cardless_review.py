"""The page on which a worker identifies the people who signed up without a card (核对扫码报名)."""

from __future__ import annotations

from functools import partial

from django.contrib import messages
from django.db.models import prefetch_related_objects
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.culture.actions import cardless_review
from mulin.apps.culture.forms.cardless import CheckSignUpsForm
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import activities
from mulin.apps.culture.queries import cardless_review as cardless_review_queries
from mulin.core import gate
from mulin.core.people.access_log import log_person_access
from mulin.core.places.queries import get_current_community_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, serve_action

MOST_ROWS = 100


@declare_page_access(verb=RUN_PERMISSION, post=True)
def verify_sign_up_identities(request: Request, number: str) -> HttpResponse:
    """List an activity's and its shifts' unverified sign-ups, each with the residents it may match."""
    viewer = request.viewer
    now = timezone.now()
    activity = activities.get_activity_or_404(number, viewer, now, "run").row
    if not cardless_review.may_verify_sign_up_identities(viewer, activity.place_path):
        raise Http404

    unverified_sign_ups = gate.filter_visible(
        cardless_review_queries.list_unverified_sign_ups(now).filter(activity=activity), viewer, "list"
    )
    shown_sign_ups = list(unverified_sign_ups.select_related("person__place", "occasion")[:MOST_ROWS])
    prefetch_related_objects(shown_sign_ups, "person__consents")  # for `callable_phone`
    proposals = cardless_review_queries.match_sign_ups_to_residents(
        shown_sign_ups, get_current_community_path(activity.place_path), viewer
    )

    def save_decisions(form: CheckSignUpsForm) -> str:
        decided_count = cardless_review.confirm_or_decline_unverified_sign_ups(
            number=number, answers=form.read_answers(), by=viewer, now=now
        )
        remaining_count = unverified_sign_ups.count()
        messages.success(
            request,
            _("已核对 %(done)s 条，剩余 %(left)s 条待核对。") % {"done": decided_count, "left": remaining_count},
        )
        return request.path if remaining_count else ""  # stay on this page while some remain

    def build_context() -> dict[str, int]:
        person_uuids = [sign_up.person.uuid for sign_up in shown_sign_ups if sign_up.person]
        # The page shows these people's contact details, so the access is logged.
        log_person_access(person_uuids, field="contact", purpose=gettext_noop("核对扫码报名"), viewer=viewer, now=now)
        return {"later": unverified_sign_ups.count() - len(shown_sign_ups)}

    action = Action(
        _("核对扫码报名"),
        save_decisions,
        partial(CheckSignUpsForm, proposals=proposals),
        button=_("确认"),
        note=_(
            "确认是居民后，报名将合并到其档案（可撤销合并）；如档案中没有电话，将补上报名电话。"
            "选择“不予报名”不会通知本人。"
        ),
        success="",
        fields="culture/check_fields.html",
    )
    back_url = reverse("culture:keep", args=[number])
    parent = Link(_("活动课程"), reverse("culture:desk"))
    subject = ActionSubject(title=activity.title, url=back_url, number=number, parent=parent, context=build_context)
    return serve_action(request, subject, action)
