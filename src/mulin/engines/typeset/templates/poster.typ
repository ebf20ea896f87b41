#import "wall.typ": *
#import "blocks.typ": draw

#let k = wall-k(pieces.first())
#show: paper.with(face: "serif", size: 16pt * k, leading: 0.6em)

#let words(it, size, crowded: false) = {
  set text(size: size)
  set par(first-line-indent: (amount: 2em, all: true), spacing: 0.8em)
  draw(it.blocks, crowded: crowded)
}

#let head(it, tight) = {
  band(it, k)
  v(if tight { 8mm } else { 13mm } * k)
  wall-title(it, k)
  v(if tight { 6mm } else { 9mm } * k)
}

// The last try before a second page: a small title, and less air in tables and above the signature.
#let crowded(it, size) = {
  band(it, k)
  v(5mm * k)
  block(above: 0pt, below: 0pt, width: 100%, wall-title(it, k * 0.6))
  words(it, size, crowded: true)
  signature(it, size * 0.9, k, gap: 1)
}

// On one page, in print as large as the page allows; longer posters run on in 13 point.
#let body(it) = layout(area => {
  let high(part) = measure(width: area.width, block(width: area.width, part)).height
  let sizes = (21pt, 20pt, 19pt, 18pt, 17pt, 16pt, 15pt, 14pt, 13pt, 12pt).map(s => s * k)
  if it.dense and k > 1 { sizes += (16pt, 15pt, 14pt, 13pt, 12pt) }
  // Measured whole: between the head and the words there is the space the first of them asks for.
  let whole(tight, s) = { head(it, tight); words(it, s); signature(it, s * 0.9, k) }
  let fits(tight) = sizes.find(s => high(whole(tight, s)) <= area.height - 1mm)
  let loose = fits(false)
  let tight = loose == none or loose < 15pt * k
  let size = if tight { fits(true) } else { loose }
  let least = if size == none and it.dense { (13pt, 12pt).find(s => high(crowded(it, s)) <= area.height - 1mm) }
  if size != none { whole(tight, size) }
  else if least != none { crowded(it, least) }
  else { whole(tight, if it.dense { 13pt } else { 13pt * k }) }
})

#each-piece((i, it) => hanging(i, it, k, body(it)))
