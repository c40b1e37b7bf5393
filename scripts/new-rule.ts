// npm run new-rule ID [FAMILY]: begins a rule: its file below core/rules, its page and its cases.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pageMarker } from '../core/lint/pages/read';
import { root } from './root';

const usage = 'Usage: npm run new-rule ID [FAMILY], for example: npm run new-rule rpc-infinite-timeout rpc';
const folder = path.join(root, 'core/rules');

const [id = '', family = id.split('-')[0] ?? ''] = process.argv.slice(2);
if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)+$/.test(id))
  stop(`${id ? `\`${id}\` is no id: ` : ''}an id is words in lower case with dashes between. ${usage}`);
if (!/^[a-z][a-z0-9-]*$/.test(family)) stop(`\`${family}\` is no name for a folder. ${usage}`);

const families = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
if (process.argv.length < 4 && !families.includes(family)) stop(`Name the family: ${families.join(', ')}, or a new one. ${usage}`);
const existing = families.find((name) => existsSync(path.join(folder, name, `${id}.ts`)));
if (existing) stop(`The rule is there already: core/rules/${existing}/${id}.ts`);
const [logic, page, cases] = [`core/rules/${family}/${id}.ts`, `docs/rules/${id}.md`, `test/rules/${id}.md`];
for (const file of [page, cases]) if (existsSync(path.join(root, file))) stop(`The id is taken: ${file} is there already.`);

mkdirSync(path.join(folder, family), { recursive: true });
writeFileSync(path.join(root, logic), logicTemplate());
writeFileSync(path.join(root, page), pageTemplate());
writeFileSync(path.join(root, cases), `# ${id}\n\n${example('## In a comment', 'Not reported', '# :the.mistake(argument)')}`);
process.exitCode = spawnSync(process.execPath, ['scripts/run.mjs', 'generate'], { cwd: root, stdio: 'inherit' }).status ?? 1;

console.log(`
Now write, and run \`npm run cases -- ${id}\` as you go:

1. ${page}: why it matters, the code that is reported, and the right code.
2. ${logic}: \`check\`, and the \`triggers\` without which it has nothing to report.
3. ${cases}: its other cases.

docs/contributing.md has the remaining steps.`);

function stop(message: string): never {
  console.error(message);
  process.exit(1);
}

function example(heading: string, label: string, ...lines: readonly string[]): string {
  return `${heading}\n\n${label}:\n\n\`\`\`elixir\ndef example(argument) do\n  ${lines.join('\n')}\nend\n\`\`\`\n`;
}

function pageTemplate(): string {
  return `${pageMarker}

Why it matters: what happens in a cluster, and to whom.

When it does not matter.

## Examples

${example('### The mistake', 'Reported', ':the.mistake(argument)', '# ^^^^^^^^^^^^')}
${example('### What looks like it and is right', 'Not reported', ':the.right_way(argument)')}
## References

- <https://www.erlang.org/doc/>
`;
}

function logicTemplate(): string {
  return `import { callsTo, type Mfa } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';

const functions: readonly Mfa[] = [':the.mistake/1'];

export default {
  id: '${id}',
  summary: 'What is wrong, as one sentence.',
  category: 'consistency',
  severity: 'warning',
  triggers: { calls: functions },

  *check(file) {
    for (const call of callsTo(file, functions)) {
      yield { range: call.callee, message: 'The defect: its consequence. The remedy.' };
    }
  },
} satisfies Rule;
`;
}
