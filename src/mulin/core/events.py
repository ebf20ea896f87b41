"""The events that apps publish and subscribe to: frozen dataclasses in the past tense with plain values."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from mulin.core.event_bus import list_event_handlers as list_event_handlers  # noqa: PLC0414 - offered here
from mulin.core.event_bus import publish_event as publish_event  # noqa: PLC0414
from mulin.core.event_bus import subscribe as subscribe  # noqa: PLC0414


@dataclass(frozen=True)
class VoiceHeard:
    """Event: a resident's report (a voice) was recorded."""

    number: str
    place_path: str
    channel: str
    at: datetime


@dataclass(frozen=True)
class MatterOpened:
    """Event: a staff member opened a matter from a resident's report."""

    number: str
    title: str
    place_path: str
    at: datetime


@dataclass(frozen=True)
class MatterPromised:
    """Event: a unit made a commitment on a matter, with a due date."""

    number: str
    unit: str
    what: str
    due: date
    at: datetime


@dataclass(frozen=True)
class CommitmentDelivered:
    """Event: a unit fulfilled one commitment on a matter; one imposed by a meeting has that duty's uuid."""

    number: str
    commitment: str
    at: datetime


@dataclass(frozen=True)
class MatterDelivered:
    """Event: every commitment of a matter was delivered, so its reporters are asked to evaluate it."""

    number: str
    at: datetime


@dataclass(frozen=True)
class DeliveryTakenBack:
    """Event: a matter's result was taken back as a mistake; `commitments` are those that are now open."""

    number: str
    commitments: tuple[str, ...]
    at: datetime


@dataclass(frozen=True)
class MatterClosed:
    """Event: a matter was closed after its rating period; `outcome` is solved, explained or unjudged."""

    number: str
    outcome: str
    at: datetime


@dataclass(frozen=True)
class MatterReopened:
    """Event: a matter's reporters judged it unsolved, so it was reopened one level higher."""

    number: str
    level: int
    at: datetime


@dataclass(frozen=True)
class MatterVerdictUndone:
    """Event: a resident took back the evaluation that closed or reopened a matter at `decided_at`.

    The matter awaits evaluation again, unless it had been `closed` before; `explained` if it cannot be done.
    """

    number: str
    closed: bool
    explained: bool
    decided_at: datetime
    at: datetime


@dataclass(frozen=True)
class MatterLate:
    """Event: an overdue matter was escalated one step; `to` is the uuid of the group to inform."""

    number: str
    step: int
    to: str
    at: datetime


@dataclass(frozen=True)
class GroupDissolved:
    """Event: the organisation with the uuid `group` was dissolved."""

    group: str
    at: datetime


@dataclass(frozen=True)
class MeetingWanted:
    """Event: a matter reached the highest escalation level and must go on a meeting's agenda."""

    number: str
    title: str
    place_path: str
    at: datetime


@dataclass(frozen=True)
class MeetingCalled:
    """Event: a meeting was scheduled or rescheduled; `numbers` are the threads on its agenda."""

    meeting: str
    place_path: str
    starts_at: datetime
    numbers: tuple[str, ...]
    at: datetime


@dataclass(frozen=True)
class SittingChanged:
    """Event: a meeting's sitting was adjourned for low attendance, or the next sitting was opened."""

    meeting: str
    at: datetime


@dataclass(frozen=True)
class AgendaClassified:
    """Event: a meeting's write-up has set the topic categories of the items that were voted on."""

    meeting: str
    at: datetime


@dataclass(frozen=True)
class MeetingClosing:
    """Event: a meeting is about to end; a subscriber with unfinished business there raises a refusal."""

    meeting: str
    by: str
    at: datetime


@dataclass(frozen=True)
class MeetingHeld:
    """Event: a meeting ended."""

    meeting: str
    place_path: str
    at: datetime


@dataclass(frozen=True)
class MinutesConfirmed:
    """Event: the attendees confirmed a meeting's minutes, which are now final."""

    meeting: str
    sha256: str
    at: datetime


@dataclass(frozen=True)
class MeetingDecided:
    """Event: a meeting decided an agenda item that came from a thread; `on` that day, if it is typed afterwards."""

    meeting: str
    number: str
    disposition: str
    by: str
    at: datetime
    on: date | None = None


@dataclass(frozen=True)
class RemarkNoted:
    """Event: a remark made at a meeting was noted down, to be registered as a report.

    `about` is the thread of the agenda item, `act` the uuid of the act of noting it down, `kind` the
    kind of remark, `person` the speaker's uuid and `name` the name on the sign-in sheet.
    """

    meeting: str
    act: str
    words: str
    kind: str
    place_path: str
    person: str
    name: str
    about: str
    heard_at: datetime
    by: str
    at: datetime


@dataclass(frozen=True)
class RemarkHeard:
    """Event: a meeting remark was registered as a report; carries its number and its sealed text's uuid."""

    act: str
    number: str
    text: str
    at: datetime


@dataclass(frozen=True)
class ResolutionInForce:
    """Event: a duty that a resolution gave a unit on a matter became binding; `duty` and `unit` are uuids."""

    number: str
    duty: str
    matter: str
    unit: str
    what: str
    due: date
    by: str
    at: datetime


@dataclass(frozen=True)
class ResolutionRevoked:
    """Event: a resolution was revoked; `duties` are the uuids of the duties it had imposed.

    `matters` are those it was about, if it never came into force: no commitment there shows its end.
    """

    number: str
    duties: tuple[str, ...]
    by: str
    at: datetime
    meeting: str = ""
    matters: tuple[str, ...] = ()
    reason: str = ""


@dataclass(frozen=True)
class ResolutionTookEffect:
    """Event: a resolution came into force; `matters` are its threads, `item` its position on the agenda."""

    number: str
    meeting: str
    item: int
    matters: tuple[str, ...]
    passed_at: datetime
    at: datetime
    text: str = ""  # the resolution's wording, which may also decide against a thread's request


@dataclass(frozen=True)
class AdoptedDraftChanged:
    """Event: something was recorded on a lease or payout that the resolution with this number had adopted."""

    resolution: str
    at: datetime


@dataclass(frozen=True)
class CommitmentAppraised:
    """Event: a person evaluated a matter's result at a meeting; `groups` are the units of the recording staff."""

    meeting: str
    number: str
    person: str
    heard: bool
    solved: bool
    satisfied: int
    by: str
    groups: tuple[str, ...]
    at: datetime
    logins: tuple[str, ...] = ()  # of a judge who signed in by name or office


@dataclass(frozen=True)
class PledgeMade:
    """Event: a candidate with a dated election pledge took office; names the pledge, group and public holder."""

    election: str
    pledge: str
    group: str
    holder: str
    what: str
    due: date
    by: str
    at: datetime


@dataclass(frozen=True)
class PledgeTaken:
    """Event: a matter was opened to track an elected candidate's pledge; carries its register number."""

    pledge: str
    number: str
    at: datetime


@dataclass(frozen=True)
class HelpGiven:
    """One completed session of neighbourly help, as listed in the event `HelpConfirmed`.

    `help` is a uuid, `service` a key of the rates; helper, served, recorder and confirmer are uuids of persons.
    """

    help: str
    service: str
    place_path: str
    helper: str
    served: str
    recorder: str
    confirmer: str
    planned_at: datetime
    planned_from: datetime
    planned_until: datetime
    began: datetime
    ended: datetime
    arranger: str = ""
    unbooked: bool = False  # it was entered afterwards, and the planned times repeat the real ones
    recorded_at: datetime | None = None  # when its times were entered, if that was before it was confirmed


@dataclass(frozen=True)
class HelpConfirmed:
    """Event: sessions of help were confirmed, each by somebody other than its helper and its recorder."""

    given: tuple[HelpGiven, ...]
    at: datetime
    approver: str = ""  # the login's reference, if the worker who confirmed them also approves their hours


@dataclass(frozen=True)
class ServiceRecorded:
    """Event: a day of volunteer service was written up or corrected; `helpers` are all who now count, as uuids.

    `occasion` identifies the day, and `by` and `person` are the recorder's reference and uuid.
    """

    occasion: str
    place_path: str
    helpers: tuple[str, ...]
    began: datetime
    ended: datetime
    by: str
    person: str
    at: datetime


@dataclass(frozen=True)
class ContactsChanged:
    """Event: the contact records of these residents, given by uuid, were written, corrected or taken back."""

    people: tuple[str, ...]
    at: datetime


@dataclass(frozen=True)
class FaultFound:
    """Event: an answer on a round names a fault at a place; `person` is the uuid of whose stop it is, if anybody's.

    `answer` is empty for a danger that a unit found.
    """

    answer: str
    words: str
    place_path: str
    person: str
    photo: bytes
    urgent: bool
    found_at: datetime
    by: str
    at: datetime


@dataclass(frozen=True)
class HelpCalled:
    """Event: a resident needs help, by an answer on a round; `source` is the uuid of the visit or the reply."""

    source: str
    place_path: str
    heard_at: datetime
    at: datetime


@dataclass(frozen=True)
class FaultReported:
    """Event: the fault in the answer with this uuid was registered as a report."""

    answer: str
    number: str


@dataclass(frozen=True)
class HomeVisitNoted:
    """Event: a worker entered a visit that she made herself, in a list of visits; `person` is the resident's uuid."""

    person: str
    text: str
    needs_follow_up: bool
    visited_at: datetime
    by: str
    at: datetime
    met: bool = True
    in_danger: bool = False
    place_path: str = ""  # where it counts, by default at the home of that day


@dataclass(frozen=True)
class VisitDenied:
    """Event: the visited neighbour denied that a confirmed visit took place."""

    help: str
    at: datetime


@dataclass(frozen=True)
class VisitMoved:
    """Event: a visit's people or times were corrected; `by` and `person` are the corrector's ref and uuid."""

    help: str
    by: str
    person: str
    at: datetime


@dataclass(frozen=True)
class HelpMoved:
    """Event: a help session's people or times were corrected on its hours page, by `recorder` and `by`."""

    help: str
    helper: str
    served: str
    recorder: str
    at: datetime
    times: tuple[datetime, datetime] | None = None
    by: str = ""


@dataclass(frozen=True)
class HelpReviewed:
    """Event: an objection to recorded help was reviewed; `happened` says whether the help took place."""

    help: str
    happened: bool
    at: datetime


@dataclass(frozen=True)
class BringingWanted:
    """Event: library books await delivery to a person's home, or back to the station; no title is named."""

    person: str
    station: str
    back: bool
    at: datetime


@dataclass(frozen=True)
class BringingCalledOff:
    """Event: no books await delivery between a lending station and a person's home any more."""

    person: str
    station: str
    at: datetime


@dataclass(frozen=True)
class PersonLeft:
    """Event: a person moved away or died, so the person's appointments and services end."""

    person: str
    at: datetime


@dataclass(frozen=True)
class PersonStayed:
    """Event: a departure recorded at `left_at` was a mistake, so the person's appointments and services resume."""

    person: str
    left_at: datetime
    at: datetime


@dataclass(frozen=True)
class PeopleMoved:
    """Event: people moved to other addresses within the sub-district, and their records follow them."""

    people: tuple[str, ...]
    at: datetime


@dataclass(frozen=True)
class RollEdited:
    """Event: residents' records or flats were written at some places, which are given by primary key.

    `moves` has the keys of each resident who changed her home, of her former place and of her former household.
    `changes_presence` says that somebody may have moved, left or come back.
    """

    places: frozenset[int]
    moves: tuple[tuple[int, int, int | None], ...]
    at: datetime
    changes_presence: bool = True


@dataclass(frozen=True)
class FamiliesSeparated:
    """Event: a family that has gone was taken out of the next one's `household`, into `former_household`.

    Both are primary keys. The next family's arrival was typed at `joined_at`. `was_shared` says that the former one
    was still on the roll there at that time.
    """

    household: int
    former_household: int
    joined_at: datetime
    was_shared: bool


@dataclass(frozen=True)
class DataRequestChanged:
    """Event: the data request with this number was answered, or it changed whether its applicant knows the answer."""

    number: str
    at: datetime


@dataclass(frozen=True)
class ConsentWithdrawn:
    """Event: a person withdrew consent, for the item numbered `subject` or, if that is empty, for everything.

    A handler returns True if it ended something, since an app may act on a consent that is not on the person's record.
    It takes effect `at` the time of typing; `on` is an earlier day on which the person said so.
    """

    person: str
    purpose: str
    subject: str
    by: str
    at: datetime
    on: date | None = None


@dataclass(frozen=True)
class FileRemoved:
    """Event: a photo or document is being removed; subscribers can still read its file."""

    file: str
    at: datetime


@dataclass(frozen=True)
class MapPictureMoved:
    """Event: a community's picture got a new scale or position, and those aligned to it went along.

    `place_paths` are their communities. The frames are the fields of a `picture_frames.PictureMove`.
    """

    place_paths: tuple[str, ...]
    old_frames: tuple[tuple[int, int, tuple[int, int], float, float], ...]
    new_frame: tuple[int, int, tuple[int, int], float, float]
    at: datetime


@dataclass(frozen=True)
class FormRoundExtended:
    """Event: a round for the form at `form_url` got a later deadline, and needs its file until `needed_until`."""

    form_url: str
    needed_until: date
    at: datetime


@dataclass(frozen=True)
class FirstAdminCreated:
    """Event: a new installation gets its first account."""

    at: datetime
