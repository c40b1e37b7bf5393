/** A chart with its legend and its text alternative. */
import { escapeXml, text } from '../text/svg';
import { chartOf, describeMark, describeSpan, type NumberedStep } from './chart';
import { markKinds, positionedAt, spanBar, spanKinds } from './shapes';
import type { Mark, Scene, SpanKind } from './types';

export function figureOf(scene: Scene, steps: readonly NumberedStep[], title: string): string {
  const { namesNotDrawn } = scene;
  const more = namesNotDrawn === 1 ? '1 more name was watched and is' : `${namesNotDrawn} more names were watched and are`;
  return `<figure>${chartOf(scene, steps, `${title}. The same follows as text.`)}<figcaption>${legendOf(scene)}${
    namesNotDrawn > 0 ? `<p>${more} not drawn.</p>` : ''
  }<details><summary>Timeline as text</summary>${timelineAsText(scene)}</details></figcaption></figure>`;
}

/** Renders a legend of the span and mark kinds that occur in the scene. */
function legendOf({ cuts, lanes, summaries }: Scene): string {
  const rows = [...summaries, ...lanes.flatMap((lane) => lane.rows)];
  const kindsOf = (spans: readonly { readonly kind: string }[]) => new Set(spans.map(({ kind }) => kind));
  const shown = kindsOf([...cuts, ...lanes.flatMap(({ states, marks }) => [...states, ...marks]), ...rows.flatMap(({ spans }) => spans)]);
  const blamed = kindsOf(rows.flatMap(({ spans }) => spans.filter(({ isBlamed }) => isBlamed)));
  const entry = (kind: string, shape: string, meaning: string): string =>
    shown.has(kind)
      ? `<li><svg${blamed.has(kind) ? ' class="blamed"' : ''} width="22" height="20" aria-hidden="true">${shape}</svg>${meaning}</li>`
      : '';
  const spans = (Object.keys(spanKinds) as SpanKind[]).map((kind) => {
    const { meaning, glyph } = spanKinds[kind];
    if (kind === 'shares' && shown.has('many')) return '';
    if (kind === 'silent' || kind === 'closed') return entry(kind, `<path class="wall ${kind}" d="M0 10h22"/>`, meaning);
    return entry(kind, spanBar(kind, 1, 20, 10) + (glyph ? text(11, 14, glyph, `on on-${kind}`, 'middle') : ''), meaning);
  });
  const marks = (Object.keys(markKinds) as Mark['kind'][]).map((kind) =>
    entry(kind, positionedAt(11, 10, markKinds[kind].shape), markKinds[kind].meaning),
  );
  return `<ul class="legend" aria-label="Legend">${[...spans, ...marks].join('')}</ul>`;
}

function timelineAsText({ cuts, lanes, summaries }: Scene): string {
  const entries: readonly (readonly [string, readonly string[]])[] = [
    ['Links', cuts.map(describeSpan)],
    ...lanes.flatMap(({ node, states, marks, rows }) => [
      [`Node ${node}`, [...states.map(describeSpan), ...marks.map(describeMark)]] as const,
      ...rows.map(({ title, spans }) => [`Node ${node}, ${title}`, spans.map(describeSpan)] as const),
    ]),
    ...summaries.map(({ title, spans }) => [`Cluster, ${title}`, spans.map(describeSpan)] as const),
  ];
  const items = entries.map(([title, lines]) =>
    lines.length > 0 ? `<dt>${escapeXml(title)}</dt><dd>${escapeXml(lines.join('; '))}</dd>` : '',
  );
  return `<dl>${items.join('')}</dl>`;
}
