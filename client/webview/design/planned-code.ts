/** Gets the code for a project from the extension, because fitting it takes a parser. */
import type { GeneratedCode, ProjectFacts } from '../../../design/code/types';
import type { Decision } from '../../../design/decide/types';
import { codeForSelection, withoutFiles } from '../../../design/show/report';
import type { ToExtension } from '../messages';

export class PlannedCode {
  private asked: { readonly id: string; readonly answers: string; readonly project: ProjectFacts; code?: GeneratedCode } | undefined;

  constructor(private readonly say: (message: ToExtension) => void) {}

  /** Until the answer for exactly this decision and project is there, returns code that is fitted to nothing, with `isPlanning`. */
  for(decision: Decision, project: ProjectFacts): { readonly code: GeneratedCode; readonly isPlanning: boolean } {
    if (project.files.size === 0) return { code: codeForSelection(decision, project), isPlanning: false };
    const answers = JSON.stringify(decision.situation);
    if (this.asked?.answers !== answers || this.asked.project !== project) {
      this.asked = { id: crypto.randomUUID(), answers, project };
      this.say({ type: 'plan', id: this.asked.id, answers: decision.situation });
    }
    const { code } = this.asked;
    return { code: code ?? codeForSelection(decision, withoutFiles(project)), isPlanning: !code };
  }

  /** Returns false for the answer to an earlier question. */
  receive(id: string, code: GeneratedCode): boolean {
    if (this.asked?.id !== id) return false;
    this.asked.code = code;
    return true;
  }
}
