import { isSharedCounter, rankRaceFinding } from '../../analysis/ranking';
import { lostUpdates, type StoreAccesses } from '../../analysis/stores/lost-updates';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf } from '../../analysis/values/data-flow';
import { mayComeFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { descendants, type Expr, isAtom } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { obstacleBetween } from '../../lint/edits/obstacles';
import { withStoreRepeatConflicts } from '../../lint/edits/repeats';
import type { Rule } from '../../lint/rule';
import { counterSuggestions } from './edits/crdt-counter';

const writeFunctions = ['DeltaCrdt.put', 'DeltaCrdt.merge', 'DeltaCrdt.mutate', 'DeltaCrdt.mutate_async'];

export default {
  id: 'crdt-read-modify-write',
  summary: 'A value is read from a delta CRDT, changed and written back under the same key.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a plain sum under one key, in a module that otherwise only reads that CRDT with `get/2`.',
  triggers: { calls: writeFunctions },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const { read, write } of lostUpdates(file, deltaCrdtAccessesIn(file))) {
      if (write.call.args.slice(1).some((arg) => containsNodeOrSelf(file, arg))) continue;
      const race = { read: read.call, write: write.call, value: write.value };
      yield rankRaceFinding(file, project, race, {
        range: write.call.range,
        ...(isSharedCounter(code, file, race) && { severity: 'warning' }),
        message:
          'Lost update in a CRDT: when two nodes write this key at once, only one value survives. Use a key per replica, new at each restart, and combine them on read.',
        related: read.call.range.start < write.call.range.start ? [{ message: 'The value is read here.', range: read.call.range }] : [],
        suggestions: () =>
          withStoreRepeatConflicts(code, file, write.call, [read.call, write.call], counterSuggestions(file, read.call, write.call)),
        whyNoEdit: () => obstacleBetween(code, file, read.call, write.call),
      });
    }
  },
} satisfies Rule;

function deltaCrdtAccessesIn(file: FileFacts): StoreAccesses {
  return callsTo(file, ['DeltaCrdt.get', 'DeltaCrdt.take', 'DeltaCrdt.to_map', 'DeltaCrdt.read', ...writeFunctions]).flatMap(
    (call): StoreAccesses => {
      const [store, second, third] = call.args;
      if (hasAnyEffect(call, 'reads store')) return [{ call, store }];
      const added = isAtom(second, 'add') && third?.kind === 'list' ? third.items[1] : undefined;
      const value = call.name === 'put' ? third : call.name === 'merge' ? second : added;
      return value ? [{ call, store, value }] : [];
    },
  );
}

const containsNodeOrSelf = (file: FileFacts, arg: Expr): boolean =>
  [...descendants(definitionOf(file, arg))].some((e) => mayComeFrom(file, e, 'this-node', 'self'));
