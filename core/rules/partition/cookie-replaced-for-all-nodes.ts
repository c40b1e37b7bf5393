import { callSiteOf, findInExpr, placeOf } from '../../analysis/calls/call-graph';
import { roleOf } from '../../analysis/sources/file-role';
import { definitionOf } from '../../analysis/values/data-flow';
import { isOwnNodeCall } from '../../analysis/values/known-functions';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { packageOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { runsMultipleInstances, runsSingleInstance } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import {
  connectCallSearch,
  findConnectElsewhere,
  isNodeSetup,
  laterCalls,
  reachesOneNode,
  restoresOwnCookie,
  targetNodeOf,
} from './analysis/cookies';
import { cookieForOneNode } from './edits/cookie';

const cookieSetters = ['Node.set_cookie', ':erlang.set_cookie'];

export default {
  id: 'cookie-replaced-for-all-nodes',
  summary: "The default cookie is replaced to reach one foreign node, so the cluster's own nodes are rejected.",
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds the node only to a plain call of `set_cookie`, without a comment in it.',
  triggers: { calls: cookieSetters },

  *check(file, { project }) {
    if (!project || roleOf(file.path) !== 'production') return;
    const { code } = project;
    const calls = callsTo(file, cookieSetters).filter((call) => setsDefaultCookie(file, call));
    if (calls.length === 0 || !hasPeers(project, file.path)) return;
    const restoring = new Set(calls.filter((call) => restoresOwnCookie(code, file, call)));
    for (const call of calls) {
      const site = callSiteOf(file, call);
      if (!site || restoring.has(call) || isNodeSetup(project, site)) continue;
      const later = laterCalls(file, call);
      const direct = later.find((each) => findInExpr(connectCallSearch, code, file, each));
      const dial = direct ? findInExpr(connectCallSearch, code, file, direct) : findConnectElsewhere(code, site);
      if (!dial || !reachesOneNode(code, file, call, direct, dial)) continue;
      const isRestored = later.some((each) => restoring.has(each));
      yield {
        range: call.callee,
        message: isRestored
          ? 'Default cookie replaced to reach one node: peers that connect before it is restored are rejected. Use `Node.set_cookie(node, cookie)`.'
          : "Default cookie replaced to reach one node: this cluster's own nodes are rejected when they next connect. Use `Node.set_cookie(node, cookie)`.",
        ...(isRestored && { severity: 'info' as const }),
        related: [{ message: 'The other node is reached here.', ...placeOf(dial) }],
        suggestions: () => cookieForOneNode(file, call, direct && targetNodeOf(direct, dial)),
      };
    }
  },
} satisfies Rule;

function setsDefaultCookie(file: FileFacts, { args }: Call): boolean {
  const node = args.length === 2 ? definitionOf(file, args[0] as Expr) : undefined;
  return node ? isOwnNodeCall(node) : args.length === 1;
}

/** Whether the project forms its own cluster, through node discovery or `Node.connect` in another file. */
function hasPeers(project: ProjectFacts, path: string): boolean {
  if (runsSingleInstance(project)) return false;
  if (project.signs.some(({ what }) => what === 'DNS_CLUSTER_QUERY' || packageOf(what)?.discovery)) return true;
  const hasDiscovery = [...project.dependencies.keys()].some((name) => packageOf(name)?.discovery);
  return runsMultipleInstances(project) && (hasDiscovery || project.code.callsTo('Node.connect').some((place) => place.path !== path));
}
