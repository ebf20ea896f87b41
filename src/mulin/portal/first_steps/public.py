"""Empty-state hints for residents' pages."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.portal.first_steps.step import FirstStep

STEPS = (
    FirstStep(
        ("access:looks",), _("工作人员查看您的电话、住址等资料时，都会在这里留下记录。"), _("查看隐私说明"), "privacy"
    ),
    FirstStep(("rounds:own",), _("这里可以查看社区上门向您了解的情况。"), _("有事找谁"), "care:near"),
    FirstStep(("care:mine",), _("这里可以查看您的帮扶人和帮扶对象。"), _("有事找谁"), "care:near"),
    FirstStep(
        ("collective:overview",),
        _("村和小区的集体资产及账目在这里公开。"),
        _("建账"),
        "collective:overview",
        query="?do=open",
        verbs=("collective.keep", "places.edit"),
    ),
    FirstStep(
        ("culture:activities",),
        _("社区活动和课程在这里发布，欢迎报名。"),
        _("发布活动"),
        "culture:new",
        verbs=("activity.run",),
    ),
    FirstStep(
        ("culture:associations",),
        _("这里可以查看居民组建的文艺队、义工队等社团。"),
        _("新建社团"),
        "culture:associations_desk",
        query="?do=found",
        verbs=("activity.run",),
    ),
    FirstStep(
        ("culture:lessons",),
        _("在家就能收看、收听的课程。"),
        _("新建课时"),
        "culture:lessons_desk",
        query="?do=new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("deliberation:meetings",),
        _("这里可以查看会议安排和讨论内容。"),
        _("新建会议"),
        "meetings:new",
        verbs=("meeting.call",),
    ),
    FirstStep(
        ("deliberation:resolutions", "deliberation:resolutions_desk"),
        _("这里可以查看会议决议及落实情况。"),
        _("新建会议"),
        "meetings:new",
        verbs=("meeting.call",),
    ),
    FirstStep(
        ("election:elections", "election:desk"),
        _("这里可以查看居委会、村委会和党组织选举的全过程。"),
        _("发起换届选举"),
        "election:new",
        verbs=("election.run",),
    ),
    FirstStep(("mediation:cases",), _("邻里发生纠纷，可以申请人民调解。"), _("登记纠纷"), "mediation:new"),
    FirstStep(
        ("nearby:everyday",), _("这里可以查询办事地点和所需材料。"), _("新增设施"), "nearby:new", verbs=("map.edit",)
    ),
    FirstStep(
        ("press:articles", "press:desk"),
        _("社区动态和通知经审核后在这里发布。"),
        _("写文章"),
        "press:new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("press:board",),
        _("公告栏张贴的公告，在这里也能查看。"),
        _("写公告"),
        "press:new",
        query="?kind=notice",
        verbs=("press.write",),
    ),
    FirstStep(
        ("press:issues", "press:issues_desk"),
        _("社区报汇集社区动态，可以打印阅读。"),
        _("新建一期"),
        "press:issue_new",
        verbs=("press.publish",),
    ),
    FirstStep(
        ("press:methods", "press:methods_desk"),
        _("这里汇集行之有效的做法，供其他社区借鉴。"),
        _("新建工作法"),
        "press:method_new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("reports:briefs", "reports:briefs_desk"),
        _("街道无法自行解决的问题，会向上级提出建议，答复也在这里公布。"),
        _("新增建议"),
        "reports:briefs_desk",
        query="?do=new",
        verbs=("brief.write",),
    ),
    FirstStep(
        ("sharing:catalogue",),
        _("这里可以查看可借用的图书、工具和场地。"),
        _("前往借还台"),
        "sharing:line",
        verbs=("things.lend",),
    ),
    FirstStep(("my-year",), _("您的走访、志愿服务、会议和学习，都会记在这里。"), _("活动课程"), "culture:activities"),
    FirstStep(("sharing:mine",), _("这里可以查看您借用的物品和归还日期。"), _("借书借物"), "sharing:catalogue"),
    FirstStep(
        ("surveys:list", "surveys:list_desk"),
        _("社区通过问卷了解大家的需求。您可以用手机填写，也可以填纸质问卷。"),
        _("新增问卷"),
        "surveys:list_desk",
        query="?do=new",
        verbs=("survey.run",),
    ),
    FirstStep(("timebank:skills",), _("这里可以查看邻居的特长和愿意提供的帮助。"), _("有事找谁"), "care:near"),
    FirstStep(("voice:matters",), _("这里可以查看居民反映的事由谁办理、进展如何。"), _("有事找社区"), "voice:say"),
    FirstStep(
        ("voice:rates", "voice:rate_rows"),
        _("有居民反映问题后，这里会显示答复和解决情况。"),
        _("有事找社区"),
        "voice:say",
    ),
    FirstStep(("register-days",), _("这里列出每天的校验码，可用来核验台账是否被改动。"), _("查看公开台账"), "register"),
    FirstStep(("notifications:mine",), _("社区发给您的通知都保存在这里。"), _("有事找社区"), "voice:say"),
    FirstStep(
        ("calendar",),
        _("会议和活动按日期列在这里。"),
        _("发布活动"),
        "culture:new",
        verbs=("activity.run",),
    ),
    FirstStep(("care:near",), _("这里可以查看您所在楼栋的联系人。"), _("新增联系人"), "care:contacts", query="?do=add"),
)
