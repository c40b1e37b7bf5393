/** Finds the code that stops a room on purpose, and what a room does when it is stopped. */

import { type CallSite, callSitesInFunction, stepAt } from '../../../../analysis/calls/call-graph';
import { tagsOf } from '../../../../analysis/replication/state-changes';
import { serverModules } from '../../../../analysis/servers/servers';
import { resultsOf } from '../../../../analysis/values/data-flow';
import { functionsIn } from '../../../../elixir/facts';
import { atomOrTagOf, calledName, type Expr } from '../../../../elixir/ir';
import { functionsRunAt } from './called-names';
import { isNear, type Rooms } from './rooms';
import { callsBelowSites, callsInFilesWith, sitesOf } from './server-code';
import { targetsAt } from './targets';
import { callAt, type Tie, tie } from './tie';

const stopPattern = new RegExp(String.raw`^(?:(?:${serverModules.join('|')})\.stop|Process\.exit)$`);

const isStopResult = (e: Expr): boolean => /^stop(?:_and_reply)?$/.test(atomOrTagOf(e) ?? '');

/** Returns the calls that stop a room, or ask it to stop. */
export function stopsOf(rooms: Rooms): readonly CallSite[] {
  const { code, registry, servers, sends, supervisorCalls } = rooms;
  // The callbacks of a state machine have the message in second place.
  const stoppingTags = servers.flatMap(({ server }) => {
    const file = code.factsAt(server.path);
    return (file ? functionsIn(file) : [])
      .filter((def) => def.module.name === server.module)
      .flatMap(({ name, clauses }) =>
        clauses.flatMap(({ clause: { patterns, guard, body } }) =>
          resultsOf(body).some(isStopResult) ? tagsOf(patterns[/^handle_(?:call|cast|info)$/.test(name) ? 0 : 1], guard) : [],
        ),
      );
  });
  const mayBeOfRoom = (site: CallSite): boolean => {
    if (calledName(callAt(code, site)?.e.args[0]) === 'Kernel.self') return false;
    const targets = targetsAt(code, site);
    return targets.length > 0
      ? targets.some(({ kind, family }) => kind === 'registry' && (family ?? registry) === registry)
      : isNear(rooms, site);
  };
  return [
    ...sends.flatMap(({ site }) => (stepAt(site).args.some(({ constant = '' }) => stoppingTags.includes(constant)) ? site : [])),
    ...callsInFilesWith(code, /\.(?:stop|exit)\b/).filter((site) => stopPattern.test(stepAt(site).calls) && mayBeOfRoom(site)),
    ...sitesOf(supervisorCalls.filter(({ e }) => e.name === 'terminate_child')),
  ];
}

export const trapsExits = (sites: readonly CallSite[]): boolean =>
  sites
    .map(stepAt)
    .some(({ calls, args }) => /^(?:Process\.flag|:erlang\.process_flag)$/.test(calls) && args[0]?.constant === ':trap_exit');

/** The calls with which a process only ends what is its own. */
const ownCleanUp =
  /^(?:GenServer\.State\.\w+|Process\.(?:info|cancel_timer|demonitor|get)|:timer\.cancel|System\.\w+_time|:telemetry\.\w+|Exception\.\w+)$/;

/** A supervisor stops the younger of two copies when their nodes connect, and one that traps exits then runs `terminate`. */
export function* terminationTies({ code, entries }: Rooms): Iterable<Tie> {
  if (!trapsExits(callsBelowSites(code, entries))) return;
  for (const fn of new Set(entries.map((site) => site.function))) {
    const effects = fn.name === 'terminate' ? callsBelowSites(code, callSitesInFunction(fn)) : [];
    if (effects.some((site) => !ownCleanUp.test(stepAt(site).calls) && functionsRunAt(code, site).length === 0))
      yield tie(
        { path: fn.path, range: fn.places.name },
        'Check that this harms no other copy, since it also runs when the younger of two copies is stopped after a partition.',
      );
  }
}
