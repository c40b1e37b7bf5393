/** The status of a race or drill: a page of its own, or a notice above a result. */
import { html, nothing, type TemplateResult } from 'lit';
import type { EarlyLine, RunRequest, RunStatus } from './messages';
import type { NextStepText } from './next-step';
import { eyebrow, outdatedNotice, title } from './parts';
import { verificationView } from './verification';

type SendRequest = (request: RunRequest) => void;

export function nextStepCallout({ message, buttons }: NextStepText, choose: (button: string) => void): TemplateResult {
  const buttonView = (button: string, index: number) =>
    html`<vscode-button ?secondary=${index > 0} @click=${() => choose(button)}>${button}</vscode-button>`;
  return html`<div class="callout caution"><p>${message}</p><div class="actions">${buttons.map(buttonView)}</div></div>`;
}

export function nextStepView(step: NextStepText, ask: SendRequest): TemplateResult {
  return html`<aside class="page run-status" aria-label="Next step">
    ${nextStepCallout(step, (button) => ask({ type: 'take-step', button }))}
  </aside>`;
}

/** `outdated` says why an ended run no longer belongs to the user's files. */
export function runStatusPage(run: RunStatus, ask: SendRequest, outdated?: string): TemplateResult {
  return html`<main class="page run-status">
    <header>${eyebrow('Prove', run.state === 'ended' ? 'Ended' : 'Running')} ${title(run.title)} ${statusView(run, ask, outdated)}</header>
  </main>`;
}

export function runStatusNotice(run: RunStatus, ask: SendRequest, outdated?: string): TemplateResult {
  return html`<aside class="page run-status" aria-label="Latest run">
    <div class="card">
      <strong>${run.title}</strong>
      ${statusView(run, ask, outdated)}
      <p class="note">The result below ${run.verification ? 'is' : 'may be'} from an earlier run.</p>
    </div>
  </aside>`;
}

function statusView({ text, state, verification, early = [] }: RunStatus, ask: SendRequest, outdated: string | undefined): TemplateResult {
  const isCancelling = state === 'cancelling';
  const cancel = html`<vscode-button ?disabled=${isCancelling} @click=${() => ask({ type: 'cancel-run' })}>Cancel</vscode-button>`;
  const against = html`<vscode-button @click=${() => ask({ type: 'verify-against' })}>Verify against another commit…</vscode-button>`;
  const status = html`<p role="status">${isCancelling ? 'Cancelling…' : text}</p>`;
  const again = html`<vscode-button @click=${() => ask({ type: 'verify-again' })}>Verify again</vscode-button>`;
  return html`${outdatedNotice(outdated)} ${verification ? verificationView(verification, ask, outdated !== undefined) : status}
    <div class="actions">
      ${state === 'ended' ? nothing : cancel}
      ${verification && outdated ? again : nothing}
      ${verification?.verdict === 'not-reproduced' ? against : nothing}
      <vscode-button secondary @click=${() => ask({ type: 'show-output' })}>Show output</vscode-button>
    </div>
    ${early.length > 0 ? earlyView(early) : nothing}`;
}

function earlyView(lines: readonly EarlyLine[]): TemplateResult {
  return html`<div role="log" aria-label="Results so far">
    ${lines.map(({ text, isFailure }) => html`<p>${isFailure ? html`<strong>${text}</strong>` : text}</p>`)}
  </div>`;
}
