"""The columns of lists of helpers and of residents who need one, and the words that say that this has ended."""

from __future__ import annotations

from dataclasses import replace

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.imports.quantities import QuantityField, build_count_measure
from mulin.core.imports.roll.columns import PERSON_FIELDS, RESIDENT_STATUSES, VILLAGE_GROUP
from mulin.core.imports.steps.state_words import GONE, MISSING, PRESENT
from mulin.core.imports.steps.states import EndedStatus, StatusVocabulary
from mulin.core.spreadsheet import vocabulary
from mulin.core.spreadsheet.import_field import ImportField

_HOUSEHOLDS = build_count_measure("households", "户")
_RESIDENT_FIELDS = tuple(
    replace(
        field,
        heads=tuple(head for head in field.heads if head not in VILLAGE_GROUP),  # here it may be a group of helpers
        offered=field.code in {"name", "community", "door"},
    )
    for field in PERSON_FIELDS
)
HELPERS: tuple[ImportField, ...] = (
    *_RESIDENT_FIELDS,
    ImportField("kind", _("身份"), ("身份", "类别", "kind"), former_labels=("以什么身份", "Role")),
    QuantityField(
        "capacity",
        _("结对户数上限"),
        ("几户", "户数", "capacity"),
        numbered=True,
        measure=_HOUSEHOLDS,
        former_labels=("最多结对几户", "Maximum households"),
    ),
    ImportField(
        "skills",
        pgettext_lazy("import heading", "服务内容"),
        ("特长", "服务内容", "skills"),
        former_labels=("会帮什么", "Can help with"),
    ),
    ImportField("dialects", _("服务语言"), ("会说什么话", "dialects"), former_labels=("会说", "Speaks")),
    ImportField(
        "slots",
        pgettext_lazy("import heading", "服务时间"),
        ("有空", "服务时间", "slots"),
        former_labels=("什么时候有空", "When available"),
    ),
    ImportField("sex", _("性别"), (*vocabulary.SEX, "sex"), personal=True, former_labels=("男女", "Gender")),
    ImportField(
        "trained_until",
        _("培训有效期"),
        ("培训有效期", "trained_until"),
        required=True,
        former_labels=("培训管到哪天", "Training valid until"),
    ),
)
HOMES: tuple[ImportField, ...] = (
    *_RESIDENT_FIELDS,
    ImportField(
        "needs",
        _("帮扶需求"),
        ("需要", "需求", "needs", "What help is needed"),
        required=True,
        former_labels=("需要帮什么", "Care needs"),
    ),
    ImportField(
        "risk",
        _("关注等级"),
        ("要紧程度", "risk", "How urgent"),
        required=True,
        former_labels=("有多要紧", "Care level"),
    ),
    ImportField(
        "every", _("走访频率"), ("走访频率", "every"), required=True, former_labels=("多久去一次", "How often to visit")
    ),
    ImportField("tips", _("上门提示"), ("注意", "tips"), former_labels=("上门要注意", "What to know before visiting")),
    ImportField("slots", _("方便的时间"), ("方便的时间", "slots"), former_labels=("什么时候方便", "Convenient times")),
    ImportField(
        "expires_on",
        _("重新评估期限"),
        ("重新评估", "expires_on", "Assess again by"),
        former_labels=("哪天以前要重新看过", "Reassess by"),
    ),
    ImportField(
        "agreed",
        _("本人同意"),
        ("签字", "本人同意", "agreed", "Signed by the person"),
        required=True,
        former_labels=("本人签了字", "Signed by resident"),
    ),
)

_STOPPED_WORDS = "退出|退队|离队|除名|终止|停止|取消|解除|结案|不再(?:参加|服务|需要|帮扶|做)|暂停|停用"


def _build_care_import_status_words(label: str | Promise, harmless: str) -> StatusVocabulary:
    """Return the words by which a list's status column or remarks say that a person's part in care has ended.

    For each such word, the import asks whether its rows are to be imported as they are, left out, or imported as
    ended; `label` is the text of that last answer. `harmless` is a pattern of the statuses that mean that the person
    still takes part, such as 在岗 (on duty). Like those of PRESENT, such as 在住 (living here), they raise no question.
    """
    # The first ending has the words for a death or a move, as in the import of residents.
    died_or_moved = replace(GONE, label=label)

    # The second has the words for having stopped, and the MISSING words, such as 失联 (out of contact). It is separate
    # because of the command-line import: that has a default answer for a death or a move, but none for these words.
    stopped_or_missing = EndedStatus(code=GONE.code, words=f"{_STOPPED_WORDS}|{MISSING}", label=label)

    return replace(RESIDENT_STATUSES, harmless=f"{PRESENT}|{harmless}", endings=(died_or_moved, stopped_or_missing))


HELPER_STATUSES = _build_care_import_status_words(
    _("登记为退出帮扶；未登记过的不导入"), "在[岗队]|活跃|服务中|已注册|[已未待]结对|空闲|可服务"
)
HOME_STATUSES = _build_care_import_status_words(
    _("登记为结束帮扶；未登记过的不导入"), "[帮扶服务进行]{2}中|在[保管]|[已未待](?:结对|帮扶|评估)"
)
