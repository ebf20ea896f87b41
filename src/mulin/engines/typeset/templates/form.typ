#import "paper.typ": *

#show: paper.with(face: "sans", size: 12pt, leading: 0.5em)
#show: plain

#let english = pieces.first().english
#let tick = box(width: 4.4mm, height: 4.4mm, stroke: 0.9pt + ink, radius: 0.6mm, baseline: 0.7mm)
#let rule = block(width: 100%, height: 9.6mm, above: 0pt, below: 0pt, stroke: (bottom: 0.7pt + soft))

#let asked(n, it) = {
  strong[#if n != none [#n　]#it.label]
  let hint = if it.kind == "choice" { if english { if it.many { "choose any" } else { "choose one" } } else if it.many { "可多选" } else { "单选" } } else { it.hint }
  if hint != "" { text(size: 0.83em, fill: soft)[　#hint] }
}

#let field(n, it) = block(width: 100%, above: 5.4mm, below: 0pt, breakable: it.kind == "choice" or it.at("lines", default: 1) > 12, {
  let beside = it.kind == "blank" and it.lines == 1
  if not beside { block(below: 0pt, sticky: true, asked(n, it)) }
  if beside {
    context if measure(asked(n, it)).width < 80mm { // room enough is left to write
      v(-3mm)
      grid(columns: (auto, 1fr), column-gutter: 3mm, align: bottom, pad(bottom: 1.5mm, asked(n, it)), rule)
    } else {
      block(below: 0pt, sticky: true, asked(n, it))
      rule
    }
  } else if it.kind == "blank" {
    for _ in range(it.lines) { rule }
  } else if it.kind == "choice" {
    v(3mm)
    set par(leading: 0.85em)
    context for each in it.options {
      let option = [#tick#h(2mm)#each]
      if measure(option).width < 75mm { box(option); h(8mm, weak: false); sym.zws } else { block(above: 3mm, below: 3mm, grid(columns: (auto, 1fr), column-gutter: 2mm, tick, each)) }
    }
  } else {
    block(width: 100%, height: it.mm * 1mm, above: 3mm, stroke: 0.7pt + soft, radius: 1mm)
  }
})

// A short form is set large, for old eyes and hands: whatever still leaves it on one page.
#let sheet(it) = {
  strip(it.to, english: english)
  grid(
    columns: (1fr, 24mm), column-gutter: 10mm, align: (left + top, right + top),
    {
      text(size: 0.92em, fill: bamboo, strong(it.community))
      v(2mm)
      title((26pt, 23pt, 20pt, 17pt, 15pt), lines: 2, it.title)
      v(2mm)
      for each in it.intro { par(each) }
    },
    {
      qr(it.qr, 24mm)
      block(above: 2mm, width: 24mm, align(center, fitted((11pt, 10pt, 9pt, 8pt, 7pt, 6pt), mono(strong(it.code)))))
    },
  )
  v(1mm)
  line(length: 100%, stroke: 0.6pt + hair)
  for (n, each) in it.fields.enumerate(start: 1) { field(if it.numbered { n }, each) }
}

#each-piece((i, it) => {
  set page(
    paper: "a4", margin: (x: 20mm, top: 18mm, bottom: 32mm), footer-descent: 6mm,
    footer: {
      line(length: 100%, stroke: 1pt + bamboo)
      v(-1mm)
      set par(leading: 0.35em)
      fitted((12pt, 11pt, 10pt, 9pt), lines: 2)[#strong(if english [Hand this in at: ] else [填好后：])#it.hand_in]
      v(-0.5mm)
      grid(
        columns: (1fr, auto), column-gutter: 6mm, align: (left + horizon, right + horizon),
        text(size: 10pt)[#if english [Need help? Call #text(size: 13pt, strong(it.phone)) and we will fill it in for you.] else [如需代填，请拨打 #text(size: 13pt, strong(it.phone))。]],
        text(size: 9.5pt, fill: soft)[#it.code　#folio(i, english: english)],
      )
    },
  )
  context {
    let sized(size) = { set text(size: size); sheet(it) }
    let size = (16pt, 14pt).find(s => measure(width: 170mm, sized(s)).height <= 240mm)
    sized(if size == none { 12pt } else { size })
  }
  last(i)
})
