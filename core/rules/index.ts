/** All rules, sorted by id. */
import type { Rule } from '../lint/rule';
import * as listed from './list';

export const rules: readonly Rule[] = Object.values<Rule>(listed).sort((a, b) => (a.id < b.id ? -1 : 1));
