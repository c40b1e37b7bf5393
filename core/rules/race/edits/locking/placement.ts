/** Places the statements that take a lock. Used by both the editor and `race --fix`. */
import type { Binding } from '../../../../analysis/values/bindings';
import { ancestorPairsOf, type FileFacts } from '../../../../elixir/facts';
import type { Expr } from '../../../../elixir/ir';
import { insertAt } from '../../../../lint/edits/basic';
import { indented } from '../../../../lint/edits/code';
import { contains, type TextEdit } from '../../../../text/positions';

export interface LockPlacement {
  readonly prelude: readonly string[];
  readonly edits: readonly TextEdit[];
}

/**
 * Places the lock before the statements. If they bind a variable that the lock needs, it goes right after that binding instead: as `steps`
 * in a `with`, otherwise as `prelude`.
 */
export function placeLock(
  file: FileFacts,
  statements: readonly Expr[],
  needs: readonly Binding[],
  prelude: readonly string[],
  steps: readonly string[],
): LockPlacement | undefined {
  const late = needs
    .filter(({ at }) => statements.some(({ range }) => contains(range, at.range)))
    .sort((x, y) => x.at.id - y.at.id)
    .at(-1);
  if (!late) return { prelude, edits: [] };
  const [around, step] = [...ancestorPairsOf(file, late.at)].find(([above]) => above.kind === 'with' || above.kind === 'block') ?? [];
  if (!around || !step) return undefined;
  const column = ' '.repeat(step.range.start - file.text.lastIndexOf('\n', step.range.start) - 1);
  if (around.kind === 'with' && around.steps.includes(step))
    return { prelude: [], edits: [insertAt(step.range.end, steps.map((code) => indented(`,\n${code}`, column)).join(''))] };
  if (step.kind !== 'match' || !contains(step.pattern.range, late.at.range) || step === statements.at(-1)) return undefined;
  return { prelude: [], edits: [insertAt(step.range.end, prelude.map((code) => indented(`\n${code.trimEnd()}`, column)).join(''))] };
}
