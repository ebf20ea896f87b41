"""Telling a harmless remark on a sign-up line (接龙) from words that bring in another person.

Remarks cannot be listed, but the ways of mentioning a person can: by a name, by a noun for a person, or by a word
that joins people. Whatever does none of these is a remark.
"""

from __future__ import annotations

import re

# For character classes. Registry systems keep a rare character of a name in Unicode's private use area.
PRIVATE_CHARACTERS = r"\ue000-\uf8fe"
HANZI = rf"\u3400-\u9fff\U00020000-\U0003ffff{PRIVATE_CHARACTERS}"

# These family names begin few ordinary words, so whatever follows one is taken for a given name.
PLAIN_SURNAMES = (
    "王李张刘陈杨赵吴徐孙朱胡郭何林罗郑梁谢宋唐许韩邓冯曹彭肖董潘袁蔡蒋杜叶程魏苏吕丁卢姚沈钟姜崔谭陆范汪廖韦贾傅邹熊孟秦"
    "邱侯尹薛闫黎陶贺郝顾龚邵覃孔乔赖柯俞鲁葛倪樊殷伍庞邢翟聂岳詹裘"
)
# These also begin words such as 周六, 高血压 and 楼道长, so the word must end as a given name does.
EVERYDAY_SURNAMES = (
    "黄周马高曾田余于任石金夏付方白江段雷龙史毛万武钱戴严莫向常汤康易文施洪辛庄章温季颜齐蓝祝焦柳梅涂尚毕童沙盛楼"
)
_RARE_SURNAMES = (
    "闻卞岑蒲郦逄褚卫尤华戚喻柏窦奚郎昌苗凤花鲍费廉滕邬安乐皮卜元平穆萧狄米贝成谈茅纪舒屈项阮闵席麻路娄梅刁骆凌霍虞管房"
    "缪解应宗宣郁单杭包左吉钮荣翁甄曲储靳焦牧谷车宁仇甘厉祖符景卓蔺屠蒙池申冉桑桂牛边燕浦柴瞿阎连艾古戈耿满匡寇欧冷简饶"
    "沃关查游盖兰佟晏"
)
_GIVEN_NAME_ENDINGS = (
    "英兰珍芳华梅玲萍红霞丽娟敏静燕艳秀凤云莲琴花香菊芬荣桂玉珠娥仙妹娣芝蓉琳婷慧惠洁倩雪颖莉娜媛怡欣悦璐瑶涵萱琪彤妍雯晶"
    "丹佳美君青春秋冬月芹翠巧爱淑贞素珊莹虹薇蕾露岚婉馨茜楠菲娇妮宁静瑛瑾璇琼颜凡晴诺琦伟强军明平刚勇杰涛斌波辉峰超鹏飞国"
    "民林生龙海山江福贵祥德忠成良根发富财宝金才荣兴旺顺康庆喜寿松柏森东亮光文武志义仁礼智信新建立胜利永安清泉河洪源浩宇轩然"
    "博睿泽豪俊凯磊鑫毅锋健彬阳洋晨辰旭昊航翔帆瑞恒远达权全友元雄兵虎彪坤炳昌盛培贤学铭哲川栋威聪乐雨星"
)
_NAME_WITH_PLAIN_SURNAME = re.compile(f"(?:欧阳|司马|上官|诸葛|[{PLAIN_SURNAMES}])[{HANZI}]{{1,2}}")
_NAME_WITH_TYPICAL_ENDING = re.compile(
    f"(?:[{EVERYDAY_SURNAMES}][{HANZI}]?|[{_RARE_SURNAMES}][{HANZI}])[{_GIVEN_NAME_ENDINGS}]"
)
LIKELY_NAME = f"{_NAME_WITH_PLAIN_SURNAME.pattern}|{_NAME_WITH_TYPICAL_ENDING.pattern}"
_SHORT_WORD = re.compile(f"[{HANZI}]{{2,4}}")
# After a name, words that add people.
_ACCOMPANYING_WORDS = re.compile(
    r"^(?!同志)[和跟与及同带携陪领送加]"  # "and" or "with" at the start: 和老伴
    r"|(?<![自已不])带"  # "bringing", except in remarks such as 自带水杯 (brings own cup), 已带 and 不带
    r"|陪|一[起同块]|同[行去来]|还有|另"  # "accompanying", "together", "also"
    r"|[们俩仨]|[全一]家|等人?$"  # a group: 我们, 全家, 等人
    r"|^[的之]|^家$"  # a relative or the household of the named person: 的妈妈, 之子, 家
    r"|[两二三四五六七八九几多双][人位名口个张份]"  # a count: 两人, 三张
)
_PERSON_NOUN = re.compile(
    r"孩|娃|宝宝|儿童|大人|成人|朋友|邻居|同事|同学|亲戚|家人|家里人|闺[女蜜]|保姆|护工|[夫妻妈爸爹娘孙甥侄媳婿姑舅嫂弟]"
    r"|奶奶|爷爷|姥|外[公婆]|姐姐|哥哥|妹妹|老头|老太婆|太太|对象|[女儿]儿|儿子"
)
# Before a name, words that say that its bearer comes with somebody or is stood in for: 我和, 代, 我们俩.
_LEADS_TO_A_NAME = re.compile(r"(?:[和跟与及同带携陪替代帮给]|还有)$|^[带陪送]|^我们|[俩仨]")
_OUTSIDER_WORDS = re.compile("小区|[苑村]$|花园|外地|隔壁|邻居|朋友|同事|亲戚")


def may_be_personal_name(word: str) -> bool:
    """Return whether a word is more likely somebody's whole name than an ordinary word.

    >>> [may_be_personal_name(word) for word in ("张小宝", "高明", "闻秀菊", "高血压", "楼道长", "周六")]
    [True, True, True, False, False, False]
    """
    if _NAME_WITH_PLAIN_SURNAME.fullmatch(word) or _NAME_WITH_TYPICAL_ENDING.fullmatch(word):
        return True
    return "·" in word or "•" in word  # as in 阿依古丽·买买提


def _is_everyday_character(character: str) -> bool:
    """Return whether a character is among the 3,755 of the first level of GB 2312."""
    return b"\xb0" <= character.encode("gb2312", errors="ignore") < b"\xd8"


def may_be_rare_name(word: str, *, stands_apart: bool = False) -> bool:
    """Return whether a word is enough like a name to ask about it; less is enough if signs set it apart.

    >>> [may_be_rare_name(word) for word in ("蒯越", "牛博", "扎西顿珠", "上午")]
    [True, True, False, False]
    >>> [may_be_rare_name(word, stands_apart=True) for word in ("扎西顿珠", "上午")]
    [True, False]
    """
    if not _SHORT_WORD.fullmatch(word):
        return False
    if not _is_everyday_character(word[0]):
        return True

    begins_like_name = word[0] in _RARE_SURNAMES and word[0] not in _GIVEN_NAME_ENDINGS  # 平安 is a good wish
    ends_like_name = word[-1] in _GIVEN_NAME_ENDINGS or not _is_everyday_character(word[-1])
    if stands_apart:
        return begins_like_name or ends_like_name
    return begins_like_name and ends_like_name


def mentions_outsider(word: str) -> bool:
    """Return whether a word beside a name suggests a namesake from outside, as 隔壁小区 (the next estate) does."""
    return _OUTSIDER_WORDS.search(word) is not None


def mentions_company(word: str, *, follows_name: bool) -> bool:
    """Return whether a word beside a name says that somebody else comes too, or instead.

    After a name, a joining word or any noun for a person says so, as in 张三 一起 and 张三 孩子. Before a name, only a
    joining word does, as in 我和 张三; a noun alone does not, as in 孩子 张三.
    """
    if follows_name:
        return bool(_ACCOMPANYING_WORDS.search(word) or _PERSON_NOUN.search(word))
    return bool(_LEADS_TO_A_NAME.search(word))
