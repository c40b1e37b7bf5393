// npm run new-rule ID [FAMILY]: scaffolds a rule's source file, documentation page and test cases. An id that starts with `race-` or
// `drill-` creates a lab rule instead.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pageMarker } from '../core/lint/pages/read';
import { root } from './root';
import { stop } from './stop';

const usage = 'Usage: npm run new-rule ID [FAMILY], for example: npm run new-rule rpc-my-rule rpc';
const folder = path.join(root, 'core/rules');

const [id = '', family = id.split('-')[0] ?? ''] = process.argv.slice(2);
if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)+$/.test(id))
  stop(`${id ? `\`${id}\` is no id: ` : ''}an id is words in lower case with dashes between. ${usage}`);
if (!/^[a-z][a-z0-9-]*$/.test(family)) stop(`\`${family}\` is no name for a folder. ${usage}`);

const page = `docs/rules/${id}.md`;
if (existsSync(path.join(root, page))) stop(`The id is taken: ${page} is there already.`);

const isLab = /^(?:race|drill)-/.test(id);
const nextSteps = isLab ? scaffoldLabRule() : scaffoldRule();
writeFileSync(path.join(root, page), pageTemplate());
process.exitCode = spawnSync(process.execPath, ['scripts/run.mjs', 'scripts/generate.ts'], { cwd: root, stdio: 'inherit' }).status ?? 1;
console.log(`\n${nextSteps}\n\ndocs/contributing/rules.md has the remaining steps.`);

/** Writes the rule's source and test cases. Returns instructions for the next steps. */
function scaffoldRule(): string {
  const families = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
  if (process.argv.length < 4 && !families.includes(family)) stop(`Name the family: ${families.join(', ')}, or a new one. ${usage}`);
  const [logic, cases] = [`core/rules/${family}/${id}.ts`, `test/rules/${id}.md`];
  const taken = [...families.map((name) => `core/rules/${name}/${id}.ts`), cases].find((file) => existsSync(path.join(root, file)));
  if (taken) stop(`The id is taken: ${taken} is there already.`);
  mkdirSync(path.join(folder, family), { recursive: true });
  writeFileSync(path.join(root, logic), logicTemplate());
  writeFileSync(path.join(root, cases), `# ${id}\n\n## In a comment\n\n${labelledCode('Not reported', '# :the.mistake(argument)')}`);
  return `Now write, and run \`npm run cases -- ${id}\` as you go:

1. ${page}: why it matters, the code that is reported, and the right code.
2. ${logic}: \`check\`, and the \`triggers\` without which it has nothing to report.
3. ${cases}: its other cases.`;
}

/** Adds the rule to the list of lab rules, and returns instructions. It needs no source file, because an oracle reports it. */
function scaffoldLabRule(): string {
  const list = 'core/lint/lab-rules.ts';
  const text = readFileSync(path.join(root, list), 'utf8');
  const ofCommand = [...text.matchAll(new RegExp(`^ {2}\\{\\n {4}id: '(${id.split('-')[0]}-[^']+)',\\n[^]*?^ {2}\\},\\n`, 'gm'))];
  const before = ofCommand.filter(([, other = '']) => other < id).at(-1);
  const at = before ? before.index + before[0].length : (ofCommand[0]?.index ?? stop(`${list} has no list of rules.`));
  const entry = `  {\n    id: '${id}',\n    summary: 'What is wrong, as one sentence.',\n    category: 'availability',\n    severity: 'error',\n  },\n`;
  writeFileSync(path.join(root, list), text.slice(0, at) + entry + text.slice(at));
  return `Now write its summary in ${list}, and its page, ${page}.`;
}

function labelledCode(label: string, ...lines: readonly string[]): string {
  return `${label}:\n\n\`\`\`elixir\ndef example(argument) do\n  ${lines.join('\n')}\nend\n\`\`\`\n`;
}

function pageTemplate(): string {
  return `${pageMarker}

Why it matters, in about 60 words: what happens in a cluster, and to whom.

## Example

### The mistake

${labelledCode('Reported', ':the.mistake(argument)', ...(isLab ? [] : ['# ^^^^^^^^^^^^']))}
${labelledCode('Not reported', ':the.right_way(argument)')}
## How to fix it

What to write instead, and what the quick fix does.

## What is reported

What the analysis sees and misses, and when the finding does not matter.
${isLab ? '\n## Why there is no quick fix\n\nThe run shows the failure, but not which fix fits.\n' : ''}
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
      yield { range: call.callee, message: 'The defect: its consequence. What to do.' };
    }
  },
} satisfies Rule;
`;
}
