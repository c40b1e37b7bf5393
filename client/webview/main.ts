/** The entry point of all webviews with scripts: design, simulator, diagnosis, race and drill. */
import '@vscode-elements/elements/dist/vscode-button/index.js';
import '@vscode-elements/elements/dist/vscode-checkbox/index.js';
import '@vscode-elements/elements/dist/vscode-label/index.js';
import '@vscode-elements/elements/dist/vscode-option/index.js';
import '@vscode-elements/elements/dist/vscode-single-select/index.js';
import '@vscode-elements/elements/dist/vscode-textfield/index.js';
import { sharedPageCss } from '../../core/picture/look';
import { pictureStyle } from '../../core/picture/page';
import controlsStyle from './controls.css';
import designStyle from './design/design.css';
import evaluationStyle from './design/evaluation.css';
import figuresStyle from './design/figures.css';
import { startDesignPage } from './design/page';
import questionsStyle from './design/questions.css';
import diagnosisStyle from './diagnosis/diagnosis.css';
import { startDiagnosisPage } from './diagnosis/page';
import { startDrillPage } from './drill/page';
import type { PageKind } from './html';
import { startRacePage } from './race/page';
import raceStyle from './race/race.css';
import { startSimulatorPage } from './simulator/page';
import simulatorStyle from './simulator/simulator.css';
import tokensStyle from './tokens.css';

/** Each page loads the shared styles and its own, never another page's. */
const pages: Readonly<Record<PageKind, { readonly style: string; run(root: HTMLElement): void }>> = {
  simulator: { style: simulatorStyle, run: startSimulatorPage },
  design: { style: designStyle + questionsStyle + figuresStyle + evaluationStyle + tokensStyle, run: startDesignPage },
  diagnosis: { style: diagnosisStyle, run: startDiagnosisPage },
  race: { style: raceStyle, run: startRacePage },
  drill: { style: pictureStyle, run: startDrillPage },
};

const root = document.getElementById('page') ?? document.body;
const page = pages[root.dataset.kind as PageKind];

const sheet = new CSSStyleSheet();
sheet.replaceSync(sharedPageCss + controlsStyle + page.style);
document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];

page.run(root);
