/** The button *Test it on real nodes*, and the progress and results of its drills. */
import { html, nothing, type TemplateResult } from 'lit';
import type { Tone } from '../../../core/picture/look';
import type { Status } from '../../../core/picture/types';
import { linkButton, outdatedNotice, toneIcon } from '../parts';
import { prose } from '../prose';
import { nextStepCallout } from '../run-status';
import type { DecidedPage } from './model';
import { contradictsDesign, measuredLayoutOf } from './partition-layout';
import { isRunning, type TrialDrill, type TrialRun } from './trial-state';

/** One button starts and cancels, so that it keeps the focus. */
export function trialButton({ trial, ask }: DecidedPage): TemplateResult | typeof nothing {
  if (!trial) return nothing;
  const cancels = isRunning(trial.run);
  const click = () => ask({ type: cancels ? 'cancel-trial' : 'start-trial', text: trial.path });
  return html`<vscode-button @click=${click}>${cancels ? 'Cancel the test' : 'Test it on real nodes'}</vscode-button>`;
}

export function trialView(page: DecidedPage): TemplateResult | typeof nothing {
  const { trial, ask } = page;
  const run = trial?.run;
  if (!run) return nothing;
  return html`<section class="trial ${run.state === 'error' ? 'callout bad' : 'card'}" aria-label="Test on real nodes">
    ${trial.outdated ? outdatedNotice(trial.outdated) : nothing}
    ${run.step ? nextStepCallout(run.step, (button) => ask({ type: 'take-trial-step', text: trial.path, button })) : nothing}
    <p><span role="status">${prose(statusText(page, run))}</span> ${linkButton(page, 'Show output', { type: 'show-output' })}</p>
    ${run.drills.map((drill) => drillView(page, drill))}
  </section>`;
}

function statusText(page: DecidedPage, run: TrialRun): string {
  if (run.state === 'running') return `Testing on real nodes. ${run.text}`;
  if (run.state === 'cancelling') return 'Cancelling…';
  if (run.state === 'cancelled') return 'The test was cancelled.';
  if (run.state === 'error') return `The test could not run: ${run.text}`;
  return `${resultText(run)} ${sidesText(page, run)}`;
}

function resultText({ drills }: TrialRun): string {
  const counts = Object.entries(labels).flatMap(([status, [, label]]) => {
    const count = drills.filter((drill) => drill.status === status).length;
    return count > 0 ? [`${count} ${label.toLowerCase()}`] : [];
  });
  return counts.length > 0 ? `Drills: ${counts.join(', ')}.` : 'No drill ran.';
}

function sidesText({ selected }: DecidedPage, run: TrialRun): string {
  const measured = measuredLayoutOf(selected.guarantee, run);
  if (!measured) return 'The picture shows what the design states: this test did not measure the sides.';
  if (contradictsDesign(measured.sides)) return 'In the last test, the sides differed from what the design states.';
  return measured.sides.some(({ access }) => access?.reads === 'too few calls' || access?.writes === 'too few calls')
    ? 'The last test made too few calls to measure both sides fully.'
    : 'In the last test, both sides did what the design states.';
}

const labels: Readonly<Record<Status, readonly [Tone, string]>> = {
  passed: ['good', 'Passed'],
  failed: ['bad', 'Failed'],
  inconclusive: ['caution', 'Inconclusive'],
  survived: ['caution', 'Checked none of your code'],
  'not-run': ['caution', 'Not run'],
};

function drillView(page: DecidedPage, { item, name, status, reason, consistency }: TrialDrill): TemplateResult {
  const [tone, label] = labels[status];
  const details = [...new Set([consistency?.headline, consistency?.conclusion, reason])].filter(Boolean).join(' ');
  return html`<p>
    ${toneIcon(tone)} <strong>${label}:</strong> ${linkButton(page, name, { type: 'show-drill', text: item })}
    ${details ? html`<span class="details">${prose(details)}</span>` : nothing}
  </p>`;
}
