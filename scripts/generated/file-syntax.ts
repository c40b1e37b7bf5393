/** Generates the text of `netsplit explain race-file` and `drill-file` from sections of the manual. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { drillScenarios } from '../../core/lab/drill-scenarios';
import { type LabOption, labOptions } from '../../core/lab/options';
import { root } from '../root';

export function fileSyntaxSource(): string {
  const scenarios = Object.entries(drillScenarios).map(([name, meaning]) => `- \`:${name.replaceAll('-', '_')}\`: ${meaning}`);
  const race = ['# Race files', withFlagHelp(section('race-reference', 'Race files'), labOptions.race)];
  const drill = [
    '# Drill files',
    withFlagHelp(section('drill-reference', 'Drill files'), labOptions.drill),
    'In a deploy, a call can be for one version:',
    example('drill-reference', 'Deploys'),
    '## Scenarios',
    scenarios.join('\n'),
    '## Steps',
    section('drill', 'Steps'),
    '## Steps in detail',
    section('drill-reference', 'Steps in detail'),
  ];
  return JSON.stringify({ 'race-file': `${race.join('\n\n')}\n`, 'drill-file': `${drill.join('\n\n')}\n` });
}

/** The text below a heading of a page in docs/lab, without links. */
function section(page: string, heading: string): string {
  const sections = readFileSync(path.join(root, `docs/lab/${page}.md`), 'utf8').split(/^## /m);
  const found = sections.find((text) => text.startsWith(`${heading}\n`));
  if (!found) throw new Error(`docs/lab/${page}.md has no section "${heading}", which scripts/generated/file-syntax.ts reads.`);
  return found
    .slice(heading.length)
    .replace(/\[([^[\]]+)\]\([^)]+\)/g, '$1')
    .trim();
}

function example(page: string, heading: string): string {
  const block = /```elixir\nversion[\s\S]*?```/.exec(section(page, heading));
  if (!block) throw new Error(`"${heading}" in docs/lab/${page}.md has no example file, which scripts/generated/file-syntax.ts reads.`);
  return block[0];
}

/** Expands table rows that only refer to flags ("As `--nodes`") with those flags' help text. */
function withFlagHelp(text: string, flags: Readonly<Record<string, LabOption>>): string {
  const helpOf = (keyword: string) => {
    const flag = flags[keyword.replaceAll('_', '-')];
    if (!flag) throw new Error(`The manual explains \`${keyword}\` by a flag that does not exist.`);
    return (flag.forAssistant ?? flag.help).replaceAll('\n', ' ').replace('; may be repeated', '');
  };
  return text.replace(
    /^\| (.+) \| As (?:the flags|`--([\w-]+)`)(.*) \|$/gm,
    (_row, forms: string, flag: string | undefined, rest: string) =>
      [...forms.matchAll(/`(\w+)[^`]*`/g)].map(([form, keyword = '']) => `| ${form} | ${helpOf(flag ?? keyword)}${rest} |`).join('\n'),
  );
}
