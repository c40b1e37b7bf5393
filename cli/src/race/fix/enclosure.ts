/** Finds the code that an edit wraps, for example in a transaction, and inserts probes that record whether that code ran. */
import { createHash } from 'node:crypto';
import { diffLines } from 'diff';
import { groupBy, textOf } from '../../../../core/elixir/facts';
import { codeAtLine, enclosedRisksOf } from '../../../../core/race-fixes/enclosed';
import type { EnclosedRisks, ExprSite } from '../../../../core/rules/race/edits/locking/hazards';
import { lineAt, lineStarts } from '../../../../core/text/positions';
import type { Edit, EditConflict, NamedPlace, TransactionScope } from '../../../../lab/race/proof/edit';
import { openEditedProject, type SavedProject } from '../candidates';

/** `texts` has the files' contents after earlier edits, by path. Without `withRisks`, only the edit's conflicts get probes. */
export async function transactionScopeOf(
  { files, conflicts = [] }: Edit,
  onDisk: SavedProject,
  texts: ReadonlyMap<string, string>,
  withRisks = true,
): Promise<TransactionScope> {
  const edited = new Map([...texts, ...files.map(({ path, after }) => [path, after] as const)]);
  const [former, now] = [await openEditedProject(onDisk, texts), await openEditedProject(onDisk, edited)];
  if (!former || !now) throw new Error('the project cannot be read');
  const saved = texts.size === 0 ? former : await openEditedProject(onDisk, new Map());
  const prefix = createHash('sha256')
    .update(JSON.stringify([...edited.values()]))
    .digest('hex');
  return withProbes(
    withRisks ? enclosedRisksOf(former.scene, files, now.scene) : { acting: [], aborting: [], undoing: [], slow: [] },
    prefix.slice(0, 12),
    (path) => saved?.scene.project.textOf(path) ?? '',
    conflicts.map((conflict) => ({ ...conflict, site: codeAtLine(now.scene, conflict.path, conflict.editedLine ?? conflict.line) })),
  );
}

/** `prefix` makes the probe ids unique to this edit. `savedText` returns a file's unedited text, which the reported locations refer to. */
export function withProbes(
  { acting, aborting, undoing, slow }: EnclosedRisks,
  prefix: string,
  savedText: (path: string) => string,
  conflictSites: readonly (EditConflict & { readonly site: ExprSite | undefined })[] = [],
): TransactionScope {
  const placeOf = (site: ExprSite) => namedPlaceOf(site, savedText(site.file.path));
  const probes = acting.map((site, index) => ({ ...site, id: `${prefix}-${index}` }));
  const conflicts = conflictSites.map((conflict, index) => ({ ...conflict, id: `${prefix}-conflict-${index}` }));
  const all = [
    ...probes.map((probe) => ({ file: probe.file, insertions: probeAround(probe) })),
    ...conflicts.flatMap(({ site, id }) => (site ? { file: site.file, insertions: probeBefore(site, id) } : [])),
  ];
  const texts = [...groupBy(all, ({ file }) => file)].map(([file, own]) => {
    // All stages of a pipeline start at the same offset, so the probe of the last (largest) stage must be outermost.
    const insertions = own.flatMap((each) => each.insertions).sort((x, y) => y.start - x.start || x.size - y.size);
    return [
      file.path,
      insertions.reduce((text, { start, end, code }) => text.slice(0, start) + code + text.slice(end), file.text),
    ] as const;
  });
  return {
    texts: new Map(texts),
    probes: probes.map((probe) => ({ id: probe.id, ...placeOf(probe) })),
    conflicts: conflicts.map(({ site: _, ...conflict }) => conflict),
    aborting: aborting.map(placeOf),
    undoing: undoing.map(placeOf),
    slow: slow.map(placeOf),
  };
}

/**
 * Wraps an expression in a probe without adding lines, so that stack traces stay correct. A capture's probe fires when it is called, not
 * when it is created.
 */
function probeAround({ file, e, id }: ExprSite & { readonly id: string }) {
  const { start, end } = e.range;
  const [opening, size] = [`Elixir.Netsplit.Race.Covered.note("${id}", (`, end - start];
  if (e.kind === 'capture') {
    const parameters = Array.from({ length: e.arity }, (_, index) => `probed${index}`).join(', ');
    return [{ start, end, size, code: `fn ${parameters} -> ${opening}${textOf(file, e.range)}).(${parameters})) end` }];
  }
  return [
    { start, end: start, size, code: opening },
    { start: end, end, size, code: '))' },
  ];
}

/** Unlike `probeAround`, this fires even if the expression raises or never returns. It is outside any other probe of the expression. */
function probeBefore({ e: { range } }: ExprSite, id: string) {
  const { start, end } = range;
  const size = end - start + 0.5;
  return [
    { start, end: start, size, code: `(Elixir.Netsplit.Race.Covered.reach("${id}"); ` },
    { start: end, end, size: -size, code: ')' },
  ];
}

function namedPlaceOf({ file, e }: ExprSite, saved: string): NamedPlace {
  const range = e.kind === 'call' ? e.callee : e.range;
  const name = /^[^\s(]*/.exec(textOf(file, range))?.[0] ?? '';
  return { path: file.path, line: lineBeforeEdits(saved, file.text, lineAt(lineStarts(file.text), range.start) + 1, name), name };
}

/**
 * Maps `line` of `edited` back to its line in `saved`. A changed line maps to the first line that contains `name`, from the start of the
 * change.
 */
export function lineBeforeEdits(saved: string, edited: string, line: number, name: string): number {
  let [old, now, changeStart] = [1, 1, 1];
  for (const { added, removed, count } of diffLines(saved, edited, { ignoreWhitespace: true })) {
    if (!removed && line < now + count) {
      if (!added) return old + line - now;
      break;
    }
    if (!added) old += count;
    if (!removed) now += count;
    if (!added && !removed) changeStart = old;
  }
  return saved.split('\n').findIndex((text, index) => index + 1 >= changeStart && text.includes(name)) + 1 || changeStart;
}
