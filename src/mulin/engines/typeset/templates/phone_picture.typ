// The page is 288 pt wide, so on a phone of 390 px its 14 pt letters are 19 px high.
#import "paper.typ": *

#let margin = 18pt
#show: paper.with(face: "sans", size: 14pt, leading: 0.5em)
#set page(width: 4in, height: auto, margin: (x: margin, top: 14pt, bottom: margin), fill: white)
#set par(justify: false)
#set text(cjk-latin-spacing: none)
#show regex("\d\d:\d\d–\d\d:\d\d"): box

#let head(it) = block(width: 100%, fill: bamboo, outset: (x: margin, top: 14pt), inset: (bottom: 14pt), below: 16pt, {
  set text(fill: white)
  grid(columns: (auto, 1fr), column-gutter: 9pt, align: horizon, roofs(22pt), fitted((17pt, 15pt, 13pt), lines: 2, strong(it.community)))
})

#let facts(it) = block(width: 100%, fill: tint, inset: 12pt, radius: 6pt, above: 14pt, for (label, value) in it.facts {
  block(above: 12pt, below: 5pt, text(size: 12pt, fill: soft, label))
  block(above: 0pt, strong(value.join(linebreak())))
})

#let foot(it) = block(above: 16pt, beside-qr(it.qr, 88pt, gap: 2pt, {
  if it.qr != none { text(fill: bamboo, strong(it.scan.join(linebreak()))) }
  for line in it.foot { block(above: 6pt, text(size: 11.5pt, fill: soft, line)) }
}))

#each-piece((i, it) => {
  pagebreak(weak: true)
  head(it)
  block(below: 9pt, text(fill: bamboo, strong(it.kind)))
  title((24pt, 21pt, 18pt), lines: 3, leading: 0.35em, it.title)
  for part in it.text { block(above: 11pt, part) }
  if it.facts.len() > 0 { facts(it) }
  foot(it)
})
