/** Suggests running a read, and the write that depends on it, under a lock. */

import { findInExpr } from '../../../analysis/calls/call-graph';
import { lastingEffectSearch } from '../../../analysis/stores/backing';
import type { Code } from '../../../analysis/summaries/project-code';
import { calledFunction } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { codeOf, elixir } from '../../../lint/edits/code';
import { conflictAt } from '../../../lint/edits/places';
import { type CriticalStatements, exprsOf, isKnownBefore, wrapSection } from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';

export interface Lock {
  /** Code for the resource part of the lock id. */
  readonly resource: string;
  /** Whether the store is in this node's memory. */
  readonly isLocal: boolean;
  /** Set if there is no evidence that the nodes sharing the store are connected. */
  readonly mayBeApart?: boolean;
  /** A call that returns once an asynchronous write has been applied. */
  readonly barrier?: Call | undefined;
}

/**
 * Suggests wrapping the section in `:global.trans`. Undefined if the function would recurse under the lock, or if a cluster-wide lock would
 * guard a database or service, which both sides of a partition could reach.
 */
export function lockSuggestion(
  code: Code,
  file: FileFacts,
  section: CriticalStatements,
  write: Call,
  { resource, isLocal, mayBeApart, barrier }: Lock,
): Suggestion | undefined {
  const own = section.statements[0] && functionClauseOf(file, section.statements[0])?.def;
  if (exprsOf(section).some((e) => e.kind === 'call' && own && calledFunction(file, e) === own)) return undefined;
  if (!isLocal && section.statements.some((statement) => findInExpr(lastingEffectSearch, code, file, statement, 1))) return undefined;
  if (barrier && !isKnownBefore(file, barrier, section)) return undefined;
  const lastStep = barrier && `# Wait for the cast to be handled before the lock is released.\n_ = ${codeOf(file, barrier.range)}`;
  const inCluster = (body: string) => elixir`
    :global.trans({${resource}, self()}, fn ->
      ${body}
    end)`;
  const onNode = (body: string) => elixir`
    :global.trans(
      {${resource}, self()},
      fn ->
        ${body}
      end,
      [node()]
    )`;
  return {
    class: 'fix',
    title: isLocal ? 'Read and write under a lock on this node' : 'Read and write under a :global.trans lock',
    caveat: isLocal
      ? undefined
      : mayBeApart
        ? 'It needs connected nodes, and no cluster was found.'
        : 'It does not hold across a partition, and waits while a node is silent.',
    conflicts: [
      conflictAt(
        file,
        write,
        'The lock excludes only writers that take it. Check that no other code writes this value, or give it the same lock.',
      ),
    ],
    edits: [wrapSection(file, section, isLocal ? onNode : inCluster, lastStep)],
  };
}
