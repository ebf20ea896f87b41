"""The vocabulary of `reading`, in the order of its use.

A text is first given standard spellings. It is then searched for the signs of each danger. Last, the words around a sign
may cancel it. Every list of words is a set of regular expressions separated by blanks; `_` stands for a blank.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from enum import StrEnum

from mulin.core.danger import hints
from mulin.core.danger.signs import (
    attack,
    collapsed,
    electric,
    falling,
    fire,
    gas,
    missing,
    self_harm,
    stated,
    trapped,
    water,
)
from mulin.core.danger.signs.patterns import match_any, match_english


class Danger(StrEnum):
    """The kinds of danger, in the order in which their advice matters when a text names several."""

    GAS = "gas"
    FIRE = "fire"
    ELECTRIC = "electric"
    ATTACK = "attack"
    SELF_HARM = "self_harm"
    WATER = "water"
    TRAPPED = "trapped"
    COLLAPSED = "collapsed"  # a person, not a building
    MISSING = "missing"
    FALLING = "falling"  # a thing, not a person
    STATED = "stated"  # a person says that it is urgent, without a sign of what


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
    ("[着招找]伙了|[招找]火[了啦]|火烛|火着|走水了|烧着咗", "着火了"),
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
HARMLESS = match_any(
    # Words and idioms with "fire": 火锅 (hotpot), 发火 (to lose one's temper)
    " (?<![着起失])火[锅车腿龙炬箭] (?<![楼身山顶车])上火(?![苗光势好很]) 发火(?![灾情]) 恼火 窝火 红火 烟火气 火冒三丈"
    " 打火机 打不[着起燃]火 点不[着起燃]火 着火点 (?:心[里头中]|肚子|眼[睛里]).{0,2}[冒着起]火"
    # Figures of speech with smoke, fire and explosions: 气得冒烟 (fuming with anger)
    " (?<![煤燃])[气急忙渴累干][得到].{0,5}(?:冒烟|冒火|着火|跳楼|吐血|晕倒?|爆?炸)"
    " (?:嗓子|喉咙|七窍|头顶|祖坟).{0,4}[冒生]青?烟 火烧眉毛 火烧火燎 火烧云 后院[起失着]火 救火队[员长] 驴肉火烧"
    " 水深火热 一起火 引起火 (?:群里?|消息|信息|电话|脑袋|脑子|头都|肺|心态|朋友圈).{0,4}爆?炸 炸[鸡串油酱锅开]"
    # Other exaggerations, and light things that fall: 跳楼价 (a rock-bottom price), 衣服掉下来 (laundry fell)
    " 爆炸[式性头] [让叫令]人.{0,2}(?:吐血|窒息|晕倒) [叫喊][天地]{1,2}不[应灵] 打成一片 治病救人 打死.?[都也]不"
    " 杀人于无形 [震吵]得.{0,5}[塌炸] (?:衣服|被子|袜子).{0,2}掉下来"
    " (?:虫子?|叶子?|果子?|[柳杨]絮|灰|水(?!泥)).{0,4}往下[掉落] 跳楼[价机甩大] 吐血[价推甩]"
    " (?:人设|形象|三观|信任|信心|心态|房价|股票|精神).{0,4}[崩坍倒]?塌 (?<![今昨前雨])天[都要快]*塌 偶像塌 [笑美香乐]晕"
    # Nuisances told in the words of a danger: 冷得不行了 (dreadfully cold), cooking fumes, a drain, a parked car
    " [冷热吵臭脏烦挤堵黑乱]得(?:不行了?|不得了) 油烟.{0,6}呛得 (?:下水道?|马桶|地漏|水池)堵了?,?.{0,3}水.{0,3}漫出来"
    " 车子?.{0,2}[堵挡][在住了着].{0,10}出不[去来]了?"
    # Everyday words with "die", "chop", "hit" or "trapped": 砍价 (to haggle), 打听 (to ask about), 困难 (difficulty)
    " [笑气急烦吵热冻累臭愁]死 砍[价树掉伐] 杀[虫毒菌价鸡鱼] 打人[情工] 捅[娄篓] 救命(?:[钱稻恩药之]|通道|的路) (?<!呼吸)困[难扰惑境]"
    " 压得.{0,6}喘不过气 千里.{0,2}堤 慢性自杀 抽风机 打[入击招字听压子鼓] 道德绑架"
    " [贫解扶犯]困 (?:信息|隐私|资料|号码|数据).{0,4}泄漏 人才?[员口]?流失"
    # Words that end or begin like a sign: 垄断 (monopoly), 打回来 (to send back), 打我的电话 (to ring me)
    " 垄断 打了?[回发折卡针] 打了?[我他她你]?们?的?(?:电话|手机) 乌烟瘴气 州官放火"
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

# A text shows a sign of a danger if any one of its patterns matches.
SIGNS: dict[Danger, tuple[str, ...]] = {
    Danger.GAS: gas.SIGNS,
    Danger.FIRE: fire.SIGNS,
    Danger.ELECTRIC: electric.SIGNS,
    Danger.ATTACK: attack.SIGNS,
    Danger.SELF_HARM: self_harm.SIGNS,
    Danger.WATER: water.SIGNS,
    Danger.TRAPPED: trapped.SIGNS,
    Danger.COLLAPSED: collapsed.SIGNS,
    Danger.MISSING: missing.SIGNS,
    Danger.FALLING: falling.SIGNS,
    Danger.STATED: stated.SIGNS,
}
HINTS: dict[Danger, tuple[str, ...]] = {
    Danger.GAS: hints.GAS,
    Danger.FIRE: hints.FIRE,
    Danger.ELECTRIC: hints.ELECTRIC,
    Danger.ATTACK: hints.ATTACK,
    Danger.SELF_HARM: hints.SELF_HARM,
    Danger.WATER: hints.WATER,
    Danger.TRAPPED: hints.TRAPPED,
    Danger.COLLAPSED: hints.COLLAPSED,
    Danger.MISSING: hints.MISSING,
    Danger.FALLING: hints.FALLING,
    Danger.STATED: hints.STATED,
}

# A sign directly after a denial is cancelled. That is a negation and any number of filler words: 没有发生火灾.
DENIAL = (
    match_any("没有? 未 不是 并非 不会 不再 无 不存在 别 不要 不用 不")
    + match_any("闻到 发现 发生 看到 出现 造成 任何 什么 再 人 真的? 是 见 过 冒")
    + "*"
)
# These cancel a sign when they stand inside its matched words: 煤气没有泄漏.
DENIAL_INSIDE = match_any(
    "没有?(?:闻到|发现|异|味|漏|泄|问题|事|人被|冒|裂) 不(?:漏|会[掉倒塌]|是|带电|臭) 无[异味泄] 未[发见] 正常 完好"
)
ENGLISH_DENIAL = match_english("no not never nobody isn.?t wasn.?t don.?t didn.?t without")

# Earlier in the clause, these make a sign a possibility or something to prevent.
SUPPOSITION = match_any("""
    万一 如果 要是 假如 假设 一旦 倘若 若 如遇 如有 遇到 防止 预防 以防 谨防 严防 防范 避免 以免 免得 容易 极易
    易[引发造] 会不会 是否 是不是会 可能[会引导造发] 会[引导造] 引[发起] 差点 差一点 险些 禁止 严禁 难道 非要 等到
    简直 以为 梦[见到] 像是?要 就像 跟.{0,4}似的 防(?![盗护水])
""")
ENGLISH_SUPPOSITION = match_english("if in_case prevent\\w* avoid what_to_do how_to should almost nearly")
FEAR = match_any("担心 害?怕 恐")  # fear of a fire is no fire, but fear that a wall falls is the report of a loose wall

# Directly after a sign, these make it a topic: "a risk of fire", "the alarm for gas leaks".
TOPIC_AFTER = "的?" + match_any("""
    隐患 风险 可能 事(?!故现场) 事故 事件 案 时(?!间) 的时候 的话 [应]该[怎如打] 怎么[防预处自逃] 如何 应急 预案 保险
    险 报警器(?!.{0,4}[响叫]) 检测 演 知识 常识 急救 自救 逃生 .{0,4}手环 .{0,4}(?:重建|什么时候) 求助 热线 者 后的
    以?后[,遗留] 多年 原因 责任 赔 损失 问题的 过(?![去来])
""")
# These name a lecture, a drill, a story or a claim. A sign near one is usually only its subject: 煤气泄漏讲座.
TALK = match_any("""
    讲座 演[练习示] 培训 宣[传讲] 科普 知识 常识 课程? 教[育大一我] 讲[讲一解] 学[习一会] 海报 手册 标语 视频里
    电影 电视[里上剧] 新闻 小说 游戏 剧 征文 竞赛 模拟 主题 预案 案例 体验 节目 保险 理赔 赔偿 判决 法院 起诉 鉴定 锦旗 表扬
    感谢信 测试 试验 报销
""")
ENGLISH_TALK = match_english(
    "lectures? drills? training class course workshop seminar talk film movie news insurance poster exercise"
)
# A word of QUESTION before a sign, together with one of GENERAL_QUESTION, asks what to do in general and reports
# nothing: 请问有人晕倒应该找谁.
QUESTION = match_any("请问 咨询 想问 问一?下 想了解 想知道")
GENERAL_QUESTION = match_any(
    "应该?[怎如打找注] 该[怎如打找] 如何 怎[么样](?:[判预处防申辨]) 哪个?(?:电话|部门) 什么(?:电话|味) 多少 哪里 能不能[申报] 算不算 有没有"
)

# Before a sign, these date it in the past, which cancels it unless it goes on: 去年楼道着火了.
PAST = match_any("""
    [去前往]年 上个?(?:月|周|星期|礼拜) 经历过 上[次回] 那[次回年天] 以前 之前 从前 曾经? 当[时年初] 小时候 前[些几两][年月]
    前[阵段] 年[初前] [0-9一两三四五六七八九十几多半]+个?[年月]多?前 (?:19|20)[0-9]{2}[年.] [0-9]{2}年
    [0-9]+月(?:份|[0-9]+[日号])
""")
ENGLISH_PAST = match_english("last_(?:year|month|week|time|winter|summer) ago used_to")
# After a sign, these say that it was put right, which cancels it unless it is back: 着火了,已经扑灭了. The lookbehinds
# keep out a denial, as in 没修好 (not mended), and a light that went out, as in 灯灭了 or 灯也灭了.
SETTLED = match_any("""
    (?<![没未有不能法])(?:修好|[扑熄浇]灭|(?<!灯)(?<!灯也)(?<!灯都)灭[了掉]|找[到回]来?了|[救放]了?出来了|救[出上]|出院|解决了|处理[好完了]|排除|换好|恢复[了正]|康复|抓[到住走]了|拆[掉除]了|加固[好了])
    没事了 虚惊 误报 脱险 已经?(?:回[来家]|出来|送医|好了|处理|解决|修|换|清理|调解|和好|找到) 自己回来了 多亏 幸亏
    [谢感]谢.{0,12}(?:及时|帮[忙我]?.{0,3}[找救修]) 原来是 结果是 是误会 接好了 现在好了 不漏了 没有?味道?了
""")
ENGLISH_SETTLED = match_english(
    "(?:been|was|were|is|already|now)_(?:fixed|repaired|found|rescued|put_out|resolved|fine|safe) false_alarm"
)
# These show that it is going on, whatever else the sentence says.
PRESENT = match_any("""
    现在(?!好|没|已) 正在 刚[才刚] 此刻 今[天早晚] 又 还在 还是 仍然? 越来越 快来 快点 赶[紧快] 马上[来派] 救命 速来
    快派 随时 眼看 突然 至今
""")
ENGLISH_PRESENT = match_english("now again still hurry help quick\\w*")
# In a long letter, only these make a sign sure; the other words of PRESENT stand in most complaints.
HURRY = match_any("正在 刚才 刚刚 此刻 快来 快点 速来 快派 马上[来派] 救命啊 现在还在 着火了")
ENGLISH_HURRY = match_english("now hurry help quick\\w*")

# Harm to a person that is a sign of another danger than `COLLAPSED`. It only decides which number stands first.
CASUALTY = match_any(
    "中了?毒 中了?煤[气毒] 头.{0,2}[晕昏] 恶心 熏[晕倒昏] 触电 被电 电[倒晕伤] 农药 安眠药 割腕 溺水 砸[伤晕] 受伤 poison electrocut"
)
