import { statementOf } from '../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, groupBy, parentOf, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { codeOf, replaceCode } from '../../lint/edits/code';
import { appendItem, insertAt, insertLinesAfter, replace } from '../../lint/fix';
import type { Fix, Rule, Suggestion } from '../../lint/rule';
import { indentationAt, type TextEdit } from '../../text/positions';
import { localReplica, type Neighbours, neighboursIn } from './analysis/neighbours';

export default {
  id: 'crdt-one-way-neighbours',
  summary: 'Only one of two DeltaCrdt replicas has the other as its neighbour.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { calls: ['DeltaCrdt.set_neighbours'] },

  *check(file) {
    const all = neighboursIn(file);
    const received = pairsIn(file, all);
    const byReplica = groupBy(all, (set) => localReplica(file, set.crdt));
    for (const set of all) {
      const missing = missingMirrors(file, received, set);
      if (missing.length === 0) continue;
      const fix = addMirrors(file, byReplica, set, missing);
      const [from, to] = [textOf(file, set.crdt.range), missing.map((e) => `\`${textOf(file, e.range)}\``).join(' and ')];
      yield {
        range: set.call.callee,
        message: `One-way DeltaCrdt sync: \`${from}\` never receives writes made to ${to}. Set the neighbours of ${to} too.`,
        ...(fix ? { fix } : { suggestions: () => mirrorSuggestions(file, byReplica, set, missing) }),
      };
    }
  },
} satisfies Rule;

/** Stands for a replica that is not known, which may be any. */
const any = '?';

/** Who has whom among its neighbours, as `from to`. */
function pairsIn(file: FileFacts, all: readonly Neighbours[]): ReadonlySet<string> {
  const pairs = new Set<string>();
  for (const { crdt, neighbours } of all) {
    const from = localReplica(file, crdt) ?? any;
    if (!neighbours) pairs.add(`${from} ${any}`);
    for (const item of neighbours?.items ?? []) pairs.add(`${from} ${localReplica(file, item)}`);
  }
  return pairs;
}

/** The local neighbours that do not have this replica among theirs. */
function missingMirrors(file: FileFacts, pairs: ReadonlySet<string>, { crdt, neighbours }: Neighbours): readonly Expr[] {
  const self = localReplica(file, crdt);
  if (self === undefined || !neighbours) return [];
  return neighbours.items.filter((item) => {
    const other = localReplica(file, item);
    if (other === undefined || other === self) return false;
    return ![other, any].some((from) => pairs.has(`${from} ${self}`) || pairs.has(`${from} ${any}`));
  });
}

function addMirrors(
  file: FileFacts,
  byReplica: ReadonlyMap<string | undefined, readonly Neighbours[]>,
  set: Neighbours,
  missing: readonly Expr[],
): Fix | undefined {
  const { call, crdt } = set;
  const self = textOf(file, crdt.range);
  const edits: TextEdit[] = [];
  const lines: string[] = [];
  for (const other of missing) {
    const theirs = byReplica.get(localReplica(file, other))?.[0];
    const last = theirs?.neighbours?.items.at(-1);
    if (theirs && functionClauseOf(file, theirs.call) !== functionClauseOf(file, call)) return undefined;
    if (last) edits.push(insertAt(last.range.end, `, ${self}`));
    else if (theirs) return undefined;
    else lines.push(`${textOf(file, call.callee)}(${textOf(file, other.range)}, [${self}])`);
  }
  if (lines.length > 0) {
    if (!isStatement(file, set)) return undefined;
    edits.push(insertLinesAfter(file, call.range.end, lines, indentationAt(file.text, call.range.start)));
  }
  return { title: 'Set the neighbours of both', edits };
}

/** Where the fix does not reach: an empty list, a list in another function, and a call that is not alone on its lines. */
function mirrorSuggestions(
  file: FileFacts,
  byReplica: ReadonlyMap<string | undefined, readonly Neighbours[]>,
  { call, crdt }: Neighbours,
  missing: readonly Expr[],
): readonly Suggestion[] {
  const self = codeOf(file, crdt.range);
  const edits: TextEdit[] = [];
  const lines: string[] = [];
  for (const other of missing) {
    const theirs = byReplica.get(localReplica(file, other))?.[0];
    const isInScope = crdt.kind !== 'variable' || !theirs || functionClauseOf(file, theirs.call) === functionClauseOf(file, call);
    if (!isInScope) return [];
    if (theirs?.neighbours) edits.push(appendItem(file, theirs.neighbours, self) ?? replace(theirs.neighbours.range, `[${self}]`));
    else lines.push(`${textOf(file, call.callee)}(${codeOf(file, other.range)}, [${self}])`);
  }
  const { range } = statementOf(file, call);
  if (lines.length > 0) edits.push(replaceCode(file, range, [...lines, codeOf(file, range)].join('\n')));
  return [{ title: 'Set the neighbours of both', edits }];
}

/** Alone on its lines. */
function isStatement(file: FileFacts, { call }: Neighbours): boolean {
  if (parentOf(file, call)?.kind !== 'block' || call.piped) return false;
  const { start, end } = call.range;
  const before = file.text.slice(file.text.lastIndexOf('\n', start - 1) + 1, start);
  const next = file.text.indexOf('\n', end);
  return before.trim() === '' && file.text.slice(end, next < 0 ? undefined : next).trim() === '';
}
