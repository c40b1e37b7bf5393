/** The partition simulator's page: a cluster diagram with clickable links, equivalent tables, a timeline and the verdict. */
import { html, nothing, render, type TemplateResult } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { formatSeconds } from '../../../core/text/words';
import { describeAnswer, describeRequest } from '../../../design/simulate/describe';
import { clusterSvg, timelineSvg } from '../../../design/simulate/draw';
import { faultScripts } from '../../../design/simulate/fault-scripts';
import { toFile } from '../../../design/simulate/file/format';
import { fileKind } from '../../../design/simulate/file/protocols';
import { kindTitle, workloadsByKind } from '../../../design/simulate/kinds';
import { simulationModels } from '../../../design/simulate/models';
import { readScenario } from '../../../design/simulate/parse';
import { buildScenario, scenarioOfModel } from '../../../design/simulate/scenario-for';
import { descriptionOf, headlineOf, titleOf } from '../../../design/simulate/text';
import { endAfter, type Frame, maxRunMs, type Scenario, type Step, type Trace } from '../../../design/simulate/types';
import { judge, simulate, type Verdict } from '../../../design/simulate/verdict';
import { dropdownField } from '../fields';
import { connectToExtension } from '../host';
import { eyebrow, title, toneIcon } from '../parts';
import { prose } from '../prose';
import { type Controls, clickLink, clocksTable, linksTable, nodesTable } from './controls';

const frameDurationMs = 700;

/** The default playback position. In the default partition, the nodes have detected the cut by then, and both sides have sent requests. */
const defaultPositionMs = 4750;

interface Page extends Controls {
  readonly trace: Trace;
  readonly verdict: Verdict;
  readonly index: number;
  readonly playing: boolean;
  readonly edited: boolean;
  begin(scenario: Scenario): void;
  look(at: number | undefined): void;
  reset(): void;
  play(on: boolean): void;
}

export function startSimulatorPage(root: HTMLElement): void {
  const line = connectToExtension((message) => {
    const next = message.type === 'simulation' ? readScenario(message.scenario) : undefined;
    if (next) begin(next);
  });
  const kept = line.loadState() as { readonly scenario?: unknown; readonly origin?: unknown; readonly at?: unknown } | undefined;
  let scenario = readScenario(kept?.scenario) ?? (scenarioOfModel('ra') as Scenario);
  /** The scenario before the user added steps. */
  let origin = readScenario(kept?.origin) ?? scenario;
  let at = typeof kept?.at === 'number' ? kept.at : defaultPositionMs;
  let trace = simulate(scenario);
  let verdict = judge(scenario, trace);
  let oneWay = false;
  let timer: number | undefined;

  function begin(next: Scenario): void {
    clearInterval(timer);
    timer = undefined;
    origin = next;
    change(next);
  }

  function change(next: Scenario, from?: number): void {
    scenario = next;
    trace = simulate(scenario);
    verdict = judge(scenario, trace);
    look(from ?? Math.max(defaultPositionMs, trace.clashes[0]?.from ?? 0));
  }

  /** Inserts steps at the playback position, after any existing steps at that time. */
  function add(...added: readonly Step[]): void {
    const steps = [...scenario.steps.filter((one) => one.at <= at), ...added, ...scenario.steps.filter((one) => one.at > at)];
    const until = scenario.until && Math.min(maxRunMs, Math.max(scenario.until, endAfter(added)));
    change({ ...scenario, steps, ...(until && { until }) }, at);
  }

  function look(next: number): void {
    at = Math.min(next, trace.until, maxRunMs);
    line.saveState({ scenario: toFile(scenario), origin: toFile(origin), at });
    show();
  }

  function indexNow(): number {
    return trace.frames.filter((frame) => frame.at <= at).length - 1;
  }

  function play(on: boolean): void {
    clearInterval(timer);
    timer = on ? setInterval(() => next(), frameDurationMs) : undefined;
    if (on && indexNow() === trace.frames.length - 1) look(0);
    show();
  }

  function next(): void {
    const frame = trace.frames[indexNow() + 1];
    if (frame) look(frame.at);
    else play(false);
  }

  function show(): void {
    const index = indexNow();
    const page: Page = {
      scenario,
      trace,
      verdict,
      oneWay,
      at,
      index,
      frame: trace.frames[index] as Frame,
      playing: timer !== undefined,
      edited: JSON.stringify(scenario) !== JSON.stringify(origin),
      begin,
      look: (instant) => instant !== undefined && look(instant),
      add,
      setOneWay(on) {
        oneWay = on;
        show();
      },
      reset: () => begin(origin),
      play,
    };
    render(view(page), root);
  }

  window.addEventListener('resize', show);
  show();
  line.say({ type: 'ready' });
}

function view(page: Page): TemplateResult {
  const { scenario, trace, frame, index } = page;
  return html`<main class="page simulator">
    <header>${eyebrow('Design', 'A model of the cluster: it runs none of your code')} ${title('Partition simulator')}</header>
    <div>${scenarioDropdowns(page)}</div>
    <div class="stage">
      <div class="drawing" @click=${(event: Event) => clickLink(event, page)}>${cachedSvgNode(clusterSvg(scenario, frame), 'cluster')}</div>
      <div class="telling">
        ${verdictView(page.verdict)}
        <div class="actions">
          <vscode-button @click=${() => page.play(!page.playing)}>${page.playing ? 'Pause' : 'Play'}</vscode-button>
          <vscode-button secondary @click=${() => page.look(trace.frames[index - 1]?.at)}>Back</vscode-button>
          <vscode-button secondary @click=${() => page.look(trace.frames[index + 1]?.at)}>Next</vscode-button>
          ${page.edited ? html`<vscode-button secondary @click=${page.reset}>Reset</vscode-button>` : nothing}
        </div>
        ${requestsView(page)}
        <h2>At ${formatSeconds(page.at)}${formatSeconds(frame.at) === formatSeconds(page.at) ? nothing : html` <span class="quiet">(last change at ${formatSeconds(frame.at)})</span>`}</h2>
        <ul class="plain events" aria-live="polite">${(frame.events.length > 0 ? frame.events : ['The nodes tell each other what they have.']).map((event) => html`<li>${event}</li>`)}</ul>
      </div>
    </div>
    ${timeline(page)}
    <p class="quiet">Click a link in the drawing to cut or heal it at this moment, or use the tables. An arrow that runs into a bar shows the direction of a one-way cut.</p>
    <div class="faults">${nodesTable(page)} ${linksTable(page)} ${clocksTable(page)}</div>
  </main>`;
}

/** The dropdown id for the selected design's default fault sequence. */
const defaultStoryId = 'own';

function scenarioDropdowns({ scenario, begin }: Page): TemplateResult {
  const { way, kind, nodes, story } = scenario;
  const isFile = kind === fileKind;
  const waysOf = (one: string): readonly string[] =>
    Object.keys(simulationModels).filter((id) => simulationModels[id]?.kinds.includes(one));
  const kindChoices = Object.entries(workloadsByKind).map(([id, { guarantee }]) => ({ id, text: kindTitle(id), detail: guarantee }));
  // A dropdown needs its options before its value is set, so `keyed` recreates it when the options change.
  return html`<div class="controls">
    ${keyed(
      isFile && titleOf(scenario),
      dropdownField(
        { id: 'sim-kind', label: 'What is it?' },
        isFile ? [{ id: fileKind, text: titleOf(scenario) }, ...kindChoices] : kindChoices,
        kind,
        (id) => {
          if (id !== fileKind) begin(buildScenario(waysOf(id).includes(way) ? way : (waysOf(id)[0] as string), id, undefined, story));
        },
      ),
    )}
    ${
      isFile
        ? nothing
        : [
            keyed(
              kind,
              dropdownField(
                { id: 'sim-way', label: 'Kept or run with' },
                waysOf(kind).map((id) => ({ id, text: simulationModels[id]?.title ?? id, detail: simulationModels[id]?.about ?? '' })),
                way,
                (id) => begin(buildScenario(id, kind, undefined, story)),
              ),
            ),
            dropdownField(
              { id: 'sim-story', label: 'What happens?' },
              [
                { id: defaultStoryId, text: 'Default story', detail: 'The fault that shows this design best, usually a partition.' },
                ...Object.entries(faultScripts).map(([id, one]) => ({ id, text: one.title, detail: one.about })),
              ],
              story ?? defaultStoryId,
              (id) => begin(buildScenario(way, kind, nodes, id === defaultStoryId ? undefined : id)),
            ),
            dropdownField(
              { id: 'sim-nodes', label: 'Nodes' },
              ['2', '3', '4', '5', '6', '7', '8', '9'].map((id) => ({ id, text: id })),
              String(nodes),
              (id) => begin(buildScenario(way, kind, Number(id), story)),
            ),
          ]
    }
  </div>
  <p class="story">${prose(descriptionOf(scenario))}</p>`;
}

/** Renders whether the guarantee held, using an icon and words as well as colour. */
function verdictView(verdict: Verdict): TemplateResult {
  const { state, text, service, twoOwners } = verdict;
  const tone = twoOwners ? 'neutral' : ({ kept: 'good', broken: 'bad', open: 'neutral' } as const)[state];
  return html`<section class="callout ${tone}" aria-labelledby="verdict">
    <h2 id="verdict">${toneIcon(tone)} ${headlineOf(verdict)}</h2>
    ${[text, service].map((sentence) => (sentence ? html`<p>${sentence}</p>` : nothing))}
  </section>`;
}

/** Must match `.page` in look.css. */
const [pageWidth, pageMargin] = [1200, 20];

function timeline({ scenario, trace, at, look }: Page): TemplateResult {
  const width = Math.min(document.documentElement.clientWidth, pageWidth) - 2 * pageMargin;
  return html`<div class="timeline">${cachedSvgNode(timelineSvg(scenario, trace, width), 'timeline')}
    <input
      type="range"
      class="scrubber"
      aria-label="Time"
      aria-valuetext=${formatSeconds(at)}
      min="0"
      max=${trace.until}
      step="10"
      .value=${String(at)}
      @input=${(event: Event) => look(Number((event.currentTarget as HTMLInputElement).value))}
    />
  </div>`;
}

/** The number of requests that fit beside the diagram. */
const maxListedRequests = 6;

/** Lists the last client requests and their replies, numbered as in the timeline. */
function requestsView({ trace: { operations }, at }: Page): TemplateResult {
  return html`<ul class="plain requests" aria-label="Requests">
    ${operations
      .slice(-maxListedRequests)
      .map(
        (operation) =>
          html`<li class=${operation.request.at > at ? 'quiet' : ''}>${operation.id}. ${describeRequest(operation.request)}: <strong>${describeAnswer(operation)}</strong></li>`,
      )}
  </ul>`;
}

const svgNodeCache = new Map<string, { readonly text: string; readonly node: Node }>();

/** Parses SVG text into a DOM node, cached per `key` until the text changes. */
function cachedSvgNode(text: string, key: string): Node {
  const kept = svgNodeCache.get(key);
  if (kept?.text === text) return kept.node;
  const node = document.importNode(new DOMParser().parseFromString(text, 'image/svg+xml').documentElement, true);
  svgNodeCache.set(key, { text, node });
  return node;
}
