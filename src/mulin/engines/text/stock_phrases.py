"""Words that complaints share whatever they are about: greetings, pleas, officialese and grammar.

A new installation has too few messages to learn from their frequencies that these say nothing.
"""

from __future__ import annotations

_STOCK_PHRASES = """
尊敬 敬爱 各位 领导 书记 市长 区长 县长 主任 同志 您好 你好 你们 我们 他们 她们 咱们 本人 自己 大家 谢谢 感谢 麻烦
打扰 百忙 此致 敬礼 恳请 请求 请问 请您 希望 盼望 期待 要求 建议 咨询 反映 反应 投诉 举报 留言 回复 答复 说法 关于
有关 相关 部门 政府 单位 社区 街道 居委会 小区 居民 业主 住户 市民 群众 老百姓 百姓 人民 邻居 家住 住在 位于 一名
一位 一个 一下 一些 一直 一样 一次 一点 问题 情况 事情 此事 现象 行为 原因 结果 方面 时候 时间 地方 工作人员 工作
人员 解决 处理 办理 调查 核实 查处 整改 落实 重视 关注 帮忙 帮助 协调 给予 予以 进行 采取 措施 尽快 及时 早日 立即
马上 赶紧 看看 管管 管一管 没人管 没有人 没人 无人 有人 没有 严重 影响 导致 造成 存在 出现 发现 发生 正常 生活
非常 特别 十分 极大 很大 很多 许多 多次 几次 再次 已经 曾经 现在 目前 至今 如今 当时 最近 近期 近日 今天 昨天 今年
去年 每天 天天 经常 长期 以来 以后 以前 之后 之前 后来 开始 仍然 依然 还是 还有 还没 就是 但是 可是 只是 只有 只能
而且 并且 以及 或者 因为 由于 所以 因此 如果 虽然 然而 然后 甚至 为了 对于 根据 按照 通过 作为 其中 其他 另外 同时
这个 那个 这些 那些 这样 那样 这种 这么 那么 这里 那里 这是 这边 什么 怎么 怎样 如何 为何 为什么 何时 是否 能否
是不是 能不能 可不可以 可以 可能 能够 不能 不是 不会 不了 不到 不知道 知道 应该 需要 必须 无法 根本 完全 实在 真的
确实 到底 究竟 难道 竟然 居然 任何 所有 全部 得到 受到 表示 认为 觉得 告知 如下 以下 以上 左右 附近 旁边 周边 规定
国家 合法 合理 权益 利益 有限公司 公司 项目 意见 市委 市政府 各级 刻不容缓 大背景 具体 哪些 满足 条件
"""
_PARTICLES = "的了吗呢吧啊呀嘛我你您他她们是在也都就又还很太把被请这那和与及或"
# These say in what sort of place or state something is, which many different problems have in common.
_WEAK_WORDS = """
楼道 楼下 楼上 楼梯 楼顶 门口 单元 大门 东门 西门 南门 北门 一楼 二楼 三楼 四楼 五楼 六楼 家里 里面 外面 前面 后面
对面 路口 路边 晚上 早上 半夜 夜里 白天 中午 凌晨 老人 孩子 小孩 物业 安全 隐患 危险 方便 不敢 好几 几天 扰民
开发商 建设 规划 管理 违法 违规 职业技术学院
"""

STOCK_PHRASES = frozenset([*_STOCK_PHRASES.split(), *_PARTICLES])
WEAK_WORDS = frozenset(_WEAK_WORDS.split())
