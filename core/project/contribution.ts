/** Collects cluster facts from the project's code. A text search first narrows down the files to parse. */

import { isBeside } from '../analysis/sources/file-role';
import { lastPart } from '../analysis/sources/project-sources';
import { type Code, onceForName } from '../analysis/summaries/project-code';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { textOf } from '../analysis/values/evaluation/value';
import { isExempt, isLocalLock } from '../analysis/values/lock-arguments';
import { callsTo, type FileFacts, groupBy } from '../elixir/facts';
import { keywordPair } from '../elixir/ir';
import { functionsThat, namesOf, splitName } from '../libraries/functions';
import { contains, type Place } from '../text/positions';
import { childrenIn } from './children';
import { isInProduction } from './environment';
import type { MixFacts } from './mix';
import type { ProjectFacts, Topology } from './project';
import { hostsOf, membersOf, topologiesIn } from './topologies';

/** Maps each supervised module to the locations of its child specs. */
export const childrenOf = (code: Code): ProjectFacts['children'] => knownChildren(code, 'all', () => findChildren(code));

const knownChildren = onceForName<ProjectFacts['children']>();

function findChildren(code: Code): ProjectFacts['children'] {
  const children = groupBy(
    code.gather(
      [/Supervisor|Application\b(?!\.)|child_spec/, /children|child_spec|workers|Supervisor\.(?:start_link|init)|supervise\b/],
      placedChildren,
    ),
    ({ module }) => module,
  );
  return new Map([...children].map(([module, all]) => [module, all.map(({ place }) => place)]));
}

const placedChildren = (file: FileFacts) =>
  childrenIn(file).map(({ module, range }) => {
    const supervisor = file.modules.filter((each) => contains(each.range, range)).at(-1)?.name;
    return { module, place: { path: file.path, range, supervisor } };
  });

export const topologiesOf = (code: Code): readonly Topology[] => code.gather([/topolog|Cluster|[Ll]ibcluster/], placedTopologies);

function placedTopologies(file: FileFacts): readonly Topology[] {
  return topologiesIn(file).map(({ name, range, strategyName, environment }) => ({
    name,
    path: file.path,
    range,
    ...(strategyName !== undefined && { strategy: strategyName }),
    ...(environment && { environment }),
  }));
}

/** Returns the calls that imply a cluster, keeping only the first call to each function per file. */
export const signsInCode = (code: Code): ProjectFacts['signs'] => code.gather([signWords], signsIn);

export const hasSignsInCode = (code: Code): boolean => code.gather([signWords], hasSignsIn).includes(true);

const hasSignsIn = (file: FileFacts): readonly boolean[] => [signsIn(file).length > 0];

/** Literal lists of hosts or of voting members. */
export const nodeListsInCode = (code: Code): readonly NodeList[] => code.gather([sizeWords], nodeListsIn);

type NodeList = Place & { readonly nodes: readonly string[] };

const distributed = new Set([...functionsThat('runs on other nodes'), ...functionsThat('needs a cluster')]);

/**
 * Returns regex sources for the ways to reach a function: a qualified call, `alias …, as:`, `apply` or `import`. For `GenServer` and
 * `:erlang`, which most files mention, the function name is searched instead.
 */
function waysToWrite(full: string): readonly string[] {
  const { module, name } = splitName(full);
  if (/^(?:GenServer|:gen_server|:erlang)$/.test(module)) return [name];
  return [`${lastPart(module)}\\.${name}`, `${module.replace(/^\b/, '\\b')},`, `import ${module}`];
}

const signWords = new RegExp([...new Set([...distributed].flatMap(waysToWrite))].join('|'));

function signsIn(file: FileFacts): ProjectFacts['signs'] {
  if (isBeside(file.path)) return [];
  return [...file.calls].flatMap(([name, calls]) => {
    const first = distributed.has(name) && calls.find((call) => !isLocalLock(file, call) && !isExempt(call));
    return first ? { what: name, path: file.path, range: first.callee } : [];
  });
}

const voterStarts = functionsThat('starts voters');
const sizeWords = new RegExp([String.raw`\bhosts:`, ...namesOf(voterStarts)].join('|'));

function nodeListsIn(file: FileFacts): readonly NodeList[] {
  if (isBeside(file.path)) return [];
  const hosts = topologiesIn(file)
    .filter(isInProduction)
    .map((topology) => hostsOf(file, topology));
  return [...hosts, ...callsTo(file, voterStarts).map((call) => membersOf(file, call))].flatMap((named) => {
    // A list of only localhost nodes is a development setup, not the production cluster.
    const local = named?.nodes.every((node) => /@(?:localhost|127\.|::1|nohost)/.test(node));
    return named && named.nodes.length > 1 && !local ? { ...named, path: file.path } : [];
  });
}

/** Literal cookies of Distillery's `rel/config.exs`. */
export const cookiesIn = (file: FileFacts): MixFacts['cookies'] =>
  (file.calls.get('?.set') ?? [])
    .flatMap(({ args }) => args)
    .flatMap((argument) => {
      const pair = argument.kind === 'list' ? keywordPair(argument, 'cookie') : undefined;
      const value = pair && textOf(evaluate(file, pair.value));
      return pair && value !== undefined ? { value, range: pair.range } : [];
    });
