/** Finds every use of a registry, in tests too, and accepts only those that `:global` has a counterpart for. */

import { defineSearch } from '../../../../analysis/sources/file-queries';
import { roleOf } from '../../../../analysis/sources/file-role';
import { lastPart } from '../../../../analysis/sources/project-sources';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { ancestorsOf, type FileFacts, parentOf, textOf } from '../../../../elixir/facts';
import { type Call, type Expr, isAtom, labelOf, pairsOf, type Tuple, tagOf, tupleItems } from '../../../../elixir/ir';
import { withBlankProse } from '../../../../elixir/tokens';
import type { ProjectFacts } from '../../../../project/project';
import { isOneOf } from '../../../../text/one-of';
import { type At, Obstacle } from './obstacle';

export interface RegistryUses {
  readonly registry: string;
  /** The files that may name the registry. */
  readonly files: readonly FileFacts[];
  /** Each `{:via, Registry, {registry, key}}`. */
  readonly names: readonly At<Tuple>[];
  readonly lookups: readonly At<Call>[];
  /** The calls of `select`, `count` and `keys`. */
  readonly listings: readonly At<Call>[];
  /** The registry's child specifications outside tests. */
  readonly children: readonly At[];
}

const filesWithWordSearch = defineSearch('word, also in tests', (word: string) => (source) => source.has(word));

export const wordOf = (constant: string): string => lastPart(constant).replace(/^:/, '');

export const allFilesWith = ({ sources }: ProjectFacts, word: string): readonly FileFacts[] =>
  sources.where(filesWithWordSearch, word).map((source) => source.facts());

export function usesOfRegistry(project: ProjectFacts, registry: string): RegistryUses {
  const files = allFilesWith(project, wordOf(registry));
  for (const file of files) checkReadable(file, registry);
  for (const file of allFilesWith(project, 'Registry')) checkRegistriesAreConstant(file);
  const mentions = files.flatMap((file) => file.exprs.flatMap((e) => (isMention(file, e, registry) ? useOf({ file, e }) : [])));
  const of = (kind: Use['kind']): readonly At[] => mentions.filter((use) => use.kind === kind);
  const [lookups, listings] = [of('lookup') as readonly At<Call>[], of('listing') as readonly At<Call>[]];
  return { registry, files, names: of('name') as readonly At<Tuple>[], lookups, listings, children: of('child') };
}

const isMention = (file: FileFacts, e: Expr, registry: string): boolean =>
  isOneOf(e.kind, 'alias', 'atom', 'attribute') && constantOf(file, e) === registry;

type Use = At & { readonly kind: 'name' | 'lookup' | 'listing' | 'child' };

function useOf(mention: At): readonly Use[] {
  const { file, e } = mention;
  const [parent, above, outer] = ancestorsOf(file, e);
  if (parent?.kind === 'attribute-write') return [];
  if (parent?.kind === 'tuple' && parent.items[0] === e && above && isRegistryName(file, above)) {
    if (parent.items.length !== 2) throw new Obstacle(mention, 'This name has a value, which `:global` cannot store.');
    return [{ file, e: above, kind: 'name' }];
  }
  if (parent?.kind === 'call' && parent.module === 'Registry' && parent.args[0] === e) {
    if (!isOneOf(parent.name, 'lookup', 'select', 'count', 'keys') || parent.applied)
      throw new Obstacle(mention, `\`:global\` has no counterpart of this \`Registry.${parent.name}\`.`);
    return [{ file, e: parent, kind: parent.name === 'lookup' ? 'lookup' : 'listing' }];
  }
  const isName = parent?.kind === 'pair' && isAtom(parent.key, 'name');
  if (isName && above && outer && constantOf(file, tupleItems(outer, 2)[0]) === 'Registry') return childOf({ file, e: outer }, above);
  throw new Obstacle(mention, "The registry's name is passed to code that the edit cannot follow.");
}

const isRegistryName = (file: FileFacts, e: Expr): boolean => tagOf(e) === 'via' && constantOf(file, tupleItems(e, 3)[1]) === 'Registry';

/** A test may go on starting a registry that nothing uses. */
function childOf(child: At, options: Expr): readonly Use[] {
  const { file } = child;
  const pairs = pairsOf(options);
  const other = pairs.find(({ key, value }) =>
    isAtom(key, 'keys') ? constantOf(file, value) !== ':unique' : !isOneOf(labelOf(key), 'name', 'partitions'),
  );
  if (other) throw new Obstacle({ file, e: other }, '`:global` has no counterpart of this option of the registry.');
  if (roleOf(file.path) === 'test') return [];
  if (parentOf(file, child.e)?.kind !== 'list') throw new Obstacle(child, 'The registry is not started from a list of children.');
  return [{ ...child, kind: 'child' }];
}

/** Quoted code has no IR, and a file with a syntax error lacks some. */
function checkReadable(file: FileFacts, registry: string): void {
  const { path, errorAt = file.tooDeepAt } = file;
  if (file.broken || errorAt !== undefined)
    throw new Obstacle({ path, range: { start: errorAt ?? 0, end: errorAt ?? 0 } }, 'This file may use the registry, and does not parse.');
  const mention = new RegExp(String.raw`\b${wordOf(registry).replace(/\W/g, '\\$&')}\b|\bRegistry[.,]`);
  for (const { range } of file.exprs.filter(({ kind }) => kind === 'quote')) {
    const at = withBlankProse(textOf(file, range)).search(mention);
    if (at >= 0)
      throw new Obstacle({ path, range: { start: range.start + at, end: range.end } }, 'The edit cannot follow a use in a `quote`.');
  }
}

/** A registry that is computed, or taken out of a name, may be this one. A test may call one of its own. */
function checkRegistriesAreConstant(file: FileFacts): void {
  const isTest = roleOf(file.path) === 'test';
  for (const e of file.exprs) {
    const isUse = (e.kind === 'call' || e.kind === 'capture') && e.module === 'Registry' && !isOneOf(e.name, 'start_link', 'child_spec');
    if ((isTest || !isUse) && !isRegistryName(file, e)) continue;
    const registry = e.kind === 'call' ? e.args[0] : tupleItems(tupleItems(e)[2])[0];
    if (constantOf(file, registry) === undefined) throw new Obstacle({ file, e }, 'The code does not show which registry this is.');
  }
}
