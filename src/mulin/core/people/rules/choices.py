"""The choices for sex, relation to the head of household, household registration (户籍) and ethnicity."""

from __future__ import annotations

from django.db import models
from django.utils.translation import pgettext_lazy


class Sex(models.TextChoices):
    """A person's sex as stated on the identity card."""

    MALE = "male", pgettext_lazy("sex", "男")
    FEMALE = "female", pgettext_lazy("sex", "女")


class Relation(models.TextChoices):
    """A person's relation to the head of the household."""

    HEAD = "head", pgettext_lazy("relation", "户主")
    SPOUSE = "spouse", pgettext_lazy("relation", "配偶")
    SON = "son", pgettext_lazy("relation", "子")
    DAUGHTER = "daughter", pgettext_lazy("relation", "女")
    SONS_WIFE = "sons_wife", pgettext_lazy("relation", "儿媳")
    DAUGHTERS_HUSBAND = "daughters_husband", pgettext_lazy("relation", "女婿")
    SONS_SON = "sons_son", pgettext_lazy("relation", "孙子")
    SONS_DAUGHTER = "sons_daughter", pgettext_lazy("relation", "孙女")
    DAUGHTERS_SON = "daughters_son", pgettext_lazy("relation", "外孙子")
    DAUGHTERS_DAUGHTER = "daughters_daughter", pgettext_lazy("relation", "外孙女")
    FATHER = "father", pgettext_lazy("relation", "父亲")
    MOTHER = "mother", pgettext_lazy("relation", "母亲")
    HUSBANDS_FATHER = "husbands_father", pgettext_lazy("relation", "公公")
    HUSBANDS_MOTHER = "husbands_mother", pgettext_lazy("relation", "婆婆")
    WIFES_FATHER = "wifes_father", pgettext_lazy("relation", "岳父")
    WIFES_MOTHER = "wifes_mother", pgettext_lazy("relation", "岳母")
    GRANDPARENT = "grandparent", pgettext_lazy("relation", "祖父母或外祖父母")
    SIBLING = "sibling", pgettext_lazy("relation", "兄弟姐妹")
    OTHER_KIN = "other_kin", pgettext_lazy("relation", "其他亲属")
    NOT_KIN = "not_kin", pgettext_lazy("relation", "非亲属")


class HukouKind(models.TextChoices):
    """The type of a person's household registration (户籍), relative to the actual address."""

    LOCAL = "local", pgettext_lazy("hukou", "本地户籍")
    SEPARATED = "separated", pgettext_lazy("hukou", "人户分离")
    AWAY = "away", pgettext_lazy("hukou", "户在人不在")
    NEWCOMER = "newcomer", pgettext_lazy("hukou", "流动人口")
    OVERSEAS = "overseas", pgettext_lazy("hukou", "境外人员")


class HukouArea(models.TextChoices):
    """Whether a person's household registration (户口性质) is rural or urban, wherever it is held."""

    RURAL = "rural", pgettext_lazy("hukou", "农业户口")
    URBAN = "urban", pgettext_lazy("hukou", "非农业户口")


class Arrival(models.TextChoices):
    """How a resident first came to live in the sub-district."""

    BORN = "born", pgettext_lazy("arrival", "出生")
    MOVED_IN = "moved_in", pgettext_lazy("arrival", "迁入")


class DoorUse(models.TextChoices):
    """What a flat or house is used for (房屋使用)."""

    OWNER_OCCUPIED = "owned", pgettext_lazy("door use", "自住")
    LET = "let", pgettext_lazy("door use", "出租")
    EMPTY = "empty", pgettext_lazy("door use", "空置")
    SHOP = "shop", pgettext_lazy("door use", "商铺")


# In the order of GB/T 3304, so that the place of each, counted from 1, is its code. They are stored as written here.
ETHNICITIES = (
    "汉族", "蒙古族", "回族", "藏族", "维吾尔族", "苗族", "彝族", "壮族", "布依族", "朝鲜族",
    "满族", "侗族", "瑶族", "白族", "土家族", "哈尼族", "哈萨克族", "傣族", "黎族", "傈僳族",
    "佤族", "畲族", "高山族", "拉祜族", "水族", "东乡族", "纳西族", "景颇族", "柯尔克孜族", "土族",
    "达斡尔族", "仫佬族", "羌族", "布朗族", "撒拉族", "毛南族", "仡佬族", "锡伯族", "阿昌族", "普米族",
    "塔吉克族", "怒族", "乌孜别克族", "俄罗斯族", "鄂温克族", "德昂族", "保安族", "裕固族", "京族", "塔塔尔族",
    "独龙族", "鄂伦春族", "赫哲族", "门巴族", "珞巴族", "基诺族",
)  # fmt: skip
OTHER_ETHNICITIES = ("穿青人", "其他")
