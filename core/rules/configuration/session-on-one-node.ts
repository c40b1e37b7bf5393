import { callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { cacheChangedBy, cacheTriggers } from '../../analysis/stores/local-caches';
import { storesRandomValue } from '../../analysis/stores/request-state';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import { definitionOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAtom, keywordValue } from '../../elixir/ir';
import { bareFunctionNames } from '../../libraries/functions';
import { libraries } from '../../libraries/index';
import type { Finding, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { productionSettingsOf } from '../../project/config';
import { runsMultipleInstances } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { runsWithoutPeers } from './analysis/session-peers';

const librarySessionStores = new Map(libraries.flatMap(({ sessions = {} }) => Object.entries(sessions)));

export default {
  id: 'session-on-one-node',
  summary: 'A session or login code is stored on one node, but the next request may reach another.',
  category: 'availability',
  designKind: 'session',
  isAboutLocalStore: true,
  severity: 'warning',
  readsSummaries: true,
  whyNoEdit: 'The cure is a matter of design: a new store signs everyone out, and each store has its own limits.',
  triggers: {
    words: [...bareFunctionNames([...librarySessionStores.keys()]), ...cacheTriggers.words],
    pattern: new RegExp([...librarySessionStores.keys(), cacheTriggers.pattern.source].join('|')),
    when: (_, project): boolean => hasSeveralNodes(project),
  },

  *check(file, { project }) {
    if (!project || !hasSeveralNodes(project)) return;
    yield* checkCustomSessionStores(file, project);
    for (const e of file.exprs) {
      if (e.kind !== 'call' || e.name !== 'plug') continue;
      const advice = adviceForLocalSessionPlug(file, e, project);
      if (advice !== undefined) yield localSessionFinding(e, advice);
    }
    for (const [child, { store, unless, below, advice, peers }] of librarySessionStores) {
      if (store || !childrenIn(file).some(({ module }) => module === child)) continue;
      if (unless?.some((key) => isSetInProduction(project, key, below))) continue;
      if (peers && !runsWithoutPeers(project, child, peers)) continue;
      for (const start of project.children.get(child) ?? []) {
        if (start.path !== file.path) continue;
        yield { ...localSessionFinding(start, advice), ...(peers && { whyNoEdit: () => ({ message: whyNoPeersEdit }) }) };
      }
    }
  },
} satisfies Rule;

const whyNoPeersEdit =
  'A node that joins gives up its own sessions, and it joins only if the nodes are connected before this child starts.';

const hasSeveralNodes = (project: ProjectFacts): boolean => project.hasSigns || runsMultipleInstances(project);

/** Reports hand-written session stores: node-local cache entries that one request writes and another reads. */
function* checkCustomSessionStores(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  const { code } = project;
  for (const change of summaryOf(file).functions.flatMap(callSitesInFunction)) {
    const cache = libraryEntryOf(code, stepAt(change))?.does === 'fills cache' ? cacheChangedBy(code, change) : undefined;
    if (cache === undefined) continue;
    yield {
      range: placeOf(change).range,
      about: cache,
      store: cache,
      ...(!(runsMultipleInstances(project) && storesRandomValue(code, change)) && { severity: 'info' as const }),
      message:
        'Node-local state shared between requests: the next request may reach another node and miss this entry. Keep it in the database or another shared store.',
      unless: [{ unless: 'no other request asks for it', cache, change }],
    };
  }
}

function adviceForLocalSessionPlug(file: FileFacts, { args: [plug, given] }: Call, project: ProjectFacts): string | undefined {
  const options = given && definitionOf(file, given);
  const known = plug?.kind === 'alias' ? librarySessionStores.get(plug.name) : undefined;
  if (!known || known.unless?.some((key) => keywordValue(options, key) || isSetInProduction(project, key, known.below))) return undefined;
  const store = keywordValue(options, 'store');
  return !known.store || isAtom(store, known.store) ? known.advice : undefined;
}

/** Whether the production config sets `key`, nested under `below` if that is given. */
function isSetInProduction(project: ProjectFacts, key: string, below?: string): boolean {
  return productionSettingsOf(project.config).some(({ keys }) => keys.at(-1) === key && (below === undefined || keys.at(-2) === below));
}

function localSessionFinding({ range }: Pick<Expr, 'range'>, advice: string): Finding {
  return {
    range,
    message: `Node-local session store: users are signed out when a request reaches another node. To share sessions, ${advice}.`,
  };
}
