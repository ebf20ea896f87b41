// What hangs on the wall: the band at the head, and the foot with the telephone, the day's code and the QR code.
// `k` is 1 on A4 and the square root of 2 on A3.

#import "paper.typ": *

#let wall-margin = 24mm
#let wall-k(it) = if it.paper == "A3" { calc.sqrt(2) } else { 1 }

#let band(it, k) = block(
  width: 100%, fill: bamboo, outset: (x: wall-margin * k, top: 20mm * k), inset: (bottom: 9mm * k), below: 0pt,
  {
    set text(fill: white, font: fonts.sans)
    let what = strong(text(fill: gold, tracking: 0.12em, it.kind))
    layout(area => grid(
      columns: (auto, 1fr, calc.min(measure(text(size: 24pt * k, what)).width, area.width * 0.45)), column-gutter: 4mm * k,
      align: (left + horizon, left + horizon, right + horizon),
      roofs(11mm * k),
      fitted((24pt * k, 21pt * k, 18pt * k, 15pt * k, 13pt * k), lines: 2, strong(it.community)),
      fitted((24pt * k, 21pt * k, 18pt * k, 15pt * k), lines: 2, what),
    ))
  },
)

#let foot(i, it, k) = {
  let english = it.at("english", default: false)
  set text(font: fonts.sans, size: 10.5pt * k)
  set par(leading: 0.45em, justify: false)
  line(length: 100%, stroke: 0.8pt * k + bamboo)
  v(1mm * k)
  beside-qr(
    it.qr, 22mm * k,
    {
      fitted((17pt * k, 15pt * k, 13pt * k, 11pt * k), if english [Requests and enquiries: call #strong(it.phone)] else [咨询或反映问题，请拨打 #strong(it.phone)])
      v(0.6mm * k)
      if it.day_code != "" [#if english [Daily check code] else [当日校验码] #text(fill: ink, font: fonts.mono, size: 1.3em, strong(it.day_code))#h(1fr)]
      set text(fill: soft)
      linebreak()
      if it.qr != none {
        fitted((10.5pt * k, 9pt * k, 8pt * k), { let scan = it.at("scan", default: ""); if scan != "" [#scan#if english [: ] else [：]#it.link] else { it.link } })
      }
      v(0.4mm * k)
      [#if it.number != "" [#if english [Reference number] else [编号] #it.number　]#folio(i, english: english)]
    },
  )
}

#let running-head(it, k) = context if counter(page).get().first() > 1 {
  set text(font: fonts.sans, size: 10.5pt * k, fill: soft)
  fitted((10.5pt * k, 9pt * k, 8pt * k), [#it.community　#it.kind　#it.title.join()#if it.at("english", default: false) [ (continued)] else [（续）]])
}

#let signature(it, size, k, gap: 2.4) = block(width: 100%, above: calc.min(size, 21pt * k) * gap, breakable: false, align(right, {
  set text(size: calc.min(size.pt(), 18 * k) * 1pt)
  set par(justify: false, leading: 0.5em)
  block(width: 75%, it.signed)
  block(above: 0.8em, { set text(cjk-latin-spacing: none); it.day })
}))

// Above large words the title grows too, as long as each of its lines stays one line.
#let wall-title(it, k, words: 0pt) = {
  let longest = calc.max(..it.title.map(line => line.clusters().len()))
  let grown = (72pt, 60pt, 52pt, 44pt).filter(s => s * k <= words * 2 and s * longest <= 210mm - 2 * wall-margin)
  align(center, title(
    (grown + (38pt, 34pt, 30pt, 27pt, 25pt, 23pt)).map(s => s * k), lines: calc.max(if it.at("dense", default: false) { 1 } else { 3 }, it.title.len()), leading: 0.4em,
    balanced: true, it.title.join(linebreak()),
  ))
}

#let hanging(i, it, k, body) = {
  set page(
    paper: lower(it.paper), margin: (x: wall-margin * k, top: 20mm * k, bottom: 46mm * k), footer-descent: 9mm * k,
    header-ascent: 7mm * k, header: running-head(it, k), footer: foot(i, it, k),
  )
  body
  last(i)
}
