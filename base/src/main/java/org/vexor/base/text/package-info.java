/// User input and output: [UserFile] and [TextLine] read files that users write, [PathResolver]
/// converts their paths, [Environment] holds their variables, and [Printable] and [Urls] format
/// text for display. Internal.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.base.text;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
