/** Decides which cures of a lost update in a row are known to be right without a run. `step-effects.ts` says what can go wrong. */

import type { ExprInFile } from '../../../analysis/calls/references';
import { type Step, stepAround, writesOf } from '../../../analysis/steps/step-effects';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsOf, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { dependenciesInFileOf, dependsOn } from '../../../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { fieldChecksBefore, readsField } from './row-checks';
import { columnsSetBy } from './row-columns';

export interface RowSum {
  readonly update: Call;
  readonly read: Call | undefined;
  /** The fields that the update adds to. */
  readonly fields: readonly string[];
  /** Whether the update's own function checks the sum, so that an edit includes the check. */
  readonly isRechecked: boolean;
}

/** `all` includes `inc:` and a reload. `lock` is a lock on the read that is already there. */
export function soundCuresOf(code: Code, file: FileFacts, sum: RowSum): 'all' | 'lock' | 'none' {
  const step = stepAround(code, [sum.update, file], sum.fields);
  if (step.effects.some(({ kind }) => kind === 'unknown')) return 'none';
  if (writesOnlySum(code, file, sum, step) && !isDecidedByOlderSum(code, sum, step)) return 'all';
  return sum.read && readsOnlyRow(file, sum.read, step) && otherwiseInserts(step) ? 'lock' : 'none';
}

function writesOnlySum(code: Code, file: FileFacts, { update, fields }: RowSum, step: Step): boolean {
  const columns = columnsSetBy(code, file, update);
  const isOnlySum = columns.length > 0 && columns.every((column) => column === 'updated_at' || fields.includes(column ?? ''));
  return isOnlySum && writesOf(step).length === 1;
}

/** Whether the sum or its timestamp is itself the record, and is tested where the edit does not reach: in a caller, or by another query. */
function isDecidedByOlderSum(code: Code, { update, read, fields, isRechecked }: RowSum, { sites }: Step): boolean {
  return sites.some(([site, file]) => {
    if (testsBefore([site, file]).some((test) => readsField(file, test, 'updated_at'))) return true;
    const checks = site.kind === 'call' ? fields.flatMap((field) => fieldChecksBefore(code, file, site, field)) : [];
    if (site !== update) return checks.length > 0 && !isRechecked;
    const isOtherQuery = (e: Expr): boolean => e.kind === 'call' && e !== read && isRepoCall(e);
    return read !== undefined && checks.some((test) => !dependsOn(file, test, read) && dependenciesInFileOf(file, test).some(isOtherQuery));
  });
}

/** Whether `read` loads one table, and is the only read before the update. A test of a struct that was loaded elsewhere counts as one. */
function readsOnlyRow(file: FileFacts, read: Call, { sites, effects }: Step): boolean {
  const joins = (e: Expr): boolean =>
    e.kind === 'call' ? /join$|^preload$/.test(e.name) : ['join', 'left_join', 'preload'].some((key) => isAtom(e, key));
  const testsOtherStruct = ([site, home]: ExprInFile): boolean =>
    testsBefore([site, home]).some(
      (test) =>
        !(home === file && dependsOn(file, test, read)) &&
        dependenciesInFileOf(home, test, isStoredValue).some((e) => mayBeOutdated(home, e)),
    );
  const reads = effects.filter(({ kind, isEarly }) => kind === 'reads' && isEarly);
  return reads.length === 1 && !dependenciesInFileOf(file, read).some(joins) && !sites.some(testsOtherStruct);
}

/** Whether `e` is a field that an insert may outdate, such as an association. A number that is compared, like a quantity, is not. */
function mayBeOutdated(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return e.kind === 'field' && !(parent?.kind === 'binary' && /^[<>]=?$/.test(parent.operator));
}

/** The value of a pair is data to store, as in `case create_sale(%{cashier_id: user.id})`, and decides nothing. */
const isStoredValue = ({ kind }: Expr): boolean => kind === 'pair';

const otherwiseInserts = (step: Step): boolean =>
  writesOf(step).filter(({ kind, isEarly }) => kind !== 'inserts' && (kind !== 'broadcasts' || isEarly)).length === 1;

const testsBefore = ([site, file]: ExprInFile): readonly Expr[] =>
  [...conditionsOf(file, site), ...testOutcomesAt(file, site)].map(([test]) => test);
