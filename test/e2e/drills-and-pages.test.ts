/** Runs several UI suites in one window. The drill suite is first, because its drill file has to activate the extension. */
import './stories/drill';
import './stories/explore';
import './stories/second-node';
import './stories/simulator';
import './stories/review';
import './stories/diagnosis';
import './stories/edits';
import './stories/preview';
import './stories/only-what-was-chosen';
import './stories/problems';
import './stories/typing';
import './stories/whole-project';
import './stories/subfolder';
