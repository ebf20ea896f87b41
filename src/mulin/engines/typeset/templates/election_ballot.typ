#import "paper.typ": *

#show: paper.with(face: "sans", size: 12pt, leading: 0.55em)
#show: plain
#set par(spacing: 0pt)
#set block(spacing: 0pt)
#set page(paper: "a4", margin: (x: 16mm, top: 10mm, bottom: 12mm))

#let wide = 178mm

// The largest of the sizes at which the words fit. Unlike `fitted`, it leaves nothing to measure on each page.
#let sized(sizes, width, most, words, leading: 0.2em) = {
  let at(size) = block(width: width, { set par(leading: leading); text(size: size, words) })
  let size = sizes.find(size => measure(at(size)).height <= most)
  at(if size == none { sizes.last() } else { size })
}

// As few columns as leave every line room for a pen, so that a ballot is always one page.
#let body(it, height) = {
  let room = height - 10.5mm * it.contests.len()
  let rows(across) = it.contests.map(one => calc.ceil((one.names.len() + one.blanks) / across)).sum()
  let across = (1, 2, 3).find(n => room / rows(n) >= 11mm)
  let across = if across == none { 4 } else { across }
  let high = calc.min(18mm, room / rows(across))
  // All names have one size, which leaves room for a note below; only a name that does not fit is smaller.
  let noted = it.contests.any(one => one.names.any(name => name.last() != ""))
  let size = calc.min(22pt, high * if noted { 0.42 } else { 0.55 }, 44pt / across)
  let mark = calc.min(24mm, 36mm / across)
  let entry(number, words) = grid(
    columns: (8mm, 1fr, mark), rows: high, align: (center + horizon, left + horizon, center),
    stroke: 0.8pt + ink, inset: (x: 1.5mm), text(size: 10pt, fill: soft, number), words, [],
  )
  let width = (wide + 3mm) / across - 14mm - mark
  let shrunk(size, most, words) = sized((1, 0.85, 0.7, 0.6, 0.5).map(part => size * part), width, most, words)
  let named(name, note) = if note == "" { shrunk(size, high - 1.5mm, strong(name)) } else {
    stack(spacing: high * 0.07, shrunk(size, high * 0.43, strong(name)), shrunk(calc.min(12pt, size * 0.75), high * 0.44, note))
  }
  for one in it.contests {
    block(above: 4mm, below: 2.2mm, text(size: 14pt, strong(one.title)))
    let printed = one.names.map(((n, name, note)) => entry(str(n), named(name, note)))
    grid(columns: (1fr,) * across, column-gutter: 3mm, ..printed, ..(entry("", text(size: 9pt, fill: soft, it.write_in)),) * one.blanks)
  }
}

#let ballot(it) = {
  let rule = sized((13pt, 12pt, 11pt, 10pt), wide, 24mm, leading: 0.55em, it.rule)
  block(above: 7mm, height: 26mm, grid(
    columns: (1fr, 24mm), column-gutter: 4mm,
    { sized((15pt, 13pt, 11pt, 9pt), wide - 28mm, 12mm, it.election); v(4mm); text(size: 26pt, strong(it.title)); text(size: 15pt)[　#it.vote] },
    box(width: 24mm, height: 24mm, stroke: (paint: soft, thickness: 0.6pt, dash: "dotted"), align(center + horizon, text(size: 9pt, fill: soft, it.seal))),
  ))
  block(above: 3mm, rule)
  body(it, 213mm - measure(rule).height)
}

// Ballots that differ only in their stubs are measured once.
#context for (n, it) in pieces.enumerate() {
  if n > 0 { pagebreak() }
  block(width: 100%, height: 22mm, stroke: (bottom: (paint: soft, thickness: 0.8pt, dash: "dashed")), grid(
    columns: (1fr, auto), rows: 20mm, column-gutter: 4mm, align: (left + horizon, right + horizon),
    text(size: 9pt)[#it.election　#it.vote　#it.number \ #text(fill: soft, it.tear)], text(size: 16pt, strong(it.stub)),
  ))
  ballot(it + (stub: ""))
}
