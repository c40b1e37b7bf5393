/** Leadership that goes to whoever registers a `:global` name first, and the suggestion for it. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { exprsRunBy, ingredientsOf } from '../../../analysis/values/data-flow';
import { wordsOf } from '../../../analysis/values/name-words';
import {
  callsTo,
  exprsIn,
  type FileFacts,
  findFunction,
  functionClauseOf,
  isInGuard,
  type ModuleDef,
  parentOf,
} from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { codeOf, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { clusterSizeAt, quorumCheck, titleWith } from '../edits/cluster-size';
import { claimedField, claimsIn } from './claims';
import { hasGuardAmong } from './election';

export interface NameRace {
  readonly module: ModuleDef;
  readonly registration: Call;
  /** Where the winner records that it leads. */
  readonly claim: Expr | undefined;
}

/** Of each module without a guard, the registration that is repeated on a timer or when the holder goes down, if the module calls the holder its leader. */
export function nameRacesIn(file: FileFacts): readonly NameRace[] {
  return file.modules.flatMap((module) => {
    const registrations = callsTo(file, [':global.register_name'], module);
    if (registrations.length === 0) return [];
    const onMessage = (findFunction(module, 'handle_info', 2)?.clauses ?? []).map(({ clause }) => clause.body);
    const repeated = new Set(exprsRunBy(file, onMessage));
    const registration = registrations.find((call) => repeated.has(call));
    const clause = registration && functionClauseOf(file, registration);
    const others = exprsIn(file, module).filter((e) => !(e.kind === 'call' && e.module === ':global' && e.name.endsWith('_name')));
    if (!registration || !clause || hasGuardAmong(file, others)) return [];
    const run = new Set(exprsRunBy(file, [clause.clause]));
    const claims = claimsIn(file).filter((e) => run.has(e));
    const claim = claims.find((e) => claimedField(file, e)) ?? claims[0];
    const name = wordsOf(...registration.args.slice(0, 1).flatMap((arg) => ingredientsOf(file, arg)));
    return claim || name.has('leader') || name.has('master') ? { module, registration, claim } : [];
  });
}

/**
 * The name still picks one process on each side, and every read of the role also asks for a majority. That covers a leader that is cut off, and
 * needs no retry after the partition. Withheld unless the role is a field that only plain expressions read.
 */
export function nameRaceSuggestions(
  file: FileFacts,
  { module, claim }: NameRace,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const field = claim && claimedField(file, claim);
  if (field?.value.kind !== 'atom') return [];
  const { key, value } = field;
  const exprs = exprsIn(file, module);
  const isMatched = exprs.some((e) => isAtom(e, key) && patternIds(file).has(e.id));
  const tests = exprs.filter((e) => e.kind === 'field' && e.name === key).map((read) => testOf(file, read, value.value));
  const [first] = tests;
  if (isMatched || !first) return [];
  const size = clusterSizeAt(file, first, project);
  if (size.isLocal && tests.length > 1) return [];
  const quorum = quorumCheck(file, first, size);
  const edits = tests.map((test) => {
    if (!test) return undefined;
    const code = `${codeOf(file, test.range)} && ${quorum.call()}`;
    return replaceCode(file, test.range, /^(?:unary|binary)$/.test(parentOf(file, test)?.kind ?? '') ? `(${code})` : code);
  });
  const comment = '# Each side of a partition can register the name, but only one has a majority.';
  const title = titleWith('Lead only while a majority is visible', size.request, 'check the role before each job');
  return suggest(title, ...edits, addFunction(file, first, `${comment}\n${quorum.definition}`));
}

/** `state.leader?` or `state.role == :leader`; undefined for any other use, and in a guard, which cannot call the check. */
function testOf(file: FileFacts, read: Expr, leading: string): Expr | undefined {
  const parent = parentOf(file, read);
  if (isInGuard(file, read)) return undefined;
  if (leading === 'true') return parent?.kind === 'call' ? undefined : read;
  return parent?.kind === 'binary' && parent.operator === '==' && isAtom(parent.right, leading) ? parent : undefined;
}
