/** Derives the names that replace the template placeholders `MyApp`, `my_app`, `Thing` and `thing`. */
import { capitalize } from '../../core/text/words';
import type { ProjectFacts } from './types';

/** Leaves room for the suffixes of tables and indexes within PostgreSQL's 63 bytes. */
export const maxNameLength = 24;

/** Modules and process names that an application or the generated code has already, and atoms that cannot name a table. */
const reservedNames: ReadonlySet<string> = new Set(
  'application endpoint mailer repo web supervisor pub_sub mix_project peer_cluster nil true false'.split(' '),
);

/** ASCII spellings of the Latin letters that Unicode normalization does not split into a base letter and an accent. */
const asciiSpellings: ReadonlyMap<string, string> = new Map(
  'ß:ss æ:ae œ:oe ø:o ł:l đ:d ð:d þ:th ħ:h ı:i ŋ:ng ŧ:t ĸ:k ə:e ɛ:e ɔ:o ɓ:b ɗ:d ƙ:k ƒ:f'
    .split(' ')
    .map((pair) => [pair.charAt(0), pair.slice(2)]),
);

/** Lowercases the text, splits camel case into words, and converts Latin letters to ASCII. */
function transliterated(text: string): string {
  return text
    .normalize('NFKD')
    .replace(/\p{Mark}/gu, '')
    .replace(/(?<=[\p{Ll}0-9])(?<!\p{Lu}\u00df)(?=\p{Lu})/gu, ' ')
    .toLowerCase()
    .replace(/\p{Letter}/gu, (letter) => asciiSpellings.get(letter) ?? letter);
}

/** Whether the text has letters that cannot be transliterated to ASCII for a module name. */
export function hasNonLatinLetters(text: string): boolean {
  return /(?![a-z])\p{Letter}/u.test(transliterated(text));
}

/** Replaces the placeholders in a template's text or path. `thing` is the design's name, such as `seat_reservations`. */
export function fillPlaceholders(template: string, app: string, module: string, thing: string): string {
  const names: Readonly<Record<string, string>> = {
    my_app: app,
    'my-app': app.replaceAll('_', '-'),
    MyApp: module,
    thing,
    Thing: camelCase(thing),
    THING: thing.toUpperCase(),
  };
  return template.replace(
    /my[_-]app|MyApp|(?<![A-Za-z])thing(?![a-z])|(?<![A-Z])Thing(?![a-z])|\bTHING(?=_)/g,
    (name) => names[name] ?? name,
  );
}

type ProjectNames = Pick<ProjectFacts, 'app' | 'module' | 'repo' | 'pubsub'>;

/** Returns the project's application, module, repo and PubSub names, with conventional defaults for the missing ones. */
export function namesOf(project: ProjectNames): Required<ProjectNames> {
  const { app = 'my_app' } = project;
  const module = project.module ?? /^(.*)\.Repo$/.exec(project.repo ?? '')?.[1] ?? camelCase(app);
  return { app, module, repo: project.repo ?? `${module}.Repo`, pubsub: project.pubsub ?? `${module}.PubSub` };
}

/** Like `fillPlaceholders`, but also substitutes the project's own repo and PubSub modules. */
export function fillProjectNames(template: string, project: ProjectNames, thing: string): string {
  const { app, module, repo, pubsub } = namesOf(project);
  return template
    .split(/(\bMyApp\.(?:Repo|PubSub)\b)/)
    .map((part) => (part === 'MyApp.Repo' ? repo : part === 'MyApp.PubSub' ? pubsub : fillPlaceholders(part, app, module, thing)))
    .join('');
}

/** Converts `seat_reservations` to `SeatReservations`. */
export function camelCase(name: string): string {
  const words = name.split('_').filter((word) => word !== '');
  return words.map(capitalize).join('');
}

/** Converts text to a snake_case name for a module or file. Returns undefined if no word starts with a Latin letter. */
export function snakeCase(text: string): string | undefined {
  const words = transliterated(text)
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  while (words[0] !== undefined && !/^[a-z]/.test(words[0])) words.shift();
  let name = '';
  for (const word of words) {
    if (name !== '' && name.length + 1 + word.length > maxNameLength) break;
    name = name === '' ? word.slice(0, maxNameLength) : `${name}_${word}`;
  }
  if (name === '') return undefined;
  return reservedNames.has(name) ? `${name}_data` : name;
}

/**
 * If the design is named after a module, derives a name that does not collide with it: `Shop.Billing` with kind `lock` gives
 * `billing_lock`, and `Shop.Leader` with kind `leader` gives `leader_v2`. Other names are returned unchanged.
 */
export function nonCollidingName(name: string, kind: string, project: Pick<ProjectFacts, 'defined'> & ProjectNames): string {
  if (!/^[A-Z]\w*(?:\.[A-Z]\w*)+$/.test(name) && !Object.hasOwn(project.defined?.modules ?? {}, name)) return name;
  const { module } = namesOf(project);
  const own = name.startsWith(`${module}.`) ? name.slice(module.length + 1) : name.replace(/^\w+\./, '');
  const words = underscored(own).split(/[/_]/);
  const role = kind.split('-').at(-1) ?? kind;
  if (!words.some((word) => word.startsWith(role))) words.push(role);
  else if (`${module}.${camelCase(words.join('_'))}` === name) words.push('v2');
  while (words.length > 2 && words.join('_').length > maxNameLength) words.shift();
  return words.join('_');
}

/** As `Macro.underscore/1`: `MyApp.DBRepo` is `my_app/db_repo`. */
export function underscored(module: string): string {
  return module
    .replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, '_')
    .replaceAll('.', '/')
    .toLowerCase();
}

/** The environment variable that a drill sets on its nodes. Holds the comma-separated names of the cluster's nodes. */
export const drillVariable = 'NETSPLIT_NODES';
