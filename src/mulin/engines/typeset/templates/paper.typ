// What all paper shares: colours, faces, the mark, and a few ways to fit text into its place.
// Everything printed comes from `content`, which is data; no template evaluates a string.

#let content = json(bytes(sys.inputs.content))
#let fonts = content.fonts
#let pieces = content.pieces

#let ink = rgb("#1d2a27")
#let soft = rgb("#4f5d59")
#let hair = rgb("#c9c1b3")
#let look = content.at("look", default: (:))
#let bamboo = rgb(look.at("main", default: "#0f5a50"))
#let tint = rgb(look.at("tint", default: "#e8f1ed"))
#let gold = rgb(look.at("gold", default: "#f1cf94"))
#let warm = rgb("#a93d18")

// A place without a telephone prints the public hotline, which must not pass for its own.
#let telephone(it) = {
  let names = if it.phone == "12345" { ("public hotline", "政务服务热线") } else { ("phone", "电话") }
  [#names.at(if it.english { 0 } else { 1 }) #it.phone]
}

// Every line box is one em high, so that leading and spacing are the gaps one sees.
#let paper(face: "serif", size: 11pt, leading: 0.7em, fill: ink, body) = {
  set document(title: content.title, date: none, author: ())
  set text(
    font: fonts.at(face), size: size, fill: fill, lang: "zh", region: "cn", fallback: false,
    top-edge: 0.88em, bottom-edge: -0.12em, overhang: false,
  )
  set par(leading: leading, spacing: leading, justify: true, linebreaks: "optimized")
  // Quotation marks within Latin text are narrow there, wide in Chinese.
  show regex("\p{Latin}’|“[ -~’]+”"): set text(features: ("pwid",))
  show regex("\S·"): it => box(it) // a middle dot never begins a line
  show heading: it => block(above: 0pt, below: 0pt, it.body)
  body
  [#context [#metadata(here().page()) <end>]]
}

#let sans(body) = text(font: fonts.sans, body)
#let mono(body) = text(font: fonts.mono, body)
#let plain(body) = { set par(justify: false, first-line-indent: 0pt); body }

// A place that a test, or a worker's preview, wants to find again.
#let mark(name) = context [#metadata((name: name, page: here().page(), y: here().position().y.pt())) <mark>]

// The text of a piece of content, as far as it is text.
#let text-of(body) = {
  if type(body) == str { body }
  else if body.has("text") { body.text }
  else if body.has("children") { body.children.map(text-of).join(" ") }
  else if body.has("child") { text-of(body.child) }
  else if body.has("body") { text-of(body.body) }
  else { " " }
}

// The largest of the sizes at which a text takes at most so many lines, or at most so much height, and no word sticks
// out; the smallest takes what it needs.
#let fitted(sizes, lines: 1, leading: 0.3em, most: none, balanced: false, body) = layout(area => {
  // `measure` sees the styles outside, so each trial carries its own.
  let dressed(size) = {
    set par(leading: leading, justify: false, first-line-indent: 0pt)
    text(size: size, body)
  }
  let high(size, width) = measure(width: width, block(width: width, dressed(size))).height
  // Widths grow with the size, so one measurement at 10 points tells them all; that keeps a run of slips quick.
  let found = text-of(body)
  let words = if found == none { () } else { found.matches(regex("[!-,.-~\\p{Latin}]{6,}")).map(m => m.text) }
  let widest = calc.max(0pt, ..words.map(word => measure(text(size: 10pt, weight: 700, word)).width))
  let whole = if lines == 1 and most == none { measure(dressed(10pt)).width }
  let fits(size) = {
    let factor = size / 10pt
    if whole != none { whole * factor <= area.width + 0.1pt } else {
      let allowed = if most == none { size * lines + leading.em * size * (lines - 1) + 0.5pt } else { most }
      widest * factor <= area.width and high(size, area.width) <= allowed
    }
  }
  let size = sizes.find(fits)
  let size = if size == none { sizes.last() } else { size }
  if balanced {
    // The narrowest measure that takes no more lines: no last line of two characters.
    let most = high(size, area.width) + 0.1pt
    block(width: range(10, 21).map(n => n * 5% * area.width).find(w => high(size, w) <= most), dressed(size))
  } else { dressed(size) }
})

// A heading set as large as its place allows; its text stays plain, so that the outline of the PDF can name it.
#let title(sizes, lines: 1, leading: 0.3em, level: 1, balanced: false, body) = {
  show heading: it => block(above: 0pt, below: 0pt, width: 100%, fitted(sizes, lines: lines, leading: leading, balanced: balanced, strong(it.body)))
  heading(level: level, body)
}

// The mark of whose sheet it is; two roofs side by side where nobody has chosen one. Gold stands on the colour.
#let roofs(height, fill: gold) = if "mark" in look {
  let side = height * 1.25
  box(height: side, width: side, image(
    bytes(if fill == gold { look.reversed } else { look.mark }), format: "svg", width: side, alt: "标志",
  ))
} else { box(height: height, width: height * 1.25, {
  let h = height
  place(curve(
    fill: fill,
    curve.move((0pt, 0.42 * h)), curve.line((0.35 * h, 0.08 * h)), curve.line((0.625 * h, 0.34 * h)),
    curve.line((0.9 * h, 0.08 * h)), curve.line((1.25 * h, 0.42 * h)), curve.line((1.25 * h, 0.94 * h)),
    curve.line((1.02 * h, 0.94 * h)), curve.line((1.02 * h, 0.64 * h)), curve.line((0.8 * h, 0.64 * h)),
    curve.line((0.8 * h, 0.94 * h)), curve.line((0.45 * h, 0.94 * h)), curve.line((0.45 * h, 0.64 * h)),
    curve.line((0.23 * h, 0.64 * h)), curve.line((0.23 * h, 0.94 * h)), curve.line((0pt, 0.94 * h)),
    curve.close(),
  ))
}) }

// A QR code, and the four modules of white it needs around it.
#let qr(drawing, side) = image(bytes(drawing.svg), format: "svg", width: side, height: side, alt: "二维码")
#let quiet-zone(drawing, side) = 4 * side / drawing.modules

// Words with a QR code to their right, or over the whole width if there is no code.
#let beside-qr(drawing, side, words, gap: 0pt) = if drawing == none { block(words) } else {
  grid(
    columns: (1fr, side), column-gutter: quiet-zone(drawing, side) + gap, align: (left + horizon, right + horizon),
    words, qr(drawing, side),
  )
}

// A run of pieces numbers each one's pages afresh: `last` closes a piece, `folio` says where a page stands in it.
// Whom a sheet is for, on a strip in the upper margin that is torn off at the door.
#let strip(to, english: false) = if to != "" {
  place(top + left, dy: -13mm, block(width: 100%, inset: (bottom: 1.6mm), stroke: (bottom: (thickness: 0.6pt, dash: "dashed", paint: soft)), text(size: 10pt, {
    strong(to)
    text(fill: soft, if english [: tear off this strip before you hand it over] else [　送达时，请沿虚线撕下此条])
  })))
}

#let last(i) = [#metadata(none)#label("last-" + str(i))]
#let folio(i, english: false) = context {
  let most = counter(page).at(label("last-" + str(i))).first()
  if english [page #counter(page).get().first() of #most] else [第 #counter(page).get().first() 页，共 #most 页]
}
#let each-piece(draw) = for (i, it) in pieces.enumerate() {
  counter(page).update(1)
  draw(i, it)
}
