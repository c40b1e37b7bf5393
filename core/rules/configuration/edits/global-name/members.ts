/** Finds the servers in a registry, and checks that the rule reports them all and that no other process gets a name there. */

import { localStateOf } from '../../../../analysis/servers/local-state';
import { namesOf, type PlacedName } from '../../../../analysis/servers/process-names';
import { type Server, serverModules, serversIn } from '../../../../analysis/servers/servers';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../../../elixir/facts';
import { calledName, type Expr, tupleItems } from '../../../../elixir/ir';
import { isLocalOnPurpose } from '../../../../lint/edits/suppressed';
import { contains } from '../../../../text/positions';
import { finalUsesOf } from './holders';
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
    if (!state || state.exemption || isLocalOnPurpose(code, server, 'state-on-one-node', `process ${server.module}`))
      throw new Obstacle(server, `The registry also holds \`${server.module}\`, which may be local on purpose.`);
  }
  checkNamesAreOnlyFor(
    code,
    members.map(({ server }) => server),
    names.filter(({ file }) => roleOf(file.path) !== 'test'),
  );
  return members;
}

const addressingModules = [...serverModules, ':gen_server', ':sys'];

/** The names may address a process, or start one of `servers`. */
function checkNamesAreOnlyFor(code: Code, servers: readonly Server[], names: readonly At[]): void {
  const holders = names.map((name) => ({ ...name, path: [] }));
  for (const { file, e, by } of finalUsesOf(code, holders, (file, by) => childModuleOf(file, by) !== undefined)) {
    if (!by) throw new Obstacle({ file, e }, 'This name is used in too many places to follow.');
    if (!isUseOfName({ file, e: by }, servers))
      throw new Obstacle({ file, e: by }, 'This code gets a name in the registry, and may give it to a process that must stay local.');
  }
}

function childModuleOf(file: FileFacts, e: Expr): string | undefined {
  const [first] = tupleItems(e);
  return first && /^[A-Z].*/.exec(constantOf(file, first) ?? '')?.[0];
}

function isUseOfName({ file, e }: At, servers: readonly Server[]): boolean {
  if (e.kind !== 'call') return e.kind === 'binary' || servers.some((server) => server.module === childModuleOf(file, e));
  if (e.name.startsWith('start')) return servers.some((server) => server.path === file.path && contains(e.range, server.range));
  return calledName(e) === 'Kernel.inspect' || addressingModules.includes(e.module ?? '');
}
