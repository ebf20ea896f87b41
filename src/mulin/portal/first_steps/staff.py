"""Empty-state hints for staff pages."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.portal.first_steps.step import FirstStep

STEPS = (
    FirstStep(
        ("access:away",),
        _("请假或外出时，可请同事代办您的工作。"),
        _("安排代岗"),
        "access:away",
        query="?do=absence",
        verbs=("voice.read",),
    ),
    FirstStep(("access:keys",), _("热线等外部系统需凭密钥提交诉求。"), _("签发密钥"), "access:keys", query="?do=new"),
    FirstStep(
        ("access:requests",), _("在此按期答复居民查阅、更正或删除个人信息的申请。"), _("居民档案"), "people:list"
    ),
    FirstStep(
        ("care:confirming", "care:slips", "care:visits"),
        _("走访可提前安排，也可事后补记，最后由他人核实。"),
        _("安排下周走访"),
        "care:week",
    ),
    FirstStep(
        ("care:glass",),
        _("遇紧急情况可调阅其他社区的住户信息，每次调阅均有记录。"),
        _("调阅住户"),
        "care:glass",
        query="?do=open",
    ),
    FirstStep(
        ("care:answers", "care:desk", "care:week"),
        _("帮扶人与帮扶对象结对，双方同意后开始走访。"),
        _("结对方案"),
        "care:runs",
    ),
    FirstStep(
        ("care:asks", "care:contacts"),
        _("公示联系人后，居民可直接联系或申请回电。"),
        _("新增联系人"),
        "care:contacts",
        query="?do=add",
    ),
    FirstStep(
        ("care:helpers", "care:runs"),
        _("请先登记帮扶人和帮扶对象，再按距离和需求结对。"),
        _("导入帮扶人名单"),
        "imports:helpers",
        verbs=("care.work",),
    ),
    FirstStep(
        ("rounds:list", "rounds:doors"),
        _("自己建表登记各类事务，名单随居民档案更新，可上门或电话填写。"),
        _("从居民档案筛选"),
        "people:list",
    ),
    FirstStep(
        ("culture:desk",),
        _("发布活动和课程，登记报名和签到情况。"),
        _("发布活动"),
        "culture:new",
        verbs=("activity.run",),
    ),
    FirstStep(
        ("culture:associations_desk",),
        _("在此办理社团的发起、备案和年度报告。"),
        _("新建社团"),
        "culture:associations_desk",
        query="?do=found",
    ),
    FirstStep(
        ("culture:lessons_desk",),
        _("发布图文、音频或视频课程，供居民在家学习。"),
        _("新建课时"),
        "culture:lessons_desk",
        query="?do=new",
    ),
    FirstStep(
        ("data_protection:desk",),
        _("在此保存个人信息保护的影响评估、年度审计和“查看审批”三类记录。"),
        _("设置负责单位"),
        "data_protection:desk",
        query="?do=controller",
    ),
    FirstStep(
        ("circulars:list",),
        _("街道的通知、任务和报表都从这里发给社区，各社区在这里回复。"),
        _("新增下发"),
        "circulars:new",
    ),
    FirstStep(
        ("sheets:fills", "sheets:forms"),
        _("根据居民档案自动填写上级表格。"),
        _("上传表格"),
        "sheets:forms",
        query="?do=upload",
    ),
    FirstStep(("diary:diary", "diary:due"), _("记录走访情况，需跟进的事项到期自动提醒。"), _("随手记"), "diary:note"),
    FirstStep(
        ("diary:shared", "worklog:visits"), _("记录走访情况，需跟进的事项到期自动提醒。"), _("随手记"), "diary:write"
    ),
    FirstStep(
        ("diary:handover",),
        _("调岗前，请将日记中未办完的事项交接给同事。"),
        _("交接给同事"),
        "diary:handover",
        query="?do=give",
    ),
    FirstStep(
        ("imports:past",),
        _("在此查看导入记录，误导入的可撤销。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(
        ("meetings:desk",), _("在此办理恳谈会、议事会和评议会，从发通知到出纪要。"), _("新建会议"), "meetings:new"
    ),
    FirstStep(("nearby:maps",), _("导入地图后才能计算步行时间。"), _("上传地图"), "nearby:maps", query="?do=upload"),
    FirstStep(
        ("nearby:coming",),
        _("登记上门服务，方便行动不便的居民查询。"),
        _("新增上门服务"),
        "nearby:coming",
        query="?do=add",
    ),
    FirstStep(
        ("nearby:facilities", "nearby:studies"),
        _("请先登记药店、菜场等设施。标注地图后，还可计算步行时间、辅助选址。"),
        _("新增设施"),
        "nearby:new",
    ),
    FirstStep(("notifications:waiting",), _("需电话或上门通知的居民将在此列出。"), _("居民档案"), "people:list"),
    FirstStep(
        ("people:doubles", "people:guests", "people:marks_due"),
        _("建立居民档案后，待核对的记录将自动在此列出。"),
        _("居民档案"),
        "people:list",
    ),
    FirstStep(
        ("people:list", "people:doors", "places:buildings"),
        _("居民和住址只需登记一次，诉求、走访和填表均可使用。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(("press:signs",), _("制作指路牌和导览图，步行时间自动算出。"), _("新增标牌"), "press:sign_new"),
    FirstStep(
        ("press:permits",),
        _("如有内部资料准印证，登记后将印在社区报上。"),
        _("登记许可"),
        "press:permits",
        query="?do=enter",
    ),
    FirstStep(
        ("reporting:desk",), _("发现有人疑似受到侵害时，请依法报告，并在此登记。"), _("登记强制报告"), "reporting:new"
    ),
    FirstStep(
        ("timebank:applications", "timebank:clearings", "timebank:desk", "timebank:find", "timebank:report"),
        _("志愿服务时长经确认后存入爱心储蓄卡，日后可支取。"),
        _("安排服务"),
        "timebank:plan",
    ),
    FirstStep(
        ("timebank:goods",), _("社区议定可用时长兑换物品后，在此上架。"), _("上架物品"), "timebank:goods", "?do=offer"
    ),
    FirstStep(("timebank:teams",), _("在此汇总各义工队的人数和服务时长。"), _("登记义工队"), "group-new"),
    FirstStep(
        ("voice:routes",), _("设置各类事项的承办单位，受理时自动推荐。"), _("新增分工"), "voice:routes", query="?do=add"
    ),
    FirstStep(
        ("voice:sentences",), _("保存常用答复，下次可直接选用。"), _("新增常用语"), "voice:sentences", query="?do=add"
    ),
    FirstStep(
        ("voice:tickets",),
        _("在此登记热线交办的工单，系统按回复期限提醒。"),
        _("登记工单"),
        "voice:tickets",
        query="?do=new",
        verbs=("voice.record",),
    ),
    FirstStep(
        (
            "voice:calls",
            "voice:desk",
            "voice:pile",
            "voice:petitions",
            "reports:topics",
            "reports:community",
            "reports:office",
        ),
        _("诉求登记后，可在此跟踪受理、派单、办结和回访进度。"),
        _("登记诉求"),
        "voice:intake",
    ),
    FirstStep(
        ("voice:unit",),
        _("在此签收和办结社区派给本单位的事项。"),
        _("派单"),
        "voice:desk",
        verbs=("matter.open",),
        note_for_others=_("社区派单后，事项将显示在这里。"),
    ),
    FirstStep(
        ("worklog:list", "reports:summary"),
        _("补记会议和活动后，自动生成工作台账和工作总结。"),
        _("补记"),
        "worklog:new",
    ),
    FirstStep(
        ("desk", "tasks"),
        _("待办按时限排列，完成后自动移除。"),
        _("登记诉求"),
        "voice:intake",
        note_for_others=_("派给您的事项和工作将显示在这里。"),
    ),
    FirstStep(
        ("grids",),
        _("将楼栋划分为网格，每个网格由一名网格员负责。如果导入的居民名单有“网格”列，系统会自动生成网格。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(("groups",), _("居委会、物业等单位登记后才能派单。"), _("新增单位"), "group-new"),
    FirstStep(("upkeep",), _("在此查看备份和夜间校验的结果。"), _("立即备份"), "checklist:backup"),
    FirstStep(
        ("nearby:new_centre", "nearby:new_study", "nearby:overview", "nearby:standing"),
        _("查看各楼栋步行十分钟可到达的设施。"),
        _("新增设施"),
        "nearby:new",
    ),
)
