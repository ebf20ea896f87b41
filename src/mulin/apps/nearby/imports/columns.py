"""The columns of a list of facilities, and the words that say that one has closed."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.imports.coordinates import LATITUDE, LONGITUDE
from mulin.core.imports.steps.state_words import CLOSED, HOURS, OPEN
from mulin.core.imports.steps.states import ENDED, EndedStatus, StatusVocabulary
from mulin.core.spreadsheet.import_field import ImportField

FACILITIES: tuple[ImportField, ...] = (
    ImportField("name", _("名称"), ("名称", "名字", "设施", "设施名称", "店名", "name"), required=True),
    ImportField(
        "need",
        _("设施类别"),
        ("类别", "类型", "种类", "设施类别", "need", "kind", "Which need"),
        required=True,
        former_labels=("哪一样", "Facility type"),
    ),
    ImportField(
        "community", _("社区或村"), ("社区", "村", "所属社区", "社区代号", "在哪里", "community"), may_lack=False
    ),
    ImportField("lat", _("纬度"), LATITUDE),
    ImportField("lon", _("经度"), LONGITUDE),
    ImportField("hours", _("开放时间"), ("开放时间", "营业时间", "时间", "hours")),
    ImportField("phone", _("电话"), ("电话", "联系电话", "手机", "phone"), identifier=True),
    ImportField(
        "step_free",
        pgettext_lazy("import heading", "无障碍"),
        ("轮椅", "无障碍", "step_free"),
        may_lack=False,
        former_labels=("轮椅进得去", "Wheelchair accessible"),
    ),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField(
        "source", _("来源"), ("来源", "source", "How you know this"), former_labels=("怎么知道的", "Information source")
    ),
)

FACILITY_STATUSES = StatusVocabulary(
    OPEN,
    (
        EndedStatus(
            ENDED,
            f"{CLOSED}|拆除|已拆|废弃|停用|取消|不存在|已搬迁|暂停(?:营业|开放|使用)",
            _("导入，记为已停用"),
        ),
    ),
    others=HOURS,
)
