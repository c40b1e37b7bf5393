/** Writes a decision's generated code. Missing files are created; edits to existing files are printed as a patch, or applied. */

import path from 'node:path';
import { diffLines } from 'diff';
import { isUtf16, withMark } from '../../../core/text/encoding';
import { countWithNoun } from '../../../core/text/words';
import { type Change, type Changes, changesFor, conflictIn, differenceText, withProposals } from '../../../design/code/changes';
import { childrenToStartText } from '../../../design/code/code';
import { dependencyText } from '../../../design/code/mix-file';
import { nextSteps } from '../../../design/code/steps';
import type { CodeFile, GeneratedCode } from '../../../design/code/types';
import { checklistOf, checklistText, checklistTitle } from '../../../design/show/deployment';
import { readValidText } from '../../../host/disk';
import { isWithin, selfAndAncestors } from '../../../host/paths';
import { diffsWithoutSecrets, notAPatch } from '../check/patch';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import { writeAll } from '../files/write-all';
import { withFileSecretsHidden } from '../format/secret-edits';
import type { Host } from '../terminal/host';
import { printableLines, shellQuote, withMixPrefix } from '../terminal/text';
import { checkedCode, type LazyWorkspace } from './mix-project';

const diffAdvice = 'To see the diff, run again without `--apply`.';

/**
 * Creates the missing files below `directory`, and edits existing ones if `applying` is true: all or nothing. An edit with a conflict
 * needs `all`. Reports the changes and remaining steps on stderr.
 */
export async function writeCode(
  planned: GeneratedCode,
  directory: string,
  host: Host,
  applying: boolean | 'all' | 'never' = false,
  /** The paths that earlier calls of this run created. They are not the user's yet, so they are edited without asking. */
  own = new Set<string>(),
  workspace?: LazyWorkspace,
): Promise<void> {
  const apply = applying === true || applying === 'all';
  const code = applying === 'all' ? withProposals(planned) : planned;
  const root = path.resolve(host.cwd, directory);
  const shown = (file: Pick<CodeFile, 'path'>) => relativePath(host.cwd, path.join(root, file.path));
  if (code.refused) throw new Failure(`nothing was written. ${code.refused}`);
  const changes = await changesOnDisk(code, root, host);
  const { differing } = changes;
  const edited = changes.edited.filter((file) => !own.has(file.path));
  const conflict = conflictIn(changes, code.naming?.free);
  const created = conflict ? [] : [...changes.created, ...changes.edited.filter((file) => own.has(file.path))];
  if (apply && conflict) throw new Failure(`nothing was written: ${conflict} ${diffAdvice}`);
  const checked = await checkedCode(code, root, workspace);
  const proposed = await changesOnDisk({ ...code, files: code.proposals ?? [] }, root, host);
  const written: readonly (CodeFile | Change)[] = [...created, ...(apply ? edited : [])];
  writeAll(
    written.map((one) => ({
      file: path.join(root, one.path),
      ...('before' in one ? { before: withoutMark(one.before), after: withoutMark(one.text) } : { before: undefined, after: one.text }),
    })),
    host.cwd,
  );
  for (const file of created) own.add(file.path);

  const say = (...lines: readonly string[]) => host.stderr.write(`\n${withMixPrefix(printableLines(lines.join('\n')), host.env)}\n`);
  const listed = (files: readonly CodeFile[]) => files.map((file) => `${shown(file)}: ${file.what}`);
  const none = `Wrote no files. ${code.none ?? ''}`.trimEnd();
  const start = apply && edited.length > 0 ? undefined : childrenToStartText(code);
  if (code.files.length === 0) say(none);
  // The first file is the one to read. The other new ones describe themselves.
  const [main, ...helpers] = created;
  if (main) say(`Wrote ${countWithNoun(created.length, 'file')}.`, ...listed([main]), ...helpers.map(shown));
  if (start) say(start);
  if (apply && edited.length > 0) say(`Changed ${countWithNoun(edited.length, 'file')}.`, ...listed(edited));
  if (apply && differing.length > 0) say(`${differenceText(differing.map(shown))} Kept your version. ${diffAdvice}`);
  if (code.dependencies.length > 0 && !(apply && edited.some((file) => file.path === 'mix.exs')))
    say('Add to `deps` in mix.exs:', code.dependencies.map(dependencyText).join(',\n'));
  for (const edit of code.manual ?? []) say(`Change ${shown(edit)} by hand. ${edit.what}`, edit.text.trimEnd().replace(/^(?=.)/gm, '  '));
  const conflicts = (code.conflicts ?? []).map((one) => `${shown(one)}:${one.line + 1}: ${one.message}`);
  if (applying === 'all' && conflicts.length > 0) say(`Accepted ${countWithNoun(conflicts.length, 'conflict')}:`, ...conflicts);
  else if (conflicts.length > 0)
    say(
      `Not applied, because of ${countWithNoun(conflicts.length, 'conflict')}:`,
      ...conflicts,
      ...[...proposed.created.map((file) => ({ ...file, before: '' })), ...proposed.edited].flatMap((file) => [
        ...listed([file]),
        ...changedLines(file.path, code.files.find(({ path }) => path === file.path)?.text ?? file.before, file.text),
      ]),
      `Make the edit by hand${applying === 'never' ? '' : ', or run again with `--apply --accept-conflicts`'}.`,
    );
  const steps = nextSteps(checked, 'rerun with `--set platform=kubernetes`, `fly` or `hosts`');
  if (steps.length > 0) say('Next steps', ...steps.map((step, index) => `${index + 1}. ${step}`));
  const list = checklistOf(checked);
  if (list.length > 0) say(checklistTitle, checklistText(list));
  if (apply || edited.length + differing.length === 0) return;

  // Neither `patch` nor git accepts a path with `..`, so make the paths relative to a folder that contains all files.
  const patched = [...edited, ...differing];
  const holdsAll = (folder: string) => patched.every((file) => isWithin(folder, path.join(root, file.path)));
  const base = selfAndAncestors(isWithin(host.cwd, root) ? host.cwd : root).find(holdsAll) ?? root;
  const piped = base === host.cwd ? '`2>&1 | git apply` or `2>&1 | patch -p1`' : `\`2>&1 | git -C ${shellQuote(base)} apply\``;
  const versions = patched.map(({ path: name, before, text }) => {
    const file = path.join(root, name);
    return { target: { file, shown: relativePath(base, file) }, before, after: text };
  });
  const diffs = diffsWithoutSecrets(versions);
  const ways = [...(applying === 'never' ? [] : ['`--apply`']), ...(diffs ? [piped] : [])];
  const advice = conflict ?? (ways.length > 0 ? `Run again with ${ways.join(', or with ')}.` : 'Change them by hand.');
  host.note(
    `these files exist and were not changed. ${advice} Proposed changes${diffs ? '' : ', not as a patch, which would quote a secret'}:`,
  );
  const patch = diffs?.join('') ?? notAPatch(versions);
  host.stderr.write(host.stderr.isTTY ? printableLines(patch.replaceAll('\r\n', '\n')) : patch);
}

/**
 * Compares the generated files with the disk, keeping any byte order mark. Throws a `Failure` for an existing file that is not readable as
 * UTF-8.
 */
async function changesOnDisk(code: GeneratedCode, root: string, { cwd }: Host): Promise<Changes> {
  const texts = new Map<string, string>();
  const files = code.files.map((file) => {
    const target = path.join(root, file.path);
    const source = readValidText(target);
    if (source.kind === 'missing') return file;
    const name = `\`${relativePath(cwd, target)}\``;
    if (source.kind === 'unreadable') throw new Failure(`${name} cannot be written: ${source.reason}.`);
    if (source.kind !== 'text')
      throw new Failure(
        `nothing was written: ${name} is ${source.reason}.${/UTF-8|binary/.test(source.reason) ? ' Save it as UTF-8.' : ''}`,
      );
    if (isUtf16(source.bom)) throw new Failure(`nothing was written: ${name} is UTF-16. Save it as UTF-8.`);
    texts.set(file.path, withMark(source.text, source.bom));
    return { ...file, text: withMark(file.text, source.bom) };
  });
  return changesFor({ ...code, files }, async (name) => texts.get(name));
}

const withoutMark = (text: string): string => text.replace(/^\uFEFF/, '');

/** Not a patch, so that `git apply` leaves it out. */
const changedLines = (path: string, before: string, after: string): readonly string[] =>
  withFileSecretsHidden([{ path, before: withoutMark(before), after: withoutMark(after) }])
    .flatMap((file) => diffLines(file.before, file.after, { stripTrailingCr: true }))
    .flatMap(({ added, removed, value }) =>
      added || removed
        ? value
            .trimEnd()
            .split('\n')
            .map((line) => `  ${added ? '+' : '-'} ${line}`.trimEnd())
        : [],
    );
