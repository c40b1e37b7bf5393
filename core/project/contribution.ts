/** Collects cluster facts from the project's code. A text search first narrows down the files to parse. */

import { worksOnOneNode } from '../analysis/nodes/one-node-calls';
import { registerDerive } from '../analysis/sources/file-queries';
import { isTestOrScript } from '../analysis/sources/file-role';
import { lastPart } from '../analysis/sources/project-sources';
import { type Code, onceForName } from '../analysis/summaries/project-code';
import { evaluate } from '../analysis/values/evaluation/evaluate';
import { textOf } from '../analysis/values/evaluation/value';
import { isExemptByArgument } from '../analysis/values/lock-arguments';
import { callsTo, type FileFacts, groupBy } from '../elixir/facts';
import { keywordPair } from '../elixir/ir';
import { bareFunctionNames, functionsWithEffect, splitName } from '../libraries/functions';
import { contains, type Place } from '../text/positions';
import { childrenIn } from './children';
import { isInProduction } from './environment';
import type { MixFacts } from './mix';
import type { ProjectFacts, Topology } from './project';
import { hostsOf, literalRaftMembersOf, topologiesIn } from './topologies';

/** Maps each supervised module to the locations of its child specs. */
export const childrenOf = (code: Code): ProjectFacts['children'] => childrenCache(code, 'all', () => findChildren(code));

const childrenCache = onceForName<ProjectFacts['children']>();

function findChildren(code: Code): ProjectFacts['children'] {
  const children = groupBy(
    code.gather(
      [/Supervisor|Application\b(?!\.)|child_spec/, /children|child_spec|workers|Supervisor\.(?:start_link|init)|supervise\b/],
      childrenWithLocations,
    ),
    ({ module }) => module,
  );
  return new Map([...children].map(([module, all]) => [module, all.map(({ place }) => place)]));
}

const childrenWithLocations = (file: FileFacts) =>
  childrenIn(file).map(({ module, range }) => {
    const supervisor = file.modules.filter((each) => contains(each.range, range)).at(-1)?.name;
    return { module, place: { path: file.path, range, supervisor } };
  });
registerDerive(childrenWithLocations);

export const topologiesOf = (code: Code): readonly Topology[] => code.gather([/topolog|Cluster|[Ll]ibcluster/], topologiesWithLocations);

function topologiesWithLocations(file: FileFacts): readonly Topology[] {
  return topologiesIn(file).map(({ name, range, strategyName, environment }) => ({
    name,
    path: file.path,
    range,
    ...(strategyName !== undefined && { strategy: strategyName }),
    ...(environment && { environment }),
  }));
}

/** Returns the calls that imply a cluster, keeping only the first call to each function per file. */
export const clusterSignsInCode = (code: Code): ProjectFacts['signs'] => code.gather([clusterCallPattern], clusterSignsInFile);

export const hasClusterSignsInCode = (code: Code): boolean => code.gather([clusterCallPattern], hasClusterSignsInFile).includes(true);

const hasClusterSignsInFile = (file: FileFacts): readonly boolean[] => [clusterSignsInFile(file).length > 0];

/** Returns the literal lists of hosts or Raft voters in production code. */
export const nodeListsInCode = (code: Code): readonly NodeList[] => code.gather([nodeListPattern], nodeListsInFile);

type NodeList = Place & { readonly nodes: readonly string[] };

const clusterOnlyFunctions = new Set([...functionsWithEffect('runs on other nodes'), ...functionsWithEffect('needs a cluster')]);

/**
 * Returns regex sources for the ways to reach a function: a qualified call, `alias …, as:`, `apply` or `import`. For `GenServer` and
 * `:erlang`, which most files mention, the function name is searched instead.
 */
function referencePatterns(full: string): readonly string[] {
  const { module, name } = splitName(full);
  if (/^(?:GenServer|:gen_server|:erlang)$/.test(module)) return [name];
  return [`${lastPart(module)}\\.${name}`, `${module.replace(/^\b/, '\\b')},`, `import ${module}`];
}

const clusterCallPattern = new RegExp([...new Set([...clusterOnlyFunctions].flatMap(referencePatterns))].join('|'));

function clusterSignsInFile(file: FileFacts): ProjectFacts['signs'] {
  if (isTestOrScript(file.path)) return [];
  return [...new Set([...file.calls.keys(), ...file.captures.keys()])].flatMap((name) => {
    if (!clusterOnlyFunctions.has(name)) return [];
    const call = file.calls.get(name)?.find((each) => !worksOnOneNode(file, each) && !isExemptByArgument(each));
    const range = call?.callee ?? file.captures.get(name)?.[0]?.range;
    return range ? { what: name, path: file.path, range } : [];
  });
}
registerDerive(clusterSignsInFile);

const voterStartFunctions = functionsWithEffect('starts voters');
const nodeListPattern = new RegExp([String.raw`\bhosts:`, ...bareFunctionNames(voterStartFunctions)].join('|'));

function nodeListsInFile(file: FileFacts): readonly NodeList[] {
  if (isTestOrScript(file.path)) return [];
  const hosts = topologiesIn(file)
    .filter(isInProduction)
    .map((topology) => hostsOf(file, topology));
  return [...hosts, ...callsTo(file, voterStartFunctions).map((call) => literalRaftMembersOf(file, call))].flatMap((named) => {
    // A list of only localhost nodes is a development setup, not the production cluster.
    const local = named?.nodes.every((node) => /@(?:localhost|127\.|::1|nohost)/.test(node));
    return named && named.nodes.length > 1 && !local ? { ...named, path: file.path } : [];
  });
}

/** Returns the literal cookies in Distillery's `rel/config.exs`. */
export const cookiesIn = (file: FileFacts): MixFacts['cookies'] =>
  (file.calls.get('?.set') ?? [])
    .flatMap(({ args }) => args)
    .flatMap((argument) => {
      const pair = argument.kind === 'list' ? keywordPair(argument, 'cookie') : undefined;
      const value = pair && textOf(evaluate(file, pair.value));
      return pair && value !== undefined ? { value, range: pair.range } : [];
    });
