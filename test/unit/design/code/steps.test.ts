/** Compares the wizard's steps with the code that it generates for the same answers. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { findFunction, type ModuleDef } from '../../../../core/elixir/facts';
import { codeForDecision } from '../../../../design/code/code';
import { decide, optionFor, selectedOptionOf, useCaseOf } from '../../../../design/decide/decide';
import type { KindId, OptionId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import { missingInfrastructureFor } from '../../../../design/decide/option';
import { options } from '../../../../design/decide/options/index';
import { questions } from '../../../../design/decide/questions';
import type { Situation } from '../../../../design/decide/types';

const extract = await createExtractor();

const singleAnswers = Object.entries(questions).flatMap(([id, question]) =>
  [...question.usual.map(([value]) => value), ...('choices' in question ? question.choices.map((choice) => choice.id) : [])].map(
    (value) => ({ [id]: value }),
  ),
);

/** One situation for each set of steps and code that the defaults, or one other answer, lead to. */
function situationsOf(kind: KindId, option: OptionId): readonly Situation[] {
  const byOutcome = new Map<string, Situation>();
  for (const answer of [...singleAnswers, {}]) {
    const situation = { kind, option, name: 'thing', ...answer };
    const { answers } = useCaseOf(situation)!;
    const { recipe, steps } = optionFor(kinds[kind], option, answers);
    byOutcome.set(JSON.stringify([recipe, steps, missingInfrastructureFor(options[option], answers)]), situation);
  }
  return [...byOutcome.values()];
}

/** `name` is written as `put/3`, `put(key, value)` or `@limit`. */
function defines(module: ModuleDef, name: string): boolean {
  if (name.startsWith('@')) return module.attributes.has(name.slice(1));
  if (name === 'list/1' && module.uses.some((use) => use.module === 'Phoenix.Presence')) return true;
  const [, bare, arity, parameters] = /^(.*)(?:\/(\d)|\((.*)\))$/.exec(name)!;
  return findFunction(module, bare!, arity ? Number(arity) : parameters!.split(',').filter(Boolean).length) !== undefined;
}

/** A reader looks for a name in the main module, and in a submodule only if the step mentions it. */
function missingNames(situation: Situation): readonly string[] {
  const decision = decide(situation);
  const { files, module: main } = codeForDecision(decision, { dependencies: [], files: new Map() });
  const modules = files.filter(({ path }) => path.endsWith('.ex')).flatMap(({ path, text }) => extract(path, text).modules);
  if (!modules.some(({ name }) => name === main)) return [];
  return selectedOptionOf(decision)!.steps.flatMap((step) => {
    const meant = modules.filter(({ name }) => name === main || new RegExp(`\\b${name.split('.').at(-1)}\\b`, 'i').test(step));
    return [...step.matchAll(/`(?:[A-Z]\w*\.)?([a-z_]\w*[?!]?(?:\/\d|\([\w, ]*\))|@\w+)`/g)]
      .filter(([, name]) => !meant.some((module) => defines(module, name!)))
      .map(([written]) => `${written} in ${JSON.stringify(situation)}`);
  });
}

for (const kind of Object.keys(kinds) as KindId[])
  test(`the steps for ${kind} name only functions and attributes that the generated code has`, () => {
    const situations = (Object.keys(kinds[kind].fits) as OptionId[]).flatMap((option) => situationsOf(kind, option));
    assert.deepEqual(situations.flatMap(missingNames), []);
  });
