"""Starting a siting study or a room plan: saved at once, computed by a job, then published."""

from __future__ import annotations

import json
from datetime import datetime
from functools import partial
from typing import Any

from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin import canon
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries import population, room_plans, siting, siting_proof
from mulin.apps.nearby.queries.drawing import count_separate_sheets
from mulin.apps.nearby.queries.study_basis import build_study_basis
from mulin.apps.nearby.rules import room_plans as room_plans_rules
from mulin.apps.nearby.rules import siting as rules
from mulin.apps.nearby.rules.paces import get_paces
from mulin.core import jobs
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.places.drawn_map import is_estimated, is_published
from mulin.core.places.models import Need, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.real_points import strip_invented_points
from mulin.core.places.walking_network import WalkingMap, build_in_force_filter, load_walking_map
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require

JOB = "nearby.siting"
MAP_EDIT_PERMISSION = "map.edit"
PUBLISH_PERMISSION = "meeting.call"


def _require_map(now: datetime) -> None:
    require(load_walking_map(now) is not None, _("尚未导入路网，无法计算步行时间。"))


def _require_joined_pictures(place: Place, now: datetime) -> None:
    """Refuse a study for residents between whom no walk is known, which would serve one picture and drop the rest."""
    walking_map = load_walking_map(now)
    is_joined = walking_map is None or count_separate_sheets(walking_map, place.path) <= 1
    require(is_joined, _("该范围内的楼栋分布在几张尚未对齐的底图上。请先在“标注地图”中对齐，或缩小测算范围。"))


def _require_pace_on_offer(pace: str) -> None:
    require(pace in get_paces(estimated=is_estimated()), _("底图上没有台阶和坡道，不能按轮椅或婴儿车测算。"))


def require_study_computable(question: rules.SitingQuestion, now: datetime) -> Need:
    """Return the need that a question is about; refuse a question that is invalid, or has no map to work on."""
    rules.require_valid_siting_study_input(question)
    need = Need.objects.filter(build_in_force_filter(to_local_date(now)), code=question.need).first()
    if need is None:
        raise Refusal(_("请选择设施类别。"))

    _require_map(now)
    _require_pace_on_offer(question.pace)
    return need


def request_siting_study(
    *, asked: rules.SitingQuestion, place: Place, by: Viewer, now: datetime, key: str = ""
) -> Study:
    """Create a study of where to put a facility for a place's residents, and queue its computation."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    need = require_study_computable(asked, now)
    return _create_siting_study(
        rules.SITING, f"{need.name}选址测算", asked.to_dict(), place=place, by=by, now=now, key=key
    )


def request_community_centre_room_plan(
    *, asked: room_plans_rules.RoomPlanQuestion, place: Place, by: Viewer, now: datetime, key: str = ""
) -> Study:
    """Create a study of which rooms a community centre should have, and queue its computation."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    room_plans_rules.require_valid_room_plan_input(asked)
    _require_pace_on_offer(asked.pace)
    return _create_siting_study(
        rules.ROOMS, f"{place.name}服务中心功能配置", asked.to_dict(), place=place, by=by, now=now, key=key
    )


def _create_siting_study(
    kind: str, title: str, question: dict[str, Any], *, place: Place, by: Viewer, now: datetime, key: str
) -> Study:
    _require_map(now)
    _require_joined_pictures(place, now)
    verb = f"{kind}_{rules.ASKED}"
    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Study.objects.select_related("thread", "place").get(thread__number=earlier_number)

        thread = writer.open_thread(
            kind=kind,
            place_code=place.code,
            place_path=place.path,
            state=rules.compute_next_siting_study_state("", verb),
            year=to_local_date(now).year,
            title=title,
        )
        study = Study.objects.create(
            thread=thread, place=place, place_path=place.path, asked=canon.to_canonical_json(question), asked_at=now
        )
        # Everybody reads the entry once the study is published.
        writer.add_entry(thread, verb, json.loads(strip_invented_points(study.asked)))
        jobs.enqueue_job(JOB, by=by, now=now, key=f"{JOB}:{thread.number}", facts={"number": thread.number})
        idempotency.store_form_token_result(key, thread.number)

    return study


def _lock_siting_study(number: str) -> Study:
    return lock_row_or_404(Study, "thread", "place", thread__number=number)


def _apply_siting_study_transition(writer: RegisterWriter, study: Study, to: str, **payload: Any) -> None:
    verb = f"{study.thread.kind}_{to}"
    state = rules.compute_next_siting_study_state(study.thread.state, verb)
    writer.add_entry(study.thread, verb, payload)
    writer.update_thread(study.thread, state=state)


def compute_siting_study(*, number: str, now: datetime) -> Study:
    """Compute a facility siting study's plan and store it with its proof; an existing result is kept."""
    study = Study.objects.select_related("thread", "place").get(thread__number=number)
    # The search below runs outside the transaction, so the state is checked again under the lock.
    if study.thread.state != rules.ASKED:
        return study

    walking_map = load_walking_map(now)
    if walking_map is None:
        raise Refusal(_("尚未导入路网，无法计算步行时间。"))

    answer, proof, payload = _solve_siting_study(study, walking_map, now)
    if walking_map.is_drawn:
        payload["estimated"] = True
    code = siting_proof.compute_proof_check_code(proof)

    with write_to_register(by=SYSTEM, now=now) as writer:
        study = _lock_siting_study(number)
        if study.thread.state != rules.ASKED:
            return study

        _apply_siting_study_transition(writer, study, rules.FOUND, **payload, proven=answer["proven"], code=code)
        study.answer = canon.to_canonical_json(answer)
        study.proof = proof
        study.code = code
        study.found_at = now
        study.save(update_fields=["answer", "proof", "code", "found_at"])

    return study


def _solve_siting_study(
    study: Study, walking_map: WalkingMap, now: datetime
) -> tuple[dict[str, Any], bytes, dict[str, Any]]:
    """Return a siting study's result, the data that proves it, and the payload for its register entry."""
    question = json.loads(study.asked)
    residents_by_building = population.count_residents_by_building(walking_map, now)
    build_basis = partial(build_study_basis, walking_map, study.place_path, now)
    if study.thread.kind == rules.ROOMS:
        room_question = room_plans_rules.parse_room_plan_input(question)
        answer, proof, is_counted = room_plans.compute_community_centre_room_plan(
            walking_map, residents_by_building, study.place_path, room_question
        )
        _label, age_groups = rules.TARGET_GROUPS["all"]
        answer |= build_basis(age_groups=age_groups, is_counted=is_counted)
        return answer, proof, {"area": answer["area"]}

    siting_question = rules.parse_siting_study_input(question)
    solution = siting.compute_best_sites(walking_map, residents_by_building, study.place_path, siting_question)
    _label, age_groups = rules.TARGET_GROUPS[siting_question.who]
    answer = solution.answer | build_basis(age_groups=age_groups, is_counted=solution.is_counted)
    answer["left_out"] = answer["uncounted"]["people"]

    sites = [site["near"] for site in answer["sites"]]
    return answer, siting_proof.pack_siting_proof(solution.problem, solution.plan), {"sites": sites}


def require_fit_for_residents(study: Study) -> None:
    """Refuse to publish a result that could identify its few people, or that rests on an unpublished drawing."""
    if not study.answer:
        return

    answer = json.loads(study.answer)
    message = _("测算涉及的居民不足十人，公开后可能识别出个人，因此不能公开。")
    require(answer["after"]["people"] >= rules.MIN_PEOPLE_TO_PUBLISH, message)

    if answer.get("estimated") and not study.thread.public:
        paths = [path for path, *_counts in answer.get("communities", ())] or [study.place_path]
        require(all(map(is_published, paths)), _("所依据的步行时间尚未向居民公布，公布后才能公开测算结果。"))


def require_study_publishable(study: Study) -> None:
    """Refuse to publish a study that has no result yet, is public already, or concerns too few residents."""
    rules.compute_next_siting_study_state(study.thread.state, f"{study.thread.kind}_{rules.SHOWN}")
    require_fit_for_residents(study)


def publish_siting_study(*, number: str, by: Viewer, now: datetime) -> Study:
    """Make a facility siting study public; a second call does nothing."""
    with write_to_register(by=by, now=now) as writer:
        study = _lock_siting_study(number)
        if not by.can(PUBLISH_PERMISSION, study.place_path):
            raise Http404

        if not study.thread.public:
            require_study_publishable(study)
            _apply_siting_study_transition(writer, study, rules.SHOWN)
            writer.update_thread(study.thread, public=True)

    return study


def _run_siting_job(work: JobRun) -> None:
    with work.keep_lease_alive():
        compute_siting_study(number=work.facts["number"], now=work.now())


def _link_to_siting_study(job: Job) -> tuple[str, Text]:
    return reverse("nearby:study", args=[job.asked["number"]]), gettext_lazy("查看结果")


def register_siting_job() -> None:
    jobs.register(JOB, _run_siting_job, title=gettext_lazy("选址测算"), leads_to=_link_to_siting_study)
