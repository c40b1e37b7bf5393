/** Runs several UI suites in one window. The race suite is first, because its race file has to activate the extension. */
import './stories/race';
import './stories/generated-code';
import './stories/four-bugs';
import './stories/design';
import './stories/offers';
import './stories/two-nodes';
import './stories/trial';
import './stories/reload';
