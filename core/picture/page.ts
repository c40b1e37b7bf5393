/** Renders a drill's results as HTML, for both the editor page and the standalone file. All text from the drill is escaped. */

import { tableOfSides } from '../lab/sides';
import { groupBy } from '../text/collections';
import { escapeXml } from '../text/svg';
import { countWithNoun, formatSeconds } from '../text/words';
import type { NumberedStep } from './chart';
import { figureOf } from './figure';
import { pageHeading, proseToHtml, statusIcon } from './look';
import style from './picture.css';
import type { Failure, Measurement, Picture, Place, PossibleCause, Scenario, Status, Step } from './types';

export const pictureStyle: string = style;

/** The HTML renderers that differ between the editor page and the standalone file. */
export interface PageHost {
  place(place: Place): string;
  rule(id: string): string;
  fix?(cause: PossibleCause): string;
}

const statusLabels: Readonly<Record<Status, { readonly sign: string; readonly word: string }>> = {
  failed: { sign: statusIcon('bad'), word: 'failed' },
  passed: { sign: statusIcon('good'), word: 'passed' },
  survived: { sign: statusIcon('caution', '?'), word: 'survived, unchecked' },
  inconclusive: { sign: statusIcon('caution'), word: 'inconclusive' },
  'not-run': { sign: statusIcon('neutral'), word: 'not run' },
};

/** The number of failure timelines shown expanded. Later ones start collapsed. */
const maxExpandedScenes = 3;
const maxExpandedDetails = 3;

export function iconForStatus(status: Status): string {
  return statusLabels[status].sign;
}

/** Returns HTML. */
export function verdictOf({ status, failures, scenarios, isExplored, stopped }: Picture): string {
  // The first note of a scenario without a result is its reason.
  const reasonOf = (wanted: Status) => scenarios.find((each) => each.status === wanted)?.notes[0];
  const reason = reasonOf('inconclusive') ?? stopped ?? reasonOf('not-run') ?? 'the drill could not tell';
  const having = (wanted: Status): string =>
    `${scenarios.filter((each) => each.status === wanted).length} of ${countWithNoun(scenarios.length, 'scenario')}`;
  return {
    failed: `${describeFindingCounts(failures)} in ${having('failed')}`,
    passed: `${having('passed')} passed`,
    survived: `The nodes survived, but ${isExplored ? 'exploring wrote nothing that they could lose' : 'no name, group or state of your own was checked'}`,
    inconclusive: `Inconclusive: ${proseToHtml(reason.split('\n')[0] ?? '')}`,
    'not-run': 'Not run',
  }[status];
}

/**
 * Returns text such as "2 errors and 1 warning". Like the report, counts each rule and line once across scenarios, at its highest severity.
 */
function describeFindingCounts(failures: readonly Failure[]): string {
  const distinct = (some: readonly Failure[]) => new Set(some.map(({ rule, place }) => `${rule} ${place.path}:${place.line}`)).size;
  const errors = distinct(failures.filter(({ severity }) => severity !== 'warning'));
  const warnings = distinct(failures) - errors;
  return [...(errors > 0 ? [countWithNoun(errors, 'error')] : []), ...(warnings > 0 ? [countWithNoun(warnings, 'warning')] : [])].join(
    ' and ',
  );
}

export const errorsFirst = ({ failures }: Picture): readonly Failure[] =>
  [...failures].sort((a, b) => Number(a.severity === 'warning') - Number(b.severity === 'warning'));

/** Renders the page header. The title is the first failure's headline, or else the drill's name. */
export function headerOf(picture: Picture, host: PageHost): string {
  const { name, status, nodes, place, stopped } = picture;
  const headline = errorsFirst(picture)[0]?.headline;
  const facts = [headline ? `Drill “${escapeXml(name)}”` : 'Drill', countWithNoun(nodes, 'node'), ...(place ? [host.place(place)] : [])];
  const isOpen = status === 'survived' || status === 'inconclusive';
  return [
    pageHeading('Prove', facts, escapeXml(headline ?? name), iconForStatus(status)),
    `<p class="verdict${isOpen ? ' callout caution' : ''}"><strong>${verdictOf(picture)}</strong></p>`,
    stopped === undefined ? '' : `<p class="callout caution">${proseToHtml(stopped)}</p>`,
  ].join('');
}

export function bodyOf(picture: Picture, host: PageHost): string {
  const { scenarios, coverage, status } = picture;
  const featured = status === 'passed' ? featuredScenario(scenarios) : undefined;
  const scene = picture.scenes[featured?.scene ?? -1];
  const watched = coverage.length > 0 ? `<section><h2>What was and was not watched</h2>${bullets(coverage)}</section>` : '';
  const parts = [
    ...(picture.consistency ? [measurementView(picture.consistency)] : []),
    featured && scene
      ? `<section><h2>The nodes during ${escapeXml(featured.name)}</h2>${figureOf(scene, [], `The nodes during ${featured.name}`)}</section>`
      : '',
    ...groupByScene(errorsFirst(picture)).map((shown, index) => failuresView(picture, shown, index, host)),
    `<section><h2>Scenarios</h2>${scenarios.map((scenario) => scenarioView(picture, scenario, scenario === featured)).join('')}</section>`,
  ];
  return (status === 'survived' ? [watched, ...parts] : [...parts, watched]).join('\n');
}

function measurementView({ headline, sides, conclusion }: Measurement): string {
  const [head, ...rows] = tableOfSides(sides).map((cells, row) => {
    const tag = row === 0 ? 'th' : 'td';
    return `<tr>${cells.map((cell) => `<${tag}>${escapeXml(cell)}</${tag}>`).join('')}</tr>`;
  });
  const table = head ? `<table><thead>${head}</thead><tbody>${rows.join('')}</tbody></table>` : '';
  return `<section><p>${escapeXml(headline)} ${escapeXml(conclusion)}</p>${table}</section>`;
}

/** Picks the scenario whose timeline is shown at the top when the drill passed. */
function featuredScenario(scenarios: readonly Scenario[]): Scenario | undefined {
  const drawn = scenarios.filter(({ scene }) => scene !== undefined);
  return ['deploy', 'cut', 'kill'].flatMap((wanted) => drawn.filter(({ name }) => name === wanted))[0] ?? drawn.at(-1);
}

/** Groups failures from the same run, which share one timeline. */
const groupByScene = (failures: readonly Failure[]) => [...groupBy(failures, (failure) => failure.scene ?? failure).values()];

function failuresView({ scenes }: Picture, failures: readonly Failure[], index: number, host: PageHost): string {
  const scene = scenes[failures[0]?.scene ?? -1];
  const before = scenes[failures.find(({ sceneBefore }) => sceneBefore !== undefined)?.sceneBefore ?? -1];
  const scenario = failures[0]?.scenario;
  const steps = stepsOf(failures);
  const isEarlier = ({ at }: Step) => scene !== undefined && before !== undefined && at < scene.from;
  const numbered = (some: typeof steps) => some.map((step, index) => ({ ...step, number: index + 1 }));
  const [earlier, own] = [numbered(steps.filter(isEarlier)), numbered(steps.filter((step) => !isEarlier(step)))];
  const figure = scene ? figureOf(scene, own, `The nodes during ${scenario}`) : '';
  const story = [
    stepList(own, host),
    before
      ? collapsibleSection(
          `Earlier on this cluster: ${countWithNoun(earlier.length, 'step')}`,
          figureOf(before, earlier, `The nodes before ${scenario}`) + stepList(earlier, host),
        )
      : '',
  ].join('');
  const headlines = failures.map((failure) => failureCalloutView(failure, host)).join('');
  // The first timeline comes before its headlines, because the page title already introduces it.
  if (index === 0) return `<section class="failure first">${figure}${headlines}${story}</section>`;
  return `<section class="failure">${headlines}${index < maxExpandedScenes ? figure + story : collapsibleSection('Timeline and steps', figure + story)}</section>`;
}

function failureCalloutView(
  { message, place, source, rule, severity, scenario, runs, details: all, possibleCauses = [] }: Failure,
  host: PageHost,
): string {
  const facts = [
    host.place(place),
    `scenario ${escapeXml(scenario)}`,
    `${runs.failed} of ${countWithNoun(runs.of, 'run')}`,
    host.rule(rule),
  ];
  const list = (lines: readonly string[]) =>
    lines.length > 0 ? `<ul class="details">${lines.map((line) => `<li>${proseToHtml(line)}</li>`).join('')}</ul>` : '';
  // A deploy failure's last three details are the location in each version and the advice. Never collapse them.
  const [details, last] = scenario === 'deploy' ? [all.slice(0, -3), all.slice(-3)] : [all, []];
  const shown = details.length > maxExpandedDetails + 1 ? maxExpandedDetails : details.length;
  return [
    `<div class="headline callout ${severity === 'warning' ? 'caution' : 'bad'}"><h2>${proseToHtml(message)}</h2>`,
    ...possibleCauses.map(
      (cause) =>
        `<p><strong>Possible cause:</strong> ${host.place(cause.place)} · ${host.rule(cause.rule)}<br>${proseToHtml(cause.message)}</p>${sourceView(cause.place, cause.source)}${(cause.hasEdit && host.fix?.(cause)) || ''}`,
    ),
    `<p>${possibleCauses.length > 0 ? 'Seen at ' : ''}${facts.join(' · ')}</p>`,
    sourceView(place, source),
    list(details.slice(0, shown)),
    shown < details.length ? `<details><summary>${details.length - shown} more</summary>${list(details.slice(shown))}</details>` : '',
    list(last),
    '</div>',
  ].join('');
}

function sourceView({ line }: Place, source: string | undefined): string {
  return source === undefined ? '' : `<p class="listing source"><span>${Number(line)}</span><samp>${escapeXml(source)}</samp></p>`;
}

/** Merges the failures' steps chronologically, without duplicates. */
function stepsOf(failures: readonly Failure[]): readonly Omit<NumberedStep, 'number'>[] {
  const keyOf = (step: Step | undefined) => `${step?.at} ${step?.node} ${step?.text}`;
  const last = new Set(failures.map(({ steps }) => keyOf(steps.at(-1))));
  const unique = new Map(failures.flatMap(({ steps }) => steps.map((step) => [keyOf(step), step] as const)));
  return [...unique.values()].sort((a, b) => a.at - b.at).map((step) => ({ ...step, isLast: last.has(keyOf(step)) }));
}

function stepList(steps: readonly NumberedStep[], host: PageHost): string {
  const items = steps.map(
    ({ number, isLast, at, text, node, place }) =>
      `<li><span class="number${isLast ? ' last' : ''}">${number}</span> <span class="time">${formatSeconds(at)}</span> <span>${node === undefined ? '' : `on ${escapeXml(node)}, `}${proseToHtml(text)}${place ? ` ${host.place(place)}` : ''}</span></li>`,
  );
  return items.length > 0 ? `<ol class="story" aria-label="Steps">${items.join('')}</ol>` : '';
}

function scenarioView(
  { scenes }: Picture,
  { name, status, runs, notes, durationMs, scene: index }: Scenario,
  isDrawnAbove: boolean,
): string {
  const scene = scenes[index ?? -1];
  const times = runs.of < 2 ? '' : status === 'failed' ? ` in ${runs.failed} of ${runs.of} runs` : ` in ${runs.of} runs`;
  const outcome = `${statusLabels[status].word}${times}${status === 'not-run' ? '' : ` · ${formatSeconds(durationMs)}`}`;
  const summary = `${iconForStatus(status)}<strong>${escapeXml(name)}</strong> <span class="outcome">${outcome}${notes.map((note) => `<br>${proseToHtml(note)}`).join('')}</span>`;
  return scene && !isDrawnAbove
    ? collapsibleSection(summary, figureOf(scene, [], `The nodes during ${name}`))
    : `<div class="unfolded">${summary}</div>`;
}

function collapsibleSection(summary: string, content: string): string {
  return `<details class="fold"><summary>${summary}</summary>${content}</details>`;
}

function bullets(items: readonly string[]): string {
  return `<ul>${items.map((item) => `<li>${proseToHtml(item)}</li>`).join('')}</ul>`;
}
