/** The status of a race or drill: a page of its own, or a notice above a result. */
import { html, nothing, type TemplateResult } from 'lit';
import type { EarlyLine, RunRequest, RunStatus } from './messages';
import { eyebrow, title } from './parts';
import { verificationView } from './verification';

type SendRequest = (request: RunRequest) => void;

export function runStatusPage(run: RunStatus, ask: SendRequest): TemplateResult {
  return html`<main class="page run-status">
    <header>${eyebrow('Prove', run.state === 'ended' ? 'Ended' : 'Running')} ${title(run.title)} ${statusView(run, ask)}</header>
  </main>`;
}

export function runStatusNotice(run: RunStatus, ask: SendRequest): TemplateResult {
  return html`<aside class="page run-status" aria-label="Latest run">
    <div class="card">
      <strong>${run.title}</strong>
      ${statusView(run, ask)}
      <p class="note">The result below ${run.verification ? 'is' : 'may be'} from an earlier run.</p>
    </div>
  </aside>`;
}

function statusView({ text, state, verification, early = [] }: RunStatus, ask: SendRequest): TemplateResult {
  const isCancelling = state === 'cancelling';
  const cancel = html`<vscode-button ?disabled=${isCancelling} @click=${() => ask({ type: 'cancel-run' })}>Cancel</vscode-button>`;
  const against = html`<vscode-button @click=${() => ask({ type: 'verify-against' })}>Verify against another commit…</vscode-button>`;
  const status = html`<p role="status">${isCancelling ? 'Cancelling…' : text}</p>`;
  return html`${verification ? verificationView(verification, ask) : status}
    <div class="actions">
      ${state === 'ended' ? nothing : cancel}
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
