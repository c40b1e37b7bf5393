/** Draws the selected design under a partition, with whether each side can read and write: as stated, or as a drill measured it. */
import { html, nothing, svg, type TemplateResult } from 'lit';
import type { Tone } from '../../../core/picture/look';
import type { Point } from '../../../core/text/svg';
import type { Answers } from '../../../design/decide/questions';
import type { CapAnswer, Lesson } from '../../../design/decide/types';
import { exampleSentences } from '../../../design/show/answer';
import { toneIcon } from '../parts';
import type { DecidedPage } from './model';
import { measuredLayoutOf, type Operation, partitionLayoutOf, type Side } from './partition-layout';

const width = 280;
const height = 104;
const middle = { x: width / 2, y: height / 2 };
/** A side with more nodes is drawn as a ring of this many, with the real count in the centre. */
const maxDrawnNodes = 7;
const defaultNodeCount = 3;
const operations: readonly Operation[] = ['reads', 'writes'];

export function partitionFigure({ decision, selected, answers, evaluation, trial }: DecidedPage): TemplateResult {
  const { guarantee } = selected;
  const measured = measuredLayoutOf(guarantee, trial?.run);
  const { caption: cut, sides } = measured ?? partitionLayoutOf(guarantee, answers.nodes ?? defaultNodeCount, evaluation.quorum.voters);
  const caption = answers.nodes === undefined && !measured ? `e.g. ${cut}` : cut;
  const { service } = guarantee;
  // A design without shared state has no reads or writes to show, only that each side keeps working.
  if (!guarantee.sides && service === undefined && sides.length > 1 && decision.capChoice?.answer === 'continue' && !decision.chosen)
    return choiceFigure(answers, 'continue');
  const described = sides.flatMap(({ name, text, stated }) => {
    const cells = text && operations.map((what) => (stated?.[what] ? `${text[what]} (stated: ${stated[what]})` : text[what]));
    return cells ? [`${name}: ${cells.join('. ')}.`] : [];
  });
  const alternative = [`${caption}.`, ...(service === undefined ? [] : [`The data is in ${service}.`]), ...described].join(' ');
  return figure(
    caption,
    alternative,
    html`${drawing(sides, service, answers)} ${guarantee.sides ? html`<div class="sides">${sides.map(sideView)}</div>` : nothing}`,
  );
}

/** Draws the CAP choice where no design fits it, with the lesson's example if there is one. */
export function lessonFigure({ decision: { capChoice, nothingFits }, answers }: DecidedPage): TemplateResult | typeof nothing {
  return capChoice ? choiceFigure(answers, capChoice.answer, nothingFits?.lesson?.example) : nothing;
}

function choiceFigure(answers: Answers, choice: CapAnswer, example?: Lesson['example']): TemplateResult {
  const writing = { reads: 'stale', writes: 'accepted' } as const;
  const minority = choice === 'continue' ? writing : ({ reads: 'fail', writes: 'fail' } as const);
  const nodes = Math.max(choice === 'continue' ? 2 : 3, answers.nodes ?? defaultNodeCount);
  const { caption, sides } = partitionLayoutOf({ sides: { majority: writing, minority } }, nodes, undefined);
  const labels = example?.sides ?? (choice === 'continue' ? ['Goes on alone', 'Goes on alone'] : ['Goes on', 'Refuses writes']);
  return figure(
    nodes === answers.nodes ? caption : `e.g. ${caption}`,
    example ? exampleSentences(example).join(' ') : `${caption}. One side: ${labels[0]}. Other side: ${labels[1]}.`,
    html`${example ? html`<p><span class="badge">${example.before}</span></p>` : nothing}
      ${drawing(sides, undefined, answers)}
      <div class="sides">${labels.map((label) => html`<strong>${label}</strong>`)}</div>
      ${example ? html`<p class="outcome">${toneIcon('bad')} <strong>${example.outcome}</strong></p>` : nothing}`,
  );
}

function figure(caption: string, alternative: string, content: TemplateResult): TemplateResult {
  return html`<div class="cut">
    <div class="card frame" role="img" aria-label=${alternative}><p class="note">${caption}</p>${content}</div>
  </div>`;
}

function drawing(sides: readonly Side[], service: string | undefined, { network }: Answers): TemplateResult {
  return html`<svg aria-hidden="true" viewBox="0 0 ${width} ${height}">${drawNodesAndLinks(sides, service, network !== 'none')}</svg>`;
}

function drawNodesAndLinks(sides: readonly Side[], service: string | undefined, connected: boolean): TemplateResult {
  const store = service === undefined ? undefined : { x: sides[0]?.nodes === 0 ? width / 4 : 28, y: middle.y };
  const centres = sides.length === 1 ? [middle.x] : [store ? 96 : width / 4, (3 * width) / 4];
  const groups = sides.map((side, index) => {
    const centre = { x: centres[index] ?? middle.x, y: middle.y };
    return { ...side, centre, points: pointsOnRing(Math.min(side.nodes, maxDrawnNodes), centre, store && index === 0 ? 26 : 36) };
  });
  const [left = [], right = []] = groups.map(({ points }) => points);
  const pairs = (from: readonly Point[], to: readonly Point[]) => from.flatMap((one) => to.map((other) => [one, other] as const));
  // Link only neighbours on a side too large to draw in full: its nodes need not form a full mesh.
  const links = groups.flatMap(({ points, nodes }) =>
    points.flatMap((one, index) => pairs([one], nodes > maxDrawnNodes ? [points.at(index - 1) ?? one] : points.slice(index + 1))),
  );
  const nearest = (points: readonly Point[]) => [...points].sort((a, b) => Math.abs(a.x - middle.x) - Math.abs(b.x - middle.x)).slice(0, 2);
  const working = store ? pairs([store], left) : connected ? links : [];
  const broken = store ? pairs([store], nearest(right)) : connected ? pairs(nearest(left), nearest(right)) : [];
  const wire = (kind: string) => (ends: readonly [Point, Point]) =>
    svg`<line class=${kind} x1=${ends[0].x} y1=${ends[0].y} x2=${ends[1].x} y2=${ends[1].y} />`;
  return svg`
    ${working.map(wire('wire'))} ${broken.map(wire('wire broken'))}
    ${sides.length > 1 ? ['gap', 'break'].map((kind) => svg`<path class=${kind} d="M${middle.x + 3} 2 l-7 20 l8 20 l-8 20 l8 20 l-7 20" />`) : nothing}
    ${store ? svg`<path class="store" d="M${store.x - 16} ${store.y - 13} v26 a16 6 0 0 0 32 0 v-26 a16 6 0 0 0 -32 0 a16 6 0 0 0 32 0" />` : nothing}
    ${groups.map(
      ({ points, access, nodes, centre }) => svg`
        ${points.map(({ x, y }) => svg`<circle class="node ${access?.writes.replaceAll(' ', '-') ?? ''}" cx=${x} cy=${y} r=${points.length > 4 ? 7 : 10} />`)}
        ${nodes > maxDrawnNodes ? svg`<text class="total" x=${centre.x} y=${centre.y + 4}>${nodes.toLocaleString('en')}</text>` : nothing}`,
    )}
  `;
}

/** Points on a circle, the first at the top. */
function pointsOnRing(count: number, centre: Point, halfWidth: number): readonly Point[] {
  if (count === 1) return [centre];
  const halfHeight = count === 2 ? 26 : 36;
  // A triangle extends further above its centre than below, so shift it down.
  const top = count === 3 ? centre.y + halfHeight / 4 : centre.y;
  return Array.from({ length: count }, (_, index) => {
    const angle = (2 * Math.PI * index) / count;
    return { x: centre.x + halfWidth * Math.sin(angle), y: top - halfHeight * Math.cos(angle) };
  });
}

const toneByAccess: Readonly<Record<NonNullable<Side['access']>[Operation], Tone>> = {
  current: 'good',
  accepted: 'good',
  stale: 'caution',
  buffered: 'caution',
  fail: 'bad',
  'too few calls': 'caution',
};

function sideView({ name, access, text, stated }: Side): TemplateResult {
  const difference = (what: Operation) =>
    stated?.[what] ? html`<strong class="stated callout bad">Stated: ${stated[what]}</strong>` : nothing;
  return html`<div class="side">
    <strong>${name}</strong>
    ${access ? operations.map((what) => html`<span>${toneIcon(toneByAccess[access[what]])} ${text?.[what]} ${difference(what)}</span>`) : nothing}
  </div>`;
}
