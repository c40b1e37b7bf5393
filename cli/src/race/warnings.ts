/** Links races to the findings of `netsplit check`: which functions reach a finding, and which failures confirm it. */
import path from 'node:path';
import { callingClausesOf, dependenciesOf, reachedFrom } from '../../../core/analysis/values/data-flow';
import { callsIn, type FileFacts, type FunctionClause, fullNameOf, functionClauseOf } from '../../../core/elixir/facts';
import type { Expr } from '../../../core/elixir/ir';
import { raceShapesByRule } from '../../../core/lint/race-shapes';
import { rules } from '../../../core/rules/index';
import { contains, positionAt, type Range } from '../../../core/text/positions';
import type { Place } from '../../../lab/history/place';
import type { RaceFailure } from '../../../lab/race/result';
import { relativePath } from '../files/shown-paths';
import { findTargets } from '../lint/find-targets';
import { lintTargets } from '../lint/lint-targets';
import { openWorkspace } from '../lint/open-workspace';
import { findingsOf, regionOf } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';

/** A lint finding that a race could confirm. Paths are relative to the project's root. */
export interface LintWarning {
  readonly rule: string;
  readonly message: string;
  readonly place: Place;
  /** The finding's line and its related lines in the same file, such as that of the read. */
  readonly lines: readonly Place[];
  /**
   * The calls in the same clause that depend on the flagged code and so may perform its write, such as the call that runs an `Ecto.Multi`.
   */
  readonly writes: readonly Place[];
  /** The enclosing function, such as `Shop.buy`, or its nearest public callers if it is private. */
  readonly functions: readonly string[];
}

/** Neither method rejects on a lint error, because a race's result is valid without lint findings. */
export interface LintWarningSource {
  /** Lints the whole project, and returns the public functions that contain a finding, or reach it through private functions. */
  functionsIn(root: string): Promise<readonly string[]>;
  /**
   * Returns the lint findings that the failures may confirm. Lints only the failures' files, unless the whole project has been linted
   * already.
   */
  near(failures: readonly RaceFailure[], root: string): Promise<readonly LintWarning[]>;
}

/** `configuration` is the path of `--config`. */
export function openLintWarnings(configuration: string | undefined, host: Pick<Host, 'cwd' | 'note'>): LintWarningSource {
  let all: Promise<readonly LintWarning[]> | undefined;
  const lint = (root: string, files?: ReadonlySet<string>) =>
    findWarnings(root, configuration, host.cwd, files).catch((error: unknown) => {
      host.note(oneLine(`could not compare with the findings of check: ${error instanceof Error ? error.message : error}`));
      return [];
    });
  return {
    functionsIn: async (root) => (await (all ??= lint(root))).flatMap(({ functions }) => functions),
    async near(failures, root) {
      const places = failures.filter(mayConfirm).flatMap(({ place, conflicts }) => [place, ...(conflicts?.bothWrite ?? [])]);
      return places.length === 0 ? [] : (all ?? lint(root, new Set(places.map((place) => place.path))));
    },
  };
}

async function findWarnings(root: string, configuration: string | undefined, cwd: string, files?: ReadonlySet<string>) {
  const run = await openWorkspace(cwd, [root], { configuration });
  const found = await findTargets([root], run.workspace, { levels: new Map() }, cwd);
  const targets = found.targets.filter(({ file }) => file.endsWith('.ex') && (files?.has(relativePath(root, file)) ?? true));
  const { after } = await lintTargets({ ...run, targets, rules: rules.filter(({ id }) => id in raceShapesByRule), cwd });
  const placeAt = (shown: string, range: Range): Place => ({
    path: relativePath(root, path.resolve(cwd, shown)),
    line: regionOf(after, shown, range).start.line,
  });
  return findingsOf(after).flatMap(({ path: shown, finding: { rule, message, range, related = [] } }): LintWarning[] => {
    const settings = targets.find((each) => each.shown === shown)?.settings;
    const document = after.documents.get(shown);
    if (!settings || !document) return [];
    const file = run.workspace.projects.sourceOf(settings.root, settings.path, document.text).facts();
    const holder = [...file.owners.values()].find(({ clause }) => contains(clause.range, range));
    const place = placeAt(shown, range);
    return [
      {
        rule: rule.id,
        message,
        place,
        lines: [place, ...related.flatMap((other) => ((other.path ?? shown) === shown ? placeAt(shown, other.range) : []))],
        writes: (holder ? callsDependingOn(file, holder, range) : []).map(({ start }) => ({
          ...place,
          line: positionAt(document.starts, start).line,
        })),
        functions: holder ? publicEntryPoints(file, holder) : [],
      },
    ];
  });
}

function callsDependingOn(file: FileFacts, holder: FunctionClause, range: Range): readonly Range[] {
  const isReported = (e: Expr) => (e.kind === 'call' && e.callee.start === range.start) || contains(range, e.range);
  return callsIn(file, holder).flatMap((call) => ([...dependenciesOf(file, call)].some(isReported) ? call.callee : []));
}

function publicEntryPoints(file: FileFacts, { def: own }: FunctionClause): readonly string[] {
  const reached = reachedFrom([own], (def) => {
    if (def.kind !== 'defp') return [];
    const capturing = (file.captures.get(fullNameOf(def)) ?? []).flatMap((capture) => functionClauseOf(file, capture) ?? []);
    return [...callingClausesOf(file, def), ...capturing].map((caller) => caller.def);
  });
  return [...reached].flatMap((def) => (def.kind === 'defp' ? [] : fullNameOf(def)));
}

const mayConfirm = ({ severity, isRetry }: RaceFailure) => severity !== 'info' && !isRetry;

const isAmong = (places: readonly Place[], { path: file, line }: Place) => places.some((each) => each.path === file && each.line === line);

/** Whether the failure is at the lint finding's read or check, or both calls made the flagged write without seeing each other's. */
export function confirmsWarning(failure: RaceFailure, warning: LintWarning): boolean {
  const { rule, place, conflicts } = failure;
  if (!mayConfirm(failure) || (rule === 'race-nodes-differ' && !raceShapesByRule[warning.rule]?.differsByNode)) return false;
  return isAmong(warning.lines, place) || (conflicts?.bothWrite ?? []).some((write) => isAmong(warning.writes, write));
}
