/** Finds the servers in a registry, and checks that the rule reports them all and that no other process gets a name there. */

import { moduleWithFile } from '../../../../analysis/calls/callees';
import { referencesTo } from '../../../../analysis/calls/references';
import { localStateOf } from '../../../../analysis/servers/local-state';
import { namesOf, type PlacedName } from '../../../../analysis/servers/process-names';
import { type Server, serverModules, serversIn } from '../../../../analysis/servers/servers';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { parameterPatternsAt } from '../../../../analysis/values/flow/backward';
import { type TracedUse, traceForward } from '../../../../analysis/values/flow/forward';
import type { Selectors } from '../../../../analysis/values/flow/parts';
import { type FileFacts, findFunction, functionClauseOf } from '../../../../elixir/facts';
import { calledName, type Expr, tupleItems } from '../../../../elixir/ir';
import { localStoreCommentAt } from '../../../../lint/local-on-purpose';
import { parseDirectives } from '../../../../lint/suppression';
import { contains } from '../../../../text/positions';
import { type At, Obstacle } from './obstacle';
import type { RegistryUses } from './registry-uses';

export interface NamedServer {
  readonly server: Server;
  readonly name: PlacedName;
}

/** Returns each name that a server of the project may get. */
export const namedServersOf = (code: Code): readonly NamedServer[] =>
  code
    .gather([/[.:]start(?:_link)?\b|Registry\.register/], serversIn)
    .filter(({ path }) => roleOf(path) === 'production')
    .flatMap((server) => namesOf(code, server).map((name) => ({ server, name })));

export function membersOf(code: Code, all: readonly NamedServer[], { registry, names }: RegistryUses): readonly NamedServer[] {
  const isOwn = ({ name }: NamedServer): boolean => name.kind === 'registry' && name.family === registry;
  const members = all.filter(isOwn);
  const modules = members.map(({ server }) => server.module);
  const other = all.find((each) => modules.includes(each.server.module) && !isOwn(each));
  if (other) throw new Obstacle(other.name.at, `\`${other.server.module}\` also runs under this name, which stays local.`);
  for (const { server } of members) {
    const state = localStateOf(code, server);
    if (!state || state.exemption || isSuppressed(code, server))
      throw new Obstacle(server, `The registry also holds \`${server.module}\`, which may be local on purpose.`);
  }
  checkNamesAreOnlyFor(
    code,
    members.map(({ server }) => server),
    names.filter(({ file }) => roleOf(file.path) !== 'test'),
  );
  return members;
}

function isSuppressed(code: Code, server: Server): boolean {
  const file = code.factsAt(server.path);
  const comments = file ? parseDirectives(file).filter(({ covers }) => covers(server.range.start)) : [];
  return (
    comments.some(({ rules }) => rules.some(({ id }) => id === 'state-on-one-node')) ||
    localStoreCommentAt(code, server, `process ${server.module}`) !== undefined
  );
}

type Holder = At & { readonly path: Selectors };

/** Follows the names forwards, across files. They may address a process, or start one of `servers`. */
function checkNamesAreOnlyFor(code: Code, servers: readonly Server[], names: readonly At[]): void {
  const holders: Holder[] = names.map((name) => ({ ...name, path: [] }));
  const seen = new Set<string>();
  for (const holder of holders) {
    const { file, e, path } = holder;
    const key = `${file.path} ${e.id} ${path}`;
    if (seen.has(key)) continue;
    seen.add(key);
    const flow = { stopAt: (_: FileFacts, by: Expr) => childModuleOf(file, by) !== undefined, to: () => undefined };
    const { open, isCut } = traceForward(file, flow, [[e, path]]);
    if (isCut) throw new Obstacle(holder, 'This name is used in too many places to follow.');
    for (const use of open) holders.push(...holdersAfter(code, file, use, servers));
  }
}

function childModuleOf(file: FileFacts, e: Expr): string | undefined {
  const [first] = tupleItems(e);
  return first && /^[A-Z].*/.exec(constantOf(file, first) ?? '')?.[0];
}

const addressingModules = [...serverModules, ':gen_server', ':sys'];

function holdersAfter(code: Code, file: FileFacts, { kind, by, e, path }: TracedUse, servers: readonly Server[]): readonly Holder[] {
  const def = functionClauseOf(file, by)?.def;
  if (kind === 'returned')
    return (def ? referencesTo(code, file, def) : []).map(([e, file]) => ({
      file,
      e,
      path: e.kind === 'call' ? path : ['result', ...path],
    }));
  if (kind !== 'operand' || by.kind === 'binary' || calledName(by) === 'Kernel.inspect') return [];
  if (servers.some((server) => server.module === childModuleOf(file, by))) return [];
  if (by.kind === 'call') {
    const home = moduleWithFile(code, file, by.module);
    const callee = home && findFunction(home.module, by.name, by.args.length);
    const parameters = callee && parameterPatternsAt(callee, by.args.indexOf(e), by.args.length);
    if (home && parameters) return parameters.map((parameter) => ({ file: home.file, e: parameter, path }));
    const isStart = by.name.startsWith('start');
    if (isStart && servers.some((server) => server.path === file.path && contains(by.range, server.range))) return [];
    if (!isStart && addressingModules.includes(by.module ?? '')) return [];
  }
  throw new Obstacle({ file, e: by }, 'This code gets a name in the registry, and may give it to a process that must stay local.');
}
