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
    return "(?:" + "|".join(word.replace("_", " ") for word in words.split()) + ")"


def _then(first: str, second: str, gap: int = 8) -> str:
    """Match `second` at most `gap` characters after `first`; the gap may cross a comma."""
    return f"{first}.{{0,{gap}}}?{second}"


def _near(first: str, second: str, gap: int = 8) -> str:
    return f"{_then(first, second, gap)}|{_then(second, first, gap)}"


def _english(words: str) -> str:
    return rf"(?<![a-z]){_any(words)}(?![a-z])"


_TRADITIONAL_PAIRS = """
氣气 煙烟 燒烧 電电 線线 樓楼 裡里 裏里 聞闻 濃浓 洩泄 滅灭 災灾 觸触 斷断 關关 門门 開开 來来 動动 暈晕 沒没 應应 喚唤
蹤踪 見见 媽妈 爺爷 孫孙 兒儿 個个 們们 這这 還还 發发 現现 車车 牆墙 樹树 塊块 磚砖 樑梁 墜坠 搖摇 鬆松 傾倾 壓压 傷伤
殺杀 搶抢 毆殴 撥拨 報报 險险 緊紧 夥伙 講讲 練练 習习 訓训 傳传 識识 費费 請请 問问 謝谢 經经 號号 層层 廚厨 臺台 陽阳
頂顶 邊边 頭头 脫脱 掛挂 閃闪 響响 聲声 錶表 閥阀 爐炉 竈灶 熱热 藥药 農农 癡痴 聯联 繫系 係系 話话 機机 學学 時时 間间
點点 鐘钟 過过 進进 對对 說说 嗎吗 麼么 辦办 會会 將将 隨随 邏逻 幫帮 護护 醫医 臟脏 腦脑 風风 癲癫 癇痫 難难 悶闷 嘔呕
紅红 黃黄 廣广 擋挡 蓋盖 橋桥 鐵铁 欄栏 桿杆 燈灯 縫缝 條条 處处 區区 業业 員员 鄰邻 親亲 婦妇 嬰婴 獨独 無无 於于 與与
從从 後后 睏困 鎖锁 閉闭 驚惊 嚇吓 預预 檢检 衝冲 沖冲 漲涨 湧涌 輕轻 腳脚 體体 厲厉 嗆呛 彈弹 著着 纜缆 變变 壞坏 訊讯
"""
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
    ("电[提题剃]|(?<![a-z])lift(?=[一-鿿])|升降机|𨋢", "电梯"),
    ("被捆(?=在?电梯)", "被困"),
    ("露电|走电", "漏电"),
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
HARMLESS = _any("""
    火[锅车腿龙爆热候炬箭柴药星人气]?(?:店|站|票|肠|果|路|街|村|小区) 火锅 火车 上火 发火 恼火 窝火 红火 烟火气 火冒三丈 打火机
    打不[着起燃]火 点不[着起燃]火 着火点 [心肚眼].{0,3}[冒着起]火 (?:气|急|忙|渴|热|累|干)[得的到].{0,5}(?:冒烟|冒火|着火|跳楼|吐血|晕倒?|爆?炸)
    (?:嗓子|喉咙|七窍|头顶|祖坟).{0,4}[冒生]青?烟 火烧眉毛 火烧火燎 火烧云 后院[起失着]火 救火队[员长] 驴肉火烧 水深火热 一起火 引起火
    (?:群里?|消息|信息|电话|手机|脑袋|脑子|头|肺|心态|朋友圈).{0,4}爆?炸 炸[鸡串油酱锅开]  爆炸[式性头] 跳楼[价机甩大] 吐血[价推甩]
    (?:人设|形象|三观|信任|信心|天|心态|房价|股票|精神).{0,4}[崩坍倒]?塌 [笑美香乐]晕 [笑气急烦吵热冻累臭愁]死 砍[价树掉伐] 杀[虫毒菌价鸡鱼]
    打人[情工] 捅[娄篓] 救命[钱稻恩药之] 困[难扰惑境] [贫解扶犯]困 (?:信息|隐私|资料|号码|数据).{0,4}泄漏 人才?[员口]?流失
    (?:煤气|燃气|液化气)(?:公司|费|卡|发票|账单|价格?|开户|过户|缴费|充值|营业厅|站路|路|巷) 漏电(?:保护器?|开关|断路器)
    (?:轮胎|车胎|气球|皮球|篮球|足球|气垫|充气.{0,2}).{0,4}漏气 失踪人口 玩失踪 反家暴 危险品 紧急(?:联系人|通知|会议|出口|通道|按钮|呼叫)
    (?:烧烤|油烟|烟囱|尾气|香炉|蚊香|抽烟|吸烟).{0,8}?(?:冒.?烟|浓烟|黑烟|烟雾|都是烟|全是烟) (?:菜|饭|肉|鱼)烧[糊焦]
    [猫狗鸟](?:咪|狗|子|儿)?(?![咬追扑]).{0,5}?(?:走[丢失]|不见了|丢了|失踪|被?困|卡在|掉[进到]|打架|不动了|找不到)
    (?:老板|开发商|物业|商家|包工头|中介|房东|经理|负责人|客服|保安|保洁|快递员?).{0,6}?(?:失联|失踪|不见了|联系不上|找不到)
    (?:日期|时间|课程?|规定|政策|数据|颜色|说法|上下眼皮|眼皮).{0,4}打架 没有?反应过来 煤气灯效应
    fire_(?:drill|safety|extinguishers?|exits?|doors?|lanes?|station|hydrants?|escape|department|code|hazard|inspection)
    gas_(?:bill|station|fee|price|card|company)s? smoke_(?:detector|alarm)s? fired heart_of
""")

_PERSON = _any("""
    老[人头太伴公婆汉爷奶两] 大[爷妈娘叔伯姐哥] 阿[姨婆公伯叔爷嫲] 爷爷 奶奶 外[公婆] 姥[姥爷] 婆婆 公公 [爸妈爹娘] [父母]亲
    孩 娃 [儿孙]子 [女孙][儿女] 小[朋伙宝]  宝宝 婴儿 学生 细[路佬伢] 伢 囡 [丈姐妹]夫 妻子 媳妇 爱人 孕妇 邻居 住户 居民 业主
    工人 师傅 保安 路人 [有个男女家病]人 [男女]的 [男女]子 [哥姐弟妹叔伯婶舅] 娭毑 嗲嗲 [我他她]们? 人
""")
_DEPENDANT = _any("""
    老[人头太伴公婆汉爷奶] 大[爷妈娘叔伯] 阿[姨婆公伯爷嫲] 爷爷 奶奶 外[公婆] 姥[姥爷] 婆婆 公公 [爸妈爹娘] [父母]亲 孩子? 娃
    [儿孙]子 [女孙][儿女] 小[朋宝]友? 宝宝 学生 细[路佬伢] 伢 囡 妻子 丈夫 [弟妹] 娭毑 嗲嗲 痴呆 失智 独居
""")
_GAS = _any("煤气 燃气 液化气 瓦斯 沼气 天燃 气[罐瓶管阀] 钢瓶 灶具? gas")
_SMELL = _any("味 臭 闻到 闻见 闻着 刺鼻 呛")
_WIRE = _any("""
    电线 电缆 高压线 [火裸明]线 线[头路] 电[表闸箱杆桩] 配电[箱柜房室间] 变压器 插[座排板头] 开关 空开 充电[桩器] 路灯杆? 灯[杆柱] 电井
""")
_HEAVY = _any("""
    墙 [房横大屋木]?梁 [楼预水][板制泥]板? 天花板? 吊[顶灯篮车臂] 屋[顶檐] 房[顶檐子屋] 老[房屋宅] 危[房楼] 阳台 雨[棚篷] 车棚 顶棚
    瓷砖 砖 瓦 玻璃 窗[户框扇] 防盗[窗网] 广告牌 招牌 灯[箱杆罩] 牌子 外机 空调 花盆 太阳能 水[箱塔] 树 枝 [电灯旗]线?杆 塔吊 脚手架
    架子 围挡 [护栏][栏杆] 铁[皮门架] 石[头块] 水泥 混凝土 烟囱 山[体坡] [边护]坡 桥 楼梯 冰[锥凌柱溜] 保温层 柱子 板子? 楼
""")
_SOON = _any("快要? 就要 马上[就要会]* 随时[都就会可能要有]* 眼看[着就要]* 即将 要 就快 快会")
_FALL = _any("[掉塌垮坠砸](?!色|漆|价|线|钱) 倒(?![垃车水闭班]) 断(?![电水网气]) 脱落 坍 滑下")
_OPEN_WATER = _any("河 湖 塘 池 水库 江 渠 水[里中沟] 井 化粪 窨 冰窟")
_NO_ANSWER = _any("没有?人?[应开答回] 不[应开答] 没有?(?:反应|动静|声音?) 无人应 敲不开")

SIGNS: dict[Danger, tuple[str, ...]] = {
    Danger.GAS: (
        _near(_GAS, _SMELL, 7),
        _then(
            _GAS,
            _any("泄漏 漏(?![水检抄]) 跑气 冒[气泡] [嘶滋呲咝哧丝]{2} 中毒 [挖撞压咬][断破裂爆] [破裂断爆]了 脱落"),
            8,
        ),
        _then(_GAS, _any("没有?关 忘[了记]?关 关不[上住掉紧了] 报警器?.{0,4}[响叫]"), 5),
        _then(_any("漏 跑 [挖撞][断破爆]了?"), _any("煤气 燃气 瓦斯 液化气"), 1),
        _near(_any("臭鸡蛋 坏鸡蛋 烂鸡蛋"), _any("味"), 3),
        _near(_any("管[子道] 阀门? 厨房 软管 罐 接[口头] 表"), _any("漏气 跑气 [嘶咝呲]{2}"), 8),
        _any("一氧化碳.{0,4}(?:中毒|报警) 中了?煤[气毒] 毒气"),
        _then(_any("烧[炭煤] 炭火 煤炉"), _any("头[晕疼痛] 恶心 想吐"), 12),
        _english(
            "gas_(?:is_)?leak\\w* leaking_gas smell\\w*_(?:\\w+_){0,3}gas gas_(?:smell|odou?r) rotten_eggs? carbon_monoxide"
        ),
    ),
    Danger.FIRE: (
        _any("""
            着火 起火 失火 烧起来 烧着了 燃起来 [在正]燃烧 自燃 火[苗光势舌] 大火 救火 火烧[到过上房屋山] [有见到]明火 [冒窜蹿喷]火(?![花星])
            发生火[灾情] 火灾了 有火[灾情] 山火 [爆]炸了 发生爆炸 [放纵]火 火好大 火很大 火越 浓烟 烟雾弥漫 冒.{0,4}烟 烟.{0,4}[冒窜涌灌][出进上]
            [全都满][是屋楼].{0,2}烟(?![头蒂味]) 烟.{0,3}(?:[很好太特]别?[大浓]|呛) [好很][大浓]的?烟(?![味]) 黑烟 烟感.{0,5}[响叫报] 干烧
        """),
        _then(
            _any("楼 屋 家 房 棚 车 库 堆 草 柴 山 店 电池 电瓶 锅"),
            _any("着了(?![凉迷急]) 着起来 在烧(?![水饭菜烤纸香]) 燃了"),
            2,
        ),
        _near(_any("烧焦 焦糊 焦臭 烧糊 糊味 焦味"), _any("电 线 楼道 隔壁 塑料 胶皮 橡胶 屋里 门缝 越来越"), 10),
        _then(_any("电池 电瓶"), _any("鼓.{0,6}烫 [发滚]烫 [滋嘶呲]{2} 炸"), 8),
        _english("""
            on_fire (?:caught|catching)_fire (?:a|big)_fire fire_(?:in|at|on|broke) ^fire flames? (?:is|are)_burning explosion exploded
            smoke_(?:is_)?(?:coming|pouring|everywhere) (?:thick|black|heavy|full_of|smell)_smoke burning_smell
        """),
    ),
    Danger.ELECTRIC: (
        _any(
            "漏电 触电 电[到着伤倒晕]了?[人我他她手孩] 被电[了到着倒击晕伤] 电了一下 电人 电火花 [冒打闪溅].{0,2}火[花星] 火[花星]四溅"
        ),
        _then(
            _WIRE,
            _any("火[花星] 打火 放电 [噼劈][里啪] [啪滋呲嗞吱]{2} 短路 烧[焦红化黑] 炸 裸露 [外裸]?露[在出着] 带电"),
            10,
        ),
        _then(_WIRE, _any("[掉落垂拖搭躺耷][在到进下拉] 断[了在落开] [泡浸淹][在了水] 进水"), 7),
        _near(_any("[摸碰]"), _any("发麻 麻手 手麻 麻了 麻麻 有电(?![梯话动瓶])"), 6),
        _then(_any("栏杆 水里 积水 门 外壳 扶手 水龙头 杆 铁 热水器"), _any("带电(?![梯动瓶话]) 麻手 麻人"), 4),
        _english("""
            electric(?:al)?_shock electrocuted live_(?:wire|cable)s? spark(?:s|ing) exposed_wir\\w+
            (?:power_line|wire|cable)s?_(?:\\w+_){0,2}(?:down|fell|fallen|hanging|snapped)
        """),
    ),
    Danger.ATTACK: (
        _any("""
            [砍捅杀]人 行凶 持[刀械枪棍] [拿提挥举拎带][着了]?一?把?(?:[菜砍尖水]果?)?[刀斧] 动刀 家暴 殴打 [围群斗]殴 打群架 打起来了 [在正]打架
            打人 抢劫 绑架 劫持 强奸 猥亵 性侵 虐待 往死里打 头破血流 [暴毒]打 [要想说][杀砍弄打捅]死?了?[我他她人] 掐.{0,3}脖子
            [被挨遭].{0,8}[打砍捅揍刺](?![扫开印通包捞理造折断扰电卡回发]) [打砍捅揍][伤得].{0,4}[血哭伤倒叫] [打砍捅]伤 挨打
            [打揍](?:老婆|媳妇|孩子|小孩|娃|老人|我妈|[我她他](?![们的家]|电话|手机)) [砸踹撬]我?家?的?门 闯[进入].{0,2}家 拐[走跑] 抢孩子
        """),
        _then(_any("陌生人? 男的 男人 男子 有人"), _any("跟着我 跟踪 尾随 [拉拖拽抱].{0,6}(?:上车|走了?)"), 6),
        _then(_any("[狗犬] 野猪 蛇 [马胡黄]蜂"), _any("咬[了伤住到着人] 追着.{0,4}咬 扑倒 [蜇蛰][了伤]"), 5),
        _then("打架", _any("血 刀 棍 酒瓶 伤 快 凶"), 10),
        _english("""
            attack(?:ed|ing) stabb\\w+ (?:a|with)_(?:knife|gun) (?:beating|hitting|choking)_(?:up|me|his|her|a|the|my|him) beaten
            assault\\w* being_(?:hit|robbed|followed) break(?:ing)?_in(?:to)? domestic_violence kidnap\\w* threatening_to_kill
        """),
    ),
    Danger.SELF_HARM: (
        _any("""
            跳[楼河江湖桥] 轻生 自杀 寻短见 寻死 割腕 上吊 不想活 想不开 [要想]往?下?跳下?去?(?![舞绳操广]) 服毒 遗书 一了百了
            [喝吞吃]了?.{0,5}(?:农药|老鼠药|百草枯|敌敌畏) [瓶把多].{0,2}安眠药
        """),
        _then(
            _any("[坐站爬骑趴挂吊悬][在到上]"),
            _any("楼顶边 天台边 [楼屋]顶.{0,3}[边沿] 窗[台户]?外 [护栏][栏杆]外 阳台外 防盗[窗网]上"),
            6,
        ),
        _english("suicid\\w+ kill_(?:my|him|her)self (?:going|about|threatening|wants)_to_jump overdos\\w+"),
    ),
    Danger.WATER: (
        _any("溺水 落水(?![管口]) 淹[死着]  [被让]水?冲走 决[堤口] 溃[堤坝] 山洪 泥石流 洪水.{0,4}[来进涨]"),
        _then(_PERSON, _then(_any("[掉落滑跌摔栽][进到入下]"), _OPEN_WATER, 4), 5),
        _then("水", _any("[淹漫涨没齐到][到过了]?(?:膝盖?|腰|胸|床|脖子) [灌涌倒][进灌].{0,3}(?:屋|家|地下|车库)"), 6),
        _english("drown\\w+ fell_in(?:to)?_the_(?:river|pond|lake|water|well) swept_away flash_flood"),
    ),
    Danger.TRAPPED: (
        _any(
            "被困 困[在住了人] 电梯.{0,4}[关夹]人 [压埋]在.{0,6}[下里底] 被[埋压]住? 电梯.{0,6}(?:下坠|坠落|急坠|冲顶|往下掉)"
        ),
        _near(_any("电梯"), _any("出不[来去了] 里面?还?有.{0,4}(?:人|孩) [人我们孩子]还?在里[面头边]"), 16),
        _then(
            _PERSON,
            _any(
                "[关卡锁夹闷][在进到].{0,6}(?:电梯|车[里内]|里面|[屋房家]里|厕所|卫生间|栏杆|缝|窗|阳台|天台|地下室|冷库) 反锁"
            ),
            6,
        ),
        _then(_any("[头手脚腿] 脖子 胳膊"), _any("卡[在住进] [夹绞][在住进]"), 3),
        _english("trapped stuck_(?:in|inside|between|under) locked_in(?:side)?_(?:a|the) can.?t_get_out"),
    ),
    Danger.COLLAPSED: (
        _any("""
            晕倒 昏[迷厥死] 晕[厥过] 昏过去 不省人事 [叫喊摇推]也?都?不[醒应] [没无]有?了?(?:意识(?!到)|呼吸|心跳|脉搏|知觉) 失去(?:意识|知觉) 休克 猝死
            没气了 [喘透吸][不][上过了出到].{0,2}气 上不来气 呼吸(?:困难|微弱|急促) 抽搐 抽风 口吐白沫 吐白沫 翻白眼 [吐咳]血 大出血
            血流不止 [流出]了?[好很]多血 [一满]地的?血 [满浑全][脸头身]都?是?血 血.{0,2}止不住 心[梗脏]病?.{0,2}[犯发] 突发(?:心|脑|疾|急)
            [心脑]梗了 中风了 脑[溢出]血 (?:癫痫|哮喘|羊[癫角][疯风]).{0,2}[犯发] 胸口?.{0,4}[痛疼闷].{0,8}(?:汗|厉害|不行|受不了)
            嘴[巴角]?.{0,2}歪 嘴唇.{0,2}[紫青乌] 脸.{0,3}[紫青]了 噎[住着到] 卡[住在].{0,2}喉咙 羊水破 [快要]生了 食物中毒 误[食服吞] 坠楼
            [叫要打]个?救护车 倒地不起 从.{0,6}[摔掉滚跌]了?下[来去]了?.{0,8}(?:不动|血|动不了) 被.{0,3}车撞 撞[倒伤飞]了?.{0,3}[人孩] 中暑了
        """),
        _then(
            _any("摔[倒了在] [倒躺趴瘫]在.{0,5}[地上口边里]"),
            _any("[起爬站]不起?来 动不了 不能动 不动 动弹不 没有?反应 血 不[应醒] 骨折 没人敢"),
            14,
        ),
        _then(
            _PERSON,
            _any(
                "[倒瘫]在.{0,5}(?:地|路|门口|楼|厕|卫生间|家) 倒下了 倒地 摔倒[了在] 快?不行了 [从].{0,5}[摔跌滚]了?下"
            ),
            5,
        ),
        _then(
            _DEPENDANT,
            _any("躺在?.{0,3}地上 一动不动 没有?反应 说不出话 半边.{0,4}[麻不] 高烧.{0,4}(?:不退|40|四十)"),
            8,
        ),
        _english("""
            unconscious unresponsive fainted passed_out not_breathing can.?t_breathe heart_attack (?:a|having)_(?:stroke|seizure) chest_pains?
            bleeding can.?t_get_up won.?t_wake not_(?:moving|responding) an_ambulance choking
            (?:man|woman|lady|someone|somebody|mother|father|neighbou?r|he|she|grand\\w+|husband|wife)_(?:\\w+_){0,2}collapsed
        """),
    ),
    Danger.MISSING: (
        _any("走失 走丢 失踪 离家出走 下落不明"),
        _then(
            _DEPENDANT,
            _any(
                "(?<![包机证卡车匙西镜钱伞看听])不见了 跑丢 (?<![包机证卡车匙西镜钱伞弄])丢了(?![一个手钱东身钥医社老]) 失联 联系不上"
            ),
            9,
        ),
        _then(
            _DEPENDANT,
            _any(
                "找不到(?:了|人|[他她,]|$) 到处.{0,3}找 (?:还|一直|现在|至今|一夜|一晚上?|再)[也都还]?[没未]有?[回到归](?![复答应话信音账])"
            ),
            22,
        ),
        _then(_any("找不到"), _any("孩子了 [我]?[妈爸娃]了 老人了"), 2),
        _near(_any("[几两三四五好多2-9]天.{0,3}[没不]有?(?:见|出门|看到|露面|下楼)"), _NO_ANSWER, 24),
        _then(_DEPENDANT, _then(_any("敲.{0,4}门"), _NO_ANSWER, 4), 22),
        _english("""
            (?:child|kid|son|daughter|mother|father|mum|mom|dad|grand\\w+|boy|girl|wife|husband|man|woman)\\W+(?:\\S+_){0,6}missing
            wandered_off (?:hasn.?t|has_not|never)_(?:come|came)_(?:home|back) can.?t_find_my_(?:\\S+_)?(?:child|kid|son|daughter|mother|father)
        """),
    ),
    Danger.FALLING: (
        _then(_HEAVY, _SOON + _any("给? 往下 被风?[吹刮]") + _FALL, 14),
        _then(
            _HEAVY,
            _any(
                "[塌垮]了 [坍倒垮]塌 [塌垮砸]下来 摇摇[欲晃] 悬在?[半空着] 吊在半空 [在直断]往下掉 只剩.{0,6}[连挂吊] 晃来晃去"
            ),
            10,
        ),
        _then(
            _HEAVY,
            _then(
                _any("松 裂 歪 斜 晃 翘 鼓 断 挂着"),
                _any("砸[到着伤死]?人 [下底][面下]?.{0,6}(?:人|孩|学生) 越来越[大宽斜歪厉] 掉下来"),
                14,
            ),
            8,
        ),
        _then(
            _any("外墙 水泥[块板]? 混凝土 玻璃 砖 石[头块] 广告牌 天花板 楼板"),
            _any("掉了?下来?.{0,2}[一几好大] 掉了一大 砸[到伤中]"),
            6,
        ),
        _then(_any("大树 [围院]墙 电线?杆 灯杆 塔吊 脚手架"), _any("倒了 [倒压砸][在到]"), 4),
        _any("塌方 滑坡 [地路]面?.{0,4}(?:塌陷|塌了|陷下去) 地陷 又[掉塌]了?下来一[块大片] 砸[到伤中]了?人了"),
        _then(_any("[井窨]盖"), _any("没了 不见了 被偷 丢了 没有?盖 缺失"), 4),
        _english("""
            (?:about|going)_to_(?:fall|collapse|come_down) (?:could|may|might|will)_(?:fall|collapse) collapsing caved?_in sinkhole landslide
            (?:wall|roof|ceiling|building|balcony|scaffolding)_(?:\\w+_){0,2}collapsed hanging_(?:loose|by)
        """),
    ),
    Danger.STATED: (
        _any("救命 救人 [要快会]出人命了 人命关天.{0,4}快 十万火急 有生命危险"),
        _english("sos (?:is|it.?s)_an_emergency ^help(?=\\W*$)"),
    ),
}

# A sign directly after one of these, or with one inside it, is denied.
DENIAL = (
    _any("没有? 未 不是 并非 不会 不再 无 不存在 别 不要 不用 不")
    + _any("闻到 发现 发生 看到 出现 造成 任何 什么 再 人 真的? 是 见 过")
    + "*"
)
DENIAL_INSIDE = _any(
    "没有?(?:闻到|发现|异|味|漏|泄|问题|事|人被|冒|裂) 不(?:漏|会|是|带电|臭) 无[异味泄] 未[发见] 正常 完好"
)
ENGLISH_DENIAL = _english("no not never nobody isn.?t wasn.?t don.?t didn.?t without")

# Earlier in the clause, these make a sign a possibility or something to prevent.
SUPPOSITION = _any("""
    万一 如果 要是 假如 假设 一旦 倘若 若 如遇 如有 遇到 防止 预防 以防 谨防 严防 防范 避免 以免 免得 容易 极易 易[引发造] 会不会 是否 是不是会
    可能[会引导造发] 会[引导造] 引[发起] 差点 差一点 险些 禁止 严禁 难道 非要 等到 以为 梦[见到] 像是?要 就像 跟.{0,4}似的 防(?![盗护水])
""")
ENGLISH_SUPPOSITION = _english("if in_case prevent\\w* avoid what_to_do how_to should almost nearly")
FEAR = _any("担心 害?怕 恐")  # fear of a fire is no fire, but fear that a wall falls is the report of a loose wall

# Directly after a sign, these make it a topic: "a risk of fire", "the alarm for gas leaks".
TOPIC_AFTER = "的?" + _any("""
    隐患 风险 可能 事故 事件 案 时(?!间) 的时候 的话 怎么[防预处自逃] 如何 应急 预案 保险 险 报警器(?!.{0,4}[响叫]) 检测 演 知识 常识 急救 自救 逃生
    手环 者 后的 以?后[,遗留] 原因 责任 赔 损失 问题的 过(?![去来])
""")
TALK = _any("""
    讲座 演[练习示] 培训 宣[传讲] 科普 知识 常识 课程? 教[育大一我] 讲[讲一解] 学[习一会] 海报 手册 标语 视频里 电[影视]里? 新闻 小说 游戏 剧
    征文 竞赛 模拟 主题 预案 案例 体验 节目 保险 理赔 赔偿 判决 法院 起诉 鉴定 锦旗 表扬 感谢信 测试 试验 报销
""")
ENGLISH_TALK = _english(
    "lectures? drills? training class course workshop seminar talk film movie news insurance poster exercise"
)
QUESTION = _any("请问 咨询 想问 问一?下 想了解 想知道")
GENERAL_QUESTION = _any(
    "应该?[怎如打找注] 该[怎如打找] 如何 怎[么样](?:[判预处防申辨]) 哪个?(?:电话|部门) 什么(?:电话|味) 多少 哪里 能不能[申报] 算不算 有没有"
)

PAST = _any("""
    [去前往]年 上个?(?:月|周|星期|礼拜) 上[次回] 那[次回年天] 以前 之前 从前 曾经? 当[时年初] 小时候 前[些几两][年月] 前[阵段] 年[初前]
    [0-9一两三四五六七八九十几多半]+个?[年月]多?前 (?:19|20)[0-9]{2}[年.] [0-9]{2}年 [0-9]+月(?:份|[0-9]+[日号])
""")
ENGLISH_PAST = _english("last_(?:year|month|week|time|winter|summer) ago used_to")
SETTLED = _any("""
    (?<![没未有不能法])(?:修好|[扑熄浇]灭|灭[了掉]|找[到回]来?了|[救放]了?出来了|救[出上]|出院|解决了|处理[好完了]|排除|换好|恢复[了正]|康复|抓[到住走]了|拆[掉除]了|加固[好了])
    没事了 虚惊 误报 脱险 已经?(?:回[来家]|出来|送医|好了|处理|解决|修|换|清理|调解|和好|找到) 自己回来了 多亏 幸亏 [谢感]谢.{0,12}(?:及时|帮[忙我]?.{0,3}[找救修])
    原来是 结果是 是误会 现在好了 不漏了 没有?味道?了
""")
ENGLISH_SETTLED = _english(
    "(?:been|was|were|is|already|now)_(?:fixed|repaired|found|rescued|put_out|resolved|fine|safe) false_alarm"
)
# These show that it is going on, whatever else the sentence says.
PRESENT = _any("""
    现在(?!好|没|已) 正在 刚[才刚] 此刻 今[天早晚] 又 还在 还是 仍然? 越来越 快来 快点 赶[紧快] 马上[来派] 救命 速来 快派 随时 眼看 突然 至今
""")
ENGLISH_PRESENT = _english("now again still hurry help quick\\w*")
