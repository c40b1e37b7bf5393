/** Gets the code from the extension, because fitting it to a project and formatting it take a parser. */
import { once } from '../../../core/incremental/reads';
import { longLinesIn } from '../../../design/code/syntax';
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import type { Decision } from '../../../design/decide/types';
import { codeForSelection, withoutFiles } from '../../../design/show/report';
import type { ToExtension } from '../messages';

export class PlannedCode {
  private asked: { readonly id: string; readonly answers: string; readonly project: ProjectFacts; code?: GeneratedCode } | undefined;

  constructor(private readonly say: (message: ToExtension) => void) {}

  /** Until the answer for exactly this decision and project is there, returns code that is fitted to nothing, and has no line breaks for long names. */
  for(decision: Decision, project: ProjectFacts): { readonly code: GeneratedCode; readonly isPlanning: boolean } {
    const own = once(() => codeForSelection(decision, withoutFiles(project)));
    const hasFiles = project.files.size > 0;
    if (!hasFiles && own().files.every(({ text }) => longLinesIn(text).length === 0)) return { code: own(), isPlanning: false };
    const answers = JSON.stringify(decision.situation);
    if (this.asked?.answers !== answers || this.asked.project !== project) {
      this.asked = { id: crypto.randomUUID(), answers, project };
      this.say({ type: 'plan', id: this.asked.id, answers: decision.situation });
    }
    const { code } = this.asked;
    return { code: code ?? own(), isPlanning: !code && hasFiles };
  }

  /** Returns false for the answer to an earlier question. */
  receive(id: string, code: GeneratedCode): boolean {
    if (this.asked?.id !== id) return false;
    this.asked.code = code;
    return true;
  }
}
