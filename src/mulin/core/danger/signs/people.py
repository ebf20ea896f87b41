"""Regular expressions for people and their calls for help, which the signs of several dangers share."""

# ruff: noqa: E501 - a pattern is read on one line, and a Chinese character counts as two

from __future__ import annotations

from mulin.core.danger.signs.patterns import match_any

# Anybody at all, including the pronouns and a bare 人 (person).
ANY_PERSON = match_any("""
    老[人头太伴公婆汉爷奶两] 大[爷妈娘叔伯姐哥] 阿[姨婆公伯叔爷嫲] 爷爷 奶奶 外[公婆] 姥[姥爷] 婆婆 公公 [爸妈爹娘]
    [父母]亲 孩 娃 [儿孙]子 [女孙][儿女] 小[朋伙宝] 宝宝 婴儿 学生 细[路佬伢] 伢 囡 [丈姐妹]夫 妻子 媳妇 爱人 孕妇
    邻居 住户 居民 业主 工人 师傅 保安 路人 [有个男女家病]人 [男女]的 [男女]子 [哥姐弟妹叔伯婶舅] 娭毑 嗲嗲
    [我他她]们? 人
""")

# Mostly children and old people, whose being missing or lying still is alarming.
DEPENDANT = match_any("""
    老[人头太伴公婆汉爷奶] 大[爷妈娘叔伯] 阿[姨婆公伯爷嫲] 爷爷 奶奶 外[公婆](?!示) 姥[姥爷] 婆婆 公公 [爸妈爹娘]
    [父母]亲 孩子? 娃 [男女小]孩 [儿孙]子 [女孙][儿女] 小[朋宝]友? 宝宝 学生 细[路佬伢] 伢 囡 妻子 丈夫 [弟妹] 娭毑
    嗲嗲 痴呆 失智 独居
""")

# A dependant or another person named by a noun, not by a pronoun. It excludes an owner, as in 邻居的 (the neighbour's).
PARTICULAR_PERSON = (
    match_any(
        f"{DEPENDANT} 老先生 老[婆公] [有个]人 工人 师傅 保安 邻居 孕妇 [男女][的子人士] 小伙子? 姑娘 病人 [叔伯婶]"
    )
    + "(?!的|家的)"
)

# Calls to come quickly, and words for "dangerous" or "urgent".
PLEA = match_any(
    "快来 快点来 赶[紧快].{0,3}[来派] 马上[来派] 速来 快派 [太很好真]危险 危险[啊得！] 吓[死人] 要出事 紧急(?![联通会出按呼]) 急急"
)
