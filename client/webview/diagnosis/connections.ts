/**
 * Draws which nodes are connected: as a ring of nodes or groups, or as a matrix if there are too many. A text list repeats the information.
 */
import { html, nothing, svg, type TemplateResult } from 'lit';
import type { Point } from '../../../core/text/svg';
import { type Connections, connectionsOf, describeView, type Link, type LinkState, type NodeGroup } from '../../../doctor/connections';
import type { NodeView } from '../../../doctor/diagnosis';
import { nodeRadius, pointTowards, ringOf, shortNames } from './layout';

const maxRingGroups = 6;
/** A matrix with more rows is labelled with numbers only. */
const maxNamedRows = 12;
/** A longer node list starts collapsed. */
const maxExpandedGroups = 9;

const legends: Readonly<Record<LinkState, string>> = {
  connected: 'connected',
  'one-way': 'one-way: sees, but is not seen',
  missing: 'missing',
  unconfirmed: 'seen; its view is unknown',
};

export function connectionsView(nodes: readonly NodeView[]): TemplateResult {
  const connections = connectionsOf(nodes);
  const { groups, summary } = connections;
  const list = html`<ol class="plain node-list">${groups.map((group) => groupItem(group, connections))}</ol>`;
  return html`<section class="card connections">
    <h2>Who sees whom</h2>
    <p>${summary}</p>
    ${groups.length <= maxRingGroups ? ringView(connections) : matrixView(connections)}
    ${groups.length <= maxExpandedGroups ? list : html`<details class="fold"><summary><h3>The view of each node</h3></summary>${list}</details>`}
  </section>`;
}

const diagramAriaLabel = ({ summary }: Connections): string => `${summary} The list below gives the view of each node.`;

function groupLabels(groups: readonly NodeGroup[]): readonly string[] {
  const singles = groups.filter(({ nodes }) => nodes.length === 1);
  const names = shortNames(singles.map(({ nodes }) => nodes[0]?.name ?? ''));
  return groups.map(
    (group) => names[singles.indexOf(group)] ?? `${group.nodes.length} nodes${group.answered && !group.meshed ? ', apart' : ''}`,
  );
}

function ringView(connections: Connections): TemplateResult {
  const { groups, links } = connections;
  const { width, height, places } = ringOf(groups.length);
  const labels = groupLabels(groups);
  const placeOf = ({ number }: NodeGroup) => places[number - 1] ?? { x: 0, y: 0, isAbove: false };
  const states = (Object.keys(legends) as LinkState[]).filter((state) => links.some((link) => link.state === state));
  const nodeShape = (group: NodeGroup) => {
    const { x, y, isAbove } = placeOf(group);
    const { length } = group.nodes;
    return svg`<g class="member ${group.answered ? '' : 'silent'}">
      ${length > 1 ? svg`<circle cx=${x} cy=${y} r=${nodeRadius + 3} />` : nothing}
      <circle cx=${x} cy=${y} r=${nodeRadius} />
      <text class="label" x=${x} y=${y + 4.5}>${group.number}</text>
      <text class="name" x=${x} y=${isAbove ? y - nodeRadius - 8 : y + nodeRadius + 17}>${labels[group.number - 1]}</text>
    </g>`;
  };
  return html`<svg class="ring" viewBox="0 0 ${width} ${height}" role="img" aria-label=${diagramAriaLabel(connections)}>
      ${links.map(({ from, to, state }) => {
        const [start, end] = [placeOf(from), placeOf(to)];
        return linkShape(pointTowards(start, end, nodeRadius + 5), pointTowards(end, start, nodeRadius + 5), state);
      })}
      ${groups.map(nodeShape)}
    </svg>
    ${legendView(states.map((state) => [linkShape({ x: 1, y: 7 }, { x: 31, y: 7 }, state), legends[state]]))}`;
}

/** Draws a link. Each state has its own shape, so that colour is never the only cue. */
function linkShape(start: Point, end: Point, state: Link['state']): TemplateResult {
  const angle = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  // Place the cross off-centre, because a ring's diagonals intersect in the middle.
  const cross = length * (length > 60 ? 0.42 : 0.5);
  return svg`<g class="edge ${state}" transform="translate(${start.x} ${start.y}) rotate(${angle})">
    <line x2=${length} />
    ${state === 'one-way' || state === 'unconfirmed' ? svg`<path class="head" d="M${length} 0l-9 -4.5v9z" />` : nothing}
    ${state === 'missing' ? svg`<path class="cross" d="M${cross - 4} -4l8 8m0 -8l-8 8" />` : nothing}
  </g>`;
}

function matrixView(connections: Connections): TemplateResult {
  const { groups, sees } = connections;
  const margin = 22;
  const labels = groups.length <= maxNamedRows ? groupLabels(groups) : [];
  const side = labels.length > 0 ? 226 : 336;
  const cell = (side - margin) / groups.length;
  const step = cell >= 17 ? 1 : 5 * Math.ceil(4 / cell);
  const at = ({ number }: NodeGroup) => margin + (number - 1) * cell;
  const stateOf = (from: NodeGroup, to: NodeGroup) => {
    const forth = sees(from, to);
    return forth === undefined ? 'unknown' : forth ? 'sees' : sees(to, from) ? 'one-way' : 'blind';
  };
  const square = (x: number, y: number, size: number) => `M${x + 0.5} ${y + 0.5}h${size - 1}v${size - 1}h${1 - size}z`;
  const shapes = {
    sees: (x: number, y: number, size: number) => square(x + size / 3, y + size / 3, Math.max(2.5, size / 3)),
    blind: square,
    'one-way': (x: number, y: number, size: number) => `M${x + 0.5} ${y + 0.5}h${size - 1}v${size - 1}z`,
    unknown: (x: number, y: number, size: number) => `M${x} ${y + size / 2 - 0.75}h${size}v1.5h${-size}z`,
  };
  const cells = (state: keyof typeof shapes) =>
    groups
      .flatMap((from) => groups.flatMap((to) => (from !== to && stateOf(from, to) === state ? shapes[state](at(to), at(from), cell) : [])))
      .join('');
  const texts = {
    sees: 'the row sees the column',
    blind: 'does not see it',
    'one-way': 'one-way: is seen by it only',
    unknown: 'view unknown',
  };
  const drawn = (['sees', 'blind', 'one-way', 'unknown'] as const)
    .map((state) => ({ state, path: cells(state) }))
    .filter(({ path }) => path !== '');
  return html`<svg class="matrix" viewBox="0 0 340 ${side}" role="img" aria-label=${diagramAriaLabel(connections)}>
      ${drawn.map(({ state, path }) => svg`<path class="cell ${state}" d=${path} />`)}
      ${labels.map((label, index) => svg`<text class="name row-name" x=${side + 6} y=${margin + (index + 0.5) * cell + 4}>${label}</text>`)}
      ${groups
        .filter(({ number }) => number % step === 0)
        .map(
          (group) => svg`<text class="name" x=${at(group) + cell / 2} y=${margin - 7}>${group.number}</text>
            <text class="name" x=${margin / 2 - 1} y=${at(group) + cell / 2 + 4}>${group.number}</text>`,
        )}
    </svg>
    ${legendView(drawn.map(({ state }) => [svg`<path class="cell ${state}" d=${shapes[state](18, 1, 12)} />`, texts[state]]))}`;
}

function legendView(entries: readonly (readonly [shape: TemplateResult, text: string])[]): TemplateResult | typeof nothing {
  if (entries.length === 0) return nothing;
  return html`<p class="legend" aria-hidden="true">${entries.map(([shape, text]) => html`<span><svg viewBox="0 0 32 14">${shape}</svg>${text}</span>`)}</p>`;
}

function groupItem(group: NodeGroup, connections: Connections): TemplateResult {
  const { nodes, number, answered } = group;
  const [first] = nodes;
  const noteCounts = new Map<string, NodeView[]>();
  for (const node of nodes) for (const note of node.notes) noteCounts.set(note, [...(noteCounts.get(note) ?? []), node]);
  const noteView = ([note, having]: readonly [string, readonly NodeView[]]) => {
    const who =
      having.length === nodes.length ? '' : `${having.length > 2 ? `${having.length} nodes` : having.map(({ name }) => name).join(', ')}: `;
    return html`<p class="quiet">${who}${note}</p>`;
  };
  const notes = [...noteCounts].map(noteView);
  const isLong = nodes.length > 1 && notes.length > 4;
  return html`<li>
    <span class="number ${answered ? '' : 'silent'}">${number}</span>
    <div>
      ${
        nodes.length === 1
          ? html`<p class="node-name">${first?.name}</p>`
          : html`<details>
              <summary>${nodes.length} nodes${isLong ? ', with notes' : ''}</summary>
              <ul class="plain">${nodes.map(
                ({ name, notes: own }) =>
                  html`<li><span class="node-name">${name}</span>${own.length > 0 ? html` <span class="quiet">${own.join('; ')}</span>` : nothing}</li>`,
              )}</ul>
            </details>`
      }
      <p>${describeView(group, connections, (other) => `#${other.number}`)}</p>
      ${isLong ? nothing : notes}
    </div>
  </li>`;
}
