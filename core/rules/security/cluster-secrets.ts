import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, descendants } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Context, Finding, RelatedPlace, Rule } from '../../lint/rule';
import { manifestKindOf } from '../../project/manifests';
import { type TopologyExpr, topologiesIn } from '../../project/topologies';
import { cookieSetters, cookiesInCode, cookiesInManifests, isDevOrExampleConfig } from './analysis/cookies';
import { isConditional, isOpenGossip } from './analysis/gossip';
import { isLocalComposeCookie } from './analysis/local-compose';
import { untrustedSource } from './analysis/untrusted';
import { cookieOfDeployment, suggestCookieFromEnv } from './edits/cookie';

/** Functions whose arguments choose a node to connect to, or code to run there. */
const remoteCallFunctions = [
  'Node.connect',
  ':net_kernel.connect_node',
  ...functionsWhere(({ node, runs }) => node !== undefined && runs !== undefined),
];

export default {
  id: 'cluster-secrets',
  summary: 'A hard-coded cookie, Gossip without a secret, or a request-controlled remote call exposes the cluster.',
  category: 'security',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit replaces a cookie only in the body of a function, where it can read the environment at run time.',
  triggers: {
    words: ['cookie', 'Gossip'],
    calls: [...cookieSetters, ...remoteCallFunctions],
    manifestWords: ['setcookie', 'RELEASE_COOKIE'],
  },

  *check(file, context) {
    if (isDevOrExampleConfig(file.path)) return;
    const cookies = cookiesInCode(file, context.project);
    for (const cookie of cookies)
      yield {
        range: cookie.range,
        message: cookieMessage,
        ...offering(() => suggestCookieFromEnv(cookie, cookies, context.project)),
        // `RELEASE_COOKIE` can still override the cookie in `mix.exs`.
        ...(!cookie.setter && { severity: 'info' as const }),
      };
    for (const topology of topologiesIn(file)) yield* checkGossipSecret(file, context, topology);
    for (const call of callsTo(file, remoteCallFunctions)) {
      const runs = libraryFunctionOf(call)?.runs;
      if (runs === undefined || call.args.length > runs + 2)
        yield* checkUntrustedArguments(file, call, runs === undefined ? [0] : [runs, runs + 1]);
    }
  },

  *checkProject(project) {
    // Only `info`: people who can read the repository usually cannot reach the distribution port.
    for (const { path, range, value } of cookiesInManifests(project)) {
      const strict = manifestKindOf(path) === 'yaml' && isLocalComposeCookie(path, project.textOf(path) ?? '', value);
      yield { path, range, message: cookieMessage, severity: 'info', whyNoEdit: () => cookieOfDeployment, ...(strict && { strict }) };
    }
  },
} satisfies Rule;

const cookieMessage = 'Hard-coded cookie: anyone who has it and can reach a node can run code there. Read it from the environment.';

function* checkGossipSecret(file: FileFacts, context: Context, topology: TopologyExpr): Iterable<Finding> {
  if (!topology.strategy || !isOpenGossip(file, context, topology)) return;
  yield {
    range: topology.strategy.value.range,
    ...(isConditional(file, topology.options) && { severity: 'info' as const }),
    message:
      'Gossip without a secret: any datagram is decoded with `binary_to_term`, and libcluster connects to the node that it names. Set `secret:` under `config:`.',
    whyNoEdit: () =>
      noEdit('Nodes with and without a secret do not find each other, so all of them must get it at once, from your deployment.'),
  };
}

/** Only `info`, like Gossip without a secret: the peer still needs the cookie. */
const datagramDiscovery = {
  severity: 'info',
  message:
    'Unauthenticated discovery: any datagram can name a node to connect to. Only the cookie keeps that node out, so make it long and random.',
} as const;

function* checkUntrustedArguments(file: FileFacts, call: Call, indices: readonly number[]): Iterable<Finding> {
  const named = indices.flatMap((index, position) => {
    const argument = call.args[index];
    const source = argument && untrustedSource(file, argument);
    const what = index === 0 ? 'node' : position === 0 ? 'module' : 'function';
    return source && source.found !== 'signed' ? [{ argument, source, what } as const] : [];
  });
  const [first] = named;
  if (!first) return;
  yield {
    range: first.argument.range,
    message:
      first.what === 'node'
        ? 'Untrusted node name: a request chooses the node to connect to, which can then run any code here. Connect only to configured nodes.'
        : 'Remote code execution: a request chooses the code that runs on another node. Look it up in an allowlist.',
    severity: 'error',
    ...(first.what === 'node' && first.source.found === 'datagram' && datagramDiscovery),
    related: [{ message: 'The untrusted value enters here.', range: first.source.at.range }],
    whyNoEdit: () => noEdit('Only you know which nodes and functions may be chosen.'),
    silencedBy: allowListIn(functionClauseOf(file, call) ?? file, file),
  };
}

/** Finds a membership test on any untrusted data in the clause, which is taken to be an allowlist. */
const allowListIn = onceFor((about: FunctionClause | FileFacts, file: FileFacts): RelatedPlace | undefined => {
  const test = exprsIn(file, about).find((e) => {
    const sought =
      e.kind === 'binary' && /^(?:not )?in$/.test(e.operator)
        ? e.left
        : e.kind === 'call' && /^(?:member|has_key)\?$/.test(e.name) && e.args[1];
    return sought && [...descendants(sought)].some((part) => untrustedSource(file, part));
  });
  return test && { message: 'The value is looked up in a list here.', range: test.range };
});
