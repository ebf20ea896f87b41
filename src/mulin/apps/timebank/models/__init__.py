"""Models of the time bank: the ledger, account holders, help, applications, settlements and rule sets."""

from mulin.apps.timebank.models.applications import Application, Relation
from mulin.apps.timebank.models.certificates import Proof
from mulin.apps.timebank.models.goods import Goods
from mulin.apps.timebank.models.helps import Help, Holder, LostCard, Service
from mulin.apps.timebank.models.ledger import Account, Head, Posting
from mulin.apps.timebank.models.rules import RuleSet
from mulin.apps.timebank.models.settlements import Clearing, Signature
from mulin.apps.timebank.models.skills import Skill

__all__ = [
    "Account",
    "Application",
    "Clearing",
    "Goods",
    "Head",
    "Help",
    "Holder",
    "LostCard",
    "Posting",
    "Proof",
    "Relation",
    "RuleSet",
    "Service",
    "Signature",
    "Skill",
]
