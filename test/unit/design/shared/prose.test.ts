/** The Markdown that `design` imports: its format, and the labels and names that its files use. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { templateVariablesOf } from '../../../../design/decide/facts';
import type { KindId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import { assessmentLabels, fallbackSectionTitles, guaranteeLabels, outlineLabels } from '../../../../design/decide/option-page';
import { options } from '../../../../design/decide/options/index';
import { choiceLabels, questionLabels } from '../../../../design/decide/question-page';
import { type Answers, type QuestionId, questions } from '../../../../design/decide/questions';
import {
  conditionalItemPattern,
  conditionOf,
  type Document,
  isNamedTextLabel,
  Prose,
  placeholderPattern,
  type Section,
  type TemplateVariables,
} from '../../../../design/shared/prose';
import { readDocument } from '../../../../design/shared/read-prose';
import { causeLabels, symptomTemplateVariables as symptomFacts, symptomLabels } from '../../../../doctor/symptom-page';
import { symptoms } from '../../../../doctor/symptoms';

interface Vocabulary {
  readonly labels: readonly string[];
  readonly facts: TemplateVariables;
  readonly shared: Document;
  /** Returns the vocabulary allowed in a subsection. If absent or undefined, the subsection is reported as a mistake. */
  readonly below?: (section: Section) => Vocabulary | undefined;
}

const namesIn = ({ fields, sections }: Section): readonly string[] => [
  ...Object.keys(fields).filter(isNamedTextLabel),
  ...sections.flatMap(namesIn),
];

/** Returns the unknown labels, names and headings in a page, checking every conditional branch. */
function mistakesIn(page: Document, { labels, facts, shared, below }: Vocabulary, section: Section = page): readonly string[] {
  const names = [...namesIn(page), ...namesIn(shared), ...Object.keys(facts), 'else', 'end'];
  const inCondition = (condition: string | undefined) =>
    (condition?.split(/ (?:and|or) /) ?? [])
      .map((term) => term.replace(/^not /, ''))
      .flatMap((name) => (typeof facts[name] === 'boolean' ? [] : `${name} is not a fact that is true or false`));
  const inTag = (name: string) =>
    name.startsWith('if ') ? inCondition(name.slice(3)) : names.includes(name) ? [] : `${name} is neither a fact nor a named text`;
  const inText = (text = '') => [
    ...inCondition(conditionalItemPattern.exec(text)?.[1]),
    ...text.split(placeholderPattern).flatMap((piece, index) => (index % 2 === 1 ? inTag(piece) : [])),
  ];
  const at = (line: number, problems: readonly string[]) => problems.map((problem) => `${page.file}:${line}: ${problem}`);
  return [
    ...at(section.line, inCondition(conditionOf(section))),
    ...Object.entries(section.fields).flatMap(([label, [line, content]]) =>
      at(line, [
        ...(isNamedTextLabel(label) || labels.includes(label) ? [] : [`${label} is not one of: ${labels.join(', ')}`]),
        ...(label in facts ? [`${label} is a fact already`] : []),
        ...[content].flat(2).flatMap((text) => inText(text)),
      ]),
    ),
    ...section.sections.flatMap((inner) => {
      const vocabulary = below?.(inner);
      return vocabulary ? mistakesIn(page, vocabulary, inner) : at(inner.line, [`the heading “${inner.title}” means nothing here`]);
    }),
  ];
}

const pageAt = (file: string): Document => readDocument(file, readFileSync(file, 'utf8'));
const sharedTexts = pageAt('design/decide/shared-texts.md');
const checks = pageAt('doctor/checks.md');
const pagesIn = (folder: string): readonly Document[] =>
  readdirSync(folder).flatMap((name) => (name.endsWith('.md') ? pageAt(`${folder}/${name}`) : []));
const idOf = ({ file }: Document): string => file.replace(/^.*\/|\.md$/g, '');

const kindIds = Object.keys(kinds) as KindId[];
const useVocabulary: Vocabulary = {
  labels: [...guaranteeLabels, ...assessmentLabels],
  facts: { ...templateVariablesOf({}, {}), ...Object.fromEntries(kindIds.map((kind) => [kind, false])) },
  shared: sharedTexts,
  below: (section) => (conditionOf(section) === undefined ? undefined : useVocabulary),
};
const outlineVocabulary: Vocabulary = { labels: outlineLabels, facts: templateVariablesOf({}, {}), shared: sharedTexts };
const optionVocabulary: Vocabulary = {
  ...useVocabulary,
  labels: [...outlineLabels, ...useVocabulary.labels],
  below: (section) => (Object.values(fallbackSectionTitles).includes(section.title) ? outlineVocabulary : useVocabulary.below?.(section)),
};

test('every page of a symptom is in the catalogue, and uses only known labels and names', () => {
  const pages = pagesIn('doctor/symptoms');
  assert.deepEqual(pages.map(idOf).sort(), symptoms.map(({ id }) => id).sort());
  const ofCause: Vocabulary = { labels: causeLabels, facts: symptomFacts, shared: checks };
  const ofSymptom: Vocabulary = { ...ofCause, labels: symptomLabels, below: () => ofCause };
  assert.deepEqual(
    pages.flatMap((page) => mistakesIn(page, ofSymptom)),
    [],
  );
});

test('every page of an option is listed, and uses only known labels and names', () => {
  const pages = pagesIn('design/decide/options');
  assert.deepEqual(pages.map(idOf).sort(), Object.keys(options).sort());
  assert.deepEqual(
    pages.flatMap((page) => mistakesIn(page, optionVocabulary)),
    [],
  );
  assert.deepEqual(mistakesIn(sharedTexts, { ...useVocabulary, labels: [], facts: { ...useVocabulary.facts, refused: '' } }), []);
});

test('every page of a kind is that of a listed kind, and uses only known labels and names', () => {
  const pages = pagesIn('design/decide/kinds');
  for (const page of pages) assert.equal(kinds[idOf(page) as KindId]?.text, page.title, page.file);
  assert.deepEqual(
    pages.flatMap((page) => mistakesIn(page, { ...outlineVocabulary, labels: [], below: () => outlineVocabulary })),
    [],
  );
});

test('questions.md has every question in `Answers`, with valid usual answers whose shares sum to 1', () => {
  const ofChoice: Vocabulary = { labels: choiceLabels, facts: {}, shared: sharedTexts };
  assert.deepEqual(
    mistakesIn(pageAt('design/decide/questions.md'), {
      ...ofChoice,
      labels: [],
      below: () => ({ ...ofChoice, labels: questionLabels, below: () => ofChoice }),
    }),
    [],
  );
  const read = /export interface Answers \{([^}]*)\}/.exec(readFileSync('design/decide/questions.ts', 'utf8'))?.[1]?.match(/\w+(?=\?:)/g);
  assert.deepEqual(Object.keys(questions).sort(), read?.sort());
  for (const id of read as QuestionId[]) {
    const question = questions[id];
    assert.equal(Math.round(100 * question.usual.reduce((sum, [, share]) => sum + share, 0)), 100, id);
    for (const value of question.usual.flatMap(([answer]) => answer)) {
      if ('choices' in question)
        assert.ok(
          question.choices.some((choice) => choice.id === value),
          `${id}: ${value}`,
        );
      if ('range' in question)
        assert.ok(Number(value) >= question.range.minimum && Number(value) <= question.range.maximum, `${id}: ${value}`);
    }
  }
});

test('every option has all its fields for every kind, under answers that make each fact true and false', () => {
  const variants: readonly Answers[] = [
    {},
    { nodes: 1, runs: ['postgres'], lives: 'on-demand', held: 'job', twice: 'refused' },
    { nodes: 2, runs: [], network: 'none', lives: 'always', offline: true, numbering: 'increasing' },
    { numbering: '64-bit', network: 'none', outage: true, ordered: true },
    { nodes: 200, runs: ['store'], network: 'open', lives: 'pinned', regions: true },
  ];
  const facts = variants.map((answers) => templateVariablesOf({}, { kind: 'entity', answers }));
  const untried = Object.entries(templateVariablesOf({}, {})).filter(
    ([name, value]) => typeof value === 'boolean' && facts.every((each) => each[name] === value),
  );
  assert.deepEqual(untried, []);
  for (const [id, option] of Object.entries(options))
    for (const use of kindIds.flatMap((kind) =>
      variants.map((answers) => ({ kind, answers, subject: 'it', module: 'A.B', repo: 'A.Repo' })),
    )) {
      const texts = JSON.stringify([option.sentence(use.subject, use.answers), option.guarantee(use), option.assessment(use)]);
      assert.doesNotMatch(texts, /\{\{[a-z]|"\*(?:If|Otherwise)/, `${id} for ${use.kind}`);
    }
});

const read = (...blocks: readonly string[]) => readDocument('page.md', ['# Page', ...blocks].join('\n\n'));

test('prose templates select sections, items and text by condition, and substitute facts, texts and lists', () => {
  const page = read(
    '**Text:** {{it}} is\n{{if a and not b}}{{word}}{{else}}{{if b or c}}other{{end}}{{end}}, `{{:a, 1}, 2}`.',
    '**List:**\n\n- *If a:* one\n- *Otherwise:* two\n- {{more}}',
    '**word:** plain',
    '**Optional:** yes',
    '## If c',
    '**word:** replaced',
    '**Optional:** none',
  );
  const filled = (facts: TemplateVariables) => {
    const prose = new Prose(page, read('**more:**\n\n- three\n- four'), { it: 'It', ...facts });
    return [prose.text('Text'), prose.list('List').join(' '), prose.has('Optional')];
  };
  assert.deepEqual(filled({ a: true }), ['It is plain, `{{:a, 1}, 2}`.', 'one three four', true]);
  assert.deepEqual(filled({ a: true, c: true }), ['It is replaced, `{{:a, 1}, 2}`.', 'one three four', false]);
  assert.deepEqual(filled({ b: true }), ['It is other, `{{:a, 1}, 2}`.', 'two three four', true]);
});

test('an error in a prose template gives its file and line', () => {
  assert.throws(() => read('No label.'), /page\.md:3: Begin this with a label/);
  assert.throws(() => read('**Reads:** a', '**Reads:** b'), /page\.md:5: This section has “Reads” already/);
  assert.throws(() => read('**Reads:** {{if regions}}far'), /page\.md:3: `\{\{if …\}\}` has no/);
  assert.throws(() => read('**Reads:** near{{end}}'), /page\.md:3: `\{\{end\}\}` has no/);
  assert.throws(() => read('### If cache'), /page\.md:3: Begin this heading with `##`/);
  const prose = new Prose(read('**CAP:** CA', '**Failures:**\n\n- A node crashes'), sharedTexts, {});
  assert.throws(() => prose.text('Reads'), /page\.md:1: `\*\*Reads:\*\*` is missing/);
  assert.throws(() => prose.choice('CAP', ['CP', 'AP']), /page\.md:3: .* one of: CP, AP/);
  assert.throws(() => prose.pairs('Failures'), /page\.md:5: .* needs a nested item/);
  const page = read('**Reads:** {{modul}}', '## If cash', '**Read:** {{if subject}}x{{end}}', '## For a cache');
  assert.deepEqual(
    mistakesIn(page, optionVocabulary).map((mistake) => mistake.replace(/: CAP.*/, '')),
    [
      'page.md:3: modul is neither a fact nor a named text',
      'page.md:5: cash is not a fact that is true or false',
      'page.md:7: Read is not one of',
      'page.md:7: subject is not a fact that is true or false',
      'page.md:9: the heading “For a cache” means nothing here',
    ],
  );
});
