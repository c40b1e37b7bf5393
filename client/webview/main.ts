/** The script of the design page, the simulator, and the pages of a diagnosis, a race and a drill. Each asks the extension only for what touches files. */
import '@vscode-elements/elements/dist/vscode-button/index.js';
import '@vscode-elements/elements/dist/vscode-checkbox/index.js';
import '@vscode-elements/elements/dist/vscode-label/index.js';
import '@vscode-elements/elements/dist/vscode-option/index.js';
import '@vscode-elements/elements/dist/vscode-single-select/index.js';
import '@vscode-elements/elements/dist/vscode-textfield/index.js';
import { pictureStyle } from '../../core/picture/page';
import { runDesign } from './design/page';
import { designStyle } from './design/styles';
import diagnosisStyle from './diagnosis/diagnosis.css';
import { runDiagnosis } from './diagnosis/page';
import drillStyle from './drill/drill.css';
import { runDrill } from './drill/page';
import type { PageKind } from './html';
import { runRace } from './race/page';
import raceStyle from './race/race.css';
import { runSimulator } from './simulator-page';
import style from './style.css';

const pages: Readonly<Record<PageKind, { readonly style: string; run(root: HTMLElement): void }>> = {
  simulator: { style, run: runSimulator },
  design: { style: style + designStyle, run: runDesign },
  diagnosis: { style: style + designStyle + diagnosisStyle, run: runDiagnosis },
  race: { style: style + designStyle + diagnosisStyle + raceStyle, run: runRace },
  drill: { style: style + pictureStyle + drillStyle, run: runDrill },
};

const root = document.getElementById('page') ?? document.body;
const page = pages[root.dataset.kind as PageKind];

const sheet = new CSSStyleSheet();
sheet.replaceSync(page.style);
document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];

page.run(root);
