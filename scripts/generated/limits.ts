/** The manual's table of limits. */
import { formatLimitAmount, type Limit, limits } from '../../core/text/limits';

function rowOf(limit: Limit): string {
  const range =
    limit.least === undefined ? formatLimitAmount(limit) : `${formatLimitAmount(limit, limit.least)} to ${formatLimitAmount(limit)}`;
  return `| ${limit.of} | ${range} | ${limit.past ?? 'Refused'} |`;
}

export const limitsSection = (): string => `## Input limits

Refused input ends the command with exit status 2. The settings in race and drill files are checked after the project is compiled.

| Input | Limit | Beyond the limit |
| --- | --- | --- |
${Object.values<Limit>(limits).map(rowOf).join('\n')}
`;
