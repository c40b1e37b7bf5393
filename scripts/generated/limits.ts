/** The manual's table of limits. */
import { formatLimitAmount, type Limit, limits } from '../../core/text/limits';

const rangeOf = (limit: Limit): string =>
  limit.least === undefined ? formatLimitAmount(limit) : `${formatLimitAmount(limit, limit.least)} to ${formatLimitAmount(limit)}`;

const rowOf = (limit: Limit): string => `| ${limit.of} | ${rangeOf(limit)}${limit.past ? `. Beyond it: ${limit.past}` : ''} |`;

export const limitsSection = (): string => `## Input limits

\`\`\`console
$ netsplit check --jobs 0
netsplit: \`--jobs\` must be a whole number from 1 to 9999; got \`0\`.
\`\`\`

Input beyond a limit ends the command with exit status 2, unless its row says otherwise.

| Input | Limit |
| --- | --- |
${Object.values<Limit>(limits).map(rowOf).join('\n')}
`;
