/** Finds the secrets that a project loads from `.env` and from ignored files, so that they are masked like those of the shell. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { tryOrUndefined } from '../../core/text/attempt';
import { decodeLossy } from '../../core/text/encoding';
import { addSecretValues, spellingsOf } from '../../core/text/mask-values';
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

/** A larger file is an asset or a log. */
const maxFileBytes = 64 * 1024;

const textOf = (file: string): string => tryOrUndefined(() => decodeLossy(readFileSync(file)).replaceAll('\r\n', '\n')) ?? '';

export class ProjectSecrets {
  /** What is not in the repository: the texts of ignored files and of `.env`, by path. */
  readonly #texts = new Map<string, string>();

  /** Call this before the project's code runs, since an error may quote a secret. `deps` is the folder of the fetched dependencies. */
  readFiles({ entries, ignored }: Listing, deps: string): void {
    for (const [file, entry] of entries) {
      if (entry.kind === 'directory' || this.#texts.has(file) || isWithin(deps, file)) continue;
      const name = path.basename(file);
      const isDotenv = dotenvName.test(name) && !exampleName.test(name);
      const target = entry.kind === 'link' ? entries.get(entry.target) : entry;
      if (target?.kind !== 'file' || target.size > maxFileBytes || !(isDotenv || ignored.has(file))) continue;
      const text = textOf(file);
      this.#texts.set(file, text);
      // A library such as Dotenvy sets no variable. A file such as `master.key` is one value.
      if (isDotenv) addSecretValues(secretValuesOf(parseEnv(text)));
      else if (/^\S+\s*$|^-----BEGIN [A-Z ]*PRIVATE KEY/.test(text)) addSecretValues(secretValuesOf({ [name.replace(/\W/g, '_')]: text }));
    }
  }

  /** A configured value counts only if it comes from a variable or from such a file. `config/test.exs` has made-up ones. */
  watch(vm: Vm): void {
    vm.on(configurationLoaded, ({ variables, configured }) => {
      const named = configured.flatMap(([name, value]) => secretValuesOf({ [name]: value }));
      const sources = [...Object.values(variables), ...this.#texts.values()];
      const isPrivate = (value: string) => spellingsOf(value).some((spelling) => sources.some((text) => text.includes(spelling)));
      addSecretValues([...secretValuesOf(variables), ...named.filter(isPrivate)]);
    });
  }
}
