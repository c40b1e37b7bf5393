/** Parses Markdown in the format of `prose.ts` into plain data. Runs only in the build and in tests; the product ships the result. */
import { type Block, blocksOf, type ListItem, sectionsOf, withLineFeeds } from '../../core/text/markdown-blocks';
import type { Document, Field, Item, Section } from './prose';

type Fail = (line: number, problem: string) => never;

/** Throws an error with the file and line if the source is malformed. */
export function readDocument(file: string, source: string): Document {
  const fail: Fail = (line, problem) => {
    throw new Error(`${file}:${line}: ${problem}`);
  };
  const blocks = blocksOf(withLineFeeds(source)).filter(({ token }) => !token.raw.startsWith('<!--'));
  const [whole, second] = sectionsOf(blocks, 1);
  if (!whole || second || whole.heading !== blocks[0]) return fail(second?.heading.line ?? 1, 'Begin the file with its only `# Title`.');
  return { file, ...sectionOf(whole.title, whole.heading.line, whole.blocks, 1, fail) };
}

function sectionOf(title: string, line: number, blocks: readonly Block[], depth: number, fail: Fail): Section {
  const end = blocks.findIndex(({ token }) => token.type === 'heading');
  const first = blocks[end];
  const sections = sectionsOf(blocks, depth + 1);
  if (first && first !== sections[0]?.heading) fail(first.line, `Begin this heading with \`${'#'.repeat(depth + 1)}\`.`);
  return {
    title,
    line,
    fields: fieldsOf(first ? blocks.slice(0, end) : blocks, fail),
    sections: sections.map((section) => sectionOf(section.title, section.heading.line, section.blocks, depth + 1, fail)),
  };
}

function fieldsOf(blocks: readonly Block[], fail: Fail): Record<string, Field> {
  const fields: Record<string, Field> = {};
  const rest = [...blocks];
  for (let block = rest.shift(); block; block = rest.shift()) {
    const { line, token } = block;
    const [, label = '', text = ''] =
      /^\*\*([^*]+):\*\*(.*)$/s.exec(token.raw) ??
      fail(line, 'Begin this with a label, `**Label:**`. A field has one paragraph, list or block of code.');
    if (label in fields) fail(line, `This section has “${label}” already.`);
    const next = text.trim() === '' ? rest[0]?.token : undefined;
    if (next?.type === 'code') fields[label] = [line, next.text, next.lang ?? ''];
    else if (next?.type === 'list') fields[label] = [line, next.items.map((item: ListItem) => itemOf(item, line, fail))];
    else fields[label] = [line, textOf(text, line, fail)];
    if (next?.type === 'code' || next?.type === 'list') rest.shift();
  }
  return fields;
}

function itemOf(item: ListItem, line: number, fail: Fail): Item {
  const [text, nested, ...more] = item.tokens.filter(({ type }) => type !== 'space');
  const details: readonly ListItem[] = nested?.type === 'list' ? nested.items : [];
  if (!text || more.length > 0 || (nested && details.length !== 1))
    return fail(line, 'An item is one paragraph, with at most one nested item.');
  return details[0] ? [textOf(text.raw, line, fail), textOf(details[0].text, line, fail)] : [textOf(text.raw, line, fail)];
}

/** Joins wrapped lines, and checks that `{{if}}` and `{{end}}` are balanced. */
function textOf(written: string, line: number, fail: Fail): string {
  const text = written.trim().replace(/\s+/g, (space) => (space.includes('\n') ? ' ' : space));
  let open = 0;
  for (const [, word] of text.matchAll(/\{\{(if |else\}\}|end\}\})/g)) {
    if (word !== 'if ' && open === 0) fail(line, `\`{{${word}\` has no \`{{if …}}\`.`);
    open += word === 'if ' ? 1 : word === 'end}}' ? -1 : 0;
  }
  return open === 0 ? text : fail(line, '`{{if …}}` has no `{{end}}`.');
}
