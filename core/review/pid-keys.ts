/** Recognises the ETS calls whose key is the pid of the caller, or of the client that a server serves. */

import { type CallSite, placeOf } from '../analysis/calls/call-graph';
import { defineFlow } from '../analysis/solver/flow';
import type { Code } from '../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../elixir/facts';
import { calledName } from '../elixir/ir';

const ownPids = defineFlow('own pid', { from: (_, e) => /^(?:Kernel|:erlang)\.self$/.test(calledName(e)) });

const byKey = ['lookup', 'lookup_element', 'member', 'update_counter', 'update_element'].map((name) => `:ets.${name}`);
const byRow = ['insert', 'insert_new', 'match', 'match_object'].map((name) => `:ets.${name}`);

const keysIn = (file: FileFacts) =>
  callsTo(file, [...byKey, ...byRow]).map((call) => ({
    start: call.callee.start,
    id: call.args[1]?.id,
    isRow: byRow.includes(calledName(call)),
  }));

export function isKeyedByOwnPid(code: Code, site: CallSite): boolean {
  const { path, range } = placeOf(site);
  const key = code.gatherIn(path, keysIn).find(({ start }) => start === range.start);
  return key?.id !== undefined && ownPids.isOnlySourceAt(code, path, key.id, key.isRow ? ['0/'] : []);
}
