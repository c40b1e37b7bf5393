/** The simulator's controls for faults and requests. Each adds a step at the instant that is shown. */
import { html, nothing, type TemplateResult } from 'lit';
import { describeOffset, describeRequest } from '../../../design/simulate/describe';
import { describeNode } from '../../../design/simulate/draw';
import { isBlocked, isCut } from '../../../design/simulate/links';
import { nextRequest } from '../../../design/simulate/scenario-for';
import type { Frame, NodeName, NodeView, Scenario, Step } from '../../../design/simulate/types';

export interface Controls {
  readonly scenario: Scenario;
  /** The playback position, in milliseconds from the start of the run. */
  readonly at: number;
  readonly frame: Frame;
  /** Whether links are cut and healed one direction at a time. */
  readonly oneWay: boolean;
  add(...steps: readonly Step[]): void;
  setOneWay(on: boolean): void;
}

/** Toggles the clicked link. In one-way mode, clicks cycle through: open, a→b cut, b→a cut, open. */
export function clickLink(event: Event, controls: Controls): void {
  const [a, b] = (event.target as Element).closest('[data-link]')?.getAttribute('data-link')?.split(' ') ?? [];
  if (a === undefined || b === undefined) return;
  const { frame, oneWay } = controls;
  const wasOpen = !isCut(frame, a, b);
  setLink(controls, a, b, wasOpen, oneWay ? !wasOpen && !isBlocked(frame, b, a) : wasOpen);
}

/** Adds steps that set the link's state: `forward` blocks a→b, and `backward` blocks b→a. */
function setLink({ at, add, frame }: Controls, a: NodeName, b: NodeName, forward: boolean, backward: boolean): void {
  const heal: Step = { at, do: 'heal', link: [a, b] };
  if (forward === backward) add(forward ? { at, do: 'cut', link: [a, b] } : heal);
  else add(...(isCut(frame, a, b) ? [heal] : []), { at, do: 'cut', link: forward ? [a, b] : [b, a], oneWay: true });
}

export function nodesTable({ scenario, frame, at, add }: Controls): TemplateResult {
  const row = (node: NodeView): TemplateResult => {
    const { name, up } = node;
    const request = nextRequest(scenario, at, name);
    return html`<tr>
      <th scope="row">${name}</th>
      <td data-label="State">${describeNode(node).slice(name.length + 2)}</td>
      <td class="row-actions">
        <button type="button" class="small" @click=${() => add({ at, do: up ? 'crash' : 'restart', node: name })}>${up ? 'Crash' : 'Restart'} ${name}</button>
        ${name === 'db' ? nothing : html`<button type="button" class="small" @click=${() => add(request)}>${describeRequest(request)}</button>`}
      </td>
    </tr>`;
  };
  return html`<table class="stacking">
    <caption>Nodes</caption>
    <thead><tr><th scope="col">Node</th><th scope="col">State</th><th scope="col">Do now</th></tr></thead>
    <tbody>${frame.nodes.map(row)}</tbody>
  </table>`;
}

/** A button for each direction of each link. */
export function linksTable(controls: Controls): TemplateResult {
  const { frame, at, oneWay, add, setOneWay } = controls;
  const names = frame.nodes.map(({ name }) => name);
  const cell = (from: NodeName, to: NodeName): TemplateResult => {
    const blocked = isBlocked(frame, from, to);
    const state = blocked ? 'cut' : 'open';
    const toggle = () => setLink(controls, from, to, !blocked, oneWay ? isBlocked(frame, to, from) : !blocked);
    return html`<td><button type="button" class=${blocked ? 'small cut' : 'small'} aria-label="Link ${from} to ${to}: ${state}" @click=${toggle}>${state}</button></td>`;
  };
  return html`<div><table class="links">
    <caption>Links, from row to column</caption>
    <thead><tr><td></td>${names.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
    <tbody>${names.map((from) => html`<tr><th scope="row">${from}</th>${names.map((to) => (from === to ? html`<td></td>` : cell(from, to)))}</tr>`)}</tbody>
  </table>
  <div class="actions">
    <label class="one-way"><input type="checkbox" .checked=${oneWay} @change=${() => setOneWay(!oneWay)} /> One direction at a time</label>
    <vscode-button secondary @click=${() => add({ at, do: 'heal' })}>Heal all links</vscode-button>
  </div></div>`;
}

const clockRates = [
  ['50% slow', 0.5],
  ['normal', 1],
  ['50% fast', 1.5],
] as const;

const clockJumps = [
  ['back 5 s', -5000],
  ['ahead 5 s', 5000],
] as const;

export function clocksTable({ frame, at, add }: Controls): TemplateResult {
  const row = ({ name: node, clock = { rate: 1, offset: 0 } }: NodeView): TemplateResult => {
    const offset = Math.round(clock.offset + (clock.rate - 1) * (at - frame.at));
    return html`<tr>
      <th scope="row">${node}</th>
      <td class="row-actions">${clockRates.map(
        ([text, rate]) =>
          html`<button type="button" class="small" aria-label="Clock of ${node}: ${text}" aria-pressed=${clock.rate === rate} @click=${() => add({ at, do: 'drift', node, rate })}>${text}</button> `,
      )}</td>
      <td class="row-actions">${clockJumps.map(
        ([text, jump]) =>
          html`<button type="button" class="small" aria-label="Clock of ${node}: jump ${text}" @click=${() => add({ at, do: 'clock', node, jump })}>${text}</button> `,
      )}</td>
      <td>${offset === 0 ? 'correct' : describeOffset(offset)}</td>
    </tr>`;
  };
  return html`<div><table class="links">
    <caption>Clocks</caption>
    <thead><tr><th scope="col">Node</th><th scope="col">Drift</th><th scope="col">Jump</th><th scope="col">Wall clock</th></tr></thead>
    <tbody>${frame.nodes.filter(({ name }) => name !== 'db').map(row)}</tbody>
  </table></div>`;
}
