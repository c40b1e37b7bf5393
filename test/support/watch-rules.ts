import type { TestContext } from 'node:test';
import { rules } from '../../core/rules/index';

/** Returns a function that lists the files on which a rule has run since its last call. */
export function watchRules(t: TestContext, watchedRules = rules): () => string[] {
  const linted: string[] = [];
  for (const rule of watchedRules) {
    const { check } = rule;
    const watched: typeof check = (file, context) => {
      linted.push(file.path);
      return check.call(rule, file, context);
    };
    Object.assign(rule, { check: watched });
    t.after(() => void Object.assign(rule, { check }));
  }
  return () => [...new Set(linted.splice(0))].sort();
}
