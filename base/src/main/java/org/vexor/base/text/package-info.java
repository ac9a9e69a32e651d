/// Text at the boundary to users: [UserFile] and [TextLine] read the files that they save, and
/// [Printable] escapes what they are shown. Internal.
@NullMarked
package org.vexor.base.text;

import org.jspecify.annotations.NullMarked;
