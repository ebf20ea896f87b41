// The blocks of posters and records; every measure is in em, so that one size decides.

#import "paper.typ": *

#let sides = (left: left, center: center, right: right)
#let lined = block(width: 100%, height: 1.5em, above: 0pt, below: 0pt, stroke: (bottom: 0.06em + soft))
#let tones = (good: (bamboo, tint), plain: (soft, rgb("#f6f3ec")), warm: (warm, rgb("#fbeee3")))

#let paras(texts) = for each in texts { par(each) }

#let head-of(it) = block(above: 1.5em, below: 0.75em, sticky: true, width: 100%, {
  grid(
    columns: (0.3em, 1fr), column-gutter: 0.5em, align: horizon,
    block(width: 0.3em, height: 1.15em, fill: bamboo),
    sans(text(size: 1.12em, heading(level: 2, text(fill: bamboo, strong(it.text))))),
  )
})

// Two short facts share a line of a boxed table.
#let paired(rows, large) = {
  let most = if large { 8 } else { 13 }
  let short(fact) = fact != none and fact.at(1).len() == 1 and fact.at(1).first().clusters().len() <= most
  let found = ()
  let n = 0
  while n < rows.len() {
    let two = short(rows.at(n)) and short(rows.at(n + 1, default: none))
    found.push(if two { (rows.at(n), rows.at(n + 1)) } else { (rows.at(n),) })
    n += if two { 2 } else { 1 }
  }
  found
}

#let facts(it, boxed) = {
  let large = it.large
  set par(first-line-indent: 0pt, justify: false, leading: 0.5em, spacing: 0.5em)
  let name-of(name) = sans(text(fill: bamboo, strong(name)))
  let value-of(value) = if value.len() == 0 { lined } else if large { strong(paras(value)) } else { paras(value) }
  // The names take the width of the longest, within a third of the line.
  let body = layout(area => {
    let wide = calc.min(calc.max(..it.rows.map(((name, _)) => measure(sans(strong(name))).width)), area.width / 3)
    block(above: 0.9em, below: 0.9em, width: 100%, if boxed {
      table(
        columns: (wide + 1.4em, 1fr, wide + 1.4em, 1fr), inset: (x: 0.7em, y: 0.6em), stroke: 0.05em + soft,
        align: (left + horizon,) * 4,
        ..paired(it.rows, large).map(row => row.map(((name, value)) => (
          table.cell(fill: rgb("#f6f3ec"), name-of(name)),
          table.cell(colspan: if row.len() == 1 { 3 } else { 1 }, value-of(value)),
        ))).flatten(),
      )
    } else {
      grid(
        columns: (wide, 1fr), column-gutter: 1em, row-gutter: 0.75em, align: (left + top, left + top),
        ..it.rows.map(((name, value)) => (name-of(name), value-of(value))).flatten(),
      )
    })
  })
  if large { text(size: 1.3em, body) } else { body }
}

#let points(it) = for (n, point) in it.points.enumerate(start: 1) {
  block(above: 0.7em, below: 0pt, width: 100%, breakable: point.note.map(t => t.len()).sum(default: 0) > 600, grid(
    columns: (1.5em, 1fr), column-gutter: 0.5em, align: (center + top, left + top),
    box(width: 1.45em, height: 1.45em, fill: bamboo, radius: 50%, align(center + horizon, sans(text(size: 0.8em, fill: white, strong(str(n)))))),
    {
      set par(first-line-indent: 0pt, leading: 0.45em, spacing: 0.5em)
      block(above: 0.22em, below: 0pt, strong(point.text))
      if point.note.len() > 0 { block(above: 0.5em, text(size: 0.86em, fill: soft, paras(point.note))) }
    },
  ))
}

#let listing(it, crowded) = {
  set text(font: fonts.sans, size: 0.88em, cjk-latin-spacing: none)
  set par(first-line-indent: 0pt, justify: false, leading: 0.4em)
  let written = it.row_mm >= 12
  // A strut gives a row to write in its height, and lets it grow round a long text.
  let high(cell) = if written { grid(columns: (0pt, 1fr), block(height: (it.row_mm - 2) * 1mm), cell) } else { cell }
  // A table of a vote stays whole.
  block(above: 0.9em, below: 0.9em, width: 100%, breakable: it.rows.len() > 6 or written, table(
    columns: it.columns.map(c => c.share * 1fr),
    inset: (x, y) => (x: 0.5em, y: if written and y > 0 { 1mm } else if crowded or it.rows.len() > 12 { 0.4em } else { 0.55em }), // a long one keeps to its page
    align: (x, y) => horizon + sides.at(it.columns.at(x).align),
    fill: (x, y) => if y == 0 { bamboo } else if calc.even(y) and not written { rgb("#f6f3ec") },
    stroke: (x, y) => if written { 0.06em + soft } else { (bottom: 0.05em + hair) },
    table.header(repeat: true, ..it.columns.map(c => text(fill: white, strong(c.title)))),
    ..it.rows.map(row => (high(row.first()), ..row.slice(1)).map(cell => table.cell(breakable: false, cell))).flatten(),
  ))
}

#let framed(it) = {
  let (edge, fill) = tones.at(it.tone)
  block(
    above: 1em, below: 1em, width: 100%, breakable: false, fill: fill, stroke: (left: 0.3em + edge), inset: (x: 1em, y: 0.9em),
    {
      set par(first-line-indent: 0pt, justify: false, leading: 0.5em, spacing: 0.6em)
      sans(text(size: 1.14em, fill: if it.tone == "plain" { ink } else { edge }, strong(paras(it.text))))
      if it.note.len() > 0 { block(above: 0.7em, paras(it.note)) }
    },
  )
}

#let bars(it) = block(above: 0.7em, below: 0.9em, width: 100%, breakable: it.rows.len() > 8, {
  set text(font: fonts.sans, size: 0.88em, cjk-latin-spacing: none)
  set par(first-line-indent: 0pt, justify: false, leading: 0.4em, spacing: 0.5em)
  for (name, percent, says) in it.rows {
    block(above: 0pt, below: 0.5em, width: 100%, breakable: false, grid(
      columns: (32%, 1fr, 2.6em, 6.6em), column-gutter: 0.6em, align: (left + horizon, left + horizon, right + horizon, left + horizon),
      name,
      layout(area => rect(width: calc.max(0.1em.to-absolute(), area.width * percent / 100), height: 0.85em, fill: bamboo, stroke: none)),
      strong[#percent%],
      text(size: 0.85em, fill: soft, says),
    ))
  }
  if it.note != "" { block(above: 0.3em, text(size: 0.85em, fill: soft, it.note)) }
})

#let signing(it) = block(above: 1.8em, below: 0.6em, width: 100%, sticky: true, grid(
  columns: (1fr, 1fr), column-gutter: 2em, row-gutter: 1.6em,
  ..it.who.map(name => grid(columns: (auto, 1fr), column-gutter: 0.4em, align: bottom, [#name], lined)),
))

// Who to turn to: her face, or the first character of her name where there is none.
#let faces(it) = for one in it.people {
  let side = 3.1em
  let face = if one.photo.len() > 0 {
    box(width: side, height: side, radius: 50%, clip: true, image(bytes(one.photo), width: side, height: side, fit: "cover", alt: one.name))
  } else {
    box(width: side, height: side, radius: 50%, fill: tint, align(center + horizon, sans(text(size: 1.5em, fill: bamboo, strong(one.name.clusters().first())))))
  }
  block(above: 0.8em, below: 0.8em, width: 100%, breakable: false, grid(
    columns: (side, 1fr), column-gutter: 0.9em, align: (left + horizon, left + horizon), face,
    {
      set par(first-line-indent: 0pt, justify: false, leading: 0.42em, spacing: 0.42em)
      block(below: 0.4em, { text(size: 1.25em, strong(one.name)); h(0.6em); sans(text(size: 0.9em, fill: bamboo, one.role)) })
      for line in one.lines { block(above: 0pt, below: 0.35em, line) }
    },
  ))
}

#let code(it) = block(above: 0.9em, below: 0.9em, width: 100%, breakable: false, fill: rgb("#f6f3ec"), inset: 0.8em, {
  set par(first-line-indent: 0pt, justify: false, leading: 0.15em)
  // Never so large that a line would have to break.
  context {
    let size = calc.min(text.size * 0.85, 11.5pt)
    show raw: set text(font: fonts.mono, size: size, cjk-latin-spacing: none, ligatures: false)
    raw(it.text, block: true)
  }
})

// A short paragraph stays on the page of the table that it introduces, and the last two on that of the signatures.
#let leads-on(blocks, n) = {
  let kind(step) = if 0 <= n + step and n + step < blocks.len() { blocks.at(n + step).kind }
  let signed = kind(1) == "signing" or (kind(1) == "paragraph" and kind(2) == "signing")
  (signed or (kind(-1) == "heading" and kind(1) == "table")) and blocks.at(n).text.clusters().len() <= 400
}

#let draw(blocks, boxed: false, crowded: false) = for (n, it) in blocks.enumerate() {
  if it.kind == "heading" { head-of(it) }
  else if it.kind == "paragraph" and leads-on(blocks, n) { block(width: 100%, sticky: true, breakable: false, par(it.text)) }
  else if it.kind == "paragraph" { par(it.text) }
  else if it.kind == "facts" { facts(it, boxed) }
  else if it.kind == "points" { points(it) }
  else if it.kind == "table" { listing(it, crowded) }
  else if it.kind == "bars" { bars(it) }
  else if it.kind == "framed" { framed(it) }
  else if it.kind == "code" { code(it) }
  else if it.kind == "faces" { faces(it) }
  else { signing(it) }
}
