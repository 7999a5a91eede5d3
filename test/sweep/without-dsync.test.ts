// A sample of the sweeps over the write path of macOS and Windows.

import './without-dsync.js';
import './brief.test.js';
