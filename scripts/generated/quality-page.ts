// docs/rules/quality.md
import { type Row, table } from './corpus';

const verdicts = ['right', 'minor', 'wrong'];
/** Of two labels the stricter one holds. */
const strictest = ({ first = '', second = '' }: Row) => verdicts[Math.max(verdicts.indexOf(first), verdicts.indexOf(second))];

/** The current figures rest on this many of the newest samples. */
const currentRounds = 2;

export function qualityPage(): string {
  const all = table('repositories.tsv');
  const rounds = [...new Set(all.map(({ round }) => round))].slice(-currentRounds);
  const current = (name: string) => table(name).filter(({ round }) => rounds.includes(round));
  const [repositories, findings, information] = [current('repositories.tsv'), current('verdicts.tsv'), current('information.tsv')];
  const lines = sum(repositories.map((one) => Number(one.lines)));
  const [incidents, audited, decisions, edits] = [table('incidents.tsv'), table('audit.tsv'), table('decisions.tsv'), table('edits.tsv')];
  const classic = table('classic-bugs.tsv').map(({ verdict }) => ({ first: verdict, second: verdict }));
  const decided = decisions.filter(({ round }) => round === decisions.at(-1)?.round);
  const samples = edits.filter(({ repository }) => repository === 'first-try');
  const inPublic = edits.filter((edit) => !samples.includes(edit));
  const share = (rows: readonly Row[], column: string, value: string) =>
    `${rows.filter((one) => one[column] === value).length} of ${rows.length}`;
  const found = (rows: readonly Row[]) => `${rows.filter((one) => one.rule !== '').length} of ${rows.length}`;
  const half = (name: string) => incidents.filter((one) => one.half === name);
  return `# Quality

<!-- Written by \`npm run generate\` from the tables in test/corpus. -->

Every verdict on this page is **model-labelled**: a language model that did not write the rules made it, and no person checked it. The samples are small.
The repositories, bug reports and design decisions are public, and the tables in \`test/corpus\` link to their authors.

## Precision

A finding is **right** if the maintainer on call would fix it this week, **minor** if it is true but not worth a change, and **wrong** if it is false,
misleading, or its advice would break something.

| Findings | Labelled | Right | Minor | Wrong |
| --- | ---: | ---: | ---: | ---: |
| Errors and warnings | ${findings.length} | ${shares(findings)} |
| Further warnings for elections, quorums, leases and lost updates | ${classic.length} | ${shares(classic)} |
| \`info\` | ${information.length} | ${shares(information)} |

The first and the last row are all default findings in ${repositories.length} public repositories (${(lines / 1e6).toFixed(1)} million lines) that were chosen before the run and not used to
write the rules. Two models labelled each finding from the code, without seeing the rule, and the stricter label counts. These rows do not cover the warnings of the middle row.

The middle row is every error or warning that the wider rules for these four bugs add (commit 06273ee against e4dcad4), in 141 public repositories, labelled by one model. Most of its minor
findings are lost updates whose writers rarely overlap.

No row includes the fixes that were made for its wrong findings: only a new sample can measure those.

## Recall

| Bugs | Found | Method |
| --- | ---: | --- |
| Reported incidents, not used to write the rules | ${found(half('held back'))} | the code before the team's fix; a finding of any severity must name the cause |
| Reported incidents, used to write the rules | ${found(half('built on'))} | the same |
| Defects from an audit | ${found(audited)} | models searched eight repositories without seeing any finding, and another model tried to refute each defect |

A run without findings does not show that a project is sound.

## Fixes and suggestions

A model read the first edit of each finding (at commit e680e34), with its callers. It would merge ${share(samples, 'verdict', 'merge')} in small samples with one bug each, and
${share(inPublic, 'verdict', 'merge')} drawn at random from public repositories, at most two per rule. The rejected edits are not offered.
\`npm test -- elixir/four-bugs\` runs the four classic bugs on real nodes, before and after their edits.

## Decisions

\`netsplit decide\` recommended the right design for ${share(decided, 'right', 'yes')} documented decisions of teams on the BEAM, and its questions could express ${share(decided, 'expressible', 'yes')}.
A model that had not seen Netsplit's source wrote the answers and the acceptable designs from excerpts of each team's account, and then ran the command.
The figure does not include the fixes that were made for these misses.

## What may be a warning

New rules are rarely right on code that they were not written for, so a warning needs evidence:

1. An error or a warning needs something in the project that shows the harm: a call that fails whenever it runs, a second instance in the deployment, a
   cache that does not expire, a job that is not retried. The four classic bugs (elections, quorums, leases, lost updates) need only their own code.
2. A rule, or a branch of one, that was right less than half of the time is \`info\` wherever it cannot show the harm.
3. A rule that was never right and matches no reported incident is retired, unless it covers a basic mistake such as a split brain or a wrong quorum.

Lowering rules by their record alone gains little precision and hides many right findings, which is why the first condition looks at the project.
`;
}

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);

function shares(findings: readonly Row[]): string {
  return verdicts
    .map((verdict) => {
      const count = findings.filter((finding) => strictest(finding) === verdict).length;
      return `${count} (${Math.round((count / Math.max(findings.length, 1)) * 100)} %)`;
    })
    .join(' | ');
}
