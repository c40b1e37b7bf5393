import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import type { Range, TextEdit } from '../../text/positions';

export default {
  id: 'release-default-not-set',
  summary: "An inverted shell test assigns a release variable's default only when the variable is already set.",
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit inverts only a plain `-n` test without an `else`, since the other branch would change its meaning too.',
  triggers: { manifestWords: ['RELEASE_NODE', 'RELEASE_DISTRIBUTION', 'RELEASE_COOKIE', 'ERL_FLAGS'] },

  *check() {},

  *checkProject(project) {
    for (const { path, range, name, replaces } of project.release) {
      if (!replaces) continue;
      yield {
        path,
        range,
        message: `Inverted shell test: this default overwrites \`${name}\` when it is set, and is skipped when it is empty. Test with \`-z\`.`,
        suggestions: () =>
          suggestFix('Assign the default when the variable is empty', invertShellTest(project.textOf(path) ?? '', range, name)),
      };
    }
  },
} satisfies Rule;

/** Changes the `-n` or `! -z` test before the assignment to `-z`. Undefined if there is an `else`, whose meaning would change too. */
function invertShellTest(text: string, { start, end }: Range, name: string): TextEdit | undefined {
  const from = Math.max(0, start - 300);
  const tests = [...text.slice(from, start).matchAll(/(-n|!\s+-z)\s+"?\$\{?(\w+)/g)];
  const test = tests.filter(([, , variable]) => variable === name).at(-1);
  if (!test?.[1]) return undefined;
  const hasElse =
    /\bthen\b/.test(text.slice(from + test.index, start)) && /(?:^|[\s;])(fi|else|elif)\b/.exec(text.slice(end))?.[1] !== 'fi';
  return hasElse ? undefined : replace({ start: from + test.index, end: from + test.index + test[1].length }, '-z');
}
