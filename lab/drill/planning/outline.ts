/** Gives a drill its defaults, checks it, and divides its scenarios into chains. */

import path from 'node:path';
import { isFor, option } from '../../../core/lab/advice';
import { LabError } from '../../error';
import { type DrillOutline, expressionNames, type Label, type ScenarioName } from '../../history/drill';
import type { Place } from '../../history/place';
import { labelOf, maxNodes, nodeNameOf } from '../../lab';
import { usesKey } from '../calls/store-clients';
import { defaultChains, defaultScenarios } from '../scenarios/index';
import type { DrillSpec } from '../spec';

const scriptTimeoutMs = 120_000;

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0);

/**
 * Applies command-line overrides. If an override of `nodes` or `split` contradicts the file's value of the other, that value is dropped.
 */
export function withOverrides(spec: DrillSpec, overrides: Partial<DrillSpec>): DrillSpec {
  const given = Object.fromEntries(Object.entries(overrides).filter(([, value]) => value !== undefined));
  const { nodes, split, ...rest }: DrillSpec = withDeploy({ ...spec, ...(overrides.from && { scenarios: [] }), ...given });
  const fits = nodes === undefined || split === undefined || sum(split) === nodes;
  const keepsNodes = fits || overrides.nodes !== undefined || overrides.split === undefined;
  const keepsSplit = fits || overrides.split !== undefined || overrides.nodes === undefined;
  return { ...rest, ...(keepsNodes && nodes !== undefined && { nodes }), ...(keepsSplit && split && { split }) };
}

/** If `from` is set, appends `deploy` to the explicit scenarios, or runs it instead of the default ones. */
function withDeploy(spec: DrillSpec): DrillSpec {
  const { from, scenarios = [] } = spec;
  return from === undefined || scenarios.includes('deploy') ? spec : { ...spec, scenarios: [...scenarios, 'deploy'] };
}

/**
 * Returns the node count and the split, or throws if they are invalid. `named` counts the nodes named by `--node-name` or the
 * configuration.
 */
export function clusterSizeOf(spec: DrillSpec, named: number): Pick<DrillOutline, 'nodes' | 'split'> {
  const where = spec.place ? `${spec.place.path}:${spec.place.line}: ` : '';
  const nodes = spec.nodes ?? (spec.split ? sum(spec.split) : named > 1 ? named : 3);
  const minority = Math.max(1, Math.floor((nodes - 1) / 2));
  const split = spec.split ?? [nodes - minority, minority];
  if (!Number.isInteger(nodes) || nodes < 2 || nodes > maxNodes)
    throw new LabError(`${where}a drill runs 2 to ${maxNodes} nodes, not ${nodes}. Ask for a number in that range.`);
  if (split.length < 2 || split.some((size) => !Number.isInteger(size) || size < 1))
    throw new LabError(`${where}the split ${split.join(',')} needs two or more sides of at least one node, such as ${nodes - 1},1.`);
  if (sum(split) !== nodes)
    throw new LabError(
      `${where}the split ${split.join(',')} adds up to ${sum(split)} nodes, but the drill has ${nodes}. Change one of them.`,
    );
  return { nodes, split };
}

/** Validates the spec and applies its defaults. `application` is the name for an unnamed drill. */
export function outlineOf(spec: DrillSpec, root: string, application: string, named: number): DrillOutline {
  const relative = ({ path: file, line }: Place): Place => ({ path: path.relative(root, path.resolve(root, file)), line });
  const place = spec.place && relative(spec.place);
  const where = place ? `${place.path}:${place.line}: ` : '';
  if (spec.scenarios?.includes('deploy') && !spec.from)
    throw new LabError(
      `${where}the scenario \`deploy\` needs the old version. Give its git ref with ${isFor('editor') ? '`from` in the drill file' : option('from')}.`,
    );
  const script = spec.scenarios?.includes('steps') ? spec.script : undefined;
  if (spec.scenarios?.includes('steps') && !script)
    throw new LabError(`${where}the scenario \`steps\` needs a drill file with \`steps do … end\`. See docs/lab/drill.md.`);
  if (spec.put && !/\bi\b/.test(spec.put.text)) throw new LabError(`${where}\`put\` must store \`i\`, as in Prices.put(key, i).`);
  if (usesKey(spec.put) !== usesKey(spec.get)) throw new LabError(`${where}only one of \`put\` and \`get\` uses \`key\`. Use it in both.`);
  const name = spec.name ?? application;
  const expressions = expressionNames.flatMap((key) => (spec[key] ? [[key, { text: spec[key].text }]] : []));
  return {
    id: place ? `${place.path}:${name}` : name,
    name,
    ...(place && { place }),
    ...clusterSizeOf({ ...spec, ...(place && { place }) }, named),
    scenarios: spec.scenarios?.length ? spec.scenarios : defaultScenarios,
    repeat: spec.repeat ?? 1,
    invariants: (spec.invariants ?? []).map(({ kind, name, expression }) => ({
      kind,
      name,
      ...(expression.place && { place: relative(expression.place) }),
    })),
    expressions: Object.fromEntries(expressions),
    ...(spec.put && { consistency: spec.consistency ?? 'eventual' }),
    ...(spec.calls?.length && { calls: spec.calls.map(({ expression: { text }, ...call }) => ({ ...call, text })) }),
    ...(spec.from && { from: spec.from }),
    ...(script && { script: { place: relative(script.expression.place), timeoutMs: script.timeoutMs ?? scriptTimeoutMs } }),
    ...(spec.acceptUnavailable && { acceptUnavailable: spec.acceptUnavailable }),
  };
}

/** The Erlang names of the first `count` nodes, by label. */
export function nodeNamesOf({ nodeNames = [] }: DrillSpec, count: number): ReadonlyMap<Label, string> {
  return new Map(Array.from({ length: count }, (_, index) => [labelOf(index), nodeNameOf(nodeNames, index)]));
}

/**
 * Groups the scenarios into chains, each run in order on one cluster. Explicit scenarios form one chain, except that a script gets its own.
 */
export function chainsOf({ scenarios }: DrillSpec, hasDatabase = false): readonly (readonly ScenarioName[])[] {
  if (scenarios?.includes('steps') && scenarios.length > 1) return [['steps'], scenarios.filter((name) => name !== 'steps')];
  return scenarios?.length ? [scenarios] : defaultChains.map((chain) => chain.filter((name) => hasDatabase || name !== 'database-cut'));
}
