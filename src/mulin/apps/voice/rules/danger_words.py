"""The vocabulary of `rules.danger`: signs of danger as subjects and their states, and the words that take them back.

Every list is a set of regular expressions separated by blanks; in English ones `_` stands for a blank.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from enum import StrEnum


class Danger(StrEnum):
    """The kinds of danger, in the order in which their advice matters when a text names several."""

    GAS = "gas"
    FIRE = "fire"
    ELECTRIC = "electric"
    ATTACK = "attack"
    SELF_HARM = "self_harm"
    WATER = "water"
    TRAPPED = "trapped"
    COLLAPSED = "collapsed"
    MISSING = "missing"
    FALLING = "falling"
    STATED = "stated"  # a person says that it is urgent, without a sign of what


def _any(words: str) -> str:
    """Match any one of the blank-separated patterns."""
    return "(?:" + "|".join(word.replace("_", " ") for word in words.split()) + ")"


def _then(first: str, second: str, gap: int = 8) -> str:
    """Match `second` at most `gap` characters after `first`; the gap may cross a comma."""
    return f"{first}.{{0,{gap}}}?{second}"


def _near(first: str, second: str, gap: int = 8) -> str:
    """Match both patterns in either order, at most `gap` characters apart."""
    return f"{_then(first, second, gap)}|{_then(second, first, gap)}"


def _english(words: str) -> str:
    """Match any one of the patterns as whole English words."""
    return rf"(?<![a-z]){_any(words)}(?![a-z])"


_TRADITIONAL_PAIRS = """
氣气 煙烟 燒烧 電电 線线 樓楼 裡里 裏里 聞闻 濃浓 洩泄 滅灭 災灾 觸触 斷断 關关 門门 開开 來来 動动 暈晕 沒没 應应
喚唤 蹤踪 見见 媽妈 爺爷 孫孙 兒儿 個个 們们 這这 還还 發发 現现 車车 牆墙 樹树 塊块 磚砖 樑梁 墜坠 搖摇 鬆松 傾倾
壓压 傷伤 殺杀 搶抢 毆殴 撥拨 報报 險险 緊紧 夥伙 講讲 練练 習习 訓训 傳传 識识 費费 請请 問问 謝谢 經经 號号 層层
廚厨 臺台 陽阳 頂顶 邊边 頭头 脫脱 掛挂 閃闪 響响 聲声 錶表 閥阀 爐炉 竈灶 熱热 藥药 農农 癡痴 聯联 繫系 係系 話话
機机 學学 時时 間间 點点 鐘钟 過过 進进 對对 說说 嗎吗 麼么 辦办 會会 將将 隨随 邏逻 幫帮 護护 醫医 臟脏 腦脑 風风
癲癫 癇痫 難难 悶闷 嘔呕 紅红 黃黄 廣广 擋挡 蓋盖 橋桥 鐵铁 欄栏 桿杆 燈灯 縫缝 條条 處处 區区 業业 員员 鄰邻 親亲
婦妇 嬰婴 獨独 無无 於于 與与 從从 後后 睏困 鎖锁 閉闭 驚惊 嚇吓 預预 檢检 衝冲 沖冲 漲涨 湧涌 輕轻 腳脚 體体 厲厉
嗆呛 彈弹 著着 纜缆 變变 壞坏 訊讯
"""
# Each pair is a traditional character, then its simplified form.
SIMPLIFIED = str.maketrans({pair[0]: pair[1] for pair in _TRADITIONAL_PAIRS.split()})

# Slips of pinyin keyboards and dictation, and dialect: the pattern, then the standard words.
SPELLINGS = (
    ("[媒霉梅美]气|煤[汽器]|meiqi", "煤气"),
    ("天[燃然][汽器气]|燃[汽器]|然气|石油气|液化汽", "燃气"),
    ("[泄泻][露漏]|外泄", "泄漏"),
    ("[着招找]伙了|[招找]火了|火烛|火着|走水了|烧着咗", "着火了"),
    ("[冒帽][烟盐淹咽]|出烟", "冒烟"),
    ("[晕昏][到道](?=[了在])|晕低|厥过去", "晕倒"),
    ("跌低|[掼跌]倒|跌[了]?一?[跤交]|[掼摔][了]?一?[跤交]|摔到(?=[了在])|[绊滑栽]倒|卡倒", "摔倒"),
    ("困(?:𨋢|lift)", "困在电梯"),
    ("电[提题剃]|(?<![a-z])lift(?=[一-鿿])|升降机|𨋢", "电梯"),
    ("被捆(?=在?电梯)", "被困"),
    ("露电|走电", "漏电"),
    ("走火", "打火"),
    ("唔见咗|勿见了|不见咯|不见哒", "不见了"),
    ("[寻揾搵][不唔勿][到着]|找不[着见]", "找不到"),
    ("[唔勿]", "不"),
    ("冇|没得|木有|么得", "没有"),
    ("[咗哒嘞咯啦喽]", "了"),
    ("冧", "塌"),
    ("跌落[嚟来]|落下来|掉落来", "掉下来"),
    ("爬不起身|起不到身|起不了身", "起不来"),
)

# Words that only contain a sign: names, idioms and everyday things. They are blanked before anything is matched.
HARMLESS = _any(
    # Words and idioms with "fire": 火锅 (hotpot), 发火 (to lose one's temper)
    " (?<![着起失])火[锅车腿龙炬箭] (?<![楼身山顶车])上火(?![苗光势好很]) 发火(?![灾情]) 恼火 窝火 红火 烟火气 火冒三丈"
    " 打火机 打不[着起燃]火 点不[着起燃]火 着火点 (?:心[里头中]|肚子|眼[睛里]).{0,2}[冒着起]火"
    # Figures of speech with smoke, fire and explosions: 气得冒烟 (fuming with anger)
    " (?<![煤燃])[气急忙渴累干][得到].{0,5}(?:冒烟|冒火|着火|跳楼|吐血|晕倒?|爆?炸)"
    " (?:嗓子|喉咙|七窍|头顶|祖坟).{0,4}[冒生]青?烟 火烧眉毛 火烧火燎 火烧云 后院[起失着]火 救火队[员长] 驴肉火烧"
    " 水深火热 一起火 引起火 (?:群里?|消息|信息|电话|脑袋|脑子|头都|肺|心态|朋友圈).{0,4}爆?炸 炸[鸡串油酱锅开]"
    # Other exaggerations, and light things that fall: 跳楼价 (a rock-bottom price), 衣服掉下来 (laundry fell)
    " 爆炸[式性头] [让叫令]人.{0,2}(?:吐血|窒息|晕倒) [叫喊][天地]{2}不[应灵] 打成一片 治病救人 打死.?[都也]不"
    " 杀人于无形 [震吵]得.{0,5}[塌炸] (?:衣服|被子|袜子).{0,2}掉下来"
    " (?:虫子?|叶子?|果子?|[柳杨]絮|灰|水(?!泥)).{0,4}往下[掉落] 跳楼[价机甩大] 吐血[价推甩]"
    " (?:人设|形象|三观|信任|信心|心态|房价|股票|精神).{0,4}[崩坍倒]?塌 (?<![今昨前雨])天[都要快]*塌 偶像塌 [笑美香乐]晕"
    # Everyday words with "die", "chop", "hit" or "trapped": 砍价 (to haggle), 打听 (to ask about), 困难 (difficulty)
    " [笑气急烦吵热冻累臭愁]死 砍[价树掉伐] 杀[虫毒菌价鸡鱼] 打人[情工] 捅[娄篓] 救命[钱稻恩药之] (?<!呼吸)困[难扰惑境]"
    " 压得.{0,6}喘不过气 千里.{0,2}堤 慢性自杀 抽风机 打[入击招字听压子鼓] 道德绑架"
    " [贫解扶犯]困 (?:信息|隐私|资料|号码|数据).{0,4}泄漏 人才?[员口]?流失"
    # Names of businesses, devices and the like: 燃气公司 (the gas company), 紧急联系人 (emergency contact)
    " (?:煤气|燃气|液化气)(?:公司|费|卡|发票|账单|价格?|开户|过户|缴费|充值|营业厅|站路|路|巷)(?!.{0,20}(?:味|漏))"
    " 漏电(?:保护器?|开关|断路器) (?:轮胎|车胎|气球|皮球|篮球|足球|气垫|充气.{0,2}).{0,4}漏气 失踪人口 玩失踪 反家暴"
    " 危险品 紧急(?:联系人|通知|会议|出口|通道|按钮|呼叫)"
    # Smoke or burning with an ordinary cause: 烧烤冒烟 (a barbecue smokes)
    " (?:烧烤|油烟(?!机)|烟囱|排放|焚烧|工?厂|尾气|香炉|蚊香|抽烟|吸烟).{0,8}?(?:冒.?烟|浓烟|黑烟|烟雾|都是烟|全是烟)"
    " (?:菜|饭|肉|鱼)烧[糊焦]"
    # Pets that are lost or stuck, and businesses that cannot be reached: 猫不见了, 物业联系不上
    " (?<!遛)[猫狗鸟](?:咪|狗|子|儿)?(?![咬追扑]).{0,5}?(?:走[丢失]|不见了|丢了|失踪|被?困|卡在|掉[进到]|打架|不动了|找不到)"
    " (?:老板|开发商|物业|商家|包工头|中介|房东|经理|负责人|客服|保安|保洁|快递员?).{0,6}?(?:失联|失踪|不见了|联系不上|找不到)"
    # Other figures of speech: 时间打架 (the times clash)
    " (?:日期|时间|课程?|规定|政策|数据|颜色|说法|上下眼皮|眼皮).{0,4}打架 没有?反应过来 煤气灯效应"
    " fire_(?:drill|safety|extinguishers?|exits?|doors?|lanes?|station|hydrants?|escape|department|code|hazard|inspection)"
    " gas_(?:bill|station|fee|price|card|company)s? smoke_(?:detector|alarm)s? fired heart_of"
)

# The subjects and states of which `SIGNS` is built. Three of them list people.
# Anybody at all, including the pronouns and a bare 人 (person).
_PERSON = _any("""
    老[人头太伴公婆汉爷奶两] 大[爷妈娘叔伯姐哥] 阿[姨婆公伯叔爷嫲] 爷爷 奶奶 外[公婆] 姥[姥爷] 婆婆 公公 [爸妈爹娘]
    [父母]亲 孩 娃 [儿孙]子 [女孙][儿女] 小[朋伙宝] 宝宝 婴儿 学生 细[路佬伢] 伢 囡 [丈姐妹]夫 妻子 媳妇 爱人 孕妇
    邻居 住户 居民 业主 工人 师傅 保安 路人 [有个男女家病]人 [男女]的 [男女]子 [哥姐弟妹叔伯婶舅] 娭毑 嗲嗲
    [我他她]们? 人
""")
# Mostly children and old people, whose being missing or lying still is alarming.
_DEPENDANT = _any("""
    老[人头太伴公婆汉爷奶] 大[爷妈娘叔伯] 阿[姨婆公伯爷嫲] 爷爷 奶奶 外[公婆](?!示) 姥[姥爷] 婆婆 公公 [爸妈爹娘]
    [父母]亲 孩子? 娃 [男女小]孩 [儿孙]子 [女孙][儿女] 小[朋宝]友? 宝宝 学生 细[路佬伢] 伢 囡 妻子 丈夫 [弟妹] 娭毑
    嗲嗲 痴呆 失智 独居
""")
_GAS = _any("煤气 燃气 液化气 瓦斯 沼气 天燃 气[罐瓶管阀] 钢瓶 gas")
_SMELL = _any("味 臭 闻到 闻见 闻着 刺鼻 呛")
# Cables and electrical fittings.
_WIRE = _any("""
    电线 电缆 高压线 [火裸明]线 线[头路] 电[表闸箱杆桩] 配电[箱柜房室间] 变压器 插[座排板头] 开关 空开 充电[桩器]
    路灯杆? 灯[杆柱] 电井
""")
# Anything that hurts if it falls, including short words with other uses, such as 楼 (building) and 板 (board).
_HEAVY = _any("""
    墙 [房横大屋木]?梁 [楼预水][板制泥]板? 天花板? 吊[顶灯篮车臂] 屋[顶檐] 房[顶檐子屋] 老[房屋宅] 危[房楼] 阳台
    雨[棚篷] 车棚 顶棚 瓷砖 砖 瓦 玻璃 窗[户框扇] 防盗[窗网] 广告牌 招牌 灯[箱杆罩] 牌子 外机 空调 花盆 太阳能
    水[箱塔] 树 枝 [电灯旗]线?杆 塔吊 脚手架 架子 围挡 [护栏][栏杆] 铁[皮门架] 石[头块] 水泥 混凝土 烟囱 山[体坡]
    [边护]坡 桥 楼梯 冰[锥凌柱溜] 保温层 柱子 板子? 楼
""")
_SOON = _any("快要? 就要 马上[就要会]* 随时[都就会可能要有]* 眼看[着就要]* 即将 要 就快 快会")  # "is about to"
# To fall or break, but not 掉色 (to fade), 倒垃圾 (to tip rubbish) or 断电 (a power cut).
_FALL = _any("[掉塌垮坠砸](?!色|漆|价|线|钱) 倒(?![垃车水闭班]) 断(?![电水网气]) 脱落 坍 滑下")
_OPEN_WATER = _any("河 湖 塘 池 水库 江 渠 水[里中沟] 井 化粪 窨 冰窟")
_NO_ANSWER = _any("没有?人?[应开答回] 不[应开答] 没有?(?:反应|动静|声音?) 无人应 敲不开")
# A dependant or another person named by a noun, not by a pronoun. It excludes an owner, as in 邻居的 (the neighbour's).
_SOMEBODY = (
    _any(f"{_DEPENDANT} 老先生 老[婆公] [有个]人 工人 师傅 保安 邻居 孕妇 [男女][的子人士] 小伙子? 姑娘 病人 [叔伯婶]")
    + "(?!的|家的)"
)
# A narrower list than `_HEAVY`, mostly of parts of buildings and things fixed above head height.
_OVERHEAD = _any("""
    [外围院山土]墙 墙体 [房横大屋木]梁 楼板 预制板 水泥[板块] 天花板 吊[顶灯] 屋[顶檐] 阳台 雨[棚篷] 车棚 瓷砖 玻璃
    防盗[窗网] 广告牌 招牌 灯箱 外机 太阳能 树(?![叶苗]) [电灯旗]线?杆 塔吊 脚手架 围挡 铁皮 烟囱
""")
# Calls to come quickly, and words for "dangerous" or "urgent".
_PLEA = _any(
    "快来 快点来 赶[紧快].{0,3}[来派] 马上[来派] 速来 快派 [太很好真]危险 危险[啊得！] 吓[死人] 要出事 紧急(?![联通会出按呼]) 急急"
)
_BURNABLE = _any(
    "楼 屋 家 房 间 棚 车 库 堆 草 柴 山 林 店 电池 电瓶 锅 被子 沙发 床 窗帘 纸[箱板壳] 杂物 垃圾 阳台 衣[服物] 空调 箱"
)
_BODY = _any("心[口脏窝] 胸[口部]?")
_LEANS = _any("[歪斜倾晃摇松鼓翘裂] 开裂 变形 下沉 锈[断穿烂] 断[了裂] 空鼓 脱开 掀[起开翻]")  # or cracks, or is loose
# Words that make such damage serious: 厉害 (badly), 越来越 (more and more).
_BADLY = _any("""
    厉害 严重 不行 越来越 [好很老]大 [好很][宽长深] 一大[条道块片] [伸塞插][得进] 一半 得快 快[要挨压碰]
    [咔嘎咯吱][吱咔嚓嘎] 在响 [风一][一碰][吹就] 砸 危险 吓 悬[着在] [挂吊]在 耷拉 不敢[住走过] 撑不住
""")

# A text shows a sign of a danger if any one of its patterns matches. The patterns overlap, and their order is free.
# The comment on a Chinese pattern gives an example of what it matches. Lookarounds keep out everyday words that
# begin or end alike, such as the examples after "not". Whether a match counts is decided in `rules.danger`.
# The number that ends a `_then` or `_near` is the most characters allowed between its two parts. For example,
# `_near(_GAS, _SMELL, 7)` matches 煤气的味 (one between) and 闻到煤气 (none, in the other order).
#
# A phrase that means danger by itself goes into any "Set phrases" list of its kind; "More set phrases" are no different.
# A word that needs a subject goes into the `_then` or `_near` pattern for that subject, and a new subject into its
# list above, such as `_GAS` or `_WIRE`. A harmless word that matches by accident goes into `HARMLESS`.
SIGNS: dict[Danger, tuple[str, ...]] = {
    Danger.GAS: (
        # Gas and a smell: 楼道里煤气味很重
        _near(_GAS, _SMELL, 7),
        # Gas that leaks, hisses or poisons: 燃气管漏了 (not 燃气热水器漏水)
        _then(
            _GAS,
            _any("泄漏 漏(?![水检抄]) 跑气 冒[气泡] [嘶滋呲咝哧丝]{2} 中毒 [挖撞压咬][断破裂爆] [破裂断爆]了 脱落"),
            8,
        ),
        # Gas left on, or its alarm: 煤气忘了关
        _then(_GAS, _any("没有?关 忘[了记]?关 关不[上住掉紧了] 报警器?.{0,4}[响叫]"), 5),
        # The verb comes first: 挖断了燃气管
        _then(_any("漏 跑 [挖撞][断破爆]了?"), _any("煤气 燃气 瓦斯 液化气"), 1),
        # Gas everywhere: 屋里全是煤气
        _then(_any("[全都满]是 一股子? [好很][大重浓]的?"), _GAS, 3),
        # A gas fitting that spurts or is hot: 调压箱在喷白气
        _then(
            _any(f"{_GAS} 调压[箱站柜] 气表"),
            _any("[喷冒漏跑]着?白?气 [呲嘶滋哧]{2} 往外[喷冒] [起冒].?泡 [发滚]烫 熏 头[晕疼]"),
            14,
        ),
        # A smell near the stove: 灶台有怪味
        _near(_any("[气怪异臭]味 味[道儿]"), _any("灶 (?:不敢|别)(?:开灯|点火|开火)"), 8),
        # Gas, then a plea: 有煤气快来
        _then(_GAS, _PLEA, 16),
        # A smell of rotten eggs: 一股臭鸡蛋味
        _near(_any("臭鸡蛋 坏鸡蛋 烂鸡蛋"), _any("味"), 3),
        # A fitting that leaks, without the word for gas: 阀门漏气
        _near(_any("管[子道] 阀门? 厨房 软管 罐 接[口头] 表"), _any("漏气 跑气 [嘶咝呲]{2}"), 8),
        # Set phrases: 一氧化碳中毒
        _any("一氧化碳.{0,4}(?:中毒|报警) 中了?煤[气毒] 毒气泄漏 灶.{0,4}(?:漏气|跑气) 漏气.{0,6}味 味.{0,8}漏气"),
        # Feeling ill beside burning coal: 烧炭以后头晕
        _then(_any("烧[炭煤] 炭火 煤炉"), _any("头[晕疼痛] 恶心 想吐"), 12),
        _english(
            "gas_(?:is_)?leak\\w* leaking_gas smell\\w*_(?:\\w+_){0,3}gas gas_(?:smell|odou?r) rotten_eggs? carbon_monoxide"
        ),
        # Carbon monoxide and a symptom or suspicion: 怀疑是一氧化碳
        _near("一氧化碳", _any("晕 恶心 吐 怀疑 超标"), 12),
        # Gas or a water heater, and a symptom: 开了热水器就头晕
        _near(_any(f"{_GAS} 热水器"), _any("头晕 恶心 [爆炸]了 熏倒 熏晕"), 10),
        # A leak and where it is: 隔壁好像漏气
        _near(_any("漏气 跑气"), _any("家 楼 隔壁 好像 闻 厨房 灶"), 6),
        # Gas and a vaguer sign: 煤气不对劲
        _near(_GAS, _any("闻 不对劲 头.{0,2}[昏晕] 在响 [呼嘶呲哧滋咝]{2} [破裂断]了? 冒 喷 [松脱]了 熏"), 12),
        _english("gas\\W+(?:\\w+_){0,5}(?:hiss\\w*|smell\\w*|leak\\w*|broken|burst|alarm)"),
    ),
    Danger.FIRE: (
        # Set phrases for fire and smoke: 三楼着火, 浓烟 (not 满是烟头)
        _any("""
            着火 起火 失火 烧起来 烧着了 燃起来 [在正]燃烧 自燃 火[苗光势舌] 大火 救火 火烧[到过上房屋山] [有见到]明火
            [冒窜蹿喷]火(?![花星]) 发生火[灾情] 火灾了 有火[灾情] 山火 [爆]炸了 发生爆炸 [放纵]火 火好大 火很大 火越
            浓烟 烟雾弥漫 冒.{0,4}烟 烟.{0,4}[冒窜涌灌][出进上] [全都满][是屋楼].{0,2}烟(?![头蒂味])
            (?<![油抽吸香])烟[^味,]{0,3}(?:[很好太特]别?[大浓]|呛) [好很][大浓多]的?烟(?![味头蒂]) 黑烟
            有烟.{0,3}[出冒飘] 烟感.{0,5}[响叫报] 干烧
        """),
        # Something has caught fire: 车棚着了 (not 在家着了凉)
        _then(
            _any("楼 屋 家 房 棚 车 库 堆 草 柴 山 店 电池 电瓶 锅"),
            _any("着了(?![凉迷急]) 着起来 在烧(?![水饭菜烤纸香]) 燃了"),
            2,
        ),
        # A burnt smell and its source: 楼道有焦味
        _near(_any("烧焦 焦糊 焦臭 烧糊 糊味 焦味"), _any("电 线 楼道 隔壁 塑料 胶皮 橡胶 屋里 门缝 越来越"), 10),
        # Something is burning: 沙发在烧 (not 家里在烧水)
        _then(
            _BURNABLE,
            _any(
                "(?<!故意)[点引][着燃]了 [在正]烧(?![水饭菜烤纸香炭煤开]) 烧[得的](?:噼|啪|很|好|厉害|通红|正) 烧[着了]了? 冒火"
            ),
            4,
        ),
        # A fire that spreads or will not go out: 火扑不灭
        _then("火(?<![点灭防生开关熄]火)", _any("上房 [窜蹿]  蔓延 灭不[掉了] 扑不灭 控制不住 还?没灭 [很好太]旺"), 3),
        # Smoke that pours or blinds, but not tobacco or cooking fumes: 烟往外涌 (not 油烟往外排)
        _near(
            _any("(?<![油香抽吸戒禁])烟(?![头蒂草酒花囱道感民味])"), _any("[钻窜涌灌滚] 往外 睁不开 看不[清见] 喘不"), 5
        ),
        # A bang and its effect: 一声巨响玻璃震碎了
        _then(_any("巨响 [砰嘭轰]的?一声"), _any("炸 震[碎破] 火 烟"), 14),
        # Fire or smoke, then a plea: 有焦味快来
        _then(_any("着火 火情 (?<![油香抽吸戒禁])烟(?![头蒂草酒花]) 焦味 糊味"), _PLEA, 10),
        # A battery that swells, heats or hisses: 电池发烫
        _then(_any("电池 电瓶"), _any("鼓.{0,6}烫 [发滚]烫 [滋嘶呲]{2} 炸"), 8),
        _english("""
            on_fire (?:caught|catching)_fire (?:a|big)_fire fire_(?:in|at|on|broke) ^fire flames? (?:is|are)_burning
            explosion exploded smoke_(?:is_)?(?:coming|pouring|everywhere) (?:thick|black|heavy|full_of|smell)_smoke
            burning_smell
        """),
        # More set phrases: 一片火海
        _any(
            "火警(?![电演]) 火海 烧没了 烧穿 [烧燃]得.{0,3}[旺凶猛大] 一[团片]火 爆燃 [看瞧望]见.{0,6}火(?![锅车]) 起了火 着了火 着起火 [冒起]了.{0,2}烟 烟熏火燎"
        ),
        # A burnt smell, or an alarm that sounds: 烟雾报警器在响
        _any("(?:烧焦|焦糊|烧糊|烧[塑胶电].{1,2})的?[气糊]?味 (?:烟雾?|火灾|消防)报警器?.{0,6}[响叫]"),
        # 着了 as "caught fire", not as the ending of another verb: 秸秆着了 (not 在家睡着了)
        _then(
            _any(f"{_BURNABLE} 桶 树 表 机 器 线 柜 厂 铺 摊 田 秸秆"),
            _any("(?<![睡找见拿看接碰够摸闻听猜用吓冻饿累气挡堵盯等住放])着了(?![凉迷急]) 烧了起来 [爆炸]了 烧[着焦]"),
            1,
        ),
        # Flames or smoke in sight: 楼上有火, 一股烟 (not 没有火)
        _any(
            "(?<![没])有火(?![灾锅车气花星]) 在着(?=,|$|呢) 火.{0,4}[往朝向].{0,6}[来烧] 火.{0,6}出来了 一?[股阵团片][股阵团]?.?烟(?![味]) 满[^,]{0,4}的?烟(?![头味]) 烧干了"
        ),
        # "Smoke" as a noun: "smoke upstairs" (not "no smoke")
        _english("(?<!no_)smoke(?!_(?:in|free))(?<!to_smoke)(?<!people_smoke) there.{1,3}s_(?:a_)?fire burning ablaze"),
        # Something was set alight: 把纸箱点着了
        _any("[被把][^,]{1,8}[点引][着燃]了"),
    ),
    Danger.ELECTRIC: (
        # Set phrases for shocks and sparks: 有人触电
        _any(
            "漏电 触电 电[到着伤倒晕]了?[人我他她手孩] 被电[了到着倒击晕伤] 电了一下 电人 电火花 [冒打闪溅].{0,2}火[花星] 火[花星]四溅"
        ),
        # Wiring that sparks or lies bare: 插座打火
        _then(
            _WIRE,
            _any("火[花星] 打火 放电 [噼劈][里啪] [啪滋呲嗞吱]{2} 短路 烧[焦红化黑] 炸 裸露 [外裸]?露[在出着] 带电"),
            10,
        ),
        # Wiring that is down or in water: 电线掉在地上
        _then(_WIRE, _any("(?<!关)[掉落垂拖搭躺耷][在到进下拉地水] 掉了 断[了在落开] [泡浸淹][在了水] 进水"), 7),
        # Being shocked, not the other words that begin with 电: 孩子被电 (not 被电动车)
        _any("被电(?![动瓶话梯视脑信焊钻]) [过中]电了 电弧"),
        # Wiring that glows, melts or is torn: 电线发烫
        _then(
            _any(f"{_WIRE} [根条].?线"),
            _any("[蓝白弧亮]光 冒火 冒光 闪火 [发滚]烫 烫手 [熔融烧]化 破皮 铜[丝芯] 掉下来 扯断 [刮挂撞压]断"),
            14,
        ),
        # Wiring, then a plea: 电线太危险
        _then(_WIRE, _PLEA, 14),
        # A tingle on touching: 一摸就发麻
        _near(_any("[摸碰]"), _any("发麻 麻手 手麻 麻了 麻麻 有电(?![梯话动瓶])"), 6),
        # A surface that is live: 栏杆带电
        _then(_any("栏杆 水里 积水 门 外壳 扶手 水龙头 杆 铁 热水器"), _any("带电(?![梯动瓶话]) 麻手 麻人"), 4),
        _english("""
            electric(?:al)?_shock electrocuted live_(?:wire|cable)s? spark(?:s|ing) exposed_wir\\w+
            (?:power_line|wire|cable)s?_(?:\\w+_){0,2}(?:down|fell|fallen|hanging|snapped)
        """),
        # Current where there should be none: 水里有电 (not 门口有电梯)
        _then(_any("水里? 地上 墙上? 栏杆 门 杆子?"), _any("(?<!没)有电(?![梯话动瓶线缆视表费])"), 3),
        # Standing water with a tingle or wiring: 积水里有电线
        _near(_any("积水 水坑 水里"), _any(f"发麻 麻麻 {_WIRE}"), 12),
        # Wiring that flashes, smokes or gets wet: 电表在闪
        _then(_WIRE, _any("[在直]闪 冒烟 焦味 糊味 [砰嘭] 爆 倒[了在] 淋[雨着] 漏水"), 8),
        # A cable within reach: 电线很低
        _then(
            _any("电线 电缆 高压线 [火裸]线"), _any("[垂掉断落搭] 碰[到着得] 够[得到着] 露 着地 拖地 很低 [泡浸]"), 8
        ),
        # Wiring and water: 配电房进水
        _near(_WIRE, _any("泡[水在] 进水 水里 被水 淹 火星"), 8),
        # Water running into wiring: 雨水流进配电箱
        _then(_any("[雨漏积]水"), _any("[流漏灌滴渗][到进]") + ".{0,2}" + _WIRE, 3),
    ),
    Danger.ATTACK: (
        # Set phrases for violence: 有人持刀, 打群架 (not 打我电话)
        _any("""
            [砍捅杀]人 行凶 持[刀械枪棍] [拿提挥举拎带][着了]?一?把?(?:[菜砍尖水]果?)?[刀斧] 动刀 家暴 殴打 [围群斗]殴
            打群架 打起来了 [在正人]打架 打人 抢劫 绑架 劫持 强奸 猥亵 性侵 虐待 往死里打 头破血流 [暴毒]打
            [要想说][杀砍弄打捅]死?了?[我他她人] 掐.{0,3}脖子
            (?<!树)(?<!枝)[被挨遭][^,电]{0,6}[打砍捅揍刺](?:了|得|伤|晕|倒|$|(?=,)) [打砍捅揍][伤得].{0,4}[血哭伤倒叫]
            [打砍捅]伤 挨打 [打揍](?:老婆|媳妇|孩子|小孩|娃|老人|我妈|[我她他](?![们的家]|电话|手机))
            [砸踹撬]我?家?的?门 闯[进入].{0,2}家 拐[走跑] 抢孩子
        """),
        # Being followed or dragged off: 陌生人跟着我
        _then(_any("陌生人? 男的 男人 男子 有人"), _any("跟着我 跟踪 尾随 [拉拖拽抱].{0,6}(?:上车|走了?)"), 6),
        # An animal attack: 狗咬了人
        _then(_any("[狗犬] 野猪 蛇 [马胡黄]蜂"), _any("咬[了伤住到着人] 追着.{0,4}咬 扑倒 [蜇蛰][了伤]"), 5),
        # More set phrases: 拳打脚踢
        _any(
            "见人就[打砍咬] 追着.{0,4}[打砍] 拳打脚踢 [扇抽].{0,3}[耳巴][光掌] 动起?手了 动起手 打破了 打成一团 [按摁]在地上 泼汽油 耍酒疯"
        ),
        # Taking up a weapon, then using it: 拿着铁棍追
        _then(_any("[拿提拎抄挥举操][着起了]?"), _any("[铁木钢][棍棒管锹] 棍子 锤子 砖头 酒瓶 匕首 刀子?"), 2)
        + ".{0,8}[打砸追砍威吓冲捅晃闯要]",
        # Surrounding and beating: 围着他打 (not 围着打牌)
        _then(_any("围[着住] 堵[着住在]"), _any("[踢踹揍] 打(?![牌麻球扑电听])"), 8),
        # Screams, with blows or from a neighbour: 隔壁有惨叫
        _near(_any("惨叫 哭喊 尖叫 [喊叫]救命"), _any("打 砸 摔东西 隔壁 楼[上下] 女"), 10),
        # A threat to kill: 扬言要杀
        _then(_any("威胁 扬言 恐吓"), _any("杀 砍 [弄打]死 烧 同归于尽"), 8),
        # An intruder: 小偷在我家
        _then(_any("小偷 贼 陌生人 坏人"), _any("在我?[家屋] [进爬翻]进?[了我]*[家屋窗]"), 4),
        # A fight that is serious: 打架流血
        _then("打架", _any("血 刀 棍 酒瓶 伤 快 凶"), 10),
        _english("""
            attack(?:ed|ing) stabb\\w+ (?:a|with)_(?:knife|gun)
            (?:beating|hitting|choking)_(?:up|me|his|her|a|the|my|him) beaten assault\\w*
            being_(?:hit|robbed|followed) break(?:ing)?_in(?:to)? domestic_violence kidnap\\w* threatening_to_kill
        """),
        # Beating a particular person: 一群人打一个老人
        _then(
            _any("[在正] 一[群伙帮]人 几个人"),
            _any("[打揍踢踹砍](?:一个|个|那个|一位|一名)?") + _any("老[人头太] 小?孩 女[的人孩生] 学生 保安"),
            6,
        ),
        # Robbery, and more set phrases: 抢手机
        _any(
            "抢[包钱东]西? 抢手机 [拖推打踹]倒(?:了|在) 打[晕昏残死]了? 打出血 打得很?[凶厉狠] 互殴 干仗 干起来了 掐架 非礼 耍流氓 [锁关绑]起来.{0,4}打 有枪 开枪"
        ),
        # Striking with a weapon: 用砖头砸
        _then(_any("拿 用 抡"), _any("砖头? 棍子? 棒子? 石头 酒瓶 锤子 刀子? 皮带"), 2) + ".{0,2}[砸打抽砍捅扎]",
        # Violence by somebody drunk or disturbed: 醉汉砸
        _then(_any("精神病 疯子 醉汉 喝[醉多]"), _any("[打砸砍追] 刀 发[作狂疯]"), 8),
        # Things being thrown from a height: 楼上在往下扔酒瓶
        _then(_any("楼上 高空 高层"), _any("[在正].{0,3}[扔丢砸抛].{0,4}(?:刀|砖|酒瓶|花盆|家具)"), 6),
    ),
    Danger.SELF_HARM: (
        # Set phrases: 跳楼, 不想活 (not 想跳舞)
        _any("""
            跳[楼河江湖桥] 轻生 自杀 寻短见 寻死 割腕 上吊 不想活 想不开 [要想]往?下?跳下?去?(?![舞绳操广]) 服毒 遗书
            活着没有?什么?意思 活着没有?意思 活不下去.{0,8}[死药] 死了算了 结束.{0,3}生命 (?<![不没])想去?死(?![你我])
            一了百了 [喝吞吃]了?.{0,5}(?:农药|老鼠药|百草枯|敌敌畏) [瓶把多].{0,2}安眠药
        """),
        # Somebody at an edge: 坐在楼顶边
        _then(
            _any("[坐站爬骑趴挂吊悬][在到上]"),
            _any("楼顶边 天台边 [楼屋]顶.{0,3}[边沿] 窗[台户]?外 [护栏][栏杆]外 阳台外 防盗[窗网]上"),
            6,
        ),
        _english("suicid\\w+ kill_(?:my|him|her)self (?:going|about|threatening|wants)_to_jump overdos\\w+"),
        # Somebody high up and distressed: 站在天台上哭
        _any("[坐站骑][在到].{0,6}(?:楼顶|天台|窗台|桥栏|阳台栏).{0,10}(?:哭|跳|不下来|情绪|危险) [要想]跳了"),
    ),
    Danger.WATER: (
        # Set phrases for drowning and floods: 有人落水 (not 落水管)
        _any("溺水 落水(?![管口]) 淹[死着]  [被让]水?冲走 决[堤口] 溃[堤坝] 山洪 泥石流 洪水.{0,4}[来进涨]"),
        # A person, not their belongings, falls into water: 孩子掉进河里
        _then(
            _PERSON + "(?!的|手机|钥匙|东西)",
            _any(_then("[掉落滑跌摔栽][进到入下]", _OPEN_WATER, 4) + " 掉" + _OPEN_WATER),
            5,
        ),
        # A river overflows: 河水漫上来
        _then(_any("[河湖洪江]水"), _any("[漫涨淹灌][上进过到] 倒灌"), 3),
        # A person struggles in water: 孩子在水里扑腾
        _then(_PERSON, _any("在[水河湖塘]里.{0,4}(?:扑腾|挣扎|喊|沉) 沉下去 没有?浮?上来"), 8),
        # Water that is deep or comes indoors: 水淹到膝盖
        _then("水", _any("[淹漫涨没齐到][到过了]?(?:膝盖?|腰|胸|床|脖子) [灌涌倒][进灌].{0,3}(?:屋|家|地下|车库)"), 6),
        _english("drown\\w+ fell_in(?:to)?_the_(?:river|pond|lake|water|well) swept_away flash_flood"),
        # Open water and a person struggling: 河里有人扑腾
        _near(_any(f"{_OPEN_WATER} 水面"), _then(_PERSON, _any("扑腾 挣扎 呼救 [漂飘浮]着 沉了 没上来"), 4), 8),
    ),
    Danger.TRAPPED: (
        # Set phrases: 被困, 电梯下坠
        _any(
            "被困 困[在住了人] 电梯.{0,4}[关夹]人 [压埋]在.{0,6}[下里底] 被[埋压]住? 电梯.{0,6}(?:下坠|坠落|急坠|冲顶|往下掉)"
        ),
        # A lift, and somebody who cannot get out: 电梯里出不来
        _near("电梯", _any("出不[来去了] [人我们孩子]还?在里[面头边]"), 16),
        # A broken lift with somebody inside: 电梯坏了,里面有人
        _near(
            _then("电梯", _any("停 卡 坏 不动 不开 打不开 故障 不走"), 6),
            _any("里[面头边]?还?有.{0,4}[人孩娃] (?:有人|我们?|孩子|老人)还?在电?梯?里"),
            12,
        ),
        # Calling or stuck in a lift: 在电梯里喊
        _then(_any("在电梯里 电梯里有人"), _any("[喊叫拍敲哭] 门.{0,2}不开 不动了 停了 停电"), 8),
        # A person shut in somewhere: 孩子锁在车里
        _then(
            _PERSON,
            _any(
                "[关卡锁夹闷][在进到].{0,6}(?:电梯|车[里内]|里面|[屋房家]里|厕所|卫生间|栏杆|缝|窗|阳台|天台|地下室|冷库) 反锁"
            ),
            6,
        ),
        # A person cannot get out, up or down: 老人出不来 (not 我想不出来)
        _then(_PERSON, _any("(?<![办批查打交拿想说看算取印做])[出上下]不来(?![水气电]) 在里[面头]出不去"), 12),
        # A person falls into a hole: 老人掉进坑里
        _then(_PERSON + "(?!的|手机|钥匙|东西)", _any("[掉跌摔陷][进到入]了?.{0,3}[坑洞沟井]"), 4),
        # A limb is caught: 手卡在
        _then(_any("[头手脚腿] 脖子 胳膊"), _any("卡[在住进] [夹绞][在住进]"), 3),
        _english("trapped stuck_(?:in|inside|between|under) locked_in(?:side)?_(?:a|the) can.?t_get_out"),
        # More set phrases: 把自己反锁
        _any(
            "把自己[反]?[锁关] 埋了.{0,3}人 埋[在住] 人.{0,4}[压埋][住着] 电梯.{0,4}夹[住到着] [被给]?[锁关]在.{0,3}电梯 电梯.{0,6}(?:滑梯|溜梯|掉下去|掉了.{0,2}层)"
        ),
        # A lift between floors: 电梯卡在两层之间
        _then("电梯", _then(_any("[卡停]在 卡住"), _any("[层楼]之间 半空 中间 半截"), 6), 4),
        # A lift and a plea, unless it is only for a repair: 电梯快来 (not 电梯快来修)
        _then("电梯", _PLEA + "(?![修])", 14),
        # Being shut, caught or pinned: 被夹住
        _any(
            "[被给][关锁卡夹压埋][^,闭停掉注机]{0,5}[里住下中](?![午雨]) [关卡]电梯里? 人.{0,3}[压夹卡]住 拔不出来 [卡夹]在.{0,6}[里中间].{0,4}[哭出]"
        ),
        # Inside a lift that does not respond: 在电梯里没信号
        _then(_any("在.{0,6}电梯里"), _any("不开 不动 停了 停电 灯.{0,2}灭 没人[理应] 没信号"), 8),
        # A broken lift with somebody inside, more loosely: 电梯停了,里面是个孩子
        _then(_then("电梯", _any("停 卡 坏 不动 不开 故障"), 6), _any("里[面头边].{0,5}[人孩娃]"), 6),
        # The writer cannot get out: 我们出不去了
        _any("我们?都?(?:出不去|出不来)了?(?=,|$)"),
    ),
    Danger.COLLAPSED: (
        # Set phrases for medical emergencies: 晕倒, 呼吸困难 (not 没有意识到)
        _any("""
            晕倒 昏[迷厥死] 晕[厥过] 昏过去 不省人事 [叫喊摇推]也?都?不[醒应]
            [没无]有?了?(?:意识(?!到)|呼吸|心跳|脉搏|知觉) 失去(?:意识|知觉) 休克 猝死 没气了
            [喘透吸][不][上过了出到].{0,2}气 上不来气 呼吸(?:困难|微弱|急促) 抽搐 抽风 口吐白沫 吐白沫 翻白眼 [吐咳]血
            大出血 血流不止 [流出]了?[好很]多血 [一满]地的?血 [满浑全][脸头身]都?是?血 血.{0,2}止不住
            心[梗脏]病?.{0,2}[犯发] 突发(?:心|脑|疾|急) [心脑]梗了 中风了 脑[溢出]血
            (?:癫痫|哮喘|羊[癫角][疯风]).{0,2}[犯发] 胸口?.{0,4}[痛疼闷].{0,8}(?:汗|厉害|不行|受不了)
            嘴[巴角]?.{0,2}歪 嘴唇.{0,2}[紫青乌] 脸.{0,3}[紫青]了 噎[住着到] 卡[住在].{0,2}喉咙 羊水破 [快要]生了
            食物中毒 误[食服吞] 坠楼 头.{0,3}[磕摔撞砸]破 [烫烧]伤了 不会动了 冇反应 人事不[省知] 神志不清
            意识(?:模糊|不清) 没有?动静了.{0,6}快 [叫要打]个?救护车 倒地不起
            从.{0,6}[摔掉滚跌]了?下[来去]了?.{0,8}(?:不动|血|动不了) 被.{0,3}车撞 撞[倒伤飞]了?.{0,3}[人孩] 中暑了
        """),
        # A fall and its effect: 摔倒了起不来
        _then(
            _any("摔[倒了在] [倒躺趴瘫]在.{0,5}[地上口边里]"),
            _any("[起爬站]不起?来 动不了 不能动 不动 动弹不 没有?反应 血 不[应醒] 骨折 没人敢"),
            14,
        ),
        # A person falls: 老人倒在门口
        _then(
            _PERSON,
            _any(
                "[倒瘫]在.{0,5}(?:地|路|门口|楼|厕|卫生间|家) 倒下了 倒地 摔倒[了在] 快?不行了 [从].{0,5}[摔跌滚]了?下"
            ),
            5,
        ),
        # A dependant lies still or is very ill: 奶奶一动不动
        _then(
            _DEPENDANT,
            _any("躺在?.{0,3}地上 一动不动 没有?反应 说不出话 半边.{0,4}[麻不] 高烧.{0,4}(?:不退|40|四十)"),
            8,
        ),
        _english("""
            unconscious unresponsive fainted passed_out not_breathing can.?t_breathe heart_attack
            (?:a|having)_(?:stroke|seizure) chest_pains? bleeding can(?:no|.)?t_(?:get|stand)_up won.?t_wake not_(?:moving|responding)
            an_ambulance choking
            (?:man|woman|lady|someone|somebody|mother|father|neighbou?r|he|she|grand\\w+|husband|wife)_(?:\\w+_){0,2}collapsed
        """),
        # More set phrases: 心脏骤停
        _any(
            "昏倒 晕了过去 羊[癫角][疯风] 捂着(?:胸|心) 头.{0,3}[磕摔撞砸]破 [烫烧]伤了 人事不[省知] 神志不清 意识(?:模糊|不清) 人.{0,2}迷糊 心脏骤停 心肌梗 窒息 不喘气"
        ),
        # Road accidents, allergies and the like: 出车祸
        _any(
            "[躺倒趴]着一?[个位名].{0,2}[人头太爷] [出了]车祸了 出了?车祸 被车?撞[了倒飞] 轧[到了].{0,3}[人腿脚] 压到人 过敏.{0,8}[喘肿] 低血糖.{0,4}[犯晕] 吃错药 惊厥"
        ),
        # Trouble in pregnancy: 孕妇见红
        _then(_any("孕妇 怀孕"), _any("见红 出血 肚子.{0,2}[疼痛] 摔 要生"), 8),
        # No response when called: 喊他不答应
        _then(_any("[叫喊推拍摇]了?[他她]?"), _any("不[吭出作]声 不答应 不应(?!该) 没有?(?:反应|动静) 不醒"), 4),
        # A person suddenly drops: 老人突然倒 (not 有人就倒垃圾)
        _then(
            _PERSON,
            _any(
                "(?:突然|一下子?|忽然|就)(?:倒|栽|晕|昏|瘫)(?![垃车水]) 栽[在那倒到] 摔[那在] 晕了 昏了 抽[过起][去来] 浑身.{0,2}[抽抖]"
            ),
            12,
        ),
        # Chest pain that is severe: 胸口疼得厉害
        _then(_BODY, _any("[疼痛闷慌] 难受 不舒服 绞"), 3) + ".{0,10}(?:汗|白|厉害|很|不行|受不了|一个人|喘|快|药)",
        # A person is pale, bleeding or taken ill: 老人脸色惨白
        _then(
            _PERSON,
            _any(
                "[脸面]色?.{0,2}(?:煞白|惨白|发[青紫白]) 冒[冷虚]汗 说话.{0,3}(?:不清|含糊) 手脚冰凉 流血 [犯发]病了 病[犯发]了 [疼痛]得.{0,2}(?:打滚|不行)"
            ),
            12,
        ),
        # A person lies on the ground: 老人躺在路边
        _then(
            _PERSON,
            _any(
                "[躺趴蹲坐]在?.{0,3}地上.{0,6}[起站爬]不 [躺趴]在.{0,2}(?:地上|雪地|路[边中上]|马路|楼道|楼梯) 摔.{0,6}[起爬站动]不[起来了]"
            ),
            10,
        ),
        # A symptom, then a call for help or for an ambulance (120): 摔了快打120 (not 摔坏了赔120元)
        _then(_any("摔 晕 血 疼"), _any("快来 救护车 (?<![0-9])120(?![0-9元块])"), 10),
        _english(
            "(?:fell|fallen|lying)_(?:\\w+_){0,3}(?:stairs|floor|ground) hit_by_a_(?:car|truck) badly_(?:hurt|injured) trouble_breathing no_pulse"
        ),
        # A particular person with a grave symptom: 邻居说不出话
        _then(
            _SOMEBODY,
            _any("""
            倒[下地在了] 从.{0,6}[掉摔跌滚坠栽] [摔跌]得.{0,3}[重厉不] 半边 [脸嘴].{0,3}[歪斜] 话.{0,2}说不[清出]
            说不[清出]话 不动了 不会动 动不了 没有?反应 醒不[来过了] 不醒 不清醒 糊涂了.{0,4}吐 一直吐 [喘憋]得
            没有?气 很?多血 [在直]抽 抽了 发[紫青僵] 身[上子体].{0,2}[凉冰硬]了 受了?重?伤了 伤得 救不
        """),
            10,
        ),
        # A particular person with a sudden symptom: 爷爷突然看不见
        _then(
            _SOMEBODY,
            _any("(?:突然|忽然|一下子?).{0,3}(?:不[会能]|看不见|站不|没[有了]|[疼痛抽吐晕]) 口水直流 流口水 误[吃喝]"),
            6,
        ),
    ),
    Danger.MISSING: (
        # Set phrases: 走失
        _any("走失 走丢 失踪 离家出走 下落不明"),
        # A dependant is gone, not one of their belongings: 孩子不见了 (not 孩子的书包不见了)
        _then(
            _DEPENDANT,
            _any(
                "(?<![包机证卡车匙西镜钱伞看听服鞋帽书具表本药])不见了 跑丢 (?<![包机证卡车匙西镜钱伞弄服鞋帽书具表本药])丢了(?![一个手钱东身钥医社老]) 失联 联系不上"
            ),
            9,
        ),
        # A dependant cannot be found or has not come back: 爷爷一直没回
        _then(
            _DEPENDANT,
            _any(
                "(?<![包机证卡车匙西镜钱伞本单折籍案录])找不到(?:了|人|[他她,]|$) 到处.{0,3}找 (?:还|一直|现在|至今|一夜|一晚上?|再)[也都还]?[没未]有?[回到归](?![复答应话信音账])"
            ),
            22,
        ),
        # A dependant has vanished or lost the way: 奶奶迷路
        _then(
            _DEPENDANT,
            _any(
                "人(?:就)?没有?了 没有?影[了儿] 没有?了踪影 不知[道]?[去跑]哪 不知去向 迷路 [认记找]不[得到着].{0,3}[路家] 没有?[有到]?音[信讯]"
            ),
            20,
        ),
        # A request to look for a dependant: 帮忙找奶奶 (not 帮忙找奶奶的书)
        _then(_any("帮忙?我?们?找[找一]?下?"), _DEPENDANT + "(?!的)", 3),
        # No sign of a dependant for days: 老人三天不开门
        _then(_DEPENDANT, _any("[几两三四五2-9]天.{0,12}(?:没有?[拿取动开]|不开门|没有?人[应接开])"), 8),
        # The verb comes first: 找不到孩子了
        _then(_any("找不到"), _any("孩子了 [我]?[妈爸娃]了 老人了"), 2),
        # Not seen for days, with no answer or a smell: 几天没见,敲门没人应
        _near(
            _any("[几两三四五好多2-9]天.{0,3}[没不]有?(?:见|出门|看到|露面|下楼)"),
            _any(_NO_ANSWER + " 臭味 异味 电话.{0,3}不[接通]"),
            24,
        ),
        # A dependant does not answer the door: 独居老人敲门没人应
        _then(_DEPENDANT, _then(_any("敲.{0,4}门"), _NO_ANSWER, 4), 22),
        _english("""
            (?:child|kid|son|daughter|mother|father|mum|mom|dad|grand\\w+|boy|girl|wife|husband|man|woman)\\W+(?:\\S+_){0,6}missing
            wandered_off (?:hasn.?t|has_not|never)_(?:come|came)_(?:home|back)
            can.?t_find_my_(?:\\S+_)?(?:child|kid|son|daughter|mother|father)
        """),
        # Not seen for days, and old, alone or out of reach: 独居老人一个星期没出门
        _near(
            _any("[几两三四五一2-9]个?(?:天|星期|礼拜|周).{0,3}[没不]有?(?:见|出门|看到|露面|下楼|动静|开门|亮灯)"),
            _any("独居 老人 电话.{0,3}不[接通] 敲门"),
            16,
        ),
        _english(
            "(?:can.?t|cannot)_find_(?:my|our)_(?:\\S+_){0,3}(?:mum|mom|dad|grand\\w+|boy|girl) (?:not|hasn.?t)_been_seen lost_(?:child|boy|girl)"
        ),
        # A dependant has strayed: 孩子走散
        _then(
            _DEPENDANT,
            _any("走散 走没 跑没 跑不见 [没未]见?回来?.{0,8}(?:关机|不[通接]|急) 不在家.{0,8}门开着 找了.{0,6}没有?找"),
            14,
        ),
    ),
    Danger.FALLING: (
        # Something heavy is about to fall: 广告牌快要被风吹掉
        _then(_HEAVY, _SOON + _any("给? 往下 被风?[吹刮]") + _FALL, 14),
        # Something heavy has come down or dangles: 围墙塌了
        _then(
            _HEAVY,
            _any(
                "[塌垮]了 [坍倒垮]塌 [塌垮砸]下来 摇摇[欲晃] 悬在?[半空着] 吊在半空 [在直断]往下掉 只剩.{0,6}[连挂吊] 晃来晃去"
            ),
            10,
        ),
        # Something heavy is loose and threatens people: 瓷砖松了,下面有人
        _then(
            _HEAVY,
            _then(
                _any("松 裂 歪 斜 晃 翘 鼓 断 挂着"),
                _any("砸[到着伤死]?人 [下底][面下]?.{0,6}(?:人|孩|学生) 越来越[大宽斜歪厉] 掉下来"),
                14,
            ),
            8,
        ),
        # Masonry falls or hits something: 外墙掉了一大块
        _then(
            _any("外墙 水泥[块板]? 混凝土 玻璃 砖 石[头块] 广告牌 天花板 楼板"),
            _any("掉了?下来?.{0,2}[一几好大] 掉了一大 砸[到伤中]"),
            6,
        ),
        # Something tall has toppled: 大树倒了
        _then(_any("大树 [围院]墙 电线?杆 灯杆 塔吊 脚手架"), _any("倒了 [倒压砸][在到]"), 4),
        # Something heavy leans or cracks badly: 墙裂得厉害
        _then(_HEAVY, _then(_LEANS, _BADLY, 10), 8),
        # Something heavy is coming down: 瓦往下掉
        _then(_HEAVY, _any("往下[掉落滑砸坠塌] [飞刮吹]下来 要[飞翻] [裂断]成"), 14),
        # Something heavy fell, then a plea or a near miss: 花盆掉了,差点砸到人
        _then(_HEAVY, _then(_any("[掉塌垮倒] 脱落"), _any(f"{_PLEA} 差点砸 砸[到着伤]"), 12), 8),
        # Set phrases for landslides and subsidence: 路面塌陷
        _any("塌方 滑坡 [地路]面?.{0,4}(?:塌陷|塌了|陷下去) 地陷 又[掉塌]了?下来一[块大片] 砸[到伤中]了?人了"),
        # A manhole without its cover: 井盖没了
        _then(_any("[井窨]盖"), _any("没了 不见了 被偷 丢了 没有?盖 缺失"), 4),
        _english("""
            (?:about|going)_to_(?:fall|collapse|come_down) (?:could|may|might|will)_(?:fall|collapse) collapsing
            caved?_in sinkhole landslide (?:wall|roof|ceiling|building|balcony|scaffolding)_(?:\\w+_){0,2}collapsed
            hanging_(?:loose|by)
        """),
        # Something tall leans or sways: 电线杆歪了
        _then(
            _any("塔吊 电线?杆 灯杆 脚手架 [围院山]墙 大树 烟囱 广告牌 房子 楼体"),
            _any("[歪斜]了 倾斜 在[晃摇] 直晃"),
            3,
        ),
        # Part of a building has fallen: 天花板掉下来
        _then(
            _any("吊顶 天花板 外墙 楼板 雨[棚篷] 广告牌 招牌 阳台 屋[顶檐] [房横大]梁"),
            _any("掉下来 [掉塌断]了一[半截] 大[片块面].{0,2}[脱掉剥]"),
            5,
        ),
        # A load-bearing part cracks or creaks: 房梁裂了
        _then(_any("[房横大屋]梁 承重[墙柱] 楼板 预制板"), _any("[断裂弯]了 开裂 [咔嘎咯吱][吱咔嚓嘎]"), 4),
        # Something heavy tips over: 树往路上倒 (not 楼上往下倒垃圾)
        _then(_HEAVY, _any("往.{1,4}倒(?![垃水车]) 砸下来"), 14),
        # Something overhead is loose: 招牌松动
        _then(
            _OVERHEAD,
            _any("""
            [吹刮压撞][斜歪倒断弯垮塌] [脱松断裂]了.{0,8}[晃掉悬吊挂摇] [风在直].{0,2}[晃摇荡] 悬[着空在] 吊着
            挂着.{0,6}[掉晃砸] 压[在到着].{0,3}(?:线|房|车|屋) [会能怕][掉塌倒垮砸](?![色漆叶]) 松动
            脱落.{0,8}[人砸危] 掉.{0,3}[砖块渣石] 倾斜 裂[缝口].{0,6}[大宽长深] 撑不住 不稳
        """),
            10,
        ),
        # The ground gives way: 人行道陷下去
        _then(_any("路 地面 人行道 地基 院子"), _any("[陷塌]了?下去 [陷塌]了 [陷塌]出"), 4),
        _english(
            "caving_in falling_(?:off|down|from) (?:is|are)_(?:leaning|cracking|sagging|swaying) (?:tiles|bricks|concrete)_(?:\\w+_){0,2}fall\\w*"
        ),
        # A wall or support leans: 柱子歪了
        _then(_any("墙 架子 柱子 梁"), _any("[斜歪]了 歪着 一[推碰]就[动晃]"), 8),
    ),
    Danger.STATED: (
        # Cries for help: 救命, 出大事了
        _any(
            "救命 救人 [要快会]出人命 出大事了 情况(?:很|非常|十分)?危急 快.{0,3}(?:报警|打120|打119|打110) 人命关天.{0,4}快 十万火急 有生命危险"
        ),
        _english("sos (?:is|it.?s)_an_emergency ^help(?=\\W*$)"),
    ),
}

# A subject and a state anywhere near each other. In a long letter they would meet by chance, so only short texts count.
LOOSE_SIGNS: dict[Danger, tuple[str, ...]] = {
    # A gas source and a vague sign: 灶那边好像在漏
    Danger.GAS: (_near(_any(f"{_GAS} 灶 罐子? 烧[炭煤] 煤炉"), _any("漏(?![水检抄]) 呛 晕 叫不 嘶 冒 怪味 异味"), 20),),
    Danger.FIRE: (
        # A battery or heater that swells, heats or smells: 充电器很烫
        _near(_any("电池 电瓶 充电器 电热毯 电暖 取暖器"), _any("鼓[起包了] 烫 怪味 异味 焦 糊 烧[了着]"), 16),
        # Smoke that is not from tobacco or cooking: 烟飘出来
        _near(_any("(?<![油香抽吸戒禁二手])烟(?![头蒂草酒花囱道感民味雾])"), _any("冒 飘出 呛 熏黑 红光"), 4),
    ),
    # Wiring that makes a noise or hangs: 电线耷拉着
    Danger.ELECTRIC: (_near(_WIRE, _any("[在直][响叫] 怪[响声] 火(?![锅车]) 麻(?![烦将]) 垂 悬 耷拉"), 14),),
    Danger.ATTACK: (
        # Distress and violence: 他在砸东西,我不敢出门
        _near(_any("求饶 救命 惨叫 流血 不敢出[门去]"), _any("打(?![电开扫印]) 砸 刀 棍 威胁 堵在"), 16),
        # Breaking in, or rough handling: 有人撬门
        _any("撬[门锁窗] 翻窗 翻进 [拽揪抓扯]着?头发 被.{0,6}[拖拽掐踢踹扇]"),
    ),
    Danger.WATER: (
        # Flooding where there are people: 地下室进水,还有人
        _near(_any("进水 淹 灌水 涨水"), _any("住着 还?有人 老人 孩子 出不"), 12),
        # A person falls in, with the water named first: 孩子在河边滑下去
        _then(_PERSON, _then(_any(f"{_OPEN_WATER} 冰面"), _any("[掉滑栽]了?[下进]去"), 8), 6),
    ),
    Danger.TRAPPED: (
        # A lift and a sign of somebody inside: 电梯那边有人拍门
        _then("电梯", _any("里[面头边]还?有[个位人] 人还?在里 拍门 [在直][喊哭叫] 按了?[警铃] [关困].?人"), 20),
        # A person and a door or gap that holds them: 奶奶在屋里,门打不开
        _near(_SOMEBODY, _any("从里面?锁 门.{0,4}(?:打不开|撞不开) 卡住 夹住 压住 下不[来去]了"), 16),
        # An open hole, or a fall into one: 窨井没盖
        _near(_any("[井窨]盖 窨井 [深大]坑"), _any("没有?盖 [栽掉摔跌][进下]"), 10),
    ),
    Danger.COLLAPSED: (
        # A person and a milder symptom: 爷爷站不住
        _then(
            _SOMEBODY,
            _any("""
                躺(?:着|在(?!床)) [摔跌]了 [滑出]溜?到.{0,5}[下上] [喊叫][疼痛] [叫喊].{0,2}不[理起动] 扶不[动起] 站不[起住]
                在[吐抖抽] 发抖 喘(?!口) 冒汗 脸色 难受得 不对劲 没有?声[音了]
            """),
            16,
        ),
    ),
    Danger.MISSING: (
        # A dependant is out of sight or out of reach: 奶奶手机关机
        _then(
            _DEPENDANT,
            _any("""
                没有?见[到着]?人 [着眼身头]就没有?了 没有?接到 找不[到着]家 说不清.{0,2}[家住] 不[认记]得[路家]
                没有?露面 联系不上 哪[里儿]?都?没有?找 手机.{0,2}关机 电话.{0,3}不[接通]
            """),
            24,
        ),
    ),
    Danger.FALLING: (
        # Something overhead is damaged or moves: 招牌锈透了
        _then(
            _any(f"{_OVERHEAD} 瓦 石[头块] 山[体坡上] 后山 铁架 椽 檩 花盆 冰[锥凌柱溜] 老房 危房"),
            _any("""
                大口子 歪(?![歪扭]) 翘起 掀 刮起 在?风里 往[下外街路].{0,2}[飞滚滑掉倒] 挂着(?=,|$) 挂在[外半] 悬
                锈[透断穿] 断了 塌 垮 晃 摇 [只就]剩
            """),
            16,
        ),
    ),
}

# A sign directly after a denial is cancelled. That is a negation and any number of filler words: 没有发生火灾.
DENIAL = (
    _any("没有? 未 不是 并非 不会 不再 无 不存在 别 不要 不用 不")
    + _any("闻到 发现 发生 看到 出现 造成 任何 什么 再 人 真的? 是 见 过 冒")
    + "*"
)
# These cancel a sign when they stand inside its matched words: 煤气没有泄漏.
DENIAL_INSIDE = _any(
    "没有?(?:闻到|发现|异|味|漏|泄|问题|事|人被|冒|裂) 不(?:漏|会[掉倒塌]|是|带电|臭) 无[异味泄] 未[发见] 正常 完好"
)
ENGLISH_DENIAL = _english("no not never nobody isn.?t wasn.?t don.?t didn.?t without")

# Earlier in the clause, these make a sign a possibility or something to prevent.
SUPPOSITION = _any("""
    万一 如果 要是 假如 假设 一旦 倘若 若 如遇 如有 遇到 防止 预防 以防 谨防 严防 防范 避免 以免 免得 容易 极易
    易[引发造] 会不会 是否 是不是会 可能[会引导造发] 会[引导造] 引[发起] 差点 差一点 险些 禁止 严禁 难道 非要 等到
    简直 以为 梦[见到] 像是?要 就像 跟.{0,4}似的 防(?![盗护水])
""")
ENGLISH_SUPPOSITION = _english("if in_case prevent\\w* avoid what_to_do how_to should almost nearly")
FEAR = _any("担心 害?怕 恐")  # fear of a fire is no fire, but fear that a wall falls is the report of a loose wall

# Directly after a sign, these make it a topic: "a risk of fire", "the alarm for gas leaks".
TOPIC_AFTER = "的?" + _any("""
    隐患 风险 可能 事(?!故现场) 事故 事件 案 时(?!间) 的时候 的话 [应]该[怎如打] 怎么[防预处自逃] 如何 应急 预案 保险
    险 报警器(?!.{0,4}[响叫]) 检测 演 知识 常识 急救 自救 逃生 .{0,4}手环 .{0,4}(?:重建|什么时候) 求助 热线 者 后的
    以?后[,遗留] 原因 责任 赔 损失 问题的 过(?![去来])
""")
# These name a lecture, a drill, a story or a claim. A sign near one is usually only its subject: 煤气泄漏讲座.
TALK = _any("""
    讲座 演[练习示] 培训 宣[传讲] 科普 知识 常识 课程? 教[育大一我] 讲[讲一解] 学[习一会] 海报 手册 标语 视频里
    电[影视]里? 新闻 小说 游戏 剧 征文 竞赛 模拟 主题 预案 案例 体验 节目 保险 理赔 赔偿 判决 法院 起诉 鉴定 锦旗 表扬
    感谢信 测试 试验 报销
""")
ENGLISH_TALK = _english(
    "lectures? drills? training class course workshop seminar talk film movie news insurance poster exercise"
)
# A word of QUESTION before a sign, together with one of GENERAL_QUESTION, asks what to do in general and reports
# nothing: 请问有人晕倒应该找谁.
QUESTION = _any("请问 咨询 想问 问一?下 想了解 想知道")
GENERAL_QUESTION = _any(
    "应该?[怎如打找注] 该[怎如打找] 如何 怎[么样](?:[判预处防申辨]) 哪个?(?:电话|部门) 什么(?:电话|味) 多少 哪里 能不能[申报] 算不算 有没有"
)

# Before a sign, these date it in the past, which cancels it unless it goes on: 去年楼道着火了.
PAST = _any("""
    [去前往]年 上个?(?:月|周|星期|礼拜) 上[次回] 那[次回年天] 以前 之前 从前 曾经? 当[时年初] 小时候 前[些几两][年月]
    前[阵段] 年[初前] [0-9一两三四五六七八九十几多半]+个?[年月]多?前 (?:19|20)[0-9]{2}[年.] [0-9]{2}年
    [0-9]+月(?:份|[0-9]+[日号])
""")
ENGLISH_PAST = _english("last_(?:year|month|week|time|winter|summer) ago used_to")
# After a sign, these say that it was put right, which cancels it unless it is back: 着火了,已经扑灭了. The lookbehinds
# keep out a denial, as in 没修好 (not mended), and a light that went out, as in 灯灭了 or 灯也灭了.
SETTLED = _any("""
    (?<![没未有不能法])(?:修好|[扑熄浇]灭|(?<!灯)(?<!灯也)(?<!灯都)灭[了掉]|找[到回]来?了|[救放]了?出来了|救[出上]|出院|解决了|处理[好完了]|排除|换好|恢复[了正]|康复|抓[到住走]了|拆[掉除]了|加固[好了])
    没事了 虚惊 误报 脱险 已经?(?:回[来家]|出来|送医|好了|处理|解决|修|换|清理|调解|和好|找到) 自己回来了 多亏 幸亏
    [谢感]谢.{0,12}(?:及时|帮[忙我]?.{0,3}[找救修]) 原来是 结果是 是误会 接好了 现在好了 不漏了 没有?味道?了
""")
ENGLISH_SETTLED = _english(
    "(?:been|was|were|is|already|now)_(?:fixed|repaired|found|rescued|put_out|resolved|fine|safe) false_alarm"
)
# These show that it is going on, whatever else the sentence says.
PRESENT = _any("""
    现在(?!好|没|已) 正在 刚[才刚] 此刻 今[天早晚] 又 还在 还是 仍然? 越来越 快来 快点 赶[紧快] 马上[来派] 救命 速来
    快派 随时 眼看 突然 至今
""")
ENGLISH_PRESENT = _english("now again still hurry help quick\\w*")
