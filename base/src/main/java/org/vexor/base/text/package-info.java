/// Text at the boundary to users: [UserFile] and [TextLine] read the files that they save, and
/// [Printable] escapes what they are shown. Internal.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.base.text;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
