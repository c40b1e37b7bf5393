/** Finds the named servers and ETS tables that requests write to. Each node has its own, which may or may not be intended. */

import { type CallSite, libraryCallsIn, libraryEntryOf, placeOf, stepAt } from '../analysis/calls/call-graph';
import { instancesOf } from '../analysis/processes/instances';
import { namesOf } from '../analysis/servers/process-names';
import { type RequestPath, requestsReaching, sendsTo } from '../analysis/servers/server-calls';
import { serverModules, serversIn } from '../analysis/servers/servers';
import { roleOf } from '../analysis/sources/file-role';
import type { Code } from '../analysis/summaries/project-code';
import { moduleSearchWords } from '../libraries/functions';
import { localStoreCommentAt } from '../lint/local-on-purpose';
import { backtickedName } from '../text/markdown';
import type { Place } from '../text/positions';
import type { AnalysedProject } from './analysed-project';
import type { WrittenStore } from './facts';
import { whyCodeIsUnused } from './unused';

interface Store {
  readonly kind: WrittenStore['kind'];
  readonly name: string;
  readonly at: Place;
  readonly requests: readonly RequestPath[];
}

/** Returns the stores that the most requests write to first. */
export function writtenStoresOf(reading: AnalysedProject): readonly WrittenStore[] {
  const { project, spotOf } = reading;
  const { code } = project;
  return [...namedServersOf(code), ...tablesOf(code)]
    .filter(({ at, requests }) => requests.length > 0 && roleOf(at.path) === 'production' && !whyCodeIsUnused(at, reading))
    .filter(({ kind, name, at }) => !localStoreCommentAt(code, at, `${kind} ${name}`))
    .sort((a, b) => b.requests.length - a.requests.length)
    .map(({ kind, name, at, requests }) => {
      const [request] = requests[0] as RequestPath;
      return {
        kind,
        name: backtickedName(name),
        at: spotOf(at),

        requestAt: spotOf(placeOf(request)),
      };
    });
}

const serverWords = new RegExp(moduleSearchWords(serverModules).join('|'));

function namedServersOf(code: Code): readonly Store[] {
  const servers = new Map(code.gather([serverWords], serversIn).map((server) => [server.module, server]));
  return [...servers.values()].flatMap((server) => {
    const names = namesOf(code, server);
    const [name] = names;
    if (!name || names.some(({ kind, isKeyed }) => kind === 'other' || isKeyed) || instancesOf(code, server.module)?.per === 'cluster')
      return [];
    const writes = sendsTo(code, server, name).flatMap(({ site, changesState }) => (changesState ? site : []));
    return { kind: 'server', name: server.module, at: server, requests: requestsReaching(code, writes) };
  });
}

/** A table that has no constant name, as one in a server's state, is named after the module that creates it and writes to it. */
function tablesOf(code: Code): readonly Store[] {
  const calls = code
    .filesWith([':ets.'])
    .flatMap(libraryCallsIn)
    .filter((site) => stepAt(site).calls.startsWith(':ets.'));
  const nameAt = (site: CallSite): string => stepAt(site).args[0]?.constant ?? site.function.module;
  const writes = calls.filter((site) => /^(?:fills cache|isolates)$/.test(libraryEntryOf(code, stepAt(site))?.does ?? ''));
  const tables = new Map(calls.filter((site) => stepAt(site).calls === ':ets.new').map((site) => [nameAt(site), site]));
  return [...tables].map(([name, created]) => {
    const own = writes.filter((site) => nameAt(site) === name || nameAt(site) === created.function.module);
    return { kind: 'table', name, at: placeOf(created), requests: requestsReaching(code, own, { throughServers: true }) };
  });
}
