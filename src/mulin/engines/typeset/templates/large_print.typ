#import "paper.typ": *

#let points = pieces.first().points * 1pt
#show: paper.with(face: "sans", size: points, leading: 0.62em)

#let marker(state) = {
  let side = 1.1em
  box(width: side, height: side, {
    if state == "done" {
      place(circle(radius: side / 2, fill: bamboo))
      place(curve(
        stroke: (paint: white, thickness: 0.11em, cap: "round", join: "round"),
        curve.move((0.3em, 0.56em)), curve.line((0.48em, 0.74em)), curve.line((0.8em, 0.38em)),
      ))
    } else if state == "line" {
      place(dx: 0.35em, dy: 0.4em, circle(radius: 0.2em, fill: bamboo))
    } else if state == "now" {
      place(circle(radius: side / 2 - 0.07em, stroke: 0.14em + warm))
      place(dx: 0.35em, dy: 0.35em, circle(radius: 0.2em, fill: warm))
    } else {
      place(circle(radius: side / 2 - 0.05em, stroke: 0.1em + soft))
    }
  })
}
#let english = pieces.first().english
#let words = if english { (done: "done", now: "now", next: "later") } else { (done: "已完成", now: "当前", next: "后续") }

#let step(it) = block(above: 0.9em, below: 0pt, breakable: false, grid(
  columns: (1.1em, 1fr), column-gutter: 0.6em,
  marker(it.state),
  {
    if it.state == "now" { strong(it.text) } else { it.text }
    let said = (words.at(it.state, default: ""), it.when).filter(part => part != "")
    block(above: 0.35em, text(
      fill: if it.state == "now" { warm } else { soft }, said.join(if english [, ] else [，]),
    ))
  },
))

#let blocks(it, points) = {
  set text(size: points)
  let big = points * 1.55
  title((big, big * 0.9, big * 0.8, points * 1.1), lines: 2, leading: 0.4em, it.title)
  if it.number != "" { block(above: 0.6em, text(fill: soft)[#if english [Reference number] else [编号] #it.number]) }
  block(above: 0.7em, below: 1em, line(length: 100%, stroke: 2.5pt + bamboo))
  if it.qr != none {
    block(below: 1em, grid(columns: (34mm, 1fr), column-gutter: 8mm, align: horizon, qr(it.qr, 34mm), mono(strong(text(size: points * 1.3, it.code)))))
  }
  for part in it.blocks {
    if part.kind == "heading" {
      block(above: 1.3em, below: 0.7em, sticky: true, title((points * 1.2,), lines: 2, level: 2, text(fill: bamboo, part.text)))
    } else if part.kind == "paragraph" {
      par(part.text)
    } else if part.kind == "question" {
      block(above: 1.3em, below: 0pt, breakable: part.options.len() > 10, {
        block(below: 0.7em, sticky: true, title((points * 1.2,), lines: 2, level: 2, text(fill: bamboo, part.text)))
        if part.hint != "" { par(text(fill: soft, part.hint)) }
        let tick = box(width: 0.95em, height: 0.95em, stroke: 1.4pt + ink, radius: 1mm, baseline: 0.12em)
        let short = part.options.all(each => each.clusters().len() < 3)
        if short { par(part.options.map(each => box[#tick#h(0.4em)#each]).join(h(1.4em))) } else { for each in part.options { par[#tick#h(0.5em)#each] } }
        for _ in range(part.lines) { block(width: 100%, height: 1.7em, above: 0pt, below: 0pt, stroke: (bottom: 1pt + soft)) }
      })
    } else {
      for each in part.steps { step(each) }
      v(0.9em)
    }
  }
}

#each-piece((i, it) => {
  set page(
    paper: "a4", margin: (x: 20mm, top: 20mm, bottom: 34mm), footer-descent: 6mm,
    footer: {
      set text(size: 15pt)
      set par(leading: 0.3em)
      line(length: 100%, stroke: 1pt + hair)
      v(-1.5mm)
      grid(
        columns: (1fr, auto), column-gutter: 6mm, align: (left + horizon, right + horizon),
        { fitted((14pt, 13pt, 12pt, 11pt, 10pt), lines: 2, it.community); block(above: 2mm, text(size: 12pt, fill: soft)[#if english [Printed #it.printed, #folio(i, english: true)] else [#it.printed 印，#folio(i)]]) },
        [#if english [Call] else [咨询电话] #text(size: 22pt, strong(it.phone))],
      )
    },
  )
  strip(it.to, english: english)
  // Up to two points smaller, never under twenty, where that saves a page.
  layout(area => {
    let sizes = (0, 1, 2).map(less => calc.max(20, it.points - less) * 1pt)
    let size = sizes.find(s => measure(width: area.width, block(width: area.width, blocks(it, s))).height <= area.height)
    blocks(it, if size == none { sizes.first() } else { size })
  })
  last(i)
})
