/** Checks that a key means the same on every node. */

import { stepAt } from '../../../../analysis/calls/call-graph';
import { keyOriginsOf, keyPathOf, type NamedServer } from '../../../../analysis/servers/process-names';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { everything, withPath } from '../../../../analysis/values/flow/parts';
import { exprsAt, findModule } from '../../../../elixir/facts';
import { calledName, children } from '../../../../elixir/ir';
import { localCounts, repoModule, serverAdapterPattern } from '../../../../libraries/any-node';
import { hasAnyEffect } from '../../../../libraries/functions';
import type { Place } from '../../../../text/positions';
import { reposOf } from './known-calls';
import type { Rooms } from './rooms';
import { callsInFilesWith } from './server-code';
import { callAt, possibleTie, type Tie, tie } from './tie';

const counters = defineFlow('counters in keys', {
  from: (_, e) =>
    localCounts.test(calledName(e)) ||
    /^\w*Supervisor\.which_children$|\.(?:incr!?|dirty_update_counter)$/.test(calledName(e)) ||
    (e.kind === 'binary' && e.operator === '+' && [e.left, e.right].some((side) => side.kind === 'integer' && side.value === 1)),
  through: (_, e, path) => (e.kind === 'unknown' ? withPath(children(e), path) : undefined),
});

const navigation = /\b(?:push_navigate|push_redirect|redirect)\b/;

export function* keyTies({ code, members }: Rooms): Iterable<Tie> {
  for (const { server, name } of members)
    for (const { at } of counters.at(code, server.path, server.name.id, [...keyPathOf(server, name), everything]))
      yield tie(at, 'Make the key random or take it from a shared database, since two nodes would count up to the same one.');
  if (members.every((member) => hasGeneratedKeys(code, member))) return;
  // The key of a new process often reaches its start through the address of its page.
  for (const site of callsInFilesWith(code, navigation).filter((each) => navigation.test(stepAt(each).calls))) {
    const { file, e } = callAt(code, site) ?? {};
    for (const { at, expr } of file && e?.args[1] ? counters.into(file, e.args[1], code, [everything]).sources : [])
      if (expr?.kind !== 'binary')
        yield possibleTie(
          at,
          "If this count in a page's address is a key, make it random, since two nodes would count up to the same one.",
        );
  }
  for (const { name, adapter, path } of reposOf(code)) {
    const file = serverAdapterPattern.test(adapter) ? undefined : code.factsAt(path);
    const use = file && findModule(file, name)?.uses.find(({ module }) => module === repoModule);
    if (use)
      yield possibleTie(
        { path, range: use.range },
        "If a row's id is a key, use a database that all nodes share, since each node's own would give out the same ids.",
      );
  }
}

/** Whether each start makes its own key, so that two starts do not race. */
export function hasGeneratedKeys(code: Code, { server, name }: NamedServer): boolean {
  const origins = keyOriginsOf(code, server, name);
  return origins.length > 0 && origins.every(({ found, at }) => found === 'new' && !isOfRepo(code, at));
}

const isOfRepo = (code: Code, { path, range }: Place): boolean => {
  const file = code.factsAt(path);
  return file !== undefined && exprsAt(file, range).some((e) => e.kind === 'call' && hasAnyEffect(e, 'inserts rows'));
};
