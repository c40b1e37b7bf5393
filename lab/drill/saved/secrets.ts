/** Masks secrets in a drill's history. Results, reports and pictures derive only from the history, so they are masked too. */
import { maskWith } from '../../../core/text/mask';
import { maskData } from '../../../core/text/mask-data';
import type { DrillHistory } from '../../history/drill';

/** Identifier fields, which contain no application data and are not masked. */
const unmaskedFields = new Set(['id', 'path', 'pid', 'on', 'digest', 'commit']);

/** Matches values to leave alone: existing masks, and the node names and pids that oracles parse in names like `{:token_cache, node()}`. */
const nonSecretPattern = /^(?:\*\*\*\d*…?|:"?[\w-]+@(?:127\.0\.0\.1|localhost)"?|#(?:PID|Reference|Port)<.*>)$/;

/** Numbers the secrets of one drill, as `***1` and `***2`, so that texts are equal after masking only if they were before. */
export class SecretMasker {
  readonly #numbers = new Map<string, number>();

  readonly hide = (text: string): string =>
    maskWith(text, (secret) => {
      if (nonSecretPattern.test(secret)) return secret;
      if (!this.#numbers.has(secret)) this.#numbers.set(secret, this.#numbers.size + 1);
      return `***${this.#numbers.get(secret)}`;
    });

  hideIn(history: DrillHistory): DrillHistory {
    const masked = maskData(history, this.hide, unmaskedFields);
    // Keep the name unmasked, since the editor looks drills up by name.
    return { ...masked, drill: { ...masked.drill, name: history.drill.name } };
  }
}
