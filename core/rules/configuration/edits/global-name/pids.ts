/** Handles the calls that work only for a pid of their own node: a server's pid in its callers, or a caller's pid in the server. */

import { type CallSite, callSiteOf, stepAt } from '../../../../analysis/calls/call-graph';
import { requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { defineFlow } from '../../../../analysis/solver/flow';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { parameterAt } from '../../../../analysis/values/flow/backward';
import { callsTo, type FileFacts, parentOf } from '../../../../elixir/facts';
import { type Call, type Capture, calledName } from '../../../../elixir/ir';
import { finalUsesOf } from './holders';
import { type At, callAt, Obstacle } from './obstacle';
import { type Rewrite, rewrite } from './rewrite';
import { callsInFilesWith } from './server-code';
import { isPlainValue } from './supervisors';
import { requestPattern, targetsAt } from './targets';

const aliveFunctions = ['Process.alive?', ':erlang.is_process_alive'];

/** The argument of each function that must be a local pid. */
const localPidArguments: ReadonlyMap<string, number> = new Map([
  ...[...aliveFunctions, 'Process.info', 'Process.send_after', 'Process.register', ':erlang.process_info', ':erlang.garbage_collect'].map(
    (name) => [name, 0] as const,
  ),
  ...[':erlang.send_after', ':erlang.start_timer', ':erlang.register'].map((name) => [name, 1] as const),
]);

/** `near` has the servers' own calls, and the calls that reach them. Code on a path to one of those may hold such a pid. */
export function pidRewrites(code: Code, near: readonly CallSite[]): readonly Rewrite[] {
  const paths = new Set(near.map((site) => site.function.path));
  const isNear = ({ file, e }: At<Call | Capture>): boolean => {
    const site = callSiteOf(file, e);
    const walk = callPathsTo(site ? [site] : [], { ...projectCallers(code), limits: requestSearchLimits });
    return paths.has(file.path) || [...walk].some((above) => paths.has(above.site.function.path));
  };
  return code
    .filesWith([/alive\b|Process\.(?:info|send_after|register)|process_info|garbage_collect|:erlang\.(?:send_after|start_timer|register)/])
    .flatMap(({ path }) => (roleOf(path) === 'production' && code.factsAt(path)) || [])
    .flatMap(nodeLocalCallsIn)
    .filter((call) => !hasLocalPid(code, call) && isNear(call))
    .map(acrossNodes);
}

/** Where the pid is in the result of each call that returns one. */
const pidPaths: Readonly<Record<string, readonly string[]>> = { lookup: ['item', '0/2'], start_child: ['1/2:ok'], whereis: [] };

const anyPidFunctions =
  /^(?:Process\.(?:send|monitor|link|unlink|exit|alive\?)|:erlang\.is_process_alive|:sys\.\w+|\w*Supervisor\.terminate_child|.*\bassign)$/;

export const whereisCallsOf = (code: Code, registry: string): readonly At<Call>[] =>
  callsInFilesWith(code, 'GenServer.whereis')
    .filter((site) => stepAt(site).calls === 'GenServer.whereis' && targetsAt(code, site).some(({ family }) => family === registry))
    .flatMap((site) => callAt(code, site) ?? []);

/** `sources` has the lookups and starts of the servers. Their pids may go only to calls that accept one of another node. */
export function checkUsesOfPids(code: Code, sources: readonly At<Call>[]): void {
  const holders = sources.flatMap((at) => (roleOf(at.file.path) === 'production' ? { ...at, path: pidPaths[at.e.name] ?? [] } : []));
  for (const { file, by, path } of finalUsesOf(code, holders)) {
    if (by?.kind !== 'call' || path.length > 0 || utilityModules.has(by.module ?? '')) continue;
    const name = by.module ? calledName(by) : by.name;
    if (!requestPattern.test(name) && !anyPidFunctions.test(name))
      throw new Obstacle({ file, e: by }, `\`${name}\` gets the pid of the process, and is not known to accept one of another node.`);
  }
}

const nodeLocalCallsIn = (file: FileFacts): readonly At<Call | Capture>[] =>
  [...localPidArguments.keys()].flatMap((name) => [...callsTo(file, [name]), ...(file.captures.get(name) ?? [])]).map((e) => ({ file, e }));

const localPidSources =
  /^(?:(?:Kernel|:erlang)\.(?:self|spawn(?:_link|_monitor)?)|Process\.(?:whereis|list)|Task\.(?:Supervisor\.)?(?:start|async)\w*)$/;

/** What a callback receives may come from any node, even if its sender wrote `self()`. */
const pidOrigins = defineFlow<'local' | 'any'>('nodes of pids', {
  from(file, e) {
    if (localPidSources.test(calledName(e))) return 'local';
    const isSent = e.kind === 'call' && /^(?:GenServer|Agent|:ets)$/.test(e.module ?? '');
    return isSent || parameterAt(file, e)?.owner.def.callback ? 'any' : undefined;
  },
  crosses: ['result', 'caller', 'argument'],
});

function hasLocalPid(code: Code, { file, e }: At<Call | Capture>): boolean {
  const pid = e.kind === 'call' ? e.args[localPidArguments.get(calledName(e)) ?? 0] : undefined;
  if (!pid) return false;
  const { sources, ends, isPartial } = pidOrigins.into(file, pid, code);
  return !isPartial && sources.every(({ found }) => found === 'local') && [...ends].every((end) => end === 'literal');
}

/** A node that is down or silent gives `{:badrpc, _}`, which counts as not alive. */
const isAliveCode = (pid: string): string => `:rpc.call(node(${pid}), Process, :alive?, [${pid}], 5_000) == true`;

function acrossNodes(call: At<Call | Capture>): Rewrite {
  const { file, e } = call;
  const name = calledName(e);
  if (!aliveFunctions.includes(name)) throw new Obstacle(call, `\`${name}\` raises for a pid of another node, which this may become.`);
  if (e.kind === 'capture') return rewrite(call, () => `&(${isAliveCode('&1')})`);
  const [pid] = e.args;
  if (!pid || !isPlainValue(pid) || e.applied) throw new Obstacle(call, 'This pid may be of another node. Bind it to a variable first.');
  return rewrite(call, (codeAt) => (needsParentheses(file, e) ? `(${isAliveCode(codeAt(pid))})` : isAliveCode(codeAt(pid))));
}

function needsParentheses(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind === 'binary') return !/^(?:&&|\|\||and|or)$/.test(parent.operator);
  return parent?.kind === 'unary' || (parent?.kind === 'call' && parent.piped && parent.args[0] === call) || isWholeCapture(file, call);
}

/** `&Process.alive?(&1)` has no parentheses of its own. */
const isWholeCapture = ({ text }: FileFacts, { range }: Call): boolean => /(?<!&)&\s*$/.test(text.slice(range.start - 3, range.start));
