/** Parses the Markdown of rule pages and test cases. Only the build and the tests use this, so the product needs no Markdown parser. */
import { type Block, blocksOf, type Section, sectionsOf, withLineFeeds } from '../../text/markdown-blocks';
import type { Range } from '../../text/positions';
import type { Severity } from '../rule';
import type { Page, PageSection, RuleTestCase } from './page';

export const defaultExamplePath = 'lib/example.ex';

/** Marks the end of a page's generated header. */
export const pageMarker =
  '<!-- `npm run generate` writes what is above this line, and the sections “Defaults” and “Turn it off” or “on”. -->';

/** The first words of `Page.proof`, by which it is recognized. */
export const proofOpening = 'The fix is tested on real nodes:';

/** Fixed sentences that configure a test case when they appear as a paragraph in it. */
export const caseSentences = { noSuggestion: 'No edit is suggested.', emptyProject: 'In a project without other files.' };

const exampleTitles = ['Example', 'Examples', 'More examples'];
const rationaleTitles = ['Background', 'How to fix it', 'Cause and fix'];
/** `explain` renders these sections from the rule's metadata and `Page.references`. */
const footerTitles = ['Defaults', 'Turn it off', 'Turn it on', 'References'];

function kindOf({ title }: Section): PageSection['kind'] {
  if (title === 'In short') return 'excerpt';
  return exampleTitles.includes(title) ? 'examples' : 'prose';
}

/** Parses a rule's page. Throws if it lacks `pageMarker` or has a malformed example. */
export function readPage(file: string, source: string): { readonly page: Page; readonly cases: readonly RuleTestCase[] } {
  const text = withLineFeeds(source);
  const blocks = blocksOf(text);
  const marker = blocks.findIndex(({ token }) => token.type === 'html' && token.raw.trim() === pageMarker);
  if (marker < 0) throw new Error(`${file}:1: Put this line above the reason:\n${pageMarker}`);
  const written = blocks.slice(marker + 1);
  const sections = sectionsOf(written, 2);
  const named = (title: string) => sections.find((section) => section.title === title);
  const authored = sections.filter(({ title }) => !footerTitles.includes(title));
  const examples = authored.filter((section) => kindOf(section) === 'examples');
  if (examples.length === 0) throw new Error(`${file}:1: Add a section \`## Example\`.`);
  const bodyOf = ({ heading, blocks }: Section) => text.slice(heading.end, (blocks.at(-1) ?? heading).end).trim();
  const reason = text.slice(blocks[marker]?.end, sections[0]?.heading.start).trim();
  const without = ({ start, end }: Range, part: Range = { start: end, end }) =>
    text.slice(start, part.start).trimEnd() + text.slice(part.end, end);
  const cases = examples.flatMap((section) => casesIn(file, section.blocks, 3));
  const proof = named('Defaults')?.blocks.find(({ token }) => token.raw.startsWith(proofOpening));
  const page: Page = {
    ...(proof && { proof: proof.token.raw.trim() }),
    reason,
    rationale: [reason, ...authored.filter(({ title }) => rationaleTitles.includes(title)).map(bodyOf)].join('\n\n'),
    sections: authored.map((section) => ({ title: section.title, kind: kindOf(section), markdown: bodyOf(section) })),
    examples: cases.map(({ title, bad, good, suggested, path, ranges }) => ({
      title,
      path,
      ...(bad !== undefined && { bad }),
      ...(good !== undefined && { good }),
      markdown: text.slice(ranges.body.start, ranges.body.end),
      ...(bad !== undefined &&
        (good ?? suggested?.[0]) !== undefined && {
          withOneCorrection: without(ranges.body, ranges.good ? ranges.suggested : ranges.alternatives),
        }),
    })),
    references: (named('References')?.blocks ?? []).flatMap(({ token, line }) => {
      if (token.type !== 'list') throw new Error(`${file}:${line}: References are a list: \`- <https://…>\`.`);
      return token.items.map((item: { text: string }) => item.text.replace(/^<(.*)>$/, '$1'));
    }),
  };
  return { page, cases };
}

/** Parses a test file with one `##` heading per case. Throws if a case is malformed. */
export function readCases(file: string, source: string): readonly RuleTestCase[] {
  const blocks = blocksOf(withLineFeeds(source));
  const first = blocks.findIndex(({ token }) => token.type === 'code' || (token.type === 'heading' && token.depth > 1));
  return first < 0 ? [] : casesIn(file, blocks.slice(first), 2);
}

function casesIn(file: string, blocks: readonly Block[], depth: number): readonly RuleTestCase[] {
  const sections = sectionsOf(blocks, depth);
  const [first] = blocks;
  if (first && first !== sections[0]?.heading)
    throw new Error(`${file}:${first.line}: Begin the case with a heading: \`${'#'.repeat(depth)} Title\`.`);
  return sections.map((section) => caseOf(file, section));
}

const labelPattern =
  /^(?:With `(?<other>[^`]+)`|(?<kind>Reported|Not reported|Fixed|Suggested|Or|And)(?: as (?<severity>error|warning|info|hint))?(?<strict> in the strict profile)?(?:, in `(?<path>[^`]+)`)?):$/;

/** The label above the code at `line`. */
function labelOf(file: string, line: number, above: Block | undefined): Readonly<Record<string, string | undefined>> {
  const text = above?.token.type === 'paragraph' ? above.token.raw.trim() : '';
  const known = labelPattern.exec(text)?.groups;
  if (known) return known;
  const labels = '`Reported:`, `Not reported:`, `Fixed:`, `Suggested:`, `Or:` or ``With `PATH`:``';
  if (above && /^.*:$/.test(text)) throw new Error(`${file}:${above.line}: Unknown label “${text}”. Write ${labels}.`);
  throw new Error(`${file}:${line}: Put a label above this code, as a paragraph of its own: ${labels}.`);
}

type CaseDraft = { -readonly [Key in keyof Omit<RuleTestCase, 'suggested'>]: RuleTestCase[Key] } & { suggested?: Record<string, string>[] };

/** A code block with its parsed label. `range` includes the label. */
interface LabelledCode {
  readonly label: ReturnType<typeof labelOf>;
  readonly text: string;
  readonly line: number;
  readonly range: Range;
}

function caseOf(file: string, { title, heading, blocks }: Section): RuleTestCase {
  const found: CaseDraft = {
    title,
    file,
    line: heading.line,
    path: defaultExamplePath,
    ranges: { body: { start: blocks[0]?.start ?? heading.end, end: blocks.at(-1)?.end ?? heading.end } },
  };
  for (const [index, block] of blocks.entries()) {
    applySentence(found, block);
    const { token, line, start, end } = block;
    if (token.type !== 'code') continue;
    const above = blocks[index - 1];
    addCode(found, { label: labelOf(file, line, above), text: token.text, line, range: { start: above?.start ?? start, end } });
  }
  return found;
}

const remarkPattern = /^(?<kind>Conflict|No edit)(?: (?:at|because of) `(?<code>[^`]+)`(?:, in `(?<path>[^`]+)`)?)?: (?<message>.+)$/;

/** Configures the case if the block is one of the fixed sentences. */
function applySentence(found: CaseDraft, { token, start, end }: Block): void {
  if (token.raw.trim() === caseSentences.emptyProject) found.project ??= {};
  const remaining = /^A finding of `([a-z-]+)` remains\b/.exec(token.raw)?.[1];
  if (remaining) found.remaining = remaining;
  const { kind, code, path, message = '' } = remarkPattern.exec(token.raw.trim().replaceAll('\n', ' '))?.groups ?? {};
  if (kind === 'Conflict') found.conflicts = [...(found.conflicts ?? []), { message, code, path }];
  if (kind === 'No edit') found.whyNoEdit = { message, code, path };
  if (token.raw.trim() === caseSentences.noSuggestion) {
    found.suggested = [];
    extendRange(found, 'suggested', { start, end });
  }
}

function addCode(found: CaseDraft, code: LabelledCode): void {
  const { other, kind } = code.label;
  if (other !== undefined) found.project = { ...found.project, [other]: code.text };
  else if (kind === 'Reported') setExample(found, 'bad', code);
  else if (kind === 'Not reported' || kind === 'Fixed') setExample(found, 'good', code);
  else addSuggestion(found, code);
}

function setExample(found: CaseDraft, part: 'bad' | 'good', { label, text, line, range }: LabelledCode): void {
  const { kind, severity, strict, path } = label;
  if (found[part] !== undefined) failAt(found, line, `A case has one block “${kind}”. Give this one a heading of its own.`);
  found[part] = text;
  if (path !== undefined) found.path = path;
  if (severity !== undefined) found.severity = severity as Severity;
  if (strict !== undefined) found.strict = true;
  if (part === 'good') extendRange(found, 'good', range);
}

function addSuggestion(found: CaseDraft, { label: { kind, path }, text, line, range }: LabelledCode): void {
  if (found.bad === undefined) failAt(found, line, `“${kind}” follows the code that is reported.`);
  found.suggested ??= [];
  if (kind !== 'And') found.suggested.push({});
  Object.assign(found.suggested.at(-1) ?? failAt(found, line, '“And” follows “Suggested” or “Or”.'), { [path ?? found.path]: text });
  extendRange(found, 'suggested', range);
  if (found.suggested.length > 1) extendRange(found, 'alternatives', range);
}

function extendRange(found: CaseDraft, part: 'suggested' | 'alternatives' | 'good', { start, end }: Range): void {
  found.ranges = { ...found.ranges, [part]: { start: found.ranges[part]?.start ?? start, end } };
}

function failAt({ file }: CaseDraft, line: number, problem: string): never {
  throw new Error(`${file}:${line}: ${problem}`);
}
