/** Suggestions that take a cookie out of the repository. */

import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { exprsAt, type FileFacts, functionClauseOf, moduleOf, parentOf, stepsUpFrom } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { removeItem, removeLines, suggestionOf } from '../../../lint/edits/lists';
import { removeSetting } from '../../../lint/edits/manifests';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { kindOf } from '../../../project/manifests';
import { readMix } from '../../../project/mix';
import type { ProjectFacts } from '../../../project/project';
import { contains, type Place, type Range, type TextEdit } from '../../../text/positions';
import { type Cookie, cookiesInCode, cookiesInManifests, isForTrying, mentionsOf } from '../analysis/cookies';
import { otherFiles, together } from './together';

const readLabel = { title: 'Read the cookie from the environment', caveat: 'Set `RELEASE_COOKIE` to a new secret.' };
const removeLabel = { title: 'Remove the cookie', caveat: 'Set `RELEASE_COOKIE` to a new secret on every node.' };

/**
 * Nodes with different cookies reject each other, so one edit replaces the cookie wherever it is written. There is none if it would miss
 * a place, or if another project of the repository may be in the cluster. `beside` are the cookies of the same Elixir file.
 */
export function withoutCookie(cookie: Cookie, beside: readonly Cookie[], project: ProjectFacts | undefined): readonly Suggestion[] {
  if (project?.neighbours.some((mix) => /cookie|cluster|releases/.test(mix))) return [];
  const paths = project?.code.filesWith([/cookie/i, cookie.value]).map(({ path }) => path) ?? [];
  const inCode = otherFiles(project, cookie.path, paths).flatMap((file) => (isForTrying(file.path) ? [] : cookiesInCode(file, project)));
  const all = [cookie, ...beside, ...inCode, ...(project ? cookiesInManifests(project) : [])].filter(({ value }) => value === cookie.value);
  const whole = together(
    all.map((each) => ({ path: each.path, suggestions: atOnePlace(each, project) })),
    project,
    'RELEASE_COOKIE',
  );
  const isEdited = ({ path, range }: Place): boolean =>
    whole.some(({ edits }) => edits.some((edit) => (edit.path ?? cookie.path) === path && contains(edit.range, range)));
  if (project && !mentionsOf(cookie.value, project).every(isEdited)) return [];
  const others = 'Change it in the other projects of this repository too, if they have it.';
  return project?.neighbours.length ? whole.map((one) => ({ ...one, caveat: `${one.caveat} ${others}` })) : whole;
}

function atOnePlace(cookie: Cookie, project: ProjectFacts | undefined): readonly Suggestion[] {
  if (cookie.kind === 'call') return cookieFromEnvironment(cookie.file, cookie.call);
  if (cookie.kind === 'manifest') return project ? withoutManifestCookie(project, cookie.setting, cookie.range) : [];
  const isFirmware = readMix(cookie.file)?.dependencies.some(({ name }) => name === 'nerves');
  return withoutReleaseCookie(cookie.file, cookie.range, isFirmware || !!project?.release.some(({ value }) => value.includes('[:cookie]')));
}

/** For `Node.set_cookie`: replaces the literal, wherever it is written. */
function cookieFromEnvironment(file: FileFacts, call: Call): readonly Suggestion[] {
  const atom = evaluate(file, call.args.at(-1) ?? call);
  const [text] = atom.expr.kind === 'call' && atom.expr.module === 'String' && atom.expr.name === 'to_atom' ? atom.expr.args : [];
  const { kind, expr: literal } = text ? evaluate(file, text) : atom;
  const [node] = call.args.slice(0, -1);
  const isOwn = !node || (node.kind === 'call' && node.args.length === 0 && /^(?:node|self)$/.test(node.name));
  const read = `System.fetch_env!("${isOwn ? 'RELEASE_COOKIE' : tabStop('PEER_COOKIE')}")`;
  const code = kind === 'text' ? read : `String.to_atom(${read})`;
  const title = isOwn ? readLabel : { ...readLabel, caveat: 'Name the variable, and set it to a new secret.' };
  const write = parentOf(file, literal);
  if (write?.kind !== 'attribute-write') {
    const isEvaluated = functionClauseOf(file, literal) === undefined ? !moduleOf(file, literal)?.name : isInBody(file, literal);
    return suggestionOf(title, isEvaluated ? [replace(literal.range, code)] : []);
  }
  // An attribute would read the variable at compile time.
  const reads = readsOf(file, write.name, write);
  const edits = reads.map((e) => (isInBody(file, e) ? replace(e.range, code) : undefined));
  return suggestionOf(title, [removeLines(file.text, write.range), ...edits]);
}

const readsOf = (file: FileFacts, name: string, near: Expr): readonly Expr[] =>
  file.exprs.filter((e) => e.kind === 'attribute' && e.name === name && moduleOf(file, e) === moduleOf(file, near));

/** Whether a function evaluates the expression: it is not in a pattern or guard, where no call may stand. */
function isInBody(file: FileFacts, e: Expr): boolean {
  for (const [parent, at] of stepsUpFrom(file, e)) {
    if (parent.kind === 'clause' ? parent.body !== at : (parent.kind === 'match' || parent.kind === 'arrow') && parent.value !== at)
      return false;
  }
  return functionClauseOf(file, e) !== undefined;
}

/** For `cookie:` in `mix.exs`. The option has to stay where `vm.args` reads it, as that of firmware does. */
function withoutReleaseCookie(file: FileFacts, range: Range, isRead: boolean): readonly Suggestion[] {
  const pair = exprsAt(file, range).find((e) => e.kind === 'pair');
  if (pair?.kind !== 'pair') return [];
  const literal = evaluate(file, pair.value).expr;
  const write = parentOf(file, literal);
  const isOnlyRead = write?.kind === 'attribute-write' && readsOf(file, write.name, write).length === 1;
  if (!contains(range, literal.range) && !isOnlyRead) return [];
  const unused = isOnlyRead ? [removeLines(file.text, write.range)] : [];
  if (!isRead) return suggestionOf(removeLabel, [...unused, removeItem(file.text, range)]);
  const code = 'System.get_env("RELEASE_COOKIE") || Base.encode32(:crypto.strong_rand_bytes(40))';
  return suggestionOf({ title: 'Take the cookie from RELEASE_COOKIE, or generate one', caveat: 'The variable is read at build time.' }, [
    ...unused,
    replace(pair.value.range, code),
  ]);
}

/** For a cookie in a file that is not Elixir. */
function withoutManifestCookie(
  project: ProjectFacts,
  { name, path, range }: ProjectFacts['release'][number],
  value: Range,
): readonly Suggestion[] {
  const text = project.textOf(path) ?? '';
  const isFlag = name === '-setcookie';
  const isQuoted = range.end > value.end && /["']/.test(text[value.start - 1] ?? '');
  const word = isQuoted ? { start: value.start - 1, end: value.end + 1 } : value;
  const required = `\${RELEASE_COOKIE:?}`;
  const isMixRelease = /(?:^|\/)rel\/.*\.eex$/.test(path) && !project.dependencies.has('distillery');
  const kind = kindOf(path);
  if (kind === 'flags') {
    if (project.dependencies.has('nerves')) return suggestionOf(readLabel, [replace(word, '<%= System.fetch_env!("RELEASE_COOKIE") %>')]);
    if (isMixRelease) return suggestionOf(removeLabel, [removeSetting(text, range)]);
    // Where nothing expands variables, the reference itself would become the cookie.
    const expands = project.release.some((other) => other.path === path && /\$\{\w/.test(other.value));
    return suggestionOf(readLabel, expands ? [replace(word, `\${RELEASE_COOKIE}`)] : []);
  }
  // A Mix release passes `RELEASE_COOKIE` to the VM itself.
  if (isFlag) return suggestionOf(removeLabel, project.releaseNames.length > 0 ? [removeSetting(text, range)] : []);
  if (kind === 'shell') return suggestionOf(readLabel, [replace(word, `"${required}"`)]);
  if (kind === 'image') return suggestionOf(removeLabel, [removeSetting(text, range)]);
  if (kind === 'fly')
    return suggestionOf({ title: 'Remove the cookie', caveat: 'Run `fly secrets set RELEASE_COOKIE=…` with a new one.' }, [
      removeLines(text, range),
    ]);
  if (!/^apiVersion:/m.test(text)) return suggestionOf(readLabel, [replace(value, required)]);
  return suggestionOf({ title: 'Read the cookie from a Secret', caveat: 'Create the Secret with a new cookie.' }, [
    secretReference(text, word, project.apps[0]?.name),
  ]);
}

/** `value: …` of a Kubernetes variable becomes `valueFrom:`. */
function secretReference(text: string, value: Range, app = 'erlang'): TextEdit | undefined {
  const [, indentation, key] = /\n( +)(value: +)$/.exec(text.slice(Math.max(0, value.start - 200), value.start)) ?? [];
  if (indentation === undefined || key === undefined) return undefined;
  const lines = ['valueFrom:', '  secretKeyRef:', `    name: ${tabStop(`${app.replaceAll('_', '-')}-cookie`)}`, '    key: cookie'];
  return replace({ start: value.start - key.length, end: value.end }, lines.join(`\n${indentation}`));
}
