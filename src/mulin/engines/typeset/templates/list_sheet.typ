#import "paper.typ": *

#show: paper.with(face: "sans", size: 10.5pt, leading: 0.45em)
#show: plain

#let sides = (left: left, center: center, right: right)

#let listing(it) = {
  let inset = 1.6mm
  let blank = it.columns.map(_ => [])
  // Each row's number stands on a strut, which gives the row its least height.
  let numbered(n) = block(height: it.row_mm * 1mm - 2 * inset, align(horizon, text(fill: soft, str(n))))
  let rows = it.rows + range(it.blank_rows).map(_ => blank)
  // A row stays whole unless it would fill half a page.
  let whole(row) = it.columns.zip(row).all(((c, cell)) => type(cell) != str or cell.clusters().len() * 3.7 / (c.mm - 4) < 20)
  let cells(row) = row.map(cell => table.cell(breakable: not whole(row), cell))
  set text(number-width: "tabular")
  table(
    columns: (it.number_mm * 1mm, ..it.columns.map(c => c.mm * 1mm)),
    inset: (x: 2mm, y: inset),
    align: (x, y) => horizon + if x == 0 { right } else { sides.at(it.columns.at(x - 1).align) },
    fill: (x, y) => if y == 0 { bamboo } else if calc.even(y) { rgb("#f6f3ec") },
    stroke: (x, y) => if it.row_mm >= 12 { 0.5pt + hair } else { (bottom: 0.5pt + hair) },
    table.header(repeat: true, text(fill: white, size: 9pt, it.number_head), ..it.columns.map(c => text(fill: white, strong(c.title)))),
    ..rows.enumerate(start: 1).map(((n, row)) => (numbered(n), ..cells(row))).flatten(),
    ..if it.total.len() > 0 { (table.hline(stroke: 1pt + ink), [], ..it.total.map(strong)) },
  )
}

#each-piece((i, it) => {
  set page(
    paper: "a4", flipped: it.lying, margin: (x: 18mm, top: 16mm, bottom: 20mm), footer-descent: 6mm,
    footer: {
      set text(size: 9pt, fill: soft)
      line(length: 100%, stroke: 0.4pt + hair)
      v(-0.6mm)
      grid(columns: (1fr, auto), column-gutter: 6mm, fitted((9pt, 8pt, 7pt))[#if it.english [#it.community, #telephone(it)] else [#it.community　#telephone(it)]], folio(i, english: it.english))
    },
  )
  grid(
    columns: if it.qr == none { (1fr, auto) } else { (1fr, auto, 20mm) }, column-gutter: 8mm,
    align: (left + bottom, right + bottom, right + top),
    title((20pt, 18pt, 16pt, 14pt), lines: 2, balanced: true, it.title),
    block(width: 62mm, align(right, {
      set text(fill: soft, cjk-latin-spacing: none)
      set block(spacing: 1.4mm)
      fitted((10pt, 9pt, 8pt, 7pt), lines: 2, it.community)
      parbreak()
      text(size: 9.5pt, it.day)
    })),
    ..if it.qr != none {
      ({
        qr(it.qr, 20mm)
        block(above: 1.4mm, width: 20mm, align(center, { set par(leading: 0.3em); text(size: 7.5pt, fill: soft, it.scan) }))
      },)
    },
  )
  v(1mm)
  line(length: 100%, stroke: 1.6pt + bamboo)
  v(1mm)
  for each in it.intro { par(each) }
  v(1mm)
  listing(it)
  last(i)
})
