/** The steps after a design: those that its code leaves to the user, and the option's own, adapted for a design that has no code. */
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import type { KindId, OptionId } from '../decide/ids';
import type { Recommendation } from '../decide/types';
import { recipeLimitationOf } from './limits';
import type { GeneratedCode } from './types';

/** Matches an unqualified function or attribute in backticks, which refers to the generated module. */
const unqualifiedNamePattern = /`(?:[a-z_]+[?!]?(?:\/\d|\([a-z_, ]*\))|@\w+)`/g;

/** Whether a text refers to the generated module or its functions. */
export function namesGeneratedCode(text: string): boolean {
  return text.search(unqualifiedNamePattern) >= 0 || /\bgenerated\b/.test(text);
}

export function withStepsFor(code: GeneratedCode, kind: KindId, selected: Recommendation): Recommendation {
  if (code.files.length > 0 || code.exists) return selected;
  const text = selected.steps.join(' ');
  const names = [...new Set(text.match(unqualifiedNamePattern))];
  if (!namesGeneratedCode(text)) return selected;
  const limit = recipeLimitationOf(kind, selected.option as OptionId);
  if (limit && 'steps' in limit && limit.steps && limit.instead === code.none) return { ...selected, steps: limit.steps };
  const yours = (step: string) => step.replace(/\bthe generated\b/g, 'your').replace(/ as generated|\bgenerated /g, '');
  const [first, ...rest] = selected.steps.map(yours);
  const write = `Write \`${code.module}\` yourself${names.length > 0 ? `, with ${joinWithAnd(names)}` : ''}.`;
  return { ...selected, steps: [`${write} ${first}`, ...rest], watch: selected.watch.map(yours) };
}

const fetchesPackages = (note: string): boolean => /`mix deps\.(?:get|update)\b/.test(note);
/** A group is formed only once its members run. */
const formsGroup = (note: string): boolean => note.includes('.form()`');

/**
 * The notes and the pending requirements, in the order in which to do them. `local` are the host's steps for a trial on this machine, and
 * `howToAnswer` says how to give the platform where no page asks for it.
 */
export function remainingSteps(
  { notes, needs, manual = [], requirements = [] }: GeneratedCode,
  { local = [], howToAnswer = '' }: { readonly local?: readonly string[]; readonly howToAnswer?: string } = {},
): readonly string[] {
  const has = (status: string) => requirements.some((one) => one.status === status);
  const asksPlatform = needs !== undefined && !needs.platform && (has('unknown') || has('not-met'));
  const unused = (needs?.unusedPaths ?? []).slice(0, 5).map((path) => backtickedName(path));
  const elsewhere =
    unused.length > 0 ? ` The answer may be in ${joinWithAnd(unused)}, which Netsplit does not read or could not tie to this release.` : '';
  return [
    ...notes.filter(fetchesPackages),
    ...notes.filter((note) => !fetchesPackages(note) && !formsGroup(note) && !needs?.deploymentSteps.includes(note)),
    ...[...new Set(manual.map(({ path }) => path))].map(
      (path) => `Make the change by hand that the wizard shows for ${backtickedName(path)}.`,
    ),
    ...local,
    ...(asksPlatform
      ? [
          `For files and examples that fit Kubernetes, Fly.io or fixed hosts, answer “Where do the nodes run?”${howToAnswer}, and generate the code again.`,
        ]
      : []),
    ...notes.filter((note) => needs?.deploymentSteps.includes(note)),
    ...(has('not-met') ? ['Before you deploy, make the change under each requirement that is not met.'] : []),
    ...(has('unknown') ? [`Check each unknown requirement with its command, in staging before production.${elsewhere}`] : []),
    ...notes.filter((note) => formsGroup(note) && !fetchesPackages(note)),
  ];
}
