#import "paper.typ": *

#show: paper.with(face: "sans", size: 9pt, leading: 0.35em)
#show: plain
#set par(spacing: 0pt)
#set block(spacing: 0pt)
#set page(paper: "a4", margin: (x: 19.4mm, y: 13.5mm), background: context {
  // Cut marks stand outside the cards.
  for n in range(3) {
    let x = 19.4mm + n * 85.6mm
    place(dx: x, dy: 5mm, line(angle: 90deg, length: 6mm, stroke: 0.4pt))
    place(dx: x, dy: 286mm, line(angle: 90deg, length: 6mm, stroke: 0.4pt))
  }
  for n in range(6) {
    let y = 13.5mm + n * 54mm
    place(dx: 8mm, dy: y, line(length: 8mm, stroke: 0.4pt))
    place(dx: 194mm, dy: y, line(length: 8mm, stroke: 0.4pt))
  }
})

#let card(it) = block(width: 85.6mm, height: 54mm, stroke: 0.3pt + hair, breakable: false, {
  block(width: 100%, height: 13mm, fill: bamboo, inset: (x: 5mm), align(horizon, grid(
    columns: (auto, 1fr, auto), column-gutter: 2mm, align: horizon,
    roofs(5.6mm),
    fitted((12pt, 11pt, 10pt, 9pt, 8pt, 7pt, 6pt, 5pt), most: 10mm, text(fill: white, strong(it.community))),
    text(size: if it.english { 9.5pt } else { 12pt }, fill: gold, strong(it.title)),
  )))
  block(width: 100%, height: 41mm, inset: (x: 5mm, top: 5mm, bottom: 4.5mm), grid(
    columns: (1fr, 25mm), column-gutter: quiet-zone(it.qr, 25mm), rows: (1fr,),
    grid(
      rows: (1fr, auto),
      fitted((22pt, 20pt, 18pt, 16pt, 14pt, 12pt, 10.5pt, 9pt, 8pt, 7pt, 6.5pt, 6pt), most: 11mm, strong(it.name)),
      {
        fitted((10pt, 9pt, 8pt, 7pt))[#text(fill: soft, if it.english [Card] else [卡号]) #it.number]
        if it.valid_to != "" { v(1.4mm); fitted((8.5pt, 7.5pt, 6.5pt), text(fill: soft)[#if it.english [Valid until] else [有效期至] #it.valid_to]) }
        v(2.6mm)
        text(size: 8.5pt, fill: soft, if it.english [If you need anything, call] else [服务电话])
        v(1mm)
        fitted((15pt, 14pt, 13pt, 12pt, 11pt, 10pt, 9pt, 8pt), text(fill: bamboo, strong(it.phone)))
      },
    ),
    grid(
      rows: (1fr, auto), align: (right + top, right + bottom),
      qr(it.qr, 25mm),
      if it.english { text(size: 6.5pt, fill: soft)[Found? Please return it] } else { text(size: 7.5pt, fill: soft)[捡到请交社区] },
    ),
  ))
})

#for (n, page-of) in pieces.chunks(10).enumerate() {
  if n > 0 { pagebreak() }
  grid(columns: (85.6mm, 85.6mm), rows: 54mm, ..page-of.map(card))
}
