/** Parses and validates the rule ids and levels on the command line. */

import { type Level, levels } from '../../../core/lint/configuration';
import { retiredRule } from '../../../core/lint/retired';
import type { Rule } from '../../../core/lint/rule';
import { rules as checkRules } from '../../../core/rules/index';
import { didYouMean } from '../../../core/text/nearest';
import { Failure } from '../failure';
import { commandOfRule } from './rule-commands';

/** Reads `ID=level` of `--rule`. */
export function parseLevels(values: readonly string[], rules: readonly Rule[]): ReadonlyMap<string, Level> {
  const overrides = new Map<string, Level>();
  for (const value of values) {
    const equals = value.indexOf('=');
    if (equals < 1) throw new Failure(`\`--rule ${value}\`: expected ID=LEVEL, such as \`--rule ${rules[0]?.id ?? 'some-rule'}=off\`.`);
    const id = value.slice(0, equals);
    const level = levels.find((candidate) => candidate === value.slice(equals + 1));
    if (!rules.some((rule) => rule.id === id) && !retiredRule(id))
      throw new Failure(otherCommandRuleMessage(`--rule ${value}`, id) ?? unknownRuleMessage(`--rule ${value}`, id, rules));
    if (!level) throw new Failure(`\`--rule ${value}\`: the level must be one of ${levels.join(', ')}.`);
    overrides.set(id, level);
  }
  return overrides;
}

/** Returns the error message for a rule that another command reports, or undefined if the id is unknown. */
function otherCommandRuleMessage(where: string, id: string): string | undefined {
  const command = commandOfRule(id);
  if (command === 'check' && !checkRules.some((rule) => rule.id === id)) return undefined;
  return `\`${where}\`: this command does not report \`${id}\`; \`netsplit ${command}\` does.`;
}

/** Returns the error message for an unknown rule id. `where` is the argument that the user typed. */
export function unknownRuleMessage(where: string, id: string, rules: readonly Rule[]): string {
  const meant = didYouMean(
    id,
    rules.map((rule) => rule.id),
  );
  const advice = rules.some((rule) => checkRules.includes(rule))
    ? ' `netsplit rules` lists them.'
    : ' Use the id in the brackets of a finding.';
  return `\`${where}\`: there is no rule \`${id}\`.${meant || advice}`;
}
