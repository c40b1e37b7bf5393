/** What generated code is called: the templates say `MyApp`, `my_app`, `Thing` and `thing`. */
import { capital } from '../../core/text/words';
import type { ProjectFacts } from './types';

/** Leaves room for the suffixes of tables and indexes within PostgreSQL's 63 bytes. */
const longest = 24;

/** Modules and process names that an application or the generated code has already, and atoms that cannot name a table. */
const taken: ReadonlySet<string> = new Set(
  'application endpoint mailer repo web supervisor pub_sub mix_project peer_cluster nil true false'.split(' '),
);

/** Latin letters that are not a plain letter with an accent. */
const spelled: ReadonlyMap<string, string> = new Map(
  'ß:ss æ:ae œ:oe ø:o ł:l đ:d ð:d þ:th ħ:h ı:i ŋ:ng ŧ:t ĸ:k ə:e ɛ:e ɔ:o ɓ:b ɗ:d ƙ:k ƒ:f'
    .split(' ')
    .map((pair) => [pair.charAt(0), pair.slice(2)]),
);

/** In lower case, with spaces between the words of camel case, and with Latin letters in ASCII. */
function transliterated(text: string): string {
  return text
    .normalize('NFKD')
    .replace(/\p{Mark}/gu, '')
    .replace(/(?<=[\p{Ll}0-9])(?<!\p{Lu}ß)(?=\p{Lu})/gu, ' ')
    .toLowerCase()
    .replace(/\p{Letter}/gu, (letter) => spelled.get(letter) ?? letter);
}

/** Whether a name has letters that a module name cannot have in any form. */
export function losesLetters(text: string): boolean {
  return /(?![a-z])\p{Letter}/u.test(transliterated(text));
}

/** Puts the names of a project and of a thing, such as `Seat reservations`, into the text or the path of a template. */
export function named(template: string, app: string, module: string, thing: string): string {
  const names: Readonly<Record<string, string>> = {
    my_app: app,
    'my-app': app.replaceAll('_', '-'),
    MyApp: module,
    thing,
    Thing: camelCase(thing),
  };
  return template.replace(/my[_-]app|MyApp|(?<![A-Za-z])thing(?![a-z])|(?<![A-Z])Thing(?![a-z])/g, (name) => names[name] ?? name);
}

type Declared = Pick<ProjectFacts, 'app' | 'module' | 'repo' | 'pubsub'>;

/** The names that a project declares, and the usual ones for the rest. */
export function namesOf(project: Declared): Required<Declared> {
  const { app = 'my_app' } = project;
  const module = project.module ?? /^(.*)\.Repo$/.exec(project.repo ?? '')?.[1] ?? camelCase(app);
  return { app, module, repo: project.repo ?? `${module}.Repo`, pubsub: project.pubsub ?? `${module}.PubSub` };
}

/** As `named`, with the project's own repo and PubSub. */
export function namedFor(template: string, project: Declared, thing: string): string {
  const { app, module, repo, pubsub } = namesOf(project);
  return template
    .split(/(\bMyApp\.(?:Repo|PubSub)\b)/)
    .map((part) => (part === 'MyApp.Repo' ? repo : part === 'MyApp.PubSub' ? pubsub : named(part, app, module, thing)))
    .join('');
}

/** `seat_reservations` and `SeatReservations`. */
export function camelCase(name: string): string {
  const words = name.split('_').filter((word) => word !== '');
  return words.map(capital).join('');
}

/** As a module and a file may be called; `undefined` when no letter of the alphabet is left. */
export function snakeCase(text: string): string | undefined {
  const words = transliterated(text)
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  while (words[0] !== undefined && !/^[a-z]/.test(words[0])) words.shift();
  let name = '';
  for (const word of words) {
    if (name !== '' && name.length + 1 + word.length > longest) break;
    name = name === '' ? word.slice(0, longest) : `${name}_${word}`;
  }
  if (name === '') return undefined;
  return taken.has(name) ? `${name}_data` : name;
}

/**
 * The name for code that goes beside a module of the project, and so cannot have that module's name: `Shop.Billing` and a lock give
 * `billing_lock`, `Shop.Leader` and a leader `leader_v2`. Any other name stays.
 */
export function besideModule(name: string, kind: string, project: Pick<ProjectFacts, 'defined'> & Declared): string {
  if (!/^[A-Z]\w*(?:\.[A-Z]\w*)+$/.test(name) && !Object.hasOwn(project.defined?.modules ?? {}, name)) return name;
  const { module } = namesOf(project);
  const own = name.startsWith(`${module}.`) ? name.slice(module.length + 1) : name.replace(/^\w+\./, '');
  const words = underscored(own).split(/[/_]/);
  const role = kind.split('-').at(-1) ?? kind;
  if (!words.some((word) => word.startsWith(role))) words.push(role);
  else if (`${module}.${camelCase(words.join('_'))}` === name) words.push('v2');
  while (words.length > 2 && words.join('_').length > longest) words.shift();
  return words.join('_');
}

/** As `Macro.underscore/1`: `MyApp.DBRepo` is `my_app/db_repo`. */
export function underscored(module: string): string {
  return module
    .replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, '_')
    .replaceAll('.', '/')
    .toLowerCase();
}

/** Set in the nodes of a drill: the names of the cluster's nodes, separated by commas. */
export const drillVariable = 'NETSPLIT_NODES';
