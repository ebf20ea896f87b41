"""Recognising common weak passwords: telephone numbers, keyboard runs, set phrases in pinyin or characters.

Django's own list of twenty thousand is asked too; it was collected elsewhere and knows few of these.
"""

from __future__ import annotations

import re
import unicodedata

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from mulin.core.access.models import Login

# Common phrases, compared after the digits and signs around a password are stripped.
PHRASES = frozenset(
    """
    woaini woaininimen woaiwojia woaizhongguo woaibeijing woaiwozijiwoaini wodemima mimajiushimima wangjile
    woshishui woshishei woshiguanliyuan guanliyuan guanlichu jiedaobanshichu shequ shequfuwuzhan juweihui gongzuorenyuan
    nihao nihaoma nihaozhongguo zhongguo zhonghuarenmin zhonghuarenmingongheguo renminwansui wansui xinnianhao
    xinniankuaile gongxifacai hongbaonalai zhimakaimen haohaoxuexi tiantianxiangshang yilupingan yifanfengshun
    wanshiruyi shengrikuaile kuaile xingfu pingan jiankang baobei qinaide laogong laopo mama baba mamababa
    woaimama woaibaba woaibabamama wuliwenhua yishengyishi tiankong taiyang yueliang xiaoxiao dongfanghong
    password passwort passw passwd pass admin administrator adminadmin root welcome letmein iloveyou qwerty abc test
    mulin mulinmulin mulindemo demo baiguo guihua
    我爱你 我爱我家 我爱中国 我爱祖国 我爱我的祖国 我爱北京天安门 中华人民共和国 中国人民解放军 为人民服务
    好好学习天天向上
    恭喜发财 恭喜发财红包拿来 新年快乐 新年快乐万事如意 万事如意 身体健康 身体健康万事如意 生日快乐 一帆风顺 一路平安
    芝麻开门 芝麻开门芝麻开门 密码 密码就是密码 我的密码 我忘记了密码 管理员 社区居委会 街道办事处 不忘初心牢记使命
    社区工作人员 社会主义核心价值观 富强民主文明和谐 床前明月光疑是地上霜 锄禾日当午汗滴禾下土
    春眠不觉晓处处闻啼鸟
    """.split()  # noqa: SIM905 - a list of words is read as words
)
ROWS = ("1234567890", "qwertyuiop", "asdfghjkl", "zxcvbnm", "1qaz2wsx3edc4rfv5tgb6yhn7ujm",
        "abcdefghijklmnopqrstuvwxyz",
        "qazwsxedcrfvtgbyhnujm", "1q2w3e4r5t6y7u8i9o0p", "零一二三四五六七八九十", "甲乙丙丁戊己庚辛壬癸")  # fmt: skip
_OUTER_DIGITS_AND_SIGNS = re.compile(r"^[\W\d_]+|[\W\d_]+$")
_FEWEST_DISTINCT_CHARACTERS = 4
_LONGEST_REPEATED_PART = 6
_SHORTEST_RUN = 3


def _normalize_password(password: str) -> str:
    return "".join(unicodedata.normalize("NFKC", password).casefold().split())


def is_predictable_password(password: str) -> bool:
    """Return whether a password is only digits, a short repetition, keyboard runs or a common phrase.

    >>> is_predictable_password("13800001234")
    True
    >>> is_predictable_password("abab abab ab")
    True
    >>> is_predictable_password("1qaz2wsx3edc")
    True
    >>> is_predictable_password("好好学习天天向上！")
    True
    >>> is_predictable_password("三楼的猫爱吃鱼干和月饼")
    False
    >>> is_predictable_password("correct horse battery")
    False
    >>> is_predictable_password("7K3Q-9XHB-2M4P-WT6R")
    False
    """
    text = _normalize_password(password)
    if not text or text.isdigit() or len(set(text)) < _FEWEST_DISTINCT_CHARACTERS:
        return True

    alphanumeric = re.sub(r"[\W_]", "", text)
    # A text is found again in its double after the length of its repeated part: "abab" in "abababab" after 2.
    period = (alphanumeric + alphanumeric).find(alphanumeric, 1)
    repeats_itself = 0 < period <= len(alphanumeric) // 2
    if repeats_itself and period <= _LONGEST_REPEATED_PART:
        return True

    # A row is doubled, so that a run may go past its end and start again.
    follows_one_row = any(alphanumeric in row * 2 or alphanumeric in row[::-1] * 2 for row in ROWS)
    if follows_one_row or _consists_of_keyboard_runs(alphanumeric):
        return True

    phrase = _OUTER_DIGITS_AND_SIGNS.sub("", text)
    letters = re.sub(r"[\d\W_]", "", phrase)
    return phrase in PHRASES or letters in PHRASES


def _consists_of_keyboard_runs(text: str) -> bool:
    """Return whether a text is made only of runs of three or more adjacent keys, such as qwe123asd456."""
    rows = [*ROWS, *(row[::-1] for row in ROWS)]
    position = 0
    while position < len(text):
        longest_run = 0
        for size in range(_SHORTEST_RUN, len(text) - position + 1):
            if any(text[position : position + size] in row for row in rows):
                longest_run = size
        if not longest_run:
            return False
        position += longest_run

    return True


class PredictablePasswordValidator:
    """A Django password validator that rejects predictable patterns and common Chinese phrases."""

    def validate(self, password: str, user: Login | None = None) -> None:
        """Reject a predictable password.

        Raises
        ------
        ValidationError
            Many people have this password, or one made like it.
        """
        if is_predictable_password(password):
            raise ValidationError(_("该密码过于常见，容易被猜到。建议使用一句只有您知道的话。"))

    def get_help_text(self) -> str:
        """Return advice on choosing a password."""
        return _("建议使用一句只有您知道的话。")
