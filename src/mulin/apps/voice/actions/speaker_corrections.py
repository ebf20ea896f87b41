"""Correcting who spoke or who evaluated, as when a namesake was picked or somebody else answered the phone.

A voice is a resident's report, and its speaker is the resident who made it. The speaker gets a receipt (`slip` in
the code) that opens this one voice. A resident's card signs them in, and opens the voices recorded under their name.

`locked` is the voice's matter, locked for the transaction. It is None if the voice has no matter that is still being
handled or evaluated.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import speakers
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.evaluations import delete_evaluation
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.actions.transition import MatterTransaction
from mulin.apps.voice.models import Evaluation, Voice
from mulin.apps.voice.queries.conflicts_of_interest import is_viewer_in_responsible_unit
from mulin.apps.voice.rules.matter import JUDGING
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.actions import Addressee
from mulin.core.people import queries as people
from mulin.core.people.models import Person, Purpose
from mulin.core.people.rules.presence import require_present
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_community_of_path, get_community_path
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require

_NOTHING_TO_REMOVE = gettext_lazy("没有可删除的评价。如果事项已结案但问题仍在，可请反映人提交“问题又出现了”。")
How = Evaluation.How
# These methods reach the person named on the voice. If the wrong person was named, the evaluation is theirs too.
# The receipt and the paper form were handed to whoever really spoke, so an evaluation given with them stays valid.
IN_PERSON_METHODS = (
    How.PHONE,
    How.COUNTER,
    How.CARD,
    How.MEETING,
)
STAFF_RECORDED_METHODS = (How.PHONE, How.COUNTER, How.PAPER)  # entered by a worker, for whoever answered


def is_evaluation_removable(judged: Evaluation | None, voice: Voice, hows: Collection[str]) -> bool:
    """Return whether a report's evaluation came by one of the given channels and can still be removed."""
    if judged is None or judged.voice_id != voice.pk:
        return False
    return judged.how in hows and judged.matter.phase in JUDGING


def require_evaluation_removable(judged: Evaluation | None, voice: Voice) -> None:
    """Refuse unless a worker recorded the report's evaluation, and it can still be removed."""
    require(is_evaluation_removable(judged, voice, STAFF_RECORDED_METHODS), _NOTHING_TO_REMOVE)


def _find_removable_evaluation(
    locked: MatterTransaction | None, voice: Voice, channels: Collection[str]
) -> Evaluation | None:
    """Return the voice's evaluation of the current round while it can still be removed, or None."""
    if locked is None or locked.state.phase not in JUDGING:
        return None
    evaluations = Evaluation.objects.filter(
        matter=locked.matter, voice=voice, round=locked.state.round, how__in=channels
    )
    return evaluations.select_related("comment").first()


def _forbid_unit_edits_during_evaluation(by: Viewer, locked: MatterTransaction | None) -> None:
    if locked is None or locked.state.phase not in JUDGING:
        return
    if is_viewer_in_responsible_unit(by, locked.matter, locked.state):
        raise Refusal(_("该事项正在回访，承办单位不能更正反映人或删除评价。"))


def _delete_evaluation(evaluation: Evaluation, voice: Voice, writer: RegisterWriter) -> None:
    """Delete an evaluation that was not the speaker's, with its comment and files; the speaker can be asked again.

    Only its recorder or the sub-district office may do so, so that nobody else can remove a negative one.
    """
    if writer.by.ref != evaluation.by and not writer.by.can("matter.steer", voice.place_path):
        raise Refusal(_("该评价不是您登记的，请联系登记评价的同事或街道办修改。"))
    delete_evaluation(evaluation, voice, writer)


def _move_voice_to_corrected_address(voice: Voice, person: Person) -> None:
    """Replace the wrong speaker's home on a voice with the home of `person`; call this before `_replace_speaker`.

    `voice.place` decides which workers handle the voice, so it must stay in the same community. `voice.spot` is
    where the problem is, so it follows `person` to any community. Nothing changes unless `voice.place` is the wrong
    speaker's home.
    """
    if voice.speaker is None or voice.place_id != voice.speaker.place_id:
        return

    home = person.place
    if get_community_path(person.place_path) != get_community_path(voice.place_path):
        home = find_community_of_path(voice.place_path) or voice.place  # the voice stays in its community

    problem_is_at_wrong_home = voice.spot_id is not None and voice.spot_id == voice.place_id
    if problem_is_at_wrong_home:
        voice.spot = person.place if person.place.kind == Kind.DOOR else None
    voice.place = home
    voice.place_path = home.path


def _replace_speaker(voice: Voice, person: Person) -> None:
    """Make a person the speaker, without saving, and clear what was recorded of the previous one."""
    voice.speaker = person
    voice.speaker_group = None
    voice.speaker_name = ""
    voice.confirmed_at = None
    voice.unit_may_call = False
    voice.wants_sms = False
    if voice.spoken_by_id == person.pk:  # nobody speaks on their own behalf
        voice.spoken_by = None


def reassign_voice_speaker(
    *, number: str, person: Person, by: Viewer, now: datetime, slip_astray: bool = False
) -> Voice:
    """Attribute a voice to another person than the recorded speaker.

    The new speaker's card opens the voice, pending notifications are readdressed, and an evaluation that the
    wrong person was asked for is removed. Pass `slip_astray` if the receipt went to the wrong person, to invalidate it.
    """
    with voice_transaction(number, by=by, now=now) as writer:
        locked = speakers.lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        gate.require_permission(by, "voice.record", voice)
        gate.require_permission(by, "read", person)
        require_active_voice(voice)
        _forbid_unit_edits_during_evaluation(by, locked)
        if voice.confidential:
            raise Refusal(_("来电人要求保密，该诉求不能关联到居民档案。"))
        if voice.speaker_id == person.pk:
            raise Refusal(_("该诉求的反映人已是此人。"))
        require_present(person, on=to_local_date(voice.heard_at), by=by)

        previous_speaker = str(voice.speaker.uuid) if voice.speaker else ""
        _move_voice_to_corrected_address(voice, person)
        evaluation = _find_removable_evaluation(locked, voice, IN_PERSON_METHODS)

        _replace_speaker(voice, person)
        if slip_astray:
            voice.slip_mac = ""  # without the hash of its secret, the receipt opens nothing
            voice.slip_printed_at = None

        writer.add_entry(
            voice.thread,
            "speaker_corrected",
            {"was": previous_speaker, "now": str(person.uuid), "slip_stopped": slip_astray},
        )
        if (voice.words_public or voice.photos_public) and not _may_publish_voice_text(voice, number, now):
            voice.words_public = False
            voice.photos_public = False
            writer.add_entry(voice.thread, "consent_withdrawn", {})
        voice.save()

        if evaluation is not None:
            _delete_evaluation(evaluation, voice, writer)
        voices_to_ask_again = [number] if evaluation else []
        speakers.refresh_matter_evaluators([voice], writer, unjudged=voices_to_ask_again)

        addressee = Addressee(number, person, voice.place_path, phone=bool(voice.speaker_phone))
        notifications.readdress_pending_notifications(addressee, now=now)
    return voice


def _may_publish_voice_text(voice: Voice, number: str, now: datetime) -> bool:
    """Return whether the speaker's words may stay public; under 14 that needs a guardian's consent."""
    person = voice.speaker
    if person is None or not people.needs_guardian_consent(person, now=now):
        return True
    return people.has_consented(person, Purpose.WORDS, now=now, subject=number)


def remove_misattributed_evaluation(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Remove an evaluation that was recorded as the speaker's but given by somebody else.

    The speaker is asked again. Refused if there is no evaluation, the matter is settled, the evaluation came
    with the speaker's receipt, or another worker recorded it.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = speakers.lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        gate.require_permission(by, "voice.judge", voice)
        _forbid_unit_edits_during_evaluation(by, locked)

        evaluation = _find_removable_evaluation(locked, voice, STAFF_RECORDED_METHODS)
        if evaluation is None:
            raise Refusal(str(_NOTHING_TO_REMOVE))
        _delete_evaluation(evaluation, voice, writer)
        speakers.refresh_matter_evaluators([voice], writer, unjudged=[number])
    return voice
