import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { textOf } from '../../analysis/values/evaluation/value';
import { callsTo, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { descendants } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { Context, Finding, Related, Rule } from '../../lint/rule';
import { environmentsOfPath, runsInProduction } from '../../project/environment';
import { isForTrial } from '../../project/manifests';
import { readMix } from '../../project/mix';
import { type TopologyExpr, topologiesIn } from '../../project/topologies';
import { isInteractive } from '../../project/usage/remote';
import { isConditional, isOpenGossip } from './analysis/gossip';
import { untrustedSource } from './analysis/untrusted';
import { withAllowList, withGossipSecret } from './edits/access';
import { cookieFromEnvironment, withoutManifestCookie, withoutReleaseCookie } from './edits/cookie';

const cookies = ['Node.set_cookie', ':erlang.set_cookie'];
/** Calls that are told which node to reach, or what to run there. */
const remote = [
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
  triggers: {
    words: ['cookie', 'Gossip'],
    calls: [...cookies, ...remote],
    manifestWords: ['setcookie', 'RELEASE_COOKIE'],
  },

  *check(file, context) {
    if (isForTrying(file.path)) return;
    yield* setCookies(file);
    yield* releaseCookies(file, context);
    for (const topology of topologiesIn(file)) yield* openGossip(file, context, topology);
    for (const call of callsTo(file, remote)) {
      const runs = libraryFunctionOf(call)?.runs;
      if (runs === undefined || call.args.length > runs + 2) yield* foreignCalls(file, call, runs === undefined ? [0] : [runs, runs + 1]);
    }
  },

  *checkProject(project) {
    for (const setting of project.release) {
      const { name, value, path, valueRange } = setting;
      if (!valueRange || (name !== '-setcookie' && name !== 'RELEASE_COOKIE') || !isWritten(value) || isForTrial(path)) continue;
      // The port of the distribution is mostly closed to who reads the repository.
      yield { path, range: valueRange, message, severity: 'info', suggestions: () => withoutManifestCookie(project, setting, valueRange) };
    }
  },
} satisfies Rule;

/** Whether the cookie itself stands there: not a variable or a template. */
function isWritten(value: string): boolean {
  return /^[\w.,:;!?@#%^&*()+=~/-]+$/.test(value) && value !== 'nocookie';
}

/** Settings of tests and of a developer's machine, and examples of settings. */
const isForTrying = (path: string): boolean =>
  environmentsOfPath(path) === 2 || /(?:^|\/)dev\/|(?:^|[/._-])(?:example|sample)[._-][^/]*\.exs$/.test(path);

const message = 'Hard-coded cookie: anyone who has it and can reach a node can run code there. Read it from the environment.';

function* setCookies(file: FileFacts): Iterable<Finding> {
  // A script beside the system is run by hand, mostly to try something out.
  if (file.path.endsWith('.exs') && !/(?:^|\/)config\//.test(file.path)) return;
  for (const call of callsTo(file, cookies)) {
    const cookie = call.args.at(-1);
    const value = cookie && evaluate(file, cookie);
    const written = value && textOf(value);
    if (!cookie || written === undefined || written === 'nocookie' || !runsInProduction(file, call) || isInteractive(file, call)) continue;
    yield { range: cookie.range, message, suggestions: () => cookieFromEnvironment(file, call, cookie) };
  }
}

/** `releases:` of Mix, which `RELEASE_COOKIE` can still replace. */
function* releaseCookies(file: FileFacts, context: Context): Iterable<Finding> {
  if (!/(?:^|\/)mix\.exs$/.test(file.path)) return;
  const mix = readMix(file);
  // Unlike other releases, firmware boots without distribution.
  const isFirmware = mix?.dependencies.some(({ name }) => name === 'nerves') ?? false;
  if (isFirmware && !showsDistribution(context)) return;
  const isRead = isFirmware || (context.project?.release.some(({ value }) => value.includes('[:cookie]')) ?? false);
  for (const { range } of mix?.cookies ?? [])
    yield { range, message, severity: 'info', suggestions: () => withoutReleaseCookie(file, range, isRead) };
}

/** Whether the project is seen to give its node a name, or to talk to others. */
function showsDistribution({ project }: Context): boolean {
  if (!project) return false;
  if (project.hasSigns || project.release.some(({ name }) => name === '-name' || name === '-sname')) return true;
  return ['Node.start', ':net_kernel.start'].some((start) =>
    project.code.filesWith([start]).some(({ functions }) => functions.some(({ steps }) => steps.some(({ calls }) => calls === start))),
  );
}

function* openGossip(file: FileFacts, context: Context, topology: TopologyExpr): Iterable<Finding> {
  if (!topology.strategy || !isOpenGossip(file, context, topology)) return;
  yield {
    range: topology.strategy.value.range,
    ...(isConditional(file, topology.options) && { severity: 'info' as const }),
    message:
      'Gossip without a secret: any datagram is decoded with `binary_to_term`, and libcluster connects to the node that it names. Set `secret:` under `config:`.',
    suggestions: () => withGossipSecret(file, topology, context.project),
  };
}

function* foreignCalls(file: FileFacts, call: Call, indices: readonly number[]): Iterable<Finding> {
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
    related: [{ message: 'The untrusted value enters here.', range: first.source.at.range }],
    silencedBy: allowListIn(functionClauseOf(file, call) ?? file, file),
    suggestions: () => withAllowList(file, named),
  };
}

/** Where the function looks untrusted data up in a list. */
const allowListIn = onceFor((about: FunctionClause | FileFacts, file: FileFacts): Related | undefined => {
  const test = exprsIn(file, about).find((e) => {
    const sought =
      e.kind === 'binary' && /^(?:not )?in$/.test(e.operator)
        ? e.left
        : e.kind === 'call' && /^(?:member|has_key)\?$/.test(e.name) && e.args[1];
    return sought && [...descendants(sought)].some((part) => untrustedSource(file, part));
  });
  return test && { message: 'The value is looked up in a list here.', range: test.range };
});
