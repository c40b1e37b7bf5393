/** The manual's table of limits. */
import { formatLimitAmount, type Limit, limits } from '../../core/text/limits';

const rangeOf = (limit: Limit): string =>
  limit.least === undefined ? formatLimitAmount(limit) : `${formatLimitAmount(limit, limit.least)} to ${formatLimitAmount(limit)}`;

const rowOf = (limit: Limit): string => `| ${limit.of} | ${rangeOf(limit)} |${limit.past ? ` ${limit.past} |` : ''}`;

const rowsOf = (some: readonly Limit[]): string => some.map(rowOf).join('\n');

const all = Object.values<Limit>(limits);

export const limitsSection = (): string => `## Input limits

\`\`\`console
$ netsplit check --jobs 0
netsplit: \`--jobs\` must be a whole number from 1 to 9999; got \`0\`.
\`\`\`

Beyond these limits, the command skips a part of its work:

| Input | Limit | Beyond it |
| --- | --- | --- |
${rowsOf(all.filter(({ past }) => past))}

Beyond these, the command exits with status 2:

| Input | Limit |
| --- | --- |
${rowsOf(all.filter(({ past }) => !past))}
`;
