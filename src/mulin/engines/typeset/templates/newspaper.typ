#import "paper.typ": content, fonts, ink

// A newspaper: every mark comes with its place. Lines were broken before, so nothing flows here.
#let grid = content.grid
#let unit = grid.times * 1pt
#let watched = sys.inputs.at("watched", default: "") != ""

#set document(title: content.title, date: none, author: ())
#set page(width: grid.width * unit, height: grid.height * unit, margin: 0pt)
#set text(
  font: fonts.serif, size: grid.size * unit, fill: ink, lang: "zh", region: "cn", fallback: false,
  top-edge: 0.88em, bottom-edge: -0.12em, overhang: false, kerning: false, ligatures: false,
)
#set par(
  leading: (grid.pitch - grid.size) * unit, spacing: (grid.pitch - grid.size) * unit, justify: true, linebreaks: "simple",
)
#show heading: it => block(above: 0pt, below: 0pt, it.body)

#let full = linebreak(justify: true)

// Where the last line of a run came to stand, for a test.
#let foot(it) = if watched {
  context [#metadata((it.y + (it.lines.len() - 1) * grid.pitch, here().position().y / unit)) <foot>]
}

// A paragraph, or the part of one that stands in this column; a part that goes on is flush to its end.
#let run(it) = {
  if it.indent > 0 { h(it.indent * 1em) }
  for (order, line) in it.lines.enumerate() {
    line
    if order < it.lines.len() - 1 { linebreak(justify: not line.ends-with(" ")) } // a loose line is not stretched
  }
  foot(it)
  if not it.closes and not it.lines.last().ends-with(" ") { full }
}

// A mark within a headline: at that size the empty half of its square would look like a hole.
#let closer(it) = {
  let (first, last) = it.text.clusters()
  first + h(-0.3em) + last
}

#let words(it) = {
  set text(font: fonts.at(it.face), size: it.size * unit, weight: if it.bold { 700 } else { 400 }, fill: rgb(it.colour))
  set par(justify: false, leading: it.leading * 1em)
  set align((left: left, center: center, right: right).at(it.align))
  show heading: set text(size: it.size * unit, weight: 700) // a heading is larger than its surroundings otherwise
  let body = it.lines.join(linebreak())
  if it.level > 0 {
    show regex("[，、：；。？！”》）]\p{Han}|\p{Han}[“《（]"): closer
    heading(level: it.level, body)
  } else { body }
}

#let draw(it) = {
  if it.kind == "text" and "size" in it { words(it) }
  else if it.kind == "text" { run(it) }
  else if it.kind == "head" {
    set text(font: fonts.sans, fill: rgb(it.colour))
    show heading: set text(size: grid.size * unit, weight: 700)
    set par(justify: false)
    heading(level: 3, it.lines.join(linebreak()))
  }
  else if it.kind == "quote" { set text(weight: 700, fill: rgb(it.colour)); it.lines.join(linebreak()) }
  else if it.kind == "jump" { set text(font: fonts.sans, size: 0.9em, fill: rgb(it.colour)); align(right, it.lines.first()) }
  else if it.kind == "photo" { image(bytes(it.svg), format: "svg", width: it.w * unit, height: it.h * unit, alt: it.alt) }
  else if it.kind == "rule" { rect(width: it.w * unit, height: it.h * unit, fill: rgb(it.colour)) }
  else if it.kind == "panel" { rect(width: it.w * unit, height: it.h * unit, fill: rgb(it.colour).lighten(92%)) }
}

#for (number, marks) in content.pages.enumerate() {
  if number > 0 { pagebreak() }
  for it in marks { place(top + left, dx: it.x * unit, dy: it.y * unit, block(width: it.w * unit, draw(it))) }
}
