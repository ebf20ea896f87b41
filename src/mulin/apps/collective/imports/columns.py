"""The columns of lists of assets, contracts and members, and the words that say that one has ended."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text
from mulin.apps.collective.imports.merged_rents import join_rows_sharing_rent
from mulin.apps.collective.imports.terms import USES
from mulin.apps.collective.models import Asset, Stake
from mulin.core.imports.quantities import AREA, MONEY, QuantityField, build_count_measure
from mulin.core.imports.roll.columns import DOOR
from mulin.core.imports.steps.state_words import DEAD, MOVED, PRESENT
from mulin.core.imports.steps.states import ENDED, KEEP, EndedStatus, StatusVocabulary
from mulin.core.spreadsheet import vocabulary
from mulin.core.spreadsheet.import_field import ImportField

_SHARES = build_count_measure("shares", "股", "份")._replace(show=board_text.format_shares, is_whole=False)
_OWNER = ImportField(
    "owner", _("所属组织"), ("所属组织", "产权单位", "权属单位", "出租方", "发包方", "甲方", "所属村", "owner")
)
_STARTS = (
    "起始日期", "开始日期", "起租日期", "起租日", "合同起始日期", "合同开始日期", "开始时间", "租期起", "starts_on",
    "First day",
)  # fmt: skip
_ENDS = (
    "终止日期", "结束日期", "到期日期", "到期日", "截止日期", "合同终止日期", "合同到期日期", "结束时间", "租期止",
    "ends_on", "Last day",
)  # fmt: skip
_TERMS = (
    "起止日期", "起止时间", "合同起止日期", "合同起止时间", "租赁起止日期", "租赁起止时间", "承包起止时间", "租赁期限",
    "合同期限", "承包期限", "租期", "租赁期", "合同期", "承包期", "期限", "term",
)  # fmt: skip
_RENTS = ("年租金", "租金", "年承包金", "承包金", "首年租金", "每年租金", "月租金", "rent")
ASSETS: tuple[ImportField, ...] = (
    ImportField("code", _("资产编号"), ("资产编号", "资产编码", "资产代码", "卡片编号", "编号", "code"), numbered=True),
    ImportField("name", _("资产名称"), ("资产名称", "资源名称", "名称", "name"), required=True),
    ImportField(
        "kind",
        _("资产类别"),
        ("资产类别", "资产类型", "资产分类", "类别", "类型", "kind", "Kind of asset"),
        required=True,
    ),
    QuantityField("area", _("面积"), ("面积", "建筑面积", "占地面积", "area"), measure=AREA),
    ImportField("unit", _("计量单位"), ("计量单位", "面积单位"), offered=False),
    QuantityField(
        "fen",
        _("账面价值"),
        ("账面价值", "资产原值", "账面原值", "原值", "账面净值", "净值", "金额", "value"),
        measure=MONEY,
    ),
    ImportField(
        "where",
        _("坐落"),
        ("坐落", "坐落位置", "坐落或置放位置", "座落", "存放地点", "位置", "地点", "地址", "where"),
        numbered=True,
    ),
    ImportField("state", _("使用情况"), ("使用情况", "使用状况", "使用状态", "状态", "state")),
    ImportField("keeper", _("保管人"), ("保管人", "管理人", "责任人", "保管员", "keeper")),
    _OWNER,
)
CONTRACTS: tuple[ImportField, ...] = (
    ImportField("code", _("合同编号"), ("合同编号", "合同号"), numbered=True),
    ImportField(
        "assets",
        _("合同标的"),
        ("资产编号", "资产名称", "标的", "合同标的", "标的物", "租赁物", "资产", "assets", "Assets let"),
        either=True,
        required=True,
        numbered=True,
        former_labels=("租的资产", "Leased asset"),
    ),
    ImportField("tenant", _("承租方"), ("承租方", "承租人", "承包方", "承包人", "乙方", "tenant"), required=True),
    ImportField("starts_on", _("起始日期"), _STARTS, required=True, unless="term"),
    ImportField("ends_on", _("终止日期"), _ENDS, required=True, unless="term"),
    ImportField("term", _("租期"), _TERMS, offered=False),
    QuantityField("yearly", _("年租金"), _RENTS, measure=MONEY, join_rows=join_rows_sharing_rent),
    ImportField("months", _("付款方式"), ("付款方式", "支付方式", "缴费方式", "交租方式", "缴纳方式")),
    ImportField(
        "first_due_on",
        _("交租日期"),
        (
            "交租日期",
            "交租时间",
            "交租日",
            "首期交租日期",
            "付款日期",
            "付款时间",
            "缴费时间",
            "缴款时间",
            "租金缴纳时间",
            "租金支付时间",
            "应交日期",
        ),
    ),
    ImportField("rise", _("递增"), ("递增", "递增方式", "租金递增", "递增比例", "rise")),
    ImportField("paid_through", _("租金已交至"), ("租金已交至", "已交至", "已缴至", "已付至", "租金缴至")),
    QuantityField(
        "arrears",
        _("欠租"),
        ("欠租", "欠租金额", "欠缴租金", "历年欠租", "累计欠租", "拖欠租金", "欠缴金额"),
        measure=MONEY,
    ),
    ImportField("signed_on", _("签订日期"), ("签订日期", "签订时间", "签约日期")),
    ImportField("found", _("发包方式"), ("发包方式", "交易方式", "招租方式", "出租方式", "Tenant found by")),
    ImportField("ground", _("合同类型"), ("合同类型", "合同类别", "承包方式", "Kind of contract")),
    _OWNER,
)
STAKES: tuple[ImportField, ...] = (
    ImportField("name", _("姓名"), ("成员姓名", "股东姓名", "姓名", "name"), required=True, person=True),
    ImportField("household", _("户号"), ("户号", "户编号", "股权证号", "股权证编号"), numbered=True, either=True),
    ImportField("team", _("组别"), ("组别", "村民小组", "所在组", "组"), offered=False),
    ImportField("head", _("户主姓名"), (*vocabulary.HEAD_NAME, "户代表", "股东代表"), offered=False),
    ImportField(
        "relation",
        _("与户主关系"),
        ("与户主关系", "与户主的关系", "与户代表关系", "关系", "Relation to the head"),
        offered=False,
    ),
    ImportField("payee", _("领款人"), ("领款人", "收款人", "户名", "开户名"), offered=False),
    ImportField("birth_year", _("出生年份"), ("出生年份", "出生日期", "出生年月"), offered=False),
    ImportField("door", _("门牌"), DOOR, numbered=True),
    QuantityField(
        "shares",
        _("股数"),
        ("股数", "份额", "持股数", "股份", "股权份额", "合计股数", "总股数", "shares"),
        required=True,
        measure=_SHARES,
    ),
    ImportField("starts_on", _("确认日期"), ("确认日期", "取得日期", "起始日期")),
    ImportField("why", _("取得原因"), ("取得原因", "取得方式", "确认依据", "依据", "Ground of membership")),
    ImportField("account", _("银行账号"), ("银行账号", "银行卡号", "账号", "卡号", "account"), identifier=True),
    ImportField("community", _("现住社区"), ("现住社区",)),
    _OWNER,
)

ASSET_STATUSES = StatusVocabulary(
    "|".join((*USES.values(), *USES, "inownuse|在账|完好|良好|好|一般")),
    (
        EndedStatus(
            Asset.State.GONE.value,
            "处置|报废|拆除|出售|核销|征收|gone|[Dd]isposed of",
            _("导入，记为已处置"),
            default=Asset.State.GONE.value,
        ),
        EndedStatus(
            Asset.State.GONE.value, "已拆|变卖|已卖|(?:已)?转让|盘亏|丢失|灭失|倒塌|毁损", _("导入，记为已处置")
        ),
    ),
    others_before="待|部分",
    others="补偿|安置|返还|留用",
    state_field="state",
)
CONTRACT_STATUSES = StatusVocabulary(
    "(?:正常|正在)?(?:履行|履约|执行|进行)中?|已?生效|在租|已?(?:出租|租赁|承包|发包)中?|存续|已签订?|已?续[签租约]|新签|"
    "未到期|即将到期|欠[租费]|已备案",
    (
        EndedStatus(
            ENDED,
            "解除|终止|中止|解约|退租|退包|作废|撤销|已收回|失效|无效|不(?:再)?租了",
            _("导入，记为已结束，不再收租"),
        ),
        EndedStatus(
            ENDED,
            "^(?:到期|期满|过期)$|已(?:到期|期满|过期|结束)|履行完毕",
            _("导入，记为已结束，不再收租"),
            default=KEEP,
            default_elsewhere=KEEP,
        ),
    ),
    others_before="原合同|前合同|上(?:一)?[份轮期]|原承[租包]|到期|期满|违约则|时$|即$|自动",
    name_field="tenant",
)
# A membership ends only for a reason that the law names, and moving away is none. So no list ends one.
STAKE_STATUSES = StatusVocabulary(
    f"{PRESENT}|持[有股]|在股|(?:已)?确[认权]|成员|股东|享受",
    (
        EndedStatus(Stake.Kind.KEPT.value, DEAD, _("导入，记为已故，份额留在户内")),
        EndedStatus(ENDED, "退[出股社]|丧失|取消|终止|已转[让出]|收回"),
        EndedStatus(ENDED, MOVED, default=KEEP, default_elsewhere=KEEP),
    ),
    about_people=True,
)
