/** Finds the secrets that a project loads from outside its repository, so that they are masked like those of the shell. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { tryOrUndefined } from '../../core/text/attempt';
import { getOrCreate } from '../../core/text/collections';
import { decodeLossy } from '../../core/text/encoding';
import { addSecretValues, isOrdinaryWord, secretValues, spellingsOf } from '../../core/text/mask-values';
import { isWithin } from '../../host/paths';
import { secretValuesOf } from '../../host/secret-values';
import type { Listing } from './listing';
import { event } from './protocol';
import type { Vm } from './vm';

interface Settings {
  readonly variables: Readonly<Record<string, string>>;
  /** The strings of the application environment, each with its keys joined by `_`. */
  readonly configured: readonly (readonly [name: string, value: string])[];
}

const configurationLoaded = event<Settings>('configuration_loaded');

const dotenvName = /^\.env(?:rc)?(?:[._-]|$)|\.env$/;
const exampleName = /example|sample|template|\.dist$/;
const defaultsName = /^mix\.exs$|\.app\.src$/;

/** They are in the paths and modules that reports name. */
const ownNames = ['netsplit', 'Netsplit'];

/** A larger file is an asset or a log. */
const maxFileBytes = 64 * 1024;

const textOf = (file: string): string => tryOrUndefined(() => decodeLossy(readFileSync(file)).replaceAll('\r\n', '\n')) ?? '';

const isIn = (texts: readonly string[], value: string): boolean =>
  spellingsOf(value).some((spelling) => texts.some((text) => text.includes(spelling)));

export class ProjectSecrets {
  /** What is not in the repository: the texts of ignored files and of `.env`, by path. */
  readonly #texts = new Map<string, string>();
  /** The files of the repository, and those that hold the default settings of dependencies. */
  readonly #publicFiles = new Set<string>();
  readonly #isPublic = new Map<string, boolean>();
  readonly #isUnique = new Map<string, boolean>();
  #entries: Listing['entries'] = new Map();

  /** Call this before the project's code runs, since an error may quote a secret. `deps` is the folder of the fetched dependencies. */
  readFiles({ entries, ignored }: Listing, deps: string): void {
    for (const [file, entry] of entries) {
      if (entry.kind === 'directory' || this.#texts.has(file)) continue;
      const name = path.basename(file);
      const isFetched = isWithin(deps, file);
      if (isFetched && !defaultsName.test(name)) continue;
      const isDotenv = dotenvName.test(name) && !exampleName.test(name);
      const target = entry.kind === 'link' ? entries.get(entry.target) : entry;
      if (target?.kind !== 'file' || target.size > maxFileBytes) continue;
      if (isFetched || !(isDotenv || ignored.has(file))) {
        this.#publicFiles.add(target.source ?? file);
        continue;
      }
      const text = textOf(file);
      this.#texts.set(file, text);
      // A library such as Dotenvy sets no variable. A file such as `master.key` is one value.
      if (isDotenv) addSecretValues(secretValuesOf(parseEnv(text)));
      else if (/^\S+\s*$|^-----BEGIN [A-Z ]*PRIVATE KEY/.test(text)) addSecretValues(secretValuesOf({ [name.replace(/\W/g, '_')]: text }));
    }
    this.#entries = entries;
    this.#markUniqueWords();
  }

  /** A configured value counts unless only the repository has it, as with the made-up ones of `config/test.exs`. */
  watch(vm: Vm): void {
    vm.on(configurationLoaded, ({ variables, configured }) => {
      const beside = { ...variables, ...Object.fromEntries(configured) };
      const named = configured.flatMap(([name, value]) => secretValuesOf({ [name]: value }, beside));
      const sources = [...Object.values(variables), ...this.#texts.values()];
      // A heredoc has its lines with an indentation.
      const isPrivate = (value: string) => isIn(sources, value) || !value.split('\n').every((line) => this.#isInRepository(line.trim()));
      addSecretValues([...secretValuesOf(variables), ...named.filter(isPrivate)]);
      this.#markUniqueWords();
    });
  }

  /** A word that the project's code or paths have is left in names, since masking it there would spoil them, and give it away. */
  #markUniqueWords(): void {
    const isUnique = (word: string) =>
      getOrCreate(this.#isUnique, word, () => {
        const whole = new RegExp(String.raw`(?<![A-Za-z\d])${word}(?![A-Za-z\d])`);
        const paths = [...ownNames, ...this.#entries.keys()];
        return !paths.some((file) => whole.test(file)) && !this.#publicFiles.values().some((file) => whole.test(textOf(file)));
      });
    addSecretValues(secretValues().filter(isOrdinaryWord).filter(isUnique), true);
  }

  /** Reads the scripts first, since they have nearly all settings. */
  #isInRepository(value: string): boolean {
    return getOrCreate(this.#isPublic, value, () => {
      const rank = (file: string) => (file.endsWith('.exs') ? Number(!file.includes('/config/')) : 2);
      const files = [...this.#publicFiles].sort((x, y) => rank(x) - rank(y));
      return files.some((file) => isIn([textOf(file)], value));
    });
  }
}
