"""Empty-state hints for residents' pages."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.portal.first_steps.step import FirstStep

STEPS = (
    FirstStep(("access:looks",), _("工作人员看了您的电话、住址这些资料，都会记在这里。"), _("看隐私说明"), "privacy"),
    FirstStep(("rounds:own",), _("社区上门问过您什么，都写在这里。"), _("有事找谁"), "care:near"),
    FirstStep(("care:mine",), _("谁来照应您，您照应谁，都写在这里。"), _("有事找谁"), "care:near"),
    FirstStep(
        ("collective:overview",),
        _("村里、小区里大家共有的东西和账目，在这里公开。"),
        _("建账"),
        "collective:overview",
        query="?do=open",
        verbs=("collective.keep", "places.edit"),
    ),
    FirstStep(
        ("culture:activities",),
        _("社区的活动和课程在这里公布，可以报名。"),
        _("发布活动"),
        "culture:new",
        verbs=("activity.run",),
    ),
    FirstStep(
        ("culture:associations",),
        _("邻居们一起办的文艺队、义工队，都在这里。"),
        _("新建社团"),
        "culture:associations_desk",
        query="?do=found",
        verbs=("activity.run",),
    ),
    FirstStep(
        ("culture:lessons",),
        _("在家就能看、能听的课。"),
        _("新建课时"),
        "culture:lessons_desk",
        query="?do=new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("deliberation:meetings",),
        _("什么时候开会、商量了什么，都在这里。"),
        _("新建会议"),
        "meetings:new",
        verbs=("meeting.call",),
    ),
    FirstStep(
        ("deliberation:resolutions", "deliberation:resolutions_desk"),
        _("会上定下的事，谁来办、办了没有，都在这里。"),
        _("新建会议"),
        "meetings:new",
        verbs=("meeting.call",),
    ),
    FirstStep(
        ("election:elections", "election:desk"),
        _("居委会、村委会和党组织的选举，从选民登记到结果都在这里。"),
        _("发起换届选举"),
        "election:new",
        verbs=("election.run",),
    ),
    FirstStep(("mediation:cases",), _("邻里有了纠纷，可以请人民调解员来调解。"), _("登记纠纷"), "mediation:new"),
    FirstStep(
        ("nearby:everyday",), _("办一件事去哪里、带什么，写在这里。"), _("新增设施"), "nearby:new", verbs=("map.edit",)
    ),
    FirstStep(
        ("press:articles", "press:desk"),
        _("社区的新鲜事和通知，写好、看过以后登在网上。"),
        _("写文章"),
        "press:new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("press:board",),
        _("贴在墙上的公告，这里也有一份。"),
        _("写公告"),
        "press:new",
        query="?kind=notice",
        verbs=("press.write",),
    ),
    FirstStep(
        ("press:issues", "press:issues_desk"),
        _("社区里发生的事编成报纸，可以印出来看。"),
        _("新建一期"),
        "press:issue_new",
        verbs=("press.publish",),
    ),
    FirstStep(
        ("press:methods", "press:methods_desk"),
        _("管用的做法写下来，别的社区可以照着学。"),
        _("新建工作法"),
        "press:method_new",
        verbs=("press.write",),
    ),
    FirstStep(
        ("reports:briefs", "reports:briefs_desk"),
        _("街道自己办不了的事，写成建议送上去，答复也记在这里。"),
        _("新增建议"),
        "reports:briefs_desk",
        query="?do=new",
        verbs=("brief.write",),
    ),
    FirstStep(
        ("sharing:catalogue",),
        _("社区里能借的书、工具和场地，都在这里。"),
        _("去借还台"),
        "sharing:line",
        verbs=("things.lend",),
    ),
    FirstStep(("sharing:mine",), _("您借了什么、哪天要还，写在这里。"), _("借书借物"), "sharing:catalogue"),
    FirstStep(
        ("surveys:list", "surveys:list_desk"),
        _("用问卷问问大家需要什么，手机上、纸上都能答。"),
        _("新增问卷"),
        "surveys:list_desk",
        query="?do=new",
        verbs=("survey.run",),
    ),
    FirstStep(("timebank:skills",), _("邻居会什么、愿意帮什么忙，登在这里。"), _("有事找谁"), "care:near"),
    FirstStep(("voice:matters",), _("大家说的事，谁在办、办到哪一步，都在这里。"), _("有事找社区"), "voice:say"),
    FirstStep(
        ("voice:rates", "voice:rate_rows"),
        _("有人说了事，这里就算出答复及不及时、解决了多少。"),
        _("有事找社区"),
        "voice:say",
    ),
    FirstStep(("register-days",), _("每天的校验码记在这里，凭它可以查台账改没改过。"), _("看公开台账"), "register"),
    FirstStep(("notifications:mine",), _("社区告诉过您的事，都留在这里。"), _("有事找社区"), "voice:say"),
    FirstStep(
        ("calendar",),
        _("哪天开会、哪天有活动，按日子排在这里。"),
        _("发布活动"),
        "culture:new",
        verbs=("activity.run",),
    ),
    FirstStep(("care:near",), _("您这幢楼有事找谁，写在这里。"), _("新增联系人"), "care:contacts", query="?do=add"),
)
