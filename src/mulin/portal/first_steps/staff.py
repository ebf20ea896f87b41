"""Empty-state hints for staff pages."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.portal.first_steps.step import FirstStep

STEPS = (
    FirstStep(
        ("access:away",),
        _("不在岗的时候，请同事代办您的工作。"),
        _("安排代岗"),
        "access:away",
        query="?do=absence",
        verbs=("voice.read",),
    ),
    FirstStep(
        ("access:keys",), _("热线等外部系统要有密钥，才能提交诉求。"), _("签发密钥"), "access:keys", query="?do=new"
    ),
    FirstStep(
        ("access:requests",), _("居民查阅、更正或删除本人资料的申请，在这里按期答复。"), _("居民档案"), "people:list"
    ),
    FirstStep(
        ("care:confirming", "care:slips", "care:visits"),
        _("走访可以先安排，也可以事后补记，最后由另一个人核实。"),
        _("安排下周走访"),
        "care:week",
    ),
    FirstStep(
        ("care:glass",),
        _("有人有危险时，可以调阅别的社区的住户，每次都留记录。"),
        _("调阅一户"),
        "care:glass",
        query="?do=open",
    ),
    FirstStep(
        ("care:answers", "care:desk", "care:week"),
        _("帮扶人和需要帮扶的住户结成对子，双方同意以后开始走访。"),
        _("结对方案"),
        "care:runs",
    ),
    FirstStep(
        ("care:asks", "care:contacts"),
        _("公示了联系人，居民就知道有事找谁，也可以请对方回电。"),
        _("新增联系人"),
        "care:contacts",
        query="?do=add",
    ),
    FirstStep(
        ("care:helpers", "care:runs"),
        _("先登记帮扶人和帮扶对象，再按远近和需要配对。"),
        _("导入帮扶人名单"),
        "imports:helpers",
        verbs=("care.work",),
    ),
    FirstStep(
        ("rounds:list", "rounds:doors"),
        _("挨户上门或打电话，问到的直接记进档案和上级的表。"),
        _("从居民档案筛选"),
        "people:list",
    ),
    FirstStep(
        ("culture:desk",), _("发布活动和课程，登记报名和到场。"), _("发布活动"), "culture:new", verbs=("activity.run",)
    ),
    FirstStep(
        ("culture:associations_desk",),
        _("社团从发起、备案到年度报告，都在这里办理。"),
        _("新建社团"),
        "culture:associations_desk",
        query="?do=found",
    ),
    FirstStep(
        ("culture:lessons_desk",),
        _("把课程做成文字、录音或录像，居民在家学习。"),
        _("新建课时"),
        "culture:lessons_desk",
        query="?do=new",
    ),
    FirstStep(
        ("data_protection:desk",),
        _("个人信息保护的影响评估、年度审计和查看审批，在这里存档。"),
        _("设置负责单位"),
        "data_protection:desk",
        query="?do=controller",
    ),
    FirstStep(
        ("sheets:collections", "sheets:fills", "sheets:forms"),
        _("上级要的表格，用居民档案自动填好，也可以下发给社区。"),
        _("上传表格"),
        "sheets:forms",
        query="?do=upload",
    ),
    FirstStep(("diary:diary", "diary:due"), _("走访时的见闻记成日记，要跟进的到期提醒。"), _("随手记"), "diary:note"),
    FirstStep(
        ("diary:handover",),
        _("调岗以前，把日记里没办完的事交给同事。"),
        _("交接给同事"),
        "diary:handover",
        query="?do=give",
    ),
    FirstStep(
        ("imports:past",),
        _("导入过的名单都记在这里，传错了可以撤销。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(
        ("meetings:desk",), _("恳谈会、议事会和评议会，从通知到纪要都在这里办理。"), _("新建会议"), "meetings:new"
    ),
    FirstStep(("nearby:maps",), _("有了地图，才算得出步行时间。"), _("上传地图"), "nearby:maps", query="?do=upload"),
    FirstStep(
        ("nearby:coming",),
        _("登记可以上门的服务，出不了门的居民也查得到。"),
        _("新增上门服务"),
        "nearby:coming",
        query="?do=add",
    ),
    FirstStep(
        ("nearby:facilities", "nearby:marks", "nearby:studies", "nearby:place"),
        _("先登记药店、菜场等设施；有了地图，还能算步行时间和选址。"),
        _("新增设施"),
        "nearby:new",
    ),
    FirstStep(("notifications:waiting",), _("要打电话或上门告知的居民，会列在这里。"), _("居民档案"), "people:list"),
    FirstStep(
        ("people:doubles", "people:guests", "people:marks_due"),
        _("有了居民档案，要核对的记录会自动列在这里。"),
        _("居民档案"),
        "people:list",
    ),
    FirstStep(
        ("people:list", "people:doors", "places:buildings"),
        _("居民和住址只登记一次，诉求、走访和填表都用它。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(("press:signs",), _("制作指路牌和导览图，步行时间自动算出。"), _("新增标牌"), "press:sign_new"),
    FirstStep(
        ("press:permits",),
        _("有内部资料准印证的，登记以后印在报纸上。"),
        _("登记许可"),
        "press:permits",
        query="?do=enter",
    ),
    FirstStep(
        ("reporting:desk",), _("发现有人疑似受到侵害，依法报告，并在这里留下记录。"), _("登记强制报告"), "reporting:new"
    ),
    FirstStep(
        ("timebank:applications", "timebank:clearings", "timebank:desk", "timebank:find", "timebank:report"),
        _("志愿服务的时长经确认后存进爱心储蓄卡，以后可以支取。"),
        _("安排服务"),
        "timebank:plan",
    ),
    FirstStep(("timebank:teams",), _("各义工队的人数和服务时长，在这里汇总。"), _("登记义工队"), "group-new"),
    FirstStep(
        ("voice:routes",), _("写明哪类事归哪个单位，受理时就会推荐。"), _("新增分工"), "voice:routes", query="?do=add"
    ),
    FirstStep(
        ("voice:sentences",), _("常写的答复存一次，以后直接选用。"), _("新增常用语"), "voice:sentences", query="?do=add"
    ),
    FirstStep(
        ("voice:tickets",),
        _("热线交办的工单在这里登记，按回复期限提醒。"),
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
        _("诉求登记以后，经过受理、派单、办结和回访，会出现在这里。"),
        _("登记诉求"),
        "voice:intake",
    ),
    FirstStep(
        ("voice:unit",), _("社区派给本单位的事项，在这里签收和办结。"), _("派单"), "voice:desk", verbs=("matter.open",)
    ),
    FirstStep(
        ("worklog:list", "reports:summary"),
        _("办过的会议和活动补记一次，台账和工作总结就有了。"),
        _("补记"),
        "worklog:new",
    ),
    FirstStep(("desk", "tasks"), _("要办的事按时限列在这里，办完就消失。"), _("登记诉求"), "voice:intake"),
    FirstStep(
        ("grids",),
        _("楼栋分成网格，各由一位网格员负责。居民名单里有“网格”一列的，导入时一起建好。"),
        _("导入居民名单"),
        "imports:people",
        verbs=("people.edit",),
    ),
    FirstStep(("groups",), _("居委会、物业等单位登记以后，才能接受派单。"), _("新增单位"), "group-new"),
    FirstStep(("upkeep",), _("备份和每夜的核对做成了没有，都记在这里。"), _("做第一份备份"), "checklist:backup"),
    FirstStep(
        ("nearby:new_centre", "nearby:new_study", "nearby:overview", "nearby:quality", "nearby:standing"),
        _("看每幢楼的居民步行十分钟能到哪些设施。"),
        _("新增设施"),
        "nearby:new",
    ),
)
