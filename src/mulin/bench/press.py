"""Benchmark of newspaper layout and typesetting: four and eight A3 pages of generated articles with photos."""

from __future__ import annotations

import html
import importlib
import io
import random
from collections.abc import Iterator
from datetime import date
from functools import partial
from itertools import cycle, islice
from typing import Any
from urllib.parse import quote

from PIL import Image, ImageDraw

from mulin.bench import Figure, Options, identity, is_comparison_library_installed, time_callables_in_alternation
from mulin.bench.pages import bench_community_page
from mulin.engines.typeset import FontBook, Heading, Paragraph
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.newspaper import (
    Filler,
    Layout,
    Newspaper,
    Photo,
    Story,
    fit_stories_to_pages,
    render_issue_pdf,
)
from mulin.engines.typeset.newspaper.rendering import PageElement, build_page_elements

TITLE = "Press: 24 pieces on 4 pages A3, 48 on 8, fitted and set"

SECTIONS = ("议事办事", "邻里互助", "学堂社团", "便民服务")
TITLES = (
    "路灯修好了，夜里不再怕",
    "停车怎么停，居民坐下来一起定",
    "三单元的水管换了新的",
    "一百对帮扶，户户有人上门",
    "科普大学开讲：冬天怎么防摔",
    "菜场旁的台阶改成了坡道",
    "电梯加装，六户人家谈了九次",
    "睦邻节这个周末在中心花园",
    "图书馆送书上门，打个电话就来",
    "王阿姨的爱心储蓄卡攒了三百小时",
    "垃圾房搬家，十二家都签了字",
    "理发师傅每月五号进楼道",
    "孩子放学没人接？四点半学堂有位子",
    "合唱队招新，不会唱也欢迎",
    "承诺了二十一件，办成了十七件",
    "谁家漏水谁来修？听证会这样说",
    "老年食堂添了软饭和少盐菜",
    "一封感谢信：谢谢夜里背我下楼的人",
    "村里的仓库租金怎么分",
    "新来的邻居学会了垃圾分类",
    "楼道里的旧沙发去哪儿了",
    "医生每周三在社区坐诊",
    "修鞋配钥匙的摊位有了固定地方",
    "阳台种菜的经验，老李讲给您听",
)
SENTENCES = (
    "这件事从提出来到办成，一共用了二十六天。",
    "居委会把大家的话一条一条记在台账上，谁说的、谁来办、哪天办完，都写得清清楚楚。",
    "三号楼的张师傅说：“以前晚上下楼要打手电，现在一眼能看到大门口。”",
    "施工那几天正赶上下雨，工人师傅晚上九点还在收拾工具。",
    "物业答应，今后灯坏了两天之内换好，换不好就在公告栏上说明原因。",
    "会上也有人不同意，担心费用最后摊到每家每户头上。",
    "街道的答复是：这笔钱从今年的改造经费里出，不向居民收一分钱。",
    "到场的四十三户里，有三十八户举了手，两户弃权，三户反对。",
    "反对的理由也记进了会议纪要，并且逐条作了答复。",
    "行动不方便的老人，由结对的党员和义工上门听意见。",
    "李奶奶今年八十二岁，一个人住在五楼，最盼望的就是有人来说说话。",
    "志愿者每周二、周五上门，买菜、量血压、陪着晒太阳。",
    "下个月还要请原来提意见的人来评一评：到底解决了没有。",
    "如果大家说没有解决，这件事就要重新办，并且往上报一级。",
    "想参加的邻居，可以到社区服务中心一楼窗口登记，也可以打电话。",
    "没有智能手机也不要紧，工作人员会帮您填好表，再念给您听一遍。",
    "“办事很不方便”，这是去年恳谈会上说得最多的一句话。",
    "今年，从家门口走十分钟，买菜、看病、理发、交水电费都能办到。",
)
FILLERS = (
    Filler("有话想说？", "打 0571-8800 1234，或到一楼窗口，说的话都有回音。"),
    Filler("常用电话", "社区 8800 1234　物业 8800 5678　夜间报修 8800 9900"),
    Filler("下次恳谈会", "12月3日（星期四）晚上七点，社区会议室，谁都可以来。"),
    Filler("天冷了", "出门慢一点，扶着扶手走。家里的煤气和电热毯，睡前看一眼。"),
)
_LEADING_PRIORITY = 8
_PRIORITIES = (8, 5, 6, 3, 5, 2)  # in turn, after the first article
_PHOTO_SHAPES = ((1200, 800), (1000, 1000), (1400, 800))  # in turn
_SUBHEADING_AFTER_BLOCKS = {3: "大家怎么说", 7: "接下来怎么办"}
PAPER = Newspaper(
    name="睦邻报",
    publisher="桂花新村社区居民委员会",
    issue=36,
    day=date(2026, 11, 24),
    phone="0571-8800 1234",
    motto="大家的事，大家说，大家办，大家评",
    link="http://mulin.example/paper/36",
    proof="台账 11月24日校验码 7c1f 09ab 52de 8841，可在社区公告栏和网页上核对",
)


def draw_street_photo(seed: int, width: int = 1200, height: int = 800) -> bytes:
    """Draw a colourful JPEG of a street with houses and faceless people."""
    rng = random.Random(seed)
    image = Image.new("RGB", (width, height), (196 + rng.randrange(30), 214, 226))
    draw = ImageDraw.Draw(image)
    ground = height * 7 // 10

    left = 0
    while left < width:
        house_width = rng.randrange(140, 260)
        house_height = rng.randrange(height // 4, height * 6 // 10)
        wall_colour = tuple(rng.randrange(150, 225) for _ in range(3))
        draw.rectangle((left, ground - house_height, left + house_width, ground), fill=wall_colour)
        for x in range(left + 20, left + house_width - 30, 48):
            for y in range(ground - house_height + 20, ground - 50, 62):
                draw.rectangle((x, y, x + 24, y + 34), fill=(84, 100, 112))
        left += house_width + rng.randrange(10, 50)

    draw.rectangle((0, ground, width, height), fill=(158, 152, 140))
    for _ in range(7):
        x = rng.randrange(40, width - 40)
        y = ground + rng.randrange(30, height // 5)
        coat_colour = tuple(rng.randrange(40, 200) for _ in range(3))
        draw.ellipse((x - 15, y - 105, x + 15, y - 75), fill=(222, 188, 160))
        draw.rounded_rectangle((x - 24, y - 74, x + 24, y), 14, fill=coat_colour)

    file = io.BytesIO()
    image.save(file, "JPEG", quality=88)
    return file.getvalue()


def _generate_article_text(rng: random.Random, priority: int) -> list[Heading | Paragraph]:
    """Generate paragraphs, more for a higher priority; a leading article gets up to two subheadings."""
    target_length = rng.randrange(100, 300) + 45 * priority
    text: list[Heading | Paragraph] = []
    length_so_far = 0
    while length_so_far < target_length:
        paragraph = "".join(rng.sample(SENTENCES, rng.randrange(2, 5)))
        length_so_far += len(paragraph)
        text.append(Paragraph(paragraph))

        has_more_to_come = length_so_far < target_length - 100
        if priority >= _LEADING_PRIORITY and has_more_to_come and len(text) in _SUBHEADING_AFTER_BLOCKS:
            text.append(Heading(_SUBHEADING_AFTER_BLOCKS[len(text)]))

    return text


def generate_articles(count: int, seed: int = 1) -> list[Story]:
    """Generate articles of varying length, a third or more with photos and a quarter marked as required."""
    rng = random.Random(seed)
    stories = []
    for number, title in enumerate(islice(cycle(TITLES), count)):
        priority = 10 if number == 0 else _PRIORITIES[number % len(_PRIORITIES)]
        is_leading = priority >= _LEADING_PRIORITY
        has_photo = is_leading or number % 3 == 0
        text = _generate_article_text(rng, priority)

        width, height = _PHOTO_SHAPES[number % len(_PHOTO_SHAPES)]
        photo = Photo(
            data=draw_street_photo(number, width, height),
            alt="几位居民在楼前说话",
            caption="居民在楼前商量怎么办。",
            credit="小张",
        )
        stories.append(
            Story(
                key=f"p{number}",
                title=title,
                text=text,
                priority=priority,
                must=number % 4 == 0,
                deck="从提出来到办成，一共二十六天" if is_leading else "",
                byline="本报通讯员　小张" if priority >= 5 else "",
                section=SECTIONS[number % 4],
                photo=photo if has_photo else None,
            )
        )

    return stories


def _render_page_element_html(element: PageElement, pitch: float) -> str:
    """Render one newspaper page element as HTML, at the same position and with the same line breaks."""
    position = f"left:{element['x']}pt;top:{element['y']}pt;width:{element['w']}pt;"
    if element["kind"] in {"rule", "panel"}:
        opacity = ";opacity:.08" if element["kind"] == "panel" else ""
        return f'<div style="{position}height:{element["h"]}pt;background:{element["colour"]}{opacity}"></div>'
    if element["kind"] == "photo":
        source = "data:image/svg+xml," + quote(element["svg"])
        return f'<img style="{position}height:{element["h"]}pt" src="{source}" alt="{html.escape(element["alt"])}">'

    lines = "<br>".join(map(html.escape, element["lines"]))
    if "size" in element:  # a text with a font of its own; the rest is body text
        face = "Noto Serif CJK SC" if element["face"] == "serif" else "Noto Sans CJK SC"
        tag = f"h{element['level']}" if element["level"] else "p"
        weight = 700 if element["bold"] else 400
        font_style = f"font:{weight} {element['size']}pt/{1 + element['leading']} '{face}'"
        style = f"{position}{font_style};text-align:{element['align']};color:{element['colour']}"
        return f'<{tag} style="{style}">{lines}</{tag}>'

    last_line_align = "auto" if element["closes"] else "justify"
    font_style = (
        f"font:10pt/{pitch}pt 'Noto Serif CJK SC';text-indent:{element['indent']}em;text-align-last:{last_line_align}"
    )
    return f'<p style="{position}{font_style}">{lines}</p>'


def render_layout_html(layout: Layout) -> str:
    """Render a newspaper layout as HTML, for typesetting with WeasyPrint."""
    sanitizer = TextSanitizer(FontBook.of_machine(), room=10**6)  # no run of text is too long for a line
    pages = build_page_elements(PAPER, layout, sanitizer)
    body = ""
    for elements in pages:
        page_html = "".join(_render_page_element_html(element, layout.grid.pitch) for element in elements)
        body += f"<section>{page_html}</section>"

    size = f"{layout.grid.width}pt {layout.grid.height}pt"
    css = (
        f"@page{{size:{size};margin:0}}section{{position:relative;height:{layout.grid.height - 1}pt;break-after:page}}"
    )
    css += "section *{position:absolute;margin:0;white-space:nowrap;text-align:justify}br{position:static}"
    return f'<!doctype html><html lang="zh-CN"><title>{PAPER.name}</title><style>{css}</style>{body}</html>'


def _compare_with_weasyprint(layouts: list[Layout]) -> Figure:
    """Time Typst against WeasyPrint on finished layouts, each producing a tagged PDF/UA-1.

    WeasyPrint gets the lines as they were broken here, so it has less to do than with running text.
    """
    if not is_comparison_library_installed("weasyprint"):
        return Figure("typst.ratio_weasyprint", None, "x", peer="weasyprint", target=3, at_most=False)

    weasyprint: Any = importlib.import_module("weasyprint")
    our_layouts = iter(layouts)
    peer_layouts = iter(layouts)
    timings = time_callables_in_alternation(
        len(layouts),
        ours=lambda: render_issue_pdf(PAPER, next(our_layouts)),
        peer=lambda: weasyprint.HTML(string=render_layout_html(next(peer_layouts))).write_pdf(pdf_variant="pdf/ua-1"),
    )
    ratio = timings["peer"].cpu_s / timings["ours"].cpu_s
    note = f"CPU: WeasyPrint {timings['peer'].cpu_s:.2f} s, typst {timings['ours'].cpu_s:.2f} s"
    return Figure("typst.ratio_weasyprint", ratio, "x", rounds=len(layouts), target=3, at_most=False, note=note)


def _lay_out_next_issue(issues: list[list[Story]], pages: int, layouts: list[Layout]) -> None:
    """Lay out and typeset the first issue that has no layout yet, and add its layout to the list."""
    layout = fit_stories_to_pages(issues[len(layouts)], pages, fillers=FILLERS)
    layouts.append(layout)
    render_issue_pdf(PAPER, layout)


def _bench_issue_layout(*, pages: int, article_count: int, target_s: float, rounds: int) -> Iterator[Figure]:
    issues = [generate_articles(article_count, seed) for seed in range(1, rounds + 1)]
    layouts: list[Layout] = []  # each timed call adds one
    lay_out_next_issue = partial(_lay_out_next_issue, issues, pages, layouts)
    timing = time_callables_in_alternation(rounds, ours=lay_out_next_issue)["ours"]

    name = f"paper{pages}"
    note = f"CPU of all threads, so no less than wall time on a quiet machine; here {timing.wall_s:.1f} s"
    yield Figure(f"{name}.s", timing.cpu_s, "s", rounds=rounds, target=target_s, note=note)
    white_percent = max(layout.white_percent for layout in layouts)
    yield Figure(f"{name}.white_percent", white_percent, "%", rounds=rounds, target=1.5, note="the worst round")

    dropped_keys_by_round = [{dropped.key for dropped in layout.dropped} for layout in layouts]
    required_keys = {story.key for story in issues[0] if story.must}  # the same in every issue
    placed_required_count = min(len(required_keys - dropped_keys) for dropped_keys in dropped_keys_by_round)
    yield Figure(
        f"{name}.must_in",
        placed_required_count,
        rounds=rounds,
        target=len(required_keys),
        at_most=False,
        note="the worst round",
    )
    placed_count = article_count - max(len(dropped_keys) for dropped_keys in dropped_keys_by_round)
    yield Figure(f"{name}.pieces_in", placed_count, rounds=rounds, note=f"of {article_count}, the worst round")


def run(options: Options) -> Iterator[Figure]:
    """Measure newspaper layout and typesetting, then the branding kit and a community's public page.

    Every round uses different texts, because Typst caches what it has typeset.
    """
    rounds = 1 if options.quick else 3
    yield from _bench_issue_layout(pages=4, article_count=24, target_s=5.0, rounds=rounds)
    yield from _bench_issue_layout(pages=8, article_count=48, target_s=15.0, rounds=rounds)

    quick_layouts = [
        fit_stories_to_pages(generate_articles(24, seed=10 + seed), pages=4, fillers=FILLERS, node_budget=1)
        for seed in range(rounds)
    ]
    yield _compare_with_weasyprint(quick_layouts)
    yield from identity.run(options)
    yield from bench_community_page(options)
