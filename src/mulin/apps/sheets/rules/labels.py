"""Parsing titles and count table labels into conditions on residents; unknown words reject the text."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from django.http import QueryDict

from mulin.apps.sheets.rules.population_words import match_population_word
from mulin.apps.sheets.rules.setup import COUNT, strip_dates_from_title
from mulin.core.parsing import normalize_input
from mulin.core.parsing.numerals import convert_chinese_numerals
from mulin.core.people.facts import Condition, Fact, FactType, Selection
from mulin.core.people.facts.criteria import parse_number_range
from mulin.core.people.facts.scope import AREAS
from mulin.core.people.rules.population import Term

_SEVERAL_FACTS = ("mark", "table", "answer")  # keys whose conditions may each test something else
_YEARS = "(?:周岁|岁)"
_INCLUDED = r"(?:\(含\d*(?:周岁|岁)?\))?"
_EXCLUDED = r"\(不含\d*(?:周岁|岁)?\)"
# `low` and `high` are limits that belong to the range; `over` and `under` are limits that do not.
_AGE_RANGE_PATTERNS = (
    # 60-70岁(不含)
    re.compile(rf"(?P<low>\d{{1,3}}){_YEARS}?{_INCLUDED}[-~至到](?P<under>\d{{1,3}}){_YEARS}?{_EXCLUDED}{_YEARS}?"),
    # 60岁(不含)以上
    re.compile(rf"(?P<over>\d{{1,3}}){_YEARS}(?:{_EXCLUDED}以上|以上{_EXCLUDED})"),
    # 60-69岁
    re.compile(rf"(?P<low>\d{{1,3}}){_YEARS}?{_INCLUDED}[-~至到](?P<high>\d{{1,3}}){_INCLUDED}{_YEARS}{_INCLUDED}"),
    # 60岁及以上
    re.compile(rf"(?:年?满)?(?P<low>\d{{1,3}}){_YEARS}{_INCLUDED}(?:及其?|或)?以上{_INCLUDED}"),
    # 80岁+
    re.compile(rf"(?P<low>\d{{1,3}})(?:{_YEARS}\+|\+{_YEARS})"),
    # 年满18周岁
    re.compile(rf"(?:年满|≥)(?P<low>\d{{1,3}}){_YEARS}"),
    # 14岁及以下
    re.compile(rf"(?P<high>\d{{1,3}}){_YEARS}(?:(?:及其?|\(含\))以下|以下\(含\d*(?:周岁|岁)?\))"),
    # 18岁以下
    re.compile(rf"(?P<under>\d{{1,3}}){_YEARS}(?:{_EXCLUDED}以下|以下(?:{_EXCLUDED})?)"),
    # 未满18周岁
    re.compile(rf"(?:不满|未满)(?P<under>\d{{1,3}}){_YEARS}"),
)
# Words for ages, which a figure in the same text overrules
AGE_WORDS = {
    "百岁": (100, None),
    "高龄": (80, None),
    "老年": (60, None),
    "老人": (60, None),
    "未成年": (None, 17),
    "育龄": (15, 49),
}
_SYNONYMS = {"最低生活保障": "低保", "妇女": "女", "女性": "女", "男性": "男", "中共党员": "党员"}
# The facts with a fixed list of choices that a label may name, as 女 names a sex and 汉族 an ethnicity.
_COUNTED_BY = ("sex", "hukou", "hukou_area", "ethnicity", "politics")
# Spellings of those choices that mean something else in a label. 其他 (other) depends on the labels around it. 本地 and
# 户籍人口 spell one kind of household registration, but a form means all locally registered people by them. A bare 农村
# (rural) and the like may belong to another term: 农村低保 is the name of a benefit, not a rural registration.
# A single character other than a sex could be a piece of any word.
_VAGUE = re.compile("[^男女]$|其他|本地|户籍人口|(?:农村|农业|城镇|非农业?|流动|外来)$")
_HOUSEHOLDS = re.compile("总?户数|家庭数?|户(?![籍口])")
_PEOPLE = re.compile("人[口员]?(?:总?数量?)?")
# Words and punctuation that do not change who is counted, such as 其中 (of which), 合计 (total) or a numbering.
_FILLERS = re.compile(
    "其中|其内|#|[内含]:|[合小总共]计|总数|数量|数$|实有|常住|居民|村民|辖区|[全本](?:村|社区|街道)|全部|现有|总|共|的|按|分[布类组级]|"
    "分?(?:性别|年龄段?)|结构|构成|(?:基[本础])?(?:情况|数据)|[一二三四五六七八九十\\d]+[、.]|[:,()/]|"
    "享受|对象|中(?![老青])|计$|各?(?:等级|类别|指标|项目|网格|社区)(?!总?数(?!据))"  # 网格数 counts grids
)
# Words that say nothing beside the name of a group, as in 享受低保, but stand for an unknown group without one.
_BESIDE_GROUP = re.compile("享受|对象")
_PURPOSE = "津贴|补贴|补助|金|拟?发放|拟?领取|慰问|走访|探访|入户|(?:免费|健康)*体检"
# The office that sends a form names itself first, and need not be a place that Mulin knows.
_SENDER = re.compile("^.{1,12}?(?:街道办事处|街道|[镇乡]|社区)")
# Further such words in a title: the kind of document (花名册), its purpose (津贴, 体检), its occasion (春节) and dates.
_TITLE_FILLERS = re.compile(
    "花名册|名册|名单|清册|台账|一览|明细|汇总|统计|登记|摸排|摸底|排查|调查|核对|核查|采集|导入|模板|申报|信息|公示|报?表|"
    f"截[至止]到?|分析|[概状]况|全?街道|(?:{_PURPOSE})|记录|日志|"
    "成员|春节|中秋节?|重阳节?|八一|七一|附件\\d*|一[户人]一行|月度?|年度|[末底]|[-_\\d]"
)
# What a bracket may say without changing who is counted: a unit, a formula, a day, how to fill the cell.
_NEUTRAL_BRACKET = re.compile(
    r"(?:单位:)?[人名户个]|[必选]填|.*(?:数字|整数|自动|公式).*|[-+=≥≤\d栏列]+|截[至止].*|周岁|不?含\d*(?:周?岁)?|[一二三四五六七八九十]"
)
# What a heading has around the name of a group: 是否 in front, or 户, 人员 and the like after two characters or more.
_AROUND_GROUP_NAME = re.compile("^是否[为是]?|(?<=..)(?:户|人员?|家庭|对象|老年?人|情况)$")
# A group heading that says nothing about who is counted below it.
CAPTION = re.compile("(?:居住|经济|健康|身体)(?:情况|状况)?|(?:特殊|重点)(?:群体|人群|人员)")
TOTAL = re.compile("[合总小]计|全(?:街道|社区|镇|村)|总数")


@dataclass(frozen=True)
class Measure:
    """What a count counts: when, where and who, and whether people or households.

    Without a `figure` of change, such as the births, it is of the form's day. `unit` is the length of the figure's
    period, which is the one around that day or, with `is_previous`, the one before. So it holds next month too.
    """

    conditions: tuple[Condition, ...] = ()
    households: bool | None = None  # None if the label says neither people nor households
    figure: str = ""
    unit: str = ""
    is_previous: bool = False
    ignores_title: bool = False  # it counts among everybody, whichever group the form is about
    table: str = ""  # the key of the table whose rows it counts in place of residents

    @property
    def areas(self) -> tuple[Condition, ...]:
        """The conditions that restrict residents to an area, such as a grid or a building."""
        return tuple(condition for condition in self.conditions if condition.key in AREAS)

    @property
    def is_generic(self) -> bool:
        """Whether it names nothing but a place, a sex or an age, and so may be meant within the title's group."""
        return all(condition.key in {*AREAS, "sex", "age"} for condition in self.conditions)

    def combine_with(self, other: Measure) -> Measure:
        """Combine two labels' counting criteria; where both say the same kind of thing, `other` decides."""
        return Measure(
            conditions=tuple(dict.fromkeys((*self.conditions, *other.conditions))),
            households=self.households if other.households is None else other.households,
            figure=other.figure or self.figure,
            unit=other.unit or self.unit,
            is_previous=self.is_previous or other.is_previous,
            ignores_title=self.ignores_title or other.ignores_title,
            table=other.table or self.table,
        )

    def narrow_by_title(self, title: Measure) -> Measure:
        """Add the form's conditions that the labels do not overrule. Its area holds for every count."""
        inherited = title.areas if self.ignores_title else title.conditions
        conditions = (*(outer for outer in inherited if not _is_overruled(outer, self.conditions)), *self.conditions)
        return replace(self, conditions=tuple(dict.fromkeys(conditions)))

    def settle_period(self) -> Measure:
        """Read a period without a movement as its end: 上月人数 is the number with which this month opens."""
        if self.figure or not (self.unit or self.is_previous):
            return self
        return replace(self, figure=Term.OPENING if self.is_previous else Term.CLOSING, is_previous=False)

    def to_source(self) -> str:
        """Return the source under which a setup stores this count."""
        query = Selection(self.conditions).to_query()
        options = {"figure": self.figure, "unit": self.unit, "rows_of": self.table}
        flags = {"households": self.households, "previous": self.is_previous, "everybody": self.ignores_title}
        query.update({name: value for name, value in options.items() if value})
        query.update({name: "1" for name, is_set in flags.items() if is_set})
        return COUNT + query.urlencode()

    @classmethod
    def from_source(cls, source: str) -> Measure:
        """Parse a stored source, such as "count:age=60..&figure=died"."""
        query = QueryDict(source.removeprefix(COUNT))
        return cls(
            conditions=Selection.from_query(query).conditions,
            households=True if "households" in query else None,
            figure=query.get("figure", ""),
            unit=query.get("unit", ""),
            is_previous="previous" in query,
            ignores_title="everybody" in query,
            table=query.get("rows_of", ""),
        )


def _is_open_towards(label_ages: str, group_ages: str) -> bool:
    """Return whether a label's ages overlap their group's, and lack a bound that it has: 80岁以下 of 老年人."""
    low, high = parse_number_range(label_ages) or (None, None)
    group_low, group_high = parse_number_range(group_ages) or (None, None)
    if low is None:
        return group_low is not None and high is not None and high >= group_low
    return high is None and group_high is not None and low <= group_high


def _is_overruled(outer: Condition, conditions: Iterable[Condition]) -> bool:
    """Return whether a label tests a fact itself, so that its group's condition on that fact does not hold."""
    values = [value for own in conditions if own.key == outer.key for value in own.values]
    if outer.key == "age" and any(_is_open_towards(value, outer.values[0]) for value in values):
        return False
    return bool(values) and outer.key not in _SEVERAL_FACTS


def build_condition_vocabulary(catalogue: Iterable[Fact]) -> dict[str, Condition]:
    """Return a mapping from words to the resident conditions they name, longest word first.

    A `Fact` is one thing recorded about residents. A yes-or-no fact is named by its headings: 是否低保户 gives the word
    低保. A fact in `_COUNTED_BY` is named by the spellings of its choices: 女性 gives the condition sex=female.
    """
    words: dict[str, Condition] = {}
    # Yes-or-no facts come last, so they win where a word also names a choice.
    for fact in sorted(catalogue, key=lambda fact: fact.type == FactType.YES_NO):
        if not fact.criterion:  # residents cannot be selected by it
            continue

        if fact.type == FactType.YES_NO:
            group_names = (_AROUND_GROUP_NAME.sub("", heading) for heading in fact.headings)
            words |= {name: Condition(fact.key, ("yes",)) for name in group_names if name}
        elif fact.key in _COUNTED_BY:
            for choice in fact.choices:
                names = (name for name in choice.spellings if not _VAGUE.match(name))
                words |= {name: Condition(fact.key, (choice.code,)) for name in names}

    words |= {word: words[synonym] for word, synonym in _SYNONYMS.items() if synonym in words}
    return {word: words[word] for word in sorted(words, key=len, reverse=True)}


def _parse_age_range(text: str) -> tuple[Condition, int] | None:
    """Return the condition for the age range that a text starts with, and how many characters it takes."""
    for pattern in _AGE_RANGE_PATTERNS:
        if match := pattern.match(text):
            limits = {name: int(digits) for name, digits in match.groupdict().items()}
            high = limits["under"] - 1 if "under" in limits else limits.get("high")
            low = limits["over"] + 1 if "over" in limits else limits.get("low")
            return Condition.between("age", low, high), match.end()
    return None


def _normalize_label(label: str) -> str:
    """Return a label without spaces, and with its ages in digits: 六十岁以上 becomes 60岁以上."""
    text = "".join(normalize_input(label).split())
    return re.sub(
        "[一二三四五六七八九十]+(?=周?岁|[-~至到])", lambda numerals: convert_chinese_numerals(numerals[0]), text
    )


def _read_label_words(
    text: str, vocabulary: Mapping[str, Condition], *, is_title: bool, changes: bool
) -> Measure | None:
    """Take one word after another from the start of a text and combine what they say; None at an unknown word.

    Ages and known words are tried before fillers, because they may begin with one: in a title any digit is a filler.
    """
    measure = Measure()
    age_words = []
    figures = set()
    while text:
        word = next((candidate for candidate in (*vocabulary, *AGE_WORDS) if text.startswith(candidate)), "")
        if age_range := _parse_age_range(text):
            age_condition, length = age_range
            measure = measure.combine_with(Measure((age_condition,)))
        elif word in AGE_WORDS:
            age_words.append(word)
            length = len(word)
        elif word:
            measure = measure.combine_with(Measure((vocabulary[word],)))
            length = len(word)
        elif changes and (population_word := match_population_word(text)):
            figure, unit, length = population_word
            figures.add(figure)
            is_previous = text.startswith("上") and not figure
            measure = measure.combine_with(Measure(figure=figure, unit=unit, is_previous=is_previous))
        elif match := (is_title and _TITLE_FILLERS.match(text)) or _FILLERS.match(text):
            length = match.end()
        elif match := _HOUSEHOLDS.match(text):
            measure = replace(measure, households=True)
            length = match.end()
        elif match := _PEOPLE.match(text):
            measure = replace(measure, households=False)
            length = match.end()
        else:
            return None

        text = text[length:]

    if age_words:
        ages = vocabulary.get(age_words[0]) or Condition.between("age", *AGE_WORDS[age_words[0]])
        measure = measure.combine_with(Measure(() if _is_overruled(ages, measure.conditions) else (ages,)))
    names_several_figures = len(figures - {""}) > 1  # 迁入迁出
    return None if names_several_figures else measure


def parse_count_table_label(
    label: str, vocabulary: Mapping[str, Condition], *, title: bool = False, changes: bool = False
) -> Measure | None:
    """Parse a table label into conditions on residents; None if any word is unknown, such as "empty-nest".

    With `changes`, the words for periods and movements, such as 本月 and 出生, are known too.
    """
    measure = _read_label_words(_normalize_label(label), vocabulary, is_title=title, changes=changes)
    if measure is None or (_BESIDE_GROUP.search(label) and not (title or measure.conditions)):
        return None

    # A measure's conditions must all hold, so it cannot express a label that means "this or that".
    keys = [condition.key for condition in measure.conditions if condition.key != "age"]
    repeats_a_fact = len(set(keys)) < len(keys)  # 男女
    lists_alternatives = len(keys) > 1 and re.search("[/,，／]", label)  # 低保/残疾
    if repeats_a_fact or lists_alternatives:
        return None
    return measure


def add_age_unit(label: str) -> str:
    """Add the unit 岁 (years old) to an age band that consists only of numbers.

    >>> [add_age_unit(one) for one in ("60-69", "80及以上", "低保")]
    ['60-69岁', '80岁及以上', '低保']
    """
    return re.sub(r"^(\d{1,3}[-~至]\d{1,3}$|\d{1,3}(?=及?以[上下]$|\+$))", r"\1岁", normalize_input(label))


def list_bracketed_qualifiers(printed: str, heads: Sequence[str]) -> list[str]:
    """Return the bracketed parts of a label that qualify who is counted.

    `printed` is the label as the form shows it, and `heads` are its headings as they were read from it. A bracket
    whose text is among the `heads` is left out, because the caller parses those anyway.

    >>> list_bracketed_qualifiers("老年人（不含低保）（人）", ["老年人"])
    ['不含低保']
    """
    texts = re.findall(r"[(\[【]([^()\[\]【】]+)[)\]】]", "".join(normalize_input(printed).split()))

    return [
        text for text in texts if not _NEUTRAL_BRACKET.fullmatch(text) and text not in normalize_input("".join(heads))
    ]


def define_age_words(title: str, selection: Iterable[Condition]) -> dict[str, Condition]:
    """Return the words for the title's age group, with the ages that the form's selection gives that group.

    >>> define_age_words("老年人统计表", [Condition("age", ("65..",))])["老人"].values
    ('65..',)
    """
    title_word = re.search("|".join(AGE_WORDS), title)
    ages = [condition for condition in selection if condition.key == "age"]
    if not title_word or len(ages) != 1:
        return {}
    return {word: ages[0] for word, span in AGE_WORDS.items() if span == AGE_WORDS[title_word[0]]}


def _strip_dates_and_places(title: str, places: Iterable[str]) -> str:
    text = strip_dates_from_title(title)
    for name in sorted(places, key=len, reverse=True):
        text = text.replace(name, "")
    return text


def find_skipped_title_words(title: str, places: Iterable[str], *, counting: bool) -> str:
    """Return the words that reading a title passes over, though they may narrow whom it means.

    They are an unknown sender and, in a count table, a purpose: it may want only those who were visited.

    >>> [find_skipped_title_words("困难城乡老人慰问表", [], counting=counting) for counting in (False, True)]
    ['困难城乡', '困难城乡慰问']
    """
    text = _strip_dates_and_places(title, places)
    senders = [name for name in _SENDER.findall(text) if parse_count_table_label(name, {}, title=True) is None]
    return "".join((*senders, *(re.findall(_PURPOSE, text) if counting else ())))


def parse_title_conditions(
    title: str, vocabulary: Mapping[str, Condition], places: Iterable[str], *, counting: bool = False
) -> tuple[Condition, ...] | None:
    """Parse a form's title into conditions on residents, or None if unclear; names in `places` are ignored.

    The empty tuple means everybody. `counting` says that the form is a count table, which counts everybody if its
    title names no group. A list's title has to name a group, or say outright that it lists all residents.
    """
    text = _strip_dates_and_places(title, places)
    for candidate in (text, _SENDER.sub("", text)):
        measure = parse_count_table_label(candidate, vocabulary, title=True)
        if measure and (measure.conditions or counting):
            return measure.conditions

    # A title such as 全体居民花名册 (roster of all residents) or 常住人口登记表.
    lists_everybody = re.fullmatch(
        "(?:全体|全部|实有|常住)?(?:居民|人口|住户)(?:基本)?(?:信息|情况)?(?:花?名册|登记表|台账)", text
    )
    return () if lists_everybody else None


def is_value_within_condition(condition: Condition, value: object) -> bool:
    """Return whether a code or an age is among a condition's values."""
    span = parse_number_range(condition.values[0])
    if span is None or not isinstance(value, int):
        return value in condition.values

    low, high = span
    return (low or 0) <= value and (high is None or value <= high)


def find_age_band(age: int, choices: Sequence[str]) -> str | None:
    """Return the single age band among `choices` that contains an age, or None."""
    measures = [parse_count_table_label(add_age_unit(choice), {}) for choice in choices]
    bands = zip(choices, trim_overlapping_age_bands(measures), strict=True)
    matching_choices = [
        choice
        for choice, band in bands
        if band and band.conditions and is_value_within_condition(band.conditions[0], age)
    ]
    return matching_choices[0] if len(matching_choices) == 1 else None


def trim_overlapping_age_bands(measures: Sequence[Measure | None]) -> list[Measure | None]:
    """Read 60-70岁 as 60 to 69 when another band starts at 70, so that nobody is counted twice."""
    # An age condition's only value is a range written as "60..70", in which either end may be missing.
    conditions = [condition for measure in filter(None, measures) for condition in measure.conditions]
    starts = {condition.values[0].partition("..")[0] for condition in conditions if condition.key == "age"}

    def trim_overlapping_band(condition: Condition) -> Condition:
        low, _dots, high = condition.values[0].partition("..")
        overlaps = condition.key == "age" and high and high != low and high in starts
        return Condition("age", (f"{low}..{int(high) - 1}", *condition.values[1:])) if overlaps else condition

    def trim_measure(measure: Measure) -> Measure:
        return replace(measure, conditions=tuple(map(trim_overlapping_band, measure.conditions)))

    return [trim_measure(measure) if measure else None for measure in measures]
