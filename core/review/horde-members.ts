/** Finds Horde processes whose members are the nodes that are visible at boot, and are never updated. */

import { type CallSite, callersOfFunction, callSitesInFunction, placeOf, stepAt } from '../analysis/calls/call-graph';
import { findOnEveryCallPath } from '../analysis/solver/call-paths';
import { roleOf } from '../analysis/sources/file-role';
import type { Code } from '../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../elixir/facts';
import { hordeRegistry, hordeSupervisors, nodeListener, setMembers } from '../libraries/horde';
import type { Part } from '../project/parts';
import type { ProjectFacts } from '../project/project';
import { startSitesOfModule } from '../project/sites';
import { isAtStart } from '../project/usage/startup';
import type { Place } from '../text/positions';
import { isMadeOfVisibleNodes } from './custom/visible-lists';

/** Returns where the part gets the visible nodes as its members. Undefined if it does not, or if any code may set them again later. */
export function membersSetOnceAt({ trace, given, hasAllOptions }: Part, project: ProjectFacts): Place | undefined {
  if (![hordeRegistry, ...hordeSupervisors].includes(trace.child ?? '') || !hasAllOptions) return undefined;
  // Any other value of `members` may be `:auto`, which starts a listener.
  if (given.members && !given.members.visibleNodes) return undefined;
  if (startSitesOfModule(nodeListener, { project }).length > 0) return undefined;
  const { code } = project;
  const name = given.name?.constants[0];
  const setters = code
    .filesWith(['set_members'])
    .flatMap(({ functions }) => functions.filter(({ path }) => roleOf(path) === 'production').flatMap(callSitesInFunction))
    .filter((site) => stepAt(site).calls === setMembers && (!name || (stepAt(site).args[0]?.constant ?? name) === name));
  if (!setters.every((site) => findOnEveryCallPath(code, site, (each) => !mayRepeat(code, each) && isAtStart(each)))) return undefined;
  return setters.length > 0 ? setters.map(placeOf).find((place) => setsVisibleNodes(code, place)) : given.members;
}

/** Whether the function around the call loops, or is a `handle_continue/2` that a later message may lead to. */
function mayRepeat(code: Code, { function: fn }: CallSite): boolean {
  if (fn.name === 'handle_continue') return code.functionsOf(fn.module).some(({ name }) => /^handle_(?:info|cast|call)$/.test(name));
  return fn.steps.some(({ calls }) => repeaters.test(calls)) || callersOfFunction(code, fn).some((caller) => caller.function === fn);
}

const repeaters = /^(?:Stream\.(?:interval|repeatedly|cycle|iterate)|:timer\.apply_(?:interval|repeatedly))$/;

const setsVisibleNodes = (code: Code, { path, range }: Place): boolean =>
  code.gatherIn(path, memberListsIn).some(({ start, id }) => start === range.start && isMadeOfVisibleNodes(code, path, id));

const memberListsIn = (file: FileFacts): readonly { readonly start: number; readonly id: number }[] =>
  callsTo(file, [setMembers]).flatMap(({ callee, args: [, members] }) => (members ? { start: callee.start, id: members.id } : []));
