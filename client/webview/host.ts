/** The webview's message channel to the extension, and the state that VS Code persists while the webview is hidden. */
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

export interface ExtensionChannel {
  say(message: ToExtension | DiagnosisRequest | RaceRequest | DrillRequest | RunRequest): void;
  /** Returns the persisted state, or undefined on first load. The caller must validate it. */
  loadState(): unknown;
  saveState(state: unknown): void;
}

/** Connects to the extension. Incoming messages that are not a valid `ToPage` are ignored. */
export function connectToExtension(onMessage: (message: ToPage) => void): ExtensionChannel {
  const api = acquireVsCodeApi();
  const receive = createInbox(onMessage, (acknowledgement) => api.postMessage(acknowledgement));
  window.addEventListener('message', ({ data }: MessageEvent<unknown>) => {
    if (isToPage(data)) receive(data);
  });
  return { say: (message) => api.postMessage(message), loadState: () => api.getState(), saveState: (state) => api.setState(state) };
}
