"""Regular expressions for the signs of a person who has collapsed, or is badly hurt or ill.

One match is enough, so the patterns may overlap and their order is free. Blanks separate alternatives, and `_` stands
for a blank. The comments give texts that match and, after "not", similar ones that are kept out.
"""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any, match_english, match_in_order
from mulin.core.danger.signs.people import ANY_PERSON, DEPENDANT, PARTICULAR_PERSON

_CHEST = match_any("心[口脏窝] 胸[口部]?")

SIGNS = (
    # Set phrases for medical emergencies: 晕倒, 呼吸困难 (not 没有意识到)
    match_any("""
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
    match_in_order(
        match_any("摔[倒了在] [倒躺趴瘫]在.{0,5}[地上口边里]"),
        match_any("[起爬站]不起?来 动不了 不能动 不动 动弹不 没有?反应 血 不[应醒] 骨折 没人敢"),
        max_gap=14,
    ),
    # A person falls: 老人倒在门口
    match_in_order(
        ANY_PERSON,
        match_any(
            "[倒瘫]在.{0,5}(?:地|路|门口|楼|厕|卫生间|家) 倒下了 倒地 摔倒[了在] 快?不行了 [从].{0,5}[摔跌滚]了?下"
        ),
        max_gap=5,
    ),
    # A dependant lies still or is very ill: 奶奶一动不动
    match_in_order(
        DEPENDANT,
        match_any("躺在?.{0,3}地上 一动不动 没有?反应 说不出话 半边.{0,4}[麻不] 高烧.{0,4}(?:不退|40|四十)"),
        max_gap=8,
    ),
    match_english("""
        unconscious unresponsive fainted passed_out not_breathing can.?t_breathe heart_attack
        (?:a|having)_(?:stroke|seizure) chest_pains? bleeding can(?:no|.)?t_(?:get|stand)_up won.?t_wake not_(?:moving|responding)
        an_ambulance choking
        (?:man|woman|lady|someone|somebody|mother|father|neighbou?r|he|she|grand\\w+|husband|wife)_(?:\\w+_){0,2}collapsed
    """),
    # More set phrases: 心脏骤停
    match_any("昏倒 晕了过去 羊[癫角][疯风] 捂着(?:胸|心) 人.{0,2}迷糊 心脏骤停 心肌梗 窒息 不喘气"),
    # Road accidents, allergies and the like: 出车祸
    match_any(
        "[躺倒趴]着一?[个位名].{0,2}[人头太爷] [出了]车祸了 出了?车祸 被车?撞[了倒飞] 轧[到了].{0,3}[人腿脚] 压到人 过敏.{0,8}[喘肿] 低血糖.{0,4}[犯晕] 吃错药 惊厥"
    ),
    # Trouble in pregnancy: 孕妇见红
    match_in_order(match_any("孕妇 怀孕"), match_any("见红 出血 肚子.{0,2}[疼痛] 摔 要生"), max_gap=8),
    # No response when called: 喊他不答应
    match_in_order(
        match_any("[叫喊推拍摇]了?[他她]?"),
        match_any("不[吭出作]声 不答应 不应(?!该) 没有?(?:反应|动静) 不醒"),
        max_gap=4,
    ),
    # A person suddenly drops: 老人突然倒 (not 有人就倒垃圾)
    match_in_order(
        ANY_PERSON,
        match_any(
            "(?:突然|一下子?|忽然|就)(?:倒|栽|晕|昏|瘫)(?![垃车水]) 栽[在那倒到] 摔[那在] 晕了 昏了 抽[过起][去来] 浑身.{0,2}[抽抖]"
        ),
        max_gap=12,
    ),
    # Chest pain that is severe: 胸口疼得厉害
    match_in_order(_CHEST, match_any("[疼痛闷慌] 难受 不舒服 绞"), max_gap=3)
    + ".{0,10}(?:汗|白|厉害|很|不行|受不了|一个人|喘|快|药)",
    # A person is pale, bleeding or taken ill: 老人脸色惨白
    match_in_order(
        ANY_PERSON,
        match_any(
            "[脸面]色?.{0,2}(?:煞白|惨白|发[青紫白]) 冒[冷虚]汗 说话.{0,3}(?:不清|含糊) 手脚冰凉 流血 [犯发]病了 病[犯发]了 [疼痛]得.{0,2}(?:打滚|不行)"
        ),
        max_gap=12,
    ),
    # A person lies on the ground: 老人躺在路边
    match_in_order(
        ANY_PERSON,
        match_any(
            "[躺趴蹲坐]在?.{0,3}地上.{0,6}[起站爬]不 [躺趴]在.{0,2}(?:地上|雪地|路[边中上]|马路|楼道|楼梯) 摔.{0,6}[起爬站动]不[起来了]"
        ),
        max_gap=10,
    ),
    # A symptom, then a call for help or for an ambulance (120): 摔了快打120 (not 摔坏了赔120元)
    match_in_order(match_any("摔 晕 血 疼"), match_any("快来 救护车 (?<![0-9])120(?![0-9元块])"), max_gap=10),
    match_english(
        "(?:fell|fallen|lying)_(?:\\w+_){0,3}(?:stairs|floor|ground) hit_by_a_(?:car|truck) badly_(?:hurt|injured) trouble_breathing no_pulse"
    ),
    # A particular person with a grave symptom: 邻居说不出话
    match_in_order(
        PARTICULAR_PERSON,
        match_any("""
        倒[下地在了] 从.{0,6}[掉摔跌滚坠栽] [摔跌]得.{0,3}[重厉不] 半边 [脸嘴].{0,3}[歪斜] 话.{0,2}说不[清出]
        说不[清出]话 不动了 不会动 动不了 没有?反应 醒不[来过了] 不醒 不清醒 糊涂了.{0,4}吐 一直吐 [喘憋]得
        没有?气 很?多血 [在直]抽 抽了 发[紫青僵] 身[上子体].{0,2}[凉冰硬]了 受了?重?伤了 伤得 救不
    """),
        max_gap=10,
    ),
    # A particular person with a sudden symptom: 爷爷突然看不见
    match_in_order(
        PARTICULAR_PERSON,
        match_any("(?:突然|忽然|一下子?).{0,3}(?:不[会能]|看不见|站不|没[有了]|[疼痛抽吐晕]) 口水直流 流口水 误[吃喝]"),
        max_gap=6,
    ),
)
