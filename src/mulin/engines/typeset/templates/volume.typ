#import "paper.typ": *

#show: paper.with(face: "serif", size: 11.5pt, leading: 0.62em)

#let margin-width = 33mm

#let front(it) = {
  set par(justify: false)
  v(52mm)
  align(center, {
    roofs(16mm, fill: bamboo)
    v(9mm)
    title((46pt, 38pt, 32pt, 26pt, 20pt), lines: 2, it.title)
    v(7mm)
    block(width: 40mm, line(length: 100%, stroke: 1.6pt + bamboo))
    v(7mm)
    fitted((24pt, 20pt, 16pt, 13pt), it.period)
    v(30mm)
    fitted((20pt, 17pt, 14pt, 11pt), lines: 2, it.writer)
    v(4mm)
    fitted((15pt, 13pt, 11pt, 9pt), lines: 2, text(fill: soft, it.community))
    v(9mm)
    set text(size: 11pt, fill: soft)
    for each in it.about { block(above: 0pt, below: 0.6em, width: 80%, each) }
  })
  place(bottom + center, block(width: 82%, stroke: 0.5pt + hair, radius: 1mm, inset: 4mm, sans({
    set text(size: 9.5pt, fill: soft)
    set par(leading: 0.5em)
    if it.found != "" { it.found; linebreak() }
    if it.english [#it.community, #telephone(it)] else [#it.community　#telephone(it)]
  })))
  pagebreak()
}

#let noted(i, it, note) = {
  [#metadata(none)#label("noted-" + str(i))]
  block(above: 0pt, below: 1.1em, breakable: not note.whole, grid(
    columns: (margin-width, 1fr), column-gutter: 5mm,
    {
      set text(font: fonts.sans, size: 9pt, fill: soft)
      set par(justify: false, leading: 0.4em, spacing: 0.55em)
      v(0.16em)
      strong(text(fill: bamboo, note.place))
      if note.time != "" { par(note.time) }
      for each in note.margin { par(each) }
    },
    {
      set par(spacing: 0.62em)
      for each in note.text { par(each) }
      for more in note.later {
        block(above: 0.9em, below: 0.9em, inset: (left: 3.5mm), stroke: (left: 1.2pt + hair), {
          block(above: 0pt, below: 0.55em, sticky: true, sans(text(size: 9pt, fill: soft, more.when)))
          for each in more.text { par(each) }
        })
      }
    },
  ))
}

// Every place with the pages its notes begin on; `starts` are those of all notes, in their order.
#let places(i, it) = context {
  let starts = query(label("noted-" + str(i))).map(each => counter(page).at(each.location()).first())
  set text(font: fonts.sans, size: 9.5pt)
  set par(justify: false, leading: 0.45em, spacing: 0.75em, hanging-indent: 1em)
  columns(3, gutter: 7mm, for each in it.places {
    par[#strong(each.name)　#each.notes.map(n => str(starts.at(n, default: 0))).dedup().join(if it.english [, ] else [、])]
  })
}

#each-piece((i, it) => {
  set page(
    paper: "a4", margin: (x: 18mm, top: 24mm, bottom: 22mm), header-ascent: 7mm, footer-descent: 7mm,
    header: context if counter(page).get().first() > 1 {
      set text(font: fonts.sans, size: 9pt, fill: soft)
      grid(columns: (1fr, auto), column-gutter: 6mm, fitted((9pt, 8pt, 7pt))[#it.title　#it.period], fitted((9pt, 8pt, 7pt, 6pt), it.writer))
      v(-1.6mm)
      line(length: 100%, stroke: 0.4pt + hair)
    },
    footer: context if counter(page).get().first() > 1 {
      set text(font: fonts.sans, size: 9pt, fill: soft)
      align(center, folio(i, english: it.english))
    },
  )
  front(it)
  for month in it.months {
    block(above: 2.2em, below: 1.1em, sticky: true, sans(text(size: 17pt, fill: bamboo, heading(level: 2, month.name))))
    for day in month.days {
      block(above: 2.1em, below: 0.9em, sticky: true, width: 100%, stroke: (bottom: 0.5pt + hair), inset: (bottom: 1.4mm), sans(text(size: 12pt, heading(level: 3, day.name))))
      for note in day.notes { noted(i, it, note) }
    }
  }
  pagebreak()
  block(above: 0pt, below: 1.3em, sans(text(size: 17pt, fill: bamboo, heading(level: 2, if it.english [By place] else [地点索引]))))
  places(i, it)
  last(i)
})
