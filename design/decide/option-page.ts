/** Builds an option or a kind from its TypeScript logic and its texts, which are in a Markdown file in `options` or `kinds`. */
import { type Document, Prose, type Section } from '../shared/prose';
import type { Assessment, NamedUseCase } from './assessment';
import { templateVariablesOf } from './facts';
import type { OptionId } from './ids';
import type { Kind, MissingInfrastructure, Option, OptionOverrides } from './option';
import shared from './shared-texts.md';
import { consistencyLevels, type Guarantee, type PartitionAccess } from './types';

/** The Markdown fields of an option's outline. Only `Decision` can depend on the answers. A kind's page may override any of them. */
export const outlineLabels = ['Decision', 'Majority side', 'Minority side', 'After healing', 'Steps', 'Watch', 'References'] as const;
export const guaranteeLabels = ['CAP', 'Consistency', 'Scope', 'Partition cost', 'Latency', 'Service', 'Sides'] as const;
const behaviourLabels = [
  'Losses',
  'Pros',
  'Cons',
  'Reads',
  'Writes',
  'Quorum',
  'Failures',
  'Split brain',
  'Detection',
  'Clocks',
  'Ignores skew',
] as const;
export const assessmentLabels = [...behaviourLabels, 'Migration', 'Testing', 'Staging', 'Monitoring', 'Debugging', 'Rollback'] as const;

/** Titles of the Markdown sections that override outline fields when a cluster, database or second node is missing. */
export const fallbackSectionTitles: Readonly<Record<MissingInfrastructure, string>> = {
  'no-cluster': 'Without a cluster',
  'no-database': 'Without a database',
  'one-node': 'Without a second node',
};

type Outline = Pick<Option, 'sentence' | 'partition' | 'steps' | 'watch' | 'references'>;

/**
 * The TypeScript part of an option. `partition` and `references` come from a library's entry: the Markdown may override parts of
 * `partition`, and appends to `references`.
 */
type OptionLogic = Omit<Option, 'name' | 'guarantee' | 'assessment' | keyof Outline> & Partial<Pick<Option, 'partition' | 'references'>>;

export function optionFrom(page: Document, logic: OptionLogic): Option {
  const without: Partial<Record<MissingInfrastructure, Partial<Option>>> = { ...logic.without };
  for (const [absent, title] of Object.entries(fallbackSectionTitles) as [MissingInfrastructure, string][]) {
    const section = page.sections.find((each) => each.title === title);
    if (section) without[absent] = { ...without[absent], ...outlineOf(page, logic, section) };
  }
  return {
    references: [],
    ...logic,
    name: page.title,
    ...(outlineOf(page, logic, page) as Omit<Outline, 'references'>),
    ...(Object.keys(without).length > 0 && { without }),
    guarantee: (use) => guaranteeOf(page, new Prose(page, shared, templateVariablesOf(logic, use))),
    assessment: (use) => assessmentOf(new Prose(page, shared, templateVariablesOf(logic, use))),
  };
}

/** Builds a kind. Each Markdown section is titled with an option id and overrides that option's outline. Overrides in `fits` win. */
export function kindFrom(page: Document, kind: Omit<Kind, 'text'>): Kind {
  const fits = { ...kind.fits };
  for (const section of page.sections) {
    const id = section.title as OptionId;
    const fit = fits[id];
    if (!fit) throw new Error(`${page.file}:${section.line}: \`${id}\` is not in the \`fits\` of this kind.`);
    const [score, reason, own] = fit;
    const outline = outlineOf(page, {}, section);
    const difference: OptionOverrides = typeof own === 'function' ? (answers) => ({ ...outline, ...own(answers) }) : { ...outline, ...own };
    fits[id] = [score, reason, difference];
  }
  return { text: page.title, ...kind, fits };
}

/** Reads the outline fields: all of them from the top level of the page, or only those that a subsection overrides. */
function outlineOf(page: Document, logic: Partial<OptionLogic>, section: Section): Partial<Outline> {
  type Label = (typeof outlineLabels)[number];
  const proseFor = (use: Partial<NamedUseCase>) => new Prose<Label>(page, shared, templateVariablesOf(logic, use), section);
  const prose = proseFor({});
  const states = (label: Label): boolean => section === page || prose.has(label);
  const hasSide = prose.has('Majority side') || prose.has('Minority side') || prose.has('After healing');
  const side = (label: Label, part: keyof Option['partition']) => (!prose.has(label) && logic.partition?.[part]) || prose.text(label);
  const steps = (): Option['steps'] => {
    const [first, second, third, ...more] = prose.list('Steps');
    return first && second && third && more.length === 0 ? [first, second, third] : prose.fail('Steps', 'needs three items');
  };
  return {
    ...(states('Decision') && { sentence: (subject, answers) => proseFor({ subject, answers }).text('Decision') }),
    ...((hasSide || (section === page && !logic.partition)) && {
      partition: {
        majority: side('Majority side', 'majority'),
        minority: side('Minority side', 'minority'),
        heal: side('After healing', 'heal'),
      },
    }),
    ...(states('Steps') && { steps: steps() }),
    ...(states('Watch') && { watch: prose.list('Watch') }),
    ...(prose.has('References') && { references: [...((section === page && logic.references) || []), ...prose.list('References')] }),
  };
}

function guaranteeOf(page: Document, prose: Prose<(typeof guaranteeLabels)[number]>): Guarantee {
  const cap = prose.choice('CAP', ['CP', 'AP', 'neither']);
  const consistency = prose.choice('Consistency', [...consistencyLevels, 'none']);
  const texts = { scope: prose.text('Scope'), partitionCost: prose.text('Partition cost'), latency: prose.text('Latency') };
  const access = (side: RegExp): PartitionAccess => {
    const [, reads = '', writes = ''] = side.exec(prose.text('Sides')) ?? [];
    return {
      reads: prose.choice('Sides', ['current', 'stale', 'fail'], reads),
      writes: prose.choice('Sides', ['accepted', 'buffered', 'fail'], writes),
    };
  };
  const optional = {
    ...(prose.has('Service') && { service: prose.text('Service') }),
    ...(prose.has('Sides') && {
      sides: { majority: access(/^majority reads (\w+), writes (\w+);/), minority: access(/; minority reads (\w+), writes (\w+)$/) },
    }),
  };
  // Put `service` and `sides` before the texts if `Service` precedes `Scope` in the Markdown. The key order shows in JSON output.
  const isFirst = (page.fields.Service?.[0] ?? Infinity) < (page.fields.Scope?.[0] ?? 0);
  return { cap, consistency, ...(isFirst && optional), ...texts, ...optional };
}

function assessmentOf(prose: Prose<(typeof assessmentLabels)[number]>): Assessment {
  const quorum = prose.text('Quorum');
  const [, voters, of] = /^(\d+) voters of (.+)$/.exec(quorum) ?? [];
  return {
    losses: prose.list('Losses'),
    pros: prose.list('Pros'),
    cons: prose.list('Cons'),
    reads: prose.text('Reads'),
    writes: prose.text('Writes'),
    quorum: of === undefined ? quorum : { voters: Number(voters), of },
    failures: prose.pairs('Failures').map(([when, result]) => ({ when, result })),
    splitBrain: prose.text('Split brain'),
    detection: prose.text('Detection'),
    ...(prose.has('Clocks') && { clocks: prose.text('Clocks') }),
    ignoresSkew: prose.has('Ignores skew') && prose.choice('Ignores skew', ['yes', 'no']) === 'yes',
    migration: prose.list('Migration'),
    testing: prose.list('Testing'),
    ...(prose.has('Staging') && { staging: prose.text('Staging') }),
    monitoring: prose.pairs('Monitoring').map(([signal, alert]) => ({ signal, alert })),
    debugging: prose.text('Debugging'),
    rollback: prose.list('Rollback'),
  };
}
