"""Models of `voice`."""

from mulin.apps.voice.models.categories import Category, Decision, Learnt, ProblemKind
from mulin.apps.voice.models.dispatches import Dispatch, UnitContact
from mulin.apps.voice.models.emergency import EmergencyPhones
from mulin.apps.voice.models.matters import Assistance, CallRequest, Commitment, Evaluation, Matter, Round, VoiceLink
from mulin.apps.voice.models.next_steps import NextStep
from mulin.apps.voice.models.past import Escalation, FormerPlace
from mulin.apps.voice.models.petitions import Petition, PetitionRule
from mulin.apps.voice.models.rules import RateRule, ResponseClass, Route
from mulin.apps.voice.models.transcripts import Transcript
from mulin.apps.voice.models.voices import Channel, Correction, Posted, Sheet, Voice, VoiceKind
from mulin.apps.voice.models.wechat import WeChatLink, WeChatMessage

__all__ = [
    "Assistance",
    "CallRequest",
    "Category",
    "Channel",
    "Commitment",
    "Correction",
    "Decision",
    "Dispatch",
    "EmergencyPhones",
    "Escalation",
    "Evaluation",
    "FormerPlace",
    "Learnt",
    "Matter",
    "NextStep",
    "Petition",
    "PetitionRule",
    "Posted",
    "ProblemKind",
    "RateRule",
    "ResponseClass",
    "Round",
    "Route",
    "Sheet",
    "Transcript",
    "UnitContact",
    "Voice",
    "VoiceKind",
    "VoiceLink",
    "WeChatLink",
    "WeChatMessage",
]
