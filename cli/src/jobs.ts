/** Linting in several threads: each runs this program again, lints a share of the targets, and sends back what it found. */
import { availableParallelism } from 'node:os';
import { parentPort, Worker } from 'node:worker_threads';
import type { Asked } from '../../core/lint/configuration';
import type { LintFinding } from '../../core/lint/linter';
import type { Rule } from '../../core/lint/rule';
import { rules as allRules } from '../../core/rules/index';
import type { Old } from './baseline';
import { createDisk } from './disk';
import { type PlainTarget, type Target, targetOf } from './files';
import { byPath, type LintRequest, type LintRun, lintTargets } from './lint';
import type { Past } from './past';
import type { Document, FileResult, Note } from './report';
import { createWitness, type Witness } from './witness';
import { openWorkspace } from './workspace';

/** What a workspace and its settings are made of anew in each thread. */
interface Given {
  /** Of the command line. */
  readonly paths: readonly string[];
  /** Of `--config`. */
  readonly configuration: string | undefined;
  readonly asked: Asked;
  readonly past: Past | undefined;
}

export interface ThreadOptions extends Given {
  /** What a thread runs. */
  readonly program: string;
  /** Is told what the threads ask the disk. */
  readonly witness: Witness;
}

/** What a thread is given. */
interface ShareWork extends Given {
  readonly kind: typeof kind;
  readonly cwd: string;
  readonly targets: readonly PlainTarget[];
  /** The targets that it lints. */
  readonly share: ReadonlySet<string>;
}

const kind = 'netsplit-share';

/** A finding with the id of its rule: functions do not pass between threads. */
type SentFinding = Omit<LintFinding, 'rule'> & { readonly rule: string };

interface SentResult extends Omit<FileResult, 'findings' | 'suppressed'> {
  readonly findings: readonly SentFinding[];
  readonly suppressed: readonly (SentFinding & { readonly reason?: string })[];
}

/** What a thread sends back. */
interface ShareResult {
  readonly results: readonly SentResult[];
  readonly documents: ReadonlyMap<string, Document>;
  readonly notes: readonly Note[];
  readonly files: number;
  readonly skipped: number;
  readonly old: Old;
  /** Of its witness. */
  readonly answers: Witness['answers'];
}

/** Text to lint for which a thread of its own is worth its start, in UTF-16 units. */
const worthwhile = 1_500_000;

/**
 * Lints in at most `jobs` threads, this one included; undefined: in as many as there are cores and as the amount of text is worth. What comes of
 * it is the same for every number of threads. The request must ask for no fixes.
 */
export async function lintInThreads(request: LintRequest, jobs: number | undefined, options: ThreadOptions): Promise<LintRun> {
  const weights = weightsOf(request);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const threads = Math.min(
    jobs ?? Math.min(availableParallelism(), Math.ceil(total / worthwhile)),
    weights.filter((weight) => weight > 0).length,
  );
  if (threads <= 1) return lintTargets(request);
  const [own = [], ...others] = sharesOf(request.targets, weights, threads);
  const plain = request.targets.map(({ settings: _, ...target }) => target);
  const { program, witness, ...given } = options;
  const running = others.map(async (targets) => {
    const result = await runShare(program, { ...given, kind, cwd: request.cwd, targets: plain, share: filesOf(targets) });
    witness.add(result.answers);
    return received(result);
  });
  return merged(await Promise.all([lintTargets({ ...request, share: filesOf(own) }), ...running]));
}

/** How much there is to do for each target: the length of its text where a rule is on. */
function weightsOf({ targets, rules, disk }: LintRequest): readonly number[] {
  return targets.map(({ file, settings }) => {
    const source = rules.some((rule) => settings.levelOf(rule) !== 'off') ? disk.read(file) : undefined;
    return source?.kind === 'text' ? source.text.length : 0;
  });
}

/**
 * The targets in their order, cut where a share is full: those of one project mostly stay together, and its manifests, about which the rules
 * are asked together, all do.
 */
function sharesOf(targets: readonly Target[], weights: readonly number[], threads: number): readonly (readonly Target[])[] {
  const shares: Target[][] = [];
  const full = weights.reduce((all, weight) => all + weight, 0) / threads;
  const ofManifests = new Map<string | undefined, number>();
  let sum = 0;
  for (const [index, target] of targets.entries()) {
    const next = Math.min(Math.floor(sum / full), threads - 1);
    const { root, subject } = target.settings;
    const at = subject === 'manifest' ? (ofManifests.get(root) ?? next) : next;
    if (subject === 'manifest') ofManifests.set(root, at);
    (shares[at] ??= []).push(target);
    sum += weights[index] ?? 0;
  }
  return shares.filter((share) => share.length > 0);
}

function filesOf(targets: readonly Target[]): ReadonlySet<string> {
  return new Set(targets.map(({ file }) => file));
}

function runShare(program: string, work: ShareWork): Promise<ShareResult> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(program, { workerData: work });
    worker.once('message', resolve);
    worker.once('error', reject);
    worker.once('exit', (code) => reject(new Error(`a thread ended with status ${code} before it was done`)));
  });
}

/** Whether this thread was started to lint a share. */
export function isShareWork(data: unknown): data is ShareWork {
  return typeof data === 'object' && data !== null && 'kind' in data && data.kind === kind;
}

/** What a thread does: lints its share and sends back what it found. */
export async function lintShare({ cwd, paths, configuration, asked, past: given, targets: plain, share }: ShareWork): Promise<void> {
  const witness = createWitness();
  const { workspace, disk, past } = await openWorkspace(cwd, paths, { disk: createDisk(witness), configuration, past: given });
  const targets: Target[] = [];
  for (const target of plain) targets.push(await targetOf(target, workspace, asked, cwd));
  const run = await lintTargets({ workspace, disk, past, asked, targets, rules: allRules, cwd, share });
  const { notes, files, skipped, old } = run;
  const { results, documents } = run.before;
  const sent: ShareResult = { results: results.map(sentResult), documents, notes, files, skipped, old, answers: witness.answers };
  parentPort?.postMessage(sent);
}

function sentResult(result: FileResult): SentResult {
  const sent = <T extends LintFinding>({ rule, ...finding }: T) => ({ ...finding, rule: rule.id });
  return { ...result, findings: result.findings.map(sent), suppressed: result.suppressed.map(sent) };
}

const byId: ReadonlyMap<string, Rule> = new Map(allRules.map((rule) => [rule.id, rule]));

function received({ results, documents, answers: _, ...rest }: ShareResult): LintRun {
  const made = <T extends SentFinding>({ rule, ...finding }: T) => ({ ...finding, rule: byId.get(rule) as Rule });
  const findings = {
    results: results.map((result) => ({ ...result, findings: result.findings.map(made), suppressed: result.suppressed.map(made) })),
    documents,
  };
  return { before: findings, after: findings, fixes: [], ...rest };
}

/** What came of all shares, as if one thread had linted all targets. */
function merged(runs: readonly LintRun[]): LintRun {
  const findings = {
    results: runs.flatMap((run) => run.before.results).sort(byPath),
    documents: new Map(runs.flatMap((run) => [...run.before.documents])),
  };
  const notes = new Map(runs.flatMap((run) => run.notes).map((note) => [`${note.path}\0${note.message}`, note]));
  const sum = (of: (run: LintRun) => number): number => runs.reduce((total, run) => total + of(run), 0);
  return {
    before: findings,
    after: findings,
    fixes: [],
    notes: [...notes.values()].sort(byPath),
    files: sum((run) => run.files),
    skipped: sum((run) => run.skipped),
    old: new Map(runs.flatMap((run) => [...run.old])),
  };
}
