"""The columns of lists of places, units and accounts, and the words that say that one has ended."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.imports.coordinates import LATITUDE, LONGITUDE
from mulin.core.imports.steps.state_words import CLOSED, DEAD, HOURS, OPEN
from mulin.core.imports.steps.states import ENDED, EndedStatus, StatusVocabulary
from mulin.core.spreadsheet.import_field import ImportField

PLACES: tuple[ImportField, ...] = (
    ImportField("kind", _("类别"), ("类别", "类型", "种类", "级别", "kind"), required=True),
    ImportField("code", _("代号"), ("代号", "代码", "编码", "楼号", "门牌号", "code"), required=True, numbered=True),
    ImportField("name", _("名称"), ("名称", "名字", "地名", "name"), required=True),
    ImportField(
        "parent",
        _("上级地点"),
        ("上级", "上级代号", "所属", "parent"),
        numbered=True,
        may_lack=False,
        former_labels=("在哪里下面", "Part of"),
    ),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField("phone", _("电话"), ("电话", "值班电话", "联系电话", "phone"), identifier=True),
    ImportField("lat", _("纬度"), LATITUDE),
    ImportField("lon", _("经度"), LONGITUDE),
)
UNITS: tuple[ImportField, ...] = (
    ImportField("name", _("名称"), ("名称", "单位", "单位名称", "名字", "name"), required=True),
    ImportField("kind", _("类别"), ("类别", "类型", "种类", "单位类别", "kind"), required=True),
    ImportField(
        "community",
        _("所属社区"),
        ("社区", "所属社区", "社区代号", "范围", "community", "where"),
        may_lack=False,
        former_labels=("在哪里", "Location"),
    ),
    ImportField("key", _("代号"), ("代号", "代码", "编码", "key", "code"), identifier=True, numbered=True),
    ImportField("phone", _("电话"), ("电话", "值班电话", "联系电话", "手机", "phone"), identifier=True),
    ImportField("hours", _("办公时间"), ("办公时间", "上班时间", "时间", "hours")),
    ImportField("name_en", _("英文名"), ("英文名", "英文名称", "name_en")),
    ImportField("answers", _("承接事项"), ("承接事项", "责任单位", "承办", "answers"), may_lack=False),
)
_WORKS_AT = ("社区", "村", "所属社区", "所在社区", "工作社区", "社区或村", "社区名称", "社区代号", "community")
LOGINS: tuple[ImportField, ...] = (
    ImportField("name", _("姓名"), ("姓名", "名字", "人员姓名", "工作人员", "name"), required=True, person=True),
    ImportField("role", _("角色"), ("角色", "岗位", "职务", "职位", "role"), required=True),
    ImportField("community", _("所属社区"), _WORKS_AT, may_lack=False, former_labels=("在哪里工作", "Where they work")),
    ImportField("username", _("登录名"), ("登录名", "用户名", "登录账号", "账号", "username", "login"), numbered=True),
    ImportField(
        "group",
        pgettext_lazy("import heading", "所属单位"),
        ("单位", "单位名称", "工作单位", "所在单位", "所属单位"),
        former_labels=("哪个单位", "Which organisation"),
    ),
)

PLACE_STATUSES = StatusVocabulary(
    f"{OPEN}|已?(?:入住|交付)|[在自]住|居住|出租|空[置关]|现有|在建|待拆迁?",
    (EndedStatus(ENDED, "拆除|已拆(?:迁)?|撤销|撤并|已合并|并入|注销|废弃|灭失|不存在"),),
    others="违建|违章|安置",
)
UNIT_STATUSES = StatusVocabulary(
    f"{OPEN}|在管|服务中|合作中|迁入",
    (EndedStatus(ENDED, f"{CLOSED}|解散|破产|撤场|退场|退出|已合并|并入", _("导入，并登记为已撤销")),),
    others=HOURS,
)
LOGIN_STATUSES = StatusVocabulary(
    "在[职岗编册任用]|现任|启用|(?:已)?开通|未开通|试用期?|[借抽]调|挂职|[休产病]假|返聘|新入职",
    (
        EndedStatus(
            ENDED,
            f"离职|辞职|离任|离岗|退休|调[离走出]|免职|辞退|解聘|开除|停用|禁用|注销|{DEAD}",
            _("停用已有账号，不开通新账号"),
        ),
    ),
    others="返聘|接替|顶替|前任|干部|人员|工作",
    exists="在[职岗册任用]|启用|有效",
)
