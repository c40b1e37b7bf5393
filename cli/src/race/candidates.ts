/** Builds the candidate edits that `race --fix` tries for a finding, from the lab's evidence and the project's source. */

import { diffLines } from 'diff';
import { once } from '../../../core/incremental/reads';
import { isElixir } from '../../../core/project/manifests';
import type { ProjectFacts } from '../../../core/project/project';
import { adviceForCaller, raceAdviceOf } from '../../../core/race-fixes/advice';
import type { Candidate, CandidatesAndAdvice } from '../../../core/race-fixes/candidate';
import { candidatesOf } from '../../../core/race-fixes/candidates';
import { lintCandidatesAt } from '../../../core/race-fixes/suggested';
import { rules } from '../../../core/rules/index';
import { reloadCaveat } from '../../../core/rules/race/edits/locking/reload';
import { createLinter } from '../../../core/workspace/linting';
import { pathWithin, placeIn } from '../../../core/workspace/places';
import { suggestionFormattingAt } from '../../../core/workspace/suggestions';
import { disk, withForwardSlashes } from '../../../host/disk';
import type { RaceFailure } from '../../../lab/race/result';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';

const maxLintCandidates = 2;

/** A project as it is on disk. Its files are read and parsed once, however many edits are built from it. */
export interface SavedProject {
  readonly root: string;
  open(): Promise<RunWorkspace>;
}

export const savedProjectAt = (root: string): SavedProject => ({ root, open: once(() => openWorkspace(root, [])) });

/**
 * Returns the candidate edits and the advice for one finding, whose `failures` are sorted worst first. Writes nothing.
 * `edited` has the texts after earlier edits, by path. `areSeenEdited` means that the failures' line numbers refer to those texts.
 */
export async function candidatesFor(
  failures: readonly RaceFailure[],
  saved: SavedProject,
  edited: ReadonlyMap<string, string> = new Map(),
  areSeenEdited = false,
): Promise<CandidatesAndAdvice> {
  const evidence = failures.flatMap((failure) => failure.evidence ?? []);
  const none = { candidates: [], remedy: raceAdviceOf(evidence[0]) };
  const [first] = failures;
  if (!first) return none;
  const frames = evidence.flatMap(({ calls }) => calls).flatMap(({ steps }) => steps.flatMap(({ stack }) => stack));
  const opened = await openEditedProject(
    saved,
    edited,
    areSeenEdited,
    [first.place, ...frames].map(({ path }) => path),
  );
  if (!opened) return none;
  const scene = { ...opened.scene, isSqlite: evidence.some(({ isSqlite }) => isSqlite) };
  const { linted, context } = await opened.lint(first.place.path);
  const lines = [first.place, first.write, ...first.steps.map(({ place }) => place)].flatMap((place) =>
    place?.path === context.path ? scene.lineNow(place.path, place.line) : [],
  );
  const suggested = lintCandidatesAt(linted, lines, context).slice(0, maxLintCandidates);
  try {
    const advice = adviceForCaller(scene, evidence);
    if (advice) return { candidates: [], remedy: advice };
    const own = candidatesOf(scene, evidence, context);
    // What makes the run's own reload harmful applies to a rule's reload too.
    const reloads = ({ caveats }: Candidate): boolean => caveats.some((caveat) => caveat.includes(reloadCaveat));
    const isReloadHarmful = own.some((each) => each.harm !== undefined && reloads(each));
    return { ...none, candidates: [...own, ...suggested.filter((each) => !isReloadHarmful || !reloads(each))] };
  } catch (error) {
    // A bug in building one edit must not discard the report of a long run.
    return { candidates: suggested, remedy: `${none.remedy} Netsplit failed to build that edit, which is a bug: ${error}` };
  }
}

/**
 * Opens the project with the `edited` texts in place of the saved ones. Returns its facts (`scene`) and a function that lints one file, or
 * undefined if it cannot be read. `compiled` has paths as the compiler saw them, which may be symbolic links.
 */
export async function openEditedProject(
  { root, open }: SavedProject,
  edited: ReadonlyMap<string, string>,
  areSeenEdited = false,
  compiled: readonly string[] = [],
) {
  const folder = withForwardSlashes(root);
  const { workspace } = await open();
  const saved = await workspace.projects.factsOf(folder);
  if (!saved) return undefined;
  const linked = symlinkOverrides(folder, saved, [...compiled, ...edited.keys()]);
  const texts = new Map([...linked, ...edited]);
  const project = texts.size > 0 ? saved.supposing(texts) : saved;
  const textOf = (path: string) => texts.get(path) ?? saved.textOf(path);
  const lint = async (file: string) => {
    const settings = await workspace.settingsOf(placeIn(folder, file));
    const linted = createLinter(rules, workspace).lint(settings, textOf(settings.path) ?? '', { project });
    const context = { ...(await suggestionFormattingAt(settings, workspace)), ...linted.gate, path: settings.path, textOf, isElixir };
    return { linted, context };
  };
  const moves = new Map(
    [...(areSeenEdited ? [] : edited)].map(([path, text]) => [path, mapLineNumbers(linked.get(path) ?? saved.textOf(path) ?? '', text)]),
  );
  const scene = {
    project,
    unedited: linked.size > 0 ? saved.supposing(linked) : saved,
    paths: [...new Set([...workspace.projects.pathsOf(folder), ...edited.keys()])],
    lineNow: (path: string, line: number) => moves.get(path)?.[line - 1] ?? line,
    now: new Date(),
  };
  return { scene, lint };
}

/**
 * Returns text overrides that move each symlinked file to its link's path. The compiler knows such a file by the link, but the workspace by
 * its target.
 */
function symlinkOverrides(folder: string, saved: ProjectFacts, paths: readonly string[]): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const path of new Set(paths)) {
    const real = disk.stat(placeIn(folder, path))?.real;
    const target = real && pathWithin(disk.stat(folder)?.real ?? folder, real);
    const source = real && target && target !== path ? disk.read(real) : undefined;
    if (!target || source?.kind !== 'text') continue;
    if (saved.textOf(target) !== undefined && !paths.includes(target)) texts.set(target, '');
    texts.set(path, source.text);
  }
  return texts;
}

/**
 * Maps each line of `before` to its number in `after`. A changed or moved line maps to the next line that contains its first function call.
 */
export function mapLineNumbers(before: string, after: string): readonly number[] {
  const now = after.split('\n');
  const numbers: number[] = [];
  let next = 1;
  for (const { added, removed, value, count } of diffLines(before, after, { ignoreWhitespace: true })) {
    if (!added) {
      for (const [at, line] of value.split('\n').slice(0, count).entries()) {
        const opening = /\b\w+[!?]?\(/.exec(line)?.[0] ?? line.trim();
        const moved = removed ? now.findIndex((other, index) => index >= next - 1 && other.includes(opening)) : -1;
        numbers.push(!removed ? next + at : moved < 0 ? next : moved + 1);
      }
    }
    if (!removed) next += count;
  }
  return numbers;
}
