/** Reads `fly.toml` and describes its app as a container: machine count, environment variables, image, command and volumes. */

import { type AST, ParseError, parseTOML } from 'toml-eslint-parser';
import { directoryOf } from '../../text/paths';
import type { Range } from '../../text/positions';
import { nestedTooDeeply, syntaxError } from '../../text/problem';
import { isReleaseVariable, type ReleaseSetting, variableSettings } from './release';
import { flyAddress } from './shell-words';
import { type SymbolicText, type UnknownPart, unknownPartsIn, type Variable } from './values';
import { type Container, deploymentEnvironmentOfPath, resolvePath } from './workload';
import type { DeploymentFacts, Workload } from './yaml';

interface Entry {
  /** The dotted key path, without array indices: `mounts.source`. */
  readonly path: string;
  readonly pair: AST.TOMLKeyValue;
}

const machineCountKeys = /^(?:http_service|services)\.min_machines_running$/;

const scalarKeys = /(?:kill_timeout|auto_stop_machines|max_unavailable|internal_port)$/;

export interface FlyFacts extends DeploymentFacts {
  /** All string values with their dotted paths, plus those of `scalarKeys` as strings. The path of an array item ends in `[]`. */
  readonly strings?: readonly {
    readonly path: string;
    readonly value: string;
    readonly range: Range;
    readonly valueRange: Range;
    /** The offset of the table that has the key, which tells the items of `[[mounts]]` apart. */
    readonly table: number;
  }[];
}

export function readFly(text: string): FlyFacts {
  let entries: readonly Entry[];
  try {
    entries = entriesOf(parseTOML(text, { tomlVersion: '1.1' }).body[0].body, '');
  } catch (error) {
    return { workloads: [], settings: [], error: error instanceof ParseError ? syntaxError(error.index, error.message) : nestedTooDeeply };
  }
  const workloads: Workload[] = [];
  const settings: ReleaseSetting[] = [];
  const strings: NonNullable<FlyFacts['strings']>[number][] = [];
  const app = entries.find(({ path }) => path === 'app')?.pair.value;
  const named = app?.type === 'TOMLValue' && app.kind === 'string' && { name: app.value };
  for (const { path, pair } of entries) {
    const { value } = pair;
    const [table] = pair.parent.range;
    for (const item of value.type === 'TOMLArray' ? value.elements : []) {
      if (item.type !== 'TOMLValue' || item.kind !== 'string') continue;
      const [start, end] = item.range;
      strings.push({ path: `${path}[]`, table, value: item.value, range: { start, end }, valueRange: { start: start + 1, end: end - 1 } });
    }
    if (value.type !== 'TOMLValue') continue;
    const [start, end] = value.range;
    if (value.kind === 'integer' && value.value >= 0 && machineCountKeys.test(path))
      workloads.push({ count: value.value, kind: 'fly', images: [], range: { start, end }, ...named });
    if (value.kind !== 'string' && scalarKeys.test(path))
      strings.push({ path, table, value: String(value.value), range: { start: pair.range[0], end }, valueRange: { start, end } });
    if (value.kind !== 'string') continue;
    const quotes = value.multiline ? 3 : 1;
    const [range, valueRange] = [
      { start: pair.range[0], end },
      { start: start + quotes, end: end - quotes },
    ];
    strings.push({ path, table, value: value.value, range, valueRange });
    const name = path.startsWith('env.') ? path.slice('env.'.length) : '';
    if (isReleaseVariable(name)) settings.push(...variableSettings(name, value.value, range, text, valueRange));
  }
  return { workloads, settings, ...(strings.length > 0 && { strings }) };
}

/** The environment variables that Fly.io sets on every machine. */
export const flyVariables: ReadonlyMap<string, SymbolicText> = new Map<string, SymbolicText>([
  ['FLY_PRIVATE_IP', [flyAddress]],
  ...['APP_NAME', 'MACHINE_ID', 'ALLOC_ID', 'REGION', 'PROCESS_GROUP', 'IMAGE_REF', 'MACHINE_VERSION'].map(
    (suffix): [string, SymbolicText] => {
      const variable = `FLY_${suffix}`;
      const hole: UnknownPart = { label: `\${${variable}}`, variable, isSet: true, ...(/IMAGE|VERSION/.test(suffix) && { changes: true }) };
      return [variable, [suffix === 'IMAGE_REF' ? { ...hole, hasDot: true } : hole]];
    },
  ),
]);

export function flyContainer(path: string, { strings = [], workloads }: FlyFacts): Container {
  const find = (key: string) => strings.find((each) => each.path === key);
  const [app, image, dockerfile] = [find('app'), find('build.image'), find('build.dockerfile')];
  const place = { path, range: app?.range ?? { start: 0, end: 0 } };
  const variables = new Map<string, Variable>([...flyVariables].map(([name, value]) => [name, { value, place }]));
  if (app) variables.set('FLY_APP_NAME', { value: [app.value], place });
  if (image) {
    const current = { text: image.value, place: { path, range: image.range } };
    variables.set('FLY_IMAGE_REF', {
      value: unknownPartsIn(flyVariables.get('FLY_IMAGE_REF') ?? []).map((hole) => ({ ...hole, current })),
      place,
    });
  }
  for (const { path: key, value, range } of strings) {
    if (key.startsWith('env.')) variables.set(key.slice('env.'.length), { value: [value], place: { path, range } });
  }
  const [least] = [...workloads].sort((a, b) => b.count - a.count);
  const command = find('processes.app') ?? find('experimental.cmd');
  const group = find('processes.app') ? 'app' : (find('http_service.processes[]') ?? find('services.processes[]'))?.value;
  const isMounted = (table: number): boolean => {
    const groups = strings.filter((each) => each.path === 'mounts.processes[]' && each.table === table);
    return groups.length === 0 || group === undefined || groups.some(({ value }) => value === group);
  };
  return {
    platform: 'fly',
    environment: deploymentEnvironmentOfPath(path) ?? (/fly\.toml$/.test(path) || !app ? 'prod' : app.value),
    place,
    names: [app?.value ?? ''],
    ...(image ? { image: image.value } : !path.includes('/') && { isBuiltHere: true }),
    ...(dockerfile && { dockerfile: resolvePath(directoryOf(path), dockerfile.value) }),
    variables,
    ...(least && { replicas: { min: least.count, place: { path, range: least.range }, origin: '`fly scale count` may start more' } }),
    ...(command && { command: { words: ['sh', '-c', command.value], place: { path, range: command.range } } }),
    hostname: { label: '<machine id>', host: 'hostname', isName: true, isSet: true },
    volumes: strings
      .filter((each) => each.path === 'mounts.destination' && isMounted(each.table))
      .map(({ value, range }) => ({ directory: value, place: { path, range } })),
    withoutMulticast: place,
  };
}

/** Flattens tables, inline tables and dotted keys into entries with dotted paths. */
function entriesOf(nodes: readonly AST.TOMLNode[], prefix: string): readonly Entry[] {
  return nodes.flatMap((node): readonly Entry[] => {
    if (node.type === 'TOMLInlineTable') return entriesOf(node.body, prefix);
    if (node.type === 'TOMLArray') return entriesOf(node.elements, prefix);
    if (node.type !== 'TOMLTable' && node.type !== 'TOMLKeyValue') return [];
    const path = prefix + node.key.keys.map((key) => (key.type === 'TOMLBare' ? key.name : key.value)).join('.');
    if (node.type === 'TOMLTable') return entriesOf(node.body, `${path}.`);
    return [{ path, pair: node }, ...entriesOf([node.value], `${path}.`)];
  });
}
