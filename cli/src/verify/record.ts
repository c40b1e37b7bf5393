/** `netsplit verify --write`: keeps one entry for each fixed bug in the knowledge base. */
import path from 'node:path';
import { reproductionOptions } from '../../../core/lab/options';
import { checksum } from '../../../core/text/checksum';
import { editableRegion, knowledgeBasePaths, sectionsOf } from '../../../design/shared/learnings';
import type { Check, Verdict, VerifyRun } from '../../../lab/verify/result';
import type { KnowledgeBase } from '../design/knowledge-base';
import { Failure } from '../failure';
import { gitRecords } from '../git/run-git';
import { flagsToArguments } from '../lab/next-command';
import type { ParsedArguments } from '../options/arguments';
import { shellQuote } from '../terminal/text';
import { fixedChecks, investigationBody, shareableMarkdown } from './investigation';

const rootCausePlaceholder = '_To be completed: the runs show what failed, not why._';

export interface RecordOutcome {
  /** The file that has the entry, relative to the working directory. */
  readonly recorded?: string;
  /** Why nothing was written, as a sentence. */
  readonly notRecorded?: string;
}

/** Removes the knowledge base from the changed files, because it is not part of the fix. */
export function withoutKnowledgeBase(run: VerifyRun, base: KnowledgeBase | undefined): VerifyRun {
  const isRecord = (file: string) => knowledgeBasePaths.includes(path.basename(file)) || path.resolve(run.root, file) === base?.file;
  return { ...run, changed: run.changed.filter((file) => !isRecord(file)) };
}

/**
 * Records a verified fix in the knowledge base. A write error is returned rather than thrown, so that a long run still reports its verdict.
 */
export function recordVerifiedFix(
  run: VerifyRun,
  judge: (run: VerifyRun) => Verdict,
  base: KnowledgeBase,
  parsed: ParsedArguments,
): RecordOutcome {
  // A ref such as HEAD will have moved by the time the entry is read.
  const verdict = judge({ ...run, ref: run.commit.slice(0, 10) });
  if (verdict.verdict !== 'fixed') return { notRecorded: `Nothing was written to ${base.shown}: only a verified fix is recorded.` };
  try {
    writeEntry(run, verdict, base, parsed);
    return { recorded: base.shown };
  } catch (error) {
    if (error instanceof Failure) return { notRecorded: `Not recorded: ${error.message}` };
    throw error;
  }
}

function writeEntry(run: VerifyRun, verdict: Verdict, base: KnowledgeBase, parsed: ParsedArguments): void {
  const guards = new Map(fixedChecks(run).map((check) => [`${check.place?.path} ${titleOf(check)}`, titleOf(check)]));
  const prefix = `investigation/fix/${checksum([...guards.keys()].sort().join('\n'))}/`;
  const earlier = sectionsOf(base.read()).find(({ id }) => id.startsWith(prefix) && areFixedFilesSameAt(id.slice(prefix.length), run));
  if (earlier && !earlier.intact)
    throw new Failure(
      `the entry for this bug in ${base.shown} was edited outside its root cause, and is left unchanged. To update it, move your text into the root cause or below the end marker, or delete the entry.`,
    );
  const paragraphs = parsed
    .value('root-cause')
    ?.trim()
    .split(/\n\s*\n/);
  const given = paragraphs?.map((text) => shareableMarkdown(text, run).trim().replace(/^[-+]/, '\\$&')).join('\n\n');
  const flags = flagsToArguments(parsed, reproductionOptions).map(shellQuote).join(' ');
  base.write({
    id: earlier?.id ?? prefix + run.commit.slice(0, 12),
    heading: `## Bug investigation: ${shareableMarkdown([...new Set(guards.values())].slice(0, 3).join('; '), run)}`,
    body: investigationBody(run, verdict, editableRegion(given, rootCausePlaceholder, earlier?.content), flags),
  });
}

/** Drops the scenario from a drill's name, since timing decides which of its scenarios fail. */
const titleOf = ({ kind, name, drill }: Check): string => (kind === 'drill' && drill ? drill.name : name);

/**
 * Whether the files that the fix changes are identical at the `earlier` commit and at the commit of `--against`. If not, the same race or
 * drill is assumed to have caught a different bug.
 */
function areFixedFilesSameAt(earlier: string, { root, commit, changed }: VerifyRun): boolean {
  if (!/^[0-9a-f]{12}$/.test(earlier)) return false;
  const differing = gitRecords(root, '`--write`', ['diff-tree', '-r', '-z', '--name-only', '--relative', earlier, commit]);
  return differing?.every((file) => !changed.includes(path.normalize(file))) ?? false;
}
