/** How long the scenarios of a run will still take. All times are in milliseconds. */
import type { ScenarioName } from '../history/drill';
import { scenarios } from './scenarios/index';

const usualMs = (name: ScenarioName): number => scenarios[name].seconds * 1000;

export class Estimate {
  #waitingMs: number;
  readonly #running: { readonly name: ScenarioName; readonly dueAt: number }[] = [];

  constructor(all: readonly ScenarioName[]) {
    this.#waitingMs = all.reduce((sum, name) => sum + usualMs(name), 0);
  }

  start(name: ScenarioName, now: number): void {
    this.#waitingMs -= usualMs(name);
    this.#running.push({ name, dueAt: now + usualMs(name) });
  }

  end(name: ScenarioName): void {
    const index = this.#running.findIndex((each) => each.name === name);
    if (index >= 0) this.#running.splice(index, 1);
  }

  /** A scenario that is overdue takes no time from the others. */
  remainingMs(clusters: number, now: number): number {
    const left = this.#running.map(({ dueAt }) => Math.max(0, dueAt - now));
    return Math.max(left.reduce((sum, ms) => sum + ms, this.#waitingMs) / clusters, ...left);
  }
}
