/** Decides which cures of a lost update in a row are known to be right without a run. `request-trace.ts` says what can go wrong. */

import type { ExprInFile } from '../../../analysis/calls/references';
import { type Effect, isFullyKnown, otherWritesOf, type RequestTrace } from '../../../analysis/requests/request-trace';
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
  /** The queries that load the row, and the other rows that one edit locks with it. */
  readonly reads: readonly Call[];
  /** The updates of those other rows. */
  readonly partners: readonly Call[];
  /** The fields that the updates compute from their old values. */
  readonly fields: readonly string[];
  /** Whether the edit includes a check of the sum. */
  readonly isRechecked: boolean;
  /** Whether a conflict already asks to move the broadcast of the update's function behind the commit. */
  readonly movesBroadcast: boolean;
}

/** `all` includes `inc:` and a reload. `lock` is a lock on a row that the update's own function reads. */
export function soundCuresOf(code: Code, file: FileFacts, sum: RowSum, request: RequestTrace): 'all' | 'lock' | 'none' {
  if (!isFullyKnown(request)) return 'none';
  const [read] = sum.reads;
  const otherWrites = otherWritesOf(request, [sum.update, ...sum.partners]).filter(
    ({ kind, via: [e] }) => kind !== 'broadcasts' || e !== sum.update || !sum.movesBroadcast,
  );
  if (otherWrites.length === 0 && otherColumnsOf(code, file, sum).length === 0 && !isDecidedByOlderSum(code, sum, request)) return 'all';
  const onlyAdds = otherWrites.every(({ kind, isEarly }) => kind === 'inserts' || (kind === 'broadcasts' && !isEarly));
  return read && onlyAdds && readsOnlyRows(file, sum.reads, request) ? 'lock' : 'none';
}

/** What the updates set beside their sums. An undefined entry stands for columns that the code does not name. */
export const otherColumnsOf = (code: Code, file: FileFacts, { update, partners, fields }: RowSum): readonly (string | undefined)[] =>
  [update, ...partners].flatMap((each) => {
    const columns = columnsSetBy(code, file, each);
    return columns.length === 0 ? [undefined] : columns.filter((column) => column !== 'updated_at' && !fields.includes(column ?? ''));
  });

/** Whether the sum or its timestamp is itself the record, and is tested where the edit does not reach: in a caller, or by another query. */
function isDecidedByOlderSum(code: Code, { update, reads, fields, isRechecked }: RowSum, { sites }: RequestTrace): boolean {
  return sites.some(([site, file]) => {
    if (testsBefore([site, file]).some((test) => readsField(file, test, 'updated_at'))) return true;
    const checks = site.kind === 'call' ? fields.flatMap((field) => fieldChecksBefore(code, file, site, field)) : [];
    if (site !== update) return checks.length > 0 && !isRechecked;
    const isOtherQuery = (e: Expr): boolean => e.kind === 'call' && !reads.includes(e) && isRepoCall(e);
    const isOfOtherQuery = (test: Expr): boolean =>
      !reads.some((read) => dependsOn(file, test, read)) && dependenciesInFileOf(file, test).some(isOtherQuery);
    return reads.length > 0 && checks.some(isOfOtherQuery);
  });
}

/** Whether each of `reads` loads one table, and no other read precedes the update. A test of a struct from elsewhere counts as one. */
function readsOnlyRows(file: FileFacts, reads: readonly Call[], { sites, effects }: RequestTrace): boolean {
  const joins = (e: Expr): boolean =>
    e.kind === 'call' ? /join$|^preload$/.test(e.name) : ['join', 'left_join', 'preload'].some((key) => isAtom(e, key));
  const testsOtherStruct = ([site, home]: ExprInFile): boolean =>
    testsBefore([site, home]).some(
      (test) =>
        !(home === file && reads.some((read) => dependsOn(file, test, read))) &&
        dependenciesInFileOf(home, test, isStoredValue).some((e) => mayBeOutdated(home, e)),
    );
  const early = effects().filter(({ kind, isEarly }) => kind === 'reads' && isEarly);
  const isOwn = ({ via: [e] }: Effect): boolean => e.kind === 'call' && reads.includes(e);
  return (
    early.length <= reads.length &&
    early.every(isOwn) &&
    !reads.some((read) => dependenciesInFileOf(file, read).some(joins)) &&
    !sites.some(testsOtherStruct)
  );
}

/** Whether `e` is a field that an insert may outdate, such as an association. A number that is compared, like a quantity, is not. */
function mayBeOutdated(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return e.kind === 'field' && !(parent?.kind === 'binary' && /^[<>]=?$/.test(parent.operator));
}

/** The value of a pair is data to store, as in `case create_sale(%{cashier_id: user.id})`, and decides nothing. */
const isStoredValue = ({ kind }: Expr): boolean => kind === 'pair';

const testsBefore = ([site, file]: ExprInFile): readonly Expr[] =>
  [...conditionsOf(file, site), ...testOutcomesAt(file, site)].map(([test]) => test);
