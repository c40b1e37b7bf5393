/** Reports one cause per fault: its consequences become its evidence, and weaker guesses that it explains are dropped. */

import { hypotheses } from './causes';
import type { Observation } from './diagnosis';
import { incompleteReleaseLines } from './log/known/incomplete-release';
import { compareSuspects, type Suspect } from './log/suspects';

/** Causes that report a missing connection without explaining it. */
const missingLinkCauses: ReadonlySet<string> = new Set(['cluster-partitioned', 'link-missing', 'expected-node-absent']);

/** Damage that a lost connection does to the cluster's state. Each needs its own repair, so it is listed as a separate cause. */
const stateDamageCauses: ReadonlySet<string> = new Set([
  'called-node-unreachable',
  'registry-name-conflict',
  'pid-of-restarted-node',
  'mnesia-no-majority',
  'mnesia-replica-not-active',
  'ra-two-leaders',
  'ra-no-majority',
  'ra-no-leader',
  'mnesia-diverged',
  'mnesia-waits-for-replica',
  'global-name-held-twice',
]);

/** Sorts causes before their effects: certain causes, likely ones, missing connections, resulting damage, then merely possible causes. */
export function compareWithEffects(a: Suspect, b: Suspect): number {
  const tier = ({ id, likelihood }: Suspect) => {
    if (likelihood === 'possible') return 4;
    if (stateDamageCauses.has(id)) return 3;
    if (missingLinkCauses.has(id) || id === 'views-disagree') return 2;
    return likelihood === 'likely' ? 1 : 0;
  };
  return tier(a) - tier(b) || compareSuspects(a, b);
}

const preventsConnection = (id: string): boolean =>
  hypotheses.get(id)?.symptom.id === 'nodes-do-not-connect' || ['address-families-differ', 'listens-on-other-address'].includes(id);

/** Maps a cause to the prefix of the `differs-from-project` evidence about the same setting. */
const settingLabelByCause: Readonly<Record<string, string>> = {
  'short-name-dials-long': 'The kind of name',
  'long-name-dials-short': 'The kind of name',
  'base-name-differs': 'The base name',
  'address-families-differ': 'The address family',
  'tick-times-differ': 'net_ticktime',
  'peer-not-in-epmd': 'The port of epmd',
};

const wordsOf = ({ text }: Observation): readonly string[] => text.split(/[\s"',]+/).map((word) => word.replace(/^:|[.:]$/g, ''));

/** Whether the evidence of `cause` names the node that `other` is about. */
const isAboutSameNode = (cause: Suspect, { placeholders: { PEER, HOST } }: Suspect): boolean =>
  cause.evidence.flatMap(wordsOf).some((word) => word === PEER || word === HOST);

/**
 * Whether a node that logged that it is not distributed is the missing peer. Such a node logs no name, so assume a match if all the runtime
 * evidence of the other suspect names that one peer.
 */
const isUnnamedNode = (cause: Suspect, { placeholders: { PEER }, evidence }: Suspect): boolean =>
  cause.id === 'node-not-distributed' &&
  cause.evidence.some(({ log }) => log) &&
  evidence.every((one) => one.place || wordsOf(one).includes(PEER ?? ''));

const symptomOf = ({ id }: Suspect): string => hypotheses.get(id)?.symptom.id ?? '';

/** Symptoms whose causes explain why a VM failed to boot. */
const bootSymptoms: ReadonlySet<string> = new Set([
  'distribution-does-not-start',
  'shell-cannot-attach',
  'discovery-fails',
  'second-node-fails-to-boot',
  'mnesia-does-not-start',
  'consensus-group-stops',
  'calls-hang',
]);

/** The maximum distance between log lines that belong to the same crash. */
const maxCrashLineDistance = 40;

const areLoggedTogether = (a: Suspect, b: Suspect): boolean =>
  a.evidence.some(
    ({ log }) =>
      log &&
      b.evidence.some((other) => other.log && other.log.file === log.file && Math.abs(other.log.line - log.line) <= maxCrashLineDistance),
  );

/**
 * Symptoms that also occur on a running node. They explain a failed boot only if logged within `maxReasonLineDistance` lines after the
 * crash report's start.
 */
const runtimeSymptoms: ReadonlySet<string> = new Set([
  'process-is-not-running',
  'remote-call-fails',
  'queries-fail-under-load',
  'nodes-are-not-alike',
]);
const maxReasonLineDistance = 6;

const isReasonOf = (cause: Suspect, crash: Suspect): boolean =>
  runtimeSymptoms.has(symptomOf(cause)) &&
  crash.evidence.some(({ log: at }) =>
    cause.evidence.some(
      ({ log }) => at && log && log.file === at.file && log.line >= at.line && log.line <= at.line + maxReasonLineDistance,
    ),
  );

/** Whether a missing node's own log explains why it went down. */
const explainsAbsence = (cause: Suspect, other: Suspect): boolean =>
  symptomOf(cause) === 'node-goes-down' &&
  cause.likelihood !== 'possible' &&
  cause.evidence.some(({ log }) => log) &&
  isAboutSameNode(cause, other);

/** Causes that leave a node running, but unable to serve the cluster. */
const stallCauses: ReadonlySet<string> = new Set([
  'descriptors-exhausted',
  'port-limit-reached',
  'process-limit-reached',
  'process-blocked',
  'schedulers-saturated',
]);

function isEffectOfStall(effect: Suspect, cause: Suspect): boolean {
  const { id, evidence } = effect;
  // A limit that has not been reached yet has no effects.
  if (!stallCauses.has(cause.id) || (cause.likelihood !== 'certain' && symptomOf(cause) === 'node-goes-down')) return false;
  // `net_kernel` crashes if it cannot spawn, and takes the VM with it.
  if (id === 'node-not-distributed' || (id === 'application-exited' && evidence.some((one) => wordsOf(one).includes('kernel'))))
    return cause.id === 'process-limit-reached' && sharesLog(cause, effect);
  if (id === 'schedulers-saturated') return cause.id === 'descriptors-exhausted' && isAboutSameNode(cause, effect);
  if (cause.id === 'process-blocked' && !/^:(?:net_kernel|global_name_server|auth)$/.test(cause.placeholders.PROCESS ?? '')) return false;
  // A joining node waits for the stalled one while it holds the `:global` lock and a half-merged Mnesia schema.
  if (id === 'global-lock-held' || (id === 'mnesia-created-separately' && evidence.every(isOneSidedMnesiaSchema))) return true;
  return ['node-not-responding', 'node-cannot-be-dialled', 'link-missing'].includes(id) && isAboutSameNode(cause, effect);
}

const isOneSidedMnesiaSchema = ({ text }: Observation): boolean => text.startsWith('Only one of ');

const sharesLog = (a: Suspect, b: Suspect): boolean =>
  a.evidence.some(({ log }) => log && b.evidence.some((other) => other.log && other.log.file === log.file));

function isEffectOf(effect: Suspect, cause: Suspect): boolean {
  const { id, evidence } = effect;
  if (isEffectOfStall(effect, cause)) return true;
  if (id === 'global-lock-held') return cause.id === 'node-not-responding';
  if (['application-start-failed', 'vm-crashed'].includes(id))
    return bootSymptoms.has(symptomOf(cause)) || incompleteReleaseLines.some(({ causes }) => causes.includes(cause.id))
      ? areLoggedTogether(cause, effect)
      : isReasonOf(cause, effect);
  // The node was restarted, and did not come up.
  if (id === 'node-stopped') return symptomOf(cause) === 'distribution-does-not-start' && areLoggedTogether(cause, effect);
  if (cause.likelihood === 'possible') return false;
  if (['peer-not-running', 'expected-node-absent', 'node-not-responding'].includes(id) && explainsAbsence(cause, effect)) return true;
  if (id === 'peer-not-in-epmd' && cause.likelihood === 'certain' && !stallCauses.has(cause.id) && explainsAbsence(cause, effect))
    return true;
  if (id === 'node-not-responding' && cause.id === 'links-overloaded' && cause.evidence.some(({ log }) => !log))
    return isAboutSameNode(cause, effect);
  if (id === 'stale-pid') return cause.id === 'pid-of-restarted-node' && areLoggedTogether(cause, effect);
  if (id === 'connection-lost' || (id === 'node-left-in-deploy' && effect.likelihood === 'likely'))
    return cause.id === 'node-cannot-be-dialled';
  if (id === 'overlapping-partitions') {
    return ['peer-frozen', 'tick-times-differ'].includes(cause.id)
      ? effect.likelihood === 'possible' && isAboutSameNode(cause, effect)
      : ['node-cannot-be-dialled', 'connection-lost'].includes(cause.id);
  }
  if (cause.likelihood !== 'certain') return false;
  if (id === 'differs-from-project') return evidence.every(({ text }) => text.startsWith(`${settingLabelByCause[cause.id]} `));
  if (id === 'expected-node-absent' && isUnnamedNode(cause, effect)) return true;
  if (!preventsConnection(cause.id) || !isAboutSameNode(cause, effect)) return false;
  return (
    missingLinkCauses.has(id) || id === 'node-cannot-be-dialled' || (id === 'host-part-differs' && cause.id === 'short-name-dials-long')
  );
}

/** Guesses at why a connection was lost, which are dropped once another cause explains it. */
const guessesOfLostLink: ReadonlySet<string> = new Set([
  'link-drops-packets',
  'deliberate-disconnect',
  'links-overloaded',
  'peer-frozen',
  'node-left-in-deploy',
]);

function isExplained(guess: Suspect, cause: Suspect): boolean {
  if (guess.likelihood === 'possible' && explainsAbsence(cause, guess)) return true;
  if (guess.likelihood === 'possible' && stallCauses.has(cause.id) && cause.likelihood === 'certain' && isAboutSameNode(cause, guess))
    return true;
  if (cause.id === 'node-cannot-be-dialled')
    return guess.likelihood === 'possible' && guessesOfLostLink.has(guess.id) && isAboutSameNode(cause, guess);
  if (cause.likelihood === 'certain' && ['peer-not-running', 'peer-not-in-epmd'].includes(guess.id) && guess.likelihood !== 'certain') {
    if (isUnnamedNode(cause, guess)) return true;
  }
  if (guess.likelihood === 'certain' || cause.likelihood !== 'certain' || !isAboutSameNode(cause, guess)) return false;
  if (cause.id === 'tick-times-differ') return guessesOfLostLink.has(guess.id);
  // Keep `cookie-*` guesses: they explain why the cookies differ.
  if (!preventsConnection(cause.id) || guess.id.startsWith('cookie-')) return false;
  if (guess.id === 'distribution-settings-differ') return true;
  if (guess.id === 'cookies-differ' && guess.evidence.every(({ log }) => !log) && !cause.id.startsWith('cookie-')) return true;
  return guess.likelihood === 'possible' && (preventsConnection(guess.id) || guessesOfLostLink.has(guess.id));
}

const maxEvidencePerEffect = 2;

/** Merges each effect into its cause's evidence, and drops explained guesses. Preserves the order of `ranked`. */
export function foldEffects(ranked: readonly Suspect[]): readonly Suspect[] {
  const causeOf = new Map(ranked.map((effect) => [effect, ranked.find((cause) => cause !== effect && isEffectOf(effect, cause))]));
  const effectsOf = (cause: Suspect): readonly Observation[] =>
    ranked
      .filter((effect) => causeOf.get(effect) === cause)
      .flatMap((effect) => [...effect.evidence.slice(0, maxEvidencePerEffect), ...effectsOf(effect)]);
  const folded = ranked
    .filter((suspect) => !causeOf.get(suspect))
    .map((cause) => ({
      ...cause,
      evidence: [...new Map([...cause.evidence, ...effectsOf(cause)].map((one) => [JSON.stringify(one), one])).values()],
    }));
  const standing = folded.filter((guess) => !folded.some((cause) => cause !== guess && isExplained(guess, cause)));
  const split = standing.find(({ id }) => id === 'mnesia-diverged') && {
    text: 'The Mnesia partition below is an effect too, and needs its own repair.',
  };
  return standing.map((cause) => (split && cause.id === 'connection-lost' ? { ...cause, evidence: [...cause.evidence, split] } : cause));
}
