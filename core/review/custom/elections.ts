/** Finds code that picks a leader or an owner from the currently visible nodes. */

import { isQuorumName, quorumComparisonsIn } from '../../analysis/nodes/quorum';
import type { Code } from '../../analysis/summaries/project-code';
import { definitionOf, dependenciesInFileOf } from '../../analysis/values/data-flow';
import { splitIntoWords } from '../../analysis/values/name-words';
import { originsOf } from '../../analysis/values/origins';
import { ancestorsOf, type FileFacts, functionClauseOf, parentOf, textOf } from '../../elixir/facts';
import { calledName, descendants, type Expr, stringValue } from '../../elixir/ir';
import { nodeListFunctions } from '../../libraries/functions';
import { singleHolderLibraries } from '../../libraries/kinds';
import type { PartKind } from '../../libraries/part';
import { isOneOf } from '../../text/one-of';
import { type CustomComponent, enclosingNameOf } from './component';
import { guardsIn } from './guards';
import { isMadeOfVisibleNodes } from './visible-lists';

export const visibleElection: PartKind = {
  id: 'visible-election',
  heading: 'Leaders chosen among the visible nodes',
  purpose: 'one holder',
  consistency: 'one-per-side',
  partition: {
    majority: 'Chooses among the nodes on its side.',
    minority: 'Also chooses among the nodes on its side, so each side can have a leader.',
    heal: 'The nodes agree again when they next choose from the same list. What two leaders did remains.',
  },
  glance: ['Chooses a leader', 'Chooses its own leader', 'Conflicting work remains'],
  needs: ['Replies from a majority of the configured nodes, checked before the leader acts.'],
  alternatives: singleHolderLibraries,
};

const guardedElection: PartKind = {
  ...visibleElection,
  id: 'guarded-election',
  heading: 'Leaders chosen among the visible nodes, beside a quorum check',
  partition: { ...visibleElection.partition, minority: 'Chooses its own leader, unless the quorum check stops it.' },
  glance: ['Chooses a leader', 'Depends on the quorum check', 'Leaders can overlap until the partition is detected'],
};

const hashPlacementKind: PartKind = {
  id: 'visible-placement',
  heading: 'Keys hashed over the visible nodes',
  purpose: 'one holder',
  consistency: 'one-per-side',
  partition: {
    majority: 'Maps each key to a node on its side.',
    minority: 'The same, so a key can have a node on each side.',
    heal: 'Keys can move to another node when the list changes. Their state moves only if this code moves it.',
  },
  glance: ['Maps keys to its own nodes', 'Maps keys to its own nodes', 'Keys can move to another node'],
  needs: ['Work that is safe to run on two nodes for one key.'],
  alternatives: singleHolderLibraries,
};

export const electionKinds: readonly PartKind[] = [visibleElection, guardedElection, hashPlacementKind];

export function electionsOf(code: Code): readonly CustomComponent[] {
  if (!code.filesWith([nodeListPattern]).length) return [];
  const picks = code.gather([selectionTextPattern, /node|peers|members|leader|master|primary|coordinator|singleton/i], nodeSelectionsIn);
  return picks.flatMap(({ name, path, range, within, from, isHashed, hasNoKey, isCompared, namesRole }) => {
    if (!isMadeOfVisibleNodes(code, path, from)) return [];
    const users = [
      within,
      ...code.gatherCalling(within, callsComparedWithSelfIn).flatMap(({ by, calls }) => (calls.includes(within) ? by : [])),
    ];
    const elects = namesRole || hasNoKey || ((isCompared || users.length > 1) && !isHashed);
    const files = new Set([path, ...users.flatMap((user) => code.callsTo(user)).map((call) => call.path)]);
    const isGuarded = [...files].some((each) => code.gatherIn(each, quorumChecksIn).length > 0);
    const kind = elects ? (isGuarded ? guardedElection : visibleElection) : isHashed ? hashPlacementKind : undefined;
    return kind ? { kind, name, path, range } : [];
  });
}

const nodeListPattern = new RegExp(
  [...nodeListFunctions.map((name) => name.replace('.', String.raw`\.`)), 'nodedown', String.raw`\.ping\b`].join('|'),
);
const selectionTextPattern = /\bhd\b|List\.(?:first|last)|Enum\.(?:m(?:in|ax)|at|fetch|find_index|all|any|sort)|:lists\.|Ring/;
const selectionFunctionPattern =
  /^(?:Kernel\.hd|List\.(?:first|last)|Enum\.(?:m(?:in|ax)(?:_by)?|at|fetch!?|find_index)|:lists\.(?:m(?:in|ax)|nth|last))$/;
const isHash = (e: Expr): boolean => e.kind === 'call' && /hash|crc32|md5/i.test(e.name);
const isRingUpdate = (e: Expr): boolean => e.kind === 'call' && /Ring/.test(e.module ?? '') && /^(?:add|set)_nodes?$/.test(e.name);

/** Returns the collection that the expression picks one element from, by position or order, or adds to a hash ring. */
function collectionPickedFrom(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'match') return e.pattern.kind === 'list' && e.pattern.tail ? e.value : undefined;
  if (e.kind === 'case') return e.clauses.some(({ patterns: [head] }) => head?.kind === 'list' && head.tail) ? e.subject : undefined;
  if (e.kind !== 'call') return undefined;
  if (isRingUpdate(e)) return e.args[1];
  if (/^Enum\.(?:all|any)\?$/.test(`${e.module}.${e.name}`)) return e.args[1] && ranksLocalNode(file, e.args[1]) ? e.args[0] : undefined;
  return selectionFunctionPattern.test(`${e.module}.${e.name}`) ? e.args[e.name === 'nth' ? 1 : 0] : undefined;
}

const isThisNode = (file: FileFacts, e: Expr): boolean =>
  originsOf(file, e.kind === 'unary' ? e.operand : e).some(({ kind }) => kind === 'this-node' || kind === 'self');

/** Whether the predicate ranks the local node against another, as in `&(node() <= &1)`. */
const ranksLocalNode = (file: FileFacts, test: Expr): boolean =>
  [...descendants(test)].some(
    (e) => e.kind === 'binary' && /^[<>]=?$/.test(e.operator) && [e.left, e.right].some((side) => isThisNode(file, side)),
  );

/** Whether the hash's inputs are only constants and the node being ranked, so that the choice does not depend on any key. */
function hashesNoKey(file: FileFacts, hash: Expr): boolean {
  if (hash.kind !== 'call' || hash.args.length === 0) return false;
  const ranking = [...ancestorsOf(file, hash)].find((e) => e.kind === 'call' && /^(?:min|max|sort)_by$/.test(e.name));
  const ranker = ranking?.kind === 'call' ? ranking.args[1] : undefined;
  const inside = ranker ? [ranker, ...descendants(ranker)] : [];
  const ranked = inside.includes(hash)
    ? [
        '&1',
        ...inside
          .flatMap((e) => (e.kind === 'clause' ? e.patterns : []))
          .slice(0, 1)
          .map((e) => textOf(file, e.range)),
      ]
    : [];
  const isFixed = (e: Expr): boolean => {
    if (e.kind === 'tuple' || (e.kind === 'list' && !e.tail)) return e.items.every(isFixed);
    const value = definitionOf(file, e);
    return ranked.includes(textOf(file, e.range)) || isOneOf(value.kind, 'atom', 'alias', 'integer') || stringValue(value) !== undefined;
  };
  // The second argument of `phash2` is the range.
  return (hash.name.startsWith('phash') ? hash.args.slice(0, 1) : hash.args).every(isFixed);
}

function nodeSelectionsIn(file: FileFacts) {
  const compared = new Set(comparisonsWithSelfIn(file).flatMap(({ other }) => dependenciesInFileOf(file, other)));
  return file.exprs.flatMap((e) => {
    const collection = collectionPickedFrom(file, e);
    const def = collection && functionClauseOf(file, e)?.def;
    if (!collection || !def) return [];
    const isPattern = e.kind !== 'call';
    const parts = dependenciesInFileOf(file, isPattern ? collection : e);
    // The head of an unsorted list is an arbitrary node, not an elected one.
    if (isPattern && !parts.some((part) => part.kind === 'call' && /^u?sort/.test(part.name))) return [];
    const holder = parentOf(file, e);
    const label = holder?.kind === 'match' ? holder.pattern : holder?.kind === 'pair' ? holder.key : undefined;
    const words = splitIntoWords(`${def.name} ${label?.kind === 'variable' ? label.name : label?.kind === 'atom' ? label.value : ''}`);
    return {
      name: enclosingNameOf(file, e),
      path: file.path,
      range: e.kind === 'call' ? e.callee : e.range,
      within: `${def.module.name}.${def.name}`,
      from: collection.id,
      isHashed: isRingUpdate(e) || parts.some(isHash),
      hasNoKey: !isRingUpdate(e) && parts.some(isHash) && parts.filter(isHash).every((hash) => hashesNoKey(file, hash)),
      isCompared: compared.has(isPattern ? collection : e) || (e.kind === 'call' && e.name.endsWith('?')),
      namesRole:
        words.some((word) => /^(?:leader|singleton|master|primary|coordinator|elect(?:ed)?)$/.test(word)) &&
        (parts.some(isHash) || parts.some((part) => part.kind === 'call' && /^(?:u?sort|min|max)/.test(part.name))),
    };
  });
}

/** Returns the expressions that are compared with `node()` or `self()`, by equality, a pinned pattern or a guard. */
function comparisonsWithSelfIn(file: FileFacts): readonly { readonly other: Expr }[] {
  const pinsThisNode = (pattern: Expr): boolean =>
    [...descendants(pattern)].some((e) => e.kind === 'unary' && e.operator === '^' && isThisNode(file, e));
  return file.exprs.flatMap((e) => {
    if (e.kind === 'case') {
      const asks = e.clauses.some(
        ({ patterns, guard }) =>
          patterns.some(pinsThisNode) || (guard && [...descendants(guard)].some((part) => part.kind === 'call' && isThisNode(file, part))),
      );
      return asks ? { other: e.subject } : [];
    }
    if (e.kind !== 'binary' || !/^[!=]==?$/.test(e.operator)) return [];
    return isThisNode(file, e.left) ? { other: e.right } : isThisNode(file, e.right) ? { other: e.left } : [];
  });
}

/** For each comparison with the local node, returns the enclosing function and the calls that produce the compared value. */
function callsComparedWithSelfIn(file: FileFacts) {
  return comparisonsWithSelfIn(file).flatMap(({ other }) => {
    const def = functionClauseOf(file, other)?.def;
    return def ? { by: `${def.module.name}.${def.name}`, calls: dependenciesInFileOf(file, other).map(calledName) } : [];
  });
}

function quorumChecksIn(file: FileFacts): readonly true[] {
  const isNamed = [...file.calls.values()].some(([call]) => call && isQuorumName(call.name.replace('?', '')));
  return isNamed || quorumComparisonsIn(file).length > 0 || guardsIn(file).some(({ kind }) => kind === 'quorum') ? [true] : [];
}
