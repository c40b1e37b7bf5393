/** The log lines of a symptom: an anonymous function fails on another node. */
import { evaluatedFunction } from '../log/context';
import { findNearby, likely } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './function-is-invalid.md';

export const functionIsInvalid: Symptom = symptomOf(page, [
  {
    origin: 'Elixir: BadFunctionError; OTP: erl_error.erl',
    causes: ['closure-from-other-build', 'closure-outlived-code'],
    forms: [
      'function #Function<<word>/<number> in <module>> is invalid, likely because it points to an old version of the code',
      'is invalid, likely because it points to an old version of the code',
      'expected a function, got: #Function<',
      'badfun, #Fun',
      'bad function #Fun<',
    ],
    suggests(seen, log) {
      const evaluated = findNearby(seen, evaluatedFunction, log, 3);
      return [evaluated ? likely('closure-from-shell', evaluated) : likely('closure-from-other-build')];
    },
  },
]);
