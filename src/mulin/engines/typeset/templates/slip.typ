#import "paper.typ": *

#let roll = pieces.first().paper == "roll"
#let deep = if roll { black } else { bamboo }
#let quiet = if roll { black } else { soft }
#let small = if roll { 10.5pt } else { 12pt }
#let main = if roll { 11.5pt } else { 13pt }

// For whoever reads no Chinese: the same in small English, behind the Chinese.
#let also(it, words) = if it.english { text(size: if roll { 8pt } else { 9.5pt }, fill: quiet)[ #words] }

#let head(it) = {
  grid(
    columns: (1fr, auto), column-gutter: 4mm, align: (left + horizon, right + horizon),
    fitted((15pt, 14pt, 13pt, 12pt, 11pt, 10pt), lines: 2, strong(it.community)),
    box(fill: deep, inset: (x: 2.4mm, y: 1.5mm), radius: 0.8mm, text(size: 12pt, fill: white, strong[登记回执#if it.english [ Receipt]])),
  )
  v(2.2mm)
  line(length: 100%, stroke: 1.2pt + deep)
}

#let number(it) = {
  mark("number")
  text(size: small, fill: quiet)[编号（可告知他人）#also(it)[Reference number, not secret]]
  v(2mm)
  title((33pt, 30pt, 27pt, 25pt, 23pt, 21pt, 19pt, 17pt, 15pt, 13pt, 11pt, 9pt), it.number)
  v(2.2mm)
  fitted((small, small - 0.5pt, small - 1pt, small - 1.5pt), { set text(cjk-latin-spacing: none); it.said })
  if it.reissued { v(1.8mm); text(size: small, strong[补发：原回执的查询码已作废。]) }
}

#let about(it) = {
  if it.door != "" {
    v(2.4mm)
    mark("door")
    fitted((main + 2pt, main, main - 2pt), lines: 2, leading: 0.4em)[送到：#strong(it.door)]
  }
  if it.about != "" {
    v(2.4mm)
    fitted((main, main - 1pt, main - 2pt), lines: 3, leading: 0.4em)[事由：#it.about]
  }
}

#let promise(it) = if it.answer_by != none or it.next_step != "" { block(
  width: 100%, inset: (x: 3.6mm, y: 3.6mm), radius: 1.2mm,
  stroke: if roll { 1.4pt + black } else { 1pt + bamboo }, fill: if roll { none } else { tint },
  {
    if it.answer_by != none {
      text(size: main)[最迟]
      v(2.2mm)
      fitted((33pt, 30pt, 27pt, 25pt, 23pt, 21pt, 19pt, 17pt), {
        set text(cjk-latin-spacing: none)
        strong(it.answer_by.day)
        text(size: 0.6em)[#h(0.6em)#it.answer_by.weekday]
      })
      v(2.2mm)
      text(size: main)[前答复您。#also(it)[reply due #it.answer_by.english]]
    }
    if it.next_step != "" { v(2mm); fitted((main, main - 1pt, main - 2pt), lines: 3, leading: 0.4em, it.next_step) }
  },
) }

#let ring(it, sizes) = {
  text(size: small)[咨询电话#also(it)[Enquiries]]
  v(2mm)
  fitted(sizes, strong(it.phone))
  if it.hours != "" { v(1.8mm); fitted((small, small - 1pt, small - 2pt), lines: 2, text(fill: quiet, it.hours)) }
}

#let scan(it) = {
  text(size: small)[扫码查询办理进度#also(it)[Scan to check progress]]
  v(1.6mm)
  text(size: if roll { 9pt } else { 10pt }, fill: quiet, it.link)
}

// What the secret is good for. It fills the band that the flap covers.
#let uses(it) = {
  set text(size: main)
  text(size: small, fill: quiet)[查询码的用途#also(it)[rate, correct, withdraw]]
  v(1fr)
  let use(verb, words) = grid(columns: (3.6em, 1fr), strong(verb), words)
  use([评价], [办好后，请您评价是否解决。])
  v(1fr)
  use([更正], [记录有误，可以更正。])
  v(1fr)
  use([撤回], [不再反映，可以撤回。])
  v(1fr)
}

#let fold(it) = {
  mark("fold")
  let dots = line(length: 100%, stroke: (paint: quiet, thickness: 1.2pt, dash: "dotted"))
  grid(
    columns: (1fr, auto, 1fr), column-gutter: 2mm, align: horizon,
    dots, text(size: 9.5pt, fill: quiet)[沿虚线向上折，盖住查询码#also(it)[fold up]], dots,
  )
}

#let flap(it) = {
  let secret = {
    text(size: small)[查询码（请保密）#also(it)[Code, keep private]]
    v(3mm)
    mark("secret")
    mono(text(size: if roll { 33pt } else { 36pt }, strong[#it.secret.first()#h(0.45em)#it.secret.last()]))
  }
  let keep(small) = {
    text(size: small)[评价、更正、撤回时使用，请勿告诉他人。]
    if it.handed_to != "" { v(2.4mm); fitted((small, small - 1pt, small - 2pt), lines: 3, leading: 0.4em)[交给：#it.handed_to] }
  }
  if roll { secret; v(3.4mm); keep(small) } else { grid(columns: (auto, 1fr), column-gutter: 8mm, secret, keep(11pt)) }
}

// The flap below the fold covers what stands right above it, and that is never something one needs when it is folded.
#let band(it, height) = {
  mark("band")
  line(length: 100%, stroke: 0.6pt + if roll { black } else { hair })
  v(3mm)
  block(width: 100%, height: height, uses(it))
  fold(it)
  v(3.4mm)
  block(width: 100%, flap(it))
}

// As high as what the fold brings over it: the flap, and the margin at the foot of the paper.
#let foot = if roll { 4mm } else { 8mm }
#let flap-height(it, width) = measure(width: width, block(width: width, flap(it))).height
#let band-height(flap) = calc.max((flap + foot).mm() + 1, 30) * 1mm

#let on-roll(it) = layout(area => {
  head(it)
  v(4mm)
  number(it)
  about(it)
  v(4.4mm)
  promise(it)
  v(4.8mm)
  ring(it, (27pt, 25pt, 23pt, 21pt, 19pt, 17pt, 15pt, 13pt, 11pt))
  v(4.8mm)
  if it.qr != none {
    let gap = quiet-zone(it.qr, 25mm)
    grid(columns: (25mm, 1fr), column-gutter: gap, align: horizon, qr(it.qr, 25mm), scan(it))
    v(4.8mm)
  }
  mark("public-end")
  band(it, band-height(flap-height(it, area.width)))
})

#let half-page-public(it) = {
  head(it)
  v(5mm)
  number(it)
  about(it)
  v(4.4mm)
  promise(it)
  v(5mm)
  let phone = ring(it, (32pt, 30pt, 28pt, 25pt, 23pt, 21pt, 19pt, 17pt, 15pt, 13pt, 11pt))
  beside-qr(it.qr, 26mm, { phone; if it.qr != none { v(3mm); scan(it) } })
}

// Half a page has a bottom: what is too long for it is set a little smaller as a whole.
#let on-half-page(it) = block(width: 148.5mm, height: 210mm, inset: (x: 14mm, top: 10mm, bottom: foot), layout(area => {
  let flap = flap-height(it, area.width)
  let free = area.height - flap - band-height(flap) - 9.5pt - 9.4mm // the line of the fold, and the gaps
  let drawn(k) = block(width: area.width / k, half-page-public(it))
  let k = (1, 0.94, 0.88, 0.82, 0.76, 0.7, 0.64).find(k => measure(width: area.width / k, drawn(k)).height * k <= free)
  let k = if k == none { 0.58 } else { k }
  if k == 1 { drawn(1) } else { scale(k * 100%, origin: top + left, reflow: true, drawn(k)) }
  mark("public-end")
  v(1fr)
  band(it, band-height(flap))
}))

#show: paper.with(face: "sans", size: main, leading: 0.42em, fill: if roll { black } else { ink })
#show: plain
#set par(spacing: 0pt)
#set block(spacing: 0pt)

#set page(width: 80mm, height: auto, margin: (x: 4mm, top: 5mm, bottom: foot)) if roll
#set page(paper: "a4", flipped: true, margin: 0pt) if not roll

#if roll {
  for (i, it) in pieces.enumerate() {
    if i > 0 { pagebreak() }
    on-roll(it)
  }
} else {
  for (n, pair) in pieces.chunks(2).enumerate() {
    if n > 0 { pagebreak() }
    place(top, dx: 148.5mm, line(start: (0pt, 0pt), end: (0pt, 210mm), stroke: (paint: soft, thickness: 0.6pt, dash: "dashed")))
    grid(columns: (148.5mm, 148.5mm), ..pair.map(on-half-page))
  }
}
