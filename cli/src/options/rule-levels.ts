/** Parses and validates the rule ids and levels on the command line. */

import { type Level, levels } from '../../../core/lint/configuration';
import type { Rule } from '../../../core/lint/rule';
import { mergedRules } from '../../../core/lint/rule-ids';
import { rules as checkRules } from '../../../core/rules/index';
import { didYouMean } from '../../../core/text/nearest';
import { Failure } from '../failure';
import { commandOfRule } from './rule-commands';

/** Reads `ID=level` of `--rule`. An unknown id is left out, and passed to `warn`. */
export function parseLevels(
  values: readonly string[],
  rules: readonly Rule[],
  warn: (message: string) => void,
): ReadonlyMap<string, Level> {
  const overrides = new Map<string, Level>();
  for (const value of values) {
    const equals = value.indexOf('=');
    if (equals < 1) throw new Failure(`\`--rule ${value}\`: expected ID=LEVEL, such as \`--rule ${rules[0]?.id ?? 'some-rule'}=off\`.`);
    const id = value.slice(0, equals);
    const level = levels.find((candidate) => candidate === value.slice(equals + 1));
    if (!level) throw new Failure(`\`--rule ${value}\`: the level must be one of ${levels.join(', ')}.`);
    if (rules.some((rule) => rule.id === id) || mergedRules.has(id)) overrides.set(id, level);
    else {
      requireOwnCommand(`--rule ${value}`, id);
      warn(`warning: ${unknownRuleMessage(`--rule ${value}`, id, rules)}`);
    }
  }
  return overrides;
}

/** Throws if the id, which this command does not report, is that of another command's rule. */
function requireOwnCommand(where: string, id: string): void {
  const command = commandOfRule(id);
  if (command !== 'check' || checkRules.some((rule) => rule.id === id))
    throw new Failure(`\`${where}\`: this command does not report \`${id}\`; \`netsplit ${command}\` does.`);
}

/** Returns the message for an unknown rule id. `where` is the argument that the user typed. */
export function unknownRuleMessage(where: string, id: string, rules: readonly Rule[]): string {
  const meant = didYouMean(
    mergedRules.get(id) ?? id,
    rules.map((rule) => rule.id),
  );
  const advice = rules.some((rule) => checkRules.includes(rule))
    ? ' `netsplit rules` lists them.'
    : ' Use the id in the brackets of a finding.';
  return `\`${where}\`: there is no rule \`${id}\`.${meant || advice}`;
}
