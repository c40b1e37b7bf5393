/** Sets the severity of lost-update and check-then-act findings, by what can be lost and who can race. Shared by all such rules. */

import { type FileFacts, moduleOf } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { knownBehaviours, libraryFunctionOf } from '../libraries/functions';
import { replicatedToNodes } from '../libraries/horde';
import type { Range } from '../text/positions';
import { type CallSite, callSiteOf, placeOf, stepAt } from './calls/call-graph';
import type { Condition } from './conditions';
import { isInOwnProcess, isOneOff, isRunByMany, type ProcessEntryPoint } from './processes/entry-points';
import { isSharedByNodes, storageKindsOf } from './stores/backing';
import { type CriticalSection, type Guard, guardAt, lockLikeCallAround, lockProtecting, type ProjectContext } from './stores/guards';
import { hasSharingAdapter } from './stores/local-caches';
import { dependsOnThisNode, isSumOf, isWrittenByEveryNode } from './stores/lost-updates';
import { isKeyOfOnePage } from './stores/own-keys';
import { mayCheckLeadership, productionEntryPointsOf, writerOnEveryNode } from './stores/single-writer';
import { type Stake, stakeOfValue } from './stores/stakes';
import { type Code, codeAround } from './summaries/project-code';
import { parameterIndexOf } from './values/bindings';
import { isPidOrRefName } from './values/name-words';
import { mayComeFrom } from './values/origins';

export interface RaceToRank extends Omit<CriticalSection, 'reads'> {
  /** The read from a store. Together with `value`, it determines what can be lost. `value` is absent if the write only claims a key. */
  readonly read?: Call | undefined;
  readonly value?: Expr | undefined;
  readonly key?: Expr | undefined;
  /** Where there is no `read`: the calls that may read what is checked. */
  readonly checked?: readonly Expr[];
  /** Whether the value is a rate or an average, which one lost update hardly changes. */
  readonly isApproximate?: boolean;
  /** The written field, if the write is to a database row. */
  readonly field?: string | undefined;
  /** Overrides the stake that is inferred from `read` and `value`. */
  readonly stake?: Stake | undefined;
  /** Selects the requests and jobs that can race at the write. By default, all that reach it can. */
  readonly meets?: (entry: ProcessEntryPoint) => boolean;
}

/** The fields of a finding that ranking reads or sets. */
interface RankableFinding {
  readonly severity?: string;
  readonly strict?: boolean;
  readonly silencedBy?: Partial<Guard> | undefined;
  readonly related?: readonly { readonly message: string; readonly range: Range; readonly path?: string }[];
  readonly unless?: readonly Condition[];
}

/**
 * Returns the finding with `silencedBy` if a guard prevents the race. Otherwise adjusts its severity, and adds related places and the
 * single-writer conditions that suppress it. The severity is unchanged if the race cannot be classified.
 */
export function rankRaceFinding<const Finding extends RankableFinding>(
  file: FileFacts,
  project: ProjectContext | undefined,
  race: RaceToRank,
  finding: Finding,
): Finding {
  const { write, read, value } = race;
  const call = callSiteOf(file, write);
  const silencedBy = finding.silencedBy ?? guardOf(file, project, race);
  if (silencedBy || !call) return { ...finding, silencedBy };
  const code = codeAround(file, project);
  const named = lockLikeCallAround(code, file, write);
  const other = race.isProtectedBy && lockProtecting(file, project, { reads: race.checked ?? [], write });
  const stake = race.stake ?? (read && !finding.strict ? stakeOfValue(code, file, read, write, value) : undefined);
  const everyNode = isWrittenByEveryNode(code, file, write) ? writerOnEveryNode(code, call) : undefined;
  const concurrent = everyNode ?? concurrentEntryPointOf(code, call, race, stake);
  const keys = race.key ? [race.key] : (read?.args ?? []);
  const hasOwnKey = concurrent && keys.some((key) => isKeyOfOnePage(code, file, key));
  const racer = hasOwnKey ? undefined : concurrent;
  const isMild = stake !== undefined && 'at' in stake;
  // Raise the severity only for a sum: in any other value, the lost part may not be the valuable one that the names suggest.
  const isGrave = stake && !isMild && racer && !race.isApproximate && (!read || !value || isSumOf(file, value, read));
  const related = [
    ...(finding.related ?? []),
    ...(isMild ? [{ message: lowStakeMessages[stake.kind], ...stake.at }] : []),
    ...(named ? [guardAt(file, named, 'This may be a lock, but its code does not show one.')] : []),
    ...(other ? [{ ...other, message: 'This does not lock the written row. It helps only if every writer waits for it.' }] : []),
    ...(racer && (isGrave || everyNode) ? [placeOfRacer(racer, isMild ? undefined : stake, racer === everyNode)] : []),
  ];
  const unless = [...(finding.unless ?? []), ...(project && !project.package ? oneWriterConditions(file, call, race) : [])];
  return {
    ...finding,
    ...(isMild || named || other || hasOwnKey || isNamedLikePid(race.key) || (everyNode && mayCheckLeadership(code, everyNode))
      ? { severity: 'info' }
      : isGrave && { severity: 'warning' }),
    defect: `race ${(read ?? write).callee.start}`,
    ...(everyNode && { onlyInCluster: true }),
    ...(related.length > 0 && { related }),
    ...(unless.length > 0 && { unless }),
  };
}

function guardOf(file: FileFacts, project: ProjectContext | undefined, race: RaceToRank): Guard | undefined {
  const { read, write, key, checked = read ? [read] : [] } = race;
  if (key && mayComeFrom(file, key, 'self')) return guardAt(file, key, 'Each process writes under its own pid.');
  const own = read && ownProcessGuardOf(file, write);
  if (own && !isWrittenByEveryNode(codeAround(file, undefined), file, write)) return own;
  return lockProtecting(file, project, { ...race, reads: checked });
}

/** A channel or a LiveView has a process for each client, so its callbacks guard nothing. */
export const ownProcessGuardOf = (file: FileFacts, write: Call): Guard | undefined =>
  isInOwnProcess(file, write) && !isRunByMany(codeAround(file, undefined), file, write)
    ? guardAt(file, write, 'Only the callbacks of one process run this, one at a time.')
    : undefined;

/**
 * Suppresses a finding in a Mix task, which is run manually. If the module or function name suggests a data migration, only lowers the
 * severity.
 */
export function downgradeIfOneOff<const Finding extends RankableFinding>(file: FileFacts, write: Call, finding: Finding): Finding {
  const isTask = moduleOf(file, write)?.name.startsWith('Mix.Tasks.');
  if (isTask) return { ...finding, silencedBy: guardAt(file, write, 'Only a manually run Mix task runs this.') };
  return isOneOff(file, write) ? { ...finding, severity: 'info' } : finding;
}

/**
 * Whether the write stores a sum of what was read, in a store that nodes share. A store whose code is not in the project counts as shared.
 * Other races in a key-value store are `info`, unless the ranking raises them.
 */
export function isSharedCounter(code: Code, file: FileFacts, { read, write, value }: RaceToRank): boolean {
  const call = callSiteOf(file, write);
  if (!call || !read || !value || !isSumOf(file, value, read)) return false;
  return (
    isSharedByNodes(code, call) ||
    libraryFunctionOf(write)?.leaves === replicatedToNodes ||
    hasSharingAdapter(code, write.module ?? '') ||
    [...storageKindsOf(code, stepAt(call))].join() === 'unknown'
  );
}

/** A key that is named like a pid is probably the caller's own. */
const isNamedLikePid = (key: Expr | undefined): boolean => key?.kind === 'variable' && isPidOrRefName(key.name);

/** Returns the conditions under which only one process writes. Not used for a package, whose callers are unknown. */
function oneWriterConditions(file: FileFacts, call: CallSite, { write, key, field }: RaceToRank): readonly Condition[] {
  const parameter = key && parameterIndexOf(file, key);
  return [
    { unless: 'one server runs it', call, field, isOfNode: dependsOnThisNode(file, write) },
    ...(parameter === undefined ? [] : [{ unless: 'its callers are the keys', call, parameter } as const]),
  ];
}

/** Whether only the callbacks of its own server run a write, and nothing shows that another node or user has such a server for the same data. */
export function staysInOneServer(file: FileFacts, project: ProjectContext | undefined, write: Call): boolean {
  const [code, call] = [codeAround(file, project), callSiteOf(file, write)];
  if (!call || !isInOwnProcess(file, write) || productionEntryPointsOf(code, call).some(concurrencyUnitOf)) return false;
  return !isWrittenByEveryNode(code, file, write);
}

const concurrencyUnitOf = ({ kind, function: fn }: ProcessEntryPoint): string | undefined =>
  kind === 'callback' ? knownBehaviours.get(fn.behaviour ?? '')?.per : undefined;

/** Returns a concurrent entry point, such as a request or job, that reaches the write. A job does not race on its own attempt count. */
function concurrentEntryPointOf(
  code: Code,
  call: CallSite,
  { meets }: RaceToRank,
  stake: Stake | undefined,
): ProcessEntryPoint | undefined {
  if (!stake || 'at' in stake) return undefined;
  return productionEntryPointsOf(code, call).find((entry) => {
    const per = concurrencyUnitOf(entry);
    return per !== undefined && !(per === 'job' && stake.kind === 'attempts') && (meets?.(entry) ?? true);
  });
}

const lowStakeMessages = {
  statistic: 'This is a statistic: no decision in the project depends on it.',
  copy: 'This is a copy: it is made again here.',
};

const racerLabels: Readonly<Record<string, string>> = {
  request: 'requests',
  job: 'jobs',
  LiveView: 'LiveViews',
  connection: 'connections',
};

const lossMessages: Readonly<Record<string, string>> = {
  money: 'money is lost or counted twice',
  payment: 'one payment is processed twice',
  stock: 'stock is lost or given out twice',
  tokens: 'tokens are lost or spent twice',
  amount: 'an amount is lost or used twice',
  attempts: 'attempts go uncounted',
  ownership: 'both become the owner',
};

function placeOfRacer(entry: ProcessEntryPoint, stake: Stake | undefined, isOnEveryNode: boolean) {
  const who = isOnEveryNode
    ? 'Every node runs this process'
    : `Two ${racerLabels[concurrencyUnitOf(entry) ?? ''] ?? 'processes'} can run this at once`;
  const what = stake ? `so ${lossMessages[stake.kind]}` : 'and all write the same data';
  const [call] = entry.through;
  const place = call?.function === entry.function ? placeOf(call) : { path: entry.function.path, range: entry.function.places.name };
  return { message: `${who}, ${what}.`, ...place };
}
