/// User input and output: [UserFile] and [TextLine] read files that users write, [PathResolver]
/// converts their paths, [Environment] holds their variables, and [Printable] and [Urls] format
/// text for display.
@NullMarked
package org.vexor.base.text;

import org.jspecify.annotations.NullMarked;
