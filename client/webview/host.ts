/** The page's end of the line to the extension, and the state that VS Code keeps for the page while it is not shown. */
import { createInbox } from './delivery';
import type { DiagnosisRequest } from './diagnosis/messages';
import type { DrillRequest } from './drill/messages';
import { isToPage, type RunRequest, type ToExtension, type ToPage } from './messages';
import type { RaceRequest } from './race/messages';

interface WebviewApi {
  postMessage(message: unknown): void;
  getState(): unknown;
  setState(state: unknown): void;
}

declare function acquireVsCodeApi(): WebviewApi;

/** The line to the extension. */
export interface Line {
  say(message: ToExtension | DiagnosisRequest | RaceRequest | DrillRequest | RunRequest): void;
  /** What was kept; undefined the first time. It comes from outside: check it. */
  kept(): unknown;
  keep(state: unknown): void;
}

/** Opens the line; messages that are not of ours are dropped. */
export function openLine(hear: (message: ToPage) => void): Line {
  const api = acquireVsCodeApi();
  const receive = createInbox(hear, (acknowledgement) => api.postMessage(acknowledgement));
  window.addEventListener('message', ({ data }: MessageEvent<unknown>) => {
    if (isToPage(data)) receive(data);
  });
  return { say: (message) => api.postMessage(message), kept: () => api.getState(), keep: (state) => api.setState(state) };
}
