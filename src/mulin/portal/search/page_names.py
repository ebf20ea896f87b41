"""The pages and actions that the staff search finds, and what else workers call them.

Every menu entry and template is found by its title without a line here. A wrong name costs only a glance at a line, so
this is the one place that collects everyday words for staff. Of equally good matches, the earlier comes first.
Declare the bare noun (通知): it is also found in 贴通知 and 发个通知.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.workbench.action_pages import Text


@dataclass(frozen=True)
class Destination:
    """A page or action. It is offered to whoever may open its address and, if there is a `verb`, holds that."""

    url_name: str
    title: Text
    other_names: Text = ""
    args: tuple[str, ...] = ()
    query: Mapping[str, str | list[str]] = field(default_factory=dict)
    icon: str = "pencil-line"
    note: Text = ""
    verb: str = ""
    is_for_departed: bool = False  # it concerns a resident who has moved away or died


MENU_NAMES = {
    "desk": pgettext_lazy("other names", "任务、提醒、今天要做的事"),
    "rounds:list": pgettext_lazy("other names", "表格、摸排、排查、上门任务"),
    "circulars:list": pgettext_lazy("other names", "下发、收表、街道通知、布置任务"),
    "diary:diary": pgettext_lazy("other names", "日记、日志、工作日志、笔记"),
    "diary:write": pgettext_lazy(
        "other names", "走访、探视、看望、登记走访、补记走访、补记电话、入户、上门、家访、探望、记一笔"
    ),
    "worklog:list": pgettext_lazy("other names", "台账、台帐、迎检、检查材料、工作记录"),
    "notifications:waiting": pgettext_lazy("other names", "短信、当面告知"),
    "reports:office": pgettext_lazy("other names", "统计、数据、办结率、满意率"),
    "reports:community": pgettext_lazy("other names", "统计、数据、办结率、满意率"),
    "reports:month_now": pgettext_lazy("other names", "月度报表、月度汇报"),
    "reports:briefs_desk": pgettext_lazy("other names", "提案、人大建议、社情民意"),
    "sheets:forms": pgettext_lazy("other names", "上级表格、报表、报送"),
    "voice:intake": pgettext_lazy(
        "other names", "诉求、反映、投诉、报修、维修、反映问题、来访、来电、接待、求助、举报"
    ),
    "voice:pile": pgettext_lazy("other names", "派单、分派、转办"),
    "voice:desk": pgettext_lazy("other names", "办理进度、催办、督办、办结、延期"),
    "voice:calls": pgettext_lazy("other names", "满意度、评价"),
    "voice:tickets": pgettext_lazy("other names", "12345、热线、工单、市长热线、接诉即办"),
    "voice:petitions": pgettext_lazy("other names", "信访、上访"),
    "voice:rules": pgettext_lazy("other names", "办理时限、分工"),
    "mediation:cases": pgettext_lazy("other names", "调解协议、调解记录"),
    "people:list": pgettext_lazy(
        "other names", "花名册、名册、导出、名单、档案、居民名单、人口、住户、户籍、通讯录、导出名单、查找居民"
    ),
    "places:buildings": pgettext_lazy("other names", "小区、楼栋、单元、门牌、楼盘表"),
    "grids": pgettext_lazy("other names", "网格员、网格长、片区、包片"),
    "groups": pgettext_lazy("other names", "党员、支部、党支部、党建、两委、业委会、楼长、楼栋长、居民代表、辖区单位"),
    "nearby:overview": pgettext_lazy("other names", "地图、便民设施"),
    "care:desk": pgettext_lazy("other names", "结对、帮扶、困难群众、关爱老人、空巢老人、包户"),
    "reporting:desk": pgettext_lazy("other names", "家暴、虐待、未成年人保护"),
    "timebank:desk": pgettext_lazy("other names", "志愿、志愿者、义工、时长、志愿服务时长、时间银行、兑换"),
    "meetings:desk": pgettext_lazy("other names", "会议签到、表决、纪要、决议"),
    "governance:overview": pgettext_lazy("other names", "居民会议、居民代表会议、居民代表会、联名、居民公约、民主评议"),
    "surveys:list_desk": pgettext_lazy("other names", "问卷、调查、满意度调查、调研、民意、征求意见"),
    "election:desk": pgettext_lazy("other names", "选举、换届、选民、候选人、投票、计票"),
    "collective:overview": pgettext_lazy("other names", "分红、资产、村务公开、三资、财务公开、合同、租金、收支"),
    "culture:desk": pgettext_lazy("other names", "活动、课程、报名、活动报名、活动签到、点名"),
    "culture:associations_desk": pgettext_lazy("other names", "社会组织、协会、文艺队、备案"),
    "culture:lessons_desk": pgettext_lazy("other names", "网课、视频"),
    "sharing:line": pgettext_lazy("other names", "图书、借书、还书、归还、图书馆、借东西、借工具、借用"),
    "press:desk": pgettext_lazy("other names", "审稿、撤稿、公告栏"),
    "press:issues_desk": pgettext_lazy("other names", "报纸、排版"),
    "press:faces": pgettext_lazy("other names", "标志、指路牌"),
    "press:methods_desk": pgettext_lazy("other names", "经验、案例"),
    "access:logins": pgettext_lazy("other names", "账号、权限、密码、重置密码、忘记密码、离职、停用账号、角色"),
    "voice:emergency_phones": pgettext_lazy("other names", "抢修电话"),
    "upkeep": pgettext_lazy("other names", "备份、恢复数据、服务器"),
    "upkeep-channels": pgettext_lazy("other names", "开通短信、公众号、邮件、群机器人、消息推送"),
    "practices": pgettext_lazy("other names", "启用功能、停用功能、模块"),
}
ACTIONS = (
    Destination(
        "press:new",
        _("写公告"),
        pgettext_lazy("other names", "通知、公告、检修、发通知、发公告、公示、告示、温馨提示"),
        query={"kind": "notice"},
        icon="megaphone",
    ),
    Destination(
        "press:new",
        _("发布停水通知"),
        pgettext_lazy("other names", "停水、断水"),
        query={"kind": "notice", "title": "停水通知"},
        icon="megaphone",
    ),
    Destination(
        "press:new",
        _("发布停电通知"),
        pgettext_lazy("other names", "停电、断电"),
        query={"kind": "notice", "title": "停电通知"},
        icon="megaphone",
    ),
    Destination(
        "press:new",
        _("发布停气通知"),
        pgettext_lazy("other names", "停气、停燃气"),
        query={"kind": "notice", "title": "停气通知"},
        icon="megaphone",
    ),
    Destination(
        "press:new",
        _("写文章"),
        pgettext_lazy("other names", "文章、新闻、写信息、新闻稿、推文、公众号、宣传、简报、投稿"),
    ),
    Destination(
        "people:add", _("新增居民"), pgettext_lazy("other names", "迁入、搬来、入住、新住户、建档"), icon="plus"
    ),
    Destination(
        "people:add",
        _("登记新生儿"),
        pgettext_lazy("other names", "新生儿、出生、生孩子、宝宝、添丁"),
        query={"arrival": "born"},
        icon="plus",
    ),
    Destination(
        "people:add",
        _("登记租户"),
        pgettext_lazy("other names", "租客、租户、房客、租房、流动人口、外来人口"),
        query={"arrival": "moved_in", "use": "let"},
        icon="plus",
    ),
    Destination(
        "imports:people",
        _("导入住户"),
        pgettext_lazy("other names", "导入、导入名单、导入居民、批量录入、Excel"),
        icon="upload",
    ),
    Destination(
        "people:doubles", _("查找重复档案"), pgettext_lazy("other names", "重复、查重、合并档案"), icon="merge"
    ),
    Destination(
        "people:doors",
        _("房屋和房东"),
        pgettext_lazy("other names", "出租、房东、出租房、出租屋、空置房、商铺"),
        icon="house",
    ),
    Destination(
        "people:add_column", _("新增标签"), pgettext_lazy("other names", "标签、加字段、新增列、加一列"), icon="plus"
    ),
    Destination("population", _("人口变动"), pgettext_lazy("other names", "人口统计、人口报表"), icon="users-round"),
    Destination(
        "rounds:new", _("新建登记表"), pgettext_lazy("other names", "建表、做表、空白表"), args=("table",), icon="plus"
    ),
    Destination("rounds:doors", _("开始上门"), pgettext_lazy("other names", "扫楼、敲门"), icon="door-open"),
    Destination(
        "mediation:new",
        _("登记纠纷"),
        pgettext_lazy("other names", "纠纷、吵架、劝架、打架、矛盾、邻里纠纷、调解"),
        icon="scale",
    ),
    Destination(
        "meetings:new",
        _("新建会议"),
        pgettext_lazy("other names", "开会、恳谈会、议事会、听证会、座谈会、协商"),
        icon="calendar-days",
    ),
    Destination(
        "worklog:new",
        _("补记会议或活动"),
        pgettext_lazy("other names", "会议记录、活动记录、三会一课、支部大会、党员大会、主题党日、党课"),
    ),
    Destination(
        "reports:summary",
        _("生成工作总结"),
        pgettext_lazy("other names", "总结、汇报、年终总结、述职、汇报材料"),
        icon="file-text",
    ),
    Destination(
        "culture:new",
        _("发布活动"),
        pgettext_lazy("other names", "办活动、讲座、培训、演出、开课"),
        verb="activity.run",
        icon="star",
    ),
    Destination("care:visits", _("走访记录"), pgettext_lazy("other names", "帮扶记录"), icon="hand-heart"),
    Destination("calendar", _("查看日历"), pgettext_lazy("other names", "日程、本周安排"), icon="calendar-days"),
    Destination(
        "access:away",
        _("请假代岗"),
        pgettext_lazy("other names", "请假、调休、年假、事假、休假、病假、出差、替班、代值班、交接"),
        icon="calendar-days",
        note=_("请假期间把待办交给同事"),
    ),
    Destination(
        "access:change_password", _("修改密码"), pgettext_lazy("other names", "密码、改密码、换密码"), icon="key-round"
    ),
    Destination(
        "access:new_staff", _("新增工作人员"), pgettext_lazy("other names", "加同事、新同事、开账号、入职"), icon="plus"
    ),
    Destination(
        "access:requests", _("资料申请"), pgettext_lazy("other names", "个人信息、隐私、删除资料"), icon="shield-check"
    ),
    Destination("voice:paste_chat", _("粘贴群聊"), pgettext_lazy("other names", "微信群、聊天记录")),
    Destination(
        "voice:desk",
        _("逾期事项"),
        pgettext_lazy("other names", "逾期、超期、超时"),
        query={"state": "late"},
        icon="clock",
    ),
    Destination("press:desk", _("好人好事"), query={"kind": "praise"}, icon="star"),
    Destination("care:desk", pgettext_lazy("menu", "走访逾期名单"), query={"show": "late"}, icon="clock"),
    Destination("imports:past", _("导入记录"), verb="people.edit", icon="upload"),
    Destination("menu", _("全部功能"), _("退出登录"), icon="file-text"),
    Destination("full_export", _("社区全部数据"), pgettext_lazy("other names", "导出全部数据"), icon="download"),
)
# The pages that open from another page, by their headings.
INNER_PAGES = {
    "grid-new": _("新增网格"),
    "group-new": _("新增单位"),
    "archives": _("到期档案"),
    "register": _("公开台账"),
    "access:new_unit": _("新增单位账号"),
    "access:keys": _("接口密钥"),
    "people:marks_due": _("待核实标签"),
    "people:mark_kinds": _("标签设置"),
    "people:guests": _("来宾"),
    "records:calendar": _("工作日"),
    "records:retention": _("资料保存期限"),
    "voice:sheets": _("录入纸质表格"),
    "voice:sentences": _("常用语"),
    "voice:routes": _("派单分工表"),
    "voice:categories": _("事项类别"),
    "diary:shared": _("我和同事的记录"),
    "diary:due": _("待跟进"),
    "diary:handover": _("日记交接"),
    "reports:topics": _("热点问题"),
    "deliberation:resolutions_desk": _("决议落实"),
    "election:new": _("发起换届选举"),
    "nearby:studies": _("选址测算"),
    "nearby:facilities": _("设施"),
    "nearby:new": _("新增设施"),
    "nearby:coming": _("上门服务"),
    "care:runs": _("结对方案"),
    "care:helpers": _("帮扶人名单"),
    "care:week": _("安排下周走访"),
    "care:slips": _("录入走访回条"),
    "care:contacts": _("公示联系人"),
    "care:asks": _("待回电"),
    "rounds:import": _("导入现有表格"),
    "timebank:plan": _("安排服务"),
    "timebank:report": _("时长上报"),
    "timebank:rules": _("时长规则"),
    "timebank:goods": _("可兑换物品"),
    "timebank:teams": _("义工联合会"),
    "timebank:applications": _("申请审核"),
    "timebank:clearings": _("社区结算"),
    "press:signs": _("指路牌和导览图"),
    "press:permits": _("出版许可"),
    "data_protection:desk": _("个人信息保护"),
}
# Their addresses take a resident's uuid. `/search/?for=<key>` asks for the resident.
RESIDENT_ACTIONS = {
    "residence": Destination(
        "sheets:for_person",
        _("开具居住证明"),
        pgettext_lazy("other names", "证明、开证明、介绍信"),
        icon="file-text",
        note=_("选择居民，套用上传的 Word 表格"),
    ),
    "form": Destination(
        "sheets:for_person",
        _("填申请表"),
        pgettext_lazy("other names", "津贴、补贴、高龄津贴、申请低保、办残疾证申请、救助申请"),
        icon="file-text",
    ),
    "hours": Destination(
        "timebank:account", _("开具志愿服务证明"), pgettext_lazy("other names", "志愿证明、时长证明"), icon="file-text"
    ),
    "goods": Destination("timebank:account", _("兑换物品"), pgettext_lazy("other names", "爱心超市"), icon="ticket"),
    "death": Destination(
        "people:left",
        _("登记去世"),
        pgettext_lazy("other names", "死亡登记、死亡、去世、过世、病故、销户"),
        query={"died": "1"},
    ),
    "undo-death": Destination(
        "people:back",
        _("撤销去世登记"),
        pgettext_lazy("other names", "撤销死亡登记、撤销迁出登记"),
        query={"do": "mistake"},
        icon="undo-2",
        is_for_departed=True,
    ),
    "departure": Destination(
        "people:left", _("登记迁出"), pgettext_lazy("other names", "迁出、搬走、搬离、退租"), icon="door-open"
    ),
    "return": Destination(
        "people:back", _("迁回登记"), pgettext_lazy("other names", "搬回"), icon="door-open", is_for_departed=True
    ),
    "edit": Destination(
        "people:edit",
        _("编辑档案"),
        pgettext_lazy(
            "other names",
            "手机号、号码、地址、住址、改电话、换号码、改名、改地址、搬家、修改信息、身份证号、紧急联系人",
        ),
    ),
    "away": Destination(
        "people:away",
        _("登记外出或住院"),
        pgettext_lazy("other names", "住院、出院、外出、养老院、不在家"),
        icon="calendar-days",
    ),
    "card": Destination(
        "access:cards", _("发放或补办邻里卡"), pgettext_lazy("other names", "邻里卡、办卡、补卡、挂失"), icon="qr-code"
    ),
    "consent": Destination(
        "people:agree", _("登记授权同意"), pgettext_lazy("other names", "同意书"), icon="shield-check"
    ),
}
TEMPLATE_NAMES = {
    "insurance": pgettext_lazy("other names", "医保、医疗保险、新农合、参保、缴费"),
    "pension": pgettext_lazy("other names", "认证、养老金、退休、生存认证、社保认证"),
    "errands": pgettext_lazy("other names", "代办、跑腿、帮办"),
    "duty": pgettext_lazy("other names", "值班、排班、值守、夜班"),
    "seal": pgettext_lazy("other names", "用印、盖章、公章、印章"),
    "stock": pgettext_lazy("other names", "库存、仓库、领用"),
    "welfare": pgettext_lazy("other names", "寒潮、高温、台风、暴雨、防汛、降温"),
    "inspection": pgettext_lazy("other names", "安全、燃气、消防、检查、燃气检查、隐患、巡查"),
    "check": pgettext_lazy("other names", "核对、人口普查、信息采集"),
    "handout": pgettext_lazy("other names", "发放、米油、慰问、领取、发东西、签收"),
}
MARK_NAMES = {
    "alone": pgettext_lazy("other names", "独居老人、孤寡老人"),
    "dibao": pgettext_lazy("other names", "低保户、最低生活保障"),
    "disabled": pgettext_lazy("other names", "残疾人"),
    "veteran": pgettext_lazy("other names", "退伍军人、老兵、优抚"),
}
OLDEST_RESIDENTS = Destination(
    "people:list", _("80 岁及以上的居民"), pgettext_lazy("other names", "高龄老人、老年人"), query={"age": "80"}
)
DEATHS = Destination(
    "population", _("今年去世的居民"), pgettext_lazy("other names", "死亡名单"), query={"term": "died"}
)
