/** Finds the servers that each node runs under a local name, and the requests that change them. */

import { instancesOf } from '../analysis/processes/instances';
import { isNeverStarted, localStateOf } from '../analysis/servers/local-state';
import { anyNamesOf, type PlacedName } from '../analysis/servers/process-names';
import { routingOf } from '../analysis/servers/routing';
import { clientSendsTo, requestsReaching, type ServerSend, sendsTo, startsOf } from '../analysis/servers/server-calls';
import { type Server, serverModules, serversIn } from '../analysis/servers/servers';
import { roleOf } from '../analysis/sources/file-role';
import type { Code } from '../analysis/summaries/project-code';
import { moduleSearchWords } from '../libraries/functions';
import type { ProjectFacts } from '../project/project';
import type { LocalStore } from './local-stores';

const serverWords = new RegExp(moduleSearchWords(serverModules).join('|'));

export function namedServersOf(project: ProjectFacts): readonly LocalStore[] {
  const servers = new Map(project.code.gather([serverWords], serversIn).map((server) => [server.module, server]));
  return [...servers.values()].flatMap((server) => storeOf(project, server) ?? []);
}

function storeOf({ code, children }: ProjectFacts, server: Server): LocalStore | undefined {
  const { module } = server;
  const names = anyNamesOf(code, server);
  if (names.some(({ kind, isShared }) => kind === 'other' || isShared) || instancesOf(code, module)?.per === 'cluster') return undefined;
  // Without a name that the code shows, only a supervisor's child is known to outlive a request.
  if (names.length === 0 && !children.get(module)?.some(({ path }) => roleOf(path) === 'production')) return undefined;
  const sends = sendsUnder(code, server, names[0]);
  const writes = sends.flatMap(({ site, changesState }) => (changesState ? site : []));
  const requests = requestsReaching(code, writes, { fromHooks: true });
  const keyed = names.find(({ isKeyed }) => isKeyed);
  if (keyed && requests.length > 0) {
    // `state-on-one-node` reports such a server, or knows why each node may have its own.
    if (localStateOf(code, server)) return undefined;
    const starts = startsOf(code, module);
    if (isNeverStarted(code, server, starts) || routingOf(code, { server, name: keyed, sends, starts, requests })) return undefined;
  }
  const reads = sends.flatMap(({ site, changesState }) => (changesState ? [] : site));
  return { kind: 'server', name: module, declared: server, writes, reads, requests };
}

/** A computed or unknown name cannot be compared with a target, so all of the server's client functions count. */
function sendsUnder(code: Code, server: Server, name: PlacedName | undefined): readonly ServerSend[] {
  const named = name ? sendsTo(code, server, name) : [];
  if (name?.kind === 'atom' || name?.kind === 'registry') return named;
  const isNew = ({ site }: ServerSend): boolean => !named.some((send) => send.site.function === site.function && send.site.at === site.at);
  return [...named, ...clientSendsTo(code, server).filter(isNew)];
}
