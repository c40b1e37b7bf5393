/** `netsplit drill --finding PATH:LINE`: the command-line equivalent of an editor's *Run this on real nodes*. */

import path from 'node:path';
import { draftDrillFile, drafters } from '../../../core/drafts/drill-draft';
import { hasTodo } from '../../../core/drafts/placeholders';
import { rules } from '../../../core/rules/index';
import { getOrCreate } from '../../../core/text/collections';
import { lineAt, lineStarts } from '../../../core/text/positions';
import type { LabFile } from '../../../core/workspace/protocol';
import type { DrillHistory } from '../../../lab/history/drill';
import type { Place } from '../../../lab/history/place';
import type { FileArgument } from '../../../lab/written';
import { parsePathAndLine } from '../check/explain-line';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import { saveFile } from '../lab/save';
import { findTargets } from '../lint/find-targets';
import { lintTargets } from '../lint/lint-targets';
import { openWorkspace } from '../lint/open-workspace';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';

export interface DraftedDrill {
  readonly argument: FileArgument;
  /** The display path of the file, with `--save`. */
  readonly saved?: string;
  /** Moves the places of a draft that has no file to its finding. */
  placed(history: DrillHistory): DrillHistory;
}

/** Drafts the drill of the finding, and writes it with `--save`. Throws if there is none, or if it has a placeholder. */
export async function draftOfFinding(parsed: ParsedArguments, root: string, host: Host): Promise<DraftedDrill> {
  const given = parsed.value('finding') ?? '';
  const { draft, place } = await draftAt(given, root, parsed.value('config'), host.cwd);
  const saved = parsed.has('save') ? saveFile('drill', draft, root, host) : undefined;
  if (hasTodo(draft.text))
    throw new Failure(
      saved
        ? `the code does not show every call that the drill needs. Replace each TODO in ${saved.shown}, then run \`netsplit drill\`.`
        : `the code does not show every call that the drill of ${given} needs. Add \`--save\`, and replace each TODO in the file.`,
    );
  if (saved) return { argument: { file: saved.file }, saved: saved.shown, placed: (history) => history };
  const unsaved = path.join('test', 'netsplit', draft.name);
  return {
    argument: { file: path.join(root, unsaved), text: draft.text },
    placed: (history) => withPlacesMoved(history, unsaved, place),
  };
}

/** Replaces each place in `file` with `to`. The looks of a history share objects, so each is copied once. */
function withPlacesMoved<Data>(data: Data, file: string, to: Place, copies = new Map<object, unknown>()): Data {
  if (typeof data !== 'object' || data === null) return data;
  if ('path' in data && data.path === file) return to as Data;
  const moved = (part: unknown) => withPlacesMoved(part, file, to, copies);
  const copy = () =>
    Array.isArray(data) ? data.map(moved) : Object.fromEntries(Object.entries(data).map(([key, part]) => [key, moved(part)]));
  return getOrCreate(copies, data, copy) as Data;
}

async function draftAt(
  given: string,
  root: string,
  configuration: string | undefined,
  cwd: string,
): Promise<{ readonly draft: LabFile; readonly place: Place }> {
  const { file, line } = parsePathAndLine(given, '--finding');
  const run = await openWorkspace(cwd, [file], { configuration });
  const { targets } = await findTargets([file], run.workspace, { levels: new Map() }, cwd);
  const [target, other] = targets;
  if (!target || other) throw new Failure(`\`--finding\` needs one file; got \`${file}\`.`);
  const drafts: { readonly draft: LabFile; readonly line: number }[] = [];
  await lintTargets({
    ...run,
    targets,
    rules: rules.filter(({ id }) => id in drafters),
    cwd,
    watch(_, { text, result, facts, project }) {
      for (const finding of result.findings) {
        const draft = draftDrillFile(facts(), finding, project?.code);
        if (draft) drafts.push({ draft, line: lineAt(lineStarts(text), finding.range.start) + 1 });
      }
    },
  });
  const here = drafts.filter((each) => each.line === line).map(({ draft }) => draft);
  const draft = here.find(({ text }) => !hasTodo(text)) ?? here[0];
  if (draft) return { draft, place: { path: relativePath(root, target.file), line } };
  const lines = [...new Set(drafts.map((each) => each.line))];
  const others = lines.length > 0 ? `Lines of this file that have one: ${lines.join(', ')}.` : 'No other line of this file has one.';
  throw new Failure(`no finding at ${target.shown}:${line} has a drill. ${others}`);
}
