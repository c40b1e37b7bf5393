/** A suggestion that replaces a hard-coded cookie in Elixir source with an environment variable. */

import { evaluate } from '../../../analysis/values/evaluation/evaluate';
import { isOwnNodeCall } from '../../../analysis/values/known-functions';
import { ancestorPairsOf, type FileFacts, functionClauseOf, moduleOf, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { suggestTemplate } from '../../../lint/edits/code';
import { removeLines, withoutOwnPath } from '../../../lint/edits/lists';
import type { ProjectFacts } from '../../../project/project';
import { contains, type Place, type TextEdit } from '../../../text/positions';
import { type Cookie, cookiesInCode, isDevOrExampleConfig, mayRunWithoutDistribution, mentionsOf } from '../analysis/cookies';

type Edits = readonly (TextEdit | undefined)[];

export const cookieOfDeployment = noEdit('The cookie must move to a secret of your deployment, and change on all nodes at once.');

/**
 * Replaces all occurrences of the cookie at once, because nodes with different cookies reject each other. Not offered if one would be
 * missed, or if another project in the repository may share the cluster. `beside` lists the cookies in the same Elixir file.
 */
export function suggestCookieFromEnv(cookie: Cookie, beside: readonly Cookie[], project: ProjectFacts | undefined): Attempt {
  if (!cookie.setter) return cookieOfDeployment;
  if (project?.neighbours.some((mix) => /cookie|cluster|releases/.test(mix)))
    return noEdit('Another project of this repository may share the cluster, and would keep the old cookie.');
  if (project && mayRunWithoutDistribution(project))
    return noEdit('The program may run without distribution, and would then no longer start without a cookie.');
  const paths = project?.code.filesWith([/cookie/i, cookie.value]).map(({ path }) => path) ?? [];
  // `textOf` is called so that the cached result depends on each file's whole text.
  const files = paths.flatMap((path) => (path !== cookie.path && project?.textOf(path) && project.sources.at(path)?.facts()) || []);
  const inCode = files.flatMap((file) => (isDevOrExampleConfig(file.path) ? [] : cookiesInCode(file, project)));
  const calls = [cookie, ...beside, ...inCode].flatMap(({ value, setter }) => (value === cookie.value && setter) || []);
  const variable = calls.some(({ call }) => call.args.slice(0, -1).every(isOwnNodeCall)) ? 'RELEASE_COOKIE' : 'PEER_COOKIE';
  const edits = calls.flatMap(({ file, call }) =>
    replaceCookieInCall(file, call, variable).map((edit) => edit && { ...edit, path: file.path }),
  );
  const isEdited = ({ path, range }: Place): boolean => edits.some((edit) => edit?.path === path && contains(edit.range, range));
  const kept = project && mentionsOf(cookie.value, project).find((place) => !isEdited(place));
  if (kept) return noEdit('The edit cannot replace the cookie here, and nodes with different cookies reject each other.', kept);
  const distinct = new Map(edits.map((edit) => [`${edit?.path} ${edit?.range.start}`, edit]));
  const others = project?.neighbours.length ? ' Change it in the other projects of this repository too, if they have it.' : '';
  return suggestTemplate(
    { title: 'Read the cookie from the environment', caveat: `Set \`${variable}\` to a new secret wherever a node starts.${others}` },
    ...withoutOwnPath(cookie.path, [...distinct.values()]),
  );
}

/** Replaces the literal passed to `Node.set_cookie`, following variables and attributes to its definition. */
function replaceCookieInCall(file: FileFacts, call: Call, variable: string): Edits {
  const atom = evaluate(file, call.args.at(-1) ?? call);
  const [text] = atom.expr.kind === 'call' && atom.expr.module === 'String' && atom.expr.name === 'to_atom' ? atom.expr.args : [];
  const { kind, expr: literal } = text ? evaluate(file, text) : atom;
  const read = `System.fetch_env!("${variable}")`;
  const code = kind === 'text' ? read : `String.to_atom(${read})`;
  const write = parentOf(file, literal);
  if (write?.kind !== 'attribute-write') {
    const isEvaluated = functionClauseOf(file, literal) === undefined ? !moduleOf(file, literal)?.name : isInBody(file, literal);
    return [isEvaluated ? replace(literal.range, code) : undefined];
  }
  // Inline the module attribute, which would otherwise read the environment variable at compile time.
  const reads = attributeReadsOf(file, write.name, write);
  const edits = reads.map((e) => (isInBody(file, e) ? replace(e.range, code) : undefined));
  return [removeLines(file.text, write.range), ...edits];
}

const attributeReadsOf = (file: FileFacts, name: string, near: Expr): readonly Expr[] =>
  file.exprs.filter((e) => e.kind === 'attribute' && e.name === name && moduleOf(file, e) === moduleOf(file, near));

/** Whether the expression is in a function body, and not in a pattern or guard, where calls are not allowed. */
function isInBody(file: FileFacts, e: Expr): boolean {
  for (const [parent, at] of ancestorPairsOf(file, e)) {
    if (parent.kind === 'clause' ? parent.body !== at : (parent.kind === 'match' || parent.kind === 'arrow') && parent.value !== at)
      return false;
  }
  return functionClauseOf(file, e) !== undefined;
}
